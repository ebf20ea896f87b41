"""Finding by words: exactly the texts that contain them, newest first, on either database."""

from __future__ import annotations

import random

import pytest

from mulin.core.records import search
from mulin.core.records.models import Findable, Sealed
from mulin.engines.text.tokens import normal

pytestmark = pytest.mark.django_db

COMMON = "的一是在不了有和人这中大为上个国我以要他"
OTHERS = "路灯坏楼道垃圾水电abcZ019，。！ 　\n𠮷𪚥𫝀𰻝😀👵🏻‍é①Ａ"


def chance(name: str) -> random.Random:
    return random.Random(f"finding {name}")  # noqa: S311 - made-up texts


def written(dice: random.Random, length: int) -> str:
    return "".join(dice.choice(COMMON if dice.random() < 0.6 else OTHERS) for _ in range(length))


def put(texts: list[str], *, kind: str = "t", marks: list[list[str]] | None = None) -> dict[int, str]:
    rows = [Sealed.objects.create(text=text.replace("\x00", "")) for text in texts]
    for index, row in enumerate(rows):
        search.index_search_text(kind, row.pk, row.text, marks=marks[index] if marks else ())
    return {row.pk: row.text for row in rows}


def answer(words: str, *, kind: str = "t", marks: tuple[str, ...] = ()) -> list[int]:
    return list(
        search.filter_by_search(Sealed.objects.all(), kind, words, marks=marks, exact=True).values_list("pk", flat=True)
    )


def truth(words: str, texts: dict[int, str]) -> list[int]:
    """What a plain look through every text finds, newest first."""
    search_words = normal(words).split()
    return sorted(
        (pk for pk, text in texts.items() if all(word in normal(text) for word in search_words)), reverse=True
    )


def test_what_is_found_is_what_contains_the_words() -> None:
    rng = chance("property")
    texts = put([written(rng, rng.randint(1, 60)) for _ in range(250)])
    stored_texts = list(texts.values())
    hits = 0
    for _ in range(400):
        words = []
        for _word in range(rng.choice([1, 1, 2, 3])):
            text = rng.choice(stored_texts)
            start = rng.randrange(len(text))
            length = rng.randint(1, 6)
            words.append(text[start : start + length] if rng.random() < 0.8 else written(rng, length))

        query = " ".join(words)
        expected_pks = truth(query, texts) if normal(query) else sorted(texts, reverse=True)

        assert answer(query) == expected_pks, repr(query)

        hits += len(expected_pks)

    assert hits > 1000, "the questions find something"


def test_long_texts_are_found_to_the_last_character() -> None:
    rng = chance("long")
    long_text = written(rng, 19_000) + "末尾𠮷路灯"
    repetitive_text = "哈" * 3000 + "哈嘿" + "哈" * 3000
    texts = put([long_text, repetitive_text, "路灯末尾", written(rng, 20_000)])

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
        assert answer(query) == truth(query, texts), query


def test_nothing_reaches_across_a_blank_and_nothing_is_syntax() -> None:
    texts = put(["路 灯", "路灯", 'a"b AND c*', "100%_是", "it's \\ (x)"])
    for query in ("路灯", '"', "AND", "*", "%", "_", "'", "\\", "(x)", "NOT", "'':*"):
        assert answer(query) == truth(query, texts), query


def test_marks_narrow_and_are_never_found_as_words() -> None:
    texts = put(["路灯", "路灯", "路灯坏"], marks=[["a"], ["b"], ["b", "c"]])
    first_pk, second_pk, third_pk = texts

    assert answer("路灯", marks=("b",)) == [third_pk, second_pk]
    assert answer("路灯", marks=("a", "c")) == [third_pk, first_pk]
    assert answer("坏", marks=("a",)) == []
    assert answer("", marks=("a",)) == [first_pk]
    assert answer("a") == answer("0") == []


def test_kinds_do_not_meet() -> None:
    row = Sealed.objects.create(text="x")
    search.index_search_text("one", row.pk, "路灯")

    assert answer("路灯", kind="one") == [row.pk]
    assert answer("路灯", kind="two") == []


def test_replaced_and_forgotten_texts_are_found_no_more() -> None:
    (pk,) = put(["旧的话"])
    search.index_search_text("t", pk, "新的话")

    assert answer("旧") == []
    assert answer("新的") == [pk]

    search.remove_from_search_index("t", [pk])
    assert answer("新的") == []
    assert not Findable.objects.exists()


def test_the_gate_and_filters_go_on_top() -> None:
    texts = put(["路灯一", "路灯二", "路灯三"])
    rows = search.filter_by_search(Sealed.objects.filter(text__endswith="二"), "t", "路灯")

    assert [row.text for row in rows] == ["路灯二"]
    assert rows.count() == 1

    subquery_rows = Sealed.objects.filter(pk__in=search.filter_by_search(Sealed.objects.all(), "t", "三").values("pk"))
    assert [row.text for row in subquery_rows] == ["路灯三"]
    assert len(texts) == 3


def ask(words: str) -> set[str]:
    return {row.text[-12:] for row in search.filter_by_search(Sealed.objects.all(), "t", words)}


def test_a_question_finds_each_spelling_in_the_index_as_it_is_stored() -> None:
    put(
        [
            "七号楼加装电梯",
            "电梯在 7 幢",
            "7 号楼的电梯坏了",
            "八号楼电梯",
            "7 个人在楼里等电梯",
            "哈" * 17_000 + "，就是7栋那一部老旧电梯",
        ]
    )

    assert ask("7号楼，电梯") == {"七号楼加装电梯", "电梯在 7 幢", "7 号楼的电梯坏了", "，就是7栋那一部老旧电梯"}
    assert ask("电梯，加装怎么办？") == {"七号楼加装电梯"}


def test_reading_a_question_loses_nothing_that_contains_it() -> None:
    rng = chance("questions")
    texts = put([written(rng, rng.randint(1, 30)) + rng.choice(["", "3楼", "怎么办", "十二幢"]) for _ in range(60)])
    for text in texts.values():
        query = text[rng.randrange(len(text)) :]
        found_pks = search.filter_by_search(Sealed.objects.all(), "t", query).values_list("pk", flat=True)
        assert set(found_pks) >= set(truth(query, texts)), repr(query)
