"""The context of every page's frame: the place, the duty telephone, the tabs, the text size."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import cache, lru_cache
from typing import Any, NamedTuple

from django.core.cache import cache as shared
from django.http import HttpRequest
from django.template.loader import render_to_string
from django.urls import NoReverseMatch, reverse
from django.utils import timezone
from django.utils.functional import Promise, SimpleLazyObject
from django.utils.safestring import SafeString
from django.utils.translation import get_language, pgettext_lazy
from django.utils.translation import gettext_lazy as _

from mulin.core.access import sessions
from mulin.core.gate import PASSER_BY, Viewer
from mulin.core.language import in_english
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import HOTLINE, duty_phone
from mulin.portal.filing import filings
from mulin.portal.preferences import size_of

DUTY_KEY = "mulin.duty"
DUTY_SECONDS = 60
BARS = 1024  # how many different bars of links are kept
FIRST, WIDE = 4, 8  # how many doors the bar of the desk shows at once on a telephone, on a wide screen

Text = str | Promise


@dataclass(frozen=True)
class Duty:
    """The sub-district, and the telephone that somebody answers."""

    name: str = ""
    name_en: str = ""
    phone: str = HOTLINE

    def title(self) -> str:
        """The name in the visitor's language."""
        english = in_english()
        return (self.name_en if english else "") or self.name


@dataclass(frozen=True)
class Link:
    """A way to somewhere, with an icon and a shorter name for narrow bars."""

    href: str
    title: Text = field(compare=False)
    icon: str = ""
    short: Text = field(default="", compare=False)
    here: bool = False
    daily: bool = False


class Bar(NamedTuple):
    """The bar of the desk: what always stands in it, what stands in it on a wide screen, and what is under 更多."""

    first: list[Link]
    wide: list[Link]
    rest: list[Link]

    def here(self) -> Link | None:
        """The page one is on, when it is not among the first."""
        return next((link for link in (*self.wide, *self.rest) if link.here), None)


@dataclass(frozen=True)
class _Entry:
    """A link that is shown where its page exists; `verb` or `or_verb` says who needs it."""

    name: str
    title: Text
    icon: str = ""
    short: Text = ""
    verb: str = ""
    or_verb: str = ""
    unit: bool = False
    near: tuple[str, ...] = ()  # addresses that belong to it without beginning like it
    daily: bool = False  # stands first in the bar of the desk


TABS = (
    _Entry("home", _("首页"), "house"),
    _Entry("voice:say", pgettext_lazy("tab", "说说心里话"), "message-circle-heart", _("说说")),
    _Entry("voice:matters", _("大家的事"), "list-checks", _("大家")),
)
# Drawn bars are kept by their links without the titles, so these two must differ in something else.
DOOR, OWN_DOOR = _Entry("access:door", _("进门")), _Entry("access:door", _("我的登录"), "user-round")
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
DESK = (
    _Entry("desk", _("今天"), "layout-list", verb="voice.read", or_verb="voice.judge", daily=True),
    _Entry("voice:unit", _("我们单位的事"), "layout-list", unit=True, daily=True),
    _Entry(
        "voice:intake",
        _("记民声"),
        "pencil-line",
        verb="voice.record",
        near=("/desk/stack/", "/desk/paper/", "/desk/hers/"),
    ),
    _Entry(
        "reports:office",
        _("全街道"),
        "layers",
        verb="office.see",
        near=("/desk/topics/", "/desk/categories/"),
    ),
    _Entry("diary:diary", _("日记"), "book-open", verb="voice.record", daily=True),
    _Entry("voice:desk", _("事项"), "list-checks", verb="voice.read", near=("/desk/matter/",), daily=True),
    _Entry("voice:calls", _("打电话"), "phone", verb="voice.judge", near=("/desk/judge/", "/desk/phone/"), daily=True),
    _Entry("surveys:list_desk", _("问卷"), "clipboard-list", verb="voice.record", near=("/desk/survey/",)),
    _Entry("notifications:waiting", _("捎话"), "megaphone", verb="people.edit"),
    _Entry(
        "meetings:desk",
        pgettext_lazy("tab", "会议"),
        "calendar-days",
        verb="meeting.call",
        near=("/desk/resolutions/", "/office/meetings/"),
    ),
    _Entry(
        "people:list",
        pgettext_lazy("tab", "居民"),
        "users-round",
        verb="people.read",
        near=("/desk/cards/", "/desk/import/people/"),
    ),
    _Entry("places:list", pgettext_lazy("tab", "地方"), "map-pin", verb="places.edit", near=("/desk/import/",)),
    _Entry(
        "groups",
        pgettext_lazy("tab", "单位"),
        "building-2",
        verb="people.read",
        near=("/desk/unit-link/", "/desk/import/units/"),
    ),
    _Entry("press:desk", _("文章"), "pencil-line", verb="press.write"),
    _Entry("press:issues_desk", _("社区报"), "newspaper", verb="press.publish"),
    _Entry("timebank:desk", _("爱心储蓄卡"), "hand-heart", verb="hours.keep"),
    _Entry("culture:desk", _("活动"), "ticket", verb="activity.run"),
    _Entry("sharing:line", _("借和还"), "book-open", verb="things.lend", near=("/desk/import/books/",)),
    _Entry("nearby:overview", _("生活圈"), "route", verb="map.edit"),
    _Entry("press:faces", _("样子"), "image", verb="press.publish", near=("/desk/signs/",)),
    _Entry("care:desk", _("结对帮扶"), "hand-heart", _("帮扶"), verb="care.work"),
    _Entry("care:confirming", _("核实走访"), "circle-check", _("核实"), verb="care.confirm"),
    _Entry("care:glass", _("紧急查看"), "triangle-alert", _("紧急"), verb="care.confirm"),
    _Entry("election:desk", _("选举"), "vote", verb="election.run"),
    _Entry(
        "collective:overview",
        _("集体资产"),
        "piggy-bank",
        verb="collective.keep",
        near=("/desk/collective/", "/contracts/", "/payouts/", "/statements/"),
    ),
    _Entry("mediation:cases", _("调解"), "users-round", verb="matter.open", near=("/desk/mediation/",)),
    _Entry("governance:overview", _("提议开会和例会"), "calendar-days", verb="voice.record"),
    _Entry("voice:petitions", _("信访事项"), "file-text", verb="matter.steer"),
    _Entry("reporting:desk", _("强制报告"), "triangle-alert", verb="care.work"),
    _Entry("reports:briefs_desk", pgettext_lazy("tab", "建议"), "send", verb="brief.write"),
    _Entry("culture:associations_desk", _("社团"), "users-round", verb="activity.run"),
    _Entry("culture:lessons_desk", _("空中课堂"), "monitor", verb="press.write"),
    _Entry("press:methods_desk", _("工作法"), "book-open", verb="press.write"),
    _Entry(
        "voice:rules",
        pgettext_lazy("tab", "规矩"),
        "scale",
        verb="rules.set",
        near=("/desk/calendar/", "/desk/routes/", "/desk/privacy/"),
    ),
    _Entry("access:logins", _("登录和角色"), "user-round", verb="access.manage", daily=True),
    _Entry("tasks", _("等您办的事"), "layout-list", verb="system.run", daily=True),
    _Entry("upkeep", _("运行"), "hourglass", verb="system.run", daily=True),
)


def duty() -> Duty:
    """The street's name and telephone, asked of the database at most once a minute."""
    known: Duty | None = shared.get(DUTY_KEY)
    if known is not None:
        return known
    street = Place.objects.filter(kind=Kind.STREET).only("name", "name_en", "phone").order_by("pk").first()
    if street is None:
        return Duty()
    found = Duty(street.name, street.name_en, duty_phone(street))
    shared.set(DUTY_KEY, found, DUTY_SECONDS)
    return found


def duty_without_database() -> Duty:
    """What is known when nothing may be asked any more."""
    known: Duty | None = shared.get(DUTY_KEY)
    return known or Duty()


@cache
def _address(name: str) -> str:
    """Where a page is; empty where this installation has none."""
    with suppress(NoReverseMatch):
        return reverse(name)
    return ""


def links(entries: tuple[_Entry, ...], path: str, viewer: Viewer | None = None) -> list[Link]:
    """Only the doors that lead somewhere, and only those the viewer may open."""
    found, near = [], []
    for entry in entries:
        if entry.verb and not (viewer and viewer.verbs & {entry.verb, entry.or_verb}):
            continue
        if entry.unit and not (viewer and viewer.groups and not viewer.grants):
            continue
        href = _address(entry.name)
        if not href:
            continue
        found.append(Link(href, entry.title, entry.icon, entry.short, daily=entry.daily))
        starts = [start for start in (href, *entry.near) if path == href or (start != "/" and path.startswith(start))]
        near += [(len(start), href) for start in starts]
    here = max(near, default=(0, ""))[1]
    return [replace(link, here=True) if link.href == here else link for link in found]


def bar(found: Sequence[Link]) -> Bar:
    """Daily work first; one that would stand alone under 更多 stands in the bar too."""
    ranked = sorted(found, key=lambda link: not link.daily)
    if len(ranked) <= FIRST + 1:
        return Bar(ranked, [], [])
    return Bar(ranked[:FIRST], ranked[FIRST:WIDE], ranked[WIDE:])


@lru_cache(BARS)
def _drawn(template: str, found: tuple[Link, ...], phone: str, _language: str) -> SafeString:
    """A bar of links, drawn once for all who may open the same doors and stand at the same one."""
    return render_to_string(template, {"links": found, "bar": bar(found), "phone": phone})


def _seat(viewer: Viewer) -> str:
    """Where a worker works: the place of her first grant."""
    path = next((grant.path for grant in viewer.grants if grant.path), "")
    known: Duty | None = shared.get(f"{DUTY_KEY}.{path}")
    if known is None:
        place = Place.objects.filter(path=path).only("name", "name_en").first() if path else None
        known = Duty(place.name, place.name_en) if place else duty()
        shared.set(f"{DUTY_KEY}.{path}", known, DUTY_SECONDS)
    return known.title()


def frame(request: HttpRequest) -> dict[str, Any]:
    """Context of every template."""
    viewer: Viewer = getattr(request, "viewer", PASSER_BY)
    street = duty()
    language = get_language()
    desk_links: Any = SimpleLazyObject(lambda: links(DESK, request.path, viewer))

    def drawn(template: str, found: Iterable[Link]) -> Any:
        return SimpleLazyObject(lambda: _drawn(f"frame/{template}.html", tuple(found), street.phone, language or ""))

    return {
        "size": size_of(request),
        "language": language,
        "english": in_english(),
        "community": street.title(),
        "phone": street.phone,
        "filings": filings(),
        "viewer": viewer,
        "session_ends": lambda: sessions.ends_soon(request, now=timezone.now()) if viewer.ref else None,
        "idle_seconds": lambda: sessions.idle_seconds(request) if viewer.ref else 0,
        "here": request.get_full_path(),
        "tabs": drawn("tabs", links(TABS, request.path)),
        "footer_links": drawn("footer_links", links((OWN_DOOR if viewer.ref else DOOR, *FOOTER), "")),
        "desk_links": desk_links,
        "desk_bar": drawn("desk_links", desk_links),
        "seat": SimpleLazyObject(lambda: _seat(viewer)),
    }
