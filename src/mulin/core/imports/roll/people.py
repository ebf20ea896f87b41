"""The import of residents."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import date, datetime
from functools import partial

from django.db import transaction
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from mulin.core import parsing
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.imports.journal import ImportJournal
from mulin.core.imports.place_index import ResolvedHome
from mulin.core.imports.plan import ImportPlan, ImportRow, ProgressCallback, Wrong, validate_import_rows
from mulin.core.imports.roll import household_columns
from mulin.core.imports.roll.columns import PEOPLE
from mulin.core.imports.roll.corrections import NewerCorrections
from mulin.core.imports.roll.dwelling_columns import NO_RESIDENT
from mulin.core.imports.roll.dwellings import DwellingChanges
from mulin.core.imports.roll.grids import GridAssignments
from mulin.core.imports.roll.households import HouseholdAssignments
from mulin.core.imports.roll.identity_number_matching import match_resident_by_identity_number
from mulin.core.imports.roll.party_members import BranchMemberships
from mulin.core.imports.roll.person_columns import ImportedPerson, PersonRowParser
from mulin.core.imports.roll.resident_details import DetailChanges, StoredDetails, attach_identity_numbers_and_marks
from mulin.core.imports.roll.resident_index import ResidentIndex
from mulin.core.imports.steps.state_words import is_death_remark
from mulin.core.imports.steps.states import ENDED, ENDED_ON, ENDED_WORDS
from mulin.core.people import former_values
from mulin.core.people import phone as phones
from mulin.core.people.actions import ImportedPerson as PersonToRegister
from mulin.core.people.actions import bulk_register_people, record_departure
from mulin.core.people.actions.imported_facts import save_imported_id_numbers_and_marks
from mulin.core.people.match_rows import (
    EMPTY_LIST_INDEX,
    ImportedListIndex,
    PersonInRow,
    RegisteredPerson,
    is_mere_row_counter,
)
from mulin.core.people.matching import MatchDoubt, MatchResult
from mulin.core.people.models import Mark, Person
from mulin.core.places.bulk import bulk_create_doors, bulk_create_places
from mulin.core.places.models import Kind, Place
from mulin.core.places.normalization import build_name_key
from mulin.core.places.queries import get_community_path
from mulin.core.refusals import Refusal
from mulin.core.spreadsheet import Sheet
from mulin.core.spreadsheet.fields import Mapped

WRITE_BATCH_SIZE = 2000  # rows written at a time: each needs much memory until it is stored
NO_CHANGES = DetailChanges()
_EARLIEST_DEPARTURE = date(1900, 1, 1)
_MAX_QUOTED_LENGTH = 20  # characters of a wrong date that a message repeats


def list_resident_warnings(sheet: Sheet, mapped: Mapped) -> list[str]:
    """List warnings about a whole residents' list, to show before it is imported."""
    return [
        *_warn_of_masked_phones(sheet, mapped),
        *_warn_of_decimal_door_numbers(sheet, mapped),
    ]


def _warn_of_decimal_door_numbers(sheet: Sheet, mapped: Mapped) -> list[str]:
    """Warn that door 3.10 may have become 3.1, unless a trailing zero shows that the column was kept as text."""
    if "door" not in mapped:
        return []

    doors = {line.number: line.cells[mapped["door"]].text for line in sheet.lines}
    decimal_doors = {line: door for line, door in doors.items() if re.fullmatch(r"\d+\.\d{1,2}", door)}
    if not decimal_doors or any(re.fullmatch(r"\d+\.\d*0", door) for door in doors.values()):
        return []

    message = _(
        "门牌被填成了小数（第 %(line)s 行的 %(door)s）。表格软件会去掉末尾的 0（3.10 变为 3.1），"
        "导致两户合为一户。请核对原件，建议按 3-10 的格式填写。"
    )
    first_line = min(decimal_doors)
    return [message % {"line": first_line, "door": decimal_doors[first_line]}]


def _warn_of_masked_phones(sheet: Sheet, mapped: Mapped) -> list[str]:
    """Warn that masked phone numbers are ignored, so new residents will have none."""
    if "phone" not in mapped:
        return []

    lines = [line.number for line in sheet.lines if phones.is_masked_phone(line.cells[mapped["phone"]].text)]
    if not lines:
        return []

    message = ngettext(
        "%(n)s 行的电话含星号（首次出现在第 %(line)s 行），未导入：已有居民的电话不变，新增居民的电话留空。",
        "%(n)s 行的电话含星号（首次出现在第 %(line)s 行），未导入：已有居民的电话不变，新增居民的电话留空。",
        len(lines),
    )
    return [message % {"n": len(lines), "line": lines[0]}]


@dataclass(frozen=True, slots=True)
class _Departure:
    """A resident's departure or death; without a stated date, `day` is the day of the import."""

    day: date
    day_unknown: bool
    died: bool


@dataclass(frozen=True, slots=True)
class _PendingResident:
    """A resident to be written, with the future home; values that the list omits stay unchanged."""

    imported: ImportedPerson  # the person as the row describes them
    home: ResolvedHome
    matched_resident: RegisteredPerson | None = None
    departure: _Departure | None = None
    detail_changes: DetailChanges = NO_CHANGES
    branch: Group | None = None
    line: int = 0


class PeopleImport:
    """The importer of residents, which updates those already registered instead of duplicating them.

    `check` plans each row and queues its changes, and `write` saves them. A `_plan_` method returns the row's
    outcome: "new", "changed" or "same", or "" if the row has faults. Likewise, the `accept_row` methods of the helpers
    for households and dwellings queue their part of a row and return whether it changes anything.

    An `ImportedPerson` is a person as a row describes them. Its `said` is a property that normalises the current
    values for matching, so it follows every `replace`. A `RegisteredPerson` is an entry in the index of residents.
    Besides their present record, a resident has an entry with the same `pk` for each duplicate that was merged into
    them and for a former name or door. A row may match any of these, and `get_surviving_record` gives the present one.
    """

    _corrections: NewerCorrections
    _dwellings: DwellingChanges
    _households: HouseholdAssignments

    def __init__(self, *, by: Viewer, now: datetime, community: Place | None = None) -> None:
        self._by = by
        self._now = now
        self._reader = PersonRowParser(by=by, now=now, community=community, verb="people.edit")
        self._rows: list[_PendingResident] = []
        self._leaving: dict[int, _Departure] = {}
        self._taken: set[int] = set()  # the keys of the people who already have a row
        self._undated_count = 0  # rows that say somebody is gone, but not since when
        self._list_index: ImportedListIndex | None = None
        self._foreign_numbers: set[str] = set()  # row numbers (编号) that seem to be those of another list
        self._grids = GridAssignments()
        self._branches = BranchMemberships(by)

    def scan_whole_list(self, sheet: Sheet, mapped: Mapped) -> None:
        """Scan the whole list before its batches are validated, in order to tell namesakes apart."""
        self._list_index = self._reader.scan_whole_list(sheet, mapped)

    def check(self, sheet: Sheet, mapped: Mapped, progress: ProgressCallback | None = None) -> ImportPlan:
        """Validate every row and return the import plan, with all problems found."""
        self._rows = []
        self._taken = set()
        self._leaving = {}
        self._undated_count = 0
        if self._list_index is None:
            self.scan_whole_list(sheet, mapped)

        # The index of residents is large: it lives for the check only, so that writing can use its memory.
        stored_details = StoredDetails(sheet, by=self._by, now=self._now)
        id_number_holders = {person_id for person_ids in stored_details.holders.values() for person_id in person_ids}
        residents = ResidentIndex(self._list_index or EMPTY_LIST_INDEX, id_number_holders)
        names = {build_name_key(line.cells[mapped["name"]].text) for line in sheet.lines}
        candidate_ids = id_number_holders.union(residents.find_ids_by_name(names))
        stored_details.load_people(candidate_ids)

        self._corrections = NewerCorrections(sheet, candidate_ids)
        self._dwellings = DwellingChanges(self._corrections)
        self._households = HouseholdAssignments(self._corrections, candidate_ids)
        self._foreign_numbers = residents.find_foreign_numbers(self._reader.numbered)
        self._grids = GridAssignments()

        def plan_row_with_grid(row: ImportRow) -> str:
            outcome = self._plan_row(residents, stored_details, row)
            return self._grids.accept_row_grid(row, outcome)

        plan = validate_import_rows(sheet, PEOPLE, mapped, plan_row_with_grid, progress)

        stored_details.log_sensitive_access()
        plan.notes += self._corrections.list_notes()
        if self._undated_count:
            message = _("%(n)s 行未填写迁出或去世日期，已记为不详。确认日期后请在居民档案中更正。")
            plan.notes.append(message % {"n": self._undated_count})

        for name in stored_details.foreign_kinds:
            plan.notes.append(_("标签“%(name)s”为其他社区自设，未启用该标签的社区不导入此项。") % {"name": name})

        return plan

    def _read_row_person(self, row: ImportRow) -> ImportedPerson | None:
        """Parse a row's person, without the row number (编号) if that cannot be compared with the stored numbers."""
        imported_person = self._reader.parse_person(row)
        if imported_person and self._foreign_numbers and imported_person.said.number in self._foreign_numbers:
            return replace(imported_person, number="")
        return imported_person

    def _plan_row(self, residents: ResidentIndex, stored_details: StoredDetails, row: ImportRow) -> str:
        if row.text(NO_RESIDENT):
            return self._plan_empty_flat(row)

        imported_person = self._read_row_person(row)
        if imported_person is None:
            return ""
        outcome = self._plan_resident_row_import(residents, stored_details, row, imported_person)
        is_living_here = not row.faults and not row.text(ENDED)
        changes_dwelling = is_living_here and self._dwellings.accept_row(row, imported_person.home)
        if changes_dwelling and outcome == "same":
            return "changed"
        return outcome

    def _plan_empty_flat(self, row: ImportRow) -> str:
        home = self._reader.parse_home(row)
        if home is None or row.faults:
            return ""
        if home.door is None and home.place.kind != Kind.DOOR:
            raise Wrong("door", _("无人居住的房屋须填写完整门牌。"))

        self._grids.check(row, row.text("name"), home.path, gone=False)
        if not self._dwellings.accept_row(row, home):
            return "same"
        return "changed" if home.door is None else "new"  # `door` is set only if it has yet to be created

    def _require_told_from_namesakes(self, listed_person: PersonInRow, name: str) -> None:
        """Refuse a row that gives only a name, if the list has that name more than once."""
        list_index = self._list_index or EMPTY_LIST_INDEX
        has_only_name = (
            listed_person.year is None
            and listed_person.phone == ""
            and listed_person.path == get_community_path(listed_person.path)
        )
        if has_only_name and list_index.is_repeated_row(listed_person):
            raise Wrong("name", _("名单中有多位%(name)s，请填写出生年份、门牌或电话以区分。") % {"name": name})

    def _settle_match(self, match: MatchResult, name: str, residents: ResidentIndex) -> RegisteredPerson | None:
        """Return the matched resident, or None for a new one; refuse a repeated row or a doubtful match.

        `match` has either a certain `person`, or candidates to `ask` the user about and the reason `why`, or neither.
        """
        # UNASKED has one candidate. For example, the user has answered that the row is not the Wang at door 101, but it
        # also fits the Wang at door 202. If an earlier row is that second Wang, this row must be a new person.
        if match.why is MatchDoubt.UNASKED and match.ask[0].pk in self._taken:
            return None

        resident = match.person
        is_resident_listed_already = resident is not None and resident.pk in self._taken
        # A candidate with a negative key is a new person from an earlier row. If the row fits only such people, it
        # repeats one of those rows.
        repeats_new_person = match.why is MatchDoubt.SEVERAL and all(candidate.pk < 0 for candidate in match.ask)
        if is_resident_listed_already or repeats_new_person:
            raise Wrong("name", _("与前面的行重复。如为另一人，请填写出生年份或电话，并在“同一位”列填“不是”。"))
        if match.ask:
            raise Wrong("name", residents.format_match_question(match, name, self._reader))
        return resident

    def _plan_resident_row_import(
        self, residents: ResidentIndex, stored_details: StoredDetails, row: ImportRow, imported_person: ImportedPerson
    ) -> str:
        """Find out whom a row is about, and plan it as a new resident or as a registered one."""
        listed_person = imported_person.said
        self._require_told_from_namesakes(listed_person, imported_person.name)
        departure = self._read_move_out_or_death(row)
        stored_details.require_unique_number(row)
        match = match_resident_by_identity_number(
            residents, stored_details, row, listed_person, has_left=departure is not None
        )
        entry = self._settle_match(match, imported_person.name, residents)
        if entry is None:
            self._check_listed_home(residents, row, imported_person, None, departure)
            return self._plan_new_resident(residents, stored_details, row, imported_person, departure)

        if not entry.is_former_entry:
            return self._plan_registered_resident(
                residents, stored_details, row, imported_person, entry, departure=departure
            )

        # The row gives a former name or door, so the list is just out of date. If the resident has since gone to a
        # community that the user may not edit, that is no mistake in the row, and it is skipped with a note.
        present_record = residents.get_surviving_record(entry)
        if not self._reader.may_edit_at(present_record.path):
            self._corrections.note_handed_over(imported_person.name)
            return "same"
        return self._plan_registered_resident(
            residents, stored_details, row, imported_person, present_record, departure=departure
        )

    def _check_listed_home(
        self,
        residents: ResidentIndex,
        row: ImportRow,
        imported_person: ImportedPerson,
        resident: RegisteredPerson | None,
        departure: _Departure | None,
    ) -> None:
        """Check the entrance and the grid of the home that a row lists, even if the resident has since moved on."""
        _require_unambiguous_entrance(imported_person.home, residents)
        home_path = _choose_more_exact_path(imported_person.home, resident)
        self._grids.check(row, imported_person.name, home_path, gone=bool(departure))

    def _plan_registered_resident(
        self,
        residents: ResidentIndex,
        stored_details: StoredDetails,
        row: ImportRow,
        imported_person: ImportedPerson,
        matched: RegisteredPerson,
        *,
        departure: _Departure | None,
    ) -> str:
        """Plan a departure or an update; `matched` is the resident's present record or a duplicate merged into it."""
        self._check_listed_home(residents, row, imported_person, matched, departure)
        if not self._reader.may_edit_at(matched.path):
            message = _(
                "该居民已登记在其他社区，您无权修改。如已迁入，请联系该社区转移档案；如两处均有居住，"
                "请先填“不是”完成登记，再请街道办合并档案。"
            )
            raise Wrong("community", message)

        self._taken.add(matched.pk)
        if departure:
            present_record = residents.get_surviving_record(matched)
            return self._plan_move_out_or_death(row, present_record, imported_person.name, departure)

        up_to_date_person = self._keep_newer_values(row, imported_person, matched, residents)
        outcome = self._plan_resident_update(residents, stored_details, row, up_to_date_person, matched)
        changes_household = self._households.accept_row(
            row, up_to_date_person.name, up_to_date_person.home.path, matched
        )
        return "changed" if changes_household else outcome

    def _plan_new_resident(
        self,
        residents: ResidentIndex,
        stored_details: StoredDetails,
        row: ImportRow,
        imported_person: ImportedPerson,
        departure: _Departure | None,
    ) -> str:
        # New people get negative keys, so that later rows of the same list can be matched against them.
        temporary_id = -1 - len(self._taken)
        home = imported_person.home
        detail_changes = stored_details.compute_detail_changes(
            row, temporary_id, imported_person.name, home.path, self._corrections
        )
        branch = None if departure else self._branches.find_branch(row, home.path, None)

        self._taken.add(temporary_id)
        listed = imported_person.said
        residents.add_resident(
            RegisteredPerson(temporary_id, listed.name, listed.path, listed.year, listed.phone, listed.number)
        )
        self._rows.append(
            _PendingResident(
                imported_person, home, departure=departure, detail_changes=detail_changes, branch=branch, line=row.line
            )
        )
        self._households.accept_row(row, imported_person.name, home.path, known=None)
        return "new"

    def _keep_newer_values(
        self, row: ImportRow, imported_person: ImportedPerson, resident: RegisteredPerson, residents: ResidentIndex
    ) -> ImportedPerson:
        """Return a row's person without the values that have been corrected in the record since the list was made.

        An outdated telephone or year is emptied, which means "leave as it is". A person must have a name and a home,
        so those are replaced by the stored ones.
        """
        listed_person = imported_person.said
        keeps_stored = partial(self._corrections.keeps_stored_value, resident.pk, subject=imported_person.name)

        is_other_name = listed_person.name != resident.name
        if is_other_name and keeps_stored(former_values.NAME, listed_person.name, label=_("姓名")):
            imported_person = replace(imported_person, name=residents.get_display_name(resident))

        is_other_phone = listed_person.phone not in {"", resident.phone}
        if is_other_phone and keeps_stored("phone", listed_person.phone, label=_("电话")):
            imported_person = replace(imported_person, phone="")

        is_other_year = listed_person.year not in {None, resident.year}
        if is_other_year and keeps_stored(former_values.YEAR, listed_person.year, label=_("出生年份")):
            imported_person = replace(imported_person, birth_year=None)

        # A resident who has left has no present home to keep, and comes back at the door that the row gives.
        is_other_home = not resident.path.startswith(listed_person.path) and not resident.left
        if is_other_home and keeps_stored(former_values.HOME, listed_person.path, label=_("门牌")):
            imported_person = replace(imported_person, home=self._get_stored_home(resident))
            _drop_household_cells(row)
        return imported_person

    def _get_stored_home(self, resident: RegisteredPerson) -> ResolvedHome:
        return ResolvedHome(self._reader.atlas.by_path[resident.path])

    def _read_move_out_or_death(self, row: ImportRow) -> _Departure | None:
        """Read whether and when a row says that the resident left or died."""
        if not row.text(ENDED):
            return None

        today = to_local_date(self._now)
        died = is_death_remark(row.text(ENDED_WORDS))
        try:
            day = parsing.parse_typed_date(row.text(ENDED_ON))
        except Refusal:
            self._undated_count += 1
            return _Departure(today, day_unknown=True, died=died)

        if not _EARLIEST_DEPARTURE <= day <= today:
            quoted_text = row.text(ENDED_ON)[:_MAX_QUOTED_LENGTH]
            raise Wrong("name", _("迁出或去世日期“%(text)s”有误，请核对。") % {"text": quoted_text})

        return _Departure(day, day_unknown=False, died=died)

    def _plan_move_out_or_death(
        self, row: ImportRow, resident: RegisteredPerson, name: str, departure: _Departure
    ) -> str:
        """Queue a registered resident's departure, changing nothing else in the record."""
        if resident.left:
            return "same"

        self._reader.require_edit_at(resident.path)
        door = self._reader.atlas.by_path[resident.path].title
        row.note_change(name, _("门牌"), door, _("已去世") if departure.died else _("已迁出或去世"))
        self._leaving[resident.pk] = departure
        return "changed"

    def _plan_resident_update(
        self,
        residents: ResidentIndex,
        stored_details: StoredDetails,
        row: ImportRow,
        imported_person: ImportedPerson,
        matched: RegisteredPerson,
    ) -> str:
        """Queue what a row changes in a registered resident's present record.

        `matched` is the entry that the row was recognised by: that record, or a duplicate that was merged into it.
        """
        record = residents.get_surviving_record(matched)
        future_home = self._choose_future_home(imported_person.home, matched, record)

        detail_changes = stored_details.compute_detail_changes(
            row, record.pk, imported_person.name, future_home.path, self._corrections
        )
        branch = self._branches.find_branch(row, future_home.path, record.pk)
        if branch:
            row.note_change(imported_person.name, _("党支部"), "", branch.title)

        repeats_record = _is_resident_unchanged(imported_person.said, future_home, record)
        if repeats_record or _repeats_merged_duplicate(imported_person, matched, record):
            return self._plan_details_and_branch_only(record, detail_changes, branch)

        # The caller has checked the permission at the matched door, but the record may be in another community.
        self._reader.require_edit_at(record.path)
        self._note_resident_changes(row, imported_person, future_home, record, residents.get_display_name(record))
        self._rows.append(
            _PendingResident(imported_person, future_home, record, detail_changes=detail_changes, branch=branch)
        )
        return "changed"

    def _choose_future_home(
        self, listed_home: ResolvedHome, matched: RegisteredPerson, record: RegisteredPerson
    ) -> ResolvedHome:
        """Return the listed home if it is news, or else the home in the present record.

        It is no news if it is the door of the `matched` entry, or only its building or community. For example, a row
        that still gives a merged duplicate's door must not move the resident back there.
        """
        is_known_home = matched.path.startswith(listed_home.path)
        return self._get_stored_home(record) if is_known_home else listed_home

    def _plan_details_and_branch_only(
        self, record: RegisteredPerson, detail_changes: DetailChanges, branch: Group | None
    ) -> str:
        """Queue any new details and Party branch of a resident whose name, home, telephone and birth year stay."""
        if not detail_changes and not branch:
            return "same"

        self._reader.require_edit_at(record.path)
        home = self._get_stored_home(record)
        unchanged_person = ImportedPerson(name="", home=home)  # `write` leaves a stored value alone if given none
        self._rows.append(
            _PendingResident(unchanged_person, home, record, detail_changes=detail_changes, branch=branch)
        )
        return "changed"

    def _note_resident_changes(
        self,
        row: ImportRow,
        imported_person: ImportedPerson,
        home: ResolvedHome,
        resident: RegisteredPerson,
        stored_name: str,
    ) -> None:
        """Note a resident's changed name, door, phone number and birth year for the preview."""
        labels = {field.code: field.label for field in PEOPLE}
        listed_name = imported_person.name
        old_place = self._reader.atlas.by_path[resident.path]
        door_code = home.door.code if home.door else ""
        new_door = f"{home.place.title}{door_code}"

        if resident.name != imported_person.said.name:
            row.note_change(listed_name, labels["name"], stored_name, listed_name)
        if resident.path != home.path or resident.left:
            old_door = _("已迁出或去世") if resident.left else old_place.title
            row.note_change(listed_name, labels["door"], old_door, new_door)
        if imported_person.phone and resident.phone != imported_person.said.phone:
            row.note_change(listed_name, labels["phone"], phones.mask_phone(resident.phone), imported_person.phone)

        row.note_change(listed_name, labels["birth_year"], resident.year, imported_person.birth_year or resident.year)

    def write(self, journal: ImportJournal) -> None:
        """Save the validated residents, all or none."""
        with transaction.atomic(savepoint=False):
            journal.track_changes(
                Person, [*self._leaving, *(row.matched_resident.pk for row in self._rows if row.matched_resident)]
            )
            self._record_departures()

            homes = [*(row.home for row in self._rows), *self._dwellings.homes]
            planned_places = self._reader.atlas.list_planned_places(homes)
            if planned_places:
                bulk_create_places(rows=planned_places, by=self._by, now=self._now)
                journal.track_created(planned_places)

            new_ids: dict[int, int] = {}
            for start in range(0, len(self._rows), WRITE_BATCH_SIZE):
                new_ids |= self._write_batch(self._rows[start : start + WRITE_BATCH_SIZE], journal)

            self._households.write(journal, new_ids, self._now)
            resident_paths = {row.home.path for row in self._rows}
            self._create_doors([home for home in self._dwellings.homes if home.path not in resident_paths], journal)
            self._dwellings.write(journal, by=self._by, now=self._now)
            self._grids.write(journal, by=self._by)

    def _record_departures(self) -> None:
        for pk, person in Person.objects.in_bulk(self._leaving).items():
            departure = self._leaving[pk]
            record_departure(
                person=person,
                on=departure.day,
                day_unknown=departure.day_unknown,
                died=departure.died,
                by=self._by,
                now=self._now,
            )

    def _write_batch(self, rows: Sequence[_PendingResident], journal: ImportJournal) -> dict[int, int]:
        """Save some residents with their branches, numbers and marks; return the new ones' keys by line."""
        doors = self._create_doors([row.home for row in rows], journal)
        people_to_register = [_build_person_to_register(row, doors) for row in rows]
        new_people = bulk_register_people(listed=people_to_register, by=self._by, now=self._now)
        journal.track_created(new_people)

        # The new people come back in the order of their rows.
        unassigned_ids = (person.pk for person in new_people)
        rows_with_ids = [
            (row, row.matched_resident.pk if row.matched_resident else next(unassigned_ids)) for row in rows
        ]

        joining = [(person_id, row.branch) for row, person_id in rows_with_ids if row.branch]
        self._branches.write(journal, joining, self._now)

        detail_changes = [(person_id, row.detail_changes) for row, person_id in rows_with_ids]
        numbers, marks = attach_identity_numbers_and_marks(detail_changes)
        if numbers or marks:
            journal.track_changes(Mark, [mark.pk for mark in marks if mark.pk])
            journal.track_created(
                save_imported_id_numbers_and_marks(numbers=numbers, marks=marks, by=self._by, now=self._now)
            )

        return {row.line: person_id for row, person_id in rows_with_ids if not row.matched_resident}

    def _create_doors(self, homes: Sequence[ResolvedHome], journal: ImportJournal) -> dict[str, Place]:
        new_doors = [(home.place, home.door) for home in homes if home.door is not None]
        doors = bulk_create_doors(wanted=new_doors, by=self._by, now=self._now)
        journal.track_created(doors.values())
        return doors


def _drop_household_cells(row: ImportRow) -> None:
    """Remove what a row says about the household at its outdated door, so that the household step ignores it."""
    for code in ("relation", household_columns.NUMBER, household_columns.HEAD):
        row.texts.pop(code, None)


def _repeats_merged_duplicate(person: ImportedPerson, matched: RegisteredPerson, record: RegisteredPerson) -> bool:
    """Return whether a row, as it is written, only repeats the values of a duplicate that was merged into `record`.

    A list that still shows the duplicate's door or telephone brings no news, and must not overwrite the record's.
    """
    is_duplicate = matched != record
    return is_duplicate and _is_resident_unchanged(person.said, person.home, matched)


def _choose_more_exact_path(home: ResolvedHome, resident: RegisteredPerson | None) -> str:
    """Return the path of a row's home, or the registered resident's if that lies within it."""
    if resident and resident.path.startswith(home.path):
        return resident.path
    return home.path


def _require_unambiguous_entrance(home: ResolvedHome, residents: ResidentIndex) -> None:
    """Refuse a row that may be about another flat than the one that its address was resolved to.

    For example, the row says 3-2-201 (entrance 2), and only 3-201 is registered. `home.entrance` is then "2". If people
    live in 3-201 and the list names none of them, it is probably another flat. A flat without an entrance is assumed
    to be in entrance 1, so 3-1-201 is never refused.
    """
    if home.entrance not in {"", "1"} and residents.has_only_unlisted_residents(home.path):
        message = _(
            "已登记的%(door)s没有单元，且有其他居民居住。如为同一户，请去掉单元；如为另一户，"
            "请先在“楼栋房屋”中新增带单元的门牌。"
        )
        raise Wrong("door", message % {"door": home.place.title})


def _build_person_to_register(row: _PendingResident, doors: dict[str, Place]) -> PersonToRegister:
    imported_person = row.imported
    has_new_name = row.matched_resident is None or row.matched_resident.name != imported_person.said.name
    return PersonToRegister(
        name=imported_person.name if has_new_name else "",
        place=doors[row.home.path] if row.home.door is not None else row.home.place,
        phone=imported_person.phone,
        birth_year=imported_person.birth_year,
        source_key=imported_person.number,
        source_list=get_community_path(imported_person.home.path),
        registered_pk=row.matched_resident.pk if row.matched_resident else None,
        left_on=row.departure.day if row.departure else None,
        left_day_unknown=bool(row.departure and row.departure.day_unknown),
        particulars=row.detail_changes.particulars,
        died=bool(row.departure and row.departure.died),
    )


def _is_resident_unchanged(listed_person: PersonInRow, home: ResolvedHome, resident: RegisteredPerson) -> bool:
    """Return whether a row adds nothing to a resident's record; a mere row number does not count."""
    number = "" if is_mere_row_counter(listed_person.number) else listed_person.number
    return (
        listed_person.name == resident.name
        and home.path == resident.path
        and (not listed_person.year or listed_person.year == resident.year)
        and (not listed_person.phone or listed_person.phone == resident.phone)
        and (not number or number == resident.number)
        and not resident.left
    )
