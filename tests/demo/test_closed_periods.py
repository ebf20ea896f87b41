"""A period that has ended stays as it was, whatever happens to its people and places afterwards.

Every registered result, quotable figure, indicator and monthly figure is read for the demo's year, before and after
January's changes. A new one is in this test by being registered, and must find something in that year: if the demo has
no records for it, add some to `complete_year`.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import date, timedelta
from itertools import cycle
from pathlib import Path
from typing import Any

import pytest
import time_machine
from django.apps import apps
from django.core.cache import cache
from django.db import transaction
from django.utils import translation
from pytest_django.plugin import DjangoDbBlocker

from mulin.apps.governance.actions.demands import sign_meeting_demand
from mulin.apps.governance.models import Demand
from mulin.apps.press.models import Issue
from mulin.apps.reports.queries.month import FIGURE_TYPES, count_month_figures
from mulin.apps.reports.queries.summary import SummarySubject
from mulin.apps.reports.result_order import find_practice
from mulin.apps.reports.work_summary import compose_work_summary
from mulin.apps.sharing.actions.request_expiry import expire_loan_requests
from mulin.apps.voice.actions.intake import withdraw_voice
from mulin.apps.voice.actions.reminders import remind_responsible_unit, supervise_matter
from mulin.apps.voice.actions.withdrawals import end_withdrawn_matter
from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.rules.matter import Phase
from mulin.apps.voice.rules.month import Month
from mulin.core.access.models import Login
from mulin.core.access.viewers import build_login_viewer
from mulin.core.dates import end_of_day, start_of_day
from mulin.core.gate import ANONYMOUS, Viewer
from mulin.core.meetings.models import AgendaItem
from mulin.core.meetings.queries.electorate import list_adult_residents
from mulin.core.people.actions.dwellings import update_dwelling
from mulin.core.people.actions.merging import HOME, merge_people
from mulin.core.people.actions.moves import move_person, record_departure
from mulin.core.people.actions.registration import add_person
from mulin.core.people.guests import GuestDetails
from mulin.core.people.models import Person
from mulin.core.people.rules.choices import Arrival
from mulin.core.places.models import Kind, Place
from mulin.core.places.paths import get_community_path
from mulin.core.practices.registry import list_switchable_features
from mulin.core.publications import results
from mulin.core.publications.results import Heading, Result, ResultScope, build_total
from mulin.core.records import figures, indicator_definitions
from mulin.core.records.indicator_definitions import MonthRange
from mulin.core.worklog.periods import build_period
from mulin.demo.clock import END
from mulin.portal.places.actions import merge_communities, move_place
from tests.demo.conftest import Home, use_demo_home
from tests.demo.fixed_demo import FixedDemo

FIRST = date(2026, 1, 1)
LAST = date(2026, 12, 31)
TODAY = date(2027, 1, 5)
NOW = start_of_day(TODAY) + timedelta(hours=9)

STREET = "BG/"
TOWN = "BG/GH/"  # most of the demo happens here
VILLAGE = "BG/HT/"
OTHER = "BG/XZ/"
PATHS = (STREET, TOWN, VILLAGE, OTHER)
BY_PRESENT_ADDRESS = "by present address"

Readings = dict[str, Counter[Any]]  # by source


@dataclass(frozen=True)
class ClosedYear:
    before: Readings
    after: Readings
    told_practices: set[str]


def get_community(path: str) -> Place:
    return Place.objects.get(path=path)


def complete_year(office: Viewer) -> None:
    """Add the records that a source needs and that the demo leaves to its user."""
    demand = Demand.objects.get(place__path=VILLAGE)
    adults = list(list_adult_residents(VILLAGE, END.date()))
    sign_meeting_demand(number=demand.thread.number, people=adults, of_age=True, by=office, now=END)

    matters = Matter.objects.filter(place_path__below=TOWN, phase=Phase.PROMISED, speaker_count=1).order_by("pk")
    steered, withdrawn = matters.exclude(thread__number__in=AgendaItem.objects.values("about"))[:2]
    for steer in (remind_responsible_unit, supervise_matter):
        steer(number=steered.thread.number, text="请抓紧办理。", due=LAST, by=office, now=END)
    for voice in Voice.objects.filter(links__matter=withdrawn):
        withdraw_voice(number=voice.thread.number, by=office, now=END)
    end_withdrawn_matter(number=withdrawn.thread.number, by=office, now=END)

    # The demo prints its newspapers only once it is served.
    printing = {"day": END.date(), "since": start_of_day(FIRST), "begun_at": END, "printed_at": END}
    Issue.objects.create(place=get_community(STREET), place_path=STREET, number=1, name="睦邻之声", **printing)

    # A room that was booked for December counts as used once the timed work has run.
    expire_loan_requests(now=NOW)


def count_by_present_address(scope: ResultScope) -> Iterator[Result]:
    """A source with the usual mistake, which this test must catch."""
    count = Person.objects.filter(place_path__below=scope.path, left_on=None).count()
    yield build_total("naive", Heading.SERVICES, [f"{count}人。"], "", "")


def build_scope(path: str, viewer: Viewer) -> ResultScope:
    days = {"first_day": FIRST, "last_day": LAST, "start": start_of_day(FIRST), "end": end_of_day(LAST)}
    return ResultScope(viewer=viewer, path=path, now=NOW, period_word="全年", public=viewer is ANONYMOUS, **days)


def read_results(office: Viewer) -> Iterator[tuple[str, Counter[Any]]]:
    sources = {name: source for (_is_last, name), source in results._sources.items()}
    for name, source in (sources | {BY_PRESENT_ADDRESS: count_by_present_address}).items():
        lines = Counter(
            (path, viewer is ANONYMOUS, result.kind.value, result.text)
            for path in PATHS
            for viewer in (office, ANONYMOUS)
            for result in source(build_scope(path, viewer))
            if result.sentences and (result.public or viewer is office)
        )
        yield f"result {name}", lines


def read_figures() -> Iterator[tuple[str, Counter[Any]]]:
    for figure in figures.list_quotable_figures():
        values = {path: figure.ask(path, FIRST, LAST) for path in PATHS}
        yield f"figure {figure.key}", Counter(item for item in values.items() if item[1] is not None)

    months = count_month_figures([Month(202600 + number) for number in range(1, 13)], FIGURE_TYPES, NOW)
    for name in FIGURE_TYPES:
        counts = {
            (position, path): month.get_count(name, place=path)
            for position, month in enumerate(months)
            for path in ("", *PATHS)
        }
        yield f"monthly figure {name}", +Counter(counts)


def read_indicators() -> Iterator[tuple[str, Counter[Any]]]:
    """Count those that may be counted again; the others are only ever read as stored, which is a quotable figure."""
    span = MonthRange(FIRST, LAST)
    for indicator in indicator_definitions.list_indicators_in_force(LAST):
        if indicator.recounted:
            observations = Counter(indicator.count(span)).elements()
            cells = Counter((get_community_path(item.path), item.good, item.silent) for item in observations)
            yield f"indicator {indicator.key}", cells


def read_year(office: Viewer) -> Readings:
    with translation.override("zh-hans"):
        return dict([*read_results(office), *read_figures(), *read_indicators()])


def list_involved_people(count_of_each: int) -> list[Person]:
    """Return some of the town's residents for each way in which a record refers to a person."""
    residents = Person.objects.filter(place_path__below=TOWN, left_on=None).order_by("pk")
    people: list[Person] = []
    for model in apps.get_models():
        for field in model._meta.concrete_fields:
            if field.related_model is Person:
                involved = residents.filter(pk__in=model._base_manager.values(field.name))
                people += involved.exclude(pk__in=[person.pk for person in people])[:count_of_each]
    return people


def let_people_change(office: Viewer) -> None:
    """Let residents move, leave or die, or be registered anew in the village and then merged in either direction."""
    acting: dict[str, Any] = {"by": office, "now": NOW}
    door = Place.objects.filter(path__below=VILLAGE, kind=Kind.DOOR).earliest("pk")

    def register_anew(person: Person) -> Person:
        return add_person(name=person.name, place=door, arrival=Arrival.MOVED_IN, **acting)

    fates = [
        lambda person: move_person(person=person, to=door, **acting),
        lambda person: record_departure(person=person, died=True, **acting),
        lambda person: merge_people(keep=register_anew(person), other=person, **acting),
        lambda person: merge_people(keep=person, other=register_anew(person), taken=[HOME], **acting),
        lambda person: record_departure(person=person, **acting),
    ]
    for person, befall in zip(list_involved_people(len(fates)), cycle(fates)):
        person.refresh_from_db()
        befall(person)


def let_places_change(office: Viewer) -> None:
    """Sell a flat, hand an estate over to another community, and merge the village into the town."""
    acting: dict[str, Any] = {"by": office, "now": NOW}
    flat = Place.objects.filter(path__below=TOWN, kind=Kind.DOOR).earliest("pk")
    update_dwelling(door=flat, owner=GuestDetails("欧阳新"), **acting)

    estate = Place.objects.filter(path__below=TOWN, kind=Kind.COMPOUND).earliest("pk")
    move_place(place=estate, to=get_community(OTHER), on=TODAY, **acting)
    merge_communities(place=get_community(VILLAGE), into=get_community(TOWN), on=TODAY, **acting)


def list_told_practices(office: Viewer) -> set[str]:
    summary = compose_work_summary(SummarySubject(get_community(STREET), build_period(FIRST, LAST)), office, NOW)
    told = [line.result for line in summary.lines if line.result and line.is_ticked]
    codes = {practice.code for practice in map(find_practice, told) if practice}
    # An activity that was written up links to the work log.
    return codes | {"activities" for result in told if result.key.startswith("held:")}


@pytest.fixture(scope="module")
def year(
    fixed_demo: FixedDemo, django_db_blocker: DjangoDbBlocker, tmp_path_factory: pytest.TempPathFactory
) -> ClosedYear:
    copy: Path = fixed_demo.copy_to(tmp_path_factory.mktemp("closed"))
    home = Home(copy / "mulin.sqlite3", copy / "files")
    with django_db_blocker.unblock(), use_demo_home(home), time_machine.travel(NOW), transaction.atomic():
        office = build_login_viewer(Login.objects.get(username="office-1"), today=TODAY)
        complete_year(office)
        told_practices = list_told_practices(office)
        before = read_year(office)

        let_people_change(office)
        let_places_change(office)
        cache.clear()
        return ClosedYear(before, read_year(office), told_practices)


def test_every_source_finds_something_in_the_year(year: ClosedYear) -> None:
    assert [name for name, readings in year.before.items() if not readings] == []


def test_only_a_source_that_counts_by_present_addresses_changes(year: ClosedYear) -> None:
    changes = {
        name: {"lost": before - year.after[name], "gained": year.after[name] - before}
        for name, before in year.before.items()
        if before != year.after[name]
    }

    assert changes.pop(f"result {BY_PRESENT_ADDRESS}")
    assert not changes, "\n".join(f"{name}: {change}" for name, change in changes.items())


def test_few_indicators_are_never_counted_again() -> None:
    indicators = indicator_definitions.list_indicators_in_force(LAST)

    assert {indicator.key for indicator in indicators if not indicator.recounted} == {"took-part", "walk", "places"}


def test_the_summary_tells_of_every_practice(year: ClosedYear) -> None:
    untold_practices = {practice.code for practice in list_switchable_features()} - year.told_practices

    assert untold_practices == {"distances"}  # its figures need their caveats, and stay on their own page
