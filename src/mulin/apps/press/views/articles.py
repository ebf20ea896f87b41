"""Public article pages: a community's list, its notice board, one article and the Atom feed."""

from __future__ import annotations

import re
from collections.abc import Iterable
from typing import Any

from django.core.paginator import Paginator
from django.http import Http404, HttpResponse
from django.shortcuts import render
from django.urls import reverse
from django.utils import timezone
from django.utils.feedgenerator import Atom1Feed
from django.utils.text import Truncator
from django.utils.translation import gettext as _

from mulin.apps.press.models import Article, Kind, State
from mulin.apps.press.queries import article_display
from mulin.apps.press.queries.articles import list_published_articles
from mulin.apps.press.rules.blocks import Picture, list_article_text_lines
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY
from mulin.core.exports.pdf_response import render_pdf_response
from mulin.core.places.models import Place
from mulin.core.places.queries import clean_public_place_path, get_community_title, get_duty_phone, list_communities
from mulin.core.records.queries import find_latest_day_with_checksum
from mulin.core.web.colleague_links import build_colleague_url
from mulin.core.web.pages import Request, declare_page_access
from mulin.engines import typeset
from mulin.engines.typeset.glyphs import describe_character

ROWS = 10  # one lead article, then three rows of three
FEED_LENGTH = 30
GONE = 410
NOTICES = 5
STORY_KINDS = (Kind.STORY, Kind.LETTER, Kind.PRAISE)
SENTENCE = re.compile(r".{1,60}?[。！？]")  # a short sentence with its closing mark, such as 灯亮了。
FIRST_RARE_CODE_POINT = 0x20000  # many phones have no glyphs from this code point on
_MAX_TEASER_LENGTH = 60
_MAX_SECTION_LENGTH = 12  # of `Article.section`


def _parse_list_filters(request: Request) -> dict[str, Any]:
    """Return the place and kind of article that the query string asks for."""
    place = clean_public_place_path(request.GET.get("place", ""))
    kind = request.GET.get("kind", "")
    if kind not in Kind.values:
        kind = ""

    place_title = ""
    if place:
        if not Place.objects.filter(path=place).exists():
            raise Http404
        place_title = get_community_title(place)
    return {"place": place, "kind": kind, "where": place_title}


def summarize_article(article: Article) -> str:
    """Return an article's teaser for lists: its subtitle, or else the start of its text."""
    if article.deck:
        return article.deck

    text = " ".join(list_article_text_lines(article.parts))
    if first_sentence := SENTENCE.match(text):
        return first_sentence.group()
    return Truncator(text).chars(_MAX_TEASER_LENGTH)


def _is_rare_character(char: str) -> bool:
    is_private_use = "\ue000" <= char <= "\uf8ff"
    return is_private_use or ord(char) >= FIRST_RARE_CODE_POINT


def list_rare_characters(texts: Iterable[str]) -> list[tuple[str, str]]:
    """Return the characters that many phones cannot display, each with a name to look it up by."""
    distinct_chars = dict.fromkeys("".join(texts))
    return [(char, describe_character(char)) for char in distinct_chars if _is_rare_character(char)]


@declare_page_access(everybody=True)
def list_public_articles(request: Request) -> HttpResponse:
    """List a place's published articles, newest first, beside its current notices."""
    filters = _parse_list_filters(request)
    now = timezone.now()
    section = request.GET.get("section", "")[:_MAX_SECTION_LENGTH]

    kinds = [filters["kind"]] if filters["kind"] else STORY_KINDS
    # `above` adds what the sub-district published for all its communities.
    articles = list_published_articles(filters["place"], now, kinds=kinds, above=True)
    sections = article_display.list_largest_article_sections(articles)
    if section:
        articles = articles.filter(section=section)

    page = Paginator(articles, ROWS).get_page(request.GET.get("page"))
    photos = article_display.get_first_photo_per_article(list(page))
    teasers = [(article, summarize_article(article), photos.get(article.pk)) for article in page]

    notices: Iterable[Article] = ()
    if page.number == 1 and not section:
        notices = list_published_articles(filters["place"], now, kinds=[Kind.NOTICE], above=True)[:NOTICES]

    context = {
        **filters,
        "now": now,
        "page": page,
        "lead": teasers[:1],
        "rows": teasers[1:],
        "section": section,
        "sections": sections,
        "pinned": notices,
        "communities": list_communities(ended=True),
    }
    return render(request, "press/articles.html", context)


@declare_page_access(everybody=True)
def show_notice_board(request: Request) -> HttpResponse:
    """Show the notice board (公告栏): today's valid notices in full, for reading and printing."""
    filters = _parse_list_filters(request)
    now = timezone.now()
    notices = list_published_articles(filters["place"], now, kinds=[Kind.NOTICE], above=True)
    page = Paginator(notices, ROWS).get_page(request.GET.get("page"))

    rows = []
    for notice in page:
        parts = [part for part in article_display.build_text_only_blocks(notice) if part.kind != "figure"]
        rows.append((notice, parts))

    context = {
        **filters,
        "page": page,
        "rows": rows,
        "communities": list_communities(ended=True),
        "day": find_latest_day_with_checksum(),
        "now": now,
    }
    return render(request, "press/board.html", context)


def _get_public_article_or_404(request: Request, number: str) -> Article:
    articles = Article.objects.select_related("thread", "place")
    return gate.get_visible_or_404(articles, request.viewer, "read", thread__number=number)


@declare_page_access(everybody=True)
def show_article(request: Request, number: str) -> HttpResponse:
    """Show a published article, or only the reason if it was withdrawn."""
    article = _get_public_article_or_404(request, number)
    now = timezone.now()
    if article.state == State.WITHDRAWN:
        return render(request, "press/withdrawn.html", {"article": article}, status=GONE)

    parts = article_display.build_article_display_blocks(article)
    texts = [article.title, article.deck, article.byline, *list_article_text_lines(article.parts)]
    first_photo = next((part.photo for part in parts if part.photo), None)
    context = {
        "article": article,
        "parts": parts,
        "corrections": article_display.list_article_corrections(article),
        "expired": article.expire_at and article.expire_at <= now,
        "rare": list_rare_characters(texts),
        "more": article_display.list_related_articles(article, now),
        "summary": summarize_article(article),
        "photo": first_photo,
    }
    return render(request, "press/article.html", context)


@declare_page_access(everybody=True)
def download_article_poster(request: Request, number: str) -> HttpResponse:
    """Serve an article as a PDF to post on a wall, with the register's latest check code."""
    article = _get_public_article_or_404(request, number)
    if article.state == State.WITHDRAWN or article.publish_at is None:
        raise Http404

    sealed_day = find_latest_day_with_checksum()
    paragraphs: list[str] = []
    for block in article.parts:
        if not isinstance(block, Picture):
            paragraphs += list_article_text_lines([block])

    notice = typeset.Notice(
        community=article.place.title,
        title=article.title,
        paragraphs=paragraphs or [article.title],
        day=to_local_date(article.publish_at),
        phone=get_duty_phone(article.place),
        link=build_colleague_url(request, reverse("press:article", args=[number])),
        signed=article.byline,
        day_code=sealed_day.code if sealed_day else "",
        number=number,
        kind=str(article.get_kind_display()),
    )
    return render_pdf_response("notice", notice, file=number, place_path=article.place_path, discloses=NOBODY)


@declare_page_access(everybody=True)
def serve_article_feed(request: Request) -> HttpResponse:
    """Serve the latest articles of the sub-district or one community as an Atom feed."""
    filters = _parse_list_filters(request)
    kinds = [filters["kind"]] if filters["kind"] else ()
    articles = list(list_published_articles(filters["place"], timezone.now(), kinds=kinds, above=True)[:FEED_LENGTH])

    if filters["where"]:
        title = _("%(place)s的文章和公告") % {"place": filters["where"]}
    elif articles:
        title = _("%(place)s的文章和公告") % {"place": get_community_title(articles[0].place_path)}
    else:
        title = _("文章和公告")

    absolute_url = request.build_absolute_uri
    feed = Atom1Feed(
        title=title,
        link=absolute_url(reverse("press:articles")),
        description="",
        language="zh-Hans",
        feed_url=absolute_url(request.get_full_path()),
    )
    for article in articles:
        link = absolute_url(reverse("press:article", args=[article.thread.number]))
        feed.add_item(
            title=article.title,
            link=link,
            description="\n".join(list_article_text_lines(article.parts)),
            unique_id=f"urn:uuid:{article.uuid}",
            pubdate=article.publish_at,
            updateddate=article.thread.changed_at,
            author_name=article.byline or article.place.name,
            categories=[str(article.get_kind_display())],
        )

    response = HttpResponse(feed.writeString("utf-8"), content_type="application/atom+xml; charset=utf-8")
    response["Cache-Control"] = "public, max-age=300"
    return response
