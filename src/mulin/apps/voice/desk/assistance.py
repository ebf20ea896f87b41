"""The actions on a matter's page for assisting units (协办)."""

from __future__ import annotations

from datetime import datetime
from functools import partial
from typing import Any

from django import forms
from django.utils.translation import gettext as _

from mulin.apps.voice.actions import assistance
from mulin.apps.voice.actions.photos import read_uploaded_photos
from mulin.apps.voice.desk.act_days import add_act_day_field
from mulin.apps.voice.forms.corrections import AssistanceReportForm, AssistingUnitForm
from mulin.apps.voice.models import Matter
from mulin.apps.voice.queries.assistance import list_matter_assistance
from mulin.apps.voice.rules.assistance import ASSISTANCE_ASKED, ASSISTANCE_ENDED, ASSISTANCE_REPORTED
from mulin.apps.voice.rules.guards import require_step_possible
from mulin.core.gate import Viewer
from mulin.core.groups.queries import list_units_for_place
from mulin.core.workbench import Action

REPORT = "assist_report"


def build_assistance_actions(matter: Matter, viewer: Viewer, now: datetime) -> dict[str, Action]:
    """Return the actions for assisting units: a worker has all three, an assisting unit only its report."""
    arguments: dict[str, Any] = {"number": matter.thread.number, "by": viewer, "now": now}
    is_worker = viewer.can("matter.open", matter.place_path)

    assignments = [
        assignment
        for assignment in list_matter_assistance(matter)
        if is_worker or str(assignment.unit.uuid) in viewer.groups
    ]
    units = [assignment.unit for assignment in assignments]

    def build_adding_form(*form_args: Any) -> AssistingUnitForm:
        busy_units = {matter.holder, *(assignment.unit for assignment in assignments if not assignment.done)}
        free_units = [unit for unit in list_units_for_place(matter.place_path) if unit not in busy_units]
        return add_act_day_field(AssistingUnitForm(*form_args, units=free_units, label=_("协办内容（公开）")))

    def build_removal_form(*form_args: Any) -> AssistingUnitForm:
        return add_act_day_field(AssistingUnitForm(*form_args, units=units, label=_("原因（公开）")))

    def build_report_form(*form_args: Any) -> AssistanceReportForm:
        form = AssistanceReportForm(*form_args, units=units, label=_("协办情况（公开）"))
        if len(units) == 1 and not is_worker:
            form.fields["unit"].widget = forms.HiddenInput()
        return add_act_day_field(form) if is_worker else form

    def save_report(form: AssistanceReportForm) -> None:
        data: dict[str, Any] = form.cleaned_data | {"photos": read_uploaded_photos(form.cleaned_data)}
        assistance.report_assistance(**arguments, **data)

    actions = {}
    if assignments or is_worker:
        actions[REPORT] = Action(
            _("反馈协办情况"),
            save_report,
            build_report_form,
            guard=partial(require_step_possible, matter, ASSISTANCE_REPORTED),
            offered=bool(assignments),
            note=_("文字和照片将公开。事项仍由主办单位办结。"),
            icon="pencil-line",
            group=_("代单位录入") if is_worker else _("办理"),
        )
    if is_worker:
        actions["assist"] = Action(
            _("增加协办单位"),
            lambda form: assistance.add_assisting_unit(**arguments, **form.cleaned_data),
            build_adding_form,
            guard=partial(require_step_possible, matter, ASSISTANCE_ASKED),
            offered=matter.ends_at is None,
            note=_("系统按协办单位的派单方式发消息，未送达的列入待办。主办单位和办理时限不变，可随时取消协办。"),
            icon="users-round",
            group=_("跟进"),
        )
        actions["unassist"] = Action(
            _("取消协办"),
            lambda form: assistance.remove_assisting_unit(**arguments, **form.cleaned_data),
            build_removal_form,
            guard=partial(require_step_possible, matter, ASSISTANCE_ENDED),
            offered=bool(assignments),
            note=_("已收到协办通知的单位将收到取消通知。"),
            icon="minus",
            group=_("跟进"),
        )
    return actions
