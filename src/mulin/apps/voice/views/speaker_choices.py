"""The buttons with which a speaker, or a worker for them, switches text messages and the unit's access."""

from __future__ import annotations

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.voice.actions.speaker_choices import set_speaker_choice
from mulin.apps.voice.queries.speaker_choices import SpeakerChoice
from mulin.apps.voice.views.receipt_session import build_phone_viewer
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import refusal_as_message

_PAGES_TO_RETURN_TO = {"said": "voice:said", "desk": "voice:voice_desk"}


@declare_page_access(everybody=True, get=False, post=True)
def submit_speaker_choice(request: Request, number: str) -> HttpResponse:
    """Switch on the choice posted as `on`, or off the one posted as `off`."""
    is_on = "on" in request.POST
    try:
        choice = SpeakerChoice(request.POST.get("on" if is_on else "off", ""))
    except ValueError as error:
        raise Http404 from error

    # A phone that only remembers the report, as after a message's link, can stop the messages but reveal nothing.
    viewer = build_phone_viewer(request) if choice is SpeakerChoice.SMS else request.viewer
    with refusal_as_message(request):
        set_speaker_choice(number=number, choice=choice, is_on=is_on, by=viewer, now=timezone.now())
        messages.success(request, _("已保存。"))
    return redirect(_PAGES_TO_RETURN_TO.get(request.POST.get("back", ""), "voice:slip"), number=number)
