from datetime import timedelta

import pytest

from mulin.core.meetings.rules import MeetingPhase, apply_meeting_entry, replay_meeting_entries
from mulin.core.records.writing import EntryData
from mulin.core.refusals import Refusal
from tests.core.street_setup import NOW

START = NOW + timedelta(days=3)


def build_entry(verb, at=NOW, **payload):
    return EntryData(verb=verb, actor="login:x", on_behalf_of="", at=at, payload=payload)


def build_called_entry(at=NOW, starts_at=START, room="二楼", **extra_payload):
    return build_entry(
        "called",
        at,
        starts_at=starts_at.isoformat(),
        room=room,
        kind="council",
        title="会",
        convenor="",
        notice="",
        **extra_payload,
    )


WANTED = build_entry("wanted", kind="council", title="会", place="BG/GH/", convenor="")
ITEM = build_entry("item_added", order=1, title="路灯", about="GH-2026-000001-1")
CALLED = build_called_entry()
SIGNED_IN = build_entry("signed_in", START, seat="s1", capacity="resident", office="", came_at=START.isoformat())
DISPOSED = build_entry("disposed", START, order=1, text="换灯", postponed=False)
CLOSED = build_entry("closed", START + timedelta(hours=2), summary="定了")
CANCELLED = build_entry("cancelled", START, reason="下雨")
WHOLE_MEETING = [WANTED, ITEM, CALLED, SIGNED_IN, DISPOSED, CLOSED]


def test_replaying_all_entries_gives_a_held_meeting():
    state = replay_meeting_entries(WHOLE_MEETING)
    assert (state.phase, state.summary, state.room) == (MeetingPhase.HELD, "定了", "二楼")
    assert state.items[1].disposition == "换灯"
    assert state.seats["s1"].came_at == START
    assert replay_meeting_entries([]) is None


def build_signed_in_entry(at, came_at, capacity=""):
    return build_entry("signed_in", at, seat="s", capacity=capacity, office="", came_at=came_at.isoformat())


def assert_is_refused_with_a_message(before, move):
    state = replay_meeting_entries(before)
    with pytest.raises(Refusal) as refusal:
        apply_meeting_entry(state, move)
    assert str(refusal.value)


# Each case is the entries so far, and the entry that may not follow them.
ILLEGAL_TRANSITIONS = {
    "called_before_wanted": ([], CALLED),
    "wanted_twice": ([WANTED], WANTED),
    "signed_in_before_called": ([WANTED], SIGNED_IN),
    "disposed_before_called": ([WANTED], DISPOSED),
    "closed_before_called": ([WANTED], CLOSED),
    "same_item_twice": ([WANTED, ITEM], ITEM),
    "same_matter_twice": ([WANTED, ITEM], build_entry("item_added", order=2, title="又是", about="GH-2026-000001-1")),
    "item_skips_a_number": ([WANTED], build_entry("item_added", order=2, title="跳号", about="")),
    "item_without_title": ([WANTED, ITEM], build_entry("item_added", order=2, title="", about="")),
    "called_without_room": ([WANTED], build_called_entry(room="")),
    "called_for_2999": ([WANTED], build_called_entry(starts_at=NOW.replace(year=2999))),
    "called_for_1899": ([WANTED], build_called_entry(starts_at=NOW.replace(year=1899))),
    "signed_in_days_early": ([WANTED, CALLED], build_signed_in_entry(NOW, came_at=NOW, capacity="resident")),
    "came_days_early": ([WANTED, CALLED], build_signed_in_entry(START, came_at=NOW)),
    "came_in_the_future": ([WANTED, CALLED], build_signed_in_entry(START, came_at=START + timedelta(minutes=1))),
    "signed_in_twice": ([WANTED, CALLED, SIGNED_IN], SIGNED_IN),
    "called_anew_after_a_sign_in": ([WANTED, CALLED, SIGNED_IN], build_called_entry(START)),
    "signed_out_without_seat": (
        [WANTED, CALLED],
        build_entry("signed_out", START, seat="s1", left_at=START.isoformat()),
    ),
    "left_before_coming": (
        [WANTED, CALLED, SIGNED_IN],
        build_entry("signed_out", START, seat="s1", left_at=NOW.isoformat()),
    ),
    "disposed_with_nobody_there": ([WANTED, ITEM, CALLED], DISPOSED),
    "disposed_of_no_item": ([WANTED, CALLED, SIGNED_IN], DISPOSED),
    "disposed_twice": ([WANTED, ITEM, CALLED, SIGNED_IN, DISPOSED], DISPOSED),
    "closed_with_an_open_item": ([WANTED, ITEM, CALLED, SIGNED_IN], CLOSED),
    "disposed_without_text": (
        [WANTED, ITEM, CALLED, SIGNED_IN],
        build_entry("disposed", START, order=1, text="", postponed=False),
    ),
    "disposed_before_the_start": (
        [WANTED, ITEM, CALLED, SIGNED_IN],
        build_entry("disposed", NOW, order=1, text="早了", postponed=False),
    ),
    "closed_with_nobody_there": ([WANTED, CALLED], CLOSED),
    "closed_without_summary": ([WANTED, CALLED, SIGNED_IN], build_entry("closed", START, summary="")),
    "closed_before_the_start": ([WANTED, CALLED, SIGNED_IN], build_entry("closed", NOW, summary="早了")),
    "cancelled_without_reason": ([WANTED, CALLED], build_entry("cancelled", reason="")),
    "cancelled_after_a_result": ([WANTED, ITEM, CALLED, SIGNED_IN, DISPOSED], CANCELLED),
    "unknown_verb": ([WANTED], build_entry("danced")),
}


@pytest.mark.parametrize(("before", "move"), ILLEGAL_TRANSITIONS.values(), ids=ILLEGAL_TRANSITIONS.keys())
def test_illegal_transitions_are_refused_with_a_message(before, move):
    assert_is_refused_with_a_message(before, move)


@pytest.mark.parametrize("move", [CALLED, ITEM, SIGNED_IN, CLOSED, CANCELLED], ids=lambda entry: entry.verb)
@pytest.mark.parametrize("before", [WHOLE_MEETING, [WANTED, CANCELLED]], ids=["held", "cancelled"])
def test_meeting_that_is_over_refuses_further_steps(before, move):
    assert_is_refused_with_a_message(before, move)


def test_people_sign_in_before_it_begins_and_sign_out():
    early = START - timedelta(hours=1)
    state = replay_meeting_entries([WANTED, CALLED, build_signed_in_entry(early, came_at=early)])
    signed_out = build_entry("signed_out", START, seat="s", left_at=START.isoformat())

    signed_out_state = apply_meeting_entry(state, signed_out)

    assert signed_out_state.seats["s"].left_at == START

    with pytest.raises(Refusal):
        apply_meeting_entry(signed_out_state, signed_out)


def test_a_meeting_may_be_written_down_afterwards_and_called_anew():
    state = replay_meeting_entries(
        [WANTED, build_called_entry(starts_at=NOW - timedelta(days=1)), build_called_entry(starts_at=START)]
    )
    assert state.starts_at == START
