"""The forms in which speakers evaluate a matter's result (请您评一评)."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from django import forms
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.forms.capture import CaptureForm
from mulin.apps.voice.forms.fields import (
    TELL_SPEAKER_FIRST,
    UNIT_CAN_READ_NOTICE,
    UnitTextField,
    WordsField,
    build_resident_photos_field,
)
from mulin.apps.voice.models import Evaluation, Matter
from mulin.apps.voice.rules.matter import Outcome, Phase
from mulin.core.forms.act_day import ActDayField
from mulin.core.forms.fields import MomentField, TokenForm
from mulin.core.forms.recording_field import RecordingField

SATISFACTION_CHOICES = [(5, _("很满意")), (4, _("满意")), (3, _("一般")), (2, _("不满意")), (1, _("很不满意"))]


def _build_heard_field() -> forms.TypedChoiceField:
    return forms.TypedChoiceField(
        label=_("工作人员认真听取您的意见了吗？"),
        required=False,
        coerce=lambda answer: answer == "yes",
        empty_value=None,
        choices=[("yes", _("有")), ("no", _("没有"))],
        widget=forms.RadioSelect,
    )


def _build_satisfaction_field() -> forms.TypedChoiceField:
    return forms.TypedChoiceField(
        label=_("您满意吗？"),
        required=False,
        coerce=int,
        empty_value=None,
        choices=SATISFACTION_CHOICES,
        widget=forms.RadioSelect,
    )


class EvaluationForm(TokenForm):
    """A resident's evaluation of a matter (请您评一评); only whether it is solved must be answered."""

    solved = forms.ChoiceField(
        label=_("这件事解决了吗？"), choices=[("yes", _("解决了")), ("no", _("没解决"))], widget=forms.RadioSelect
    )
    heard = _build_heard_field()
    satisfied = _build_satisfaction_field()
    comment = WordsField(
        label=_("如果没解决，请说明原因；也可以写下其他意见"),
        required=False,
        widget=forms.Textarea(attrs={"rows": 3}),
        help_text=UNIT_CAN_READ_NOTICE,
    )
    recording = RecordingField()
    photos = build_resident_photos_field()

    def add_explained_help_text(self, matter: Matter | None) -> None:
        """Explain what the two answers mean when the unit has said that the matter cannot be done."""
        if matter is not None and (matter.phase == Phase.EXPLAINED or matter.outcome == Outcome.EXPLAINED):
            self.fields["solved"].help_text = _(
                "承办单位答复无法办理。接受说明请选“解决了”（台账仍记为未解决），不接受请选“没解决”。"
            )


class OwnEvaluationForm(CaptureForm, EvaluationForm):
    """The evaluation on a report's own page, where a key gives the answer and 没解决 takes a reason."""

    comment = WordsField(label=_("还差什么"), required=False, widget=forms.Textarea(attrs={"rows": 3}))


class AfterEvaluationForm(CaptureForm, TokenForm):
    """A form for what a resident may add after rating: words, and the questions not yet answered."""

    text = WordsField(label=_("补充内容"), required=False, widget=forms.Textarea(attrs={"rows": 2}))
    heard = _build_heard_field()
    satisfied = _build_satisfaction_field()

    def clean(self) -> dict[str, Any]:
        """Refuse an empty form, so that nobody is thanked for what was not sent."""
        data = super().clean() or {}
        has_answers = data.get("heard") is not None or data.get("satisfied") is not None
        is_empty = not self.has_words() and not has_answers
        if is_empty and not self.errors:
            self.add_error("text", _("您的评价已提交。如需补充，请先填写内容。"))
        return data

    def has_words(self) -> bool:
        """Return whether the cleaned form holds text, a recording or photos."""
        return any(self.cleaned_data.get(name) for name in ("text", "recording", "photos"))

    def fit_to_evaluation(self, evaluation: Evaluation) -> None:
        """Word the text's label to fit the rating, and drop the questions that are already answered."""
        self.fields["text"].label = _("还有其他意见吗？") if evaluation.solved else _("还有哪些问题没解决？")
        for name in ("heard", "satisfied"):
            if getattr(evaluation, name) is not None:
                del self.fields[name]


class StaffEvaluationForm(EvaluationForm):
    """The form in which a worker records an evaluation given by phone or at the counter."""

    how = forms.ChoiceField(
        label=_("回访方式"),
        choices=[(Evaluation.How.PHONE, _("电话回访")), (Evaluation.How.COUNTER, _("窗口或上门当面"))],
        widget=forms.RadioSelect,
    )
    on = ActDayField(label=_("回访日期"))

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["comment"].help_text = TELL_SPEAKER_FIRST
        del self.fields["recording"]


class CallAttemptForm(TokenForm):
    """A form for a call that produced no evaluation; the submit button gives the reason."""

    again_at = MomentField(label=_("约定回电时间"), required=False)
    on = ActDayField(label=_("拨打日期"))


class CallOutcomeForm(TokenForm):
    """A form for what a worker tells a unit after ringing the speakers for it."""

    text = UnitTextField(
        label=_("联系结果（不公开）"), help_text=_("承办单位可见。"), widget=forms.Textarea(attrs={"rows": 3})
    )

    def __init__(self, *args: Any, speaker_names: Sequence[str], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["text"].names = speaker_names  # type: ignore[attr-defined]
