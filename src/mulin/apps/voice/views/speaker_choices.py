"""The buttons with which a speaker, or a worker for them, switches text messages and the unit's access."""

from __future__ import annotations

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.voice.actions.speaker_choices import answer_door_question, set_speaker_choice
from mulin.apps.voice.forms.door_question import DoorQuestionForm
from mulin.apps.voice.queries.speaker_choices import SpeakerChoice
from mulin.apps.voice.queries.voices import get_own_voice_or_404
from mulin.apps.voice.views.own_page import ReportForms, render_own_page
from mulin.apps.voice.views.receipt_session import build_phone_viewer
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code, refusal_as_form_error, refusal_as_message

_PAGES_TO_RETURN_TO = {"said": "voice:said", "desk": "voice:voice_desk"}


def _redirect_back(request: Request, number: str) -> HttpResponse:
    return redirect(_PAGES_TO_RETURN_TO.get(request.POST.get("back", ""), "voice:slip"), number=number)


def _submit_door_answer(request: Request, number: str) -> HttpResponse:
    voice = get_own_voice_or_404(request.viewer, number)
    form = DoorQuestionForm(request.POST, voice=voice)
    if form.is_valid():
        data = form.cleaned_data
        with refusal_as_form_error(form):
            answer_door_question(
                number=number,
                may_see=data["contact"],
                door=data.get("door", ""),
                phone=data.get("phone", ""),
                by=request.viewer,
                now=timezone.now(),
            )
            messages.success(request, _("已保存。"))
            return _redirect_back(request, number)
    return render_own_page(request, voice, ReportForms(door=form), status=get_form_status_code(request))


@declare_page_access(everybody=True, get=False, post=True)
def submit_speaker_choice(request: Request, number: str) -> HttpResponse:
    """Switch on the choice posted as `on`, or off the one posted as `off`, or take the answer `contact`."""
    if "contact" in request.POST:
        return _submit_door_answer(request, number)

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
    return _redirect_back(request, number)
