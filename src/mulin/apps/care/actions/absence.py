"""A helper's temporary absence: the pairs stay, and each household gets a stand-in whom both sides accept."""

from __future__ import annotations

from datetime import date, datetime, timedelta

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.apps.care.actions import notices, visits
from mulin.apps.care.actions.assessments import CARE_PERMISSION
from mulin.apps.care.actions.pairing import close_pair, lock_pair
from mulin.apps.care.models import OPEN, Helper, Pair, Visit
from mulin.apps.care.queries.stand_ins import list_stand_in_candidates
from mulin.core import gate
from mulin.core.dates import end_of_day, start_of_day, to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.places.permission import require_permission_at
from mulin.core.refusals import require

MAX_ABSENCE = timedelta(days=183)


def _lock_helper(helper: Helper, by: Viewer) -> Helper:
    """Lock a helper's row; the actor must be that helper or a care worker of the place."""
    if by.person != str(helper.person.uuid):
        require_permission_at(by, CARE_PERMISSION, helper.person.place_path)
    return Helper.objects.select_for_update(no_key=True).get(pk=helper.pk)


def record_helper_absence(*, helper: Helper, first_on: date, last_on: date, by: Viewer, now: datetime) -> Helper:
    """Record or change a helper's absence, cancel the visits in it and notify the households.

    A stand-in keeps only the days already agreed to.
    """
    today = to_local_date(now)
    with transaction.atomic():
        row = _lock_helper(helper, by)
        require(row.left_at is None, _("该居民已退出帮扶。"))
        require(first_on <= last_on, _("结束日期不能早于开始日期。"))
        require(
            today <= last_on <= today + MAX_ABSENCE, _("请假结束日期须在半年以内。如需更长时间，请联系社区更换帮扶人。")
        )
        require(first_on >= today - MAX_ABSENCE, _("请假开始日期过早，请核对年份。"))
        if (row.away_from, row.away_until) == (first_on, last_on):
            return row
        changed = row.away_until is not None and row.away_until >= today
        row.away_from = first_on
        row.away_until = last_on
        row.save(update_fields=["away_from", "away_until"])
        ahead = Visit.objects.filter(state=Visit.State.PLANNED, starts_at__gt=now)
        for visit in ahead.filter(
            pair__helper=row, ends_at__gt=start_of_day(first_on), starts_at__lt=end_of_day(last_on)
        ):
            visits.cancel_visit(visit=visit, by=SYSTEM, now=now)
        for cover in Pair.objects.filter(covers__helper=row, state__in=OPEN):
            _shorten_stand_in_period(cover, first_on, last_on, now)
        for pair in row.pairs.filter(state__in=OPEN):
            if pair.first_on and pair.last_on:
                if pair.first_on <= last_on and first_on <= pair.last_on:  # she was to stand in herself
                    close_pair(pair, Pair.End.COVERED, now)
            elif pair.state == Pair.State.ACTIVE:
                notices.notify_helper_absence(pair, now, changed=changed)
    return row


def _shorten_stand_in_period(cover: Pair, first: date, last: date, now: datetime) -> None:
    """Shorten a substitute helper's period to the given days, or end it if no day is left."""
    first = max(cover.first_on or first, first)
    last = min(cover.last_on or last, last)
    if first > last:
        close_pair(cover, Pair.End.COVERED, now)
    elif (first, last) != (cover.first_on, cover.last_on):
        cover.first_on = first
        cover.last_on = last
        cover.next_due = cover.next_due and max(cover.next_due, first)
        cover.save(update_fields=["first_on", "last_on", "next_due"])
        for visit in cover.visits.filter(state=Visit.State.PLANNED, starts_at__gt=now):
            if not cover.covers_day(to_local_date(visit.starts_at)):
                visits.cancel_visit(visit=visit, by=SYSTEM, now=now)
        if cover.began_at:
            notices.withdraw_pending_notices([cover], now)
            notices.notify_pairs_begun([cover], now)


def propose_stand_in(*, pair: Pair, helper: Helper, by: Viewer, now: datetime, extra: bool = False) -> Pair:
    """Ask another helper to cover a pair during its helper's absence; both sides must agree, as for any pair.

    With `extra`, a helper at full capacity is asked to take one more household, for these days only.
    """
    today = to_local_date(now)
    with transaction.atomic():
        row = lock_pair(pair)
        gate.require_permission(by, CARE_PERMISSION, row)
        first = max(row.helper.away_from or today, today)
        last = row.helper.away_until
        regular = row.state == Pair.State.ACTIVE and row.last_on is None
        require(regular and last and first <= last, _("该帮扶人未请假，无需替班。"))
        require(not row.stand_ins.filter(state__in=OPEN).exists(), _("已安排替班。如需换人，请先结束当前替班。"))
        helper = Helper.objects.select_for_update(no_key=True).get(pk=helper.pk)
        able = {one.helper.pk: one for one in list_stand_in_candidates(row, now) if extra or not one.full}
        require(helper.pk in able, _("该帮扶人暂不能替班：户数已满、培训过期、正在请假或与该户不匹配。"))
        if able[helper.pk].full:
            # Temporary: ending a pair marked as extra lowers the capacity again.
            helper.capacity += 1
            helper.save(update_fields=["capacity"])
        return Pair.objects.create(
            helper=helper,
            person=row.person,
            covers=row,
            first_on=first,
            last_on=last,
            walk=able[helper.pk].walk,
            walk_guessed=able[helper.pk].guessed,
            extra=able[helper.pk].full,
            made_at=now,
        )


def cancel_helper_absence(*, helper: Helper, by: Viewer, now: datetime) -> None:
    """End a helper's absence early, or cancel one that has not begun."""
    with transaction.atomic():
        _end_absence(_lock_helper(helper, by), now)


def _end_absence(row: Helper, now: datetime) -> None:
    """Clear a helper's absence, end the stand-ins and tell both sides that the pairs go on."""
    if not Helper.objects.filter(pk=row.pk, away_until__isnull=False).update(away_from=None, away_until=None):
        return
    row.away_from = row.away_until = None
    for cover in Pair.objects.filter(covers__helper=row, covers__state=Pair.State.ACTIVE, state__in=OPEN):
        close_pair(cover, Pair.End.COVERED, now)
    for pair in row.pairs.filter(state=Pair.State.ACTIVE, last_on=None):
        notices.notify_pair_resumed(pair, now)


def end_expired_absences(*, now: datetime) -> None:
    """End the helper absences and stand-ins whose last day has passed. Run by the scheduler."""
    today = to_local_date(now)
    for helper in Helper.objects.filter(away_until__lt=today):
        with transaction.atomic():
            _end_absence(helper, now)
    for cover in Pair.objects.filter(state__in=OPEN, last_on__lt=today):
        with transaction.atomic():
            close_pair(cover, Pair.End.COVERED, now)
