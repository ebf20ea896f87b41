"""The demo's last weeks hold bursts of similar voices, each of which the office sees as one hot topic."""

from __future__ import annotations

from mulin.apps.reports.actions.topics import cluster_recent_voices
from mulin.apps.reports.models import Brief
from mulin.apps.voice.models import Matter
from mulin.core.dates import start_of_day
from mulin.demo import briefs, build, stories, year

MOST_ACTIONS = 60


def test_each_seeded_burst_becomes_a_hot_topic(demo: build.DemoInfo) -> None:
    groups, voices, _called = cluster_recent_voices(start_of_day(demo.today) + year.MORNING)
    topics = [{voices[index].pk for index in group.members} for group in groups[:3]]
    bursts = [
        {link.voice_id for link in Matter.objects.get(title=story.title).links.all()}
        for story in stories.parse_demo_story_file(year.EVERYDAY / "bursts.toml")
    ]

    assert len(bursts) == 3
    for topic, burst in zip(topics, bursts, strict=True):
        assert topic <= burst
        assert len(topic) >= len(burst) - 1
    assert [group.place for group in groups[:3]] == ["BG/ZT/B/", "BG/YX/B/", "BG/HB/B/"]

    heats = [group.heat for group in groups]
    assert min(heats[:3]) > 2 * max([0.0, *heats[3:]])


def test_bursts_take_few_actions_to_seed() -> None:
    bursts = stories.parse_demo_story_file(year.EVERYDAY / "bursts.toml")
    assert sum(2 + 2 * len(story.also) + len(story.steps) for story in bursts) <= MOST_ACTIONS


def test_each_brief_rests_on_matters_about_its_subject(demo: build.DemoInfo) -> None:
    for brief_plan, category in briefs.ABOUT.items():
        matters = Brief.objects.get(title=brief_plan.title).matters.all()
        assert matters.count() >= 5
        assert {matter.category for matter in matters} == {category}
