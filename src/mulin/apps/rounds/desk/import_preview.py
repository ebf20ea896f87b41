"""What the preview of an import shows of its columns, its matches and its changes."""

from __future__ import annotations

from collections import Counter
from dataclasses import dataclass, field
from typing import Any

from django.forms import BoundField
from django.utils.translation import gettext as _
from django.utils.translation import pgettext

from mulin.apps.rounds.forms.imports import PreviewFields
from mulin.apps.rounds.models import Round
from mulin.apps.rounds.queries import import_roles as roles
from mulin.apps.rounds.queries.import_plan import ImportPlan, KeptColumn, describe_lines
from mulin.apps.rounds.queries.import_roles import FileColumn
from mulin.apps.rounds.queries.update_plan import UpdatePlan
from mulin.apps.rounds.rules.column_types import CHOICE_TYPES
from mulin.apps.rounds.rules.imported_cells import clean_row_label

_SAMPLES_SHOWN = 3
_LONGEST_SAMPLE = 20
MOST_LINES_SHOWN = 500  # of each list


@dataclass
class ColumnPreview:
    """A line of the list of columns."""

    heading: str
    control: BoundField
    text: str = ""
    counts: list[tuple[str, int]] = field(default_factory=list)
    warnings: list[tuple[str, str]] = field(default_factory=list)


def _join_samples(texts: list[str]) -> str:
    samples = [text for text in texts if text][:_SAMPLES_SHOWN]
    return _("、").join(text if len(text) <= _LONGEST_SAMPLE else f"{text[:_LONGEST_SAMPLE]}…" for text in samples)


def _count_options(column: KeptColumn) -> list[tuple[str, int]]:
    counts = Counter[str]()
    for value, count in Counter(column.content.values).items():
        counts.update(dict.fromkeys(column.question.list_chosen_options(value) if value else [_("未填写")], count))
    return counts.most_common()


def _describe_phones(column: KeptColumn | None) -> str:
    if column is None:
        return _("显示档案中的电话")
    count = sum(map(bool, column.content.values))
    return _("%(n)s 行与档案不一致，另列标出；已匹配居民的号码遮盖后保存") % {"n": count}


def _build_column_preview(plan: ImportPlan, column: FileColumn, fields: PreviewFields) -> ColumnPreview:
    preview = ColumnPreview(column.heading, fields[f"column-{column.index}"])
    kept_column = plan.kept_columns.get(column.index)
    if column.role == roles.IDENTITY:
        preview.text = _("仅用于匹配，不保存")
    elif column.refusal:
        preview.warnings.append((pgettext("column", "不导入"), column.refusal))
    elif plan.shows_roll_phone(column):
        preview.text = _describe_phones(kept_column)
    elif kept_column is None:
        preview.text = _join_samples([clean_row_label(cell.text) for cell in column.cells[:_SAMPLES_SHOWN]])
    elif kept_column.question.kind in CHOICE_TYPES:
        preview.counts = _count_options(kept_column)
    else:
        preview.text = _join_samples(kept_column.content.values)

    if kept_column and (misfits := kept_column.content.misfits):
        note = _("“%(texts)s”按原文保留") % {"texts": _join_samples(list(misfits))}
        preview.warnings.append((_("%(n)s 格与类型不符") % {"n": misfits.total()}, note))
    preview.warnings += [(describe_lines(lines), warning) for warning, lines in plan.list_warnings(column).items()]
    return preview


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
        "is_free": is_free,
        "most_lines": MOST_LINES_SHOWN,
        "columns": [_build_column_preview(plan, column, fields) for column in plan.columns],
        "matched_lines": [(line, row.match.choice[1]) for line, row in new_rows if row.match],
        "unchecked_lines": [
            (plan.line_numbers[position], row.candidates[0].choice[1]) for position, row in unchecked_rows.items()
        ],
        "repeated_lines": [(line, row.label) for line, row in new_rows if row.is_repeated],
        "unknown_lines": [(line, row.label) for line, row in unknown_rows if row.label or not is_free],
    }
    return context | _build_changes_context(plan) if isinstance(plan, UpdatePlan) else context
