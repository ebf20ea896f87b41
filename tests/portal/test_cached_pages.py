"""A worker's cached pages end with any write to the database, by whichever connection, and are hers alone."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from datetime import date, datetime, timedelta
from functools import partial
from itertools import count

import pytest
from django.core.cache import cache
from django.db import connection, transaction
from django.test import Client
from django.test.utils import CaptureQueriesContext
from django.urls import reverse
from django.utils import timezone, translation

from mulin.apps.voice.actions import answering
from mulin.apps.voice.models import Commitment, Matter
from mulin.core.access.models import Login, RoleGrant
from mulin.core.gate import Viewer
from mulin.core.records import fragment_cache
from mulin.core.records.queries import head
from tests.apps.voice.test_main_job import heard, opened
from tests.browsers import signed_in
from tests.world import NOON, World, build, later

pytestmark = pytest.mark.django_db(transaction=True)


@pytest.fixture
def world(monkeypatch: pytest.MonkeyPatch) -> Iterator[World]:
    """A matter with a promise that is overdue. The clock stands still, so that no minute ends."""
    now = timezone.now()
    monkeypatch.setattr(timezone, "now", lambda: now)
    monkeypatch.setattr(fragment_cache, "SECONDS", 60)
    cache.clear()
    world = build()
    number = heard(world).voice.thread.number
    opened(world, number)
    answering.promise(number=number, what="刷墙", due=date(2026, 3, 6), by=world.unit, now=later(hours=2))
    yield world
    cache.clear()


def elsewhere(act: Callable[[], object]) -> object:
    """Run it on a connection of its own, as another server process would."""

    def run() -> object:
        try:
            return act()
        finally:
            connection.close()

    with ThreadPoolExecutor(1) as pool:
        return pool.submit(run).result()


def cached(browser: Client, address: str) -> str:
    """The page, once it is served without reading a matter."""
    browser.get(address)
    with CaptureQueriesContext(connection) as asked:
        page = browser.get(address).text
    if connection.vendor == "sqlite":  # PostgreSQL's version also changes when another test writes in its own database
        assert not [query for query in asked if "voice_matter" in query["sql"]]
    return page


def test_today_follows_writes_that_make_no_entry(world: World) -> None:
    worker, before = signed_in("gh-worker", "worker", world.gh), head()
    assert "刷墙" in cached(worker, "/desk/")
    elsewhere(lambda: Commitment.objects.update(delivered_at=NOON))
    assert "刷墙" not in worker.get("/desk/").text
    assert "刷墙" not in cached(worker, "/desk/")
    elsewhere(lambda: Commitment.objects.update(delivered_at=None))
    assert "刷墙" in worker.get("/desk/").text
    Commitment.objects.update(delivered_at=NOON)
    assert "刷墙" not in worker.get("/desk/").text
    assert head() == before


@pytest.mark.once
def test_it_is_built_for_each_viewer_question_language_minute_and_connection(world: World) -> None:
    turns = count()

    def ask(viewer: Viewer = world.worker, question: str = "a", now: datetime = NOON) -> int:
        return fragment_cache.until_changed(lambda: next(turns), viewer, question, now=now)

    assert [ask(), ask(), ask(viewer=world.clerk), ask(question="b")] == [0, 0, 1, 2]
    assert [ask(now=NOON + timedelta(seconds=59)), ask(now=NOON + timedelta(minutes=1))] == [0, 3]
    with translation.override("en"):
        assert ask() == 4
    with transaction.atomic():
        assert [ask(), ask()] == [5, 6]
    for turn in (7, 8):  # SQLite's counters begin again with each connection
        connection.close()
        elsewhere(lambda: Login.objects.update(sentences="好的"))
        assert ask() == turn


def test_nobody_reads_what_was_cached_for_another(world: World) -> None:
    worker, stranger = signed_in("gh-worker", "worker", world.gh), signed_in("yx-worker", "worker", world.yx)
    matter, search = Matter.objects.get(), reverse("search")
    link, pages = f"/desk/matter/{matter.thread.number}/", ("/desk/", f"{search}?q={matter.title[:2]}")
    for address in pages:
        assert link in cached(worker, address)
        assert link not in stranger.get(address).text
    assert link not in worker.get(f"{search}?q=没有的事").text
    elsewhere(lambda: RoleGrant.objects.filter(login__username="gh-worker").update(place=world.yx))
    assert not [address for address in pages if link in worker.get(address).text]


def test_the_pages_of_a_unit_and_of_the_office_follow_a_write(world: World) -> None:
    unit, office = signed_in("unit-gh-property", None, world.gh), signed_in("office-1", "office", world.street)
    for browser, address, title in ((unit, "/unit/", "门铃不响"), (office, reverse("reports:office"), "水管漏水")):
        assert title not in cached(browser, address)
        elsewhere(partial(Matter.objects.update, title=title))
        assert title in browser.get(address).text
