"""Results of an urgent follow-up that have consequences: not found, in hospital, died."""

from __future__ import annotations

from datetime import date, datetime, timedelta

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.apps.care.actions import follow_ups, notices
from mulin.apps.care.actions.assessments import CARE_PERMISSION
from mulin.apps.care.models import URGENT, Assessment, FollowUp, Pair, Visit
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.actions.absences import end_time_away, record_time_away
from mulin.core.people.actions.moves import record_departure
from mulin.core.people.changes.departures import has_died
from mulin.core.people.models import Person, TimeAway
from mulin.core.places.permission import require_permission_at
from mulin.core.refusals import require

Kind = FollowUp.Kind
Result = FollowUp.Result
_KEEP_LOOKING = Result.MISSING  # the result of a failed try after which the same worker goes on searching
_ESCALATED_SEARCH = Kind.MISSING  # the kind of a search that has been handed up
LONGEST_PAUSE = timedelta(days=92)
VISIT_DUE_AFTER_PAUSE = timedelta(days=3)  # somebody just home again is visited soon


def _close_urgent_follow_up(
    follow_up: FollowUp, result: str, by: Viewer, now: datetime, on: date | None = None
) -> FollowUp:
    follow_up = follow_ups.close_follow_up(follow_up, result, by, now, on)
    require(follow_up.kind in URGENT, _("请选择处理结果。"))
    return follow_up


def report_resident_missing(
    *, row: FollowUp, escalate: bool, by: Viewer, now: datetime, on: date | None = None
) -> FollowUp:
    """Record that a resident was not found, and return the urgent follow-up that replaces this one.

    After the first failed try, the search stays with the same worker, unless that worker chooses to `escalate`.
    Every later try hands it one level up: to the community's secretary, and then to the office.
    """
    with transaction.atomic():
        cause = {"pair": row.pair, "visit": row.visit, "contact": row.contact}
        was_tried_before = FollowUp.objects.filter(**cause, result=_KEEP_LOOKING).exists()
        is_already_escalated = row.kind == _ESCALATED_SEARCH

        if escalate or was_tried_before or is_already_escalated:
            closed = _close_urgent_follow_up(row, Result.ESCALATED, by, now, on)
            kind = _ESCALATED_SEARCH
            owner = follow_ups.find_escalation_recipient(closed, by, now)
        else:
            closed = _close_urgent_follow_up(row, _KEEP_LOOKING, by, now, on)
            # NOT_MET is a search after a helper's visit, and UNREACHED one after a worker's own visit or call.
            kind = Kind.NOT_MET if closed.pair else Kind.UNREACHED
            owner = closed.owner
        return follow_ups.save_assigned_follow_up(FollowUp(**cause, kind=kind, owner=owner, raised_at=now))


def report_resident_in_hospital(
    *, row: FollowUp, until: date, by: Viewer, now: datetime, on: date | None = None
) -> None:
    """Close a follow-up because the resident is in hospital, note the stay, and pause any visits."""
    with transaction.atomic():
        person = _close_urgent_follow_up(row, Result.HOSPITAL, by, now, on).person
        if person.left_on:
            return

        if Assessment.objects.filter(person=person, ended_at=None).exists():
            pause_visits(person=person, until=until, by=by, now=now)
        record_time_away(person=person, reason=TimeAway.Reason.HOSPITAL, ends_on=until, by=by, now=now)


def report_resident_death(*, row: FollowUp, on: date, by: Viewer, now: datetime) -> None:
    """Close a follow-up because the resident has died, and register the death unless already done."""
    with transaction.atomic():
        person = _close_urgent_follow_up(row, Result.DIED, by, now).person
        require(on <= to_local_date(now), _("去世日期不能晚于今天。"))
        if not has_died(person):
            record_departure(person=person, on=on, died=True, by=by, now=now)


def require_care_recipient(person: Person, assessment: Assessment | None) -> None:
    """Refuse a resident who has left, or has no current assessment."""
    require(assessment and person.left_on is None, _("该居民目前不是帮扶对象。"))


def _lock_assessment(person: Person, by: Viewer) -> Assessment:
    require_permission_at(by, CARE_PERMISSION, person.place_path)
    assessments = list(Assessment.objects.select_for_update().filter(person=person, ended_at=None))
    require_care_recipient(person, assessments[0] if assessments else None)
    return assessments[0]


def pause_visits(*, person: Person, until: date, by: Viewer, now: datetime) -> None:
    """Cancel a resident's planned visits and notify the helpers; on `until` a worker checks for a return home."""
    today = to_local_date(now)
    with transaction.atomic():
        assessment = _lock_assessment(person, by)
        require(today < until <= today + LONGEST_PAUSE, _("询问日期须在明天至三个月内。"))

        is_new_pause = assessment.paused_until is None
        assessment.paused_until = until
        assessment.save(update_fields=["paused_until"])
        record_time_away(person=person, ends_on=until, by=by, now=now)
        if not is_new_pause:
            return

        planned_visits = Visit.objects.filter(pair__person=person, state=Visit.State.PLANNED, ends_at__gt=now)
        notices.notify_visits_called_off(
            planned_visits.select_related("pair__person", "pair__helper__person").order_by("pk"), now
        )
        planned_visits.update(state=Visit.State.CANCELLED)

        for pair in Pair.objects.filter(person=person, state=Pair.State.ACTIVE):
            notices.notify_visits_paused(pair, now)


def require_visits_paused(person: Person, assessment: Assessment | None) -> None:
    """Refuse to resume visits that are not paused."""
    require_care_recipient(person, assessment)
    require(assessment and assessment.paused_until, _("走访未暂停，可能已由同事恢复。"))


def resume_visits(*, person: Person, by: Viewer, now: datetime, on: date | None = None) -> None:
    """Resume a resident's paused visits: the next is due within days of her return, and both sides are notified."""
    with transaction.atomic():
        assessment = _lock_assessment(person, by)
        require_visits_paused(person, assessment)
        assessment.paused_until = None
        assessment.save(update_fields=["paused_until"])
        end_time_away(person=person, by=by, now=now, on=on)

        pairs = Pair.objects.filter(person=person, state=Pair.State.ACTIVE)
        due_in = min(VISIT_DUE_AFTER_PAUSE, timedelta(days=assessment.every))
        pairs.update(next_due=(on or to_local_date(now)) + due_in)
        for pair in pairs:
            notices.notify_pair_resumed(pair, now)
