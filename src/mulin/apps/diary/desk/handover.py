"""Staff pages for handing a diary over, and for reading one that was handed over."""

from __future__ import annotations

from uuid import UUID

from django.contrib import messages
from django.db.models import Q
from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.diary.actions.handover import hand_over_diary, revoke_diary_handover
from mulin.apps.diary.desk.entries import build_diary_list_columns
from mulin.apps.diary.forms import DiaryHandoverForm
from mulin.apps.diary.models import DiaryHandOver
from mulin.apps.diary.queries import entries as queries
from mulin.apps.diary.queries.volumes import list_diary_volumes
from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.dates import to_local_date
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Action,
    ActionSubject,
    Cell,
    Column,
    DateFilter,
    Link,
    Listing,
    serve_action,
    serve_list,
)


@declare_page_access(verb="voice.record", post=True)
def list_diary_handovers(request: Request) -> HttpResponse:
    """List the diary handovers from and to the viewer, with a form for a new one."""
    viewer = request.viewer
    now = timezone.now()
    title = _("日记交接")
    parent = Link(_("民情日记"), reverse("diary:diary"))
    action = Action(
        _("交接给同事"),
        lambda form: hand_over_diary(successor=form.cleaned_data["successor"].uuid, by=viewer, now=now),
        DiaryHandoverForm,
        note=_(
            "同事可查看您至今的日记，但不能修改。待跟进事项将列入同事的待办。"
            "日记中提到的居民可以查到本次交接。您可随时撤回。"
        ),
        success=_("已交接，同事可查看截至目前的日记。"),
    )
    if request.method == "POST":
        return serve_action(request, ActionSubject(title=title, url=request.path, parent=parent), action, "give")

    involves_viewer = Q(author=viewer.ref) | Q(successor=viewer.ref)
    handovers = list(DiaryHandOver.objects.filter(involves_viewer, ended_at=None).order_by("pk"))
    actor_names = get_public_actor_names(
        [ref for handover in handovers for ref in (handover.author, handover.successor)]
    )

    def build_diary_cell(row: DiaryHandOver) -> Cell:
        if row.author == viewer.ref:
            return Cell(_("我的日记"))
        href = reverse("diary:handed", args=[row.author.removeprefix("login:")])
        return Cell(_("%(name)s 的日记") % {"name": actor_names.get(row.author, "")}, href=href)

    def build_revoke_button(row: DiaryHandOver) -> Cell:
        if row.author != viewer.ref:
            return Cell()
        return Cell(_("撤回"), post=reverse("diary:back", args=[row.uuid]))

    listing = Listing(
        title=title,
        parent=parent,
        rows=handovers,
        columns=[
            Column(_("日记"), build_diary_cell),
            Column(_("接收人"), lambda handover: actor_names.get(handover.successor, "")),
            Column(_("交接时间"), "at", sort="at"),
            Column(_("操作"), build_revoke_button),
        ],
        actions={"give": action},
        primary="give",
        export=None,
        empty=_("暂无交接记录"),
    )
    return serve_list(request, listing)


@declare_page_access(verb="voice.record", get=False, post=True)
def withdraw_diary_handover(request: Request, uuid: UUID) -> HttpResponse:
    """Let a diary's writer revoke a colleague's access."""
    revoke_diary_handover(handover=uuid, by=request.viewer, now=timezone.now())
    messages.success(request, _("已撤回，同事不能再查看。"))
    return redirect("diary:handover")


@declare_page_access(verb="voice.record")
def show_handed_over_diary(request: Request, uuid: UUID) -> HttpResponse:
    """Show, read-only, a colleague's diary that was handed over to the viewer."""
    viewer = request.viewer
    author = f"login:{uuid}"
    handed_over_at = queries.get_diary_handover_time(viewer, author)

    listing = Listing(
        title=_("%(name)s 的日记") % {"name": get_public_actor_names([author]).get(author, "")},
        subtitle=_("他人交接，仅可查看"),
        parent=Link(_("日记交接"), reverse("diary:handover")),
        rows=queries.select_diary_entries(viewer, author=author, until=handed_over_at),
        filters=[DateFilter(_("日期"), "heard_at__date")],
        columns=build_diary_list_columns(to_local_date(timezone.now())),
        export=None,
        empty=_("暂无日记"),
        per_page=queries.ROWS,
    )

    context = {"books": list_diary_volumes(viewer, author=author), "of": uuid}
    return serve_list(request, listing, "diary/handed.html", context)
