"""The form that hands over a copy of a person's data and asks which mentions of the name are this person's."""

from __future__ import annotations

from functools import cached_property
from typing import Any

from django import forms
from django.utils import timezone
from django.utils.translation import gettext_noop

from mulin.core.gate import Viewer
from mulin.core.people.access_log import log_person_access
from mulin.core.people.forms.residents import RequestAnswerForm
from mulin.core.people.models import Person
from mulin.core.people.traces.copying import CopyChoice, list_copy_choices


class DataCopyForm(RequestAnswerForm):
    """The answer to a request for a copy. As in an erasure, the boxes are no field, and the action checks them."""

    def __init__(self, *args: Any, person: Person | None, viewer: Viewer, **options: Any) -> None:
        super().__init__(*args, **options)
        self.person = person
        self.viewer = viewer

    @property
    def chosen(self) -> list[str]:
        """The tokens of the ticked boxes."""
        return forms.CheckboxSelectMultiple().value_from_datadict(self.data, self.files, "chosen") or []

    @cached_property
    def choices(self) -> list[CopyChoice]:
        """The lines to choose from. Quoting somebody's row is logged."""
        if self.person is None:
            return []

        choices = list_copy_choices(self.person, self.viewer)
        quoted_people = {choice.row.person.uuid for choice in choices if choice.row.person}
        purpose = gettext_noop("办理他人的副本申请")
        log_person_access(quoted_people, field="mention", purpose=purpose, viewer=self.viewer, now=timezone.now())
        return choices
