"""What the preview of an import shows of its columns, its matches and its changes."""

from __future__ import annotations

from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.rounds.forms.imports import PreviewFields
from mulin.apps.rounds.models import Round
from mulin.apps.rounds.queries import import_roles as roles
from mulin.apps.rounds.queries.import_plan import ImportPlan, KeptColumn, describe_lines
from mulin.apps.rounds.queries.import_roles import FileColumn
from mulin.apps.rounds.queries.update_plan import UpdatePlan
from mulin.apps.rounds.rules.imported_cells import clean_row_label
from mulin.core.imports.column_preview import MAX_SAMPLES, Options, PreviewColumn, list_samples
from mulin.core.spreadsheet.grid import format_column_letters

MOST_LINES_SHOWN = 500  # of each list


def _describe_phones(column: KeptColumn | None) -> str:
    if column is None:
        return _("显示档案中的电话")
    count = sum(map(bool, column.content.values))
    return _("%(n)s 行与档案不一致，另列标出；已匹配居民的号码遮盖后保存") % {"n": count}


def _explain_role(plan: ImportPlan, column: FileColumn) -> str:
    if column.role == roles.IDENTITY:
        return _("仅用于匹配，不保存")
    if column.role.startswith(roles.FACT):
        return _("显示档案中的内容，文件中的内容不导入。")
    if plan.shows_roll_phone(column):
        return _describe_phones(plan.kept_columns.get(column.index))
    return column.refusal


def _group_roles(plan: ImportPlan, column: FileColumn) -> Options:
    groups: dict[str, list[tuple[str, str]]] = {}
    for role, label in plan.list_roles(column).items():
        title = _("显示档案中的内容") if role.startswith(roles.FACT) else ""
        groups.setdefault(title, []).append((role, str(label)))
    return list(groups.items())


def _build_column_preview(plan: ImportPlan, column: FileColumn) -> PreviewColumn:
    kept_column = plan.kept_columns.get(column.index)
    warnings = [f"{describe_lines(lines)} {warning}" for warning, lines in plan.list_warnings(column).items()]
    if kept_column and (misfits := kept_column.content.misfits):
        warnings.append(_("%(n)s 格与类型不符") % {"n": misfits.total()})
        warnings.append(_("“%(texts)s”按原文保留") % {"texts": _("、").join(list_samples(misfits))})

    texts = [clean_row_label(text) for text in column.samples[:MAX_SAMPLES]]
    if kept_column:
        texts = kept_column.content.values
    return PreviewColumn(
        name=f"column-{column.index}",
        letter=format_column_letters(column.index),
        heading=column.heading,
        samples=list_samples(texts),
        options=_group_roles(plan, column),
        choice=column.role,
        is_sure=column.is_sure and not warnings,
        note=" ".join([_explain_role(plan, column), *warnings]).strip(),
        values=kept_column.values if kept_column else (),
    )


def _build_changes_context(plan: UpdatePlan) -> dict[str, Any]:
    changes = [(position, cell) for position, cells in plan.changed_cells.items() for cell in cells]
    blank = _("（空）")
    rows = [
        (
            _("第 %(line)s 行“%(text)s”") % {"line": plan.line_numbers[position], "text": plan.describe_row(position)},
            cell.question.title,
            cell.was or blank,
            cell.value or blank,
        )
        for position, cell in changes[:MOST_LINES_SHOWN]
    ]
    added_lines = [(plan.line_numbers[position], plan.describe_row(position)) for position in plan.new_rows]
    return {
        "change_count": len(changes),
        "change_columns": [_("所在行"), _("所在列"), _("原内容"), _("新内容")],
        "change_rows": rows,
        "added_lines": added_lines,
        "locked_lines": describe_lines(plan.locked_lines) if plan.locked_lines else "",
    }


def build_preview_context(plan: ImportPlan, fields: PreviewFields) -> dict[str, Any]:
    """Return what the preview's templates need."""
    new_rows = [(plan.line_numbers[position], row) for position, row in plan.new_rows.items()]
    unchecked_rows = {position: row for position, row in plan.doubtful_rows.items() if row.is_number_unchecked}
    is_free = plan.target == Round.Target.FREE
    unknown_rows = [(line, row) for line, row in new_rows if not (row.match or row.candidates or row.is_repeated)]

    context = {
        "plan": plan,
        "fields": fields,
        "forget": bool(plan.choices) and "remember" not in plan.choices,
        "is_free": is_free,
        "most_lines": MOST_LINES_SHOWN,
        "columns": [_build_column_preview(plan, column) for column in plan.columns],
        "matched_lines": [(line, row.match.choice[1]) for line, row in new_rows if row.match],
        "unchecked_lines": [
            (plan.line_numbers[position], row.candidates[0].choice[1]) for position, row in unchecked_rows.items()
        ],
        "repeated_lines": [(line, row.label) for line, row in new_rows if row.is_repeated],
        "unknown_lines": [(line, row.label) for line, row in unknown_rows if row.label or not is_free],
    }
    return context | _build_changes_context(plan) if isinstance(plan, UpdatePlan) else context
