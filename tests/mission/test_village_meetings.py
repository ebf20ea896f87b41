"""A village's statutory meetings, held on paper on 30 November and written up by its two staff."""

from __future__ import annotations

from datetime import date
from typing import Any

import pytest
from django.utils import timezone

from mulin.apps.deliberation.models import Resolution
from mulin.apps.governance.queries import list_regular_meetings
from mulin.core.meetings.models import Meeting
from mulin.core.places.models import Place
from mulin.core.worklog.models import Writeup
from tests.browsing import Page
from tests.mission.installation import FORTY_RESIDENTS, PASSER_BY, SECRETARY, WORKER, Installation
from tests.mission.second_people import SUPERVISOR, hand_over
from tests.mission.test_meetings_afterwards import FIRST, SECOND, call_past_meeting, fill_row

DELEGATES = FORTY_RESIDENTS[:4]
PAPERS = {"posted_on": "2026-11-10", "material_on": "2026-11-10"}
SITTING: dict[str, Any] = {"names": " ".join(DELEGATES), **PAPERS}
VOTE = fill_row("vote", 1, text="修村道", yes=4, mover=FIRST, seconder=SECOND)


@pytest.fixture
def village(small_site: Installation) -> Installation:
    Place.objects.filter(kind="community").update(kind="village")
    return small_site


def fill_roll(writeup_form: Page) -> None:
    form = writeup_form.follow("应到名单").follow("新增人员")
    form.press("加入名单", names="\n".join(DELEGATES), capacity="representative")
    form.open(form.url).press("加入名单", names=SECRETARY, capacity="committee", of_age="on")


def map_meetings_held() -> dict[str, date]:
    ((_place, meetings),) = list_regular_meetings(Place.objects.filter(kind="village"), timezone.localdate())
    return {meeting.procedure.code: meeting.last for meeting in meetings if meeting.last}


def test_representatives_decide_for_everybody_only_under_a_mandate(village: Installation) -> None:
    form = call_past_meeting(village, "village_delegates", women=2).follow("补记")
    assert "须先补齐应到名单" in form.text
    fill_roll(form)

    form = form.send(party_on="2026-11-09", party_record="支委会记录", **SITTING, **VOTE)
    assert form.main.xpath('.//*[@aria-invalid="true"]/@name') == ["vote-subject-1"]
    form = form.send(**fill_row("vote", 1, subject="everybody"))
    assert "代表会议须经居民（村民）会议授权" in form.text

    period = {"starts_on": "2026-01-10", "ends_on": "2027-01-10"}
    form.follow("登记授权").submit(record="村民会议记录第3页", subjects=["everybody"], **period)
    form.submit()

    assert Resolution.objects.get().text == "修村道"
    assert map_meetings_held() == {"village_delegates": date(2026, 11, 30)}


def test_an_appraisal_keeps_its_chair_and_the_worker_enters_the_secretarys_votes(village: Installation) -> None:
    meeting = call_past_meeting(village, "village_appraisal", women=2)
    form = meeting.follow("补记")
    fill_roll(form)
    names = " ".join([*DELEGATES, SUPERVISOR])
    form = form.send(names=names, chair=SUPERVISOR, **PAPERS, **{"result-1": "已评议。"})
    assert "须由居（村）务监督委员会成员主持" in form.text

    group = meeting.open("/desk/groups/new/").submit(name="村务监督委员会", kind="supervisors", place="桂花社区")
    group.follow("添加成员").submit(text=SUPERVISOR).submit()
    count = form.submit().follow("民主评议计票")
    line = Meeting.objects.get().roll.get(name=SECRETARY).uuid
    votes = {f"{line}-fit": 3, f"{line}-fair": 1, f"{line}-unfit": 0}
    assert "被评议人不能登记票数" in count.send(**votes).text

    hand_over(meeting, WORKER)
    village.open(count.url, WORKER).submit(**votes)
    assert map_meetings_held()["village_appraisal"] == date(2026, 11, 30)


def test_a_collectives_delegates_resolve_once_they_are_listed(village: Installation) -> None:
    village.open("/collective/", SECRETARY).follow("建账").submit(place="桂花社区", name="桂花经济合作社")
    form = call_past_meeting(village, "member_delegates").follow("补记")
    assert "代表还差 21 人" in form.text
    form.follow("应到名单").follow("新增人员").press("加入名单", names="\n".join(FORTY_RESIDENTS[:21]))

    record = form.submit(names=" ".join(FORTY_RESIDENTS[:14]), **PAPERS, **VOTE | {"vote-yes-1": 14})

    assert "通过需 14 票赞成，通过。" in record.text
    assert Resolution.objects.get().text == "修村道"


@pytest.mark.parametrize("way", ["village_assembly", "village_delegates", "village_appraisal"])
def test_a_meeting_outside_its_procedure_resolves_nothing_and_meets_no_duty(village: Installation, way: str) -> None:
    meeting = call_past_meeting(village, way, women=2)
    record = meeting.follow("补记").submit(is_informal="on", **SITTING, **VOTE)
    record = record.follow("编辑").submit(procedure=way, entitled=4, agreed="尽快开工")

    assert "“修村道”：赞成 4 票" in record.text
    assert not Resolution.objects.exists()
    assert map_meetings_held() == {}
    assert Meeting.objects.values_list("kind", "procedure").get() == ("talk", "")
    assert not any(step in meeting.open(meeting.url).text for step in ("登记表决结果", "民主评议计票", "修改时间地点"))
    assert "修村道" not in village.open(meeting.url.removeprefix("/desk"), PASSER_BY).text


def test_a_sign_in_meanwhile_does_not_make_an_informal_vote_binding(village: Installation) -> None:
    meeting = call_past_meeting(village, "village_assembly")
    form = meeting.follow("补记")
    meeting.follow("进入会场").press("全部签到", sheet=FIRST)

    assert "不能再记为“未按规程召开”" in form.send(is_informal="on", **SITTING, **VOTE).text


def test_an_assembly_needs_its_quorum_even_without_a_vote(village: Installation) -> None:
    form = call_past_meeting(village, "village_assembly").follow("补记")

    assert "在场 4 人，至少需 5 人" in form.send(**SITTING, **{"result-1": "听取了报告。"}).text
    assert map_meetings_held() == {}


def test_a_members_review_outside_its_procedure_is_no_party_assembly(village: Installation) -> None:
    call_past_meeting(village, "members_review").follow("补记").submit(is_informal="on", **SITTING, **VOTE)

    assert Writeup.objects.values_list("category", "counts_as").get() == ("work", "")
