"""Messages to borrowers, which never name a book's title because workers pass them on."""

from __future__ import annotations

from datetime import datetime

from django.urls import reverse
from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _
from django.utils.translation import override

from mulin.apps.sharing.actions.date_notices import notify_reservation_date_outcomes
from mulin.apps.sharing.models import Loan
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.notifications import private_notices
from mulin.core.notifications.template_fields import ShortMessage

WILL_BE_DELIVERED = _("您预约的书已在%(station)s留好，社区将请邻居送书上门。")
AGREED = _("%(station)s已同意您的预约，%(day)s起为您保留%(thing)s。")
PARTLY = _("%(station)s已同意您的预约，%(day)s起为您保留%(thing)s。部分日期未约上，请查看“我的借用”或来电咨询。")
MISSED = _("您%(day)s的%(thing)s未预约成功：%(why)s。%(answer)s")
NO_LONGER_THERE = _("为您预留的%(thing)s目前不在%(station)s，前来领取前请先电话确认。")
DROPPED = _("您在%(station)s预约的%(thing)s（%(day)s）已取消。如有疑问，请来电咨询。")
UNFETCHED = _("您预约的书到%(due)s仍未领取，已不再保留。如仍需要，请重新预约。")
REOPENED = _("%(thing)s已恢复使用。您原来的预约已重新提交给%(station)s，同意后会通知您；如不再需要，请告诉我们。")
CLOSED = _("该场地届时已停用，请另选场地。")


def format_loan_reference(loan: Loan) -> str:
    """Return the reference under which notifications about a loan request are stored."""
    return private_notices.format_arrangement_reference("JY", loan.series)


def withdraw_loan_notices(loan: Loan, now: datetime) -> None:
    """Withdraw the unsent messages about a loan request, which are no longer true."""
    private_notices.cancel_pending_private_notices([format_loan_reference(loan)], now=now)


def _notify_of_each_date(loan: Loan, text: str | Promise, now: datetime, *, by: Viewer) -> bool:
    """Tell the borrower which dates of a reservation were just approved, declined or cancelled.

    A room or thing can be requested for several dates at once, so this news is worded from the dates themselves and
    replaces `text`. Return False if `text` is about something else, or if none of those dates is still to come.
    """
    is_approval = text is AGREED or text is PARTLY
    is_refusal_or_cancellation = text is MISSED or text is DROPPED
    if loan.item.is_book or not (is_approval or is_refusal_or_cancellation):
        return False
    return notify_reservation_date_outcomes(
        loan, format_loan_reference(loan), now, by=by, agreed=is_approval, partly=text is PARTLY
    )


def notify_borrower(loan: Loan, text: str | Promise, now: datetime, *, by: Viewer = SYSTEM) -> None:
    """Send a message about a loan to its borrower, unless the borrower caused the change.

    `text` must be one of this module's constants itself, because it also says which event happened and is recognised
    by identity.
    """
    if loan.person is None:
        return

    was_notified = _notify_of_each_date(loan, text, now, by=by)
    if was_notified:
        return

    with override("zh-hans"):
        thing = _("图书") if loan.item.is_book else loan.item
        placeholders = {
            "station": loan.station.facility.name,
            "thing": thing,
            "day": format_short_date(to_local_date(loan.starts_at or loan.asked_at)),
            "due": format_short_date(loan.due_on),
            "why": loan.get_why_display(),
            "answer": loan.answer,
        }

        if text is WILL_BE_DELIVERED:
            headline = "书已留好，将由邻居送上门"
        elif text is NO_LONGER_THERE:
            headline = "预留的书不在架，请先来电"
        else:
            headline = ""

        short_message = ShortMessage(headline, title=loan.station.facility.name) if headline else None
        note = private_notices.PersonalNote(
            loan.person,
            format_loan_reference(loan),
            str(text) % placeholders,
            short=short_message,
            link=reverse("sharing:mine"),
        )
        private_notices.queue_personal_notes([note], by=by, now=now)
