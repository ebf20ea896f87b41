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
    missing: list[date] = field(default_factory=list)


def compare_daily_check_codes(
    witnessed: Iterable[tuple[date, str]], reported_codes: Mapping[date, str]
) -> CodeComparison:
    """Compare a sub-district's daily check codes with the recorded rows, given in the order they were seen.

    A check code seals one day of the register, and must never change. `witnessed` has a (day, code) row for each time
    that a day's answer differed from the one before; the code is "" if the day was missing. Each day is compared with
    its last row, so one change is reported once, and a change back is reported too.

    A day that was missing and returns with its old code is not reported. A day that was never seen counts as `changed`
    if it lies before the latest witnessed day, because it was put in afterwards.
    """
    # A day that was never seen is in neither dict.
    last_answers = dict[date, str]()  # "" where the day was last reported missing
    last_nonempty_codes = dict[date, str]()
    for day, code in witnessed:
        last_answers[day] = code
        if code:
            last_nonempty_codes[day] = code

    comparison = CodeComparison()
    latest_day = max(last_answers, default=date.min)
    for day in sorted(last_answers.keys() | reported_codes.keys()):
        code = reported_codes.get(day, "")
        if code == last_answers.get(day):
            continue
        comparison.rows[day] = code
        is_after_witnessed_days = day > latest_day
        has_come_back_unchanged = code == last_nonempty_codes.get(day)
        if not code:
            comparison.missing.append(day)
        elif not is_after_witnessed_days and not has_come_back_unchanged:
            comparison.changed.append(day)

    return comparison


def record_register_history_alarm(street: Street, kind: Alarm.Kind, now: datetime, **facts: Any) -> None:
    """Create an alarm about a sub-district, and record it in the district's own register."""
    with district_transaction(SYSTEM, now) as acts:
        alarm = Alarm.objects.create(street=street, kind=kind, raised_at=now, **facts)
        acts.add_entry("district.alarm", street=str(street.uuid), alarm=str(alarm.uuid), kind=kind.value)


def _is_witnessed_head_rewritten(street: Street, history: Mapping[str, Any]) -> bool:
    """Return whether the register entry that was last at the previous poll now has another hash.

    That entry's number and hash are stored as `street.head_seq` and `street.head_hash`. The poll asks about this
    number, and `history["entry_hash"]` is the entry's present hash. `history["head"]` is the register's last entry now.
    """
    if not street.head_seq:  # no entry has been witnessed yet
        return False
    if history["entry_hash"] != street.head_hash:
        return True

    # If nothing was written since, the answer gives that entry's hash a second time. The caller stores this second
    # value, so it is checked too, in case the answer contradicts itself.
    head = history["head"]
    return bool(head["seq"] == street.head_seq and head["hash"] != street.head_hash)


def record_and_compare_check_codes(
    street: Street, history: Mapping[str, Any], now: datetime, *, replaced: bool = False
) -> None:
    """Record a sub-district's new check codes and latest register hash; raise an alarm if its history changed.

    The caller has locked `street` and saves it. `replaced` says that the register's identity has changed. The head (the
    last entry) covers what was written since the last sealed day: the entry that was last before must keep its hash.
    """
    sent_codes = {date.fromisoformat(row["day"]): row["code"] for row in history["days"]}
    comparison = compare_daily_check_codes(street.codes.order_by("pk").values_list("day", "code"), sent_codes)
    WitnessedCode.objects.bulk_create(
        WitnessedCode(street=street, day=day, code=code, seen_at=now) for day, code in comparison.rows.items()
    )

    head = history["head"]
    differing_days = sorted([*comparison.changed, *comparison.missing])
    is_shorter = head["seq"] < street.head_seq
    is_rewritten = _is_witnessed_head_rewritten(street, history)
    if replaced or is_shorter or is_rewritten or differing_days:
        if replaced:
            kind = Alarm.Kind.REPLACED
        elif is_shorter or comparison.missing:
            kind = Alarm.Kind.SHORTENED
        else:
            kind = Alarm.Kind.CHANGED

        record_register_history_alarm(
            street,
            kind,
            now,
            first_day=differing_days[0] if differing_days else None,
            days=len(differing_days),
            entries_before=street.head_seq,
            entries_after=head["seq"],
        )

    street.head_seq = head["seq"]
    street.head_hash = head["hash"]


def _count_findings(status: Mapping[str, Any]) -> int:
    verification = status.get("verification") or {}
    findings: int = verification.get("findings", 0)
    return findings


def raise_alarm_on_new_findings(street: Street, status: Mapping[str, Any], now: datetime) -> None:
    """Raise an alarm if a sub-district's verification of its own register finds more faults than before.

    An in-place edit changes no daily code.
    """
    if _count_findings(status) > _count_findings(street.last_status):
        record_register_history_alarm(street, Alarm.Kind.UNVERIFIED, now)
