"""A whole sign-in sheet as one action, and several actions under one lock.

`call_council` calls a meeting at `NOW` for four days later, and `at_minute(10)` is ten minutes after its start.
Signing in opens three hours before the start.
"""

from __future__ import annotations

from uuid import uuid4

import pytest
from django.db import connection
from django.http import Http404
from django.test.utils import CaptureQueriesContext

from mulin.core.gate import ANONYMOUS
from mulin.core.meetings import actions, queries
from mulin.core.meetings.actions import AlreadyThere, SignInLine
from mulin.core.meetings.actions.seating import Namesake
from mulin.core.meetings.models import Attendance
from mulin.core.records import checks
from mulin.core.records.models import Entry
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import Refusal
from tests.core.meetings.council_setup import at_minute, call_council
from tests.core.meetings.headcount import compute_meeting_headcount
from tests.core.street_setup import NOW

pytestmark = pytest.mark.django_db


def test_a_long_sheet_takes_no_more_queries_than_a_short_one():
    hall = call_council(members=12)
    first_person, second_person, *other_people = hall.people
    hall.sign_in(first_person)

    def count_sheet_queries(people, now):
        lines = [SignInLine(person=person) for person in people]
        with CaptureQueriesContext(connection) as captured_queries:
            hall.run_action(actions.record_sign_in_sheet, now, lines=lines)
        return len(captured_queries)

    short_sheet_queries = count_sheet_queries([second_person], at_minute(0))
    long_sheet_queries = count_sheet_queries(other_people, at_minute(1))

    assert short_sheet_queries == long_sheet_queries
    assert compute_meeting_headcount(hall.row, at_minute(5)).present == 12
    assert list(checks.run_integrity_checks()) == []


def test_sheet_lines_see_earlier_lines_and_are_refused_individually():
    hall = call_council(members=2)
    first_person, second_person = hall.people
    lines = [
        SignInLine(person=first_person, at=at_minute(0), went=at_minute(10)),  # arrival
        SignInLine(person=first_person, at=at_minute(20)),  # return_seat
        SignInLine(person=first_person, at=at_minute(21)),  # repeated
        SignInLine(listed=uuid4()),  # unlisted
        SignInLine(name="周老师", capacity="guest"),  # guest
        SignInLine(name="周老师", unit=hall.town.committee),  # namesake
        SignInLine(person=second_person, at=at_minute(5), went=at_minute(4)),  # too_early: leaves before arriving
    ]
    arrival, return_seat, repeated, unlisted, guest, namesake, too_early = hall.run_action(
        actions.record_sign_in_sheet, at_minute(30), lines=lines
    )

    assert arrival == return_seat == repeated.seat
    assert type(repeated) is AlreadyThere
    assert type(unlisted) is Refusal
    assert type(namesake) is Namesake
    assert type(too_early) is Refusal
    assert namesake.seat == guest

    seat_state = queries.load_meeting_state(hall.row).seats[str(arrival.uuid)]
    assert seat_state.away == ((at_minute(10), at_minute(20)),)
    assert list(Attendance.objects.order_by("pk").values_list("person", flat=True)) == [
        first_person.pk,
        None,  # the guest
        second_person.pk,  # only her departure was refused, so her arrival stands
    ]
    assert list(checks.run_integrity_checks()) == []


def test_refused_line_can_be_resent_and_a_stored_one_is_idempotent():
    hall = call_council(members=1)
    lines = [SignInLine(person=hall.people[0], act=uuid4())]  # `act` is the token by which a resent line is recognised

    [refusal] = hall.run_action(actions.record_sign_in_sheet, NOW, lines=lines)
    assert "尚未到签到时间" in str(refusal)

    seats = hall.run_action(actions.record_sign_in_sheet, at_minute(0), lines=lines)
    entry_count = Entry.objects.count()
    resent_seats = hall.run_action(actions.record_sign_in_sheet, at_minute(9), lines=lines)

    assert resent_seats == seats == [Attendance.objects.get()]
    assert Entry.objects.count() == entry_count
    assert hall.row.thread.changed_at == at_minute(0)


def test_batch_reads_the_meeting_once():
    hall = call_council(members=1)
    with (
        CaptureQueriesContext(connection) as captured_queries,
        actions.batch_meeting_actions(hall.number, by=hall.town.secretary, now=NOW),
    ):
        orders = [
            hall.run_action(actions.add_agenda_item, NOW, title=title).order for title in ("路灯", "长凳", "车棚")
        ]

    assert orders == [2, 3, 4]  # the council was called with one item
    assert sum('FROM "records_entry"' in query["sql"] for query in captured_queries) == 1
    assert list(checks.run_integrity_checks()) == []


def test_batch_discards_the_state_of_a_rolled_back_action():
    hall = call_council(members=1)
    by = hall.town.secretary
    with actions.batch_meeting_actions(hall.number, by=by, now=NOW):
        with pytest.raises(KeyError), write_to_register(by=by, now=NOW):  # noqa: PT012
            hall.run_action(actions.add_agenda_item, NOW, title="路灯")
            raise KeyError

        item = hall.run_action(actions.add_agenda_item, NOW, title="长凳")
        assert item.order == 2

    assert list(checks.run_integrity_checks()) == []


def test_batched_actions_check_permissions_and_fail_together():
    hall = call_council(members=1)
    with pytest.raises(Http404), actions.batch_meeting_actions(hall.number, by=hall.town.secretary, now=NOW):  # noqa: PT012
        hall.run_action(actions.add_agenda_item, NOW, title="路灯")
        actions.add_agenda_item(number=hall.number, title="车棚", by=ANONYMOUS, now=NOW)

    assert hall.row.agenda.count() == 1
    assert len(queries.load_meeting_state(hall.row).items) == 1
