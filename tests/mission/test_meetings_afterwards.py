"""Hearings and councils that are held on paper and written up in one form, in a community with two staff."""

from __future__ import annotations

from datetime import date
from typing import Any

import pytest
from django.urls import reverse
from django.utils import timezone
from time_machine import TimeMachineFixture

from mulin.apps.deliberation.models import Resolution
from mulin.apps.press.models import Article
from mulin.apps.timebank.models import Help
from mulin.core.access.models import Login
from mulin.core.access.viewers import build_login_viewer
from mulin.core.gate import SYSTEM
from mulin.core.groups.models import Group
from mulin.core.meetings.actions import answer_invitation, invite_to_meeting
from mulin.core.meetings.models import Meeting
from tests.browsing import Page
from tests.mission.installation import FORTY_RESIDENTS, PASSER_BY, SECRETARY, WORKER, Installation
from tests.mission.second_people import hand_over
from tests.new_street import build_photo, read_word_text
from tests.open_tasks import list_tasks_starting_with

MEMBERS = FORTY_RESIDENTS[:9]
FIRST, SECOND, THIRD = MEMBERS[:3]


def fill_row(prefix: str, index: int | str, **values: Any) -> dict[str, Any]:
    return {f"{prefix}-{column}-{index}": value for column, value in values.items()}


def find_opinion(form: Page, text: str) -> str:
    """Return the ending of the field names of a stored opinion."""
    (name,) = form.main.xpath(".//textarea[normalize-space()=$text]/@name", text=text)
    return str(name).removeprefix("opinion-text-")


def call_past_meeting(site: Installation, way: str, **typed: Any) -> Page:
    form = site.open("/desk/meetings/new/", SECRETARY).submit(way=way, title="车棚改造")
    return form.submit(starts_at="2026-11-30T14:00", room="会议室", entitled=9, **typed)


@pytest.mark.main_path("meetings")
def test_a_hearing_goes_from_its_notice_to_published_answers_in_five_forms(
    small_site: Installation, time_machine: TimeMachineFixture
) -> None:
    small_site.sent_forms.clear()
    form = small_site.open("/desk/meetings/new/", SECRETARY).submit(way="居民听证会", title="停车收费听证会")
    hearing = form.submit(starts_at="2026-12-10T14:00", room="会议室")
    hearing.follow("新增议题").submit(title="停车每月收费100元")
    hearing.follow("应到名单").follow("新增人员").press("加入名单", names="\n".join(MEMBERS), affected="on")
    public_url = hearing.url.removeprefix("/desk")
    assert "停车每月收费100元" in small_site.open(public_url, PASSER_BY).text

    small_site.move_to(time_machine, "2026-12-11T09:00")
    form = small_site.open(hearing.url, SECRETARY).follow("补记")
    typed = {
        **form.choose(*MEMBERS[:6]),
        **fill_row(
            "opinion", 0, speaker=FIRST, side="against", text="老人应当减半。", answer="adopted", reason="减半收费。"
        ),
        **fill_row(
            "opinion", 1, speaker=SECOND, side="for", text="第二辆加价。", answer="refused", reason="明年再议。"
        ),
        "result-1": "照意见修改后施行。",
    }
    record = form.submit(posted_on="2026-12-01", headcount=20, **typed)

    assert len(small_site.sent_forms) == 5
    public_text = small_site.open(public_url, PASSER_BY).text
    assert all(text in public_text for text in ("老人应当减半。", "减半收费。", "明年再议。", "到会 20 人"))
    assert FIRST not in public_text

    paper = read_word_text(record.follow("下载台账").content)
    assert paper.startswith("桂花社区居民听证会记录")
    assert f"{SECOND}（赞成）：第二辆加价。\n答复（未采纳）：明年再议。" in paper
    assert "决定：照意见修改后施行。" in paper

    # One opinion was misheard. The other's answer is corrected in a form that was opened before that was put right.
    form = record.follow("编辑")
    record.follow("编辑").submit(**fill_row("opinion", find_opinion(form, "老人应当减半。"), text="八十岁以上减半。"))
    question = form.send(**fill_row("opinion", find_opinion(form, "第二辆加价。"), reason="六月再议。"))
    assert "同事刚修改或删除了部分意见" in question.text

    record = question.submit()
    assert "第二辆加价。 答复（未采纳）：六月再议。" in record.text
    assert "八十岁以上减半。 答复（采纳）：减半收费。" in record.text
    assert "老人应当减半。" not in small_site.open(public_url, PASSER_BY).text


def test_a_councils_vote_keeps_its_checks_and_makes_a_resolution(small_site: Installation) -> None:
    council = call_past_meeting(small_site, "council")
    vote = fill_row("vote", 1, text="加两排插座", yes=4, no=1, recused=THIRD, mover=FIRST, seconder=SECOND)
    ratings = fill_row("rating", 0, text="物业服务", good=4, poor=2)
    days = {"posted_on": "2026-11-25", "material_on": "2026-11-25"}

    form = council.follow("补记").send(names=" ".join(MEMBERS[:6]), **days, **vote, **ratings)
    assert "应到 9 人，在场 6 人，其中回避 1 人，至少需 6 人" in form.text
    form = form.send(names=" ".join(MEMBERS[:7]))
    assert "6 人有表决权，但票数合计为 5 票" in form.text
    stale_form = council.follow("补记")
    record = form.submit(**fill_row("vote", 1, abstain=1))
    assert "未重复保存" in form.submit(**fill_row("vote", 1, abstain=1)).text
    assert "“下次再议”未保存" in stale_form.send(**{"result-1": "下次再议"}).text
    assert "本次填写的票数未保存" in stale_form.send(**vote).text

    assert "赞成 4 票，反对 1 票，弃权 1 票；通过需 4 票赞成，通过。" in record.text
    assert "车棚改造：表决通过“加两排插座”" in record.text
    assert "加两排插座" in small_site.open("/desk/resolutions/", SECRETARY).text
    assert "“物业服务”：6人参加评议，满意4人，不满意2人。" in council.open("?do=minutes").text


def test_a_hearing_needs_its_quorum_and_speakers_who_came(small_site: Installation) -> None:
    hearing = call_past_meeting(small_site, "hearing")
    opinion = fill_row("opinion", 0, speaker=MEMBERS[8], side="ask", text="何时开工？")

    form = hearing.follow("补记").send(names=" ".join(MEMBERS[:5]), posted_on="2026-11-20", postponed=[1], **opinion)
    assert "在场 5 人，至少需 6 人" in form.text
    form = form.send(names=" ".join(MEMBERS[:6]))
    assert f"参加人员中没有“{MEMBERS[8]}”" in form.text
    form.submit(names=" ".join(MEMBERS))

    public_text = small_site.open(hearing.url.removeprefix("/desk"), PASSER_BY).text
    assert "留待下次" in public_text
    assert "何时开工？" in public_text


def test_a_council_that_was_never_called_is_one_form(small_site: Installation) -> None:
    typed = {
        **fill_row("opinion", 0, speaker=FIRST, side="against", text="太贵。", answer="partly", reason="先装一排。"),
        **fill_row("vote", 0, text="加插座", yes=4, no=2, recused=WORKER),
    }
    form = small_site.open("/desk/worklog/new/", WORKER)
    form = form.send(category="talk", procedure="council", title="车棚", day="2026-11-30", entitled=9, **typed)
    assert "回避人员，不能登记票数" in form.text

    record = form.submit(**fill_row("vote", 0, recused=THIRD))

    paper = read_word_text(record.follow("编辑").submit(room="车棚").follow("下载台账").content)
    assert paper.startswith("桂花社区居民议事会记录")
    assert f"{FIRST}（反对）：太贵。\n答复（部分采纳）：先装一排。" in paper
    assert f"通过需 4 票赞成，通过。{THIRD}回避。" in paper

    draft = record.follow("写成报道").submit()
    draft.follow("提交审核").submit()
    small_site.open(draft.url, SECRETARY).follow("审核发布").submit()
    article = small_site.open(reverse("search", query={"q": Article.objects.get().thread.number}), PASSER_BY)
    assert all(text in article.text for text in ("有人（反对）：太贵。", "答复（部分采纳）：先装一排。", "赞成 4 票"))
    assert not any(name in article.text for name in MEMBERS)


def test_an_uncalled_hearings_opinion_is_a_task_until_it_is_answered(small_site: Installation) -> None:
    form = small_site.open("/desk/worklog/new/", WORKER)
    opinion = fill_row("opinion", 0, text="太贵。")
    form.submit(category="talk", procedure="hearing", title="停车", day="2026-10-10", **opinion)
    viewer = build_login_viewer(Login.objects.get(username=SECRETARY), today=timezone.localdate())

    (task,) = list_tasks_starting_with("meetings.", viewer, now=timezone.now())
    assert task.due == date(2026, 12, 8)

    form = small_site.open(task.url, SECRETARY)
    form.submit(**fill_row("opinion", find_opinion(form, "太贵。"), answer="adopted", reason="减半。"))
    assert list_tasks_starting_with("meetings.", viewer, now=timezone.now()) == []


def test_the_first_number_leads_to_a_record_that_was_restored_and_retyped(small_site: Installation) -> None:
    record = small_site.open("/desk/worklog/new/", WORKER).submit(category="talk", title="车棚", day="2026-11-30")
    first_number = Meeting.objects.get().thread.number
    colleagues_form = small_site.open(record.url, SECRETARY).follow("编辑")

    restored = record.follow("删除").submit().follow("恢复已删除的记录").submit()
    assert restored.url == record.url
    assert "多装插座" in colleagues_form.send(agreed="多装插座").text
    activity = restored.follow("编辑").submit(category="activity")

    assert activity.follow("删除").submit().follow("恢复已删除的记录").submit().url == activity.url
    assert record.open(record.url).url == activity.url
    search_url = reverse("search", query={"q": first_number})
    assert record.open(search_url).url == activity.url
    assert "车棚" not in small_site.open(search_url, PASSER_BY).text


def test_an_invitee_loses_her_remark_with_the_date_and_is_ticked_as_present(small_site: Installation) -> None:
    talk = call_past_meeting(small_site, "talk")
    talk.follow("修改时间地点").submit(starts_at="2026-12-05T14:00")
    arguments: dict[str, Any] = {"number": Meeting.objects.get().thread.number, "by": SYSTEM, "now": timezone.now()}
    unit = Group.objects.get(kind="office")
    invitation = invite_to_meeting(unit=unit, **arguments)
    answer_invitation(invited=invitation.uuid, answer="comes", words="下午准时到", **arguments)

    talk.follow("修改时间地点").submit(starts_at="2026-11-30T19:00")
    form = talk.follow("补记")
    form.submit(**form.choose(unit.name))

    public_text = small_site.open(talk.url.removeprefix("/desk"), PASSER_BY).text
    assert f"{unit.name} 已到会" in public_text
    assert "下午准时到" not in public_text


def test_a_room_with_too_few_seats_is_pointed_out(small_site: Installation) -> None:
    form = small_site.open("/desk/nearby/", WORKER).follow("新增设施")
    form.submit(need="活动室", name="桂花活动室", source="实地看过", capacity=8)
    form = call_past_meeting(small_site, "council").follow("修改时间地点")

    page = form.submit(starts_at="2026-12-10T14:00", room="桂花活动室")

    assert "桂花活动室只有 8 个座位，本次会议应到 9 人" in page.text


def test_an_assembly_resolves_after_the_party_bodys_discussion(small_site: Installation) -> None:
    vote = fill_row("vote", 1, text="加插座", yes=5, mover=FIRST, seconder=SECOND)
    form = call_past_meeting(small_site, "assembly").follow("补记")
    form = form.send(names=" ".join(MEMBERS[:5]), posted_on="2026-11-10", material_on="2026-11-10", **vote)
    assert "须先经党组织研究讨论" in form.text

    form.submit(party_on="2026-11-09", party_record="支委会记录")

    assert Resolution.objects.get().text == "加插座"


def test_an_owners_meeting_without_its_quorum_is_recorded_as_a_talk(small_site: Installation) -> None:
    vote = fill_row("vote", 1, text="换物业", yes=2, area=200, area_yes=200, mover=FIRST, seconder=SECOND)
    form = call_past_meeting(small_site, "owners", part="桂花园", area=900).follow("补记")
    form = form.send(names=f"{FIRST} {SECOND}", posted_on="2026-11-10", material_on="2026-11-10", **vote)
    assert "在场 2 人，至少需 6 人" in form.text

    assert "“换物业”：赞成 2 票" in form.submit(is_informal="on").text
    assert Meeting.objects.get().kind == "talk"
    assert not Resolution.objects.exists()


def test_the_only_branch_convenes_a_party_meeting(small_site: Installation) -> None:
    assert "会议时间已过" in call_past_meeting(small_site, "party_council").text
    assert Meeting.objects.get().convenor == Group.objects.get(kind="branch")


def test_a_day_of_service_is_restored_although_its_hours_now_clash(small_site: Installation) -> None:
    typed = {"category": "service", "day": "2026-11-28", "clock": "09:00", "minutes": 60}
    record = small_site.open("/desk/worklog/new/", WORKER).submit(title="扫楼道", names=FIRST, **typed)
    form = record.follow("删除").submit().follow("恢复已删除的记录")
    small_site.open("/desk/worklog/new/", WORKER).submit(title="理发", names=FIRST, **typed)

    record = form.submit()
    assert f"{FIRST}在该时段已有服务记录" in record.text

    record.follow("编辑").submit(clock="14:00")
    assert Help.objects.filter(state="given").count() == 2


def test_a_secretary_who_moved_the_motion_hands_the_form_to_her_worker(small_site: Installation) -> None:
    council = call_past_meeting(small_site, "council")
    form_url = council.follow("补记").url
    assert small_site.open(form_url, WORKER).status == 404
    hand_over(council, WORKER)

    vote = fill_row("vote", 1, text="加插座", yes=6, mover=SECRETARY, seconder=SECOND)
    form = small_site.open(council.url, WORKER).follow("补记")
    record = form.submit(
        names=" ".join([SECRETARY, *MEMBERS[:5]]), posted_on="2026-11-25", material_on="2026-11-25", **vote
    )

    assert "表决通过“加插座”" in read_word_text(record.follow("下载台账").content)


def test_a_handed_talk_does_not_list_the_branchs_members(small_site: Installation) -> None:
    talk = hand_over(call_past_meeting(small_site, "talk"), WORKER)
    listing = {"group": str(Group.objects.get(kind="branch").uuid), "list_members": "1"}

    assert FIRST in talk.follow("补记").submit(**listing).text
    assert FIRST not in small_site.open(talk.url, WORKER).follow("补记").submit(**listing).text


def test_a_form_outlives_the_deletion_of_its_record(small_site: Installation) -> None:
    form = small_site.open("/desk/worklog/new/", WORKER)
    record = form.submit(category="talk", title="车棚", day="2026-11-30", names=f"{FIRST} {SECOND}")
    form = record.follow("编辑")
    small_site.open(record.url, SECRETARY).follow("删除").submit()

    question = form.send(agreed="多装插座\n年底完工", photo=build_photo())
    assert "该记录已被删除" in question.text
    assert record.open(record.url).status == 404

    record = question.press("恢复并保存")
    assert all(text in record.text for text in ("多装插座 年底完工", FIRST, SECOND))
    assert len(record.main.xpath(".//img")) == 1
    assert "未重复保存" in question.press("恢复并保存").text


@pytest.mark.parametrize("way", ["居民听证会", "民生恳谈会"])
def test_a_meeting_that_was_written_up_leaves_no_minutes_overdue(
    small_site: Installation, time_machine: TimeMachineFixture, way: str
) -> None:
    form = small_site.open("/desk/meetings/new/", SECRETARY).submit(way=way, title="停车收费")
    meeting = form.submit(starts_at="2026-12-10T14:00", room="会议室")
    meeting.follow("新增议题").submit(title="停车每月收费100元")
    is_hearing = way == "居民听证会"
    if is_hearing:
        meeting.follow("应到名单").follow("新增人员").press("加入名单", names="\n".join(MEMBERS), affected="on")

    small_site.move_to(time_machine, "2026-12-11T09:00")
    form = small_site.open(meeting.url, SECRETARY).follow("补记")
    attendance = {"posted_on": "2026-12-01", **form.choose(*MEMBERS[:6])} if is_hearing else {}
    form.submit(headcount=20, **attendance, **{"result-1": "照此施行。"})

    small_site.move_to(time_machine, "2027-03-01T09:00")
    assert Meeting.objects.get().procedure
    assert "公布纪要" not in small_site.open("/desk/tasks/", SECRETARY).text
    record = small_site.open(meeting.url, SECRETARY)
    assert "逾期" not in record.text
    assert "逾期" not in record.follow("公布纪要").text
