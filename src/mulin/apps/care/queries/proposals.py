"""A pairing proposal prepared for display: who would help whom, why, and what would change.

A stored proposal refers to a household, or "home", by its assessment's uuid, and to a helper by the helper's uuid.
Its `lines` are the proposed pairs, and `alone` holds the households left without a helper. `wanted` lists the
buildings where one more helper would save the most walking, as (place path, seconds saved). `guessed` means that
a building is not on the map, so walking times are only estimates.

`chains` groups the changes of helper. A change is (home, old helper, new helper), with "" for no helper. In a chain,
each household takes the helper that the next one gives up. For example, [(A, Wang, Li), (B, Li, Zhang)] means that
household A changes from Wang to Li, and Li's household B changes to Zhang.

The page compares three pairings: the proposed one, the present one, and "nearest first". The last is what pairing
by hand would give: each household, highest risk first, gets the nearest helper who still has room.
"""

from __future__ import annotations

import json
import math
from collections.abc import Iterable
from dataclasses import dataclass
from datetime import datetime
from typing import Any, NamedTuple

from django.utils.functional import Promise
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.care.models import Assessment, Helper, Run
from mulin.apps.care.queries.walking_times import SAME_BUILDING_S
from mulin.apps.care.rules.codes import DIALECTS, NEEDS, RISK_LABELS, split_codes
from mulin.apps.care.rules.proposal import (
    DISPLACES_OTHERS,
    PairingProposal,
    ProposedPair,
    UnpairedHousehold,
    parse_pairing_proposal,
)
from mulin.core.places.drawn_map import is_estimated
from mulin.core.places.models import Place
from mulin.core.places.walk_time import WalkTime

UNPAIRED_REASONS: dict[str, str | Promise] = {
    "no_candidates": gettext_lazy("没有合适的帮扶人"),
    "taken": gettext_lazy("合适的帮扶人已分配给更急需的家庭"),
    "not_assessed": gettext_lazy("评估已过期，需重新评估"),
    "no_consent": gettext_lazy("本人未同意"),
}
OBSTACLE_LABELS: dict[str, str | Promise] = {
    "too_far": gettext_lazy("距离过远"),
    "sex": gettext_lazy("性别不符或未登记"),
    "slots": gettext_lazy("时间不匹配"),
    "banned": gettext_lazy("已设置回避"),
}
REFUSED: dict[str, str | Promise] = {
    "untrained": gettext_lazy("未登记培训或培训已过期的帮扶人"),
    "no_capacity": gettext_lazy("户数已满的帮扶人"),
}
GONE = gettext_lazy("（已删除）")


def round_up_to_minutes(seconds: int) -> int:
    """Convert seconds to whole minutes, rounding up to at least one."""
    return max(1, math.ceil(seconds / 60))


@dataclass(frozen=True)
class ProposedPairRow:
    """One proposed pair as displayed, with its reasons and the next best helper."""

    line: ProposedPair
    home: Assessment | None
    helper: Helper | None
    why: str
    next_best: str


class _RiskCover(NamedTuple):
    """A row of `proposal.cover`: the households of one risk level, and how many have a helper in each pairing."""

    risk: int
    total: int
    proposed: int
    present: int
    nearest_first: int


class _MeanWalks(NamedTuple):
    """The mean walk between helper and household in each pairing, in minutes, or None if there is none to show."""

    proposed: int | None
    present: int | None
    nearest_first: int | None


def _list_cover_by_risk(proposal: PairingProposal) -> list[_RiskCover]:
    # Rows are stored with exactly the columns of `_RiskCover`. The slice only guards against a longer row.
    return [_RiskCover(*row[: len(_RiskCover._fields)]) for row in proposal.cover]


def _load_assessments_and_helpers(proposal: PairingProposal) -> tuple[dict[str, Assessment], dict[str, Helper]]:
    home_uuids = {line.home for line in proposal.lines} | {household.home for household in proposal.alone}
    helper_uuids = {line.helper for line in proposal.lines} | {line.other for line in proposal.lines}
    for chain in proposal.chains:
        for home, old_helper, new_helper in chain:
            home_uuids.add(home)
            helper_uuids.update((old_helper, new_helper))
    helper_uuids.discard("")  # stands for "no helper"

    assessments = Assessment.objects.filter(uuid__in=home_uuids).select_related("person__place")
    helpers = Helper.objects.filter(uuid__in=helper_uuids).select_related("person")
    return (
        {str(assessment.uuid): assessment for assessment in assessments},
        {str(helper.uuid): helper for helper in helpers},
    )


def _describe_walking_time(line: ProposedPair, *, estimated: bool) -> str:
    if not line.guessed:
        return WalkTime(line.walk, estimated).on_foot
    return _("同住一幢楼") if line.walk == SAME_BUILDING_S else _("步行时间未知")


def _describe_why_helper_suits(line: ProposedPair, assessment: Assessment, helper: Helper, *, estimated: bool) -> str:
    """Describe why a helper suits a household: the walk, matching and missing skills, and the dialect."""
    met_needs = [str(NEEDS[code]) for code in split_codes(assessment.needs) if code in split_codes(helper.skills)]
    unmet_needs = [str(NEEDS[code]) for code in split_codes(assessment.needs) if code not in split_codes(helper.skills)]

    reasons = [_describe_walking_time(line, estimated=estimated)]
    if met_needs:
        reasons.append(_("可满足的需求：%(what)s") % {"what": _("、").join(met_needs)})
    if unmet_needs:
        reasons.append(_("暂不能满足：%(what)s") % {"what": _("、").join(unmet_needs)})
    if assessment.dialect and assessment.dialect in split_codes(helper.dialects):
        reasons.append(_("会说%(what)s") % {"what": DIALECTS[assessment.dialect]})

    return _("；").join(reasons)


def _get_person_name(rows: dict[str, Any], ref: str) -> str:
    return rows[ref].person.name if ref in rows else str(GONE)


def _describe_next_best_helper(line: ProposedPair, helpers: dict[str, Helper], *, guessed: bool) -> str:
    """Describe the next best helper, `line.other`, with whom the walking takes `line.more` seconds longer."""
    if line.other not in helpers:
        return _("无其他人选")

    name = _get_person_name(helpers, line.other)
    if line.more == DISPLACES_OTHERS:
        return _("可换为%(name)s，但其现有帮扶对象需另行安排") % {"name": name}
    if guessed:
        return _("也可换为%(name)s") % {"name": name}
    if line.more:
        return _("可换为%(name)s，总步行时间增加 %(n)s 分钟") % {"name": name, "n": round_up_to_minutes(line.more)}
    return _("可换为%(name)s，效果相同") % {"name": name}


def _describe_why_unpaired(household: UnpairedHousehold, *, guessed: bool) -> str:
    labels = dict(OBSTACLE_LABELS)
    if guessed:
        labels["too_far"] = _("距离过远或不在同一社区")

    counts = [f"{labels[code]} {number}" for code, number in household.counts.items() if code in labels and number]
    reason = str(UNPAIRED_REASONS.get(household.reason, UNPAIRED_REASONS["no_candidates"]))
    if counts and household.reason == "no_candidates":
        return _("%(reason)s（%(counts)s）") % {"reason": reason, "counts": _("，").join(counts)}
    return reason


def _round_mean_walk(seconds: int, *, has_pairs: bool, guessed: bool) -> int | None:
    if guessed or not has_pairs:
        return None
    return round_up_to_minutes(seconds)


def _compute_mean_walk_minutes(proposal: PairingProposal) -> _MeanWalks:
    """Convert the mean walks in `proposal.walks` from seconds to minutes.

    A pairing without any pair has a stored mean of 0, which becomes None. So does a mean of estimated walks.
    """
    cover = _list_cover_by_risk(proposal)
    proposed_seconds, present_seconds, nearest_first_seconds = proposal.walks
    guessed = proposal.guessed
    return _MeanWalks(
        proposed=_round_mean_walk(proposed_seconds, has_pairs=any(row.proposed for row in cover), guessed=guessed),
        present=_round_mean_walk(present_seconds, has_pairs=any(row.present for row in cover), guessed=guessed),
        nearest_first=_round_mean_walk(
            nearest_first_seconds, has_pairs=any(row.nearest_first for row in cover), guessed=guessed
        ),
    )


def _summarise_previous_pairing_run(run: Run) -> tuple[datetime | None, dict[int, str], int | None]:
    """Return the last adopted full pairing run's time, households paired per risk level and mean walk."""
    # A run with `left` only repaired the pairs after that helper had left.
    earlier_runs = Run.objects.filter(
        place_path=run.place_path, state=Run.State.ADOPTED, left=None, made_at__lt=run.made_at
    )
    previous_run = earlier_runs.order_by("-made_at").first()
    if previous_run is None:
        return None, {}, None

    proposal = parse_pairing_proposal(json.loads(previous_run.found))
    cover_by_risk = {row.risk: f"{row.proposed}/{row.total}" for row in _list_cover_by_risk(proposal)}
    return previous_run.made_at, cover_by_risk, _compute_mean_walk_minutes(proposal).proposed


def _name_replacing_chains(
    proposal: PairingProposal, assessments: dict[str, Assessment], helpers: dict[str, Helper]
) -> list[list[tuple[str, str, str]]]:
    """Return the chains with each change as the names of resident, old helper and new helper.

    A chain in which no household had a helper before replaces nobody, and is left out.
    """

    def name_change(home: str, old_helper: str, new_helper: str) -> tuple[str, str, str]:
        return (
            _get_person_name(assessments, home),
            _get_person_name(helpers, old_helper) if old_helper else "",
            _get_person_name(helpers, new_helper) if new_helper else "",
        )

    replacing_chains = [
        chain for chain in proposal.chains if any(old_helper for _home, old_helper, _new_helper in chain)
    ]
    return [[name_change(*change) for change in chain] for chain in replacing_chains]


def build_pairing_run_context(run: Run, proposal: PairingProposal) -> dict[str, Any]:
    """Build the template context of a pairing run's page."""
    previous_made_at, previous_cover, previous_walk = _summarise_previous_pairing_run(run)
    assessments, helpers = _load_assessments_and_helpers(proposal)
    wanted_paths = [path for path, _seconds_saved in proposal.wanted]
    places = {place.path: place for place in Place.objects.filter(path__in=wanted_paths)}

    estimated = is_estimated()
    rows = []
    for line in proposal.lines:
        assessment = assessments.get(line.home)
        helper = helpers.get(line.helper)
        why = str(GONE)
        if assessment and helper:
            why = _describe_why_helper_suits(line, assessment, helper, estimated=estimated)
        # The difference of two estimates says nothing.
        next_best = _describe_next_best_helper(line, helpers, guessed=proposal.guessed or estimated)
        rows.append(ProposedPairRow(line, assessment, helper, why, next_best))

    named_chains = _name_replacing_chains(proposal, assessments, helpers)
    unpaired_rows = [
        (assessments.get(household.home), _describe_why_unpaired(household, guessed=proposal.guessed))
        for household in proposal.alone
    ]
    cover = _list_cover_by_risk(proposal)
    cover_rows = [
        (
            RISK_LABELS[row.risk],
            row.total,
            row.proposed,
            row.present,
            row.nearest_first,
            previous_cover.get(row.risk, "—"),
        )
        for row in cover
    ]
    refusal_rows = [(REFUSED[code], number) for code, number in proposal.refused.items() if code in REFUSED]
    wanted_places = [places[path] for path in wanted_paths if path in places]

    walks = _compute_mean_walk_minutes(proposal)
    mean_minutes = {"after": walks.proposed, "today": walks.present, "hand": walks.nearest_first, "then": previous_walk}
    mean_walks = {
        column: WalkTime(minutes * 60, estimated=True) if estimated and minutes else minutes
        for column, minutes in mean_minutes.items()
    }

    # A household whose assessment or consent has lapsed is not paired anew, but keeps its present helper. It is
    # counted in `cover` as helped, although it has no line in the proposal.
    helped_count = sum(row.proposed for row in cover)
    lapsed_count = helped_count - len(rows)
    new_rows = [row for row in rows if not row.line.stays]
    same_helper_count = helped_count - len(new_rows)  # includes the lapsed households

    return {
        "run": run,
        "found": proposal,
        "new": new_rows,
        "stays": same_helper_count,
        "lapsed": lapsed_count,
        "alone": unpaired_rows,
        "last": previous_made_at,
        "cover": cover_rows,
        "walks": mean_walks,
        "chains": named_chains,
        "refused": refusal_rows,
        "wanted": wanted_places,
    }


def list_people_in_pairing_run(context: dict[str, Any]) -> Iterable[Any]:
    """Return the uuids of the residents whose needs a pairing run's page shows."""
    assessments = [row.home for row in context["new"]] + [assessment for assessment, _why in context["alone"]]
    return [assessment.person.uuid for assessment in assessments if assessment]
