"""发到群里: the text, the picture and the Open Graph tags hold only what is public.

The clock of the whole test suite begins on 16 December 2026 (see `tests.clock`).
"""

from __future__ import annotations

import io
from datetime import timedelta

import lxml.html
import pytest
from django.test import Client
from django.utils import timezone
from PIL import Image

from mulin.apps.culture.actions import dates
from mulin.apps.culture.actions.planning import ActivityDescription
from mulin.apps.press.actions import article_review
from mulin.apps.press.actions.articles import ArticleContent
from mulin.apps.press.rules.blocks import Paragraph
from mulin.apps.voice.actions import evaluations, intake, matters, unit_actions
from mulin.apps.voice.actions.intake import Speaker
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.practices.actions import switch_feature
from mulin.core.publications.group_posts import shorten_text
from mulin.core.records.qr_reading import read_qr_codes
from tests.apps.culture.activity_setup import Class, add_neighbours
from tests.apps.deliberation import parking_story as parking
from tests.apps.press.test_articles import NOON, create_draft, publish_article
from tests.browsers import signed_in
from tests.world import World, build_jpeg, build_world


@pytest.fixture
def world(db: None) -> World:
    return build_world()


def read_page(path: str, client: Client | None = None) -> lxml.html.HtmlElement:
    response = (client or Client()).get(path)
    assert response.status_code == 200
    return lxml.html.fromstring(response.content.decode())


def read_posts(number: str, client: Client | None = None) -> list[str]:
    return read_page(f"/post/{number}/", client).xpath("//main//textarea/text()")


def read_tags(path: str) -> list[tuple[str, str]]:
    return [(tag.get("property"), tag.get("content")) for tag in read_page(path).xpath("//meta[@property]")]


def record_report(world: World) -> intake.Receipt:
    speaker = Speaker(name="王阿姨", phone="13800001234")
    words = "儿子拿走了存折"
    return intake.record_voice(
        by=world.worker, now=timezone.now(), words=words, channel="counter", place=world.door, speaker=speaker
    )


def test_receipt_post_has_the_number_and_no_private_details(world: World) -> None:
    slip = record_report(world)
    number = slip.voice.thread.number
    worker = signed_in("gh-worker", "worker", world.gh)

    assert read_page(f"/desk/voice/{number}/", worker).xpath(f"//a[@href='/post/{number}/']")

    (text,) = read_posts(number, worker)
    lines = text.splitlines()
    assert lines[:4] == [
        "【桂花新村社区 · 回执】",
        "您12月16日反映的事，社区已收到",
        "这是给反映人的回执，请核对编号和时间。为保护隐私，不显示姓名和内容。",
        f"编号：{number}",
    ]
    assert lines[-1] == f"http://testserver/t/{number}/"
    assert not [word for word in (slip.secret, "存折", "王阿姨", "13800001234") if word in text]


def test_a_matter_is_called_solved_only_when_its_reporter_has_said_so(world: World) -> None:
    number = record_report(world).voice.thread.number
    now = timezone.now()
    matters.open_matter(
        number=number, title="楼道灯", description="三幢的灯不亮", category="shared", klass="ordinary",
        ask=world.property, by=world.worker, now=now,
    )  # fmt: skip

    acting = {"number": number, "by": world.unit, "now": now}
    unit_actions.accept_matter(**acting)
    matter = unit_actions.make_commitment(what="换灯", due=to_local_date(now) + timedelta(days=2), **acting)
    unit_actions.deliver_commitment(
        commitment=matter.commitments.get().uuid, text="换好了", photos=[unit_actions.Photo(build_jpeg())], **acting
    )
    (text,) = read_posts(number)

    assert text.splitlines()[:4] == [
        "【桂花新村社区 · 办理进展】",
        "楼道灯",
        "三幢的灯不亮",
        "当前进度：已办好，待评价",
    ]

    holder = Viewer(slips=frozenset([number]))
    evaluations.record_evaluation(voice=number, heard=True, solved=True, satisfied=5, how="slip", by=holder, now=now)
    (text,) = read_posts(number)
    assert text.startswith("【桂花新村社区 · 反映人确认已解决】")
    assert "办理情况：换好了" in text
    assert "存折" not in text


def test_a_draw_gives_codes_and_no_names_and_stands_before_the_notice(world: World) -> None:
    # The course 手机课 was announced two days ago, so its draw falls on today. It meets on six days from tomorrow, from
    # 9 to 11 in 二楼. A post lists the first four dates and only counts the rest.
    course = Class(world.gh, day=-2, seats=2, dates=6)
    people = add_neighbours(world.door, many=3)
    codes = course.sign_up(*people)
    course.draw()
    draw, notice = read_posts(course.number)

    assert draw.splitlines()[:3] == [
        "【桂花新村社区 · 抽签结果】",
        "手机课",
        "共 3 人报名，抽取 2 个名额。请核对您报名条上的报名号。",
    ]
    assert all(code in draw for code in codes)
    assert not [person.name for person in people if person.name in draw + notice]
    assert notice.count("09:00–11:00") == 1
    assert "时间：\n每次 09:00–11:00\n" in notice
    assert "之后还有 2 次\n地点：二楼\n报名须知：报名已截止。" in notice


def test_a_cancelled_activity_invites_nobody(world: World) -> None:
    course = Class(world.gh, seats=2)

    assert "报名须知：共 2 个名额" in read_posts(course.number)[0]

    dates.cancel_activity_occasion(order=1, why="老师病了", **course.build_arguments())
    (text,) = read_posts(course.number)
    assert "本活动已取消。" in text
    assert "报名" not in text


def test_a_meeting_and_its_resolution_say_what_passed_and_who_does_it(world: World) -> None:
    """In the parking story, a talk raises a problem and a council then passes the motion below.

    The resolution's duties go to the property company. `story.council` and `story.resolution` are register numbers.
    """
    motion = "划出四十个车位，消防通道一律不停车。"
    start = timezone.now().replace(hour=11, minute=0) - timedelta(days=20)
    story = parking.begin_story(place=world.gh, committee=world.committee, unit=world.property, start=start)
    parking.hold_talk(story, world.wang)
    parking.open_council(story)
    parking.hold_debate(story)
    parking.assign_duties(story, (start + timedelta(days=17)).date())

    _before, _label, passed_part = read_posts(story.council)[0].partition("表决通过：")
    assert motion in passed_part

    (text,) = read_posts(story.resolution)
    _before, _label, units_part = text.partition("承办单位：")
    assert motion in text
    assert world.property.name in units_part


def test_only_a_published_notice_has_a_post(world: World) -> None:
    content = ArticleContent("周五停水", (Paragraph("上午八点到十一点。"), Paragraph("请不要用电梯。")), kind="notice")
    draft = create_draft(world, content)

    assert Client().get(f"/post/{draft.thread.number}/").status_code == 404

    article = publish_article(world, content)
    number = article.thread.number
    assert read_posts(number)[0].splitlines()[1:4] == ["周五停水", "上午八点到十一点。", "请不要用电梯。"]

    article_review.withdraw_article(uuid=article.uuid, why="写错了地方", by=world.clerk, now=NOON)
    for path in (f"/post/{number}/", f"/post/{number}/notice.png", "/post/GH-2026-999999-9/"):
        assert Client().get(path).status_code == 404


def test_a_long_text_ends_after_a_sentence_and_says_that_it_goes_on() -> None:
    assert shorten_text("周五上午停电。请不要用电梯。", 14) == "周五上午停电。请不要用电梯。"
    assert shorten_text("周五上午停电。请不要用电梯。", 10) == "周五上午停电。……（未完，请看全文）"


@pytest.mark.full  # needs a Chinese typeface
def test_the_picture_is_as_wide_as_a_phone_and_its_code_leads_to_the_page(world: World) -> None:
    number = Class(world.gh, seats=2, words=ActivityDescription('#panic() "手机课"', "长" * 2000)).number
    response = Client().get(f"/post/{number}/notice.png")

    assert Image.open(io.BytesIO(response.content)).width == 1080
    assert read_qr_codes(response.content) == [f"http://testserver/activities/{number}/"]
    assert Client().get(f"/post/{number}/draw.png").status_code == 404


def test_public_pages_have_open_graph_tags_once(world: World) -> None:
    number = Class(world.gh, words=ActivityDescription('学"手机"<课>', "带上老花镜。")).number
    tags = read_tags(f"/activities/{number}/?code=1234")

    assert len(tags) == len(dict(tags))
    assert dict(tags).items() >= {
        ("og:title", '学"手机"<课>'),
        ("og:description", "带上老花镜。"),
        ("og:url", f"http://testserver/activities/{number}/"),
        ("og:image", f"http://testserver/post/{number}/notice.png"),
    }

    for path in ("/", "/calendar/", "/matters/", "/community/GH/"):
        names = [name for name, content in read_tags(path) if content]
        for name in ("og:title", "og:type", "og:url", "og:image"):
            assert names.count(name) == 1, (path, name)


def test_a_post_keeps_its_address_while_its_practice_is_off(world: World) -> None:
    number = publish_article(world).thread.number
    switch_feature(code="notices", place=world.street, on=False, by=SYSTEM, now=timezone.now())
    assert read_posts(number)
