"""The registry of the staff menu.

An app lists its entries in a module `menu.py`, which the portal imports at start, and passes them to `register`.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from enum import StrEnum

from django.utils.functional import Promise

from mulin.core.gate import Viewer
from mulin.core.registry import Registry


class MenuGroup(StrEnum):
    """The position of a menu entry: a sidebar group, the top bar, a phone's bottom bar or the task page."""

    WORKBENCH = "workbench"
    REQUESTS = "requests"
    RESIDENTS = "residents"
    CARE = "care"
    MEETINGS = "meetings"
    CULTURE = "culture"
    SETTINGS = "settings"
    TOP_BAR = "top"
    BOTTOM_BAR = "bottom"
    SHORTCUTS = "shortcuts"


@dataclass(frozen=True)
class MenuEntry:
    """One link of the staff menu, shown only to viewers who may open its page.

    Attributes
    ----------
    url_name
        The name of its URL, which takes no arguments.
    order
        Its position in the group, lowest first.
    verbs
        Shown only to holders of one of these; empty where the page's own admission decides.
    when
        A further condition. It must not run a query.
    near
        Beginnings of other addresses on which this entry is marked as the current one.
    tasks
        Ignored: only 待办 has a number. Apps written for earlier releases still pass it.
    icon
        For the two bars.
    main
        The raised button of the bottom bar.
    query
        The view of a list that it opens, such as "?state=running".
    """

    url_name: str
    title: str | Promise
    group: MenuGroup
    order: int
    verbs: tuple[str, ...] = ()
    when: Callable[[Viewer], bool] | None = None
    near: tuple[str, ...] = ()
    tasks: tuple[str, ...] = ()
    icon: str = ""
    main: bool = False
    query: str = ""


_ENTRIES: Registry[tuple[MenuGroup, str], MenuEntry] = Registry()


def register(*entries: MenuEntry) -> None:
    """Register menu entries; one with the same group and URL name replaces the earlier one."""
    for entry in entries:
        _ENTRIES.add((entry.group, entry.url_name), entry)


def list_menu_entries() -> list[MenuEntry]:
    """Return every registered menu entry, sorted by `order`."""
    return sorted(_ENTRIES.values(), key=lambda entry: entry.order)
