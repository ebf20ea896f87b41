"""Bulk actions on visits: planning the coming week's, and entering the past week's paper slips."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, datetime, timedelta
from itertools import pairwise

from django.db import transaction
from django.db.models import Max
from django.utils.translation import gettext as _

from mulin.apps.care.actions import follow_ups, notices
from mulin.apps.care.actions.assessments import CARE_PERMISSION
from mulin.apps.care.actions.visit_contacts import update_visit_contacts
from mulin.apps.care.actions.visits import CHECK_OUT_LIMIT, PLANNING_HORIZON, build_help_given_event
from mulin.apps.care.models import Assessment, Pair, Visit
from mulin.apps.care.queries.due import select_paused_assessments
from mulin.apps.care.rules.codes import NEEDS, NOT_MET, OUTCOMES
from mulin.apps.care.rules.due import compute_next_visit_due
from mulin.apps.care.rules.participants import get_actor_uuid
from mulin.core.dates import to_local_date
from mulin.core.events import HelpConfirmed, publish_event
from mulin.core.gate import Viewer
from mulin.core.people import availability
from mulin.core.places.permission import require_permission_at
from mulin.core.records.locking import bulk_save_locked_rows
from mulin.core.refusals import require

State = Visit.State
HOUR = timedelta(hours=1)
SLIP_FIELDS = [
    "state",
    "how",
    "began_at",
    "ended_at",
    "outcome",
    "began_by",
    "recorder",
    "confirmer",
    "confirmed_at",
    "lapsed",
]


@dataclass(frozen=True)
class AgreedVisit:
    """A one-hour visit that both sides of a pair agreed to."""

    pair: Pair
    starts_at: datetime
    service: str


@dataclass(frozen=True)
class VisitSlip:
    """A visit's paper slip: arrival, departure, outcome, and whether the visited resident signed it."""

    visit: Visit
    began: datetime
    ended: datetime
    outcome: str
    signed: bool


def _has_time_overlap(spans: Sequence[tuple[datetime, datetime]]) -> bool:
    ordered = sorted(spans)
    return any(later[0] < earlier[1] for earlier, later in pairwise(ordered))


def plan_weekly_visits(*, agreed: Sequence[AgreedVisit], by: Viewer, now: datetime) -> list[Visit]:
    """Plan a week's one-hour visits, skipping pairs that have since ended, paused or been planned."""
    for one in agreed:
        require_permission_at(by, CARE_PERMISSION, one.pair.person.place_path)
        require(now < one.starts_at <= now + PLANNING_HORIZON, _("走访须提前预约，请选择今后三个月内的时间。"))
        require(one.service in NEEDS, _("请选择服务项目。"))
        require(one.pair.covers_day(to_local_date(one.starts_at)), _("所选日期不在替班期间。"))
    with transaction.atomic():
        held = Pair.objects.select_for_update().filter(pk__in=[one.pair.pk for one in agreed]).order_by("pk")
        going = {key for key, state in held.values_list("pk", "state") if state == Pair.State.ACTIVE}
        running = Visit.objects.filter(pair__in=going, state__in=[State.PLANNED, State.BEGUN])
        going -= set(running.values_list("pair", flat=True))
        away = set(select_paused_assessments().values_list("person", flat=True))
        wanted = [one for one in agreed if one.pair.pk in going and one.pair.person_id not in away]
        availability.require_helpers_available(
            [availability.BusyPeriod(one.pair.helper.person_id, one.starts_at, one.starts_at + HOUR) for one in wanted]
        )
        made = Visit.objects.bulk_create(
            Visit(
                pair=one.pair,
                service=one.service,
                planned_at=now,
                planned_by=by.ref,
                starts_at=one.starts_at,
                ends_at=one.starts_at + HOUR,
            )
            for one in wanted
        )
        notices.notify_visits_planned(made, by, now, rung=True)
    return made


def record_paper_visit_reports(*, slips: Sequence[VisitSlip], by: Viewer, now: datetime) -> int:
    """Record the paper reports (slips) of home visits and return how many visits they confirm.

    The visited resident confirms by signing, being neither the helper nor the typist. Without the signature
    somebody telephones the resident. A visit that already has a record is skipped; one that lapsed for want
    of its slip is accepted.
    """
    with transaction.atomic():
        rows = {row.pk: row for row in _lock_visits_awaiting_paper_reports([slip.visit.pk for slip in slips])}
        fresh = [(rows[slip.visit.pk], slip) for slip in slips if slip.visit.pk in rows]
        people = {row.pair.person_id for row, _slip in fresh}
        every = dict(Assessment.objects.filter(person__in=people, ended_at=None).values_list("person", "every"))
        for row, slip in fresh:
            require_permission_at(by, CARE_PERMISSION, row.pair.person.place_path)
            _validate_paper_visit_report(row, slip, by, now)
            _copy_paper_report_to_visit(row, slip, get_actor_uuid(by), now)
        _require_no_overlapping_visit_reports(fresh)
        bulk_save_locked_rows([row for row, _slip in fresh], SLIP_FIELDS)
        notices.withdraw_pending_notices([row for row, _slip in fresh], now)
        due: dict[int, date] = {}
        had = Visit.objects.filter(pair__person__in=people).exclude(state=State.DENIED)
        latest = dict(had.values_list("pair__person").annotate(Max("ended_at")))
        for row, _slip in fresh:
            follow_ups.create_follow_up_for_outcome(row, now)
            if row.ended_at == latest[row.pair.person_id]:  # a slip may come in after that of a later visit
                day = to_local_date(row.ended_at or now)
                due[row.pair_id] = compute_next_visit_due(day, every.get(row.pair.person_id, 7), row.outcome)
        for day in set(due.values()):
            pairs = [key for key, its_day in due.items() if its_day == day]
            Pair.objects.filter(pk__in=pairs, state=Pair.State.ACTIVE).update(next_due=day)
        update_visit_contacts([row for row, _slip in fresh], now)
        counting = [build_help_given_event(row) for row, _slip in fresh if row.state == State.CONFIRMED]
        publish_event(HelpConfirmed(tuple(counting), now))
    return len(counting)


def _lock_visits_awaiting_paper_reports(keys: Sequence[int]) -> list[Visit]:
    waiting = Visit.objects.select_for_update().filter(pk__in=keys).order_by("pk")
    found = waiting.values_list("pk", "state", "lapsed")
    planned = [key for key, state, lapsed in found if state == State.PLANNED or lapsed]
    return list(Visit.objects.filter(pk__in=planned).select_related("pair__person", "pair__helper__person"))


def _validate_paper_visit_report(row: Visit, slip: VisitSlip, by: Viewer, now: datetime) -> None:
    name = {"name": row.pair.person.name}
    require(slip.outcome in OUTCOMES, _("请选择走访结果。"))
    require(slip.began <= slip.ended, _("%(name)s：离开时间早于到达时间，请核对回条。") % name)
    require(slip.ended <= now, _("%(name)s：离开时间不能晚于当前时间。") % name)
    require(slip.ended - slip.began <= CHECK_OUT_LIMIT, _("%(name)s：走访时间过长，请核对回条。") % name)
    require(
        to_local_date(slip.began) == to_local_date(row.starts_at), _("%(name)s：回条上的日期与预约日期不符。") % name
    )
    paired = row.pair.ended_at is None or slip.began < row.pair.ended_at
    require(paired, _("%(name)s：当时结对已结束，请核对回条上的时间。") % name)
    require(get_actor_uuid(by) != str(row.pair.helper.person.uuid), _("您本人的走访须由他人登记。"))


def _copy_paper_report_to_visit(row: Visit, slip: VisitSlip, recorder: str, now: datetime) -> None:
    row.how = Visit.How.SLIP
    row.began_at = slip.began
    row.ended_at = slip.ended
    row.outcome = slip.outcome
    row.began_by = row.recorder = recorder
    row.lapsed = False
    if slip.outcome == NOT_MET:
        row.state = State.CANCELLED
    elif slip.signed and recorder != str(row.pair.person.uuid):
        row.state = State.CONFIRMED
        row.confirmer = str(row.pair.person.uuid)
        row.confirmed_at = now
    else:
        row.state = State.ENDED


def _require_no_overlapping_visit_reports(fresh: Sequence[tuple[Visit, VisitSlip]]) -> None:
    """Refuse paper visit reports that put a helper at two homes at once, counting recorded visits too."""
    spans: dict[int, list[tuple[datetime, datetime]]] = defaultdict(list)
    for row, slip in fresh:
        if row.state != State.CANCELLED:
            spans[row.pair.helper_id].append((slip.began, slip.ended))
    if not spans:
        return
    over = Visit.objects.filter(pair__helper__in=list(spans), state__in=[State.ENDED, State.CONFIRMED])
    since = min(began for times in spans.values() for began, _ended in times)
    for helper, began, ended in over.filter(ended_at__gt=since).values_list("pair__helper", "began_at", "ended_at"):
        if began and ended:
            spans[helper].append((began, ended))
    require(not any(map(_has_time_overlap, spans.values())), _("同一帮扶人的两次走访时间重叠，请核对回条。"))
