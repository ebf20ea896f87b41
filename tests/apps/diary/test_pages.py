"""The diary's pages cost the same however much stands in it; what is due comes page by page from the database."""

from __future__ import annotations

from datetime import date, timedelta

from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.utils import timezone

from mulin.apps.diary.actions import entries
from mulin.apps.diary.actions.entries import DiaryInput, Resolution
from mulin.apps.diary.queries import entries as queries
from mulin.core.dates import to_local_date
from tests.browsers import signed_in
from tests.world import World

MOST = 12


def fill(world: World, count: int) -> None:
    now = timezone.now()
    for n in range(count):
        pressed = Resolution("watched", whom="物业", due_on=to_local_date(now) + timedelta(days=n % 7 - 3))
        at = now - timedelta(hours=n)
        note = DiaryInput(
            text=f"灯不亮 {n}",
            community=world.gh,
            door="3-201",
            heard_at=at,
            written_at=at,
            follow_on=to_local_date(now) if n % 2 else None,
            settled=pressed,
        )
        entry = entries.save_diary_entry(note=note, by=world.worker, now=now)
        entries.tag_diary_entry(uuid=entry.uuid, people=[str(world.wang.uuid)], household="", by=world.worker, now=now)
        entries.create_voice_from_diary_entry(
            uuid=entry.uuid, words="灯", place=world.door, person=None, by=world.worker, now=now
        )


def test_a_page_asks_the_database_as_often_for_sixty_entries_as_for_five(world: World) -> None:
    page = signed_in("gh-worker", "worker", world.gh)
    most = dict.fromkeys(["", "?q=灯不亮", "?page=2", "?year=2026", "due/"], MOST)
    most[f"about/{world.wang.uuid}/"] = MOST + 5  # a namesake is looked for, and the look is written down
    first: dict[str, int] = {}
    for more in (5, 55):
        fill(world, more)
        for path, limit in most.items():
            page.get(f"/desk/diary/{path}")
            with CaptureQueriesContext(connection) as seen:
                assert page.get(f"/desk/diary/{path}").status_code == 200
            assert first.setdefault(path, len(seen)) == len(seen) <= limit, path


def test_what_is_due_is_cut_into_pages_by_the_database(world: World) -> None:
    fill(world, 30)
    today = date(2000, 1, 1)
    worker = signed_in("gh-worker", "worker", world.gh)
    keys = [list(worker.get(f"/desk/diary/due/?page={n}").context["page"]) for n in (1, 2, 3)]
    pages = [queries.load_due_diary_items(page, today=today) for page in keys]
    assert [len(page) for page in pages] == [20, 20, 5]
    rows = [row for page in pages for row in page]
    assert [row.on for row in rows] == sorted(row.on for row in rows)
    assert len({(row.entry.pk, row.thing and row.thing.pk) for row in rows}) == 45
    assert sum(row.thing is None for row in rows) == 15
    with CaptureQueriesContext(connection) as seen:
        worker.get("/desk/diary/due/?page=2")
    assert sum("LIMIT 20 OFFSET 20" in query["sql"] for query in seen) == 1
    assert queries.count_open_diary_items(world.worker, today=date(3000, 1, 1)) == (45, 45)
    assert queries.count_open_diary_items(world.worker, today=today) == (45, 0)
