"""The published margin keeps its promise on the cases it was found on, and is infinite when it cannot.

A case's lead is how far its best class scores above the second. The `margin` is the least lead that is trusted. `filed`
is the share of the cases that reach it, and `filed_right` the share of those that are right.

The promise is that at least 98 % of them are right, with 95 % confidence, and it must rest on at least 100 cases. If no
lead keeps it, the margin is infinite and so `filed` is 0.
"""

import math

import numpy as np
from hypothesis import given
from hypothesis import strategies as st

from mulin.engines.text.quality import compute_macro_f1, measure_categoriser_quality


def build_cases(right: list[bool]) -> tuple[np.ndarray, np.ndarray]:
    """Two classes, the lead falls from case to case; `right` says which cases the first choice gets right."""
    lead = np.linspace(2, 0.1, len(right), dtype=np.float32)
    values = np.stack([lead, np.zeros_like(lead)], axis=1)
    true_classes = np.where(right, 0, 1)  # class 0 always leads
    return values, true_classes


def test_margin_lies_where_errors_begin() -> None:
    # The 400 cases with the largest leads are right; of the other 400, every second one is wrong.
    values, true_classes = build_cases([True] * 400 + [False, True] * 200)

    quality = measure_categoriser_quality(values, true_classes)

    assert 0.49 < quality.filed < 0.52  # about the first 400 of 800
    assert quality.filed_right >= 0.99
    assert quality.accuracy == 0.75  # 400 + 200 of 800
    assert quality.margin < 2  # a margin was found, below the largest lead; `filed` shows where it lies


def test_few_or_bad_cases_publish_no_margin() -> None:
    too_few = measure_categoriser_quality(*build_cases([True] * 99))  # a margin needs 100 cases above it
    assert too_few.margin == math.inf

    # 100 cases are enough to be considered, but 100 right of 100 prove only 97.4 % with that confidence.
    too_few_to_prove_precision = measure_categoriser_quality(*build_cases([True] * 100))
    assert too_few_to_prove_precision.filed == 0

    half_wrong = measure_categoriser_quality(*build_cases([True, False] * 300))
    assert half_wrong.margin == math.inf


def test_top3_counts_the_first_three() -> None:
    # Four cases rank the classes alike; the true class is the first, second, third and fourth choice in turn.
    values = np.array([[4, 3, 2, 1]] * 4, np.float32)

    quality = measure_categoriser_quality(values, classes=np.array([0, 1, 2, 3]))

    assert quality.top3 == 0.75


@given(st.lists(st.tuples(st.integers(0, 3), st.integers(0, 3)), min_size=1, max_size=30))
def test_macro_f1_is_the_mean_of_the_classes(pairs: list[tuple[int, int]]) -> None:
    truth, predicted = (np.array(side) for side in zip(*pairs, strict=True))
    scores = []
    for label in set(truth.tolist()) | set(predicted.tolist()):
        is_true = truth == label
        is_predicted = predicted == label
        hits = int((is_true & is_predicted).sum())
        scores.append(2 * hits / int(is_true.sum() + is_predicted.sum()))

    assert math.isclose(compute_macro_f1(truth, predicted, count=4), sum(scores) / len(scores))
