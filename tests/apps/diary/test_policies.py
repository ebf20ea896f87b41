"""Who reads a diary: its writer, and a successor what was handed over. No role opens it."""

from mulin.apps.diary.models import DiaryEntry, DiaryHandOver
from mulin.apps.diary.queries import entries
from tests.access.tables import access_table
from tests.access.town import HOUR, NOW, TODAY


def list_due_entries(viewer):
    open_items = entries.select_open_diary_items(viewer)
    return [due_item.entry for due_item in entries.load_due_diary_items(open_items, today=TODAY)]


@access_table(
    DiaryEntry,
    """
    visible: list read print | may: read
        before the handover     worker other_worker
        at the handover         worker other_worker
        after the handover      worker
        the secretary's         secretary
        without an author       NOBODY
    visible: search export | may: own
        the secretary's         secretary
        without an author       NOBODY
        any other               worker
    check: handed_at
        the secretary's         NOBODY
        without an author       NOBODY
        any other               other_worker
    query: due
        after the handover      worker
        any other               NOBODY
    """,
    handed_at=lambda viewer, entry: entries.get_diary_handover_time(viewer, entry.author),
    due=list_due_entries,
)
def test_who_reads_a_diary_entry(town):
    worker = town.ref("worker")
    handed_at = NOW - 2 * HOUR
    town.make(DiaryHandOver, author=worker, successor=town.ref("other_worker"), at=handed_at)
    town.make(DiaryHandOver, author=worker, successor=town.ref("office"), at=handed_at, ended_at=NOW)
    return {
        "before the handover": town.make(DiaryEntry, author=worker, received_at=handed_at - HOUR),
        "at the handover": town.make(DiaryEntry, author=worker, received_at=handed_at),
        "after the handover": town.make(DiaryEntry, author=worker, received_at=handed_at + HOUR, follow_on=TODAY),
        "the secretary's": town.make(DiaryEntry, author=town.ref("secretary"), received_at=handed_at - HOUR),
        "without an author": town.make(DiaryEntry, author=""),
    }
