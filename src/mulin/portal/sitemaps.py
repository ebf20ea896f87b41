"""robots.txt, the sitemap and feeds for crawlers.

Matters are hidden from search engines: a reporter may withdraw the text, and a copy elsewhere would
keep it.
"""

from __future__ import annotations

from datetime import datetime
from typing import Any
from urllib.parse import quote

from django.conf import settings
from django.db.models import QuerySet
from django.http import Http404, HttpResponse
from django.shortcuts import render
from django.urls import reverse
from django.utils.deprecation import MiddlewareMixin
from django.utils.feedgenerator import Atom1Feed
from django.utils.http import http_date
from django.utils.translation import gettext as _

from mulin.core.gate import ANONYMOUS
from mulin.core.places.models import Place
from mulin.core.places.queries import find_subdistrict, list_communities
from mulin.core.practices.state import get_feature_switches
from mulin.core.records.models import Thread
from mulin.core.web.pages import Request, declare_page_access
from mulin.portal.preferences import allow_public_caching
from mulin.portal.public_pages import describe_thread_kind, get_thread_link

# The kinds of threads that programs are told of.
INDEXED_THREAD_KINDS = (
    "meeting",
    "resolution",
    "survey",
    "brief",
    "siting",
    "rooms",
    "method",
    "article",
    "activity",
)
STATIC_SITEMAP_PAGES = (
    "home",
    "calendar",
    "culture:activities",
    "deliberation:meetings",
    "deliberation:resolutions",
    "surveys:list",
    "reports:briefs",
    "care:near",
    "nearby:where",
    "press:articles",
    "press:board",
    "press:methods",
    "timebank:bank",
    "paper",
    "register",
    "privacy",
)
MAX_SITEMAP_THREADS = 5_000
MAX_FEED_ENTRIES = 40
AN_HOUR = 3600
A_DAY = 86400
NOT_INDEXED = ("/api/", "/open311/", "/matters/", "/t/", "/j/", "/photo/", "/post/", "/search/")


class NoIndexMiddleware(MiddlewareMixin):
    """Middleware that marks pages showing matters as noindex, for crawlers that skip robots.txt."""

    def process_response(self, request: Request, response: HttpResponse) -> HttpResponse:
        """Add the X-Robots-Tag header on paths that must not be indexed."""
        if request.path.startswith(NOT_INDEXED):
            response["X-Robots-Tag"] = "noindex, nofollow, noarchive"
        return response


def _list_indexable_threads(within: str = "") -> QuerySet[Thread]:
    threads = Thread.objects.filter(public=True, kind__in=INDEXED_THREAD_KINDS, place_path__startswith=within)
    return threads.order_by("-changed_at")


@declare_page_access(everybody=True, program=True)
def serve_robots_txt(request: Request) -> HttpResponse:
    """Return robots.txt; a demo, whose people are made up, disallows everything."""
    context = {"demo": settings.MULIN_MODE == "demo", "sitemap": request.build_absolute_uri(reverse("sitemap"))}
    return allow_public_caching(render(request, "portal/robots.txt", context, content_type="text/plain"), A_DAY)


@declare_page_access(everybody=True, program=True)
def serve_sitemap(request: Request) -> HttpResponse:
    """Return the XML sitemap: fixed pages, communities, then threads by latest change."""
    pages: list[tuple[str, datetime | None]] = [
        (reverse(name), None) for name in STATIC_SITEMAP_PAGES if get_feature_switches().is_enabled_for(name, ANONYMOUS)
    ]
    pages += [(reverse("community", args=[place.code]), None) for place in list_communities()]
    pages += [
        (get_thread_link(thread), thread.changed_at) for thread in _list_indexable_threads()[:MAX_SITEMAP_THREADS]
    ]

    urls = [(request.build_absolute_uri(path), changed_at) for path, changed_at in pages if path]
    response = render(request, "portal/sitemap.xml", {"urls": urls}, content_type="application/xml")
    return allow_public_caching(response, AN_HOUR)


def _get_community_or_404(path: str) -> Place:
    for place in list_communities(ended=True):
        if place.path == path:
            return place
    raise Http404


@declare_page_access(everybody=True, program=True)
def serve_news_feed(request: Request) -> HttpResponse:
    """Return the Atom feed of recent public threads, for the sub-district or one community."""
    requested_path = request.GET.get("place", "")
    feed_url = request.build_absolute_uri(reverse("news"))
    home: Place | None
    if requested_path:
        home = _get_community_or_404(requested_path)
        home_url = reverse("community", args=[home.code])
        feed_url += f"?place={quote(requested_path, safe='')}"
    else:
        home = find_subdistrict()
        home_url = reverse("home")

    fields = ("number", "kind", "title", "public", "place_path", "opened_at", "changed_at")
    latest_threads = _list_indexable_threads(requested_path).only(*fields)[:MAX_FEED_ENTRIES]
    threads = [thread for thread in latest_threads if get_thread_link(thread)]

    name = home.title if home else _("睦邻")
    feed = Atom1Feed(
        title=_("%(place)s：最新动态") % {"place": name},
        link=request.build_absolute_uri(home_url),
        description="",
        feed_url=feed_url,
        author_name=name,
        language=request.LANGUAGE_CODE,
    )
    for thread in threads:
        dates: dict[str, Any] = {"pubdate": thread.opened_at, "updateddate": thread.changed_at}
        link = request.build_absolute_uri(get_thread_link(thread))
        title = _("%(kind)s：%(title)s") % {"kind": describe_thread_kind(thread), "title": thread.title}
        feed.add_item(title=title, link=link, description="", unique_id=link, **dates)

    response = HttpResponse(feed.writeString("utf-8"), content_type="application/atom+xml; charset=utf-8")
    if threads:
        response.headers["Last-Modified"] = http_date(threads[0].changed_at.timestamp())

    return allow_public_caching(response, AN_HOUR)
