"""The page on which a column is added, edited or deleted."""

from __future__ import annotations

from dataclasses import replace
from functools import partial
from uuid import UUID

from django.contrib import messages
from django.db import transaction
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from mulin.apps.rounds.actions.columns import add_column, delete_column, update_column
from mulin.apps.rounds.actions.reminders import set_reminder
from mulin.apps.rounds.desk.due_rows import DueRows
from mulin.apps.rounds.desk.formula_preview import FormulaPreview, build_formula_preview
from mulin.apps.rounds.desk.starting import list_handlers
from mulin.apps.rounds.desk.tables import build_table_subject
from mulin.apps.rounds.forms.answers import AnswersForm, AnswerSheet
from mulin.apps.rounds.forms.column import TICKS, ColumnDeletionForm, ColumnForm
from mulin.apps.rounds.forms.reminder import ReminderForm
from mulin.apps.rounds.models import TABLE_PERMISSION, Reminder, Table
from mulin.apps.rounds.queries.column_use import (
    count_cell_values,
    find_column,
    list_column_facts,
    list_tables_sharing_column,
)
from mulin.apps.rounds.queries.roll_values import get_asked_facts
from mulin.apps.rounds.rules.column_changes import convert_value
from mulin.apps.rounds.rules.column_types import DATE
from mulin.apps.rounds.rules.columns import Column
from mulin.apps.rounds.rules.formulas import format_formula, require_unused_column
from mulin.core import gate
from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.dates import to_local_date
from mulin.core.imports.column_preview import list_samples
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import INVALID_FORM_STATUS, refusal_as_form_error
from mulin.core.workbench import Action, serve_action
from mulin.core.workbench.action_pages import get_requested_action


def _serve_deletion(request: Request, table: Table, column: Column, row_count: int) -> HttpResponse:
    def delete(form: ColumnDeletionForm) -> None:
        delete_column(table=table, key=column.key, by=request.viewer, now=timezone.now(), **form.cleaned_data)

    subject = build_table_subject(table, column.title)
    action = Action(
        _("删除此列"),
        delete,
        partial(ColumnDeletionForm, row_count=row_count),
        guard=partial(require_unused_column, column, table.columns),
        note=_("未勾选彻底删除的，可在“更多操作”中连同内容一起恢复。居民档案和已生成的诉求不受影响。"),
        success=_("已删除。"),
    )
    return serve_action(request, subject, action, "delete")


def _warn_of_mismatches(request: Request, preview: FormulaPreview) -> None:
    if count := len(preview.mismatches):
        message = ngettext(
            "有 %(n)s 行原来手填的数与公式的结果不同，现以公式为准。取消勾选“用公式算”即可恢复。",
            "有 %(n)s 行原来手填的数与公式的结果不同，现以公式为准。取消勾选“用公式算”即可恢复。",
            count,
        )
        messages.warning(request, message % {"n": count})


def _build_reminder_form(request: Request, table: Table, key: str) -> ReminderForm:
    reminder = table.reminders.filter(column=key).first() or Reminder(handler=request.viewer.ref)
    handlers = list_handlers(request.viewer, [table.place_path], timezone.now())
    if reminder.handler:  # she may be of the office, and must not be dropped unasked
        handlers = get_public_actor_names([reminder.handler]) | handlers

    data = request.POST if request.method == "POST" else None
    other_columns = [column for column in table.columns if column.key != key]
    return ReminderForm(data, reminder=reminder, other_columns=other_columns, handlers=handlers)


def _save_reminder(request: Request, table: Table, key: str, form: ReminderForm) -> None:
    """Set a column's reminder; in the other tables that share the column it is their community's to claim."""
    terms = form.read_terms()
    for shared_table in list_tables_sharing_column(table, key):
        own_terms = replace(terms, handler="") if terms and shared_table != table else terms
        set_reminder(table=shared_table, key=key, terms=own_terms, by=request.viewer, now=timezone.now())


@transaction.atomic
def _save_column(
    request: Request, table: Table, form: ColumnForm, reminder_form: ReminderForm, *, is_new: bool
) -> None:
    change = form.read_change()
    preview = build_formula_preview(table, change.column) if change.column.formula and form.value_counts else None
    if is_new:
        add_column(table=table, change=change, by=request.viewer, now=timezone.now())
    elif report_count := update_column(table=table, change=change, by=request.viewer, now=timezone.now()):
        messages.success(request, _("已生成 %(n)s 条诉求。") % {"n": report_count})
    if change.column.kind == DATE and not change.column.fact:
        _save_reminder(request, table, change.column.key, reminder_form)
    messages.success(request, _("已保存。"))
    if preview:
        _warn_of_mismatches(request, preview)
    if form.column.formula and not change.column.formula:  # she may want to type it again
        formula = format_formula(form.column, table.columns)
        messages.info(request, _("此列改为手填，不再按公式 %(formula)s 计算。") % {"formula": formula})

    converts_cells = form.column.kind != change.column.kind and not (form.column.secret or preview)
    values = form.value_counts if converts_cells else {}
    misfits = [value for value in values if convert_value(value, form.column, change.column, change.moves) is None]
    if misfits:
        warning = _("%(n)s 格与新的类型不符，已按原文保留，不计入合计，如：%(values)s。")
        count = sum(values[value] for value in misfits)
        messages.warning(request, warning % {"n": count, "values": _("；").join(list_samples(misfits))})


def _build_preview(column: Column) -> AnswersForm:
    columns = [column] if column.label else []
    return AnswersForm(sheet=AnswerSheet(columns=columns, facts=get_asked_facts(columns)), prefix="preview")


@declare_page_access(verb=TABLE_PERMISSION, post=True)
def edit_column(request: Request, uuid: UUID) -> HttpResponse:
    """Edit or delete the column that `?key=` names, or add one."""
    viewer = request.viewer
    table = gate.get_visible_or_404(Table.objects.all(), viewer, "read", uuid=uuid)
    key = request.GET.get("key", "")
    column = find_column(table, key)
    if key and column is None:
        messages.warning(request, _("该列已删除。"))
        return redirect("rounds:round", uuid)

    tables = list_tables_sharing_column(table, key)
    own_tables = [shared_table for shared_table in tables if viewer.can(TABLE_PERMISSION, shared_table.place_path)]
    value_counts = count_cell_values(own_tables, key)
    if column and get_requested_action(request) == "delete":
        return _serve_deletion(request, table, column, sum(value_counts.values()))

    facts = list_column_facts(table, viewer)
    build_form = partial(ColumnForm, column=column, columns=table.columns, facts=facts, value_counts=value_counts)
    form = build_form(request.POST if request.method == "POST" else None)
    reminder_form = _build_reminder_form(request, table, key)
    if step := request.POST.get("step"):
        form = build_form(None, draft=form.build_draft(step))
    elif form.is_valid() and reminder_form.is_valid():
        with refusal_as_form_error(form):
            _save_column(request, table, form, reminder_form, is_new=column is None)
            return redirect("rounds:column" if "again" in request.POST else "rounds:round", uuid)

    draft_column = form.build_column()
    context = {
        "table": table,
        "column": column,
        "heading": _("编辑列") if column else _("新增列"),
        "form": form,
        "reminder_form": reminder_form,
        "due_today": DueRows(table, to_local_date(timezone.now())).describe_column(key),
        "ticks": TICKS.values(),
        "is_shared": len(tables) > 1,
        "preview": _build_preview(draft_column),
        "formula_preview": build_formula_preview(table, draft_column) if draft_column.formula else None,
        "formula_problem": form.explain_refused_formula() if step == "preview" else "",
    }
    return render(request, "rounds/column.html", context, status=INVALID_FORM_STATUS if form.is_bound else 200)
