"""Comparison of imported personal details, identity numbers and marks with the stored resident records."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence
from copy import copy
from dataclasses import dataclass
from datetime import date, datetime, timedelta

from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.imports.plan import FIRST_CHANGES, ImportRow, Wrong
from mulin.core.imports.roll.corrections import NewerCorrections
from mulin.core.imports.roll.fact_columns import get_viewer_for_resident_lookups
from mulin.core.imports.roll.marks import (
    MARKS,
    ImportedMark,
    describe_imported_resident_mark,
    load_imported_resident_marks,
)
from mulin.core.imports.roll.personal_details import NUMBER
from mulin.core.parsing.identity_numbers import extract_birth_date
from mulin.core.people import encryption, facts, former_values
from mulin.core.people.actions.marks import set_resident_mark_reviewed
from mulin.core.people.identity_numbers import find_people_by_identity_numbers
from mulin.core.people.mark_kinds import list_visible_resident_mark_kinds
from mulin.core.people.models import SENSITIVE, IdentityNumber, Mark, MarkKind, Person
from mulin.core.people.personal_details import clean_birth_date, parse_sex_from_identity_number
from mulin.core.people.sensitive_reads import authorize_sensitive_read, split_into_batches
from mulin.core.refusals import Refusal
from mulin.core.spreadsheet import Sheet

PURPOSE = gettext_noop("核对导入的名单")


@dataclass(frozen=True, slots=True)
class DetailChanges:
    """A resident's details in an import row that are not stored yet; new status tags have no primary key."""

    particulars: tuple[tuple[str, str | date], ...] = ()
    number: str = ""
    marks: tuple[Mark, ...] = ()

    def __bool__(self) -> bool:
        return bool(self.particulars or self.number or self.marks)


class StoredDetails:
    """The stored details of the residents that an import may refer to, loaded in bulk."""

    def __init__(self, sheet: Sheet, *, by: Viewer, now: datetime) -> None:
        self._by = by
        self._reader = get_viewer_for_resident_lookups(by)
        self._now = now
        self._today = to_local_date(now)
        texts = [sheet.texts.get(line.number, {}) for line in sheet.lines]
        self._facts = {fact.column: fact for fact in facts.list_detail_facts()}
        compared = {*self._facts, NUMBER, MARKS}
        self.is_empty = not any(compared & one.keys() for one in texts)
        numbers = {one[NUMBER] for one in texts if NUMBER in one}
        self.holders = find_people_by_identity_numbers(numbers, viewer=self._reader) if numbers else {}
        self._kinds = list_visible_resident_mark_kinds(self._reader) if any(MARKS in one for one in texts) else []
        self._people: dict[int, Person] = {}
        self._numbers: dict[int, str] = {}  # also of the new people of this list, by their negative keys
        self._marks: dict[int, list[Mark]] = defaultdict(list)
        self.foreign_kinds: dict[str, None] = {}  # names of kinds that the community of some row does not keep
        self._lines: dict[str, int] = {}
        self._shown: dict[str, list[Person]] = defaultdict(list)

    def load_people(self, keys: Collection[int]) -> None:
        """Load people's stored details, unless they are already loaded or the list has none to compare."""
        wanted = [] if self.is_empty else [key for key in keys if key > 0 and key not in self._people]
        for some in split_into_batches(wanted):
            rows = Person.objects.filter(pk__in=some).only("uuid", "place_path", "birth_year", *self._facts)
            self._people |= {person.pk: person for person in rows}
            for row in IdentityNumber.objects.filter(
                self._reader.build_scope_filter(SENSITIVE, "person__place_path"), person__in=some
            ):
                self._numbers[row.person_id] = encryption.decrypt_identity_number(row) or ""
            for mark in Mark.objects.filter(person__in=some).order_by("pk") if self._kinds else ():
                self._marks[mark.person_id].append(mark)

    def require_unique_number(self, row: ImportRow) -> None:
        """Refuse an identity number that an earlier row already has."""
        if (number := row.text(NUMBER)) and (first := self._lines.setdefault(number, row.line)) != row.line:
            raise Wrong("id_card", _("身份证号与第 %(line)s 行重复，请核对。") % {"line": first})

    def has_another_number(self, row: ImportRow, key: int) -> bool:
        """Return whether the row and the person both have an identity number and the two differ."""
        if not row.text(NUMBER):
            return False
        self.load_people([key])
        return self._numbers.get(key, "") not in {"", row.text(NUMBER)}

    def compute_detail_changes(
        self, row: ImportRow, key: int, who: str, path: str, corrections: NewerCorrections
    ) -> DetailChanges:
        """Return what a row adds to a person's stored details; a negative `key` means a new person."""
        if self.is_empty:
            return DetailChanges()
        self.load_people([key])
        person = self._people.get(key)
        may = self._reader.can(SENSITIVE, path)
        number = row.text(NUMBER) if may and not self._numbers.get(key) else ""
        particulars = tuple(self._compare_personal_details(row, person, who, corrections, may=may))
        marks = tuple(self._compare_resident_marks(row, person, who, path, corrections)) if may else ()
        if number and person:
            row.note_change(who, _("身份证号"), "", _("加密保存"))
        if number:
            self._numbers[key] = number
        return DetailChanges(particulars, number, marks)

    def _compare_personal_details(
        self, row: ImportRow, person: Person | None, who: str, corrections: NewerCorrections, *, may: bool
    ) -> Iterator[tuple[str, str | date]]:
        said: dict[str, str | date] = {
            name: date.fromisoformat(row.text(name)) if fact.type is facts.FactType.DAY else row.text(name)
            for name, fact in self._facts.items()
            if row.text(name) and (may or not fact.verb)
        }
        stored = self._numbers.get(person.pk, "") if person else ""
        number = row.text(NUMBER) or stored
        given: dict[str, str | date] = (
            {"birth_date": extract_birth_date(number), "sex": parse_sex_from_identity_number(number)} if number else {}
        )
        # A number that is on record was compared with the record then; somebody may have kept another day on purpose.
        said = said if stored else given | said
        for name, value in said.items():
            old = getattr(person, name, None) or None
            if value == old:
                continue
            field = former_values.BIRTH if name == "birth_date" else name
            if person and corrections.keeps_stored_value(person.pk, field, value, who, self._facts[name].label):
                continue
            if not row.text(NUMBER) and value != given.get(name, value):
                raise Wrong("birth_year", _("出生日期或性别与已登记的身份证号不一致，请核对。"))
            if name == "birth_date" and isinstance(value, date):
                self._check_birth_date(row, value)
            if person:
                fact = self._facts[name]
                row.note_change(who, fact.label, old and fact.describe(old), fact.describe(value))
                if old and fact.sensitive:
                    self._shown[fact.logged_as].append(person)
            yield name, value

    def _check_birth_date(self, row: ImportRow, day: date) -> None:
        try:
            clean_birth_date(day, self._now)
        except Refusal as refusal:
            raise Wrong("birth_year" if row.text("birth_year") else "id_card", str(refusal)) from refusal

    def _compare_resident_marks(
        self, row: ImportRow, person: Person | None, who: str, path: str, corrections: NewerCorrections
    ) -> Iterator[Mark]:
        for said in load_imported_resident_marks(row.text(MARKS)):
            kind = next((one for one in self._kinds if one.name == said.name and path.startswith(one.place_path)), None)
            if kind is None:
                self.foreign_kinds[said.name] = None
                continue
            hers = [mark for mark in self._marks.get(person.pk, ()) if mark.kind == kind.code] if person else []
            running = next((mark for mark in hers if (mark.ends_on or self._today) >= self._today), None)
            mark = self._build_resident_mark(said, kind, running)
            if mark is None or any(
                _get_resident_mark_value_and_dates(mark) == _get_resident_mark_value_and_dates(one) for one in hers
            ):
                continue
            field = former_values.get_mark_field(kind.code)
            if person and corrections.keeps_stored_value(person.pk, field, mark.value, who, kind.title):
                continue
            set_resident_mark_reviewed(mark, kind, self._by, self._today)
            if person:
                row.note_change(
                    who,
                    _("标签"),
                    running and _describe_resident_mark(running, kind),
                    _describe_resident_mark(mark, kind),
                )
                self._shown["marks"] += [person] * bool(running)
            yield mark

    def _build_resident_mark(self, said: ImportedMark, kind: MarkKind, running: Mark | None) -> Mark | None:
        """Return a resident's status tag (mark) updated from the list, or a new one; unlisted values are kept."""
        if running is None and not said.holds:
            return None
        mark = copy(running) if running else Mark(kind=kind.code)
        mark.value = said.value or mark.value
        mark.starts_on = date.fromisoformat(said.starts_on) if said.starts_on else mark.starts_on
        mark.ends_on = date.fromisoformat(said.ends_on) if said.ends_on else mark.ends_on
        if not said.holds:
            mark.ends_on = self._today - timedelta(days=1)
        if mark.starts_on and mark.ends_on and mark.ends_on < mark.starts_on:
            mark.starts_on = None
        return mark

    def log_sensitive_access(self) -> None:
        """Log access to residents' stored status tags and sensitive details, which the preview may show."""
        for field, people in self._shown.items():
            authorize_sensitive_read(
                people[:FIRST_CHANGES], field=field, purpose=PURPOSE, viewer=self._by, now=self._now
            )


def _get_resident_mark_value_and_dates(mark: Mark) -> tuple[str, date | None, date | None]:
    return mark.value, mark.starts_on, mark.ends_on


def _describe_resident_mark(mark: Mark, kind: MarkKind) -> str:
    days = (day.isoformat() if day else "" for day in (mark.starts_on, mark.ends_on))
    return describe_imported_resident_mark(ImportedMark(kind.name, True, mark.value, *days), kind.title)


def attach_identity_numbers_and_marks(news: Sequence[tuple[int, DetailChanges]]) -> tuple[dict[int, str], list[Mark]]:
    """Attach new identity numbers and status tags to their residents, once these have primary keys."""
    marks = []
    for key, one in news:
        for mark in one.marks:
            mark.person_id = key
            marks.append(mark)
    return {key: one.number for key, one in news if one.number}, marks
