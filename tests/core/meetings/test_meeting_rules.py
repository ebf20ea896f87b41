from datetime import timedelta

import pytest

from mulin.core.meetings.rules import MeetingPhase, apply_meeting_entry, replay_meeting_entries
from mulin.core.records.writing import EntryData
from mulin.core.refusals import Refusal
from tests.core.street_setup import NOW

START = NOW + timedelta(days=3)


def build_entry(verb, at=NOW, **payload):
    return EntryData(verb, "login:x", "", at, payload)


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


@pytest.mark.parametrize(
    ("before", "move"),
    [
        ([], CALLED),
        ([WANTED], WANTED),
        ([WANTED], SIGNED_IN),
        ([WANTED], DISPOSED),
        ([WANTED], CLOSED),
        ([WANTED, ITEM], ITEM),
        ([WANTED, ITEM], build_entry("item_added", order=2, title="又是", about="GH-2026-000001-1")),
        ([WANTED], build_entry("item_added", order=2, title="跳号", about="")),
        ([WANTED, ITEM], build_entry("item_added", order=2, title="", about="")),
        ([WANTED], build_called_entry(room="")),
        ([WANTED], build_called_entry(starts_at=NOW.replace(year=2999))),
        ([WANTED], build_called_entry(starts_at=NOW.replace(year=1899))),
        ([WANTED, CALLED], build_entry("signed_in", seat="s", capacity="resident", office="", came_at=NOW.isoformat())),
        ([WANTED, CALLED], build_entry("signed_in", START, seat="s", capacity="", office="", came_at=NOW.isoformat())),
        (
            [WANTED, CALLED],
            build_entry(
                "signed_in", START, seat="s", capacity="", office="", came_at=(START + timedelta(minutes=1)).isoformat()
            ),
        ),
        ([WANTED, CALLED, SIGNED_IN], SIGNED_IN),
        ([WANTED, CALLED, SIGNED_IN], build_called_entry(START)),
        ([WANTED, CALLED], build_entry("signed_out", START, seat="s1", left_at=START.isoformat())),
        ([WANTED, CALLED, SIGNED_IN], build_entry("signed_out", START, seat="s1", left_at=NOW.isoformat())),
        ([WANTED, ITEM, CALLED], DISPOSED),
        ([WANTED, CALLED, SIGNED_IN], DISPOSED),
        ([WANTED, ITEM, CALLED, SIGNED_IN, DISPOSED], DISPOSED),
        ([WANTED, ITEM, CALLED, SIGNED_IN], CLOSED),
        ([WANTED, ITEM, CALLED, SIGNED_IN], build_entry("disposed", START, order=1, text="", postponed=False)),
        ([WANTED, ITEM, CALLED, SIGNED_IN], build_entry("disposed", NOW, order=1, text="早了", postponed=False)),
        ([WANTED, CALLED], CLOSED),
        ([WANTED, CALLED, SIGNED_IN], build_entry("closed", START, summary="")),
        ([WANTED, CALLED, SIGNED_IN], build_entry("closed", NOW, summary="早了")),
        ([WANTED, CALLED], build_entry("cancelled", reason="")),
        ([WANTED, ITEM, CALLED, SIGNED_IN, DISPOSED], CANCELLED),
        ([WANTED], build_entry("danced")),
        *(
            ([*end], move)
            for end in (WHOLE_MEETING, [WANTED, CANCELLED])
            for move in (CALLED, ITEM, SIGNED_IN, CLOSED, CANCELLED)
        ),
    ],
)
def test_illegal_transitions_are_refused_with_a_message(before, move):
    state = replay_meeting_entries(before)
    with pytest.raises(Refusal) as refusal:
        apply_meeting_entry(state, move)
    assert str(refusal.value)


def test_people_sign_in_before_it_begins_and_sign_out():
    early = START - timedelta(hours=1)
    state = replay_meeting_entries(
        [WANTED, CALLED, build_entry("signed_in", early, seat="s", capacity="", office="", came_at=early.isoformat())]
    )
    signed_out_state = apply_meeting_entry(state, build_entry("signed_out", START, seat="s", left_at=START.isoformat()))

    assert signed_out_state.seats["s"].left_at == START

    with pytest.raises(Refusal):
        apply_meeting_entry(signed_out_state, build_entry("signed_out", START, seat="s", left_at=START.isoformat()))


def test_a_meeting_may_be_written_down_afterwards_and_called_anew():
    state = replay_meeting_entries(
        [WANTED, build_called_entry(starts_at=NOW - timedelta(days=1)), build_called_entry(starts_at=START)]
    )
    assert state.starts_at == START
