"""Tampering with a scratch copy of the register, to show that the printed daily code detects it.

The register is copied into a database in memory. There one word is changed, first clumsily (the hashes are left as they
are), then cleverly (every hash behind it is computed anew). The same computation as `mulin verify` then goes through
the copies and through the original, and all three are held against the code that was printed on paper.
"""

from __future__ import annotations

import json
import sqlite3
from collections.abc import Iterator
from contextlib import closing
from dataclasses import dataclass
from datetime import datetime

from mulin import canon
from mulin.core.records.days import build_daily_checksum_input
from mulin.core.records.models import Day, Entry
from mulin.core.records.writing import REGISTER, build_entry_hash_input, format_chain_timestamp

COLUMNS = "seq, number, verb, actor, behalf, at, payload, previous, hash"
EntryRow = tuple[int, str, str, str, str, str, str, str, str]


@dataclass(frozen=True)
class ChainCheck:
    """The verification result of one register: where its chain breaks, and the computed and printed codes."""

    broken_at: int | None
    code: str
    printed: str

    @property
    def is_intact(self) -> bool:
        """Return whether the chain is unbroken and its code equals the printed one."""
        return self.broken_at is None and self.code == self.printed


@dataclass(frozen=True)
class TamperingResult:
    """One word changed in a copy of the register, with the verification of the original and both forgeries."""

    number: str
    seq: int
    before: str
    after: str
    entries: int
    day: Day
    original: ChainCheck
    plain_forgery: ChainCheck  # the word is changed and the hashes are left
    rehashed_forgery: ChainCheck  # the later hashes are recomputed too


def _copy_register_to_memory(last_seq: int) -> sqlite3.Connection:
    scratch = sqlite3.connect(":memory:")
    scratch.execute(
        "CREATE TABLE entry (seq INTEGER PRIMARY KEY, number, verb, actor, behalf, at, payload, previous, hash)"
    )

    rows = (
        Entry.objects.filter(seq__lte=last_seq)
        .order_by("seq")
        .values_list("seq", "thread__number", "verb", "actor", "on_behalf_of", "at", "payload", "previous", "hash")
    )
    copied_rows = (
        (seq, number, verb, actor, behalf, format_chain_timestamp(at), payload, previous, entry_hash)
        for seq, number, verb, actor, behalf, at, payload, previous, entry_hash in rows.iterator(chunk_size=2000)
    )
    scratch.executemany("INSERT INTO entry VALUES (?,?,?,?,?,?,?,?,?)", copied_rows)
    return scratch


def _read_entry_rows(scratch: sqlite3.Connection, since: int = 0) -> Iterator[EntryRow]:
    yield from scratch.execute(f"SELECT {COLUMNS} FROM entry WHERE seq >= ? ORDER BY seq", (since,))  # noqa: S608


def _compute_entry_hash(row: EntryRow, previous: str) -> str:
    seq, number, verb, actor, behalf, at, payload, _previous, _stored = row
    text = build_entry_hash_input(
        seq=seq,
        number=number,
        verb=verb,
        actor=actor,
        on_behalf_of=behalf,
        at=datetime.fromisoformat(at),
        payload=payload,
    )
    return canon.compute_chain_hash(previous, text)


def _verify_register_copy(scratch: sqlite3.Connection, day: Day, previous_code: str) -> ChainCheck:
    """Check the copy's hash chain, then compute the day's check code from its head."""
    heads = json.loads(day.heads)
    broken_at = None
    head = canon.GENESIS
    for row in _read_entry_rows(scratch):
        seq, *_content, previous, stored_hash = row
        is_first_break = broken_at is None and (previous != head or _compute_entry_hash(row, previous) != stored_hash)
        if is_first_break:
            broken_at = seq
        head = stored_hash

    heads[REGISTER] = {"seq": heads[REGISTER]["seq"], "head": head}
    checksum_input = build_daily_checksum_input(day.date, canon.to_canonical_json(heads), previous_code)
    return ChainCheck(broken_at, canon.compute_check_code(checksum_input), day.code)


def _replace_word_in_copied_entry(scratch: sqlite3.Connection, seq: int, word: str, replacement: str) -> None:
    payload = scratch.execute("SELECT payload FROM entry WHERE seq = ?", (seq,)).fetchone()[0]
    scratch.execute("UPDATE entry SET payload = ? WHERE seq = ?", (payload.replace(word, replacement, 1), seq))


def _recompute_hashes_from_entry(scratch: sqlite3.Connection, since: int) -> None:
    """Recompute every hash from an entry on, as a clever forger would, so that the chain looks unbroken."""
    rows = list(_read_entry_rows(scratch, since))
    *_content, head, _stored_hash = rows[0]  # the hash before the first forged entry stays valid
    for row in rows:
        seq, *_rest = row
        previous = head
        head = _compute_entry_hash(row, head)
        scratch.execute("UPDATE entry SET previous = ?, hash = ? WHERE seq = ?", (previous, head, seq))


def simulate_tampering(number: str, *, verb: str, field: str, word: str, other: str) -> TamperingResult | None:
    """Change a word in a scratch copy of a thread's entry and verify the result; None if no entry matches.

    Only the days up to the one sealed last are copied. The original is read and never written.
    """
    day = Day.objects.order_by("-date").first()
    if day is None:
        return None

    last_seq = json.loads(day.heads)[REGISTER]["seq"]
    entry = (
        Entry.objects.filter(thread__number=number, verb=verb, seq__lte=last_seq, payload__contains=word)
        .order_by("seq")
        .first()
    )
    if entry is None:
        return None

    text = str(json.loads(entry.payload)[field])
    previous_code = Day.objects.filter(date__lt=day.date).order_by("-date").values_list("code", flat=True).first() or ""
    with closing(_copy_register_to_memory(last_seq)) as scratch:
        original_check = _verify_register_copy(scratch, day, previous_code)
        _replace_word_in_copied_entry(scratch, entry.seq, word, other)
        clumsy_check = _verify_register_copy(scratch, day, previous_code)
        _recompute_hashes_from_entry(scratch, entry.seq)
        clever_check = _verify_register_copy(scratch, day, previous_code)

    return TamperingResult(
        number=number,
        seq=entry.seq,
        before=text,
        after=text.replace(word, other, 1),
        entries=last_seq,
        day=day,
        original=original_check,
        plain_forgery=clumsy_check,
        rehashed_forgery=clever_check,
    )
