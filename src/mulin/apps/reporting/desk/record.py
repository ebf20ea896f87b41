"""The staff page of one mandatory report."""

from __future__ import annotations

from functools import partial
from typing import Any

from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.reporting import actions
from mulin.apps.reporting.desk.listing import TITLE, build_report_status_cell
from mulin.apps.reporting.forms import DismissReportForm, ReportMadeForm
from mulin.apps.reporting.models import Report
from mulin.apps.reporting.policies import CARE_WORK_PERMISSION
from mulin.apps.reporting.rules import PROVISIONS
from mulin.core import gate
from mulin.core.access.actor_names import get_actor_names_with_residents
from mulin.core.access.second_person import describe_second_person
from mulin.core.dates import drop_unknown_time, to_act_moment
from mulin.core.gate import Viewer
from mulin.core.records.day_corrections import mark_late_entry
from mulin.core.web.pages import Request
from mulin.core.workbench import Action, Link, Record, TimelineItem, serve_record


def _describe_checker(report: Report) -> str:
    return describe_second_person(
        CARE_WORK_PERMISSION, report.place.path, lambda viewer: viewer.ref == report.noted_by, hands_over=False
    )


def _build_breadcrumb_parent_link(viewer: Viewer) -> Link:
    page_name = "reporting:desk" if viewer.can_somewhere(CARE_WORK_PERMISSION) else "reporting:new"
    return Link(TITLE, reverse(page_name))


def _list_report_history(report: Report) -> list[TimelineItem]:
    names = get_actor_names_with_residents([report.noted_by, report.closed_by])
    seen_at = drop_unknown_time(to_act_moment(report.seen_on, report.noted_at))
    opening = mark_late_entry(_("登记情况"), seen_at, report.noted_at)
    items = [TimelineItem(seen_at, opening, names.get(report.noted_by, ""), quote=report.words.text, icon="inbox")]
    alerts = (
        (report.duty_alerted_at, _("已向值班人员发出提醒")),
        (report.secretary_alerted_at, _("已向书记发出提醒")),
    )
    for sent_at, title in alerts:
        if sent_at:
            items.insert(0, TimelineItem(sent_at, title, icon="send"))

    if report.closed_at and report.outcome:
        if report.authority:
            title = _("已向%(authority)s报告") % {"authority": report.get_authority_display()}
            icon = "check"
        else:
            title = _("核实后撤销")
            icon = "undo-2"

        done_at = drop_unknown_time(report.reported_at or to_act_moment(report.checked_on, report.closed_at))
        title = mark_late_entry(title, done_at, report.closed_at)
        closing = TimelineItem(done_at, title, names.get(report.closed_by, ""), report.outcome.text, icon=icon)
        items.insert(0, closing)  # latest first

    return items


def serve_staff_mandatory_report_page(request: Request, report: Report) -> HttpResponse:
    viewer = request.viewer
    action_kwargs: dict[str, Any] = {"uuid": report.uuid, "by": viewer, "now": timezone.now()}
    report_actions = {
        "report": Action(
            _("登记报告结果"),
            lambda form: actions.record_report_to_authority(**action_kwargs, **form.cleaned_data),
            partial(ReportMadeForm, kind=report.kind),
            guard=partial(actions.require_report_open, report),
            note=_("请先报告，再登记。记录不公开，保存后不能修改。"),
            button=_("已报告，保存"),
            icon="check",
            intro="reporting/calls.html",
        )
    }
    if gate.has_permission(viewer, CARE_WORK_PERMISSION, report):
        report_actions["dismiss"] = Action(
            _("核实后撤销"),
            lambda form: actions.dismiss_mandatory_report(**action_kwargs, **form.cleaned_data),
            DismissReportForm,
            guard=partial(actions.require_report_dismissable, report, viewer),
            note=_("仅用于误登或重复登记，须由登记人以外的同事核实。撤销后不能恢复。"),
            icon="undo-2",
        )

    default_post = "dismiss" if "dismiss" in request.POST else "report"
    record = Record(
        title=report.get_kind_display(),
        url=request.path,
        parent=_build_breadcrumb_parent_link(viewer),
        template="reporting/record.html",
        facts="reporting/facts.html",
        dated=report,
        context=lambda: {
            "row": report,
            "status": build_report_status_cell(report),
            "history": _list_report_history(report),
            "provisions": PROVISIONS,
            "checker": _describe_checker(report)
            if "dismiss" in report_actions and report.noted_by == viewer.ref
            else "",
        },
        default_post=default_post,
    )
    return serve_record(request, record, report_actions, next_step="report")
