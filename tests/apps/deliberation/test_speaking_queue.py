from dataclasses import replace

import pytest
from hypothesis import given
from hypothesis import strategies as st

from mulin.apps.deliberation.rules.speaking_queue import order_speaking_queue
from mulin.core.refusals import Refusal
from tests.apps.deliberation.room_states import COUNCIL, Rules, make_seat_id


def list_queued_seats(rules: Rules) -> list[str]:
    queue = order_speaking_queue(rules.room, item=1, procedure=COUNCIL)
    return [rules.room.speeches[speech_id].seat for speech_id in queue]


def test_for_and_against_take_turns() -> None:
    rules = Rules()
    for seat_number, side in ((1, "for"), (2, "for"), (3, "against"), (4, "against")):
        rules.ask_to_speak(seat_number, side, at=seat_number)

    assert list_queued_seats(rules) == [make_seat_id(1), make_seat_id(3), make_seat_id(2), make_seat_id(4)]


def test_attendee_who_has_not_spoken_goes_first() -> None:
    rules = Rules()
    rules.speak(1, "for", at=1)
    rules.ask_to_speak(1, "against", at=2)
    rules.ask_to_speak(2, "for", at=3)

    assert list_queued_seats(rules) == [make_seat_id(2), make_seat_id(1)]


def test_a_question_does_not_break_the_turns() -> None:
    rules = Rules()
    rules.speak(1, "for", at=1)
    rules.speak(2, "ask", at=2)
    rules.ask_to_speak(3, "for", at=3)
    rules.ask_to_speak(4, "against", at=4)

    assert list_queued_seats(rules) == [make_seat_id(4), make_seat_id(3)]


def test_speaking_is_limited_to_twice_until_a_new_motion() -> None:
    rules = Rules()
    rules.speak(1, "for", at=1)
    rules.speak(1, "for", at=2)
    with pytest.raises(Refusal, match="2 次"):
        rules.ask_to_speak(1, "for", at=3)

    with pytest.raises(Refusal, match="2 次"):
        rules.speak(1, "for", at=3)

    rules.move(2, "装道闸", at=4)
    rules.ask_to_speak(1, "for", at=5)

    assert list_queued_seats(rules) == [make_seat_id(1)]


def test_attendee_cannot_join_the_queue_twice() -> None:
    rules = Rules()
    rules.ask_to_speak(1, "for", at=1)
    with pytest.raises(Refusal, match="已在发言队列中"):
        rules.ask_to_speak(1, "against", at=2)


def test_absent_attendee_and_neutral_chair_cannot_ask_to_speak() -> None:
    rules = Rules()
    rules.record_leaving(1, at=5)
    with pytest.raises(Refusal, match="不在会场"):
        rules.ask_to_speak(1, "for", at=5)
    rules.ask_to_speak(1, "for", at=4)  # written down later, but she was there then
    with pytest.raises(Refusal, match="签到"):
        rules.ask_to_speak(99, "for", at=1)

    rules.meeting = replace(rules.meeting, chair=make_seat_id(2), procedure=replace(COUNCIL, neutral_chair=True))
    with pytest.raises(Refusal, match="主持人"):
        rules.ask_to_speak(2, "for", at=1)


def test_speech_must_match_its_floor_request() -> None:
    rules = Rules()
    first_request = rules.ask_to_speak(1, "for", at=1)
    with pytest.raises(Refusal, match="与排队记录不符"):
        rules.speak(2, "for", at=2, speech=first_request)

    rules.speak(1, "against", at=2, speech=first_request, seconds=118)
    speech = rules.room.speeches[first_request]

    assert (speech.state, speech.side, speech.seconds) == ("spoken", "against", 118)

    with pytest.raises(Refusal, match="已发言"):
        rules.speak(1, "for", at=3, speech=first_request)

    second_request = rules.ask_to_speak(2, "for", at=4)
    rules.apply_act("speech_waived", at=5, speech=second_request)
    assert list_queued_seats(rules) == []


def test_repeated_act_is_refused() -> None:
    rules = Rules()
    rules.apply_act("speech_asked", at=1, act="one", item=1, seat=make_seat_id(1), side="for")
    with pytest.raises(Refusal, match="该操作已登记"):
        rules.apply_act("speech_asked", at=1, act="one", item=2, seat=make_seat_id(1), side="for")


@given(st.lists(st.tuples(st.integers(1, 6), st.sampled_from(["for", "against", "ask"])), max_size=12))
def test_everybody_who_asked_gets_one_turn_and_nobody_twice_before_another(asks: list[tuple[int, str]]) -> None:
    rules = Rules()
    for minute, (seat_number, side) in enumerate(asks, 1):
        try:
            rules.ask_to_speak(seat_number, side, at=minute)
        except Refusal:
            continue

    requesting_seats = [rules.room.speeches[speech_id].seat for speech_id in rules.room.list_floor_requests(item=1)]

    assert sorted(list_queued_seats(rules)) == sorted(requesting_seats)

    queue = order_speaking_queue(rules.room, item=1, procedure=COUNCIL)
    for minute, speech_id in enumerate(queue, start=100):  # after each speech, the next in the queue is first
        assert order_speaking_queue(rules.room, item=1, procedure=COUNCIL)[0] == speech_id
        speech = rules.room.speeches[speech_id]
        rules.apply_act(
            "spoken", minute, item=1, seat=speech.seat, side=speech.side, seconds=1, speech=speech_id, gist=None
        )
