"""Matching a sheet's rows to residents, with the worker's answers to the resolver's questions."""

from __future__ import annotations

from collections import Counter, defaultdict
from dataclasses import dataclass, field
from datetime import date
from decimal import Decimal

from django.utils.translation import gettext_lazy as _

from mulin.apps.sheets.queries.form_loading import OpenForm
from mulin.apps.sheets.queries.written_cells import EarlierDownload, hash_cell, hash_row_identity, read_cells_by_slot
from mulin.apps.sheets.rules.setup import FACT, RowMode, Slot
from mulin.core import gate
from mulin.core.parsing import identity_numbers
from mulin.core.people.matching.cells import resolve_cells
from mulin.core.people.matching.mention import Mention
from mulin.core.people.matching.resolver import MatchDoubt, Resolution, Scope
from mulin.core.people.models import Person
from mulin.core.people.rules.presence import has_departed
from mulin.engines.workbook import Row

NOBODY = "nobody"  # the answer that a row means none of the candidates
MOST_CANDIDATES = 20
REASONS = {
    MatchDoubt.SEVERAL: _("存在同名居民"),
    MatchDoubt.MASKED: _("表中号码或姓名含星号"),
    MatchDoubt.INVALID: _("表中身份证号有误"),
    MatchDoubt.OTHER_NAME: _("号码一致，姓名不一致"),
    MatchDoubt.OTHER_NUMBER: _("姓名一致，号码不一致"),
    MatchDoubt.UNCHECKED: _("姓名一致，档案中无号码可核对"),
    MatchDoubt.MOVED: _("姓名一致，住址不一致"),
    "absent": _("档案中无此人"),
    "left": _("已迁出或去世"),
}


@dataclass
class RowMatch:
    """A sheet row's matched `person`, or its `candidates` if unsure.

    `reason` is a doubt, "absent" or "left". `question` words a doubt for which `REASONS` has no short label.
    """

    row: Row
    name: str
    person: Person | None = None
    candidates: list[Person] = field(default_factory=list)
    reason: str = ""
    answered: bool = False
    question: str = ""
    written: set[str] = field(default_factory=set)  # the hashes of the row's last download
    is_of_household: bool = False  # Mulin wrote the row for a whole household, whoever its head is now

    @property
    def reason_text(self) -> str:
        """Return the reason for an uncertain match as display text."""
        return str(REASONS.get(self.reason, self.question))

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


def _build_row_match(opened: OpenForm, row: Row, name: str, resolution: Resolution) -> RowMatch:
    """Return a row's match; a doubt is settled only by the worker's answer."""
    if not resolution.candidates or resolution.why is MatchDoubt.ELSEWHERE:
        return RowMatch(row, name, reason="absent")
    if resolution.why is None:
        return RowMatch(row, name, person=resolution.person)

    candidates = list(resolution.candidates[:MOST_CANDIDATES])
    answer = opened.answers.get(f"row:{row.number}", "")  # a candidate's uuid, NOBODY, or nothing yet
    if answer == NOBODY:
        return RowMatch(row, name, candidates=candidates, reason="absent", answered=True)

    chosen = next((person for person in candidates if str(person.uuid) == answer), None)
    return RowMatch(
        row,
        name,
        person=chosen,
        candidates=candidates,
        reason=resolution.why,
        answered=chosen is not None,
        question=resolution.question,
    )


def _resolve_rows(opened: OpenForm, rows: list[Mention]) -> list[Resolution]:
    """Return whom each row means on the form's day."""
    scope = Scope(opened.viewer, opened.place.path)
    if opened.setup.update_rows:
        # Such a list is of an unknown earlier day, and a dead person's row must not pass to her namesake.
        return resolve_cells(rows, scope, on=date.min)

    resolutions = dict(zip(rows, resolve_cells(rows, scope, on=opened.day), strict=True))
    # A departure alone needs no question, because the row is marked and left unfilled.
    departed_rows = [row for row, resolution in resolutions.items() if resolution.why is MatchDoubt.LEFT]
    if departed_rows:
        resolutions.update(zip(departed_rows, resolve_cells(departed_rows, scope, on=date.min), strict=True))
    return [resolutions[row] for row in rows]


def match_rows_to_residents(opened: OpenForm) -> list[RowMatch]:
    """Match each row of a sheet to a resident, applying the worker's answers to ambiguous rows."""
    rows = opened.layout.rows if opened.layout else ()
    name_slot = opened.find_column_by_source(FACT + "name", FACT + "head_name")
    number_slot = opened.find_column_by_source(FACT + "id_number")
    door_slot = opened.find_column_by_source(FACT + "address")
    written_rows = [
        Mention(
            read_cell_text(row, name_slot),
            address=read_cell_text(row, door_slot),
            identity_number=read_cell_text(row, number_slot),
        )
        for row in rows
    ]
    resolutions = _resolve_rows(opened, written_rows)

    matches = []
    for row, written_row, resolution in zip(rows, written_rows, resolutions, strict=True):
        masked_name = identity_numbers.mask_identity_numbers_in_text(written_row.name)
        match = _build_row_match(opened, row, masked_name, resolution)
        if has_departed(match.person, opened.day):
            match.reason = "left"

        matches.append(match)

    return matches


def recognize_written_rows(opened: OpenForm, matches: list[RowMatch], download: EarlierDownload) -> None:
    """Give each row the resident for whom it was downloaded, who may have moved or been renamed since."""
    identities = [hash_row_identity(opened, read_cells_by_slot(opened, match.row)) for match in matches]
    unique_identities = {identity for identity, count in Counter(identities).items() if count == 1}
    ids_by_identity = defaultdict(list)
    for person_id, hashes in download.hashes.items():
        for identity in hashes & unique_identities:
            ids_by_identity[identity].append(person_id)

    residents = Person.objects.filter(place_path__startswith=opened.place.path)
    people = gate.filter_visible(residents, opened.viewer, "list").in_bulk(download.hashes)
    name_slot = opened.find_column_by_source(FACT + "name", FACT + "head_name")
    for match, identity in zip(matches, identities, strict=True):
        person_ids = ids_by_identity[identity]
        if len(person_ids) == 1 and person_ids[0] in people and not (match.person or match.answered):
            match.person = people[person_ids[0]]
            match.answered = True
            match.reason = "left" if has_departed(match.person, opened.day) else ""
            match.question = ""

        match.written = download.hashes.get(match.person.pk, set()) if match.person else set()
        if opened.setup.mode == RowMode.HOUSEHOLDS and match.written and name_slot:
            match.is_of_household = not match.name or hash_cell(name_slot, match.name) in match.written


def pass_rows_to_survivors(opened: OpenForm, matches: list[RowMatch]) -> list[RowMatch]:
    """Keep a household's row when its head has died or left and others stay; return those rows."""
    listed_households = {match.person.household_id for match in matches if match.person and match.reason != "left"}
    matches_by_household = {
        match.person.household_id: match
        for match in matches
        if match.person and match.is_of_household and match.person.household_id not in listed_households
    }
    members = gate.filter_visible(Person.objects.filter(household__in=matches_by_household), opened.viewer, "list")
    survivors = {member.household_id: member for member in members if not has_departed(member, opened.day)}
    for household_id, survivor in survivors.items():
        matches_by_household[household_id].person = survivor
        matches_by_household[household_id].reason = ""
    return [matches_by_household[household_id] for household_id in survivors]
