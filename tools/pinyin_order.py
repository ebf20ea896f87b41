"""Write `engines/text/pinyin.txt`: python tools/with_postgres.py python tools/pinyin_order.py

The order is asked of PostgreSQL, so that SQLite, which sorts by this file, agrees with it.
"""

from __future__ import annotations

import os
import textwrap
from pathlib import Path

import psycopg

TARGET = Path(__file__).parent.parent / "src/mulin/engines/text/pinyin.txt"
HEAD = """\
# Chinese characters by reading, then by tone, then by strokes.
# The pinyin collation of CLDR 42 (ICU 72), (c) Unicode, Inc., Unicode licence (https://www.unicode.org/license.txt).
"""
CODES = range(0x3400, 0xA000)
LAST_WITH_READING = "咗"  # those that follow stand by radical
QUERY = 'SELECT chr(code) FROM unnest(%s::integer[]) AS code ORDER BY chr(code) COLLATE "zh-x-icu"'


def main() -> None:
    """Write the table."""
    with psycopg.connect(os.environ["DATABASE_URL"]) as connection:
        rows = connection.execute(QUERY, [[code for code in CODES if chr(code).isalpha()]])
        characters = "".join(character for (character,) in rows)

    with_reading = characters[: characters.index(LAST_WITH_READING) + 1]
    TARGET.write_text(HEAD + textwrap.fill(with_reading, 100) + "\n", encoding="utf-8")


if __name__ == "__main__":
    main()
