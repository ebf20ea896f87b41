"""Changing the rule that chooses a table's rows."""

from __future__ import annotations

from datetime import datetime
from hashlib import sha256

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.following import follow_roll
from mulin.apps.rounds.actions.locks import lock_running_table
from mulin.apps.rounds.actions.tables import require_room
from mulin.apps.rounds.models import Table
from mulin.apps.rounds.queries.rows import LISTED
from mulin.apps.rounds.queries.targets import RowRule, describe_rule, find_targets
from mulin.core.gate import Viewer
from mulin.core.refusals import Changed, require


def compute_rule_version(table: Table) -> str:
    """Return a short text that changes whenever a table's rule does."""
    return sha256(repr((table.selection, table.areas, table.matches_any)).encode()).hexdigest()


def set_table_rule(*, table: Table, rule: RowRule | None, by: Viewer, now: datetime, based_on: str = "") -> None:
    """Give a table another rule and apply it; without one, its present rows stay and nobody joins."""
    with transaction.atomic():
        locked_table = lock_running_table(table, by)
        if based_on not in {"", compute_rule_version(locked_table)}:
            message = _("同事刚修改了名单条件或范围（现有条件：%(rule)s）。再次保存将以您填写的为准。")
            raise Changed(message % {"rule": describe_rule(locked_table, by, now) or _("（空）")})

        if rule is None:
            Table.objects.filter(pk=table.pk).update(selection=None, areas="", matches_any=False)
            return

        require(rule.target == locked_table.target != Table.Target.FREE, _("请从列表中选择。"))
        areas = rule.areas or [locked_table.place_path]
        require(all(area.startswith(locked_table.place_path) for area in areas), _("该对象不属于本社区。"))

        targets = find_targets(rule.target, rule.selection, areas, by, now, matches_any=rule.matches_any).targets
        picked_rows = locked_table.rows.filter(LISTED, matched_at=None)
        picked_keys = list(picked_rows.values_list("person", "place", "household"))
        chosen_keys = {(target.person_id, target.place_id, target.household_id) for target in targets}
        require_room(len(picked_keys) + len(chosen_keys.difference(picked_keys)))

        locked_table.selection = rule.selection
        locked_table.areas = " ".join(areas)
        locked_table.matches_any = rule.matches_any
        locked_table.save(update_fields=["selection", "areas", "matches_any"])
        follow_roll(locked_table, now)
