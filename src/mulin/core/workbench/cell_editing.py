"""Editing the cells of a staff list: one cell, a pasted block, one value for all selected rows, and taking that back.

Every change names the value that it replaces, so neither an edit nor its undo overwrites a colleague's.
"""

from __future__ import annotations

import json
from collections import Counter, defaultdict
from collections.abc import Callable
from functools import partial
from typing import Any, NamedTuple

from django import forms
from django.contrib import messages
from django.core.exceptions import BadRequest, ValidationError
from django.db import transaction
from django.db.models import Model
from django.http import HttpRequest, HttpResponse, JsonResponse
from django.shortcuts import redirect
from django.utils.translation import gettext as _

from mulin.core.forms.concurrent_edits import describe_edit_conflict
from mulin.core.refusals import Changed, Refusal, require
from mulin.core.workbench.action_pages import Action
from mulin.core.workbench.columns import CellEditor, Column
from mulin.core.workbench.list_request import FILL_COLUMN, ListRequest
from mulin.core.workbench.undo_offer import ListWithUndo
from mulin.core.workbench.undo_tokens import open_snapshots, seal_snapshots

SAVE_CELLS = "cells"
AS_BLOCK = "block"  # posted with changes of which all or none are to be saved
MAX_CHANGES = 1000  # enough to undo the largest 批量修改
MAX_BLOCK_CELLS = 200  # on SQLite every other writer waits while a block is saved


class CellChange(NamedTuple):
    """A new value for the cell of a row, by its key, in the column of this name; `was` is the value it replaces.

    An undo has the `token` that its edit was given, if that changed more than the value.
    """

    key: str
    column: str
    value: str
    was: str
    token: str = ""


class CellTarget(NamedTuple):
    """Where a change is stored."""

    column: Column
    editor: CellEditor
    subject: Model


class CellWrite(NamedTuple):
    """A cell's value before and after a change, and what its editor has to say about it.

    `snapshots` are the editor's from before and after, if they differ.
    """

    old: str
    stored: str
    remark: str
    snapshots: tuple[Any, Any] | None = None


class CellConflict(Changed):
    """Raised when a cell no longer holds the value that a change was to replace."""

    def __init__(self, editor: CellEditor, stored: str, submitted: str) -> None:
        super().__init__(describe_edit_conflict(editor.describe(stored), editor.describe(submitted)))
        self.stored = stored


def _build_value_field(column: Column, editor: CellEditor) -> forms.Field:
    if editor.choices:
        return forms.ChoiceField(
            label=str(column.label), choices=[("", editor.blank_label), *editor.choices], required=False
        )
    return forms.CharField(label=str(column.label), max_length=editor.max_length, required=False)


def _lock_subject(subject: Model) -> Model:
    """Lock and reload a cell's subject: the record that holds its value, which need not be the list's row."""
    locked = type(subject)._base_manager.select_for_update(no_key=True).filter(pk=subject.pk).first()
    if locked is None:
        raise Refusal(_("该行已删除。"))
    return locked


def _write_cell(editor: CellEditor, subject: Model, value: str, expected_value: str | None) -> CellWrite:
    """Store a value if the cell still holds `expected_value`, or with None in any case."""
    with transaction.atomic():
        locked = _lock_subject(subject)
        old = editor.read(locked)
        # A cell that already holds the new value is no conflict.
        if expected_value is not None and old not in {expected_value, value}:
            raise CellConflict(editor, old, value)

        if old == value:
            return CellWrite(old, old, "")

        before = editor.snapshot(locked)
        outcome = editor.write(locked, value)
        remark = outcome if isinstance(outcome, str) else ""

        written = _lock_subject(subject)  # read again, to see what the editor really stored
        after = editor.snapshot(written)
        return CellWrite(old, editor.read(written), remark, (before, after) if before != after else None)


def _restore_cell(editor: CellEditor, subject: Model, change: CellChange, snapshots: tuple[Any, Any]) -> CellWrite:
    """Take back the edit between two snapshots, if the cell still holds the value that the edit left."""
    before, after = snapshots
    with transaction.atomic():
        locked = _lock_subject(subject)
        old = editor.read(locked)
        if old == change.value and editor.snapshot(locked) == before:  # the undo was sent twice
            return CellWrite(old, old, "")
        if old != change.was or editor.restore is None:
            raise CellConflict(editor, old, change.value)

        outcome = editor.restore(locked, change.value, before, after)
        remark = outcome if isinstance(outcome, str) else ""
        return CellWrite(old, editor.read(_lock_subject(subject)), remark)


def _build_undo_token(list_request: ListRequest, key: str, column: Column, write: CellWrite) -> str:
    return seal_snapshots(list_request, key, column.name, write.snapshots) if write.snapshots else ""


def _parse_changes(text: str) -> list[CellChange]:
    try:
        changes = [CellChange(*values) for values in json.loads(text)]
    except (ValueError, TypeError, RecursionError) as error:
        raise BadRequest from error

    is_text = all(isinstance(part, str) for change in changes for part in change)
    if not is_text or not changes:
        raise BadRequest
    return changes


def _find_editable_column(list_request: ListRequest, name: str | None) -> Column | None:
    return next((column for column in list_request.editable_columns if column.name == name), None)


def _find_target(list_request: ListRequest, row: Any, column_name: str) -> CellTarget | None:
    column = _find_editable_column(list_request, column_name)
    if column is None or column.editor is None or row is None:
        return None

    subject = column.editor.subject(row)
    return None if subject is None else CellTarget(column, column.editor, subject)


def _describe_value(editor: CellEditor, value: str) -> dict[str, str]:
    return {"value": value, "text": editor.describe(value)}


def _apply_change(list_request: ListRequest, target: CellTarget | None, change: CellChange) -> dict[str, str]:
    """Apply one change; return the cell's value and text as they now are, or an error."""
    if target is None:
        return {"error": _("该单元格当前不可修改，请刷新页面。")}

    column, editor, subject = target
    try:
        storable_text = change.value.encode("utf-8", "replace").decode()  # JSON may hold lone surrogates
        if change.token:
            snapshots = open_snapshots(list_request, change.key, change.column, change.token)
            write = _restore_cell(editor, subject, change._replace(value=storable_text), snapshots)
        else:
            value = _build_value_field(column, editor).clean(storable_text)
            write = _write_cell(editor, subject, value, expected_value=change.was)
    except ValidationError as error:
        return {"error": " ".join(error.messages)}
    except CellConflict as conflict:
        return {"error": str(conflict), **_describe_value(editor, conflict.stored)}
    except Refusal as refusal:
        return {"error": str(refusal)}

    result = _describe_value(editor, write.stored)
    if write.remark:
        result["remark"] = write.remark
    if token := _build_undo_token(list_request, change.key, column, write):
        result["token"] = token
    return result


def _lock_in_order(subjects: list[Model]) -> None:
    """Lock a block's subjects in a fixed order, so that blocks pasted into differently sorted lists cannot deadlock."""
    keys_by_model = defaultdict(set)
    for subject in subjects:
        keys_by_model[type(subject)].add(subject.pk)

    for model in sorted(keys_by_model, key=lambda model: model.__name__):
        rows = model._base_manager.select_for_update(no_key=True).filter(pk__in=keys_by_model[model])
        list(rows.order_by("pk").values_list("pk"))


def _apply_block(
    list_request: ListRequest, changes: list[tuple[CellTarget | None, CellChange]]
) -> list[dict[str, str]]:
    """Apply all changes or none; if any is refused, the results of the others are empty."""
    with transaction.atomic():
        _lock_in_order([target.subject for target, _change in changes if target])
        # A refusal does not end the loop, so that one attempt shows all of a colleague's changes.
        results = [_apply_change(list_request, target, change) for target, change in changes]
        if not any("error" in result for result in results):
            return results
        transaction.set_rollback(True)

    for (target, _change), result in zip(changes, results, strict=True):
        if "error" not in result:
            result.clear()
        elif target and "value" in result:  # the value in the way may have been the block's own, which is now gone
            result.update(_describe_value(target.editor, target.editor.read(target.subject)))
    return results


def _report_undo(request: HttpRequest, results: list[dict[str, str]]) -> None:
    """Say how many cells were restored, and what was not and why."""
    failures = [result for result in results if "error" in result]
    if undone_count := sum("error" not in result for result in results if result):
        messages.success(request, _("已撤销 %(n)s 项修改。") % {"n": undone_count})

    # Only a conflict comes with the cell's value.
    if conflict_count := sum("value" in failure for failure in failures):
        messages.warning(request, _("%(n)s 项此后又被修改，未撤销。") % {"n": conflict_count})
    counts_by_reason = Counter(failure["error"] for failure in failures if "value" not in failure)
    for reason, count in counts_by_reason.items():
        messages.warning(request, _("%(n)s 项未撤销：%(reason)s") % {"n": count, "reason": reason})

    for remark in dict.fromkeys(result["remark"] for result in results if "remark" in result):
        messages.warning(request, remark)


def _apply_changes(list_request: ListRequest, changes: list[CellChange]) -> list[dict[str, str]]:
    is_block = bool(list_request.request.POST.get(AS_BLOCK))
    limit = MAX_BLOCK_CELLS if is_block else MAX_CHANGES
    if len(changes) > limit:
        return [{"error": _("一次最多修改 %(most)s 格，请分批操作。") % {"most": limit}}] * len(changes)

    rows_by_key = list_request.find_rows(change.key for change in changes)
    targeted_changes = [
        (_find_target(list_request, rows_by_key.get(change.key), change.column), change) for change in changes
    ]
    if is_block:
        return _apply_block(list_request, targeted_changes)
    return [_apply_change(list_request, target, change) for target, change in targeted_changes]


def save_posted_cells(list_request: ListRequest) -> HttpResponse:
    """Apply the posted `changes`; the script gets the results, and the undo button a message."""
    request = list_request.request
    results = _apply_changes(list_request, _parse_changes(request.POST.get("changes", "")))

    if not request.accepts("text/html"):
        return JsonResponse({"results": results})

    _report_undo(request, results)

    back = request.POST.get("back", "")
    back_path, _question_mark, _query = back.partition("?")
    is_this_list = back_path == request.path and back.isprintable()
    return redirect(back if is_this_list else list_request.build_url())


def find_fill_builder(list_request: ListRequest) -> Callable[[list[Any]], Action] | None:
    """Return what builds the action 批量修改 for the column that the request names; None if that cannot be edited."""
    column = _find_editable_column(list_request, list_request.request.GET.get(FILL_COLUMN))
    if column is None or column.editor is None:
        return None
    return partial(_build_fill_action, list_request, column, column.editor)


def _build_fill_action(list_request: ListRequest, column: Column, editor: CellEditor, rows: list[Any]) -> Action:
    # Rows that share a subject, as the residents of a flat share its use, are changed once.
    subjects = [editor.subject(row) for row in rows]  # None for a row in which this cell cannot be edited
    key_by_subject = {
        subject: list_request.get_row_key(row) for subject, row in zip(subjects, rows, strict=True) if subject
    }
    only_subject = subjects[0] if len(rows) == 1 else None

    def build_form(*args: Any) -> forms.Form:
        form = forms.Form(*args)
        form.initial = {"value": editor.read(only_subject)} if only_subject else {}
        form.fields["value"] = _build_value_field(column, editor)
        return form

    def fill_cells(form: forms.Form) -> HttpResponse | None:
        require(key_by_subject, _("所选记录均不可修改此项。"))
        undo = []
        remarks: list[str] = []
        with transaction.atomic():
            for subject in sorted(key_by_subject, key=lambda subject: subject.pk):
                write = _write_cell(editor, subject, form.cleaned_data["value"], expected_value=None)
                if write.remark:
                    remarks.append(write.remark)

                key = key_by_subject[subject]
                token = _build_undo_token(list_request, key, column, write)
                if token or write.old != write.stored:
                    undo.append(CellChange(key, column.name, value=write.old, was=write.stored, token=token))

        messages.success(list_request.request, _("已修改 %(n)s 项。") % {"n": len(undo)})
        for remark in dict.fromkeys(remarks):
            messages.warning(list_request.request, remark)
        if skipped := subjects.count(None):
            messages.warning(list_request.request, _("%(n)s 条记录不可修改此项，已跳过。") % {"n": skipped})
        if not undo:
            return None
        return ListWithUndo(list_request.request, list_request.build_query().urlencode(), json.dumps(undo))

    return Action(
        _("修改%(column)s") % {"column": column.label},
        fill_cells,
        build_form,
        note="" if only_subject else _("所选记录将统一改为此值，留空则清空。保存后可立即撤销。"),
        button=_("保存"),
        success="",
        edits=only_subject is not None,
    )
