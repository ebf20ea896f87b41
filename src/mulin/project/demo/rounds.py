"""The visits of the demo's pairs, a round at a time: agreed on, made within three days, typed in on the fourth."""

from __future__ import annotations

import heapq
import random
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from datetime import date, datetime, time, timedelta
from functools import partial

from django.db.models import Q

from mulin.apps.care.actions import follow_ups, visits, weekly
from mulin.apps.care.actions.weekly import HOUR, Agreed, Slip
from mulin.apps.care.models import Assessment, FollowUp, Pair, Visit
from mulin.apps.care.queries.week import HOURS, SATURDAY
from mulin.apps.care.rules.codes import NOT_MET, SLOTS, split
from mulin.core.gate import Viewer
from mulin.core.records.days import ZONE, local_day
from mulin.core.refusals import Refusal
from mulin.project.demo.cast import CALLBACK
from mulin.project.demo.schedule import YEAR, day_of
from mulin.project.demo.telling import Stage

RHYTHM, DAYS = 28, 3  # so no two visits of a pair are more than thirty days apart
LAST_ROUND = YEAR - DAYS - 2  # its slips were typed in yesterday
FIRST_ROUND = LAST_ROUND - 12 * RHYTHM
FORGOTTEN = 2  # pairs that are left out of the last round, and overdue today
TRIES = 50  # to find hours at which every helper is free
FOUND, MISSED = 0.15, 0.1  # of the rounds: a visit finds something; somebody is not at home

Act = Callable[[datetime], object]


def hours(today: date) -> list[tuple[str, datetime]]:
    """The hours of the next days at which one visits, each with the coded time of the week it lies in."""
    return [
        (code, datetime.combine(day, time(hour), ZONE))
        for day in (today + timedelta(days=ahead) for ahead in range(1, DAYS + 1))
        for code in SLOTS
        if code == "evening" or (code == "weekend") == (day.weekday() >= SATURDAY)
        for hour in HOURS[code]
    ]


class Rounds:
    """The agenda of one desk, with the visits that `worker` arranges below a path."""

    def __init__(self, stage: Stage, path: str, worker: Viewer) -> None:
        self.stage, self.path, self.worker = stage, path, worker
        self.chance = random.Random(f"helping {path}")  # noqa: S311 - a made-up town
        self.agenda: list[tuple[datetime, int, Act]] = []
        self.count = 0

    def play(self) -> Iterator[datetime]:
        """One thing after another."""
        while self.agenda:
            at, _order, act = heapq.heappop(self.agenda)
            yield at
            act(at)

    def at(self, day: int, hour: time, act: Act) -> None:
        """Put something on the agenda for a day of the demo's year."""
        self.later(datetime.combine(day_of(self.stage.today, day), hour, tzinfo=ZONE), act)

    def later(self, at: datetime, act: Act) -> None:
        """Put something on the agenda."""
        self.count += 1
        heapq.heappush(self.agenda, (at, self.count, act))

    def agree(self, which: Q, now: datetime, *, last: bool = False) -> None:
        """Both sides of some pairs are rung up. The `last` round leaves something to do on today's desk."""
        rows = Pair.objects.filter(which, state=Pair.State.ACTIVE, person__place_path__below=self.path)
        pairs = list(rows.select_related("person", "helper__person").order_by("next_due", "pk"))
        if last and len(pairs) > 2 * FORGOTTEN:
            del pairs[:FORGOTTEN]
        if made := self._plan(pairs, hours(local_day(now)), now):
            typed = datetime.combine(local_day(now) + timedelta(days=DAYS + 1), time(11), ZONE)
            self.later(typed, partial(self._type_in, made, last=last))

    def _plan(self, pairs: Sequence[Pair], times: Sequence[tuple[str, datetime]], now: datetime) -> list[Visit]:
        """For each pair one of the times that suit both; drawn again when a helper is expected elsewhere then."""
        if not pairs:
            return []
        standing = Assessment.objects.filter(person__in=[pair.person_id for pair in pairs], ended_at=None)
        homes = {person: (needs, slots) for person, needs, slots in standing.values_list("person", "needs", "slots")}
        choices = []
        for pair in pairs:
            needs, slots = homes[pair.person_id]
            both = set(split(slots) or SLOTS) & set(split(pair.helper.slots) or SLOTS)
            choices.append((pair, [at for code, at in times if code in both], split(needs)))
        self.stage.done += 1
        for _try in range(TRIES):
            agreed = [Agreed(pair, self.chance.choice(at), self.chance.choice(needs)) for pair, at, needs in choices]
            with suppress(Refusal):
                return weekly.plan_many(agreed=agreed, by=self.worker, now=now)
        raise RuntimeError(f"no visits could be agreed on in {self.path} on {now:%d %B}")

    def _type_in(self, made: Sequence[Visit], now: datetime, *, last: bool) -> None:
        """The slips, signed by who was visited. Where nobody was at home the helper goes again."""
        chance, outcomes = self.chance, dict[int, str]()
        for outcome, often in (("thing", FOUND), (NOT_MET, MISSED)):
            others = [visit for visit in made if visit.pk not in outcomes]
            if others and (last or chance.random() < often):
                outcomes[chance.choice(others).pk] = outcome
        slips = [
            Slip(
                visit,
                visit.starts_at + timedelta(minutes=chance.randint(0, 9)),
                visit.ends_at - timedelta(minutes=chance.randint(0, 20)),
                outcomes.get(visit.pk, "well"),
                signed=True,
            )
            for visit in made
        ]
        weekly.type_in(slips=slips, by=self.worker, now=now)
        self.stage.done += 1
        if outcomes and not last:
            self.later(now + HOUR, self.follow_up)
            for slip in slips:
                if slip.outcome == NOT_MET:
                    self.later(now + 2 * HOUR, partial(self._again, slip.visit.pair_id))

    def follow_up(self, now: datetime) -> None:
        """The worker rings about what the visits found, and about pairs that ended."""
        for row in FollowUp.objects.filter(done_at=None, pair__person__place_path__below=self.path).order_by("pk"):
            follow_ups.finish(row=row, result=FollowUp.Result.SPOKE, by=self.worker, now=now)
            self.stage.done += 1

    def _again(self, pair: int, now: datetime) -> None:
        rows = Pair.objects.filter(pk=pair, state=Pair.State.ACTIVE).select_related("person", "helper__person")
        for visit in self._plan(list(rows), hours(local_day(now)), now):
            self.later(visit.starts_at + timedelta(minutes=3), partial(self._go, visit))

    def _go(self, visit: Visit, now: datetime) -> None:
        """She has no slip, and rings when she comes and when she leaves; the next day somebody else asks."""
        if not Visit.objects.filter(pk=visit.pk, state=Visit.State.PLANNED).exists():
            return
        visits.begin(visit=visit, how="phone", by=self.worker, now=now)
        left = now + timedelta(minutes=self.chance.randint(30, 55))
        visits.end(visit=visit, outcome="well", by=self.worker, now=left)
        self.stage.done += 2
        self.later(left + timedelta(days=1), partial(self._confirm, visit))

    def _confirm(self, visit: Visit, now: datetime) -> None:
        visits.confirm(visit=visit, happened=True, by=self.stage.cast.viewers[CALLBACK], now=now)
        self.stage.done += 1
