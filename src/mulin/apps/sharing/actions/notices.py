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
from mulin.core.i18n.language import format_short_date
from mulin.core.notifications import private_notices
from mulin.core.notifications.template_fields import ShortMessage

WILL_BE_DELIVERED = _("您等的书在%(station)s留好了，社区找一位邻居给您送去。")
AGREED = _("%(station)s答应了：%(day)s起，%(thing)s给您留着。")
PARTLY = _("%(station)s答应了：%(day)s起，%(thing)s给您留着。有几天排不开，请看“我借的”，或者打电话问。")
MISSED = _("%(day)s的%(thing)s没借到：%(why)s。%(answer)s")
NO_LONGER_THERE = _("给您留的%(thing)s现在不在%(station)s，先别白跑，来以前请打电话问一问。")
DROPPED = _("您在%(station)s约的%(thing)s（%(day)s）取消了。不是您的意思的话，请打电话问一问。")
UNFETCHED = _("给您留的书过了%(due)s没有来拿，不再留了。还想看，请重新约。")
REOPENED = _("%(thing)s又能用了。您先前约的日子重新报给了%(station)s，答应了再通知您；不要了，请说一声。")
CLOSED = _("这处场地那时候已经不开了，请另找一处。")


def format_loan_reference(loan: Loan) -> str:
    """Return the reference under which notifications about a loan request are stored."""
    return private_notices.format_arrangement_reference("JY", loan.series)


def withdraw_loan_notices(loan: Loan, now: datetime) -> None:
    """Withdraw the unsent messages about a loan request, which are no longer true."""
    private_notices.cancel_pending_private_notices([format_loan_reference(loan)], now=now)


def notify_borrower(loan: Loan, text: str | Promise, now: datetime, *, by: Viewer = SYSTEM) -> None:
    """Send a message about a loan to its borrower, unless the borrower caused the change."""
    if loan.person is None:
        return
    agreed = text is AGREED or text is PARTLY
    of_days = (agreed or text is MISSED or text is DROPPED) and not loan.item.is_book
    if of_days and notify_reservation_date_outcomes(
        loan, format_loan_reference(loan), now, by=by, agreed=agreed, partly=text is PARTLY
    ):
        return
    with override("zh-hans"):
        facts = {
            "station": loan.station.facility.name,
            "thing": _("图书") if loan.item.is_book else loan.item,
            "day": format_short_date(to_local_date(loan.starts_at or loan.asked_at)),
            "due": format_short_date(loan.due_on),
            "why": loan.get_why_display(),
            "answer": loan.answer,
        }
        news = (
            "书留好了，请邻居给您送去"
            if text is WILL_BE_DELIVERED
            else "留的书不在了，来以前请先问"
            if text is NO_LONGER_THERE
            else ""
        )
        short = ShortMessage(news, title=loan.station.facility.name) if news else None
        note = private_notices.PersonalNote(
            loan.person, format_loan_reference(loan), str(text) % facts, short=short, link=reverse("sharing:mine")
        )
        private_notices.queue_personal_notes([note], by=by, now=now)
