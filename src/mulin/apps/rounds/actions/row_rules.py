"""Changing the rule that chooses a table's rows."""

from __future__ import annotations

from datetime import datetime
from hashlib import sha256

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.following import follow_roll
from mulin.apps.rounds.actions.locks import lock_running_table
from mulin.apps.rounds.actions.rounds import require_room
from mulin.apps.rounds.models import Round
from mulin.apps.rounds.queries.stops import LISTED
from mulin.apps.rounds.queries.targets import RowRule, describe_rule, find_targets
from mulin.core.gate import Viewer
from mulin.core.refusals import Changed, require


def compute_rule_version(round_: Round) -> str:
    """Return a short text that changes whenever a round's rule does."""
    return sha256(repr((round_.selection, round_.areas, round_.matches_any)).encode()).hexdigest()


def set_round_rule(*, round_: Round, rule: RowRule | None, by: Viewer, now: datetime, based_on: str = "") -> None:
    """Give a round another rule and apply it; without one, its present rows stay and nobody joins."""
    with transaction.atomic():
        locked_round = lock_running_table(round_, by)
        if based_on not in {"", compute_rule_version(locked_round)}:
            message = _("同事刚修改了名单条件或范围（现有条件：%(rule)s）。再次保存将以您填写的为准。")
            raise Changed(message % {"rule": describe_rule(locked_round, by, now) or _("（空）")})

        if rule is None:
            Round.objects.filter(pk=round_.pk).update(selection=None, areas="", matches_any=False)
            return

        require(rule.target == locked_round.target != Round.Target.FREE, _("请从列表中选择。"))
        areas = rule.areas or [locked_round.place_path]
        require(all(area.startswith(locked_round.place_path) for area in areas), _("该对象不属于本社区。"))

        targets = find_targets(rule.target, rule.selection, areas, by, now, matches_any=rule.matches_any).targets
        picked_stops = locked_round.stops.filter(LISTED, matched_at=None)
        picked_rows = list(picked_stops.values_list("person", "place", "household"))
        chosen_rows = {(target.person_id, target.place_id, target.household_id) for target in targets}
        require_room(len(picked_rows) + len(chosen_rows.difference(picked_rows)))

        locked_round.selection = rule.selection
        locked_round.areas = " ".join(areas)
        locked_round.matches_any = rule.matches_any
        locked_round.save(update_fields=["selection", "areas", "matches_any"])
        follow_roll(locked_round, now)
