"""A fixture that fails a test if the product writes residents, tags, identity numbers or flats outside the journal."""

from __future__ import annotations

import re
import traceback
from collections.abc import Iterator

import pytest
from django.db import connection

from mulin.core.people.journal import get_open_edit

ROLL_WRITE = re.compile(r'(INSERT INTO|UPDATE|DELETE FROM) "people_(person|mark|identitynumber|dwelling)"')
# The functions that write those tables and change no fact of a resident, or take the history along.
OUTSIDE_THE_JOURNAL = {
    "create_guest": "a guest is not on the roll",
    "delete_imported_dwelling": "deletes a flat with its history, and a guest",
    "confirm_resident_marks_still_true": "a tag's day of review is no fact of the resident",
    "retire_resident_mark_kind": "deletes the tags with their history",
    "delete_unused_people": "deletes the records with their history",
    "erase_person": "deletes the record with its history",
    "erase_person_and_traces": "removes a name from records and from their history alike",
}


def list_product_callers() -> list[str]:
    """List the product's functions on the stack, except a model's own `save`, which a test's set-up calls too."""
    frames = (frame for frame, _line in traceback.walk_stack(None))
    names = (frame.f_code.co_name for frame in frames if frame.f_globals.get("__name__", "").startswith("mulin."))
    return [name for name in names if name != "save"]


@pytest.fixture
def journal_guard() -> Iterator[None]:
    unrecorded_writes = []

    def watch_statement(execute, sql, params, many, context):
        if ROLL_WRITE.match(sql):
            try:
                get_open_edit()
            except RuntimeError:
                callers = list_product_callers()
                if callers and not OUTSIDE_THE_JOURNAL.keys() & set(callers):
                    unrecorded_writes.append((callers, sql))
        return execute(sql, params, many, context)

    with connection.execute_wrapper(watch_statement):
        yield
    assert not unrecorded_writes, unrecorded_writes
