"""The list of individual tasks behind the to-do page (待办), and claiming and assigning them.

Even a task that nobody has claimed has an assignee, `item.hand`. Its flags say how that person was chosen:

- `taken`: they claimed the task, or were assigned it.
- `head`: the task fell to them by default, as the head of its place.
- `head` and `grid`: it fell to them by default, as the worker of its grid (a part of a community).
- none of these: they were the last to work on it.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import datetime
from functools import partial

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from mulin.core.access.actions.tasks import (
    acknowledge_assigned_tasks,
    claim_or_release_tasks,
    require_claimable_task,
    set_suggestion_muted,
)
from mulin.core.access.capabilities import ASSIGN
from mulin.core.gate import Viewer
from mulin.core.places.grid_filters import GridListing
from mulin.core.places.queries import (
    get_community_path,
    is_community_alone,
    list_cached_communities,
    list_path_prefixes,
)
from mulin.core.records import tasks
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import refusal_as_message
from mulin.core.workbench import (
    Action,
    BulkAction,
    Cell,
    ChoiceFilter,
    Column,
    DateFilter,
    Link,
    Listing,
    ListTab,
    SearchFilter,
    serve_list,
)
from mulin.core.workbench.filters import Filter
from mulin.portal.todo.assigning import build_assignment_action, build_assignment_url
from mulin.portal.todo.rows import (
    TASK_VIEW_FILTERS,
    TaskItem,
    add_place_and_resident_to_tasks,
    filter_tasks_by_named_preset,
    list_task_items,
)


def _is_whole_subdistrict(path: str) -> bool:
    return len(list_path_prefixes(path)) == 1  # it has no ancestors


def works_in_several_communities(viewer: Viewer) -> bool:
    """Return whether the viewer works in more than one community."""
    if is_community_alone():
        return False
    paths = {get_community_path(grant.path) for grant in viewer.grants if not grant.is_former}
    return len(paths) > 1 or any(_is_whole_subdistrict(path) for path in paths)


def get_all_tasks_tab_label(viewer: Viewer) -> str:
    """Return the label of the tab that shows all of the viewer's tasks."""
    if not viewer.grants:
        return _("本单位")
    if is_community_alone():
        return _("本社区")
    if any(_is_whole_subdistrict(grant.path) for grant in viewer.grants):
        return _("全街道")
    return _("全部") if works_in_several_communities(viewer) else _("本社区")


def _list_claimable_tokens(viewer: Viewer, now: datetime, *, view: str, kind_name: str) -> list[str]:
    """Return the tokens of a view's tasks of one kind that are unclaimed and fell to their assignee by default."""
    view_items = filter_tasks_by_named_preset(list_task_items(viewer, now), view)
    kind_items = [item for item in view_items if kind_name in {item.task.kind.name, item.pile_name}]
    return [item.token for item in kind_items if item.is_unclaimed and item.hand.head]


def _handle_task_claim_button(request: Request, now: datetime) -> HttpResponse:
    """Handle a row's buttons: claim or release one task, or claim a group's tasks that have no assignee.

    The buttons `take` and `leave` send a task's token; `pile` sends the name of a kind of task, or of one pile.
    """
    viewer = request.viewer
    post = request.POST
    taking = "leave" not in post
    view = post.get("view", "")
    if "pile" in post:
        tokens = _list_claimable_tokens(viewer, now, view=view, kind_name=post["pile"])
    else:
        button = "take" if taking else "leave"
        tokens = [post.get(button, "")]

    with refusal_as_message(request):
        task_count = claim_or_release_tasks(tokens=tokens, taking=taking, by=viewer, now=now)
        if taking:
            messages.success(
                request, ngettext("已认领 %(n)s 项。", "已认领 %(n)s 项。", task_count) % {"n": task_count}
            )
        else:
            messages.success(request, _("已取消认领，同事可接手。"))

    if post.get("back") == "today":
        query = {"view": view} if view in {"all", *TASK_VIEW_FILTERS} else None
        return redirect(reverse("desk", query=query))

    return redirect(request.get_full_path())


def _handle_suggestion_button(request: Request) -> HttpResponse:
    """Hide the type of suggestion that the button `mute` names, or show again the one that `unmute` names."""
    muted = "mute" in request.POST
    set_suggestion_muted(request.POST["mute" if muted else "unmute"], muted=muted, by=request.viewer)
    return redirect(reverse("desk", query={"suggestions": 1}, fragment="suggestions"))


def _build_bulk_claim_action(viewer: Viewer, now: datetime, items: list[TaskItem], *, taking: bool) -> Action:
    if taking:
        title = button = _("认领")
        note = _("所选待办将改由您经办，包括同事已认领的待办。已指定经办人的待办不能认领。")
    else:
        title = _("取消认领")
        button = _("确认")
        note = _("仅取消您本人认领的待办，同事可接手。")

    return Action(
        title,
        lambda _form: claim_or_release_tasks(tokens=[item.token for item in items], taking=taking, by=viewer, now=now),
        guard=partial(require_claimable_task, [item.task for item in items], taking=taking),
        note=note,
        button=button,
    )


def _build_assignee_cell(item: TaskItem) -> Cell:
    assignee = item.hand
    # `has_handler` is false only if the task lies with the head of its place and was not passed on from a colleague.
    if item.has_handler and item.handover_note:
        return Cell(assignee.name, note=item.handover_note)
    if assignee.grid:
        return Cell(assignee.name, note=_("网格员，未认领"))
    if assignee.head:
        head_note = _("%(name)s负责") % {"name": assignee.name} if assignee.name else ""
        return Cell(_("未认领"), note=head_note)
    if assignee.taken:
        return Cell(assignee.name, note="")
    return Cell(assignee.name, note=item.task.kind.by_note or _("上一步经办"))  # the last to work on it


def _build_task_link_cell(item: TaskItem) -> Cell:
    tags = ((_("紧急"), "urgent"),) if item.task.kind.urgent else ()
    return Cell(item.label, href=item.task.url, tags=tags)


def _build_assign_button_cell(viewer: Viewer, item: TaskItem) -> Cell:
    url = build_assignment_url(item, viewer)
    return Cell(_("指派"), href=url, style="button") if url else Cell()


def _add_details_to_shown_tasks(viewer: Viewer, now: datetime, shown: list[TaskItem]) -> list[TaskItem]:
    """Look up the places and residents of the tasks on one page of the list."""
    # Residents are only looked up for the `named` tasks. This list names the resident in every row.
    add_place_and_resident_to_tasks(shown, viewer, now, named=shown)
    return shown


def _build_bulk_actions(request: Request, now: datetime) -> dict[str, BulkAction]:
    viewer = request.viewer
    bulk_actions = {
        "take": BulkAction(_("认领"), partial(_build_bulk_claim_action, viewer, now, taking=True)),
        "leave": BulkAction(_("取消认领"), partial(_build_bulk_claim_action, viewer, now, taking=False)),
    }
    if viewer.can_somewhere(ASSIGN):
        bulk_actions["assign"] = BulkAction(_("指派"), partial(build_assignment_action, request, now))
    return bulk_actions


def _build_task_list_tabs(viewer: Viewer, *, is_staff: bool) -> list[ListTab]:
    def build_tab(label: str, view: str) -> ListTab:
        href = f"?view={view}" if view else "?"
        return ListTab(label, href)

    tabs = [build_tab(_("我的"), view="mine")] if is_staff else []
    return [*tabs, build_tab(get_all_tasks_tab_label(viewer), view=""), build_tab(_("逾期"), view="late")]


def _filter_by_any_view(items: Iterable[TaskItem], views: Sequence[str]) -> list[TaskItem]:
    return [item for item in items if any(TASK_VIEW_FILTERS[view](item) for view in views)]


def _build_task_list_filters(request: Request, items: list[TaskItem]) -> list[Filter]:
    kind_names = {item.task.kind.name for item in items} | set(request.GET.getlist("kind"))
    views = {"mine": _("我的"), "late": _("逾期"), "today": _("今天到期"), "week": _("7 天内到期")}
    filters: list[Filter] = [
        SearchFilter(_("内容、单位或编号"), ["label", "task__text", "task__whom", "task__key"]),
        ChoiceFilter(
            "kind",
            _("类别"),
            [(kind.name, kind.title) for kind in tasks.list_task_types() if kind.name in kind_names],
            "task__kind__name",
        ),
        ChoiceFilter("view", _("范围"), views.items(), apply=_filter_by_any_view),
        DateFilter(_("时限"), "task__due"),
    ]
    if works_in_several_communities(request.viewer):
        communities = [(community.path, community.title) for community in list_cached_communities()]
        filters.append(ChoiceFilter("place", _("社区"), communities, "community_path"))

    return filters


@declare_page_access(signed_in=True, post=True)
def list_viewer_tasks(request: Request) -> HttpResponse:
    """List the viewer's tasks individually, with filters, and with claiming and assigning in bulk."""
    viewer = request.viewer
    now = timezone.now()
    if {"take", "leave", "pile"} & request.POST.keys():
        return _handle_task_claim_button(request, now)
    if "acknowledge" in request.POST:
        acknowledge_assigned_tasks(by=viewer)
        return redirect(reverse("tasks", query={"view": "mine"}))
    if {"mute", "unmute"} & request.POST.keys():
        return _handle_suggestion_button(request)

    items = list_task_items(viewer, now, suggested=request.GET.getlist("kind"))
    is_staff = bool(viewer.grants)
    grids = GridListing(request, "people.read", "task__place")
    # A suggestion never stands under 我的, so a colleague would not learn that it was assigned to her.
    has_suggestions = any(item.task.kind.suggestion for item in items)
    bulk_actions = {} if has_suggestions else _build_bulk_actions(request, now)
    list_tabs = _build_task_list_tabs(viewer, is_staff=is_staff)

    listing = Listing(
        title=_("系统建议") if has_suggestions else _("待办明细"),
        parent=Link(_("待办"), reverse("desk")),
        links=[Link(_("请假代岗"), reverse("access:away"))] if is_staff else [],
        rows=items,
        prepare=partial(_add_details_to_shown_tasks, viewer, now),
        views=list_tabs,
        filters=[*_build_task_list_filters(request, items), grids.build_filter()],
        columns=[
            Column(_("待办"), _build_task_link_cell),
            Column(_("对象 / 地点"), lambda item: Cell(item.whom, note=item.where) if item.whom else item.where),
            Column(_("社区"), "community", sort="community_path", shown=works_in_several_communities(viewer)),
            grids.build_column(),
            Column(_("时限"), "deadline", sort="task__due", shown=not has_suggestions),
            Column(_("经办人"), _build_assignee_cell, sort="hand__name", shown=is_staff),
            Column(_("操作"), partial(_build_assign_button_cell, viewer), shown="assign" in bulk_actions),
        ],
        key="token" if is_staff and bulk_actions else "",  # identifies a ticked row
        bulk=bulk_actions,
        urgent=lambda item: item.task.kind.urgent,
        export=None,  # each app exports its own rows, under its own rules of disclosure
        empty=_("暂无待办"),
    )
    return serve_list(request, listing)
