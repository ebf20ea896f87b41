"""The import step for CSV rows with more cells than headings, caused by unquoted commas."""

from __future__ import annotations

from dataclasses import replace

from django.utils.translation import gettext as _

from mulin.core.imports.questions import NONE, ImportDraft, ImportQuestion, format_line_numbers
from mulin.core.imports.steps.states import BACK
from mulin.core.spreadsheet import SheetRow

KEY = "commas"
JOIN = "join"
APART = "apart"
EXAMPLE_LENGTH = 60
FREE_TEXT = {"words", "title", "where"}  # the codes of the import fields whose text may well contain commas


def ask_about_extra_commas(draft: ImportDraft) -> None:
    """Ask whether a CSV row's surplus cells belong to the last named column, into which the reader has joined them.

    For example, under the headings `name,note` the row `Li,old,deaf` is read as the cells "Li", "old,deaf" and "deaf":
    the surplus is joined, and also stays in place in an unnamed column. `sheet.overflow_head` is then "note", and
    `sheet.overflow` maps the row's line number to the original cell, "old".

    The answer `JOIN` keeps the joined cell, `APART` restores the original, and `BACK` rejects such rows.
    """
    sheet = draft.sheet
    lines = [line for line in sheet.lines if line.number in sheet.overflow]
    if not lines or sheet.overflow_head not in sheet.head:
        return

    column = sheet.head.index(sheet.overflow_head)
    reads_later_column = any(index > column and use.code != NONE for index, use in draft.uses.items())
    answer = APART if reads_later_column else draft.ask_question(_build_extra_csv_commas_question(draft, lines, column))
    if answer == APART:
        draft.sheet = sheet.split_overflow_cells()
        return

    # The surplus stays joined. Any headings after the joined column are blanked, so that it is not read twice.
    blank_headings = [""] * (len(sheet.head) - column - 1)
    draft.sheet = replace(sheet, head=(*sheet.head[: column + 1], *blank_headings))

    if answer == BACK:
        message = _("本行比表头多出了几列，可能是内容中含有逗号。请核对各项内容是否错列。")
        for line in lines:
            draft.reject_row(line.number, draft.get_field_code(column), message)


def _build_extra_csv_commas_question(draft: ImportDraft, lines: list[SheetRow], column: int) -> ImportQuestion:
    placeholders = {
        "lines": format_line_numbers([line.number for line in lines]),
        "column": draft.sheet.overflow_head,
        "whole": lines[0].cells[column].text[:EXAMPLE_LENGTH],
        "first": draft.sheet.overflow[lines[0].number].text[:EXAMPLE_LENGTH],
    }
    choices = (
        (JOIN, _("连同逗号均归入“%(column)s”：%(whole)s") % placeholders),
        (APART, _("忽略多出的内容，“%(column)s”仅取：%(first)s") % placeholders),
        (BACK, _("逗号在前面的列中，退回这些行")),
    )
    text = _("%(lines)s的单元格多于列名，可能是“%(column)s”中含逗号且未加引号。多出的内容如何处理？") % placeholders

    # If nothing imported can be affected, the command-line import may assume JOIN (`default`); otherwise it must ask.
    # The answer changes the joined cell, so it matters if that column is imported.
    imports_joined_column = column in draft.mapped.values()
    # It also matters if free text is imported: the comma may really belong to that text, which was then cut short.
    imports_free_text = any(code in FREE_TEXT for code in draft.mapped)
    default = "" if imports_joined_column or imports_free_text else JOIN

    # Not remembered: in the next file the commas may stand in another column.
    return ImportQuestion(KEY, text, choices, default=default, remember=False)
