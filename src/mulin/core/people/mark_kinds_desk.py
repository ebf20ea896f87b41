"""Staff pages for the kinds of marks: the list, a proposal, and its approval."""

from __future__ import annotations

from functools import partial
from typing import Any
from uuid import UUID

from django import forms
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
from mulin.core.people.mark_kinds import list_visible_resident_mark_kinds
from mulin.core.people.models import APPROVE, SENSITIVE, Mark, MarkKind
from mulin.core.places.models import Kind, Place
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, Cell, Column, Link, Listing, Record, serve_list, serve_record


class MarkKindProposalForm(forms.Form):
    """The form that proposes a kind of resident tag, with its purpose and legal ground for the privacy notice."""

    place = forms.ModelChoiceField(label=gettext_lazy("适用范围"), queryset=Place.objects.none(), empty_label=None)
    name = forms.CharField(
        label=gettext_lazy("名称"), max_length=20, help_text=gettext_lazy("和表格里的列名一样，比如“空巢”")
    )
    type = forms.ChoiceField(
        label=gettext_lazy("登记方式"),
        choices=MarkKind.Type.choices,
        initial=MarkKind.Type.FLAG,
        widget=forms.RadioSelect,
    )
    purpose = forms.CharField(label=gettext_lazy("用途"), max_length=200, help_text=gettext_lazy("为了办什么事才登记"))
    ground = forms.CharField(
        label=gettext_lazy("法律依据"), max_length=200, help_text=gettext_lazy("哪部法律、哪份文件的哪一条")
    )
    months = WholeNumberField(
        label=gettext_lazy("每几个月核实一次"), min_value=1, max_value=actions.LONGEST_PERIOD, initial=12
    )

    def __init__(self, *args: Any, viewer: Viewer, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        places = Place.objects.filter(kind__in=(Kind.STREET, Kind.COMMUNITY, Kind.VILLAGE))
        self.fields["place"].queryset = places.filter(viewer.build_scope_filter(SENSITIVE, "path")).order_by("path")  # type: ignore[attr-defined]


def _describe_approval_state(kind: MarkKind) -> str:
    if kind.retired_at:
        return _("已停用") if kind.approved_at else _("未通过")
    return _("使用中") if kind.is_shipped or kind.approved_at else _("待审核")


@declare_page_access(verb=SENSITIVE, post=True)
def list_resident_mark_kinds(request: Request) -> HttpResponse:
    """List the kinds of resident tag in use or proposed in the viewer's places, with a form to propose another."""
    viewer = request.viewer
    own = MarkKind.objects.filter(viewer.build_scope_filter(SENSITIVE)).order_by("pk")
    kinds = {
        kind.code: kind
        for kind in (*list_visible_resident_mark_kinds(viewer), *gate.filter_visible(own, viewer, "list"))
    }.values()
    places = {one.path: one.title for one in Place.objects.filter(path__in={kind.place_path for kind in kinds})}

    def build_name_cell(kind: MarkKind) -> Cell:
        href = "" if kind.is_shipped else reverse("people:mark_kind", args=[kind.uuid])
        return Cell(kind.title, href, places.get(kind.place_path) or _("系统自带"))

    def propose_mark_kind_from_form(form: MarkKindProposalForm) -> str:
        kind = actions.propose_resident_mark_kind(by=viewer, now=timezone.now(), **form.cleaned_data)
        return reverse("people:mark_kind", args=[kind.uuid])

    proposal = Action(
        _("新增自设标签"),
        propose_mark_kind_from_form,
        partial(MarkKindProposalForm, viewer=viewer),
        note=_("由另一位社区书记或街道办审核，通过后写进隐私说明。宗教信仰、疾病诊断、违法犯罪和信访情况不设标签。"),
        button=_("提交审核"),
        success=_("已提交审核。"),
        icon="plus",
    )
    listing = Listing(
        title=gettext_lazy("标签设置"),
        parent=Link(_("居民档案"), reverse("people:list")),
        rows=sorted(kinds, key=lambda kind: kind.retired_at is not None),
        columns=[
            Column(_("标签"), build_name_cell),
            Column(_("用途"), lambda kind: Cell(kind.purpose_text, note=kind.ground_text), wraps=True),
            Column(_("核实周期"), lambda kind: _("%(n)s 个月") % {"n": kind.months}),
            Column(_("状态"), _describe_approval_state),
        ],
        actions={"propose": proposal},
        primary="propose",
        links=[Link(_("待核实的标签"), reverse("people:marks_due"), "clock")],
        export=None,
    )
    return serve_list(request, listing)


def _build_resident_mark_kind_actions(kind: MarkKind, viewer: Viewer) -> dict[str, Action]:
    now = timezone.now()
    is_hers = kind.proposed_by == viewer.ref
    waits = kind.approved_at is None
    found = {}
    if gate.has_permission(viewer, APPROVE, kind):
        found["approve"] = Action(
            _("审核通过"),
            lambda _form: actions.approve_resident_mark_kind(kind=kind, by=viewer, now=now),
            offered=waits and not is_hers and not kind.retired_at,
            note=_(
                "请确认办事确实需要这一项，而且不涉及宗教信仰、疾病诊断、违法犯罪和信访。通过后即可登记，并写进隐私说明。"
            ),
            icon="check",
        )
    if found or (waits and is_hers and gate.has_permission(viewer, SENSITIVE, kind)):
        count = Mark.objects.filter(kind=kind.code).count()
        deleting = _("已经登记的 %(n)s 条会全部删除，不能恢复。") % {"n": count}
        found["retire"] = Action(
            (_("撤回申请") if is_hers else _("驳回")) if waits else _("停用并删除记录"),
            lambda _form: actions.retire_resident_mark_kind(kind=kind, by=viewer, now=now),
            offered=not kind.retired_at,
            note=_("以后需要，可以重新提交。") if waits else deleting,
            icon="x",
        )
    return found


@declare_page_access(verb=SENSITIVE, post=True)
def show_resident_mark_kind(request: Request, uuid: UUID) -> HttpResponse:
    """Show a custom kind of resident tag (mark), with actions to approve, decline or retire it."""
    viewer = request.viewer
    kind = gate.get_visible_or_404(MarkKind.objects.all(), viewer, "read", uuid=uuid)

    def build_context() -> dict[str, Any]:
        names = entry_text.get_actor_names(filter(None, (kind.proposed_by, kind.approved_by)))
        steps = [
            (_("提交审核"), kind.proposed_at, names.get(kind.proposed_by, "")),
            (_("审核通过"), kind.approved_at, names.get(kind.approved_by, "")),
            (_describe_approval_state(kind), kind.retired_at, ""),
        ]
        place = Place.objects.filter(path=kind.place_path).first()
        return {
            "kind": kind,
            "where": place.title if place else "",
            "state": _describe_approval_state(kind),
            "steps": [step for step in steps if step[1]],
            "waits_for_another": kind.proposed_by == viewer.ref and not (kind.approved_at or kind.retired_at),
        }

    record = Record(
        title=kind.title,
        url=request.path,
        parent=Link(_("标签设置"), reverse("people:mark_kinds")),
        template="people/mark_kind.html",
        facts="people/mark_kind_facts.html",
        context=build_context,
    )
    return serve_record(request, record, _build_resident_mark_kind_actions(kind, viewer), next_step="approve")
