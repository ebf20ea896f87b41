"""Demo self-government in one community and one village: their bodies, a mandate, a demand and a mediation."""

from __future__ import annotations

from datetime import date, datetime, timedelta
from typing import Any

from django.utils.translation import gettext_noop

from mulin.apps.governance.actions import demands, mandates
from mulin.apps.mediation import actions as mediation
from mulin.core.gate import Viewer
from mulin.core.groups.actions import add_group_member, appoint_to_office, create_group
from mulin.core.groups.models import GroupKind
from mulin.core.meetings.queries.electorate import list_adult_residents
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from mulin.demo.clock import TODAY
from mulin.demo.context import DemoContext

COMMITTEE = {"GH": ("闻秋实", "常守义", "宁小禾", "习长青", "晏如意", "居安"), "HT": ("莫知秋", "时有年")}
SUPERVISORS = {"GH": ("严守正", "明镜", "简直清"), "HT": ("郑公道", "查仔细", "廉生")}
REPRESENTATIVES = {"GH": 41, "HT": 15}
TOPICS = {"GH": "修改居民公约里养狗的规定", "HT": "荷塘的租金怎么用"}


def seed_self_government(stage: DemoContext, now: datetime) -> None:
    """Seed residents' governing bodies and a mandate, with a demand and a mediation left for the demo's user."""
    starts_on = TODAY - timedelta(days=300)
    for code, count in REPRESENTATIVES.items():
        place = stage.places.communities[code]
        action_kwargs: dict[str, Any] = {"by": stage.staff.viewers[f"{code.lower()}-secretary"], "now": now}

        supervisors = create_group(
            key=f"{code}:{GroupKind.SUPERVISORS}",
            kind=GroupKind.SUPERVISORS,
            name=place.name + "监督委员会",
            name_en=f"{place.name_en} Supervising Committee",
            place=place,
            **action_kwargs,
        )
        delegates = create_group(
            key=f"{code}:{GroupKind.DELEGATES}",
            kind=GroupKind.DELEGATES,
            name=place.name + "代表",
            name_en=f"{place.name_en} Representatives",
            place=place,
            **action_kwargs,
        )

        committee = stage.staff.groups[f"{code}:committee"]
        for group, names in ((committee, COMMITTEE[code]), (supervisors, SUPERVISORS[code])):
            for name in names:
                appoint_to_office(
                    group=group, title=gettext_noop("委员"), holder_name=name, starts_on=starts_on, **action_kwargs
                )

        people = _choose_representatives(place, TODAY, count)
        for person in people:
            add_group_member(group=delegates, person=person, on=starts_on, **action_kwargs)

        mandates.record_mandate(
            place=place,
            subjects=["report"],
            record="会议记录本第 12 页",
            starts_on=starts_on,
            ends_on=starts_on + timedelta(days=1460),
            **action_kwargs,
        )
        if len(people) == count:  # a demo with few residents has too few for the rest
            _seed_demand_and_mediation(place, TOPICS[code], people, **action_kwargs)


def _choose_representatives(place: Place, today: date, count: int) -> list[Person]:
    """Return up to `count` residents over thirty, no two from the same home."""
    adults = list_adult_residents(place.path, today).filter(birth_year__lt=today.year - 30).order_by("-pk")
    one_adult_by_home = {adult.place_id: adult for adult in adults}
    return list(one_adult_by_home.values())[:count]


def _seed_demand_and_mediation(place: Place, topic: str, people: list[Person], *, by: Viewer, now: datetime) -> None:
    """Seed a demand for a meeting that a quarter of the people sign, and a mediation between the last two."""
    demand = demands.start_meeting_demand(place=place, body="assembly", topic=topic, person=people[0], by=by, now=now)
    signers = people[: len(people) // 4]
    demands.sign_meeting_demand(number=demand.thread.number, people=signers, by=by, now=now)

    case = mediation.open_mediation_case(
        place=place,
        first=people[-1],
        second=people[-2],
        text="倒车碰坏了对方的三轮车，两家对修车的钱该出多少说不拢。",
        mediator=by.name,
        by=by,
        now=now,
    )
    mediation.record_party_consent(number=case.thread.number, party=1, answer="private", by=by, now=now)
