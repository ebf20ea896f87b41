"""收支: sums of any thread, planned or real. A line is never changed; a mistake is put right by a counter-line.

The thread's app asks the gate before it calls these, and its fold passes over entries with the verb `VERB`.
"""

from __future__ import annotations

import hashlib
import json
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date, datetime
from typing import Any

from django.db.models import QuerySet
from django.utils.functional import Promise
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from mulin import canon
from mulin.core import costs
from mulin.core.gate import Viewer
from mulin.core.records import attachments, checks, entry_text, idempotency
from mulin.core.records.days import local_day
from mulin.core.records.locking import locked_or_404
from mulin.core.records.models import Attachment, Entry, Money, Thread
from mulin.core.records.writing import Line, Writer, writing
from mulin.core.refusals import need

VERB = "money"
LONGEST = 120  # of `what`


@dataclass(frozen=True)
class Kind:
    """What an app calls one sort of its money, and which way it goes."""

    title: str | Promise
    incoming: bool


@dataclass(frozen=True)
class Sum:
    """A line to be written. `what` and the receipt (a photo or PDF) are shown to whoever sees the thread."""

    kind: str
    fen: int
    day: date
    incoming: bool
    what: str = ""
    planned: bool = False
    about: str = ""
    receipt: bytes | None = None


@dataclass(frozen=True)
class Totals:
    """Fen that came and went."""

    came: int
    went: int

    @property
    def left(self) -> int:
        """What came less what went."""
        return self.came - self.went


def _facts(row: Money) -> dict[str, Any]:
    """What the entry says of a line. Typed words stand in it as a hash only."""
    return {
        "id": str(row.uuid),
        "in": row.incoming,
        "planned": row.planned,
        "kind": row.kind,
        "fen": row.fen,
        "day": row.day.isoformat(),
        "words": hashlib.sha256(canon.dumps([str(row.uuid), row.what, row.about]).encode()).hexdigest(),
        "receipt": row.receipt.sha256 if row.receipt else "",
        "counters": str(row.counters.uuid) if row.counters else "",
    }


def _write(writer: Writer, rows: Sequence[Money]) -> None:
    by_thread: dict[int, list[Money]] = {}
    for row in rows:
        need(len(row.what) <= LONGEST, _("说明最多 %(n)s 个字。") % {"n": LONGEST})
        by_thread.setdefault(row.thread_id, []).append(row)
    Money.objects.bulk_create(rows)
    for some in by_thread.values():
        writer.entry(some[0].thread, VERB, {"lines": [_facts(row) for row in some]})


def record_all(sums: Iterable[tuple[Thread, Sum]], *, by: Viewer, now: datetime, key: str = "") -> list[Money]:
    """Write lines of any threads at once, with one entry for each thread; a second press of the button gives none."""
    listed, today = list(sums), local_day(now)
    for _thread, one in listed:
        need(0 < one.fen <= costs.LARGEST, _("金额要大于零，最多十亿元。"))
        need(one.planned or one.day <= today, _("这一天还没到。钱真的收了、付了以后再记。"))
    with writing(by=by, now=now) as writer:
        if idempotency.claim(key, now=now) is not None:
            return []
        rows = [
            Money(
                thread=thread,
                incoming=one.incoming,
                planned=one.planned,
                kind=one.kind,
                fen=one.fen,
                day=one.day,
                what=one.what.strip(),
                about=one.about,
                receipt=None
                if one.receipt is None
                else attachments.keep(thread, one.receipt, role="receipt", audience=Attachment.PUBLIC, now=now),
                at=now,
            )
            for thread, one in listed
        ]
        _write(writer, rows)
    return rows


def record(thread: Thread, sums: Iterable[Sum], *, by: Viewer, now: datetime, key: str = "") -> list[Money]:
    """Write lines of one thread, as `record_all` does."""
    return record_all(((thread, one) for one in sums), by=by, now=now, key=key)


def counter(thread: Thread, uuid: str, *, why: str, by: Viewer, now: datetime, key: str = "") -> Money | None:
    """Cancel a line of the thread. The counter-line bears the same day, so that the sum of any period comes right."""
    with writing(by=by, now=now) as writer:
        if idempotency.claim(key, now=now) is not None:
            return None
        wrong = locked_or_404(Money, uuid=uuid, thread=thread)
        need(why.strip(), _("请写明错在哪里。"))
        need(wrong.counters_id is None, _("这一笔本身就是冲销。要恢复原来那一笔，请重新记一次。"))
        need(not Money.objects.filter(counters=wrong).exists(), _("这一笔已经冲销过了。"))
        same = {name: getattr(wrong, name) for name in ("incoming", "planned", "kind", "day", "about")}
        row = Money(thread=thread, fen=-wrong.fen, what=why.strip(), counters=wrong, at=now, **same)
        _write(writer, [row])
    return row


def lines(*threads: Thread) -> QuerySet[Money]:
    """The lines of threads the viewer may see, by day and with their receipts, in one query."""
    return Money.objects.filter(thread__in=threads).select_related("receipt").order_by("day", "pk")


def standing(rows: Iterable[Money]) -> list[Money]:
    """Those that hold: neither a counter-line nor cancelled by one among the rows."""
    listed = list(rows)
    cancelled = {row.counters_id for row in listed}
    return [row for row in listed if row.counters_id is None and row.pk not in cancelled]


def totals(rows: Iterable[Money], *, planned: bool = False) -> Totals:
    """The sums of the real lines, or of the planned ones."""
    counted = [row for row in rows if row.planned == planned]
    return Totals(sum(row.fen for row in counted if row.incoming), sum(row.fen for row in counted if not row.incoming))


def table(rows: Iterable[Money], kinds: Mapping[str, Kind], *, planned: bool = False) -> dict[str, Any]:
    """What `records/money.html` takes as `table`: the real lines or the planned ones, and their sums."""
    shown = [row for row in rows if row.planned == planned]
    cancelled = {row.counters_id for row in shown}
    return {
        "rows": [(row, kinds[row.kind].title, row.pk in cancelled) for row in shown],
        "totals": totals(shown, planned=planned),
    }


def tell(line: Line) -> tuple[str, str]:
    """The entry as a sentence of the public register."""
    said = line.payload["lines"]
    if said[0]["counters"]:
        return _("冲销了一笔记错的收支"), ""
    if all(one["planned"] for one in said):
        return ngettext("列了 %(n)s 笔预算", "列了 %(n)s 笔预算", len(said)) % {"n": len(said)}, ""
    return ngettext("记了 %(n)s 笔收支", "记了 %(n)s 笔收支", len(said)) % {"n": len(said)}, ""


def _check() -> Iterator[int | checks.Finding]:
    """Every line is as its entry says and none is missing; a receipt may be gone where an entry says so."""
    said = {
        one["id"]: (number, one)
        for number, payload in Entry.objects.filter(verb=VERB).values_list("thread__number", "payload").iterator()
        for one in json.loads(payload)["lines"]
    }
    redactions = Entry.objects.filter(verb="redacted").values_list("payload", flat=True)
    removed = {file for payload in redactions.iterator() for file in json.loads(payload).get("files", ())}
    for row in Money.objects.select_related("thread", "receipt", "counters").iterator(chunk_size=2000):
        number, facts = said.pop(str(row.uuid), ("", {}))
        if row.receipt is None and facts.get("receipt") in removed:
            facts["receipt"] = ""
        if (number, facts) != (row.thread.number, _facts(row)):
            yield checks.Finding(row.thread.number, f"{row.day} 的一笔收支和台账对不上")
        yield 1
    for number, facts in said.values():
        yield checks.Finding(number, f"台账记着 {facts['day']} 的一笔收支，如今不见了")


def register() -> None:
    """Join `mulin verify` and the public register."""
    checks.register(checks.Check("收支", Money.objects.count, _check))
    entry_text.register_verb(VERB, tell)
