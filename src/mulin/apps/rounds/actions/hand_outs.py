"""Handing rows of a table out again (再催一轮), and taking that back. Answers and contacts stay as they are."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Collection
from dataclasses import dataclass
from datetime import date, datetime

from django.db import transaction
from django.db.models import Max, QuerySet
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.locks import lock_running_table
from mulin.apps.rounds.actions.projection import refresh_stops
from mulin.apps.rounds.actions.rounds import MAX_ROUND_DURATION, validate_handler
from mulin.apps.rounds.models import HandOut, Round, Stop
from mulin.apps.rounds.queries.stops import STAYING
from mulin.apps.rounds.rules.progress import require_running
from mulin.apps.rounds.tasks import list_stop_task_hashes
from mulin.core.access.models import Login, TakenTask
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.records import idempotency
from mulin.core.refusals import require

WAYS = (Round.Way.CALL, Round.Way.VISIT)


@dataclass(frozen=True)
class HandOutTerms:
    """How, by when and by whom rows are contacted again; without `handler` each stays with whoever has it."""

    way: str
    due_on: date
    handler: str = ""


def can_hand_out(round_: Round) -> bool:
    """Return whether a table's rows stand for somebody who can be visited or rung."""
    return round_.target != Round.Target.FREE and round_.kind != Round.Kind.PAIRING


def find_last_hand_out_number(round_: Round) -> int | None:
    """Return the number of a table's latest hand-out."""
    number: int | None = round_.hand_outs.aggregate(last=Max("number"))["last"]
    return number


def compute_next_hand_out_number(round_: Round) -> int:
    """Return the number of the next hand-out; contacts that were planned with the table are the first."""
    planned_count = 0 if round_.way == Round.Way.NONE else 1
    return (find_last_hand_out_number(round_) or planned_count) + 1


def require_rows_contactable(round_: Round) -> None:
    """Refuse a round of visits or calls for a table that has ended, or whose rows cannot be handed out."""
    require_running(round_)
    require(can_hand_out(round_), _("本表不能安排上门或电话联系。"))


def _validate_terms(round_: Round, terms: HandOutTerms, by: Viewer, today: date) -> None:
    require_rows_contactable(round_)
    require(terms.way in WAYS, _("请从列表中选择。"))
    require(today <= terms.due_on <= today + MAX_ROUND_DURATION, _("完成期限须在今天起一年以内。"))

    is_kept_until_then = round_.keep_until is None or terms.due_on <= round_.keep_until
    require(is_kept_until_then, _("该日期已超过本表的保存期限，请先延长本表的截止日期。"))
    validate_handler(terms.handler, round_.place_path, by, today)


def _remove_claims(stops: QuerySet[Stop], now: datetime) -> str:
    """End the claims and assignments of some rows, and return them as JSON."""
    claims = TakenTask.objects.filter(mark__in=list_stop_task_hashes(stops, now))
    stored_claims = list(claims.values("mark", "login_id", "at", "assigned_by_id", "acknowledged"))
    claims.delete()
    return json.dumps(stored_claims, default=datetime.isoformat)


def _restore_claims(hand_out: HandOut) -> None:
    """Give rows back to those who had them before a hand-out; a row that was assigned anew since stays so."""
    claims = [TakenTask(**fields) for fields in json.loads(hand_out.former_claims)]
    named_ids = {pk for claim in claims for pk in (claim.login_id, claim.assigned_by_id) if pk}
    login_ids = set(Login.objects.filter(pk__in=named_ids).values_list("pk", flat=True))

    for claim in claims:
        if claim.assigned_by_id not in login_ids:
            claim.assigned_by_id = None
    TakenTask.objects.bulk_create([claim for claim in claims if claim.login_id in login_ids], ignore_conflicts=True)


def hand_out_rows(
    *, round_: Round, stop_ids: Collection[int], terms: HandOutTerms, by: Viewer, now: datetime, key: str = ""
) -> None:
    """Have some rows contacted again, complete or not."""
    with transaction.atomic():
        locked_round = lock_running_table(round_, by)
        if idempotency.claim_form_token(key, now=now) is not None:
            return
        _validate_terms(locked_round, terms, by, to_local_date(now))

        stops = locked_round.stops.filter(pk__in=stop_ids, change__in=STAYING)
        stop_ids_by_previous = defaultdict[int | None, list[int]](list)
        for pk, hand_out_id in stops.order_by("pk").select_for_update().values_list("pk", "hand_out"):
            stop_ids_by_previous[hand_out_id].append(pk)
        require(stop_ids_by_previous, _("所选范围内没有对象，请重新选择。"))

        number = compute_next_hand_out_number(locked_round)
        previous_handlers = dict[int | None, str](locked_round.hand_outs.values_list("pk", "handler"))
        for previous_id, own_stop_ids in stop_ids_by_previous.items():
            own_stops = Stop.objects.filter(pk__in=own_stop_ids)
            hand_out = HandOut.objects.create(
                round=locked_round,
                number=number,
                previous_id=previous_id,
                way=terms.way,
                handler=terms.handler or previous_handlers.get(previous_id, ""),
                # An earlier claim would outrank the colleague who is named now.
                former_claims=_remove_claims(own_stops, now) if terms.handler else "[]",
                due_on=terms.due_on,
                made_at=now,
                made_by=by.ref,
            )
            own_stops.update(hand_out=hand_out, turn_outcome="")


def withdraw_hand_out(*, round_: Round, number: int, by: Viewer, now: datetime) -> None:
    """Take a table's latest hand-out back, so that its rows have their earlier way, handler and deadline."""
    with transaction.atomic():
        locked_round = lock_running_table(round_, by)
        require(number == find_last_hand_out_number(locked_round), _("该记录已被处理，请刷新页面。"))

        hand_outs = locked_round.hand_outs.filter(number=number)
        stop_ids = list(Stop.objects.filter(hand_out__in=hand_outs).values_list("pk", flat=True))
        for hand_out in hand_outs:
            hand_out.stops.update(hand_out=hand_out.previous_id)
            _restore_claims(hand_out)
        hand_outs.delete()
        refresh_stops(stop_ids, now)
