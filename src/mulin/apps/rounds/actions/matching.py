"""Saying whom a listed row means, after it has been stored."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.locks import lock_running_table
from mulin.apps.rounds.actions.projection import refresh_stops
from mulin.apps.rounds.models import Answer, Attempt, Round, Stop
from mulin.apps.rounds.queries.targets import Target
from mulin.apps.rounds.queries.update_plan import get_target_key
from mulin.core.gate import Viewer
from mulin.core.refusals import require


def _can_match_row(stop: Stop) -> bool:
    """Return whether a row's target may be set, or corrected as long as nothing of the row has reached a record."""
    if stop.is_unmatched:
        return True
    if stop.round.selection is not None or stop.round.target == Round.Target.FREE or stop.round.form_key:
        return False

    answers = Answer.objects.filter(attempt__stop=stop)
    has_effects = answers.exclude(state="", calls_for_help=False, report_number="").exists()
    return not (has_effects or stop.attempts.filter(from_table=False).exists() or stop.replies.exists())


def require_row_matchable(stop: Stop) -> None:
    """Refuse to give a row another target once something was recorded about its present one."""
    require(_can_match_row(stop), _("该行已有联系记录或改动过档案，不能改为其他对象。"))


def _set_target(stop: Stop, target: Target) -> None:
    require_row_matchable(stop)
    require(target.path.startswith(stop.round.place_path), _("该对象不属于本社区。"))

    columns = {"person": target.person_id, "place": target.place_id, "household": target.household_id}
    is_taken = stop.round.stops.filter(**columns).exclude(pk=stop.pk).exists()
    message = _("“%(name)s”所选的对象在本表中已有一行（含已删除的行）。请在那一行填写，或按原文保留。")
    require(not is_taken, message % {"name": stop.typed_name or stop.typed_door or stop.person or stop.place})

    Stop.objects.filter(pk=stop.pk).update(**columns, typed_name="", typed_door="", noted_place=None, change="")


def match_rows(*, round_: Round, targets: Mapping[Stop, Target], by: Viewer, now: datetime) -> None:
    """Give some rows their targets. They keep their cells, and the visits made meanwhile reach the records."""
    with transaction.atomic():
        locked_round = lock_running_table(round_, by)

        stop_ids = [stop.pk for stop in targets]
        for stop in locked_round.stops.filter(pk__in=stop_ids).order_by("pk").select_for_update():
            if get_target_key(stop) != get_target_key(targets[stop]):
                _set_target(stop, targets[stop])

        visits = Attempt.objects.filter(stop__in=stop_ids, from_table=False).values_list("visit", flat=True)
        refresh_stops(stop_ids, now, set(visits))
