"""A home visit's steps: planned, begun, ended, and confirmed by somebody who neither made nor recorded it.

A helper checks in by scanning the resident's door card or by telephone, or hands in a paper form (a "slip") afterwards.
Her own report, which needs none of these, is in `visit_reports`.

A visit stores who entered the arrival (`began_by`), who entered the departure (`recorder`), and who first answered
whether it took place (`confirmer`, which is also set when that answer was a denial).
"""

from __future__ import annotations

from datetime import datetime, timedelta

from django.db import transaction
from django.db.models import F, Q, QuerySet
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.care.actions import follow_ups, notices
from mulin.apps.care.actions.assessments import CARE_PERMISSION
from mulin.apps.care.actions.pairing import HELPER, lock_pair, require_may_act_for_side
from mulin.apps.care.actions.visit_contacts import update_visit_contacts
from mulin.apps.care.models import Assessment, FollowUp, Pair, Visit
from mulin.apps.care.queries.due import select_paused_assessments
from mulin.apps.care.queries.my_care import find_visit_for_day
from mulin.apps.care.rules.codes import NEEDS, NOT_MET, OUTCOMES
from mulin.apps.care.rules.due import FIRST_DAYS, compute_first_visit_due, compute_next_visit_due
from mulin.apps.care.rules.participants import get_actor_uuid, is_actor_among_people
from mulin.core.access.second_person import require_second_person
from mulin.core.dates import to_local_date
from mulin.core.events import HelpConfirmed, HelpGiven, HelpReviewed, VisitDenied, publish_event
from mulin.core.gate import Viewer
from mulin.core.people import availability
from mulin.core.people.models import ContactRecord
from mulin.core.records.locking import lock_row, lock_row_or_404
from mulin.core.refusals import Refusal, require

CONFIRM_PERMISSION = "care.confirm"
MIN_VISIT_LENGTH = timedelta(minutes=10)
MAX_VISIT_LENGTH = timedelta(hours=8)
USUAL_VISIT_LENGTH = timedelta(hours=1)  # stands for the agreed length where nothing was booked
PLANNING_HORIZON = timedelta(days=92)
CHECK_OUT_LIMIT = timedelta(hours=12)  # after this the time of leaving is no longer reliable
SLIP_WAIT = timedelta(days=7)  # how long a slip is awaited; a later one is still accepted
OVERSTAYED = timedelta(hours=1)  # beyond the agreed length: somebody rings to ask whether all is well
State = Visit.State


def require_visits_plannable(pair: Pair, *, is_paused: bool) -> None:
    """Refuse to plan a visit for a pair that is not active, or whose household has paused its visits."""
    require(pair.state == Pair.State.ACTIVE, _("两人目前未结对。"))
    require(not is_paused, _("该户已暂停走访，请在社区恢复走访后再预约。"))


def plan_visit(*, pair: Pair, starts_at: datetime, minutes: int, service: str, by: Viewer, now: datetime) -> Visit:
    """Schedule a future visit for an active pair and notify both sides."""
    ends_at = starts_at + timedelta(minutes=minutes)
    with transaction.atomic():
        locked_pair = lock_pair(pair)
        require_may_act_for_side(by, locked_pair, HELPER)
        is_paused = select_paused_assessments().filter(person=locked_pair.person_id).exists()
        require_visits_plannable(locked_pair, is_paused=is_paused)
        if is_actor_among_people(by, locked_pair.helper.person):
            wrong_time_message = _("请选择今后三个月内的时间。已经去过的不用预约，请点“记录走访情况”。")
        else:
            wrong_time_message = _("请选择今后三个月内的时间。已完成的走访请使用“录入帮扶记录表”。")
        require(now < starts_at <= now + PLANNING_HORIZON, wrong_time_message)
        require(MIN_VISIT_LENGTH <= ends_at - starts_at <= MAX_VISIT_LENGTH, _("走访时长须在十分钟至八小时之间。"))
        require(service in NEEDS, _("请选择服务项目。"))
        require(locked_pair.covers_day(to_local_date(starts_at)), _("所选日期不在替班期间。"))
        availability.require_helpers_available(
            [availability.BusyPeriod(locked_pair.helper.person_id, starts_at, ends_at)]
        )

        visit = Visit.objects.create(
            pair=locked_pair,
            service=service,
            planned_at=now,
            planned_by=by.ref,
            starts_at=starts_at,
            ends_at=ends_at,
        )
        notices.notify_visits_planned([visit], by, now)

    return visit


def _lock_visit(visit: Visit, by: Viewer) -> Visit:
    locked_visit = lock_row_or_404(Visit, "pair__helper__person", "pair__person", pk=visit.pk)
    require_may_act_for_side(by, locked_visit.pair, HELPER)
    return locked_visit


def begin_visit(*, visit: Visit, how: str, by: Viewer, now: datetime) -> Visit:
    """Record a helper's arrival, reported by scanning the resident's door card or by phoning a worker."""
    with transaction.atomic():
        locked_visit = _lock_visit(visit, by)
        require(locked_visit.state == State.PLANNED, _("这次走访已开始或已取消。"))
        require(locked_visit.pair.state == Pair.State.ACTIVE, _("两人目前未结对。"))
        require(to_local_date(now) == to_local_date(locked_visit.starts_at), _("这次走访不在今天。"))
        require(
            how == Visit.How.CODE or not is_actor_among_people(by, locked_visit.pair.helper.person),
            _("您本人的走访须由他人登记。"),
        )

        is_visiting_elsewhere = Visit.objects.filter(pair__helper=locked_visit.pair.helper, state=State.BEGUN).exists()
        require(not is_visiting_elsewhere, _("帮扶人在另一户尚未签退，请先签退。"))

        locked_visit.state = State.BEGUN
        locked_visit.how = how
        locked_visit.began_at = now
        locked_visit.began_by = get_actor_uuid(by)
        locked_visit.save(update_fields=["state", "how", "began_at", "began_by"])
        notices.withdraw_pending_notices([locked_visit], now)

    return locked_visit


def end_visit(*, visit: Visit, outcome: str, by: Viewer, now: datetime) -> Visit:
    """Record a helper's departure with a coded outcome; the next visit's due date counts from now."""
    with transaction.atomic():
        locked_visit = _lock_visit(visit, by)
        require(locked_visit.state != State.CANCELLED, _("这次走访已取消，无需登记。"))
        began_at = locked_visit.began_at
        if locked_visit.state != State.BEGUN or began_at is None:
            raise Refusal(_("请先登记到达，再登记离开。"))

        require(now >= began_at, _("离开时间不能早于到达时间。"))
        require(now - began_at <= CHECK_OUT_LIMIT, _("已超过签退时间。请把离开时间告诉社区，由社工补记。"))
        _record_visit_end(locked_visit, outcome, left_at=now, by=by, now=now)

    return locked_visit


def require_visit_left_open(visit: Visit, by: Viewer) -> datetime:
    """Return when a visit began; refuse one that has ended, or that is the actor's own."""
    require(not is_actor_among_people(by, visit.pair.helper.person), _("您本人的走访须由他人登记。"))
    if visit.began_at is None or visit.ended_at is not None:
        raise Refusal(_("这次走访已结束。"))
    return visit.began_at


def end_visit_retroactively(*, visit: Visit, left_at: datetime, outcome: str, by: Viewer, now: datetime) -> Visit:
    """Record afterwards when a helper who never checked out had left; a third person must still confirm."""
    with transaction.atomic():
        locked_visit = _lock_visit(visit, by)
        began_at = require_visit_left_open(locked_visit, by)

        require(began_at < left_at, _("离开时间不能早于到达时间。"))
        require(left_at <= now, _("服务尚未结束，请在结束后登记。"))
        require(left_at - began_at <= MAX_VISIT_LENGTH, _("走访时长须在十分钟至八小时之间。"))
        require_no_overlapping_visit(locked_visit, locked_visit.pair.helper_id, began_at, left_at)
        _record_visit_end(locked_visit, outcome, left_at, by, now)

    return locked_visit


def select_overlapping_visits(visit: Visit, helper_id: int, began: datetime, ended: datetime) -> QuerySet[Visit]:
    """Return a helper's other visits between two times. One without a length overlaps nothing."""
    if began == ended:
        return Visit.objects.none()

    helper_visits = Visit.objects.filter(pair__helper=helper_id, state__in=[State.BEGUN, State.ENDED, State.CONFIRMED])
    lasts_into_period = Q(ended_at=None) | (Q(ended_at__gt=began) & Q(ended_at__gt=F("began_at")))
    return helper_visits.filter(lasts_into_period, began_at__lt=ended).exclude(pk=visit.pk)


def require_no_overlapping_visit(visit: Visit, helper_id: int, began: datetime, ended: datetime) -> None:
    """Refuse times at which the helper is recorded at another household."""
    overlapping_visits = select_overlapping_visits(visit, helper_id, began, ended)
    require(not overlapping_visits.exists(), _("该时段帮扶人已有另一户的走访记录，请核对。"))


def _record_visit_end(visit: Visit, outcome: str, left_at: datetime, by: Viewer, now: datetime) -> None:
    require(outcome in OUTCOMES, _("请选择走访结果。"))

    visit.state = State.CANCELLED if outcome == NOT_MET else State.ENDED
    visit.outcome = outcome
    visit.ended_at = left_at
    visit.recorder = get_actor_uuid(by)
    visit.save(update_fields=["state", "outcome", "ended_at", "recorder"])

    update_next_visit_due(visit.pair, now)
    follow_ups.close_obsolete_follow_ups(visit.follow_ups.filter(kind=FollowUp.Kind.LEFT_OPEN), now)
    follow_ups.create_follow_up_for_outcome(visit, now)
    update_visit_contacts([visit], now)


def update_next_visit_due(pair: Pair, now: datetime) -> None:
    """Set the due date of a pair's next visit from the household's last visit."""
    assessment = Assessment.objects.filter(person=pair.person_id, ended_at=None).first()
    interval = assessment.every if assessment else FIRST_DAYS
    ended_visits = Visit.objects.filter(pair__person=pair.person_id, ended_at__isnull=False).exclude(state=State.DENIED)
    last_visit = ended_visits.order_by("ended_at").last()

    if last_visit and last_visit.ended_at:
        due_on = compute_next_visit_due(to_local_date(last_visit.ended_at), interval, last_visit.outcome)
    elif pair.is_entered:
        due_on = to_local_date(pair.made_at) + timedelta(days=interval)
    else:
        due_on = compute_first_visit_due(to_local_date(pair.began_at or now), interval)
    Pair.objects.filter(pk=pair.pk, state=Pair.State.ACTIVE).update(next_due=due_on)


def record_door_code_scan(*, pair: Pair, by: Viewer, now: datetime) -> Visit:
    """Check a helper in with the code at the door, for today's booking if there is one; a second scan adds nothing."""
    with transaction.atomic():
        locked_pair = lock_pair(pair)
        require_may_act_for_side(by, locked_pair, HELPER)

        visit = find_visit_for_day(locked_pair, to_local_date(now))
        if visit and visit.state == State.BEGUN:
            return visit

        visit = visit or Visit.objects.create(
            pair=locked_pair,
            service="company",
            planned_at=now,
            planned_by=by.ref,
            starts_at=now,
            ends_at=now + USUAL_VISIT_LENGTH,
            unbooked=True,
        )
        return begin_visit(visit=visit, how=Visit.How.CODE, by=by, now=now)


def cancel_lapsed_visits(*, now: datetime) -> int:
    """Cancel visits that were never begun or never ended, so they earn no hours. Run by the scheduler.

    Neither is final: a late slip revives a planned visit, and a worker can still record the departure from a
    begun one (`end_visit_retroactively`). Follow-ups are first opened for helpers who have overstayed.
    """
    _follow_up_overstayed_visits(now)

    never_ended = Q(state=State.BEGUN, began_at__lt=now - CHECK_OUT_LIMIT)
    never_begun = Q(state=State.PLANNED, starts_at__lt=now - SLIP_WAIT)
    visits_to_cancel = list(Visit.objects.filter(never_ended | never_begun))
    notices.withdraw_pending_notices(visits_to_cancel, now)
    if not visits_to_cancel:
        return 0

    # `lapsed` marks a visit that was cancelled only because its slip has not come, so that a slip is still accepted.
    lapsed_count = Visit.objects.filter(never_begun).update(state=State.CANCELLED, lapsed=True)
    unended_count = Visit.objects.filter(never_ended).update(state=State.CANCELLED)
    return lapsed_count + unended_count


def has_overstayed(visit: Visit, now: datetime) -> bool:
    """Return whether a helper checked in so long ago that she should have left."""
    agreed_length = visit.ends_at - visit.starts_at
    return visit.began_at is not None and now > visit.began_at + agreed_length + OVERSTAYED


def _follow_up_overstayed_visits(now: datetime) -> None:
    """Open one follow-up for each visit that has run far longer than agreed, so that a worker rings the helper."""
    open_visits = Visit.objects.filter(state=State.BEGUN).exclude(follow_ups__kind=FollowUp.Kind.LEFT_OPEN)
    for visit in open_visits.select_related("pair__person", "pair__helper__person"):
        if has_overstayed(visit, now):
            follow_ups.create_follow_up(FollowUp.Kind.LEFT_OPEN, visit.pair, now, visit)


def require_visit_cancellable(visit: Visit) -> None:
    """Refuse a visit that is neither planned nor under way."""
    require(visit.state in {State.PLANNED, State.BEGUN}, _("这次走访已结束。"))


def cancel_visit(*, visit: Visit, by: Viewer, now: datetime) -> None:
    """Cancel a planned or begun visit; the pair's due date does not change."""
    with transaction.atomic():
        locked_visit = _lock_visit(visit, by)
        require_visit_cancellable(locked_visit)
        locked_visit.state = State.CANCELLED
        locked_visit.save(update_fields=["state"])
        notices.notify_visit_cancelled(locked_visit, by, now)


def mark_visit_followed_up(*, visit: Visit, by: Viewer, now: datetime) -> None:
    """Record that a worker has asked about the problem found on a visit, closing its follow-ups."""
    if not by.can(CARE_PERMISSION, visit.pair.person.place_path) or not visit.to_ask:
        raise Http404
    with transaction.atomic():
        for follow_up in visit.follow_ups.filter(done_at=None, kind=follow_ups.KIND_BY_OUTCOME[visit.outcome]):
            follow_ups.record_follow_up_result(row=follow_up, result=FollowUp.Result.SPOKE, by=by, now=now)
        Visit.objects.filter(pk=visit.pk).update(asked_at=now)


def confirm_or_deny_visit(
    *, visit: Visit, happened: bool, by: Viewer, now: datetime, approves_hours: bool = False
) -> Visit:
    """Record whether a visit took place, according to the visited resident or a third person who asked.

    A visit that was confirmed, by a signature for example, can still be denied.
    """
    with transaction.atomic():
        locked_visit = lock_row(Visit, "pair__helper__person", "pair__person", pk=visit.pk)
        if locked_visit is None:
            raise Http404

        resident = locked_visit.pair.person
        is_visited_person = by.person == str(resident.uuid)
        may_confirm = by.can(CONFIRM_PERMISSION, resident.place_path) or by.can(
            CONFIRM_PERMISSION, locked_visit.home.path
        )
        if not is_visited_person and not may_confirm:
            raise Http404

        is_denied_later = locked_visit.state == State.CONFIRMED and not happened
        require(locked_visit.state == State.ENDED or is_denied_later, _("这次走访不是待核实状态。"))

        # Whoever recorded the visit may not confirm it, but may write down a denial.
        recorders = (locked_visit.recorder, locked_visit.began_by) if happened else ()
        require_second_person(
            by,
            CONFIRM_PERMISSION,
            resident.place_path,
            is_barred=lambda viewer: is_actor_among_people(viewer, locked_visit.pair.helper.person, *recorders),
            why=_("走访人和记录人不能自行核实，请交由他人核实。"),
        )

        locked_visit.state = State.CONFIRMED if happened else State.DENIED
        if not is_denied_later:
            locked_visit.confirmer = get_actor_uuid(by)
            locked_visit.confirmed_at = now

        locked_visit.save(update_fields=["state", "confirmer", "confirmed_at"])
        update_visit_contacts([locked_visit], now)
        if happened:
            # A visit that was entered afterwards (`unbooked`) without its length earns no hours.
            earns_hours = not locked_visit.unbooked or locked_visit.minutes
            contacts = ContactRecord.objects.filter(source_uuid=locked_visit.uuid)
            recorded_at = contacts.values_list("recorded_at", flat=True).first()
            help_events = (build_help_given_event(locked_visit, recorded_at),) if earns_hours else ()
            publish_event(HelpConfirmed(help_events, now, approver=by.ref if approves_hours else ""))
        else:
            _follow_up_denied_visit(locked_visit, now)
            notices.notify_visit_denied(locked_visit, now)
            publish_event(VisitDenied(str(locked_visit.uuid), now))

    return locked_visit


def _follow_up_denied_visit(visit: Visit, now: datetime) -> None:
    """Make the pair's next visit due today at the latest, and create a follow-up on the denial."""
    today = to_local_date(now)
    Pair.objects.filter(pk=visit.pair_id, next_due__gt=today).update(next_due=today)
    follow_ups.create_follow_up(FollowUp.Kind.DENIED, visit.pair, now, visit)


def undo_visit_denial(*, visit: Visit, by: Viewer, now: datetime) -> None:
    """Undo a resident's mistaken denial, so that the visit awaits confirmation again."""
    with transaction.atomic():
        locked_visit = _lock_visit(visit, by)
        denial = locked_visit.follow_ups.filter(kind=FollowUp.Kind.DENIED, done_at=None).first()
        if denial is None or locked_visit.began_at is None or locked_visit.ended_at is None:
            raise Refusal(_("该记录已被处理，请刷新页面。"))

        follow_ups.record_follow_up_result(row=denial, result=FollowUp.Result.MOOT, by=by, now=now)
        require_no_overlapping_visit(
            locked_visit, locked_visit.pair.helper_id, locked_visit.began_at, locked_visit.ended_at
        )
        Visit.objects.filter(pk=locked_visit.pk).update(state=State.ENDED, confirmer="", confirmed_at=None)
        update_visit_contacts([locked_visit], now)
        update_next_visit_due(locked_visit.pair, now)


def on_timebank_hours_reviewed(event: HelpReviewed) -> None:
    """Confirm or deny a visit to match the result of a review of its time-bank hours.

    The visit changes only if its state contradicts the review.
    """
    contradicting_state = State.DENIED if event.happened else State.CONFIRMED
    visit = Visit.objects.filter(uuid=event.help, state=contradicting_state).first()
    if visit is None or visit.began_at is None or visit.ended_at is None:
        return

    if event.happened:
        require_no_overlapping_visit(visit, visit.pair.helper_id, visit.began_at, visit.ended_at)
        follow_ups.close_obsolete_follow_ups(visit.follow_ups.filter(kind=FollowUp.Kind.DENIED), event.at)
        # Whoever recorded a visit may enter its denial, and is then stored as `confirmer`. That person may not
        # confirm the visit, so it goes back to ENDED, where it awaits somebody else's confirmation.
        is_confirmer_a_recorder = visit.confirmer in {visit.recorder, visit.began_by}
        new_state = State.ENDED if is_confirmer_a_recorder else State.CONFIRMED
    else:
        _follow_up_denied_visit(visit, event.at)
        new_state = State.DENIED

    Visit.objects.filter(pk=visit.pk).update(state=new_state)
    update_visit_contacts([visit], event.at)


def build_help_given_event(visit: Visit, recorded_at: datetime | None = None) -> HelpGiven:
    """Build the `HelpGiven` record that other apps receive about a confirmed visit."""
    if visit.began_at is None or visit.ended_at is None:
        raise ValueError("a confirmed visit has begun and ended")

    return HelpGiven(
        help=str(visit.uuid),
        service=visit.service,
        place_path=visit.home.path,
        helper=str(visit.pair.helper.person.uuid),
        served=str(visit.pair.person.uuid),
        recorder=visit.recorder,
        confirmer=visit.confirmer,
        planned_at=visit.began_at if visit.unbooked else visit.planned_at,
        planned_from=visit.starts_at,
        planned_until=visit.ends_at,
        began=visit.began_at,
        ended=visit.ended_at,
        arranger=visit.planned_by,
        unbooked=visit.unbooked,
        recorded_at=recorded_at,
    )
