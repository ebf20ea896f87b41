"""Staff pages for the data controller and for the compliance sheets (assessments, approvals and audits)."""

from __future__ import annotations

import json
from functools import partial
from typing import Any
from uuid import UUID

from django.db.models import Q
from django.http import Http404, HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, pgettext

from mulin.apps.privacy import actions, paper, queries, rules
from mulin.apps.privacy.forms import AuditFilingForm, ComplianceSheetForm, ControllerForm, SheetDecisionForm
from mulin.apps.privacy.models import Sheet, SheetKind
from mulin.apps.privacy.policies import SET_RULES_PERMISSION
from mulin.apps.privacy.tasks import build_returned_compliance_filter, get_due_audit_year
from mulin.core import gate
from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY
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
    TimelineItem,
    build_any_choice_filter,
    serve_action,
    serve_list,
    serve_record,
)

TITLE = gettext_lazy("个人信息保护")
STATES = {
    "waiting": (gettext_lazy("待审批"), Q(approved=None)),
    "unfiled": (gettext_lazy("待报送"), Q(kind=SheetKind.AUDIT, approved=True, filed_on=None)),
    "approved": (gettext_lazy("已批准"), Q(approved=True)),
    "returned": (gettext_lazy("已退回"), Q(approved=False)),
}


def _build_status_cell(row: Sheet) -> Cell:
    waits = row.approved is None or row.unfiled
    return Cell(
        row.standing, style="state state--waiting" if waits else "state state--done" if row.approved else "state"
    )


@declare_page_access(verb=SET_RULES_PERMISSION, post=True)
def list_compliance_sheets(request: Request) -> HttpResponse:
    """List the compliance sheets, with the form for the data controller named in the privacy notice."""
    rows = gate.filter_visible(Sheet.objects.order_by("-pk"), request.viewer, "list")
    controller = Action(
        _("设置负责单位"),
        lambda form: actions.set_data_controller(by=request.viewer, now=timezone.now(), **form.cleaned_data),
        partial(ControllerForm, instance=queries.get_data_controller()),
        note=_("以下内容将显示在公开的隐私说明中。"),
        button=_("保存"),
        icon="building-2",
        edits=True,
    )
    listing = Listing(
        title=TITLE,
        rows=rows,
        views=[ListTab(_("全部")), *(ListTab(label, f"?state={state}") for state, (label, _rule) in STATES.items())],
        filters=[
            SearchFilter(_("涉及的工作"), ["subject"], storable=True),
            ChoiceFilter("kind", _("类别"), SheetKind.choices),
            ChoiceFilter(
                "state",
                _("状态"),
                [(state, one[0]) for state, one in STATES.items()],
                apply=build_any_choice_filter(lambda state: STATES[state][1]),
            ),
        ],
        columns=[
            Column(
                gettext_lazy("涉及的工作"),
                lambda row: Cell(row.subject, href=reverse("data_protection:sheet", args=[row.uuid])),
                sort="subject",
            ),
            Column(gettext_lazy("状态"), _build_status_cell),
            Column(gettext_lazy("类别"), lambda row: row.get_kind_display(), sort="kind"),
            Column(gettext_lazy("年份"), lambda row: str(row.year), sort="year"),
            Column(gettext_lazy("填表日期"), lambda row: to_local_date(row.made_at), sort="made_at"),
        ],
        actions={"controller": controller},
        default_post="controller",
        primary=Link(_("新增影响评估"), reverse("data_protection:new", args=[SheetKind.IMPACT]), "plus"),
        links=[
            Link(_("新增查看审批"), reverse("data_protection:new", args=[SheetKind.ACCESS])),
            Link(_("新增年度审计"), reverse("data_protection:new", args=[SheetKind.AUDIT])),
        ],
        export=Export(NOBODY),
    )
    context = {
        "assessed": rows.filter(kind=SheetKind.IMPACT, approved=True).exists(),
        "provisions": rules.SHEET_PROVISIONS,
    }
    return serve_list(request, listing, "privacy/desk.html", context)


def _find_compliance_sheet_to_revise(request: Request, kind: str) -> Sheet | None:
    """Return the returned compliance sheet named by `?from=`, or else the viewer's latest unrevised one."""
    rows = gate.filter_visible(Sheet.objects.filter(kind=kind, approved=False), request.viewer, "read").order_by("pk")
    if named := request.GET.get("from"):
        return next((row for row in rows if str(row.uuid) == named), None)
    return rows.filter(build_returned_compliance_filter(request.viewer)).last()


@declare_page_access(verb=SET_RULES_PERMISSION, post=True)
def fill_compliance_sheet(request: Request, kind: str) -> HttpResponse:
    """Show the form for a new compliance sheet, prefilled from the latest of its kind if that was returned."""
    if kind not in SheetKind.values:
        raise Http404
    today = timezone.localdate()
    initial: dict[str, Any] = {"year": get_due_audit_year(today) if kind == SheetKind.AUDIT else today.year}
    if returned := _find_compliance_sheet_to_revise(request, kind):
        initial = {"subject": returned.subject, "year": returned.year, "staff": returned.staff.split()}
        initial |= json.loads(returned.answers)

    def save_compliance_sheet(form: ComplianceSheetForm) -> str:
        data = dict(form.cleaned_data)
        answers = {name: data.pop(name) for name in rules.QUESTIONS[kind]}
        row = actions.create_compliance_sheet(kind=kind, answers=answers, by=request.viewer, now=timezone.now(), **data)
        return reverse("data_protection:sheet", args=[row.uuid])

    subject = ActionSubject(
        title=TITLE,
        url=reverse("data_protection:desk"),
        facts="privacy/new_facts.html",
        context=lambda: {
            "facts": queries.compute_compliance_sheet_statistics(kind, initial["year"]),
            "returned": returned,
            "provisions": rules.SHEET_PROVISIONS,
        },
    )
    action = Action(
        SheetKind(kind).label,
        save_compliance_sheet,
        partial(ComplianceSheetForm, kind=kind, today=today, initial=initial),
        note=_("提交后不能修改，由其他同事审批。表单不公开。"),
        success=_("已提交审核。"),
        button=_("提交审核"),
    )
    return serve_action(request, subject, action)


def _list_compliance_sheet_history(row: Sheet) -> list[TimelineItem]:
    who = get_public_actor_names([row.made_by, row.decided_by])
    items = [TimelineItem(row.made_at, pgettext("history", "提交审核"), who.get(row.made_by, ""), icon="send")]
    if row.decided_at:
        title, icon = (_("批准"), "check") if row.approved else (_("退回修改"), "undo-2")
        items.append(TimelineItem(row.decided_at, title, who.get(row.decided_by, ""), row.note, icon=icon))
    if row.filed_on:
        items.append(TimelineItem(row.filed_on, _("已报送"), text=row.filed_with, icon="upload"))
    return items[::-1]


@declare_page_access(verb=SET_RULES_PERMISSION, post=True)
def show_compliance_sheet(request: Request, uuid: UUID) -> HttpResponse:
    """Show one compliance sheet with its next step: approval, filing or resubmission."""
    row = gate.get_visible_or_404(Sheet.objects.all(), request.viewer, "read", uuid=uuid)
    how: dict[str, Any] = {"uuid": uuid, "by": request.viewer, "now": timezone.now()}
    decides = row.approved is None and request.viewer.ref not in {row.made_by, *row.staff.split()}
    found = {
        "decide": Action(
            _("审批"),
            lambda form: actions.approve_or_return_compliance_sheet(**how, **form.cleaned_data),
            SheetDecisionForm,
            offered=decides,
            note=_("审批后不能更改。退回时请注明修改意见。"),
            button=_("提交审批结果"),
            icon="shield-check",
            intro="privacy/answers.html",
        ),
        "file": Action(
            _("登记报送"),
            lambda form: actions.record_audit_filing(**how, **form.cleaned_data),
            AuditFilingForm,
            offered=row.unfiled,
            note=_("请先打印并报送，再登记。保存后不能修改。"),
            icon="upload",
        ),
    }
    record = Record(
        title=row.subject,
        url=request.path,
        parent=Link(TITLE, reverse("data_protection:desk")),
        template="privacy/sheet.html",
        facts="privacy/sheet_facts.html",
        dated=row,
        context=lambda: {
            "row": row,
            "status": _build_status_cell(row),
            "decides": decides,
            "sections": queries.build_compliance_sheet_sections(row),
            "history": _list_compliance_sheet_history(row),
        },
        default_post="file" if row.unfiled and "approved" not in request.POST else "decide",
    )
    form_url = reverse("data_protection:new", args=[row.kind])
    again = Link(_("修改后重新提交"), f"{form_url}?from={row.uuid}", "pencil-line")
    step = again if row.approved is False else "file" if row.unfiled else "decide"
    printing = Link(_("打印"), reverse("data_protection:sheet_pdf", args=[uuid]), "printer")
    return serve_record(request, record, found, next_step=step, links=[printing])


@declare_page_access(verb=SET_RULES_PERMISSION)
def download_compliance_sheet(request: Request, uuid: UUID) -> HttpResponse:
    """Download a compliance sheet as a PDF with lines for signatures."""
    row = gate.get_visible_or_404(Sheet.objects.all(), request.viewer, "print", uuid=uuid)
    return paper.render_sections_pdf(
        row.get_kind_display(),
        queries.build_compliance_sheet_sections(row),
        today=timezone.localdate(),
        signing=[_("填表人"), _("审批人")],
    )
