"""The registry of integrity checks that `mulin verify` runs, and the register's own checks.

A check is a generator: it yields a number of rows done (for the progress bar) and findings. Apps add theirs in
`AppConfig.ready` with `register`.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass

from django.db.models import Count, F

from mulin import canon
from mulin.core.records import appendonly
from mulin.core.records.days import build_daily_checksum_input
from mulin.core.records.models import SHOWN_PAYLOAD, Chain, Day, Entry, Sealed, SealKey, Thread
from mulin.core.records.sealed_texts import compute_text_mac
from mulin.core.records.writing import REGISTER, build_entry_hash_input
from mulin.core.refusals import Refusal
from mulin.core.registry import Registry

REPAIR_ADVICE = "可在“运行状态”中校验后修复"  # ends a finding that can be mended without changing a record
# Earlier releases opened a place's thread of these kinds even for an action that changed nothing.
_ONCE_OPENED_IN_VAIN = (
    *("access", "care", "channels", "circle", "distances", "district", "face"),
    *("newspaper", "people", "places", "practices", "sharing", "takedown"),
)


@dataclass(frozen=True)
class Finding:
    """An inconsistency found by a check; `where` is a number, a day or a table, and `what` a plain sentence."""

    where: str
    what: str


@dataclass(frozen=True)
class Check:
    """A named integrity check and the number of rows it examines; `notes` are remarks, not faults."""

    name: str
    size: Callable[[], int]
    run: Callable[[], Iterator[int | Finding]]
    notes: Callable[[], Iterable[Finding]] = tuple


_checks: Registry[str, Check] = Registry()


def register(check: Check) -> None:
    """Register an integrity check, replacing one of the same name."""
    _checks.add(check.name, check)


def list_integrity_checks() -> list[Check]:
    return list(_checks.values())


def run_integrity_checks(progress: Callable[[str, int, int], None] | None = None) -> Iterator[Finding]:
    """Run every integrity check and yield its findings; `progress` receives (check, done, total)."""
    for check in _checks.values():
        size = check.size() if progress else 0
        done = 0
        for step in check.run():
            if isinstance(step, Finding):
                yield step
            else:
                done += step
                if progress:
                    progress(check.name, done, size)


def list_check_notes() -> list[Finding]:
    """Return the notes of every integrity check."""
    return [note for check in _checks.values() for note in check.notes()]


def report_thread_differences(where: str, differences: Iterator[str], *, part: str = "") -> Iterator[int | Finding]:
    """Yield a finding wherever stored rows differ from a thread's replayed entries, then a progress step.

    `differences` is a generator that replays the thread's entries and says how its rows differ. A step that
    the rules refuse is a finding too; `part` prefixes its sentence where several checks replay one thread.
    """
    try:
        for difference in differences:
            yield Finding(where, difference)
    except Refusal as refusal:
        yield Finding(where, f"{part}台账中有不符合规则的操作：{refusal}")
    yield 1


def _verify_hash_chain() -> Iterator[int | Finding]:
    """Verify the register from its first entry: every hash, gapless numbering, and the stored head."""
    head = canon.GENESIS
    seq = 0
    rows = Entry.objects.order_by("seq").values_list(
        "seq", "thread__number", "verb", "actor", "on_behalf_of", "at", "payload", "previous", "hash", named=True
    )

    for row in rows.iterator(chunk_size=2000):
        seq += 1
        if row.seq != seq:
            yield Finding(f"#{seq}", f"台账缺第 {seq} 条，下一条是第 {row.seq} 条")
            seq = row.seq
        if row.previous != head:
            yield Finding(f"#{row.seq}", f"第 {row.seq} 条（{row.thread__number}）与前一条不连续")

        text = build_entry_hash_input(
            seq=row.seq,
            number=row.thread__number,
            verb=row.verb,
            actor=row.actor,
            on_behalf_of=row.on_behalf_of,
            at=row.at,
            payload=row.payload,
        )
        if canon.compute_chain_hash(row.previous, text) != row.hash:
            yield Finding(f"#{row.seq}", f"第 {row.seq} 条（{row.thread__number}）的内容被改动过")
        head = row.hash
        yield 1

    chain = Chain.objects.filter(name=REGISTER).first()
    stored_seq = chain.seq if chain else 0
    stored_head = chain.head if chain else canon.GENESIS
    if stored_seq != seq or stored_head != head:
        yield Finding("台账", f"台账末尾异常：应有 {stored_seq} 条，实有 {seq} 条；可能被截断")


def _verify_daily_checksums() -> Iterator[int | Finding]:
    """Verify each closed day's checksum, and that the last hash it covered is still in the register."""
    previous_code = ""
    # Each day records the register's last entry at its close: the number ("seq") and the hash ("head").
    last_entry_by_day = {day: json.loads(day.heads).get(REGISTER) for day in Day.objects.order_by("date")}
    last_seqs = {last_entry["seq"] for last_entry in last_entry_by_day.values() if last_entry}
    hashes_by_seq = dict(Entry.objects.filter(seq__in=last_seqs).values_list("seq", "hash"))

    for day, last_entry in last_entry_by_day.items():
        if canon.compute_check_code(build_daily_checksum_input(day.date, day.heads, previous_code)) != day.code:
            yield Finding(day.date.isoformat(), f"{day.date} 的校验码与当日记录不一致")
        previous_code = day.code

        last_seq = last_entry["seq"] if last_entry else 0  # 0: there was no entry yet
        if last_seq and hashes_by_seq.get(last_seq) != last_entry["head"]:
            yield Finding(day.date.isoformat(), f"{day.date} 封存的台账第 {last_seq} 条已被改动")
        yield 1


def _verify_sealed_texts() -> Iterator[int | Finding]:
    """Verify that each erasable personal text matches its entry's MAC, or was erased by a recorded redaction."""
    redacted: set[str] = set()
    for payload in Entry.objects.filter(verb="redacted").values_list("payload", flat=True).iterator():
        redacted.update(json.loads(payload)["sealed"])

    keys = {
        str(text_uuid): bytes(key)
        for text_uuid, key in SealKey.objects.values_list("sealed__uuid", "secret").iterator()
    }
    texts = {str(text_uuid): text for text_uuid, text in Sealed.objects.values_list("uuid", "text").iterator()}
    entries = Entry.objects.filter(payload__contains='"sealed":"').annotate(shown=SHOWN_PAYLOAD)

    for row in entries.values_list("seq", "thread__number", "shown", named=True).iterator():
        payload_values = json.loads(row.shown).values()
        references = [value for value in payload_values if isinstance(value, dict) and "sealed" in value]
        for reference in references:
            text_uuid = reference["sealed"]
            if text_uuid in redacted:
                if text_uuid in keys or texts.get(text_uuid):
                    yield Finding(row.thread__number, f"第 {row.seq} 条的原话已登记删除，但仍存在")
            elif text_uuid not in keys or text_uuid not in texts:
                yield Finding(row.thread__number, f"第 {row.seq} 条的原话缺失，且没有删除记录")
            elif compute_text_mac(keys[text_uuid], texts[text_uuid]) != reference["mac"]:
                yield Finding(row.thread__number, f"第 {row.seq} 条的原话被改动过")
        yield 1


def _verify_append_only_triggers() -> Iterator[int | Finding]:
    for name in appendonly.list_missing_triggers():
        yield Finding(name, f"数据库缺少保护锁 {name}，{REPAIR_ADVICE}")
    yield 1


def _verify_threads_have_entries() -> Iterator[int | Finding]:
    empty_threads = Thread.objects.annotate(entry_count=Count("entries")).filter(entry_count=0)
    empty_threads = empty_threads.exclude(kind__in=_ONCE_OPENED_IN_VAIN, changed_at=F("opened_at"))
    for number in empty_threads.values_list("number", flat=True):
        yield Finding(number, f"{number} 在台账中没有任何记录")
    yield 1


def register_checks() -> None:
    register(Check("台账链", Entry.objects.count, _verify_hash_chain))
    register(Check("每日校验码", Day.objects.count, _verify_daily_checksums))
    register(Check("密封的原话", Entry.objects.filter(payload__contains='"sealed":"').count, _verify_sealed_texts))
    register(Check("台账保护锁", lambda: 1, _verify_append_only_triggers))
    register(Check("台账号", lambda: 1, _verify_threads_have_entries))
