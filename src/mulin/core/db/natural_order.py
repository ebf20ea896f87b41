"""Sorting texts as people expect, names by pinyin and numbers as 1, 2, 10, in Python and in both databases."""

from __future__ import annotations

import re
from typing import Any

from django.db.backends.base.base import BaseDatabaseWrapper
from django.db.backends.signals import connection_created
from django.db.models import CharField, Func, TextField
from django.dispatch import receiver

from mulin.engines.text.pinyin import DOUBLE_SURNAME_HOMOPHONES, SURNAME_HOMOPHONES, get_pinyin_sort_key

DIGITS = 12  # every number is padded to this many digits
_NUMBER = re.compile(r"[0-9]+")
_PINYIN_COLLATION = "zh-x-icu"
_collations_by_alias: dict[str, str] = {}


def build_text_sort_key(text: str) -> str:
    """Return the key by which a text sorts: by pinyin, and with its numbers in order.

    >>> sorted(["10幢", "2幢1001", "2幢201", "曾一", "高二"], key=build_text_sort_key)
    ['2幢201', '2幢1001', '10幢', '高二', '曾一']
    """
    return get_pinyin_sort_key(_NUMBER.sub(lambda number: number[0].zfill(DIGITS), text))


def _build_column_sort_key(text: str | None) -> str | None:
    return build_text_sort_key(text) if text else text


@receiver(connection_created)
def _add_sqlite_function(connection: BaseDatabaseWrapper, **_signal: Any) -> None:
    if connection.vendor == "sqlite":
        connection.connection.create_function("SORT_KEY", 1, _build_column_sort_key, deterministic=True)


def _choose_collation(connection: BaseDatabaseWrapper) -> str:
    """Return PostgreSQL's collation by pinyin, or that by code point if the server was built without ICU."""
    if connection.alias not in _collations_by_alias:
        connection.ensure_connection()
        collations = connection.connection.execute(
            "SELECT 1 FROM pg_collation WHERE collname = %s", [_PINYIN_COLLATION]
        )
        _collations_by_alias[connection.alias] = _PINYIN_COLLATION if collations.fetchone() else "C"
    return _collations_by_alias[connection.alias]


class NaturalOrder(Func):
    """An expression that sorts a text column as `build_text_sort_key` does, and any other column as it is."""

    arity = 1
    template = "%(expressions)s"

    @property
    def _is_text(self) -> bool:
        return isinstance(self.output_field, CharField | TextField)

    def as_sqlite(self, compiler: Any, connection: Any, **_context: Any) -> Any:
        """Compile to the function that each connection gets."""
        template = "SORT_KEY(%(expressions)s)" if self._is_text else self.template
        return self.as_sql(compiler, connection, template=template)

    def as_postgresql(self, compiler: Any, connection: Any, **_context: Any) -> Any:
        """Compile to replacements of the surname and of the numbers, under the collation by pinyin."""
        text, parameters = self.as_sql(compiler, connection)
        if not self._is_text:
            return text, parameters

        start = f"left({text}, 2)"
        for surname, homophone in DOUBLE_SURNAME_HOMOPHONES.items():
            start = f"replace({start}, '{surname}', '{homophone}')"
        surnames = "".join(SURNAME_HOMOPHONES)
        homophones = "".join(SURNAME_HOMOPHONES.values())
        first = f"translate(left({start}, 1), '{surnames}', '{homophones}')"

        # Zeros are put before each number, and then the surplus is removed.
        padded = rf"regexp_replace({first} || substr({text}, 2), '([0-9]+)', '{'0' * DIGITS}\1', 'g')"
        trimmed = rf"regexp_replace({padded}, '0*([0-9]{{{DIGITS}}})', '\1', 'g')"
        return f'{trimmed} COLLATE "{_choose_collation(connection)}"', (*parameters, *parameters)
