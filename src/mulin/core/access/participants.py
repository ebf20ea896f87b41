"""Forms that name who takes part: a resident, a guest or a colleague, perhaps for the first time.

The functions here may create a guest's record. Call them in the transaction of the action, which checks the permission.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from datetime import date
from typing import Self, cast

from django import forms
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core.access.colleagues import describe_colleague, get_or_create_colleague_record, map_colleagues_by_name
from mulin.core.access.models import Login
from mulin.core.access.person_lookup import AnybodyField
from mulin.core.gate import Viewer
from mulin.core.people import guests
from mulin.core.people.forms.disambiguation import list_person_choices
from mulin.core.people.forms.person_field import resolve_person_or_guest
from mulin.core.people.guests import GuestDetails
from mulin.core.people.matching.mention import Mention
from mulin.core.people.matching.name_lists import (
    BY_NAME,
    MAX_ROLL_NAMES,
    SKIP,
    ListedName,
    NameQuestions,
    match_name_list,
)
from mulin.core.people.matching.resolver import Scope, resolve_mention
from mulin.core.people.models import Person
from mulin.core.people.queries import build_namesake_details
from mulin.core.places.normalization import build_name_key
from mulin.core.refusals import catch_refusal, require


def _get_or_create_guest(guest: GuestDetails, place_path: str, viewer: Viewer) -> Person:
    return guests.get_or_create_guest(
        name=guest.name, phone=guest.phone, place_path=place_path, by=viewer, now=timezone.now()
    )


def resolve_participant_field(
    form: forms.BaseForm, name: str, viewer: Viewer, *, place_path: str, on: date | None = None
) -> Person:
    """Return whom an `AnybodyField` means, or ask; somebody new becomes a guest of the community of `place_path`."""
    cast("AnybodyField", form.fields[name]).record_path = place_path
    participant = resolve_person_or_guest(form, name, viewer, on=on)
    if isinstance(participant, Person):
        return participant
    return _get_or_create_guest(participant, place_path, viewer)


def _is_declared_guest(entry: ListedName) -> bool:
    return entry.is_unregistered or bool(entry.phone)


class _UnforcedChoice(forms.RadioSelect):
    def use_required_attribute(self, initial: object) -> bool:
        """Let the browser send the form without a choice, as the user may have corrected the name instead."""
        return False


class ParticipantQuestions(NameQuestions):
    """The questions about a list of those who take part, which also offer colleagues.

    An unknown name without a telephone or the mark 不在册 may be mistyped. It is asked about, unless the page
    `keeps_bare_names` and shows them itself.
    """

    def __init__(
        self,
        form: forms.Form,
        entries: Sequence[ListedName],
        viewer: Viewer,
        prefix: str = "who",
        *,
        keeps_bare_names: bool = False,
    ) -> None:
        self.viewer = viewer
        self.keeps_bare_names = keeps_bare_names
        self.reading_error = ""
        self._colleagues_by_name = map_colleagues_by_name(viewer) if entries else {}
        super().__init__(form, [replace(entry, is_certain=self._is_certain(entry)) for entry in entries], prefix)

    @classmethod
    def for_field(
        cls, form: forms.Form, name: str, viewer: Viewer, *, on: date | None = None, with_moved: bool = False
    ) -> Self:
        """Read the list in a form's first visible field, before validation, and put the questions below it."""
        entries: list[ListedName] = []
        with catch_refusal() as reading:
            text = form.fields[name].to_python(form[name].value()) or ""
            entries = match_name_list(
                text, viewer, within="", on=on, most=MAX_ROLL_NAMES, with_guests=True, with_moved=with_moved
            )

        questions = cls(form, [entry for entry in entries if not entry.is_unit], viewer)
        questions.reading_error = reading.why
        form.order_fields([name, *(question.name for question in questions.fields)])
        return questions

    def _list_colleagues(self, entry: ListedName) -> list[Login]:
        is_identified = entry.is_certain and entry.candidates and (entry.address or entry.phone)
        return [] if is_identified else self._colleagues_by_name.get(build_name_key(entry.name), [])

    def _is_certain(self, entry: ListedName) -> bool:
        if not entry.is_certain or self._list_colleagues(entry):
            return False
        return bool(entry.candidates) or self.keeps_bare_names or _is_declared_guest(entry)

    def _build_field(self, entry: ListedName) -> forms.ChoiceField:
        field = super()._build_field(entry)
        colleagues = self._list_colleagues(entry)
        if self.keeps_bare_names and not colleagues:
            return field

        choices = list_person_choices([build_namesake_details(person) for person in entry.candidates])
        choices += [(f"login:{login.uuid}", describe_colleague(login)) for login in colleagues]
        if not choices and not entry.question:
            field.help_text = _("未找到此人，请核对姓名。")
        if colleagues:
            field.label = _("“%(name)s”是哪一位？") % {"name": entry.label}

        choices.append((BY_NAME, _("%(name)s（不在册）") % {"name": entry.name}))
        if len(self.entries) > 1:
            choices.append((SKIP, _("不登记此人")))
        field.widget = _UnforcedChoice(attrs=field.widget.attrs)
        field.choices = choices
        return field

    def _get_or_create_record(self, entry: ListedName, place_path: str) -> Person | None:
        answer = self.form.cleaned_data.get(self._get_field_name(entry))
        for login in self._list_colleagues(entry):
            if answer == f"login:{login.uuid}":
                return get_or_create_colleague_record(
                    login, place_path=place_path, now=timezone.now(), phone=entry.phone
                )

        if entry.is_unit or (self.keeps_bare_names and not _is_declared_guest(entry)):
            return None

        if not any(person.guest for person in entry.candidates):
            # An earlier row of the same form may have added her since this list was read.
            mention = Mention(entry.name, phone=entry.phone, is_unregistered=True)
            scope = Scope(None, place_path, with_guests=True)
            if guest := resolve_mention(mention, scope, on=timezone.localdate()).person:
                return guest
        return _get_or_create_guest(GuestDetails(entry.name, entry.phone), place_path, self.viewer)

    def create_missing_records(self, place_path: str) -> list[tuple[ListedName, Person | None]]:
        """Return `list_people`, with a record in the community of `place_path` for each new guest and colleague."""
        require(not self.reading_error, self.reading_error)
        return [
            (entry, person or self._get_or_create_record(entry, place_path)) for entry, person in self.list_people()
        ]

    def get_or_create_people(self, place_path: str) -> list[Person]:
        """Return the records of everybody whom the valid form lists."""
        return [person for _entry, person in self.create_missing_records(place_path) if person]
