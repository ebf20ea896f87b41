"""Saying whom a listed row means, after it has been stored."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.locks import lock_running_table
from mulin.apps.rounds.actions.projection import refresh_rows
from mulin.apps.rounds.models import Answer, Attempt, Row, Table
from mulin.apps.rounds.queries.targets import Target
from mulin.apps.rounds.queries.update_plan import get_target_key
from mulin.core.gate import Viewer
from mulin.core.refusals import require


def _can_match_row(row: Row) -> bool:
    """Return whether a row's target may be set, or corrected as long as nothing of the row has reached a record."""
    if row.is_unmatched:
        return True
    if row.table.selection is not None or row.table.target == Table.Target.FREE or row.table.form_key:
        return False

    answers = Answer.objects.filter(attempt__row=row)
    has_effects = answers.exclude(state="", calls_for_help=False, report_number="").exists()
    return not (has_effects or row.attempts.filter(from_table=False).exists() or row.replies.exists())


def require_row_matchable(row: Row) -> None:
    """Refuse to give a row another target once something was recorded about its present one."""
    require(_can_match_row(row), _("该行已有联系记录或改动过档案，不能改为其他对象。"))


def _set_target(row: Row, target: Target) -> None:
    require_row_matchable(row)
    require(target.path.startswith(row.table.place_path), _("该对象不属于本社区。"))

    columns = {"person": target.person_id, "place": target.place_id, "household": target.household_id}
    is_taken = row.table.rows.filter(**columns).exclude(pk=row.pk).exists()
    message = _("“%(name)s”所选的对象在本表中已有一行（含已删除的行）。请在那一行填写，或按原文保留。")
    require(not is_taken, message % {"name": row.typed_name or row.typed_door or row.person or row.place})

    Row.objects.filter(pk=row.pk).update(**columns, typed_name="", typed_door="", noted_place=None, change="")


def match_rows(*, table: Table, targets: Mapping[Row, Target], by: Viewer, now: datetime) -> None:
    """Give some rows their targets. They keep their cells, and the visits made meanwhile reach the records."""
    with transaction.atomic():
        locked_table = lock_running_table(table, by)

        row_ids = [row.pk for row in targets]
        for row in locked_table.rows.filter(pk__in=row_ids).order_by("pk").select_for_update():
            if get_target_key(row) != get_target_key(targets[row]):
                _set_target(row, targets[row])

        visits = Attempt.objects.filter(row__in=row_ids, from_table=False).values_list("visit", flat=True)
        refresh_rows(row_ids, now, set(visits))
