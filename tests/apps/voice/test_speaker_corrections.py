"""What was written down for the wrong person is put right, and what hangs on it follows.

A voice is a resident's report, and its speaker gets a slip with a secret that opens it. `slip_mac` is the HMAC of that
secret, so emptying it stops the slip from working. Times are hours after `NOON`, when the voices are recorded.

`evaluate_voice` records a verdict, which the speaker gives with the slip unless `how` says otherwise. A matter is
settled once all its speakers have judged it, so the tests that need it to stay unsettled give it a second speaker.
"""

from __future__ import annotations

import json

import pytest
from django.http import Http404
from django.utils import timezone

from mulin.apps.voice.actions import evaluations, intake, speaker_corrections
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.actions.location import parse_problem_location
from mulin.apps.voice.actions.unit_actions import report_matter_progress
from mulin.apps.voice.models import Evaluation, Matter, Voice
from mulin.apps.voice.queries.voices import list_voices_awaiting_evaluation
from mulin.core import gate
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.notifications.models import Notification
from mulin.core.people.actions import add_person
from mulin.core.people.models import Person
from mulin.core.records.models import Entry
from mulin.core.refusals import Refusal
from tests.apps.voice.test_matter_workflow import is_register_intact
from tests.apps.voice.test_verdict_per_speaker import (
    build_card_viewer,
    build_slip_viewer,
    create_matter_of_speakers,
    evaluate_voice,
)
from tests.browsers import signed_in
from tests.world import NOON, World, later

pytestmark = pytest.mark.django_db


def create_namesake(world: World) -> Person:
    return add_person(name="王桂芳", place=world.li.place, by=SYSTEM, now=NOON)


def reassign_speaker(
    world: World, number: str, person: Person, hours: float = 31, by: Viewer | None = None, **more: bool
) -> Voice:
    """Name another person as the voice's speaker, by default an hour after `evaluate_voice`, which acts at hour 30."""
    arguments = {"by": by or world.worker, "now": later(hours=hours)}
    return speaker_corrections.reassign_voice_speaker(number=number, person=person, **arguments, **more)


def test_card_slip_and_messages_follow_and_the_register_has_both_references(world: World) -> None:
    wang = world.wang
    namesake = create_namesake(world)
    (number,) = create_matter_of_speakers(world, [Speaker(person=wang)], done=False)
    report_matter_progress(number=number, text="灯买了", by=world.worker, now=later(hours=2))

    assert Notification.objects.filter(number=number, person=wang, done_at=None).exists()

    voice = reassign_speaker(world, number, namesake, hours=3)
    assert gate.has_permission(build_card_viewer(wang), "own", voice) is False
    assert gate.has_permission(build_card_viewer(namesake), "own", voice) is True
    assert voice.slip_mac
    assert not Notification.objects.filter(person=wang, done_at=None).exists()
    assert Notification.objects.filter(number=number, person=namesake, done_at=None).exists()

    entry = Entry.objects.get(verb="speaker_corrected")
    assert json.loads(entry.payload) == {"was": str(wang.uuid), "now": str(namesake.uuid), "slip_stopped": False}

    # Back to the first speaker; the slip went to the wrong person, so it is stopped.
    voice = reassign_speaker(world, number, wang, hours=4, slip_astray=True)
    assert voice.slip_mac == ""

    with pytest.raises(Refusal, match="已是此人"):
        reassign_speaker(world, number, wang, hours=5)

    with pytest.raises(Http404):
        speaker_corrections.reassign_voice_speaker(
            number=number, person=namesake, by=world.stranger, now=later(hours=5)
        )
    assert is_register_intact()


def test_reassigning_the_speaker_removes_an_evaluation_given_by_phone(world: World) -> None:
    wang = world.wang
    li = world.li
    namesake = create_namesake(world)
    first_number, _second = create_matter_of_speakers(world, [Speaker(person=wang), Speaker(person=li)])
    evaluate_voice(first_number, solved=False, how="phone", by=world.callback)
    # So that a bad evaluation cannot be removed in passing, only its recorder (`world.callback`) or the sub-district
    # office (`world.clerk`) may make a correction that deletes it. The community's worker is refused.
    with pytest.raises(Refusal, match="不是您登记的"):
        reassign_speaker(world, first_number, namesake)

    reassign_speaker(world, first_number, namesake, by=world.clerk)
    matter = Matter.objects.get()

    assert (matter.judged_count, matter.phase) == (0, "done")
    assert Evaluation.objects.count() == 0
    assert {voice.speaker for voice in list_voices_awaiting_evaluation(world.callback)} == {li, namesake}

    evaluate_voice(first_number, solved=True, how="phone", by=world.callback, hours=32)
    assert Matter.objects.get().judged_yes == 1
    assert is_register_intact()


def test_who_has_judged_is_no_longer_called_to_judge(world: World) -> None:
    first_number, second_number = create_matter_of_speakers(
        world, [Speaker(person=world.wang), Speaker(person=world.li)]
    )

    def list_invited_numbers() -> set[str]:
        invitations = Notification.objects.filter(done_at=None, text__contains="请问解决了吗")
        return set(invitations.values_list("number", flat=True))

    assert list_invited_numbers() == {first_number, second_number}

    evaluate_voice(first_number, solved=True, how="phone", by=world.callback)
    assert list_invited_numbers() == {second_number}


def test_evaluation_given_by_slip_survives_reassigning_the_speaker(world: World) -> None:
    first_number, _second = create_matter_of_speakers(world, [Speaker(person=world.wang), Speaker(person=world.li)])
    evaluate_voice(first_number, solved=False, how="slip")
    reassign_speaker(world, first_number, create_namesake(world))

    assert Matter.objects.get().judged_count == 1
    assert is_register_intact()


def test_two_voices_reassigned_to_one_person_count_as_one_speaker(world: World) -> None:
    namesake = create_namesake(world)
    first_number, second_number = create_matter_of_speakers(
        world, [Speaker(person=world.wang), Speaker(person=namesake)]
    )

    assert Matter.objects.get().speaker_count == 2

    reassign_speaker(world, second_number, world.wang)
    assert Matter.objects.get().speaker_count == 1

    evaluate_voice(first_number)
    assert Matter.objects.get().outcome == "solved"
    assert is_register_intact()


def test_a_verdict_by_telephone_from_the_wrong_person_is_taken_out(world: World) -> None:
    first_number, _second = create_matter_of_speakers(world, [Speaker(person=world.wang), Speaker(person=world.li)])
    evaluations.record_evaluation(
        voice=first_number,
        heard=True,
        solved=False,
        satisfied=1,
        how="phone",
        comment="孙子说的不算",
        by=world.callback,
        now=later(hours=30),
    )

    caller_of_the_unit = Viewer(ref="x", groups=world.unit.groups, grants=world.callback.grants)
    with pytest.raises(Refusal, match="承办单位不能"):
        speaker_corrections.remove_misattributed_evaluation(
            number=first_number, by=caller_of_the_unit, now=later(hours=31)
        )

    with pytest.raises(Refusal, match="不是您登记的"):
        speaker_corrections.remove_misattributed_evaluation(
            number=first_number, by=world.colleague, now=later(hours=31)
        )

    speaker_corrections.remove_misattributed_evaluation(number=first_number, by=world.callback, now=later(hours=31))

    assert Matter.objects.get().judged_count == 0
    assert Evaluation.objects.count() == 0
    assert first_number in [voice.thread.number for voice in list_voices_awaiting_evaluation(world.callback)]

    evaluate_voice(first_number, solved=True, by=build_slip_viewer(first_number), hours=32)
    with pytest.raises(Refusal):  # an evaluation by slip is the speaker's own and cannot be removed
        speaker_corrections.remove_misattributed_evaluation(number=first_number, by=world.callback, now=later(hours=33))
    assert is_register_intact()


def test_reassigning_does_not_change_a_settled_matter(world: World) -> None:
    (number,) = create_matter_of_speakers(world, [Speaker(person=world.wang)])
    evaluate_voice(number, how="phone", by=world.callback)
    reassign_speaker(world, number, create_namesake(world))
    matter = Matter.objects.get()

    assert (matter.outcome, matter.judged_count) == ("solved", 1)
    assert is_register_intact()


def test_at_the_counter_the_right_one_is_found_and_chosen(world: World) -> None:
    namesake = create_namesake(world)
    now = timezone.now()
    slip = intake.record_voice(
        by=world.worker,
        now=now,
        words="灯不亮",
        channel="counter",
        place=world.door,
        speaker=Speaker(person=world.wang),
    )
    number = slip.voice.thread.number
    worker = signed_in("gh-worker", "worker", world.gh)

    assert f"/desk/hers/{number}/who/" in worker.get(f"/desk/voice/{number}/?do=correct").content.decode()

    ambiguous_response = worker.post(f"/desk/hers/{number}/who/", {"who": "王桂芳"})
    assert ambiguous_response.status_code == 422
    assert ambiguous_response.content.decode().count('type="radio" name="who_is"') == 2

    fields = {"who": "王桂芳", "who_is": str(namesake.uuid), "slip_astray": "on"}
    response = worker.post(f"/desk/hers/{number}/who/", fields)
    assert response.status_code == 302

    voice = Voice.objects.get()
    assert (voice.speaker, voice.slip_mac) == (namesake, "")


def test_the_page_of_a_call_says_whom_to_ask_for(world: World) -> None:
    (number,) = create_matter_of_speakers(world, [Speaker(person=world.wang)])
    caller = signed_in("gh-colleague", "callback", world.gh)
    assert "请先核实是否为本人：王桂芳" in caller.get(f"/desk/judge/{number}/").content.decode()


def test_location_at_home_follows_the_corrected_speaker(world: World) -> None:
    wang = world.wang
    namesake = create_namesake(world)
    slip = intake.record_voice(
        by=world.worker,
        now=NOON,
        words="水管漏",
        channel="counter",
        place=wang.place,
        speaker=Speaker(person=wang),
        where=parse_problem_location("", home=wang.place, at_home=True),
    )
    voice = reassign_speaker(world, slip.voice.thread.number, namesake, hours=1)

    assert (voice.place, voice.place_path, voice.spot) == (namesake.place, namesake.place_path, namesake.place)
    assert is_register_intact()
