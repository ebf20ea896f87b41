"""Correction of a loan's dates, and of when a book box that is on its way was sent."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import date, datetime
from operator import attrgetter
from typing import Any

from django.db.models import Q
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from mulin.apps.sharing.actions import reminders
from mulin.apps.sharing.models import LENT_STATES, Box, Copy, Loan
from mulin.apps.sharing.queries.due_dates import compute_due_date
from mulin.apps.sharing.queries.stations import get_lending_terms, is_station_keeper
from mulin.core.dates import to_local_date
from mulin.core.people.queries.act_places import locate_act
from mulin.core.places.past_communities import list_rows_merged_after
from mulin.core.places.paths import get_community_path
from mulin.core.records.day_corrections import CorrectableDate, CorrectableDateSource, list_column_dates, register
from mulin.core.records.writing import RegisterWriter
from mulin.core.refusals import require


def _list_correctable_days(loan: Loan) -> list[CorrectableDate]:
    if loan.state not in LENT_STATES:
        return []

    end_label = _("遗失日期") if loan.state == Loan.State.LOST else _("归还时间")
    return list_column_dates(loan, out_at=_("借出时间"), closed_at=end_label)


def _recompute_due_date(loan: Loan, lent_at: datetime, now: datetime) -> None:
    lent_on = to_local_date(lent_at)
    last_day = get_lending_terms(loan.item, loan.station, lent_on).compute_last_day(lent_on)
    due_on = compute_due_date(loan.station, last_day, lent_at)
    if due_on != loan.due_on:
        reminders.withdraw_loan_reminder(loan, now)
        loan.due_on = due_on
        loan.reminder = Loan.Reminder.NONE


def _set_communities(loan: Loan, day: date) -> None:
    """Count a loan for the communities in which its copy and its borrower were on a day."""
    if loan.copy:
        former_paths = (merged.path for merged in list_rows_merged_after(day, Copy) if loan.copy_id in merged.keys)
        loan.from_path = next(former_paths, loan.copy.place_path)
    if loan.person and loan.group_id is None:
        loan.to_path = get_community_path(locate_act(loan.person, day).path)


def _apply_date_correction(loan: Loan, old_dates: Mapping[str, Any], writer: RegisterWriter) -> None:
    """Check and save a loan that already has its corrected dates; the dates that depend on `out_at` follow it."""
    lent_at = loan.out_at or writer.now
    returned_at = loan.closed_at or writer.now
    require(lent_at <= returned_at, _("归还时间不能早于借出时间。"))

    copy_id = loan.copy_id or 0  # no copy has the key 0, whereas None would match other loans without a copy
    other_loans = Loan.objects.filter(copy=copy_id, state__in=LENT_STATES).exclude(pk=loan.pk)
    overlapping_loans = other_loans.filter(Q(closed_at=None) | Q(closed_at__gt=lent_at), out_at__lt=returned_at)
    require(not overlapping_loans.exists(), _("该时段内此件已记为借给他人，请先更正那条记录。"))

    if "out_at" in old_dates:
        _set_communities(loan, to_local_date(lent_at))

        old_lent_at = old_dates["out_at"]
        if loan.asked_at == old_lent_at:
            loan.asked_at = lent_at
        else:
            loan.asked_at = min(loan.asked_at, lent_at)
        if loan.starts_at == old_lent_at:
            loan.starts_at = lent_at

        # The days of other things were agreed with the borrower, and a renewal has started a new period.
        if loan.item.is_book and not loan.renewals:
            _recompute_due_date(loan, lent_at, writer.now)

    loan.save()


def _correct_dates_of_pieces(loan: Loan, old_dates: Mapping[str, Any], writer: RegisterWriter) -> None:
    """Apply a correction to a loan, and to the pieces that went out or came back together with it."""
    _apply_date_correction(loan, old_dates, writer)
    for name in sorted({"out_at", "closed_at"} & old_dates.keys()):
        pieces = Loan.objects.filter(series=loan.series, state__in=LENT_STATES, **{name: old_dates[name]})
        for piece in pieces.exclude(pk=loan.pk):
            setattr(piece, name, getattr(loan, name))
            _apply_date_correction(piece, {name: old_dates[name]}, writer)


register(
    Loan,
    CorrectableDateSource(
        may_correct=lambda loan, by: is_station_keeper(by, loan.station, timezone.now()),
        list_days=_list_correctable_days,
        follow=_correct_dates_of_pieces,
        note=_("如图书未续借过，到期日将按更正后的借出时间重新计算。"),
        parent=attrgetter("item"),
    ),
)
register(
    Box,
    CorrectableDateSource(
        may_correct=lambda box, by: is_station_keeper(by, box.station, timezone.now()),
        list_days=lambda box: list_column_dates(box, sent_at=_("发出时间")),
        follow=lambda box, _was, _writer: box.save(update_fields=["sent_at"]),
    ),
)
