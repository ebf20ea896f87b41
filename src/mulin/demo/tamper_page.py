"""The demo's page on which a visitor changes a word in a copy of the public register and sees it detected."""

from __future__ import annotations

from django.http import HttpResponse
from django.shortcuts import render

from mulin.core.records.queries import find_latest_day_with_checksum
from mulin.core.web.pages import Request, declare_page_access
from mulin.demo.start_page import get_built_demo_or_404, get_story_receipt, require_demo_mode
from mulin.demo.stories import get_flagship_story
from mulin.demo.tamper import simulate_tampering

# A word of the story's first commitment that an administrator might like to soften.
ORIGINAL_WORD = "焊上"
FORGED_WORD = "绑好"


@declare_page_access(everybody=True, post=True)
@require_demo_mode
def show_tampering_demo(request: Request) -> HttpResponse:
    """Show the latest check code; a POST changes a scratch copy of the register and verifies it. Nothing is stored."""
    get_built_demo_or_404()

    tampering = None
    if request.method == "POST":
        number, _secret = get_story_receipt(get_flagship_story().key)
        tampering = simulate_tampering(number, verb="promised", field="what", word=ORIGINAL_WORD, other=FORGED_WORD)

    return render(request, "demo/tamper.html", {"day": find_latest_day_with_checksum(), "tampering": tampering})
