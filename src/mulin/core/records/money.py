"""Income and expenses (收支) of any thread, planned or actual; a mistake is undone by a reversing line.

A line is never changed; a reversing line points to the one it undoes in `counters`. The thread's app checks the
permission before it calls these functions, and skips entries of the type `VERB` when it replays the thread.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date, datetime
from typing import Any

from django.db.models import QuerySet
from django.utils.functional import Promise
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.parsing import amounts
from mulin.core.records import attachments, checks, entry_text, idempotency
from mulin.core.records.locking import lock_row_or_404
from mulin.core.records.models import SHOWN_PAYLOAD, Attachment, Entry, Money, Thread
from mulin.core.records.writing import EntryData, RegisterWriter, write_to_register
from mulin.core.refusals import require

VERB = "money"
LONGEST = 120  # of `what`


@dataclass(frozen=True)
class MoneyCategory:
    """One of an app's categories of money: its title, and whether it is income."""

    title: str | Promise
    incoming: bool


@dataclass(frozen=True)
class MoneyLineInput:
    """A line of income or expense to record; `what` and the receipt are shown to whoever sees the thread."""

    kind: str
    fen: int
    day: date
    incoming: bool
    what: str = ""
    planned: bool = False
    about: str = ""
    receipt: bytes | None = None


@dataclass(frozen=True)
class MoneyTotals:
    """Total income and expenses, in fen."""

    came: int
    went: int

    @property
    def left(self) -> int:
        """Return the balance: income minus expenses."""
        return self.came - self.went


def _build_money_payload(row: Money) -> dict[str, Any]:
    """Return the entry payload for a money line; typed text is included only as a hash."""
    return {
        "id": str(row.uuid),
        "in": row.incoming,
        "planned": row.planned,
        "kind": row.kind,
        "fen": row.fen,
        "day": row.day.isoformat(),
        "words": row.digest,
        "receipt": row.receipt.sha256 if row.receipt else "",
        "counters": str(row.counters.uuid) if row.counters else "",
    }


def _insert_money_lines(writer: RegisterWriter, rows: Sequence[Money]) -> None:
    by_thread: dict[int, list[Money]] = {}
    for row in rows:
        require(len(row.what) <= LONGEST, _("说明最多 %(n)s 个字。") % {"n": LONGEST})
        by_thread.setdefault(row.thread_id, []).append(row)

    Money.objects.bulk_create(rows)
    for thread_rows in by_thread.values():
        writer.add_entry(thread_rows[0].thread, VERB, {"lines": [_build_money_payload(row) for row in thread_rows]})


def record_money_for_threads(
    sums: Iterable[tuple[Thread, MoneyLineInput]], *, by: Viewer, now: datetime, key: str = ""
) -> list[Money]:
    """Record money lines of several threads, with one entry per thread; a repeated form token records none."""
    lines = list(sums)
    today = to_local_date(now)
    for _thread, line in lines:
        require(0 < line.fen <= amounts.LARGEST, _("金额须大于零，且不超过十亿元。"))
        require(line.planned or line.day <= today, _("日期不能晚于今天，请在实际收付后登记。"))

    with write_to_register(by=by, now=now) as writer:
        if idempotency.claim_form_token(key, now=now) is not None:  # the form was submitted before
            return []

        rows = []
        for thread, line in lines:
            receipt: Attachment | None = None
            if line.receipt is not None:
                receipt = attachments.create_attachment(
                    thread, line.receipt, role="receipt", audience=Attachment.PUBLIC, now=now
                )
            rows.append(
                Money(
                    thread=thread,
                    incoming=line.incoming,
                    planned=line.planned,
                    kind=line.kind,
                    fen=line.fen,
                    day=line.day,
                    what=line.what.strip(),
                    about=line.about,
                    receipt=receipt,
                    at=now,
                )
            )
        _insert_money_lines(writer, rows)
    return rows


def record_money_lines(
    thread: Thread, sums: Iterable[MoneyLineInput], *, by: Viewer, now: datetime, key: str = ""
) -> list[Money]:
    """Record lines of income or expense on one thread, with one register entry."""
    return record_money_for_threads(((thread, line) for line in sums), by=by, now=now, key=key)


def reverse_money_line(
    thread: Thread, uuid: str, *, why: str, by: Viewer, now: datetime, key: str = ""
) -> Money | None:
    """Cancel a money line by a reversing line of the same date, so that the sum of any period is right."""
    with write_to_register(by=by, now=now) as writer:
        if idempotency.claim_form_token(key, now=now) is not None:
            return None

        original = lock_row_or_404(Money, uuid=uuid, thread=thread)
        require(why.strip(), _("请填写冲销原因。"))
        require(original.counters_id is None, _("冲销记录不能再次冲销。如需恢复原记录，请重新登记。"))
        require(not Money.objects.filter(counters=original).exists(), _("该笔记录已冲销。"))

        copied_fields = {name: getattr(original, name) for name in ("incoming", "planned", "kind", "day", "about")}
        reversal = Money(thread=thread, fen=-original.fen, what=why.strip(), counters=original, at=now, **copied_fields)
        _insert_money_lines(writer, [reversal])
    return reversal


def list_money_lines(*threads: Thread) -> QuerySet[Money]:
    """Return the money lines of threads by date, with receipts; the caller has checked that they are visible."""
    return Money.objects.filter(thread__in=threads).select_related("receipt").order_by("day", "pk")


def list_unreversed_money_lines(rows: Iterable[Money]) -> list[Money]:
    """Return the money lines that are neither reversals nor reversed by one of the given rows."""
    lines = list(rows)
    reversed_ids = {line.counters_id for line in lines}
    return [line for line in lines if line.counters_id is None and line.pk not in reversed_ids]


def compute_money_totals(rows: Iterable[Money], *, planned: bool = False) -> MoneyTotals:
    """Return total income and expenses of the actual lines, or of the planned ones."""
    counted = [row for row in rows if row.planned == planned]
    income = sum(row.fen for row in counted if row.incoming)
    expenses = sum(row.fen for row in counted if not row.incoming)
    return MoneyTotals(came=income, went=expenses)


def build_money_table(
    rows: Iterable[Money], kinds: Mapping[str, MoneyCategory], *, planned: bool = False
) -> dict[str, Any]:
    """Return the `table` context of `records/money.html`: the actual or planned lines and their totals."""
    shown = [row for row in rows if row.planned == planned]
    reversed_ids = {row.counters_id for row in shown}
    return {
        "rows": [(row, kinds[row.kind].title, row.pk in reversed_ids) for row in shown],
        "totals": compute_money_totals(shown, planned=planned),
    }


def describe_money_entry(line: EntryData) -> tuple[str, str]:
    """Return the public register's sentence for an entry that records money."""
    money_lines = line.payload["lines"]
    is_reversal = money_lines[0]["counters"]  # a reversal is alone in its entry
    if is_reversal:
        return _("冲销 1 笔有误的收支"), ""
    if all(money_line["planned"] for money_line in money_lines):
        return ngettext("新增 %(n)s 笔预算", "新增 %(n)s 笔预算", len(money_lines)) % {"n": len(money_lines)}, ""
    return ngettext("登记 %(n)s 笔收支", "登记 %(n)s 笔收支", len(money_lines)) % {"n": len(money_lines)}, ""


def _verify_money_lines() -> Iterator[int | checks.Finding]:
    """Verify that money lines match their entries and none is missing; a redacted receipt may be absent."""
    unmatched = {}  # the thread number and the facts of each line in the register, by its id
    entries = Entry.objects.filter(verb=VERB).values_list("thread__number", SHOWN_PAYLOAD)
    for number, payload in entries.iterator():
        for line in json.loads(payload)["lines"]:
            unmatched[line["id"]] = (number, line)

    redactions = Entry.objects.filter(verb="redacted").values_list("payload", flat=True)
    removed_files = {file for payload in redactions.iterator() for file in json.loads(payload).get("files", ())}

    for row in Money.objects.select_related("thread", "receipt", "counters").iterator(chunk_size=2000):
        number, facts = unmatched.pop(str(row.uuid), ("", {}))  # a row without an entry fails the comparison below
        if row.receipt is None and facts.get("receipt") in removed_files:
            facts["receipt"] = ""
        if (number, facts) != (row.thread.number, _build_money_payload(row)):
            yield checks.Finding(row.thread.number, f"{row.day} 的一笔收支与台账不一致")
        yield 1  # one more row examined

    for number, facts in unmatched.values():
        yield checks.Finding(number, f"台账中有 {facts['day']} 的一笔收支，但收支记录缺失")


def register_money_checks_and_text() -> None:
    checks.register(checks.Check("收支", Money.objects.count, _verify_money_lines))
    entry_text.register_entry_type(VERB, describe_money_entry)
