"""The context processor for every page's layout: place, duty telephone, tabs and text size."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from functools import lru_cache
from typing import Any

from django.conf import settings
from django.core.cache import cache as shared_cache
from django.http import HttpRequest
from django.template.loader import render_to_string
from django.utils import timezone
from django.utils.functional import Promise, SimpleLazyObject
from django.utils.safestring import SafeString
from django.utils.translation import get_language, pgettext_lazy
from django.utils.translation import gettext_lazy as _

from mulin.core.access import sessions
from mulin.core.access.phone_memory import get_remembered_path
from mulin.core.gate import ANONYMOUS, Viewer
from mulin.core.i18n.language import is_english_active
from mulin.core.notifications.official_account import find_sign_in_account
from mulin.core.places.models import Kind, Place
from mulin.core.places.paths import get_community_path
from mulin.core.places.queries import (
    COMMUNITIES,
    DUTY_KEY,
    HOTLINE,
    CommunitySummary,
    choose_duty_phone,
    get_current_community_path,
    is_community_alone,
    list_cached_communities,
)
from mulin.core.practices.registry import find_owning_feature
from mulin.core.practices.state import get_feature_switches
from mulin.core.web.office_computer import is_at_office_computer
from mulin.portal.date_question import find_date_question_for_page
from mulin.portal.icp_numbers import list_website_licence_numbers
from mulin.portal.navigation import MenuSection, build_staff_menu, reverse_url_or_empty
from mulin.portal.preferences import get_text_size
from mulin.portal.redated_records import list_redated_records_for_page

LAST_DUTY_KEY = "mulin.last-duty"  # never expires: an outage may last longer than a minute
DUTY_SECONDS = 60
NAV_CACHE_SIZE = 1024  # how many different bars of links are kept

Text = str | Promise


@dataclass(frozen=True)
class SiteContact:
    """The sub-district's name and duty telephone; `own_phones` pairs community codes with their telephones."""

    name: str = ""
    name_en: str = ""
    phone: str = HOTLINE
    own_phones: tuple[tuple[str, str], ...] = ()

    def title(self) -> str:
        """Return the place's name in the active language."""
        if is_english_active() and self.name_en:
            return self.name_en
        return self.name


@dataclass(frozen=True)
class NavLink:
    """A navigation link, with an icon and a shorter title for narrow bars."""

    href: str
    title: Text = field(compare=False)
    icon: str = ""
    short: Text = field(default="", compare=False)
    is_current: bool = False


@dataclass(frozen=True)
class _NavEntry:
    """A navigation entry of the residents' layout, shown only if its page exists."""

    name: str
    title: Text
    icon: str = ""
    short: Text = ""


TABS = (
    _NavEntry("home", _("首页"), "house"),
    _NavEntry("voice:say", pgettext_lazy("tab", "有事找社区"), "message-circle-heart", _("找社区")),
    _NavEntry("voice:matters", _("大家的事"), "list-checks", pgettext_lazy("bar", "大家的事")),
    _NavEntry("mine", pgettext_lazy("mast", "我的"), "user-round"),
)
SEARCH = _NavEntry("search", _("搜索"))


def get_site_contact() -> SiteContact:
    """Return the sub-district's name and telephone, cached for a minute."""
    cached_contact: SiteContact | None = shared_cache.get(DUTY_KEY)
    if cached_contact is not None:
        return cached_contact

    all_places = Place.objects.standing().filter(kind__in=(Kind.STREET, *COMMUNITIES)).order_by("pk")
    places = list(all_places.only("kind", "code", "name", "name_en", "phone"))
    street = next((place for place in places if place.kind == Kind.STREET), None)
    if street is None:
        return SiteContact()

    own_phones = tuple((place.code, place.phone) for place in places if place.phone and place.kind != Kind.STREET)
    contact = SiteContact(street.name, street.name_en, choose_duty_phone(street), own_phones)
    shared_cache.set(DUTY_KEY, contact, DUTY_SECONDS)
    shared_cache.set(LAST_DUTY_KEY, contact, None)
    return contact


def get_last_known_site_contact() -> SiteContact:
    """Return the last cached name and telephone of the sub-district, without using the database."""
    cached_contact: SiteContact | None = shared_cache.get(LAST_DUTY_KEY)
    return cached_contact or SiteContact()


def build_nav_links(entries: tuple[_NavEntry, ...], path: str) -> list[NavLink]:
    """Build links for the entries whose page exists, marking the one to which the path belongs."""
    links = []
    for entry in entries:
        href = reverse_url_or_empty(entry.name)
        if href:
            is_current = path == href or (href != "/" and path.startswith(href))
            links.append(NavLink(href, entry.title, entry.icon, entry.short, is_current=is_current))
    return links


@lru_cache(NAV_CACHE_SIZE)
def _render_nav_bar(template: str, links: tuple[NavLink | MenuSection, ...], _language: str) -> SafeString:
    """Render a bar of links, cached for all visitors with the same links and current page."""
    return render_to_string(template, {"links": links})


def _get_workplace_name(viewer: Viewer) -> str:
    """Return a worker's workplace name: the place of the first role granted for one, else the sub-district."""
    path = next((grant.path for grant in viewer.grants if grant.path), "")
    workplace: SiteContact | None = shared_cache.get(f"{DUTY_KEY}.{path}")
    if workplace is None:
        place = Place.objects.filter(path=path).only("name", "name_en").first() if path else None
        workplace = SiteContact(place.name, place.name_en) if place else get_site_contact()
        shared_cache.set(f"{DUTY_KEY}.{path}", workplace, DUTY_SECONDS)
    return workplace.title()


def _get_disabled_feature_title(request: HttpRequest, viewer: Viewer) -> Text:
    """Return the title of the page's feature if it is switched off for the URL's community or the viewer."""
    match = request.resolver_match
    feature = find_owning_feature(match.view_name) if match else None
    if feature and not feature.always and not get_feature_switches().is_url_enabled(request.path, viewer):
        return feature.title
    return ""


def _get_own_community_path(request: HttpRequest, viewer: Viewer) -> str:
    """Return the path of the community that this phone remembers, else of the resident's own, or ""."""
    remembered_path = get_remembered_path(request)
    return get_community_path(remembered_path) if remembered_path else viewer.home


def _find_mast_place(own_path: str) -> CommunitySummary | None:
    """Return the community whose name and colours the frame bears for this visitor."""
    if not own_path:
        return None
    current_path = get_current_community_path(own_path)
    return next((community for community in list_cached_communities() if community.path == current_path), None)


def _choose_duty_phone(request: HttpRequest, own_path: str, street: SiteContact) -> str:
    """Return the telephone of the page's community, else of the visitor's own, else the sub-district's."""
    url_kwargs = request.resolver_match.kwargs if request.resolver_match else {}
    references = (
        url_kwargs.get("code"),
        url_kwargs.get("number"),
        request.GET.get("community"),
        request.GET.get("place"),
    )
    place_reference = next((str(reference) for reference in references if reference), own_path)

    # The last segment of a path, the part of a register number before its dash, or a bare code is a community's code.
    _parents, _slash, last_segment = place_reference.strip("/").rpartition("/")
    code, _dash, _rest = last_segment.partition("-")
    return dict(street.own_phones).get(code, street.phone)


def build_layout_context(request: HttpRequest) -> dict[str, Any]:
    """Return the context that every template gets: site name, telephone, navigation and viewer."""
    viewer: Viewer = getattr(request, "viewer", ANONYMOUS)
    street = get_site_contact()
    language = get_language()
    own_path = _get_own_community_path(request, viewer)
    phone = _choose_duty_phone(request, own_path, street)
    menu_viewer = getattr(request, "menu_viewer", viewer)  # without a permission that is lent for this page only
    staff_menu: Any = SimpleLazyObject(lambda: build_staff_menu(menu_viewer, request.path))

    def render_lazily(template: str, list_links: Callable[[], Iterable[NavLink | MenuSection]]) -> Any:
        return SimpleLazyObject(lambda: _render_nav_bar(f"frame/{template}.html", tuple(list_links()), language or ""))

    def find_session_end() -> object:
        if not viewer.ref:
            return None
        return sessions.find_imminent_session_end(request, now=timezone.now())

    def get_idle_seconds() -> int:
        return sessions.get_idle_timeout_seconds(request) if viewer.ref else 0

    # A template calls a callable when it meets one, so such a value costs nothing on pages that do not use it.
    return {
        "size": get_text_size(request),
        "language": language,
        "has_terminal": not settings.MULIN_DESKTOP,
        "english": is_english_active(),
        "community": street.title(),
        "mast_place": SimpleLazyObject(lambda: _find_mast_place(own_path)),
        "phone": phone,
        "community_alone": is_community_alone,
        "street_phone": street.phone,
        "office_phone": lambda: HOTLINE if is_community_alone() else street.phone,
        "hotline": HOTLINE,
        "filings": list_website_licence_numbers(),
        "viewer": viewer,
        "is_handed_step": menu_viewer is not viewer,
        "date_question": lambda: find_date_question_for_page(request, viewer),
        "redated_records": lambda: list_redated_records_for_page(request, viewer),
        "session_ends": find_session_end,
        "idle_seconds": get_idle_seconds,
        "here": request.get_full_path(),
        "tabs": render_lazily("tabs", lambda: build_nav_links(TABS, request.path)),
        "mast_links": render_lazily("mast_links", lambda: build_nav_links((*TABS, SEARCH), request.path)),
        "practice_off": lambda: _get_disabled_feature_title(request, viewer),
        "staff_menu": staff_menu,
        "sidebar": render_lazily("sidebar", lambda: staff_menu.sections),
        "official_account": lambda: find_sign_in_account() is not None,
        "at_office_computer": lambda: is_at_office_computer(request),
        "may_close_mulin": lambda: (
            settings.MULIN_DESKTOP and is_at_office_computer(request) and viewer.can_somewhere("system.run")
        ),
        "current_day": timezone.localdate,
        "in_demo": settings.MULIN_MODE == "demo",
        "seat": SimpleLazyObject(lambda: _get_workplace_name(viewer)),
    }
