"""What everybody reads of meetings and resolutions: both sides, figures, who owes what; never who a resident is.

`story` has three meetings: `story.talk`, `story.council`, and one still to be called for an item that the council
postponed. Ten of the council's twelve members, 邻居01 to 邻居12, attended and voted. Its `story.resolution` is in
force, with duties that are overdue.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import date

import pytest
from django.test import Client
from django.urls import reverse
from django.utils import timezone

from mulin.apps.deliberation.models import Motion
from mulin.apps.deliberation.paper import post_meeting, pre_meeting, room
from mulin.apps.deliberation.paper.minutes import build_minutes_printout
from mulin.apps.deliberation.paper.page_layout import build_meeting_letterhead
from mulin.apps.deliberation.queries.meeting import AnsweredOpinion, build_meeting_page, load_meeting_record
from mulin.core.gate import ANONYMOUS, SYSTEM
from mulin.core.meetings.actions import create_meeting
from mulin.core.meetings.models import Meeting
from mulin.core.places.models import Place
from tests.apps.deliberation.parking_story import AGAINST, FOR, MOTION, PEOPLE, Story
from tests.browsers import signed_in
from tests.queries import no_query_per_row

pytestmark = pytest.mark.django_db


def get_page_text(address: str, browser: Client | None = None) -> str:
    response = (browser or Client()).get(address)
    assert response.status_code == 200, address
    return response.content.decode()


def test_meeting_page_shows_speeches_votes_and_duties_without_naming_residents(story: Story) -> None:
    text = get_page_text(f"/meetings/{story.council}/")
    # In `story`, 7 voted for each motion, 2 against, and 1 abstained. More than half of the 10 present is 6.
    figures = f"应到 {PEOPLE} 人。在场有表决权的 10 人：赞成 7 票，反对 2 票，弃权 1 票；通过需 6 票赞成，通过。"
    expected_texts = (
        FOR,  # a speech in favour
        AGAINST,  # a speech against
        MOTION,
        figures,
        "划车位线",  # a duty of `story.resolution`
        "¥8,600.00",  # that duty's budget
        "已逾期",  # "overdue"
        "留待下次",  # "postponed", of the second item
        "沈主任",  # the chair, who holds an office and is therefore named
        "未到会",  # "did not attend", of the invited property company
        "那天要值班",  # the reason that the company gave
    )

    assert [word for word in expected_texts if word not in text] == []
    assert "邻居0" not in text, "a resident is counted, not named"
    assert "/desk/" not in text


@pytest.mark.parametrize("meeting_name", ["talk", "council"])
def test_meeting_page_sends_no_query_per_row_for_its_keeper(story: Story, meeting_name: str) -> None:
    keeper = signed_in("gh-colleague", "secretary", story.place)
    number = getattr(story, meeting_name)
    address = f"/meetings/{number}/"
    manage_url = reverse("meetings:keep", args=[number])
    keeper.get(address)  # fills the caches that all pages share
    with no_query_per_row():
        assert f'href="{manage_url}"' in get_page_text(address, keeper)


def test_a_resolution_shows_its_vote_and_duties_and_is_listed_by_state_and_place(story: Story) -> None:
    address = f"/resolutions/{story.resolution}/"
    with no_query_per_row():
        text = get_page_text(address)
    for word in (MOTION, "应到 12 人，在场有表决权 10 人", "桂花新村物业", "消防通道上停满了车", "决议已张贴公示"):
        assert word in text
    assert address in get_page_text("/resolutions/?state=late")
    assert address not in get_page_text("/resolutions/?state=passed")
    assert address not in get_page_text("/resolutions/?place=BG/YX/")


@pytest.mark.parametrize(
    "address",
    [
        "/meetings/GH-2026-000777-7/",
        "/meetings/x/minutes/",
        "/meetings/x/event.ics",
        "/resolutions/GH-2026-000777-7/",
        "/meetings/{council}/paper/nothing/",
        "/meetings/{council}/paper/sign-in/",  # names, for those who keep the meeting
        "/meetings/{council}/paper/ballots.pdf",
        "/meetings/{council}/minutes/",  # not posted yet
    ],
)
def test_missing_and_hidden_pages_both_answer_404(story: Story, address: str) -> None:
    assert Client().get(address.format(council=story.council)).status_code == 404


def test_meeting_list_query_count_does_not_grow(story: Story) -> None:
    query_counts = []
    for indexes in (range(5), range(5, 25)):
        for index in indexes:
            create_meeting(kind="talk", title=f"恳谈{index:02}", place=story.place, by=SYSTEM, now=timezone.now())
        get_page_text("/meetings/")  # fills the caches that all pages share
        with no_query_per_row() as queries:
            text = get_page_text("/meetings/")
        query_counts.append(len(queries))

    assert query_counts[0] == query_counts[1]
    assert "共 28 场会议" in text  # 25 + the story's 3
    assert "恳谈00" in get_page_text("/meetings/?page=2")
    assert "恳谈00" in get_page_text("/meetings/?page=99&state=wanted&place=BG/GH/")
    assert "暂无符合条件的会议" in get_page_text("/meetings/?state=cancelled")


@pytest.mark.parametrize("name", ["notice", "agenda", "result", "promises"])
def test_a_paper_is_a_page_and_a_pdf(story: Story, name: str) -> None:
    address = f"/meetings/{story.council}/paper/{name}"
    assert "桂花新村" in get_page_text(f"{address}/")

    sheet = Client().get(f"{address}.pdf")
    assert sheet.status_code == 200
    assert sheet.content.startswith(b"%PDF-")


def test_papers_of_the_room_are_for_those_who_keep_it(story: Story) -> None:
    keeper = signed_in("gh-colleague", "secretary", story.place)
    address = f"/meetings/{story.council}/paper/"

    assert "邻居07" in get_page_text(f"{address}sign-in/", keeper)
    assert get_page_text(f"{address}slips/?n=3", keeper).count("发言条") == 4  # and the title
    # `n` is the number of copies. One of more than five digits is ignored, and the default of 12 slips is printed.
    assert get_page_text(f"{address}slips/?n=99999999999", keeper).count("按叫号顺序发言") == 12
    assert get_page_text(f"{address}ballots/", keeper).count("北门立一块牌子") == 10, "as many as are there with a vote"

    motion = Motion.objects.get(text=MOTION).uuid
    assert MOTION in get_page_text(f"{address}tally/?motion={motion}", keeper)

    stranger = signed_in("yx-worker", "secretary", Place.objects.get(path="BG/YX/"))
    assert stranger.get(f"{address}sign-in/").status_code == 404


def test_the_longest_texts_still_go_onto_paper(story: Story) -> None:
    record = load_meeting_record(Meeting.objects.get(thread__number=story.council))
    page = build_meeting_page(record, ANONYMOUS, now=timezone.now())
    topic = page.topics[0]
    words = "字" * 4000
    item = replace(topic.item, disposition=words, material=words * 5)
    opinions = [AnsweredOpinion("for", words, "partly", "部分采纳", words)]
    long_topic = replace(topic, item=item, votes=[replace(topic.votes[0], text=words[:2000])], opinions=opinions)
    page = replace(page, topics=[long_topic])
    letterhead = build_meeting_letterhead(page.meeting, link="http://mulin.example/m", day=date(2026, 1, 1))

    for printout in (
        post_meeting.build_meeting_result_poster(page, letterhead),
        post_meeting.build_commitments_poster(page, letterhead),
        pre_meeting.build_agenda_printout(page, letterhead),
    ):
        assert printout.content()
    assert room.build_motion_ballots(page, letterhead, words[:2000], count=1)[0].content()

    minutes_text = f"{words}\n议题：{words}\n一、停车\n{words}"
    assert build_minutes_printout(page.meeting, page.state, minutes_text, letterhead).content()


def test_every_paper_can_be_built_in_english(story: Story) -> None:
    """A printout refuses a field that is too long, so a long English translation would make its page fail."""
    keeper = signed_in("gh-colleague", "secretary", story.place)
    keeper.cookies["language"] = "en"

    for name in ("notice", "agenda", "sign-in", "slips", "ballots", "tally", "result", "promises"):
        assert "Duty phone" in get_page_text(f"/meetings/{story.council}/paper/{name}/?n=1", keeper), name
