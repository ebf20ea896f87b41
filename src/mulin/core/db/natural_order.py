"""Sorting texts with their numbers in order, 1, 2, 10, in Python and in both databases."""

from __future__ import annotations

import re
from typing import Any

from django.db.backends.base.base import BaseDatabaseWrapper
from django.db.backends.signals import connection_created
from django.db.models import CharField, Func, TextField
from django.dispatch import receiver

DIGITS = 12  # every number is padded to this many digits
_NUMBER = re.compile(r"[0-9]+")


def pad_numbers(text: str) -> str:
    """Return a text with zeros before each number, so that it sorts in natural order.

    >>> sorted(["10幢", "2幢1001", "2幢201"], key=pad_numbers)
    ['2幢201', '2幢1001', '10幢']
    """
    return _NUMBER.sub(lambda number: number[0].zfill(DIGITS), text)


def _pad_numbers_in_column(text: str | None) -> str | None:
    return pad_numbers(text) if text else text


@receiver(connection_created)
def _add_sqlite_function(connection: BaseDatabaseWrapper, **_signal: Any) -> None:
    if connection.vendor == "sqlite":
        connection.connection.create_function("PAD_NUMBERS", 1, _pad_numbers_in_column, deterministic=True)


class NaturalOrder(Func):
    """An expression that sorts a text column as `pad_numbers` does, and any other column as it is."""

    arity = 1
    template = "%(expressions)s"

    def _compile(self, compiler: Any, connection: Any, text_template: str) -> Any:
        is_text = isinstance(self.output_field, CharField | TextField)
        template = text_template if is_text else self.template
        return self.as_sql(compiler, connection, template=template)

    def as_sqlite(self, compiler: Any, connection: Any, **_context: Any) -> Any:
        """Compile to the function that each connection gets."""
        return self._compile(compiler, connection, "PAD_NUMBERS(%(expressions)s)")

    def as_postgresql(self, compiler: Any, connection: Any, **_context: Any) -> Any:
        """Compile to two replacements: put zeros before each number, then remove the surplus."""
        padded = rf"regexp_replace(%(expressions)s, '([0-9]+)', '{'0' * DIGITS}\1', 'g')"
        trimmed = rf"regexp_replace({padded}, '0*([0-9]{{{DIGITS}}})', '\1', 'g')"
        return self._compile(compiler, connection, f'{trimmed} COLLATE "C"')
