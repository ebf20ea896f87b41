"""Showing what a field understood before it binds: 1.2万 → 12,000 元.

A field whose reading says more than the typed text sends its form back once. The page then carries that reading in a
hidden input, so the next press goes through unless the text was changed to mean something else. A form that is posted
without this input comes from a program or an older page, where nobody could confirm; it goes through at once.
"""

from __future__ import annotations

from typing import Any

from django import forms

CODE = "readback"


class ReadbackBoundField(forms.BoundField):
    """What `django/forms/field.html` needs to show a reading."""

    reading = ""

    @property
    def reading_name(self) -> str:
        """The name of the hidden input that says which reading was shown."""
        return f"{self.html_name}_reading"

    @property
    def awaits_confirmation(self) -> bool:
        """Whether the form came back to show this field's reading."""
        return self.form.has_error(self.name, CODE)


class ReadbackField(forms.Field):
    """A field that can show its reading. A subclass says in `describe` what to show."""

    bound: ReadbackBoundField | None = None

    def get_bound_field(self, form: forms.BaseForm, field_name: str) -> ReadbackBoundField:
        """Remember the form; each form has its own copy of a field."""
        self.bound = ReadbackBoundField(form, self, field_name)
        return self.bound

    def describe(self, text: str, value: Any) -> str:  # noqa: ARG002 - for subclasses
        """The value in words; empty when the text says it plainly."""
        return ""

    def read_back(self, text: object, value: Any) -> None:
        """Call from `clean`: send the form back unless this reading of the text has been shown."""
        if self.bound is None or not isinstance(text, str) or not text.strip():
            return
        reading = self.bound.reading = self.describe(text, value)
        if reading and self.bound.form.data.get(self.bound.reading_name, reading) != reading:
            said = "%(text)s → %(reading)s"
            raise forms.ValidationError(said, code=CODE, params={"text": text.strip(), "reading": reading})


def only_awaits_confirmation(form: forms.BaseForm) -> bool:
    """Whether nothing is wrong with a form that came back, except that its readings have not been seen."""
    return bool(form.errors) and all(error.code == CODE for found in form.errors.as_data().values() for error in found)
