"""The office's overview in eight queries: what is late, due and waiting, hot topics, the rates."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime
from typing import Any, NamedTuple

from django.db.models import Count, Q, QuerySet

from mulin.apps.reports.models import Topic
from mulin.apps.reports.queries.topics import with_public_title
from mulin.apps.voice.models import Channel, Matter, Voice
from mulin.apps.voice.queries import matters, rates
from mulin.apps.voice.queries.counted import community, once
from mulin.apps.voice.queries.matters import Row, in_state, week_end
from mulin.apps.voice.queries.rates import Narrow, Three
from mulin.apps.voice.rules.matter import LIVE
from mulin.apps.voice.rules.month import Month
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.places.models import Place
from mulin.core.places.queries import communities_for
from mulin.core.records.days import local_day

SHOWN, TOPICS = 5, 5
SEE, STEER = "office.see", "matter.steer"
STATES = ("late", "week", "running", "returned", "climbed", "meeting", "proposals", "watched")
FOR_THE_OFFICE = ("returned", "climbed", "meeting", "proposals", "watched")


class Counted(NamedTuple):
    """What is counted over all matters and voices; the keys begin with a community's path."""

    standing: Counter[tuple[str, str]]  # and a state
    waiting: Counter[str]
    heard: Counter[tuple[str, str]]  # and a channel
    three: Three


@dataclass(frozen=True)
class Overview:
    """What the page and the files show."""

    month: Month
    made_at: datetime
    places: list[Place]
    counted: Counted
    late: list[Row]
    week: list[Row]
    topics: list[Topic]
    window: Narrow

    @property
    def standing(self) -> Counter[tuple[str, str]]:
        """How many matters, by community path and state."""
        return self.counted.standing

    @property
    def waiting(self) -> Counter[str]:
        """How many voices wait, by community path."""
        return self.counted.waiting

    @property
    def three(self) -> Three:
        """The three rates of the window."""
        return self.counted.three

    def count(self, state: str) -> int:
        """How many matters stand so, everywhere."""
        return sum(n for (_path, name), n in self.standing.items() if name == state)

    def by_channel(self) -> list[tuple[str, str, int]]:
        """Code, name and how many voices of the month, the most first; channels nobody used are left out."""
        names = dict(Channel.choices)
        found: Counter[str] = Counter()
        for (_path, channel), n in self.counted.heard.items():
            found[channel] += n
        return [(code, str(names[code]), n) for code, n in found.most_common()]

    def by_place(self) -> list[tuple[Place, int]]:
        """How many voices of the month each community has."""
        found: Counter[str] = Counter()
        for (path, _channel), n in self.counted.heard.items():
            found[path] += n
        return [(place, found[place.path]) for place in self.places]

    def figures(self) -> Iterator[tuple[str, str, str, str, int]]:
        """Every figure: section, what, place, by what it is told apart, how many."""
        for state in STATES:
            yield ("matters", state, "", "", self.count(state))
        for place in self.places:
            for state in STATES:
                yield ("matters", state, place.path, "", self.standing[place.path, state])
        for place in self.places:
            yield ("voices", "waiting", place.path, "", self.waiting[place.path])
        for code, _name, n in self.by_channel():
            yield ("voices", "heard", "", code, n)
        for place, n in self.by_place():
            yield ("voices", "heard", place.path, "", n)
        for topic in self.topics:
            yield ("topics", topic.public_title, topic.place_path, str(topic.uuid), topic.people)
        for which, rate in self.three.named():
            for part, n in (("good", rate.good), ("all", rate.n), ("silent", rate.silent)):
                yield ("rates", str(which), "", part, n)


def _standing(now: datetime, week_ends: datetime, *, seen: Q) -> QuerySet[Matter, tuple[Any, ...]]:
    """How many matters of each community stand how."""
    counts = {name: Count("pk", filter=in_state(name, now, week_ends)) for name in STATES}
    rows = Matter.objects.filter(seen, phase__in=[*LIVE]).order_by()
    return rows.values_list(community()).annotate(**counts)


def _spoken(start: datetime, end: datetime, *, seen: Q) -> QuerySet[Voice, tuple[str, str, int, int]]:
    """How many voices of each community and channel wait, and how many were heard in that time."""
    waits = Q(state=Voice.State.WAITING)
    during = Q(heard_at__gte=start, heard_at__lt=end) & ~Q(state=Voice.State.MISTAKE)
    rows = Voice.objects.filter(seen, waits | during).order_by().values_list(community(), "channel")
    return rows.annotate(wait=Count("pk", filter=waits), said=Count("pk", filter=during))


def _soonest(now: datetime, week_ends: datetime, *, seen: Q) -> QuerySet[Matter, tuple[Any, ...]]:
    """The first few that are late, and the first few that will be this week."""
    live = Matter.objects.filter(seen, phase__in=[*LIVE]).order_by("due_at", "-pk")
    late, week = (live.filter(in_state(name, now, week_ends)).values("pk")[:SHOWN] for name in ("late", "week"))
    rows = Matter.objects.filter(Q(pk__in=late) | Q(pk__in=week))
    return rows.order_by("due_at", "-pk").values_list(*matters.SHOWN)


def _counted(viewer: Viewer, month: Month, window: Narrow, now: datetime) -> Counted:
    seen = viewer.scope(SEE)
    standing: Counter[tuple[str, str]] = Counter()
    for home, *counts in _standing(now, week_end(now), seen=seen):
        standing.update({(home, name): n for name, n in zip(STATES, counts, strict=True)})
    waiting: Counter[str] = Counter()
    heard: Counter[tuple[str, str]] = Counter()
    for home, channel, wait, said in _spoken(month.start, month.end, seen=seen):
        waiting[home] += wait
        heard[home, channel] += said
    three = rates.three(window, now=now, least=rates.least_on(local_day(now)))
    return Counted(standing, waiting, heard, three)


def overview(viewer: Viewer, *, month: Month, window: Narrow, now: datetime) -> Overview:
    """Count it; a fixed number of questions whatever there is."""
    rows = matters.told(_soonest(now, week_end(now), seen=viewer.scope(SEE)), now=now)
    sees = sorted(grant.path for grant in viewer.grants if grant.verb == SEE)
    topics = gate.visible(with_public_title(Topic.objects.order_by("rank")), viewer, "list")
    return Overview(
        month=month,
        made_at=now,
        places=list(communities_for(viewer, SEE)),
        counted=once(lambda: _counted(viewer, month, window, now), sees, month, window, now=now),
        late=[row for row in rows if row.due and row.due < now],
        week=[row for row in rows if row.due and row.due >= now],
        topics=list(topics[:TOPICS]) if viewer.can_somewhere(STEER) else [],
        window=window,
    )
