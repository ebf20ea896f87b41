"""A community's submission of a collected form, and the office's joining of all submissions into one file."""

from __future__ import annotations

import json
import re
from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime
from decimal import Decimal
from uuid import UUID

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.apps.sheets.actions.fills import confirm_proposed_setup, log_form_handover, mark_form_fill_done
from mulin.apps.sheets.models import Answer, Collection, Fill
from mulin.apps.sheets.queries import files, submissions
from mulin.apps.sheets.queries.fills import list_people_in_filled_form
from mulin.apps.sheets.queries.form_loading import OpenForm
from mulin.apps.sheets.queries.plan import CellFormatter, FillPlan, PlannedRow
from mulin.apps.sheets.queries.plan_builders import compute_form_fill_values
from mulin.apps.sheets.rules.setup import HOUSEHOLD_SERIAL, FormSetup, RowMode
from mulin.apps.sheets.rules.value_formats import WrittenValue
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people.models import SENSITIVE
from mulin.core.places.queries import find_subdistrict
from mulin.core.refusals import Refusal, require
from mulin.engines.workbook import Filled

# Headings of ratios, averages, telephones and codes, whose numbers have no meaningful sum.
_NOT_ADDED_UP = re.compile("[率比均]|电话|手机|[代编]码")


def submit_requested_form_to_office(*, fill: Fill, opened: OpenForm, by: Viewer, now: datetime) -> None:
    """Submit a community's filled form to the office, which freezes its people, its counts or its own rows."""
    gate.require_permission(by, "change", fill)
    if fill.collection is None:
        raise Refusal(_("街道已结束收表。"))

    plan = compute_form_fill_values(opened, log=opened.setup.is_submission)
    require(not plan.refusal, plan.refusal)
    blank = submissions.open_collected_form(fill.collection, by, now)
    rows = submissions.list_submitted_rows(blank, opened, plan)
    # A trial run, which refuses now any value that the office's file cannot take.
    _write_joined_file(blank, rows)

    subdistrict = find_subdistrict()
    setup = replace(
        confirm_proposed_setup(opened.setup, plan),
        recipient=subdistrict.name if subdistrict else "",
        purpose=fill.title,
    )
    is_counts = setup.mode == RowMode.COUNTS
    gaps = submissions.summarize_gaps(fill, opened, plan, rows)
    with transaction.atomic():
        answer = Answer.objects.select_for_update().filter(collection=fill.collection, place=fill.place).first()
        if answer is None or answer.collection.closed_at:
            raise Refusal(_("街道已结束收表。"))
        if answer.fill_id == fill.pk:  # submitted already
            return

        log_form_handover(opened, FillPlan(rows), setup.recipient, setup.purpose)
        mark_form_fill_done(fill, replace(opened, setup=setup, now=now), plan)
        fill.file = b""
        fill.figures = submissions.serialize_figures(rows) if is_counts else ""
        keeps_own_rows = setup.is_submission and not is_counts  # the community completed the file itself
        fill.submitted_rows = submissions.encrypt_rows(rows) if keeps_own_rows else b""
        fill.gaps = json.dumps(gaps, ensure_ascii=False)
        fill.save(update_fields=["file", "figures", "submitted_rows", "gaps"])

        _delete_submitted_rows(answer)
        answer.fill = fill
        answer.returned_for = ""
        answer.save(update_fields=["fill", "returned_for"])


def return_submitted_form_to_community(*, answer: Answer, reason: str, by: Viewer) -> None:
    """Send a submitted form back to its community, whose task it becomes again."""
    gate.require_permission(by, "steer", answer.collection)
    require(answer.collection.closed_at is None, _("街道已结束收表。"))
    require(answer.fill_id, _("该社区尚未报送。"))

    with transaction.atomic():
        _delete_submitted_rows(answer)
        Answer.objects.filter(pk=answer.pk).update(fill=None, returned_for=reason)


def _delete_submitted_rows(answer: Answer) -> None:
    """Delete the rows of a submission that is replaced or sent back; the community has its own file."""
    Fill.objects.filter(pk__in=Answer.objects.filter(pk=answer.pk).values("fill")).update(submitted_rows=b"")


def merge_submitted_community_forms(
    *,
    collection: Collection,
    recipient: str,
    purpose: str,
    by: Viewer,
    now: datetime,
    only: Answer | None = None,
    in_old_format: bool = False,
) -> tuple[files.Download, list[UUID]]:
    """Merge the submitted forms, or `only` one, into one file; log its release; return it and the people named."""
    gate.require_permission(by, "steer", collection)
    answers = collection.answers.exclude(fill=None).select_related("fill__place").defer("fill__file")
    if only:
        answers = answers.filter(pk=only.pk)
    fills = [answer.fill for answer in answers.order_by("place__kind", "place_path") if answer.fill]
    require(fills, _("暂无社区报送。"))

    blank = submissions.open_collected_form(collection, by, now)
    rows: list[PlannedRow] = []
    for fill in fills:
        if blank.setup.mode == RowMode.COUNTS:
            _add_figures(rows, submissions.parse_figures(fill.figures))
        else:
            rows += _continue_household_numbers(blank, rows, _load_community_rows(blank, fill))

    file_name = f"{only.place.name}-{collection.file_name}" if only else collection.file_name
    download = files.build_file_download(blank, _write_joined_file(blank, rows), file_name, in_old_format=in_old_format)
    joined_plan = FillPlan(rows)
    log_form_handover(blank, joined_plan, recipient, purpose)
    return download, joined_plan.people


def _write_joined_file(blank: OpenForm, rows: list[PlannedRow]) -> Filled:
    """Write rows into the blank form; refuse rather than lose a value that it does not take."""
    joined_plan = FillPlan(rows)
    joined_plan.blanks = CellFormatter(blank, joined_plan).get_blank_values()
    filled = files.write_filled_file(blank, joined_plan)

    too_long_values = [problem for problem in filled.problems if problem.reason == "too-long"]
    if too_long_values:
        problem = too_long_values[0]
        message = _("汇总表 %(cell)s 的内容有 %(length)s 个字，超出表格限制，请精简后重新报送。")
        raise Refusal(message % {"cell": problem.cell, "length": len(str(problem.wanted))})
    return filled


def _add_figures(joined_rows: list[PlannedRow], rows: Sequence[PlannedRow]) -> None:
    """Add a community's counts to the merged table; a cell is unknown if any community's value is unknown."""
    # `row.row` is a row's number in the form, or 0 for a new row, which is always appended.
    joined_by_number = {row.row: row for row in joined_rows if row.row}
    for row in rows:
        if row.row in joined_by_number:
            joined_cells = joined_by_number[row.row].cells
            for key, value in row.cells.items():
                joined_cells[key] = _add_values(key, joined_cells[key], value) if key in joined_cells else value
        else:
            joined_rows.append(row)
            if row.row:  # a table in two halves reports a row twice
                joined_by_number[row.row] = row


def _add_values(heading: str, first: WrittenValue, second: WrittenValue) -> WrittenValue:
    if isinstance(first, int | Decimal) and isinstance(second, int | Decimal) and not _NOT_ADDED_UP.search(heading):
        return first + second
    return first if first == second else None


def _load_community_rows(blank: OpenForm, fill: Fill) -> list[PlannedRow]:
    """Return the rows of a community's own file, or else those whom it reported, with the roll's present values."""
    setup = FormSetup.from_json(fill.setup)
    if not setup.is_submission:
        community_form = replace(blank, setup=setup, place=fill.place)
        reported_people = list_people_in_filled_form(fill, blank.viewer)
        plan = compute_form_fill_values(community_form, log=True, reported=reported_people)
        require(not plan.refusal, plan.refusal)
        return plan.lines

    require(blank.viewer.can(SENSITIVE, fill.place_path), _("社区报送的表格可能含有敏感信息，您无权查看。"))
    rows = submissions.decrypt_rows(bytes(fill.submitted_rows))
    if rows is None:
        raise Refusal(_("%(place)s报送的表格已过保存期限，请退回并由社区重新报送。") % {"place": fill.place.title})
    return rows


def _continue_household_numbers(
    blank: OpenForm, earlier_rows: Sequence[PlannedRow], rows: list[PlannedRow]
) -> list[PlannedRow]:
    """Raise the household numbers (户序号) of `rows` in place, so that they follow those of the earlier rows."""
    slot = blank.find_column_by_source(HOUSEHOLD_SERIAL)
    if slot is None:
        return rows

    earlier_numbers = (row.cells.get(slot.key) for row in earlier_rows)
    last_number = max((number for number in earlier_numbers if isinstance(number, int)), default=0)
    for row in rows:
        number = row.cells.get(slot.key)
        if isinstance(number, int):
            row.cells[slot.key] = last_number + number
    return rows
