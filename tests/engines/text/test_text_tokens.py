"""A text is found if and only if it contains the query: on a real FTS5 table, and by the meaning of a tsquery."""

import re
import sqlite3

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from mulin.engines.text.tokens import _encode_as_ascii_letters, index_terms, normal, query

SHORT_TEXTS = st.text(alphabet="路灯坏了aB1９ ，。\n😀𠮷𪜀%_\\'\"*", max_size=12)
ANY_TEXTS = st.text(alphabet=st.characters(codec=None), max_size=8)


def search_with_fts5(texts: list[str], search_text: str) -> set[int]:
    with sqlite3.connect(":memory:") as database:
        database.execute("CREATE VIRTUAL TABLE texts USING fts5(terms, tokenize=unicode61, prefix='4')")
        database.executemany("INSERT INTO texts(rowid, terms) VALUES (?, ?)", enumerate(map(index_terms, texts)))
        rows = database.execute("SELECT rowid FROM texts WHERE terms MATCH ?", [query(search_text).fts5]).fetchall()
    database.close()
    return {row for (row,) in rows}


def matches_tsquery(text: str, tsquery: str) -> bool:
    """Evaluate the subset of the tsquery language that `query` writes, on positions as PostgreSQL counts them."""
    terms = index_terms(text).split()
    for part in tsquery.split(" & "):
        # A part is a phrase of quoted lexemes, or one lexeme with ":*" for a prefix.
        lexemes = re.findall(r"'([a-z]+)'", part)
        if part.endswith(":*"):
            is_match = any(term.startswith(lexemes[0]) for term in terms)
        else:
            length = len(lexemes)
            is_match = any(terms[i : i + length] == lexemes for i in range(len(terms) - length + 1))
        if not is_match:
            return False

    return True


def search_with_tsquery(texts: list[str], tsquery: str) -> set[int]:
    return {row for row, text in enumerate(texts) if matches_tsquery(text, tsquery)}


@settings(deadline=None)
@given(st.lists(SHORT_TEXTS, min_size=1, max_size=6), SHORT_TEXTS)
def test_text_is_found_exactly_when_it_contains_the_query(texts: list[str], asked: str) -> None:
    parsed_query = query(asked)
    if not parsed_query:
        return
    words = normal(asked).split()
    expected_rows = set()
    for row, text in enumerate(texts):
        if all(word in normal(text) for word in words):
            expected_rows.add(row)

    assert search_with_fts5(texts, asked) == expected_rows
    assert search_with_tsquery(texts, parsed_query.tsquery) == expected_rows
    assert {row for row, text in enumerate(texts) if parsed_query.matches(text)} == expected_rows
    # Without positions a query may find too many texts, but never too few.
    assert search_with_tsquery(texts, parsed_query.tsquery_any_length) >= expected_rows


@given(SHORT_TEXTS, st.integers(0, 11), st.integers(1, 5))
def test_every_piece_of_a_text_finds_it(text: str, start: int, length: int) -> None:
    piece = normal(text)[start : start + length]
    if query(piece):
        assert 0 in search_with_fts5([text, "别的"], piece)


@given(ANY_TEXTS)
def test_normal_form_is_stable_and_storable(text: str) -> None:
    normalised = normal(text)
    assert normal(normalised) == normalised

    normalised.encode("utf-8")  # raises if a lone surrogate is left
    assert "\0" not in normalised


@given(ANY_TEXTS)
def test_terms_are_plain_letters(text: str) -> None:
    assert re.fullmatch(r"[a-z ]*", index_terms(text))


def test_no_two_characters_share_a_spelling() -> None:
    # Every code point but the surrogates and the unassigned planes 4 to 13.
    code_points = [*range(0xD800), *range(0xE000, 0x40000), *range(0xE0000, 0x110000)]

    spellings = {_encode_as_ascii_letters(chr(code)) for code in code_points}

    assert len(spellings) == len(code_points)


@pytest.mark.parametrize(
    ("text", "search_text"),
    [
        ("三单元的路灯坏了", "灯"),
        ("三单元的路灯坏了", "了"),
        ("ＡＢＣ大厦", "abc大"),
        ("１２３４５热线", "2345"),
        ("姓𠮷的老人", "𠮷"),
        ("𰻝面馆", "𰻝面"),
        ("谢谢😀👍", "😀👍"),
        ("路灯坏了，没人修", "了，没"),
        ("a-b_c 100%", "b_c 0%"),
        ("x" * 50_000 + "尾巴", "尾巴"),
    ],
    ids=[
        "inside",
        "last_character",
        "full_width_letters",
        "full_width_digits",
        "rare_character",
        "rarer_character",
        "emoji",
        "across_a_comma",
        "sql_wildcards",
        "end_of_a_long_text",
    ],
)
def test_substring_is_found(text: str, search_text: str) -> None:
    assert search_with_fts5(["别的事情", text], search_text) == {1}


@pytest.mark.parametrize(
    ("text", "search_text"),
    [("路灯 灯坏", "路灯坏"), ("路灯坏了", "路坏"), ("灯路", "路灯"), ("\ue000", "\U000e0000"), ("a%b", "a%c")],
)
def test_text_without_the_substring_is_not_found(text: str, search_text: str) -> None:
    assert search_with_fts5([text], search_text) == set()


@pytest.mark.parametrize("search_text", ["", "  ", "\n\t", "\u200b", "\0"])
def test_an_empty_query_says_so(search_text: str) -> None:
    assert not query(search_text)
    assert index_terms(search_text) == ""


def test_like_patterns_hold_every_special_character_literally() -> None:
    like_sql = "SELECT ? LIKE ? ESCAPE '\\'"
    decoy = "axbxc50的"  # matches if % or _ is taken for a wildcard
    with sqlite3.connect(":memory:") as database:
        for text, search_text in [("50%的人", "50%"), ("a_b", "a_"), ("c\\d", "c\\")]:
            pattern = query(search_text).like[0]
            (matches_text,) = database.execute(like_sql, [text, pattern]).fetchone()
            (matches_decoy,) = database.execute(like_sql, [decoy, pattern]).fetchone()

            assert matches_text == 1
            assert matches_decoy == 0
    database.close()
