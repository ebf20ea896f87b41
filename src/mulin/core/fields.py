"""Form fields for days, times and numbers, which take what `core.typed` reads, and for the token of a form.

The browser's own calendars and wheels are used. What such a control would not show, because it is no day or number, is
shown in a plain text box, beside the sentence that says what is wrong.
"""

from __future__ import annotations

import uuid
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any

from django import forms

from mulin.core import costs, typed
from mulin.core.refusals import Refusal


@contextmanager
def validating(code: str = "invalid") -> Iterator[None]:
    """Inside a field or a form's `clean`: the sentence of a refusal becomes its error."""
    try:
        yield
    except Refusal as refusal:
        raise forms.ValidationError(str(refusal), code=code) from refusal


class _Shown(forms.Widget):
    """An input of the browser's own kind, or of text when the value is a text that could not be read."""

    def get_context(self, name: str, value: Any, attrs: dict[str, Any] | None) -> dict[str, Any]:
        """As Django gives it to the template."""
        context = super().get_context(name, value, attrs)
        if isinstance(value, str) and value:
            context["widget"]["type"] = "text"
        return context


class DayInput(_Shown, forms.DateInput):
    """A day, with the browser's own calendar."""

    input_type = "date"

    def __init__(self, attrs: dict[str, Any] | None = None) -> None:
        super().__init__(attrs, format="%Y-%m-%d")


class MomentInput(_Shown, forms.DateTimeInput):
    """A day and a time, with the browser's own calendar."""

    input_type = "datetime-local"

    def __init__(self, attrs: dict[str, Any] | None = None) -> None:
        super().__init__(attrs, format="%Y-%m-%dT%H:%M")


class ClockInput(_Shown, forms.TimeInput):
    """Hour and minute."""

    input_type = "time"

    def __init__(self, attrs: dict[str, Any] | None = None) -> None:
        super().__init__(attrs, format="%H:%M")


class WholeInput(_Shown, forms.NumberInput):
    """A whole number."""


class _Typed(forms.Field):
    """A field whose text is read by a function of `core.typed`."""

    read: Callable[[str], Any]

    def to_python(self, value: Any) -> Any:
        """The value; the sentence of the refusal becomes the field's error."""
        if not isinstance(value, str):
            return super().to_python(value)
        if not value.strip():
            return None
        with validating():
            return type(self).read(value)

    def prepare_value(self, value: Any) -> Any:
        """What the control shows: the value of a text that can be read, else the text as it was typed."""
        try:
            return super().prepare_value(self.to_python(value) if isinstance(value, str) else value)
        except forms.ValidationError:
            return value


class Dated(_Typed):
    """With `planned` it sets a deadline or a meeting, and its page names a year whose days off are missing."""

    def __init__(self, *, planned: bool = False, **kwargs: Any) -> None:
        super().__init__(**kwargs)
        self.planned = planned


class DayField(Dated, forms.DateField):
    """A day."""

    widget = DayInput
    read = staticmethod(typed.day)


class MomentField(Dated, forms.DateTimeField):
    """A day and a time."""

    widget = MomentInput
    read = staticmethod(typed.moment)


class ClockField(_Typed, forms.TimeField):
    """A time of the day."""

    widget = ClockInput
    read = staticmethod(typed.clock)


class WholeField(_Typed, forms.IntegerField):
    """A whole number."""

    widget = WholeInput
    read = staticmethod(typed.whole)


class YearField(WholeField):
    """A year of birth."""

    read = staticmethod(typed.year)


class AmountField(forms.Field):
    """Yuan as people write them (8,000元, 1.2万), as fen. An initial value is fen too."""

    def widget_attrs(self, widget: forms.Widget) -> dict[str, Any]:
        """Ask a phone for its keys with figures."""
        return {**super().widget_attrs(widget), "inputmode": "decimal", "autocomplete": "off"}

    def to_python(self, value: Any) -> int | None:
        """Fen; the sentence of the refusal becomes the field's error."""
        if value is None or not str(value).strip():
            return None
        with validating():
            return costs.amount(str(value))

    def prepare_value(self, value: Any) -> Any:
        """What was typed stays as it was typed."""
        return costs.figure(value) if isinstance(value, int) else value


class TokenField(forms.CharField):
    """The token of a form, new each time it is shown: an action given the same one twice is done once."""

    widget = forms.HiddenInput

    def __init__(self, *, max_length: int = 80, **kwargs: Any) -> None:
        super().__init__(max_length=max_length, initial=lambda: uuid.uuid4().hex, **kwargs)


class TokenForm(forms.Form):
    """A form that is done once: its token goes into the action's transaction."""

    key = TokenField(required=False)

    def begin_at_mistake(self) -> None:
        """Put whoever types with the keyboard alone into the first field that is wrong."""
        wrong = next((name for name in self.fields if name in self.errors), None)
        if wrong:
            for field in self.fields.values():
                field.widget.attrs.pop("autofocus", None)
            self.fields[wrong].widget.attrs["autofocus"] = True
