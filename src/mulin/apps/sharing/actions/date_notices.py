"""Notifications to a borrower about the days for which a room or thing is reserved."""

from __future__ import annotations

from datetime import datetime

from django.db.models import Q
from django.urls import reverse
from django.utils.translation import override

from mulin.apps.sharing.models import Loan
from mulin.core.gate import Viewer
from mulin.core.notifications import appointments
from mulin.core.notifications.appointments import AppointmentSubject, DateChange
from mulin.core.notifications.date_wording import DateWordingStyle, Phrase, Slot
from mulin.core.publications.news import ensure_full_stop, format_chinese_date

State = Loan.State
STYLE = DateWordingStyle(
    "loan",
    new=Phrase("{place}答应了：{when}，{title}给您留着。", "{when}给您留着，{place}", "给您留着"),
    moved=Phrase("您约的{title}，原定{was}，改在{when}，{place}。", "{was}改在{when}，{place}", "改了"),
    off=Phrase("您在{old_place}约的{title}（{was}）取消了。", "{was}的取消了", "取消了"),
    agreed=True,
)
PARTLY = "有几天排不开，请看“我借的”，或者打电话问。"
BY_KEEPER = "不是您的意思的话，请打电话问一问。"


def _describe_pickup_and_return_days(loan: Loan) -> str:
    """Return when to collect and return a thing if its station is shut on the first or last day."""
    if loan.fetch_on is None or not loan.has_other_days:
        return ""
    return f"照开门的日子，请{format_chinese_date(loan.fetch_on)}来拿，{format_chinese_date(loan.due_on)}还。"


def _build_reservation_date_change(loan: Loan, remark: str) -> DateChange | None:
    if loan.starts_at is None:
        return None
    key = loan.uuid.hex[:12]
    slot = Slot(loan.starts_at, loan.ends_at, loan.station.facility.name)
    if loan.state == State.READY:
        return DateChange(key, None, slot, _describe_pickup_and_return_days(loan) + remark)
    why = f"没借到：{loan.get_why_display()}。{ensure_full_stop(loan.answer)}" if loan.why else BY_KEEPER
    return DateChange(key, slot, None, why)


def notify_reservation_date_outcomes(
    loan: Loan, about: str, now: datetime, *, by: Viewer, agreed: bool, partly: bool = False
) -> bool:
    """Tell the borrower which requested dates were just declined or cancelled and, with `agreed`, approved.

    Returns False if none of those days is still to come.
    """
    changed = Q(state__in=[State.MISSED, State.DROPPED], closed_at=now) | Q(state=State.READY if agreed else None)
    rows = Loan.objects.filter(changed, series=loan.series, ends_at__gt=now).select_related("station__facility")
    with override("zh-hans"):
        subject = AppointmentSubject(about, STYLE, str(loan.item), reverse("sharing:mine"))
        changes = [_build_reservation_date_change(row, PARTLY if partly else "") for row in rows.order_by("starts_at")]
    notices = [
        one
        for change in changes
        if change
        for one in appointments.build_notices_for_people([loan.person], subject, change)
    ]
    appointments.announce_date_changes(notices, now=now, by=by)
    return bool(notices)
