"""The staff menu for one viewer, the full menu page, and the number beside 待办."""

from __future__ import annotations

from contextlib import suppress
from dataclasses import dataclass, field
from functools import cache
from typing import TYPE_CHECKING

from django.http import HttpResponse, JsonResponse
from django.shortcuts import render
from django.urls import NoReverseMatch, resolve, reverse
from django.utils import timezone
from django.utils.translation import pgettext_lazy

from mulin.core.practices.state import get_feature_switches
from mulin.core.web import menu
from mulin.core.web.menu import MenuEntry, MenuGroup
from mulin.core.web.pages import PageAccess, Request, declare_page_access
from mulin.portal.todo.rows import filter_tasks_by_named_preset, group_tasks_into_rows, list_task_items

if TYPE_CHECKING:
    from collections.abc import Iterable

    from django.utils.functional import Promise

    from mulin.core.gate import Viewer

HEADINGS = {
    MenuGroup.WORKBENCH: (pgettext_lazy("menu", "工作台"), "layout-list"),
    MenuGroup.REQUESTS: (pgettext_lazy("menu", "诉求办理"), "inbox"),
    MenuGroup.RESIDENTS: (pgettext_lazy("menu", "居民与网格"), "users-round"),
    MenuGroup.CARE: (pgettext_lazy("menu", "关爱帮扶"), "hand-heart"),
    MenuGroup.MEETINGS: (pgettext_lazy("menu", "议事协商"), "vote"),
    MenuGroup.CULTURE: (pgettext_lazy("menu", "文化宣传"), "newspaper"),
    MenuGroup.SETTINGS: (pgettext_lazy("menu", "设置"), "wrench"),
}
ALL_TASKS = "desk"  # the page that lists every task
OPEN_ON_TODO = (MenuGroup.REQUESTS, ALL_TASKS)


@dataclass(frozen=True)
class MenuItem:
    """A menu entry with its URL, and whether the current page belongs to it."""

    entry: MenuEntry = field(compare=False)
    href: str
    is_current: bool = False


@dataclass(frozen=True)
class MenuSection:
    """A non-empty group of entries in the sidebar."""

    group: MenuGroup
    title: str | Promise = field(compare=False)
    icon: str
    items: tuple[MenuItem, ...]
    open: bool


@dataclass(frozen=True)
class StaffMenu:
    """One viewer's staff menu: the sidebar, the top bar and the bottom bar."""

    sections: tuple[MenuSection, ...]
    top: tuple[MenuItem, ...]
    bottom: tuple[MenuItem, ...]
    shortcuts: tuple[MenuItem, ...] = ()  # the everyday actions at the side of 待办

    @property
    def start(self) -> str:
        """Return the URL of the viewer's first staff page, or "" if the viewer has none."""
        if not self.sections:
            return ""
        first_item = self.sections[0].items[0]
        return first_item.href


@cache
def reverse_url_or_empty(url_name: str) -> str:
    """Return the path of a URL name, or "" if this installation has no such page."""
    with suppress(NoReverseMatch):
        return reverse(url_name)
    return ""


@cache
def get_page_access_rule(href: str) -> PageAccess:
    admission: PageAccess = vars(resolve(href).func)["admission"]  # set by `declare_page_access`
    return admission


def is_menu_entry_permitted(entry: MenuEntry, viewer: Viewer) -> bool:
    if entry.verbs and viewer.verbs.isdisjoint(entry.verbs):
        return False
    if entry.when and not entry.when(viewer):
        return False

    href = reverse_url_or_empty(entry.url_name)
    return bool(href) and get_page_access_rule(href).admits(viewer)


def _list_visible_menu_entries(viewer: Viewer) -> list[MenuEntry]:
    switches = get_feature_switches()
    return [
        entry
        for entry in menu.list_menu_entries()
        if is_menu_entry_permitted(entry, viewer) and switches.is_enabled_for(entry.url_name, viewer)
    ]


def _find_current_menu_entry(entries: Iterable[MenuEntry], path: str) -> str:
    """Return the URL name of the menu entry whose path is the longest prefix of the current path.

    An entry also claims the prefixes in its `near`; between prefixes of one length, an entry's own URL wins.
    """
    matches = []
    for entry in entries:
        for prefix in (reverse_url_or_empty(entry.url_name), *entry.near):
            # Nearly every staff URL begins with the to-do page's, so that one must match exactly.
            if path == prefix or (prefix != "/desk/" and path.startswith(prefix)):
                is_own_url = prefix not in entry.near
                matches.append((len(prefix), is_own_url, entry.url_name))

    if not matches:
        return ""

    _length, _is_own_url, url_name = max(matches)
    return url_name


def build_staff_menu(viewer: Viewer, path: str) -> StaffMenu:
    """Build the staff menu from the entries that the viewer may open.

    The first group and the current page's group are expanded; on the to-do page (待办), so is 诉求办理.
    """
    entries = _list_visible_menu_entries(viewer)
    current_in_sidebar = _find_current_menu_entry((entry for entry in entries if entry.group in HEADINGS), path)
    current_in_bar = _find_current_menu_entry((entry for entry in entries if entry.group == MenuGroup.BOTTOM_BAR), path)

    def collect_menu_items(group: MenuGroup, current: str) -> tuple[MenuItem, ...]:
        return tuple(
            MenuItem(entry, reverse_url_or_empty(entry.url_name) + entry.query, is_current=entry.url_name == current)
            for entry in entries
            if entry.group == group
        )

    sections: list[MenuSection] = []
    for group, (title, icon) in HEADINGS.items():
        if items := collect_menu_items(group, current_in_sidebar):
            is_first = not sections
            is_current = any(item.is_current for item in items)
            is_open = is_first or is_current or (group, current_in_sidebar) == OPEN_ON_TODO
            sections.append(MenuSection(group, title, icon, items, is_open))

    top_bar = collect_menu_items(MenuGroup.TOP_BAR, current="")
    bottom_bar = collect_menu_items(MenuGroup.BOTTOM_BAR, current_in_bar)
    shortcuts = collect_menu_items(MenuGroup.SHORTCUTS, current="")
    return StaffMenu(tuple(sections), top_bar, bottom_bar, shortcuts)


@declare_page_access(signed_in=True)
def show_full_menu(request: Request) -> HttpResponse:
    """Show every menu entry on one page, for screens without the sidebar."""
    return render(request, "portal/menu.html")


@declare_page_access(signed_in=True)
def serve_menu_task_counts(request: Request) -> HttpResponse:
    """Return the number of rows under 我的 as JSON; a script fetches it after the page has loaded."""
    items = list_task_items(request.viewer, timezone.now())
    own_rows = group_tasks_into_rows(filter_tasks_by_named_preset(items, "mine"))
    return JsonResponse({ALL_TASKS: len(own_rows)})
