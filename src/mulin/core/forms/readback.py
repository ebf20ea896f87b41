"""Form fields that ask the user to confirm how input was parsed: 1.2万 → 12,000 元.

A field whose parsed value says more than the typed text returns its form once. The page then carries
that reading in a hidden input, so the next submission passes unless the text now means something else.
A form posted without this input comes from a program or an older page, where nobody could confirm;
it passes at once.
"""

from __future__ import annotations

from typing import Any

from django import forms

CODE = "readback"


class ReadbackBoundField(forms.BoundField):
    """A bound field that gives `django/forms/field.html` the parsed value to confirm."""

    reading = ""

    @property
    def reading_name(self) -> str:
        """Return the name of the hidden input that holds the parsed value last shown."""
        return f"{self.html_name}_reading"

    @property
    def awaits_confirmation(self) -> bool:
        """Return whether the form was redisplayed to confirm this field's parsed value."""
        return self.form.has_error(self.name, CODE)


class ReadbackField(forms.Field):
    """A form field that can ask the user to confirm how the input was parsed, as worded by `describe`."""

    bound: ReadbackBoundField | None = None

    def get_bound_field(self, form: forms.BaseForm, field_name: str) -> ReadbackBoundField:
        """Create the bound field and remember it; each form has its own copy of a field."""
        self.bound = ReadbackBoundField(form, self, field_name)
        return self.bound

    def describe(self, text: str, value: Any) -> str:
        """Return the parsed value in words, or "" if the typed text is already plain."""
        return ""

    def require_confirmation(self, text: object, value: Any) -> None:
        """Raise a `ValidationError` from `clean` unless the user has been shown this parsed value."""
        if self.bound is None or not isinstance(text, str) or not text.strip():
            return

        reading = self.describe(text, value)
        self.bound.reading = reading
        if not reading:
            return

        # A form without the hidden input comes from a program, and counts as confirmed.
        shown_reading = self.bound.form.data.get(self.bound.reading_name, reading)
        if shown_reading != reading:
            message = "%(text)s → %(reading)s"
            raise forms.ValidationError(message, code=CODE, params={"text": text.strip(), "reading": reading})


def only_awaits_confirmation(form: forms.BaseForm) -> bool:
    """Return whether a form's only errors are parsed values that await confirmation."""
    if not form.errors:
        return False
    return all(error.code == CODE for field_errors in form.errors.as_data().values() for error in field_errors)
