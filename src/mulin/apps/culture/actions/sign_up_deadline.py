"""Changing an activity's sign-up deadline, by hand or because its first date was brought forward."""

from __future__ import annotations

from datetime import datetime, timedelta

from django.db.models import Min
from django.utils.translation import gettext as _

from mulin.apps.culture.actions import lottery
from mulin.apps.culture.actions.locking import ActivityTransaction, activity_transaction
from mulin.apps.culture.actions.waiting_list_offers import format_sign_up_reference
from mulin.apps.culture.models import Activity
from mulin.apps.culture.rules import sign_up_period
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_brief_time, format_chinese_datetime
from mulin.core.notifications import private_notices
from mulin.core.notifications.template_fields import ShortMessage
from mulin.core.records.writing import format_chain_timestamp
from mulin.core.refusals import require

MINIMUM_NOTICE = timedelta(hours=1)


def _store_sign_up_deadline(locked: ActivityTransaction, closes_at: datetime) -> None:
    activity = locked.activity
    activity.closes_at = closes_at
    activity.look_at = closes_at  # when the periodic tick must next process the activity
    activity.save(update_fields=["closes_at", "look_at"])
    locked.writer.add_entry(activity.thread, "sign_up_end_moved", {"closes": format_chain_timestamp(closes_at)})


def bring_sign_up_deadline_forward(locked: ActivityTransaction, starts: datetime) -> None:
    """Move the sign-up deadline to before a new first date, if enough time is left.

    The new deadline is the default one: 17:00 three days before `starts`, or else two days or one day before, taking
    the first that is at least six hours away. If none is, the deadline is 23:00 on the day before.
    """
    activity = locked.activity
    now = locked.writer.now
    if activity.stage != Activity.Stage.OPEN or not activity.closes_at:
        return

    if to_local_date(starts) <= to_local_date(activity.closes_at):
        late_on_day_before = start_of_day(to_local_date(starts)) - timedelta(hours=1)
        closes_at = sign_up_period.compute_default_sign_up_deadline(starts, now) or late_on_day_before
        if closes_at >= now + MINIMUM_NOTICE:
            _store_sign_up_deadline(locked, closes_at)


def require_sign_up_open(activity: Activity) -> None:
    """Refuse to move a deadline for signing up that has passed."""
    require(activity.stage == Activity.Stage.OPEN, _("报名已截止，不能再修改截止时间。居民仍可报名候补。"))


def change_sign_up_deadline(*, number: str, closes_at: datetime, by: Viewer, now: datetime, key: str = "") -> None:
    """Move an activity's sign-up deadline and notify the people who have signed up.

    A closed list stays closed, because its hash is in the register.
    """
    with activity_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        activity = locked.activity
        # The old deadline may have passed without the scheduler having closed the list yet. This closes it.
        lottery.advance_lottery(locked)
        require_sign_up_open(activity)
        if closes_at == activity.closes_at:
            return

        require(closes_at >= now + MINIMUM_NOTICE, _("报名截止时间须至少在一小时以后。"))
        first_start = activity.occasions.filter(cancelled=False).aggregate(at=Min("starts_at"))["at"]
        require(first_start, _("该活动已结束或已取消。"))
        # The draw takes place in the night after the deadline, so the first date must be on a later day.
        require(to_local_date(closes_at) < to_local_date(first_start), _("报名最迟须在首场前一天截止，以便当晚抽签。"))
        _store_sign_up_deadline(locked, closes_at)

        entrants = activity.sign_ups.filter(state=lottery.State.ENTERED).select_related("person").order_by("pk")
        title = activity.title
        text = f"“{title}”：报名改到{format_chinese_datetime(closes_at)}截止，次日早上公布结果。"
        short = ShortMessage(f"报名改到{format_brief_time(closes_at)}截止", title=title)
        notes = [
            private_notices.PersonalNote(
                sign_up.person, format_sign_up_reference(sign_up), text, short=short, until=closes_at
            )
            for sign_up in entrants
            if sign_up.person
        ]
        private_notices.cancel_pending_private_notices([note.about for note in notes], now=now)
        private_notices.queue_personal_notes(notes, now=now, by=by)
