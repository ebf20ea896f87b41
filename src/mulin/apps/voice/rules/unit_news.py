"""The facts of a matter that a unit must know, and what is news between two states of them."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace
from datetime import datetime
from enum import StrEnum
from typing import Any


class Standing(StrEnum):
    """Whether a unit has work in a matter, and else why not."""

    WORKING = "working"
    FINISHED = "finished"
    UNSOLVED = "unsolved"  # reopened, and not given to this unit again so far
    REASSIGNED = "reassigned"
    DECLINED = "declined"
    MERGED = "merged"
    WITHDRAWN = "withdrawn"
    CANCELLED = "cancelled"  # its assistance was ended, a handover to it lapsed, or its duty was revoked


class News(StrEnum):
    """A kind of thing to tell a unit, the most pressing first."""

    END = "end"
    DANGER = "danger"
    AGAIN = "again"  # after 没解决
    NEW_PART = "new_part"
    RESUMED = "resumed"  # its end or its result was taken back
    PLACE = "place"
    MERGED = "merged"  # another matter has joined this one
    WORDS = "words"
    REMINDER = "reminder"
    TIME_GRANTED = "time_granted"
    TIME_REFUSED = "time_refused"
    HANDOVER_REFUSED = "handover_refused"
    DATE = "date"
    TEXT = "text"
    CALM = "calm"
    CORRECTED = "corrected"  # a worker has corrected the unit's own report
    JOB = "job"  # the first message, which is news only to a unit that has heard nothing


@dataclass(frozen=True)
class UnitFacts:
    """What one unit would read of a matter at some moment, in a form that can be stored and holds no words.

    Texts appear as digests. That of a private text is keyed with its report's key, which erasure destroys.
    """

    standing: str = Standing.WORKING
    round: int = 1
    part: str = ""  # a digest of the unit's role and of what was asked of it
    place: str = ""
    text: str = ""  # a digest of the title and description
    spots: tuple[str, ...] = ()  # each report's location, as its number, a colon and a digest
    words: tuple[str, ...] = ()  # a name for each text and photo that the unit may read
    merged: tuple[str, ...] = ()  # the numbers of the matters that were merged into this one
    dangers: tuple[str, ...] = ()  # the numbers of the urgent reports, and the class if that is a danger's
    due: str = ""
    visit: str = ""  # the code of the unit's appointment
    requested_day: str = ""
    extensions: int = 0  # the requests that were granted; under a hotline's deadline, `due` does not show them
    handover: str = ""  # the unit that this one has asked to take over
    reminders: int = 0
    corrections: int = 0
    holder: str = ""  # the responsible unit; after the end, the one at that time
    is_held_back: bool = False

    @property
    def is_working(self) -> bool:
        """Whether the unit has work to do."""
        return self.standing == Standing.WORKING

    @property
    def due_at(self) -> datetime | None:
        """The unit's deadline."""
        return datetime.fromisoformat(self.due) if self.due else None

    @property
    def running_due(self) -> datetime | None:
        """The unit's deadline, while it is expected to keep it."""
        return self.due_at if self.is_working and not self.is_held_back else None

    def serialize(self) -> dict[str, Any]:
        """Return the facts as JSON values."""
        return {name: list(value) if isinstance(value, tuple) else value for name, value in vars(self).items()}


def parse_unit_facts(stored: Mapping[str, Any] | None) -> UnitFacts | None:
    """Return stored facts, or None for none."""
    if stored is None:
        return None

    values: dict[str, Any] = {
        name: tuple(value) if isinstance(value, list) else value for name, value in stored.items()
    }
    return UnitFacts(**values)


def parse_news(stored: str) -> set[News]:
    return {News(name) for name in stored.split()}


def sort_news(news: Iterable[News]) -> list[News]:
    """Return kinds of news with the most pressing first."""
    return sorted(news, key=list(News).index)


def serialize_news(news: Iterable[News]) -> str:
    return " ".join(sort_news(news))


def list_moved_spots(known: UnitFacts, present: UnitFacts) -> list[str]:
    """Return the numbers of the reports whose location has changed; that of a report which has joined has not."""
    known_numbers = {spot.partition(":")[0] for spot in known.spots}
    new_spots = (spot.partition(":") for spot in present.spots if spot not in known.spots)
    return [number for number, _colon, digest in new_spots if digest and number in known_numbers]


def _list_news_of_start(known: UnitFacts, present: UnitFacts) -> set[News]:
    if present.round > known.round:
        return {News.AGAIN}
    if present.part != known.part:
        return {News.NEW_PART}
    return set() if known.is_working else {News.RESUMED}


def _list_news_of_date(known: UnitFacts, present: UnitFacts) -> set[News]:
    has_moved = present.due != known.due
    if known.requested_day and not present.requested_day:
        return {News.TIME_GRANTED if present.extensions > known.extensions else News.TIME_REFUSED}
    return {News.DATE} if has_moved else set()


def _list_news_of_work(known: UnitFacts, present: UnitFacts) -> set[News]:
    conditions = {
        News.DANGER: set(present.dangers) - set(known.dangers),
        News.CALM: known.dangers and not present.dangers,
        News.PLACE: present.place != known.place or list_moved_spots(known, present),
        News.MERGED: set(present.merged) - set(known.merged),
        News.WORDS: set(present.words) - set(known.words),
        News.REMINDER: present.reminders > known.reminders,
        News.TEXT: present.text != known.text,
    }
    news = {kind for kind, holds in conditions.items() if holds}

    if news_of_start := _list_news_of_start(known, present):  # it comes with its deadline
        return news | news_of_start
    if known.handover and not present.handover:
        news.add(News.HANDOVER_REFUSED)
    return news | _list_news_of_date(known, present)


def list_news(known: UnitFacts, present: UnitFacts) -> set[News]:
    """Return what a unit that knows some facts must be told of the present ones."""
    news = {News.CORRECTED} if present.corrections > known.corrections else set()
    if present.is_working:
        return news | _list_news_of_work(known, present)

    is_newly_unsolved = present.standing == Standing.UNSOLVED and known.standing == Standing.FINISHED
    if known.is_working or is_newly_unsolved:
        news.add(News.END)
    return news


def drop_outdated_news(news: set[News], present: UnitFacts) -> set[News]:
    """Return those kinds of earlier news that are still true."""
    if not present.is_working:
        return news & {News.END, News.CORRECTED}

    outdated = {News.END, News.CALM if present.dangers else News.DANGER}
    if present.requested_day:
        outdated |= {News.TIME_GRANTED, News.TIME_REFUSED}
    if present.handover:
        outdated.add(News.HANDOVER_REFUSED)
    return news - outdated


def adopt_changes(known: UnitFacts, *, before: UnitFacts, after: UnitFacts) -> UnitFacts:
    """Return what a unit knows after a step of which it needs no telling; other news stays news."""
    changes = {name: value for name, value in vars(after).items() if value != getattr(before, name)}
    return replace(known, **changes)
