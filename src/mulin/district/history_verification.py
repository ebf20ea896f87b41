"""Comparison of a sub-district's history with what the district recorded earlier, and the resulting alarms."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from datetime import date, datetime
from typing import Any

from mulin.core.gate import SYSTEM
from mulin.district.entry_text import district_transaction
from mulin.district.models import Alarm, Street, WitnessedCode


@dataclass
class CodeComparison:
    """The result of comparing daily check codes: the rows to add, and the days changed or missing."""

    rows: dict[date, str] = field(default_factory=dict)
    changed: list[date] = field(default_factory=list)
    gone: list[date] = field(default_factory=list)


def compare_daily_check_codes(witnessed: Iterable[tuple[date, str]], sent: Mapping[date, str]) -> CodeComparison:
    """Compare a sub-district's daily check codes with the recorded rows, given in the order they were seen.

    Each day is compared with its last row, so one change is reported once, and a change back is reported too. A day
    that turns up before the last witnessed one was put in afterwards.
    """
    last_row = dict[date, str]()
    last_code = dict[date, str]()
    for day, code in witnessed:
        last_row[day] = code
        last_code[day] = code or last_code.get(day, "")
    found = CodeComparison()
    latest = max(last_row, default=date.min)
    for day in sorted(last_row.keys() | sent.keys()):
        code = sent.get(day, "")
        if code == last_row.get(day):
            continue
        found.rows[day] = code
        if not code:
            found.gone.append(day)
        elif day <= latest and code != last_code.get(day):
            found.changed.append(day)
    return found


def record_register_history_alarm(street: Street, kind: Alarm.Kind, now: datetime, **facts: Any) -> None:
    """Create an alarm about a sub-district, and record it in the district's own register."""
    with district_transaction(SYSTEM, now) as acts:
        alarm = Alarm.objects.create(street=street, kind=kind, raised_at=now, **facts)
        acts.add_entry("district.alarm", street=str(street.uuid), alarm=str(alarm.uuid), kind=kind.value)


def record_and_compare_check_codes(
    street: Street, history: Mapping[str, Any], now: datetime, *, replaced: bool = False
) -> None:
    """Record a sub-district's new check codes and latest register hash; raise an alarm if its history changed.

    The caller has locked `street` and saves it. The head covers what was written since the last sealed
    day: the entry that was last before must still have its hash.
    """
    sent = {date.fromisoformat(row["day"]): row["code"] for row in history["days"]}
    found = compare_daily_check_codes(street.codes.order_by("pk").values_list("day", "code"), sent)
    WitnessedCode.objects.bulk_create(
        WitnessedCode(street=street, day=day, code=code, seen_at=now) for day, code in found.rows.items()
    )
    head = history["head"]
    days = sorted([*found.changed, *found.gone])
    shorter = head["seq"] < street.head_seq
    same_head = head["seq"] != street.head_seq or head["hash"] == street.head_hash
    rewritten = street.head_seq and not (same_head and history["entry_hash"] == street.head_hash)
    if replaced or shorter or rewritten or days:
        kind = Alarm.Kind.SHORTENED if shorter or found.gone else Alarm.Kind.CHANGED
        record_register_history_alarm(
            street,
            Alarm.Kind.REPLACED if replaced else kind,
            now,
            first_day=days[0] if days else None,
            days=len(days),
            entries_before=street.head_seq,
            entries_after=head["seq"],
        )
    street.head_seq = head["seq"]
    street.head_hash = head["hash"]


def raise_alarm_on_new_findings(street: Street, status: Mapping[str, Any], now: datetime) -> None:
    """Raise an alarm if a sub-district's verification of its own register finds more faults than before.

    An in-place edit changes no daily code.
    """
    before, after = ((one.get("verification") or {}).get("findings", 0) for one in (street.last_status, status))
    if after > before:
        record_register_history_alarm(street, Alarm.Kind.UNVERIFIED, now)
