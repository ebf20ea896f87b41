"""PostgreSQL, asked with our queries, finds exactly the texts that contain what was asked."""

import random
from collections.abc import Iterator

import psycopg
import pytest

from mulin.engines.text import index_terms, normal, query

ALPHABET = "路灯坏了aB1９ ，。😀𠮷𪜀%_\\'"


@pytest.fixture
def table(postgres_url: str) -> Iterator[psycopg.Cursor]:
    with psycopg.connect(postgres_url) as connection, connection.cursor() as cursor:
        cursor.execute("CREATE TEMPORARY TABLE said (id int, plain text, terms tsvector)")
        yield cursor
        connection.rollback()


def insert_texts(table: psycopg.Cursor, texts: list[str]) -> None:
    rows = [(text_id, normal(text), index_terms(text)) for text_id, text in enumerate(texts)]
    table.executemany("INSERT INTO said VALUES (%s, %s, to_tsvector('simple', %s))", rows)


def search_by_tsquery(table: psycopg.Cursor, search_text: str) -> set[int]:
    table.execute("SELECT id FROM said WHERE terms @@ to_tsquery('simple', %s)", [query(search_text).tsquery])
    return {text_id for (text_id,) in table.fetchall()}


def search_by_tsquery_and_like(table: psycopg.Cursor, search_text: str) -> set[int]:
    parsed_query = query(search_text)
    table.execute(
        "SELECT id FROM said WHERE terms @@ to_tsquery('simple', %s) AND plain LIKE ALL (%s)",
        [parsed_query.tsquery_any_length, list(parsed_query.like)],
    )
    return {text_id for (text_id,) in table.fetchall()}


def draw_text(rng: random.Random, length: int) -> str:
    return "".join(rng.choices(ALPHABET, k=length))


def test_text_is_found_exactly_when_it_contains_the_query(table: psycopg.Cursor) -> None:
    rng = random.Random(8)
    texts = [draw_text(rng, rng.randrange(14)) for _ in range(200)]
    insert_texts(table, texts)

    search_texts = [draw_text(rng, rng.randrange(1, 5)) for _ in range(150)]
    for words in [*search_texts, "路", "𠮷", "😀", "灯 了"]:
        parsed_query = query(words)
        if parsed_query:
            expected_ids = {text_id for text_id, text in enumerate(texts) if parsed_query.matches(text)}
            assert search_by_tsquery(table, words) == expected_ids
            assert search_by_tsquery_and_like(table, words) == expected_ids


def test_the_end_of_a_very_long_text_is_found(table: psycopg.Cursor) -> None:
    insert_texts(table, ["路灯" * 25_000 + "尾巴在这里", "尾在这里巴", "尾巴在 这里"])
    assert search_by_tsquery_and_like(table, "尾巴在这里") == {0}
    assert search_by_tsquery_and_like(table, "巴") == {0, 1, 2}
