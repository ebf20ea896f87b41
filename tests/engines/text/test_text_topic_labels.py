"""Shared pieces are whole words of the group, and evidence is cut from the text."""

import numpy as np
from hypothesis import given, settings
from hypothesis import strategies as st

from mulin.engines.text.evidence import extract_influential_terms
from mulin.engines.text.ngrams import normalize_without_spaces
from mulin.engines.text.tfidf import COLUMNS, NGRAMS_PER_MESSAGE, build_message_vectors
from mulin.engines.text.topic_labels import find_shared_phrases

TITLES = ["海棠湾搅拌站太吵", "反对海棠湾建搅拌站", "海棠湾的搅拌站扬尘", "投诉搅拌站在海棠湾旁", "关于海棠湾搅拌站"]


def test_pieces_are_words_not_fragments() -> None:
    rows = build_message_vectors(TITLES, details=[""] * len(TITLES))
    # The group's centre is the sum of its vectors, in the columns that any of them uses.
    columns = np.unique(rows.indices).astype(np.int64)
    column_sums = np.asarray(rows.sum(axis=0)).ravel()
    centre = column_sums[columns].astype(float)
    texts = [normalize_without_spaces(title) for title in TITLES]

    pieces = find_shared_phrases(texts, columns, centre, most=2)

    assert set(pieces) == {"海棠湾", "搅拌站"}


def test_nothing_shared_gives_no_piece() -> None:
    no_columns = np.zeros(0, np.int64)
    empty_centre = np.zeros(0)

    assert find_shared_phrases(["路灯", "公交"], no_columns, empty_centre, most=3) == []
    assert find_shared_phrases(["", ""], no_columns, empty_centre, most=3) == []


@settings(deadline=None, max_examples=20)
@given(st.lists(st.text(max_size=30), max_size=6))
def test_message_vectors_have_length_one_or_zero(texts: list[str]) -> None:
    rows = build_message_vectors(texts, texts)
    assert rows.shape == (len(texts), COLUMNS)

    ngrams_per_row = np.diff(rows.indptr)
    assert (ngrams_per_row <= NGRAMS_PER_MESSAGE).all()

    squared_lengths = np.asarray(rows.multiply(rows).sum(axis=1)).ravel()
    lengths = np.sqrt(squared_lengths)
    has_length_one = np.abs(lengths - 1) < 1e-5
    assert np.all(has_length_one | (lengths == 0))


def test_words_that_nearly_every_title_has_carry_no_weight() -> None:
    # An n-gram is dropped if it is in more than half of the messages, and in more than 200; hence so many titles.
    common_titles = ["麻烦社区看一看这件事情" + str(i) for i in range(400)]
    rows = build_message_vectors([*common_titles, "麻烦社区看一看变压器"], details=[""] * 401)
    distinct_row = rows[400]
    common_row = rows[399]

    shared_weight = distinct_row @ common_row.T
    assert shared_weight.nnz == 0  # the opening words, which every title has, do not join the two


@given(st.text(max_size=20), st.data())
def test_evidence_stands_in_the_text(text: str, data: st.DataObject) -> None:
    text = normalize_without_spaces(text)
    one_float_per_character = st.lists(st.floats(-1, 1), min_size=len(text), max_size=len(text))
    influence = np.array(data.draw(one_float_per_character), float)

    terms = extract_influential_terms(text, influence, most=3)

    assert len(terms) <= 3
    assert all(term.words in text and term.weight > 0 for term in terms)
