"""A secretary and one worker take every step that checks another; what both must leave goes to a supervisor."""

from __future__ import annotations

from typing import Any

import pytest
from django.urls import reverse
from django.utils import timezone
from time_machine import TimeMachineFixture

from mulin.apps.care.models import Pair
from mulin.apps.timebank.models import Help, Holder
from mulin.apps.voice.models import Voice
from mulin.core.gate import SYSTEM
from mulin.core.notifications.models import Notification
from mulin.core.people.actions import record_departure
from mulin.core.people.models import Person
from tests.mission.installation import (
    RESIDENTS,
    SECRETARY,
    THIRTY_PARTY_MEMBERS,
    WORKER,
    Installation,
    build_csv,
    run_jobs,
)
from tests.mission.second_people import (
    SUPERVISOR,
    act_on_all_rows,
    appoint_supervisor,
    hand_over,
    list_credited_minutes,
    open_only_task,
    open_sheet,
    type_rows,
)


@pytest.mark.main_path("timebank")
def test_ten_volunteers_without_cards_get_their_hours_in_two_forms(small_site: Installation) -> None:
    rows = type_rows(
        "高立群,2026-11-28,9:00,1.5", *(f"{name},,,2" for name in RESIDENTS[1:9]), "林小雨 13900001111,,14:00,3"
    )

    saved = open_sheet(small_site).press("保存", **rows)
    assert "已登记 10 条，待审核。可由桂明月（社区书记）办理。" in saved.text
    assert not Holder.objects.exists()

    act_on_all_rows(small_site.open("/desk/hours/", SECRETARY), "approve")

    assert list_credited_minutes() == [90, 120, 120, 120, 120, 120, 120, 120, 120, 180]
    assert Holder.objects.count() == 10
    assert len(small_site.sent_forms) == 2


@pytest.mark.both_databases
def test_who_typed_a_sheet_cannot_credit_it_but_can_take_it_back(small_site: Installation) -> None:
    sheet = open_sheet(small_site)
    rows = type_rows("高立群,2026-11-28,9:00,1", "贺敏,,,2")
    sheet.press("保存", **rows)
    listing = sheet.press("保存", **rows)  # pressed twice

    assert "须由志愿者和记录人以外的人确认" in act_on_all_rows(listing, "approve").text
    assert list_credited_minutes() == []

    act_on_all_rows(listing, "refuse", why="日期录错")
    assert list(Help.objects.values_list("state", flat=True)) == ["refused", "refused"]
    assert not Notification.objects.filter(text__contains="日期录错").exists()

    assert "已登记 2 条" in open_sheet(small_site).press("保存", **rows).text
    assert "高立群在该时段已有服务记录" in open_sheet(small_site).send(**rows).text


def test_a_file_is_shown_first_and_a_faulty_sheet_saves_nothing(small_site: Installation) -> None:
    file = build_csv(
        "十一月志愿服务登记表",
        "序号,姓名,住址,服务日期,开始时间,服务时长（小时）,签名",
        "1,高立群,1幢101,2026.11.28,9:00,2,高",
        "2,贺明,,,,半天,贺",
        "3,高立群,,,10:00,1,高",
    )
    shown = open_sheet(small_site).press("读入文件", file=file)
    assert "已读入 3 行，尚未保存。" in shown.text
    assert "未读入的列：序号、签名。" in shown.text

    unread = shown.send()
    assert "第 2 行小时数：请填写不超过 12 的小时数" in unread.text
    assert "“贺明”" in unread.text

    overlapping = unread.send(**{"helper-2": "贺敏", "hours-2": "4"})
    assert "第 3 行志愿者：高立群在该时段已有服务记录" in overlapping.text
    assert not Help.objects.exists()

    assert "已登记 3 条" in overlapping.submit(**{"began-3": "14:00"}).text

    too_long = build_csv("姓名,日期", *["贺敏,2026-11-28"] * 101)
    assert "本表最多 100 行" in open_sheet(small_site).press("读入文件", file=too_long).text


@pytest.mark.both_databases
def test_what_both_had_a_hand_in_goes_to_the_supervisor(
    small_site: Installation, time_machine: TimeMachineFixture
) -> None:
    record = open_sheet(small_site).press("保存", **type_rows("高立群,2026-11-30,9:00,1,贺敏")).open_first_row()
    open_only_task(small_site, SECRETARY, "hours.approve").submit()
    assert list_credited_minutes() == [60]

    form = record.open("?do=object")
    disputed = form.submit(**form.choose("未提供服务"))
    assert "目前无人可以办理。请管理员周敏为未经手此事的人授予“居务监督员”角色。" in disputed.text

    appoint_supervisor(small_site)
    assert "可通过“交给他人办理”交给马凤仙。" in record.open(record.url).text

    small_site.move_to(time_machine, "2026-12-02T09:30")
    small_site.move_to(time_machine, "2026-12-03T09:30")
    texts = Notification.objects.filter(person__name=SUPERVISOR).values_list("text", flat=True)
    assert list(texts) == ["有 1 件事需要您以居务监督员的身份办理，请登录工作台查看待办。"]

    step = open_only_task(small_site, SUPERVISOR, "steps.handed")
    assert step.open("?do=people").status == 404
    step.follow("处理异议").submit(counts="no", answer="当天没有上门")
    assert list_credited_minutes() == []


@pytest.mark.both_databases
def test_the_worker_reviews_what_the_secretary_wrote(small_site: Installation) -> None:
    editor = small_site.open("/desk/press/new/", SECRETARY)
    draft = editor.submit(title="冬至包饺子", text="冬至上午在活动室包饺子，欢迎大家参加。")
    waiting = draft.open("?do=send").submit()
    assert "可由王芳（社工）办理。" in waiting.text

    published = open_only_task(small_site, WORKER, "press.review").follow("审核发布").submit()
    assert "已发布。" in published.text
    assert published.open("?do=withdraw").status == 404

    small_site.open(waiting.url, SECRETARY).follow("更正").submit(
        text="冬至下午在活动室包饺子。", correction="时间有误"
    )
    assert "待补审" not in open_only_task(small_site, WORKER, "press.unreviewed").submit().text

    issue = small_site.open("/desk/newspaper/new/", SECRETARY).submit()
    run_jobs()
    assert small_site.open(issue.url, WORKER).status == 404

    (piece_url,) = issue.open(issue.url).main.xpath('.//li[contains(., "冬至包饺子")]/a/@href')
    issue.open(piece_url).submit(text="冬至那天一起包饺子。")
    run_jobs()
    assert "可由王芳（社工）办理。" in issue.open(issue.url).text

    proof = open_only_task(small_site, WORKER, "press.proof")
    assert proof.open("?do=shape").status == 404
    assert "冬至那天一起包饺子。" in proof.follow("审定出版").submit().text


@pytest.mark.both_databases
def test_the_worker_reviews_the_secretarys_lesson_and_emergency_look(small_site: Installation) -> None:
    draft = small_site.open("/desk/lessons/?do=new", SECRETARY).submit(
        title="防诈骗", teacher="民警", text="不要转账。"
    )
    assert "可由王芳（社工）办理。" in draft.follow("提交审核").submit(agreed="on").text
    assert "已发布" in open_only_task(small_site, WORKER, "culture.review").submit().text

    look = small_site.open("/desk/care/emergency/?do=open", SECRETARY).submit(door="1幢101", name="高立群")
    assert "可由王芳（社工）办理。" in look.text
    open_only_task(small_site, WORKER, "care.emergency").follow("复核").submit()
    assert "已复核" in look.open(look.url).text


def test_one_form_confirms_several_visits_and_credits_their_hours(small_site: Installation) -> None:
    cells = {}
    for index, (helper, person) in enumerate([("许志远", "高立群"), ("孙国平", "贺敏")], 1):
        small_site.open("/desk/care/", WORKER).follow("登记结对").submit(helper=helper, person=person, agreed="on")
        line = {
            "helper": helper,
            "person": person,
            "day": "2026-12-01",
            "clock": "08:00",
            "minutes": 30,
            "outcome": "都好",
        }
        cells |= {f"{column}-{index}": value for column, value in line.items()}
    small_site.open("/desk/care/visits/", WORKER).follow("录入帮扶记录表").submit(**cells)
    pair = small_site.open(reverse("care:pair", args=[Pair.objects.earliest("pk").uuid]), WORKER)
    assert "：可由桂明月（社区书记）办理。" in pair.text

    act_on_all_rows(small_site.open("/desk/care/confirm/", SECRETARY), "confirm")

    assert list_credited_minutes() == [30, 30]


def test_a_regular_volunteers_month_needs_no_audit(small_site: Installation) -> None:
    open_sheet(small_site).press("保存", **type_rows(*(f"高立群,2026-11-{day},9:00,1" for day in range(11, 19))))

    act_on_all_rows(small_site.open("/desk/hours/", SECRETARY), "approve")

    assert list_credited_minutes() == [60] * 8


def test_the_supervisor_calls_back_where_one_recorded_and_the_other_answered(
    small_site: Installation, time_machine: TimeMachineFixture
) -> None:
    appoint_supervisor(small_site)
    small_site.open("/desk/say/", WORKER).press("保存", door="1幢101", name="高立群", words="门口的路灯不亮了。")
    report = small_site.open(reverse("voice:pile"), SECRETARY).open_first_row()
    matter = report.follow("受理").press("受理", title="1幢路灯不亮", category="shared", ask="安和物业")
    matter.follow("办结").press("办结", text="灯换好了", without_photo="on", told_by="负责人")
    assert "可通过“交给他人办理”交给马凤仙。" in matter.open(matter.url).text

    small_site.move_to(time_machine, "2026-12-02T09:30")
    call = open_only_task(small_site, SUPERVISOR, "steps.handed")
    assert "13800000000" in call.submit(call.url.replace("judge", "phone")).text.replace(" ", "")
    assert call.follow("交回").submit().open(call.url).status == 404

    hand_over(small_site.open(call.url, WORKER), SUPERVISOR)
    assert "可通过“交给他人办理”交给马凤仙。" in small_site.open(call.url, WORKER).text

    call.press("保存回访", solved="yes", heard="yes", satisfied="5", how="phone")
    assert "居民确认已解决" in matter.open("/matters/").text


def test_a_handed_call_that_is_not_on_the_call_list_can_be_handed_back(small_site: Installation) -> None:
    appoint_supervisor(small_site)
    small_site.open("/desk/say/", WORKER).press("保存", door="1幢101", name="高立群", words="门口的路灯不亮了。")
    call_url = reverse("voice:judge_desk", args=[Voice.objects.get().thread.number])
    hand_over(small_site.open(call_url, WORKER), SUPERVISOR)

    call = small_site.open(call_url, SUPERVISOR)
    assert "该反映人目前不在回访名单中" in call.text
    assert "高立群" not in call.text

    assert call.submit().open(call_url).status == 404


def test_the_supervisor_counts_where_the_secretary_is_named(
    small_site: Installation, time_machine: TimeMachineFixture
) -> None:
    appoint_supervisor(small_site)
    form = small_site.open_branch().follow("补记")
    point = {"note-0": "贺敏建议办一个食堂。", "report-0": "on"}
    talk = form.submit(
        category="talk", title="食堂恳谈会", day="2026-11-30", room="会议室", **form.choose(*RESIDENTS), **point
    )
    talk.follow("已转诉求，待受理").follow("受理").press("受理", title="办食堂", category="other", ask="安和物业")
    council = talk.follow("召开后续会议").submit(starts_at="2026-12-09T14:00", posted_on="2026-12-01")

    small_site.move_to(time_machine, "2026-12-10T09:00")
    form = small_site.open(council.url, SECRETARY).follow("登记表决结果")
    vote: dict[str, Any] = {"text": "推选桂明月筹备食堂", "mover": "贺敏", "seconder": "高立群", "yes": 30, "no": 0}
    vote |= {"owner": "安和物业", "due": "2027-06-30", **form.choose(*THIRTY_PARTY_MEMBERS)}
    assert "可通过“交给他人办理”交给王芳。" in form.send(**vote).text

    hand_over(form.open(council.url), SUPERVISOR)
    step = open_only_task(small_site, SUPERVISOR, "steps.handed")
    for url in ("roll/", "room/", "cancel/", talk.url):
        assert step.open(url).status == 404

    step.follow("登记表决结果").submit(**vote)
    assert "推选桂明月筹备食堂" in form.open(council.url).text

    hand_over(form.open(council.url), WORKER)
    assert small_site.open(council.url, WORKER).open("room/").status == 200


def test_hours_given_before_a_death_or_move_count(small_site: Installation, time_machine: TimeMachineFixture) -> None:
    for name, died in (("高立群", True), ("贺敏", False)):
        record_departure(person=Person.objects.get(name=name), died=died, by=SYSTEM, now=timezone.now())
    small_site.move_to(time_machine, "2026-12-04T08:00")

    rows = type_rows("段建军,2026-11-28,9:00,1", "贺敏,,,2", "高立群,2026-12-03,,3")
    refused = open_sheet(small_site).send(**rows)
    assert "去世" in refused.text
    assert not Help.objects.exists()

    refused.submit(**{"day-3": ""})
    report = act_on_all_rows(small_site.open("/desk/hours/", SECRETARY), "approve")
    assert list_credited_minutes() == [60, 120, 180], report.text
