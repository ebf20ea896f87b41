"""Checks for the page budget: the number of queries does not grow with the rows shown."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager

from django.db import connection

MOST_REPEATS = 3  # a page may ask the same of a few things, such as this month, last month and last year
VALUE_LIST = re.compile(r"\((%s, )*%s\)")


@contextmanager
def record_statements() -> Iterator[list[str]]:
    """Collect the SQL sent in the block, without its values; Django's own log costs a second query for each."""
    sent: list[str] = []

    def note(execute: Callable[..., object], sql: str, *arguments: object) -> object:
        sent.append(sql)
        return execute(sql, *arguments)

    with connection.execute_wrapper(note):
        yield sent


def find_repeats(sent: Sequence[str], most: int = MOST_REPEATS) -> dict[str, int]:
    """Return the statements that were sent more than a few times, as a loop over rows would send them."""
    shapes = Counter(VALUE_LIST.sub("(%s)", sql) for sql in sent)
    return {sql: times for sql, times in shapes.items() if times > most}


@contextmanager
def no_query_per_row(most: int = MOST_REPEATS) -> Iterator[list[str]]:
    """Fail if the block repeats a statement; yield the statements, so that a test can also compare two sizes."""
    with record_statements() as sent:
        yield sent
    repeats = find_repeats(sent, most)
    assert not repeats, repeats
