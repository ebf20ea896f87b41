"""Form fields for the values that `core.parsing` parses, and for the form token.

The browser's own date and time pickers are used. Input that such a control cannot show, because it
is no valid date or number, is shown in a plain text box beside the error message.
"""

from __future__ import annotations

import re
import uuid
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import date, datetime, time
from typing import Any

from django import forms
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core import parsing
from mulin.core.dates import UNKNOWN, format_iso_date, get_precision
from mulin.core.forms.readback import ReadbackField
from mulin.core.parsing import amounts, phones
from mulin.core.parsing.days import parse_rough_date
from mulin.core.records.calendar import describe_holidays
from mulin.core.refusals import Refusal

_MIDNIGHT = time(0)
DAWN = time(5)  # an earlier hour is probably AM chosen by mistake for PM in the picker
# Input that matches these patterns is plain enough to need no confirmation.
_PLAIN_FIGURE = r"[\d,]+(?:\.\d{1,2})? ?"  # 12,000.50
_PLAIN_SUM = re.compile(rf"¥? ?{_PLAIN_FIGURE}(?:元|块|yuan)?")  # 8,000元
_PLAIN_AREA = re.compile(rf"{_PLAIN_FIGURE}(?:平方米|平米|平方|平|m2|亩)?")  # 120平方米
_PLAIN_CLOCK = re.compile(r"(?:\d{4}-\d\d?-\d\d?[t ])?\d\d?:\d\d(?::\d\d)?")  # 14:30 or 2026-11-03t14:30


@contextmanager
def refusal_as_validation_error(code: str = "invalid") -> Iterator[None]:
    """Convert a `Refusal` raised in a field's or form's `clean` into a `ValidationError`."""
    try:
        yield
    except Refusal as refusal:
        raise forms.ValidationError(str(refusal), code=code) from refusal


class _TextFallbackWidget(forms.Widget):
    """A native browser input that becomes a text box when its value could not be parsed."""

    def get_context(self, name: str, value: Any, attrs: dict[str, Any] | None) -> dict[str, Any]:
        """Return the widget's context, with type "text" if the value is still unparsed text."""
        context = super().get_context(name, value, attrs)
        if isinstance(value, str) and value:
            context["widget"]["type"] = "text"
        return context


class DayInput(_TextFallbackWidget, forms.DateInput):
    """The browser's native date picker."""

    input_type = "date"

    def __init__(self, attrs: dict[str, Any] | None = None) -> None:
        super().__init__(attrs, format="%Y-%m-%d")


class MomentInput(_TextFallbackWidget, forms.DateTimeInput):
    """The browser's native date and time picker."""

    input_type = "datetime-local"

    def __init__(self, attrs: dict[str, Any] | None = None) -> None:
        super().__init__(attrs, format="%Y-%m-%dT%H:%M")


class ClockInput(_TextFallbackWidget, forms.TimeInput):
    """The browser's native picker for hour and minute."""

    input_type = "time"

    def __init__(self, attrs: dict[str, Any] | None = None) -> None:
        super().__init__(attrs, format="%H:%M")


class IntegerInput(_TextFallbackWidget, forms.NumberInput):
    """The browser's native number input."""


class _ParsedField(forms.Field):
    """A form field whose text is parsed by a function of `core.parsing`."""

    read: Callable[[str], Any]

    def to_python(self, value: Any) -> Any:
        """Parse the submitted text; a refusal becomes the field's error."""
        if not isinstance(value, str):
            return super().to_python(value)
        if not value.strip():
            return None
        with refusal_as_validation_error():
            return type(self).read(value)

    def prepare_value(self, value: Any) -> Any:
        """Return the parsed value for the widget, or the text as typed if it cannot be parsed."""
        try:
            parsed_value = self.to_python(value) if isinstance(value, str) else value
            return super().prepare_value(parsed_value)
        except forms.ValidationError:
            return value


class PlannedDateMixin(_ParsedField):
    """Base of date fields, with a `planned` flag for deadlines and meetings.

    The page of a planned date warns of a year whose public holidays are missing.
    """

    def __init__(self, *, planned: bool = False, **kwargs: Any) -> None:
        super().__init__(**kwargs)
        self.planned = planned


class DayField(PlannedDateMixin, forms.DateField):
    """A date field that accepts the ways in which people write a day."""

    widget = DayInput
    read = staticmethod(parsing.parse_typed_date)


class RoughDayField(DayField):
    """An optional date of something long-standing: a day, a month or a year. Unknown is None."""

    widget = forms.TextInput  # type: ignore[assignment]
    read = staticmethod(parse_rough_date)

    def __init__(self, **kwargs: Any) -> None:
        help_text = gettext_lazy("如 2021-03-05、2021年3月或2021年，不详可留空")
        options: dict[str, Any] = {"required": False, "help_text": help_text, **kwargs}
        super().__init__(**options)

    def to_python(self, value: Any) -> Any:
        """Return the date, or None if it is unknown."""
        day = super().to_python(value)
        return None if get_precision(day) == UNKNOWN else day

    def prepare_value(self, value: Any) -> Any:
        """Return typed text as it is, and of a stored date what is known."""
        return format_iso_date(value) if isinstance(value, date) else value


def _describe_coming_holiday(day: date) -> str:
    return describe_holidays([day]) if day >= timezone.localdate() else ""


class PlannedDayField(DayField, ReadbackField):
    """A field for a day on which something is to happen; a holiday is pointed out once, and then accepted.

    A form in which further days follow from this one replaces `describe_day`.
    """

    def __init__(self, **kwargs: Any) -> None:
        super().__init__(planned=True, **kwargs)
        self.describe_day: Callable[[date], str] = _describe_coming_holiday

    def clean(self, value: Any) -> Any:
        """Return the cleaned day, once the user has been shown that it is a holiday."""
        day = super().clean(value)
        self.require_confirmation(value, day)
        return day

    def describe(self, text: str, value: date) -> str:
        """Return what the user should know about the day, or ""."""
        return self.describe_day(value)


def read_sent_day(field: forms.BoundField) -> date | None:
    """Return the day in a `DayField` before its form is validated, or None if it is empty or cannot be read."""
    try:
        day: date | None = field.field.to_python(field.value())
    except forms.ValidationError:
        return None
    return day


class _TimeReadbackField(_ParsedField, ReadbackField):
    """A time field that asks the user to confirm a time typed in words, or a newly entered time before dawn.

    `ReadbackField` supplies `bound`, the field's `BoundField`, and `require_confirmation`. That method calls `describe`
    and, unless the result is "" or the user has been shown it already, raises a `ValidationError` that shows it.
    """

    def clean(self, value: Any) -> Any:
        """Return the cleaned time, once the user has been shown how it was parsed."""
        parsed_value = super().clean(value)
        self.require_confirmation(value, parsed_value)
        return parsed_value

    def describe(self, text: str, value: time | datetime) -> str:
        """Return the time in 24-hour form for confirmation, or "" if no confirmation is needed."""
        if isinstance(value, datetime):
            clock = value.time()
            day_prefix = f"{value:%Y-%m-%d} "
        else:
            clock = value
            day_prefix = ""

        is_doubtful = self.doubts_the_night and _MIDNIGHT < clock < DAWN
        if is_doubtful and self._is_newly_entered(text):
            return day_prefix + _("凌晨 %(time)s（不是下午）") % {"time": f"{clock:%H:%M}"}
        if clock == _MIDNIGHT:  # a date without a time is read as its midnight
            return ""
        if _PLAIN_CLOCK.fullmatch(parsing.normalize_for_parsing(text)):
            return ""
        return f"{day_prefix}{clock:%H:%M}"

    def _is_newly_entered(self, text: str) -> bool:
        return self.bound is not None and self.has_changed(self.bound.initial, text)

    @property
    def doubts_the_night(self) -> bool:
        """Whether to ask the user to confirm a time before dawn, as a likely AM/PM mistake."""
        return True


class MomentField(PlannedDateMixin, _TimeReadbackField, forms.DateTimeField):
    """A date and time field that accepts the ways in which people write them."""

    widget = MomentInput
    read = staticmethod(parsing.parse_typed_datetime)

    @property
    def doubts_the_night(self) -> bool:
        """Whether to ask the user to confirm a time before dawn: only for a planned event, not a past one."""
        return self.planned

    def describe(self, text: str, value: time | datetime) -> str:
        """Return how the time was read and, for a planned event, that its day is a holiday."""
        readings = [super().describe(text, value)]
        if self.planned and isinstance(value, datetime):
            readings.append(_describe_coming_holiday(value.date()))
        return _("；").join(filter(None, readings))


class ClockField(_TimeReadbackField, forms.TimeField):
    """A time-of-day field that accepts the ways in which people write a time."""

    widget = ClockInput
    read = staticmethod(parsing.parse_time_of_day)


class WholeNumberField(_ParsedField, forms.IntegerField):
    """An integer field that accepts the ways in which people write a whole number."""

    widget = IntegerInput
    read = staticmethod(parsing.parse_int)


class YearField(WholeNumberField):
    """A form field for a year of birth."""

    read = staticmethod(parsing.parse_birth_year)


class ParsedTextField(ReadbackField, forms.CharField):
    """A text field whose `read` method parses the value; a refusal becomes the field's error."""

    def __init__(self, *, max_length: int = parsing.LONGEST, empty: Any = None, **kwargs: Any) -> None:
        super().__init__(max_length=max_length, **kwargs)
        self.empty = empty

    def read(self, text: str) -> Any:
        """Parse non-empty text into the field's value."""
        raise NotImplementedError

    def clean(self, value: Any) -> Any:
        """Return the parsed value once the user has been shown it, or `empty` if nothing was typed."""
        text = super().clean(value)
        if not text:
            return self.empty

        with refusal_as_validation_error():
            parsed_value = self.read(text)
        self.require_confirmation(text, parsed_value)
        return parsed_value


class _HundredthsField(ParsedTextField):
    """A quantity field whose cleaned and initial values are in hundredths."""

    def widget_attrs(self, widget: forms.Widget) -> dict[str, Any]:
        """Keep the browser from offering what was typed into another form."""
        return {**super().widget_attrs(widget), "autocomplete": "off"}

    def prepare_value(self, value: Any) -> Any:
        """Format an initial value in hundredths; leave submitted text unchanged."""
        return amounts.format_hundredths(value) if isinstance(value, int) else value


class AmountField(_HundredthsField):
    """A money field that parses yuan (8,000元, 1.2万) into fen; zero is refused unless `allow_zero`."""

    def __init__(self, *, allow_zero: bool = False, **kwargs: Any) -> None:
        super().__init__(widget=forms.TextInput(attrs={"inputmode": "decimal"}), **kwargs)
        self.allow_zero = allow_zero

    def read(self, text: str) -> int:
        """Parse a typed sum of yuan into fen."""
        if self.allow_zero and not parsing.parse_money(text).hundredths:
            return 0
        return amounts.parse_amount(text)

    def describe(self, text: str, value: int) -> str:
        """Return the sum in digits for confirmation, or "" if it was typed in plain digits."""
        if _PLAIN_SUM.fullmatch(parsing.normalize_for_parsing(text)):
            return ""
        return amounts.format_amount(value)


class AreaField(_HundredthsField):
    """An area field in hundredths of a square metre; a bare number is in `unit`, or refused if that is empty."""

    def __init__(self, *, unit: str = "平方米", required: bool = False, empty: int | None = 0, **kwargs: Any) -> None:
        attrs = {"inputmode": "decimal"} if unit else {}
        widget = forms.TextInput(attrs=attrs)
        super().__init__(required=required, empty=empty, widget=widget, **kwargs)
        self.unit = unit

    def read(self, text: str) -> int:
        """Parse a typed area into hundredths of a square metre."""
        try:
            return parsing.parse_area(text, self.unit).hundredths
        except Refusal as refusal:
            if self.unit:
                raise Refusal(_("请填写平方米数，如 12000.5。")) from refusal
            raise

    def describe(self, text: str, value: int) -> str:
        """Return the area in square metres (and mu, if typed so) for confirmation; "" for plain input."""
        if _PLAIN_AREA.fullmatch(parsing.normalize_for_parsing(text)):
            return ""

        metres = amounts.format_hundredths(value)
        if parsing.parse_area(text, self.unit).own_unit == "亩":
            mu = amounts.format_hundredths(round(value / parsing.AREA_UNITS["亩"]))
            return _("%(metres)s 平方米（%(mu)s 亩）") % {"metres": metres, "mu": mu}

        return _("%(n)s 平方米") % {"n": metres}


class PhoneField(ParsedTextField):
    """A telephone field that normalises the number; `autocomplete` is "tel" for the visitor's own number."""

    def __init__(self, *, required: bool = False, autocomplete: str = "off", **kwargs: Any) -> None:
        widget = forms.TextInput(attrs={"inputmode": "tel", "autocomplete": autocomplete})
        options: dict[str, Any] = {"label": gettext_lazy("电话"), "widget": widget, **kwargs}
        super().__init__(required=required, max_length=40, empty="", **options)

    def read(self, text: str) -> str:
        """Normalise a telephone number; the field's initial number is accepted even if invalid."""
        stored_numbers = [self.bound.initial] if self.bound else []
        with refusal_as_validation_error("telephone"):
            return phones.clean_phone_number(text, stored=stored_numbers)


class MobileField(PhoneField):
    """A telephone field for a number that is sent text messages."""

    def read(self, text: str) -> str:
        """Normalise a number and refuse a landline, unless that is the field's initial number."""
        number = super().read(text)
        is_unchanged = self.bound is not None and number == self.bound.initial
        if not is_unchanged and not phones.is_mobile_number(number):
            raise forms.ValidationError(gettext_lazy("座机收不到短信，请填写手机号码。"), code="mobile")
        return number


class TokenField(forms.CharField):
    """A hidden form token, new on each display, so that a repeated submission acts only once."""

    widget = forms.HiddenInput

    def __init__(self, *, max_length: int = 80, **kwargs: Any) -> None:
        super().__init__(max_length=max_length, initial=lambda: uuid.uuid4().hex, **kwargs)


class TokenForm(forms.Form):
    """A form with a token that the action claims in its transaction, so that it acts only once."""

    key = TokenField(required=False)

    def focus_first_error(self) -> None:
        """Move the autofocus to the first field with an error, for keyboard users."""
        first_invalid_name = next((name for name in self.fields if name in self.errors), None)
        if first_invalid_name:
            for field in self.fields.values():
                field.widget.attrs.pop("autofocus", None)
            self.fields[first_invalid_name].widget.attrs["autofocus"] = True


class TickedKeysField(forms.MultipleChoiceField):
    """A checkbox field that leaves validation to the action, as the choices may have changed since page load."""

    widget: Any = forms.CheckboxSelectMultiple
    LONGEST = 80

    def valid_value(self, value: str) -> bool:
        """Accept any submitted checkbox value that does not exceed the maximum length."""
        return len(value) <= self.LONGEST


class ManyFilesInput(forms.ClearableFileInput):
    """A file input that accepts several files."""

    allow_multiple_selected = True
