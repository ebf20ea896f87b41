"""The street of the simulated year, and the calendar on which its stories run side by side."""

from __future__ import annotations

import random
from collections import Counter, defaultdict
from collections.abc import Callable, Iterator
from datetime import date, timedelta
from typing import Any

from django.http import Http404

from mulin.core.access.actions import grant_role
from mulin.core.access.models import Login
from mulin.core.access.viewers import build_login_viewer
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.groups import actions as groups
from mulin.core.groups.models import Group
from mulin.core.notifications import actions as notifications
from mulin.core.notifications.models import Notification
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from mulin.core.refusals import Refusal
from mulin.operations.tick import run_minute_tick
from tests import world
from tests.apps.care import town

PEOPLE = 200
VILLAGERS = 40
UNITS = 15
Story = Iterator[int]  # yields the days until it goes on


class StuckError(Exception):
    """Nobody may take the next step, usually because another story came between."""


class Street:
    """A community and a village. One secretary also lives there, helps and sits on the committee."""

    def __init__(self, seed: int) -> None:
        self.dice = random.Random(seed)
        self.now = world.NOON
        self.world = world.build_world()  # the shared test street, with the communities `gh` and `yx`
        self.world.yx.kind = "village"
        self.world.yx.save()

        # 10 family names and 20 given names make the `PEOPLE`. The world has some residents already, so as many names
        # are left out.
        names = [
            f"{family}{given}华"
            for family in "赵钱孙周吴郑冯陈蒋沈"
            for given in "春夏秋冬梅兰竹菊金玉文武国家永福秀美德明"
        ]
        existing_count = Person.objects.count()
        for index, name in enumerate(names[existing_count:]):
            town.add_neighbour(self.world, name, community="YX" if index < VILLAGERS else "GH")

        # The units that handle matters, each with a login.
        worlds_units = [self.world.property, self.world.water]
        further_units = [self._group("unit", self.world.street, index) for index in range(UNITS - len(worlds_units))]
        self.units = [*worlds_units, *further_units]
        self.unit_logins = {unit.pk: self._login(unit.key, role="", group=unit) for unit in self.units}

        # Each place has a committee already, and gets a party branch and a group of supervisors. Its first resident
        # joins the committee, and the next three join the supervisors.
        for place in (self.world.gh, self.world.yx):
            for kind in ("branch", "supervisors"):
                self._group(kind, place)
            seats = ("committee", "supervisors", "supervisors", "supervisors")
            first_residents = self.list_residents(place)[: len(seats)]
            for kind, person in zip(seats, first_residents, strict=True):
                groups.add_group_member(group=self.get_group(kind, place), person=person, by=SYSTEM, now=self.now)

        # The staff, in the order in which `do` tries them.
        resident_secretary = self.list_residents(self.world.gh)[0]
        self.staff = [self._login("resident-secretary", "secretary", person=resident_secretary)]
        for index, role in enumerate(("secretary", "worker", "worker", "office")):
            self.staff.append(self._login(f"staff-{index}", role))

        self.done: Counter[str] = Counter()  # how often each action succeeded, by "module.function"
        self.stuck: Counter[str] = Counter()  # how often a story ended early, by the refused action and the reasons
        self._turns: Counter[str] = Counter()
        self._calendar: dict[date, list[tuple[Story, float]]] = defaultdict(list)

    def _group(self, kind: str, place: Place, n: int = 0) -> Group:
        key = f"{place.code}:{kind}{n}"
        return groups.create_group(key=key, kind=kind, name=key, place=place, by=SYSTEM, now=self.now)

    def _login(self, name: str, role: str, **fields: Any) -> Viewer:
        """Create a staff login with this role, or a unit's login if `role` is empty, and return its viewer."""
        kind = Login.Kind.STAFF if role else Login.Kind.UNIT
        login = Login.objects.create(username=name, display_name=name, kind=kind, created_at=self.now, **fields)
        if role:
            grant_role(login, role=role, place=self.world.street, by=SYSTEM, now=self.now)
        return build_login_viewer(login, today=self.day())

    def get_group(self, kind: str, place: Place) -> Group:
        return self.world.office if kind == "office" else Group.objects.get(kind=kind, place=place)

    def list_residents(self, place: Place) -> list[Person]:
        return list(Person.objects.filter(place_path__startswith=place.path, left_on=None).order_by("pk"))

    def day(self, later: int = 0) -> date:
        return to_local_date(self.now) + timedelta(days=later)

    def happens_by_chance(self, odds: float) -> bool:
        return self.dice.random() < odds

    def is_nth_call(self, times: int, what: str) -> bool:
        """Return true on every `times`-th call for `what`: for events too rare to be left to chance."""
        self._turns[what] += 1
        return self._turns[what] % times == 0

    def do(self, action: Callable[..., Any], by: Viewer | None = None, **facts: Any) -> Any:
        """Run an action as `by`, or else as each of the staff in turn until one is not refused; return its result.

        If everybody is refused, raise `StuckError` with the action's name and the reasons. The staff are always tried
        in the same order, so the first of them takes every step unless a safeguard stops her.
        """
        self.now += timedelta(seconds=1)
        module_name = action.__module__.split(".")[-1]
        name = f"{module_name}.{action.__name__}"
        reasons = []
        viewers = [by] if by else self.staff
        for viewer in viewers:
            try:
                result = action(by=viewer, now=self.now, **facts)
            except (Refusal, Http404) as refusal:
                reasons.append(str(refusal))
            else:
                self.done[name] += 1
                return result

        distinct_reasons = dict.fromkeys(reasons)
        raise StuckError(name, *distinct_reasons)

    def begin(self, story: Story, later: int = 0, *, forgets: float = 0.06) -> None:
        """Start a story. At each pause the people in it may forget it for good."""
        self._calendar[self.day(later)].append((story, forgets))

    def tell_stories(self) -> None:
        """Let each story of the day take its next step."""
        for story, forgets in self._calendar[self.day()]:
            try:
                pause = next(story, None)
            except StuckError as error:
                self.stuck[" ".join(error.args)] += 1
                continue
            if pause is not None and not self.happens_by_chance(forgets):
                self.begin(story, pause, forgets=forgets)

    def live_a_day(self) -> None:
        """The stories of the day, the calls of the evening, and the night's tick."""
        morning = self.now
        self.tell_stories()

        calls = Notification.objects.filter(done_at=None, way__in=["call", "visit"], person__left_on=None)
        if numbers := list(calls.values_list("number", flat=True)):
            self.do(notifications.record_contact_attempt, numbers=numbers, reached=self.happens_by_chance(0.7))

        self.now = morning + timedelta(days=1)
        run_minute_tick(self.now - timedelta(minutes=1))
