"""The time bank in the newspaper: totals for everybody, names only of those who consented."""

from __future__ import annotations

import pytest

from mulin.apps.timebank.actions import claims
from mulin.core.people.actions.consents import record_consent, withdraw_consent
from mulin.core.people.models import Purpose
from mulin.core.publications.news import NewsPeriod
from tests.apps.timebank.test_earning import create_confirmed_help
from tests.news_stories import list_stories
from tests.world import NOON, build_world, later


def read_news_text(street: str) -> str:
    stories = list_stories("hours", NewsPeriod(street, NOON, later(days=9)))
    return "".join(text for story in stories for text in story.text)


@pytest.mark.django_db
def test_helpers_are_thanked_by_name_only_if_they_agreed() -> None:
    world = build_world()

    assert read_news_text(world.street.path) == ""

    # 李志强 (`world.li`) visits 王桂芳 for two hours.
    claims.approve_help(row=create_confirmed_help(world), by=world.colleague, now=later(hours=30))
    text = read_news_text(world.street.path)
    assert "1名志愿者经审核计入服务时长2小时。" in text
    assert "李志强" not in text

    record_consent(person=world.li, purpose=Purpose.NEWS, wording="可以写到我", by=world.worker, now=later(hours=31))
    assert "感谢李志强，" in read_news_text(world.street.path)
    assert "王桂芳" not in read_news_text(world.street.path)

    withdraw_consent(person=world.li, purpose=Purpose.NEWS, by=world.worker, now=later(hours=32))
    assert "李志强" not in read_news_text(world.street.path)


@pytest.mark.django_db
def test_help_counts_in_the_period_in_which_it_was_given_however_late_it_is_approved() -> None:
    world = build_world()

    claims.approve_help(row=create_confirmed_help(world), by=world.colleague, now=later(days=12))

    assert "2小时" in read_news_text(world.street.path)
    assert not list(list_stories("hours", NewsPeriod(world.street.path, later(days=9), later(days=20))))
