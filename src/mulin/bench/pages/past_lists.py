"""A year of invented changes to a roll, and the measurement of the pages that look back on it."""

from __future__ import annotations

import random
from collections.abc import Callable, Iterator
from datetime import date, datetime, timedelta
from functools import partial

from django.urls import reverse
from django.utils import timezone

from mulin.bench import Figure, time_callables_in_alternation
from mulin.bench.pages import town
from mulin.bench.pages.measuring import get_database_cpu_seconds
from mulin.bench.pages.pasted_names import seed_residents
from mulin.bench.pages.routes import FILTER_RATIO
from mulin.bench.pages.simulated_browsers import Browser, build_signed_in_browser
from mulin.core.access.actions.roles import grant_role
from mulin.core.access.models import Login
from mulin.core.gate import SYSTEM
from mulin.core.people.models import Change, Edit, Person
from mulin.core.people.rules.choices import HukouKind
from mulin.core.places.models import Place

_YEAR = 365
_SHARE = 10  # one resident in ten has moved in the year, and as many have changed their 户籍类别


def _seed_changes(residents: list[Person], chance: random.Random, now: datetime, today: date) -> int:
    """Write the journal's rows in bulk; each resident's present home is where she moved to."""
    edit = Edit.objects.create(at=now, by=SYSTEM.ref, source=Edit.Source.MOVE)
    changes = []
    for person in chance.sample(residents, len(residents) // _SHARE):
        build_change = partial(Change, edit=edit, person=person, on=today - timedelta(days=chance.randrange(_YEAR)))
        changes.append(
            build_change(field=Change.PLACE, old_place=chance.choice(residents).place, new_place=person.place)
        )
        changes.append(build_change(field="hukou_kind", old=HukouKind.NEWCOMER))

    Change.objects.bulk_create(changes, batch_size=1000)
    Person.objects.update(added_at=now - timedelta(days=2 * _YEAR))
    return len(changes)


def _sign_in(role: str, place: Place, now: datetime) -> Browser:
    login = Login.objects.create(username=role, display_name=role, kind=Login.Kind.STAFF, created_at=now)
    grant_role(login, role=role, place=place, by=SYSTEM, now=now)
    return build_signed_in_browser(login, method="password")


def time_with_database_server(rounds: int, **pages: Callable[[], object]) -> dict[str, float]:
    """Return each page's or task's CPU milliseconds, with those of a database server."""
    server_seconds = dict.fromkeys(pages, 0.0)

    def request(name: str) -> None:
        before = get_database_cpu_seconds()
        pages[name]()
        server_seconds[name] += get_database_cpu_seconds() - before

    for page in pages.values():  # to warm up
        page()
    timings = time_callables_in_alternation(rounds, **{name: partial(request, name) for name in pages})
    return {name: 1e3 * (timing.cpu_s + server_seconds[name] / rounds) for name, timing in timings.items()}


def bench_past_lists(resident_count: int, rounds: int) -> Iterator[Figure]:
    """Time the list as of a year ago in turns with today's, for a community's worker and for the office."""
    chance = random.Random(0)
    now = timezone.now()
    today = timezone.localdate()
    yield Figure("changes", _seed_changes(seed_residents(resident_count, chance), chance, now, today))
    town.update_planner_statistics()

    list_url = reverse("people:list")
    day = f"on={today - timedelta(days=_YEAR)}"
    for role, path in (("worker", "BG/CA/"), ("office", "BG/")):
        request = _sign_in(role, Place.objects.get(path=path), now).send_request
        for name, query in (("list", ""), ("filtered", "community=BG/CA/&age=60..")):
            plain_url = f"{list_url}?{query}"
            cost = time_with_database_server(
                rounds, plain=partial(request, plain_url), past=partial(request, f"{plain_url}&{day}")
            )
            note = f"{cost['past']:.0f} ms; today's list took {cost['plain']:.0f} ms beside it"
            yield Figure(
                f"{role}.{name}.ratio", cost["past"] / cost["plain"], "×", rounds, target=FILTER_RATIO, note=note
            )

        cost = time_with_database_server(rounds, month=partial(request, reverse("population")))
        yield Figure(f"{role}.population.cpu_ms", cost["month"], "ms", rounds, note="人口变动 of a month")
