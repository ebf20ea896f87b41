"""Reading the newspaper's stories of one kind."""

from __future__ import annotations

from mulin.core.publications.news import NewsPeriod, Story
from mulin.core.publications.results import list_result_stories


def list_stories(key_prefix: str, period: NewsPeriod) -> list[Story]:
    return [story for story in list_result_stories(period) if story.key.startswith(key_prefix)]
