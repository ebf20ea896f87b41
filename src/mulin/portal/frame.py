"""The context processor for every page's layout: place, duty telephone, tabs and text size."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from functools import lru_cache
from typing import Any

from django.conf import settings
from django.core.cache import cache as shared
from django.http import HttpRequest
from django.template.loader import render_to_string
from django.utils import timezone
from django.utils.functional import Promise, SimpleLazyObject
from django.utils.safestring import SafeString
from django.utils.translation import get_language, pgettext_lazy
from django.utils.translation import gettext_lazy as _

from mulin.core.access import sessions
from mulin.core.gate import PASSER_BY, Viewer
from mulin.core.language import in_english
from mulin.core.notifications.official_account import find_account
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import COMMUNITIES, DUTY_KEY, HOTLINE, duty_phone
from mulin.core.practices.registry import find_owner
from mulin.core.practices.state import get_switches
from mulin.portal.filing import filings
from mulin.portal.navigation import Section, build_menu, find_address
from mulin.portal.preferences import size_of

LAST_DUTY_KEY = "mulin.last-duty"  # never expires: an outage may last longer than a minute
DUTY_SECONDS = 60
BARS = 1024  # how many different bars of links are kept

Text = str | Promise


@dataclass(frozen=True)
class Duty:
    """The sub-district's name and duty telephone; `own_phones` pairs community codes with their telephones."""

    name: str = ""
    name_en: str = ""
    phone: str = HOTLINE
    own_phones: tuple[tuple[str, str], ...] = ()

    def title(self) -> str:
        """Return the place's name in the active language."""
        english = in_english()
        return (self.name_en if english else "") or self.name


@dataclass(frozen=True)
class Link:
    """A navigation link, with an icon and a shorter title for narrow bars."""

    href: str
    title: Text = field(compare=False)
    icon: str = ""
    short: Text = field(default="", compare=False)
    here: bool = False


@dataclass(frozen=True)
class _Entry:
    """A navigation entry of the residents' layout, shown only if its page exists."""

    name: str
    title: Text
    icon: str = ""
    short: Text = ""


TABS = (
    _Entry("home", _("首页"), "house"),
    _Entry("voice:say", pgettext_lazy("tab", "说说心里话"), "message-circle-heart", _("说说")),
    _Entry("voice:matters", _("大家的事"), "list-checks", pgettext_lazy("bar", "大家的事")),
)
SEARCH = _Entry("search", _("找一找"))
# Drawn bars are kept by their links without the titles, so these two must differ in something else.
DOOR, OWN_DOOR = _Entry("access:door", _("登录")), _Entry("access:door", _("我的登录"), "user-round")
FOOTER = (
    _Entry("paper", _("打印纸质表格")),
    _Entry("privacy", _("隐私说明")),
    _Entry("culture:activities", _("活动和课程")),
    _Entry("press:issues", _("社区报")),
    _Entry("reports:briefs", _("建议和答复")),
    _Entry("election:elections", _("选举")),
    _Entry("culture:associations", _("社团")),
    _Entry("culture:lessons", _("空中课堂")),
    _Entry("collective:overview", _("集体资产")),
    _Entry("press:methods", _("工作法")),
    _Entry("distances", _("我们离得有多近")),
    _Entry("register", _("公开台账")),
)


def duty() -> Duty:
    """Return the sub-district's name and telephone, cached for a minute."""
    known: Duty | None = shared.get(DUTY_KEY)
    if known is not None:
        return known
    rows = Place.objects.filter(kind__in=(Kind.STREET, *COMMUNITIES)).order_by("pk")
    places = list(rows.only("kind", "code", "name", "name_en", "phone"))
    street = next((one for one in places if one.kind == Kind.STREET), None)
    if street is None:
        return Duty()
    own = tuple((one.code, one.phone) for one in places if one.phone and one.kind != Kind.STREET)
    found = Duty(street.name, street.name_en, duty_phone(street), own)
    shared.set(DUTY_KEY, found, DUTY_SECONDS)
    shared.set(LAST_DUTY_KEY, found, None)
    return found


def duty_without_database() -> Duty:
    """Return the last cached name and telephone of the sub-district, without using the database."""
    known: Duty | None = shared.get(LAST_DUTY_KEY)
    return known or Duty()


def links(entries: tuple[_Entry, ...], path: str) -> list[Link]:
    """Build links for the entries whose page exists, marking the one to which the path belongs."""
    return [
        Link(href, entry.title, entry.icon, entry.short, here=path == href or (href != "/" and path.startswith(href)))
        for entry in entries
        if (href := find_address(entry.name))
    ]


@lru_cache(BARS)
def _drawn(template: str, found: tuple[Link | Section, ...], phone: str, _language: str) -> SafeString:
    """Render a bar of links, cached for all visitors with the same links and current page."""
    return render_to_string(template, {"links": found, "phone": phone})


def _seat(viewer: Viewer) -> str:
    """Return the name of a worker's place: that of the first grant with a place, else the sub-district."""
    path = next((grant.path for grant in viewer.grants if grant.path), "")
    known: Duty | None = shared.get(f"{DUTY_KEY}.{path}")
    if known is None:
        place = Place.objects.filter(path=path).only("name", "name_en").first() if path else None
        known = Duty(place.name, place.name_en) if place else duty()
        shared.set(f"{DUTY_KEY}.{path}", known, DUTY_SECONDS)
    return known.title()


def _list_footer(viewer: Viewer) -> list[_Entry]:
    switches = get_switches()
    return [entry for entry in FOOTER if switches.is_enabled_for(entry.name, viewer)]


def _name_practice_off(request: HttpRequest, viewer: Viewer) -> Text:
    """Return the title of the page's feature if it is switched off for the URL's community or the viewer."""
    match = request.resolver_match
    owner = find_owner(match.view_name) if match else None
    return owner.title if owner and not owner.always and not get_switches().is_url_enabled(request.path, viewer) else ""


def _choose_phone(request: HttpRequest, viewer: Viewer, street: Duty) -> str:
    """Return the telephone of the page's community, else of the visitor's own, else the sub-district's."""
    named = request.resolver_match.kwargs if request.resolver_match else {}
    asked = named.get("code") or named.get("number") or request.GET.get("community") or request.GET.get("place", "")
    # A place code, a path and a register number all yield the community's code this way.
    code = (str(asked) or viewer.home).strip("/").rpartition("/")[2].partition("-")[0]
    return dict(street.own_phones).get(code, street.phone)


def frame(request: HttpRequest) -> dict[str, Any]:
    """Return the context that every template gets: site name, telephone, navigation and viewer."""
    viewer: Viewer = getattr(request, "viewer", PASSER_BY)
    street = duty()
    language, phone = get_language(), _choose_phone(request, viewer, street)
    staff_menu: Any = SimpleLazyObject(lambda: build_menu(viewer, request.path))

    def render_lazily(template: str, find: Callable[[], Iterable[Link | Section]]) -> Any:
        return SimpleLazyObject(lambda: _drawn(f"frame/{template}.html", tuple(find()), phone, language or ""))

    return {
        "size": size_of(request),
        "language": language,
        "english": in_english(),
        "community": street.title(),
        "phone": phone,
        "street_phone": street.phone,
        "hotline": HOTLINE,
        "filings": filings(),
        "viewer": viewer,
        "session_ends": lambda: sessions.ends_soon(request, now=timezone.now()) if viewer.ref else None,
        "idle_seconds": lambda: sessions.idle_seconds(request) if viewer.ref else 0,
        "here": request.get_full_path(),
        "tabs": render_lazily("tabs", lambda: links(TABS, request.path)),
        "mast_links": render_lazily("mast_links", lambda: links((*TABS, SEARCH), request.path)),
        "footer_links": render_lazily(
            "footer_links", lambda: links((OWN_DOOR if viewer.ref else DOOR, *_list_footer(viewer)), "")
        ),
        "practice_off": lambda: _name_practice_off(request, viewer),
        "staff_menu": staff_menu,
        "sidebar": render_lazily("sidebar", lambda: staff_menu.sections),
        "official_account": lambda: find_account() is not None,
        "in_demo": settings.MULIN_MODE == "demo",
        "seat": SimpleLazyObject(lambda: _seat(viewer)),
    }
