"""What the preview of an import shows of its columns, its matches and its changes."""

from __future__ import annotations

from dataclasses import replace
from decimal import Decimal
from typing import Any, NamedTuple

from django.utils.translation import gettext as _

from mulin.apps.rounds.forms.imports import PreviewFields
from mulin.apps.rounds.models import Table
from mulin.apps.rounds.queries import import_roles as roles
from mulin.apps.rounds.queries.import_plan import IMPOSES_FORMULA, ONLY_MATCHES, ImportPlan, KeptColumn, describe_lines
from mulin.apps.rounds.queries.import_roles import FileColumn
from mulin.apps.rounds.queries.update_plan import UpdatePlan
from mulin.apps.rounds.rules.cell_extras import NOTE
from mulin.apps.rounds.rules.column_types import DATE, MONEY, NUMBER_SCALE, YES_NO, compute_number, format_number
from mulin.apps.rounds.rules.formulas import format_formula, is_running
from mulin.apps.rounds.rules.imported_cells import clean_row_label, show_value
from mulin.apps.rounds.rules.imported_formulas import FormulaReading, has_formulas
from mulin.apps.rounds.rules.imported_totals import find_written_total
from mulin.core.imports.column_preview import MAX_SAMPLES, Options, PreviewColumn, list_samples
from mulin.core.questions import NUMBER, TEXT
from mulin.core.spreadsheet.grid import format_column_letters

MOST_LINES_SHOWN = 500  # of each list


def _describe_phones(column: KeptColumn | None) -> str:
    if column is None:
        return _("显示档案中的电话")
    count = sum(map(bool, column.content.values))
    return _("%(n)s 行的电话档案中没有或与档案不同，另存一列。") % {"n": count}


def _explain_role(plan: ImportPlan, column: FileColumn) -> str:
    kept_column = plan.kept_columns.get(column.index)
    if kept_column and kept_column.column.secret:
        return _("保密：加密保存，只显示后四位。")
    if isinstance(plan, UpdatePlan) and plan.is_computed(column):
        return _("本表按公式计算此列，文件中的数不导入。")
    if column.role == roles.IDENTITY:
        return _("仅用于匹配，不保存")
    if column.role.startswith(roles.FACT):
        return _("显示档案中的内容，文件中的内容不导入。")
    if plan.shows_roll_phone(column):
        return _describe_phones(plan.kept_columns.get(column.index))
    return column.refusal or _explain_extras(plan, column)


def _explain_extras(plan: ImportPlan, column: FileColumn) -> str:
    count = sum(bool(cell.text) for cell in column.cells)
    if column.made_of == NOTE:
        return _("原表有 %(n)s 行带批注。作为一列导入才能保留。") % {"n": count}
    if column.made_of:
        return _("原表有 %(n)s 行标了颜色。登记表不显示颜色，作为一列导入后可以筛选。") % {"n": count}

    written_texts = [line.cells[column.index].text for line in plan.sheet.lines]
    is_rounded = (
        column.index in plan.kept_columns
        and column.role != roles.DOOR
        and written_texts != [cell.text for cell in column.cells]
    )
    return _("已按原表显示的位数四舍五入。") if is_rounded else ""


def _group_roles(plan: ImportPlan, column: FileColumn) -> Options:
    groups: dict[str, list[tuple[str, str]]] = {}
    for role, label in plan.list_roles(column).items():
        title = _("显示档案中的内容") if role.startswith(roles.FACT) else ""
        groups.setdefault(title, []).append((role, str(label)))
    return list(groups.items())


class _Tick(NamedTuple):
    name: str
    label: str
    is_ticked: bool


def _describe_difference(plan: ImportPlan, column: FileColumn, formulas: FormulaReading) -> dict[str, object]:
    first_position = formulas.differences[0]
    return {
        "lines": describe_lines([plan.line_numbers[position] for position in formulas.differences]),
        "line": plan.line_numbers[first_position],
        "written": clean_row_label(column.cells[first_position].text) or _("（空）"),
        "result": formulas.results[first_position] or _("（空）"),
    }


def _explain_formulas(plan: ImportPlan, column: FileColumn, kept_column: KeptColumn) -> str:
    formulas = kept_column.formulas
    if formulas is None:
        return _("原表此列有公式，只导入现在的数。") if has_formulas(column.cells) else ""
    if formulas.obstacle:
        return _("公式带不过来，只保留现在的数。%(reason)s以后请手填。") % {"reason": formulas.obstacle}

    text = format_formula(replace(kept_column.column, formula=formulas.formula), plan.list_columns())
    if not formulas.differences:
        return _("%(formula)s，公式照搬，%(n)s 行都与原表一致。") % {"formula": text, "n": len(column.cells)}

    parts = {"formula": text, **_describe_difference(plan, column, formulas)}
    if formulas.is_carried:
        return _("全部按公式 %(formula)s 算，%(lines)s与原表不同。") % parts
    return _("%(lines)s与公式 %(formula)s 的结果不同，先只保留现在的数。") % parts


def _find_tick(plan: ImportPlan, column: FileColumn, kept_column: KeptColumn | None) -> _Tick | None:
    if kept_column and kept_column.formulas and kept_column.formulas.differences:
        name = f"{IMPOSES_FORMULA}-{column.index}"
        label = _("全部按公式算，如第 %(line)s 行的 %(written)s 改为 %(result)s")
        return _Tick(name, label % _describe_difference(plan, column, kept_column.formulas), name in plan.choices)
    if column.role == roles.IDENTITY and not isinstance(plan, UpdatePlan):
        name = f"{ONLY_MATCHES}-{column.index}"
        return _Tick(name, _("仅用于匹配，不保存"), name in plan.choices)
    return None


def _describe_checked_totals(plan: ImportPlan) -> str:
    """Name the totals that the table will have, if they all are the file's own."""
    totals = []
    for index, kept_column in plan.kept_columns.items():
        column = kept_column.column
        written_total = find_written_total(plan.sheet, index)
        if column.has_total and written_total is not None and not is_running(column):
            total = sum(compute_number(column, value) or 0 for value in kept_column.content.values)
            if 100 * total != written_total * NUMBER_SCALE:
                return ""
            totals.append(f"{column.title} {Decimal(format_number(column, total)):,}")
    return _("、").join(totals)


def _describe_new_column(plan: ImportPlan, kept_column: KeptColumn) -> str:
    column = kept_column.column
    if isinstance(plan, UpdatePlan) and column in plan.shared_columns:
        return ""
    if column.has_total:
        return _("表尾合计。")

    values = list(filter(None, kept_column.content.values))
    repeats_words = column.kind == TEXT and not column.secret and len(set(values)) < len(values)
    return _("输入时提示填过的值，也可以写新的。") if repeats_words else ""


def _needs_confirming(column: FileColumn, kept_column: KeptColumn | None) -> bool:
    """Return whether a column is a guess that matters, or loses its formulas; a type can be changed later."""
    if kept_column and kept_column.formulas:
        return not kept_column.formulas.is_carried
    is_plain = column.role in {TEXT, NUMBER, MONEY, DATE, YES_NO} and not column.made_of
    return not (column.is_sure or is_plain)


def _build_column_preview(plan: ImportPlan, column: FileColumn) -> PreviewColumn:
    kept_column = plan.kept_columns.get(column.index)
    warnings = [f"{describe_lines(lines)} {warning}" for warning, lines in plan.list_warnings(column).items()]
    if kept_column and (misfits := kept_column.content.misfits):
        warnings.append(_("%(n)s 格与类型不符") % {"n": misfits.total()})
        warnings.append(_("“%(texts)s”按原文保留") % {"texts": _("、").join(list_samples(misfits))})

    texts = [clean_row_label(text) for text in column.samples[:MAX_SAMPLES]]
    if kept_column:
        texts = [show_value(kept_column.column, value) for value in kept_column.content.values]

    notes = [_explain_role(plan, column)]
    if kept_column:
        notes += [_explain_formulas(plan, column, kept_column), _describe_new_column(plan, kept_column)]
    tick = _find_tick(plan, column, kept_column)
    return PreviewColumn(
        name=f"column-{column.index}",
        letter=format_column_letters(column.index),
        heading=column.heading,
        samples=list_samples(texts),
        options=_group_roles(plan, column),
        choice=column.role,
        is_sure=not warnings and not _needs_confirming(column, kept_column),
        note=" ".join(filter(None, [*notes, *warnings])),
        controls="rounds/import_tick.html" if tick else "",
        context=tick,
        values=kept_column.values if kept_column else (),
    )


def _build_changes_context(plan: UpdatePlan) -> dict[str, Any]:
    changes = [(position, cell) for position, cells in plan.changed_cells.items() for cell in cells]
    blank = _("（空）")
    rows = [
        (
            _("第 %(line)s 行“%(text)s”") % {"line": plan.line_numbers[position], "text": plan.describe_row(position)},
            cell.column.title,
            show_value(cell.column, cell.was) or blank,
            show_value(cell.column, cell.value) or blank,
        )
        for position, cell in changes[:MOST_LINES_SHOWN]
    ]
    kept_cells = [(position, cell) for position, cells in plan.outdated_cells.items() for cell in cells]
    added_lines = [(plan.line_numbers[position], plan.describe_row(position)) for position in plan.new_rows]
    return {
        "change_count": len(changes),
        "change_columns": [_("所在行"), _("所在列"), _("原内容"), _("新内容")],
        "change_rows": rows,
        "kept_count": len(kept_cells),
        "kept_cells": [
            {
                "name": plan.name_taking_choice(position, cell),
                "is_taken": plan.name_taking_choice(position, cell) in plan.choices,
                "row": plan.describe_row(position),
                "column": cell.column.title,
                "stored": show_value(cell.column, cell.was) or blank,
                "listed": show_value(cell.column, cell.value) or blank,
            }
            for position, cell in kept_cells[:MOST_LINES_SHOWN]
        ],
        "absent_names": _("、").join(map(plan.describe_stored_row, plan.absent_rows[:MOST_LINES_SHOWN])),
        "added_lines": added_lines,
        "locked_lines": describe_lines(plan.locked_lines) if plan.locked_lines else "",
    }


def build_preview_context(plan: ImportPlan, fields: PreviewFields) -> dict[str, Any]:
    """Return what the preview's templates need."""
    new_rows = [(plan.line_numbers[position], row) for position, row in plan.new_rows.items()]
    unchecked_rows = {position: row for position, row in plan.doubtful_rows.items() if row.is_number_unchecked}
    is_free = plan.target == Table.Target.FREE
    unknown_rows = [(line, row) for line, row in new_rows if not (row.match or row.candidates or row.is_repeated)]

    context = {
        "plan": plan,
        "fields": fields,
        "forget": bool(plan.choices) and "remember" not in plan.choices,
        "is_free": is_free,
        "checked_totals": _describe_checked_totals(plan),
        "most_lines": MOST_LINES_SHOWN,
        "columns": [_build_column_preview(plan, column) for column in plan.file_columns],
        "matched_lines": [(line, row.match.choice[1]) for line, row in new_rows if row.match],
        "unchecked_lines": [
            (plan.line_numbers[position], row.candidates[0].choice[1]) for position, row in unchecked_rows.items()
        ],
        "repeated_lines": [(line, row.label) for line, row in new_rows if row.is_repeated],
        "unknown_lines": [(line, row.label) for line, row in unknown_rows if row.label or not is_free],
    }
    return context | _build_changes_context(plan) if isinstance(plan, UpdatePlan) else context
