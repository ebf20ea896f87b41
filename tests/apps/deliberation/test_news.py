"""Newspaper stories about meetings give attendance, the vote and the duties, but no names.

In the fixture `story`, a talk was held 40 days ago and a council 20 days ago. The council voted, which gives its news
story the greater weight. The news story with the key "coming" announces future meetings and is left out here.
"""

from __future__ import annotations

from datetime import timedelta

from django.utils import timezone

from mulin.apps.deliberation import news
from mulin.core.publications.news import NewsPeriod
from tests.apps.deliberation.parking_story import Story


def test_news_story_reports_a_meeting_with_its_outcome(story: Story) -> None:
    now = timezone.now()
    news_stories = [
        news_story
        for news_story in news.list_deliberation_stories(NewsPeriod("BG/", now - timedelta(days=60), now))
        if news_story.key != "coming"
    ]

    assert len(news_stories) == 2  # the talk and the council

    council_story = max(news_stories, key=lambda news_story: news_story.weight)
    text = "".join(council_story.text)
    assert "通过。" in text
    # `about` lists the register numbers that a story covers, so that the newspaper does not report a matter twice.
    covered_matters = set(council_story.about) - {council_story.number}
    assert covered_matters
    assert "会议明确了分工和时限" in text
    for news_story in news_stories:
        story_text = "".join(news_story.text)
        assert "王桂芳" not in story_text
        assert "李志强" not in story_text


def test_only_meetings_within_the_period_are_reported(story: Story) -> None:
    now = timezone.now()

    news_stories = news.list_deliberation_stories(NewsPeriod("BG/", now - timedelta(days=1), now))
    assert not [news_story for news_story in news_stories if news_story.key != "coming"]
