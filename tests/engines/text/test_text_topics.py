"""What many say about one thing is one topic; heat counts people and fades; a flood is neither lost nor hot."""

import random
from datetime import UTC, datetime, timedelta

import pytest

from mulin.engines.text import Gazetteer, Message, topics
from mulin.engines.text.topics import Topic
from tests.engines.text.sample_messages import generate_messages

DAY = datetime(2031, 3, 1, tzinfo=UTC)
MIXER = ["搅拌站彻夜轰鸣", "搅拌站粉尘呛人", "旁边建了搅拌站", "搅拌站噪音太大", "搅拌站灰尘落满阳台", "反对建搅拌站"]
LIFT = ["电梯三天两头停", "电梯坏了没人修", "电梯困住老人", "要求更换电梯", "电梯维修费去哪了"]


def generate_background(count: int) -> list[Message]:
    return [
        Message(example.detail, f"背{index}", DAY - timedelta(days=index % 90), example.title)
        for index, example in enumerate(generate_messages(count, seed=11))
    ]


def generate_complaints(place: str, issues: list[str], people: int, when: datetime) -> list[Message]:
    rng = random.Random(place)
    complaints = []
    for index in range(people):
        first_issue, second_issue = rng.sample(issues, 2)
        text = f"{place}{first_issue},{second_issue},请管一管。"
        complaints.append(Message(text, f"{place}{index}", when - timedelta(hours=index), f"{place}{first_issue}"))
    return complaints


def find_topic_of(found_topics: list[Topic], message_index: int) -> Topic:
    return next(topic for topic in found_topics if message_index in topic.members)


def test_finds_the_two_hot_topics_among_everything_else() -> None:
    background = generate_background(150)
    mixer_complaints = generate_complaints("海棠湾小区", MIXER, people=25, when=DAY)  # messages 150 to 174
    lift_complaints = generate_complaints("银杏苑", LIFT, people=12, when=DAY)  # messages 175 to 186

    found_topics = topics([*background, *mixer_complaints, *lift_complaints])

    mixer_topic = find_topic_of(found_topics, message_index=150)
    assert mixer_topic.members == tuple(range(150, 175))
    assert mixer_topic.people == 25
    assert mixer_topic.place.startswith("海棠湾")
    assert any("粉尘" in word or "噪音" in word or "搅拌" in word for word in mixer_topic.words)

    lift_topic = find_topic_of(found_topics, message_index=175)
    assert lift_topic.members == tuple(range(175, 187))
    assert lift_topic.place.startswith("银杏苑")


def test_each_message_is_in_one_topic_and_the_hottest_topic_comes_first() -> None:
    found_topics = topics(generate_background(200), fewest=1, most=1000)
    members = [member for topic in found_topics for member in topic.members]

    assert sorted(members) == list(range(200))

    heats = [topic.heat for topic in found_topics]
    assert heats == sorted(heats, reverse=True)


def test_heat_counts_people_not_messages() -> None:
    background = generate_background(40)
    from_one_person = [Message("海棠湾小区搅拌站噪音", "一人", DAY - timedelta(minutes=i)) for i in range(30)]
    from_three_people = generate_complaints("银杏苑", LIFT, people=3, when=DAY)

    found_topics = topics([*background, *from_one_person, *from_three_people], now=DAY, fewest=1, most=1000)

    # The one person's messages are 40 to 69; those of the three people follow.
    flood = find_topic_of(found_topics, message_index=40)
    assert set(range(40, 70)) <= set(flood.members)

    lift = find_topic_of(found_topics, message_index=70)
    assert lift.people >= 2
    assert lift.heat > flood.heat
    assert flood.people == 1
    assert (flood.first, flood.last) == (DAY - timedelta(minutes=29), DAY)


def test_heat_halves_with_the_half_life() -> None:
    complaints = [
        Message(complaint.text, complaint.reporter, DAY, complaint.title)
        for complaint in generate_complaints("银杏苑", LIFT, people=2, when=DAY)
    ]
    half_life = timedelta(days=180)  # the default

    fresh_topic = topics(complaints, now=DAY)[0]
    aged_topic = topics(complaints, now=DAY + half_life)[0]

    assert fresh_topic.heat == 2
    assert aged_topic.heat == pytest.approx(1)


def test_a_thousand_equal_messages_are_one_topic() -> None:
    flood = [Message("楼道感应灯全灭了", f"人{i}", DAY) for i in range(1000)]
    found_topics = topics([*generate_background(30), *flood])

    assert set(range(30, 1030)) <= set(found_topics[0].members)
    assert found_topics[0].people == 1000


def test_a_gazetteer_names_the_place_by_its_own_key() -> None:
    gazetteer = Gazetteer({"GH-07": ["海棠湾小区", "海棠湾"], "GH-08": ["银杏苑"]})
    background = generate_background(60)
    complaints = generate_complaints("海棠湾", MIXER, people=12, when=DAY)

    found_topics = topics([*background, *complaints], gazetteer=gazetteer)

    assert find_topic_of(found_topics, message_index=len(background)).place == "GH-07"


def test_the_same_messages_give_the_same_topics() -> None:
    all_messages = [*generate_background(100), *generate_complaints("银杏苑", LIFT, people=9, when=DAY)]
    assert topics(all_messages) == topics(all_messages)


@pytest.mark.parametrize(
    "text", ["", "😀", "\ud800", "\0", "路" * 50_000], ids=["empty", "emoji", "lone_surrogate", "nul", "very_long"]
)
def test_hostile_messages_are_grouped_all_the_same(text: str) -> None:
    messages = [Message(text, "甲", DAY), Message("路灯坏了", "乙", DAY), Message(text, "丙", DAY, title=text)]

    found_topics = topics(messages, fewest=1)

    members = [member for topic in found_topics for member in topic.members]
    assert sorted(members) == [0, 1, 2]


def test_no_messages_no_topics() -> None:
    assert topics([]) == []
