"""Forms for something done take its day. In `street` it is 28 December 2026."""

from __future__ import annotations

import re
from datetime import date, datetime, timedelta
from importlib import import_module
from types import SimpleNamespace

from django.apps import apps
from django.db import connection
from django.urls import reverse
from django.utils import timezone

from mulin.apps.care.models import Ask, Assessment, Contact, Helper
from mulin.apps.culture.models import Association, SignUp
from mulin.apps.diary.models import DiaryEntry
from mulin.apps.governance.models import Demand
from mulin.apps.mediation.models import Case
from mulin.core.gate import SYSTEM
from mulin.core.groups.actions import appoint_to_office, end_office_term
from mulin.core.meetings import actions as meetings
from mulin.core.people.models import DataRequest, Delegation
from mulin.core.people.queries import has_consented
from mulin.core.places.models import Facility
from tests.apps.culture.activity_setup import Class
from tests.new_street import NewStreet, list_verify_findings, street
from tests.roll_pages import get_person, open_record

__all__ = ["street"]


def test_a_call_is_entered_with_its_day_and_shows_as_late(street: NewStreet) -> None:
    form = open_record(street, "高立群").follow("补记电话")
    assert "日期不能晚于今天" in form.send(result="seen", on="2026-12-29").text

    form.submit(result="seen", on="2026-11-20")
    record = open_record(street, "高立群")

    assert "电话联系 11月20日 联系上本人 · 12月28日补记" in record.text


def test_a_consent_typed_late_does_not_undo_a_withdrawal_since(street: NewStreet) -> None:
    def enter_consent(day: str) -> bool:
        open_record(street, "高立群").follow("登记授权同意").submit(purpose="photo", wording="同意刊登照片", on=day)
        return has_consented(get_person("高立群"), "photo", now=timezone.now())

    assert enter_consent("2026-12-01")
    assert "2026年12月1日同意" in open_record(street, "高立群").text
    assert "12月28日补记" in open_record(street, "高立群").text
    open_record(street, "高立群", "withdraw/").submit(purpose="photo")

    assert not enter_consent("2026-12-20")
    assert enter_consent("2026-12-28")


def test_a_data_requests_deadline_runs_from_its_day_and_moves_only_visibly(street: NewStreet) -> None:
    form = open_record(street, "高立群", "rights/?kind=copy")
    page = form.submit(proof="known", channel="paper", on="2026-12-01")
    assert DataRequest.objects.get().due_on == date(2026, 12, 16)
    assert "12月28日补记" in page.text

    page = page.follow("更正日期").submit(asked_at="2026-12-21 09:00")

    assert DataRequest.objects.get().due_on == date(2027, 1, 5)
    assert "更正为 2026年12月21日" in page.text
    assert list_verify_findings() == []


def test_a_mediation_and_a_partys_answer_are_entered_and_corrected_with_their_days(street: NewStreet) -> None:
    form = street.open("/desk/mediation/new/")
    case = form.submit(first="高立群", second="贺敏", text="楼上漏水", on="2026-11-03")
    case = case.follow("登记答复").submit(party="1", answer="private", on="2026-11-05")
    assert case.text.count("12月28日补记") == 2
    assert Case.objects.get().due_on == date(2026, 11, 12)
    assert "高立群" in street.open("/mediation/?from=2026-11-03&to=2026-11-03").text

    case.follow("更正日期").submit(mediation_opened_0="2026-10-30")

    assert "高立群" not in street.open("/mediation/?from=2026-11-01&to=2026-12-31").text
    assert list_verify_findings() == []

    Case.objects.update(due_on=date(2027, 1, 4))  # as an earlier version counted, from the typing
    migration = import_module("mulin.apps.mediation.migrations.0004_reminders_from_acts")
    migration.recompute_reminders(apps, SimpleNamespace(connection=connection))
    assert Case.objects.get().due_on == date(2026, 11, 12)


def test_the_time_for_a_demanded_meeting_runs_from_the_last_signature(street: NewStreet) -> None:
    page = street.open("/governance/GH/demand/").submit(who="高立群", topic="加装电梯", on="2026-12-01")
    page.follow("登记签名").submit(names="贺敏", on="2026-12-05")

    demand = Demand.objects.get()
    assert timezone.localdate(demand.thread.opened_at) == date(2026, 12, 1)
    assert "12月5日 · 12月28日补记" in page.open(page.url).text
    assert (demand.state, demand.due_on) == ("reached", date(2027, 1, 4))
    assert list_verify_findings() == []


def test_a_withdrawal_keeps_its_day_and_takes_effect_at_once(street: NewStreet) -> None:
    def enter_consent(day: str) -> bool:
        open_record(street, "高立群").follow("登记授权同意").submit(purpose="photo", wording="同意刊登照片", on=day)
        return has_consented(get_person("高立群"), "photo", now=timezone.now())

    enter_consent("2026-12-01")
    form = open_record(street, "高立群", "withdraw/")
    assert "12月1日表示过同意" in form.send(purpose="photo", on="2026-11-30").text

    record = form.submit(purpose="photo", on="2026-12-10")

    assert "2026年12月10日撤回" in record.text
    assert record.text.count("12月28日补记") == 2
    assert not enter_consent("2026-12-05")
    assert enter_consent("2026-12-15")


def test_a_copy_handed_over_earlier_shows_as_late_and_can_still_be_printed(street: NewStreet) -> None:
    page = open_record(street, "高立群", "rights/?kind=copy").submit(proof="known", channel="paper", on="2026-12-01")
    form = page.open("?do=give")
    assert "日期须在 12月1日 至今天之间" in form.send(on="2026-11-30").text

    page = form.submit(on="2026-12-10")

    assert page.text.count("12月28日补记") == 2
    assert "打印副本" in page.text
    page.follow("更正日期").submit(answered_at="2026-12-11 09:00")
    assert timezone.localdate(DataRequest.objects.get().answered_at) == date(2026, 12, 11)
    assert list_verify_findings() == []


def test_an_assessment_and_the_end_of_care_are_entered_with_their_days(street: NewStreet) -> None:
    care_url = f"/desk/care/people/{street.people['高立群'].uuid}/"
    needs = {"needs": ["company"], "risk": "2", "expires_on": "2027-05-01"}
    record = street.open(f"{care_url}?do=assess").submit(**needs, agreed=True, on="2026-11-03")
    assert "评估 · 12月28日补记" in record.text
    assert timezone.localdate(get_person("高立群").consents.get().given_at) == date(2026, 11, 3)
    assert "已有新的评估" in record.open("?do=assess").send(**needs, on="2026-11-02").text

    record.open("?do=manages").submit(on="2026-11-25")

    assessment = Assessment.objects.get()
    assert (assessment.assessed_on, timezone.localdate(assessment.ended_at)) == (date(2026, 11, 3), date(2026, 11, 25))

    record.open("?do=correct_day").submit(assessed_on="2026-11-04", ended_at="2026-11-26 09:00")

    assessment = Assessment.objects.get()
    assert (assessment.assessed_on, timezone.localdate(assessment.ended_at)) == (date(2026, 11, 4), date(2026, 11, 26))


def test_an_association_is_founded_and_dissolved_on_its_days_which_can_be_corrected(street: NewStreet) -> None:
    def read_days() -> list[tuple[date, date]]:
        association = Association.objects.get()
        group = association.group
        days = [(timezone.localdate(association.thread.opened_at), group.ended_on)]
        days += group.offices.values_list("starts_on", "ends_on")
        return days + list(group.memberships.order_by("pk").values_list("starts_on", "ends_on"))

    form = street.open("/desk/associations/?do=found")
    page = form.submit(name="桂花合唱团", leader="高立群", purpose="唱歌", on="2026-03-01")
    page.follow("新增成员").submit(names="贺敏")  # since a day that nobody knows
    assert "日期须在 3月1日 至今天之间" in page.follow("解散社团").send(why="人少", on="2026-02-01").text

    page = page.follow("解散社团").submit(why="人少", on="2026-11-20")

    assert page.text.count("12月28日补记") == 2
    assert read_days() == [(date(2026, 3, 1), date(2026, 11, 20))] * 3 + [(date(2026, 11, 20), date(2026, 11, 20))]

    page.follow("更正日期").submit(association_begun_0="2026-04-01", association_closed_0="2026-11-10")

    assert read_days() == [(date(2026, 4, 1), date(2026, 11, 10))] * 3 + [(date(2026, 11, 10), date(2026, 11, 10))]
    assert list_verify_findings() == []


def test_memberships_offices_delegations_and_care_show_that_they_were_typed_late(street: NewStreet) -> None:
    person = street.people["贺敏"]
    branch = street.add_members("贺敏")
    edit_url = f"?do=member&person={person.uuid}"
    assert "日补记" not in branch.open(edit_url).submit(status="away").text
    page = branch.open(edit_url).submit(starts_on="2026-10-01", status_on="2026-11-01")
    assert "2026年10月1日加入 · 12月28日补记 2026年11月1日起 · 12月28日补记" in page.text
    branch.open(edit_url).submit(ends_on="2026-11-30")
    assert "2026年11月30日退出 · 12月28日补记" in branch.open("?members=former").text

    now = timezone.now()
    office = appoint_to_office(
        group=street.branch, title="委员", holder_name="林晓舟", starts_on=date(2026, 9, 1), by=SYSTEM, now=now
    )
    assert "2026年9月1日 · 12月28日补记 — 至今" in street.open_branch().text
    end_office_term(office=office, on=date(2026, 12, 1), by=SYSTEM, now=now)
    assert street.open(reverse("offices", args=[street.branch.uuid])).text.count("12月28日补记") == 2

    delegation = Delegation.objects.create(
        principal=person, delegate=street.people["高立群"], purposes="photo", starts_on=date(2026, 9, 1)
    )
    page = street.open(f"/desk/delegation/{delegation.uuid}/end/").submit(on="2026-12-02")
    assert "2026年9月1日 — 2026年12月2日 · 12月28日补记" in page.text

    care = street.open(f"/desk/care/people/{person.uuid}/", "worker")
    care.open("?do=assess").submit(needs="company", risk="4", agreed="on", on="2026-11-01")
    care.open("?do=manages").submit(on="2026-12-03")
    care.open("?do=enlist").submit(kind="party", capacity=3, skills="company", trained_until="2027-06-01")
    Helper.objects.update(added_at=now - timedelta(days=60))
    page = care.open("?do=leave").submit(on="2026-12-04")
    assert "退出帮扶 · 12月28日补记 12月4日 结束帮扶 · 12月28日补记 12月3日" in page.text


def test_what_became_of_a_diary_entry_is_entered_with_its_days(street: NewStreet) -> None:
    street.open("/desk/diary/").submit(text="水管漏", heard_at="2026-12-10T10:00", follow_on="2026-12-15")
    page = street.open(f"/desk/diary/{DiaryEntry.objects.get().uuid}/")
    page.follow("登记处理情况").submit(way="watched", whom="物业", due_on="2026-12-16")
    page = page.follow("登记处理情况").submit(way="spot", on="2026-12-11")
    assert "12月28日补记" in page.text
    assert "日期须在 12月10日 至今天之间" in page.press("已跟进", on="2026-12-09").text

    assert "已跟进 12月14日" in page.press("已跟进", on="2026-12-14").text
    page.press("已办好", on="2026-12-16")
    assert sorted(DiaryEntry.objects.values_list("things__done_at__day", flat=True)) == [11, 16]


def test_a_sign_up_and_a_units_end_are_entered_with_their_days(street: NewStreet) -> None:
    course = Class(street.community, day=-2)
    street.open(f"/desk/activities/{course.number}/sign-ups/?do=come").submit(who="贺敏", signed_on="2026-12-27")
    assert SignUp.objects.values_list("signed_at__date", flat=True).get() == date(2026, 12, 27)
    assert "12月28日补记" in street.open(f"/desk/activities/{course.number}/sign-ups/").text

    street.add_members("贺敏")
    street.open(reverse("group-end", args=[street.branch.uuid]), "office").submit(on="2026-12-20")
    assert street.branch.memberships.get().ends_on == date(2026, 12, 20)
    assert "12月20日撤销 · 12月28日补记" in street.open(reverse("group", args=[street.branch.uuid])).text


def test_a_call_back_typed_late_counts_by_its_hour_and_shows_as_late(street: NewStreet) -> None:
    place = street.community
    contact = Contact.objects.create(place=place, place_path=place.path, name="周敏", starts_on=date(2026, 1, 1))
    asked_at = datetime.fromisoformat("2026-12-20T10:00+08:00")
    Ask.objects.create(contact=contact, person=get_person("高立群"), asked_at=asked_at)
    form = street.open("/desk/care/asks/").follow("登记结果")
    time_field = form.find_field("回电时间")
    assert "回电时间须在" in form.send(**{time_field: "2026-12-20 09:59"}).text

    assert "暂无待回电" in form.submit(**{time_field: "2026-12-21 09:00"}).text
    released_url = f"/desk/care/asks/?do=past&ask={Ask.objects.get().uuid}"
    assert "已被处理" in form.client.post(released_url, {"at": "2026-12-20 11:00"}, follow=True).text
    assert Ask.objects.get().answered_at == asked_at + timedelta(hours=23)

    record = open_record(street, "高立群").follow("已回电").submit(answered_at="2026-12-21 11:00")
    assert re.search(r"2026年12月28日 \d\d:\d\d补记", record.text)
    assert "更正为 2026年12月21日 11:00" in record.text


def test_a_return_home_and_a_dismissed_report_show_as_late(street: NewStreet) -> None:
    form = open_record(street, "高立群").follow("登记外出或住院")
    form.submit(reason="away", starts_on="2026-12-01")
    assert "已回家 12月20日 12月28日补记" in form.open("?do=home").submit(on="2026-12-20").text

    report = street.open("/must-report/", "worker").submit(
        kind="child", place=street.community.path, text="没人照看", on="2026-12-10"
    )
    form = street.open(report.url).follow("核实后撤销")
    assert "日期须在 12月10日" in form.send(text="记重了", on="2026-12-09").text
    report = form.submit(text="记重了", on="2026-12-11")
    assert "核实后撤销 · 12月28日补记" in report.text
    assert "原为 2026年12月11日" in report.follow("更正日期").submit(checked_on="2026-12-12").text


def test_a_notice_and_an_invitations_answer_show_as_late(street: NewStreet) -> None:
    earlier = {"by": SYSTEM, "now": timezone.now() - timedelta(days=10)}
    number = meetings.create_meeting(title="停车", place=street.community, kind="talk", **earlier).thread.number
    meetings.add_agenda_item(number=number, title="划车位", **earlier)
    meetings.call_meeting(number=number, starts_at=timezone.now() + timedelta(days=1), room="活动室", **earlier)
    invitation = meetings.invite_to_meeting(number=number, unit=street.branch, **earlier)

    street.open(f"/desk/meetings/{number}/posted/").submit(where="公开栏", posted_at="2026-12-19 09:00")
    page = street.open(reverse("meetings:answer", args=[number, invitation.uuid])).submit(
        answer="comes", on="2026-12-21"
    )

    assert "12月19日 · 12月28日补记" in page.text
    assert "12月21日 · 12月28日补记" in page.text
    assert page.text.count("12月28日补记") == 2
    page.follow("更正日期").submit(invitation_answered_0="2026-12-22")
    assert list_verify_findings() == []


def test_a_facility_is_checked_and_closed_on_earlier_days(street: NewStreet) -> None:
    path = street.community.path
    facility = Facility.objects.create(need="market", name="菜场", place_path=path, starts_on=date(2026, 1, 1))
    for days_ago in (10, 1):
        facility.reports.create(place_path=path, what="hours", at=timezone.now() - timedelta(days=days_ago))

    page = street.open(reverse("nearby:keep", args=[facility.uuid]), "office")
    page = page.follow("核实报错").submit(right="1", on="2026-12-20").follow("停用设施").submit(on="2026-12-21")

    assert "情况属实 · 12月20日 · 12月28日补记" in page.text
    assert "12月21日 · 12月28日补记" in page.text
    assert Facility.objects.get(pk=facility.pk).checked_on == date(2026, 12, 20)
    assert facility.reports.filter(looked_at=None).count() == 1
    assert list_verify_findings() == []
