"""Visits and calls stay where they were made. In `street` it is 28 December 2026, and 高立群 lives at 3幢101."""

from __future__ import annotations

import re
from datetime import date, timedelta
from importlib import import_module
from typing import Any

import pytest
from django.db import connection
from django.utils import timezone
from time_machine import TimeMachineFixture

from mulin.apps.care.models import Visit
from mulin.apps.care.table import export_visit_rows
from mulin.apps.rounds.models import Row
from mulin.apps.timebank.models import Help
from mulin.core.gate import SYSTEM, Grant, Viewer
from mulin.core.people.actions import move_person
from mulin.core.people.actions.calls import record_call
from mulin.core.people.changes.erasure import erase_person
from mulin.core.people.models import ContactRecord
from mulin.core.people.participation import count_residents_by_compound
from mulin.core.records.indicator_definitions import MonthRange
from tests.apps.rounds.former_names import build_former_apps
from tests.browsing import Page
from tests.contact_pages import add_resident
from tests.new_street import NOW, NewStreet, list_verify_findings, read_word_text, street
from tests.roll_pages import add_neighbouring_community, get_person, open_record
from tests.round_pages import answer_door, open_row_door, read_table, start_round

__all__ = ["street"]

ALL_WELL = {"身体还好": "还好", "取暖": "正常"}
DECEMBERS_WORK = ["入户走访3户次", "电话联系1人次", "上门走访1次"]


def enter_visit(street: NewStreet, role: str = "worker", **line: Any) -> None:
    if "helper" not in line:
        street.open("/desk/diary/write/", role).submit(door=line["person"], how="visit", result="seen", on=line["day"])
        return

    values = {f"{column}-1": value for column, value in line.items()}
    street.open("/desk/care/visits/", role).follow("录入帮扶记录表").submit(**values)


def work_in_december(street: NewStreet) -> Page:
    """Record a round, a worker's visit, a helper's visit and a call; return the round's table."""
    table = start_round(street, "welfare", "高立群", "陆文华")
    for name in ("高立群", "陆文华"):
        answer_door(open_row_door(street, name), ALL_WELL)
    enter_visit(street, person="高立群", day="2026-12-10")
    enter_visit(street, person="高立群", helper="贺敏", day="2026-12-11")
    released_url = f"/desk/people/{get_person('高立群').uuid}/past-call/"
    street.get_client("worker").post(released_url, {"finding": "reached", "on": "2026-12-12", "key": "a" * 32})
    return table


def move_away_in_january(street: NewStreet, time_machine: TimeMachineFixture) -> str:
    """Move 高立群 to another community, and return its path."""
    other = add_neighbouring_community(street)
    time_machine.move_to(NOW + timedelta(days=8), tick=True)
    street.sign_everybody_out()
    open_record(street, "高立群").follow("迁出或去世登记").submit(to=other.name, on="2027-01-05")
    return other.path


def read_last_years_work(street: NewStreet, path: str = "BG/GH/") -> list[str]:
    summary = street.open(f"/desk/worklog/summary/?period=last_year&place={path}", "office")
    return list(dict.fromkeys(re.findall(r"入户走访\d+户次|电话联系\d+人次|上门走访\d+次", summary.text)))


def test_last_years_visits_stay_when_the_resident_moves(street: NewStreet, time_machine: TimeMachineFixture) -> None:
    table = work_in_december(street)

    other_path = move_away_in_january(street, time_machine)

    assert read_last_years_work(street) == DECEMBERS_WORK
    assert read_last_years_work(street, other_path) == []
    assert list_verify_findings() == []

    # So does he in December's indicators.
    residents = count_residents_by_compound(MonthRange(date(2026, 12, 1), date(2026, 12, 31)))
    assert {observation.path for observation in residents} == {"BG/GH/3/"}

    # The round keeps his row at the old door, which leads nowhere: his record is now the other community's.
    table = street.open(table.url, "worker")
    assert "完成 2 / 2" in table.text
    assert read_table(table)["高立群 已迁出"].startswith("3幢101")
    assert open_row_door(street, "高立群").status == 404
    links = table.main.xpath('.//tbody/tr[contains(., "高立群")]//a/@href')
    assert [link for link in links if not link.startswith(("?", f"{table.url}?"))] == []  # only its cells are edited
    assert open_row_door(street, "高立群", "office").status == 200

    visits = street.open("/desk/care/visits/", "worker")
    assert "高立群 3幢101" in visits.text
    assert "高立群" not in street.open(f"/desk/care/visits/?place={other_path}", "office").text
    assert list(export_visit_rows(Visit.objects.all()))[1][:3] == ("高立群", "桂花社区", "3幢101")

    # What his new community did before he came is its own work.
    new_worker = Viewer(ref="login:new", grants=(Grant("care.work", other_path),))
    record_call(person=get_person("高立群"), reached=True, on=date(2026, 12, 30), by=new_worker, now=timezone.now())
    assert read_last_years_work(street, other_path) == ["电话联系1人次"]


@pytest.mark.parametrize("is_typed_late", [False, True])
def test_a_month_typed_five_weeks_late_gives_the_same_figures(
    street: NewStreet, time_machine: TimeMachineFixture, *, is_typed_late: bool
) -> None:
    """In between, 高立群 moves to another community and 陆文华 in with 贺敏, and the branch admits 孙国平."""

    def type_december() -> None:
        for name in ("高立群", "陆文华", "贺敏"):
            enter_visit(street, person=name, day="2026-12-10")
        enter_visit(street, person="高立群 3-101", helper="段建军", day="2026-12-11")
        call_form = street.open("/desk/diary/write/?how=call", "worker")
        call_form.submit(door="高立群", result="seen", on="2026-12-12")
        for helper, recipient in (("高立群", ""), ("贺敏", "高立群")):
            hours_form = street.open("/desk/hours/?do=past", "worker")
            hours_form.submit(helpers=helper, recipient=recipient, day="2026-12-28", began="07:00", ended="08:00")
        street.write_up(category="party_day", title="十二月主题党日", day="2026-12-20", names="贺敏\n陆文华")

    street.add_members("贺敏\n陆文华\n段建军")
    if not is_typed_late:
        type_december()

    other_path = move_away_in_january(street, time_machine)
    now = timezone.now()
    move_person(person=get_person("陆文华"), to=get_person("贺敏").place, on=date(2027, 1, 5), by=SYSTEM, now=now)
    street.open_branch().follow("添加成员").submit(text="孙国平", since="2027-01-05").submit()

    time_machine.move_to(NOW + timedelta(weeks=5), tick=True)
    street.sign_everybody_out()
    if is_typed_late:
        type_december()

    assert read_last_years_work(street) == DECEMBERS_WORK
    assert read_last_years_work(street, other_path) == []
    assert "高立群 3幢101" in street.open("/desk/care/visits/?from=2026-12-01&to=2026-12-31", "worker").text

    assert sorted(Help.objects.values_list("place_path", flat=True)) == ["BG/GH/", "BG/GH/3/101/"]

    # He is found only for the days on which he lived here, and nothing tells where he went.
    call_form = street.open("/desk/diary/write/?how=call", "worker")
    assert "未找到居民" in call_form.send(door="高立群", result="seen", on="2027-01-06").text
    undo_form = call_form.open("/desk/diary/").follow("电话，联系上本人").follow("撤销记录")
    assert "住址" not in undo_form.text
    undo_form.submit()
    assert "电话联系1人次" not in read_last_years_work(street)

    party_day = street.open("/desk/worklog/?period=last_year").open_first_row()
    paper = read_word_text(party_day.follow("下载台账").content)
    assert "党员人数|3人|实到人数|2人" in paper
    assert "未到人员|段建军\n" in paper
    assert list_verify_findings() == []


def test_an_erasure_keeps_the_number_of_visits_and_calls(street: NewStreet, time_machine: TimeMachineFixture) -> None:
    add_resident(street, "高小燕", "101", 1980)
    enter_visit(street, person="高立群", day="2026-12-10")
    enter_visit(street, person="高小燕", day="2026-12-10")  # the same door and day, so the same visit
    enter_visit(street, person="高立群", day="2026-12-11")
    for name, day in (("高立群", "2026-12-14"), ("高立群", "2026-12-15"), ("陆文华", "2026-12-16")):
        enter_visit(street, person=name, helper="贺敏", day=day)
    open_record(street, "高立群").follow("补记电话").submit(result="seen", on="2026-12-12")
    time_machine.move_to(NOW + timedelta(days=8), tick=True)
    street.sign_everybody_out()

    for name in ("高立群", "高小燕", "贺敏", "陆文华"):
        erase_person(person=get_person(name), by=SYSTEM, now=timezone.now())
        assert read_last_years_work(street) == ["入户走访2户次", "电话联系1人次", "上门走访3次"]
    assert not ContactRecord.objects.exists()

    for days, sentence in (
        ("12-01", "1名帮扶人上门走访3次，看望居民2人"),
        ("12-15", "1名帮扶人上门走访2次，看望居民2人"),
    ):
        assert sentence in street.open(f"/desk/worklog/summary/?from=2026-{days}&to=2026-12-31", "office").text


@pytest.mark.both_databases
def test_the_upgrade_places_old_visits_by_what_was_recorded(
    street: NewStreet, time_machine: TimeMachineFixture
) -> None:
    work_in_december(street)
    other_path = move_away_in_january(street, time_machine)
    ContactRecord.objects.update(place=None)
    Visit.objects.update(place=None)
    Row.objects.update(noted_place=None)

    for name in (
        "core.people.migrations.0022_fill_places_of_calls",
        "apps.care.migrations.0021_fill_places",
        "apps.diary.migrations.0008_fill_places",
        "apps.rounds.migrations.0008_fill_places",
    ):
        import_module(f"mulin.{name}").fill_places(build_former_apps(), connection.schema_editor())

    assert sorted(ContactRecord.objects.values_list("source", "person__name", "place__path")) == [
        ("care", "高立群", other_path),  # nothing recorded another place
        ("diary", "高立群", "BG/GH/3/101/"),
        ("people", "高立群", other_path),
        ("rounds", "陆文华", "BG/GH/3/202/"),
        ("rounds", "高立群", "BG/GH/"),
    ]
