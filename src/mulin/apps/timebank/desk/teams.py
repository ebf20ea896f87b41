"""Staff pages for volunteer teams: their members, and the total hours of each team."""

from __future__ import annotations

from functools import partial
from uuid import UUID

from django.db import transaction
from django.db.models import QuerySet
from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, gettext_noop

from mulin.apps.timebank import group_paper
from mulin.apps.timebank.actions.accounts import MANAGE_HOURS_PERMISSION
from mulin.apps.timebank.forms.administration import TeamMemberForm
from mulin.apps.timebank.queries import totals
from mulin.apps.timebank.rules.refusal_text import format_minutes
from mulin.apps.timebank.table import export_team_rows
from mulin.core import gate
from mulin.core.access.participants import resolve_participant_field
from mulin.core.dates import to_local_date
from mulin.core.db.natural_order import NaturalOrder
from mulin.core.exports.disclosure import NOBODY, Disclosure, iter_column_uuids
from mulin.core.gate import Viewer
from mulin.core.groups import actions as groups
from mulin.core.groups.models import Group, GroupKind, Membership
from mulin.core.groups.queries import list_group_memberships
from mulin.core.groups.table import build_member_export_rows
from mulin.core.i18n.begun_periods import mark_begun_year
from mulin.core.people.desk.call_button import build_call_cell
from mulin.core.places.list_filters import build_community_filter
from mulin.core.places.queries import get_community_title
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, BulkAction, Cell, Column, Export, Link, Listing, SearchFilter, serve_list


def _select_volunteer_teams(viewer: Viewer) -> QuerySet[Group]:
    teams = Group.objects.filter(viewer.build_scope_filter(MANAGE_HOURS_PERMISSION), kind=GroupKind.TEAM, ended_on=None)
    return teams.select_related("place").order_by("place_path", NaturalOrder("name"), "pk")


@declare_page_access(verb=MANAGE_HOURS_PERMISSION)
def list_volunteer_teams(request: Request) -> HttpResponse:
    """List the volunteer teams with a year's totals; the totals cannot be sorted, to avoid a ranking."""
    viewer = request.viewer
    today = to_local_date(timezone.now())
    year = totals.choose_year_of_totals(request.GET.get("year", ""), today)
    other_year = today.year - 1 if year == today.year else today.year
    listing = Listing(
        title=gettext_lazy("义工联合会"),
        subtitle=mark_begun_year(_("%(year)s 年，按社区排列，不分先后") % {"year": year}, year, today),
        rows=_select_volunteer_teams(viewer),
        prepare=partial(totals.compute_team_totals, year),
        filters=[
            SearchFilter(_("名称"), ["name", "name_en"], storable=True),
            build_community_filter(viewer, MANAGE_HOURS_PERMISSION),
        ],
        columns=[
            Column(
                _("名称"), lambda row: Cell(row.team.title, reverse("timebank:team", args=[row.team.uuid])), sort="name"
            ),
            Column(_("社区"), lambda row: row.team.place.title, sort="place_path"),
            Column(_("队员人数"), lambda row: row.member_count, numeric=True),
            Column(_("服务次数"), lambda row: row.total.times, numeric=True),
            Column(_("服务时长"), lambda row: format_minutes(row.total.minutes), numeric=True),
        ],
        export=Export(NOBODY, partial(export_team_rows, year=year)),
        links=[Link(_("查看 %(before)s 年") % {"before": other_year}, f"?year={other_year}")],
        primary=Link(_("登记义工队"), reverse("group-new"), "plus") if viewer.can_somewhere("places.edit") else "",
        empty=_("暂无义工队"),
    )
    return serve_list(request, listing, "timebank/list.html", {"section": "teams"})


@declare_page_access(verb=MANAGE_HOURS_PERMISSION, post=True)
def list_team_members(request: Request, uuid: UUID) -> HttpResponse:
    """List a volunteer team's members; individual hours appear only on their own cards."""
    viewer = request.viewer
    now = timezone.now()
    team = gate.get_visible_or_404(_select_volunteer_teams(viewer), viewer, "read", uuid=uuid)
    today = to_local_date(now)
    (team_row,) = totals.compute_team_totals(today.year, [team])
    team_total = team_row.total
    may_edit = gate.has_permission(viewer, "edit", team)

    @transaction.atomic
    def add_member(form: TeamMemberForm) -> None:
        person = resolve_participant_field(form, "name", viewer, place_path=team.place_path)
        groups.add_group_member(group=team, person=person, on=form.cleaned_data["on"], by=viewer, now=now)

    join_action = Action(
        _("新增队员"),
        add_member,
        TeamMemberForm,
        note=_("队员今年的服务时长计入本队的合计。"),
        icon="plus",
    )

    def build_removal_action(ticked: list[Membership]) -> Action:
        def remove_selected_members(_form: object) -> None:
            for member in ticked:
                groups.end_group_membership(group=team, person=member.person, by=viewer, now=now)

        return Action(_("登记退队"), remove_selected_members, note=_("个人储蓄卡里的时长不受影响。"))

    year_figures = {"year": today.year, "times": team_total.times, "time": format_minutes(team_total.minutes)}
    listing = Listing(
        title=team.title,
        subtitle=mark_begun_year(_("%(year)s 年服务次数：%(times)s，时长：%(time)s") % year_figures, today.year, today),
        parent=Link(_("义工联合会"), reverse("timebank:teams")),
        rows=list_group_memberships(team, today, viewer=viewer),
        filters=[SearchFilter(_("姓名"), ["person__name"])],
        columns=[
            Column(
                _("姓名"),
                lambda member: Cell(member.person.name, reverse("timebank:account", args=[member.person.uuid])),
                sort="person__name",
            ),
            Column(_("社区"), lambda member: get_community_title(member.person.place_path)),
            Column(_("入队日期"), "known_starts_on", sort="starts_on"),
            Column(_("电话"), lambda member: build_call_cell(member.person, viewer)),
        ],
        key="person__uuid" if may_edit else "",
        tick_name="leave",
        bulk={"leave": BulkAction(_("登记退队"), build_removal_action, icon="log-out")} if may_edit else {},
        actions={"join": join_action} if may_edit else {},
        primary="join",
        default_post="leave" if "leave" in request.POST else "join",
        links=[Link(_("打印登记表"), reverse("timebank:team_pdf", args=[uuid]), "printer")],
        export=Export(
            lambda rows: Disclosure(iter_column_uuids(rows, "person__uuid"), "name", gettext_noop("导出义工队的名单")),
            build_member_export_rows,
        ),
        empty=_("暂无队员"),
    )
    return serve_list(request, listing)


@declare_page_access(verb=MANAGE_HOURS_PERMISSION)
def download_team_roster(request: Request, uuid: UUID) -> HttpResponse:
    """Return the PDF of a volunteer team's roster, to take along and write on."""
    viewer = request.viewer
    today = to_local_date(timezone.now())
    team = gate.get_visible_or_404(_select_volunteer_teams(viewer), viewer, "read", uuid=uuid)
    people = [member.person for member in list_group_memberships(team, today, viewer=viewer)]
    return group_paper.render_team_roster(team, people, today=today)
