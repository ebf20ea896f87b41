"""The button with which a speaker disputes a direct answer or a referral."""

from __future__ import annotations

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.voice.actions import reopening
from mulin.apps.voice.queries import voices
from mulin.apps.voice.views.receipt_session import build_phone_viewer
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import refusal_as_message


@declare_page_access(everybody=True, get=False, post=True)
def submit_own_disagreement(request: Request, number: str) -> HttpResponse:
    """Put the speaker's answered or referred report back before a worker."""
    viewer = build_phone_viewer(request)
    voices.get_own_voice_or_404(viewer, number)  # called only for its 404
    with refusal_as_message(request):
        reopening.disagree_with_answer(number=number, by=viewer, now=timezone.now())
        messages.success(request, _("已请社区重新办理。您可以在下方补充说明。"))
    return redirect("voice:slip", number=number)
