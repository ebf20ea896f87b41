"""The diary's pages send a constant number of queries, and due items are paginated in the database."""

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

MAX_QUERIES = 13


def fill_diary(world: World, count: int) -> None:
    """Write entries that each have a thing to watch; every second one has a day for following up as well."""
    now = timezone.now()
    for index in range(count):
        due_on = to_local_date(now) + timedelta(days=index % 7 - 3)  # from three days ago to three days ahead
        resolution = Resolution("watched", whom="物业", due_on=due_on)
        heard_at = now - timedelta(hours=index)
        note = DiaryInput(
            text=f"灯不亮 {index}",
            community=world.gh,
            door="3-201",
            heard_at=heard_at,
            written_at=heard_at,
            follow_on=to_local_date(now) if index % 2 else None,
            settled=resolution,
        )
        entry = entries.save_diary_entry(note=note, by=world.worker, now=now)
        entries.tag_diary_entry(uuid=entry.uuid, people=[str(world.wang.uuid)], household="", by=world.worker, now=now)
        entries.create_voice_from_diary_entry(
            uuid=entry.uuid, words="灯", place=world.door, person=None, by=world.worker, now=now
        )


def test_a_page_asks_the_database_as_often_for_sixty_entries_as_for_five(world: World) -> None:
    client = signed_in("gh-worker", "worker", world.gh)
    query_limits = dict.fromkeys(["", "?q=灯不亮", "?page=2", "?year=2026", "due/"], MAX_QUERIES)
    # A namesake is looked for, and the look is written down.
    query_limits[f"about/{world.wang.uuid}/"] = MAX_QUERIES + 5
    first_counts: dict[str, int] = {}

    for entry_count in (5, 55):
        fill_diary(world, entry_count)
        for path, limit in query_limits.items():
            client.get(f"/desk/diary/{path}")
            with CaptureQueriesContext(connection) as captured_queries:
                assert client.get(f"/desk/diary/{path}").status_code == 200
            first_counts.setdefault(path, len(captured_queries))
            assert len(captured_queries) == first_counts[path], path
            assert len(captured_queries) <= limit, path


def test_what_is_due_is_cut_into_pages_by_the_database(world: World) -> None:
    fill_diary(world, 30)
    before_all_due_days = date(2000, 1, 1)
    after_all_due_days = date(3000, 1, 1)
    worker = signed_in("gh-worker", "worker", world.gh)
    # The view paginates only the keys of the due items (dates and ids), so the items themselves are loaded here.
    key_pages = [list(worker.get(f"/desk/diary/due/?page={page_number}").context["page"]) for page_number in (1, 2, 3)]
    pages = [queries.load_due_diary_items(keys, today=before_all_due_days) for keys in key_pages]

    assert [len(page) for page in pages] == [20, 20, 5]  # 30 things and 15 follow-ups

    due_items = [due_item for page in pages for due_item in page]
    assert [due_item.due_on for due_item in due_items] == sorted(due_item.due_on for due_item in due_items)
    assert len({(due_item.entry, due_item.thing) for due_item in due_items}) == 45
    assert sum(due_item.thing is None for due_item in due_items) == 15

    with CaptureQueriesContext(connection) as captured_queries:
        worker.get("/desk/diary/due/?page=2")
    assert sum("LIMIT 20 OFFSET 20" in query["sql"] for query in captured_queries) == 1

    # How many are open, and how many of them are overdue.
    assert queries.count_open_diary_items(world.worker, today=after_all_due_days) == (45, 45)
    assert queries.count_open_diary_items(world.worker, today=before_all_due_days) == (45, 0)
