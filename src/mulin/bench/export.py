"""Benchmark of the full export: time, memory and size for one community of 50,000 residents."""

from __future__ import annotations

import tempfile
import time
from collections.abc import Iterator
from contextlib import ExitStack
from datetime import date, datetime, timedelta
from pathlib import Path
from typing import TYPE_CHECKING

from mulin.bench import Figure, Missing, Options, get_cpu_seconds, get_peak_memory_mb
from mulin.bench.cluster import provide_database_url
from mulin.bench.pages import town
from mulin.operations.installing.schema_dump import migrate_database

if TYPE_CHECKING:
    from mulin.core.places.models import Place

TITLE = "Export: all data of one community that holds a whole sub-district's roll, as the page's job makes it"
MOST_MB = 500
RESIDENTS_PER_BUILDING = 500
RESIDENTS_PER_DOOR = 3


def run(options: Options) -> Iterator[Figure]:
    """Register the residents in a new installation, then run the job and read its file."""
    with ExitStack() as stack:
        url = stack.enter_context(provide_database_url(options))
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="mulin-bench-")))
        town.set_up_django_in_folder(folder, url)
        stack.callback(town.close_database_connections)
        migrate_database()
        yield from _bench_export((town.QUICK if options.quick else town.FULL).residents)


def _seed_building(community: Place, number: int, now: datetime) -> None:
    """Add a building whose residents each have a telephone and an identity number, and each head a dated tag."""
    from mulin.core.people.encryption import encrypt_identity_number
    from mulin.core.people.models import Household, IdentityNumber, Mark, Person
    from mulin.core.places.models import Kind, Place

    def build_place(parent: Place, kind: str, code: int, name: str) -> Place:
        return Place(parent=parent, kind=kind, code=str(code), path=f"{parent.path}{code}/", name=name, name_key=name)

    building = build_place(community, Kind.BUILDING, number, f"{number}幢")
    building.save()
    codes = range(101, 102 + RESIDENTS_PER_BUILDING // RESIDENTS_PER_DOOR)
    doors = Place.objects.bulk_create(build_place(building, Kind.DOOR, code, f"{number}幢{code}") for code in codes)
    households = Household.objects.bulk_create(Household(door=door) for door in doors)

    people = []
    for index in range(RESIDENTS_PER_BUILDING):
        household = households[index // RESIDENTS_PER_DOOR]
        name = f"王{chr(0x4E00 + number)}{chr(0x5000 + index)}"
        born = date(1940, 1, 1) + timedelta(days=50 * index + number)
        person = Person(name=name, name_key=name, phone=f"000{number:04}{index:04}", added_at=now, sex="female")
        person.household = household
        person.place = household.door
        person.place_path = household.door.path
        person.birth_date = born
        person.birth_year = born.year
        person.hukou_address = household.door.name
        people.append(person)
    Person.objects.bulk_create(people)

    IdentityNumber.objects.bulk_create(
        encrypt_identity_number(IdentityNumber(person=person, recorded_at=now), f"{person.pk:018}") for person in people
    )
    today = now.date()
    Mark.objects.bulk_create(
        Mark(person=head, kind="dibao", starts_on=today, checked_on=today, check_due_on=today)
        for head in people[::RESIDENTS_PER_DOOR]
    )


def _bench_export(residents: int) -> Iterator[Figure]:
    from django.utils import timezone

    from mulin.core.access.actions import create_staff_login, grant_role
    from mulin.core.access.viewers import build_login_viewer
    from mulin.core.gate import SYSTEM
    from mulin.core.jobs.running import run_next_job
    from mulin.core.places.actions import add_place
    from mulin.portal.full_export.job import open_stored_export, request_full_export

    now = timezone.now()
    street = add_place(parent=None, kind="street", code="BG", name="百果街道", by=SYSTEM, now=now)
    community = add_place(parent=street, kind="community", code="GH", name="桂花社区", by=SYSTEM, now=now)
    login = create_staff_login(username="secretary", display_name="桂明月", place=community, by=SYSTEM, now=now)
    grant_role(login, role="secretary", place=community, by=SYSTEM, now=now)
    for number in range(1, residents // RESIDENTS_PER_BUILDING + 1):
        _seed_building(community, number, now)
    town.update_planner_statistics()

    viewer = build_login_viewer(login, today=timezone.localdate())
    job = request_full_export(community=community, by=viewer, now=now)
    wall_start = time.perf_counter()
    cpu_start = get_cpu_seconds()
    while run_next_job(timezone.now):
        pass
    wall_s = time.perf_counter() - wall_start
    cpu_s = get_cpu_seconds() - cpu_start

    job.refresh_from_db()
    export = open_stored_export(job, viewer, timezone.now())
    if export is None:
        raise Missing(f"The export failed: {job.failure}")

    yield Figure("rows", job.done, note=f"of {len(export.people):,} residents")
    yield Figure("job.s", round(wall_s, 1), "s")
    yield Figure("job.cpu_s", round(cpu_s, 1), "s")
    yield Figure("zip.mb", round(sum(map(len, export.chunks)) / 1e6, 1), "MB")
    yield Figure("peak.mb", round(get_peak_memory_mb()), "MB", target=MOST_MB, note="the whole process")
