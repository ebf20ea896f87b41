"""Sharing's models about a person: who borrowed what, and how often."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import datetime

from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.sharing import life_events
from mulin.apps.sharing.actions import notices, reminders
from mulin.apps.sharing.actions.waiting_list import assign_free_copies, close_loan, lock_item
from mulin.apps.sharing.models import LENT_STATES, OPEN_STATES, WAITING_STATES, Loan, Turn
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.notifications import arrangement_checks, private_notices
from mulin.core.people.data_sections import DataSection
from mulin.core.people.merging import MergeRules
from mulin.core.people.models import Person
from mulin.core.people.personal_data import PersonalDataRow
from mulin.core.people.personal_models import DepartureHooks, EndingLink, Link, PersonalModel, Retention
from mulin.core.records.retention import compute_retention_cutoff

RETENTION_DAYS = 30
_TURN_RETENTION_DAYS = 1  # after the end of their year
ANONYMIZED_FIELDS = {"person": None, "words": "", "answer": "", "look_out": "", "look_back": "", "to_door": False}
SHARING = DataSection("sharing", gettext_lazy("借书借物"), rank=43)


def _list_expired_loans(now: datetime, days: int) -> QuerySet[Loan]:
    return Loan.objects.filter(closed_at__lt=compute_retention_cutoff(now, days), person__isnull=False).order_by("pk")


def _save_this_years_turns(rows: Sequence[Loan], this_year: int) -> None:
    """Keep a `Turn` for each of this year's uses of a tool, vehicle or room by a person rather than a group.

    Priority among requests depends on how often each person has had the item this year. A `Turn` keeps that count
    once the loan no longer names anybody.
    """
    turns = {}  # the pieces of one use make one turn
    for loan in rows:
        is_personal_use = loan.state in LENT_STATES and not loan.group_id
        # A book is not reserved for a period, so its loan has no `starts_at` and leaves no turn.
        is_reservation_of_this_year = loan.starts_at and to_local_date(loan.starts_at).year == this_year
        if loan.person_id and is_personal_use and is_reservation_of_this_year:
            turns[loan.occasion] = Turn(item_id=loan.item_id, person_id=loan.person_id, year=this_year)
    Turn.objects.bulk_create(turns.values())


def _anonymize_loans(rows: Sequence[Loan], now: datetime) -> int:
    """Remove the borrower from finished loans and delete the messages about them; the loans stay, for the counts."""
    _save_this_years_turns(rows, to_local_date(now).year)
    anonymized_count = Loan.objects.filter(pk__in=[loan.pk for loan in rows]).update(**ANONYMIZED_FIELDS)

    # A request for several dates has one loan for each date, and these share a `series`. Messages are about the whole
    # request, so they are deleted only when none of its loans names the borrower any more. They are filed under two
    # references: the loan's own, and one for warnings that the reservation cannot be kept (a setback).
    still_named = Loan.objects.filter(series__in={loan.series for loan in rows}, person__isnull=False)
    named_series = set(still_named.values_list("series", flat=True))
    ended_loans = [loan for loan in rows if loan.series not in named_series]
    private_notices.delete_notifications_about(
        [
            *map(notices.format_loan_reference, ended_loans),
            *(arrangement_checks.format_setback_reference(str(loan.series)) for loan in ended_loans),
        ]
    )

    reminders.delete_loan_reminders(rows)
    return anonymized_count


@SHARING.declare
class LoanData(PersonalModel[Loan]):
    model = Loan
    links = (
        EndingLink(
            "person",
            "requests go to the next; what she has stays out and stands on the overdue list",
            running=life_events.list_waiting_loans,
            once=("item", "starts_at", "ends_at"),
        ),
    )
    blanked = ANONYMIZED_FIELDS
    holds_record_when = Q(state__in=OPEN_STATES)
    retention = (
        Retention(
            "sharing.borrowers",
            gettext_lazy("借用人信息"),
            RETENTION_DAYS,
            gettext_lazy("借阅信息受《公共图书馆法》第四十三条保护。从归还当天算起，天数由本地规定"),
            due=_list_expired_loans,
            remove=_anonymize_loans,
        ),
    )
    on_merge = MergeRules(
        settle=life_events.drop_merged_duplicate_requests,
        joined=life_events.assign_copies_after_merge,
        parted=life_events.requeue_after_unmerge,
    )
    on_departure = DepartureHooks(
        "sharing",
        end=life_events.save_reservations_for_undo,
        undo=life_events.restore_reservations,
        preview=life_events.describe_departing_person_requests,
    )

    def describe(self, rows: QuerySet[Loan], person: Person) -> Iterator[PersonalDataRow]:
        for loan in rows.select_related("item"):
            parts = (str(loan.item), loan.get_state_display(), loan.words, loan.answer, loan.look_out, loan.look_back)
            yield PersonalDataRow(loan.asked_at, _("借用"), " ".join(part for part in parts if part), _("借书借物"))

    def erase(self, rows: QuerySet[Loan], person: Person, by: Viewer, now: datetime) -> None:
        """Cancel a person's requests and anonymise all the loans; anything still borrowed stays out, unnamed."""
        for loan in rows.filter(state__in=WAITING_STATES).order_by("item"):
            item = lock_item(loan.item_id)
            close_loan(loan, Loan.State.DROPPED, now)
            assign_free_copies(item, now)

        private_notices.delete_notifications_about([notices.format_loan_reference(loan) for loan in rows])
        self.remove(rows, by, now)


def _list_expired_item_usage_records(now: datetime, days: int) -> QuerySet[Turn]:
    return Turn.objects.filter(year__lt=to_local_date(compute_retention_cutoff(now, days)).year).order_by("pk")


@SHARING.declare
class TurnData(PersonalModel[Turn]):
    model = Turn
    links = (Link("person", "it counts for the rest of the year"),)
    retention = (
        Retention(
            "sharing.turns",
            gettext_lazy("每年借用工具、车辆和场地的次数"),
            _TURN_RETENTION_DAYS,
            gettext_lazy("仅用于确定当年的优先顺序。从年底算起，天数由本地规定"),
            due=_list_expired_item_usage_records,
        ),
    )

    def describe(self, rows: QuerySet[Turn], person: Person) -> Iterator[PersonalDataRow]:
        for turn in rows.select_related("item"):
            yield PersonalDataRow(
                None, _("借用记录一次（用于确定优先顺序）"), f"{turn.year} {turn.item}", _("借书借物")
            )
