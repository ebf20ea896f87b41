"""Fields that are stored only together with, or instead of, another field; filled in alone, they are refused."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass

from django import forms
from django.utils.choices import flatten_choices
from django.utils.translation import gettext as _


@dataclass(frozen=True)
class Needs:
    """The field counts only if the `other` is filled in; with `choices`, only if it is one of those."""

    other: str
    choices: Collection[str] = ()

    def check(self, form: forms.BaseForm, name: str) -> None:
        """Add an error to the form if the filled field `name` would not count."""
        other_field = form[self.other]
        other_value = form.cleaned_data.get(self.other)
        labels = {"field": form[name].label, "other": other_field.label}

        if self.choices and other_value not in self.choices:
            offered: Iterable[tuple[object, object]] = flatten_choices(getattr(other_field.field, "choices", ()))
            labels["choices"] = _("、").join(str(label) for value, label in offered if value in self.choices)
            form.add_error(name, _("此项仅用于“%(choices)s”。请改选“%(other)s”，或清空此项。") % labels)
        elif not other_value:
            form.add_error(self.other, _("已填写“%(field)s”，请同时填写“%(other)s”。") % labels)


@dataclass(frozen=True)
class Excludes:
    """The field counts only if the `other` is empty."""

    other: str

    def check(self, form: forms.BaseForm, name: str) -> None:
        """Add an error to the form if the filled field `name` would not count."""
        if form.cleaned_data.get(self.other):
            labels = {"field": form[name].label, "other": form[self.other].label}
            form.add_error(name, _("“%(field)s”和“%(other)s”只能填写一项。") % labels)


class DependentFieldsForm(forms.Form):
    """A form that refuses what the user entered in a field whose condition in `field_conditions` does not hold.

    A value that the form was opened with is not the user's, and may lapse. A field that was removed has no condition.
    """

    field_conditions: Mapping[str, Needs | Excludes] = {}

    def full_clean(self) -> None:
        """Check the conditions last, so that they see what the form's own `clean` has settled."""
        super().full_clean()
        if not self.is_bound:
            return

        for name, condition in self.field_conditions.items():
            are_both_valid = all(field in self.fields and field not in self.errors for field in (name, condition.other))
            if are_both_valid and self._was_entered(name):
                condition.check(self, name)

    def _was_entered(self, name: str) -> bool:
        # Both are asked: cleaning strips a field of blanks, and may fill an empty one from another field.
        return bool(self[name].data and self.cleaned_data.get(name)) and name in self.changed_data
