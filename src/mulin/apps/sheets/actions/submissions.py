"""A community's submission of a collected form, and the office's joining of all submissions into one file.

A community answers in one of two ways. It has Mulin fill in the office's blank form from the residents' records, or it
uploads a copy that it has completed itself. Both are submitted here, but the flag `setup.is_submission` marks only the
second kind, and is read as "completed by the community".

The community's file is not passed on. The office gets its own blank form, filled from what each fill has stored:

- for a table of counts, the `figures`;
- for a list that the community completed itself, the `submitted_rows`;
- for a list that Mulin filled in, only who was on it. Their values are read from the records at each download.
"""

from __future__ import annotations

import io
import json
import re
from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime
from decimal import Decimal
from uuid import UUID

from django.utils import translation
from django.utils.translation import gettext as _

from mulin.apps.sheets.actions.fills import confirm_proposed_setup, log_form_handover, mark_form_fill_done
from mulin.apps.sheets.models import Collection, Fill
from mulin.apps.sheets.queries import files, submissions
from mulin.apps.sheets.queries.cell_formatting import CellFormatter
from mulin.apps.sheets.queries.fills import list_people_in_filled_form
from mulin.apps.sheets.queries.form_loading import OpenForm
from mulin.apps.sheets.queries.plan import FillPlan, PlannedRow
from mulin.apps.sheets.queries.plan_builders import compute_form_fill_values
from mulin.apps.sheets.rules.setup import HOUSEHOLD_SERIAL, FormSetup, RowMode
from mulin.apps.sheets.rules.value_formats import WrittenValue
from mulin.core import gate
from mulin.core.circulars.kinds import Submission
from mulin.core.circulars.models import Answer
from mulin.core.circulars.queries import describe_missing_communities
from mulin.core.gate import Viewer
from mulin.core.people.models import SENSITIVE
from mulin.core.refusals import Refusal, require
from mulin.engines.workbook import Filled, Workbook

# Headings of ratios, averages, telephones and codes, whose numbers have no meaningful sum. A contest (比赛) is no
# ratio, and a telephone that is followed by a word for a count, as in 电话慰问人次, is no telephone number.
_NOT_ADDED_UP = re.compile("[率均]|比(?!赛)|(?:电话|手机)(?!.*(?:[人户]次|[人户次]数))|[代编]码")


def _store_submitted_content(
    fill: Fill, setup: FormSetup, planned_rows: list[PlannedRow], gaps: submissions.SubmissionGaps
) -> None:
    """Replace a fill's file with what the office needs to join it with the other communities' answers."""
    is_counts = setup.mode == RowMode.COUNTS
    is_list_completed_by_community = setup.is_submission and not is_counts

    fill.file = b""
    fill.figures = submissions.serialize_figures(planned_rows) if is_counts else ""
    fill.submitted_rows = submissions.encrypt_rows(planned_rows) if is_list_completed_by_community else b""
    fill.gaps = json.dumps(gaps, ensure_ascii=False)
    fill.save(update_fields=["file", "figures", "submitted_rows", "gaps"])


def prepare_form_submission(fill: Fill, opened: OpenForm, now: datetime) -> Submission:
    """Return the function that stores a community's form, `opened` from its `fill`, as its answer to the office."""
    if fill.collection is None:
        raise Refusal(_("这项下发已结束。如需补报或修改，请联系街道重新开启。"))

    # `log` records the reading of sensitive values in the access log. For a file that the community completed, they
    # are read now and stored. Otherwise they are read, and logged, when the office downloads the joined file.
    plan = compute_form_fill_values(opened, log=opened.setup.is_submission)
    plan.require_fillable()

    # The office receives the values of the plan, and all that the community typed itself.
    blank = submissions.open_collected_form(fill.collection, opened.viewer, now)
    office_rows = submissions.list_submitted_rows(blank, opened, plan)
    _write_joined_file(blank, office_rows)  # a trial run, which refuses any value that the office's file cannot take

    final_setup = replace(confirm_proposed_setup(opened.setup, plan), recipient=blank.place.name, purpose=fill.title)
    gaps = submissions.summarize_gaps(fill, opened, plan, office_rows)

    def store(answer: Answer) -> None:
        fill.answer = answer
        fill.save()
        log_form_handover(opened, FillPlan(office_rows), final_setup.recipient, final_setup.purpose)
        # This copies the form's `setup` and `now` to `fill.setup` and `fill.done_at`.
        mark_form_fill_done(fill, replace(opened, setup=final_setup, now=now), plan)
        _store_submitted_content(fill, final_setup, office_rows, gaps)

    return store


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
    gate.require_permission(by, "steer", collection.circular)
    submitted_fills = (
        Fill.objects.filter(answer=only) if only else Fill.objects.filter(answer__circular=collection.circular)
    )
    fills = list(submitted_fills.select_related("place").defer("file").order_by("place__kind", "place_path"))
    require(fills, _("暂无社区报送。"))

    blank = submissions.open_collected_form(collection, by, now)
    planned_rows: list[PlannedRow] = []
    for fill in fills:
        if blank.setup.mode == RowMode.COUNTS:
            _add_figures(planned_rows, submissions.parse_figures(fill.figures))
        else:
            planned_rows += _continue_household_numbers(blank, planned_rows, _load_community_rows(blank, fill))

    file_name = f"{only.place.name}-{collection.file_name}" if only else collection.file_name
    joined = _write_joined_file(blank, planned_rows)
    with translation.override("zh-hans"):
        missing = "" if only else describe_missing_communities(collection.circular)
    if missing:
        joined = replace(joined, files=[_add_foot_note(blank, data, missing) for data in joined.files])

    download = files.build_file_download(blank, joined, file_name, in_old_format=in_old_format)
    joined_plan = FillPlan(planned_rows)
    log_form_handover(blank, joined_plan, recipient, purpose)
    return download, joined_plan.people


def _add_foot_note(blank: OpenForm, data: bytes, note: str) -> bytes:
    """Write a line below all that a filled file holds."""
    if blank.parsed.extension == "docx":
        import docx  # slow to load

        document = docx.Document(io.BytesIO(data))
        document.add_paragraph(note)
        buffer = io.BytesIO()
        document.save(buffer)
        return buffer.getvalue()

    book = Workbook(data)
    sheet = book.find_sheet(blank.parsed.sheet) or book.sheets[0]
    sheet.protected = False  # for this one cell; the file keeps its protection
    sheet.write(min(sheet.extent.bottom, sheet.find_last_near_row()) + 2, 1, note)
    return book.save().data


def _write_joined_file(blank: OpenForm, planned_rows: list[PlannedRow]) -> Filled:
    """Write rows into the blank form; refuse rather than lose a value that it does not take."""
    joined_plan = FillPlan(planned_rows)
    joined_plan.blanks = CellFormatter(blank, joined_plan).get_blank_values()
    filled = files.write_filled_file(blank, joined_plan)

    for problem in filled.problems:
        message = _("汇总表 %(cell)s 的内容有 %(length)s 个字，超出表格限制，请精简后重新报送。")
        require(problem.reason != "too-long", message % {"cell": problem.cell, "length": len(str(problem.wanted))})
    return filled


def _add_figures(joined_rows: list[PlannedRow], planned_rows: Sequence[PlannedRow]) -> None:
    """Add one community's `planned_rows` of counts to `joined_rows`, in place.

    Figures in the same row and column of the blank form are added up. A row that the community named itself has the
    number 0, and is appended.
    """
    joined_by_number = {joined_row.row_number: joined_row for joined_row in joined_rows if joined_row.row_number}
    for planned_row in planned_rows:
        if joined_row := joined_by_number.get(planned_row.row_number):
            cells = joined_row.cells
            for key, value in planned_row.cells.items():
                cells[key] = _add_values(key, cells[key], value) if key in cells else value
        else:
            joined_rows.append(planned_row)
            if planned_row.row_number:
                joined_by_number[planned_row.row_number] = planned_row


def _add_values(heading: str, first: WrittenValue, second: WrittenValue) -> WrittenValue:
    """Return the sum of two numbers. Values that cannot be added stay if they are equal, and otherwise become None.

    None stands for an unknown value, so a cell that is unknown in one community is unknown in the total.
    """
    if isinstance(first, int | Decimal) and isinstance(second, int | Decimal) and not _NOT_ADDED_UP.search(heading):
        return first + second
    return first if first == second else None


def _load_community_rows(blank: OpenForm, fill: Fill) -> list[PlannedRow]:
    """Return the rows that one community contributes to a joined list.

    If Mulin filled in the list, they are computed anew for the people who were on it, from today's records. If the
    community completed the file itself, they are the rows that were stored when it submitted.
    """
    setup = FormSetup.from_json(fill.setup)
    was_filled_from_records = not setup.is_submission
    if was_filled_from_records:
        opened = replace(blank, setup=setup, place=fill.place)
        reported_people = list_people_in_filled_form(fill, blank.viewer)
        plan = compute_form_fill_values(opened, log=True, reported=reported_people)
        plan.require_fillable()
        return plan.rows

    require(blank.viewer.can(SENSITIVE, fill.place_path), _("社区报送的表格可能含有敏感信息，您无权查看。"))
    planned_rows = submissions.decrypt_rows(bytes(fill.submitted_rows))
    if planned_rows is None:
        raise Refusal(_("%(place)s报送的表格已过保存期限，请退回并由社区重新报送。") % {"place": fill.place.title})
    return planned_rows


def _continue_household_numbers(
    blank: OpenForm, earlier_rows: Sequence[PlannedRow], planned_rows: list[PlannedRow]
) -> list[PlannedRow]:
    """Raise the household numbers (户序号) of `planned_rows` in place, to follow those of the earlier rows."""
    slot = blank.find_column_by_source(HOUSEHOLD_SERIAL)
    if slot is None:
        return planned_rows

    earlier_numbers = (planned_row.cells.get(slot.key) for planned_row in earlier_rows)
    last_number = max((number for number in earlier_numbers if isinstance(number, int)), default=0)
    for planned_row in planned_rows:
        number = planned_row.cells.get(slot.key)
        if isinstance(number, int):
            planned_row.cells[slot.key] = last_number + number
    return planned_rows
