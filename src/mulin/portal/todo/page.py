"""The view of the to-do page (待办)."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Container
from datetime import datetime

from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.voice.queries import repeated_matters, voices
from mulin.core.circulars.models import Answer
from mulin.core.circulars.queries import list_shown_notices
from mulin.core.dates import to_local_time
from mulin.core.gate import Viewer
from mulin.core.places.grid_filters import GridListing
from mulin.core.places.grids import build_grid_choices
from mulin.core.records.restores import list_recent_restores
from mulin.core.web.pages import Request, declare_page_access
from mulin.portal.tasks import get_all_tasks_tab_label, works_in_several_communities
from mulin.portal.todo import agenda, assigning, circulars, suggestions, tables
from mulin.portal.todo.rows import (
    TaskItem,
    TaskRow,
    add_place_and_resident_to_tasks,
    filter_tasks_by_named_preset,
    group_tasks_into_rows,
    list_counted_tasks,
    list_task_items,
)

MAX_ROWS = 12
DAWN = 5
NOON = 12
EVENING = 18


def _format_greeting(viewer: Viewer, now: datetime) -> str:
    hour = to_local_time(now).hour
    if DAWN <= hour < NOON:
        greeting = _("早上好，%(name)s")
    elif NOON <= hour < EVENING:
        greeting = _("下午好，%(name)s")
    else:
        greeting = _("晚上好，%(name)s")
    return greeting % {"name": viewer.name}


def _get_task_row_url(row: TaskRow, view: str, type_counts: Counter[str]) -> str:
    """Return a to-do row's URL: the task's own or, for several tasks, their app's list or a filtered list."""
    if not row.is_pile:
        return row.first.task.url
    if row.kind.subject_url:
        return row.kind.subject_url(row.first.task.key, row.is_mine)

    # The app's list shows the colleagues' tasks too.
    has_whole_type = len(row.items) == type_counts[row.kind.name]
    if has_whole_type and row.kind.pile_url:
        return row.kind.pile_url()

    query = {"kind": row.kind.name}
    if view != "all":
        query["view"] = view
    return reverse("tasks", query=query)


def _count_tasks_by_grid(request: Request, items: list[TaskItem]) -> list[tuple[str, int, str]]:
    """List each grid of the viewer's only community, with its number of tasks and their URL."""
    grids = GridListing(request, "people.read", "task__place")
    if not request.viewer.can_somewhere("people.edit") or not grids.is_one_community:
        return []

    items_by_grid = defaultdict[str, list[TaskItem]](list)
    for item in items:
        items_by_grid[grids.map.get_filter_value(item.task.place)].append(item)

    return [
        (name, len(list_counted_tasks(items_by_grid[uuid])), reverse("tasks", query={"grid": uuid}))
        for uuid, name in build_grid_choices(grids.grids)
    ]


def _limit_rows(rows: list[TaskRow]) -> list[TaskRow]:
    """Return the first rows; the urgent ones, which come first, do not count against the limit."""
    urgent_count = sum(row.kind.urgent for row in rows)
    return rows[: MAX_ROWS + urgent_count]


def _add_details_to_rows(rows: list[TaskRow], viewer: Viewer, now: datetime) -> None:
    """Add the place to the task that each row shows; a single task also gets its resident and a link to assign it."""
    single_items = [row.first for row in rows if not row.is_pile]
    add_place_and_resident_to_tasks([row.first for row in rows], viewer, now, named=single_items)
    tables.add_progress_to_tasks([row.first for row in rows], viewer, now)
    circulars.add_answers_to_tasks([row.first for row in rows], viewer)
    for row in rows:
        item = row.first
        item.assign_url = "" if row.is_pile else assigning.build_assignment_url(item, viewer, back_url="today")


def _choose_view(request: Request, tabs: Container[str]) -> str:
    """Return the selected tab. Staff begin on 我的, but `?all=1` alone is the address of every row."""
    view = request.GET.get("view", "")
    if view in tabs:
        return view
    return "mine" if "mine" in tabs and "all" not in request.GET else "all"


@declare_page_access(signed_in=True)
def show_todo_page(request: Request) -> HttpResponse:
    """Show the open tasks of a staff member or a unit; redirect a resident to the home page."""
    viewer = request.viewer
    now = timezone.now()
    if not (viewer.grants or viewer.groups):  # staff have grants, and members of units have groups
        return redirect("home")

    items = list_task_items(viewer, now)
    tabs = {"mine": _("我的")} if viewer.grants else {}
    tabs |= {"all": get_all_tasks_tab_label(viewer), "late": _("逾期")}
    view = _choose_view(request, tabs)
    rows_by_view = {
        name: group_tasks_into_rows(filter_tasks_by_named_preset(items, name)) for name in ("mine", "all", "late")
    }
    if not rows_by_view["late"] and view != "late":
        del tabs["late"]

    all_rows = rows_by_view[view]
    rows = all_rows if "all" in request.GET else _limit_rows(all_rows)
    _add_details_to_rows(rows, viewer, now)

    may_read_voices = viewer.can_somewhere("voice.read")
    appointments = agenda.list_todays_appointments(viewer, items, now)
    next_appointment = next((appointment for appointment in appointments if appointment.at >= now), None)
    rows_with_handler = [row for row in rows if view != "mine" or row.is_urgent_for_others]
    has_buttons = viewer.grants and any(row.can_be_claimed or row.can_be_released for row in rows_with_handler)
    type_counts = Counter(item.task.kind.name for item in items)
    shows_topics = may_read_voices and view == "all"
    by_community = works_in_several_communities(viewer)
    notices = list_shown_notices(viewer, now)
    context = {
        "greeting": _format_greeting(viewer, now),
        "now": now,
        "own_row_count": len(rows_by_view["mine"]),
        "tabs": [(name, label, len(rows_by_view[name])) for name, label in tabs.items()],
        "view": view,
        "shows_handlers": viewer.grants and view != "mine",
        "rows": [(row, _get_task_row_url(row, view, type_counts)) for row in rows],
        "new_assignments": assigning.describe_new_assignments(items),
        "absences": assigning.describe_own_absences(viewer, now) if viewer.grants else [],
        "restores": list_recent_restores(now),
        "has_buttons": has_buttons,
        "rows_left": len(all_rows) - len(rows),
        "suggestions": suggestions.load_suggestions(viewer, now) if "suggestions" in request.GET else None,
        "by_community": by_community,
        "grids": _count_tasks_by_grid(request, items) if view == "all" else [],
        "notices": notices,
        "unread_notices": [notice for notice in notices if notice.state == Answer.State.UNREAD],
        "appointments": appointments,
        "next_appointment": next_appointment,
        "reads": may_read_voices,
        "repeated_matters": repeated_matters.list_repeatedly_reported_matters(viewer, now) if shows_topics else [],
        "shows_topics": shows_topics,
        "recent_days": repeated_matters.RECENT_DAYS,
        "steers": viewer.can_somewhere("matter.steer"),
        "records": viewer.can_somewhere("voice.record"),
        "manages": viewer.can_somewhere("access.manage"),
        "tables": [] if by_community else tables.list_everyday_tables(viewer, now),
        "stacks": voices.list_batches_with_unprinted_receipts(viewer) if may_read_voices else [],
    }
    return render(request, "todo/page.html", context)
