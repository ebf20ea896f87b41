"""Recording one act on the roll, however many actions it is made of."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager
from contextvars import ContextVar
from copy import copy
from dataclasses import replace
from datetime import date, datetime
from functools import cached_property

from django.db import transaction
from django.db.models import QuerySet
from django.utils.translation import gettext as _

from mulin.core.dates import to_local_date
from mulin.core.events import RollEdited
from mulin.core.gate import Viewer
from mulin.core.people.changes.former_families import separate_former_families
from mulin.core.people.journal import dwellings, order
from mulin.core.people.journal.announcing import announce_edit
from mulin.core.people.journal.differences import RecordComparison, list_plain_columns, read_mark_id
from mulin.core.people.journal.states import RecordState, lock_and_read_records
from mulin.core.people.models import Change, DwellingChange, Edit, Household, Person
from mulin.core.places.models import Place
from mulin.core.refusals import require

BATCH = 2000
FIRST_YEAR = 1900

_open_edit: ContextVar[EditRecorder | None] = ContextVar("open_edit", default=None)


def require_past_day(day: date, now: datetime) -> None:
    """Refuse a day on which nothing can have happened yet, or whose year is mistyped."""
    require(day <= to_local_date(now), _("日期不能晚于今天。"))
    require(day.year >= FIRST_YEAR, _("日期过早，请核对年份。"))


class EditRecorder:
    """The recorder of one act: it remembers records before they are written, and at the end saves what differs.

    `is_overtaken` says that a fact has changed again since the act's day, so that the act went into its history and
    left the record as it is.
    """

    def __init__(self, source: Edit.Source, ref: str, now: datetime) -> None:
        self.source = source
        self.day = to_local_date(now)
        self.is_overtaken = False
        self._ref = ref
        self._now = now
        self._states: dict[int, RecordState] = {}
        self._dwellings: dict[int, dwellings.DwellingState] = {}  # by door
        self._registrations: dict[int, int] = {}  # the key of each new resident's place
        self._earlier_moves: list[Change] = []
        self._undone: list[Change] = []
        self._undone_dwelling_facts: set[tuple[int, str]] = set()
        self._undated_end_ids: set[int] = set()
        self._later_record: Person | None = None  # see `note_move_between_records`
        self._returned_id: int | None = None  # see `note_absence_between_records`
        self._is_split = False
        self._edits_by_record: dict[tuple[type, int], Edit] = {}

    @cached_property
    def _edit(self) -> Edit:
        return Edit.objects.create(source=self.source, by=self._ref, at=self._now)

    @property
    def saved_edit(self) -> Edit | None:
        """The act's row, once its outermost block has ended; None if it changed nothing."""
        return self._edit if "_edit" in vars(self) else None

    @property
    def _is_late(self) -> bool:
        return self.day < to_local_date(self._now)

    def split_by_record(self) -> None:
        """Make what changes in each resident's or flat's record an act of its own, which can be undone alone."""
        self._is_split = True

    def _assign_edits(self, changes: Sequence[Change | DwellingChange]) -> None:
        new_edits = []
        for change in changes:
            if not self._is_split:
                change.edit = self._edit
                continue

            record = type(change), change.person_id if isinstance(change, Change) else change.dwelling_id
            if record not in self._edits_by_record:
                self._edits_by_record[record] = Edit(source=self.source, by=self._ref, at=self._now)
                new_edits.append(self._edits_by_record[record])
            change.edit = self._edits_by_record[record]
        Edit.objects.bulk_create(new_edits)

    def watch(self, person_ids: Iterable[int]) -> None:
        """Lock and remember records that are about to be written; a new resident's details are no changes."""
        new_ids = sorted({pk for pk in person_ids if pk not in self._states and pk not in self._registrations})
        for start in range(0, len(new_ids), BATCH):
            self._states |= lock_and_read_records(new_ids[start : start + BATCH])

    def watch_doors(self, door_ids: Iterable[int]) -> None:
        """Lock and remember the doors whose use or owner is about to be written."""
        new_ids = sorted({pk for pk in door_ids if pk not in self._dwellings})
        for start in range(0, len(new_ids), BATCH):
            self._dwellings |= dwellings.lock_and_read_dwellings(new_ids[start : start + BATCH])

    def note_registered(self, people: Iterable[Person]) -> None:
        """Note that residents have just been created."""
        self._registrations.update((person.pk, person.place_id) for person in people)

    def note_undone(self, changes: Iterable[Change]) -> None:
        """Note that the act takes these changes back, so that writing their old values is no change of its own."""
        self._undone += changes

    def mark_dwelling_change_undone(self, change: DwellingChange) -> None:
        """Store that the act takes a flat's change back, so that writing its old value is no change of its own."""
        DwellingChange.objects.filter(pk=change.pk).update(undone=self._edit)
        self._undone_dwelling_facts.add((change.dwelling_id, change.field))

    def note_undated_ends(self, mark_ids: Iterable[int]) -> None:
        """Note that the last day which the act gives some tags is only the latest possible one."""
        self._undated_end_ids.update(mark_ids)

    def note_move_between_records(self, kept_id: int, earlier: Person, later: Person) -> None:
        """Note that a merged resident lived at the home of one record until the first day of the other."""
        state = self._states[kept_id]
        earlier_home = {"place_id": earlier.place_id, "household_id": earlier.household_id}
        self._states[kept_id] = replace(state, columns=state.columns | earlier_home)
        self._later_record = copy(later)

    def note_absence_between_records(self, kept_id: int, earlier: Person, later: Person) -> None:
        """Note that a merged resident was away from the departure of one record until the first day of the other."""
        absence = Change(
            person_id=kept_id,
            field=Change.RETURN,
            old=str(earlier.left_on),
            new=Change.UNDATED if earlier.left_day_unknown else Change.MOVED,
            on=later.arrived_on or to_local_date(later.added_at),
            day_unknown=later.arrived_on is None,
        )
        self._earlier_moves.append(absence)
        self._returned_id = kept_id

    def copy_changes_of_merged_record(self, kept_id: int, changes: QuerySet[Change]) -> None:
        """Put another record's moves and absences into the past of the one that is kept; its own history stays."""
        columns = ("field", "old", "new", "old_place_id", "new_place_id", "on", "day_unknown")
        self._earlier_moves += [
            Change(person_id=kept_id, **row) for row in changes.order_by("on", "pk").values(*columns)
        ]

    def insert_overtaken_move(self, person: Person, place: Place, household: Household | None) -> bool:
        """Put a move into the history of a resident who has moved again since its day; return whether that is so."""
        next_move = order.find_change_after(person.pk, Change.PLACE, self.day) if self._is_late else None
        if next_move is None:
            return False

        present = self._states[person.pk]
        home_then = {"place_id": place.pk, "household_id": household.pk if household else None}
        then = replace(present, columns=present.columns | home_then, household_number="")
        forward = self._compare(present, then)
        backward = self._compare(then, present)

        successors = [(RecordComparison.build_move, next_move)]
        if next_household := order.find_change_after(person.pk, Change.HOUSEHOLD, self.day):
            successors.append((RecordComparison.build_household_change, next_household))
        for build_change, successor in successors:
            change = build_change(forward)
            order.insert_before(change, build_change(backward), successor)
            order.bound_undated_changes(order.select_history(change), self.day)
            self._earlier_moves.append(change)

        self.is_overtaken = True
        return True

    def save(self) -> None:
        """Write the act's changes; an act that changed nothing leaves no row."""
        self._save_registrations()
        self._save_dwelling_changes()
        self._save_changes(self._earlier_moves)

        plain_columns = list_plain_columns()
        undone_facts = {
            (change.person_id, field) for change in self._undone for field in order.list_fields_of_fact(change.field)
        }
        person_ids = list(self._states)
        new_homes = {}
        has_departures = False
        for start in range(0, len(person_ids), BATCH):
            changes = []
            for person_id, after in lock_and_read_records(person_ids[start : start + BATCH]).items():
                new_homes[person_id] = _read_home(after)
                has_departures |= any(state.columns["left_on"] for state in (self._states[person_id], after))
                comparison = self._compare(self._states[person_id], after)
                for change in comparison.list_changes(plain_columns):
                    if (person_id, change.field) in undone_facts:
                        continue
                    if self._settle(change, comparison):
                        changes.append(change)
            self._save_changes(changes)

        undone_ids = [change.pk for change in self._undone]
        for start in range(0, len(undone_ids), BATCH):
            Change.objects.filter(pk__in=undone_ids[start : start + BATCH]).update(undone=self._edit)
        self._announce(new_homes, has_departures=has_departures)

    def _announce(self, new_homes: dict[int, tuple[int, int | None]], *, has_departures: bool) -> None:
        place_ids = {*self._registrations.values(), *self._dwellings}
        moves = []
        left_household_ids = set[int | None]()
        for person_id, state in self._states.items():
            old_home = _read_home(state)
            new_home = new_homes.get(person_id, old_home)
            place_ids.update(place_id for place_id, _household_id in (old_home, new_home))
            if new_home != old_home:
                moves.append((person_id, *old_home))
            if has_departures or new_home != old_home:
                left_household_ids.add(state.columns["household_id"])

        # Those who were typed out after the next tenant was typed in turn out to have left a household of their own.
        own_ids = separate_former_families({pk for pk in left_household_ids if pk})
        moves = [(pk, place_id, own_ids.get((pk, old_id or 0), old_id)) for pk, place_id, old_id in moves]
        announce_edit(RollEdited(frozenset(place_ids), tuple(moves), self._now, has_departures or bool(moves)))

    def _compare(self, before: RecordState, after: RecordState) -> RecordComparison:
        return RecordComparison(before, after, self.day, by_hand=self.source != Edit.Source.IMPORT)

    def _save_registrations(self) -> None:
        person_ids = list(self._registrations)
        for start in range(0, len(person_ids), BATCH):
            # A step of the act may have been rolled back.
            saved_ids = Person.records.filter(pk__in=person_ids[start : start + BATCH]).values_list("pk", flat=True)
            self._save_changes(
                [
                    Change(person_id=pk, field=Change.REGISTRATION, new_place_id=self._registrations[pk])
                    for pk in saved_ids
                ]
            )

    def _save_dwelling_changes(self) -> None:
        door_ids = list(self._dwellings)
        for start in range(0, len(door_ids), BATCH):
            changes = []
            for door_id, after in dwellings.lock_and_read_dwellings(door_ids[start : start + BATCH]).items():
                before = self._dwellings[door_id]
                for change in dwellings.list_dwelling_changes(before, after):
                    if (change.dwelling_id, change.field) not in self._undone_dwelling_facts:
                        self._settle_dwelling_change(change, is_first=not before.pk)
                        changes.append(change)
            self._assign_edits(changes)
            DwellingChange.objects.bulk_create(changes)

    def _settle_dwelling_change(self, change: DwellingChange, *, is_first: bool) -> None:
        """Give a flat's change its day, and fit it into its fact's history."""
        change.day_unknown = self.source == Edit.Source.IMPORT

        # What a list first says of a flat holds for earlier days too, as the details of its new residents do.
        if self.source == Edit.Source.UNDO or (change.day_unknown and is_first):
            return

        change.on = self.day
        if self._is_late and dwellings.insert_late_change(change, self.day):
            self.is_overtaken = True

    def _save_changes(self, changes: Sequence[Change]) -> None:
        self._assign_edits(changes)
        Change.objects.bulk_create(changes)

    def _settle(self, change: Change, comparison: RecordComparison) -> bool:
        """Fit a change into its fact's history, and return whether it needs a row of its own."""
        if change.field == Change.RETURN and change.person_id == self._returned_id:
            return False
        if change.field == Change.DEPARTURE and change.old and self._correct_departure(change):
            return False
        if self.source == Edit.Source.UNDO and (undone := _find_reversed_change(change)):
            self._undone.append(undone)
            return False

        if self._undated_end_ids and read_mark_id(change) in self._undated_end_ids:
            change.day_unknown = True

        if self._later_record and change.field in {Change.PLACE, Change.HOUSEHOLD}:
            change.on = self._later_record.arrived_on or to_local_date(self._later_record.added_at)
            change.day_unknown = self._later_record.arrived_on is None
        elif self.source in {Edit.Source.UNDO, Edit.Source.MERGE}:  # nothing has happened in the resident's life
            change.old_key = None
            if change.field != Change.DEPARTURE:
                change.on = None
                change.day_unknown = False
        elif change.on and change.on < to_local_date(self._now) and not change.mark_kind:
            order.bound_undated_changes(order.select_history(change), change.on)
            self._order_late_change(change, change.on, comparison)
        return True

    @staticmethod
    def _correct_departure(change: Change) -> bool:
        """Give a recorded departure its corrected day or cause; return False if it is older than the journal."""
        recorded = order.select_changes_of_fact(change.person_id, change.field).order_by("pk").last()
        if change.on:
            order.bound_undated_changes(order.select_history(change), change.on)
        if recorded is None or recorded.field != Change.DEPARTURE:
            return False

        Change.objects.filter(pk=recorded.pk).update(new=change.new, on=change.on, day_unknown=change.day_unknown)
        return True

    def _order_late_change(self, change: Change, day: date, comparison: RecordComparison) -> None:
        """Put a change before one that happened later, and give the record its present value back."""
        if change.field in order.PRESENCE_FIELDS:
            return
        successor = order.find_change_after(change.person_id, change.field, day)
        if successor is None:
            return

        before = comparison.before.columns
        follows_move = change.field == "relation" and before["household_id"] != comparison.after.columns["household_id"]
        if follows_move or change.field not in before:
            # The record must agree with its household, so the value stays and counts from the last change.
            changes_of_fact = order.select_changes_of_fact(change.person_id, change.field)
            change.on = changes_of_fact.filter(on__isnull=False).latest("on").on
            return

        reverse = self._compare(comparison.after, comparison.before).build_column_change(change.field)
        order.insert_before(change, reverse, successor)
        Person.records.filter(pk=change.person_id).update(**{change.field: before[change.field]})
        self.is_overtaken = True


def _read_home(state: RecordState) -> tuple[int, int | None]:
    return state.columns["place_id"], state.columns["household_id"]


def _find_reversed_change(change: Change) -> Change | None:
    """Return the last standing change of a fact, if an unsaved one leads back to its old value."""
    changes_of_fact = order.select_changes_of_fact(change.person_id, change.field).order_by("-pk")
    last = next((other for other in changes_of_fact if read_mark_id(other) == read_mark_id(change)), None)
    if last is None or not last.edit.by:  # an earlier version's rows do not say what they changed a value to
        return None

    if change.field in order.PRESENCE_FIELDS:
        return last if last.field != change.field else None
    return last if (last.old, last.old_place_id) == (change.new, change.new_place_id) else None


@contextmanager
def record_edit(
    source: Edit.Source, people: Iterable[Person] = (), *, by: Viewer, now: datetime, on: date | None = None
) -> Iterator[EditRecorder]:
    """Open a transaction, and record what it changes in the records of `people` as having happened on the day `on`.

    A block inside another belongs to the same act, whose source the outer one names. With `Edit.Source.UNDO`, a value
    that is written back marks the change that replaced it as undone.
    """
    outer_recorder = _open_edit.get()
    recorder = outer_recorder or EditRecorder(source, by.ref, now)
    if on is not None:
        require_past_day(on, now)
        recorder.day = on

    token = _open_edit.set(recorder)
    try:
        with transaction.atomic():
            recorder.watch(person.pk for person in people)
            yield recorder
            if outer_recorder is None:
                recorder.save()
    finally:
        _open_edit.reset(token)


def get_open_edit() -> EditRecorder:
    """Return the recorder of the `record_edit` block that the caller runs in."""
    recorder = _open_edit.get()
    if recorder is None:
        raise RuntimeError("The roll is written only inside record_edit")
    return recorder
