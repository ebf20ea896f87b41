"""The staff menu for one viewer, the full menu page, and the task counts beside its entries."""

from __future__ import annotations

from collections import Counter
from contextlib import suppress
from dataclasses import dataclass, field
from functools import cache
from typing import TYPE_CHECKING

from django.http import HttpResponse, JsonResponse
from django.shortcuts import render
from django.urls import NoReverseMatch, resolve, reverse
from django.utils import timezone
from django.utils.translation import pgettext_lazy

from mulin.core import menu
from mulin.core.menu import Entry, Group
from mulin.core.pages import Admission, Request, page
from mulin.core.practices.state import get_switches
from mulin.core.records import owed

if TYPE_CHECKING:
    from collections.abc import Iterable

    from django.utils.functional import Promise

    from mulin.core.gate import Viewer

HEADINGS = {
    Group.WORKBENCH: (pgettext_lazy("menu", "工作台"), "layout-list"),
    Group.REQUESTS: (pgettext_lazy("menu", "诉求办理"), "inbox"),
    Group.RESIDENTS: (pgettext_lazy("menu", "居民与网格"), "users-round"),
    Group.CARE: (pgettext_lazy("menu", "关爱帮扶"), "hand-heart"),
    Group.MEETINGS: (pgettext_lazy("menu", "议事协商"), "vote"),
    Group.CULTURE: (pgettext_lazy("menu", "文化宣传"), "newspaper"),
    Group.SETTINGS: (pgettext_lazy("menu", "设置"), "wrench"),
}
ALL_TASKS = "desk"  # the page that lists every task
OPEN_ON_TODO = (Group.REQUESTS, ALL_TASKS)


@dataclass(frozen=True)
class Item:
    """A menu entry with its URL, and whether the current page belongs to it."""

    entry: Entry = field(compare=False)
    href: str
    here: bool = False


@dataclass(frozen=True)
class Section:
    """A non-empty group of entries in the sidebar."""

    group: Group
    title: str | Promise = field(compare=False)
    icon: str
    items: tuple[Item, ...]
    open: bool


@dataclass(frozen=True)
class Menu:
    """One viewer's staff menu: the sidebar, the top bar and the bottom bar."""

    sections: tuple[Section, ...]
    top: tuple[Item, ...]
    bottom: tuple[Item, ...]

    @property
    def start(self) -> str:
        """Return the URL of the viewer's first staff page, or "" if the viewer has none."""
        return self.sections[0].items[0].href if self.sections else ""


@cache
def find_address(url_name: str) -> str:
    """Return the path of a URL name, or "" if this installation has no such page."""
    with suppress(NoReverseMatch):
        return reverse(url_name)
    return ""


@cache
def _find_admission(href: str) -> Admission:
    admission: Admission = vars(resolve(href).func)["admission"]
    return admission


def _is_shown(entry: Entry, viewer: Viewer) -> bool:
    if (entry.verbs and viewer.verbs.isdisjoint(entry.verbs)) or (entry.when and not entry.when(viewer)):
        return False
    href = find_address(entry.url_name)
    return bool(href) and _find_admission(href).admits(viewer)


def _list_shown(viewer: Viewer) -> list[Entry]:
    switches = get_switches()
    return [
        entry
        for entry in menu.entries()
        if _is_shown(entry, viewer) and switches.is_enabled_for(entry.url_name, viewer)
    ]


def _find_current(entries: Iterable[Entry], path: str) -> str:
    """Return the URL name of the menu entry whose path is the longest prefix of the current path."""
    matches = [
        (len(start), start not in entry.near, entry.url_name)
        for entry in entries
        for start in (find_address(entry.url_name), *entry.near)
        if path == start or (start != "/desk/" and path.startswith(start))  # nearly every address begins like To do's
    ]
    return max(matches)[2] if matches else ""


def build_menu(viewer: Viewer, path: str) -> Menu:
    """The entries that the viewer may open. The first group and the open page's stand open; on 待办, 诉求办理 too."""
    shown = _list_shown(viewer)
    in_sidebar = _find_current((entry for entry in shown if entry.group in HEADINGS), path)
    in_bar = _find_current((entry for entry in shown if entry.group == Group.BOTTOM_BAR), path)

    def collect_items(group: Group, current: str) -> tuple[Item, ...]:
        return tuple(
            Item(one, find_address(one.url_name) + one.query, one.url_name == current)
            for one in shown
            if one.group == group
        )

    sections: list[Section] = []
    for group, (title, icon) in HEADINGS.items():
        if items := collect_items(group, in_sidebar):
            is_open = not sections or any(item.here for item in items)
            sections.append(Section(group, title, icon, items, is_open or (group, in_sidebar) == OPEN_ON_TODO))
    return Menu(tuple(sections), collect_items(Group.TOP_BAR, ""), collect_items(Group.BOTTOM_BAR, in_bar))


def list_shortcuts(viewer: Viewer) -> list[Item]:
    """List the everyday actions that the viewer may take, for the side of the to-do page (待办)."""
    shown = (entry for entry in _list_shown(viewer) if entry.group == Group.SHORTCUTS)
    return [Item(entry, find_address(entry.url_name) + entry.query) for entry in shown]


def count_tasks(sections: Iterable[Section], kinds: Iterable[str]) -> dict[str, int]:
    """Count the open tasks for each menu entry and group; `kinds` holds one type name per task."""
    entries = [item.entry for section in sections for item in section.items]
    counts: Counter[str] = Counter()
    for kind, number in Counter(kinds).items():
        claims = [(len(start), entry) for entry in entries for start in entry.tasks if kind.startswith(start)]
        counting = [entry for entry in entries if entry.url_name == ALL_TASKS]
        if claims:
            # A task counts for the entry with the longest matching prefix, and always for the to-do page.
            counting.append(max(claims, key=lambda claim: claim[0])[1])
        for key in {name for entry in counting for name in (entry.url_name, f"group:{entry.group}")}:
            counts[key] += number
    return dict(counts)


@page(signed_in=True)
def whole_menu(request: Request) -> HttpResponse:
    """Show every menu entry on one page, for screens without the sidebar."""
    return render(request, "portal/menu.html")


@page(signed_in=True)
def task_counts(request: Request) -> HttpResponse:
    """Return the menu's task counts as JSON, which a script fetches after the page has loaded."""
    tasks = owed.waiting(request.viewer, now=timezone.now())
    return JsonResponse(count_tasks(build_menu(request.viewer, "").sections, (task.kind.name for task in tasks)))
