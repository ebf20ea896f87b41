"""单位与组织: staff pages of units and other groups, with their telephones, logins and open matters."""

from __future__ import annotations

from datetime import datetime, timedelta
from functools import partial
from typing import Any, cast
from uuid import UUID

from django import forms
from django.contrib import messages
from django.core.paginator import Paginator
from django.db import transaction
from django.db.models import QuerySet
from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, pgettext

from mulin.apps.culture.models import Association
from mulin.apps.voice.actions.unit_contacts import follow_unit_mobile
from mulin.apps.voice.desk.matter_export import export_matters_if_requested
from mulin.apps.voice.desk.unit_contacts import build_unit_contact_actions
from mulin.apps.voice.models import Matter
from mulin.apps.voice.queries.dispatches import get_unit_reach
from mulin.apps.voice.queries.matters import MatterFilters, list_visible_matters
from mulin.core import gate
from mulin.core.access.models import Login
from mulin.core.dates import to_local_date
from mulin.core.db.natural_order import NaturalOrder
from mulin.core.exports.disclosure import NOBODY
from mulin.core.forms.act_day import ActDayForm
from mulin.core.forms.fields import PhoneField
from mulin.core.gate import Viewer
from mulin.core.groups import actions, queries
from mulin.core.groups.models import Group, GroupKind
from mulin.core.groups.table import build_group_export_rows
from mulin.core.notifications.arrangements_desk import add_dependency_check
from mulin.core.places.form_mixins import limit_place_choices
from mulin.core.places.list_filters import build_compound_filters
from mulin.core.places.models import Place
from mulin.core.places.queries import list_permitted_places
from mulin.core.records.search import build_column_search_filter
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Action,
    ActionSubject,
    Cell,
    ChoiceFilter,
    Column,
    Export,
    Link,
    Listing,
    ListTab,
    Record,
    SearchFilter,
    build_due_cell,
    serve_action,
    serve_list,
    serve_record,
)
from mulin.engines.text.query_parsing import broaden_search_question
from mulin.portal.group_work import (
    build_group_work_context,
    build_write_up_link,
    build_year_log_link,
    may_write_up_for_group,
)
from mulin.portal.members.pages import (
    build_member_actions,
    build_member_panel_context,
    list_member_paper_links,
    serve_member_papers,
)

PAGE_SIZE = 25
MAX_ACCOUNTS_SHOWN = 20


class GroupForm(forms.Form):
    """Form for editing an organisation's name, telephone, hours and whether it takes matters."""

    name = forms.CharField(label=gettext_lazy("名称"), max_length=actions.LONGEST_NAME)
    name_en = forms.CharField(label=gettext_lazy("英文名"), required=False, max_length=actions.LONGEST_ENGLISH)
    phone = PhoneField(help_text=gettext_lazy("该号码对居民公开"))
    hours = forms.CharField(
        label=gettext_lazy("接听时间"),
        required=False,
        max_length=80,
        help_text=gettext_lazy("如：每天 8:30 至 17:30"),
    )
    answers = forms.BooleanField(label=gettext_lazy("可接受派单"), required=False, initial=True)
    based_on = forms.CharField(required=False, max_length=16, widget=forms.HiddenInput)


class NewGroupForm(GroupForm):
    """Form for registering a new organisation."""

    kind = forms.ChoiceField(label=gettext_lazy("类别"), choices=[("", gettext_lazy("请选择")), *GroupKind.choices])
    place = forms.ModelChoiceField(
        label=gettext_lazy("所在"),
        queryset=Place.objects.none(),
        empty_label=gettext_lazy("请选择"),
        help_text=gettext_lazy("仅负责一个社区的选该社区，负责整个街道的选街道"),
    )
    key = forms.CharField(
        label=gettext_lazy("代号"),
        required=False,
        max_length=actions.LONGEST_KEY,
        help_text=gettext_lazy("导入名单时用于识别同一单位，如 GH:property"),
    )
    parent = forms.ModelChoiceField(
        label=gettext_lazy("上级组织"),
        required=False,
        queryset=Group.objects.none(),
        to_field_name="uuid",
        empty_label=gettext_lazy("无"),
        help_text=gettext_lazy("例如，党支部设在义工联合会，就选择义工联合会"),
    )
    field_order = ["name", "name_en", "kind", "place", "parent", "key", "phone", "hours", "answers", "based_on"]

    def __init__(self, *args: object, viewer: Viewer, **kwargs: object) -> None:
        super().__init__(*args, **kwargs)  # type: ignore[arg-type]
        limit_place_choices(self.fields["place"], list_permitted_places(viewer, "places.edit"))
        parent_field = cast("forms.ModelChoiceField[Group]", self.fields["parent"])
        parent_field.queryset = queries.list_groups_in_scope(viewer, verb="places.edit")

    def clean(self) -> dict[str, Any]:
        """Derive a missing key from the place and name, so that a double submission fails as a duplicate."""
        cleaned_data = self.cleaned_data
        if not cleaned_data.get("key") and cleaned_data.get("place") and cleaned_data.get("name"):
            cleaned_data["key"] = f"{cleaned_data['place'].code}:{cleaned_data['name']}"[: actions.LONGEST_KEY]
        return cleaned_data


@declare_page_access(verb="people.read")
def list_organisations(request: Request) -> HttpResponse:
    """List the units and other organisations of the viewer's communities and of the sub-district."""
    viewer = request.viewer
    may_add = request.viewer.can_somewhere("places.edit")
    listing = Listing(
        title=gettext_lazy("单位与组织"),
        rows=queries.list_groups_in_scope(viewer, verb="people.read"),
        views=[
            ListTab(_("全部")),
            ListTab(_("可派单"), "?answers=True"),
            ListTab(GroupKind.PROPERTY.label, "?kind=property"),
        ],
        filters=[
            SearchFilter(_("名称或电话"), apply=_search_organisations, storable=True),
            ChoiceFilter("kind", _("类别"), GroupKind.choices),
            *build_compound_filters(viewer, "people.read"),
            ChoiceFilter("answers", _("派单"), [(True, _("可派单")), (False, _("不可派单"))]),
        ],
        columns=[
            Column(_("名称"), lambda group: Cell(group.title, href=reverse("group", args=[group.uuid])), sort="name"),
            Column(_("类别"), lambda group: group.get_kind_display(), sort="kind"),
            Column(_("所在"), "place__title", sort="place_path"),
            Column(_("承办层级"), lambda group: group.get_level_display() if group.answers else ""),
            Column(_("电话"), lambda group: Cell(group.phone, href=_build_tel_url(group.phone), note=group.hours)),
        ],
        links=[Link(pgettext("button", "导入"), reverse("imports:units"), "upload")] if may_add else [],
        primary=Link(_("新增单位"), reverse("group-new"), "plus") if may_add else "",
        export=Export(NOBODY, build_group_export_rows),
        per_page=PAGE_SIZE,
    )
    return serve_list(request, listing)


def _search_organisations(rows: QuerySet[Group], text: str) -> QuerySet[Group]:
    return rows.filter(
        build_column_search_filter(text, ["name", "name_en", "phone"])
        | build_column_search_filter(broaden_search_question(text), ["name"])
    )


def _build_tel_url(phone: str) -> str:
    return f"tel:{phone.replace('-', '').replace(' ', '')}" if phone else ""


def _get_organisation_or_404(request: Request, uuid: UUID) -> Group:
    return gate.get_visible_or_404(Group.objects.select_related("place"), request.viewer, "read", uuid=uuid)


def build_organisation_page_header(group: Group) -> ActionSubject:
    """Return the title and links that head an action page about an organisation."""
    return ActionSubject(
        title=group.title,
        url=reverse("group", args=[group.uuid]),
        parent=Link(_("单位与组织"), reverse("groups")),
        facts="portal/group_facts.html",
        context=lambda: {"group": group},
    )


def _list_organisation_action_links(group: Group, viewer: Viewer, *, may_edit: bool) -> list[Link]:
    links = []
    if group.answers and group.ended_on is None and viewer.can("card.issue", group.place_path):
        links.append(Link(_("生成登录链接"), reverse("access:unit_link", args=[group.uuid]), "link"))
    if group.ended_on is None and viewer.can("access.manage", group.place_path):
        links.append(Link(_("新增单位账号"), reverse("access:new_unit"), "plus"))
    if may_edit:
        links.append(Link(_("任职管理"), reverse("offices", args=[group.uuid]), "users-round"))
        links.append(Link(_("撤销单位"), reverse("group-end", args=[group.uuid]), "trash-2"))

    return links


def _build_matter_row_with_deadline(matter: Matter, viewer: Viewer, now: datetime) -> dict[str, object]:
    url_name = "voice:matter_desk" if viewer.can("voice.read", matter.place_path) else "voice:thread"
    # A deadline that ends at midnight belongs to the day before.
    due_day = to_local_date(matter.due_at - timedelta(seconds=1)) if matter.due_at else None
    due_cell = build_due_cell(due_day, to_local_date(now))
    return {
        "title": matter.title,
        "number": matter.thread.number,
        "url": reverse(url_name, args=[matter.thread.number]),
        "due": due_cell,
    }


def _build_organisation_page_context(
    request: Request,
    organisation: Group,
    open_matters: QuerySet[Matter],
    *,
    sees_members: bool,
    may_write_up: bool,
    now: datetime,
) -> dict[str, object]:
    viewer = request.viewer
    today = to_local_date(now)
    page = Paginator(open_matters, PAGE_SIZE).get_page(request.GET.get("page"))
    logins = gate.filter_visible(Login.objects.filter(group=organisation, kind=Login.Kind.UNIT), viewer, "list")

    context: dict[str, object] = {}
    if sees_members:
        context |= build_member_panel_context(request, organisation, today)
    if organisation.answers and organisation.kind != GroupKind.COMMITTEE:
        context["reach"] = get_unit_reach(organisation)
    if may_write_up:
        context |= build_group_work_context(request, organisation, today)

    is_branch = organisation.kind == GroupKind.BRANCH
    is_mainly_members = is_branch or not organisation.answers  # `answers`: matters can be assigned to it
    return context | {
        "group": organisation,
        "is_branch": is_branch,
        "members_come_first": sees_members and is_mainly_members,
        "page": page,
        "matters": [_build_matter_row_with_deadline(matter, viewer, now) for matter in page],
        "late": open_matters.filter(due_at__lte=now).count(),
        "officers": queries.list_office_holders(organisation, today)[:MAX_ACCOUNTS_SHOWN],
        "may_manage": viewer.can("access.manage", organisation.place_path),
        "sign_ins": logins.order_by("-is_active", NaturalOrder("display_name"))[:MAX_ACCOUNTS_SHOWN],
    }


def _build_edit_action(organisation: Group, viewer: Viewer, now: datetime) -> Action:
    initial = {name: getattr(organisation, name) for name in ("name", "name_en", "phone", "hours", "answers")}

    def save(form: forms.Form) -> None:
        old_mobile = get_unit_reach(organisation).mobile
        with transaction.atomic():
            actions.update_group(group=organisation, by=viewer, now=now, **form.cleaned_data)
            follow_unit_mobile(Group.objects.get(pk=organisation.pk), old_mobile, now)

    return Action(
        _("编辑单位"),
        save,
        partial(GroupForm, initial={**initial, "based_on": actions.compute_group_version(organisation)}),
        note=_("名称、电话和接听时间将对外公开。"),
        button=_("保存"),
        icon="pencil-line",
        edits=True,
    )


@declare_page_access(verb="people.read", post=True)
def show_organisation(request: Request, group: UUID) -> HttpResponse:
    """Show an organisation with its open matters, and handle editing it."""
    viewer = request.viewer
    organisation = _get_organisation_or_404(request, group)
    now = timezone.now()
    may_edit = gate.has_permission(viewer, "edit", organisation) and organisation.ended_on is None

    open_matters = list_visible_matters(viewer, MatterFilters(state="running", holder=str(organisation.uuid)), now=now)
    if export_response := export_matters_if_requested(request, f"{organisation.name}在办事项", open_matters):
        return export_response

    today = to_local_date(now)
    sees_members = queries.may_see_member_list(viewer, organisation)
    may_write_up = may_write_up_for_group(viewer, organisation)

    paper_response = serve_member_papers(request, organisation, today) if sees_members else None
    if paper_response:
        return paper_response

    build_context = partial(
        _build_organisation_page_context,
        request,
        organisation,
        open_matters,
        sees_members=sees_members,
        may_write_up=may_write_up,
        now=now,
    )
    # The record has the header of the action pages, with a context of its own.
    header = build_organisation_page_header(organisation)
    header_fields = {**vars(header), "context": build_context}
    record = Record(**header_fields, template="portal/group.html", default_post="edit", dated=organisation)

    shows_matters = organisation.answers and viewer.can_somewhere("voice.read")
    all_matters_link = Link(_("查看全部事项"), reverse("voice:desk", query={"unit": organisation.uuid}), "layout-list")
    links = _list_organisation_action_links(organisation, viewer, may_edit=may_edit)
    if sees_members:
        links += list_member_paper_links(organisation)

    next_step: str | Link = all_matters_link if shows_matters else "edit"
    if may_write_up and organisation.ended_on is None:
        write_up_link = build_write_up_link(organisation)
        links += [write_up_link, build_year_log_link(request, organisation, today)]
        if organisation.kind == GroupKind.BRANCH or not shows_matters:
            next_step = write_up_link

    page_actions = build_member_actions(request, organisation, header)
    if may_edit:
        page_actions["edit"] = _build_edit_action(organisation, viewer, now)
    page_actions |= build_unit_contact_actions(organisation, viewer)
    return serve_record(request, record, page_actions, next_step=next_step, links=links)


@declare_page_access(verb="places.edit", post=True)
def add_organisation(request: Request) -> HttpResponse:
    """Show and handle the form that registers an organisation."""

    def save_new_organisation(form: NewGroupForm) -> str:
        values = {name: value for name, value in form.cleaned_data.items() if name != "based_on"}
        group = actions.create_group(by=request.viewer, now=timezone.now(), **values)
        return reverse("group", args=[group.uuid])

    action = Action(
        _("新增单位"),
        save_new_organisation,
        partial(NewGroupForm, viewer=request.viewer),
        note=_("名称、电话和接听时间将对外公开。"),
    )
    return serve_action(request, ActionSubject(title=_("单位与组织"), url=reverse("groups")), action)


@declare_page_access(verb="places.edit", post=True)
def dissolve_organisation(request: Request, group: UUID) -> HttpResponse:
    """Show and handle the form that dissolves an organisation, after which nothing can be assigned to it."""
    viewer = request.viewer
    organisation = _get_organisation_or_404(request, group)
    gate.require_permission(viewer, "edit", organisation)
    if association := Association.objects.select_related("thread").filter(group=organisation).first():
        messages.warning(request, _("该组织是社团，请在社团页面办理解散。"))
        return redirect("culture:association", association.number)

    action = Action(
        _("撤销单位"),
        lambda form: actions.dissolve_group(
            group=organisation, by=viewer, now=timezone.now(), on=form.cleaned_data["on"]
        ),
        ActDayForm,
        note=_("撤销后不能再向该单位派单。在办事项不会自动改派，请先手动改派。"),
        success=_("已撤销，不能再向该单位派单。"),
    )
    return serve_action(
        request, build_organisation_page_header(organisation), add_dependency_check(request, action, organisation)
    )
