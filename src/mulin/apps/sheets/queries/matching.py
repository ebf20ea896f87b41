"""Matching a sheet's rows to residents by identity number, then name and address; doubts go to the worker."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Sequence
from dataclasses import dataclass, field
from decimal import Decimal

from django.utils.translation import gettext_lazy as _

from mulin.apps.sheets.queries.form_loading import OpenForm
from mulin.apps.sheets.rules.setup import FACT, Slot
from mulin.apps.sheets.rules.value_formats import is_masked, is_same_address, matches_masked_text
from mulin.core import gate
from mulin.core.parsing import identity_numbers
from mulin.core.people import facts
from mulin.core.people.models import Person
from mulin.core.people.queries.identity_numbers import find_people_by_identity_numbers
from mulin.core.places.normalization import build_name_key
from mulin.core.refusals import catch_refusal
from mulin.engines.workbook import Row

NOBODY = "nobody"  # the answer that a row means none of the candidates
MOST_CANDIDATES = 20
REASONS = {
    "namesakes": _("存在同名居民"),
    "masked": _("表中号码或姓名含星号"),
    "invalid": _("表中身份证号有误"),
    "other-name": _("号码一致，姓名不一致"),
    "other-number": _("姓名一致，号码不一致"),
    "no-number": _("姓名一致，档案中无号码可核对"),
    "other-door": _("姓名一致，住址不一致"),
    "absent": _("档案中无此人"),
    "left": _("已迁出或去世"),
}


@dataclass
class RowMatch:
    """A sheet row's matched `person`, or its `candidates` if unsure. `reason` is a key of `REASONS`."""

    row: Row
    name: str
    person: Person | None = None
    candidates: list[Person] = field(default_factory=list)
    reason: str = ""
    answered: bool = False

    @property
    def reason_text(self) -> str:
        """Return the reason for an uncertain match as display text."""
        return str(REASONS.get(self.reason, ""))

    @property
    def is_open(self) -> bool:
        """Return whether the worker has yet to choose among the candidates."""
        return bool(self.candidates) and not self.answered


def read_cell_text(row: Row, slot: Slot | None) -> str:
    """Return a row's value in a column as text."""
    value = row.values.get(slot.column.number) if slot and slot.column else None
    if value is None:
        return ""
    return f"{value:f}" if isinstance(value, Decimal) else str(value).strip()


def _parse_identity_number(text: str) -> str:
    with catch_refusal():
        return identity_numbers.parse_identity_number(text)
    return ""


class _ResidentMatcher:
    """An index of a place's residents, with identity numbers and addresses loaded for likely matches."""

    def __init__(self, opened: OpenForm, names: Sequence[str], numbers: Sequence[str]) -> None:
        residents = Person.objects.filter(place_path__startswith=opened.place.path).select_related("place")
        self.people = {
            person.pk: person for person in gate.filter_visible(residents, opened.viewer, "search").order_by("pk")
        }
        self.by_name: dict[str, list[Person]] = defaultdict(list)
        for person in self.people.values():
            self.by_name[person.name_key].append(person)

        self.by_number = find_people_by_identity_numbers(
            filter(None, map(_parse_identity_number, numbers)), viewer=opened.viewer
        )
        self.fact_values = facts.load_fact_values(
            self._list_likely_people(names, numbers),
            ("id_number", "address"),
            viewer=opened.viewer,
            now=opened.now,
            log=False,
        )

    def _list_likely_people(self, names: Sequence[str], numbers: Sequence[str]) -> Collection[Person]:
        """Return the residents whose numbers and addresses may have to be compared with the sheet's."""
        # Without a name, only the digits that a masked number shows can find anybody.
        has_nameless_rows = any(is_masked(number) and not name for name, number in zip(names, numbers, strict=True))
        if has_nameless_rows:
            return self.people.values()
        return {person for name in names for person in self.list_by_name(name)}

    def list_by_name(self, name: str) -> list[Person]:
        if not is_masked(name):
            return self.by_name.get(build_name_key(name), [])

        people = []
        for name_key, namesakes in self.by_name.items():
            if matches_masked_text(name, name_key):
                people += namesakes
        return people

    def get_fact_text(self, person: Person, key: str) -> str:
        """Return one loaded data field of a resident, such as the address, as text."""
        return str(self.fact_values[person.pk][key] or "")

    def find_candidates(self, name: str, printed_number: str, door: str) -> tuple[list[Person], str]:
        """Return the residents a row may refer to and the reason for doubt, which is empty for a sure match."""
        number = _parse_identity_number(printed_number)
        namesakes = self.list_by_name(name)
        holders = [self.people[pk] for pk in self.by_number.get(number, ()) if pk in self.people]
        if holders:
            if len(holders) == 1 and (not name or holders[0] in namesakes):
                return holders, ""
            return list(dict.fromkeys((*holders, *namesakes))), "other-name"

        if is_masked(printed_number):
            searched_people = namesakes if name else self.people.values()
            fitting_people = [
                person
                for person in searched_people
                if matches_masked_text(printed_number, self.get_fact_text(person, "id_number"))
            ]
            return fitting_people or namesakes, "masked"

        if printed_number and not number:
            return namesakes, "invalid"

        return self._disambiguate_residents_by_address(namesakes, door, has_number=bool(number), masked=is_masked(name))

    def _disambiguate_residents_by_address(
        self, namesakes: list[Person], door: str, *, has_number: bool, masked: bool
    ) -> tuple[list[Person], str]:
        """Return the candidates for a row that no identity number has settled, and the reason for doubt.

        With a doubt, the worker chooses among the candidates. Even unlikely namesakes are then offered, because a
        number or an address may be mistyped. Without any namesake the list is empty and the reason does not matter.
        """
        if masked:
            return namesakes, "masked"

        # Nobody holds the row's number, so a namesake who has a number on the roll is somebody else.
        possible_people = [
            person for person in namesakes if not (has_number and self.get_fact_text(person, "id_number"))
        ]
        if not possible_people:
            return namesakes, "other-number"

        people_at_door = [
            person
            for person in possible_people
            if door and is_same_address(door, self.get_fact_text(person, "address"))
        ]
        if len(people_at_door) == 1:
            return people_at_door, ""
        if len(namesakes) > 1:  # a name that several residents share is never a sure match without the door
            return people_at_door or namesakes, "namesakes"

        # Only one resident has the name. The match is sure unless the row has a door or a number that was not matched.
        if door:
            return namesakes, "other-door"
        doubt = "no-number" if has_number else ""
        return namesakes, doubt


def _build_row_match(opened: OpenForm, row: Row, name: str, people: list[Person], doubt: str) -> RowMatch:
    """Return a row's match from the residents it may mean; a doubt is settled only by the worker's answer."""
    if not people:
        return RowMatch(row, name, reason="absent")
    if not doubt:
        return RowMatch(row, name, person=people[0])

    candidates = people[:MOST_CANDIDATES]
    answer = opened.answers.get(f"row:{row.number}", "")  # a candidate's uuid, NOBODY, or nothing yet
    if answer == NOBODY:
        return RowMatch(row, name, candidates=candidates, reason="absent", answered=True)

    chosen = next((person for person in candidates if str(person.uuid) == answer), None)
    return RowMatch(row, name, person=chosen, candidates=candidates, reason=doubt, answered=chosen is not None)


def match_rows_to_residents(opened: OpenForm) -> list[RowMatch]:
    """Match each row of a sheet to a resident, applying the worker's answers to ambiguous rows."""
    rows = opened.layout.rows if opened.layout else ()
    name_slot = opened.find_column_by_source(FACT + "name", FACT + "head_name")
    number_slot = opened.find_column_by_source(FACT + "id_number")
    door_slot = opened.find_column_by_source(FACT + "address")
    names = [read_cell_text(row, name_slot) for row in rows]
    numbers = [read_cell_text(row, number_slot) for row in rows]
    matcher = _ResidentMatcher(opened, names, numbers)

    matches = []
    for row, name, number in zip(rows, names, numbers, strict=True):
        people, doubt = matcher.find_candidates(name, number, read_cell_text(row, door_slot))
        masked_name = identity_numbers.mask_identity_numbers_in_text(name)
        match = _build_row_match(opened, row, masked_name, people, doubt)
        if match.person and match.person.left_on and match.person.left_on <= opened.day:
            match.reason = "left"

        matches.append(match)

    return matches
