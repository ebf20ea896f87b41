"""Every form sent several times at once is done once; and the same act by several people at once.

A `Ground` is the world of the page samples with all the pages and forms that a crawl has found in it. The fixture
`walked` gives a function that loads it into the database. `ground.accepted` are its forms that accept plausible input.
"""

from __future__ import annotations

import re
import shutil
import threading
from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from datetime import timedelta
from itertools import cycle

import pytest
from django.core.cache import cache
from django.db import connection, connections
from django.utils import timezone

from mulin.apps.voice.actions import evaluations, intake, matters, unit_actions
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.models import Commitment, Evaluation
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.records import checks
from mulin.core.records.models import Entry
from mulin.core.refusals import Refusal
from tests.trust.crawler import Form, Ground, build_form_values, submit_crawled_form
from tests.world import World, build_jpeg, build_world

pytestmark = [pytest.mark.django_db(transaction=True), pytest.mark.both_databases]

Rows = dict[str, dict[object, tuple[object, ...]]]
PRESSES = 8
# How many times the forms are sent, in turn.
_EVERY_EIGHTH_FORM_OFTEN = (PRESSES, 2, 2, 2, 2, 2, 2, 2)
_EVERY_FORM_OFTEN = (PRESSES,)
# Two rows that record the same thing still differ in their ids, times and secrets, so those columns are not compared.
IGNORED_COLUMN_ENDINGS = (
    "id",
    "uuid",
    "at",
    "hash",
    "previous",
    "seq",
    "key",
    "number",
    "path",
    "secret",
    "mac",
    "pin",
    "password",
)
# Tables in which repeated rows are no fault, such as the sessions, counters and access log that each request writes.
IGNORED_TABLES = {
    "django_session",
    "access_attempt",
    "access_look",
    "records_once",
    "records_sealkey",
    "people_edit",  # one form may register two people; an edit made twice shows in its changes
    "records_found_idx",  # an internal table of SQLite's full-text index
}
# Columns that are compared although they have an ignored ending, because rightly distinct rows differ in nothing else.
TOLD_APART_BY = {
    "notifications_notification": ["number"],  # one sentence goes to several people
    "election_voter": ["person_id"],  # namesakes stand on one voters' list
    "care_stop": ["person_id"],  # the rows of a table differ only in the person
    "people_change": ["person_id"],
    "people_dwellingchange": ["dwelling_id"],
}


@pytest.fixture
def ground(transactional_db: None, walked: Callable[[], Ground], settings: object) -> Iterator[Ground]:
    settings.PASSWORD_HASHERS = ["tests.fast_hasher.QuickArgon2"]  # type: ignore[attr-defined]
    crawled_ground = walked()
    shutil.copytree(crawled_ground.files, settings.MEDIA_ROOT, dirs_exist_ok=True)  # type: ignore[attr-defined]
    yield crawled_ground
    cache.clear()


def run_together(pool: ThreadPoolExecutor, work: Callable[[int], object], times: int) -> list[object]:
    """Start `work` in several threads of the pool at once; return each one's result or exception."""
    barrier = threading.Barrier(times)

    def wait_and_work(number: int) -> object:
        barrier.wait()
        return work(number)

    futures = [pool.submit(wait_and_work, number) for number in range(times)]
    return [future.exception() or future.result() for future in futures]


@contextmanager
def open_thread_pool(count: int) -> Iterator[ThreadPoolExecutor]:
    """Threads that keep their connections to the end, as those of a server do: a new one is slow for a while."""
    with ThreadPoolExecutor(count) as pool:
        try:
            yield pool
        finally:
            run_together(pool, lambda _number: connections.close_all(), count)


def run_concurrently(work: Callable[[int], object], times: int = PRESSES) -> list[object]:
    """Start `work` in several new threads at once; return each one's result or exception."""
    with open_thread_pool(times) as pool:
        return run_together(pool, work, times)


def read_last_writes() -> set[tuple[str, int]]:
    """Each table with the last transaction of PostgreSQL that left a row in it."""
    tables = sorted(set(connection.introspection.table_names()) - IGNORED_TABLES)
    selects = (f"SELECT %s, max(xmin::text::bigint) FROM {connection.ops.quote_name(table)}" for table in tables)  # noqa: S608 - the database's own names
    with connection.cursor() as cursor:
        cursor.execute(" UNION ALL ".join(selects), tables)
        return set(cursor.fetchall())


def read_rows(tables: Iterable[str]) -> Rows:
    """Return the rows of these tables by table and primary key, each with only the columns that are compared."""
    rows_by_table: Rows = {}
    with connection.cursor() as cursor:
        for table in tables:
            cursor.execute(f"SELECT * FROM {connection.ops.quote_name(table)}")  # noqa: S608 - the database's own names
            names = [name for name, *_details in cursor.description]
            compared_columns = [index for index, name in enumerate(names) if not name.endswith(IGNORED_COLUMN_ENDINGS)]
            compared_columns += [names.index(name) for name in TOLD_APART_BY.get(table, ())]
            rows_by_table[table] = {
                row[0]: tuple(_mask_identifiers(row[index]) for index in compared_columns) for row in cursor.fetchall()
            }

    return rows_by_table


def _mask_identifiers(value: object) -> object:
    """Replace UUIDs and SHA-256 hashes, in which two otherwise equal rows would differ."""
    text = value if isinstance(value, str) else repr(value)
    return re.sub(r"[0-9a-f]{8}-?[0-9a-f]{4}-?[0-9a-f]{4}-?[0-9a-f]{4}-?[0-9a-f]{12}|[0-9a-f]{64}", "·", text)


def find_duplicate_rows(before: Rows, after: Rows) -> list[str]:
    """Describe each new row that was written more than once."""
    duplicates = []
    for table, rows in after.items():
        new_rows = Counter(row for key, row in rows.items() if key not in before[table])
        duplicates += [f"{table}: {row} × {count}" for row, count in new_rows.items() if count > 1]
    return duplicates


def has_once_token(form: Form) -> bool:
    """Return whether a form guards against being done twice, by a one-time `key` or by the version it is `based_on`."""
    # The gallery at /gallery/ shows a sample of every UI component. Its form saves nothing.
    is_sample_of_gallery = "gallery" in form.action
    return ("key" in form.fields or "based_on" in form.fields) and not is_sample_of_gallery


def submit_at_once(pool: ThreadPoolExecutor, form: Form, times: int) -> list[object]:
    """Send the form with equal values from several threads; return each one's status code or exception."""
    values = build_form_values(form)
    return run_together(pool, lambda _number: submit_crawled_form(form, copy_files(values)).status_code, times)


@pytest.mark.postgresql  # SQLite lets one write at a time, so it would show less
@pytest.mark.usefixtures("_unset_paper")
@pytest.mark.parametrize(
    "presses", [_EVERY_EIGHTH_FORM_OFTEN, pytest.param(_EVERY_FORM_OFTEN, marks=pytest.mark.soak)], ids=str
)
def test_every_form_with_a_token_is_done_once(ground: Ground, presses: tuple[int, ...]) -> None:
    """Send each form with a token several times at once: no new row may be there twice, and the register must verify.

    Nothing is rolled back between the forms, so some are refused because of what earlier ones did. Those prove nothing,
    and more than 80 must therefore be accepted.
    """
    forms = [form for form in ground.accepted if has_once_token(form)]

    assert len(forms) > 80

    accepted_count = 0
    faults = []
    last_writes = read_last_writes()
    known_rows = read_rows(table for table, _transaction in last_writes)
    with open_thread_pool(PRESSES) as pool:
        for form, times in zip(forms, cycle(presses)):
            statuses = submit_at_once(pool, form, times)
            if not all(isinstance(code, int) and code < 500 for code in statuses):
                faults.append(f"{form} {statuses}")

            # Only the tables whose last transaction has changed are read again.
            writes_after_form = read_last_writes()
            written_tables = [table for table, _transaction in writes_after_form - last_writes]
            rows_after_form = read_rows(written_tables)
            faults += [f"{form} {row}" for row in find_duplicate_rows(before=known_rows, after=rows_after_form)]

            last_writes = writes_after_form
            known_rows |= rows_after_form
            if any(code in {200, 302} for code in statuses):
                accepted_count += 1

    assert not faults, "\n".join(faults)
    assert accepted_count > 80
    assert list(checks.run_integrity_checks()) == []


def copy_files(values: dict[str, object]) -> dict[str, object]:
    """The same fields; each request reads a file from its beginning."""
    return {
        name: type(value)(value.getvalue()) if hasattr(value, "getvalue") else value for name, value in values.items()
    }


@pytest.fixture
def world(transactional_db: None) -> World:
    return build_world()


def count_successes(outcomes: list[object]) -> int:
    return sum(not isinstance(outcome, Exception) for outcome in outcomes)


def list_crashes(outcomes: list[object]) -> list[Exception]:
    errors = [outcome for outcome in outcomes if isinstance(outcome, Exception)]
    return [error for error in errors if not isinstance(error, Refusal)]


def test_concurrent_acceptances_and_evaluations_count_once(world: World) -> None:
    now = timezone.now()
    slip = intake.record_voice(
        by=world.worker, now=now, words="灯不亮", channel="counter", place=world.door, speaker=Speaker(name="王")
    )
    number = slip.voice.thread.number
    matters.open_matter(
        number=number, title="楼道灯", description="坏了", category="shared", klass="ordinary", ask=world.property,
        by=world.worker, now=now,
    )  # fmt: skip

    # The unit that was asked and another one accept at once.
    def accept(turn: int) -> object:
        unit = world.unit if turn % 2 == 0 else world.water_unit
        return unit_actions.accept_matter(number=number, by=unit, now=now)

    outcomes = run_concurrently(accept)
    assert Entry.objects.filter(verb="accepted").count() == 1
    assert count_successes(outcomes) == 1

    # The unit makes several promises at once, and delivers those that stand.
    due = to_local_date(now) + timedelta(days=2)
    outcomes = run_concurrently(
        lambda turn: unit_actions.make_commitment(number=number, what=f"换灯{turn}", due=due, by=world.unit, now=now)
    )
    assert not list_crashes(outcomes)

    open_commitments = list(Commitment.objects.filter(delivered_at=None, dropped_at=None))
    for promise in open_commitments:
        unit_actions.deliver_commitment(
            number=number,
            commitment=promise.uuid,
            text="换了",
            photos=[unit_actions.Photo(build_jpeg())],
            by=world.unit,
            now=now,
        )

    # The holder of the slip sends contradicting evaluations at once.
    holder = Viewer(slips=frozenset([number]))

    def judge(turn: int) -> object:
        return evaluations.record_evaluation(
            voice=number, heard=True, solved=turn % 2 == 0, satisfied=5, how="slip", by=holder, now=now, key=f"j{turn}"
        )

    outcomes = run_concurrently(judge)
    assert not list_crashes(outcomes)
    assert Evaluation.objects.count() == 1
    assert count_successes(outcomes) == 1
    assert list(checks.run_integrity_checks()) == []
