"""The days off of 2027, later years from the public data set, and the warning for a year that is missing."""

from __future__ import annotations

import json
from datetime import date
from pathlib import Path

import pytest
from django import forms
from django.core.cache import cache
from django.core.files.uploadedfile import SimpleUploadedFile

from mulin.core.forms.fields import DayField
from mulin.core.gate import SYSTEM
from mulin.core.records import calendar
from mulin.core.records.models import CalendarDay
from mulin.project.cli import main
from tests.browsers import signed_in
from tests.laws.rule import Rule
from tests.world import NOON, build_world

pytestmark = pytest.mark.django_db
NOTICE = "国务院办公厅关于2027年部分节假日安排的通知"


def is_working_day(day: str) -> bool:
    return calendar.load_working_calendar().is_working_day(date.fromisoformat(day))


# Each rule ends with a working day and a day off near it.
RULES = [
    Rule("New Year", "1月1日", NOTICE, is_working_day, "2026-12-31", "2027-01-01"),
    Rule("Sunday before the Spring Festival", "1月31日", NOTICE, is_working_day, "2027-01-31", "2027-01-30"),
    Rule("Spring Festival begins", "2月5日", NOTICE, is_working_day, "2027-02-04", "2027-02-05"),
    Rule("Spring Festival ends", "2月14日", NOTICE, is_working_day, "2027-02-14", "2027-02-12"),
    Rule("Qingming", "4月5日", NOTICE, is_working_day, "2027-04-06", "2027-04-05"),
    Rule("Labour Day", "5月5日", NOTICE, is_working_day, "2027-05-08", "2027-05-05"),
    Rule("Dragon Boat", "6月9日", NOTICE, is_working_day, "2027-06-10", "2027-06-09"),
    Rule("Mid-Autumn", "9月15日", NOTICE, is_working_day, "2027-09-26", "2027-09-15"),
    Rule("National Day", "10月7日", NOTICE, is_working_day, "2027-10-09", "2027-10-07"),
]
DAYS = [
    {"name": "元旦", "date": "2060-01-01", "isOffDay": True},
    {"name": "元旦", "date": "2060-01-04", "isOffDay": False},
]


def build_year_file(days: object = DAYS) -> str:
    return json.dumps({"year": 2060, "papers": ["https://example.org/notice"], "days": days})


def import_holidays(folder: Path, text: str, *options: str) -> int:
    (folder / "year.json").write_text(text)
    return main(["import", "holidays", str(folder / "year.json"), *options])


def test_each_rule_holds_and_is_shown() -> None:
    page = signed_in("office-1", "office", build_world().street).get("/desk/calendar/?year=2027").text
    for rule in RULES:
        rule.check()
        rule.check_shown(page)


def test_an_upgrade_completes_a_year_that_was_begun_by_hand() -> None:
    CalendarDay.objects.filter(year=2027).delete()
    calendar.record_calendar_days(
        year=2027, days=[calendar.EnteredDay(date(2027, 1, 1), works=True)], source="值班", by=SYSTEM, now=NOON
    )
    calendar.seed_official_holidays(using="default")

    assert is_working_day("2027-01-01")
    assert not is_working_day("2027-02-05")


def test_command_imports_a_year_once_and_keeps_local_days(tmp_path: Path) -> None:
    dry_run_status = import_holidays(tmp_path, build_year_file(), "--dry-run")
    assert dry_run_status == 0
    assert is_working_day("2060-01-01")

    import_status = import_holidays(tmp_path, build_year_file())
    assert import_status == 0
    assert not is_working_day("2060-01-01")
    assert is_working_day("2060-01-04")

    calendar.record_calendar_days(
        year=2060,
        days=[calendar.EnteredDay(date(2060, 1, 1), works=True)],
        source="值班",
        by=build_world().clerk,
        now=NOON,
    )
    second_import_status = import_holidays(tmp_path, build_year_file())
    assert second_import_status == 0
    assert CalendarDay.objects.filter(year=2060).count() == 3  # the file's two days and the local one


@pytest.mark.parametrize(
    "text",
    [
        "404: Not Found",
        "[]",
        build_year_file([]),
        build_year_file(DAYS * 2),
        build_year_file([DAYS[0] | {"isOffDay": "no"}]),
    ],
    ids=["no JSON", "no object", "not out yet", "days twice", "no boolean"],
)
def test_a_wrong_file_stores_nothing(tmp_path: Path, text: str) -> None:
    exit_status = import_holidays(tmp_path, text)

    assert exit_status == 2
    assert not CalendarDay.objects.filter(year=2060).exists()


def test_a_missing_year_is_named_beside_the_date_until_its_file_is_uploaded() -> None:
    class Promising(forms.Form):
        due = DayField(planned=True)

    assert "2060 年的节假日安排尚未录入" in Promising({"due": "2060-03-01"}).as_div()

    # A promise can lie up to 180 days ahead, so in December the next year is needed as well.
    assert calendar.list_years_without_holidays(date(2059, 12, 1)) == [2059, 2060]

    # The year in an uploaded JSON file, here 2060, replaces the year that was typed.
    fields = {"year": 2059, "source": "通知", "file": SimpleUploadedFile("2060.json", build_year_file().encode())}
    signed_in("office-1", "office", build_world().street).post("/desk/calendar/", fields)
    cache.delete(calendar.KEY)

    assert "2060 年的节假日" not in Promising({"due": "2060-03-01"}).as_div()
    cache.delete(calendar.KEY)
