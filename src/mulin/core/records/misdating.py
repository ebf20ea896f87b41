"""Finding what was recorded while the clock was wrong, and when it really happened.

The register's order is certain, whatever its times say. So an entry from the future happened after the entry before it
and before the one after it. It keeps its time and hash, and a further entry gives the right time.
"""

from __future__ import annotations

import json
import math
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import date, datetime, timedelta
from typing import Any

from django.db.models import Model, QuerySet
from django.utils.translation import gettext_noop

from mulin.core.clock import HALF_DAY, LONG_WEEKEND
from mulin.core.dates import to_local_date, to_local_time
from mulin.core.records.models import DayCorrection, Entry, Thread
from mulin.core.records.writing import DAY_CORRECTED, RegisterWriter

LABEL = gettext_noop("系统时间")
_SEQ = "misdated_seq"
_DAY = timedelta(days=1)
_HOUR = timedelta(hours=1)  # whoever corrects the date may correct the minutes too


@dataclass(frozen=True)
class Redating:
    """A time that a wrong clock gave, and the time that it stands for."""

    wrong: datetime
    right: datetime
    since: datetime | None = None  # if the clock was behind: from when the stamps had this error

    @property
    def error(self) -> timedelta:
        """How far the clock was ahead."""
        return self.wrong - self.right

    @property
    def days(self) -> timedelta:
        """How many calendar days the clock was ahead."""
        return to_local_date(self.wrong) - to_local_date(self.right)


def estimate_right_time(wrong: datetime, *, latest: datetime) -> datetime:
    """Return the last moment up to `latest` with the same time of day, since mostly just the date is wrong."""
    days = math.ceil((wrong - latest - _HOUR) / _DAY)
    return min(wrong - days * _DAY, latest)


def compute_redatings(
    times: Sequence[tuple[int, datetime]], *, earliest: datetime, now: datetime, last_stamp: Redating | None
) -> dict[int, Redating]:
    """Return the right time of each entry from the future, by its `seq`.

    `times` are in the register's order, and follow an entry of the time `earliest`. Neighbours are taken to share one
    error as long as that fits, so a clock that was wrong twice gets two.
    """
    redatings = {}
    error = last_stamp.error if last_stamp else timedelta()
    latest = now
    for seq, at in reversed(times):
        if at <= now + HALF_DAY:
            latest = max(earliest, min(latest, at))
            continue

        if not earliest <= at - error <= latest + _HOUR:
            error = at - max(earliest, estimate_right_time(at, latest=latest))
        latest = min(at - error, latest)
        redatings[seq] = Redating(at, latest)
    return redatings


@dataclass(frozen=True)
class ClockCorrection:
    """All that is known of a wrong clock that has been put right."""

    now: datetime
    by_seq: Mapping[int, Redating]
    last_stamp: Redating | None

    @property
    def redatings(self) -> list[Redating]:
        """The wrong times whose right ones are known."""
        return [*self.by_seq.values(), *filter(None, [self.last_stamp])]

    @property
    def horizon(self) -> datetime:
        """The time after which stamps are wrong: the future, unless the clock was behind."""
        return (self.last_stamp and self.last_stamp.since) or self.now + HALF_DAY

    @property
    def was_behind(self) -> bool:
        """Whether the stamps are too early, because the last believed time stood in for the clock."""
        return self.horizon < self.now

    def correct_moment(self, moment: datetime) -> datetime:
        """Return when something happened, by the error of the nearest known time; a past moment stays."""
        if moment <= self.horizon:
            return moment

        nearest = min(self.redatings, key=lambda redating: abs(redating.wrong - moment))
        if self.was_behind:
            is_from_right_clock = moment > nearest.wrong + _HOUR
            return moment if is_from_right_clock else min(moment - nearest.error, self.now)
        if abs(nearest.wrong - moment) > LONG_WEEKEND:
            return estimate_right_time(moment, latest=nearest.right)
        return min(moment - nearest.error, self.now)

    def find_right_day(self, day: date) -> date | None:
        """Return the right day for one that the wrong clock is known to have shown."""
        shown = (redating for redating in self.redatings if to_local_date(redating.wrong) == day)
        return next((to_local_date(redating.right) for redating in shown), None)


def _list_clock_corrections() -> QuerySet[Entry]:
    return Entry.objects.filter(verb=DAY_CORRECTED, payload__contains=f'"{_SEQ}"')


def find_clock_correction(now: datetime, last_stamp: Redating | None) -> ClockCorrection | None:
    """Return what is to be corrected, or None if nothing says that the clock was wrong; this reads every entry."""
    steps = Entry.objects.exclude(verb=DAY_CORRECTED).order_by("seq")
    if last_stamp and last_stamp.since:
        stamps = steps.filter(at__gt=last_stamp.since, at__lte=last_stamp.wrong).values_list("seq", "at")
        return ClockCorrection(now, {seq: Redating(at, at - last_stamp.error) for seq, at in stamps}, last_stamp)

    first_seq = steps.filter(at__gt=now + HALF_DAY).values_list("seq", flat=True).first()

    by_seq: dict[int, Redating] = {}
    if first_seq is not None:
        times = dict(steps.filter(seq__gte=first_seq).values_list("seq", "at"))
        for payload in _list_clock_corrections().order_by("seq").values_list("payload", flat=True):
            facts = json.loads(payload)
            if facts[_SEQ] in times:
                times[facts[_SEQ]] = datetime.fromisoformat(facts["now"])

        previous_at = steps.filter(seq__lt=first_seq).values_list("at", flat=True).last()
        earliest = min(previous_at or now - LONG_WEEKEND, now)
        by_seq = compute_redatings(list(times.items()), earliest=earliest, now=now, last_stamp=last_stamp)

    return ClockCorrection(now, by_seq, last_stamp) if by_seq or last_stamp else None


def write_clock_correction(writer: RegisterWriter, thread: Thread, seq: int, redating: Redating, **facts: Any) -> None:
    """Append the entry that gives a misdated entry's right time; with `facts`, replays read the entry anew."""
    times = {"was": to_local_time(redating.wrong).isoformat(), "now": to_local_time(redating.right).isoformat()}
    writer.add_entry(thread, DAY_CORRECTED, {"label": LABEL, _SEQ: seq, **times, **facts})


def list_redated_threads(since: datetime) -> QuerySet[Thread]:
    """Return the threads whose times were corrected lately."""
    return Thread.objects.filter(pk__in=_list_clock_corrections().filter(at__gte=since).values("thread"))


def list_redated_keys(model: type[Model], since: datetime) -> list[int]:
    """Return the primary keys of a model's rows whose times were corrected lately."""
    prefix = f"{model._meta.label_lower}:"
    corrections = DayCorrection.objects.filter(record__startswith=prefix, label=LABEL, at__gte=since)
    return [int(record.removeprefix(prefix)) for record in corrections.values_list("record", flat=True)]
