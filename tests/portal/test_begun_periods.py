"""A period that has begun is marked as such, and in its first days no page is bare for it.

The world's work (`later`) is done in March 2026; the new street's is written up on 28 December 2026.
"""

from __future__ import annotations

import io
from datetime import datetime

import pytest
from django.core.cache import cache
from django.urls import reverse
from openpyxl import load_workbook
from time_machine import TimeMachineFixture

from mulin.apps.timebank.actions import claims
from mulin.core.dates import ZONE
from tests.apps.care.town import sign_in_by_card
from tests.apps.reports.briefs import create_two_matters
from tests.apps.timebank.test_earning import create_confirmed_help
from tests.browsers import signed_in
from tests.browsing import Page
from tests.new_street import NewStreet, read_word_text
from tests.new_street import street as street  # noqa: PLC0414 - a fixture
from tests.world import World, build_world, later

pytestmark = pytest.mark.django_db


@pytest.fixture
def world() -> World:
    return build_world()


def move_to(time_machine: TimeMachineFixture, day: str) -> None:
    time_machine.move_to(datetime.fromisoformat(f"{day}T00:30").replace(tzinfo=ZONE), tick=True)
    cache.clear()


def open_as_office(world: World, url: str) -> Page:
    return Page(signed_in("office-1", "office", world.street), url)


def read_figures(page: Page) -> dict[str, str]:
    links = page.main.xpath(".//ul[contains(@class, 'figures')]//a")
    return {link.findtext("span"): link.findtext("b") for link in links}


def test_the_overview_marks_the_begun_month_in_chart_table_and_file(
    world: World, time_machine: TimeMachineFixture
) -> None:
    create_two_matters(world)
    move_to(time_machine, "2026-04-01")
    page = open_as_office(world, "/office/")

    assert page.main.xpath(".//*[@class='chart__begun']/following-sibling::text[1]/text()") == ["截至4月1日"]
    assert "2026年4月（截至4月1日）" in page.text
    assert "2026年3月（" not in page.text
    community = page.open("/office/community/")
    assert community.main.xpath(".//tfoot//desc/text()") == ["0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 2, 0 (截至4月1日)"]

    sheet = load_workbook(io.BytesIO(page.open("?save=xlsx").content)).active
    assert "2025-05-01–2026-04-01" in [cell.value for cell in sheet["B"]]


@pytest.mark.parametrize(
    ("day", "query", "heading", "count"),
    [
        ("2026-04-07", "", "上月受理", "2"),
        ("2026-04-07", "?span=1", "本月受理", "0"),  # this month was asked for
        ("2026-04-08", "", "本月受理", "0"),
        ("2026-05-01", "", "本月受理", "0"),  # last month has nothing either
    ],
)
def test_the_overviews_table_counts_last_month_in_the_first_week(
    *, world: World, time_machine: TimeMachineFixture, day: str, query: str, heading: str, count: str
) -> None:
    create_two_matters(world)
    move_to(time_machine, day)
    page = open_as_office(world, f"/office/community/{query}")

    (table,) = page.main.xpath(".//table[tfoot]")
    assert table.xpath("thead//th/text()")[2] == heading
    assert table.xpath("tfoot//td/a/text()")[0] == count


def test_the_overview_and_the_monthly_report_stay_with_last_month_for_a_week(
    world: World, time_machine: TimeMachineFixture
) -> None:
    create_two_matters(world)

    move_to(time_machine, "2026-04-07")
    overview = open_as_office(world, "/office/")
    assert read_figures(overview)["上月已解决"] == "1"
    (solved_url,) = overview.main.xpath(".//a[span='上月已解决']/@href")
    assert overview.open(solved_url).response.context["page"].paginator.count == 1
    assert overview.open("/office/month/").url == "/office/month/2026-03/"
    assert "2026年3月" in overview.open("/office/map/").text

    move_to(time_machine, "2026-04-08")
    overview = open_as_office(world, "/office/")
    assert read_figures(overview)["本月已解决"] == "0"
    assert overview.open("/office/month/").url == "/office/month/2026-04/"
    assert "2026年4月（截至4月8日）" in overview.open("/office/map/").text


def test_a_begun_month_is_not_compared_unmarked_with_whole_ones(world: World, time_machine: TimeMachineFixture) -> None:
    create_two_matters(world)
    move_to(time_machine, "2026-04-01")
    report = open_as_office(world, "/office/month/2026-04/")

    assert "收到诉求 · 本月（截至4月1日）" in report.text
    assert "本月" not in report.main.xpath(".//thead//th/text()")
    assert "指标|本月（截至4月1日）|上月|去年同月" in read_word_text(report.follow("导出 Word").content)
    assert "（截至" not in report.open("/office/month/2026-03/").text


def test_the_public_rates_mark_this_month_up_to_its_last_day(world: World, time_machine: TimeMachineFixture) -> None:
    create_two_matters(world)
    url = reverse("voice:rates", query={"by": "month"})

    move_to(time_machine, "2026-03-31")
    assert "2026年3月（截至3月31日）" in open_as_office(world, url).text

    move_to(time_machine, "2026-04-01")
    assert "2026年3月（" not in open_as_office(world, url).text


def test_the_work_log_keeps_last_month_in_sight_for_a_week(street: NewStreet, time_machine: TimeMachineFixture) -> None:
    street.write_up()
    move_to(time_machine, "2027-01-07")
    street.sign_everybody_out()
    street.write_up(title="新年茶话会", day="2027-01-02")

    log = street.open("/desk/worklog/")
    assert "2026年12月1日至2027年1月7日" in log.text
    assert "电动车充电恳谈会" in log.text
    assert "新年茶话会" in log.text
    assert "2026年12月工作总结" in log.follow("生成工作总结").text
    assert "2026年12月工作总结" in log.open("/desk/worklog/summary/").text
    assert "2027年1月（截至1月7日）" in log.open("/desk/worklog/summary/?period=month").text
    assert "电动车充电恳谈会" not in log.follow("本月").text

    move_to(time_machine, "2027-01-08")
    street.sign_everybody_out()
    log = street.open("/desk/worklog/")
    assert "2027年1月（截至1月8日）" in log.text
    assert "电动车充电恳谈会" not in log.text


def test_a_new_installation_is_not_sent_to_a_time_before_it(
    street: NewStreet, time_machine: TimeMachineFixture
) -> None:
    move_to(time_machine, "2027-01-01")

    assert "2027年1月（截至1月1日）" in street.open("/desk/worklog/").text
    assert "2027年会议统计" in street.open("/office/meetings/").text
    assert "第一季度（截至1月1日）" in street.open_branch().text
    assert "2027 年借用次数（截至1月1日）" in street.open("/borrow/year/", "").text


def test_yearly_meeting_figures_stay_with_last_year_in_january(
    street: NewStreet, time_machine: TimeMachineFixture
) -> None:
    street.write_up()
    street.open_branch().follow("补记").submit(title="年终听取意见", day="2026-12-15")

    move_to(time_machine, "2027-01-31")
    street.sign_everybody_out()
    assert "2026年会议统计" in street.open("/office/meetings/").text
    assert "截至1月31日" in street.open("/office/meetings/").follow("2027").text
    assert "2026年三会一课" in street.open_branch().text
    assert "2027年三会一课" in street.open_branch().follow("今年").text

    move_to(time_machine, "2027-02-01")
    street.sign_everybody_out()
    assert "2027年会议统计" in street.open("/office/meetings/").text
    assert "2027年三会一课" in street.open_branch().text


def test_yearly_hours_stay_with_last_year_in_january(world: World, time_machine: TimeMachineFixture) -> None:
    claims.approve_help(row=create_confirmed_help(world), by=world.colleague, now=later(days=2))
    move_to(time_machine, "2027-01-01")

    bank = open_as_office(world, "/hours/")
    assert "2026 年互助情况" in bank.text
    assert "2027 年互助情况（截至1月1日）" in bank.follow("查看 2027 年").text

    teams = bank.open("/desk/hours/teams/")
    assert "2026 年，按社区排列" in teams.text
    assert "2027 年，按社区排列，不分先后（截至1月1日）" in teams.follow("查看 2027 年").text

    own_year = Page(sign_in_by_card(world.li), "/me/year/")
    assert "上门看望" in own_year.text
    assert "我的 2027 年（截至1月1日）" in own_year.follow("2027").text
