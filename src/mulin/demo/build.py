"""Building the demo database: places, residents, staff logins and a year of history, followed by verification."""

from __future__ import annotations

import gc
import json
from collections.abc import Callable, Collection, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, replace
from datetime import date, datetime, timedelta
from pathlib import Path
from typing import Any

from django.conf import settings
from django.db import connection, connections, transaction

from mulin.core import gc_tuning
from mulin.core.indicators.compute import store_monthly_indicators
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from mulin.core.records import checks, idempotency
from mulin.core.records.models import Once
from mulin.demo import (
    articles,
    circulars,
    diaries,
    grids,
    layout,
    neighbourhood,
    people,
    personal_details,
    population,
    routine_repairs,
    sheets,
    staff,
    stories,
    units,
    walking_network,
    worklog,
    year,
)
from mulin.demo.attention import settle_old_attention_marks
from mulin.demo.clock import END, TODAY, hold_clock_at_end
from mulin.demo.context import DemoContext
from mulin.demo.dispatches import settle_unanswered_dispatches
from mulin.demo.neighbourhood import DemoPlaces
from mulin.demo.seeded_random import use_seeded_urandom
from mulin.operating_system import replace_path
from mulin.operations.demo_marker import BUILT_KEY, has_tables
from mulin.operations.django_setup import preload_slow_libraries
from mulin.operations.installing.schema_dump import migrate_database

SEED = 1
RESIDENTS = 5000

Progress = Callable[[str, int], None]  # what is being done, and how much of the whole in hundredths


class DemoIsWrong(RuntimeError):  # noqa: N818 - named by what it is
    """The error raised when the built demo fails verification or the target database is not empty."""


@dataclass(frozen=True)
class DemoOptions:
    """The options of a demo build: `communities` limits the stories (for tests), `verify` runs all checks.

    `showcase` adds what only a visitor needs: neighbours in all flats of the community that one enters, on top of
    `residents`, and the everyday questions and repairs that make each month as busy as the last.
    """

    seed: int = SEED
    residents: int = RESIDENTS
    communities: Collection[str] | None = None
    verify: bool = True
    showcase: bool = False


@dataclass(frozen=True)
class DemoInfo:
    """The date, seed and size of the demo that a database holds."""

    today: date
    seed: int
    residents: int
    actions: int
    skipped: int = 0  # filler steps that the rules refused

    @property
    def text(self) -> str:
        """The JSON form in which the demo's date, seed and size are stored."""
        return json.dumps([self.today.isoformat(), self.seed, self.residents, self.actions, self.skipped])


def find_installed_demo() -> DemoInfo | None:
    """Return the details of the demo in the database, or None if there is none or it has no tables."""
    return find_demo_info() if has_tables() else None


def find_demo_info() -> DemoInfo | None:
    """Return the details of the demo in an already migrated database, or None."""
    text = Once.objects.filter(key=BUILT_KEY).values_list("result", flat=True).first()
    if not text:
        return None
    day, *numbers = json.loads(text)  # an older demo has no count of skipped steps
    return DemoInfo(date.fromisoformat(day), *numbers)


def is_database_empty() -> bool:
    """Return whether the database has no tables or no places, so that a demo can be built in it."""
    return not has_tables() or not Place.objects.exists()


def _ignore_progress(_what: str, _hundredths: int) -> None:
    """Discard a progress report."""


def list_selected_demo_stories(options: DemoOptions) -> list[stories.Story]:
    """Return the demo's scripted cases (stories) to seed, limited to the communities chosen in the options."""
    all_stories = [
        *stories.load_all_demo_stories(),
        *year.load_open_matter_stories(),
        *routine_repairs.load_routine_repair_stories(),
    ]
    if options.showcase:
        all_stories += routine_repairs.load_showcase_repair_stories()

    communities = options.communities
    return [story for story in all_stories if communities is None or story.first.community in communities]


def list_needed_demo_photos(options: DemoOptions) -> Iterator[tuple[str, str]]:
    """Yield the caption and random seed (salt) of every photo that the demo's stories and articles need."""
    for story in list_selected_demo_stories(options):
        yield from ((step.text("photo"), story.key) for step in story.steps if step.text("photo"))
    for raw in articles.load_articles():
        yield from ((caption, "") for caption in raw.get("photos", ()))


def _create_residents(
    demo_places: DemoPlaces, story_list: Sequence[stories.Story], options: DemoOptions, now: datetime
) -> dict[tuple[str, str], Person]:
    """Create all residents, and return those who take part in the year: everybody but the showcase's neighbours."""
    this_year = TODAY.year
    households = people.generate_households(
        demo_places.town,
        list(stories.list_non_anonymous_story_voices(story_list)),
        residents=options.residents,
        seed=options.seed,
        year=this_year,
        visited=diaries.list_doors_in_demo_diaries(),
    )
    if not options.showcase:
        return people.create_demo_residents(demo_places, households, year=this_year, now=now)

    neighbours = people.generate_neighbours(demo_places.town, households, seed=options.seed, year=this_year)
    everybody = people.create_demo_residents(demo_places, [*households, *neighbours], year=this_year, now=now)
    people.create_empty_flats(demo_places)

    # Pairs and helpers are shared out by population, so the neighbours would draw them away from other communities.
    neighbour_homes = {f"{household[0].community} {household[0].door}" for household in neighbours}
    return {(home, name): person for (home, name), person in everybody.items() if home not in neighbour_homes}


def seed_database(options: DemoOptions, *, progress: Progress = _ignore_progress) -> DemoInfo:
    """Seed the whole demo into a migrated, empty database.

    Most seeders work through Mulin's own actions, as users would, and tally them in `stage.action_count`. That tally
    is only reported as the size of the demo.

    Raises
    ------
    DemoIsWrong
        The register, or something else, does not verify.

    """
    start = year.compute_setup_time()
    selected_stories = list_selected_demo_stories(options)
    preload_slow_libraries()  # loading them draws random bytes, which must not come out of the repeatable ones
    with hold_clock_at_end(), use_seeded_urandom(f"{options.seed} {TODAY} {options.residents}"):
        progress("楼栋和居民 · buildings and residents", 3)
        town = layout.generate_town_layout(options.seed)
        demo_places = neighbourhood.create_demo_places(town)
        walking_network.seed_network_and_facilities(demo_places, now=start)
        residents = _create_residents(demo_places, selected_stories, options, start)

        progress("单位和账号 · units and accounts", 8)
        groups = units.create_demo_units(demo_places, start)
        demo_staff = staff.create_demo_staff(demo_places, groups, now=start)
        stage = DemoContext(places=demo_places, people=residents, staff=demo_staff)
        stage.action_count += 2 * len(stage.staff.viewers)  # each login counts as created and given its role
        stage.action_count += units.seed_report_routing_rules(
            demo_places, groups, by=stage.staff.get_office_member(0), now=start
        )
        year_length = timedelta(days=366)

        def report_month_progress(night: datetime) -> None:
            share = (night - start) / year_length
            # From 12 to 82. The end weighs more: most pairs, courses and elections fall into the last weeks.
            percent_done = 12 + int(50 * share + 20 * share**8)
            progress(f"{night.year}年{night.month}月的工作 · work of {night:%Y-%m}", percent_done)

        year.seed_demo_year(stage, selected_stories, showcase=options.showcase, progress=report_month_progress)

        info = DemoInfo(TODAY, options.seed, Person.objects.count(), stage.action_count, stage.skipped_count)
        now = END
        progress("档案和台账 · records and work log", 84)
        personal_details.seed_resident_details(stage, seed=options.seed, now=now)
        if options.showcase:
            community = demo_places.communities[people.SHOWCASE_COMMUNITY]
            worker = stage.staff.get_worker(people.SHOWCASE_COMMUNITY, turn=0)
            population.seed_population_changes(community, worker, start=start, seed=options.seed)
            info = replace(info, residents=Person.objects.count())
        settle_old_attention_marks(now)
        settle_unanswered_dispatches(now)
        grids.seed_grids_and_saved_lists(stage, now)
        sheets.seed_form_templates(stage, now)
        circulars.seed_circulars(stage, now)
        worklog.seed_work_log(stage, now)
        store_monthly_indicators(now=now)  # only now, because the steps above add residents and events to last month
        idempotency.claim_form_token(BUILT_KEY, now=now)
        idempotency.store_form_token_result(BUILT_KEY, info.text)

    if options.verify:
        progress("核对数据 · verifying", 97)
        with hold_clock_at_end():
            findings = list(checks.run_integrity_checks())
        if findings:
            raise DemoIsWrong("\n".join(f"{finding.where}: {finding.what}" for finding in findings[:20]))

    progress("保存数据 · saving", 99)
    return info


@contextmanager
def use_scratch_database(target: Path, files: Path) -> Iterator[None]:
    """Point the default database and the media folder at scratch copies that replace the targets on success.

    Writes are not synced to disk meanwhile: after a crash the scratch file is simply discarded.
    """
    database_settings: dict[str, Any] = connections["default"].settings_dict
    original_settings = dict(database_settings)
    original_media_root = settings.MEDIA_ROOT
    scratch_database, scratch_files = _get_scratch_paths(target, files)
    _delete_database_and_media(scratch_database, scratch_files)
    connections.close_all()

    database_settings["NAME"] = scratch_database
    database_settings["OPTIONS"] = {
        **original_settings.get("OPTIONS", {}),
        "cached_statements": 4000,  # the year runs more distinct statements than the 128 that Python caches
        "init_command": "PRAGMA journal_mode=MEMORY; PRAGMA synchronous=OFF; PRAGMA recursive_triggers=ON;"
        "PRAGMA cache_size=-64000; PRAGMA locking_mode=EXCLUSIVE; PRAGMA temp_store=MEMORY;",
    }
    settings.MEDIA_ROOT = scratch_files

    try:
        yield
        connections.close_all()
        _delete_database_and_media(target, files)
        replace_path(scratch_database, target)
        scratch_files.mkdir(exist_ok=True)
        replace_path(scratch_files, files)
    finally:
        connections.close_all()
        database_settings.clear()
        database_settings.update(original_settings)
        settings.MEDIA_ROOT = original_media_root
        _delete_database_and_media(scratch_database, scratch_files)


def _get_scratch_paths(database: Path, files: Path) -> tuple[Path, Path]:
    return database.with_suffix(".building"), files.with_name(files.name + ".building")


def _get_demo_paths() -> tuple[Path, Path]:
    """Return the SQLite file and the media folder of the settings."""
    return Path(str(connection.settings_dict["NAME"])), Path(settings.MEDIA_ROOT)


def discard_unfinished_demo() -> None:
    """Delete what a killed build has left on SQLite; PostgreSQL rolls it back by itself."""
    if connection.vendor == "sqlite":
        _delete_database_and_media(*_get_scratch_paths(*_get_demo_paths()))


def _delete_database_and_media(database: Path, files: Path) -> None:
    for suffix in ("", "-wal", "-shm", "-journal"):
        database.with_name(database.name + suffix).unlink(missing_ok=True)
    if not files.is_dir():
        return

    for file in sorted(files.rglob("*"), reverse=True):  # contents come before their folder
        if file.is_dir():
            file.rmdir()
        else:
            file.unlink()
    files.rmdir()


@contextmanager
def reduce_garbage_collection() -> Iterator[None]:
    """Run the garbage collector rarely, as each pass rescans the long-lived objects of a demo build."""
    gc.freeze()
    try:
        with gc_tuning.reduce_garbage_collection():
            yield
    finally:
        gc.unfreeze()


@reduce_garbage_collection()
def build_demo(options: DemoOptions, *, progress: Progress = _ignore_progress) -> DemoInfo:
    """Build the whole demo or none of it: in a scratch file on SQLite, otherwise in one transaction."""
    progress("建立数据库 · database", 0)
    if connection.vendor == "sqlite":
        target, files = _get_demo_paths()
        target.parent.mkdir(parents=True, exist_ok=True)
        with use_scratch_database(target, files):
            migrate_database()
            return seed_database(options, progress=progress)

    migrate_database()
    if not is_database_empty():
        raise DemoIsWrong("数据库不是空的，无法写入演示数据。 The database is not empty.")

    with transaction.atomic():
        return seed_database(options, progress=progress)
