"""Counter pages where a worker acts on a voice for its speaker; the register keeps both names.

A voice is a resident's report, and its speaker is that resident. In the names of URLs, templates and drafts, "hers"
stands for the page on which a worker acts for the speaker.
"""

from __future__ import annotations

from dataclasses import replace

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.voice.actions import paper_forms, speaker_actions, speakers
from mulin.apps.voice.desk.attention import warn_of_new_danger, warn_of_possible_danger
from mulin.apps.voice.desk.voice_record import build_voice_detail_page
from mulin.apps.voice.forms import SpeakerActionForm
from mulin.apps.voice.models import Sheet, Voice
from mulin.apps.voice.paper import render_paper_forms_pdf
from mulin.apps.voice.queries.calling import find_departed_speaker
from mulin.apps.voice.queries.conflicts_of_interest import list_voices_for_follow_up
from mulin.apps.voice.queries.voices import build_speaker_page
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import refusal_as_message
from mulin.core.workbench import Action, serve_action


def _get_voice_or_404(viewer: Viewer, number: str) -> Voice:
    voices = Voice.objects.select_related("thread", "words", "place", "speaker", "speaker_group")
    voice = gate.get_visible_or_404(voices, viewer, "read", thread__number=number)
    gate.require_permission(viewer, "voice.record", voice)
    return voice


@declare_page_access(verb="voice.record", post=True)
def act_on_behalf_of_speaker(request: Request, number: str) -> HttpResponse:
    """Show a report with its status, and the form in which a worker acts on it at its author's request."""
    viewer = request.viewer
    voice = _get_voice_or_404(viewer, number)
    now = timezone.now()

    def run_chosen_action(form: SpeakerActionForm) -> str:
        data = form.cleaned_data
        # `for_unit` states that the speaker knows that the responsible unit will read the text. The form's help text
        # asks the worker to tell them so.
        speaker_actions.run_action_on_own_voice(
            number=number,
            what=data["what"],
            text=data["text"],
            for_unit=True,
            by=viewer,
            now=now,
            key=data["key"],
            on=data["on"],
        )
        message = _("已按本人意愿保存：%(what)s") % {"what": speaker_actions.SpeakerAction(data["what"]).label}
        # The tag tells the browser to discard its draft of this form.
        messages.success(request, message, extra_tags=f"draft-hers-{number}")
        warn_of_new_danger(request, number)
        warn_of_possible_danger(request, number)
        return request.path

    speaker_page = build_speaker_page(voice, now=now)
    # In a follow-up (回访), a worker records the speaker's evaluation of the matter. The speaker must therefore be
    # entitled to evaluate it now (`may_judge`), and the worker must have no conflict of interest.
    may_follow_up = False
    if speaker_page.may_judge and speaker_page.matter and not find_departed_speaker(voice):
        may_follow_up = bool(list_voices_for_follow_up(viewer, speaker_page.matter, [voice]))

    # `SAY` is the form for a new report, which has no place on the page of an existing one.
    take_home_forms = [(value, label) for value, label in Sheet.Form.choices if value != Sheet.Form.SAY]
    record = build_voice_detail_page(
        viewer, voice, now, own=speaker_page, follows_up=may_follow_up, forms=take_home_forms
    )
    action = Action(
        _("代反映人办理"),
        run_chosen_action,
        SpeakerActionForm,
        note=_("请按反映人的意愿办理，系统会记录由您代办。回访须由其他同事登记。"),
        success="",
        button=_("代本人保存"),
        draft=f"hers-{number}",
    )
    side_panel_template = "voice/hers.html"
    return serve_action(request, replace(record, facts=side_panel_template), action)


@declare_page_access(verb="voice.record", get=False, post=True)
def record_worker_contacted_speaker(request: Request, number: str) -> HttpResponse:
    """Record that a worker met or called a speaker, who may then evaluate the matter and not only follow it."""
    viewer = request.viewer
    _get_voice_or_404(viewer, number)
    with refusal_as_message(request):
        speakers.promote_follower_to_evaluator(number=number, by=viewer, now=timezone.now())
        messages.success(request, _("已保存，办结后将一并回访该居民。"))
    return redirect("voice:hers", number=number)


@declare_page_access(verb="voice.record", get=False, post=True)
def download_paper_form_for_speaker(request: Request, number: str) -> HttpResponse:
    """Return a PDF paper form, with the voice's number printed on it, for the speaker to take home."""
    viewer = request.viewer
    voice = _get_voice_or_404(viewer, number)
    form = request.POST.get("which", "")
    if form not in {Sheet.Form.JUDGE, Sheet.Form.OWN}:
        raise Http404

    sheets = paper_forms.create_coded_paper_forms(
        form=form, place=voice.place, copies=1, voice=voice, by=viewer, now=timezone.now()
    )
    return render_paper_forms_pdf(request, sheets)
