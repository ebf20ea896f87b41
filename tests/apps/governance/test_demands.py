"""Residents ask for a meeting.

In `town`, `gh` is an urban community and `yx` a village, where `town.stranger` is a worker. `NOW` is 24 November 2026.
Starting a demand also signs it. The `town` fixture runs the integrity checks ("verify") after each test.
"""

from __future__ import annotations

from datetime import date

import pytest
from django.http import Http404
from django.test import Client

from mulin.apps.governance import queries
from mulin.apps.governance.actions import demands
from mulin.apps.governance.models import Demand
from mulin.apps.governance.rules import DemandSupport
from mulin.core.gate import SYSTEM
from mulin.core.meetings import actions as meetings
from mulin.core.notifications.models import Notification
from mulin.core.people import personal_data
from mulin.core.people.models import Person
from mulin.core.records import checks, tasks
from mulin.core.refusals import Refusal
from tests.apps.governance.meeting_setup import ACTING, add_resident, appoint_member, as_resident
from tests.core.street_setup import NOW, later, make_group, make_viewer, sign_in_with_role
from tests.news_stories import list_lines


@pytest.fixture
def people(town):
    """Twenty-one adults behind eleven doors: three adults or two households are a tenth.

    The first three are 王甲 and 王乙 at door 3-101, and 王丙 at 3-102.
    """
    return [
        add_resident(f"王{name}", town.at(f"3-{101 + index // 2}"), phone=f"000000010{index:02}")
        for index, name in enumerate("甲乙丙丁戊己庚辛壬癸子丑寅卯辰巳午未申酉戌")
    ]


def start_demand(town, initiator, body="assembly", **options):
    return demands.start_meeting_demand(
        place=town.gh, body=body, topic="加装电梯", person=initiator, by=as_resident(initiator), now=NOW, **options
    ).thread.number


def get_missing_signatures():
    return {support.way: support.missing for support in Demand.objects.get().support}


def has_demanded_meeting_task(town):
    return bool(tasks.list_open_tasks(town.secretary, now=NOW, only="governance.demanded"))


def test_enough_signatures_bring_a_meeting_that_cancelling_does_not_remove(town, people):
    number = start_demand(town, people[0])

    new_count = demands.sign_meeting_demand(number=number, people=[people[0], people[1], people[1]], **ACTING)

    assert new_count == 1  # the initiator has signed already
    assert get_missing_signatures() == {"adults": 1, "households": 1}
    assert not has_demanded_meeting_task(town)

    demands.sign_meeting_demand(number=number, people=[people[2]], **ACTING)
    assert has_demanded_meeting_task(town)

    meeting = queries.list_demanded_meetings(number, "assembly").get().thread.number
    meetings.call_meeting(number=meeting, starts_at=later(days=10), room="礼堂", **ACTING)
    assert not has_demanded_meeting_task(town)
    assert {notification.person for notification in Notification.objects.filter(about=meeting)} == set(people[:3])

    meetings.cancel_meeting(number=meeting, reason="下雪", **ACTING)
    assert has_demanded_meeting_task(town)
    assert queries.list_demanded_meetings(number, "assembly").get().state == "wanted"

    with pytest.raises(Refusal, match="已结束"):
        demands.withdraw_demand_signature(number=number, person=people[0], **ACTING)


def test_only_local_adults_sign_and_each_only_in_their_own_name(town, people):
    number = start_demand(town, people[0])
    # `of_age` says that a birthday was checked. That matters only in the year of turning 18, and the child is 17.
    for ineligible_person in (add_resident("小孩", town.door, birth_year=2009), add_resident("外村人", town.yx)):
        with pytest.raises(Refusal, match=r"未满 18 周岁|没有表决权"):
            demands.sign_meeting_demand(number=number, people=[ineligible_person], of_age=True, **ACTING)

    for by in (as_resident(people[0]), town.stranger):
        with pytest.raises(Http404):
            demands.sign_meeting_demand(number=number, people=[people[1]], by=by, now=NOW)

    # A signer may withdraw her own signature. It was the only one, and a demand without signatures is closed.
    demands.withdraw_demand_signature(number=number, person=people[0], by=as_resident(people[0]), now=NOW)

    assert Demand.objects.get().state == "closed"


def test_only_representatives_demand_their_meeting(town, people):
    body = make_group(town.gh, "GH:delegates", "delegates", "居民代表")
    for representative in people[:6]:
        appoint_member(body, person=representative)
    with pytest.raises(Refusal, match="不是已登记的代表"):
        start_demand(town, people[6], "delegates")

    start_demand(town, people[0], "delegates")

    assert get_missing_signatures() == {"representatives": 1}  # a fifth of six is two


def test_owners_count_once_for_each_home_of_their_building(town, people):
    number = start_demand(town, people[0], "owners", area=town.three)
    demands.sign_meeting_demand(number=number, people=people[:4], **ACTING)
    # The four live in two homes; a fifth of the building's homes is three.
    assert get_missing_signatures() == {"owners": 1}


@pytest.mark.both_databases
def test_the_committee_cannot_stop_a_demand(town, people):
    arguments = {"number": start_demand(town, people[0]), "reason": "辱骂他人", "now": NOW}
    with pytest.raises(Http404):
        demands.stop_meeting_demand(by=town.secretary, **arguments)
    demands.stop_meeting_demand(by=make_viewer("office", town.street), **arguments)

    assert "加装电梯" not in Client().get(f"/demands/{arguments['number']}/").text


def test_a_sheet_is_taken_whole_and_the_public_sees_only_numbers(town, people):
    address = f"/demands/{start_demand(town, people[0])}/"
    worker = sign_in_with_role("worker", town.gh)

    # Nobody is called 查无此人, so 王乙 is not entered either.
    response = worker.post(address, {"do": "sheet", "names": "王乙\n查无此人"})
    assert response.status_code == 422
    assert get_missing_signatures()["adults"] == 2

    response = worker.post(address, {"do": "sheet", "names": "1. 王乙 3-101\n\n王甲"}, follow=True)
    assert "新登记 1 人" in response.text  # 王甲 started the demand, so only 王乙 is new

    public_page = Client().get(address).text
    assert "按成年居民计：还差 1 个签名" in public_page
    assert "王乙" not in public_page

    anonymous_response = Client().post(address, {"do": "sheet", "names": "王丙"})
    assert anonymous_response.status_code == 404


def test_verify_accepts_an_erased_signer_and_finds_a_changed_count(town, people):
    number = start_demand(town, people[0])

    erasure = personal_data.find_personal_data_store("governance").erase(people[0], town.secretary, NOW)

    assert erasure.gone == 1  # her signature no longer names her

    # `counts` holds the stored numbers of signatures, and emptying it is the forgery.
    original_demand = Demand.objects.get()
    Demand.objects.update(counts=[])
    assert [finding.where for finding in checks.run_integrity_checks()] == [number]

    # With the forgery undone and the signer still erased, the checks after the test must find nothing.
    original_demand.save()


def test_a_tenth_of_the_adults_or_of_the_households_is_enough_and_starts_thirty_days(town, people):
    number = start_demand(town, people[0])
    assert Demand.objects.get().support == [
        DemandSupport("adults", signed=1, total=21, needed=3),
        DemandSupport("households", signed=1, total=11, needed=2),
    ]

    demands.sign_meeting_demand(number=number, people=[people[2]], by=SYSTEM, now=later(days=2))
    demand = Demand.objects.get()
    assert get_missing_signatures() == {"adults": 1, "households": 0}
    assert (demand.state, demand.due_on) == ("reached", date(2026, 12, 26))  # 30 days from 26 November
    (next_step,) = list_lines("demand", date(2026, 11, 30))
    assert next_step.startswith("根据居民联名提议，应于12月26日前召开")


def test_a_village_counts_adults_only(town):
    # Eleven adults live behind two doors. If households counted, the first signature would be enough.
    villagers = [add_resident(f"村民{index:02}", town.at(f"6-{101 + index // 6}", town.yx)) for index in range(11)]
    demand = demands.start_meeting_demand(place=town.yx, body="assembly", topic="修路", person=villagers[0], **ACTING)
    assert demand.support == [DemandSupport("adults", signed=1, total=11, needed=2)]
    assert demand.state == "open"


def test_signer_counts_until_leaving_and_for_no_household_without_a_door(town, people):
    initiator = people[20]  # the only one behind her door
    number = start_demand(town, initiator)
    demands.sign_meeting_demand(number=number, people=[add_resident("没有门牌", town.gh)], **ACTING)
    Person.objects.filter(pk=initiator.pk).update(left_on=date(2026, 12, 1))

    demand = Demand.objects.get()
    assert list(queries.count_valid_demand_signatures(demand, date(2026, 11, 30))) == [
        DemandSupport("adults", signed=2, total=22, needed=3),
        DemandSupport("households", signed=1, total=11, needed=2),
    ]
    assert list(queries.count_valid_demand_signatures(demand, date(2026, 12, 1))) == [
        DemandSupport("adults", signed=1, total=21, needed=3),
        DemandSupport("households", signed=0, total=10, needed=1),
    ]


def test_a_third_of_the_representatives_demand_an_assembly(town, people):
    body = make_group(town.gh, "GH:delegates", "delegates", "居民代表")
    for representative in people[1:5]:
        appoint_member(body, person=representative)
    demands.sign_meeting_demand(number=start_demand(town, people[0]), people=[people[1]], **ACTING)

    assert Demand.objects.get().support[-1] == DemandSupport("representatives", signed=1, total=4, needed=2)


def test_one_person_has_started_three_open_demands_at_most(town, people):
    def begin(topic, initiator):
        return demands.start_meeting_demand(
            place=town.gh, body="assembly", topic=topic, person=initiator, **ACTING
        ).thread.number

    demands.sign_meeting_demand(number=begin("别人发起的", people[1]), people=[people[0]], **ACTING)
    for topic in ("电梯", "停车", "路灯"):
        begin(topic, people[0])
    with pytest.raises(Refusal, match="最多同时发起 3 份"):
        begin("绿化", people[0])
