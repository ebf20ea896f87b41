"""What was written down for the wrong person is put right, and what hangs on it follows."""

from __future__ import annotations

import json

import pytest
from django.http import Http404
from django.utils import timezone

from mulin.apps.voice.actions import evaluations, intake, speaker_corrections
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.actions.location import parse_problem_location
from mulin.apps.voice.models import Evaluation, Matter, Voice
from mulin.apps.voice.queries.voices import list_voices_awaiting_evaluation
from mulin.core import gate
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.notifications.models import Notification
from mulin.core.people.actions import add_person
from mulin.core.people.models import Person
from mulin.core.records.models import Entry
from mulin.core.refusals import Refusal
from tests.apps.voice.test_matter_workflow import clean
from tests.apps.voice.test_verdict_per_speaker import by_card, matter_of, say, slip_of
from tests.browsers import signed_in
from tests.world import NOON, World, later

pytestmark = pytest.mark.django_db


def namesake(world: World) -> Person:
    return add_person(name="王桂芳", place=world.li.place, by=SYSTEM, now=NOON)


def put(world: World, number: str, person: Person, hours: float = 31, by: Viewer | None = None, **more: bool) -> Voice:
    how = {"by": by or world.worker, "now": later(hours=hours)}
    return speaker_corrections.reassign_voice_speaker(number=number, person=person, **how, **more)


def test_card_slip_and_messages_follow_and_the_register_has_both_references(world: World) -> None:
    wang = world.wang
    other = namesake(world)
    (number,) = matter_of(world, [Speaker(person=wang)], done=False)
    assert Notification.objects.filter(number=number, person=wang, done_at=None).exists()
    voice = put(world, number, other, hours=3)
    assert [gate.has_permission(by_card(one), "own", voice) for one in (wang, other)] == [False, True]
    assert voice.slip_mac
    assert not Notification.objects.filter(person=wang, done_at=None).exists()
    assert Notification.objects.filter(number=number, person=other, done_at=None).exists()
    said = Entry.objects.get(verb="speaker_corrected")
    assert json.loads(said.payload) == {"was": str(wang.uuid), "now": str(other.uuid), "slip_stopped": False}
    assert put(world, number, wang, hours=4, slip_astray=True).slip_mac == ""
    with pytest.raises(Refusal, match="已是此人"):
        put(world, number, wang, hours=5)
    with pytest.raises(Http404):
        speaker_corrections.reassign_voice_speaker(number=number, person=other, by=world.stranger, now=later(hours=5))
    assert clean()


def test_who_was_asked_on_the_telephone_was_somebody_else(world: World) -> None:
    wang = world.wang
    li = world.li
    other = namesake(world)
    first, _second = matter_of(world, [Speaker(person=wang), Speaker(person=li)])
    say(first, solved=False, how="phone", by=world.callback)
    with pytest.raises(Refusal, match="不是您登记的"):  # a displeased word does not go by the way
        put(world, first, other)
    put(world, first, other, by=world.clerk)
    matter = Matter.objects.get()
    assert (matter.judged_count, matter.phase, Evaluation.objects.count()) == (0, "done", 0)
    assert {row.speaker for row in list_voices_awaiting_evaluation(world.callback)} == {li, other}
    say(first, solved=True, how="phone", by=world.callback, hours=32)
    assert Matter.objects.get().judged_yes == 1
    assert clean()


def test_who_has_judged_is_no_longer_called_to_judge(world: World) -> None:
    first, second = matter_of(world, [Speaker(person=world.wang), Speaker(person=world.li)])
    asked = Notification.objects.filter(done_at=None, text__contains="请问解决了吗").values_list("number", flat=True)
    assert set(asked.all()) == {first, second}
    say(first, solved=True, how="phone", by=world.callback)
    assert set(asked.all()) == {second}


def test_a_judgement_with_the_slip_in_her_hand_stays(world: World) -> None:
    first, _second = matter_of(world, [Speaker(person=world.wang), Speaker(person=world.li)])
    say(first, solved=False)
    put(world, first, namesake(world))
    assert Matter.objects.get().judged_count == 1
    assert clean()


def test_two_who_turn_out_to_be_one_have_one_say(world: World) -> None:
    other = namesake(world)
    first, second = matter_of(world, [Speaker(person=world.wang), Speaker(person=other)])
    assert Matter.objects.get().speaker_count == 2
    put(world, second, world.wang)
    assert Matter.objects.get().speaker_count == 1
    say(first)
    assert Matter.objects.get().outcome == "solved"
    assert clean()


def test_a_verdict_by_telephone_from_the_wrong_person_is_taken_out(world: World) -> None:
    first, _second = matter_of(world, [Speaker(person=world.wang), Speaker(person=world.li)])
    evaluations.record_evaluation(
        voice=first,
        heard=True,
        solved=False,
        satisfied=1,
        how="phone",
        comment="孙子说的不算",
        by=world.callback,
        now=later(hours=30),
    )
    with pytest.raises(Refusal, match="承办单位不能"):
        speaker_corrections.remove_misattributed_evaluation(
            number=first,
            by=Viewer(ref="x", groups=world.unit.groups, grants=world.callback.grants),
            now=later(hours=31),
        )
    with pytest.raises(Refusal, match="不是您登记的"):
        speaker_corrections.remove_misattributed_evaluation(number=first, by=world.colleague, now=later(hours=31))
    speaker_corrections.remove_misattributed_evaluation(number=first, by=world.callback, now=later(hours=31))
    assert (Matter.objects.get().judged_count, Evaluation.objects.count()) == (0, 0)
    assert first in [row.thread.number for row in list_voices_awaiting_evaluation(world.callback)]
    say(first, solved=True, by=slip_of(first), hours=32)
    with pytest.raises(Refusal):  # hers, by her slip: nobody takes that out
        speaker_corrections.remove_misattributed_evaluation(number=first, by=world.callback, now=later(hours=33))
    assert clean()


def test_what_is_settled_stays_as_it_was_said(world: World) -> None:
    (number,) = matter_of(world, [Speaker(person=world.wang)])
    say(number, how="phone", by=world.callback)
    put(world, number, namesake(world))
    matter = Matter.objects.get()
    assert (matter.outcome, matter.judged_count) == ("solved", 1)
    assert clean()


def test_at_the_counter_the_right_one_is_found_and_chosen(world: World) -> None:
    other = namesake(world)
    now = timezone.now()
    slip = intake.record_voice(by=world.worker, now=now, words="灯不亮", channel="counter", place=world.door,
                         speaker=Speaker(person=world.wang))  # fmt: skip
    number = slip.voice.thread.number
    worker = signed_in("gh-worker", "worker", world.gh)
    assert f"/desk/hers/{number}/who/" in worker.get(f"/desk/voice/{number}/?do=correct").content.decode()
    asked = worker.post(f"/desk/hers/{number}/who/", {"who": "王桂芳"})
    assert asked.status_code == 422
    assert asked.content.decode().count('type="radio" name="who_is"') == 2
    sent = {"who": "王桂芳", "who_is": str(other.uuid), "slip_astray": "on"}
    assert worker.post(f"/desk/hers/{number}/who/", sent).status_code == 302
    voice = Voice.objects.get()
    assert (voice.speaker, voice.slip_mac) == (other, "")


def test_the_page_of_a_call_says_whom_to_ask_for(world: World) -> None:
    (number,) = matter_of(world, [Speaker(person=world.wang)])
    caller = signed_in("gh-colleague", "callback", world.gh)
    assert "请先核实是否为本人：王桂芳" in caller.get(f"/desk/judge/{number}/").content.decode()


def test_in_her_home_is_the_home_of_who_spoke(world: World) -> None:
    wang = world.wang
    other = namesake(world)
    slip = intake.record_voice(
        by=world.worker,
        now=NOON,
        words="水管漏",
        channel="counter",
        place=wang.place,
        speaker=Speaker(person=wang),
        where=parse_problem_location("", home=wang.place, at_home=True),
    )
    voice = put(world, slip.voice.thread.number, other, hours=1)
    assert (voice.place, voice.place_path, voice.spot) == (other.place, other.place_path, other.place)
    assert clean()
