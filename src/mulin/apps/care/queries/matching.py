"""Translation between rows and the pairing engine, which sees only references, buildings, codes and risk.

A household, or "home", is referred to by its assessment's uuid, and a helper by the helper's uuid. A "node" is
the index of a building in the table of walking times. The engine measures every cost in seconds of walking. Each
possible pair is an "edge" of its `Problem`, in which `rows[edge]` indexes the household and `cols[edge]` the helper.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Iterable
from dataclasses import dataclass
from datetime import date, datetime
from typing import NamedTuple

from django.db.models import Q, QuerySet

from mulin.apps.care.actions.assessments import MAX_CAPACITY
from mulin.apps.care.models import OPEN, Assessment, Ban, Helper, Pair
from mulin.apps.care.models.pairing import ENTERED
from mulin.apps.care.queries.pairs import select_current_helpers
from mulin.apps.care.queries.walking_times import compute_walk_seconds, get_building_path, list_unmapped_buildings
from mulin.apps.care.rules.codes import split_codes
from mulin.apps.care.rules.greedy_baseline import count_paired_households_by_risk, pair_households_with_nearest_helper
from mulin.apps.care.rules.proposal import DISPLACES_OTHERS, PairingProposal, ProposedPair, UnpairedHousehold
from mulin.apps.care.rules.replacement_chains import group_helper_changes_into_chains
from mulin.core.dates import to_local_date
from mulin.core.people.models import Consent, Person, Purpose
from mulin.engines import pairing

# When a helper leaves, the other pairs should change as little as possible. `compute_pairing_proposal` takes two steps
# for this, each with its own threshold.
STABILITY_SECONDS = 7200  # when solving, an existing pair counts as this much cheaper than it is
REPAIR_PRICE_SECONDS = 300  # when repairing, each pair that is broken up adds this much to the cost
MAX_RECRUITING_PLACES = 3
ADDRESS_FIELDS = ("person__household", "person__place__path", "person__place__kind")
ABSENCE_FIELDS = ("away_from", "away_until")

ProgressCallback = Callable[[int, int], None]  # called with the households done and their total


@dataclass(frozen=True)
class PairingInput:
    """The input for matching helpers to households in one place on one day."""

    candidates: pairing.Candidates
    walk_seconds: dict[tuple[str, str], int]  # by household and helper, for every possible pair
    present_helper_by_home: dict[str, str]
    risks: dict[str, int]
    buildings: tuple[str, ...]
    unmapped_ids: frozenset[str] = frozenset()  # households and helpers whose building is not on the map


def _parse_code_set(codes: str) -> frozenset[str]:
    return frozenset(split_codes(codes))


def list_barred_pairings(people: Iterable[int]) -> set[tuple[str, int]]:
    """Return the (helper uuid, person id) combinations that must not be proposed: banned, or parted before."""
    person_ids = list(people)
    banned = Ban.objects.filter(person__in=person_ids).values_list("helper__uuid", "person")
    parted = Pair.objects.filter(person__in=person_ids, parted=True).values_list("helper__uuid", "person")
    return {(str(helper_uuid), person_id) for helper_uuid, person_id in banned.union(parted)}


def _list_same_household_pairings(
    helpers: Iterable[Helper], assessments: Iterable[Assessment]
) -> frozenset[tuple[str, str]]:
    """Return the helpers and households (by uuid) that are the same person or live together."""

    def get_household_key(person: Person) -> tuple[str, int]:
        if person.household_id is None:
            return "person", person.pk
        return "household", person.household_id

    helpers_by_household = defaultdict(list)
    for helper in helpers:
        helpers_by_household[get_household_key(helper.person)].append(str(helper.uuid))
    return frozenset(
        (helper_uuid, str(assessment.uuid))
        for assessment in assessments
        for helper_uuid in helpers_by_household[get_household_key(assessment.person)]
    )


def _list_absent_helper_pairings(
    helpers: Iterable[Helper], homes: Collection[str], present_helpers: dict[str, str], today: date
) -> set[tuple[str, str]]:
    """Return the pairings ruled out by an absence: the helper keeps the present households but gets no new one."""
    pairings: set[tuple[str, str]] = set()
    for helper in helpers:
        if helper.away_from and helper.away_until and helper.away_from <= today <= helper.away_until:
            helper_uuid = str(helper.uuid)
            pairings.update((helper_uuid, home) for home in homes if present_helpers.get(home) != helper_uuid)
    return pairings


def _load_assessments_to_pair(path: str, leaves: Helper | None) -> list[Assessment]:
    """Load the current assessments under a place path, except of residents pinned to a helper who stays."""
    pinned_pairs = Pair.objects.filter(state=Pair.State.ACTIVE, pinned=True)
    if leaves:
        pinned_pairs = pinned_pairs.exclude(helper=leaves)

    return list(
        Assessment.objects.filter(ended_at=None, person__place_path__startswith=path, person__left_on=None)
        .exclude(person__in=pinned_pairs.values("person"))
        .select_related("person__place")
        .only(*ADDRESS_FIELDS, "uuid", "risk", "needs", "dialect", "only_sex", "slots", "expires_on")
        .order_by("pk")
    )


def _load_consenting_ids(assessments: Iterable[Assessment]) -> set[int]:
    person_ids = [assessment.person_id for assessment in assessments]
    consents = Consent.objects.filter(purpose=Purpose.CARE, withdrawn_at=None, person__in=person_ids)
    return set(consents.values_list("person", flat=True))


def _count_kept_pairs(assessments: Iterable[Assessment], consenting_ids: set[int], today: date) -> Counter[int]:
    """Count, by helper id, the open pairs that the engine cannot change, and which therefore use up capacity.

    The engine decides only on the residents in `assessments` who consent and whose assessment has not expired.
    Residents of other places and those with a pinned pair are not in `assessments`, so their pairs are counted.
    A stand-in's pair, which is the only kind with a `last_on` day, is always counted.
    """
    decided_ids = [
        assessment.person_id
        for assessment in assessments
        if assessment.person_id in consenting_ids and (assessment.expires_on or today) >= today
    ]
    is_decided_by_engine = Q(person__in=decided_ids, last_on=None)
    kept_pairs = Pair.objects.filter(state__in=OPEN).exclude(is_decided_by_engine)
    return Counter(kept_pairs.values_list("helper", flat=True))


def select_helpers_by_experience() -> QuerySet[Helper]:
    """Return the helpers who came in with a pair and without a day of training; plans may use them."""
    return Helper.objects.filter(trained_until=None, pk__in=Pair.objects.filter(ENTERED).values("helper"))


def select_helpers_without_offer() -> QuerySet[Helper]:
    """Return the helpers who have not said what they offer, so that their capacity is only a count of their pairs."""
    return select_helpers_by_experience().filter(skills="", slots="")


def _load_helpers(path: str) -> list[Helper]:
    return list(
        select_current_helpers()
        .filter(person__place_path__startswith=path)
        .select_related("person__place")
        .only(
            *ADDRESS_FIELDS, "uuid", "capacity", "skills", "dialects", "sex", "slots", "trained_until", *ABSENCE_FIELDS
        )
        .order_by("pk")
    )


def _load_present_helpers(home_by_person: dict[int, str]) -> dict[str, str]:
    """Load the helper that each household has now, not counting stand-ins."""
    rows = (
        Pair.objects.filter(state__in=OPEN, person__in=home_by_person, last_on=None)
        .order_by("state", "pk")  # "proposed" sorts after "active", so a proposed helper counts as the present one
        .values_list("person", "helper__uuid")
    )
    return {home_by_person[person_id]: str(helper_uuid) for person_id, helper_uuid in rows}


def _map_possible_pairs_to_walks(
    problem: pairing.Problem, node_by_id: dict[str, int], walk_seconds: list[list[int]]
) -> dict[tuple[str, str], int]:
    """Return the walking seconds by (household, helper); `rows` and `cols` index the sides of each possible pair."""
    walk_by_edge = {}
    for row, column in zip(problem.rows.tolist(), problem.cols.tolist(), strict=True):
        home_id = problem.households[row]
        helper_id = problem.helpers[column]
        walk_by_edge[home_id, helper_id] = walk_seconds[node_by_id[home_id]][node_by_id[helper_id]]
    return walk_by_edge


def build_pairing_input(
    path: str, now: datetime, leaves: Helper | None = None, *, asks_more: bool = False
) -> PairingInput:
    """Build the pairing problem from everybody who needs help under a place path and every helper there.

    With `asks_more`, helpers who never stated a capacity have the greatest.
    """
    today = to_local_date(now)
    assessments = _load_assessments_to_pair(path, leaves)
    consenting_ids = _load_consenting_ids(assessments)
    kept_pair_counts = _count_kept_pairs(assessments, consenting_ids, today)
    helpers = _load_helpers(path)
    experienced_ids = set(select_helpers_by_experience().values_list("pk", flat=True))
    open_ended_ids = set(select_helpers_without_offer().values_list("pk", flat=True)) if asks_more else set()
    capacities = {helper.pk: MAX_CAPACITY if helper.pk in open_ended_ids else helper.capacity for helper in helpers}

    home_by_person = {assessment.person_id: str(assessment.uuid) for assessment in assessments}
    present_helpers = _load_present_helpers(home_by_person)

    # The engine takes bans as (helper, household), whereas `walk_by_edge` below is keyed by (household, helper).
    bans = frozenset(
        (helper_uuid, home_by_person[person_id]) for helper_uuid, person_id in list_barred_pairings(home_by_person)
    )
    bans |= _list_absent_helper_pairings(helpers, home_by_person.values(), present_helpers, today)
    bans |= _list_same_household_pairings(helpers, assessments)

    people = [assessment.person for assessment in assessments] + [helper.person for helper in helpers]
    buildings = tuple(dict.fromkeys(get_building_path(person.place) for person in people))
    node_by_building = {building: index for index, building in enumerate(buildings)}
    walk_table = compute_walk_seconds(buildings, buildings, now)

    households = [
        pairing.Household(
            id=str(assessment.uuid),
            node=node_by_building[get_building_path(assessment.person.place)],
            risk=assessment.risk,
            needs=_parse_code_set(assessment.needs),
            dialect=assessment.dialect,
            only_sex=assessment.only_sex,
            slots=_parse_code_set(assessment.slots),
            consent=assessment.person_id in consenting_ids,
            assessed_until=assessment.expires_on,
            helper=present_helpers.get(str(assessment.uuid)),
        )
        for assessment in assessments
    ]
    offers = [
        pairing.Helper(
            id=str(helper.uuid),
            node=node_by_building[get_building_path(helper.person.place)],
            capacity=max(0, capacities[helper.pk] - kept_pair_counts[helper.pk]),
            skills=_parse_code_set(helper.skills),
            dialects=_parse_code_set(helper.dialects),
            sex=helper.sex,
            trained_until=today if helper.pk in experienced_ids else helper.trained_until,
            slots=_parse_code_set(helper.slots),
        )
        for helper in helpers
    ]

    candidates = pairing.candidates(offers, households, walk_table, day=today, bans=bans)

    node_by_id = {household.id: household.node for household in households}
    node_by_id |= {offer.id: offer.node for offer in offers}
    walk_by_edge = _map_possible_pairs_to_walks(candidates.problem, node_by_id, walk_table.tolist())

    unmapped_buildings = list_unmapped_buildings(buildings, now)
    unmapped_ids = frozenset(ref for ref, node in node_by_id.items() if buildings[node] in unmapped_buildings)
    risks = {str(assessment.uuid): assessment.risk for assessment in assessments}
    return PairingInput(candidates, walk_by_edge, present_helpers, risks, buildings, unmapped_ids)


def _ignore_progress(_done: int, _size: int) -> None:
    """Do nothing: the progress callback for a computation that nobody watches."""


def compute_pairing_proposal(
    path: str, now: datetime, *, leaves: Helper | None = None, alive: ProgressCallback = _ignore_progress
) -> PairingProposal:
    """Compute the best pairs for the place at `path`.

    `leaves` is a helper who is about to leave. If it is given, that helper's households get other helpers, and the
    remaining pairs change as little as possible. `alive` is called once for each household, to report progress.
    """
    proposal = _solve_pairing(build_pairing_input(path, now, leaves), leaves, alive)
    # Where all pairs were entered, every helper is full, and one who leaves would have no successor.
    if leaves and proposal.alone and select_helpers_without_offer().exists():
        return _solve_pairing(build_pairing_input(path, now, leaves, asks_more=True), leaves, alive)
    return proposal


def _solve_pairing(pairing_input: PairingInput, leaves: Helper | None, alive: ProgressCallback) -> PairingProposal:
    problem = pairing_input.candidates.problem
    leaving_uuid = str(leaves.uuid) if leaves else ""
    if leaves is None:
        plan = pairing.solve(problem)
    else:
        # `repair` can only start from a plan that the engine made. So first solve with the helper still present,
        # favouring the existing pairs so strongly that the plan stays close to them.
        plan_before = pairing.solve(problem, stability=STABILITY_SECONDS)

        # Then take the helper out. Finding a helper for their households may move other households in turn.
        leaving_helpers = {leaving_uuid} & set(problem.helpers)  # empty if the engine was not given this helper
        plan = pairing.repair(problem, plan_before, leave=leaving_helpers, price=REPAIR_PRICE_SECONDS)
        problem = problem.without(leaving_helpers)

    return _build_pairing_proposal(pairing_input, problem, plan, leaving_uuid, alive)


def _compute_mean_walking_time(helper_by_home: dict[str, str], walk_by_edge: dict[tuple[str, str], int]) -> int:
    walks = [walk_by_edge[pair] for pair in helper_by_home.items() if pair in walk_by_edge]
    return sum(walks) // max(1, len(walks))


def _costs_more_than_any_pair(seconds: int, problem: pairing.Problem) -> bool:
    # A pair costs its entry in `problem.cost` plus a surcharge for the helper's load. `load_cost` holds these rising
    # surcharges for a helper's first household, second household and so on.
    highest_load_cost = problem.load_cost[-1]
    return seconds > int(problem.cost.max()) + highest_load_cost


def _clamp_extra_walking_seconds(seconds: int, problem: pairing.Problem) -> int:
    """Return `seconds`, the extra cost of the next best helper, or the code `DISPLACES_OTHERS` if that helper is full.

    A full helper can take a household only by giving up another, and the engine adds a penalty for that to `seconds`.
    A figure that is too high for any pair is therefore taken to mean a full helper.
    """
    is_helper_full = _costs_more_than_any_pair(seconds, problem)
    return DISPLACES_OTHERS if is_helper_full else seconds


class _ComparedPairings(NamedTuple):
    """The three pairings that a proposal compares, in their stored order. Each maps a household to its helper."""

    proposed: dict[str, str]
    present: dict[str, str]
    nearest_first: dict[str, str]  # as if paired by hand: highest risk first, each with the nearest free helper


def _count_cover_by_risk(risks: dict[str, int], pairings: _ComparedPairings) -> tuple[tuple[int, ...], ...]:
    """Return a row for each risk: the risk, all its households, and how many of them each pairing covers."""
    totals_by_risk = Counter(risks.values())
    proposed, present, nearest_first = (
        count_paired_households_by_risk(risks, helper_by_home) for helper_by_home in pairings
    )
    return tuple((risk, totals_by_risk[risk], proposed[risk], present[risk], nearest_first[risk]) for risk in proposed)


def _build_proposed_pair(
    pairing_input: PairingInput, problem: pairing.Problem, home: str, helper: str, explanation: pairing.Why
) -> ProposedPair:
    next_best_helper = ""
    extra_seconds = 0
    if explanation.others:
        next_best = explanation.others[0]
        next_best_helper = next_best.helper
        extra_seconds = _clamp_extra_walking_seconds(next_best.more, problem)

    return ProposedPair(
        home=home,
        helper=helper,
        risk=pairing_input.risks[home],
        walk=pairing_input.walk_seconds[home, helper],
        stays=pairing_input.present_helper_by_home.get(home) == helper,
        other=next_best_helper,
        more=extra_seconds,
        guessed=home in pairing_input.unmapped_ids or helper in pairing_input.unmapped_ids,
    )


def _list_recruiting_places(
    pairing_input: PairingInput, problem: pairing.Problem, plan: pairing.Plan
) -> tuple[tuple[str, int], ...]:
    """Return the buildings where one more helper would save the most walking, each with the seconds saved."""
    saving_by_node = pairing.shadow_prices(problem, plan)
    best_nodes = sorted(saving_by_node, key=lambda node: (-saving_by_node[node], node))[:MAX_RECRUITING_PLACES]
    return tuple(
        (pairing_input.buildings[node], saving_by_node[node]) for node in best_nodes if saving_by_node[node] > 0
    )


def _map_refused_homes_to_reasons(pairing_input: PairingInput) -> dict[str, str]:
    """Return the households that the engine left out before planning, each with a code such as "not_assessed"."""
    return {refusal.household: refusal.code for refusal in pairing_input.candidates.refused if refusal.household}


def _count_refused_helpers(pairing_input: PairingInput) -> dict[str, int]:
    """Count the helpers that the engine left out before planning, by reason, such as {"untrained": 2}."""
    return dict(Counter(refusal.code for refusal in pairing_input.candidates.refused if refusal.helper))


def _build_compared_pairings(
    pairing_input: PairingInput, problem: pairing.Problem, plan: pairing.Plan, leaving_uuid: str
) -> _ComparedPairings:
    present_helpers = pairing_input.present_helper_by_home

    # A refused household is not in the plan. It keeps its present helper, unless that helper is leaving.
    refused_homes = _map_refused_homes_to_reasons(pairing_input)
    kept_helpers = {
        home: helper for home, helper in present_helpers.items() if home in refused_homes and helper != leaving_uuid
    }
    planned_helpers = {
        problem.households[problem.rows[edge]]: problem.helpers[problem.cols[edge]] for edge in plan.edges
    }
    return _ComparedPairings(
        proposed={**planned_helpers, **kept_helpers},
        present=present_helpers,
        nearest_first={**pair_households_with_nearest_helper(problem, pairing_input.walk_seconds), **kept_helpers},
    )


def _list_pairs_and_unpaired_households(
    pairing_input: PairingInput,
    problem: pairing.Problem,
    plan: pairing.Plan,
    proposed_helpers: dict[str, str],
    report_progress: ProgressCallback,
) -> tuple[list[ProposedPair], list[UnpairedHousehold]]:
    """Return the planned pairs and the households left without a helper, each with the highest risk first.

    A refused household that keeps its present helper is in neither list.
    """
    risks = pairing_input.risks
    refusal_by_home = _map_refused_homes_to_reasons(pairing_input)

    pairs = []
    unpaired_households = []
    homes_by_risk = sorted(risks, key=lambda home: -risks[home])
    for done_count, home in enumerate(homes_by_risk):
        risk = risks[home]
        report_progress(done_count, len(risks))
        if home in refusal_by_home:
            if home not in proposed_helpers:
                unpaired_households.append(UnpairedHousehold(home, risk, refusal_by_home[home]))
            continue

        # The explanation lists at most one next best helper in `others`, and its `reason` says why a household got
        # no helper.
        explanation = pairing.explain(problem, plan, home, most=1)
        if home in proposed_helpers:
            pairs.append(_build_proposed_pair(pairing_input, problem, home, proposed_helpers[home], explanation))
        else:
            # How many helpers each rule excluded for this household, such as {"too_far": 3}.
            obstacle_counts = dict(pairing_input.candidates.counts.get(home, {}))
            unpaired_households.append(UnpairedHousehold(home, risk, explanation.reason, obstacle_counts))

    return pairs, unpaired_households


def _build_pairing_proposal(
    pairing_input: PairingInput,
    problem: pairing.Problem,
    plan: pairing.Plan,
    leaving_uuid: str,
    report_progress: ProgressCallback,
) -> PairingProposal:
    """Build the stored proposal from the engine's `plan`. `leaving_uuid` is "" unless a helper is leaving."""
    pairings = _build_compared_pairings(pairing_input, problem, plan, leaving_uuid)
    lines, unpaired_households = _list_pairs_and_unpaired_households(
        pairing_input, problem, plan, pairings.proposed, report_progress
    )

    # `verify` checks the plan independently of the solver. Either it proves that no plan is cheaper (`optimal`), or
    # `gap` is the most by which another plan could be cheaper.
    proof = pairing.verify(problem, plan)
    recruiting_places: tuple[tuple[str, int], ...] = ()
    if proof.optimal and problem.households:
        recruiting_places = _list_recruiting_places(pairing_input, problem, plan)

    # A chain is a series of changes in which each household takes the helper that the next one gives up.
    chains = group_helper_changes_into_chains(pairings.present, pairings.proposed)

    return PairingProposal(
        lines=tuple(lines),
        alone=tuple(unpaired_households),
        cover=_count_cover_by_risk(pairing_input.risks, pairings),
        walks=tuple(
            _compute_mean_walking_time(helper_by_home, pairing_input.walk_seconds) for helper_by_home in pairings
        ),
        chains=tuple(tuple(chain) for chain in chains),
        proven=proof.optimal,
        gap=proof.gap,
        refused=_count_refused_helpers(pairing_input),
        wanted=recruiting_places,
        guessed=bool(pairing_input.unmapped_ids),
    )
