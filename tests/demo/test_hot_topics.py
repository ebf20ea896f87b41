"""The demo's last weeks hold bursts of similar voices, each of which the office sees as one hot topic."""

from __future__ import annotations

from mulin.apps.reports.actions.topics import cluster_recent_voices
from mulin.apps.reports.models import Brief
from mulin.apps.voice.models import Matter
from mulin.demo import briefs, build, stories, year
from mulin.demo.clock import END

MOST_ACTIONS = 60


def test_each_seeded_burst_becomes_a_hot_topic(demo: build.DemoInfo) -> None:
    """`bursts.toml` lists three bursts, hottest first. They are in the estate B of the communities ZT, YX and HB.

    All voices (residents' reports) of a burst are linked to one matter. Clustering goes by their words and not by these
    links, so a topic is allowed to miss one voice of its burst, but it must hold no other voice.
    """
    groups, voices, _place_names = cluster_recent_voices(END)
    hottest_groups = groups[:3]
    other_groups = groups[3:]
    bursts = stories.parse_demo_story_file(year.EVERYDAY / "bursts.toml")

    assert len(bursts) == 3
    for group, burst in zip(hottest_groups, bursts, strict=True):
        topic_voice_ids = {voices[index].pk for index in group.members}
        burst_voice_ids = {link.voice_id for link in Matter.objects.get(title=burst.title).links.all()}
        assert topic_voice_ids <= burst_voice_ids
        assert len(topic_voice_ids) >= len(burst_voice_ids) - 1
    assert [group.place for group in hottest_groups] == ["BG/ZT/B/", "BG/YX/B/", "BG/HB/B/"]

    coolest_burst_heat = min(group.heat for group in hottest_groups)
    hottest_other_heat = max((group.heat for group in other_groups), default=0.0)
    assert coolest_burst_heat > 2 * hottest_other_heat


def test_bursts_take_few_actions_to_seed() -> None:
    bursts = stories.parse_demo_story_file(year.EVERYDAY / "bursts.toml")
    action_count = 0
    for story in bursts:
        voice_count = 1 + len(story.also)
        # Each voice is recorded, and then opens the matter or is linked to it.
        action_count += 2 * voice_count + len(story.steps)

    assert action_count <= MOST_ACTIONS


def test_each_brief_rests_on_matters_about_its_subject(demo: build.DemoInfo) -> None:
    for brief_plan, category in briefs.ABOUT.items():
        matters = Brief.objects.get(title=brief_plan.title).matters.all()
        assert matters.count() >= 5
        assert {matter.category for matter in matters} == {category}
