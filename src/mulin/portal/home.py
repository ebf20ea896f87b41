"""The home page: a resident's own items and notices, and on a wide screen the community's public face.

It lives in the portal because it draws on every app. The sub-district's address shows the visitor's community, and
asks for it if it is not known.
"""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime, timedelta
from functools import cache, partial
from typing import Any
from uuid import UUID

from django.http import HttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _
from django.views.decorators.cache import never_cache

from mulin.apps.care.queries.my_care import is_in_open_pair
from mulin.apps.election.queries.public import list_elected_officers
from mulin.apps.press.queries.branding import find_home_photo
from mulin.apps.press.queries.notices import CurrentNotice, list_current_notices
from mulin.apps.voice.queries.past_places import match_matters_of_place
from mulin.core.access.own_items import OwnItem, Stage, list_own_items
from mulin.core.access.phone_memory import ESTATES, find_own_community, find_own_estate, remember_place
from mulin.core.dates import to_local_date
from mulin.core.places.models import Place
from mulin.core.places.paths import get_community_path
from mulin.core.places.queries import (
    COMMUNITIES,
    CommunitySummary,
    find_subdistrict,
    get_community_or_404,
    get_community_phone,
    get_current_community_code,
    list_communities,
)
from mulin.core.practices.state import get_feature_switches
from mulin.core.records.fragment_cache import get_cached_fragment
from mulin.core.web.pages import Request, declare_page_access
from mulin.portal.contacts import list_public_phone_contacts
from mulin.portal.home_news import render_coming_events, render_latest_news
from mulin.portal.home_outcomes import has_solved_matter, list_solved_examples, render_results
from mulin.portal.page_cache import cache_public_page, get_cached_rows

MAX_ROWS = 3  # of her items and of notices, so that a phone shows the page in three screens
MAX_INLINE_CHOICES = 4
FRESH_ENDING_TIME = timedelta(days=7)  # for so long an answer or a result is still news to her


@dataclass(frozen=True)
class PlaceChooser:
    """The question where the visitor lives. It stands on the page if `is_asked`, and else behind `label`, if any."""

    question: str
    choices: list[Place]
    other_communities: list[Place]
    label: str
    is_asked: bool

    @property
    def is_short(self) -> bool:
        """Whether the choices fit on the page; more of them open in a sheet."""
        return len(self.choices) <= MAX_INLINE_CHOICES


def _list_estates(community: CommunitySummary | None) -> list[Place]:
    if community is None:
        return []
    estates = Place.objects.standing().filter(parent__path=community.path, kind__in=ESTATES).defer("shape")
    return list(estates.order_by("path"))


def _build_place_chooser(
    community: CommunitySummary | None, estates: list[Place], estate: Place | None, *, has_items: bool
) -> PlaceChooser:
    """Ask for the community, then for the estate; her own items leave no room for the question on the page."""
    communities = get_cached_rows("communities", lambda: list(list_communities().defer("shape")))
    if community is None:
        label = _("选社区") if has_items and communities else ""
        return PlaceChooser(_("您住哪个社区？"), communities, [], label, is_asked=bool(communities) and not has_items)

    other_communities = [other for other in communities if other.path != community.path]
    if len(estates) <= 1:
        choices = communities if other_communities else []
        return PlaceChooser(_("您住哪个社区？"), choices, [], _("切换社区") if choices else "", is_asked=False)

    is_asked = estate is None and not has_items
    label = estate.title if estate else _("选小区")
    return PlaceChooser(_("您住哪个小区？"), estates, other_communities, label, is_asked)


def _choose_shown_items(items: list[OwnItem]) -> list[OwnItem]:
    """Return the first items and those that stay on the home page, which displace any but one that waits for her."""
    free_rows = MAX_ROWS - sum(item.stays_on_home for item in items)
    chosen_items = []
    for position, item in enumerate(items):
        if item.stays_on_home:
            chosen_items.append(item)
        elif free_rows > 0 or (item.stage == Stage.WAITING and position < MAX_ROWS):
            chosen_items.append(item)
            free_rows -= 1
    return chosen_items


def _build_own_context(request: Request, now: datetime) -> dict[str, Any]:
    """Return her first open items, filled up with what has just ended, and the latest of the earlier ones."""
    all_items = list_own_items(request, now)
    fresh_since = to_local_date(now - FRESH_ENDING_TIME)
    current_items = [item for item in all_items if item.stage != Stage.PAST or (item.day and item.day > fresh_since)]
    shown_items = _choose_shown_items(current_items)
    past_items = [item for item in all_items if item.stage == Stage.PAST and item not in shown_items]
    return {"items": shown_items, "item_count": len(all_items), "past_items": past_items[:MAX_ROWS]}


def _build_photo_context(request: Request, community: CommunitySummary | None, *, own_page: bool) -> dict[str, Any]:
    """Return the photo, and the code of its place if the viewer may change it; the front page has the street's too."""
    subdistrict = find_subdistrict()
    photo_place = community or subdistrict
    photo = find_home_photo(photo_place.path if photo_place else "")
    if photo is None and community and subdistrict and not own_page:
        photo = find_home_photo(subdistrict.path)
        photo_place = subdistrict if photo else community

    may_edit = photo_place is not None and request.viewer.can("press.publish", photo_place.path)
    return {"photo": photo, "photo_editor": photo_place.code if photo_place and may_edit else ""}


def _list_notices(
    community: CommunitySummary | None, estates: list[Place], estate: Place | None, now: datetime
) -> list[CurrentNotice]:
    path = community.path if community else ""
    if not get_feature_switches().is_on_within("notices", path):
        return []
    return list_current_notices(path, now, estate=estate, estates=estates)[:MAX_ROWS]


def _build_community_context(community: CommunitySummary, now: datetime) -> dict[str, Any]:
    path = community.path
    context = {
        "desks": list_public_phone_contacts(path, to_local_date(now)),
        "holders": list_elected_officers(path, to_local_date(now)),
    }
    if phone := get_community_phone(path):
        context["phone"] = phone
    return context


def _render_home_page(request: Request, community: CommunitySummary | None, *, own_page: bool) -> HttpResponse:
    """Render the page at a community's own address (`own_page`) or at the sub-district's."""
    now = timezone.now()
    path = community.path if community else ""
    estates = _list_estates(community)
    own_estate = find_own_estate(request)
    estate = own_estate if own_estate and get_community_path(own_estate.path) == path else None

    # Two fragments need the examples, and either may be cached.
    list_examples = cache(lambda: list_solved_examples(match_matters_of_place(path), now=now))
    render_news = partial(get_cached_fragment, f"news.{path}", lambda: render_latest_news(path, list_examples(), now))

    own_context = _build_own_context(request, now)
    has_items = bool(own_context["items"])
    context = {
        **own_context,
        **_build_photo_context(request, community, own_page=own_page),
        **(_build_community_context(community, now) if community else {}),
        "place": community,
        "mast_place": community,
        "chooser": _build_place_chooser(community, estates, estate, has_items=has_items),
        "is_returning": has_items or estate is not None,
        "notices": _list_notices(community, estates, estate, now),
        "news": render_news() if community else "",
        "calendar": get_cached_fragment(
            f"calendar.{path}.{own_page}", lambda: render_coming_events(path, now, above=not own_page)
        ),
        "is_paired": is_in_open_pair(request.viewer),
        "has_results": has_solved_matter(path),
        "results": get_cached_fragment(f"results.{path}", lambda: render_results(community, list_examples(), now)),
        "now": now,
        "today": to_local_date(now),
    }
    return render(request, "portal/home.html", context)


@declare_page_access(everybody=True)
@cache_public_page
def show_home_page(request: Request) -> HttpResponse:
    """Show the home page of the visitor's community, or of the sub-district while that is not known."""
    return _render_home_page(request, find_own_community(request), own_page=False)


@declare_page_access(everybody=True)
@cache_public_page
def show_community_home(request: Request, code: str) -> HttpResponse:
    """Show a community's home page."""
    current_code = get_current_community_code(code)
    if current_code != code:
        return redirect("community", current_code)
    return _render_home_page(request, get_community_or_404(code), own_page=True)


@declare_page_access(everybody=True)
@never_cache
def set_own_place(request: Request, uuid: UUID) -> HttpResponse:
    """Make this phone remember a community or an estate, and show that community's home page."""
    place = get_object_or_404(Place.objects.standing(), uuid=uuid, kind__in=(*COMMUNITIES, *ESTATES))
    _street_code, community_code = get_community_path(place.path).strip("/").split("/")
    response = redirect("community", community_code)
    remember_place(request, response, place)
    return response
