"""A linear support vector machine, one against the rest, squared hinge loss: all classes trained in step.

For each class the convex function ::

    f(w) = |w|^2 / 2 + sum_i c_i max(0, 1 - y_i <w, x_i>)^2

is minimised by Newton's method; each step solves (I + 2 X_A' C X_A) d = -grad f over the rows A inside the margin
by conjugate gradients, and is halved until f falls enough. The classes share every product with the sparse matrix,
which is where the time goes. There is nothing random in it.

Source: Keerthi and DeCoste, "A modified finite Newton method for fast solution of large scale linear SVMs",
JMLR 6 (2005); Lin, Weng and Keerthi, "Trust region Newton method for large-scale logistic regression", JMLR 9 (2008).
"""

from __future__ import annotations

import numpy as np
import numpy.typing as npt
import scipy

Floats = npt.NDArray[np.float32]
_MAX_NEWTON_STEPS = 50
_MAX_HALVINGS = 12
_MAX_CONJUGATE_GRADIENT_STEPS = 25
_RESIDUAL_TOLERANCE = 0.01  # a Newton step is solved when the squared residual has fallen to this share
_MIN_DIVISOR = 1e-30


def fit_linear_svm(
    rows: scipy.sparse.csr_matrix, classes: npt.NDArray[np.int64], count: int, costs: Floats, *, tolerance: float = 0.01
) -> Floats:
    """Train a one-against-the-rest linear SVM, with one hyperplane per class.

    Parameters
    ----------
    rows : csr_matrix of float32, shape (n, d)
        The examples; add a column of ones for a bias.
    classes : ndarray of int64, shape (n,)
        The class of each example, from 0.
    count
        How many classes, k.
    costs : ndarray of float32, shape (n,)
        What an error on the example costs.
    tolerance
        The gradient's length at the end, relative to the start.

    Returns
    -------
    ndarray of float32, shape (d, k)
        The weights: decision values are ``x @ weights``.

    Examples
    --------
    >>> x = scipy.sparse.csr_matrix(np.array([[1, 0], [1, 0], [0, 1]], np.float32))
    >>> weights = fit_linear_svm(x, np.array([0, 0, 1]), 2, np.full(3, 10, np.float32))
    >>> (x @ weights).argmax(axis=1).tolist()
    [0, 0, 1]

    """
    example_count, feature_count = rows.shape
    # The comments give each array's name in the module's formula, and its shape.
    signs = np.full((example_count, count), -1, np.float32)  # y, (n, k): 1 for the example's own class, else -1
    signs[np.arange(example_count), classes] = 1
    cost = costs[:, None].astype(np.float32)  # c, (n, 1)
    transposed = rows.T.tocsr()  # X', (d, n)

    weights = np.zeros((feature_count, count), np.float32)  # w, (d, k)
    values = np.zeros((example_count, count), np.float32)  # <w, x_i>, (n, k); kept equal to rows @ weights
    initial_gradient_length: npt.NDArray[np.float64] | None = None
    for _ in range(_MAX_NEWTON_STEPS):
        # 1. Compute the gradient of f, and stop when it has shrunk enough for every class. Only the examples inside the
        # margin add to f, so its gradient is w - 2 sum_i c_i y_i slack_i x_i over those.
        slack = 1 - signs * values
        is_inside_margin = slack > 0
        weighted_errors = cost * signs * np.where(is_inside_margin, slack, 0)
        gradient = weights - 2 * (transposed @ weighted_errors)
        gradient_length = np.sqrt(_compute_columnwise_dot_products(gradient, gradient))  # one for each class
        if initial_gradient_length is None:
            initial_gradient_length = gradient_length
        if (gradient_length <= tolerance * initial_gradient_length).all():
            break

        # 2. Find the step to the minimum of the parabola that fits f at these weights. The second derivative of an
        # example's loss by its decision value is 2 c_i inside the margin, and 0 outside.
        curvature = np.where(is_inside_margin, 2 * cost, np.float32(0))
        step = _solve_newton_step(rows, transposed, gradient, curvature)

        # 3. f is not exactly that parabola, so the whole step may overshoot. Take as much of it as lowers f enough.
        value_step = rows @ step
        slope = _compute_columnwise_dot_products(gradient, step)
        step_size = _find_step_size(weights, step, values, value_step, slope=slope, signs=signs, cost=cost)

        weights += step_size * step
        values += step_size * value_step

    return weights


def _find_step_size(
    weights: Floats,
    step: Floats,
    values: Floats,
    value_step: Floats,
    *,
    slope: npt.NDArray[np.float64],
    signs: Floats,
    cost: Floats,
) -> Floats:
    """Return for each class the share of the step to take: 1, halved until the loss falls enough."""
    loss = _squared_hinge_loss(weights, values, signs, cost)
    step_size: Floats = np.ones(len(slope), np.float32)
    for _ in range(_MAX_HALVINGS):
        trial_loss = _squared_hinge_loss(weights + step_size * step, values + step_size * value_step, signs, cost)
        # `slope` is negative, so `step_size * slope` is the fall in the loss if it kept falling at its first rate. The
        # step is accepted if it achieves at least 1/10,000 of that (Armijo's condition).
        too_far = trial_loss > loss + 1e-4 * step_size * slope
        if not too_far.any():
            break
        step_size = np.where(too_far, step_size / 2, step_size).astype(np.float32)
    return step_size


def _compute_columnwise_dot_products(a: Floats, b: Floats) -> npt.NDArray[np.float64]:
    products: npt.NDArray[np.float64] = np.einsum("dk,dk->k", a, b, dtype=np.float64)
    return products


def _squared_hinge_loss(weights: Floats, values: Floats, signs: Floats, cost: Floats) -> npt.NDArray[np.float64]:
    slack = np.maximum(0, 1 - signs * values)
    penalty = _compute_columnwise_dot_products(weights, weights) / 2
    total: npt.NDArray[np.float64] = penalty + (cost * slack * slack).sum(axis=0, dtype=np.float64)
    return total


def _solve_newton_step(
    rows: scipy.sparse.csr_matrix, transposed: scipy.sparse.csr_matrix, gradient: Floats, curvature: Floats
) -> Floats:
    """Solve (I + X' diag(curvature) X) step = -gradient by conjugate gradients, for all classes side by side.

    This is the textbook method. With H for the matrix on the left, each round computes::

        alpha = |residual|^2 / (direction . H direction)
        step += alpha * direction
        residual -= alpha * H direction
        beta = |new residual|^2 / |old residual|^2
        direction = residual + beta * direction

    `residual` is what is still missing: -gradient - H @ step. Each class is a column; one that has converged gets an
    `alpha` and a `beta` of 0 while the others go on.
    """
    step = np.zeros_like(gradient)
    residual = -gradient
    direction = residual.copy()
    squared_length = _compute_columnwise_dot_products(residual, residual)  # |residual|^2, one for each class
    target_squared_length = _RESIDUAL_TOLERANCE * squared_length
    for _ in range(_MAX_CONJUGATE_GRADIENT_STEPS):
        h_direction = direction + transposed @ (curvature * (rows @ direction))  # H @ direction, without building H
        is_unconverged = squared_length > target_squared_length
        denominator = np.maximum(_compute_columnwise_dot_products(direction, h_direction), _MIN_DIVISOR)
        alpha = np.where(is_unconverged, squared_length / denominator, 0).astype(np.float32)
        step += alpha * direction
        residual -= alpha * h_direction

        new_squared_length = _compute_columnwise_dot_products(residual, residual)
        if (new_squared_length <= target_squared_length).all():
            break

        length_ratio = new_squared_length / np.maximum(squared_length, _MIN_DIVISOR)
        beta = np.where(is_unconverged, length_ratio, 0).astype(np.float32)
        direction = residual + beta * direction
        squared_length = new_squared_length

    return step
