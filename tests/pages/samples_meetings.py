"""Pages of meetings: one that is wanted, one that has begun, one that was held."""

from __future__ import annotations

from datetime import timedelta
from typing import Any

from django.test import Client
from django.utils import timezone

import tests.pages.samples_voice  # noqa: F401  its street is made first
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.groups.actions import appoint_to_office
from mulin.core.groups.models import Group
from mulin.core.meetings.actions import (
    NewRollLine,
    add_agenda_item,
    add_to_meeting_roll,
    call_meeting,
    close_meeting,
    create_meeting,
    invite_to_meeting,
    record_agenda_item_result,
    record_notice_posted,
    sign_in_attendee,
)
from mulin.core.meetings.models import Invitation, Listed
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from tests.browsers import signed_in
from tests.pages.samples import page, world
from tests.world import build_jpeg

NUMBERS: dict[str, str] = {}  # reference numbers of the meetings, set each time the rows are created


@world
def create_three_meetings() -> None:
    now = timezone.now()
    place = Place.objects.get(path="BG/GH/")
    committee = Group.objects.get(key="GH:committee")
    chair_office = appoint_to_office(
        group=committee,
        title="主任",
        holder_name="俞主任",
        starts_on=to_local_date(now) - timedelta(days=300),
        by=SYSTEM,
        now=now,
    )
    for stage, title in (("wanted", "春季恳谈"), ("begun", "停车怎么停"), ("held", "楼道的灯")):
        meeting = create_meeting(kind="talk", title=title, place=place, convenor=committee, by=SYSTEM, now=now)
        number = meeting.thread.number
        NUMBERS[stage] = number
        add_agenda_item(number=number, title=title, by=SYSTEM, now=now)
        if stage != "wanted":
            notice = "请每幢楼来一位。\n带上想说的话。"
            call_meeting(
                number=number, starts_at=now - timedelta(hours=1), room="二楼", notice=notice, by=SYSTEM, now=now
            )
            sign_in_attendee(number=number, person=Person.objects.get(name="王桂芳"), by=SYSTEM, now=now)
            sign_in_attendee(number=number, office=chair_office, by=SYSTEM, now=now)

    record_agenda_item_result(number=NUMBERS["held"], order=1, text="换声控灯，物业下周装。", by=SYSTEM, now=now)
    close_meeting(number=NUMBERS["held"], summary="大家同意换灯。", by=SYSTEM, now=now)


@world
def create_upcoming_council() -> None:
    now = timezone.now()
    place = Place.objects.get(path="BG/GH/")
    committee = Group.objects.get(key="GH:committee")
    council = create_meeting(procedure="council", title="北门的灯", place=place, convenor=committee, by=SYSTEM, now=now)
    number = council.thread.number
    NUMBERS["council"] = number
    add_agenda_item(number=number, title="装几盏", by=SYSTEM, now=now)
    call_meeting(number=number, starts_at=now + timedelta(days=5), room="二楼", by=SYSTEM, now=now)
    roll_lines = [NewRollLine("member", name=f"成员{index}") for index in range(3)]
    add_to_meeting_roll(number=number, lines=roll_lines, by=SYSTEM, now=now)
    invite_to_meeting(number=number, unit=committee, by=SYSTEM, now=now)
    record_notice_posted(number=number, posted_at=now, where="东门宣传栏", photo=build_jpeg(), by=SYSTEM, now=now)


def as_secretary(client: Client) -> None:
    client.cookies.update(signed_in("gh-colleague", "secretary", Place.objects.get(path="BG/GH/")).cookies)


def as_office(client: Client) -> None:
    client.cookies.update(signed_in("office-1", "office", Place.objects.get(path="BG/")).cookies)


def number_arguments_for(key: str) -> Any:
    return lambda: {"number": NUMBERS[key]}


def get_council_item_arguments() -> dict[str, Any]:
    return {"number": NUMBERS["council"], "order": 1}


def council_row_arguments_for(name: str, model: Any) -> Any:
    def arguments() -> dict[str, Any]:
        row = model.objects.filter(meeting__thread__number=NUMBERS["council"]).earliest("pk")
        return {"number": NUMBERS["council"], name: row.uuid}

    return arguments


page("meetings:procedures")
page("meetings:procedures", query="?place=GH", sign_in=as_secretary, desk=True)
page("meetings:procedure", lambda: {"code": "council"}, query="?place=GH", sign_in=as_secretary, desk=True)
page("meetings:item", number_arguments_for("council"), sign_in=as_secretary, desk=True)
page("meetings:cancel", number_arguments_for("council"), sign_in=as_secretary, desk=True)
page("meetings:roll", number_arguments_for("council"), sign_in=as_secretary, desk=True)
page("meetings:paste_roll", number_arguments_for("council"), sign_in=as_secretary, desk=True)
page("meetings:strike_off", council_row_arguments_for("listed", Listed), sign_in=as_secretary, desk=True)
page("meetings:publish_name", council_row_arguments_for("listed", Listed), sign_in=as_secretary, desk=True)
page("meetings:answer", council_row_arguments_for("invited", Invitation), sign_in=as_secretary, desk=True)
page("meetings:procedure", lambda: {"code": "council"})
page("meetings:change_procedure", lambda: {"code": "council"}, sign_in=as_office, desk=True)
page("meetings:local_figures", lambda: {"code": "council", "community": "GH"}, sign_in=as_secretary, desk=True)
page("meetings:new", query="?way=council", sign_in=as_secretary, desk=True)
page("meetings:keep", number_arguments_for("council"), sign_in=as_secretary, desk=True)
page("meetings:roll", number_arguments_for("council"), query="?q=王", sign_in=as_secretary, desk=True)
page("meetings:invitations", number_arguments_for("council"), sign_in=as_secretary, desk=True)
page("meetings:posted", number_arguments_for("council"), sign_in=as_secretary, desk=True)
page("meetings:material", get_council_item_arguments, sign_in=as_secretary, desk=True)
page("meetings:correct_item", get_council_item_arguments, sign_in=as_secretary, desk=True)
page("meetings:desk", sign_in=as_secretary, desk=True)
page("meetings:new", sign_in=as_secretary, desk=True)
page("meetings:keep", number_arguments_for("wanted"), sign_in=as_secretary, desk=True)
page("meetings:keep", number_arguments_for("begun"), query="?q=王", sign_in=as_secretary, desk=True)
page("meetings:keep", number_arguments_for("held"), sign_in=as_secretary, desk=True)
page("meetings:call", number_arguments_for("begun"), sign_in=as_secretary, desk=True)
