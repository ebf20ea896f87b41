"""After a meeting, at the desk: minutes from the record, opinions answered, who owes what, the next meeting.

In `story`, a talk raised `story.matter`. `story.council` then met on three items about parking, chaired by 沈主任.
Ten of its twelve members, 邻居01 to 邻居12, attended; the invited property company did not. It passed two resolutions:
`story.resolution` is in force but not carried out, and `story.waiting` has no duties yet and is not posted.
"""

from __future__ import annotations

import re
from datetime import timedelta

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client
from django.utils import timezone

from mulin.apps.deliberation import actions
from mulin.apps.deliberation.queries.meeting import load_meeting_record
from mulin.apps.deliberation.queries.minutes import draft_minutes
from mulin.apps.deliberation.rules import minutes
from mulin.core.gate import SYSTEM
from mulin.core.meetings import actions as meetings
from mulin.core.meetings.models import AgendaItem, Meeting, Minutes
from mulin.core.places.models import Place
from mulin.core.records import checks
from tests.apps.deliberation.parking_story import FOR, MOTION, PEOPLE, Story
from tests.apps.deliberation.test_public_pages import get_page_text
from tests.browsers import signed_in
from tests.browsing import Page
from tests.queries import no_query_per_row
from tests.staff_pages import read_rows
from tests.world import build_jpeg

pytestmark = pytest.mark.django_db


@pytest.fixture
def keeper(story: Story) -> Client:
    return signed_in("gh-colleague", "secretary", story.place)


def test_drafted_minutes_have_the_customary_form(story: Story) -> None:
    record = load_meeting_record(Meeting.objects.get(thread__number=story.council))
    text = draft_minutes(record, now=timezone.now())
    parsed_minutes = minutes.parse_minutes(text)
    facts = dict(parsed_minutes.facts)

    assert (facts["地点"], facts["主持"], facts["应到"]) == ("二楼会议室", "沈主任（主任）", f"{PEOPLE} 人")
    assert (facts["实到"], facts["列席"]) == ("10 人", "1 人")
    assert facts["缺席"] == "桂花新村物业（受邀未到会）"
    assert facts["议题"].splitlines() == ["1. 消防通道上的车", "2. 晚上外来的车", "3. 指路的牌子"]
    assert [part.heading for part in parsed_minutes.parts] == [
        "一、消防通道上的车",
        "二、晚上外来的车",
        "三、指路的牌子",
    ]
    assert f"赞成意见：{FOR}" in parsed_minutes.parts[0].paragraphs
    assert f"动议：{MOTION}" in parsed_minutes.parts[0].paragraphs
    assert "邻居0" not in text  # members are counted, not named

    rewritten_text = minutes.format_minutes_text(parsed_minutes)
    assert "".join(rewritten_text.split()) == "".join(text.split()), "what is read is what was written"


@pytest.mark.parametrize(("title", "heading"), [("车棚议事会", "车棚议事会纪要"), ("车棚选址", "车棚选址会议纪要")])
def test_title_of_drafted_minutes_says_meeting_once(story: Story, title: str, heading: str) -> None:
    Meeting.objects.filter(thread__number=story.council).update(title=title)
    record = load_meeting_record(Meeting.objects.get(thread__number=story.council))

    assert draft_minutes(record, now=timezone.now()).splitlines()[0] == heading


def test_minutes_that_two_corrected_show_the_differences_and_count_once(story: Story, keeper: Client) -> None:
    """A `Page` keeps its form as it was opened. `send` posts the form; `submit` also asserts that it is accepted."""
    address = f"/desk/meetings/{story.council}/"
    opening = "桂花新村会议纪要\n时间：那天晚上\n地点：社区活动室\n一、小区里停车难的问题\n"

    # The same form sent twice, as by a double click, makes one version.
    first_draft = Page(keeper, f"{address}?do=minutes")
    first_draft.submit(text=f"{opening}划线。")
    first_draft.submit(text=f"{opening}划线。")

    # Two people open the correction form, and a third saves a correction before them.
    untouched = Page(keeper, f"{address}?do=correct")
    rewritten = Page(keeper, f"{address}?do=correct")
    Page(keeper, f"{address}?do=correct").submit(text=f"{opening}划线四十个。")

    # The first has changed nothing, so the form stores nothing and has no conflict.
    untouched.submit()

    # The second has changed the text, and is shown the difference. Sending the form again overrules the third.
    conflict = rewritten.send(text=f"{opening}先试三个月。")
    assert conflict.main.xpath(".//del/text() | .//ins/text()") == ["先试三个月。", "划线四十个。"]

    conflict.submit()
    versions = Minutes.objects.filter(meeting__thread__number=story.council).order_by("version")
    assert [version.text.splitlines()[-1] for version in versions] == ["划线。", "划线四十个。", "先试三个月。"]


def test_minutes_are_corrected_posted_objected_to_and_confirmed(story: Story, keeper: Client) -> None:
    address = f"/desk/meetings/{story.council}/after/"

    assert keeper.get(address).url == f"/desk/meetings/{story.council}/"
    assert FOR in keeper.get(f"{address}minutes/", follow=True).text

    form_values = {"text": "桂花新村会议纪要\n时间：那天晚上\n一、停车\n划线。", "based_on": 0}
    response = keeper.post(f"{address}minutes/", form_values)
    assert response.status_code == 302

    stale_response = keeper.post(f"{address}minutes/", form_values | {"text": "另一个人写的"})
    assert stale_response.status_code == 422
    assert "另一个人写的" in stale_response.content.decode(), "what was typed stays"

    seat = str(story.seats[0])
    objection_response = keeper.post(f"{address}objection/", {"seat": seat, "text": "还说到了自行车"})
    confirmation_response = keeper.post(f"{address}confirm/", {"version": 1, "signed": [seat]})
    annotation_response = keeper.post(f"{address}annotate/", {"text": "自行车另外议"})
    assert objection_response.status_code == 302
    assert confirmation_response.status_code == 302
    assert annotation_response.status_code == 302

    refusal_page = keeper.post(f"{address}minutes/", form_values | {"based_on": 1}).content.decode()
    assert "纪要已确认" in refusal_page
    assert "那天晚上" in refusal_page

    public_page = get_page_text(f"/meetings/{story.council}/minutes/")
    for word in ("桂花新村会议纪要", "那天晚上", "还说到了自行车", "自行车另外议"):
        assert word in public_page
    assert "邻居01" not in public_page
    assert Client().get(f"/meetings/{story.council}/paper/minutes.pdf").content.startswith(b"%PDF-")
    assert list(checks.run_integrity_checks()) == []


def test_resolution_is_posted_only_when_every_opinion_of_the_hearing_is_answered(story: Story, keeper: Client) -> None:
    now = timezone.now()
    by = story.keeper

    # The resolution `story.waiting` was passed on `story.matter`. Unanswered opinions on that matter block its posting,
    # even those given at another meeting. This hearing leaves two.
    hearing = meetings.create_meeting(kind="hearing", title="停车听证", place=story.place, by=SYSTEM, now=now)
    number = hearing.thread.number
    meetings.add_agenda_item(number=number, title="停车", about=story.matter, by=SYSTEM, now=now)
    meetings.call_meeting(number=number, starts_at=now - timedelta(hours=1), room="二楼", by=SYSTEM, now=now)
    seat = meetings.sign_in_attendee(number=number, name="老周", by=SYSTEM, now=now).uuid
    for text in ("留两个车位给救护车", "晚上也要能停"):
        actions.record_opinion(number=number, item=1, seat=seat, side="ask", text=text, by=by, now=now)

    resolution_url = f"/desk/resolutions/{story.waiting}/"
    duty = {"what": "立牌子", "owner": story.unit.uuid, "due": (now + timedelta(days=9)).date(), "budget": "120.50"}

    response = keeper.post(f"{resolution_url}duty/", duty | {"matter": story.matter})
    assert response.status_code == 302
    assert "¥120.50" in get_page_text(resolution_url, keeper)

    early_response = keeper.post(f"{resolution_url}post/", {"where": "公开栏"})
    assert "还有 2 条意见未答复" in early_response.content.decode()

    # Each is answered, with a reason.
    address = f"/desk/meetings/{number}/opinions/"
    for index in range(2):
        page = get_page_text(address, keeper)
        opinion = re.search(r'name="opinion" value="([0-9a-f-]{36})"', page)[1]  # type: ignore[index]
        empty_response = keeper.post(address, {"opinion": opinion, "answer": "partly", "reason": ""})
        assert empty_response.status_code == 422
        assert "老周" in empty_response.content.decode()

        response = keeper.post(address, {"opinion": opinion, "answer": "partly", "reason": f"理由{index}"})
        assert response.status_code == 302

    public_page = get_page_text(f"/meetings/{number}/")
    assert "待答复" not in public_page
    assert "理由0" in public_page
    assert "老周" not in public_page

    # Now the resolution can be posted.
    wall_photo = SimpleUploadedFile("wall.jpg", build_jpeg(), "image/jpeg")
    response = keeper.post(f"{resolution_url}post/", {"where": "公开栏", "photo": wall_photo})
    assert response.status_code == 302
    assert "已张贴的决议照片" in get_page_text(f"/resolutions/{story.waiting}/")
    # "?do=force" is the link that puts the resolution in force. It is offered only once the posting period is over.
    assert "?do=force" not in get_page_text(resolution_url, keeper), "the posting period has only just begun"
    assert list(checks.run_integrity_checks()) == []


@pytest.mark.parametrize(
    ("action", "form_values", "expected_text"),
    [
        ("duty", {"what": "立牌子", "due": "2001-01-01"}, "不能早于决议通过日期"),
        ("duty", {"what": "", "due": "x"}, "办理内容"),
        ("duty", {"what": "立牌子", "due": "2030-01-01", "budget": "-1"}, "预算"),
        ("revoke", {"reason": ""}, "撤销"),
    ],
)
def test_invalid_resolution_input_is_explained(
    story: Story, keeper: Client, action: str, form_values: dict[str, str], expected_text: str
) -> None:
    post_data = form_values
    if action == "duty":
        post_data = {"owner": story.unit.uuid, "matter": ""} | form_values

    page = keeper.post(f"/desk/resolutions/{story.waiting}/{action}/", post_data)

    assert page.status_code == 422
    assert expected_text in page.content.decode()
    assert form_values.get("what", "") in page.content.decode()


def test_the_next_meeting_takes_up_what_is_left(story: Story, keeper: Client) -> None:
    address = f"/desk/meetings/{story.council}/after/"
    form_values = {"procedure": "appraisal", "title": "停车办得怎么样", "key": "once"}

    for _press in range(2):
        response = keeper.post(f"{address}carry/", form_values)
        assert response.status_code == 302

    follow_up = Meeting.objects.get(title="停车办得怎么样")
    assert AgendaItem.objects.get(meeting=follow_up, about=story.matter).title == "消防通道上停满了车"

    for number in (story.talk, story.council, follow_up.thread.number):
        text = get_page_text(f"/meetings/{number}/")
        for title in ("停车恳谈会", "桂花新村的车怎么停", "停车办得怎么样"):
            assert title in text
    assert "相关会议" in get_page_text(f"/t/{story.matter}/")


def test_every_figure_of_a_year_leads_to_its_rows(story: Story, keeper: Client) -> None:
    year = timezone.localtime(story.start).year
    keeper.get("/office/meetings/")  # fills the caches that all pages share
    with no_query_per_row():
        page = get_page_text(f"/office/meetings/?year={year}", keeper)

    links = re.findall(r'href="(/office/meetings/(\w+)/\?year=\d+&amp;place=[^"]+)">(\d+)<', page)
    figures = {name: int(count) for _link, name, count in links}

    # "residents", "power" (office holders and units) and "others" count attendees. The last four count matters.
    assert figures.keys() == {"held", "residents", "power", "others", "raised", "decided", "delivered", "solved"}
    assert figures["decided"] == 1  # `story.matter`
    assert figures["solved"] == 0

    for link, name, count in links:
        detail_page = get_page_text(link.replace("&amp;", "&"), keeper)
        rows = read_rows(detail_page)
        counts_people = name in {"residents", "power", "others"}  # whose number stands in the last column
        total = sum(int(row[-1]) for row in rows) if counts_people else len(rows)
        assert total == int(count), name
    assert keeper.get("/office/meetings/nothing/").status_code == 404


def test_secretary_of_another_community_is_refused(story: Story) -> None:
    stranger = signed_in("yx-worker", "secretary", Place.objects.get(path="BG/YX/"))

    for address in (
        f"/desk/meetings/{story.council}/after/",
        f"/desk/meetings/{story.council}/opinions/",
        f"/desk/resolutions/{story.resolution}/",
    ):
        assert stranger.get(address).status_code == 404
        response = stranger.post(address, {})
        assert response.status_code == 404
