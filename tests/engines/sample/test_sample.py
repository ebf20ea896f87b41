"""Draws, weights, intervals and hidden cells, checked by other means than their own.

`sample.weigh(base, margins)` adjusts the base weight of each answer until the weighted answers have the population's
known proportions, which is called raking. A margin is one characteristic, such as age, given as a pair: the group of
each answer, and the known size of each group. The resulting weights are in millionths and have a mean of 1.
"""

from __future__ import annotations

import random
from collections import Counter

import numpy as np
import pytest
from scipy.optimize import linprog, minimize
from scipy.stats import hypergeom

from mulin.engines import sample

SEEDS = range(60)


@pytest.mark.parametrize("seed", SEEDS)
def test_sizes_add_up_and_nobody_gives_more_than_it_has(seed: int) -> None:
    rng = random.Random(seed)
    counts = {f"s{number}": rng.randint(1, 400) for number in range(rng.randint(1, 12))}
    total = rng.randint(2 * len(counts), 500)

    for sizes in (sample.proportional(counts, total), sample.equal(counts, total)):
        assert sum(sizes.values()) == min(total, sum(counts.values()))
        assert all(0 < sizes[name] <= count for name, count in counts.items())


def test_a_draw_is_the_same_for_everybody_and_fair() -> None:
    frame = {"A": [f"h{number}" for number in range(40)]}
    reversed_frame = {"A": reversed(frame["A"])}
    assert sample.draw(frame, {"A": 10}, "x") == sample.draw(reversed_frame, {"A": 10}, "x")

    # Each home is drawn one time in four: 500 times in 2,000.
    times_drawn = Counter[str]()
    for turn in range(2000):
        times_drawn.update(sample.draw(frame, {"A": 10}, f"seed {turn}")["A"])
    assert len(times_drawn) == 40
    assert max(abs(count - 500) for count in times_drawn.values()) < 100  # five standard deviations of 19


@pytest.mark.parametrize("seed", SEEDS)
def test_raked_weights_agree_with_the_margins(seed: int) -> None:
    rng = np.random.default_rng(seed)
    count = 400
    ages = rng.integers(0, 3, count)
    places = rng.integers(0, 2, count)
    margins = [
        ([str(age) for age in ages], {"0": 30, "1": 40, "2": 30}),
        ([str(place) for place in places], {"0": 55, "1": 45}),
    ]
    weighting = sample.weigh([1] * count, margins)

    assert weighting.trimmed == 0
    assert weighting.off_permille == 0  # how far the weighted shares are from the margins

    weights = np.array(weighting.weights, dtype=float)
    for groups, percent_by_group in margins:
        for group, percent in percent_by_group.items():
            share = weights[np.array(groups) == group].sum() / weights.sum()
            assert abs(share - percent / 100) < 1e-4

    # Kish's effective size is the number of unweighted answers that would be as precise. The engine gives it in tenths,
    # and the design effect, which is the number of answers for each effective one, in thousandths.
    effective_size = weights.sum() ** 2 / (weights**2).sum()
    assert abs(weighting.effective_tenths - 10 * effective_size) <= 0.5
    assert abs(weighting.design_permille - 1000 * count / effective_size) <= 0.5


def test_extreme_weights_are_cut_and_counted() -> None:
    groups = ["rare"] + ["many"] * 99
    weighting = sample.weigh([1] * 100, [(groups, {"rare": 50, "many": 50})])

    assert weighting.trimmed == 1
    assert max(weighting.weights) / min(weighting.weights) < 16.1  # from a quarter to four times the mean
    assert weighting.off_permille > 0


def test_group_without_a_known_margin_keeps_its_share() -> None:
    group_of_each_answer = ["a", "a", "b", "c"]
    known_sizes = {"a": 10, "b": 10}
    weighting = sample.weigh([1] * 4, [(group_of_each_answer, known_sizes)])
    first_a_weight, second_a_weight, b_weight, c_weight = weighting.weights

    assert c_weight == 1_000_000  # 1, in millionths
    assert first_a_weight + second_a_weight == b_weight  # the groups "a" and "b" are equally large


def test_ninety_five_of_a_hundred_intervals_hold_the_truth() -> None:
    rng = np.random.default_rng(7)
    covering_intervals = 0
    for _turn in range(1000):
        answers = rng.random(200) < 0.3
        estimate = sample.share([1] * 200, [bool(answer) for answer in answers])
        covering_intervals += estimate.low <= 300 <= estimate.high  # the true share, per mille

    assert 930 <= covering_intervals <= 985


def test_few_answers_are_never_called_sure() -> None:
    assert not sample.share([1] * 29, [True] * 29).sure  # it takes 30 answers of equal weight
    # `points` is the margin of error in percentage points. Without answers, the share may be anything.
    assert sample.share([], []).points == 100


def generate_table(seed: int) -> np.ndarray:
    """Return a table of 2 to 5 rows and columns, with counts below 40 of which about half are raised by 20."""
    rng = np.random.default_rng(seed)
    shape = rng.integers(2, 6, 2)
    return np.asarray(rng.integers(0, 40, shape) + rng.integers(0, 2, shape) * 20)


def build_total_equations(hidden_cells: np.ndarray, shape: tuple[int, int]) -> list[list[int]]:
    """Return an equation for each row of the table and then each column, with a 1 for each hidden cell in it."""
    row_count, column_count = shape
    row_equations = [[int(cell_row == row) for cell_row, _column in hidden_cells] for row in range(row_count)]
    column_equations = [
        [int(cell_column == column) for _row, cell_column in hidden_cells] for column in range(column_count)
    ]
    return row_equations + column_equations


@pytest.mark.parametrize("seed", range(120))
def test_no_hidden_cell_can_be_worked_out_from_the_totals(seed: int) -> None:
    """Given the totals, the shown cells and that no cell is negative, every hidden cell is still ambiguous."""
    table = generate_table(seed)
    mask = sample.cover_table(table.tolist(), k=10)
    if mask is None:  # the whole table is hidden
        # That is the last resort, which this test accepts only for a thin table: one with a total below 2 * k = 20, or
        # without the four filled cells that it takes to hide a rectangle, the smallest pattern that totals leave open.
        smallest_total = min(*table.sum(axis=0), *table.sum(axis=1))
        assert smallest_total < 20 or np.count_nonzero(table) < 4
        return

    hidden = np.array(mask)

    assert hidden[(table > 0) & (table < 10)].all()
    assert not hidden[table == 0].any()

    hidden_cells = np.argwhere(hidden)
    if not len(hidden_cells):
        return

    # In each row and column, the hidden cells sum to what the published total leaves over.
    equations = build_total_equations(hidden_cells, table.shape)
    hidden_counts = table * hidden
    hidden_totals = [*hidden_counts.sum(axis=1), *hidden_counts.sum(axis=0)]
    assert all(total == 0 or total >= 10 for total in hidden_totals)

    # A linear program finds the least and the most that each hidden cell could hold under those equations.
    for index in range(len(hidden_cells)):
        objective = np.zeros(len(hidden_cells))
        objective[index] = 1
        smallest_value = linprog(objective, A_eq=equations, b_eq=hidden_totals, bounds=(0, None)).fun
        largest_value = -linprog(-objective, A_eq=equations, b_eq=hidden_totals, bounds=(0, None)).fun
        assert largest_value - smallest_value >= 1 - 1e-6


@pytest.mark.parametrize("seed", SEEDS)
def test_hidden_list_entries_are_several_and_sum_to_at_least_ten(seed: int) -> None:
    rng = random.Random(seed)
    counts = [rng.choice([0, rng.randint(1, 9), rng.randint(10, 60)]) for _ in range(rng.randint(2, 7))]
    mask = sample.cover_list(counts, k=10)
    hidden = [count for count, hide in zip(counts, mask, strict=True) if hide]

    assert all(hide for count, hide in zip(counts, mask, strict=True) if 0 < count < 10)

    shown_total = sum(counts) - sum(hidden)
    if hidden and shown_total > 0:
        assert len(hidden) > 1
        assert sum(hidden) >= 10


def minimise_for_weights(base: np.ndarray, margins: list[tuple[np.ndarray, np.ndarray]]) -> np.ndarray:
    """Return the weights that raking should give, found with a general optimiser instead; their mean is 1.

    A margin is each person's group and each group's size. A raked weight is the base weight times one factor for each
    group that the person is in, such as one for "old" and one for "north". The optimiser looks for the logarithms of
    the factors with which the weights of every group add up to that group's target total.
    """
    count = len(base)
    # A row for each person and a column for each group, with 1 where the person belongs to it. For example,
    # `np.eye(2)[[1, 0, 1]]` is [[0, 1], [1, 0], [0, 1]] for three people in the groups 1, 0 and 1.
    membership = np.hstack([np.eye(len(sizes))[groups] for groups, sizes in margins])
    target_totals = np.concatenate([count * sizes / sizes.sum() for _groups, sizes in margins])
    scaled_base = base * count / base.sum()

    def apply_factors(log_factors: np.ndarray) -> np.ndarray:
        return scaled_base * np.exp(membership @ log_factors)

    def compute_value_and_gradient(log_factors: np.ndarray) -> tuple[float, np.ndarray]:
        # The optimiser minimises `value`, which makes its gradient zero. `value` is chosen so that the gradient is each
        # group's total less its target, so at the minimum every group has its target total.
        weights = apply_factors(log_factors)
        value = float(weights.sum() - log_factors @ target_totals)
        group_totals = membership.T @ weights
        gradient = group_totals - target_totals
        return value, gradient

    first_guess = np.zeros(len(target_totals))
    solution = minimize(compute_value_and_gradient, first_guess, jac=True, method="BFGS", options={"gtol": 1e-10})
    return apply_factors(solution.x)


@pytest.mark.parametrize("seed", range(20))
def test_raking_finds_the_weights_that_a_direct_minimisation_finds(seed: int) -> None:
    rng = np.random.default_rng(seed)
    count = 120
    base = rng.integers(1, 4, count)
    ages = rng.integers(0, 3, count)
    places = rng.integers(0, 2, count)
    population_margins = [(ages, np.array([30, 45, 25])), (places, np.array([55, 45]))]
    expected = minimise_for_weights(base, population_margins)

    # The engine takes the same margins with texts for the groups.
    margins = []
    for groups, sizes in population_margins:
        size_by_group = {str(group): int(size) for group, size in enumerate(sizes)}
        margins.append(([str(group) for group in groups], size_by_group))
    weighting = sample.weigh([int(value) for value in base], margins)

    is_extreme = (expected < 0.25) | (expected > 4)  # the engine trims these
    assert weighting.trimmed == int(is_extreme.sum())
    if not weighting.trimmed:
        weights = np.array(weighting.weights) / 1e6  # from millionths
        assert np.abs(weights - expected).max() < 1e-4

    coefficient = np.std(weighting.weights) / np.mean(weighting.weights)
    assert abs(weighting.design_permille / 1000 - (1 + coefficient**2)) < 1e-3  # Kish 1992, the other way of writing it


def test_contradictory_margins_terminate_and_report_the_deviation() -> None:
    """All the old live in the north, yet there are more old people than people in the north."""
    ages = ["old"] * 5 + ["young"] * 5
    areas = ["north"] * 5 + ["south"] * 5
    weighting = sample.weigh([1] * 10, [(ages, {"old": 60, "young": 40}), (areas, {"north": 40, "south": 60})])

    assert weighting.off_permille >= 100
    assert sum(weighting.weights) == 10_000_000  # ten answers with a mean weight of 1, in millionths


@pytest.mark.parametrize(("population", "sample_size"), [(120, 90), (400, 100), (100_000, 100)])
def test_the_interval_narrows_as_the_sample_becomes_the_whole(population: int, sample_size: int) -> None:
    """Against the standard deviation of the hypergeometric distribution, which draws without putting back."""
    yes_count = round(sample_size * 0.4)
    unsampled_ppm = round(1e6 * (1 - sample_size / population))
    answers = [True] * yes_count + [False] * (sample_size - yes_count)
    estimate = sample.share([1] * sample_size, answers, [unsampled_ppm] * sample_size)

    standard_error = hypergeom(population, round(population * 0.4), sample_size).std() / sample_size
    half_width = (estimate.high - estimate.low) / 2 / 1000  # the ends are per mille
    assert half_width == pytest.approx(1.96 * standard_error, abs=0.004)


def test_ninety_five_of_a_hundred_intervals_hold_the_truth_of_two_unequal_strata() -> None:
    """Only those who were not asked cause sampling error, so the interval narrows as more of a stratum is asked.

    This finite population correction must be made for each stratum. Here 100 of 120 are asked in one, and 100 of 3,000
    in the other.
    """
    rng = np.random.default_rng(11)
    small_stratum = rng.random(120) < 0.7
    large_stratum = rng.random(3000) < 0.25
    truth = 1000 * (small_stratum.sum() + large_stratum.sum()) / (len(small_stratum) + len(large_stratum))
    weights = [120] * 100 + [3000] * 100  # both give 100 answers, so an answer's weight is its stratum's size
    unsampled_ppm = [166_667] * 100 + [966_667] * 100  # 20 of 120, and 2,900 of 3,000, in parts per million

    covering_intervals = 0
    for _turn in range(600):
        drawn = [*rng.choice(small_stratum, 100, replace=False), *rng.choice(large_stratum, 100, replace=False)]
        answers = [bool(answer) for answer in drawn]
        estimate = sample.share(weights, answers, unseen=unsampled_ppm)
        covering_intervals += estimate.low <= truth <= estimate.high

    assert 560 <= covering_intervals <= 595  # 95% would be 570

    # The last turn's answers give a wider interval without the correction.
    uncorrected_estimate = sample.share(weights, answers)
    assert uncorrected_estimate.high - uncorrected_estimate.low > estimate.high - estimate.low
