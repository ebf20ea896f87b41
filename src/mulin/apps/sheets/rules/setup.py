"""A form's setup, stored as JSON: the source of each slot and the residents to list."""

from __future__ import annotations

import hashlib
import json
import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass, field, replace
from enum import StrEnum
from typing import Any

from mulin.core.parsing import normalize_input
from mulin.core.parsing.identity_numbers import mask_identity_numbers_in_text
from mulin.core.people.facts import Condition, Selection
from mulin.engines.workbook import Blank, Column, Document, Layout, Row


class RowMode(StrEnum):
    """What one row of a form stands for, such as a person, a household or another kind of record."""

    PEOPLE = "people"
    HOUSEHOLDS = "households"
    MEMBERS = "members"  # households, with a row for each member
    ONE = "one"  # the whole form is about one person
    COUNTS = "counts"
    RECORDS = "source"  # another app's records, such as hotline tickets


LISTS = (RowMode.PEOPLE, RowMode.HOUSEHOLDS, RowMode.MEMBERS)
VISITS = "visits"  # the one type of record whose rows a selection of residents narrows

# What a slot is filled with. Those that end in a colon are followed by the key of a fact, or by a query.
EMPTY = ""  # 我自己填: nothing is ever written
TYPED = "typed"
BY_ROW = "by-row"
SERIAL = "serial"
HOUSEHOLD_SERIAL = "household-serial"
MARKS = "marks"
TODAY = "today"
PLACE = "place"
FACT = "fact:"  # the resident's own
HEAD = "head:"  # that of the head of the resident's household
RELATIVES = {  # the head and others in the resident's household, with what headings call them
    HEAD: "户主",
    "spouse:": "配偶",
    "father:": "父亲",
    "mother:": "母亲",
    "parent:": "家长",
    "husband:": "男方",
    "wife:": "女方",
}
MEMBER = "member:"  # that of the household's member on this line of a form for one person
OR_NO = "or-no:"  # 否 where no mark is recorded
IS = "is:"  # followed by a condition on sex or age: whether the resident meets it
TABLE = "table:"  # followed by the key of a column of one of the community's own tables
AS_LABELLED = "as-labelled"  # in a count table: count the residents whom the row's or column's own label describes
COUNT = "count:"
GROUP = "group:"  # begins the key under which the count of several rows or columns with one heading is stored
# The sources by which a reader can tell whom a row is about.
IDENTIFYING_SOURCES = {FACT + "name", FACT + "head_name", FACT + "id_number", "husband:name", "wife:name"}
DAY_PARTS = {"年": "year", "月": "month", "日": "day"}  # the headings of a date that is split over three slots
# A condition on a place or a table within a source or a query, such as community= or grid%3A.
_PLACE_CONDITION = re.compile(r"(?:^|[:&=])(?:community|grid|building|compound|table|answer|rows_of)(?:=|%3A)")
_DATE_OR_BATCH_NUMBER = re.compile(
    r"[\d〇○零一二三四五六七八九]{4}年度?|[\d一二三四五六七八九十]+(?:月份?|日)|第?[\d一二三四]+(?:季度|批|期)|[上下]半年|"
    r"\d{4}[-./]?\d{1,2}(?:[-./]?\d{1,2})?|\(\d+\)|\s"
)
_MAX_TITLE_KEY_LENGTH = 120  # that of `RememberedForm.title_key`


@dataclass(frozen=True)
class Slot:
    """A fillable part of a form: a column, a count table's row or a blank. `key` is made of its headings."""

    key: str
    heads: tuple[str, ...]
    label: str
    column: Column | None = None
    blank: Blank | None = None
    row_number: int = 0  # in the sheet; 0 unless the slot is a row of a count table
    unit: str = ""
    printed: str = ""  # the heads of a column or row with their brackets

    @property
    def heading(self) -> str:
        """Return the slot's own heading, without those of the groups above it."""
        return self.heads[-1] if self.heads else ""

    @property
    def column_number(self) -> int:
        """Return the number of the slot's column, or 0 for a row or a blank."""
        return self.column.number if self.column else 0

    @property
    def line(self) -> int:
        """Return the line, from 1, of a blank in a small table such as that of the family; otherwise 0."""
        return self.blank.line if self.blank else 0

    @property
    def choices(self) -> tuple[str, ...]:
        """Return the entries of the form field's drop-down or code list, or the labels of its checkboxes."""
        part = self.column or self.blank
        return part.choices if part else ()

    @property
    def hint(self) -> str:
        """Return the form's printed instruction for filling in this field."""
        part = self.column or self.blank
        return part.hint if part else ""

    @property
    def writable(self) -> bool:
        """Return whether the form field takes a value: not a formula, locked, or kept for a seal or signature."""
        if self.column:
            return self.column.writable
        return not (self.blank and self.blank.reserved)


@dataclass(frozen=True)
class SlotAssignment:
    """The data source chosen for a form field, with the code confirmed for each value ("" for an empty cell).

    `guessed` holds from an unsure proposal, or an unknown heading, until a worker has confirmed it.
    """

    source: str = EMPTY
    text: str = ""
    codes: Mapping[str, str] = field(default_factory=dict)
    guessed: bool = False
    date_pattern: str = ""  # such as YYYY.MM, in place of what the column itself shows
    was_empty: bool = False  # a count got no figure when she confirmed it

    @property
    def is_count(self) -> bool:
        """Return whether the form field takes a number of residents or households."""
        return self.source.startswith((AS_LABELLED, COUNT))

    @property
    def fact(self) -> str:
        """Return the key of the resident data field that fills this form field, or an empty string."""
        if not self.source.startswith((FACT, *RELATIVES, MEMBER, OR_NO, IS)):
            return ""
        _prefix, key, *_condition = self.source.split(":")  # fact:phone, or is:sex:female
        return key


@dataclass(frozen=True)
class FormSetup:
    """All proposed or chosen settings for filling in one form.

    `query` is a selection of residents without place and date; it is None until somebody chooses one.
    `sheet`, `head_rows`, `example_rows`, `label_column`, `row_roles` and `kind` override what the engine detected.
    `checked` means that a worker has reviewed the engine's doubts.

    `update_rows` brings the list that the file came with up to date, and `title` replaces its title. `is_submission`
    marks a community's completed file. `old_format` is xls or doc if the file was converted from that, and
    `returns_old` says that it goes back so. `others` are the setups of the further sheets that are filled, by name.
    `confirmed_notes` are the digests of the notes that a worker has checked the setup against.
    """

    mode: str = RowMode.PEOPLE
    source: str = ""  # the name of the record type in the mode RECORDS; "source" is its key in the stored JSON
    slots: Mapping[str, SlotAssignment] = field(default_factory=dict)
    query: str | None = None
    wall: bool = False  # the list will be posted publicly, so values are masked
    replace_rows: bool = False
    recipient: str = ""
    purpose: str = ""
    sheet: str = ""
    head_rows: Sequence[int] | None = None
    example_rows: Sequence[int] | None = None
    label_column: int = 0
    row_roles: Mapping[str, str] = field(default_factory=dict)  # by the digest of each row
    kind: str = ""
    checked: bool = False
    first_day: str = ""  # of the period that a list of records covers, in ISO format
    update_rows: bool = False
    title: str = ""
    is_submission: bool = False
    old_format: str = ""
    returns_old: bool = False
    others: Mapping[str, FormSetup] = field(default_factory=dict)
    confirmed_notes: Sequence[str] = ()
    nothing: str = ""  # what is written for "there is none", such as /
    lists_self: bool = False  # the table of members in a form for one person includes that person

    def get(self, slot: Slot) -> SlotAssignment:
        """Return the data source assigned to a form field; an unassigned or read-only field gets an empty one."""
        return self.slots.get(slot.key, SlotAssignment()) if slot.writable else SlotAssignment()

    def to_json(self) -> str:
        """Serialise the setup to JSON."""
        return json.dumps(asdict(self), ensure_ascii=False, sort_keys=True)

    @classmethod
    def from_json(cls, text: str) -> FormSetup:
        """Parse a setup from its stored JSON."""
        return cls._from_dict(json.loads(text))

    @classmethod
    def _from_dict(cls, stored: dict[str, Any]) -> FormSetup:
        slots = {key: SlotAssignment(**assignment) for key, assignment in stored["slots"].items()}
        others = {name: cls._from_dict(setup) for name, setup in stored.get("others", {}).items()}
        return cls(**{**stored, "slots": slots, "others": others})

    def select(self, conditions: Sequence[Condition], *, has_rows: bool) -> FormSetup:
        """Return the setup with another selection, by which a list that came with rows is brought up to date."""
        query = Selection(tuple(conditions)).to_query().urlencode()
        return replace(self, query=query, update_rows=has_rows if self.mode in LISTS else self.update_rows)

    def uses_source(self, source: str) -> bool:
        """Return whether any field is filled from a data source."""
        return any(assignment.source == source for assignment in self.slots.values())

    @property
    def blank_sources(self) -> dict[str, str]:
        """Return by label the sources of the blanks that Mulin fills."""
        chosen = {key: assignment.source for key, assignment in self.slots.items() if assignment.source}
        return {key.removeprefix("blank:"): source for key, source in chosen.items() if key.startswith("blank:")}

    @property
    def is_about_household(self) -> bool:
        """Return whether the only name that the form asks for is that of the household's head."""
        return self.uses_source(FACT + "head_name") and not self.uses_source(FACT + "name")

    def strip_local_values(self) -> FormSetup:
        """Return the setup as other communities may reuse it, without what holds only for this one.

        Typed texts and tables are dropped. A count that is tied to one of this community's places falls back to
        `AS_LABELLED`. `OR_NO` becomes `FACT`, so a mark that is not recorded is no longer written as "no".
        """
        slots = {}
        for key, assignment in self.slots.items():
            if _PLACE_CONDITION.search(assignment.source):
                slots[key] = SlotAssignment(AS_LABELLED, guessed=True)
            elif assignment.source.startswith(TABLE):
                slots[key] = SlotAssignment()
            else:
                source = assignment.source.replace(OR_NO, FACT)
                slots[key] = replace(assignment, source=source, text="")

        query = None if _PLACE_CONDITION.search(self.query or "") else self.query
        others = {name: setup.strip_local_values() for name, setup in self.others.items()}
        return replace(self, slots=slots, query=query, update_rows=False, title="", others=others, confirmed_notes=())


def list_fillable_form_fields(parsed: Layout | Document) -> list[Slot]:
    """Return a form's fillable columns, count table rows and blanks; duplicate headings are numbered."""
    key_counts: Counter[str] = Counter()
    slots = []
    for raw_slot in _iter_fields_from_form_layout(parsed):
        # Keys and labels are stored, and a row of people may have been taken for the heads.
        slot = replace(
            raw_slot,
            key=mask_identity_numbers_in_text(raw_slot.key),
            label=mask_identity_numbers_in_text(raw_slot.label),
        )
        key_counts[slot.key] += 1
        occurrence = key_counts[slot.key]
        if occurrence > 1:
            slot = replace(slot, key=f"{slot.key}#{occurrence}")
        slots.append(slot)

    return slots


def list_count_table_rows(layout: Layout) -> list[Row]:
    """Return a count table's rows and total rows from the top; a table in two halves has two per row number."""
    if layout.kind != "counts":
        return []
    return sorted((*layout.rows, *layout.total_rows), key=lambda row: row.number)


def _iter_fields_from_form_layout(parsed: Layout | Document) -> Iterator[Slot]:
    if isinstance(parsed, Layout):
        for column in parsed.columns:
            is_unit_column = parsed.kind == "counts" and column.heading == "单位"
            if column.number not in parsed.label_columns and not is_unit_column:
                label = " / ".join(column.heads) or column.letter
                yield Slot("/".join(column.heads), column.heads, label, column=column, printed=column.label)
        for row in list_count_table_rows(parsed):
            key = "row:" + "/".join(row.heads)
            label = " / ".join(row.heads)
            yield Slot(key, row.heads, label, row_number=row.number, unit=row.unit, printed=row.label)

    for blank in parsed.blanks:
        key = "blank:" + "/".join(blank.heads)
        label = " / ".join(blank.heads)
        printed = f"{label}({blank.hint.strip('()（）')})" if blank.hint else label
        yield Slot(key, blank.heads, label, blank=blank, unit=blank.unit, printed=printed)


def hash_form_headings(slots: Sequence[Slot]) -> str:
    """Return the hash that identifies a form: of its column headings in any order, else of its labels."""
    keys = [slot.key for slot in slots if slot.column] or [slot.key for slot in slots]
    return hashlib.sha256("\n".join(sorted(keys)).encode()).hexdigest()


def strip_dates_from_title(title: str) -> str:
    """Return a title without the dates and batch numbers that change from month to month.

    >>> july = strip_dates_from_title("2026年7月 高龄津贴花名册（第三批）")
    >>> july == strip_dates_from_title("2026年6月份高龄津贴花名册（第2批）")
    True
    """
    return _DATE_OR_BATCH_NUMBER.sub("", normalize_input(title))[:_MAX_TITLE_KEY_LENGTH]
