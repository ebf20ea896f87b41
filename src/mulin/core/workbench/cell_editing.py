"""Editing the cells of a staff list: one cell, a pasted block, one value for all selected rows, and taking that back.

Every change names the value that it replaces, so neither an edit nor its undo overwrites a colleague's.
"""

from __future__ import annotations

import json
from collections import Counter, defaultdict
from collections.abc import Callable, Iterable
from functools import partial
from typing import Any, NamedTuple

from django import forms
from django.contrib import messages
from django.core.exceptions import BadRequest, ValidationError
from django.db import transaction
from django.http import HttpRequest, HttpResponse, JsonResponse
from django.shortcuts import redirect
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core.forms.fields import TokenForm
from mulin.core.records.idempotency import claim_form_token
from mulin.core.refusals import Refusal, require
from mulin.core.workbench.action_pages import Action
from mulin.core.workbench.cell_stores import CellConflict, CellWrite, Outcomes, write_cells
from mulin.core.workbench.columns import CellEditor, CellOrder, Column
from mulin.core.workbench.list_request import FILL_COLUMN, ListRequest
from mulin.core.workbench.undo_offer import ListWithUndo
from mulin.core.workbench.undo_tokens import open_snapshots, seal_snapshots

SAVE_CELLS = "cells"
AS_BLOCK = "block"  # posted with changes of which all or none are to be saved
FIRST_ROWS = "first"  # posted with the block that fills an empty list, whose page is then loaded anew
OFFER_UNDO = "offer"  # posted with changes that are not applied, but offered as the undo of that block
NEW_ROW = "+"  # starts the key of a row that a block is to add
MAX_CHANGES = 1000
MAX_NAMED_ROWS = 100  # each is looked up by itself, while on SQLite other writers wait
_LONGEST_NAME = 100


class CellChange(NamedTuple):
    """A new value for the cell of a row, by its key, in the column of this name; `was` is the value it replaces.

    An undo has the `token` that its edit was given, if that changed more than the value.
    """

    key: str
    column: str
    value: str
    was: str
    token: str = ""


def _build_value_field(column: Column, editor: CellEditor) -> forms.Field:
    if editor.choices:
        return forms.ChoiceField(
            label=str(column.label), choices=[("", editor.blank_label), *editor.choices], required=False
        )
    return forms.CharField(label=str(column.label), max_length=editor.max_length, required=False)


def _build_undo(list_request: ListRequest, key: str, column: str, write: CellWrite) -> CellChange:
    token = seal_snapshots(list_request, key, column, write.snapshots) if write.snapshots else ""
    return CellChange(key, column, value=write.old, was=write.stored, token=token)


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


def _drop_surrogates(text: str) -> str:
    return text.encode("utf-8", "replace").decode()  # JSON may hold lone ones


def _build_order(list_request: ListRequest, row: Any, change: CellChange) -> CellOrder:
    column = _find_editable_column(list_request, change.column)
    if column is None or column.editor is None:
        raise Refusal(_("该单元格当前不可修改，请刷新页面。"))

    subject = None if row is None else column.editor.subject(row)
    if subject is None:  # the same block, pasted again without this row, would put every later line on the wrong person
        raise Refusal(_("该行已不可修改，可能已不在本列表中。请刷新页面，核对各行后再粘贴或填写。"))

    text = _drop_surrogates(change.value)
    if change.token:
        snapshots = open_snapshots(list_request, change.key, change.column, change.token)
        return CellOrder(column.editor, subject, column.name, text, change.was, snapshots)

    try:
        value = _build_value_field(column, column.editor).clean(text)
    except ValidationError as error:
        raise Refusal(" ".join(error.messages)) from error
    return CellOrder(column.editor, subject, column.name, value, change.was)


def _list_naming_columns(list_request: ListRequest) -> set[str]:
    return {column.name for column in list_request.listing.columns if column.names_new_row}


def _write_changes(
    list_request: ListRequest, changes: list[CellChange], rows_by_key: dict[str, Any], *, is_block: bool
) -> tuple[dict[int, CellOrder], Outcomes]:
    orders = {}
    refusals: Outcomes = {}
    naming_columns = _list_naming_columns(list_request)
    for position, change in enumerate(changes):
        # A name that adds its row, or takes that back, is no cell's value.
        if change.column in naming_columns and (change.key.startswith(NEW_ROW) if is_block else change.token):
            continue

        try:
            orders[position] = _build_order(list_request, rows_by_key.get(change.key), change)
        except Refusal as refusal:
            refusals[position] = refusal
    return orders, refusals | write_cells(orders, is_block=is_block)


def _describe_value(editor: CellEditor, value: str) -> dict[str, str]:
    return {"value": value, "text": editor.describe(value)}


def _describe_outcomes(
    list_request: ListRequest, keys: list[str], orders: dict[int, CellOrder], outcomes: Outcomes
) -> list[dict[str, str]]:
    """Return for each change the cell's value and text as they now are, or an error; nothing if it has no outcome."""
    results: list[dict[str, str]] = [{} for _key in keys]
    for position, outcome in outcomes.items():
        result = results[position]
        if isinstance(outcome, CellWrite | CellConflict):
            result.update(_describe_value(orders[position].editor, outcome.stored))
        if isinstance(outcome, Refusal):
            result["error"] = str(outcome)
            continue

        if outcome.remark:
            result["remark"] = outcome.remark
        if token := _build_undo(list_request, keys[position], orders[position].column, outcome).token:
            result["token"] = token
    return results


def _add_rows(list_request: ListRequest, keys: list[str]) -> dict[str, Any]:
    """Create the rows that a block's keys ask for, if the list takes any, and return them by those keys."""
    new_keys = [key for key in dict.fromkeys(keys) if key.startswith(NEW_ROW)]
    add_rows = list_request.listing.add_rows
    return dict(zip(new_keys, add_rows(len(new_keys)), strict=True)) if add_rows and new_keys else {}


def _add_named_rows(list_request: ListRequest, changes: list[CellChange]) -> tuple[dict[str, Any], Outcomes]:
    """Create the rows that a block names; return them by their keys, and each refusal at its row's first change."""
    namer = list_request.listing.row_namer
    if namer is None:
        return {}, {}

    naming_columns = _list_naming_columns(list_request)
    positions_by_key = defaultdict[str, list[int]](list)
    for position, change in enumerate(changes):
        if change.key.startswith(NEW_ROW):
            positions_by_key[change.key].append(position)
    too_many = _("一次最多新增 %(most)s 行，请分批操作。") % {"most": MAX_NAMED_ROWS}
    require(len(positions_by_key) <= MAX_NAMED_ROWS, too_many)

    rows = {}
    refusals: Outcomes = {}
    for key, positions in positions_by_key.items():
        names = (changes[position] for position in positions if changes[position].column in naming_columns)
        try:
            rows[key] = namer.add_row({name.column: _clean_name(name.value) for name in names})
        except Refusal as refusal:
            refusals[positions[0]] = refusal
    return rows, refusals


def _clean_name(typed: str) -> str:
    try:
        return str(forms.CharField(max_length=_LONGEST_NAME, required=False).clean(_drop_surrogates(typed)))
    except ValidationError as error:
        raise Refusal(" ".join(error.messages)) from error


def _describe_name(list_request: ListRequest, key: str, change: CellChange) -> dict[str, str]:
    """Return the result of a change that has added its row, with the token that takes the row back."""
    text = _clean_name(change.value)
    return {"value": text, "text": text, "token": seal_snapshots(list_request, key, change.column, (None, None))}


def _remove_named_rows(
    list_request: ListRequest, changes: list[CellChange], rows_by_key: dict[str, Any]
) -> dict[int, dict[str, str]]:
    """Take back the rows whose names are undone, after their cells; return the results by position."""
    namer = list_request.listing.row_namer
    naming_columns = _list_naming_columns(list_request)
    results_by_key: dict[str, dict[str, str]] = {}
    results = {}
    for position, change in enumerate(changes):
        if namer is None or change.column not in naming_columns or not change.token:
            continue

        try:
            open_snapshots(list_request, change.key, change.column, change.token)
            if change.key in rows_by_key and change.key not in results_by_key:
                namer.remove_row(rows_by_key[change.key])
        except Refusal as refusal:
            results_by_key[change.key] = {"error": str(refusal)}
        results[position] = results_by_key.setdefault(change.key, {"value": "", "text": ""})
    return results


def _apply_block(
    list_request: ListRequest, changes: list[CellChange], rows_by_key: dict[str, Any]
) -> list[dict[str, str]]:
    """Apply all changes or none; if any is refused, the results of the others are empty."""
    keys = [change.key for change in changes]
    with transaction.atomic():
        named_rows, name_refusals = _add_named_rows(list_request, changes)
        if name_refusals:
            transaction.set_rollback(True)
            return _describe_outcomes(list_request, keys, {}, name_refusals)

        new_rows = named_rows or _add_rows(list_request, keys)
        orders, outcomes = _write_changes(list_request, changes, rows_by_key | new_rows, is_block=True)
        refusals: Outcomes = {
            position: outcome for position, outcome in outcomes.items() if isinstance(outcome, Refusal)
        }
        if refusals:
            transaction.set_rollback(True)

    if refusals:
        for position, refusal in refusals.items():
            if isinstance(refusal, CellConflict):  # the value in the way may have been the block's own, now gone
                refusal.stored = orders[position].editor.read(orders[position].subject)
        return _describe_outcomes(list_request, keys, orders, refusals)

    keys = [list_request.get_row_key(new_rows[key]) if key in new_rows else key for key in keys]
    results = _describe_outcomes(list_request, keys, orders, outcomes)
    if not new_rows:
        return results

    for position, change in enumerate(changes):
        if position not in orders:
            results[position] = _describe_name(list_request, keys[position], change)

    if list_request.request.POST.get(FIRST_ROWS):
        counts = {"rows": len(new_rows), "n": len(changes)}
        messages.success(list_request.request, _("已新增 %(rows)s 行，共保存 %(n)s 格。") % counts)
        _show_remarks(list_request.request, (result.get("remark", "") for result in results))
    return [result | {"key": key} for result, key in zip(results, keys, strict=True)]


def _show_remarks(request: HttpRequest, remarks: Iterable[str]) -> None:
    for remark in dict.fromkeys(filter(None, remarks)):
        messages.warning(request, remark)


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

    _show_remarks(request, (result.get("remark", "") for result in results))


def _apply_changes(list_request: ListRequest, changes: list[CellChange]) -> list[dict[str, str]]:
    require(len(changes) <= MAX_CHANGES, _("一次最多修改 %(most)s 格，请分批操作。") % {"most": MAX_CHANGES})

    keys = [change.key for change in changes]
    rows_by_key = list_request.find_rows(key for key in keys if not key.startswith(NEW_ROW))
    if list_request.request.POST.get(AS_BLOCK):
        return _apply_block(list_request, changes, rows_by_key)

    orders, outcomes = _write_changes(list_request, changes, rows_by_key, is_block=False)
    results = _describe_outcomes(list_request, keys, orders, outcomes)
    for position, result in _remove_named_rows(list_request, changes, rows_by_key).items():
        results[position] = result
    return results


def save_posted_cells(list_request: ListRequest) -> HttpResponse:
    """Apply the posted `changes`; the script gets the results, and the undo button a message."""
    request = list_request.request
    changes = _parse_changes(request.POST.get("changes", ""))
    if request.POST.get(OFFER_UNDO):
        return ListWithUndo(request, list_request.build_query().urlencode(), json.dumps(changes))

    try:
        results = _apply_changes(list_request, changes)
    except Refusal as refusal:
        results = [{"error": str(refusal)}] * len(changes)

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
        form = TokenForm(*args)
        form.initial = {"value": editor.read(only_subject)} if only_subject else {}
        form.fields["value"] = _build_value_field(column, editor)
        return form

    def fill_cells(form: forms.Form) -> HttpResponse | None:
        require(key_by_subject, _("所选记录均不可修改此项。"))
        value = form.cleaned_data["value"]
        ordered_subjects = sorted(key_by_subject, key=lambda subject: subject.pk)
        orders = dict(enumerate(CellOrder(editor, subject, column.name, value) for subject in ordered_subjects))
        writes = {}
        with transaction.atomic():
            # The answer is a page, so a repeat comes here again.
            if claim_form_token(form.cleaned_data["key"], now=timezone.now()) is not None:
                messages.info(list_request.request, _("刚才已提交成功，未重复保存。"))
                return None

            for position, outcome in write_cells(orders, is_block=True).items():
                if isinstance(outcome, Refusal):
                    raise outcome
                writes[key_by_subject[ordered_subjects[position]]] = outcome

        undo = [
            _build_undo(list_request, key, column.name, write)
            for key, write in writes.items()
            if write.snapshots or write.old != write.stored
        ]
        messages.success(list_request.request, _("已修改 %(n)s 项。") % {"n": len(undo)})
        _show_remarks(list_request.request, (write.remark for write in writes.values()))
        if skipped := subjects.count(None):
            messages.warning(list_request.request, _("%(n)s 条记录不可修改此项，已跳过。") % {"n": skipped})
        if not undo:
            return None

        query = list_request.build_query()
        query.update(list_request.page_parameter)
        return ListWithUndo(list_request.request, query.urlencode(), json.dumps(undo))

    return Action(
        _("修改%(column)s") % {"column": column.label},
        fill_cells,
        build_form,
        note="" if only_subject else _("所选记录将统一改为此值，留空则清空。保存后可立即撤销。"),
        button=_("保存"),
        success="",
        edits=only_subject is not None,
    )
