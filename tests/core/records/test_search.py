"""Finding by words: exactly the texts that contain them, newest first, on either database."""

from __future__ import annotations

import random

import pytest
from django.db import connection

from mulin.core.records import search
from mulin.core.records.models import Findable, Sealed
from mulin.core.records.search import SearchText
from mulin.core.records.search.indexing import index_search_texts
from mulin.engines.text.tokens import normal

pytestmark = [pytest.mark.django_db, pytest.mark.both_databases]

COMMON = "的一是在不了有和人这中大为上个国我以要他"
OTHERS = "路灯坏楼道垃圾水电abcZ019，。！ 　\n𠮷𪚥𫝀𰻝😀👵🏻‍é①Ａ"


def seed_random(name: str) -> random.Random:
    return random.Random(f"finding {name}")


def generate_text(rng: random.Random, length: int) -> str:
    return "".join(rng.choice(COMMON if rng.random() < 0.6 else OTHERS) for _ in range(length))


def index_texts(texts: list[str], *, kind: str = "t", marks: list[list[str]] | None = None) -> dict[int, str]:
    """Store and index the texts, and return them by primary key. `marks` has each text's tags to filter by."""
    rows = [Sealed.objects.create(text=text.replace("\x00", "")) for text in texts]
    for index, row in enumerate(rows):
        search.index_search_text(kind, row.pk, row.text, marks=marks[index] if marks else ())
    return {row.pk: row.text for row in rows}


def search_exactly(words: str, *, kind: str = "t", marks: tuple[str, ...] = ()) -> list[int]:
    rows = search.filter_by_search(Sealed.objects.all(), kind, words, marks=marks, exact=True)
    return list(rows.values_list("pk", flat=True))


def scan_texts(words: str, texts: dict[int, str]) -> list[int]:
    """What a plain look through every text finds, newest first."""
    search_words = normal(words).split()
    matching_pks = [pk for pk, text in texts.items() if all(word in normal(text) for word in search_words)]
    return sorted(matching_pks, reverse=True)


def draw_query(rng: random.Random, stored_texts: list[str]) -> str:
    """Draw up to three words; most are pieces of a stored text, and the others are random."""
    words = []
    word_count = rng.choice([1, 1, 2, 3])
    for _word in range(word_count):
        text = rng.choice(stored_texts)
        start = rng.randrange(len(text))
        length = rng.randint(1, 6)
        if rng.random() < 0.8:
            words.append(text[start : start + length])
        else:
            words.append(generate_text(rng, length))
    return " ".join(words)


def test_what_is_found_is_what_contains_the_words() -> None:
    rng = seed_random("property")
    texts = index_texts([generate_text(rng, rng.randint(1, 60)) for _ in range(250)])
    stored_texts = list(texts.values())
    hits = 0
    for _ in range(400):
        query = draw_query(rng, stored_texts)
        expected_pks = scan_texts(query, texts) if normal(query) else sorted(texts, reverse=True)

        assert search_exactly(query) == expected_pks, repr(query)

        hits += len(expected_pks)

    assert hits > 1000, "the questions find something"


def test_long_texts_are_found_to_the_last_character() -> None:
    rng = seed_random("long")
    long_text = generate_text(rng, 19_000) + "末尾𠮷路灯"
    repetitive_text = "哈" * 3000 + "哈嘿" + "哈" * 3000
    texts = index_texts([long_text, repetitive_text, "路灯末尾", generate_text(rng, 20_000)])

    for query in (
        "末尾𠮷",
        "𠮷路灯",
        "尾路",
        "哈嘿哈",
        "哈哈哈",
        "嘿",
        "嘿哈嘿",
        "哈 路灯",
        long_text[9000:9006],
        long_text[-5:],
    ):
        assert search_exactly(query) == scan_texts(query, texts), query


def test_match_never_spans_a_space_and_operators_are_plain_text() -> None:
    texts = index_texts(["路 灯", "路灯", 'a"b AND c*', "100%_是", "it's \\ (x)"])
    for query in ("路灯", '"', "AND", "*", "%", "_", "'", "\\", "(x)", "NOT", "'':*"):
        assert search_exactly(query) == scan_texts(query, texts), query


def test_marks_narrow_and_are_never_found_as_words() -> None:
    texts = index_texts(["路灯", "路灯", "路灯坏"], marks=[["a"], ["b"], ["b", "c"]])
    first_pk, second_pk, third_pk = texts

    assert search_exactly("路灯", marks=("b",)) == [third_pk, second_pk]
    assert search_exactly("路灯", marks=("a", "c")) == [third_pk, first_pk]
    assert search_exactly("坏", marks=("a",)) == []
    assert search_exactly("", marks=("a",)) == [first_pk]
    # A mark is stored in the index as "0" followed by its hash. Neither the mark nor that prefix is found as a word.
    assert search_exactly("a") == search_exactly("0") == []


def test_search_is_limited_to_one_kind() -> None:
    row = Sealed.objects.create(text="x")
    search.index_search_text("one", row.pk, "路灯")

    assert search_exactly("路灯", kind="one") == [row.pk]
    assert search_exactly("路灯", kind="two") == []


def test_replaced_and_forgotten_texts_are_found_no_more() -> None:
    (pk,) = index_texts(["旧的话"])
    search.index_search_text("t", pk, "新的话")

    assert search_exactly("旧") == []
    assert search_exactly("新的") == [pk]

    search.remove_from_search_index("t", [pk])
    assert search_exactly("新的") == []
    assert not Findable.objects.exists()


def test_search_combines_with_other_filters_and_subqueries() -> None:
    texts = index_texts(["路灯一", "路灯二", "路灯三"])
    rows = search.filter_by_search(Sealed.objects.filter(text__endswith="二"), "t", "路灯")

    assert [row.text for row in rows] == ["路灯二"]
    assert rows.count() == 1

    found_pks = search.filter_by_search(Sealed.objects.all(), "t", "三").values("pk")
    subquery_rows = Sealed.objects.filter(pk__in=found_pks)
    assert [row.text for row in subquery_rows] == ["路灯三"]
    assert len(texts) == 3


def search_text_endings(words: str) -> set[str]:
    """Return the last twelve characters of each text found, as one of the texts is very long."""
    return {row.text[-12:] for row in search.filter_by_search(Sealed.objects.all(), "t", words)}


def test_a_question_finds_each_spelling_in_the_index_as_it_is_stored() -> None:
    index_texts(
        [
            "七号楼加装电梯",
            "电梯在 7 幢",
            "7 号楼的电梯坏了",
            "八号楼电梯",
            "7 个人在楼里等电梯",
            "哈" * 17_000 + "，就是7栋那一部老旧电梯",
        ]
    )

    assert search_text_endings("7号楼，电梯") == {
        "七号楼加装电梯",
        "电梯在 7 幢",
        "7 号楼的电梯坏了",
        "，就是7栋那一部老旧电梯",
    }
    assert search_text_endings("电梯，加装怎么办？") == {"七号楼加装电梯"}


def test_reading_a_question_loses_nothing_that_contains_it() -> None:
    rng = seed_random("questions")
    endings = ["", "3楼", "怎么办", "十二幢"]
    texts = index_texts([generate_text(rng, rng.randint(1, 30)) + rng.choice(endings) for _ in range(60)])
    for text in texts.values():
        query = text[rng.randrange(len(text)) :]
        found_pks = search.filter_by_search(Sealed.objects.all(), "t", query).values_list("pk", flat=True)
        assert set(found_pks) >= set(scan_texts(query, texts)), repr(query)


@pytest.mark.parametrize("first_pk", [100, 228])
def test_no_row_is_skipped_where_two_kinds_meet_in_the_index(first_pk: int) -> None:
    """SQLite 3.40 lost a page of rows here if keys had nine bytes; it takes keys that are multiples of 128 apart."""
    filler = "路灯 " * 100
    pks = range(first_pk, first_pk + 400 * 128, 128)
    Sealed.objects.bulk_create(Sealed(pk=pk, text="") for pk in pks)
    index_search_texts("matter", [SearchText(pk, filler) for pk in range(1, 60)])
    index_search_texts("voice", [SearchText(pk, f"楼道 {filler}") for pk in pks])
    if connection.vendor == "sqlite":  # into one segment, as happens in time
        connection.cursor().execute("INSERT INTO records_found(records_found) VALUES ('optimize')")

    assert len(search_exactly("楼道 路灯", kind="voice")) == 400
