"""One history under way: the database, the clock, and the test's own record of what reached whom."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from copy import copy
from dataclasses import dataclass, field, fields, replace
from datetime import datetime, time, timedelta
from typing import Any, ClassVar

from django.db import transaction

from mulin.apps.voice.models import Matter
from mulin.core.dates import ZONE, to_local_date, to_local_time
from mulin.core.jobs.running import run_next_job
from mulin.core.notifications import delivery, receipts
from mulin.core.notifications.failures import Failure
from mulin.core.notifications.message import Receipt
from mulin.operations.tick import run_minute_tick
from tests.apps.voice.histories import reading
from tests.apps.voice.histories.cast import HER_MOBILE, MOBILES, Cast
from tests.apps.voice.histories.facts import Job, MatterFacts, Progress, Report, load_matter_facts
from tests.world import NOON

HER = "the speaker"
NIGHT = time(22)


@dataclass(frozen=True)
class Text:
    """A text message that the gateway was given; `reader` is empty unless its number is hers or a unit's."""

    key: str
    to: str
    reader: str
    words: str
    has_arrived: bool


@dataclass
class Record:
    """What the test did and saw. Its values are immutable, or flat collections of such, so a copy is cheap."""

    now: datetime = NOON
    her_report: str = ""
    reports: dict[str, Report] = field(default_factory=dict)
    mobiles: dict[str, str] = field(default_factory=lambda: {**MOBILES, HER: HER_MOBILE})
    are_texts_lost: bool = False
    texts: list[Text] = field(default_factory=list)
    earlier_text_count: int = 0  # those that were sent before the matters came to stand as they do
    # The next three are by the unit's name and the matter's number.
    known_jobs: dict[tuple[str, str], Job] = field(default_factory=dict)
    unheard_news: dict[tuple[str, str], frozenset[str]] = field(default_factory=dict)
    links: dict[tuple[str, str], str] = field(default_factory=dict)
    her_beliefs: tuple[Progress, ...] = (Progress(),)
    is_called_solved: bool = False
    last_event: str = ""
    last_unit: str = ""  # the last that acted

    def copy(self) -> Record:
        return Record(**{column.name: copy(getattr(self, column.name)) for column in fields(self)})


class Carrier:
    """A gateway that takes every text and gives a true receipt. As a provider does, it drops a key that it has seen."""

    scene: ClassVar[Scene]

    def __init__(self, _way: str) -> None:
        pass

    def send(self, *, to: str, text: str, key: str) -> None:
        record = self.scene.record
        if any(earlier.key == key for earlier in record.texts):
            return
        reader = next((name for name, mobile in record.mobiles.items() if mobile == to), "")
        record.texts.append(Text(key, to, reader, text, has_arrived=not record.are_texts_lost))

    def fetch_receipt(self, *, to: str, key: str, sent_at: datetime) -> Receipt:
        has_arrived = any(text.key == key and text.has_arrived for text in self.scene.record.texts)
        return Receipt(is_delivered=True) if has_arrived else Receipt(failure=Failure.NOT_DELIVERED)


class Scene:
    def __init__(self, cast: Cast, time_machine: Any) -> None:
        self.cast = cast
        self.record = Record()
        self.matters: list[MatterFacts] = []
        self._time_machine = time_machine

    @property
    def now(self) -> datetime:
        return self.record.now

    @property
    def is_night(self) -> bool:
        return to_local_time(self.now).time() >= NIGHT

    @property
    def matter(self) -> MatterFacts:
        """The matter that her report is in."""
        return next(matter for matter in self.matters if self.record.her_report in matter.reports)

    @property
    def her_report(self) -> Report:
        return self.record.reports[self.record.her_report]

    def as_staff(self, username: str) -> dict[str, Any]:
        """Return the keywords of an action by a member of staff."""
        return {"by": self.cast.staff[username], "now": self.now}

    @contextmanager
    def branch(self) -> Iterator[None]:
        """Take back everything that happens in the block."""
        record = self.record
        matters = self.matters
        self.record = record.copy()
        try:
            with transaction.atomic():
                yield
                transaction.set_rollback(True)
        finally:
            self.record = record
            self.matters = matters
            self.move_clock(record.now)

    def move_clock(self, moment: datetime) -> None:
        self.record.now = moment
        self._time_machine.move_to(moment, tick=False)

    def reload_facts(self) -> None:
        self.matters = load_matter_facts(self.record.reports, self.now)

    def let_unit_know_all(self, unit: str, number: str) -> None:
        """Note that a unit has its page before it, or a worker on the telephone."""
        matter = next(matter for matter in self.matters if matter.number == number)
        known = self.record.known_jobs.get((unit, number), Job())
        has_work = matter.is_wanted_of(unit)
        self.record.known_jobs[unit, number] = matter.build_job(unit) if has_work else replace(known, is_wanted=False)
        self.record.unheard_news.pop((unit, number), None)

    def let_her_know_all(self) -> None:
        """Note that she has her page before her, after an action of her own."""
        self.reload_facts()
        self.record.her_beliefs += (self.matter.build_progress(),)

    def add_news(self, unit: str, news: str) -> None:
        """Note something about her matter that a unit has yet to hear; a later answer replaces an earlier one."""
        unheard = self.record.unheard_news.get((unit, self.matter.number), frozenset())
        if news in {reading.GRANTED, reading.REFUSED}:
            unheard -= {reading.GRANTED, reading.REFUSED}
        self.record.unheard_news[unit, self.matter.number] = unheard | {news}

    def change_her_report(self, **changes: Any) -> None:
        self.record.reports[self.record.her_report] = replace(self.her_report, **changes)

    def send_messages(self) -> None:
        """Do the background work that is due, and let everybody read the texts that arrive."""
        count_before = len(self.record.texts)
        delivery.schedule_delivery_if_due(self.now)
        if self.record.are_texts_lost:  # otherwise the receipts of her texts change nothing
            receipts.schedule_receipt_checks_if_due(self.now)
        while job := run_next_job(lambda: self.now):
            assert not job.failure, f"{job.kind}: {job.failure}"

        for text in self.record.texts[count_before:]:
            if text.has_arrived and text.reader == HER:
                self.record.her_beliefs = reading.read_as_speaker(self.record.her_beliefs, text.words)
            elif text.has_arrived and text.reader:
                self._let_unit_read(text.reader, text.words)

    def _let_unit_read(self, unit: str, text: str) -> None:
        record = self.record
        for matter in self.matters:
            passage = reading.find_passage(text, matter.title)
            if not passage:
                continue

            key = (unit, matter.number)
            known = record.known_jobs.get(key, Job())
            record.known_jobs[key] = reading.read_as_unit(
                known, passage, title=matter.title, words_on_link=matter.words
            )
            record.unheard_news[key] = record.unheard_news.get(key, frozenset()) - reading.find_news(passage)
            if not reading.says_stop(passage, matter.title) and (link := reading.find_link(passage)):
                record.links[key] = link

    def wait(self, span: timedelta) -> None:
        """Let a little time pass, in which no deadline is looked at."""
        self.move_clock(self.now + span)
        self.send_messages()

    def wait_for_morning(self) -> None:
        self.move_clock(datetime.combine(to_local_date(self.now) + timedelta(days=1), time(8), ZONE))
        self.send_messages()

    def jump_to(self, moment: datetime) -> None:
        """Let time pass with the product's own tick, which takes one step of escalation a minute."""
        self.move_clock(moment)
        steps_before = None
        while (steps := list(Matter.objects.order_by("pk").values_list("told"))) != steps_before:
            steps_before = steps
            run_minute_tick(self.now)

        self.reload_facts()
        self.send_messages()
