"""Queries on the register itself: its entries, its sealed days, and checks of a printed checksum."""

from __future__ import annotations

import json
from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass
from functools import cached_property
from typing import Any

from django.core.paginator import Page, Paginator
from django.db.models import Model, QuerySet, Subquery

from mulin.canon import compute_check_code
from mulin.core.records.days import build_daily_checksum_input
from mulin.core.records.models import Chain, Day, Entry
from mulin.core.records.writing import REGISTER

_pinned_hash: ContextVar[str] = ContextVar("register head", default="")


def list_register_entries() -> QuerySet[Entry]:
    """Return every register entry, newest first; wording an entry is left to its app."""
    return Entry.objects.select_related("thread").order_by("-seq")


class RegisterPaginator(Paginator):  # type: ignore[type-arg]  # generic only in the stubs
    """A paginator of register entries that uses their gapless numbers instead of COUNT and OFFSET."""

    def __init__(self, per_page: int) -> None:
        super().__init__(list_register_entries(), per_page)

    @cached_property
    def count(self) -> int:
        """Return the number of entries, which is the sequence number of the last one."""
        return Entry.objects.order_by("-seq").values_list("seq", flat=True).first() or 0

    def page(self, number: int | str) -> Page:  # type: ignore[type-arg]
        """Return one page of register entries, newest first."""
        number = self.validate_number(number)
        newest_seq = self.count - (number - 1) * self.per_page
        entries = list_register_entries().filter(seq__lte=newest_seq, seq__gt=newest_seq - self.per_page)
        return Page(entries, number, self)


def get_latest_register_hash() -> str:
    """Return the register's latest hash, or "" before its first entry."""
    if pinned_hash := _pinned_hash.get():
        return pinned_hash
    return Chain.objects.filter(name=REGISTER).values_list("head", flat=True).first() or ""


def annotate_latest_register_hash[AnyRow: Model](rows: QuerySet[AnyRow]) -> QuerySet[AnyRow]:
    """Annotate rows with the register's latest hash as `head`, saving a query before `pin_latest_register_hash`."""
    annotated: QuerySet[Any] = rows.annotate(head=Subquery(Chain.objects.filter(name=REGISTER).values("head")))
    return annotated


@contextmanager
def pin_latest_register_hash(state: str) -> Iterator[None]:
    """Make `get_latest_register_hash` return the given hash inside the block, without querying again."""
    token = _pinned_hash.set(state)
    try:
        yield
    finally:
        _pinned_hash.reset(token)


def find_latest_day_with_checksum() -> Day | None:
    """Return the most recent day that has a checksum, or None."""
    return Day.objects.order_by("-date").first()


@dataclass(frozen=True)
class DayVerification:
    """The result of comparing a closed day's published checksum with the current register."""

    day: Day
    seq: int
    head: str
    code_fits: bool
    head_fits: bool

    @property
    def whole(self) -> bool:
        """Return whether the day's checksum and chain head both still match the register."""
        return self.code_fits and self.head_fits


def verify_day_checksum_in_register(day: Day) -> DayVerification:
    """Recompute a closed day's checksum and compare the last hash it covered with the register.

    The head matches if that entry still has the sealed hash; `mulin verify` checks that the earlier
    entries lead to it.
    """
    previous_code = Day.objects.filter(date__lt=day.date).order_by("-date").values_list("code", flat=True).first() or ""
    sealed_head = json.loads(day.heads).get(REGISTER, {"seq": 0, "head": ""})
    sealed_seq = sealed_head["seq"]
    sealed_hash = sealed_head["head"]

    current_hash = Entry.objects.filter(seq=sealed_seq).values_list("hash", flat=True).first()
    recomputed_code = compute_check_code(build_daily_checksum_input(day.date, day.heads, previous_code))
    register_was_empty = sealed_seq == 0
    return DayVerification(
        day=day,
        seq=sealed_seq,
        head=sealed_hash,
        code_fits=recomputed_code == day.code,
        head_fits=register_was_empty or current_hash == sealed_hash,
    )
