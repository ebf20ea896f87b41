"""Writing up meetings whose procedures ask for more: a supervisor in the chair, floor areas, or a draft to vote on."""

from __future__ import annotations

from datetime import timedelta

from mulin.apps.deliberation.models import Resolution
from mulin.core.groups.models import Group
from tests.apps.collective.village import Village
from tests.apps.governance.meeting_setup import Sitting, appoint_member, appoint_supervisor
from tests.browsing import Page
from tests.new_street import NOW, NewStreet
from tests.new_street import street as street  # noqa: PLC0414 - a fixture

YESTERDAY = NOW - timedelta(days=1)


def list_ticks(form: Page) -> list[str]:
    return list(form.main.xpath('.//input[@name="ticked"]/@value'))


def test_a_yearly_appraisal_needs_a_supervisor_in_the_chair(street: NewStreet) -> None:
    appoint_member(Group.objects.get(kind="committee"), "俞主任")
    appoint_supervisor(street.community)
    sitting = Sitting(street.community, "yearly_appraisal", "representative", listed=5, start=YESTERDAY)
    form = street.open(f"/desk/worklog/{sitting.number}/0/")

    form = form.send(ticked=list_ticks(form), names="严监督", chair="俞主任", **{"result-1": "已评议。"})

    assert "须由居（村）务监督委员会成员主持" in form.text
    assert "一年的事：已评议。" in form.submit(chair="严监督").text


def test_an_owners_vote_is_also_judged_by_floor_area(street: NewStreet) -> None:
    form = street.write_up(procedure="owners", entitled=6, **{"vote-text-0": "换物业", "vote-yes-0": 4, "vote-no-0": 2})
    assert "参与表决的面积（平方米）：请填写此项" in form.text

    page = form.submit(**{"vote-area-0": 600, "vote-area_yes-0": 200, "vote-area_all-0": 600})

    assert "赞成 200 平方米，通过需 300.01 平方米，未通过。" in page.follow("编辑").submit().text


def test_a_collective_votes_on_the_text_of_its_draft(street: NewStreet) -> None:
    village = Village(place=street.community)
    number = village.open_meeting(village.create_lease(asset="Z02"), ago=0)["number"]
    form = street.open(f"/desk/worklog/{number}/0/")
    mover, seconder, _third = village.books.group.meetings.get().roll.values_list("name", flat=True)
    (draft_text,) = form.main.xpath('.//textarea[@name="vote-text-1"]/text()')

    vote = {"vote-text-1": "另一个方案", "vote-yes-1": 3, "vote-mover-1": mover, "vote-seconder-1": seconder}
    form.submit(ticked=list_ticks(form), **vote)

    assert Resolution.objects.get().text == draft_text.strip()
