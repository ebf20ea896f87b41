"""Pages of the press: an article in every state, a notice, a photo, a live figure."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from datetime import date, datetime, timedelta
from functools import partial
from typing import Any
from uuid import UUID

from django.utils import timezone

from mulin.apps.press.actions import article_review, articles, photos, praise
from mulin.apps.press.actions.articles import ArticleContent
from mulin.apps.press.actions.photos import PhotoDetails
from mulin.apps.press.models import Article
from mulin.apps.press.rules.blocks import Facts, Heading, LiveFigure, Paragraph, Picture, Points, Quote
from mulin.core.dates import to_local_date
from mulin.core.gate import Grant, Viewer
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from tests.pages.samples import not_a_page, page, world
from tests.pages.samples_voice import NUMBERS, as_office, as_worker
from tests.world import build_jpeg

VERBS = ("press.write", "press.publish", "voice.read")
GRANTS = tuple(Grant(verb, "BG/") for verb in VERBS)
WRITER = Viewer(ref="login:a", name="a", grants=GRANTS)
READER = Viewer(ref="login:b", name="b", grants=GRANTS)
LIGHT = "楼道灯亮了，王奶奶晚上敢下楼了"


def _submit_article(content: ArticleContent, place: Place, now: datetime, *, with_photo: bool = False) -> UUID:
    """Start an empty draft, write the content into it, and submit it for review."""
    empty_content = ArticleContent(content.title, (), content.kind)
    uuid = articles.create_article(said=empty_content, place=place, by=WRITER, now=now).uuid
    if with_photo:
        image = build_jpeg(size=(900, 600))
        photos.add_article_photo(uuid=uuid, data=image, taken=PhotoDetails("一盏亮着的灯", "李敏"), by=WRITER, now=now)

    articles.update_article_draft(uuid=uuid, said=content, based_on=1, by=WRITER, now=now)
    article_review.submit_article_for_review(uuid=uuid, by=WRITER, now=now)
    return uuid


def _build_light_blocks(today: date) -> tuple[Any, ...]:
    """Return the blocks of the article `LIGHT`, with a picture and two live figures."""
    since = str(today - timedelta(days=30))
    until = str(today)
    return (
        Paragraph("三幢二单元的灯坏了两个月，昨天下午换好了。"),
        Picture(1, "新换的灯"),
        Heading("谁去换的"),
        Points(("物业买了灯", "邻居扶了梯子")),
        Quote("我晚上敢下楼了。", "王奶奶"),
        LiveFigure("solved", "BG/GH/", since, until),
        LiveFigure("visits", "BG/GH/", since, until),
        Paragraph("还有哪里不亮，打值班电话说一声。"),
    )


@world
def create_articles_in_every_state() -> None:
    """Create one article in each state: returned, in review, scheduled, published, corrected and withdrawn."""
    now = timezone.now()
    today = to_local_date(now)
    submit = partial(_submit_article, place=Place.objects.get(path="BG/GH/"), now=now)

    returned = submit(ArticleContent("重阳节一起包饺子", (Paragraph("活动室坐满了人。"),)))
    article_review.return_article_to_writer(uuid=returned, note="请写上来了多少人", by=READER, now=now)

    # This one stays in review.
    submit(ArticleContent("科普大学开课了", (Paragraph("第一课讲用药。"),), section="学堂"))

    scheduled = submit(ArticleContent("周末理发", (Paragraph("义工队来。"),), kind="notice"))
    article_review.approve_article(uuid=scheduled, on=now + timedelta(days=3), by=READER, now=now)

    light_blocks = _build_light_blocks(today)
    light_details = {"deck": "坏了两个月，一个下午修好", "byline": "李敏", "section": "邻里"}
    light = submit(ArticleContent(LIGHT, light_blocks, **light_details), with_photo=True)
    article_review.approve_article(uuid=light, by=READER, now=now)

    notice_facts = Facts((("时间", "星期五上午八点到十二点"), ("哪几幢", "一幢到六幢"), ("电话", "000-12345678")))
    notice_blocks = (Paragraph("请先存一点水。"), notice_facts)
    notice = submit(ArticleContent("周五停水半天", notice_blocks, kind="notice", until=today + timedelta(days=9)))
    article_review.approve_article(uuid=notice, by=READER, now=now)

    withdrawn = submit(ArticleContent("写错了的一篇", (Paragraph("地方写错了。"),)))
    article_review.approve_article(uuid=withdrawn, by=READER, now=now)
    article_review.withdraw_article(uuid=withdrawn, why="地方写错了，重写了一篇。", by=READER, now=now)

    # The correction drops the last paragraph.
    corrected_content = ArticleContent(LIGHT, light_blocks[:-1], **light_details)
    articles.correct_article(
        uuid=light, said=corrected_content, correction="最后一句多写了。", based_on=2, by=READER, now=now
    )


@world
def create_praise_awaiting_consent() -> None:
    """Create a praise article that waits for the praised resident's consent."""
    now = timezone.now()
    content = ArticleContent("扫了一冬的雪", (Paragraph("天不亮就下楼。"),))
    resident = Person.objects.get(name="王桂芳")
    praise.create_praise_article(voice=NUMBERS["running"], person=resident, said=content, by=WRITER, now=now)


def article_arguments_for(title: str, **more: Any) -> Callable[[], Mapping[str, Any]]:
    return lambda: {"number": Article.objects.select_related("thread").get(title=title).thread.number, **more}


month = f"since={timezone.localdate() - timedelta(days=30)}&until={timezone.localdate()}"
page("press:articles")
page("press:articles", query="?place=BG/GH/&section=邻里")
page("press:board")
page("press:article", article_arguments_for(LIGHT))
page("press:article", article_arguments_for("周五停水半天"), query="?notice")
page("press:article", article_arguments_for("写错了的一篇"), query="?withdrawn", status=410)
not_a_page("press:feed", "a feed")
not_a_page("press:wall", "a PDF")
page("figure", lambda: {"key": "opened"}, query=f"?place=BG/GH/&{month}")
page("figure", lambda: {"key": "visits"}, query=f"?place=BG/GH/&{month}")
page("press:desk", sign_in=as_worker, desk=True)
page("press:new", sign_in=as_worker, desk=True)
page("press:write", article_arguments_for("重阳节一起包饺子"), query="?draft", sign_in=as_worker, desk=True)
page("press:write", article_arguments_for("科普大学开课了"), query="?review", sign_in=as_office, desk=True)
page("press:write", article_arguments_for("周末理发"), query="?scheduled", sign_in=as_office, desk=True)
page("press:write", article_arguments_for(LIGHT), query="?published", sign_in=as_office, desk=True)
page("press:photo", article_arguments_for("重阳节一起包饺子"), sign_in=as_worker, desk=True)
page("press:cut", article_arguments_for(LIGHT, photo=1), sign_in=as_office, desk=True)
page("press:correct", article_arguments_for(LIGHT), sign_in=as_office, desk=True)
page("press:changes", article_arguments_for(LIGHT, version=2), sign_in=as_worker, desk=True)
page("press:praise", lambda: {"number": NUMBERS["running"]}, sign_in=as_worker, desk=True)
page("press:write", article_arguments_for("扫了一冬的雪"), query="?praise", sign_in=as_worker, desk=True)
page("press:write", article_arguments_for("重阳节一起包饺子"), query="?do=edit", sign_in=as_worker, desk=True)
page("press:act", article_arguments_for("科普大学开课了", what="publish"), sign_in=as_office, desk=True)
page("press:act", article_arguments_for("扫了一冬的雪", what="agree"), query="?praise", sign_in=as_worker, desk=True)
page("press:drop_photo", article_arguments_for(LIGHT, photo=1), sign_in=as_office, desk=True)
