"""The column 迁入日期 of an ordinary list. A day that cannot be taken is named, and its row comes in without it."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterator
from datetime import date, datetime

from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.imports.journal import ImportJournal
from mulin.core.imports.plan import ImportRow
from mulin.core.imports.questions import ImportDraft, join_first_names
from mulin.core.imports.roll.departures import Departure
from mulin.core.imports.roll.fact_columns import list_distinct_values, parse_texts
from mulin.core.imports.roll.person_columns import ImportedPerson
from mulin.core.imports.steps.dropped_values import LONGEST_QUOTE, MOST_QUOTED
from mulin.core.parsing import parse_typed_date
from mulin.core.parsing.identity_numbers import mask_identity_numbers_in_text
from mulin.core.people.actions.journal import correct_arrival
from mulin.core.people.models import Change, Person
from mulin.core.people.queries.sensitive_reads import split_into_batches
from mulin.core.people.rules.choices import Arrival
from mulin.core.places.queries import get_community_path
from mulin.core.spreadsheet import Sheet
from mulin.core.spreadsheet.import_field import EMPTY_WORDS

_ROW_TEXT = "arrival_day"


def _note_unusable_days(draft: ImportDraft, column: int, texts: list[str], message: str) -> None:

    unusable_texts = set(texts)
    lines = [line.number for line in draft.sheet.lines if line.cells[column].text in unusable_texts]
    quotes = _("、").join(mask_identity_numbers_in_text(text)[:LONGEST_QUOTE] for text in texts[:MOST_QUOTED])
    draft.note_lines(lines, message, words=quotes.rstrip("。"))


def read_arrival_days(draft: ImportDraft) -> None:
    """Give each row the day on which its resident arrived."""
    columns = draft.list_columns(_ROW_TEXT)
    if not columns:
        return

    column = columns[0]
    texts = [text for text in list_distinct_values(draft, column) if text.lower() not in EMPTY_WORDS]
    days = parse_texts(texts, parse_typed_date)
    today = timezone.localdate()
    past_days = {text: day.isoformat() for text, day in days.items() if day <= today}

    message = _("%(lines)s的迁入日期不是完整有效的年月日，该日期不导入：%(words)s。改正后可再次导入。")
    _note_unusable_days(draft, column, [text for text in texts if text not in days], message)
    message = _("%(lines)s的迁入日期晚于今天，该日期不导入：%(words)s。改正后可再次导入。")
    _note_unusable_days(draft, column, [text for text in days if text not in past_days], message)

    draft.add_preview_column(column, _("迁入日期"), past_days.get)
    draft.set_column_texts(column, _ROW_TEXT, past_days)


def _fits_row(day: date, row: ImportRow, listed: ImportedPerson, departure: Departure | None) -> bool:
    is_born = day.year >= (listed.birth_year or 0) and day.isoformat() >= row.text("birth_date")
    return is_born and (departure is None or day <= departure.day)


class ArrivalDays:
    """The days that a list gives to new residents, and to registered ones whose arrival is unknown."""

    def __init__(self) -> None:
        self._people: dict[int, Person] = {}
        self._move_days: dict[int, list[date | None]] = defaultdict(list)  # of moves and returns, by person
        self._new_days: dict[int, date] = {}  # of registered residents
        self._impossible_names: list[str] = []
        self._contradicted_names: list[str] = []

    def load_people(self, sheet: Sheet, person_ids: Collection[int]) -> None:
        """Load the residents whom a list may mean, if it has any day."""
        if any(_ROW_TEXT in sheet.texts.get(line.number, ()) for line in sheet.lines):
            for batch in split_into_batches(list(person_ids)):
                self._load_batch(batch)

    def _load_batch(self, person_ids: Collection[int]) -> None:
        self._people |= Person.objects.in_bulk(person_ids)
        moves = Change.objects.standing().filter(person__in=person_ids, field__in=(Change.PLACE, Change.RETURN))
        for person_id, day in moves.values_list("person", "on"):
            self._move_days[person_id].append(day)

    def _read_day(self, row: ImportRow, listed: ImportedPerson, departure: Departure | None) -> date | None:
        day = date.fromisoformat(row.text(_ROW_TEXT)) if row.text(_ROW_TEXT) else None
        if day and not _fits_row(day, row, listed, departure):
            self._impossible_names.append(listed.name)
            return None
        return day

    def plan_newcomer(
        self, row: ImportRow, listed: ImportedPerson, departure: Departure | None
    ) -> tuple[tuple[str, str | date], ...]:
        """Return the columns of a new resident that a row's day fills, with their values."""
        day = self._read_day(row, listed, departure)
        return (("arrival", Arrival.MOVED_IN.value), ("arrived_on", day)) if day else ()

    def _may_be_first_arrival(self, day: date, person: Person, path: str) -> bool:
        """Return whether a record leaves room for the day, which otherwise may be that of a return or a move."""
        has_history = person.arrived_on or person.left_on or self._move_days[person.pk]
        if has_history or get_community_path(path) != get_community_path(person.place_path):
            return False

        born_on = person.birth_date or date(person.birth_year or 1, 1, 1)
        return born_on <= day <= to_local_date(person.added_at)

    def accept_row(self, row: ImportRow, listed: ImportedPerson, departure: Departure | None, person_id: int) -> bool:
        """Queue a registered resident's day, and return whether that changes the record."""
        day = self._read_day(row, listed, departure)
        if day is None:
            return False

        if person_id not in self._people:
            self._load_batch([person_id])
        person = self._people[person_id]
        if day == person.arrived_on or day in self._move_days[person_id]:
            return False
        if not self._may_be_first_arrival(day, person, listed.home.path):
            self._contradicted_names.append(listed.name)
            return False

        row.note_change(listed.name, _("迁入日期"), "", day.isoformat())
        self._new_days[person_id] = day
        return True

    def list_notes(self) -> Iterator[str]:
        """Name those whose day is left out."""
        if names := self._impossible_names:
            message = _("迁入日期早于出生或晚于迁出、去世，该日期不导入：%(names)s。")
            yield message % {"names": join_first_names(names)}
        if names := self._contradicted_names:
            message = _("档案中已有其他居住记录，迁入日期不导入：%(names)s。如需更正，请到其“变动记录”中修改。")
            yield message % {"names": join_first_names(names)}

    def write(self, journal: ImportJournal, *, by: Viewer, now: datetime) -> None:
        """Save the days of the registered residents."""
        for person in Person.objects.filter(arrived_on=None).in_bulk(self._new_days).values():
            day = self._new_days[person.pk]
            correct_arrival(person=person, arrival=Arrival.MOVED_IN, on=day, by=by, now=now)
            journal.track_arrival(person, day)
