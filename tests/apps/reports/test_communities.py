"""The table 各社区: it agrees with the summary and the monthly report, and each number opens its records.

`march` records a month of work in 桂花新村, and a little in 银杏里. The tests look back from April.
"""

from __future__ import annotations

import io
import subprocess
from collections.abc import Iterator
from datetime import date, datetime, time, timedelta
from pathlib import Path
from typing import Any
from uuid import uuid4

import pytest
from django.core.cache import cache
from django.test import Client
from django.utils import timezone
from docx import Document as open_document  # noqa: N813 - the library's factory function
from openpyxl import load_workbook
from time_machine import TimeMachineFixture

from mulin.apps.care.models import Helper, Pair, Visit
from mulin.apps.mediation.actions import open_mediation_case
from mulin.apps.reports.models import Topic
from mulin.apps.timebank.models import Help
from mulin.apps.voice.actions import intake
from mulin.apps.voice.models import Matter, Voice
from mulin.core.circulars.actions.sending import CircularTerms, send_circular
from mulin.core.circulars.models import Circular
from mulin.core.dates import ZONE
from mulin.core.gate import SYSTEM
from mulin.core.people.actions import add_person
from mulin.core.people.actions.moves import move_person
from mulin.core.people.changes.erasure import erase_person
from mulin.core.people.models import ContactRecord, Person
from mulin.core.places.actions import add_place
from mulin.core.places.models import Place
from mulin.core.practices.actions import switch_feature
from mulin.portal.places.actions import merge_communities, move_place
from tests.apps.reports.briefs import create_matter, create_two_matters, sign_in_secretary
from tests.browsers import signed_in
from tests.browsing import Page
from tests.new_street import read_word_text
from tests.queries import no_query_per_row
from tests.world import World, later

pytestmark = pytest.mark.django_db

MARCH = "from=2026-03-01&to=2026-03-31"
APRIL = "from=2026-04-01&to=2026-04-30"
TABLE = "/office/communities/"
HEADINGS = "居民 受理 单位办结 确认解决 期末逾期 入户 结对探访 调解 三会一课 恳谈议事 活动课程 志愿服务 下发"
MARCH_ROWS = {
    "桂花新村": "3 3 1 1 2 3 2 1 2 1 0 2.3 0",
    "银杏里": "1 0 0 0 0 1 0 0 0 0 1 1 0",
    "全街道": "4 3 1 1 2 4 2 1 2 2 1 3.3 0",
}
MARCH_SENTENCES = {
    "BG/GH/": (
        "受理事项3件，承办单位办结1项，居民确认解决1件。",
        "入户走访3户次，电话联系1人次。",
        "上门走访2次",
        "受理纠纷调解1起。",
        "召开支委会1次，讲党课1次",
        "召开恳谈议事会1场",
        "服务时长2小时15分钟。",
    ),
    "BG/YX/": ("入户走访1户次。", "举办社区活动1场", "服务时长1小时。"),
    "BG/": ("入户走访4户次", "召开恳谈议事会2场", "举办社区活动1场", "服务时长3小时15分钟。"),
}


def at(month: int, day: int, hour: int = 10) -> datetime:
    return datetime.combine(date(2026, month, day), time(hour), ZONE)


def sign_in_office(world: World) -> Client:
    cache.clear()
    return signed_in("office-1", "office", world.street)


def record_contact(person: Person, when: datetime, **fields: Any) -> None:
    values = {"channel": "visit", "finding": "reached", "actor": "login:worker", "place": person.place, **fields}
    ContactRecord.objects.create(person=person, at=when, source="test", source_uuid=uuid4(), **values)


def record_help(person: Person, when: datetime, minutes: int, state: str = "credited") -> None:
    times = {"asked_at": when, "began": when, "ended": when}
    Help.objects.create(
        state=state, service="errands", place_path=person.place_path, helper=person, minutes=minutes, **times
    )


def record_helper_visits(helper: Person, resident: Person, *visits: tuple[datetime, str]) -> None:
    enlisted = Helper.objects.create(person=helper, kind="volunteer", added_at=at(3, 2))
    agreed = dict.fromkeys(("made_at", "helper_yes_at", "home_yes_at", "began_at"), at(3, 2))
    pair = Pair.objects.create(helper=enlisted, person=resident, state="active", next_due=date(2026, 5, 1), **agreed)
    for when, state in visits:
        times = {"planned_at": at(3, 2), "starts_at": when, "began_at": when, "ends_at": when + timedelta(hours=1)}
        Visit.objects.create(
            pair=pair, place=resident.place, service="company", state=state, confirmer="staff", **times
        )


def write_up_events(world: World) -> None:
    form = Page(sign_in_office(world), "/desk/worklog/new/")
    events = (
        (world.gh, "talk", "停车恳谈会", ()),
        (world.gh, "work", "防汛例会", ()),
        (world.gh, "party_meeting", "三月支委会", ("支委会", "党课")),
        (world.yx, "activity", "包饺子", ()),
        (world.street, "talk", "全街道议事", ()),
    )
    for day, (place, category, title, forms) in enumerate(events, 10):
        typed = {"place": place.name, "category": category, "title": title, "day": f"2026-03-{day}", "headcount": 5}
        form.open(form.url).submit(**typed, **form.choose(*forms))


@pytest.fixture
def march(world: World, time_machine: TimeMachineFixture) -> World:
    time_machine.move_to(at(3, 31, 15))
    husband = add_person(name="陈德明", place=world.door, by=SYSTEM, now=at(3, 2))
    neighbour = add_person(name="周小妹", place=world.yx, by=SYSTEM, now=at(3, 2))
    create_two_matters(world)
    create_matter(world, "灯又坏了", intake.ANONYMOUS)

    # One visit to two people at a door, another on the month's last night, and one that only its author may see.
    for person in (world.wang, husband):
        record_contact(person, at(3, 4))
    record_contact(world.wang, at(3, 31, 23))
    record_contact(world.li, at(3, 5), private=True)
    record_contact(world.li, at(3, 6), finding="missed")
    record_contact(world.li, at(3, 7), channel="call")
    record_contact(world.li, at(4, 1, 0))
    record_contact(neighbour, at(3, 4))

    record_helper_visits(world.li, world.wang, (at(3, 9), "confirmed"), (at(3, 16), "ended"), (at(3, 23), "denied"))
    record_help(world.li, at(3, 9), 90)
    record_help(world.li, at(3, 10), 45)
    record_help(world.li, at(3, 11), 600, state="refused")
    record_help(neighbour, at(3, 9), 60)

    parties = {"first": "甲公司", "second": "乙公司", "text": "漏水", "mediator": "老刘"}
    open_mediation_case(place=world.gh, **parties, by=world.worker, now=timezone.now(), on=date(2026, 3, 20))
    write_up_events(world)

    time_machine.move_to(at(4, 20))
    return world


def read_rows(page: Page) -> dict[str, str]:
    """Return each row's cells as they are shown, by its name."""
    rows = page.main.xpath(".//table[contains(@class, 'matrix')]//tr[th[@scope='row']]")
    return {row[0].text_content(): " ".join(next(cell.itertext()) for cell in row[1:]) for row in rows}


def read_headings(page: Page) -> str:
    return " ".join(page.main.xpath(".//table[contains(@class, 'matrix')]//th[@scope='col']/text()"))


def follow_numbers(page: Page) -> Iterator[tuple[str, str, Page]]:
    """Yield the address, number and list of each number; 0 and what is no number must lead nowhere."""
    for cell in page.main.xpath(".//table[contains(@class, 'matrix')]//tr[th[@scope='row']]/td"):
        number = next(cell.itertext())
        links = cell.xpath("a/@href")
        assert bool(links) == (number not in {"0", "—", "不详"}), number
        if links:
            yield links[0].removeprefix(TABLE), number, page.open(links[0])


def map_unlisted_counts(page: Page) -> dict[str, int]:
    """Follow every number, and return by figure and place how many of its records have no row."""
    unlisted_counts = {}
    for address, number, records in follow_numbers(page):
        assert f"合计 {number} " in records.text, address
        rows = records.main.xpath(".//table/tbody/tr")
        key = address.partition("&")[0].replace("/?place=", " ").replace("%2F", "/")
        if address.startswith("hours"):
            minutes = sum(row.minutes for row in records.response.context["page"])
            assert (minutes, len(rows)) == {"2.3": (135, 2), "1": (60, 1), "3.3": (195, 3)}[number]
        elif missing_count := int(number) - len(rows):
            assert f"其中 {missing_count} " in records.text, address
            unlisted_counts[key] = missing_count

        for link in records.main.xpath(".//table/tbody/tr[1]//a/@href"):
            assert records.open(link).status == 200, link
    return unlisted_counts


def assert_march_is_told_alike(world: World) -> None:
    table = Page(sign_in_office(world), f"{TABLE}?{MARCH}")
    assert (read_headings(table), read_rows(table)) == (HEADINGS, MARCH_ROWS)

    for path, name in (("BG/GH/", "桂花新村"), ("BG/YX/", "银杏里"), ("BG/", "全街道")):
        summary = table.open(f"/desk/worklog/summary/?place={path}&{MARCH}").text
        report = table.open(f"/office/month/2026-03/?place={path}")
        for sentence in MARCH_SENTENCES[path]:
            assert sentence in summary, path
            assert sentence in report.text or sentence.startswith("受理事项"), path

        residents, *matter_counts = MARCH_ROWS[name].split()[:5]
        assert f"{residents}人" in summary.partition("现将")[0], path
        assert ("截至3月31日，2件事项逾期未办结。" in summary) == (path != "BG/YX/")
        lines = map(report.response.context["report"].get_total_line, ("opened", "delivered", "solved", "late"))
        assert [str(line.n) for line in lines] == matter_counts, path


@pytest.mark.both_databases
def test_the_table_the_summary_and_the_monthly_report_agree_whatever_moves_afterwards(march: World) -> None:
    assert_march_is_told_alike(march)
    office = sign_in_office(march)
    admin = march.clerk.with_grant("access.manage", "")

    def read_april() -> dict[str, str]:
        """Return the residents and overdue matters of today, and April's one home visit."""
        cache.clear()
        rows = read_rows(Page(office, f"{TABLE}?{APRIL}"))
        return {name: " ".join(cells.split()[index] for index in (0, 4, 5)) for name, cells in rows.items()}

    move_person(person=march.li, to=march.yx, by=SYSTEM, now=timezone.now(), on=date(2026, 4, 3))
    assert read_april() == {"桂花新村": "2 2 1", "银杏里": "2 0 0", "全街道": "4 2 1"}

    move_place(place=march.door.parent, to=march.yx, on=date(2026, 4, 10), by=admin, now=timezone.now())
    assert read_april() == {"桂花新村": "0 0 1", "银杏里": "4 2 0", "全街道": "4 2 1"}
    assert_march_is_told_alike(march)

    merge_communities(place=march.gh, into=march.yx, on=date(2026, 4, 12), by=admin, now=timezone.now())
    assert read_april() == {"桂花新村": "0 0 1", "银杏里": "4 2 0", "全街道": "4 2 1"}
    assert list(read_rows(Page(office, TABLE))) == ["银杏里", "全街道"]  # last week began on the 13th
    assert_march_is_told_alike(march)


@pytest.mark.both_databases
def test_each_number_opens_exactly_its_records_and_private_or_erased_ones_are_a_count(march: World) -> None:
    table = Page(sign_in_office(march), f"{TABLE}?{MARCH}")
    assert "全街道的数字另含街道本级" in table.text
    assert map_unlisted_counts(table) == {"visits BG/GH/": 1, "visits BG/": 1}

    erase_person(person=march.wang, by=SYSTEM, now=timezone.now())
    move_person(person=march.li, to=march.yx, by=SYSTEM, now=timezone.now(), on=date(2026, 4, 3))

    own_row = Page(sign_in_secretary(march.gh), f"/office/community/?{MARCH}")
    assert read_rows(own_row) == {"桂花新村": MARCH_ROWS["桂花新村"]}
    assert map_unlisted_counts(own_row) == {"residents BG/GH/": 1, "visits BG/GH/": 2, "care BG/GH/": 2}
    assert read_rows(table.open(table.url)) == MARCH_ROWS

    residents = own_row.open(f"{TABLE}residents/?{MARCH}")
    assert "李志强" in residents.text
    assert [link.strip() for link in residents.main.xpath(".//tbody//a/text()")] == ["陈德明"]
    for address in ("", "visits/?place=BG/", "visits/?place=BG/YX/", "visits/?place=BG/GH/3/", "x/", "visits/?to=x"):
        assert own_row.open(f"{TABLE}{address}").status == 404, address


def test_what_is_off_or_cannot_be_known_is_no_zero(world: World, time_machine: TimeMachineFixture) -> None:
    time_machine.move_to(at(3, 20))
    add_person(name="周小妹", place=world.yx, by=SYSTEM, now=at(3, 16))
    switch_feature(code="care", place=world.yx, on=False, by=SYSTEM, now=at(3, 16))
    switch_feature(code="timebank", place=world.street, on=False, by=SYSTEM, now=at(3, 16))

    last_week = Page(sign_in_office(world), TABLE)
    assert read_headings(last_week) == HEADINGS.replace(" 志愿服务", "")
    assert read_rows(last_week) == {
        "桂花新村": "2 0 0 0 0 0 0 0 0 0 0 0",
        "银杏里": "不详 0 0 0 0 0 — 0 0 0 0 0",
        "全街道": "2 0 0 0 0 0 0 0 0 0 0 0",
    }
    assert "“—”为未启用该功能。 “不详”为当时尚未建立居民档案，人数无法得知。" in last_week.text
    assert "目前没有需要街道协调的事。" in last_week.text
    assert read_rows(last_week.follow("上月"))["全街道"].startswith("不详 ")
    assert read_rows(last_week.follow("本周"))["全街道"].startswith("3 ")

    mistyped = last_week.open("?from=3月32日&save=docx")
    assert "下表为上周的数字。" in mistyped.text
    assert mistyped.main.get_element_by_id("refused-from").value == "3月32日"
    assert "日期不能晚于今天。" in last_week.open("?from=2026-03-21&to=2026-03-22").text


def open_matter(world: World, title: str, **columns: Any) -> Matter:
    number = create_matter(world, title, intake.ANONYMOUS)
    Matter.objects.filter(thread__number=number).update(title=title, **columns)
    return Matter.objects.get(thread__number=number)


def create_topic(matter: Matter, rank: int, last_at: datetime, *other_voices: Voice) -> None:
    times = {"first_at": at(1, 1), "last_at": last_at, "made_at": at(3, 20)}
    topic = Topic.objects.create(rank=rank, place_path="BG/", words="私下的话", people=7, heat=1, **times)
    topic.voices.set([Voice.objects.get(thread=matter.thread), *other_voices])


def test_the_office_is_shown_the_escalated_then_the_overdue_then_the_recurring(
    world: World, time_machine: TimeMachineFixture
) -> None:
    time_machine.move_to(at(3, 20))
    open_matter(world, "王桂芳家门口积水", due_at=at(3, 18))
    open_matter(world, "楼顶渗水", due_at=at(3, 10))
    open_matter(world, "排水沟堵塞", due_at=at(3, 25), level=2, round=2)
    open_matter(world, "社区自己能办", due_at=at(3, 25), level=1, round=2)
    private_matter = open_matter(world, "老人要人照顾", due_at=at(3, 5), in_home=True)
    charging = open_matter(world, "电动车在楼道充电", due_at=at(3, 25))
    elsewhere = intake.record_voice(by=world.stranger, now=later(), words="充电", channel="box", place=world.yx).voice
    create_topic(private_matter, 1, at(3, 19))
    create_topic(charging, 2, at(3, 19), elsewhere)
    create_topic(charging, 3, at(1, 19))

    page = Page(sign_in_office(world), TABLE)
    paper = page.follow_main_button()
    assert paper.main.xpath(".//li/text()") == [
        "桂花新村：排水沟堵塞。未解决，已提级到街道。",
        "桂花新村：楼顶渗水。桂花新村物业承办，逾期 10 天。",
        "桂花新村：某居民家门口积水。桂花新村物业承办，逾期 2 天。",
        "电动车在楼道充电。2 个社区共 7 人反映。",
    ]
    assert "另有 2 件未列出。" in paper.text
    assert [tag.text for tag in page.main.find_class("tag")] == ["提级", "逾期", "逾期", "热点"]

    for index in range(6):
        open_matter(world, f"第 {index} 盏灯", due_at=at(3, 19))
    paper = page.follow_main_button()
    assert len(paper.main.xpath(".//li")) == 8
    assert "另有 4 件未列出。" in paper.text
    assert "电动车" not in paper.text


def send(world: World, title: str, communities: list[Place], sent_on: int, due_on: int | None = None) -> Circular:
    """Send a task in March, or without a deadline a notice."""
    terms = CircularTerms(title=title, communities=communities, due_on=date(2026, 3, due_on) if due_on else None)
    office = world.clerk.with_grant("office.see", world.street.path)
    return send_circular(kind="task" if due_on else "notice", terms=terms, by=office, now=at(3, sent_on))


def test_the_page_and_its_paper_say_what_the_office_has_asked(world: World, time_machine: TimeMachineFixture) -> None:
    time_machine.move_to(at(3, 20))  # last week was from the 9th to the 15th
    both = [world.gh, world.yx]
    send(world, "例会改期", both, 9)
    send(world, "报值班表", [world.gh], 10, due_on=11)
    task = send(world, "灭鼠投药", both, 13, due_on=27)
    task.answers.filter(place=world.yx).update(state="submitted")
    send(world, "防汛排查", both, 16, due_on=28)
    mistake = send(world, "发错了", both, 12, due_on=23)
    Circular.objects.filter(pk=mistake.pk).update(is_withdrawn=True, ended_at=at(3, 12))

    page = Page(sign_in_office(world), TABLE)
    assert [row.split()[-1] for row in read_rows(page).values()] == ["3", "2", "3"]
    assert "同一件下发，全街道只计一次。" in page.text
    assert map_unlisted_counts(page) == {}
    assert page.main.xpath(".//*[contains(@class, 'split__side')]//li/a/text()") == ["灭鼠投药"]

    figures = "本期下发 3 件，其中要回复或填表的 2 件，只给了不到 3 个工作日的 1 件。"
    assert figures in page.text
    for text in (page.follow_main_button().text, read_word_text(page.follow("Word").content)):
        assert f"{figures}未来 7 天到期的：灭鼠投药（3月27日截止，2 个中已报送 1 个）。" in text

    own_row = Page(sign_in_secretary(world.yx), "/office/community/")
    own_list = own_row.open(f"{TABLE}circulars/")
    assert [title.strip() for title in own_list.main.xpath(".//tbody//a/text()")] == ["灭鼠投药", "例会改期"]


def test_word_and_excel_hold_the_table_in_chinese(march: World) -> None:
    page = Page(sign_in_office(march), f"{TABLE}?{MARCH}")
    page.client.cookies["language"] = "en"

    heads, *rows = load_workbook(io.BytesIO(page.follow("Excel / WPS").content)).active.values
    assert heads[:4] == ("社区 / 村", "统计期间", "居民（人）", "受理（件）")
    assert rows[0] == ("桂花新村", "2026年3月", 3, 3, 1, 1, 2, 3, 2, 1, 2, 1, 0, 2.3, 0)
    assert [row[0] for row in rows] == list(MARCH_ROWS)

    word_file = page.follow("Word").content
    assert read_word_text(word_file).startswith(
        "百果街道各社区工作情况\n2026年3月\n一、需要街道协调的事（截至4月20日）\n1. 桂花新村：楼道灯。"
    )
    (grid,) = open_document(io.BytesIO(word_file)).tables
    assert {row.cells[0].text: " ".join(cell.text for cell in row.cells[1:]) for row in grid.rows[2:]} == MARCH_ROWS


def add_communities(world: World, count: int) -> list[Place]:
    system: dict[str, Any] = {"by": SYSTEM, "now": at(3, 2)}
    codes = [f"Z{chr(ord('A') + index)}" for index in range(count)]
    return [add_place(parent=world.street, kind="village", code=code, name=f"{code}家村", **system) for code in codes]


def test_fifteen_communities_cost_no_more_queries_than_two(march: World) -> None:
    office = sign_in_office(march)

    def count_queries(row_count: int) -> int:
        office.get(f"{TABLE}?{MARCH}")  # loads what a process keeps, such as the switches
        cache.clear()
        with no_query_per_row() as statements:
            page = Page(office, f"{TABLE}?{MARCH}")
        assert len(read_rows(page)) == row_count + 1
        return len(statements)

    count_for_two = count_queries(2)
    for village in add_communities(march, 13):
        villager = add_person(name="孙国平", place=village, by=SYSTEM, now=at(3, 2))
        record_contact(villager, at(3, 4))
        record_help(villager, at(3, 4), 60)

    assert count_queries(15) == count_for_two


@pytest.mark.full
def test_the_word_file_of_fifteen_communities_is_one_page(
    world: World, time_machine: TimeMachineFixture, tmp_path: Path
) -> None:
    time_machine.move_to(at(3, 20))
    add_communities(world, 13)
    for index in range(9):
        open_matter(world, f"第{index}处" + "排水沟堵塞" * 11, due_at=at(3, 10))
        send(world, f"第{index}批电动车充电设施排查", [world.gh], 10, due_on=23)
    (tmp_path / "paper.docx").write_bytes(Page(sign_in_office(world), f"{TABLE}?save=docx").content)

    profile = f"-env:UserInstallation={(tmp_path / 'profile').as_uri()}"
    command = ["soffice", profile, "--headless", "--convert-to", "pdf", "paper.docx"]
    subprocess.run(command, cwd=tmp_path, check=True, capture_output=True)
    command = ["pdftotext", "paper.pdf", "-"]
    text = subprocess.run(command, cwd=tmp_path, check=True, capture_output=True, text=True).stdout

    assert "全街道" in text
    assert text.count("\f") == 1  # pdftotext ends each page with a form feed
