"""What meetings tell in the newspaper: who came, the vote, who owes what; nobody's name."""

from __future__ import annotations

from datetime import timedelta

from django.utils import timezone

from mulin.apps.deliberation import news
from mulin.core.publications.news import NewsPeriod
from tests.apps.deliberation.parking_story import Story


def test_a_meeting_is_told_with_what_came_of_it(story: Story) -> None:
    now = timezone.now()
    pieces = [
        piece
        for piece in news.list_deliberation_stories(NewsPeriod("BG/", now - timedelta(days=60), now))
        if piece.key != "coming"
    ]
    assert len(pieces) == 2
    council = max(pieces, key=lambda piece: piece.weight)
    text = "".join(council.text)
    assert "通过。" in text
    assert set(council.about) - {council.number}, "its matters, by which the paper tells a story once"
    assert "会议明确了分工和时限" in text
    assert not any(name in "".join(piece.text) for piece in pieces for name in ("王桂芳", "李建国"))


def test_only_what_lies_in_the_span_is_told(story: Story) -> None:
    now = timezone.now()
    assert not [
        piece
        for piece in news.list_deliberation_stories(NewsPeriod("BG/", now - timedelta(days=1), now))
        if piece.key != "coming"
    ]
