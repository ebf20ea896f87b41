"""Planning what an import row changes for a resident who is registered already."""

from __future__ import annotations

from dataclasses import dataclass, replace
from functools import partial

from django.utils.translation import gettext as _

from mulin.core.groups.models import Group
from mulin.core.imports.place_index import ResolvedHome
from mulin.core.imports.plan import ImportRow
from mulin.core.imports.roll import household_columns
from mulin.core.imports.roll.columns import PEOPLE
from mulin.core.imports.roll.corrections import NewerCorrections
from mulin.core.imports.roll.departures import Departure
from mulin.core.imports.roll.pending_resident import PendingResident
from mulin.core.imports.roll.person_columns import ImportedPerson, PersonRowParser
from mulin.core.imports.roll.resident_changes import ResidentChanges
from mulin.core.imports.roll.resident_details import DetailChanges, StoredDetails
from mulin.core.imports.roll.resident_index import ResidentIndex
from mulin.core.people.changes import former_values
from mulin.core.people.matching.rows import PersonInRow, RegisteredPerson, is_mere_row_counter
from mulin.core.people.rules import phone as phones


@dataclass
class ResidentUpdatePlanner:
    """A planner that queues a row's changes to a registered resident, and returns "changed" or "same".

    `listed` is the person as the row describes them, and `record` is the resident's present record. `matched` is what
    the row was recognised by: that record, or a duplicate that was merged into it.
    """

    parser: PersonRowParser
    index: ResidentIndex
    stored_details: StoredDetails
    corrections: NewerCorrections
    changes: ResidentChanges

    def plan_departure(self, row: ImportRow, matched: RegisteredPerson, name: str, departure: Departure) -> str:
        """Queue a registered resident's departure, changing nothing else in the record."""
        record = self.index.get_surviving_record(matched)
        if record.left:
            return "same"

        self.parser.require_edit_at(record.path)
        row.note_change(name, _("状态"), _("在住"), departure.describe())
        self.changes.departures[record.pk] = departure
        return "changed"

    def plan_update(self, row: ImportRow, listed: ImportedPerson, matched: RegisteredPerson) -> str:
        """Queue the changes to the record and the household of a resident who still lives here."""
        up_to_date = self._keep_newer_values(row, listed, matched)
        outcome = self._plan_record_update(row, up_to_date, matched)
        changes_household = self.changes.households.accept_row(row, up_to_date.name, up_to_date.home.path, matched)
        return "changed" if changes_household else outcome

    def _keep_newer_values(self, row: ImportRow, listed: ImportedPerson, matched: RegisteredPerson) -> ImportedPerson:
        """Return a row's person without the values that have been corrected in the record since the list was made.

        An outdated telephone or year is emptied, which means "leave as it is". A person must have a name and a home,
        so those are replaced by the stored ones.
        """
        normalized = listed.normalized
        keeps_stored = partial(self.corrections.keeps_stored_value, matched.pk, subject=listed.name)

        is_other_name = normalized.name != matched.name
        if is_other_name and keeps_stored(former_values.NAME, normalized.name, label=_("姓名")):
            listed = replace(listed, name=self.index.get_display_name(matched))

        is_other_phone = normalized.phone not in {"", matched.phone}
        if is_other_phone and keeps_stored("phone", normalized.phone, label=_("电话")):
            listed = replace(listed, phone="")

        is_other_year = normalized.year not in {None, matched.year}
        if is_other_year and keeps_stored(former_values.YEAR, normalized.year, label=_("出生年份")):
            listed = replace(listed, birth_year=None)

        # A resident who has left has no present home to keep, and comes back at the door that the row gives.
        is_other_home = not matched.path.startswith(normalized.path) and not matched.left
        if is_other_home and keeps_stored(former_values.HOME, normalized.path, label=_("门牌")):
            listed = replace(listed, home=self._get_stored_home(matched))
            _drop_household_cells(row)
        return listed

    def _plan_record_update(self, row: ImportRow, listed: ImportedPerson, matched: RegisteredPerson) -> str:
        """Queue what a row changes in a registered resident's present record."""
        record = self.index.get_surviving_record(matched)
        future_home = self._choose_future_home(listed.home, matched, record)

        detail_changes = self.stored_details.compute_detail_changes(
            row, record.pk, listed.name, future_home.path, self.corrections
        )
        branch = self.changes.branches.find_branch(row, future_home.path, record.pk)
        if branch:
            row.note_change(listed.name, _("党支部"), "", branch.title)

        repeats_record = _is_resident_unchanged(listed.normalized, future_home, record)
        # A row that only repeats a merged duplicate must not overwrite the record. It is compared by the door as
        # listed, because `future_home` has replaced the duplicate's door with the record's.
        is_merged_duplicate = matched != record
        repeats_duplicate = is_merged_duplicate and _is_resident_unchanged(listed.normalized, listed.home, matched)
        if repeats_record or repeats_duplicate:
            return self._plan_details_and_branch_only(record, detail_changes, branch)

        # The caller has checked the permission at the matched door, but the record may be in another community.
        self.parser.require_edit_at(record.path)
        self._note_resident_changes(row, listed, future_home, record)
        self.changes.residents.append(
            PendingResident(listed, future_home, record, detail_changes=detail_changes, branch=branch)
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

    def _get_stored_home(self, resident: RegisteredPerson) -> ResolvedHome:
        return ResolvedHome(self.parser.place_index.by_path[resident.path])

    def _plan_details_and_branch_only(
        self, record: RegisteredPerson, detail_changes: DetailChanges, branch: Group | None
    ) -> str:
        """Queue any new details and Party branch of a resident whose name, home, telephone and birth year stay."""
        if not detail_changes and not branch:
            return "same"

        self.parser.require_edit_at(record.path)
        home = self._get_stored_home(record)
        unchanged_person = ImportedPerson(name="", home=home)  # `write` leaves a stored value alone if given none
        self.changes.residents.append(
            PendingResident(unchanged_person, home, record, detail_changes=detail_changes, branch=branch)
        )
        return "changed"

    def _note_resident_changes(
        self, row: ImportRow, listed: ImportedPerson, home: ResolvedHome, record: RegisteredPerson
    ) -> None:
        """Note a resident's changed name, door, phone number and birth year for the preview."""
        labels = {field.code: field.label for field in PEOPLE}
        listed_name = listed.name
        old_place = self.parser.place_index.by_path[record.path]
        door_code = home.door.code if home.door else ""
        new_door = f"{home.place.title}{door_code}"

        if record.name != listed.normalized.name:
            row.note_change(listed_name, labels["name"], self.index.get_display_name(record), listed_name)
        if record.path != home.path or record.left:
            old_door = _("已迁出或去世") if record.left else old_place.title
            row.note_change(listed_name, labels["door"], old_door, new_door)
        if listed.phone and record.phone != listed.normalized.phone:
            row.note_change(listed_name, labels["phone"], phones.mask_phone(record.phone), listed.phone)

        row.note_change(listed_name, labels["birth_year"], record.year, listed.birth_year or record.year)


def _drop_household_cells(row: ImportRow) -> None:
    """Remove what a row says about the household at its outdated door, so that the household step ignores it."""
    for code in ("relation", household_columns.NUMBER, household_columns.HEAD):
        row.texts.pop(code, None)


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
