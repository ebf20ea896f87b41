"""Giving loans their right days, after the clock ran ahead and was put right."""

from __future__ import annotations

from django.db import transaction

from mulin.apps.sharing.actions import reminders
from mulin.apps.sharing.models import Item, Loan
from mulin.apps.sharing.queries.due_dates import compute_due_date
from mulin.core.gate import SYSTEM
from mulin.core.records.day_corrections import record_date_correction
from mulin.core.records.locking import lock_row
from mulin.core.records.misdating import LABEL, ClockCorrection, Redating


def _redate_loan(loan: Loan, lent: Redating, correction: ClockCorrection) -> None:
    """Move a loan to the day on which it really began; it keeps its length."""
    loan.out_at = lent.right
    loan.asked_at = min(correction.correct_moment(loan.asked_at), lent.right)
    loan.closed_at = loan.closed_at and max(correction.correct_moment(loan.closed_at), lent.right)
    if loan.starts_at == lent.wrong:
        loan.starts_at = lent.right
        loan.ends_at = loan.ends_at and loan.ends_at - lent.days

    reminders.withdraw_loan_reminder(loan, correction.now)
    loan.due_on = compute_due_date(loan.station, loan.due_on - lent.days, lent.right)
    loan.reminder = Loan.Reminder.NONE
    loan.save()
    record_date_correction(loan, LABEL, lent.wrong, lent.right, ref=SYSTEM.ref, now=correction.now)


def redate_loans(correction: ClockCorrection) -> None:
    """Correct what was lent under the wrong date, and tell the borrowers when it is due."""
    misdated = Loan.objects.filter(out_at__gt=correction.horizon)
    with transaction.atomic():
        for item_id in sorted(set(misdated.values_list("item", flat=True))):
            lock_row(Item, pk=item_id)

        loans = list(misdated.order_by("pk"))
        for loan in loans:
            if loan.out_at:
                _redate_loan(loan, Redating(loan.out_at, correction.correct_moment(loan.out_at)), correction)
        reminders.tell_new_due_days([loan for loan in loans if loan.state == Loan.State.OUT], correction.now)
