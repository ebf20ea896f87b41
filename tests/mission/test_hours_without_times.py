"""A paper sheet of hours that gives neither the year nor the time of day, typed on 1 December 2026."""

from __future__ import annotations

from datetime import date, datetime

from mulin.apps.timebank.models import Help
from mulin.apps.timebank.table import export_national_report_rows
from tests.mission.installation import SECRETARY, Installation, build_csv
from tests.mission.second_people import act_on_all_rows, list_credited_minutes, open_sheet, type_rows


def test_the_year_is_named_and_no_time_is_made_up(small_site: Installation) -> None:
    sheet = open_sheet(small_site).submit(file=build_csv("姓名,日期,时长", "高立群,3月5日,2", "贺敏,12月5日,1.5"))

    listing = sheet.press("保存")
    assert "未写年份的日期已按 2025、2026 年保存" in listing.text
    assert not any(clock in listing.text + listing.open_first_row().text for clock in ("00:00", "01:30"))

    act_on_all_rows(small_site.open("/desk/hours/", SECRETARY), "approve")
    assert list_credited_minutes() == [120, 90]
    _head, *rows = export_national_report_rows(Help.objects.order_by("pk"))
    assert [row[2:5] for row in rows] == [(date(2026, 3, 5), None, 120), (date(2025, 12, 5), None, 90)]

    assert "无法区分是否重复" in open_sheet(small_site).send(**type_rows("高立群,3月5日,,2")).text


def test_rows_with_and_without_a_start_share_a_sheet(small_site: Installation) -> None:
    rows = type_rows("高立群,11月28日 周五,9:00,1", "贺敏,,不详,2", "段建军")
    sheet = open_sheet(small_site).send(**rows, **{"ended-3": "16:00"})
    assert "日期与星期不符" in sheet.text
    assert "请填写开始时间或小时数" in sheet.text

    sheet.press("保存", **{"day-1": "11月28日（周六）", "hours-3": "2"})

    assert [row.known_start for row in Help.objects.order_by("pk")] == [
        datetime.fromisoformat("2026-11-28T09:00+08:00"),
        date(2026, 11, 28),
        datetime.fromisoformat("2026-11-28T14:00+08:00"),
    ]
