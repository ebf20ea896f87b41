"""The meeting room: a council before it opens, with a motion before it, and without a quorum."""

from __future__ import annotations

from datetime import timedelta
from typing import Any

from django.utils import timezone

import tests.pages.samples_meetings  # noqa: F401  its committee has a head
from mulin.apps.deliberation.actions import (
    propose_motion,
    record_meeting_remark,
    record_option_ballots,
    request_floor,
    second_motion,
    set_spending_options,
)
from mulin.core.gate import SYSTEM
from mulin.core.groups.models import Group
from mulin.core.meetings import actions
from mulin.core.meetings.models import Attendance
from mulin.core.people.actions import add_person
from mulin.core.places.models import Place
from tests.pages.samples import not_a_page, page, world
from tests.pages.samples_meetings import as_secretary

ROOMS: dict[str, str] = {}


@world
def create_three_rooms() -> None:
    now = timezone.now()
    called_at = now - timedelta(days=8)
    start = now - timedelta(hours=1)
    place = Place.objects.get(path="BG/GH/")
    committee = Group.objects.get(key="GH:committee")
    people = [add_person(name=name, place=place, by=SYSTEM, now=called_at) for name in ("陆春梅", "沈国强", "顾秀英")]
    for stage in ("before", "voting", "few"):
        acting: dict[str, Any] = {"by": SYSTEM, "now": called_at}
        meeting = actions.create_meeting(
            procedure="council", title="北门怎么开", place=place, convenor=committee, **acting
        )
        number = meeting.thread.number
        ROOMS[stage] = number
        for order, title in enumerate(("北门装刷卡道闸", "东边绿地划车位"), 1):
            actions.add_agenda_item(number=number, title=title, **acting)
            actions.publish_agenda_item_material(number=number, order=order, text="两种报价", **acting)

        actions.call_meeting(number=number, starts_at=start, room="二楼", **acting)
        roll_lines = [actions.NewRollLine("member", person) for person in people]
        actions.add_to_meeting_roll(number=number, lines=roll_lines, **acting)
        actions.record_notice_posted(number=number, posted_at=called_at, where="东门", **acting)
        if stage == "before":
            continue

        in_sitting = {"number": number, "by": SYSTEM, "now": start + timedelta(minutes=5)}
        mover, seconder, opponent = [actions.sign_in_attendee(person=person, **in_sitting).uuid for person in people]
        actions.open_meeting_sitting(**in_sitting)
        request_floor(item=1, seat=opponent, side="against", **in_sitting)
        record_meeting_remark(item=1, seat=mover, words="门口晚上没有灯", **in_sitting)

        options_with_costs = [("道闸", 500_000), ("路灯", 400_000), ("坡道", 90_000)]
        set_spending_options(item=1, money=800_000, options=options_with_costs, **in_sitting)
        record_option_ballots(item=1, text="1 2\n1 3\n1 2", **in_sitting)  # one ballot a line

        motion = propose_motion(item=1, text="北门装刷卡道闸，住户的车不收费", mover=mover, **in_sitting)
        second_motion(motion=motion.uuid, seat=seconder, **in_sitting)
        if stage == "few":
            for seat in (seconder, opponent):
                actions.sign_out_attendee(seat=seat, **in_sitting)


def name_room(stage: str) -> Any:
    return lambda: {"number": ROOMS[stage]}


def name_seat_in_room_without_quorum() -> dict[str, Any]:
    seats = Attendance.objects.filter(meeting__thread__number=ROOMS["few"]).values_list("uuid", flat=True)
    return {"number": ROOMS["few"], "seat": seats[0]}


for _which in ("before", "voting", "few"):
    page("deliberation:room", name_room(_which), sign_in=as_secretary, desk=True)
page("deliberation:wrong_seat", name_seat_in_room_without_quorum, sign_in=as_secretary, desk=True)
page("deliberation:room_shell", desk=True)
not_a_page("deliberation:room_worker", "the service worker")
not_a_page("deliberation:room_who", "JSON for the page of the room")
