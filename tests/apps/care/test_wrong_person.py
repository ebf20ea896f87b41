"""A visit and its hours stay in step when the visit is moved or denied.

In `pair`, `world.li` visits `world.wang` every 7 days. `visit` took an hour on 3 March 2026, and earns him 60 minutes
in the time bank once they are approved.
"""

from __future__ import annotations

from datetime import date, timedelta

import pytest

from mulin.apps.care.actions import visits
from mulin.apps.care.actions.wrong_person import reassign_visit
from mulin.apps.care.models import Pair, Visit
from mulin.apps.timebank.actions import accounts, claims, corrections, objections
from mulin.apps.timebank.models import Help, Holder
from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.records import checks
from mulin.core.records.day_corrections import correct_record_dates
from mulin.core.refusals import Refusal
from tests.apps.care.town import add_neighbour, build_card_viewer, complete_visit, list_tasks_of_kind, record_need
from tests.portal.test_wrong_person_corrections import list_corrections
from tests.world import World, later

pytestmark = pytest.mark.django_db
NOW = later(days=2)


@pytest.fixture
def visit(world: World, pair: Pair) -> Visit:
    completed_visit = complete_visit(pair, world.worker)
    return visits.confirm_or_deny_visit(visit=completed_visit, happened=True, by=world.callback, now=NOW)


def get_saved_minutes(resident: Person) -> int:
    return accounts.get_account_balance(Holder.objects.get(person=resident).account)


@pytest.mark.both_databases
def test_hours_cannot_be_approved_by_whoever_arranged_the_visit(world: World, visit: Visit) -> None:
    with pytest.raises(Refusal, match="安排"):
        claims.approve_help(row=Help.objects.get(uuid=visit.uuid), by=world.worker, now=NOW)


@pytest.mark.parametrize("what", ["visit", "help"])
def test_a_visit_moves_with_its_hours_and_both_references_are_kept(world: World, visit: Visit, what: str) -> None:
    hours = claims.approve_help(row=Help.objects.get(), by=world.colleague, now=NOW)
    right_person = add_neighbour(world, "王桂英")

    def move() -> None:
        if what == "visit":
            reassign_visit(visit=visit, helper=world.li, person=right_person, by=world.worker, now=NOW)
        else:
            corrections.correct_help_people(
                row=hours, helper=world.li, recipient=right_person, by=world.worker, now=NOW
            )

    with pytest.raises(Refusal, match="征得本人同意"):
        move()

    record_need(right_person, world.worker)
    move()
    assert list_corrections() == [{"what": what, "was": str(world.wang.uuid), "now": str(right_person.uuid)}]
    # The visit had put her next one off to 3 March + 7 days.
    assert Pair.objects.get(person=world.wang).next_due < date(2026, 3, 10), "she has not been visited after all"
    assert get_saved_minutes(world.li) == 0

    visits.confirm_or_deny_visit(visit=visit, happened=True, by=build_card_viewer(right_person), now=NOW)
    # Hours must normally be approved within 31 days of the visit. Corrected ones are exempt.
    approved_hours = claims.approve_help(row=hours, by=world.colleague, now=later(days=60))
    assert approved_hours.served == right_person
    assert get_saved_minutes(world.li) == 60
    assert not list(checks.run_integrity_checks())


@pytest.mark.parametrize(("counts", "state", "minutes"), [(False, "denied", 0), (True, "confirmed", 60)])
def test_a_credited_visit_can_be_denied(world: World, visit: Visit, *, counts: bool, state: str, minutes: int) -> None:
    hours = claims.approve_help(row=Help.objects.get(), by=world.colleague, now=NOW)
    visits.confirm_or_deny_visit(visit=visit, happened=False, by=build_card_viewer(world.wang), now=NOW)

    assert list_tasks_of_kind(world.clerk, "hours.objection")

    objections.answer_help_objection(row=hours, counts=counts, why="两边都问过了", by=world.clerk, now=NOW)
    assert Visit.objects.get().state == state
    assert get_saved_minutes(world.li) == minutes
    assert not list(checks.run_integrity_checks())


@pytest.mark.parametrize("what", ["times", "people"])
def test_only_an_impartial_worker_ends_an_objection_by_correcting_the_visit(
    world: World, pair: Pair, what: str
) -> None:
    visit = complete_visit(pair, world.worker)
    visits.confirm_or_deny_visit(visit=visit, happened=True, by=world.colleague, now=NOW)
    objections.object_to_help(row=Help.objects.get(), objection="other", by=build_card_viewer(world.wang), now=NOW)
    right_person = add_neighbour(world, "王桂英")
    record_need(right_person, world.worker)

    def correct(by: Viewer) -> None:
        if what == "times":
            correct_record_dates(row=visit, days={"ended_at": visit.starts_at + timedelta(minutes=50)}, by=by, now=NOW)
        else:
            reassign_visit(visit=visit, helper=world.li, person=right_person, by=by, now=NOW)

    with pytest.raises(Refusal, match="您参与过该服务"):
        correct(world.colleague)
    assert Help.objects.get().objected_at == NOW

    correct(world.worker)
    assert Help.objects.get().objected_at is None


@pytest.mark.parametrize("who", ["resident", "clerk"])
def test_the_first_confirmer_does_not_end_an_objection_by_confirming_again(
    world: World, visit: Visit, who: str
) -> None:
    resident = build_card_viewer(world.wang)
    visits.confirm_or_deny_visit(visit=visit, happened=False, by=resident, now=NOW)
    visits.undo_visit_denial(visit=visit, by=world.colleague, now=NOW)

    with pytest.raises(Refusal, match="您参与过该服务"):
        visits.confirm_or_deny_visit(visit=visit, happened=True, by=world.callback, now=NOW)
    assert Help.objects.get().objected_at == NOW

    visits.confirm_or_deny_visit(visit=visit, happened=True, by=resident if who == "resident" else world.clerk, now=NOW)
    assert Help.objects.get().objected_at is None
