"""The base form and fields shared by an election's forms."""

from __future__ import annotations

from typing import Any

from django import forms
from django.utils.translation import gettext_lazy as _

from mulin.apps.election.actions.election_transaction import PersonOrName
from mulin.apps.election.forms.joined import JoinedForm
from mulin.apps.election.queries.election_file import ElectionFile
from mulin.core.forms.public_text import PublicTextField
from mulin.core.gate import Viewer
from mulin.core.people.forms.person_field import PersonField, resolve_person_or_guest
from mulin.core.people.models import Person

PERSON_HELP_TEXT = _("填写姓名、门牌或卡号。如没有居民档案，请在姓名后加“不在册”")


def build_multiline_field(label: Any, most: int, rows: int = 3, **options: Any) -> forms.CharField:
    """Build a form field for a few lines of text."""
    return forms.CharField(label=label, max_length=most, widget=forms.Textarea(attrs={"rows": rows}), **options)


def build_yes_no_field(label: Any, yes: Any, no: Any) -> forms.Field:
    """Build a required yes/no radio field that cleans to a boolean."""
    choices = [("yes", yes), ("no", no)]
    return forms.TypedChoiceField(
        label=label, choices=choices, coerce=lambda value: value == "yes", widget=forms.RadioSelect
    )


class StepForm(JoinedForm):
    """The base form for one step of an election.

    `file` holds the election's row and state. `about` is what the step concerns, such as a candidate or a place.
    """

    def __init__(self, *args: Any, file: ElectionFile, viewer: Viewer, about: Any = None, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.file = file
        self.viewer = viewer
        self.about = about
        self.adapt_fields()

    def adapt_fields(self) -> None:
        """Adapt the fields to this election; subclasses override this hook."""

    def set_choices(self, name: str, choices: list[tuple[Any, Any]]) -> None:
        """Set a field's choices, preselecting a required field's only one and dropping an optional field with none."""
        field = self.fields[name]
        if isinstance(field, forms.ChoiceField):
            field.choices = choices
        if len(choices) == 1 and field.required:
            only_value, _label = choices[0]
            self.initial[name] = [only_value] if isinstance(field, forms.MultipleChoiceField) else only_value
        elif not choices and not field.required:
            del self.fields[name]

    def resolve_person(self, name: str) -> PersonOrName:
        """Return the person or unregistered name in a field; if the match is uncertain, the form asks."""
        person = resolve_person_or_guest(self, name, self.viewer)
        return person if isinstance(person, Person) else person.name

    def build_action_arguments(self) -> dict[str, Any]:
        """Return the cleaned data as the action's keyword arguments, with people resolved and the photo read."""
        person_fields = [name for name, field in self.fields.items() if isinstance(field, PersonField)]
        data: dict[str, Any] = self.cleaned_data | {name: self.resolve_person(name) for name in person_fields}
        if data.get("photo"):
            data["photo"] = data["photo"].read()
        return data


class ReasonForm(StepForm):
    """The form for the public reason for cancelling, voiding or annulling."""

    reason = PublicTextField(label=_("原因（公开）"), max_length=120)
