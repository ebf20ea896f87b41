"""Deadlines, office hours and sections as a visitor reads them."""

from __future__ import annotations

from datetime import datetime

import pytest
from django.utils import timezone, translation

from mulin.core.i18n import language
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
    assert language.format_deadline(moment) == chinese

    with translation.override("en"):
        assert language.format_deadline(moment) == english


def test_recognised_opening_hours_and_section_titles_are_translated() -> None:
    assert translate_opening_hours("周一到周五 8:30-17:00") == "周一到周五 8:30-17:00"

    with translation.override("en"):
        assert translate_opening_hours("周一到周五 8:30-17:00").startswith("Mon")
        assert translate_opening_hours("逢集上午") == "逢集上午"
        assert news.translate_section_title("来信") == "Letters"
        assert news.translate_section_title("桂花小记") == "桂花小记"
