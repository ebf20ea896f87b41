"""The registry of what apps add to the pages of a resident, a household and a building.

Each app registers its sources in `AppConfig.ready`. A source checks permissions for its own rows, and
logs access to anything sensitive.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from functools import reduce
from operator import or_
from typing import Any
from uuid import UUID

from django.db.models import Q
from django.dispatch import Signal

from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.practices.state import get_feature_switches
from mulin.core.registry import Registry
from mulin.core.workbench import Cell, Link
from mulin.core.workbench.action_pages import Text


@dataclass
class ProfileSection:
    """One app's contribution to a resident's record page.

    `glances` are shown under the header, `links` in the 更多操作 menu and `buttons` beside it. `carers` are
    people with their role, `tips` are things to know before a visit, and `folds` are sidebar templates,
    which read `context`.
    """

    glances: list[tuple[Text, Cell]] = field(default_factory=list)
    links: list[Link] = field(default_factory=list)
    buttons: list[Link] = field(default_factory=list)
    carers: list[tuple[Person, Text]] = field(default_factory=list)
    tips: list[Text] = field(default_factory=list)
    folds: list[str] = field(default_factory=list)
    context: dict[str, object] = field(default_factory=dict)


@dataclass(frozen=True)
class OpenCase:
    """An unfinished matter raised by a resident; `person` is the resident's primary key."""

    person: int
    title: Text
    number: str
    url: str


ProfileSource = Callable[[Person, Viewer, datetime], ProfileSection]
VisitSource = Callable[[Sequence[Person], Viewer, datetime], Iterable[tuple[int, datetime]]]
VisitCondition = Callable[[Viewer, datetime | None], Q]
CaseSource = Callable[[Sequence[Person], Viewer], Iterable[OpenCase]]
CareRecipientCondition = Callable[[str, str], Q]
AlarmResults = dict[tuple[UUID, int], str]  # by the `source_uuid` of a failed contact and its resident
_OPEN_TO_GUESTS = ("access", "care", "timebank")
_profiles: Registry[str, ProfileSource] = Registry()
_visits: Registry[str, tuple[str, VisitSource]] = Registry()
_visited: Registry[str, VisitCondition] = Registry()
_cases: Registry[str, CaseSource] = Registry()

# Sent with `source_uuids` and `viewer`. A receiver returns its `AlarmResults`.
alarm_results_wanted = Signal()
_care_recipients: Registry[str, CareRecipientCondition] = Registry()


def register(name: str, source: ProfileSource) -> None:
    """Register an app's contribution to a resident's record page."""
    _profiles.add(name, source)


def register_visit_source(name: str, source: VisitSource, *, verb: str, since: VisitCondition | None = None) -> None:
    """Register a function that gives each resident's last home visit, shown to holders of a permission.

    `since` returns a `Q` for people visited at or after a time, or ever. Without it the filter by last visit
    ignores these visits.
    """
    _visits.add(name, (verb, source))
    if since:
        _visited.add(name, since)


def register_open_case_source(name: str, source: CaseSource) -> None:
    """Register a function that lists residents' open matters."""
    _cases.add(name, source)


def register_care_recipient_condition(name: str, condition: CareRecipientCondition) -> None:
    """Register an app's test for whether a person is looked after, for use by `build_care_recipient_filter`.

    `condition` is called with the names of two columns of the rows being filtered: one holds a person and the other a
    time, for example "person" and "table__made_at". It returns a `Q` for the rows whose person has been registered for
    care at any moment since that time.
    """
    _care_recipients.add(name, condition)


def build_care_recipient_filter(person_column: str, since_column: str) -> Q:
    """Return a `Q` for the rows whose person has been registered for care at any time since the row's time."""
    conditions = (condition(person_column, since_column) for condition in _care_recipients.values())
    return reduce(or_, conditions, Q(pk__in=[]))


def load_alarm_results(source_uuids: Sequence[UUID], viewer: Viewer) -> AlarmResults:
    """Return, in words, how the alarms of some failed contacts were settled."""
    responses: list[Any] = alarm_results_wanted.send(sender=None, source_uuids=source_uuids, viewer=viewer)
    return {key: text for _receiver, results in responses for key, text in results.items()}


def build_resident_profile(person: Person, viewer: Viewer, now: datetime) -> ProfileSection:
    """Combine all apps' contributions to a resident's record page; a guest has her card and what she does to help."""
    combined = ProfileSection()
    switches = get_feature_switches()
    for name, source in reversed([*_profiles.items()]):  # the apps, which register last, before core
        if person.guest and name not in _OPEN_TO_GUESTS:
            continue
        if not switches.is_enabled_for(f"{name}:", viewer, person.place_path):
            continue

        section = source(person, viewer, now)
        combined.glances += section.glances
        combined.links += section.links
        combined.buttons += section.buttons
        combined.carers += section.carers
        combined.tips += section.tips
        combined.folds += section.folds
        combined.context |= section.context
    return combined


def may_see_visits(viewer: Viewer, path: str) -> bool:
    """Return whether the viewer may see visits at a place, so that finding none means none was recorded."""
    return any(viewer.can(verb, path) for verb, _source in _visits.values())


def build_visits_visible_filter(viewer: Viewer) -> Q:
    """Return a `Q` for the people whose home visits the viewer may see."""
    verbs = {verb for verb, _source in _visits.values()}
    paths = sorted({grant.path for grant in viewer.grants if grant.verb in verbs})
    return reduce(or_, (Q(place_path__startswith=path) for path in paths), Q(pk__in=[]))


def build_visited_since_filter(viewer: Viewer, since: datetime | None) -> Q:
    """Return a `Q` for people with a visit visible to the viewer at or after a time, or at any time."""
    is_visited = Q(pk__in=[])
    for name, build_condition in _visited.items():
        verb, _source = _visits[name]
        if viewer.can_somewhere(verb):
            is_visited |= build_condition(viewer, since)

    return is_visited


def find_last_visits(people: Sequence[Person], viewer: Viewer, now: datetime) -> dict[int, datetime]:
    """Return the last visit that the viewer may see, by each person's primary key."""
    last_visits: dict[int, datetime] = {}
    for verb, source in _visits.values():
        if people and viewer.can_somewhere(verb):
            for person_id, visited_at in source(people, viewer, now):
                last_visits[person_id] = max(visited_at, last_visits.get(person_id, visited_at))
    return last_visits


def find_open_cases(people: Sequence[Person], viewer: Viewer) -> dict[int, list[OpenCase]]:
    """Return the open matters that the viewer may see, by each person's primary key."""
    if not people:
        return {}

    matters_by_person = defaultdict(list)
    for source in _cases.values():
        for matter in source(people, viewer):
            matters_by_person[matter.person].append(matter)
    return dict(matters_by_person)
