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
    expected_counts = Counter()
    for row, text in enumerate(texts):
        for size in sizes:
            for start in range(len(text) - size + 1):
                expected_counts[text[start : start + size], row] += 1

    assert gram_counts == expected_counts


def compute_damped_count(gram: str, text: str) -> float:
    """Return 1 + the logarithm of the gram's occurrences, overlapping ones included; 0 if there are none."""
    occurrences = sum(text.startswith(gram, start) for start in range(len(text)))
    return 1 + np.log(occurrences) if occurrences else 0


@given(TEXTS)
def test_matrix_holds_damped_counts_of_known_grams_only(texts: list[str]) -> None:
    vocabulary = Vocabulary.learn(texts[:2], sizes=(1, 2), least=1)  # later texts may hold unknown grams
    known_grams = [decode_ngram(gram) for gram in vocabulary.grams.tolist()]
    matrix = vocabulary.build_count_matrix(texts).toarray()

    assert matrix.shape == (len(texts), len(known_grams))

    for row, text in zip(matrix, texts, strict=True):
        expected_row = [compute_damped_count(gram, text) for gram in known_grams]
        assert np.allclose(row, expected_row)


def test_rare_grams_are_left_out() -> None:
    vocabulary = Vocabulary.learn(["路灯", "路口", "路路"], sizes=(1, 2), least=2)
    assert [decode_ngram(gram) for gram in vocabulary.grams.tolist()] == ["路"]


def test_scaled_rows_have_length_one_and_empty_rows_stay_empty() -> None:
    vocabulary = Vocabulary.learn(["路灯坏了", "灯"], sizes=(1,), least=1)
    counts = vocabulary.build_count_matrix(["路灯灯", "无"])
    column_weights = np.array([1, 2, 3, 4], dtype=np.float32)

    rows = weight_and_normalize_rows(counts, column_weights)

    row_lengths = np.linalg.norm(rows.toarray(), axis=1)
    assert np.allclose(row_lengths, [1, 0])
