"""Turning two states of a resident's record into unsaved `Change` rows."""

from __future__ import annotations

import json
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import date, timedelta
from typing import Any

from mulin.core.people import facts
from mulin.core.people.changes import former_values
from mulin.core.people.journal.states import LIST_COLUMNS, RecordState, Values
from mulin.core.people.models import Change
from mulin.core.people.rules.phone import extract_phone_digits, find_phone_number, mask_phone

# These do not change in life as the roll sees it, so another value is a correction.
TIMELESS_COLUMNS = ("name", "birth_year", "birth_date", "sex", "ethnicity")
RECORDED = "recorded"  # stands for an identity number, which the journal never holds


def list_plain_columns() -> list[str]:
    """List the columns of `Person` that are each a fact of their own, under the same name."""
    return ["name", "phone", "birth_year", *facts.list_detail_columns()]


def dump_values(values: Values) -> str:
    return json.dumps(values, ensure_ascii=False, default=str)


def mask_phones_in_text(text: str) -> str:
    """Return a text with each telephone number in it masked."""
    while (number := find_phone_number(text)) and number in text:
        text = text.replace(number, mask_phone(number))
    return text


def format_column(column: str, value: object) -> str:
    """Return a column's value as `Change.old` and `Change.new` hold it."""
    text = str(value or "")
    return mask_phone(text) if column == "phone" else text


def read_mark_id(change: Change) -> int | None:
    """Return the key of the `Mark` that a change is about, if it says so."""
    text = change.old or change.new
    return json.loads(text)["id"] if change.mark_kind and text else None


def _get_mark_content(mark: Values | None) -> Values | None:
    """Return what a tag says; confirming it changes nothing."""
    return {column: mark[column] for column in ("id", "value", "starts_on", "ends_on")} if mark else None


def _format_mark(mark: Values | None) -> str:
    content = _get_mark_content(mark)
    return dump_values(content | {"value": mask_phones_in_text(content["value"])}) if content else ""


def _format_departure(state: RecordState) -> str:
    if state.columns["left_on"] is None:
        return ""
    return Change.DIED if state.died else Change.MOVED


@dataclass(frozen=True)
class RecordComparison:
    """One record before and after an act that happened on `day`. Only an import is not `by_hand`, and has no day."""

    before: RecordState
    after: RecordState
    day: date
    by_hand: bool

    def list_changes(self, plain_columns: list[str]) -> Iterator[Change]:
        """Yield a change for each fact that differs."""
        for column in plain_columns:
            if self._differs(column):
                yield self.build_column_change(column)

        if not self.by_hand and any(map(self._differs, LIST_COLUMNS)):
            yield self._build_list_number_change()

        if self._differs("place_id"):
            yield self.build_move()
        if self._differs("household_id"):
            yield self.build_household_change()
        elif self.before.household_number != self.after.household_number:
            yield self._build_household_number_change()

        if self.before.id_number != self.after.id_number:
            yield self._build_id_number_change()
        for mark_id in sorted(self.before.marks | self.after.marks):
            old_mark = self.before.marks.get(mark_id)
            new_mark = self.after.marks.get(mark_id)
            if _get_mark_content(old_mark) != _get_mark_content(new_mark):
                yield self._build_mark_change(mark_id, old_mark, new_mark)

        yield from self._list_presence_changes()

    def _differs(self, column: str) -> bool:
        return bool(self.before.columns[column] != self.after.columns[column])

    def _build_change(self, field: str, undo_values: Values | None, **values: Any) -> Change:
        # An undo opens the reviews again that the act has settled.
        if undo_values is not None and self.before.reviews:
            undo_values = {**undo_values, "reviews": self.before.reviews}

        dated_values = {"on": self.day, "day_unknown": not self.by_hand, **values}
        undo_text = "" if undo_values is None else dump_values(undo_values)
        return Change(person_id=self.before.columns["id"], field=field, undo_values=undo_text, **dated_values)

    def _build_old_key(self, field: str, value: object) -> str | None:
        """Return the key of a replaced value; a gap that an import filled needs none."""
        return former_values.encode_former_value(field, value) if value or self.by_hand else None

    def build_column_change(self, column: str) -> Change:
        old_value = self.before.columns[column]
        restored_columns = {column: old_value}
        comparable_value = old_value
        if column == "name":
            comparable_value = restored_columns["name_key"] = self.before.columns["name_key"]
        elif column == "phone":
            comparable_value = extract_phone_digits(old_value)

        change = self._build_change(
            column,
            {"columns": restored_columns},
            old=format_column(column, old_value),
            new=format_column(column, self.after.columns[column]),
            old_key=self._build_old_key(column, comparable_value),
            keeps_phone=column == "phone" and bool(old_value),
        )
        if column in TIMELESS_COLUMNS:
            change.on = None
            change.day_unknown = False
        return change

    def _build_list_number_change(self) -> Change:
        return self._build_change(
            Change.LIST_NUMBER,
            {"columns": {column: self.before.columns[column] for column in LIST_COLUMNS}},
            old=self.before.columns["source_key"],
            new=self.after.columns["source_key"],
            on=None,
            day_unknown=False,
        )

    def build_move(self) -> Change:
        old_place_id = self.before.columns["place_id"]
        new_place_id = self.after.columns["place_id"]
        return self._build_change(Change.PLACE, {}, old_place_id=old_place_id, new_place_id=new_place_id, old_key="")

    def build_household_change(self) -> Change:
        return self._build_change(
            Change.HOUSEHOLD,
            {"number": self.before.household_number},
            old=str(self.before.columns["household_id"] or ""),
            new=str(self.after.columns["household_id"] or ""),
            old_key="" if self.by_hand else None,
        )

    def _build_household_number_change(self) -> Change:
        return self._build_change(
            Change.HOUSEHOLD_NUMBER,
            {"household": self.before.columns["household_id"]},
            old=self.before.household_number,
            new=self.after.household_number,
            old_key="" if self.by_hand else None,
        )

    def _build_id_number_change(self) -> Change:
        had_number = self.before.id_number is not None
        return self._build_change(
            Change.ID_NUMBER,
            None if had_number else {},  # a replaced number is gone for good
            old=RECORDED if had_number else "",
            new=RECORDED if self.after.id_number else "",
            on=None,
            day_unknown=False,
        )

    def _build_mark_change(self, mark_id: int, old_mark: Values | None, new_mark: Values | None) -> Change:
        field = former_values.get_mark_field((old_mark or new_mark or {})["kind"])
        old_value = old_mark["value"] if old_mark else ""
        change = self._build_change(
            field,
            {"id": mark_id, "mark": old_mark},
            old=_format_mark(old_mark),
            new=_format_mark(new_mark),
            old_key=former_values.encode_former_value(field, old_value) if old_mark or self.by_hand else None,
            keeps_phone=mask_phones_in_text(old_value) != old_value,
        )

        # A tag has its own days, and they say when it was given or ended.
        if new_mark and not old_mark and new_mark["starts_on"]:
            change.on = new_mark["starts_on"]
            change.day_unknown = False
        elif new_mark and old_mark and new_mark["ends_on"] not in {None, old_mark["ends_on"]}:
            change.on = min(new_mark["ends_on"], date.max - timedelta(days=1)) + timedelta(days=1)
            change.day_unknown = False
        return change

    def _list_presence_changes(self) -> Iterator[Change]:
        old_departure = _format_departure(self.before)
        new_departure = _format_departure(self.after)
        is_redated = self._differs("left_on") or self._differs("left_day_unknown")
        if old_departure and not new_departure:
            yield self._build_return()
        elif new_departure and (is_redated or new_departure != old_departure):
            yield self._build_change(
                Change.DEPARTURE,
                None if old_departure else {},
                old=old_departure,
                new=new_departure,
                on=self.after.columns["left_on"],
                day_unknown=self.after.columns["left_day_unknown"],
            )

        if self.before.later_death_on != self.after.later_death_on:
            yield self._build_later_death()

    def _build_later_death(self) -> Change:
        """Return the change of a death after a move away. It has no `on`, as nothing on the roll changed that day."""
        old_day = self.before.later_death_on
        new_day = self.after.later_death_on
        undo_values: Values | None = {} if new_day else None
        days = {"old": str(old_day or ""), "new": str(new_day or "")}
        return self._build_change(Change.LATER_DEATH, undo_values, on=None, day_unknown=False, **days)

    def _build_return(self) -> Change:
        departure = self.before.columns
        change = self._build_change(
            Change.RETURN,
            {"columns": {"left_noted_at": departure["left_noted_at"]}, "died": self.before.died},
            old=min(departure["left_on"], self.day).isoformat(),  # an unknown day of departure is only the latest
            new=Change.UNDATED if departure["left_day_unknown"] else Change.MOVED,
        )
        if self.before.died:  # the death was a mistake, so there was no absence
            change.on = None
            change.day_unknown = False
        return change
