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
from mulin.core.web.pages import Request, declare_page_access
from mulin.engines import typeset
from mulin.engines.typeset.glyphs import describe_character

ROWS = 10  # one in large, and rows of three
FEED_LENGTH = 30
GONE = 410
NOTICES = 5
STORY_KINDS = (Kind.STORY, Kind.LETTER, Kind.PRAISE)
SENTENCE = re.compile(r".{1,60}?[。！？]")
FIRST_RARE_CODE_POINT = 0x20000  # from here on many telephones have no picture of a character


def _parse_list_filters(request: Request) -> dict[str, Any]:
    """Return the place and kind of article that the query string asks for."""
    place = clean_public_place_path(request.GET.get("place", ""))
    kind = request.GET.get("kind", "")
    kind = kind if kind in Kind.values else ""
    return {"place": place, "kind": kind, "where": get_community_title(place) if _require_known_place(place) else ""}


def _require_known_place(place: str) -> bool:
    if place and not Place.objects.filter(path=place).exists():
        raise Http404
    return bool(place)


def summarize_article(article: Article) -> str:
    """Return an article's teaser for lists: its subtitle, or else the start of its text."""
    said = " ".join(list_article_text_lines(article.parts))
    first = SENTENCE.match(said)
    return article.deck or (first[0] if first else Truncator(said).chars(60))


def list_rare_characters(said: Iterable[str]) -> list[tuple[str, str]]:
    """Return the characters that many phones cannot display, each with a name to look it up by."""
    return [
        (char, describe_character(char))
        for char in dict.fromkeys("".join(said))
        if ord(char) >= FIRST_RARE_CODE_POINT or "\ue000" <= char <= "\uf8ff"
    ]


@declare_page_access(everybody=True)
def list_public_articles(request: Request) -> HttpResponse:
    """List a place's published articles, newest first, beside its current notices."""
    asked = _parse_list_filters(request)
    now = timezone.now()
    section = request.GET.get("section", "")[:12]
    rows = list_published_articles(
        asked["place"], now, kinds=[asked["kind"]] if asked["kind"] else STORY_KINDS, above=True
    )
    sections = article_display.list_largest_article_sections(rows)
    shown = Paginator(rows.filter(section=section) if section else rows, ROWS).get_page(request.GET.get("page"))
    photos = article_display.get_first_photo_per_article(list(shown))
    told = [(row, summarize_article(row), photos.get(row.pk)) for row in shown]
    pinned = (
        list_published_articles(asked["place"], now, kinds=[Kind.NOTICE], above=True)
        if shown.number == 1 and not section
        else ()
    )
    context = {
        **asked,
        "now": now,
        "page": shown,
        "lead": told[:1],
        "rows": told[1:],
        "section": section,
        "sections": sections,
        "pinned": pinned[:NOTICES],
        "communities": list_communities(),
    }
    return render(request, "press/articles.html", context)


@declare_page_access(everybody=True)
def show_notice_board(request: Request) -> HttpResponse:
    """Show the notice board (公告栏): today's valid notices in full, for reading and printing."""
    asked = _parse_list_filters(request)
    now = timezone.now()
    rows = list_published_articles(asked["place"], now, kinds=[Kind.NOTICE], above=True)
    shown = Paginator(rows, ROWS).get_page(request.GET.get("page"))
    context = {
        **asked,
        "page": shown,
        "rows": [
            (row, [part for part in article_display.build_text_only_blocks(row) if part.kind != "figure"])
            for row in shown
        ],
        "communities": list_communities(),
        "day": find_latest_day_with_checksum(),
        "now": now,
    }
    return render(request, "press/board.html", context)


def _get_public_article_or_404(request: Request, number: str) -> Article:
    rows = Article.objects.select_related("thread", "place")
    return gate.get_visible_or_404(rows, request.viewer, "read", thread__number=number)


@declare_page_access(everybody=True)
def show_article(request: Request, number: str) -> HttpResponse:
    """Show a published article, or only the reason if it was withdrawn."""
    row = _get_public_article_or_404(request, number)
    now = timezone.now()
    if row.state == State.WITHDRAWN:
        return render(request, "press/withdrawn.html", {"article": row}, status=GONE)
    shown = article_display.build_article_display_blocks(row)
    context = {
        "article": row,
        "parts": shown,
        "corrections": article_display.list_article_corrections(row),
        "expired": row.expire_at and row.expire_at <= now,
        "rare": list_rare_characters([row.title, row.deck, row.byline, *list_article_text_lines(row.parts)]),
        "more": article_display.list_related_articles(row, now),
        "summary": summarize_article(row),
        "photo": next((part.photo for part in shown if part.photo), None),
    }
    return render(request, "press/article.html", context)


@declare_page_access(everybody=True)
def download_article_poster(request: Request, number: str) -> HttpResponse:
    """Serve an article as a PDF to post on a wall, with the register's latest check code."""
    row = _get_public_article_or_404(request, number)
    if row.state == State.WITHDRAWN or row.publish_at is None:
        raise Http404
    day = find_latest_day_with_checksum()
    said = [text for block in row.parts if not isinstance(block, Picture) for text in list_article_text_lines([block])]
    piece = typeset.Notice(
        community=row.place.title,
        title=row.title,
        paragraphs=said or [row.title],
        day=to_local_date(row.publish_at),
        phone=get_duty_phone(row.place),
        link=request.build_absolute_uri(reverse("press:article", args=[number])),
        signed=row.byline,
        day_code=day.code if day else "",
        number=number,
        kind=str(row.get_kind_display()),
    )
    return render_pdf_response("notice", piece, file=number, place_path=row.place_path, discloses=NOBODY)


@declare_page_access(everybody=True)
def serve_article_feed(request: Request) -> HttpResponse:
    """Serve the latest articles of the sub-district or one community as an Atom feed."""
    asked = _parse_list_filters(request)
    kinds = [asked["kind"]] if asked["kind"] else ()
    rows = list(list_published_articles(asked["place"], timezone.now(), kinds=kinds, above=True)[:FEED_LENGTH])
    site = request.build_absolute_uri
    made = Atom1Feed(
        title=_("%(place)s的文章和公告") % {"place": asked["where"] or get_community_title(rows[0].place_path)}
        if rows or asked["where"]
        else _("文章和公告"),
        link=site(reverse("press:articles")),
        description="",
        language="zh-Hans",
        feed_url=site(request.get_full_path()),
    )
    for row in rows:
        link = site(reverse("press:article", args=[row.thread.number]))
        made.add_item(
            title=row.title,
            link=link,
            description="\n".join(list_article_text_lines(row.parts)),
            unique_id=f"urn:uuid:{row.uuid}",
            pubdate=row.publish_at,
            updateddate=row.thread.changed_at,
            author_name=row.byline or row.place.name,
            categories=[str(row.get_kind_display())],
        )
    answer = HttpResponse(made.writeString("utf-8"), content_type="application/atom+xml; charset=utf-8")
    answer["Cache-Control"] = "public, max-age=300"
    return answer
