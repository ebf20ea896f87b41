"""A resident's answer to the question whether somebody is in danger now."""

from __future__ import annotations

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.voice.actions import danger_question
from mulin.apps.voice.queries.voices import get_own_voice_or_404
from mulin.apps.voice.views.receipt_session import build_phone_viewer
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import refusal_as_message


@declare_page_access(everybody=True, get=False, post=True)
def submit_own_danger_answer(request: Request, number: str) -> HttpResponse:
    """Record 有危险 or 没有危险, and return to the page that asked."""
    viewer = build_phone_viewer(request)
    get_own_voice_or_404(viewer, number)

    answer = request.POST.get("danger")
    with refusal_as_message(request):
        if answer == "yes":
            danger_question.confirm_danger(number=number, by=viewer, now=timezone.now())
        elif answer == "no":
            voice = danger_question.deny_danger(number=number, by=viewer, now=timezone.now())
            if voice.danger_since:
                messages.info(request, _("这件事已标为紧急。如果是点错了，请打电话告诉社区。"))

    return redirect("voice:said" if request.POST.get("back") == "said" else "voice:slip", number=number)
