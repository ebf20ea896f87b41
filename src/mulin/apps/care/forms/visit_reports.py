"""The form on which a helper records her own visit."""

from __future__ import annotations

from datetime import timedelta
from typing import Any, cast

from django import forms
from django.utils.html import format_html
from django.utils.translation import gettext_lazy as _

from mulin.apps.care.forms.visits import MINUTES
from mulin.apps.care.models import Visit
from mulin.apps.care.rules.codes import DANGER, NEEDS_SOMETHING, NOT_MET, OUTCOMES, WELL, Text
from mulin.core.forms.act_day import ActDayField
from mulin.core.forms.recording_field import CompactRecordingInput, RecordingField

MAX_WORDS = 2000
# The results of a worker's note (随手记) and one for a need, each with what it means at a door.
_ANSWERS = {
    WELL: (_("联系上本人"), _("见到了，都好")),
    NEEDS_SOMETHING: (OUTCOMES[NEEDS_SOMETHING], _("请写下或录音")),
    NOT_MET: (_("未联系上"), _("敲门没人开")),
    DANGER: (_("急需帮助"), OUTCOMES[DANGER]),
}
_LENGTHS = [(15, _("一刻钟")), *MINUTES, (180, _("三小时")), (240, _("四小时"))]


class VisitReportForm(forms.Form):
    """A form for a visit's result, words or a recording, its length and its day; `visit` is today's, if any."""

    outcome = forms.ChoiceField(
        label=_("走访情况"),
        choices=list(OUTCOMES.items()),
        widget=forms.RadioSelect,
        error_messages={"required": _("请选择走访结果。")},
    )
    words = forms.CharField(
        label=_("情况"),
        required=False,
        max_length=MAX_WORDS,
        widget=forms.Textarea({"rows": 2}),
        error_messages={"max_length": _("最多 %(limit_value)s 个字，当前 %(show_value)s 个字，请分条填写。")},
    )
    recording = RecordingField(label=_("录音"), help_text="", widget=CompactRecordingInput)
    minutes = forms.TypedChoiceField(label=_("待了多久"), required=False, coerce=int, empty_value=None)
    on = ActDayField(label=_("日期"), initial=None)  # a phone keeps the page for days

    def __init__(self, *args: Any, visit: Visit | None = None, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        del self.fields["words"].widget.attrs["maxlength"]  # a browser would cut a pasted text without a word
        self.fields["outcome"].widget.choices = [
            (code, format_html("{} <small>{}</small>", answer, meaning)) for code, (answer, meaning) in _ANSWERS.items()
        ]

        lengths: dict[int, Text] = dict(_LENGTHS)
        is_checked_in = visit is not None and visit.began_at is not None
        if visit and not is_checked_in:
            booked_minutes = (visit.ends_at - visit.starts_at) // timedelta(minutes=1)
            lengths.setdefault(booked_minutes, _("%(n)s 分钟") % {"n": booked_minutes})
            self.fields["minutes"].initial = booked_minutes

        no_length = _("从签到算到现在") if is_checked_in else _("不计时长")
        cast("forms.ChoiceField", self.fields["minutes"]).choices = [("", no_length), *sorted(lengths.items())]

    def clean_minutes(self) -> int:
        return self.cleaned_data["minutes"] or 0
