"""A matter is told once with its meetings. In `story`, a talk was held 40 days ago and a council 20 days ago."""

from __future__ import annotations

import re
from datetime import timedelta

import pytest
from django.utils import timezone

from mulin.apps.deliberation import actions
from mulin.apps.deliberation.models import Resolution
from mulin.core.dates import to_local_date
from mulin.core.publications.news import NewsPeriod
from mulin.core.publications.resolution_progress import ItemKey, map_resolution_progress
from tests.apps.deliberation.parking_story import Story
from tests.news_stories import list_lines, list_stories

pytestmark = pytest.mark.django_db


def test_a_meetings_decision_is_told_once_in_the_story_of_its_matter(story: Story) -> None:
    now = timezone.now()
    news_stories = list_stories("", NewsPeriod("BG/", now - timedelta(days=60), now))
    resolution = Resolution.objects.get(thread__number=story.resolution)

    (told,) = (candidate for candidate in news_stories if resolution.text.rstrip("。") in "".join(candidate.text))
    assert told.key.startswith("matter:")
    assert "议事会就“消防通道上的车”表决通过：" in told.text[0]
    assert {resolution.thread.number, resolution.meeting.thread.number} <= set(told.result.covers)
    for news_story in news_stories:
        story_text = "".join(news_story.text)
        assert "王桂芳" not in story_text
        assert "李志强" not in story_text


def test_only_meetings_within_the_period_are_reported(story: Story) -> None:
    now = timezone.now()

    assert not list_stories("meeting:", NewsPeriod("BG/", now - timedelta(days=1), now))


def test_the_summary_has_what_is_undecided_and_owed_but_no_revoked_resolution(story: Story) -> None:
    now = timezone.now()
    days = (to_local_date(now - timedelta(days=60)), to_local_date(now))
    text = "".join(list_lines("", *days))
    assert "经1次会议商议，尚未议定。" in text
    assert "“每月数一次夜里停了多少车”" in text
    assert "".join(list_lines("m", *days)).count("北门立一块牌子") == 1  # in the matter or in the meeting

    actions.revoke_resolution(number=story.waiting, reason="重议", by=story.keeper, now=now)

    assert "北门立一块牌子" not in "".join(list_lines("", *days))


def test_an_agenda_item_says_how_far_its_resolution_had_come(story: Story) -> None:
    now = timezone.now()
    meeting_id = Resolution.objects.get(thread__number=story.resolution).meeting_id
    actions.revoke_resolution(number=story.waiting, reason="重议", by=story.keeper, now=now)

    then = map_resolution_progress([meeting_id], to_local_date(story.start) + timedelta(days=5))
    today = map_resolution_progress([meeting_id], to_local_date(now))

    assert set(today) == {ItemKey(meeting_id, 1), ItemKey(meeting_id, 3)}  # the second item was only heard
    assert re.search("该决议尚未生效。桂花新村物业应于[^。]+前完成：划车位线。", then[ItemKey(meeting_id, 1)])
    assert re.search("该决议已生效。桂花新村物业原定[^。]+前完成的“划车位线”已逾期。", today[ItemKey(meeting_id, 1)])
    assert "撤销" not in then[ItemKey(meeting_id, 3)]
    assert today[ItemKey(meeting_id, 3)].endswith("，该决议已撤销。")
