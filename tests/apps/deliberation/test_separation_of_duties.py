"""Nobody judges work that they reported done, and minutes need signatures other than their writer's.

In `story`, 王桂芳 raised a matter, and a council resolved on two duties for the property company (`story.unit`). One
of them is the company's open commitment in that matter. The council was attended by ten members (`story.seats`) and
by its chair, 沈主任.

The fixture also creates the staff logins "gh-worker", "gh-colleague", "yx-worker" and "callback", and the company's
login "unit-gh-property". Staff may enter a company's acceptance, commitment or delivery on its behalf.
"""

from __future__ import annotations

from datetime import timedelta
from functools import partial
from typing import Any

import pytest
from django.test import Client
from django.utils import timezone

from mulin.apps.deliberation import actions
from mulin.apps.deliberation.actions.appraisals import correct_duty_appraisal
from mulin.apps.deliberation.entry_text import describe_deliberation_entry
from mulin.apps.deliberation.models import Appraisal, Duty
from mulin.apps.voice.actions import evaluations, unit_actions
from mulin.apps.voice.actions.photos import Photo
from mulin.apps.voice.models import Commitment, Evaluation, Matter
from mulin.core.access.capabilities import ROLES
from mulin.core.access.models import Login
from mulin.core.dates import to_local_date
from mulin.core.gate import Grant, Viewer
from mulin.core.meetings import actions as meetings
from mulin.core.meetings.models import Attendance
from mulin.core.people.models import Person
from mulin.core.records.day_corrections import correct_record_dates
from mulin.core.records.writing import load_thread_entries
from mulin.core.refusals import Refusal
from tests import world
from tests.apps.deliberation.parking_story import Story
from tests.browsers import signed_in

pytestmark = pytest.mark.django_db


SOLVED: dict[str, Any] = {"heard": True, "solved": True, "satisfied": 5}


def build_staff_viewer(name: str) -> Viewer:
    grants = tuple(Grant(verb, "BG/") for verb in ROLES["secretary"].verbs)
    return Viewer(ref=f"login:{Login.objects.get(username=name).uuid}", grants=grants)


def deliver_commitment(story: Story, by: Viewer) -> None:
    commitment_uuid = Commitment.objects.get(delivered_at=None, dropped_at=None).uuid
    unit_actions.deliver_commitment(
        number=story.matter,
        commitment=commitment_uuid,
        text="划了",
        photos=[Photo(world.build_jpeg())],
        by=by,
        now=timezone.now(),
    )


def prepare_appraisal(story: Story) -> dict[str, Any]:
    arguments: dict[str, Any] = {"by": story.keeper, "now": timezone.now()}
    meeting = meetings.create_meeting(kind="appraisal", title="评议", place=story.place, **arguments)
    arguments["number"] = meeting.thread.number
    meetings.add_agenda_item(title="车位线", about=story.matter, purpose="evaluate", **arguments)
    meetings.call_meeting(starts_at=arguments["now"], room="二楼", **arguments)
    seat = meetings.sign_in_attendee(person=Person.objects.get(name="王桂芳"), **arguments).uuid
    return {"number": arguments["number"], "now": arguments["now"], "item": 1, "seat": seat, **SOLVED}


@pytest.mark.both_databases
def test_staff_who_entered_the_delivery_cannot_enter_the_evaluation(story: Story) -> None:
    deliver_commitment(story, build_staff_viewer("gh-worker"))
    with pytest.raises(Refusal, match="您曾代单位录入"):
        evaluations.record_evaluation(
            voice=story.matter, how="phone", by=build_staff_viewer("gh-worker"), now=timezone.now(), **SOLVED
        )

    evaluations.record_evaluation(
        voice=story.matter, how="phone", by=build_staff_viewer("gh-colleague"), now=timezone.now(), **SOLVED
    )

    assert Matter.objects.get().outcome == "solved"


@pytest.mark.both_databases
def test_staff_who_entered_the_acceptance_cannot_enter_the_evaluation(story: Story) -> None:
    # A first round, in which no staff answer for the unit, ends as unsolved. That escalates the matter, so that it can
    # be accepted anew.
    now = timezone.now()
    unit = Viewer(ref="login:unit", groups=frozenset({str(story.unit.uuid)}))
    deliver_commitment(story, unit)
    evaluations.record_evaluation(
        voice=story.matter, how="phone", by=build_staff_viewer("callback"), now=now, **(SOLVED | {"solved": False})
    )

    # The unit's own page confirms the escalation.
    unit_client = signed_in("unit-gh-property", None, story.place)
    assert "已提级办理的事项" in unit_client.get("/unit/").content.decode()

    # In the second round, gh-worker enters the acceptance and nothing else.
    unit_actions.accept_matter(number=story.matter, by=build_staff_viewer("gh-worker"), now=now)
    unit_actions.make_commitment(
        number=story.matter, what="重划", due=to_local_date(now), by=build_staff_viewer("gh-colleague"), now=now
    )
    deliver_commitment(story, build_staff_viewer("gh-colleague"))
    with pytest.raises(Refusal, match="您曾代单位录入"):
        evaluations.record_evaluation(
            voice=story.matter, how="phone", by=build_staff_viewer("gh-worker"), now=now, **SOLVED
        )


@pytest.mark.both_databases
def test_staff_who_entered_the_delivery_cannot_enter_the_appraisal_at_a_meeting(story: Story) -> None:
    deliver_commitment(story, build_staff_viewer("gh-worker"))
    appraisal_args = prepare_appraisal(story) | {"duty": Duty.objects.get(number=story.matter).uuid}
    with pytest.raises(Refusal, match="您曾代单位录入"):
        actions.record_duty_appraisal(by=build_staff_viewer("gh-worker"), **appraisal_args)
    assert not Appraisal.objects.exists()

    actions.record_duty_appraisal(by=build_staff_viewer("gh-colleague"), **appraisal_args)
    assert Evaluation.objects.get().how == "meeting"


@pytest.mark.both_databases
def test_staff_who_entered_the_delivery_cannot_evaluate_it_as_a_resident(story: Story) -> None:
    wang = Person.objects.get(name="王桂芳")
    Login.objects.filter(username="yx-worker").update(person=wang)
    deliver_commitment(story, build_staff_viewer("yx-worker"))
    card = Viewer(ref="login:card", person=str(wang.uuid))
    slip = Viewer(slips=frozenset({story.matter}))
    for channel, by in (("card", card), ("slip", slip), ("phone", build_staff_viewer("callback"))):
        with pytest.raises(Refusal, match="不参加评价"):
            evaluations.record_evaluation(voice=story.matter, how=channel, by=by, now=timezone.now(), **SOLVED)

    with pytest.raises(Refusal, match="不能参加评议"):
        actions.record_duty_appraisal(
            by=build_staff_viewer("gh-colleague"),
            duty=Duty.objects.get(number=story.matter).uuid,
            **prepare_appraisal(story),
        )


@pytest.mark.both_databases
def test_who_reported_a_duty_done_does_not_enter_its_appraisal(story: Story) -> None:
    duty = Duty.objects.get(number="").uuid  # the one that belongs to no matter
    actions.record_duty_done(number=story.resolution, duty=duty, text="数了", by=story.keeper, now=timezone.now())
    with pytest.raises(Refusal, match="不能代他人登记评价"):
        actions.record_duty_appraisal(by=story.keeper, duty=duty, **prepare_appraisal(story))


def test_a_duty_reported_late_has_its_day_in_public_and_can_be_corrected(story: Story) -> None:
    duty = Duty.objects.get(number="")
    now = timezone.now()
    done_on = timezone.localdate() - timedelta(days=3)

    actions.record_duty_done(number=story.resolution, duty=duty.uuid, text="数了", on=done_on, by=story.keeper, now=now)

    assert timezone.localdate(Duty.objects.get(number="").done_at) == done_on
    (entry,) = [entry for entry in load_thread_entries(duty.resolution.thread) if entry.verb == "duty_done"]
    assert describe_deliberation_entry(entry)[1].endswith("日补记")

    correct_record_dates(row=duty.resolution, days={"duty_done_0": timezone.localdate()}, by=story.keeper, now=now)
    assert Duty.objects.get(number="").done_at == now


@pytest.mark.both_databases
def test_deliverer_signed_in_by_name_and_the_units_delegate_cannot_appraise(story: Story) -> None:
    Login.objects.filter(username="gh-worker").update(display_name="白小雨")
    deliver_commitment(story, build_staff_viewer("gh-worker"))
    judgement = prepare_appraisal(story)
    duty = Duty.objects.filter(number=story.matter).earliest("pk")
    arguments = {"number": judgement["number"], "by": story.keeper, "now": judgement["now"]}
    for seat in (
        meetings.sign_in_attendee(name="白小雨", **arguments),
        meetings.sign_in_attendee(name="老范", unit=duty.owner, **arguments),
    ):
        with pytest.raises(Refusal, match=r"不能?参加评议"):
            actions.record_duty_appraisal(by=story.keeper, duty=duty.uuid, **judgement | {"seat": seat.uuid})


@pytest.mark.both_databases
def test_minutes_are_confirmed_only_by_those_who_signed(story: Story) -> None:
    # A login is matched to an attendee by name, so this makes the chair the writer of the minutes.
    Login.objects.filter(username="gh-worker").update(display_name="沈主任")
    arguments: dict[str, Any] = {"number": story.council, "by": build_staff_viewer("gh-worker"), "now": timezone.now()}
    meetings.post_minutes(text="纪要", **arguments)
    with pytest.raises(Refusal, match="无人签字不能确认"):
        meetings.confirm_minutes(version=1, refused=story.seats[:1], **arguments)

    with pytest.raises(Refusal, match="仅由纪要撰写人签字"):
        meetings.confirm_minutes(version=1, signed=[Attendance.objects.get(name="沈主任").uuid], **arguments)

    meetings.confirm_minutes(version=1, signed=story.seats[1:4], refused=story.seats[:1], **arguments)

    for path in ("minutes", "paper/minutes"):
        page = Client().get(f"/meetings/{story.council}/{path}/").content.decode()
        assert "到会 11 人，3 人签字，1 人拒绝签字" in page


def test_correcting_an_appraisal_leaves_the_residents_verdict_and_is_not_for_who_entered_the_delivery(
    story: Story,
) -> None:
    deliver_commitment(story, build_staff_viewer("gh-worker"))
    arguments = prepare_appraisal(story) | {"duty": Duty.objects.get(number=story.matter).uuid}
    appraisal = actions.record_duty_appraisal(by=build_staff_viewer("gh-colleague"), **arguments)
    correct = partial(
        correct_duty_appraisal,
        number=arguments["number"],
        appraisal=appraisal.uuid,
        heard=True,
        solved=False,
        satisfied=2,
        now=timezone.now(),
    )

    with pytest.raises(Refusal, match="您曾代单位录入"):
        correct(by=build_staff_viewer("gh-worker"))
    correct(by=build_staff_viewer("gh-colleague"))

    assert not Appraisal.objects.get().solved
    assert Evaluation.objects.get().solved
