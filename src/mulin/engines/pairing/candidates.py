"""Candidate helper-household pairs: hard rules with a reason for each refusal, and a cost in seconds."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date

import numpy as np
from numpy.typing import NDArray

from mulin.engines.pairing.problem import Problem


@dataclass(frozen=True)
class Helper:
    """A helper as the pairing engine sees one: no name, and located by stair or lane instead of by flat.

    Parameters
    ----------
    id : str
        Pseudonymous reference.
    node : int
        Column of the table of walking times.
    capacity : int
        Most households.
    skills, dialects : frozenset of str
        Coded.
    sex : str
        `f`, `m` or empty.
    trained_until : date or None
        Last day of the training; None is untrained.
    slots : frozenset of str
        Coded times of the week; empty is any.
    active : bool
        Takes part now.

    """

    id: str
    node: int
    capacity: int = 1
    skills: frozenset[str] = frozenset()
    dialects: frozenset[str] = frozenset()
    sex: str = ""
    trained_until: date | None = None
    slots: frozenset[str] = frozenset()
    active: bool = True


@dataclass(frozen=True)
class Household:
    """A household that needs helpers, as the pairing engine sees it.

    Parameters
    ----------
    id : str
        Pseudonymous reference.
    node : int
        Row of the table of walking times.
    risk : int
        1 to 4.
    needs : frozenset of str
        Coded needs.
    wanted : int
        How many different helpers.
    dialect, only_sex : str
        Spoken dialect; sex of the helper where that is a condition. Empty is any.
    slots : frozenset of str
        Coded times of the week at which a visit suits; empty is any.
    consent : bool
        Consent to pairing is in force.
    assessed_until : date or None
        Last day of the assessment; a lapsed one pairs nobody.
    helper : str or None
        Helper of today.

    """

    id: str
    node: int
    risk: int = 1
    needs: frozenset[str] = frozenset()
    wanted: int = 1
    dialect: str = ""
    only_sex: str = ""
    slots: frozenset[str] = frozenset()
    consent: bool = True
    assessed_until: date | None = None
    helper: str | None = None


@dataclass(frozen=True)
class Weights:
    """The published pairing weights, each expressed in seconds of walking.

    Parameters
    ----------
    farthest : int
        Longest walk, seconds.
    missing_skill, dialect, continuity : int
        Added per need without the skill, added for another dialect, taken off for the helper of today.
    load : tuple of int
        For a helper's first, second, third household.
    required : frozenset of str
        Needs without whose skill nobody is paired.

    """

    farthest: int = 1800
    missing_skill: int = 300
    dialect: int = 120
    continuity: int = 600
    load: tuple[int, ...] = (0, 120, 360)
    required: frozenset[str] = frozenset()


@dataclass(frozen=True)
class Refusal:
    """The reason why a helper and a household cannot be paired, or why one of them is excluded altogether.

    Codes: `inactive`, `untrained`, `no_capacity` (helper); `no_consent`, `not_assessed` (household); `banned`,
    `too_far`, `sex`, `skill`, `slots` (both); `beyond_nearest`: allowed, but `k` others are cheaper.
    """

    code: str
    helper: str = ""
    household: str = ""


@dataclass(frozen=True)
class Candidates:
    """A pairing problem, the people excluded outright, and how often each rule blocked each household."""

    problem: Problem
    refused: tuple[Refusal, ...]
    counts: Mapping[str, Mapping[str, int]] = field(default_factory=dict)

    def nobody(self) -> list[str]:
        """Return the households that have no candidate helper; `counts` says why."""
        rows_with_candidates = set(self.problem.rows.tolist())
        return [
            household_id for row, household_id in enumerate(self.problem.households) if row not in rows_with_candidates
        ]


def find_broken_pairing_rule(
    helper: Helper, household: Household, walk: int, weights: Weights, *, banned: bool
) -> str | None:
    """Return the code of the first hard rule that forbids pairing a helper with a household, or None.

    Examples
    --------
    >>> find_broken_pairing_rule(Helper("h", 0), Household("a", 0, only_sex="f"), 60, Weights(), banned=False)
    'sex'

    """
    if walk > weights.farthest:
        return "too_far"
    if banned:
        return "banned"
    if household.only_sex and helper.sex != household.only_sex:
        return "sex"
    if weights.required and (household.needs & weights.required) - helper.skills:
        return "skill"
    if helper.slots and household.slots and helper.slots.isdisjoint(household.slots):
        return "slots"

    return None


def compute_pair_cost(helper: Helper, household: Household, walk: int, weights: Weights) -> int:
    """Return a pair's cost in seconds: the walk, plus missing skills and dialect, less a continuity bonus.

    Examples
    --------
    >>> compute_pair_cost(Helper("h", 0), Household("a", 0, needs=frozenset({"bath"}), helper="h"), 240, Weights())
    -60

    """
    cost = walk + weights.missing_skill * len(household.needs - helper.skills)
    if household.dialect and household.dialect not in helper.dialects:
        cost += weights.dialect
    if household.helper == helper.id:
        cost -= weights.continuity
    return cost


def _find_reason_to_exclude_helper(helper: Helper, day: date) -> str | None:
    if not helper.active:
        return "inactive"
    if helper.trained_until is None or helper.trained_until < day:
        return "untrained"
    return "no_capacity" if helper.capacity <= 0 else None


def _find_reason_to_exclude_household(household: Household, day: date) -> str | None:
    if not household.consent:
        return "no_consent"
    has_lapsed = household.assessed_until is not None and household.assessed_until < day
    return "not_assessed" if has_lapsed else None


def _list_refusals(helpers: Sequence[Helper], households: Sequence[Household], day: date) -> list[Refusal]:
    """Return the reasons for which helpers and households are excluded altogether."""
    refusals = []
    for helper in helpers:
        code = _find_reason_to_exclude_helper(helper, day)
        if code:
            refusals.append(Refusal(code, helper=helper.id))

    for household in households:
        code = _find_reason_to_exclude_household(household, day)
        if code:
            refusals.append(Refusal(code, household=household.id))

    return refusals


def _rank_helpers(
    household: Household,
    helpers: Sequence[Helper],
    seconds: NDArray[np.integer],
    weights: Weights,
    bans: frozenset[tuple[str, str]],
) -> tuple[list[tuple[bool, int, int]], Counter[str]]:
    """Rank the helpers whom a household may have, and count by rule those whom it may not.

    `seconds` is the walk from each helper. An option is whether the helper is new to the household, the cost, and the
    helper's index, so the current helper sorts first and then the cheapest.
    """
    is_near = (seconds >= 0) & (seconds <= weights.farthest)
    near_cols = np.flatnonzero(is_near).tolist()
    refusal_counts = Counter({"too_far": len(helpers) - len(near_cols)})

    options = []
    for col, walk_seconds in zip(near_cols, seconds[near_cols].tolist(), strict=True):
        helper = helpers[col]
        is_banned = (helper.id, household.id) in bans
        broken_rule = find_broken_pairing_rule(helper, household, walk_seconds, weights, banned=is_banned)
        if broken_rule:
            refusal_counts[broken_rule] += 1
        else:
            cost = compute_pair_cost(helper, household, walk_seconds, weights)
            is_new = helper.id != household.helper
            options.append((is_new, cost, col))

    options.sort()
    return options, refusal_counts


def candidates(
    helpers: Sequence[Helper],
    households: Sequence[Household],
    walk: NDArray[np.integer],
    *,
    day: date,
    weights: Weights | None = None,
    bans: frozenset[tuple[str, str]] = frozenset(),
    k: int = 50,
) -> Candidates:
    """Build the pairing problem from each household's `k` best candidate helpers, its current helper first.

    Parameters
    ----------
    helpers, households : sequences
        Everybody; who is unfit is refused with the reason.
    walk : integer array, shape (household nodes, helper nodes)
        Walking seconds; negative is no way.
    day : date
        Trainings and assessments must hold on it.
    weights : Weights or None
        Published policy.
    bans : frozenset of (str, str)
        Helper and household who are kept apart, whoever asked for it.
    k : int
        Most candidates per household.

    Returns
    -------
    Candidates
        Problem over fit helpers and ready households, refusals, and per household how often which rule refused.

    """
    weights = weights or Weights()
    refusals = _list_refusals(helpers, households, day)
    fit_helpers = [helper for helper in helpers if _find_reason_to_exclude_helper(helper, day) is None]
    ready_households = [
        household for household in households if _find_reason_to_exclude_household(household, day) is None
    ]

    # An edge is a possible pair: the household's index in `ready_households` (its row), the helper's index in
    # `fit_helpers` (its column), the cost, and whether the two are a pair today.
    edges: list[tuple[int, int, int, bool]] = []
    counts: dict[str, Counter[str]] = {}
    helper_nodes = np.array([helper.node for helper in fit_helpers], np.int64)
    for row, household in enumerate(ready_households):
        # Without helpers, the table of walks is not read at all.
        seconds = walk[household.node][helper_nodes] if fit_helpers else np.zeros(0, np.int64)
        options, refusal_counts = _rank_helpers(household, fit_helpers, seconds, weights, bans)
        refusal_counts["beyond_nearest"] = max(0, len(options) - k)
        counts[household.id] = refusal_counts
        best_options = options[:k]  # each is (the helper is new to the household, cost, column)
        household_edges = [(row, col, cost, not is_new) for is_new, cost, col in best_options]
        edges += sorted(household_edges)  # by column

    # One array for each of the four values of an edge; the reshape gives four empty ones if there is no edge.
    rows, cols, costs, is_current = np.array(edges, np.int64).reshape(-1, 4).T
    helpers_wanted = [household.wanted for household in ready_households]
    # `weights.load` prices a helper's first, second ... household, so nobody can take more than it has prices for.
    capacities = [min(helper.capacity, len(weights.load)) for helper in fit_helpers]
    all_want_one = all(count == 1 for count in helpers_wanted)
    problem = Problem(
        helpers=[helper.id for helper in fit_helpers],
        households=[household.id for household in ready_households],
        rows=rows.copy(),
        cols=cols.copy(),
        cost=costs.copy(),
        capacity=np.array(capacities, np.int64),
        risk=np.array([household.risk for household in ready_households], np.int64),
        wanted=None if all_want_one else np.array(helpers_wanted, np.int64),
        load_cost=weights.load,
        current=is_current.astype(bool),
        nodes=[helper.node for helper in fit_helpers],
    )

    # The unary plus drops the rules that blocked nobody.
    nonzero_counts = {household_id: dict(+counter) for household_id, counter in counts.items()}
    return Candidates(problem, tuple(refusals), nonzero_counts)
