"""The trainer finds the minimum of its function: no gradient is left, and no other point is lower."""

import numpy as np
import scipy.optimize
import scipy.sparse as sp

from mulin.engines.text.svm import fit_linear_svm


def generate_problem() -> tuple[sp.csr_matrix, np.ndarray, np.ndarray]:
    """Return 60 sparse rows of 8 features, their classes 0 to 2, and what an error on each row costs."""
    rng = np.random.default_rng(4)
    dense = rng.normal(size=(60, 8)) * (rng.random((60, 8)) < 0.5)

    # The class is the number of two tests that a row passes; the first has noise.
    passes_first = dense[:, 0] + 0.5 * rng.normal(size=60) > 0
    passes_second = dense[:, 1] > 0.7
    classes = passes_first.astype(np.int64) + passes_second

    costs = rng.uniform(0.2, 2, 60).astype(np.float32)
    return sp.csr_matrix(dense.astype(np.float32)), classes, costs


def test_agrees_with_a_general_minimiser() -> None:
    """The trainer fits one support vector machine for each class, against all the other classes.

    A row's sign is 1 if it is of that class and -1 if not. Its hinge is how far its sign times its score falls short of
    1. The loss is the sum of the squared hinges, each times the row's cost, plus `w @ w / 2` to keep the weights small.
    """
    rows, classes, costs = generate_problem()
    weights = fit_linear_svm(rows, classes, count=3, costs=costs, tolerance=1e-5)
    dense = rows.toarray().astype(float)
    for label in range(3):
        signs = np.where(classes == label, 1.0, -1.0)

        def loss(w: np.ndarray, signs: np.ndarray = signs) -> float:
            hinge = np.maximum(0, 1 - signs * (dense @ w))
            return float(w @ w / 2 + (costs * hinge**2).sum())

        minimum = scipy.optimize.minimize(loss, np.zeros(8), method="BFGS", options={"gtol": 1e-8})
        assert np.allclose(weights[:, label], minimum.x, atol=1e-3)


def test_costs_count_like_copies() -> None:
    rows, classes, _ = generate_problem()
    rows_twice = sp.vstack([rows, rows], format="csr")
    classes_twice = np.tile(classes, 2)
    single_costs = np.ones(120, np.float32)
    double_costs = np.full(60, 2, np.float32)

    weights_for_copies = fit_linear_svm(rows_twice, classes_twice, count=3, costs=single_costs, tolerance=1e-5)
    weights_for_double_cost = fit_linear_svm(rows, classes, count=3, costs=double_costs, tolerance=1e-5)

    assert np.allclose(weights_for_copies, weights_for_double_cost, atol=1e-3)


def test_one_class_alone_is_learnt() -> None:
    rows, _, costs = generate_problem()

    weights = fit_linear_svm(rows, classes=np.zeros(60, np.int64), count=1, costs=costs)

    assert np.isfinite(weights).all()
