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
        number = ROOMS[stage] = meeting.thread.number
        for order, title in enumerate(("北门装刷卡道闸", "东边绿地划车位"), 1):
            actions.add_agenda_item(number=number, title=title, **acting)
            actions.publish_agenda_item_material(number=number, order=order, text="两种报价", **acting)

        actions.call_meeting(number=number, starts_at=start, room="二楼", **acting)
        actions.add_to_meeting_roll(
            number=number, lines=[actions.NewRollLine("member", person) for person in people], **acting
        )
        actions.record_notice_posted(number=number, posted_at=called_at, where="东门", **acting)
        if stage == "before":
            continue

        acting = {"number": number, "by": SYSTEM, "now": start + timedelta(minutes=5)}
        seats = [actions.sign_in_attendee(person=person, **acting).uuid for person in people]
        actions.open_meeting_sitting(**acting)
        request_floor(item=1, seat=seats[2], side="against", **acting)
        record_meeting_remark(item=1, seat=seats[0], words="门口晚上没有灯", **acting)
        set_spending_options(
            item=1, money=800_000, options=[("道闸", 500_000), ("路灯", 400_000), ("坡道", 90_000)], **acting
        )
        record_option_ballots(item=1, text="1 2\n1 3\n1 2", **acting)
        motion = propose_motion(item=1, text="北门装刷卡道闸，住户的车不收费", mover=seats[0], **acting)
        second_motion(motion=motion.uuid, seat=seats[1], **acting)
        if stage == "few":
            for seat in seats[1:]:
                actions.sign_out_attendee(seat=seat, **acting)


def name_room(stage: str) -> Any:
    return lambda: {"number": ROOMS[stage]}


for _which in ("before", "voting", "few"):
    page("deliberation:room", name_room(_which), sign_in=as_secretary, desk=True)
page(
    "deliberation:wrong_seat",
    lambda: {
        "number": ROOMS["few"],
        "seat": Attendance.objects.filter(meeting__thread__number=ROOMS["few"]).values_list("uuid", flat=True)[0],
    },
    sign_in=as_secretary,
    desk=True,
)
page("deliberation:room_shell", desk=True)
not_a_page("deliberation:room_worker", "the service worker")
not_a_page("deliberation:room_who", "JSON for the page of the room")
