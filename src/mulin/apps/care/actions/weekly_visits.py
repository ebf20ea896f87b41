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
from mulin.apps.care.rules.codes import DANGER, NEEDS, NOT_MET, OUTCOMES
from mulin.apps.care.rules.due import compute_next_visit_due
from mulin.apps.care.rules.participants import get_actor_uuid, is_actor_among_people
from mulin.core.dates import to_local_date
from mulin.core.events import HelpConfirmed, publish_event
from mulin.core.gate import Viewer
from mulin.core.people import availability
from mulin.core.people.rules.presence import require_not_departed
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
    return any(next_start < end for (_start, end), (next_start, _next_end) in pairwise(sorted(spans)))


def plan_weekly_visits(*, agreed: Sequence[AgreedVisit], by: Viewer, now: datetime) -> list[Visit]:
    """Plan a week's one-hour visits, skipping pairs that have since ended, paused or been planned."""
    for visit in agreed:
        require_permission_at(by, CARE_PERMISSION, visit.pair.person.place_path)
        require(now < visit.starts_at <= now + PLANNING_HORIZON, _("走访须提前预约，请选择今后三个月内的时间。"))
        require(visit.service in NEEDS, _("请选择服务项目。"))
        require(visit.pair.covers_day(to_local_date(visit.starts_at)), _("所选日期不在替班期间。"))

    with transaction.atomic():
        locked_pairs = (
            Pair.objects.select_for_update().filter(pk__in=[visit.pair.pk for visit in agreed]).order_by("pk")
        )
        plannable_ids = {
            pair_id for pair_id, state in locked_pairs.values_list("pk", "state") if state == Pair.State.ACTIVE
        }
        open_visits = Visit.objects.filter(pair__in=plannable_ids, state__in=[State.PLANNED, State.BEGUN])
        plannable_ids -= set(open_visits.values_list("pair", flat=True))
        paused_person_ids = set(select_paused_assessments().values_list("person", flat=True))
        visits_to_plan = [
            visit
            for visit in agreed
            if visit.pair.pk in plannable_ids and visit.pair.person_id not in paused_person_ids
        ]

        availability.require_helpers_available(
            [
                availability.BusyPeriod(visit.pair.helper.person_id, visit.starts_at, visit.starts_at + HOUR)
                for visit in visits_to_plan
            ]
        )
        new_visits = Visit.objects.bulk_create(
            Visit(
                pair=visit.pair,
                service=visit.service,
                planned_at=now,
                planned_by=by.ref,
                starts_at=visit.starts_at,
                ends_at=visit.starts_at + HOUR,
            )
            for visit in visits_to_plan
        )
        # `rung` means that the worker has just agreed these visits by telephone, so nobody is called about them again.
        notices.notify_visits_planned(new_visits, by, now, rung=True)

    return new_visits


def record_paper_visit_reports(*, slips: Sequence[VisitSlip], by: Viewer, now: datetime) -> int:
    """Record the paper reports (slips) of home visits and return how many visits they confirm.

    The visited resident confirms by signing, being neither the helper nor the typist. Without the signature
    somebody telephones the resident. A visit that already has a record is skipped; one that lapsed for want
    of its slip is accepted.
    """
    with transaction.atomic():
        visits_by_id = {
            visit.pk: visit for visit in _lock_visits_awaiting_paper_reports([slip.visit.pk for slip in slips])
        }
        reports = [(visits_by_id[slip.visit.pk], slip) for slip in slips if slip.visit.pk in visits_by_id]
        person_ids = {visit.pair.person_id for visit, _slip in reports}
        interval_by_person = dict(
            Assessment.objects.filter(person__in=person_ids, ended_at=None).values_list("person", "every")
        )
        for visit, slip in reports:
            require_permission_at(by, CARE_PERMISSION, visit.pair.person.place_path)
            _validate_paper_visit_report(visit, slip, by, now)
            _copy_paper_report_to_visit(visit, slip, get_actor_uuid(by), now)

        _require_no_overlapping_visit_reports(reports)
        visits = [visit for visit, _slip in reports]
        bulk_save_locked_rows(visits, SLIP_FIELDS)
        notices.withdraw_pending_notices(visits, now)

        for visit in visits:
            follow_ups.create_follow_up_for_outcome(visit, now)
        _update_next_visits_due(visits, interval_by_person, now)
        update_visit_contacts(visits, now)
        help_events = [build_help_given_event(visit) for visit in visits if visit.state == State.CONFIRMED]
        publish_event(HelpConfirmed(tuple(help_events), now))

    return len(help_events)


def _update_next_visits_due(visits: Sequence[Visit], interval_by_person: dict[int, int], now: datetime) -> None:
    """Count each pair's next visit from its visit here, unless the household has had a later one."""
    person_ids = {visit.pair.person_id for visit in visits}
    household_visits = Visit.objects.filter(pair__person__in=person_ids).exclude(state=State.DENIED)
    last_ended_by_person = dict(household_visits.values_list("pair__person").annotate(Max("ended_at")))

    due_by_pair: dict[int, date] = {}
    for visit in visits:
        person_id = visit.pair.person_id
        if visit.ended_at == last_ended_by_person[person_id]:  # a slip may come in after that of a later visit
            day = to_local_date(visit.ended_at or now)  # a slip always has an end; `now` is for the type checker
            interval_days = interval_by_person.get(person_id, 7)  # weekly, if the assessment has ended
            due_by_pair[visit.pair_id] = compute_next_visit_due(day, interval_days, visit.outcome)

    for day in set(due_by_pair.values()):
        pair_ids = [pair_id for pair_id, due_on in due_by_pair.items() if due_on == day]
        Pair.objects.filter(pk__in=pair_ids, state=Pair.State.ACTIVE).update(next_due=day)


def _lock_visits_awaiting_paper_reports(visit_ids: Sequence[int]) -> list[Visit]:
    locked_visits = Visit.objects.select_for_update().filter(pk__in=visit_ids).order_by("pk")
    rows = locked_visits.values_list("pk", "state", "lapsed")
    awaiting_ids = [visit_id for visit_id, state, lapsed in rows if state == State.PLANNED or lapsed]
    return list(Visit.objects.filter(pk__in=awaiting_ids).select_related("pair__person", "pair__helper__person"))


def _validate_paper_visit_report(visit: Visit, slip: VisitSlip, by: Viewer, now: datetime) -> None:
    message_values = {"name": visit.pair.person.name}
    require(slip.outcome in OUTCOMES, _("请选择走访结果。"))
    require(slip.began <= slip.ended, _("%(name)s：离开时间早于到达时间，请核对回条。") % message_values)
    require(slip.ended <= now, _("%(name)s：离开时间不能晚于当前时间。") % message_values)
    require(slip.ended - slip.began <= CHECK_OUT_LIMIT, _("%(name)s：走访时间过长，请核对回条。") % message_values)
    require(
        to_local_date(slip.began) == to_local_date(visit.starts_at),
        _("%(name)s：回条上的日期与预约日期不符。") % message_values,
    )

    # A pair ends when the departure is recorded, which may be days later. The helper may have been the one to find out.
    met_person = None if slip.outcome in {NOT_MET, DANGER} else visit.pair.person
    require_not_departed(met_person, helper=visit.pair.helper.person, before=to_local_date(slip.began))

    require(
        not visit.pair.had_ended_by(slip.began), _("%(name)s：当时结对已结束，请核对回条上的时间。") % message_values
    )
    require(not is_actor_among_people(by, visit.pair.helper.person), _("您本人的走访须由他人登记。"))


def _copy_paper_report_to_visit(visit: Visit, slip: VisitSlip, recorder: str, now: datetime) -> None:
    visit.how = Visit.How.SLIP
    visit.began_at = slip.began
    visit.ended_at = slip.ended
    visit.outcome = slip.outcome
    visit.began_by = visit.recorder = recorder
    visit.lapsed = False

    if slip.outcome == NOT_MET:
        visit.state = State.CANCELLED
    elif slip.signed and recorder != str(visit.pair.person.uuid):
        visit.state = State.CONFIRMED
        visit.confirmer = str(visit.pair.person.uuid)
        visit.confirmed_at = now
    else:
        visit.state = State.ENDED


def _require_no_overlapping_visit_reports(reports: Sequence[tuple[Visit, VisitSlip]]) -> None:
    """Refuse paper visit reports that put a helper at two homes at once, counting recorded visits too."""
    spans_by_helper: dict[int, list[tuple[datetime, datetime]]] = defaultdict(list)
    for visit, slip in reports:
        if visit.state != State.CANCELLED:
            spans_by_helper[visit.pair.helper_id].append((slip.began, slip.ended))

    if not spans_by_helper:
        return

    recorded_visits = Visit.objects.filter(
        pair__helper__in=list(spans_by_helper), state__in=[State.ENDED, State.CONFIRMED]
    )
    earliest_start = min(began for times in spans_by_helper.values() for began, _ended in times)
    recorded_spans = recorded_visits.filter(ended_at__gt=earliest_start).values_list(
        "pair__helper", "began_at", "ended_at"
    )
    for helper_id, began, ended in recorded_spans:
        if began and ended:
            spans_by_helper[helper_id].append((began, ended))

    require(not any(map(_has_time_overlap, spans_by_helper.values())), _("同一帮扶人的两次走访时间重叠，请核对回条。"))
