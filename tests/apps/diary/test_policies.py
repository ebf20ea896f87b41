"""Who reads a diary: its writer, and a successor what was handed over. No role opens it.

The test returns named rows, and `access_table` asserts that exactly the roles beside a row's name get a yes to the
questions in the heading above it:

- `visible`: is the row shown for this purpose?
- `may`: is this action on the row allowed?
- `check`: does the function passed under this keyword give a true value for the viewer and the row, and no 404?
- `query`: is the row among those that the function passed under this keyword returns for the viewer?
"""

from mulin.apps.diary.models import DiaryEntry, DiaryHandOver
from mulin.apps.diary.queries import entries
from tests.access.tables import access_table
from tests.access.town import HOUR, NOW, TODAY


def list_due_entries(viewer):
    open_items = entries.select_open_diary_items(viewer)
    return [due_item.entry for due_item in entries.load_due_diary_items(open_items, today=TODAY)]


def get_handover_time_of_diary(viewer, entry):
    """Return when the entry's diary was handed to the viewer. The answer is the same for every entry of one author."""
    return entries.get_diary_handover_time(viewer, entry.author)


@access_table(
    DiaryEntry,
    """
    visible: list read print | may: read
        before the handover     worker other_worker
        at the handover         worker other_worker
        after the handover      worker
        the secretary's         secretary
        without an author       NOBODY
        at her former place     NOBODY
    visible: search export | may: own
        at her former place     NOBODY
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
    handed_at=get_handover_time_of_diary,
    due=list_due_entries,
)
def test_who_reads_a_diary_entry(town):
    worker = town.ref("worker")
    handed_at = NOW - 2 * HOUR
    # The worker handed her diary to other_worker, and to the office, whose handover has ended.
    town.make(DiaryHandOver, author=worker, successor=town.ref("other_worker"), at=handed_at)
    town.make(DiaryHandOver, author=worker, successor=town.ref("office"), at=handed_at, ended_at=NOW)
    return {
        "before the handover": town.make(DiaryEntry, author=worker, received_at=handed_at - HOUR),
        "at the handover": town.make(DiaryEntry, author=worker, received_at=handed_at),
        "after the handover": town.make(DiaryEntry, author=worker, received_at=handed_at + HOUR, follow_on=TODAY),
        "the secretary's": town.make(DiaryEntry, author=town.ref("secretary"), received_at=handed_at - HOUR),
        "without an author": town.make(DiaryEntry, author=""),
        "at her former place": town.make(DiaryEntry, author=worker, place=town.there, follow_on=TODAY),
    }


@access_table(
    DiaryEntry,
    """
    visible: shared read | may: read
        any other               worker secretary office
    visible: list print | may: list own
        any other               worker
    """,
)
def test_who_reads_a_shared_note(town):
    note = {"author": town.ref("worker"), "place": town.resident.place, "is_shared": True}
    about_resident = town.make(DiaryEntry, **note)
    about_resident.people.add(town.resident)
    return {"about a resident": about_resident, "about a place": town.make(DiaryEntry, **note)}
