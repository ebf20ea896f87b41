"""Hours, a seat at a meeting and a consent go to the right person; the register keeps both references, no names."""

from __future__ import annotations

import json

import pytest
from django.test import Client

from mulin.apps.timebank.actions import claims
from mulin.apps.timebank.models import Holder
from mulin.apps.timebank.queries.statement import build_card_statement
from mulin.core.gate import SYSTEM
from mulin.core.meetings import actions as meetings
from mulin.core.meetings.models import Attendance
from mulin.core.people.actions import add_person, record_consent
from mulin.core.people.models import Consent, Person, Purpose
from mulin.core.people.queries import has_consented
from mulin.core.records import checks
from mulin.core.records.models import Entry
from mulin.core.refusals import Refusal
from tests.apps.timebank.test_earning import create_confirmed_help
from tests.browsers import signed_in
from tests.world import NOON, World, build_world, later

pytestmark = pytest.mark.django_db


@pytest.fixture
def world() -> World:
    return build_world()


@pytest.fixture
def namesake(world: World) -> Person:
    return add_person(name="王桂芳", place=world.li.place, by=SYSTEM, now=NOON)


def list_corrections() -> list[dict[str, str]]:
    return [json.loads(entry.payload) for entry in Entry.objects.filter(verb="person.corrected").order_by("seq")]


def passes_integrity_checks() -> bool:
    return not list(checks.run_integrity_checks())


def test_hours_leave_the_wrong_card_and_wait_for_approval_anew(world: World, namesake: Person) -> None:
    session = claims.approve_help(row=create_confirmed_help(world), by=world.colleague, now=later(hours=30))
    card = Holder.objects.get(person=world.li).account

    # The correction reverses the hours, which whoever approved them may not do.
    with pytest.raises(Refusal, match="其他同事"):
        claims.correct_help_people(
            row=session, helper=namesake, recipient=world.wang, by=world.colleague, now=later(hours=31)
        )

    session = claims.correct_help_people(
        row=session, helper=namesake, recipient=world.wang, by=world.worker, now=later(hours=31)
    )

    assert (session.state, session.minutes) == ("given", 0)
    assert build_card_statement(card).balance == 0
    assert list_corrections() == [{"what": "help", "was": str(world.li.uuid), "now": str(namesake.uuid)}]
    assert passes_integrity_checks()


def test_correcting_a_help_asks_which_of_two_namesakes(world: World, namesake: Person) -> None:
    session = create_confirmed_help(world)
    worker = signed_in("gh-worker", "worker", world.gh)
    fields = {"helper": "王桂芳", "served": "李志强", "do": "people"}
    page = worker.post(f"/desk/hours/{session.uuid}/", fields).content.decode()

    assert page.count('type="radio" name="helper_is"') == 3  # either of them, or a guest of that name

    response = worker.post(f"/desk/hours/{session.uuid}/", {**fields, "helper_is": str(namesake.uuid)})
    assert response.status_code == 302

    session.refresh_from_db()
    assert (session.helper, session.served) == (namesake, world.li)


def test_seat_at_a_meeting_is_moved_to_the_right_person(world: World, namesake: Person) -> None:
    acting = {"by": SYSTEM, "now": NOON}
    meeting = meetings.create_meeting(kind="talk", title="电梯", place=world.gh, **acting)
    number = meeting.thread.number
    meetings.call_meeting(number=number, starts_at=later(hours=1), room="二楼", **acting)
    seat = meetings.sign_in_attendee(number=number, person=world.wang, by=SYSTEM, now=later(hours=1))
    other_seat = meetings.sign_in_attendee(number=number, person=world.li, by=SYSTEM, now=later(hours=1))

    clerk = signed_in("gh-worker", "secretary", world.gh)
    address = f"/desk/meetings/{number}/seat/{seat.uuid}/who/"

    response = clerk.post(address, {"who": "李志强"})
    assert "已签到" in response.content.decode()

    response = clerk.post(address, {"who": "王桂芳", "who_is": str(namesake.uuid)})
    assert response.status_code == 302
    assert {attendance.person for attendance in Attendance.objects.all()} == {namesake, other_seat.person}
    assert list_corrections() == [{"what": "seat", "was": str(world.wang.uuid), "now": str(namesake.uuid)}]
    assert passes_integrity_checks()


def test_the_chairs_sign_in_is_not_offered_for_removal(world: World) -> None:
    acting = {"by": SYSTEM, "now": NOON}
    number = meetings.create_meeting(kind="talk", title="电梯", place=world.gh, **acting).thread.number
    meetings.call_meeting(number=number, starts_at=later(hours=1), room="二楼", **acting)
    seat = meetings.sign_in_attendee(number=number, person=world.wang, by=SYSTEM, now=later(hours=1))
    clerk = signed_in("gh-worker", "secretary", world.gh)
    address = f"/desk/meetings/{number}/seat/{seat.uuid}/who/"
    assert "删除签到" in clerk.get(address).text

    meetings.record_meeting_chair(number=number, seat=seat.uuid, by=SYSTEM, now=later(hours=1))

    assert "删除签到" not in clerk.get(address).text


def test_consent_is_moved_to_the_person_who_gave_it(world: World, namesake: Person) -> None:
    consent_fields = {"purpose": Purpose.PHOTO, "wording": "可以用我的照片", "by": SYSTEM, "now": NOON}
    consent = record_consent(person=world.wang, **consent_fields)
    worker: Client = signed_in("gh-worker", "worker", world.gh)
    address = f"/desk/consents/{consent.uuid}/who/"

    assert address in worker.get(f"/desk/people/{world.wang.uuid}/").content.decode()

    response = worker.post(address, {"who": "王桂芳", "who_is": str(namesake.uuid)})
    assert response.status_code == 302

    next_year = later(hours=24 * 400)
    assert not has_consented(world.wang, Purpose.PHOTO, now=next_year)
    assert has_consented(namesake, Purpose.PHOTO, now=next_year)
    assert Consent.objects.get(person=namesake).wording == "可以用我的照片"
    assert list_corrections() == [{"what": "consent", "was": str(world.wang.uuid), "now": str(namesake.uuid)}]
    assert signed_in("yx-worker", "worker", world.yx).get(address).status_code == 404
