"""Reading the rows of a resident's home page and of 我的, and putting up a notice."""

from __future__ import annotations

from datetime import date

from django.test import Client
from django.utils import timezone

from mulin.apps.press.actions import article_review, articles
from mulin.apps.press.rules.blocks import Paragraph
from mulin.core.gate import Grant, Viewer
from mulin.core.places.models import Place
from tests.browsing import Page

WRITER = Viewer(ref="login:writer", grants=(Grant("press.write", "BG/"),))


def read_rows(client: Client, url: str = "/", section: str = "mine") -> list[str]:
    """Return the text of each row in a section; a row that waits for her begins with !."""
    rows = Page(client, url).main.xpath(".//section[@aria-labelledby=$section]//li", section=section)
    return [("!" if "is-yours" in row.classes else "") + " ".join(row.text_content().split()) for row in rows]


def publish_notice(place: Place, title: str, text: str = "请相互转告。", until: date | None = None) -> None:
    now = timezone.now()
    content = articles.ArticleContent(title, (Paragraph(text),), kind="notice", until=until)
    article = articles.create_article(said=content, place=place, by=WRITER, now=now)
    article_review.submit_article_for_review(uuid=article.uuid, by=WRITER, now=now)
    article_review.publish_urgent_notice(uuid=article.uuid, by=WRITER, now=now)
