"""A helper's own report of a visit, with or without a booking or a check-in, and taking it back.

She says on which day she went and perhaps for how long, but not at what hour. Without a check-in such a visit is stored
as ending when she sends it, or for an earlier day as beginning at midnight, and is moved aside of her other visits.
"""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date, datetime, timedelta
from typing import NamedTuple

from django.db import transaction
from django.db.models import Max, Min, Q, QuerySet
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.care.actions import follow_ups, notices
from mulin.apps.care.actions.pairing import lock_pair
from mulin.apps.care.actions.past_visits import MAX_AGE
from mulin.apps.care.actions.visit_contacts import update_visit_contacts
from mulin.apps.care.actions.visits import (
    MAX_VISIT_LENGTH,
    has_overstayed,
    select_overlapping_visits,
    update_next_visit_due,
)
from mulin.apps.care.models import Assessment, FollowUp, Helper, Pair, Visit, VisitReport
from mulin.apps.care.policies import REPORT
from mulin.apps.care.queries.visit_reports import find_check_in, has_open_alarm
from mulin.apps.care.rules.codes import DANGER, NEEDS_SOMETHING, NOT_MET, OUTCOMES, WELL
from mulin.core import gate
from mulin.core.danger.reading import detect_danger
from mulin.core.dates import end_of_day, start_of_day, to_act_moment, to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.queries.absences import list_unended_absences
from mulin.core.people.rules.presence import has_departed
from mulin.core.records import audio
from mulin.core.records.act_days import require_day_since
from mulin.core.refusals import require

EARLY_ARRIVAL = timedelta(hours=1)  # a shut door earlier than this before a booking leaves the booking standing
Kind = FollowUp.Kind
State = Visit.State


@dataclass(frozen=True, kw_only=True)
class ReportInput:
    """What a helper says of a visit. Without `on` it was today, and without `minutes` she names no length."""

    outcome: str
    on: date | None = None
    minutes: int = 0
    words: str = ""
    recording: audio.ValidatedRecording | None = None


class SentReport(NamedTuple):
    """The visit that a report is about, and whether everything in the report was on record already."""

    visit: Visit
    is_repeat: bool


def _lock_own_pair(pair: Pair, by: Viewer) -> Pair:
    """Lock a pair on which the actor may report, and its helper, whose visits must not come to overlap."""
    if not gate.filter_visible(Pair.objects.filter(pk=pair.pk), by, REPORT).exists():
        raise Http404
    Helper.objects.select_for_update(no_key=True).get(pk=pair.helper_id)
    return lock_pair(pair)


def _had_resident_left(pair: Pair, day: date) -> bool:
    return has_departed(pair.person, day - timedelta(days=1))


def _validate_report(said: ReportInput, pair: Pair, day: date, now: datetime) -> None:
    require(said.outcome in OUTCOMES, _("请选择走访结果。"))
    require(said.outcome != NEEDS_SOMETHING or said.words or said.recording, _("请写下或录下要社区办的事。"))
    require(0 <= said.minutes <= MAX_VISIT_LENGTH // timedelta(minutes=1), _("走访时长须在十分钟至八小时之间。"))
    require_day_since(day, max(pair.earliest_end, now - MAX_AGE), now)

    # A helper hears of a death from a worker, not from a form.
    is_contradicted = said.outcome == WELL and _had_resident_left(pair, day)
    require(not is_contradicted, _("社区的记录是对方当时已不住在这里。请核对日期；如日期没错，请致电社区。"))


def _select_visits_made_on(pair: Pair, day: date) -> QuerySet[Visit]:
    ended_visits = pair.visits.filter(ended_at__isnull=False).exclude(state=State.DENIED)
    return ended_visits.filter(began_at__gte=start_of_day(day), began_at__lt=end_of_day(day)).order_by("began_at", "pk")


def _find_same_visit(pair: Pair, said: ReportInput, day: date, now: datetime) -> Visit | None:
    """Return the recorded visit that a report is taken to be about, as nothing shows it to be a second one."""
    made_visits = _select_visits_made_on(pair, day)
    is_today = day == to_local_date(now)

    if said.outcome == NOT_MET:
        misses = made_visits.filter(outcome=NOT_MET)
        # Once a worker has accounted for the resident, a door that is shut again today is news.
        return misses.filter(follow_ups__isnull=False, follow_ups__done_at=None).last() if is_today else misses.last()

    visit = made_visits.exclude(outcome=NOT_MET).last()
    if visit is None or visit.ended_at is None:
        return None

    # The form shows her what she has sent, but not what a worker has entered for her.
    is_her_record = visit.recorder == str(pair.helper.person.uuid)
    fits_after_it = is_today and visit.ended_at <= now - timedelta(minutes=said.minutes)
    is_second_visit = is_her_record and visit.minutes and said.minutes and fits_after_it
    return None if is_second_visit else visit


def _is_on_record(report: VisitReport, visit: Visit, now: datetime) -> bool:
    """Return whether a report adds nothing to what is known of a visit."""
    if report.outcome not in {WELL, visit.outcome}:
        return False

    is_todays_danger = report.outcome == DANGER and to_local_date(visit.began_at or now) == to_local_date(now)
    if is_todays_danger and not visit.follow_ups.filter(kind=Kind.DANGER, done_at=None).exists():
        return False  # it was dealt with, and she calls again

    same_messages = visit.reports.filter(withdrawn_at=None, words=report.words, sound=report.sound)
    return not report.has_message or same_messages.exists()


def _place_visit_in_day(visit: Visit, day: date, minutes: int, now: datetime) -> None:
    """Give a visit without a check-in its times. It stays without a length if the day has no room for that."""
    visit.began_at = visit.ended_at = to_act_moment(day, now)
    if not minutes:
        return

    length = timedelta(minutes=minutes)
    is_today = day == to_local_date(now)
    began_at = now - length if is_today else start_of_day(day)
    while start_of_day(day) <= began_at <= min(now, end_of_day(day)) - length:
        clashes = select_overlapping_visits(visit, visit.pair.helper_id, began_at, began_at + length)
        taken = clashes.exclude(ended_at=None).aggregate(since=Min("began_at"), until=Max("ended_at"))
        if taken["since"] is None:
            visit.began_at = began_at
            visit.ended_at = began_at + length
            return
        began_at = taken["since"] - length if is_today else taken["until"]


def _end_checked_in_visit(visit: Visit, minutes: int, now: datetime) -> None:
    """End a visit after the length that the helper names, or else now, unless she must have left long ago."""
    began_at = visit.began_at or now
    if minutes:
        ended_at = min(began_at + timedelta(minutes=minutes), now)
    else:
        # A booking limits the hours, so there a late report can do no harm.
        is_too_late = now - began_at > MAX_VISIT_LENGTH or (visit.unbooked and has_overstayed(visit, now))
        ended_at = began_at if is_too_late else now

    # She had left by the time of her next visit.
    later_visits = select_overlapping_visits(visit, visit.pair.helper_id, began_at, ended_at)
    next_began_at = later_visits.order_by("began_at").values_list("began_at", flat=True).first()
    visit.ended_at = max(began_at, next_began_at) if next_began_at else ended_at

    # The time bank credits only time within the booking, unless the visit is marked as `unbooked`.
    overlaps_booking = visit.starts_at < visit.ended_at and began_at < visit.ends_at
    visit.unbooked = visit.unbooked or not overlaps_booking or not visit.minutes


def _set_visit_times(visit: Visit, day: date, minutes: int, now: datetime) -> None:
    if visit.how == Visit.How.OWN:
        _place_visit_in_day(visit, day, minutes, now)
    else:
        _end_checked_in_visit(visit, minutes, now)


def _get_booked_or_new_visit(pair: Pair, outcome: str, day: date, by: Viewer, now: datetime) -> Visit:
    """Return the day's booking or a new row, for a visit of which there is only the helper's word."""
    bookings = pair.visits.filter(began_at=None, starts_at__gte=start_of_day(day), starts_at__lt=end_of_day(day))
    if outcome == NOT_MET:
        bookings = bookings.filter(starts_at__lte=now + EARLY_ARRIVAL)

    visit = bookings.filter(Q(state=State.PLANNED) | Q(lapsed=True)).order_by("starts_at").first()
    if visit is None:
        at = to_act_moment(day, now)
        ends_at = at + timedelta(minutes=1)  # a constraint requires it to be after the start
        visit = Visit(pair=pair, service="company", planned_at=now, planned_by=by.ref, starts_at=at, ends_at=ends_at)

    visit.how = Visit.How.OWN
    visit.began_by = str(pair.helper.person.uuid)
    visit.unbooked = True
    return visit


def _record_visit(visit: Visit, outcome: str, day: date, minutes: int, now: datetime) -> None:
    _set_visit_times(visit, day, minutes, now)
    visit.state = State.CANCELLED if outcome == NOT_MET else State.ENDED
    visit.outcome = outcome
    visit.recorder = str(visit.pair.helper.person.uuid)
    visit.lapsed = False
    visit.pair_ended_at = None
    visit.save()
    notices.withdraw_pending_notices([visit], now)  # she has been there, so nobody is told that she will come


def _add_length(visit: Visit, day: date, minutes: int, now: datetime) -> bool:
    """Give a visit the length that it lacks, which must be confirmed like any other; return whether it got one."""
    if not minutes or visit.minutes or visit.how == Visit.How.SLIP:
        return False

    _set_visit_times(visit, day, minutes, now)
    if not visit.minutes:
        visit.refresh_from_db()
        return False

    visit.state = State.ENDED
    visit.recorder = str(visit.pair.helper.person.uuid)
    visit.confirmer = ""
    visit.confirmed_at = None
    visit.save()
    return True


def _choose_follow_up_kind(report: VisitReport) -> str:
    """Return the kind of follow-up that a report calls for, or "" for none."""
    if detect_danger(report.words):
        return Kind.DANGER
    return follow_ups.KIND_BY_OUTCOME.get(report.outcome, "")


def _raise_follow_up(report: VisitReport, now: datetime) -> None:
    """Put a new report before a worker, unless a follow-up that shows it is open already."""
    visit = report.visit
    kind = _choose_follow_up_kind(report)
    if kind == Kind.NOT_MET:
        follow_ups.create_follow_up_for_outcome(visit, now)
        # Nobody need search, but she may have seen something at the door.
        is_unread = report.has_message and not follow_ups.has_open_search(visit.pair)
        kind = Kind.FOUND if is_unread else ""

    if kind and not visit.follow_ups.filter(kind=kind, done_at=None).exists():
        follow_ups.create_follow_up(kind, visit.pair, now, visit)
        Visit.objects.filter(pk=visit.pk).update(asked_at=None)


def _update_outcome(visit: Visit) -> None:
    """Set a visit's outcome to the gravest of its reports that stand."""
    outcomes = set(visit.reports.filter(withdrawn_at=None).values_list("outcome", flat=True))
    visit.outcome = max(outcomes, key=list(OUTCOMES).index, default="")
    visit.save(update_fields=["outcome"])


def _follow_up_changed_circumstances(visit: Visit, day: date, now: datetime) -> None:
    """Let a worker hear that a helper still goes to somebody who has left, or met somebody thought to be away."""
    pair = visit.pair
    if _had_resident_left(pair, day):
        if not pair.follow_ups.filter(kind=Kind.ENDED, done_at=None).exists():
            follow_ups.create_follow_up(Kind.ENDED, pair, now)
    elif visit.outcome != NOT_MET and not list_unended_absences(pair.person, now):
        today = to_local_date(now)
        Assessment.objects.filter(person=pair.person, ended_at=None, paused_until__gt=today).update(paused_until=today)


def _end_outdated_withdrawals(pair: Pair, now: datetime) -> None:
    """Stop telling a worker that an alarm was taken back while another stands."""
    if has_open_alarm(pair):
        follow_ups.close_obsolete_follow_ups(pair.follow_ups.filter(kind=Kind.WITHDRAWN), now)


def _build_report(said: ReportInput, now: datetime) -> VisitReport:
    report = VisitReport(outcome=said.outcome, words=said.words.strip(), sent_at=now)
    if said.recording:
        recording = audio.convert_to_aac(said.recording.data) or said.recording
        report.sound = recording.data
        report.content_type = recording.content_type
    return report


def report_visit(*, pair: Pair, said: ReportInput, by: Viewer, now: datetime) -> SentReport:
    """Record what a helper says of her own visit, and sign her out; somebody else must still confirm the hours."""
    day = said.on or to_local_date(now)
    report = _build_report(said, now)  # converting a recording is slow, so before the transaction

    with transaction.atomic():
        pair = _lock_own_pair(pair, by)
        _validate_report(said, pair, day, now)
        earns_hours = said.outcome != NOT_MET and not _had_resident_left(pair, day)
        minutes = said.minutes if earns_hours else 0

        check_in = find_check_in(pair, day, now)
        visit = None if check_in else _find_same_visit(pair, said, day, now)
        if visit and _is_on_record(report, visit, now):
            has_new_length = _add_length(visit, day, minutes, now)
            update_visit_contacts([visit], now)
            return SentReport(visit, is_repeat=not has_new_length)

        if visit and visit.reports.filter(withdrawn_at=None).exists():
            _add_length(visit, day, minutes, now)
        else:
            if visit:  # a worker has entered it, and her record stays as it is, with its hours
                minutes = 0
            visit = check_in or _get_booked_or_new_visit(pair, said.outcome, day, by, now)
            _record_visit(visit, said.outcome, day, minutes, now)

        report.visit = visit
        report.sender = by.participant
        report.save()
        _update_outcome(visit)

        # She is no longer silent about any check-in up to that day.
        silences = pair.follow_ups.filter(kind=Kind.LEFT_OPEN, visit__began_at__lt=end_of_day(day))
        follow_ups.close_obsolete_follow_ups(silences, now)

        _raise_follow_up(report, now)
        _end_outdated_withdrawals(pair, now)
        update_next_visit_due(pair, now)
        update_visit_contacts([visit], now)
        _follow_up_changed_circumstances(visit, day, now)

    return SentReport(visit, is_repeat=False)


def _undo_visit(visit: Visit, by: Viewer, now: datetime) -> None:
    """Put a visit back to what it was before the helper's report: checked in, booked, or nothing."""
    is_pair_active = visit.pair.state == Pair.State.ACTIVE
    visit.state = State.CANCELLED
    visit.ended_at = None
    visit.recorder = ""
    visit.place = None
    was_booked = visit.planned_at < visit.starts_at
    visit.unbooked = not was_booked

    if visit.how == Visit.How.OWN:
        visit.how = ""
        visit.began_at = None
        visit.began_by = ""
        if was_booked and is_pair_active:
            visit.state = State.PLANNED
    elif is_pair_active and not has_overstayed(visit, now):
        visit.state = State.BEGUN
    visit.save()

    if visit.state == State.PLANNED and visit.starts_at > now:
        notices.notify_visits_planned([visit], by, now)


def _end_follow_ups_without_cause(visit: Visit, now: datetime) -> None:
    """End a visit's follow-ups that no report calls for any more, and tell the worker who had an alarm."""
    reports = list(visit.reports.filter(withdrawn_at=None).defer("sound"))
    kept_kinds = {_choose_follow_up_kind(report) for report in reports}
    if any(report.outcome == NOT_MET and report.has_message for report in reports):
        kept_kinds.add(Kind.FOUND)

    # Once a worker has looked in vain herself, the follow-up no longer rests on the helper's word.
    if visit.follow_ups.filter(result=FollowUp.Result.MISSING).exists():
        kept_kinds.add(Kind.NOT_MET)

    open_follow_ups = visit.follow_ups.filter(kind__in=follow_ups.KIND_BY_OUTCOME.values(), done_at=None)
    groundless = open_follow_ups.exclude(kind__in=kept_kinds)
    alarm = groundless.exclude(kind=Kind.FOUND).first()
    follow_ups.close_obsolete_follow_ups(groundless, now)
    if alarm:  # she may be on her way, or have rung the family
        news = FollowUp(kind=Kind.WITHDRAWN, pair=visit.pair, visit=visit, owner=alarm.owner, raised_at=now)
        follow_ups.save_assigned_follow_up(news)


def withdraw_visit_report(*, report: VisitReport, by: Viewer, now: datetime) -> None:
    """Take back a helper's own report. With its last report a visit goes too, unless somebody has confirmed it."""
    with transaction.atomic():
        pair = _lock_own_pair(report.visit.pair, by)
        visit = Visit.objects.select_for_update().get(pk=report.visit_id)
        report = visit.reports.get(pk=report.pk)
        if report.withdrawn_at:
            return
        require(report.can_be_withdrawn, _("这次走访已经核实，不能撤回。如有错误，请致电社区。"))

        report.withdrawn_at = now
        report.save(update_fields=["withdrawn_at"])
        _update_outcome(visit)
        if not visit.outcome and visit.state != State.CONFIRMED:
            _undo_visit(visit, by, now)

        _end_follow_ups_without_cause(visit, now)
        update_visit_contacts([visit], now)
        update_next_visit_due(pair, now)

        # A shut door may have raised no search of its own only because of this report.
        unfollowed_misses = pair.visits.filter(outcome=NOT_MET, follow_ups=None)
        if miss := unfollowed_misses.order_by("began_at").last():
            follow_ups.create_follow_up_for_outcome(miss, now)
        _end_outdated_withdrawals(pair, now)
