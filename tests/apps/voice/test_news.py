"""What voices tell in the newspaper: the story of a matter, promises with how they were kept, and no private word.

NOON is on 2 March. `create_matter` opens a matter 楼道灯, described as 灯不亮, and assigns it to `world.property`.
In `deliver_and_evaluate` that unit promises 换灯 by 5 March and reports 换了 on 7 March, two days late; the speaker
evaluates it on 8 March. `create_two_matters` makes two matters from the words QUOTED and PRIVATE. The first is
delivered in this way and evaluated as solved, and the second stays open.
"""

from __future__ import annotations

from datetime import timedelta

from mulin.apps.voice import news
from mulin.apps.voice.actions.intake import Speaker
from mulin.core.publications.news import NewsPeriod, Story
from tests.apps.reports.briefs import PRIVATE, QUOTED, create_matter, create_two_matters, deliver_and_evaluate
from tests.world import NOON, World, later


def build_stories(world: World, days: float = 7, since: float = 0, path: str = "") -> dict[str, Story]:
    """Return the stories, by their keys, of the period from `since` to `days` days after noon."""
    period = NewsPeriod(path or world.street.path, NOON + timedelta(days=since), later(days=days))
    return {story.key: story for story in news.build_voice_news(period)}


def test_a_solved_matter_is_told_from_its_beginning_with_its_photo(world: World) -> None:
    solved_number, _other = create_two_matters(world)
    story = build_stories(world)[f"matter:{solved_number}"]
    text = "".join(story.text)

    assert story.title.startswith("楼道灯")
    assert "解决" in story.title + story.deck
    assert (story.number, story.link) == (solved_number, f"/t/{solved_number}/")
    for word in ("灯不亮", "换灯", "3月5日", "换了", "已解决"):
        assert word in text
    assert QUOTED not in text
    assert PRIVATE not in text


def test_a_promise_stands_in_the_table_with_how_it_was_kept(world: World) -> None:
    solved_number, _other = create_two_matters(world)
    table = build_stories(world)["promises"].table

    assert table is not None
    assert table.rows == (("楼道灯", world.property.name, "换灯", "3月5日", "逾期两天办好"),)
    assert table.labelled_rows[0][2:4] == [("承诺内容", "换灯"), ("承诺期限", "3月5日")]
    assert table.tones == ("late",)
    # A period lists the promises that were made or fell due in it. One that begins on 8 March has neither.
    assert "promises" not in build_stories(world, since=6)
    assert f"matter:{solved_number}" not in build_stories(world, path=world.yx.path)


def test_not_solved_is_told_as_it_is(world: World) -> None:
    number = create_matter(world, "灯坏了", Speaker(person=world.wang))
    deliver_and_evaluate(world, number, voice=number, solved=False)
    story = build_stories(world)[f"matter:{number}"]

    assert story.deck == "未解决，重新办理"
    assert "解决了" not in story.title


def test_what_is_late_is_said_with_its_holder_and_what_is_new_with_its_day(world: World) -> None:
    create_matter(world, "灯坏了", Speaker(person=world.wang))
    first_day_stories = build_stories(world, days=1)

    assert world.property.name in first_day_stories["fresh"].text[1]
    assert "late" not in first_day_stories

    late_story = build_stories(world, days=60)["late"]
    assert late_story.title == "一个事项逾期未办好"
    assert world.property.name in late_story.text[1]


def test_a_reopened_matter_has_one_state_in_the_whole_issue(world: World) -> None:
    number = create_matter(world, "灯坏了", Speaker(person=world.wang))
    deliver_and_evaluate(world, number, voice=number, solved=False)
    stories = build_stories(world)

    *_other_cells, state_cell = stories["promises"].table.rows[0]
    assert state_cell == stories[f"matter:{number}"].deck
    assert stories["promises"].text[0].endswith("：1件未解决，重新办理。")
    assert "fresh" not in stories

    stories = build_stories(world, days=90)
    assert "late" in stories
    assert "逾期" in stories[f"matter:{number}"].deck
