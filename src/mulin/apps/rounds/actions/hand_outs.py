"""Handing rows of a table out (分派), changing the terms, ending it, and taking any of that back.

Answers and contacts stay as they are.
"""

from __future__ import annotations

import json
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from datetime import date, datetime, timedelta
from typing import Any

from django.db import transaction
from django.db.models import F, Q, QuerySet
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.locks import lock_row_ids, lock_running_table
from mulin.apps.rounds.actions.projection import refresh_rows
from mulin.apps.rounds.models import HandOut, Row, Table
from mulin.apps.rounds.queries.hand_outs import list_askable_columns
from mulin.apps.rounds.queries.rows import STILL_HERE
from mulin.apps.rounds.rules.repeats import REPEATS
from mulin.apps.rounds.tasks import list_row_task_hashes
from mulin.core.access.grid_workers import list_grid_worker_candidates
from mulin.core.access.models import Login, TakenTask
from mulin.core.dates import add_months, to_local_date
from mulin.core.events import FormRoundExtended, publish_event
from mulin.core.gate import Viewer
from mulin.core.records import idempotency
from mulin.core.refusals import Refusal, require

MAX_DURATION = timedelta(days=366)
FILE_KEPT_AFTER_DEADLINE = timedelta(days=31)  # of a table that fills a form


@dataclass(frozen=True)
class HandOutTerms:
    """How, by when and by whom rows are dealt with; without `asked_keys`, all that can be filled in is asked."""

    way: str
    due_on: date | None
    handler: str = ""
    asked_keys: Sequence[str] | None = None
    checks_safety: bool = False
    repeat_months: int = 0


def validate_handler(handler: str, community_path: str, by: Viewer, today: date) -> None:
    """Refuse to give work to a colleague who is not of the community."""
    if handler in {"", by.ref}:
        return

    colleagues = list_grid_worker_candidates([community_path], today)[community_path]
    require(handler in colleagues, _("该同事目前不在本社区工作，请另选他人。"))


def _validate_deadline(table: Table, due_on: date | None, today: date) -> None:
    if due_on is None:
        require(not table.form_url, _("补齐上级表格须填写截止日期。"))
    else:
        require(today <= due_on <= today + MAX_DURATION, _("截止日期须在今天起一年以内。"))


def _clean_terms(table: Table, terms: HandOutTerms) -> dict[str, Any]:
    """Return the fields of a hand-out with these terms."""
    askable_keys = [column.key for column in list_askable_columns(table.columns)]
    asked_keys = askable_keys if terms.asked_keys is None else terms.asked_keys
    require(set(asked_keys).issubset(askable_keys), _("此列刚被修改，请刷新页面。"))
    require(terms.way in Table.Way.values, _("请从列表中选择。"))

    way = Table.Way.NONE if table.target == Table.Target.FREE else terms.way  # there is nobody to contact
    require(asked_keys or way != Table.Way.NONE, _("请至少勾选一列。"))
    require(terms.repeat_months in REPEATS, _("请从列表中选择。"))
    require(terms.due_on or not terms.repeat_months, _("重复的分派须填写截止日期。"))
    return {
        "repeat_months": terms.repeat_months,
        "way": way,
        "due_on": terms.due_on,
        "handler": terms.handler,
        "asked_keys": " ".join(asked_keys),
        "checks_safety": terms.checks_safety and table.visits_residents and way != Table.Way.NONE,
    }


def _keep_table_for_deadlines(table: Table, now: datetime) -> None:
    """Let the period of a table that was started for a hand-out, and of its form's file, follow the last deadline."""
    last_due_on = table.last_due_on
    if last_due_on is None:
        return

    if table.keep_until and table.review_due_on is None:
        Table.objects.filter(pk=table.pk).update(keep_until=add_months(last_due_on, table.keep_months))
    if table.form_url:
        publish_event(FormRoundExtended(table.form_url, last_due_on + FILE_KEPT_AFTER_DEADLINE, now))


def build_hand_out(table: Table, terms: HandOutTerms, by: Viewer, now: datetime, *, takes_newcomers: bool) -> HandOut:
    """Return an unsaved hand-out of a table, or refuse its terms."""
    today = to_local_date(now)
    _validate_deadline(table, terms.due_on, today)
    validate_handler(terms.handler, table.place_path, by, today)
    fields = _clean_terms(table, terms)
    return HandOut(table=table, takes_newcomers=takes_newcomers, made_at=now, made_by=by.ref, **fields)


def _remove_claims(rows: QuerySet[Row], now: datetime) -> str:
    """End the claims and assignments of some rows, and return them as JSON."""
    claims = TakenTask.objects.filter(mark__in=list_row_task_hashes(rows, now))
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


def _end(hand_out: HandOut, now: datetime) -> None:
    lock_row_ids(hand_out.rows.all())
    hand_out.rows.update(former_hand_out=hand_out, hand_out=None, turn_outcome="", receipt_count=0)
    HandOut.objects.filter(pk=hand_out.pk).update(ended_at=now)


def _resume(hand_out: HandOut) -> list[int]:
    """Let an ended hand-out run again, and return the rows that it gets back: those not handed out since."""
    rows = hand_out.former_rows.filter(hand_out=None)
    row_ids = lock_row_ids(rows)
    rows.update(hand_out=hand_out)
    HandOut.objects.filter(pk=hand_out.pk).update(ended_at=None)
    return row_ids


def _end_emptied_hand_outs(latest: HandOut) -> None:
    """End the hand-outs whose rows, and whose newcomers, have all gone over to the latest."""
    for hand_out in latest.table.hand_outs.filter(ended_at=None).exclude(pk=latest.pk):
        awaits_newcomers = hand_out.takes_newcomers and not latest.takes_newcomers
        if not awaits_newcomers and not hand_out.rows.filter(STILL_HERE, deleted_at=None).exists():
            _end(hand_out, latest.made_at)


def hand_out_rows(
    *,
    table: Table,
    row_ids: Collection[int],
    terms: HandOutTerms,
    by: Viewer,
    now: datetime,
    takes_newcomers: bool = False,
    key: str = "",
) -> HandOut | None:
    """Make some rows work, whatever they hold; the dead and the moved are left out. A repeated form returns None."""
    with transaction.atomic():
        locked_table = lock_running_table(table, by)
        if idempotency.claim_form_token(key, now=now) is not None:
            return None

        hand_out = build_hand_out(locked_table, terms, by, now, takes_newcomers=takes_newcomers)
        present_rows = locked_table.rows.filter(STILL_HERE, pk__in=row_ids, deleted_at=None)
        rows = Row.objects.filter(pk__in=present_rows.values("pk"))
        require(lock_row_ids(rows), _("所选范围内没有对象，请重新选择。"))

        if terms.handler:  # an earlier claim would outrank the colleague who is named now
            hand_out.former_claims = _remove_claims(rows, now)
        hand_out.save()

        rows.update(former_hand_out=F("hand_out"), hand_out=hand_out, asked_since=now, turn_outcome="", receipt_count=0)
        _end_emptied_hand_outs(hand_out)
        _keep_table_for_deadlines(locked_table, now)
    return hand_out


def _lock_hand_out(hand_out: HandOut, by: Viewer, *, is_ended: bool = False) -> HandOut:
    """Lock a hand-out's table and reload the hand-out, refusing one that a colleague has dealt with meanwhile."""
    locked_table = lock_running_table(hand_out.table, by)
    stored_hand_out = locked_table.hand_outs.filter(pk=hand_out.pk, ended_at__isnull=not is_ended).first()
    if stored_hand_out is None:
        raise Refusal(_("该记录已被处理，请刷新页面。"))
    return stored_hand_out


def _list_tried_row_ids(hand_out: HandOut) -> list[int]:
    return list(hand_out.rows.exclude(outcome="").values_list("pk", flat=True))


def update_hand_out(*, hand_out: HandOut, terms: HandOutTerms, by: Viewer, now: datetime) -> None:
    """Change a hand-out's terms; what was entered since it began still counts."""
    today = to_local_date(now)
    with transaction.atomic():
        stored = _lock_hand_out(hand_out, by)
        table = stored.table
        if terms.due_on != stored.due_on:
            _validate_deadline(table, terms.due_on, today)
        if terms.handler != stored.handler:
            validate_handler(terms.handler, table.place_path, by, today)

        fields = _clean_terms(table, terms)
        HandOut.objects.filter(pk=stored.pk).update(**fields)
        if any(fields[name] != getattr(stored, name) for name in ("way", "asked_keys", "checks_safety")):
            refresh_rows(_list_tried_row_ids(stored), now)
        if terms.due_on != stored.due_on:
            _keep_table_for_deadlines(table, now)


def end_hand_out(*, hand_out: HandOut, by: Viewer, now: datetime) -> None:
    """End a hand-out, so that its rows are plain again."""
    with transaction.atomic():
        _end(_lock_hand_out(hand_out, by), now)


def resume_hand_out(*, hand_out: HandOut, by: Viewer, now: datetime) -> None:
    """Take the end of a hand-out back."""
    with transaction.atomic():
        stored = _lock_hand_out(hand_out, by, is_ended=True)
        row_ids = _resume(stored)
        require(row_ids or stored.takes_newcomers, _("所选范围内没有对象，请重新选择。"))
        refresh_rows(row_ids, now)


def can_withdraw(hand_out: HandOut) -> bool:
    """Return whether a hand-out is its table's latest, and its rows still know where they came from."""
    has_returned_rows = hand_out.rows.filter(former_hand_out=hand_out).exists()
    is_latest = not hand_out.table.hand_outs.filter(pk__gt=hand_out.pk).exists()
    return is_latest and not has_returned_rows and hand_out.made_at != hand_out.table.made_at


def withdraw_hand_out(*, hand_out: HandOut, by: Viewer, now: datetime) -> None:
    """Take a mistaken hand-out back, so that its rows are where they were, and as far as they had come there."""
    with transaction.atomic():
        stored = _lock_hand_out(hand_out, by)
        require(can_withdraw(stored), _("该记录已被处理，请刷新页面。"))

        table = stored.table
        row_ids = lock_row_ids(stored.rows.all())
        for former in table.hand_outs.filter(Q(ended_at=None) | Q(ended_at=stored.made_at)).exclude(pk=stored.pk):
            asked_since = None if former.made_at == table.made_at else former.made_at
            stored.rows.filter(former_hand_out=former).update(hand_out=former, asked_since=asked_since)
            if former.ended_at:
                row_ids += _resume(former)

        _restore_claims(stored)
        stored.delete()
        refresh_rows(row_ids, now)
        _keep_table_for_deadlines(table, now)
