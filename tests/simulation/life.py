"""One seed's life: some months of one installation, in which the walker works and events happen."""

from __future__ import annotations

import logging
import random
from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta
from pathlib import Path
from random import Random
from shutil import copytree
from tempfile import mkdtemp
from unittest.mock import patch

from django.core.cache import cache
from django.test import override_settings
from time_machine import TimeMachineFixture

from mulin.core.practices.state import broadcast_feature_switch_change
from mulin.demo.clock import END
from tests.demo.conftest import Home, use_demo_home
from tests.demo.fixed_demo import FixedDemo
from tests.mission.installation import FORTY_RESIDENTS
from tests.simulation import audits, founding, life_events, recipes
from tests.simulation.community import FIRST_DAY, Community, describe_exception
from tests.simulation.faults import Fault, Promise
from tests.simulation.life_events import Event
from tests.simulation.pages import REFERENCE_NUMBER, Page
from tests.simulation.restoring import restore_backup
from tests.simulation.steps import Outcome, Step, take_step
from tests.simulation.tables import filter_rows
from tests.simulation.walker import Walker
from tests.snapshot import Snapshot, take_snapshot

# Each event with the part of the life in which it happens, from 0 to 1, and how often.
EVENTS: tuple[tuple[Event, float, float, int], ...] = (
    (founding.issue_cards, 0, 0, 1),
    (recipes.adopt_map, 0, 0.1, 1),
    (recipes.open_lending_room, 0, 0.02, 1),
    (recipes.start_pairs, 0, 0.02, 1),
    (recipes.open_books, 0, 0.02, 1),
    (recipes.credit_hours, 0, 0.02, 1),
    (recipes.start_survey, 0, 0.4, 1),
    (recipes.count_recommendations, 0, 0.02, 1),
    (recipes.pass_resolution, 0.02, 0.2, 1),
    (recipes.hold_hearing, 0.1, 0.5, 1),
    (life_events.report_in_private, 0, 0.5, 3),
    (life_events.write_private_note, 0, 0.4, 1),
    (life_events.call_hotline_in_confidence, 0, 0.3, 1),
    (life_events.report_danger, 0, 0.8, 2),
    (life_events.raise_alarm, 0, 0.8, 2),
    (life_events.register_birth, 0, 0.8, 1),
    (life_events.withdraw_number, 0.1, 0.4, 1),
    (life_events.take_back_death, 0.2, 0.8, 1),
    (life_events.register_death, 0.2, 0.6, 2),
    (life_events.register_move_away, 0.4, 0.8, 1),
    (life_events.erase_resident, 0.4, 0.9, 2),
    (life_events.let_days_pass, 0.05, 1, 12),
    (life_events.let_week_pass, 0.5, 0.9, 1),
    (audits.audit_installation, 0.3, 0.8, 2),
    (restore_backup, 0.85, 0.9, 1),
    (life_events.let_worker_leave, 0.92, 0.92, 1),
    (audits.audit_installation, 1, 1, 1),
)
LAST_DAYS = 0.93


@dataclass(eq=False)
class Record:
    """A step that was taken."""

    number: int
    step: Step
    story: list[str]
    urls: str  # every address that it opened
    written: str  # every value that it stored
    new_numbers: list[str]  # the reference numbers that it gave out
    has_waited: bool  # it ended on a later day


@dataclass
class Life:
    seed: int
    length: int
    records: list[Record] = field(default_factory=list)
    faults: dict[Fault, int] = field(default_factory=dict)  # with the step that first showed each
    stored_routes: Counter[str] = field(default_factory=Counter)
    refusals: dict[str, str] = field(default_factory=dict)  # of the forms and events that never got through
    request_count: int = 0


@dataclass(frozen=True)
class Beginning:
    """An installation as a life finds it."""

    snapshot: Snapshot
    files: Path
    moment: datetime
    residents: Sequence[str]
    logins: dict[str, int]


class _ErrorLog(logging.Handler):
    """Reports the errors that Mulin logs and then goes on from."""

    def __init__(self, community: Community) -> None:
        super().__init__(logging.ERROR)
        self.community = community

    def emit(self, record: logging.LogRecord) -> None:
        if record.exc_info and record.exc_info[1]:
            self.community.report(Promise.WORKS, record.name, describe_exception(record.exc_info[1]))


@contextmanager
def draw_secrets_from(dice: Random) -> Iterator[None]:
    """Let uuids, tokens and codes come from the seed, so that a life has the same addresses each time."""
    with (
        patch("os.urandom", dice.randbytes),
        patch.object(random.SystemRandom, "randbytes", lambda _self, count: dice.randbytes(count)),
        patch.object(random.SystemRandom, "getrandbits", lambda _self, count: dice.getrandbits(count)),
    ):
        yield


class Simulation:
    """Lives in the test database. Each kind of installation is set up once, and restored for each life."""

    clock: TimeMachineFixture  # of the running test

    def __init__(self, empty: Snapshot, folder: Path) -> None:
        self._empty = empty
        self._folder = folder
        self._beginnings: dict[bool, Beginning] = {}
        self._demo_beginning: Beginning | None = None

    @property
    def starts_from_demo(self) -> bool:
        return self._demo_beginning is not None

    def start_from_demo(self, fixed_demo: FixedDemo) -> None:
        """Let every later life begin in a copy of the demo, which needs SQLite."""
        folder = fixed_demo.copy_to(self._folder / "demo")
        home = Home(folder / "mulin.sqlite3", folder / "files")
        with use_demo_home(home):
            self._demo_beginning = Beginning(
                snapshot=take_snapshot(),
                files=home.files,
                moment=END + timedelta(hours=1),
                residents=founding.choose_demo_residents(),
                logins=founding.map_demo_logins(),
            )

    def live(self, seed: int, length: int) -> Life:
        """Let the walker choose `length` steps, with the events between them."""
        life = Life(seed, length)
        dice = Random(seed)
        events = _schedule_events(dice, length, with_recipes=not self.starts_from_demo)

        with self.begin(seed) as community:
            walker = Walker(community, dice)
            page = None
            for position in range(length + 1):
                walker.is_last_days = position > LAST_DAYS * length
                for event in events.get(position, [None]):
                    step = Step(event=event) if event else walker.choose_step(page)
                    outcome = _take_recorded_step(community, life, len(life.records), step, page)
                    walker.learn(step, outcome, community.exchanges)
                    page = outcome.page
                    if event and outcome.refusal:
                        life.refusals[event.__name__] = outcome.refusal

        life.refusals |= {name: why for name, why in walker.refusals.items() if not walker.successes[name]}
        return life

    def repeat(self, seed: int, records: list[Record]) -> Life:
        """Take some of a life's steps again. Reference numbers run on, so they are exchanged for the new ones."""
        life = Life(seed, len(records))
        new_numbers: dict[str, str] = {}

        def renumber(url: str) -> str:
            return REFERENCE_NUMBER.sub(lambda match: new_numbers.get(match[0], match[0]), url)

        with self.begin(seed) as community:
            page = None
            for record in records:
                step = replace(record.step, url=renumber(record.step.url), link=renumber(record.step.link))
                page = _take_recorded_step(community, life, record.number, step, page).page
                new_numbers |= dict(zip(record.new_numbers, life.records[-1].new_numbers, strict=False))
        return life

    @contextmanager
    def begin(self, seed: int) -> Iterator[Community]:
        """Yield the installation with which a seed begins."""
        beginning = self._demo_beginning or self._get_new_installation(seed)

        _restore_database(beginning.snapshot)
        self.clock.move_to(beginning.moment, tick=False)
        community = Community(founding.open_account(beginning.residents), dict(beginning.logins), self.clock)
        error_log = _ErrorLog(community)
        logging.getLogger("mulin").addHandler(error_log)
        community.cleanup.callback(logging.getLogger("mulin").removeHandler, error_log)

        own_files = copytree(beginning.files, mkdtemp(dir=self._folder), dirs_exist_ok=True)
        with override_settings(MEDIA_ROOT=Path(own_files)), community.cleanup:
            yield community

    def _get_new_installation(self, seed: int) -> Beginning:
        """Return a street for an even seed, and one community with two workers for an odd one."""
        is_street = seed % 2 == 0
        if is_street not in self._beginnings:
            self._beginnings[is_street] = self._set_up(is_street=is_street)
        return self._beginnings[is_street]

    def _set_up(self, *, is_street: bool) -> Beginning:
        _restore_database(self._empty)
        self.clock.move_to(FIRST_DAY, tick=False)
        files = Path(mkdtemp(dir=self._folder))
        with override_settings(MEDIA_ROOT=files), draw_secrets_from(Random("setting up")):
            founding.set_up_places_and_people(is_street=is_street)
        return Beginning(take_snapshot(), files, FIRST_DAY.replace(hour=10), FORTY_RESIDENTS, founding.map_logins())


def _restore_database(snapshot: Snapshot) -> None:
    """Restore a snapshot, and make the process forget what it has read of the last life."""
    snapshot.restore()
    cache.clear()
    broadcast_feature_switch_change()


def _schedule_events(dice: Random, length: int, *, with_recipes: bool) -> dict[int, list[Event | None]]:
    """The recipes give a new installation its first map, pairs and books, all of which the demo has."""
    events: dict[int, list[Event | None]] = {}
    for event, earliest, latest, times in EVENTS:
        if event.__module__ == recipes.__name__ and not with_recipes:
            continue
        for _time in range(times):
            events.setdefault(round(dice.uniform(earliest, latest) * length), []).append(event)
    return events


def _take_recorded_step(community: Community, life: Life, number: int, step: Step, page: Page | None) -> Outcome:
    community.dice = Random(f"{life.seed} {number}")
    community.exchanges = []
    community.story = []
    community.faults = []
    first_day = community.today
    last_thread_id = filter_rows("records.Thread").values_list("pk", flat=True).last() or 0

    with draw_secrets_from(Random(f"secrets {life.seed} {number}")):
        outcome = take_step(community, step, page)

    urls = " ".join(exchange.url for exchange in community.exchanges)
    written = " ".join(write.values for exchange in community.exchanges for write in exchange.writes)
    new_numbers = filter_rows("records.Thread", pk__gt=last_thread_id).values_list("number", flat=True)
    has_waited = community.today > first_day
    life.records.append(Record(number, step, community.story, urls, written, list(new_numbers), has_waited))

    for fault in community.faults:
        if not fault.is_exempt:
            life.faults.setdefault(fault, number)
    life.stored_routes = community.stored_routes
    life.request_count = community.request_count
    return outcome
