"""An activity is summed up in the write-up form, by a worker or by the resident who leads it."""

from __future__ import annotations

import pytest

from mulin.apps.culture.actions import dates, sign_ups
from mulin.apps.culture.models import Occasion, Presence
from mulin.apps.timebank.models import Help
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from tests.apps.culture.activity_setup import Class
from tests.apps.culture.test_activity_pages import sign_in_by_card
from tests.browsing import Page
from tests.mission.installation import SECRETARY, WORKER, Installation


@pytest.fixture
def campaign(small_site: Installation) -> Class:
    """A day of service that is over: 贺敏 led it, and 高立群 had a shift."""
    leader = Person.objects.get(name="贺敏")
    activity = Class(Place.objects.get(name="桂花社区"), day=-5, kind="campaign", helpers=2, leader=leader)
    sign_ups.sign_up_helpers(order=1, people=[Person.objects.get(name="高立群")], **activity.build_arguments())
    return activity


def build_summary_url(activity: Class) -> str:
    return f"/desk/activities/{activity.number}/?do=report"


def test_a_resident_sums_up_without_the_log_the_roll_or_hours(small_site: Installation, campaign: Class) -> None:
    url = build_summary_url(campaign)
    page = small_site.open(url, WORKER).submit(outcome="扫了楼道。", agreed="另找带队人", **{"note-0": "有人争吵"})
    assert "请按纸质点名册录入到场情况" in page.text

    form = Page(sign_in_by_card(campaign.row.leader), url)
    assert not any(text in form.text for text in ("另找带队人", "有人争吵", "粘贴名单"))
    stranger = Person.objects.get(name="钱美芳")
    assert "不在成员名单中" in form.send(ticked=[str(stranger.uuid)]).text

    unoffered = {"names": "钱美芳", "minutes": 480, "clock": "01:00", "agreed": "改掉"}
    form.submit(outcome="扫了两幢楼。", headcount=9, **form.choose("高立群"), **unoffered)

    record = small_site.open(f"/desk/worklog/{campaign.number}/1/", WORKER)
    assert all(text in record.text for text in ("扫了两幢楼。", "另找带队人", "09:00", "高立群 8 人未登记姓名"))
    assert not Help.objects.exists()


def test_a_summary_leaves_the_roll_call_with_whoever_took_it(small_site: Installation, campaign: Class) -> None:
    url = build_summary_url(campaign)
    form = small_site.open(url, WORKER)
    form.submit(headcount=9, **form.choose("高立群"))

    record = small_site.open(url, SECRETARY).submit(outcome="扫了楼道。")
    Page(record.client, url, {"outcome": "只发总结。"})

    assert (campaign.row.outcome, Occasion.objects.get().came, Presence.objects.count()) == ("只发总结。", 9, 1)
    record.follow("查看安排和办理过程").follow("确认服务时长").submit()
    assert Help.objects.get().helper.name == "高立群"


def test_a_cancelled_activity_takes_only_its_summary(small_site: Installation, campaign: Class) -> None:
    dates.cancel_activity_occasion(order=1, why="下雨", **campaign.build_arguments())

    page = small_site.open(build_summary_url(campaign), WORKER).submit(outcome="因雨未办。", headcount=9)

    assert "因雨未办。" in page.text
    assert Occasion.objects.get().rolled_at is None
