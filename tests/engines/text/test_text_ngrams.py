"""N-grams as numbers are the n-grams of the strings."""

from collections import Counter

import numpy as np
from hypothesis import given
from hypothesis import strategies as st

from mulin.engines.text.ngrams import (
    Vocabulary,
    decode_ngram,
    extract_ngrams,
    normalize_without_spaces,
    weight_and_normalize_rows,
)

TEXTS = st.lists(st.text(max_size=10).map(normalize_without_spaces), max_size=5)


@given(TEXTS, st.sets(st.integers(1, 3), min_size=1))
def test_grams_are_the_pieces_of_each_text(texts: list[str], sizes: set[int]) -> None:
    grams, rows = extract_ngrams(texts, sorted(sizes))
    gram_counts = Counter((decode_ngram(gram), row) for gram, row in zip(grams.tolist(), rows.tolist(), strict=True))
    expected_counts = Counter(
        (text[start : start + size], row)
        for row, text in enumerate(texts)
        for size in sizes
        for start in range(len(text) - size + 1)
    )

    assert gram_counts == expected_counts


@given(TEXTS)
def test_matrix_holds_damped_counts_of_known_grams_only(texts: list[str]) -> None:
    vocabulary = Vocabulary.learn(texts[:2], (1, 2), least=1)
    names = [decode_ngram(gram) for gram in vocabulary.grams.tolist()]
    matrix = vocabulary.build_count_matrix(texts).toarray()

    assert matrix.shape == (len(texts), len(names))

    for row, text in zip(matrix, texts, strict=True):
        occurrences = np.array([sum(text.startswith(name, i) for i in range(len(text))) for name in names])
        assert np.allclose(row, np.where(occurrences > 0, 1 + np.log(np.maximum(occurrences, 1)), 0))


def test_rare_grams_are_left_out() -> None:
    vocabulary = Vocabulary.learn(["路灯", "路口", "路路"], (1, 2), least=2)
    assert [decode_ngram(gram) for gram in vocabulary.grams.tolist()] == ["路"]


def test_scaled_rows_have_length_one_and_empty_rows_stay_empty() -> None:
    vocabulary = Vocabulary.learn(["路灯坏了", "灯"], (1,), least=1)
    rows = weight_and_normalize_rows(vocabulary.build_count_matrix(["路灯灯", "无"]), np.arange(1, 5, dtype=np.float32))
    assert np.allclose(np.linalg.norm(rows.toarray(), axis=1), [1, 0])
