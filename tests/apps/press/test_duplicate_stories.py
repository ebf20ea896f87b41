"""The newspaper tells one story once.

Stories about a matter (LAMP) or a meeting (TALK) are generated from the records; an article (STORY) is written by
a person. A generated story is dropped if an article quotes its matter's number and is at least half as long.
Of two generated stories on one matter, the one that is `about` more matters stays, and then the one of higher
`weight`, which is 5 by default. An editor can leave a piece `out`, or say that it `must` be printed.
"""

from __future__ import annotations

from dataclasses import replace

from mulin.apps.press.rules.issue_composition import (
    ComposedPiece,
    PieceEdit,
    PiecePhoto,
    choose_lead_story,
    drop_duplicate_stories,
)
from mulin.core.publications.news import Story

LAMP = Story(key="matter:GH-1", number="GH-1", section="", title="灯", text=("修好了。" * 20,), weight=8)
TALK = Story(key="meeting:GH-2", number="GH-2", section="", title="谈灯", text=("谈了。" * 20,), about=("GH-1",))
STORY = Story(key="article:GH-3", number="GH-3", section="", title="灯亮了", text=("亮了。" * 20, "GH-1"))


def find_dropped(stories: list[Story], edits: dict[str, PieceEdit] | None = None) -> dict[str, str]:
    """The key of each story that is dropped, with the title of the story that replaces it."""
    _kept, replacing_titles = drop_duplicate_stories(stories, edits or {})
    return replacing_titles


def test_article_replaces_the_stories_of_its_matter_and_meeting() -> None:
    """LAMP is the story of the matter GH-1, and TALK that of a meeting `about` it. The article quotes GH-1.

    It is also long enough to replace both: it has 64 characters, against LAMP's 80 and TALK's 60.
    """
    assert find_dropped([LAMP, TALK, STORY]) == {LAMP.key: "灯亮了", TALK.key: "灯亮了"}


def test_article_that_is_left_out_or_only_mentions_a_matter_replaces_nothing() -> None:
    # Without the article, LAMP and TALK cover one matter each, so LAMP wins by its weight.
    assert find_dropped([LAMP, TALK, STORY], edits={STORY.key: PieceEdit(out=True)}) == {TALK.key: "灯"}

    mere_mention = replace(STORY, text=("GH-1",))  # 4 characters against LAMP's 80
    assert not find_dropped([LAMP, mere_mention])


def test_meeting_on_several_matters_replaces_them_unless_an_editor_insists() -> None:
    two_matter_talk = replace(TALK, about=("GH-1", "GH-4"))
    assert find_dropped([LAMP, two_matter_talk]) == {LAMP.key: "谈灯"}
    assert not find_dropped([LAMP, STORY], edits={LAMP.key: PieceEdit(must=True)})


def test_article_written_on_an_event_replaces_its_story_and_takes_its_photo() -> None:
    activity = replace(LAMP, key="held:GH-1", photo="dumplings")
    short_report = replace(STORY, text=("好。",), about=("GH-1",))

    (piece,), _titles = drop_duplicate_stories([activity, short_report], {})

    assert (piece.key, piece.photo) == (STORY.key, "dumplings")


def test_lead_is_the_solved_matter_with_a_photo_that_most_people_raised() -> None:
    article = ComposedPiece(key="article", section="", title="", text=(), weight=9, photo=PiecePhoto("f", "灯", "灯"))
    pieces = [
        article,
        replace(article, key="few"),
        replace(article, key="many", weight=5),
        replace(article, key="plain", photo=None),
    ]

    ranked_pieces = choose_lead_story(pieces, {"few": 2, "many": 6, "plain": 9})

    assert [piece.key for piece in ranked_pieces if piece.weight == 10] == ["many"]
