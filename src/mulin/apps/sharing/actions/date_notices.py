"""Notifications to a borrower about the days for which a room or thing is reserved.

Each date of a request is its own `Loan`, and they share a `series`. A date is READY once approved, MISSED if it was
declined or is taken, and DROPPED if it was cancelled.
"""

from __future__ import annotations

from datetime import datetime

from django.db.models import Q
from django.urls import reverse
from django.utils.translation import override

from mulin.apps.sharing.models import Loan
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_chinese_date
from mulin.core.notifications import appointments
from mulin.core.notifications.appointments import AppointmentSubject, DateChange
from mulin.core.notifications.date_wording import DateWordingStyle, Phrase, Slot
from mulin.core.publications.news import ensure_full_stop

State = Loan.State
STYLE = DateWordingStyle(
    "loan",
    new=Phrase(long="{place}已同意您的预约：{when}，{title}。", short="{when}预约成功，{place}", event="预约成功"),
    moved=Phrase(
        long="您预约的{title}，原定{was}，改在{when}，{place}。", short="{was}改在{when}，{place}", event="已改期"
    ),
    off=Phrase(long="您在{old_place}预约的{title}（{was}）已取消。", short="{was}的预约已取消", event="已取消"),
    # The borrower chose the dates and knows them without any message, so a cancellation is always sent.
    agreed=True,
)
PARTLY = "部分日期未约上，请查看“我的借用”或来电咨询。"
BY_KEEPER = "如非本人意愿，请来电咨询。"


def _describe_pickup_and_return_days(loan: Loan) -> str:
    """Return when to collect and return a thing if its station is shut on the first or last day."""
    if loan.fetch_on is None or not loan.has_other_days:
        return ""
    return f"按开放时间，请于{format_chinese_date(loan.fetch_on)}领取，{format_chinese_date(loan.due_on)}归还。"


def _build_reservation_date_change(loan: Loan, remark: str) -> DateChange | None:
    if loan.starts_at is None:
        return None

    key = loan.uuid.hex[:12]
    slot = Slot(loan.starts_at, loan.ends_at, loan.station.facility.name)
    if loan.state == State.READY:
        return DateChange(key, before=None, after=slot, why=_describe_pickup_and_return_days(loan) + remark)

    # `why` is set when a date is declined or expires, and is empty when somebody cancels it. A borrower is not notified
    # of their own cancellation, so a date without `why` is worded as cancelled by a keeper.
    reason = f"未预约成功：{loan.get_why_display()}。{ensure_full_stop(loan.answer)}" if loan.why else BY_KEEPER
    return DateChange(key, before=slot, after=None, why=reason)


def notify_reservation_date_outcomes(
    loan: Loan, about: str, now: datetime, *, by: Viewer, agreed: bool, partly: bool = False
) -> bool:
    """Tell the borrower which requested dates were just declined or cancelled and, with `agreed`, approved.

    `about` is the reference under which the request's notifications are stored. `partly` adds to each approval that
    some of the other dates were not granted.

    Returns False if none of those days is still to come.
    """
    just_changed = Q(state__in=[State.MISSED, State.DROPPED], closed_at=now)
    if agreed:
        just_changed |= Q(state=State.READY)

    remark = PARTLY if partly else ""
    changed_loans = Loan.objects.filter(just_changed, series=loan.series, ends_at__gt=now).select_related(
        "station__facility"
    )
    with override("zh-hans"):
        subject = AppointmentSubject(about, STYLE, loan.describe_pieces(), reverse("sharing:mine"))
        changes = [
            _build_reservation_date_change(changed_loan, remark) for changed_loan in changed_loans.order_by("starts_at")
        ]

    notices = []
    for change in changes:
        if change:
            notices += appointments.build_notices_for_people([loan.person], subject, change)

    appointments.announce_date_changes(notices, now=now, by=by)
    return bool(notices)
