"""Pages of the press: an article in every state, a notice, a photo, a live figure."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from datetime import timedelta
from typing import Any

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


@world
def create_articles_in_every_state() -> None:
    """Create one article in each state: returned, in review, scheduled, published, corrected and withdrawn."""
    now = timezone.now()
    place = Place.objects.get(path="BG/GH/")
    since = str(to_local_date(now) - timedelta(days=30))
    until = str(to_local_date(now))
    blocks = (
        Paragraph("三幢二单元的灯坏了两个月，昨天下午换好了。"),
        Picture(1, "新换的灯"),
        Heading("谁去换的"),
        Points(("物业买了灯", "邻居扶了梯子")),
        Quote("我晚上敢下楼了。", "王奶奶"),
        LiveFigure("solved", "BG/GH/", since, until),
        LiveFigure("visits", "BG/GH/", since, until),
        Paragraph("还有哪里不亮，打值班电话说一声。"),
    )
    notice_facts = Facts((("时间", "星期五上午八点到十二点"), ("哪几幢", "一幢到六幢"), ("电话", "000-12345678")))

    states_and_contents = [
        ("draft", ArticleContent("重阳节一起包饺子", (Paragraph("活动室坐满了人。"),))),
        ("review", ArticleContent("科普大学开课了", (Paragraph("第一课讲用药。"),), section="学堂")),
        ("scheduled", ArticleContent("周末理发", (Paragraph("义工队来。"),), kind="notice")),
        ("published", ArticleContent(LIGHT, blocks, deck="坏了两个月，一个下午修好", byline="李敏", section="邻里")),
        (
            "published",
            ArticleContent(
                "周五停水半天",
                (Paragraph("请先存一点水。"), notice_facts),
                kind="notice",
                until=to_local_date(now) + timedelta(days=9),
            ),
        ),
        ("withdrawn", ArticleContent("写错了的一篇", (Paragraph("地方写错了。"),))),
    ]
    for state, content in states_and_contents:
        article = articles.create_article(
            said=ArticleContent(content.title, (), content.kind), place=place, by=WRITER, now=now
        )
        if content.title == LIGHT:
            image = build_jpeg(size=(900, 600))
            photos.add_article_photo(
                uuid=article.uuid, data=image, taken=PhotoDetails("一盏亮着的灯", "李敏"), by=WRITER, now=now
            )

        articles.update_article_draft(uuid=article.uuid, said=content, based_on=1, by=WRITER, now=now)
        article_review.submit_article_for_review(uuid=article.uuid, by=WRITER, now=now)
        if state == "draft":
            article_review.return_article_to_writer(uuid=article.uuid, note="请写上来了多少人", by=READER, now=now)
        elif state == "scheduled":
            article_review.approve_article(uuid=article.uuid, on=now + timedelta(days=3), by=READER, now=now)
        elif state != "review":
            article_review.approve_article(uuid=article.uuid, by=READER, now=now)

        if state == "withdrawn":
            article_review.withdraw_article(uuid=article.uuid, why="地方写错了，重写了一篇。", by=READER, now=now)

    article = Article.objects.get(title=LIGHT)
    corrected_content = ArticleContent(
        LIGHT, blocks[:-1], deck="坏了两个月，一个下午修好", byline="李敏", section="邻里"
    )
    articles.correct_article(
        uuid=article.uuid, said=corrected_content, correction="最后一句多写了。", based_on=2, by=READER, now=now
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
