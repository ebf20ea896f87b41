"""Deadlines, office hours and sections as a visitor reads them."""

from __future__ import annotations

from datetime import datetime

import pytest
from django.utils import timezone, translation

from mulin.core.i18n.date_formats import format_chinese_date, format_chinese_datetime, format_deadline
from mulin.core.places.opening_hours_parser import translate_opening_hours
from mulin.core.publications import news


@pytest.mark.parametrize(
    ("end", "chinese", "english"),
    [
        ("2001-03-01 00:00:00", "2001年2月28日", "28 Feb 2001"),
        ("2001-02-28 23:59:59", "2001年2月28日", "28 Feb 2001"),
        ("2001-02-28 10:00:59", "2001年2月28日 10:00", "28 Feb 2001 10:00"),
    ],
)
def test_deadline_shows_its_time_unless_it_is_the_end_of_a_day(end: str, chinese: str, english: str) -> None:
    moment = timezone.make_aware(datetime.fromisoformat(end))
    assert format_deadline(moment) == chinese

    with translation.override("en"):
        assert format_deadline(moment) == english


def test_recognised_opening_hours_and_section_titles_are_translated() -> None:
    assert translate_opening_hours("周一到周五 8:30-17:00") == "周一到周五 8:30-17:00"

    with translation.override("en"):
        assert translate_opening_hours("周一到周五 8:30-17:00").startswith("Mon")
        assert translate_opening_hours("逢集上午") == "逢集上午"
        assert news.translate_section_title("来信") == "Letters"
        assert news.translate_section_title("桂花小记") == "桂花小记"


@pytest.mark.parametrize(
    ("moment", "day", "spoken"),
    [
        ("2026-06-30T09:00+08:00", "6月30日", "6月30日（星期二）上午9点"),
        ("2029-06-30T09:00+08:00", "2029年6月30日", "2029年6月30日（星期六）上午9点"),
        ("2026-12-31T23:30+00:00", "2027年1月1日", "2027年1月1日（星期五）上午7点半"),
    ],
)
def test_chinese_date_names_any_other_year_in_either_language(time_machine, moment, day, spoken) -> None:
    time_machine.move_to("2026-12-22T12:00+08:00")
    at = datetime.fromisoformat(moment)

    with translation.override("en"):
        assert (format_chinese_date(at), format_chinese_datetime(at)) == (day, spoken)
