"""Correcting a date that staff typed, to an earlier or later one, keeping both values.

An app registers its correctable dates in its `typed_days.py`. A date is a column of a row or a fact of
a register entry. Entries never change: a further entry gives the right value, and every replay reads
the history with that value in place (`writing.apply_date_corrections`). So the app's own rules check the
new date, and what they derive from it follows.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass
from datetime import date, datetime
from typing import Any

from django.db.models import Model, QuerySet
from django.http import Http404
from django.utils import translation
from django.utils.functional import Promise
from django.utils.translation import gettext as _

from mulin import canon
from mulin.core.dates import format_iso_date, get_precision, to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.i18n.date_formats import format_full_moment, format_short_date
from mulin.core.parsing.days import parse_rough_date
from mulin.core.records import entry_text
from mulin.core.records.locking import lock_row_or_404
from mulin.core.records.models import DayCorrection, Thread
from mulin.core.records.writing import DAY_CORRECTED, EntryData, RegisterWriter, write_to_register
from mulin.core.refusals import Changed, Refusal, require
from mulin.core.registry import Registry

Text = str | Promise
FIRST_YEAR = 1900
_VERSION_LENGTH = 16
_DAY_FACTS = ("on", "at", "posted_at", "handed_at")  # under which an entry may say when its act happened


@dataclass(frozen=True)
class CorrectableDate:
    """A date or datetime staff can correct: a column, or a register entry's value found by type, ordinal, key.

    It cannot lie after `typed_at`, or after now; with `planned` it may. `derive` gives the other facts of its entry
    that were computed from it.
    """

    name: str
    label: Text
    value: date
    entry: tuple[str, int, str] | None = None  # the entry's type, its ordinal among that type, and the payload's key
    typed_at: datetime | None = None
    planned: bool = False
    derive: Callable[[Any], Mapping[str, str]] | None = None
    may_be_rough: bool = False  # it may be a month or a year, or unknown


@dataclass(frozen=True, kw_only=True)
class CorrectableDateSource:
    """The description of one model's correctable dates.

    Attributes
    ----------
    may_correct, list_days
        Who corrects the days of a row, and which they are.
    follow
        Gets the row with its new columns unsaved, the old values by name, and the writer with the new entries. It
        checks and saves the row, and brings along what was derived; it may raise `Refusal`.
    note
        What follows, as the form says it.
    thread
        Where the register records the correction. Days of a person have none.
    parent
        The row that the app's actions lock first.
    shown_on
        The row on whose page the correction is shown, if it is another.
    """

    may_correct: Callable[[Any, Viewer], bool]
    list_days: Callable[[Any], Iterable[CorrectableDate]]
    follow: Callable[[Any, Mapping[str, Any], RegisterWriter], None]
    note: Text = ""
    thread: Callable[[Any], Thread] | None = None
    parent: Callable[[Any], Model] | None = None
    shown_on: Callable[[Any], Model] | None = None


_sources: Registry[type[Model], CorrectableDateSource] = Registry()


def register(model: type[Model], source: CorrectableDateSource) -> None:
    """Register the correctable dates of a model."""
    _sources.add(model, source)


def find_correctable_date_source(row: Model) -> CorrectableDateSource | None:
    """Return the correctable dates registered for the row's model, or None."""
    return _sources.get(type(row))


def get_correctable_date_source(model: type[Model]) -> CorrectableDateSource:
    return _sources[model]


def list_models_with_correctable_dates() -> list[type[Model]]:
    return list(_sources)


def list_column_dates(row: Model, **labels: Text) -> list[CorrectableDate]:
    """Return the given columns of a row as correctable dates, omitting empty ones."""
    return [CorrectableDate(name, label, getattr(row, name)) for name, label in labels.items() if getattr(row, name)]


def list_entry_dates(
    lines: Iterable[EntryData], wanted: Mapping[str, tuple[str, Text | Callable[[EntryData], Text]]]
) -> Iterator[CorrectableDate]:
    """Yield the correctable dates in a thread's register entries; `wanted` gives key and label by entry type."""
    counts_by_type = Counter[str]()
    for line in lines:
        nth = counts_by_type[line.verb]
        counts_by_type[line.verb] += 1
        if line.verb not in wanted:
            continue

        fact, label = wanted[line.verb]
        if fact in line.payload:
            label_text = label if isinstance(label, str | Promise) else label(line)
            yield CorrectableDate(
                name=f"{line.verb}_{nth}",
                label=label_text,
                value=parse_iso_date_or_datetime(line.payload[fact]),
                entry=(line.verb, nth, fact),
                typed_at=line.at,
            )


def parse_iso_date_or_datetime(text: str) -> date:
    if len(text) < len("2021-03-01"):
        return parse_rough_date(text)
    return datetime.fromisoformat(text) if "T" in text else date.fromisoformat(text)


def mark_late_entry(text: Text, happened: date, typed_at: datetime | None) -> str:
    """Return the text about an act, with the day of typing if that was later than the day on which it happened."""
    day = to_local_date(happened) if isinstance(happened, datetime) else happened
    if typed_at is None or get_precision(happened) or to_local_date(typed_at) <= day:
        return str(text)

    mark = _("%(day)s补记") % {"day": format_short_date(to_local_date(typed_at))}
    return f"{text} · {mark}" if text else mark


def describe_late_entry(line: EntryData) -> str:
    """Return the day of an entry's act and the day of typing, or "" if they are the same."""
    fact = next(filter(None, map(line.payload.get, _DAY_FACTS)), None)
    if not isinstance(fact, str):
        return ""

    happened = parse_iso_date_or_datetime(fact)
    day = to_local_date(happened) if isinstance(happened, datetime) else happened
    return mark_late_entry(format_short_date(day), day, line.at) if day < to_local_date(line.at) else ""


def append_late_entry(detail: str, line: EntryData) -> str:
    """Return an entry's detail text, followed by both of its days if it was typed late."""
    return " · ".join(filter(None, (detail, describe_late_entry(line))))


def compute_dates_version(days: Iterable[CorrectableDate]) -> str:
    """Return a hash of the dates, which a form sends back to detect a colleague's concurrent correction."""
    dates_text = " ".join(format_iso_date(day.value) for day in days)
    return canon.compute_chain_hash(canon.GENESIS, dates_text)[:_VERSION_LENGTH]


def _build_corrected_record_key(row: Model) -> str:
    source = find_correctable_date_source(row)
    if source and source.shown_on:
        row = source.shown_on(row)
    return f"{row._meta.label_lower}:{row.pk}"


def _translate_to_chinese(label: Text) -> str:
    with translation.override("zh-hans"):
        return str(label)


def record_date_correction(row: Model, label: Text, was: date | None, value: date, *, ref: str, now: datetime) -> None:
    """Record the old and new value of a changed date; do nothing if it was empty or is unchanged."""
    if was is not None and (was, get_precision(was)) != (value, get_precision(value)):
        values = {"was": format_iso_date(was), "value": format_iso_date(value)}
        DayCorrection.objects.create(
            record=_build_corrected_record_key(row), label=_translate_to_chinese(label), by=ref, at=now, **values
        )


def list_date_corrections(row: Model) -> QuerySet[DayCorrection]:
    """Return a row's date corrections, latest first; the caller has checked that the row is visible."""
    return DayCorrection.objects.filter(record=_build_corrected_record_key(row)).order_by("-pk")


def write_date_correction_entry(writer: RegisterWriter, thread: Thread, day: CorrectableDate, value: date) -> None:
    """Append a register entry that corrects a date."""
    facts: dict[str, Any] = {
        "label": _translate_to_chinese(day.label),
        "was": format_iso_date(day.value),
        "now": format_iso_date(value),
    }
    if day.entry:
        verb, nth, fact = day.entry
        derived: Mapping[str, str] = day.derive(value) if day.derive else {}
        facts |= {"verb": verb, "nth": nth, "set": {fact: facts["now"], **derived}}
    writer.add_entry(thread, DAY_CORRECTED, facts)


def _is_date_unchanged(day: CorrectableDate, value: date) -> bool:
    """Return whether a submitted value equals the stored one, to the minute that forms show."""
    if value == day.value:
        return get_precision(value) == get_precision(day.value)
    return isinstance(day.value, datetime) and value == day.value.replace(second=0, microsecond=0)


def _validate_corrected_date(day: CorrectableDate, value: date, now: datetime) -> None:
    latest_moment = day.typed_at or now
    latest = latest_moment if isinstance(value, datetime) else to_local_date(latest_moment)
    placeholders = {"label": day.label, "last": format_full_moment(latest)}

    require(value.year >= FIRST_YEAR, _("“%(label)s”过早，请核对年份。") % placeholders)
    too_late = value > latest
    require(day.planned or not too_late, _("“%(label)s”不能晚于 %(last)s。") % placeholders)


def correct_record_dates(
    *, row: Model, days: Mapping[str, date], by: Viewer, now: datetime, based_on: str = ""
) -> None:
    """Correct a record's dates by name, all or none, skipping those that are unchanged."""
    source = _sources[type(row)]
    with write_to_register(by=by, now=now) as writer:
        # The parent is locked first, in the same order as in the app's own actions.
        if source.parent:
            parent = source.parent(row)
            lock_row_or_404(type(parent), pk=parent.pk)
        locked = lock_row_or_404(type(row), pk=row.pk)
        if by.ref != SYSTEM.ref and not source.may_correct(locked, by):
            raise Http404

        stored_dates = {day.name: day for day in source.list_days(locked)}
        has_unknown_name = bool(days.keys() - stored_dates.keys())
        is_form_outdated = bool(based_on) and based_on != compute_dates_version(stored_dates.values())
        if has_unknown_name or is_form_outdated:
            raise Changed(_("日期已被修改，请查看最新记录后再更正。"))

        corrections = [
            (stored_dates[name], value)
            for name, value in days.items()
            if not _is_date_unchanged(stored_dates[name], value)
        ]
        require(corrections, _("内容没有变化。"))

        for day, value in corrections:
            _validate_corrected_date(day, value, now)
            record_date_correction(locked, day.label, day.value, value, ref=by.ref, now=now)
            if source.thread:
                write_date_correction_entry(writer, source.thread(locked), day, value)
            if not day.entry:
                setattr(locked, day.name, value)

        try:
            source.follow(locked, {day.name: day.value for day, _value in corrections}, writer)
        except Refusal as refusal:
            raise Refusal(_("与其他记录冲突：%(why)s") % {"why": refusal}) from refusal


def describe_date_correction(label: str, was: str, value: str) -> str:
    """Describe one date correction from its stored label, old value and new value."""
    placeholders = {
        "label": _(label),
        "was": format_full_moment(parse_iso_date_or_datetime(was)),
        "now": format_full_moment(parse_iso_date_or_datetime(value)),
    }
    return _("%(label)s：原为 %(was)s，更正为 %(now)s") % placeholders


def _describe_correction_entry(line: EntryData) -> tuple[str, str]:
    payload = line.payload
    return _("已更正日期"), describe_date_correction(payload["label"], payload["was"], payload["now"])


def register_entry_text() -> None:
    entry_text.register_entry_type(DAY_CORRECTED, _describe_correction_entry)
