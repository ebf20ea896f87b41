"""What voices tell in the newspaper: the story of a matter, promises with how they were kept, and no private word.

NOON is on 2 March. `create_matter` opens a matter 楼道灯, described as 灯不亮, and assigns it to `world.property`.
In `deliver_and_evaluate` that unit promises 换灯 by 5 March and reports 换了 on 7 March, two days late; the speaker
evaluates it on 8 March. `create_two_matters` makes two matters from the words QUOTED and PRIVATE. The first is
delivered in this way and evaluated as solved, and the second stays open.
"""

from __future__ import annotations

from datetime import date, timedelta

from mulin.apps.voice.actions import unit_actions
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.models import Matter
from mulin.apps.voice.queries.standing import build_matter_standing
from mulin.core.gate import SYSTEM
from mulin.core.meetings import actions as meetings
from mulin.core.meetings.models import Meeting
from mulin.core.publications.news import NewsPeriod, Story
from tests.apps.reports.briefs import PRIVATE, QUOTED, create_matter, create_two_matters, deliver_and_evaluate
from tests.news_stories import list_stories
from tests.world import NOON, World, later


def build_stories(world: World, days: float = 7, since: float = 0, path: str = "") -> dict[str, Story]:
    """Return the stories, by their keys, of the period from `since` to `days` days after noon."""
    period = NewsPeriod(path or world.street.path, NOON + timedelta(days=since), later(days=days))
    return {story.key: story for story in list_stories("", period)}


def test_a_solved_matter_is_told_from_its_beginning_with_its_photo(world: World) -> None:
    solved_number, _other = create_two_matters(world)
    story = build_stories(world)[f"matter:{solved_number}"]
    text = "".join(story.text)

    assert story.title == "“楼道灯”已解决"
    assert (story.number, story.link) == (solved_number, f"/t/{solved_number}/")
    assert text == "3月2日，居民反映“楼道灯”。灯不亮。经桂花新村物业办理，历时5天办结：换了。反映人确认解决。"
    assert story.photo
    assert QUOTED not in text
    assert PRIVATE not in text


def test_a_promise_stands_in_the_table_until_a_story_tells_of_it(world: World) -> None:
    solved_number, other_number = create_two_matters(world)
    unit_actions.make_commitment(
        number=other_number, what="查线", due=date(2026, 3, 10), by=world.unit, now=later(days=1)
    )
    story = build_stories(world)["promises"]

    assert story.text[0].startswith("本期共有2件承诺事项：1件逾期办好，1件尚未到期。")
    assert [row[1:] for row in story.table.rows] == [(world.property.name, "查线", "3月10日", "尚未到期")]
    assert story.table.labelled_rows[0][2:4] == [("承诺内容", "查线"), ("承诺期限", "3月10日")]
    # A period lists the promises that were made or fell due in it. One that begins on 8 March has neither.
    assert "promises" not in build_stories(world, since=6)
    assert f"matter:{solved_number}" not in build_stories(world, path=world.yx.path)


def test_not_solved_is_told_as_it_is(world: World) -> None:
    number = create_matter(world, "灯坏了", Speaker(person=world.wang))
    deliver_and_evaluate(world, number, voice=number, solved=False)
    story = build_stories(world)[f"matter:{number}"]

    assert story.title == "“楼道灯”未解决，重新办理"
    assert "换了" not in story.text[0]
    assert [story.title for story in build_stories(world, days=90).values()] == ["“楼道灯”已逾期，尚未办好"]


def test_the_longest_overdue_matter_has_a_story_and_the_others_a_list(world: World) -> None:
    first, _second = (create_matter(world, "灯坏了", Speaker(person=person)) for person in (world.wang, world.li))
    assert not build_stories(world, days=1)

    stories = build_stories(world, days=60)
    assert world.property.name in stories[f"matter:{first}"].text[0]
    assert stories["late"].title == "2件事项逾期未办好"
    assert stories["late"].text[0].count(world.property.name) == 1


def test_a_matter_that_waits_for_an_announced_meeting_is_not_called_overdue(world: World) -> None:
    number = create_matter(world, "灯坏了", Speaker(person=world.wang))
    deliver_and_evaluate(world, number, voice=number, solved=False)
    acting = {"by": SYSTEM, "now": later(days=80)}
    meeting = meetings.create_meeting(
        title="楼道灯议事", place=world.gh, kind=Meeting.Kind.TALK, **acting
    ).thread.number
    meetings.add_agenda_item(number=meeting, title="楼道灯", about=number, **acting)
    meetings.call_meeting(number=meeting, starts_at=later(days=95), room="会议室", **acting)

    for since in (0, 60):  # with and without a story of its own
        assert not [story for story in build_stories(world, days=90, since=since).values() if "逾期" in story.title]

    matter = Matter.objects.get()
    assert build_matter_standing(matter, later(days=94)).headline == "明天开会商量"
    assert build_matter_standing(matter, later(days=96)).is_late
