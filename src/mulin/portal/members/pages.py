"""The member list on a group's page, with its actions, its export and its sign-in sheet."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import date
from functools import cache, partial
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.core.paginator import Paginator
from django.db import transaction
from django.db.models import F
from django.http import Http404, HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop, ngettext

from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import Disclosure, render_printout
from mulin.core.exports.list_download import build_spreadsheet_response
from mulin.core.gate import Viewer
from mulin.core.groups import member_actions
from mulin.core.groups.models import Group, Membership
from mulin.core.groups.queries import list_office_holders
from mulin.core.i18n.date_formats import format_full_moment
from mulin.core.places.labels import format_label_within
from mulin.core.records.day_corrections import mark_late_entry
from mulin.core.refusals import Refusal
from mulin.core.web.pages import Request
from mulin.core.workbench import Action, ActionSubject
from mulin.core.workbench.action_pages import Link, get_requested_action, render_action
from mulin.portal.members.files import convert_member_file_to_lines
from mulin.portal.members.forms import AddMembersForm, EndMembershipsForm, MembershipForm

PAGE_SIZE = 100
FORMER = "former"


@dataclass(frozen=True)
class MemberRow:
    """One line of the member list; `status` says why the member cannot come today, or is empty."""

    membership: Membership
    offices: str
    status: str
    group_path: str

    @property
    def door(self) -> str:
        """Return the member's door, or a note that the roll has none."""
        person = self.membership.person
        if person.guest:
            return _("不在本地居住")
        if person.left_on and not self.membership.ends_on:
            return _("已迁出")
        return format_label_within(person.place, self.group_path)

    @property
    def lesson_bringer(self) -> str:
        """Return the name of the member who brings a Party branch's lessons (送学) to this one, or "".

        Only a member who cannot come to meetings has one. A bringer whose own membership has ended is not shown.
        """
        bringer = self.membership.lesson_bringer
        can_come_today = not self.status
        if can_come_today or bringer is None or bringer.ends_on:
            return ""
        return bringer.person.name

    @property
    def late_entries(self) -> list[str]:
        """Return the joining and the start of the present status, each only if it was typed on a later day."""
        membership = self.membership
        acts = [(_("%(day)s加入"), membership.known_starts_on, membership.added_at)]
        if self.status and not membership.ends_on:
            acts.append((_("%(day)s起"), membership.status_since, membership.status_recorded_at))

        return [
            mark_late_entry(wording % {"day": format_full_moment(day)}, day, typed_at)
            for wording, day, typed_at in acts
            if day and typed_at and day < to_local_date(typed_at)
        ]


def _list_member_rows(group: Group, viewer: Viewer, today: date) -> list[MemberRow]:
    """Return all members, present and former: office holders first, then in the order in which they were added."""
    titles = defaultdict(list)
    for office in list_office_holders(group, today):
        titles[office.person_id].append(_(office.title))

    memberships = gate.filter_visible(group.memberships.all(), viewer, "list")
    memberships = memberships.select_related("person__place", "lesson_bringer__person").order_by("pk")
    rows = [
        MemberRow(
            membership,
            _("、").join(titles[membership.person_id]),
            membership.describe_status_on(today),
            group.place.path,
        )
        for membership in memberships
    ]
    return sorted(rows, key=lambda row: not row.offices)


def _list_current_member_rows(group: Group, viewer: Viewer, today: date) -> list[MemberRow]:
    return [row for row in _list_member_rows(group, viewer, today) if row.membership.ends_on is None]


def build_member_panel_context(request: Request, group: Group, today: date) -> dict[str, object]:
    """Return the context of the panel of members; `?members=` chooses a tab, and "" is that of all current ones."""
    rows_by_tab: dict[str, list[MemberRow]] = defaultdict(list)
    for row in _list_member_rows(group, request.viewer, today):
        if row.membership.ends_on:
            rows_by_tab[FORMER].append(row)
            continue
        rows_by_tab[""].append(row)
        if row.status:
            rows_by_tab[row.membership.status].append(row)

    chosen_tab = request.GET.get("members", "")
    labels = {"": _("全部"), **dict(Membership.Status.choices), FORMER: _("已退出")}
    tabs = [
        (f"{label} {len(rows_by_tab[tab])}", f"?members={tab}#members", tab == chosen_tab)
        for tab, label in labels.items()
        if rows_by_tab[tab]
    ]
    shows_tabs = len(tabs) > 1 or bool(rows_by_tab[FORMER])
    return {
        "member_count": len(rows_by_tab[""]),
        "member_tabs": tabs if shows_tabs else [],
        "members": Paginator(rows_by_tab[chosen_tab], PAGE_SIZE).get_page(request.GET.get("members_page")),
        "may_edit_members": member_actions.may_edit_member_list(request.viewer, group) and not group.ended_on,
    }


def _disclose_members(rows: Sequence[MemberRow]) -> Disclosure:
    return Disclosure([row.membership.person.uuid for row in rows], "address", gettext_noop("导出组织的成员名册"))


def serve_member_papers(request: Request, group: Group, today: date) -> HttpResponse | None:
    """Return the member list as a spreadsheet or a sign-in sheet if `?list=` asks for one, else None."""
    paper = request.GET.get("list")
    if paper not in {"members", "sign-in"}:
        return None

    rows = _list_current_member_rows(group, request.viewer, today)
    if paper == "sign-in":
        context = {"group": group, "rows": rows, "spare_rows": range(3)}
        return render_printout(request, "portal/members/sign_in_sheet.html", context, discloses=_disclose_members(rows))

    def build_table() -> Iterator[tuple[object, ...]]:
        yield "姓名", "职务", "门牌", "党小组", "情况", "加入日期"
        for row in rows:
            membership = row.membership
            door = "" if membership.person.guest else format_label_within(membership.person.place, row.group_path)
            yield membership.person.name, row.offices, door, membership.subgroup, row.status, membership.known_starts_on

    return build_spreadsheet_response(
        request, f"{group.name}名册", build_table, discloses=_disclose_members(rows), form="xlsx"
    )


def _build_add_members_action(request: Request, group: Group, subject: ActionSubject) -> Action:
    viewer = request.viewer

    def preview_or_add_members(form: AddMembersForm) -> HttpResponse | None:
        text = form.cleaned_data["text"]
        if upload := form.cleaned_data["file"]:
            text = f"{text}\n{convert_member_file_to_lines(upload.read(), group)}".strip()

        if upload or not form.is_previewed:
            initial = {"since": form.cleaned_data["since"]}
            preview = AddMembersForm(group=group, viewer=viewer, pasted=text, initial=initial)
            preview.require_names()
            return render_action(request, subject, action, "add_members", preview)

        form.require_names()
        with transaction.atomic():
            added_members = member_actions.add_group_members(
                group=group,
                members=form.list_new_members(),
                since=form.cleaned_data["since"],
                by=viewer,
                now=timezone.now(),
            )

        added_count = len(added_members)
        messages.success(request, ngettext("已添加 %(n)s 人。", "已添加 %(n)s 人。", added_count) % {"n": added_count})
        return None

    action = Action(
        _("添加成员"),
        preview_or_add_members,
        partial(AddMembersForm, group=group, viewer=viewer),
        success="",
        icon="users-round",
        frequent=True,
        fields="portal/members/add_fields.html",
        buttons="portal/members/add_buttons.html",
    )
    return action


def _end_membership(membership: Membership, day: date, viewer: Viewer) -> None:
    details = member_actions.MembershipDetails(
        starts_on=membership.known_starts_on,
        ends_on=day,
        subgroup=membership.subgroup,
        status=membership.status,
        status_until=membership.status_until,
        lesson_bringer=membership.lesson_bringer,
    )
    version = member_actions.compute_membership_version(membership)
    try:
        member_actions.update_membership(
            membership=membership, details=details, based_on=version, by=viewer, now=timezone.now()
        )
    except Refusal as refusal:
        raise Refusal(_("%(act)s：%(subject)s") % {"act": membership.person.name, "subject": refusal}) from refusal


def _build_end_members_action(group: Group, viewer: Viewer) -> Action:
    @cache
    def load_rows() -> dict[str, MemberRow]:
        rows = _list_current_member_rows(group, viewer, timezone.localdate())
        return {str(row.membership.person.uuid): row for row in rows}

    def build_form(*args: Any) -> EndMembershipsForm:
        choices = [(key, f"{row.membership.person.name} {row.door}") for key, row in load_rows().items()]
        return EndMembershipsForm(*args, choices=choices)

    @transaction.atomic
    def end_memberships(form: EndMembershipsForm) -> None:
        for key in form.cleaned_data["members"]:
            _end_membership(load_rows()[key].membership, form.cleaned_data["on"], viewer)

    note = _("此前的参加记录不变。如登记有误，可在“已退出”中编辑该成员，清空日期。")
    return Action(_("登记成员退出"), end_memberships, build_form, note=note)


def _get_requested_membership(request: Request, group: Group) -> Membership:
    try:
        person_uuid = UUID(request.GET.get("person", ""))
    except ValueError as error:
        raise Http404 from error

    memberships = gate.filter_visible(group.memberships.filter(person__uuid=person_uuid), request.viewer, "read")
    # Somebody who left and came back has several: take the running one, else the last to end.
    membership = memberships.select_related("person", "group").order_by(F("ends_on").desc(nulls_first=True)).first()
    if membership is None:
        raise Http404
    return membership


def build_member_actions(request: Request, group: Group, subject: ActionSubject) -> dict[str, Action]:
    """Return the actions on a group's member list that the viewer may take."""
    viewer = request.viewer
    if group.ended_on or not member_actions.may_edit_member_list(viewer, group):
        return {}

    actions = {
        "add_members": _build_add_members_action(request, group, subject),
        "end_members": _build_end_members_action(group, viewer),
    }
    if get_requested_action(request) not in {"member", "delete_member"}:
        return actions

    membership = _get_requested_membership(request, group)
    placeholders = {"name": membership.person.name}

    def save_membership(form: MembershipForm) -> None:
        member_actions.update_membership(
            membership=membership,
            details=form.build_details(),
            based_on=form.cleaned_data["based_on"],
            by=viewer,
            now=timezone.now(),
        )

    actions["member"] = Action(
        _("编辑成员：%(name)s") % placeholders,
        save_membership,
        partial(MembershipForm, membership=membership),
        buttons="portal/members/edit_buttons.html",
        in_menu=False,
        edits=True,
    )
    actions["delete_member"] = Action(
        _("删除成员：%(name)s") % placeholders,
        lambda _form: member_actions.delete_mistaken_membership(membership=membership, by=viewer, now=timezone.now()),
        note=_("仅用于误添加的人员。退出或转出的，请在“编辑”中填写日期。"),
        success=_("已删除。"),
        button=_("确认删除"),
        in_menu=False,
    )
    return actions


def list_member_paper_links(group: Group) -> list[Link]:
    """Return the links to a group's sign-in sheet and member export."""
    url = reverse("group", args=[group.uuid])
    return [
        Link(_("打印签到表"), f"{url}?list=sign-in", "printer"),
        Link(_("导出名册"), f"{url}?list=members", "download"),
    ]
