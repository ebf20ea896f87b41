"""The page on which a column is added, edited or deleted."""

from __future__ import annotations

from functools import partial
from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.columns import add_column, delete_column, update_column
from mulin.apps.rounds.desk.rounds import build_table_subject
from mulin.apps.rounds.forms.answers import AnswersForm, AnswerSheet
from mulin.apps.rounds.forms.column import TICKS, ColumnDeletionForm, ColumnForm
from mulin.apps.rounds.models import ROUND_PERMISSION, Round
from mulin.apps.rounds.queries.column_use import (
    count_cell_values,
    find_column,
    list_column_facts,
    list_tables_sharing_column,
)
from mulin.apps.rounds.queries.roll_values import get_asked_facts
from mulin.apps.rounds.rules.questions import RoundQuestion
from mulin.core import gate
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import INVALID_FORM_STATUS, refusal_as_form_error
from mulin.core.workbench import Action, serve_action
from mulin.core.workbench.action_pages import get_requested_action


def _serve_deletion(request: Request, round_: Round, column: RoundQuestion, row_count: int) -> HttpResponse:
    def delete(form: ColumnDeletionForm) -> None:
        delete_column(round_=round_, key=column.key, by=request.viewer, now=timezone.now(), **form.cleaned_data)

    subject = build_table_subject(round_, column.title)
    action = Action(
        _("删除此列"),
        delete,
        partial(ColumnDeletionForm, row_count=row_count),
        note=_("未勾选彻底删除的，可在“更多操作”中连同内容一起恢复。居民档案和已生成的诉求不受影响。"),
        success=_("已删除。"),
    )
    return serve_action(request, subject, action, "delete")


def _save_column(request: Request, round_: Round, form: ColumnForm, *, is_new: bool) -> None:
    change = form.read_change()
    if is_new:
        add_column(round_=round_, change=change, by=request.viewer, now=timezone.now())
    elif report_count := update_column(round_=round_, change=change, by=request.viewer, now=timezone.now()):
        messages.success(request, _("已生成 %(n)s 条诉求。") % {"n": report_count})
    messages.success(request, _("已保存。"))


def _build_preview(question: RoundQuestion) -> AnswersForm:
    questions = [question] if question.label else []
    return AnswersForm(sheet=AnswerSheet(questions=questions, facts=get_asked_facts(questions)), prefix="preview")


@declare_page_access(verb=ROUND_PERMISSION, post=True)
def edit_column(request: Request, uuid: UUID) -> HttpResponse:
    """Edit or delete the column that `?key=` names, or add one."""
    viewer = request.viewer
    round_ = gate.get_visible_or_404(Round.objects.all(), viewer, "read", uuid=uuid)
    key = request.GET.get("key", "")
    column = find_column(round_, key)
    if key and column is None:
        messages.warning(request, _("该列已删除。"))
        return redirect("rounds:round", uuid)

    tables = list_tables_sharing_column(round_, key)
    own_tables = [table for table in tables if viewer.can(ROUND_PERMISSION, table.place_path)]
    value_counts = count_cell_values(own_tables, key)
    if column and get_requested_action(request) == "delete":
        return _serve_deletion(request, round_, column, sum(value_counts.values()))

    facts = list_column_facts(round_, viewer)
    build_form = partial(ColumnForm, column=column, columns=round_.questions, facts=facts, value_counts=value_counts)
    form = build_form(request.POST if request.method == "POST" else None)
    if step := request.POST.get("step"):
        form = build_form(None, draft=form.build_draft(step))
    elif form.is_valid():
        with refusal_as_form_error(form):
            _save_column(request, round_, form, is_new=column is None)
            return redirect("rounds:column" if "again" in request.POST else "rounds:round", uuid)

    context = {
        "round": round_,
        "column": column,
        "heading": _("编辑列") if column else _("新增列"),
        "form": form,
        "ticks": TICKS.values(),
        "is_shared": len(tables) > 1,
        "preview": _build_preview(form.build_question()),
    }
    return render(request, "rounds/column.html", context, status=INVALID_FORM_STATUS if form.is_bound else 200)
