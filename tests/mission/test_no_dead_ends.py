"""Where both of two colleagues had a hand in something, it can still be finished; and neither makes hours alone."""

from __future__ import annotations

from datetime import datetime, timedelta

import pytest
from django.urls import reverse
from django.utils import timezone
from time_machine import TimeMachineFixture

from mulin.apps.care.actions import visits
from mulin.apps.care.models import FollowUp, Pair, Visit
from mulin.apps.culture.actions import sign_ups
from mulin.apps.press.actions.photos import PhotoDetails, add_article_photo
from mulin.apps.press.models import Article
from mulin.apps.timebank.actions import applications
from mulin.apps.timebank.actions.accounts import get_account_balance
from mulin.apps.timebank.actions.opening_balances import enter_opening_balance
from mulin.apps.timebank.models import Help, Holder
from mulin.core.access import handed_steps
from mulin.core.access.actions.cards import get_or_create_resident_login, issue_neighbour_card
from mulin.core.access.models import Login
from mulin.core.access.viewers import build_login_viewer
from mulin.core.dates import ZONE
from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from mulin.core.records.tasks import list_open_tasks
from mulin.core.refusals import Refusal
from tests.apps.culture.activity_setup import Class
from tests.browsing import Page
from tests.core.street_setup import sign_in_with_role
from tests.mission.installation import SECRETARY, VILLAGE_WORKER, WORKER, Installation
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
from tests.world import build_jpeg

TEN = datetime(2026, 12, 1, 10, tzinfo=ZONE)
ELEVEN = TEN + timedelta(hours=1)
CONFIRMING = "/desk/care/confirm/"


def load_viewer(name: str) -> Viewer:
    return build_login_viewer(Login.objects.get(username=name), today=timezone.localdate())


def get_person(name: str) -> Person:
    return Person.objects.get(name=name)


def issue_card(name: str, issuer: str) -> Viewer:
    """Return whoever signs in with a resident's new card."""
    issue_neighbour_card(get_person(name), by=load_viewer(issuer), now=timezone.now())
    return load_viewer(get_or_create_resident_login(get_person(name), now=timezone.now()).username)


def record_visit(site: Installation, helper: str, person: str, began_by: Viewer, ended_by: Viewer) -> Visit:
    site.open("/desk/care/", WORKER).follow("登记结对").submit(helper=helper, person=person, agreed="on")
    visit = visits.plan_visit(
        pair=Pair.objects.latest("pk"), starts_at=TEN, minutes=60, service="company", by=began_by, now=timezone.now()
    )
    visits.begin_visit(visit=visit, how="code", by=began_by, now=TEN)
    return visits.end_visit(visit=visit, outcome="well", by=ended_by, now=ELEVEN)


def carry_two_hours(name: str) -> Holder:
    application = enter_opening_balance(
        person=get_person(name), minutes=120, by=load_viewer(WORKER), now=timezone.now()
    )
    assert application
    applications.approve_card_application(row=application, by=load_viewer(SECRETARY), now=timezone.now())
    return Holder.objects.get(person__name=name)


def test_the_supervisor_confirms_in_one_form_the_visits_that_neither_may(
    small_site: Installation, time_machine: TimeMachineFixture
) -> None:
    worker, secretary = load_viewer(WORKER), load_viewer(SECRETARY)
    record_visit(small_site, "许志远", "高立群", worker, secretary)
    record_visit(small_site, "孙国平", "贺敏", secretary, worker)
    colleagues_visit = record_visit(small_site, "陆文华", "钱美芳", worker, worker)
    small_site.move_to(time_machine, "2026-12-01T12:00")
    assert "授予“居务监督员”角色" in small_site.open(CONFIRMING, WORKER).text

    appoint_supervisor(small_site)
    listing = hand_over(small_site.open(CONFIRMING, WORKER), SUPERVISOR)
    assert "已交给马凤仙" in listing.text
    assert open_only_task(small_site, SUPERVISOR, "steps.handed").follow("交回").submit().open(CONFIRMING).status == 404

    small_site.move_to(time_machine, "2026-12-02T09:30")  # the morning brings them back to her
    step = open_only_task(small_site, SUPERVISOR, "steps.handed")
    assert "钱美芳" not in step.text
    Page(step.client, CONFIRMING, {"visit": colleagues_visit.uuid, "so": "yes"})
    act_on_all_rows(step, "confirm")

    assert list_credited_minutes() == [60, 60]
    assert Visit.objects.get(state="ended") == colleagues_visit


def test_the_supervisor_looks_into_the_denial_of_a_visit_that_both_recorded(
    small_site: Installation, time_machine: TimeMachineFixture
) -> None:
    appoint_supervisor(small_site)
    visit = record_visit(small_site, "许志远", "高立群", load_viewer(WORKER), load_viewer(SECRETARY))
    visits.confirm_or_deny_visit(visit=visit, happened=False, by=load_viewer(WORKER), now=timezone.now())
    denial = small_site.open(reverse("care:follow_up", args=[FollowUp.objects.get().uuid]), WORKER)
    assert "可通过“交给他人办理”交给马凤仙。" in denial.text

    hand_over(hand_over(denial, SUPERVISOR), "收回")
    small_site.move_to(time_machine, "2026-12-02T09:30")
    open_only_task(small_site, SUPERVISOR, "steps.handed").follow("确认未上门").submit()

    assert FollowUp.objects.get().done_at


@pytest.mark.both_databases
def test_who_issued_the_helpers_card_does_not_credit_what_was_done_with_it(
    small_site: Installation, time_machine: TimeMachineFixture
) -> None:
    card = issue_card("许志远", WORKER)
    record_visit(small_site, "许志远", "高立群", card, card)
    small_site.move_to(time_machine, "2026-12-03T09:00")
    issue_card("许志远", SECRETARY)  # a later card changes nothing

    act_on_all_rows(small_site.open(CONFIRMING, WORKER), "confirm")
    assert f"可由{SECRETARY}" in act_on_all_rows(small_site.open("/desk/hours/", WORKER), "approve").text
    assert list_credited_minutes() == []
    assert not list_open_tasks(load_viewer(WORKER), now=timezone.now(), only="hours.approve")

    record = open_only_task(small_site, SECRETARY, "hours.approve").submit()
    assert list_credited_minutes() == [60]
    assert "服务结束" in record.text
    assert "补记" not in record.text  # it was confirmed two days later, but recorded at once


@pytest.mark.both_databases
def test_who_issued_a_card_does_not_approve_a_gift_made_with_it(small_site: Installation) -> None:
    holder = carry_two_hours("许志远")
    gift = applications.create_card_application(
        person=holder.person,
        kind="gift",
        minutes=30,
        to=get_person("贺敏"),
        relation="parent",
        by=issue_card("许志远", WORKER),
        now=timezone.now(),
    )
    record = small_site.open(reverse("timebank:application", args=[gift.uuid]), WORKER)

    assert f"可由{SECRETARY}" in Page(record.client, record.url, {"do": "agree"}).text
    assert not list_open_tasks(load_viewer(WORKER), now=timezone.now(), only="hours.application")

    open_only_task(small_site, SECRETARY, "hours.application").follow_main_button().submit()
    assert get_account_balance(holder.account) == 90


def test_a_colleague_who_helped_saves_the_roll_herself_but_not_with_her_card(
    small_site: Installation, time_machine: TimeMachineFixture
) -> None:
    own_record = get_person("贺敏")
    Login.objects.filter(username=WORKER).update(resident=own_record)
    course = Class(Place.objects.get(path="BG/GH/"), day=1, by=load_viewer(WORKER), helpers=1, leader=own_record)
    sign_ups.sign_up_helpers(order=1, people=[own_record], **course.build_arguments())
    with pytest.raises(Refusal, match="请用工作账号登录"):
        course.record_attendance([own_record], by=issue_card("贺敏", SECRETARY))

    course.record_attendance([own_record], by=load_viewer(SECRETARY))
    small_site.move_to(time_machine, "2026-12-05T13:00")
    occasion = small_site.open(reverse("culture:occasion", args=[course.number, 1]), WORKER)
    assert "可由其重新保存点名册" in occasion.text
    assert f"可由{SECRETARY}" in occasion.open("?do=roll").submit().open(occasion.url).text

    small_site.move_to(time_machine, "2026-12-07T09:00")
    small_site.open(occasion.url, SECRETARY).follow_main_button().submit()
    assert list_credited_minutes() == [120]
    assert Help.objects.filter(recorded_at__date="2026-12-05").exists()


def test_mutual_help_that_both_vouched_for_waits_for_no_third(small_site: Installation) -> None:
    rows = type_rows("高立群,2026-11-28,9:00,1,贺敏", "贺敏,2026-11-29,9:00,2,高立群")
    open_sheet(small_site, WORKER).press("保存", **rows)

    act_on_all_rows(small_site.open("/desk/hours/", SECRETARY), "approve")

    assert list_credited_minutes() == [60, 120]

    sign_in_with_role("office", Place.objects.get(parent=None))  # now somebody is left to audit
    open_sheet(small_site, WORKER).press("保存", **type_rows("高立群,2026-11-30,9:00,1,贺敏"))
    act_on_all_rows(small_site.open("/desk/hours/", SECRETARY), "approve")
    assert Help.objects.latest("pk").state == "held"


def test_the_supervisor_reverses_what_one_entered_on_the_others_card(small_site: Installation) -> None:
    appoint_supervisor(small_site)
    holder = carry_two_hours("许志远")
    Login.objects.filter(username=WORKER).update(resident=holder.person)
    card = small_site.open(reverse("timebank:account", args=[holder.person.uuid]), WORKER)
    assert "可通过“交给他人办理”交给马凤仙。" in card.follow("冲正").text

    hand_over(card, SUPERVISOR)
    step = open_only_task(small_site, SUPERVISOR, "steps.handed")
    assert step.open("?do=freeze").status == 404
    step.follow("冲正").submit()

    assert get_account_balance(holder.account) == 0


@pytest.mark.both_databases
def test_an_article_by_both_is_reviewed_by_who_did_not_change_it_last(small_site: Installation) -> None:
    draft = small_site.open("/desk/press/new/", WORKER).submit(title="冬至包饺子", text="冬至上午包饺子。")
    waiting = draft.open("?do=send").submit()
    details = PhotoDetails(alt="饺子", credit="贺敏")
    add_article_photo(
        uuid=Article.objects.get().uuid, data=build_jpeg(), taken=details, by=load_viewer(SECRETARY), now=timezone.now()
    )

    record = small_site.open(waiting.url, SECRETARY)
    assert f"可由{WORKER}" in record.text
    assert "已发布。" in open_only_task(small_site, WORKER, "press.review").follow("审核发布").submit().text


def test_who_hung_a_notice_reviews_the_secretarys_correction(small_site: Installation) -> None:
    draft = small_site.open("/desk/press/new/", WORKER).submit(kind="notice", title="停水", text="明天上午停水。")
    notice = draft.open("?do=send").submit().open("?do=hang").submit()
    record = small_site.open(notice.url, SECRETARY)
    record.follow("更正").submit(text="明天下午停水。", correction="时间有误")
    assert "须由其他同事审核。 可由王芳" in Page(record.client, record.url, {"do": "confirm"}).text

    open_only_task(small_site, WORKER, "press.unreviewed").submit()

    assert Article.objects.get().unreviewed_at is None


def test_a_matter_names_who_agrees_to_its_extension(small_site: Installation) -> None:
    small_site.open("/desk/say/", WORKER).press("保存", door="1幢101", name="高立群", words="门口的路灯不亮了。")
    report = small_site.open(reverse("voice:pile"), WORKER).open_first_row()
    matter = report.follow("受理").press("受理", title="1幢路灯不亮", category="shared", ask="安和物业")
    matter.open("?do=promise").submit(text="换灯", due="2026-12-03", told_by="负责人")

    waiting = matter.open("?do=propose").submit(due="2026-12-08", text="没到货", told_by="负责人")
    assert f"可由{SECRETARY}" in waiting.text
    assert f"请由其他同事审核。 可由{SECRETARY}" in waiting.open("?do=agree").send(agreed="yes").text

    assert "同意延期：" in open_only_task(small_site, SECRETARY, "voice.later_day").press("同意延期").text


def test_a_demand_and_a_mandatory_report_name_who_can_end_them(small_site: Installation) -> None:
    demand = small_site.open("/governance/GH/demand/", SECRETARY).submit(who="贺敏", topic="加装电梯")
    assert "请管理员周敏为未经手此事的人授予“街道办”角色。" in demand.text

    report = small_site.open("/must-report/", WORKER).submit(kind="violence", name="高立群", text="手臂有伤")
    assert f"须由同事核实后撤销。 可由{SECRETARY}" in report.text


@pytest.mark.usefixtures("site")
def test_each_community_has_its_own_taker_of_the_list_of_visits() -> None:
    now = timezone.now()
    for name in (WORKER, VILLAGE_WORKER):
        handed_steps.store_handed_step(CONFIRMING, Login.objects.get(username=name), None, now)

    assert handed_steps.select_page_steps(CONFIRMING, load_viewer(SECRETARY), now).get().login.username == WORKER
    assert handed_steps.select_own_steps(load_viewer(VILLAGE_WORKER), now).count() == 1


def test_a_gift_that_the_card_no_longer_covers_is_not_offered_for_approval(small_site: Installation) -> None:
    holder = carry_two_hours("许志远")
    gift = {"kind": "gift", "minutes": 90, "to": get_person("贺敏"), "relation": "parent"}
    records = []
    for _time in range(2):
        application = applications.create_card_application(
            person=holder.person, by=load_viewer(WORKER), now=timezone.now(), **gift
        )
        records.append(reverse("timebank:application", args=[application.uuid]))
    small_site.open(records[0], SECRETARY).follow("审核通过").submit()

    record = small_site.open(records[1], SECRETARY)

    assert "30 分钟" in record.text
    assert record.main.xpath('.//a[contains(@href, "do=agree")]') == []
    assert record.follow("审核不通过").submit(why="余额不够").status == 200
