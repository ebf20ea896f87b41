"""Staff pages for the kinds of marks: the list, a proposal, and its approval."""

from __future__ import annotations

import re
from functools import partial
from typing import Any
from uuid import UUID

from django import forms
from django.contrib import messages
from django.db.models import QuerySet
from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core import gate
from mulin.core.forms.fields import WholeNumberField
from mulin.core.gate import Viewer
from mulin.core.people import entry_text
from mulin.core.people.actions import mark_kinds as actions
from mulin.core.people.desk.list_columns import DEFAULT_COLUMN_NAMES
from mulin.core.people.models import APPROVE, SENSITIVE, Mark, MarkKind
from mulin.core.people.queries.mark_kinds import (
    OFFERED_COLUMNS,
    PURPOSES,
    find_offered_column_name,
    list_visible_resident_mark_kinds,
)
from mulin.core.places.models import Kind, Place
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Action,
    ActionSubject,
    Cell,
    Column,
    Link,
    Listing,
    Record,
    serve_action,
    serve_list,
    serve_record,
)
from mulin.core.workbench.action_pages import get_requested_action

_OWN_PURPOSE = "own"
_USUAL_MONTHS = 12


def _list_places_with_marks(viewer: Viewer) -> QuerySet[Place]:
    places = Place.objects.standing().filter(kind__in=(Kind.STREET, Kind.COMMUNITY, Kind.VILLAGE))
    return places.filter(viewer.build_scope_filter(SENSITIVE, "path")).order_by("path")


class NewTagForm(forms.Form):
    """The form for a kind of tag, with a ready-made purpose or with its own purpose, ground and period."""

    name = forms.CharField(
        label=gettext_lazy("名称"),
        max_length=actions.LONGEST_NAME,
        widget=forms.TextInput(attrs={"autocomplete": "off"}),
    )
    type = forms.ChoiceField(
        label=gettext_lazy("登记方式"),
        choices=MarkKind.Type.choices,
        help_text=gettext_lazy("如“空巢”选“是 / 否”，“车牌号”选“文字”"),
        widget=forms.RadioSelect,
    )
    purpose = forms.ChoiceField(label=gettext_lazy("用途"))
    own_purpose = forms.CharField(
        label=gettext_lazy("其他用途"),
        max_length=200,
        required=False,
        help_text=gettext_lazy("须同时填写法律依据，经他人审核后方可使用"),
    )
    ground = forms.CharField(
        label=gettext_lazy("法律依据"), max_length=200, required=False, help_text=gettext_lazy("法律或文件名称及条款")
    )
    months = WholeNumberField(
        label=gettext_lazy("核实周期（月）"),
        min_value=1,
        max_value=actions.LONGEST_PERIOD,
        initial=_USUAL_MONTHS,
        required=False,
    )
    place = forms.ModelChoiceField(label=gettext_lazy("适用范围"), queryset=Place.objects.none(), empty_label=None)

    def __init__(self, *args: Any, viewer: Viewer, heading: str) -> None:
        places = _list_places_with_marks(viewer)
        # Guess the column's settings from its heading.
        initial = {"name": heading, "type": MarkKind.Type.TEXT, "place": places.first()}
        if name := find_offered_column_name(heading):
            initial |= {"name": name, "purpose": OFFERED_COLUMNS[name].purpose_code}
        elif re.search("电话|手机|联系方式", heading):
            initial |= {"type": MarkKind.Type.PHONE, "purpose": "contact"}
        elif heading.startswith("是否"):
            initial |= {"name": heading.removeprefix("是否"), "type": MarkKind.Type.FLAG}

        super().__init__(*args)
        self.initial = initial
        purpose_text = self.data.get("purpose", "")
        if self.data.get("ground") and purpose_text not in {"", _OWN_PURPOSE, *PURPOSES}:  # as earlier releases sent it
            self.data = {**dict(self.data.items()), "purpose": _OWN_PURPOSE, "own_purpose": purpose_text}

        label = _("%(purpose)s（每 %(months)s 个月核实一次）")
        purposes = [
            (code, label % {"purpose": _(purpose.text), "months": purpose.months}) for code, purpose in PURPOSES.items()
        ]
        self.fields["purpose"].choices = [("", _("请选择")), *purposes, (_OWN_PURPOSE, _("其他用途"))]  # type: ignore[attr-defined]
        self.fields["place"].queryset = places  # type: ignore[attr-defined]
        if len(places) == 1:
            self.fields["place"].widget = forms.HiddenInput()

    def clean(self) -> dict[str, Any]:
        """Refuse a typed purpose or ground that a ready-made purpose would replace."""
        data = self.cleaned_data
        if data.get("purpose") in PURPOSES and (data.get("own_purpose") or data.get("ground")):
            self.add_error("purpose", _("已自行填写用途或依据，请选择“其他用途”。"))
        return data


@declare_page_access(verb=SENSITIVE, post=True)
def add_column(request: Request) -> HttpResponse:
    """Add a kind of tag, named as `name` of the query if given; `back` is an import's preview to return to."""
    viewer = request.viewer
    back = request.GET.get("back", "")
    returns_to_preview = re.fullmatch(r"/desk/import/[\w/-]+", back, re.ASCII) is not None
    heading = collapse_whitespace(request.GET.get("name", "").replace("\x00", ""))[: actions.LONGEST_NAME]

    def save_kind(form: NewTagForm) -> str:
        data = form.cleaned_data
        arguments = {"place": data["place"], "name": data["name"], "by": viewer, "now": timezone.now()}
        if data["purpose"] == _OWN_PURPOSE:
            months = data["months"] or _USUAL_MONTHS
            kind = actions.propose_resident_mark_kind(
                purpose=data["own_purpose"], ground=data["ground"], months=months, type=data["type"], **arguments
            )
            messages.success(request, _("已提交审核。"))
            return reverse("people:mark_kind", args=[kind.uuid])

        kind = actions.add_resident_column(purpose=data["purpose"], value_type=data["type"], **arguments)
        messages.success(request, _("已新增标签“%(name)s”，可在名单或“编辑档案”中填写。") % {"name": kind.title})
        columns = {"cols": [*DEFAULT_COLUMN_NAMES, f"mark.{kind.code}"]}
        return back if returns_to_preview else reverse("people:list", query=columns)

    def build_context() -> dict[str, Any]:
        in_use = {kind.name for kind in list_visible_resident_mark_kinds(viewer)}
        return {"offered_columns": [(name, _(name)) for name in OFFERED_COLUMNS if name not in in_use]}

    action = Action(
        _("新增标签"),
        save_kind,
        partial(NewTagForm, viewer=viewer, heading=heading),
        note=_("名称和用途将写入隐私说明，居民可查看本人的内容。不得登记宗教信仰、疾病诊断、违法犯罪和信访情况。"),
        button=_("保存"),
        success="",
        fields="people/mark_kind_fields.html",
        intro="" if heading else "people/offered_columns.html",
    )
    subject = ActionSubject(
        title=_("居民档案"), url=back if returns_to_preview else reverse("people:list"), context=build_context
    )
    return serve_action(request, subject, action)


def _describe_approval_state(kind: MarkKind) -> str:
    """Describe a kind's state: `approved_at` says that it came into use, and `approved_by` that it was reviewed."""
    if kind.retired_at:
        return _("已停用") if kind.approved_at else _("未通过")
    if kind.is_shipped or kind.approved_by:
        return _("使用中")
    return _("使用中，待审核") if kind.approved_at else _("待审核")


@declare_page_access(verb=SENSITIVE, post=True)
def list_resident_mark_kinds(request: Request) -> HttpResponse:
    """List the kinds of resident tag in use or proposed in the viewer's places."""
    if get_requested_action(request) == "propose":
        return add_column(request)

    viewer = request.viewer
    custom_kinds = MarkKind.objects.filter(viewer.build_scope_filter(SENSITIVE)).order_by("pk")
    visible_kinds = (*list_visible_resident_mark_kinds(viewer), *gate.filter_visible(custom_kinds, viewer, "list"))
    kinds = {kind.code: kind for kind in visible_kinds}.values()  # a kind may be in both lists
    place_titles = {
        place.path: place.title for place in Place.objects.filter(path__in={kind.place_path for kind in kinds})
    }

    def build_name_cell(kind: MarkKind) -> Cell:
        href = "" if kind.is_shipped else reverse("people:mark_kind", args=[kind.uuid])
        return Cell(kind.title, href=href, note=place_titles.get(kind.place_path) or _("系统内置"))

    listing = Listing(
        title=gettext_lazy("标签设置"),
        parent=Link(_("居民档案"), reverse("people:list")),
        rows=sorted(kinds, key=lambda kind: kind.retired_at is not None),  # retired kinds last
        columns=[
            Column(_("标签"), build_name_cell),
            Column(_("用途"), lambda kind: Cell(kind.purpose_text, note=kind.ground_text), wraps=True),
            Column(_("核实周期"), lambda kind: _("%(n)s 个月") % {"n": kind.months}),
            Column(_("状态"), _describe_approval_state),
        ],
        primary=Link(_("新增标签"), reverse("people:add_column"), "plus"),
        links=[Link(_("待核实标签"), reverse("people:marks_due"), "clock")],
        export=None,
    )
    return serve_list(request, listing)


def _build_resident_mark_kind_actions(kind: MarkKind, viewer: Viewer) -> dict[str, Action]:
    """Build the actions to approve and to retire a custom kind of tag, as far as the viewer may.

    `approved_at` is when the kind came into use, and `approved_by` is who reviewed it. A proposed tag gets both on
    approval. A column from `add_column` is in use at once, so it can be in use and still await its review.
    """
    now = timezone.now()
    is_proposer = kind.proposed_by == viewer.ref
    awaits_approval = not kind.approved_by
    has_come_into_use = kind.approved_at is not None

    kind_actions = {}
    may_approve = gate.has_permission(viewer, APPROVE, kind)
    if may_approve:
        kind_actions["approve"] = Action(
            _("审核通过"),
            lambda _form: actions.approve_resident_mark_kind(kind=kind, by=viewer, now=now),
            guard=partial(actions.require_kind_approvable, kind, viewer),
            offered=awaits_approval,
            note=_(
                "请确认该标签确为工作所需，且不涉及宗教信仰、疾病诊断、违法犯罪和信访。通过后即可使用，并写入隐私说明。"
            ),
            icon="check",
        )

    is_own_open_proposal = awaits_approval and is_proposer
    if may_approve or (is_own_open_proposal and gate.has_permission(viewer, SENSITIVE, kind)):
        count = Mark.objects.filter(kind=kind.code).count()
        deletion_note = _("已登记的 %(n)s 条记录将全部删除，无法恢复。") % {"n": count}
        if has_come_into_use:
            label = _("停用并删除记录")
            note = deletion_note
        else:
            label = _("撤回申请") if is_proposer else _("驳回")
            note = _("如有需要，可重新提交。")
        kind_actions["retire"] = Action(
            label,
            lambda _form: actions.retire_resident_mark_kind(kind=kind, by=viewer, now=now),
            guard=partial(actions.require_kind_unretired, kind),
            note=note,
            icon="x",
        )
    return kind_actions


@declare_page_access(verb=SENSITIVE, post=True)
def show_resident_mark_kind(request: Request, uuid: UUID) -> HttpResponse:
    """Show a custom kind of resident tag, with actions to approve, decline or retire it."""
    viewer = request.viewer
    kind = gate.get_visible_or_404(MarkKind.objects.all(), viewer, "read", uuid=uuid)

    def build_context() -> dict[str, Any]:
        names = entry_text.get_actor_names(filter(None, (kind.proposed_by, kind.approved_by)))
        steps = [
            (_("提交审核"), kind.proposed_at, names.get(kind.proposed_by, "")),
            (_("审核通过") if kind.approved_by else _("启用"), kind.approved_at, names.get(kind.approved_by, "")),
            (_describe_approval_state(kind), kind.retired_at, ""),
        ]
        place = Place.objects.filter(path=kind.place_path).first()
        return {
            "kind": kind,
            "where": place.title if place else "",
            "state": _describe_approval_state(kind),
            "steps": [(label, taken_at, actor) for label, taken_at, actor in steps if taken_at],
            "waits_for_another": kind.proposed_by == viewer.ref and not (kind.approved_at or kind.retired_at),
        }

    record = Record(
        title=kind.title,
        url=request.path,
        parent=Link(_("标签设置"), reverse("people:mark_kinds")),
        template="people/mark_kind.html",
        may_hand_over=kind.proposed_by == viewer.ref and not (kind.approved_at or kind.retired_at),
        facts="people/mark_kind_facts.html",
        context=build_context,
    )
    return serve_record(request, record, _build_resident_mark_kind_actions(kind, viewer), next_step="approve")
