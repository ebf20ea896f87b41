"""The working calendar: official holiday notices, years without one, and days that an operator enters.

Migrating the database enters the days of `NOTICES`, which cover the years 2024 to 2027.
"""

from __future__ import annotations

from datetime import date, timedelta

import pytest
from django import forms
from django.http import Http404
from django.utils import timezone
from hypothesis import given
from hypothesis import strategies as st

from mulin.core.gate import Grant, Viewer
from mulin.core.places.models import Place
from mulin.core.records import calendar
from mulin.core.records.calendar import EnteredDay
from mulin.core.records.calendar_desk import parse_calendar_lines
from mulin.core.records.holidays import NOTICES
from mulin.core.records.models import CalendarDay
from mulin.core.records.workdays import WorkingCalendar
from mulin.core.refusals import Refusal
from tests.browsers import signed_in
from tests.world import build_world

RULES = Viewer(ref="login:office", grants=(Grant("rules.set", ""),))
days = st.dates(date(2023, 12, 1), date(2027, 2, 1))


@pytest.fixture
def working_calendar(db: None) -> WorkingCalendar:
    return calendar.load_working_calendar()


@pytest.mark.parametrize(
    ("year", "worked"),
    [(2024, 251), (2025, 248), (2026, 248)],  # 366, 365, 365 days less weekends and holidays, plus days made up
)
def test_each_notice_gives_the_year_its_working_days(working_calendar: WorkingCalendar, year: int, worked: int) -> None:
    assert working_calendar.count_working_days(date(year, 1, 1), date(year, 12, 31)) == worked
    assert year in working_calendar.years


@pytest.mark.parametrize(
    ("text", "works"),
    [
        ("2024-02-09", True),  # the eve was a working day in 2024
        ("2024-02-18", True),
        ("2024-06-08", False),
        ("2024-06-10", False),
        ("2025-01-27", True),
        ("2025-02-04", False),
        ("2025-10-11", True),
        ("2026-01-04", True),
        ("2026-02-23", False),
        ("2026-10-08", True),
    ],
)
def test_single_days_match_the_official_notices(working_calendar: WorkingCalendar, text: str, works: object) -> None:
    assert working_calendar.is_working_day(date.fromisoformat(text)) is works


def test_make_up_workdays_fall_on_weekends_and_every_listed_day_is_named() -> None:
    for notice in NOTICES:
        for day, works, name in notice.days():
            assert name
            assert day.year == notice.year
            if works:
                assert day.weekday() >= 5, day  # Saturday or Sunday


@given(day=days, count=st.integers(0, 60))
def test_adding_working_days_agrees_with_counting_them(day: date, count: int) -> None:
    works_by_day = {listed_day: works for notice in NOTICES for listed_day, works, _name in notice.days()}
    notice_calendar = WorkingCalendar(works_by_day, frozenset(listed_day.year for listed_day in works_by_day))
    end = notice_calendar.add_working_days(day, count)

    assert notice_calendar.count_working_days(day + timedelta(days=1), end) == count
    if count > 0:
        assert notice_calendar.is_working_day(end)
    assert end >= day + timedelta(days=count)


def test_a_year_nobody_entered_counts_weekends_alone_and_is_named(working_calendar: WorkingCalendar) -> None:
    assert working_calendar.is_working_day(date(2031, 10, 1))  # National Day, but a Wednesday
    assert not working_calendar.is_working_day(date(2031, 10, 4))  # a Saturday
    # Of the three years in this span, 2026 and 2027 have a notice.
    assert working_calendar.list_unknown_years(date(2026, 12, 1), date(2028, 1, 1)) == [2028]


@pytest.mark.django_db
def test_later_entry_for_a_day_wins_and_the_earlier_is_kept() -> None:
    day = date(2026, 12, 28)
    now = timezone.now()
    for works in (False, True):
        calendar.record_calendar_days(
            year=2026, days=[EnteredDay(day, works, "雪灾")], source="区通知", by=RULES, now=now
        )

    assert calendar.load_working_calendar().is_working_day(day)
    assert CalendarDay.objects.filter(day=day).count() == 2
    assert [row.works for row in calendar.list_calendar_days(2026) if row.day == day] == [True]


@pytest.mark.django_db
def test_recording_days_needs_permission_a_source_and_valid_days() -> None:
    new_year = [EnteredDay(date(2027, 1, 1), works=False)]
    with pytest.raises(Http404):
        calendar.record_calendar_days(
            year=2027, days=new_year, source="通知", by=Viewer(ref="login:x"), now=timezone.now()
        )

    for invalid_fields in (
        {"source": " ", "days": new_year},
        {"source": "通知", "days": []},
        {"source": "通知", "days": new_year * 2},
    ):
        with pytest.raises(Refusal):
            calendar.record_calendar_days(year=2027, by=RULES, now=timezone.now(), **invalid_fields)

    with pytest.raises(Refusal, match="2030-01-01"):
        calendar.record_calendar_days(
            year=2027, days=[EnteredDay(date(2030, 1, 1), works=False)], source="x", by=RULES, now=timezone.now()
        )


def test_lines_are_read_as_people_type_them() -> None:
    text = "日期,安排,名称\n2027-01-01，放假，元旦\n2027年1月3日\t上班\t调休\n2027/2/6,补班\n"

    assert parse_calendar_lines(text) == [
        EnteredDay(date(2027, 1, 1), works=False, name="元旦"),
        EnteredDay(date(2027, 1, 3), works=True, name="调休"),
        EnteredDay(date(2027, 2, 6), works=True),
    ]


@pytest.mark.parametrize("wrong", ["2027-02-30，放假", "2027-01-01，大概放假", "元旦，放假，2027-01-01", "2027-01-01"])
def test_a_line_that_is_not_understood_is_named(wrong: str) -> None:
    with pytest.raises(forms.ValidationError, match="第 2 行"):
        parse_calendar_lines(f"2027-01-02，放假\n{wrong}\n")


@pytest.mark.django_db
def test_the_page_names_the_missing_year_and_takes_a_file_in_the_encoding_of_excel(client) -> None:
    build_world()
    office = signed_in("office-1", "office", Place.objects.get(path="BG/"))
    year = timezone.localdate().year + 1
    CalendarDay.objects.filter(year=year).delete()
    page = office.get("/desk/calendar/").content.decode()
    assert f"{year} 年的放假安排尚未录入" in page

    from django.core.files.uploadedfile import SimpleUploadedFile

    file = SimpleUploadedFile("days.csv", f"{year}-01-01,放假,元旦\n".encode("gb18030"))
    saved_response = office.post("/desk/calendar/", {"year": year, "days": "", "source": "通知", "file": file})
    assert saved_response.status_code == 302
    assert not calendar.load_working_calendar().is_working_day(date(year, 1, 1))

    refused_response = office.post("/desk/calendar/", {"year": year, "days": "乱写 1", "source": "通知"})
    assert refused_response.status_code == 422
    assert "乱写 1" in refused_response.content.decode()

    worker = signed_in("gh-worker", "worker", Place.objects.get(path="BG/GH/"))
    assert worker.get("/desk/calendar/").status_code == 404
