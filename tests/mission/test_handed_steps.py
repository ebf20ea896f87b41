"""A step from which its holder must stand aside is handed to somebody who gains nothing else."""

from __future__ import annotations

import pytest
from django.core.cache import cache
from django.urls import reverse
from django.utils import timezone
from time_machine import TimeMachineFixture

from mulin.apps.privacy.models import Sheet
from mulin.core.access.models import Login, RoleGrant
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from mulin.core.places.queries import is_community_alone
from mulin.core.records.models import Appraisal
from tests.browsing import Page
from tests.core.street_setup import sign_in_with_role
from tests.mission.installation import ADMIN, SECRETARY, WORKER, Installation
from tests.mission.second_people import SUPERVISOR, appoint_supervisor, hand_over, open_only_task


@pytest.fixture
def lone_site(small_site: Installation) -> Installation:
    """The same community, with no sub-district above it."""
    Place.objects.filter(parent=None).update(name="桂花社区")
    cache.clear()
    assert is_community_alone()
    return small_site


def fill_in_audit(site: Installation) -> Page:
    form = site.open("/desk/privacy/new/audit/", ADMIN)
    return form.submit(subject="年度审计", **dict.fromkeys(form.main.xpath(".//textarea/@name"), "已核查"))


def test_a_supervisor_browses_nothing(small_site: Installation) -> None:
    appoint_supervisor(small_site)

    for name in ("people", "hours", "hours/card", "calls", "meetings", "care/confirm", "care/emergency"):
        assert small_site.open(f"/desk/{name}/", SECRETARY).status == 200
        assert small_site.open(f"/desk/{name}/", SUPERVISOR).status == 404

    assert "高立群" in small_site.open("/search/?q=高立", SECRETARY).text
    assert "高立群" not in small_site.open("/search/?q=高立", SUPERVISOR).text


@pytest.mark.both_databases
def test_the_worker_approves_one_privacy_form_and_no_other(lone_site: Installation) -> None:
    sheet = fill_in_audit(lone_site)
    other_sheet = fill_in_audit(lone_site)
    assert "可通过“交给他人办理”交给桂明月。" in sheet.text
    assert lone_site.open(sheet.url, WORKER).status == 404

    assert "已交给王芳" in hand_over(sheet, WORKER).text
    assert "处理评估表" in lone_site.open("/desk/", WORKER).text
    assert lone_site.open(sheet.url, SECRETARY).status == 404

    step = open_only_task(lone_site, WORKER, "steps.handed")
    for url in (other_sheet.url, "/desk/privacy/", "?do=file", "?do=hand_over"):
        assert step.open(url).status == 404

    assert step.open("?do=decide").submit(approved="yes").url == "/desk/"
    assert list(Sheet.objects.order_by("pk").values_list("approved", flat=True)) == [True, None]
    assert step.open(step.url).status == 404


def test_a_step_ends_when_taken_back_given_back_lapsed_or_its_giver_left(
    small_site: Installation, time_machine: TimeMachineFixture
) -> None:
    sheet = fill_in_audit(small_site)
    hand_over(sheet, WORKER)
    hand_over(sheet, "收回，不再交给他人")
    assert small_site.open(sheet.url, WORKER).status == 404

    hand_over(sheet, WORKER)
    small_site.open(sheet.url, WORKER).follow("交回").submit()
    assert small_site.open(sheet.url, WORKER).status == 404

    hand_over(sheet, WORKER)
    small_site.move_to(time_machine, "2026-12-16T08:00")
    assert small_site.open(sheet.url, WORKER).status == 404

    hand_over(small_site.open(sheet.url, ADMIN), WORKER)
    assert small_site.open(sheet.url, WORKER).status == 200
    RoleGrant.objects.filter(role="steward").update(ended_at=timezone.now())
    assert small_site.open(sheet.url, WORKER).status == 404
    RoleGrant.objects.update(ended_at=None)  # as the register has it


def test_the_secretary_decides_on_the_administrators_list_of_archives(lone_site: Installation) -> None:
    author = f"login:{Login.objects.get(username=ADMIN).uuid}"
    appraisal = Appraisal.objects.create(
        kind="voice.words", until=timezone.now(), asked_by=author, days=1, listed="{}", size=0
    )
    hand_over(lone_site.open(reverse("archives-list", args=[appraisal.uuid]), ADMIN), SECRETARY)

    open_only_task(lone_site, SECRETARY, "steps.handed").follow("退回清单").submit()

    assert Appraisal.objects.get().agreed is False


def test_the_worker_approves_the_secretarys_tag(lone_site: Installation) -> None:
    form = lone_site.open(reverse("people:add_column"), SECRETARY)
    proposal = form.submit(name="助餐", purpose="own", own_purpose="安排助餐", ground="区助餐办法第三条")
    assert "可通过“交给他人办理”交给王芳。" in proposal.text
    hand_over(proposal, WORKER)

    approved = open_only_task(lone_site, WORKER, "steps.handed").follow("审核通过").submit()

    assert "使用中" in approved.text
    assert approved.open("?do=retire").status == 404


def test_a_step_ends_when_a_colleague_takes_it_first(small_site: Installation) -> None:
    form = small_site.open(reverse("people:add_column"), SECRETARY)
    proposal = form.submit(name="助餐", purpose="own", own_purpose="安排助餐", ground="区助餐办法第三条")
    hand_over(proposal, WORKER)
    step = open_only_task(small_site, WORKER, "steps.handed")

    office = sign_in_with_role("office", Place.objects.get(parent=None))
    Page(office, proposal.url).follow("审核通过").submit()

    assert step.open("?do=retire").status == 404


def test_the_only_handler_of_petitions_is_not_recused_unnoticed(lone_site: Installation) -> None:
    lone_site.open("/desk/say/", WORKER).press("保存", door="1幢101", name="高立群", words="对书记有意见。")
    report = lone_site.open(reverse("voice:pile"), WORKER).open_first_row()
    form = report.open(report.main.xpath('.//a[contains(., "信访")]/@href')[0])

    assert "请转上一级信访部门" in form.send(**form.choose(SECRETARY)).text

    Login.objects.filter(username=SECRETARY).update(resident=Person.objects.get(name="高立群"))
    assert "本系统中无人可以办理" in form.submit().text


def test_the_supervisor_stops_a_demand_where_there_is_no_office(lone_site: Installation) -> None:
    appoint_supervisor(lone_site)
    demand = lone_site.open("/governance/GH/demand/", SECRETARY).submit(who="贺敏", topic="赶走某户")
    assert "可由马凤仙（居务监督员）办理。" in demand.text
    assert demand.open("?do=stop").status == 404

    record = lone_site.open(demand.url, SUPERVISOR)
    assert "贺敏" not in record.text
    assert "赶走某户" not in record.follow("停止联名").submit(reason="侵害他人权益").text


def test_a_meeting_is_handed_over_though_no_notice_was_posted(small_site: Installation) -> None:
    form = small_site.open("/desk/meetings/new/", SECRETARY).submit(way="居民听证会", title="停车收费听证会")
    hearing = form.press("保存并公布", starts_at="2026-12-10T14:00", room="会议室")

    assert "已交给王芳" in hand_over(hearing, WORKER).text
