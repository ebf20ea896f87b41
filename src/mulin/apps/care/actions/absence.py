"""A helper's temporary absence: the pairs stay, and each household gets a stand-in whom both sides accept.

A stand-in's pair `covers` the absent helper's pair. Only such a pair has a `first_on` and a `last_on`.
"""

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
from mulin.core.people.rules.presence import require_not_departed
from mulin.core.places.permission import require_permission_at
from mulin.core.records.act_days import require_day_since
from mulin.core.refusals import require

MAX_ABSENCE = timedelta(days=183)


def _lock_helper(helper: Helper, by: Viewer) -> Helper:
    """Lock the row of a helper who is still here; the actor must be that helper or a care worker of the place."""
    if by.participant != str(helper.person.uuid):
        require_permission_at(by, CARE_PERMISSION, helper.person.place_path)
    require_not_departed(helper.person, as_guest=True)
    return Helper.objects.select_for_update(no_key=True).get(pk=helper.pk)


def record_helper_absence(*, helper: Helper, first_on: date, last_on: date, by: Viewer, now: datetime) -> Helper:
    """Record or change a helper's absence, cancel the visits in it and notify the households.

    A stand-in keeps only the days already agreed to.
    """
    today = to_local_date(now)
    with transaction.atomic():
        locked_helper = _lock_helper(helper, by)
        require(locked_helper.left_at is None, _("该居民已退出帮扶。"))
        require(first_on <= last_on, _("结束日期不能早于开始日期。"))
        require(
            today <= last_on <= today + MAX_ABSENCE, _("请假结束日期须在半年以内。如需更长时间，请联系社区更换帮扶人。")
        )
        require(first_on >= today - MAX_ABSENCE, _("请假开始日期过早，请核对年份。"))
        if (locked_helper.away_from, locked_helper.away_until) == (first_on, last_on):
            return locked_helper

        is_change = locked_helper.away_until is not None and locked_helper.away_until >= today
        locked_helper.away_from = first_on
        locked_helper.away_until = last_on
        locked_helper.save(update_fields=["away_from", "away_until"])

        upcoming_visits = Visit.objects.filter(state=Visit.State.PLANNED, starts_at__gt=now)
        visits_in_absence = upcoming_visits.filter(
            pair__helper=locked_helper, ends_at__gt=start_of_day(first_on), starts_at__lt=end_of_day(last_on)
        )
        for visit in visits_in_absence:
            visits.cancel_visit(visit=visit, by=SYSTEM, now=now)

        # The pairs in which others stand in for this helper
        for stand_in_pair in Pair.objects.filter(covers__helper=locked_helper, state__in=OPEN):
            _shorten_stand_in_period(stand_in_pair, first_on, last_on, now)

        # The helper's own pairs
        for pair in locked_helper.pairs.filter(state__in=OPEN):
            if pair.first_on and pair.last_on:  # the helper stands in for somebody else
                overlaps_absence = pair.first_on <= last_on and first_on <= pair.last_on
                if overlaps_absence:
                    close_pair(pair, Pair.End.COVERED, now)
            elif pair.state == Pair.State.ACTIVE:
                notices.notify_helper_absence(pair, now, changed=is_change)

    return locked_helper


def _shorten_stand_in_period(stand_in_pair: Pair, first_on: date, last_on: date, now: datetime) -> None:
    """Shorten a substitute helper's period to the given days, or end it if no day is left."""
    if stand_in_pair.first_on:
        first_on = max(stand_in_pair.first_on, first_on)
    if stand_in_pair.last_on:
        last_on = min(stand_in_pair.last_on, last_on)

    if first_on > last_on:
        close_pair(stand_in_pair, Pair.End.COVERED, now)
    elif (first_on, last_on) != (stand_in_pair.first_on, stand_in_pair.last_on):
        stand_in_pair.first_on = first_on
        stand_in_pair.last_on = last_on
        if stand_in_pair.next_due:
            stand_in_pair.next_due = max(stand_in_pair.next_due, first_on)
        stand_in_pair.save(update_fields=["first_on", "last_on", "next_due"])

        for visit in stand_in_pair.visits.filter(state=Visit.State.PLANNED, starts_at__gt=now):
            if not stand_in_pair.covers_day(to_local_date(visit.starts_at)):
                visits.cancel_visit(visit=visit, by=SYSTEM, now=now)

        if stand_in_pair.began_at:
            notices.withdraw_pending_notices([stand_in_pair], now)
            notices.notify_pairs_begun([stand_in_pair], now)


def propose_stand_in(*, pair: Pair, helper: Helper, by: Viewer, now: datetime, extra: bool = False) -> Pair:
    """Ask another helper to cover a pair during its helper's absence; both sides must agree, as for any pair.

    With `extra`, a helper at full capacity is asked to take one more household, for these days only.
    """
    today = to_local_date(now)
    with transaction.atomic():
        locked_pair = lock_pair(pair)
        gate.require_permission(by, CARE_PERMISSION, locked_pair)

        away_from = locked_pair.helper.away_from
        first_on = max(away_from, today) if away_from else today
        last_on = locked_pair.helper.away_until
        is_regular_pair = locked_pair.state == Pair.State.ACTIVE and locked_pair.last_on is None
        has_days_left = last_on and first_on <= last_on
        require(is_regular_pair and has_days_left, _("该帮扶人未请假，无需替班。"))
        require(
            not locked_pair.stand_ins.filter(state__in=OPEN).exists(), _("已安排替班。如需换人，请先结束当前替班。")
        )

        helper = Helper.objects.select_for_update(no_key=True).get(pk=helper.pk)
        candidates = {
            candidate.helper.pk: candidate
            for candidate in list_stand_in_candidates(locked_pair, now)
            if extra or not candidate.is_at_capacity
        }
        require(helper.pk in candidates, _("该帮扶人暂不能替班：户数已满、培训过期、正在请假或与该户不匹配。"))
        chosen_candidate = candidates[helper.pk]
        if chosen_candidate.is_at_capacity:
            # Temporary: ending a pair marked as extra lowers the capacity again.
            helper.capacity += 1
            helper.save(update_fields=["capacity"])

        return Pair.objects.create(
            helper=helper,
            person=locked_pair.person,
            covers=locked_pair,
            first_on=first_on,
            last_on=last_on,
            walk=chosen_candidate.walk_seconds,
            walk_guessed=chosen_candidate.walk_guessed,
            extra=chosen_candidate.is_at_capacity,
            made_at=now,
        )


def cancel_helper_absence(*, helper: Helper, by: Viewer, now: datetime, on: date | None = None) -> None:
    """End a helper's absence early, or cancel one that has not begun. The stand-ins end `on` that day."""
    with transaction.atomic():
        locked_helper = _lock_helper(helper, by)
        if locked_helper.away_from:
            require_day_since(on, start_of_day(locked_helper.away_from), now)
        _end_absence(locked_helper, now, on)


def _end_absence(helper: Helper, now: datetime, on: date | None = None) -> None:
    """Clear a helper's absence, end the stand-ins and tell both sides that the pairs go on."""
    updated_count = Helper.objects.filter(pk=helper.pk, away_until__isnull=False).update(
        away_from=None, away_until=None
    )
    if not updated_count:
        return

    helper.away_from = helper.away_until = None
    for stand_in_pair in Pair.objects.filter(covers__helper=helper, covers__state=Pair.State.ACTIVE, state__in=OPEN):
        close_pair(stand_in_pair, Pair.End.COVERED, now, on=on)
    for pair in helper.pairs.filter(state=Pair.State.ACTIVE, last_on=None):
        notices.notify_pair_resumed(pair, now)


def end_expired_absences(*, now: datetime) -> None:
    """End the helper absences and stand-ins whose last day has passed. Run by the scheduler."""
    today = to_local_date(now)
    for helper in Helper.objects.filter(away_until__lt=today):
        with transaction.atomic():
            _end_absence(helper, now)

    for stand_in_pair in Pair.objects.filter(state__in=OPEN, last_on__lt=today):
        with transaction.atomic():
            close_pair(stand_in_pair, Pair.End.COVERED, now)
