"""Agenda items and sign-ins that were entered by mistake."""

from __future__ import annotations

from uuid import uuid4

import pytest

from mulin.apps.deliberation import actions as room
from mulin.apps.deliberation.queries.attendees import get_attendee_by_name, list_current_sitting_attendees
from mulin.apps.deliberation.queries.room import load_meeting_room_state
from mulin.apps.deliberation.rules.vote_counts import find_reason_vote_is_invalid
from mulin.apps.voice.actions import intake, matters
from mulin.apps.voice.actions.intake import Speaker
from mulin.core.meetings import actions, queries
from mulin.core.meetings.rules.tally import ChannelCount
from mulin.core.notifications import actions as notifications
from mulin.core.notifications.models import Notification
from mulin.core.records import checks
from mulin.core.refusals import Refusal
from tests.core.meetings.council_setup import NOW, at_minute, call_council
from tests.world import NOON, build_world, later

pytestmark = pytest.mark.django_db


def test_item_reworded_after_the_notice_counts_as_unannounced() -> None:
    hall = call_council(members=3, posted=False)
    hall.run_action(actions.correct_agenda_item, NOW, order=1, title="南门装道闸")
    hall.run_action(actions.add_agenda_item, NOW, title="写错了")
    hall.run_action(actions.remove_agenda_item, NOW, order=2, reason="写错了")
    hall.run_action(actions.record_notice_posted, NOW, posted_at=NOW, where="东门")
    with pytest.raises(Refusal, match="唯一的议题"):
        hall.run_action(actions.remove_agenda_item, NOW, order=1, reason="不想议")

    for title, unannounced in (("南门不装道闸", True), ("南门装道闸", False)):
        hall.run_action(actions.correct_agenda_item, at_minute(-60), order=1, title=title)
        assert queries.load_meeting_state(hall.row).items[1].unannounced == unannounced

    new_item = hall.run_action(actions.add_agenda_item, NOW, title="再一项")
    assert new_item.order == 3
    assert not list(checks.run_integrity_checks())


def test_vote_becomes_invalid_when_a_mistaken_sign_in_is_removed() -> None:
    hall = call_council(members=3)
    absentee, mover, seconder = hall.people
    absentee_seat = uuid4()  # `act` identifies a sign-in, and also becomes the uuid of its seat
    hall.run_action(actions.sign_in_attendee, at_minute(-5), person=absentee, act=absentee_seat)
    hall.sign_in(mover, seconder)
    hall.run_action(actions.open_meeting_sitting, at_minute(0))

    meeting_args = {"number": hall.number, "by": hall.town.secretary, "now": at_minute(5)}
    motion = room.propose_motion(item=1, text="装", mover=hall.seats[mover], **meeting_args).uuid
    room.second_motion(motion=motion, seat=hall.seats[seconder], **meeting_args)
    room.close_debate(motion=motion, **meeting_args)
    room.record_vote_count(motion=motion, counts=[ChannelCount("hand", yes=3, no=0, abstain=0)], **meeting_args)

    with pytest.raises(Refusal, match="已开始审议"):
        hall.run_action(actions.correct_agenda_item, at_minute(6), order=1, title="别的")

    with pytest.raises(Refusal, match="已有发言、动议或评议记录"):
        hall.run_action(actions.remove_sign_in, at_minute(6), seat=hall.seats[mover])

    hall.run_action(actions.remove_sign_in, at_minute(6), seat=absentee_seat)
    state = queries.load_meeting_state(hall.row)
    motion_state = load_meeting_room_state(hall.row).motions[str(motion)]

    assert find_reason_vote_is_invalid(state, motion_state)

    # The other two keep their numbers.
    attendees = list_current_sitting_attendees(hall.row, state, hall.town.secretary, at_minute(6))
    assert [attendee.n for attendee in attendees] == [2, 3]
    assert get_attendee_by_name(attendees, "3").name == seconder.name

    with pytest.raises(Refusal, match="已删除"):
        hall.run_action(actions.sign_in_attendee, at_minute(7), person=absentee, act=absentee_seat)
    assert not list(checks.run_integrity_checks())


@pytest.mark.parametrize("heard", [False, True])
def test_speaker_invited_through_a_mistyped_number_is_uninvited(*, heard: bool) -> None:
    world = build_world()
    by_and_now = {"by": world.clerk, "now": later(minutes=1)}
    speaker = Speaker(person=world.wang)
    slip = intake.record_voice(
        words="灯坏了", channel="counter", place=world.door, speaker=speaker, by=world.worker, now=NOON
    )
    voice_number = slip.voice.thread.number
    matters.open_matter(
        number=voice_number, title="灯坏了", description="楼道", category="other", klass="ordinary", **by_and_now
    )

    number = actions.create_meeting(kind="talk", title="说说", place=world.gh, by=world.clerk, now=NOON).thread.number
    actions.add_agenda_item(number=number, title="停车", about=voice_number, **by_and_now)
    actions.call_meeting(number=number, starts_at=later(days=9), room="二楼", **by_and_now)
    if heard:
        # A worker rings the speaker, who is known by her voice's number. That delivers all her pending messages,
        # among them the invitation to the meeting.
        notifications.record_contact_attempt(numbers=[voice_number], reached=True, **by_and_now)

    def list_pending_texts() -> list[str]:
        """Return the undelivered messages whose topic is the meeting."""
        pending = Notification.objects.filter(about=number, done_at=None).order_by("pk")
        return list(pending.values_list("text", flat=True))

    # An empty `about` takes the voice's number off the item, and with it the reason for inviting the speaker.
    actions.correct_agenda_item(number=number, order=1, title="停车", about="", **by_and_now)

    if heard:
        (text,) = list_pending_texts()
        assert "无需到会" in text
    else:
        assert list_pending_texts() == []

    actions.correct_agenda_item(number=number, order=1, title="停车", about=voice_number, **by_and_now)
    assert "请您参加" in list_pending_texts()[-1]
