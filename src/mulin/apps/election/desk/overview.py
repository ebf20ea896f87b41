"""Staff pages that list elections and committees' terms, open an election, and show one election's progress."""

from __future__ import annotations

from functools import partial
from typing import Any

from django.db.models import Min, Q
from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from mulin.apps.election.actions import scheduling
from mulin.apps.election.desk import branch_parts
from mulin.apps.election.desk.history import list_election_history
from mulin.apps.election.desk.record import serve_election_staff_page_section
from mulin.apps.election.desk.step_actions import ElectionDesk
from mulin.apps.election.forms.scheduling import BranchElectionForm, ElectionForm
from mulin.apps.election.models import Election
from mulin.apps.election.policies import ENDED_PHASES, RUN_PERMISSION, STAND_IN_ADVICE, list_elections_viewer_may_run
from mulin.apps.election.queries import count, schedule
from mulin.apps.election.queries.election_file import get_election_file_or_404, list_visible_elections
from mulin.core.exports.disclosure import NOBODY
from mulin.core.groups.models import Group, GroupKind
from mulin.core.places.queries import list_permitted_communities
from mulin.core.records import calendar
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Action,
    ActionSubject,
    Cell,
    ChoiceFilter,
    Column,
    DateFilter,
    Export,
    Link,
    Listing,
    ListTab,
    SearchFilter,
    build_due_cell,
    serve_action,
    serve_list,
)

STATES = {"preparing": "state state--waiting", "done": "state state--done", "cancelled": "state"}
RECUSED = _("您或同住人员是候选人，本次选举须由街道办或其他工作人员办理。")


def _build_election_phase_cell(election: Election | None) -> Cell:
    if not election:
        return Cell()
    return Cell(election.get_phase_display(), style=STATES.get(election.phase, "state state--doing"))


def _build_election_cell(election: Election, runnable_ids: set[int]) -> Cell:
    number = election.thread.number
    if election.pk in runnable_ids:
        return Cell(str(election), href=reverse("election:keep", args=[number]), note=number)
    return Cell(str(election), href=reverse("election:election", args=[number]), note=f"{RECUSED} {STAND_IN_ADVICE}")


def _build_committee_terms_listing(request: Request, runnable_ids: set[int], **common: Any) -> Listing:
    by = request.viewer
    today = timezone.localdate()
    is_current_office = Q(offices__starts_on__lte=today, offices__ends_on__gte=today)
    groups = Group.objects.filter(by.build_scope_filter(RUN_PERMISSION), kind=GroupKind.COMMITTEE, ended_on=None)
    elections = list_visible_elections(by).filter(by.build_scope_filter(RUN_PERMISSION, "place__path"))
    # Oldest first, so that each group's latest election overwrites its earlier ones.
    latest_by_group = {election.group_id: election for election in elections.reverse()}

    def build_latest_election_cell(group: Group) -> Cell:
        election = latest_by_group.get(group.pk)
        if not election:
            return Cell(_("暂无记录"))
        election_url = _build_election_cell(election, runnable_ids).href
        return Cell(timezone.localdate(election.starts_at), href=election_url)

    return Listing(
        rows=groups.annotate(until=Min("offices__ends_on", filter=is_current_office)).order_by("place_path", "pk"),
        columns=[
            Column(_("组织名称"), "title", sort="place_path"),
            Column(_("任期至"), lambda group: group.until or _("未登记"), sort="until"),
            Column(_("最近的选举"), build_latest_election_cell),
            Column(_("状态"), lambda group: _build_election_phase_cell(latest_by_group.get(group.pk))),
        ],
        filters=[SearchFilter(_("组织名称"), ["name"], storable=True)],
        **common,
    )


@declare_page_access(verb=RUN_PERMISSION)
def list_managed_elections(request: Request) -> HttpResponse:
    """List the elections in the viewer's places or, with `?view=terms`, each committee's end of term."""
    by = request.viewer
    runnable_ids = set(list_elections_viewer_may_run(by).values_list("pk", flat=True))
    running_query = "&".join(f"phase={phase}" for phase in Election.Phase.values if phase not in ENDED_PHASES)
    common: dict[str, Any] = {
        "title": _("换届选举"),
        "views": [
            ListTab(_("全部")),
            ListTab(_("进行中"), f"?{running_query}"),
            ListTab(_("已结束"), "?phase=done"),
            ListTab(_("各居（村）委会任期"), "?view=terms"),
        ],
        "export": Export(NOBODY),
        "links": [
            Link(_("发起公推直选"), reverse("election:new", query={"do": "party"}), "plus"),
            Link(_("选举规则"), reverse("election:elections") + "#kinds", "scale"),
        ],
        "primary": Link(_("发起换届选举"), reverse("election:new"), "plus"),
    }

    if request.GET.get("view") == "terms":
        return serve_list(request, _build_committee_terms_listing(request, runnable_ids, **common))

    community_choices = [
        (community.code, community.title) for community in list_permitted_communities(by, RUN_PERMISSION)
    ]
    if len(community_choices) == 1:  # nothing to choose between
        community_choices = []

    listing = Listing(
        rows=list_visible_elections(by).filter(by.build_scope_filter(RUN_PERMISSION, "place__path")),
        columns=[
            Column(_("选举"), partial(_build_election_cell, runnable_ids=runnable_ids)),
            Column(_("编号"), "thread__number", shown=False),
            Column(_("状态"), _build_election_phase_cell, sort="phase"),
            Column(_("投票时间"), "starts_at", sort="starts_at"),
            Column(_("地点"), "room"),
            Column(
                _("下一步时限"), lambda election: build_due_cell(election.due_on, timezone.localdate()), sort="due_on"
            ),
        ],
        filters=[
            SearchFilter(_("组织名称或编号"), ["group__name", "thread__number"], storable=True),
            ChoiceFilter("phase", _("状态"), Election.Phase.choices),
            ChoiceFilter("community", _("社区"), community_choices, lookup="place__code"),
            DateFilter(_("投票时间"), "starts_at__date"),
        ],
        empty=_("暂无选举记录。"),
        **common,
    )
    return serve_list(request, listing)


@declare_page_access(verb=RUN_PERMISSION, post=True)
def start_election(request: Request) -> HttpResponse:
    """Show and process the form that opens an election or, with `?do=party`, a branch's with its first steps."""
    by = request.viewer
    groups = Group.objects.filter(
        by.build_scope_filter(RUN_PERMISSION), kind__in=(GroupKind.COMMITTEE, GroupKind.BRANCH), ended_on=None
    ).order_by("place_path", "pk")

    def open_election(form: ElectionForm) -> str:
        election = scheduling.open_election(
            further_steps=form.list_part_steps(), by=by, now=timezone.now(), **form.build_action_arguments()
        )
        return reverse("election:keep", args=[election.thread.number])

    subject = ActionSubject(title=_("换届选举"), url=reverse("election:desk"))
    if request.GET.get("do") == "party":
        branches = groups.filter(kind=GroupKind.BRANCH)
        branch_action = Action(
            _("发起公推直选"),
            open_election,
            partial(BranchElectionForm, groups=branches, parts=branch_parts.list_opening_parts(by)),
            note=_(
                "选举日和规则会立即公开。您本人或同住人员参选的，请交由街道办，或请管理员为一名同事添加“选举委员会”角色。"
            ),
            fields="election/joined_fields.html",
        )
        return serve_action(request, subject, branch_action)

    action = Action(
        _("发起换届选举"),
        open_election,
        partial(ElectionForm, groups=groups),
        alternatives="election/branch_link.html",
        note=_("选举日和规则会立即公开，其他日期按选举日倒推。由居民代表选举的，将同时新建代表会议。"),
    )
    return serve_action(request, subject, action)


@declare_page_access(verb=RUN_PERMISSION, post=True)
def manage_election(request: Request, number: str) -> HttpResponse:
    """Show an election's staff page, with its results, calendar and history."""
    file = get_election_file_or_404(number, request.viewer, "run")

    def build_context(_seats: object) -> dict[str, Any]:
        return {
            "dates": schedule.list_election_dates(file.state),
            "unhung": schedule.list_overdue_notices(file.state, timezone.localdate()),
            "reports": count.list_vote_reports(file)[-1:],  # the latest vote's, if there is one
            "elected": schedule.list_winners_by_office(file),
            "rulings": count.describe_result_objection_rulings(file),
            "history": list_election_history(file),
        }

    return serve_election_staff_page_section(ElectionDesk(request, file), "keep", "election/keep.html", build_context)


@declare_page_access(verb=calendar.VERB)
def redirect_legacy_rules_form(_request: Request, code: str) -> HttpResponse:
    """Redirect the former URL of the election rules form to the procedures page."""
    return redirect("meetings:change_procedure", code, permanent=True)
