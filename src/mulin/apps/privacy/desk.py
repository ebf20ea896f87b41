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


def _get_state_filter(state: str) -> Q:
    _label, condition = STATES[state]
    return condition


def _build_status_cell(sheet: Sheet) -> Cell:
    if sheet.approved is None or sheet.unfiled:
        style = "state state--waiting"
    elif sheet.approved:
        style = "state state--done"
    else:
        style = "state"
    return Cell(sheet.standing, style=style)


@declare_page_access(verb=SET_RULES_PERMISSION, post=True)
def list_compliance_sheets(request: Request) -> HttpResponse:
    """List the compliance sheets, with the form for the data controller named in the privacy notice."""
    sheets = gate.filter_visible(Sheet.objects.order_by("-pk"), request.viewer, "list")
    controller_action = Action(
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
        rows=sheets,
        views=[ListTab(_("全部")), *(ListTab(label, f"?state={state}") for state, (label, _rule) in STATES.items())],
        filters=[
            SearchFilter(_("涉及的工作"), ["subject"], storable=True),
            ChoiceFilter("kind", _("类别"), SheetKind.choices),
            ChoiceFilter(
                "state",
                _("状态"),
                [(state, label) for state, (label, _rule) in STATES.items()],
                apply=build_any_choice_filter(_get_state_filter),
            ),
        ],
        columns=[
            Column(
                gettext_lazy("涉及的工作"),
                lambda sheet: Cell(sheet.subject, href=reverse("data_protection:sheet", args=[sheet.uuid])),
                sort="subject",
            ),
            Column(gettext_lazy("状态"), _build_status_cell),
            Column(gettext_lazy("类别"), lambda sheet: sheet.get_kind_display(), sort="kind"),
            Column(gettext_lazy("年份"), lambda sheet: str(sheet.year), sort="year"),
            Column(gettext_lazy("填表日期"), lambda sheet: to_local_date(sheet.made_at), sort="made_at"),
        ],
        actions={"controller": controller_action},
        default_post="controller",
        primary=Link(_("新增影响评估"), reverse("data_protection:new", args=[SheetKind.IMPACT]), "plus"),
        links=[
            Link(_("新增查看审批"), reverse("data_protection:new", args=[SheetKind.ACCESS])),
            Link(_("新增年度审计"), reverse("data_protection:new", args=[SheetKind.AUDIT])),
        ],
        export=Export(NOBODY),
    )
    context = {
        "assessed": sheets.filter(kind=SheetKind.IMPACT, approved=True).exists(),
        "provisions": rules.SHEET_PROVISIONS,
    }
    return serve_list(request, listing, "privacy/desk.html", context)


def _find_compliance_sheet_to_revise(request: Request, kind: str) -> Sheet | None:
    """Return the returned compliance sheet named by `?from=`, or else the viewer's latest unrevised one."""
    returned_sheets = gate.filter_visible(
        Sheet.objects.filter(kind=kind, approved=False), request.viewer, "read"
    ).order_by("pk")
    if requested_uuid := request.GET.get("from"):
        return next((sheet for sheet in returned_sheets if str(sheet.uuid) == requested_uuid), None)
    return returned_sheets.filter(build_returned_compliance_filter(request.viewer)).last()


@declare_page_access(verb=SET_RULES_PERMISSION, post=True)
def fill_compliance_sheet(request: Request, kind: str) -> HttpResponse:
    """Show the form for a new compliance sheet, prefilled from the latest of its kind if that was returned."""
    if kind not in SheetKind.values:
        raise Http404

    today = timezone.localdate()
    year = get_due_audit_year(today) if kind == SheetKind.AUDIT else today.year
    initial: dict[str, Any] = {"year": year}
    if returned_sheet := _find_compliance_sheet_to_revise(request, kind):
        initial = {
            "subject": returned_sheet.subject,
            "year": returned_sheet.year,
            "staff": returned_sheet.staff.split(),
        }
        initial |= json.loads(returned_sheet.answers)

    def save_compliance_sheet(form: ComplianceSheetForm) -> str:
        cleaned = dict(form.cleaned_data)
        answers = {name: cleaned.pop(name) for name in rules.QUESTIONS[kind]}
        sheet = actions.create_compliance_sheet(
            kind=kind, answers=answers, by=request.viewer, now=timezone.now(), **cleaned
        )
        return reverse("data_protection:sheet", args=[sheet.uuid])

    subject = ActionSubject(
        title=TITLE,
        url=reverse("data_protection:desk"),
        facts="privacy/new_facts.html",
        context=lambda: {
            "facts": queries.compute_compliance_sheet_statistics(kind, initial["year"]),
            "returned": returned_sheet,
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


def _list_compliance_sheet_history(sheet: Sheet) -> list[TimelineItem]:
    names = get_public_actor_names([sheet.made_by, sheet.decided_by])
    items = [TimelineItem(sheet.made_at, pgettext("history", "提交审核"), names.get(sheet.made_by, ""), icon="send")]
    if sheet.decided_at:
        title = _("批准") if sheet.approved else _("退回修改")
        icon = "check" if sheet.approved else "undo-2"
        items.append(TimelineItem(sheet.decided_at, title, names.get(sheet.decided_by, ""), sheet.note, icon=icon))
    if sheet.filed_on:
        items.append(TimelineItem(sheet.filed_on, _("已报送"), text=sheet.filed_with, icon="upload"))
    return items[::-1]


@declare_page_access(verb=SET_RULES_PERMISSION, post=True)
def show_compliance_sheet(request: Request, uuid: UUID) -> HttpResponse:
    """Show one compliance sheet with its next step: approval, filing or resubmission."""
    sheet = gate.get_visible_or_404(Sheet.objects.all(), request.viewer, "read", uuid=uuid)
    action_kwargs: dict[str, Any] = {"uuid": uuid, "by": request.viewer, "now": timezone.now()}
    is_involved = request.viewer.ref in {sheet.made_by, *sheet.staff.split()}
    sheet_actions = {
        "decide": Action(
            _("审批"),
            lambda form: actions.approve_or_return_compliance_sheet(**action_kwargs, **form.cleaned_data),
            SheetDecisionForm,
            guard=partial(actions.require_sheet_decidable, sheet, request.viewer),
            note=_("审批后不能更改。退回时请注明修改意见。"),
            button=_("提交审批结果"),
            icon="shield-check",
            intro="privacy/answers.html",
        ),
        "file": Action(
            _("登记报送"),
            lambda form: actions.record_audit_filing(**action_kwargs, **form.cleaned_data),
            AuditFilingForm,
            guard=partial(actions.require_audit_unfiled, sheet),
            note=_("请先打印并报送，再登记。保存后不能修改。"),
            icon="upload",
        ),
    }

    # `default_post` is the action for a form that is posted without naming one, as older pages did. Approving an
    # audit makes it `unfiled`, so a decision that is sent again must be recognised by its field and not taken for
    # the filing.
    posts_decision = "approved" in request.POST  # a field of `SheetDecisionForm`
    is_filing = sheet.unfiled and not posts_decision
    default_post = "file" if is_filing else "decide"
    record = Record(
        title=sheet.subject,
        url=request.path,
        parent=Link(TITLE, reverse("data_protection:desk")),
        template="privacy/sheet.html",
        may_hand_over=sheet.approved is None and is_involved,
        facts="privacy/sheet_facts.html",
        dated=sheet,
        context=lambda: {
            "row": sheet,
            "status": _build_status_cell(sheet),
            "decides": sheet_actions["decide"].is_offered,
            "sections": queries.build_compliance_sheet_sections(sheet),
            "history": _list_compliance_sheet_history(sheet),
        },
        default_post=default_post,
    )

    next_step: str | Link = "file" if sheet.unfiled else "decide"
    if sheet.approved is False:
        form_url = reverse("data_protection:new", args=[sheet.kind])
        next_step = Link(_("修改后重新提交"), f"{form_url}?from={sheet.uuid}", "pencil-line")

    print_link = Link(_("打印"), reverse("data_protection:sheet_pdf", args=[uuid]), "printer")
    return serve_record(request, record, sheet_actions, next_step=next_step, links=[print_link])


@declare_page_access(verb=SET_RULES_PERMISSION)
def download_compliance_sheet(request: Request, uuid: UUID) -> HttpResponse:
    """Download a compliance sheet as a PDF with lines for signatures."""
    sheet = gate.get_visible_or_404(Sheet.objects.all(), request.viewer, "print", uuid=uuid)
    return paper.render_sections_pdf(
        sheet.get_kind_display(),
        queries.build_compliance_sheet_sections(sheet),
        today=timezone.localdate(),
        signing=[_("填表人"), _("审批人")],
    )
