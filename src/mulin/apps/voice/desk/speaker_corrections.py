"""Staff pages for correcting who spoke or who evaluated (记错人了)."""

from __future__ import annotations

from django import forms
from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.voice.actions import speaker_corrections
from mulin.apps.voice.models import Voice
from mulin.apps.voice.queries.speaker_home import get_speaker_home
from mulin.apps.voice.queries.voices import build_speaker_page
from mulin.core import gate
from mulin.core.access.views.wrong_person import CorrectPersonForm, serve_record_reassignment_page
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, ActionSubject, serve_action


class SpeakerForm(CorrectPersonForm):
    """A form that names the real speaker and says whether somebody else holds the receipt."""

    slip_astray = forms.BooleanField(label=gettext_lazy("回执在他人手中，作废原回执"), required=False)


@declare_page_access(verb="voice.record", post=True)
def correct_voice_speaker(request: Request, number: str) -> HttpResponse:
    """Show the form that attributes a voice to another speaker, with the consequences of doing so."""
    viewer = request.viewer
    now = timezone.now()
    voices = Voice.objects.select_related("thread", "words", "place", "speaker__place", "speaker_group")
    voice = gate.get_visible_or_404(voices, viewer, "read", thread__number=number)
    gate.require_permission(viewer, "voice.record", voice)

    loses_evaluation = speaker_corrections.is_evaluation_removable(
        build_speaker_page(voice, now=now).evaluation, voice, speaker_corrections.IN_PERSON_METHODS
    )
    recorded_name = voice.speaker_group.name if voice.speaker_group else voice.listed_name
    name = recorded_name or _("匿名")
    speaker_label = f"{name} · {get_speaker_home(voice, viewer).title}" if voice.speaker else name
    receipt_note = _("回执仍然有效；如勾选作废，请为本人补发。") if voice.slip_printed_at else _("尚未打印回执。")
    evaluation_note = _("原反映人的回访记录不再计入，请重新回访。") if loses_evaluation else _("已结案的回访结果不变。")

    return serve_record_reassignment_page(
        request,
        ActionSubject(title=number, url=reverse("voice:voice_desk", args=[number])),
        _("更正反映人"),
        what=voice.shown_words,
        was=speaker_label,
        at=voice.heard_at,
        then=[
            _("更正后，新反映人可凭邻里卡查看和评价，原反映人无法再查看。"),
            receipt_note,
            _("尚未发出的通知将改发给新反映人。"),
            evaluation_note,
        ],
        move=lambda person, form: speaker_corrections.reassign_voice_speaker(
            number=number, person=person, slip_astray=form.cleaned_data["slip_astray"], by=viewer, now=now
        ),
        form=SpeakerForm,
    )


@declare_page_access(verb="voice.judge", post=True)
def confirm_evaluation_removal(request: Request, number: str) -> HttpResponse:
    """Ask for confirmation, then remove an evaluation given by somebody other than the speaker."""
    viewer = request.viewer
    voice = gate.get_visible_or_404(Voice.objects.all(), viewer, "read", thread__number=number)
    gate.require_permission(viewer, "voice.judge", voice)

    def require_evaluation_removable() -> None:
        evaluation = build_speaker_page(voice, now=timezone.now()).evaluation
        speaker_corrections.require_evaluation_removable(evaluation, voice)

    action = Action(
        _("删除回访"),
        lambda _form: speaker_corrections.remove_misattributed_evaluation(number=number, by=viewer, now=timezone.now()),
        guard=require_evaluation_removable,
        note=_("本次回访及其意见将被删除，需重新回访本人。此操作不可撤销。"),
        success=_("已删除，请重新回访本人。"),
        button=_("非本人评价，删除"),
    )
    subject = ActionSubject(title=_("回访"), number=number, url=reverse("voice:judge_desk", args=[number]))
    return serve_action(request, subject, action)
