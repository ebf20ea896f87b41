"""The short forms in which a unit answers through its link."""

from __future__ import annotations

from datetime import date, datetime
from typing import Any

from django import forms
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.actions.photos import MAX_PHOTOS
from mulin.apps.voice.forms.fields import PhotosField, WordsField
from mulin.apps.voice.rules.appointments import DAY_PART_LABELS, Slot, list_next_slots, parse_slot
from mulin.apps.voice.rules.text_cleaning import clean_limited_text
from mulin.core.dates import to_local_date
from mulin.core.forms.fields import DayField, ManyFilesInput, TokenForm
from mulin.core.parsing import normalize_input

MAX_TEXT_LENGTH = 300
OTHER = "other"
# For each choice: the words that the register keeps, and the label.
_DECLINE_REASONS = {
    "area": ("不在服务范围", _("不在服务范围")),
    "trade": ("不是这类维修", _("不是这类维修")),
    "owner": ("应由业主自理", _("应由业主自理")),
    OTHER: ("", _("其他原因")),
}


def _build_text_field(label: Any, *, required: bool = False, placeholder: Any = "") -> WordsField:
    return WordsField(
        label=label,
        required=required,
        fit=lambda text: clean_limited_text(text, MAX_TEXT_LENGTH),
        widget=forms.TextInput(attrs={"placeholder": placeholder} if placeholder else {}),
    )


class DoneForm(TokenForm):
    """A form for finished work, which can be sent as it is."""

    photos = PhotosField(
        label=_("处理后的照片"), required=False, most=MAX_PHOTOS, widget=ManyFilesInput(attrs={"accept": "image/*"})
    )
    text = _build_text_field(_("怎么处理的"), placeholder=_("已处理完毕。"))

    def clean_text(self) -> str:
        """Return what the unit wrote, or the words that the empty field shows."""
        return str(self.cleaned_data["text"] or "已处理完毕。")


class ProgressForm(TokenForm):
    """A form for a note on work that goes on."""

    text = _build_text_field(_("现在的情况"), required=True)


class CannotGoForm(TokenForm):
    """A form for a unit that cannot go to a danger, which can be sent as it is."""

    text = _build_text_field(_("原因，或应该找谁"))


class _SlotField(forms.ChoiceField):
    """A choice of the next half days, which also takes one that an older page offered."""

    def valid_value(self, value: str) -> bool:
        """Accept any well-formed slot; the action refuses a day in the past."""
        if value == OTHER:
            return True
        try:
            parse_slot(value)
        except ValueError:
            return False
        return True


def _describe_near_slot(slot: Slot, today: date) -> str:
    wording = gettext("今天%(part)s") if slot.day == today else gettext("明天%(part)s")
    return wording % {"part": DAY_PART_LABELS[slot.part]}


class AppointmentForm(TokenForm):
    """A form for the half day or the day on which the unit comes."""

    slot = _SlotField(label=_("什么时候去？"), widget=forms.RadioSelect)
    day = DayField(label=_("日期"), required=False)

    def __init__(self, *args: Any, now: datetime, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        slots = list_next_slots(now)
        choices = [(slot.code, _describe_near_slot(slot, to_local_date(now))) for slot in slots]
        self.fields["slot"].choices = [*choices, (OTHER, gettext("其他日期"))]  # type: ignore[attr-defined]
        self.fields["slot"].initial = slots[0].code

    def clean(self) -> dict[str, Any]:
        """Require a day with 其他日期."""
        data = self.cleaned_data
        if data.get("slot") == OTHER and not data.get("day") and "day" not in self.errors:
            self.add_error("day", gettext("请选择日期。"))
        return data

    def read_slot(self) -> Slot:
        """Return the chosen time."""
        data = self.cleaned_data
        return Slot(data["day"]) if data["slot"] == OTHER else parse_slot(data["slot"])


class DeclineForm(TokenForm):
    """A form for why the work is not the unit's."""

    why = forms.ChoiceField(
        label=_("为什么不归你们？"),
        choices=[(code, label) for code, (_words, label) in _DECLINE_REASONS.items()],
        initial="area",
        widget=forms.RadioSelect,
    )
    text = _build_text_field(_("应该找谁，或其他情况"))

    def clean(self) -> dict[str, Any]:
        """Require a text with 其他原因."""
        data = self.cleaned_data
        if data.get("why") == OTHER and not data.get("text") and "text" not in self.errors:
            self.add_error("text", gettext("请写明原因。"))
        return data

    def read_reason(self) -> str:
        """Return the chosen reason and the typed words as one text."""
        words, _label = _DECLINE_REASONS[self.cleaned_data["why"]]
        return "。".join(part for part in (words, self.cleaned_data["text"]) if part)


class JobCodeForm(forms.Form):
    """The token of a link, typed or pasted from an SMS whose template allows only a fixed address."""

    code = forms.CharField(
        label=_("派单码"),
        help_text=_("短信里的 8 位字母和数字，请注意大小写。"),
        max_length=40,
        widget=forms.TextInput(attrs={"autocapitalize": "none", "autocomplete": "off", "spellcheck": "false"}),
    )

    def clean_code(self) -> str:
        """Return the code without the blanks and full-width forms of a phone's keyboard."""
        return "".join(normalize_input(self.cleaned_data["code"]).split())
