"""Sign-ups that were collected in time and are typed in after the list was closed or the shift began."""

from __future__ import annotations

from collections.abc import Collection
from datetime import date, datetime

from django.utils.translation import gettext as _

from mulin.apps.culture.actions.locking import ActivityTransaction
from mulin.apps.culture.models import Activity, Occasion, SignUp
from mulin.apps.culture.policies import RUN_PERMISSION
from mulin.apps.culture.queries import sign_up_lists
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.refusals import require
from mulin.engines import sample


def may_enter_paper_sign_ups(activity: Activity, viewer: Viewer) -> bool:
    """Return whether the viewer is a signed-in worker who may run activities at the activity's place."""
    return viewer.ref.startswith("login:") and viewer.can(RUN_PERMISSION, activity.place_path)


def require_earlier_sign_up_allowed(locked: ActivityTransaction, signed_at: datetime) -> None:
    """Refuse an attendee's sign-up of an earlier day, unless a worker types it and a session was still to come."""
    require(may_enter_paper_sign_ups(locked.activity, locked.writer.by), _("纸质报名须由社区工作人员补录。"))
    require(signed_at <= locked.writer.now, _("日期不能晚于今天。"))
    later_occasions = locked.activity.occasions.filter(cancelled=False, ends_at__gt=signed_at)
    require(later_occasions.exists(), _("该活动已结束或已取消。"))


def compute_paper_sign_up_time(locked: ActivityTransaction, occasion: Occasion, day: date) -> datetime:
    """Validate the day of a paper sign-up for a shift, and return the time from which the sign-up counts."""
    announced_at = locked.activity.thread.opened_at
    require(may_enter_paper_sign_ups(locked.activity, locked.writer.by), _("纸质报名须由社区工作人员补录。"))
    require(announced_at < occasion.starts_at, _("该场次在开始后才发布，不能补录报名。"))
    last_day = to_local_date(min(occasion.starts_at, locked.writer.now))
    require(
        to_local_date(announced_at) <= day <= last_day, _("报名日期须在活动发布之后、场次开始之前，且不能晚于今天。")
    )
    return max(start_of_day(day), announced_at)


def can_paper_sign_ups_join_lottery(activity: Activity, viewer: Viewer, now: datetime) -> bool:
    """Return whether paper sign-ups that the viewer enters now still join the lottery for seats.

    They do until the end of the closing day, whose daily code decides the draw.
    """
    closed_today = activity.stage == Activity.Stage.CLOSED and activity.closed_on == to_local_date(now)
    return closed_today and may_enter_paper_sign_ups(activity, viewer)


def add_sign_ups_to_lottery(locked: ActivityTransaction, codes: Collection[str]) -> None:
    """Add new sign-ups, alone or in groups, to a closed sign-up list before its lottery is drawn.

    The list's new hash enters the register while the day's code is still unknown.
    """
    activity = locked.activity
    waiting_sign_ups = activity.sign_ups.filter(code__in=codes, state=SignUp.State.WAITING)
    if not can_paper_sign_ups_join_lottery(activity, locked.writer.by, locked.writer.now):
        return
    if not waiting_sign_ups.exists():
        return

    lost_draws = sign_up_lists.count_lost_seat_lotteries(waiting_sign_ups.values("person"))
    first_people = waiting_sign_ups.filter(first=True)  # a party shares one code, and its first person speaks for it
    for code, person_id in list(first_people.values_list("code", "person")):
        # A party gets one slip in the draw, plus one for each lost draw that counts for its first person.
        slips = 1 + lost_draws.get(person_id or 0, 0)
        waiting_sign_ups.filter(code=code).update(state=SignUp.State.ENTERED, slips=slips)

    tickets = sign_up_lists.list_lottery_tickets(activity)
    facts = {"codes": len(tickets), "people": sum(ticket.people for ticket in tickets), "places": activity.drawn_for}
    locked.writer.add_entry(activity.thread, "sign_up_closed", facts | {"list": sample.list_hash(tickets)})
