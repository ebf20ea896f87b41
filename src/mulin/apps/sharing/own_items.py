"""A resident's loans under 我的事, by count and day; what she reads is not for whoever picks up her phone."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from datetime import date, datetime, timedelta
from typing import NamedTuple

from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from mulin.apps.sharing.models import OPEN_STATES, Loan
from mulin.apps.sharing.queries.loans import JOINS, group_loans_by_request
from mulin.core import gate
from mulin.core.access.own_items import OwnItem, Stage, format_appointment
from mulin.core.dates import to_local_date
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.web.pages import Request

DUE_SOON = timedelta(days=3)


class _LoanStep(NamedTuple):
    stage: Stage
    title: str
    day: date | None


def _word_next_step(loan: Loan, now: datetime) -> _LoanStep:
    today = to_local_date(now)
    due = {"day": format_short_date(loan.due_on)}
    if loan.state == Loan.State.ASKED:
        return _LoanStep(Stage.COMING, _("已预约，轮到时通知您"), None)

    if loan.state == Loan.State.OUT:
        pattern = _("%(day)s已到期，请归还") if loan.due_on < today else _("%(day)s前归还")
        return _LoanStep(Stage.WAITING if loan.due_on <= today + DUE_SOON else Stage.COMING, pattern % due, loan.due_on)

    if loan.confirm_by and loan.reminded:
        title = _("%(day)s前请确认是否续用") % {"day": format_short_date(loan.confirm_by)}
        return _LoanStep(Stage.WAITING, title, loan.confirm_by)
    if loan.starts_at:
        title = _("已约好%(when)s") % {"when": format_appointment(loan.starts_at, now)}
        return _LoanStep(Stage.COMING, title, to_local_date(loan.starts_at))
    if loan.to_door:
        return _LoanStep(Stage.COMING, _("书到了，会送上门"), loan.due_on)
    return _LoanStep(Stage.WAITING, _("书到了，%(day)s前来取") % due, loan.due_on)


def _format_count(count: int, station: str, *, is_book: bool) -> str:
    if is_book:
        pattern = ngettext("%(n)s本书，%(station)s", "%(n)s本书，%(station)s", count)
    else:
        pattern = ngettext("%(n)s项借用，%(station)s", "%(n)s项借用，%(station)s", count)
    return pattern % {"n": count, "station": station}


def list_own_loan_items(request: Request, now: datetime) -> Iterator[OwnItem]:
    """List the signed-in resident's open loans; those of one station with the same next step make one row."""
    if not request.viewer.person:
        return

    open_loans = Loan.objects.filter(state__in=OPEN_STATES).select_related(*JOINS).order_by("due_on", "pk")
    requests = group_loans_by_request(gate.filter_visible(open_loans, request.viewer, "own"))
    counts = Counter((_word_next_step(loan, now), str(loan.station), loan.item.is_book) for loan, _dates in requests)
    for (step, station, is_book), count in counts.items():
        detail = _format_count(count, station, is_book=is_book)
        yield OwnItem(step.stage, step.title, detail, reverse("sharing:mine"), "book-open", step.day)
