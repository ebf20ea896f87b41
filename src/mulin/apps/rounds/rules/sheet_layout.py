"""Turning a sheet that was laid out for paper into plain rows. Whatever is left out or rearranged is told."""

from __future__ import annotations

import re
from bisect import bisect
from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import replace
from itertools import takewhile

from django.utils.translation import gettext as _

from mulin.core.imports.steps.dittos import fill_dittos
from mulin.core.spreadsheet import Sheet, SheetCell, SheetRow
from mulin.core.spreadsheet.cells import EMPTY
from mulin.core.spreadsheet.column_owners import HIDDEN_SUFFIX
from mulin.core.spreadsheet.data_rows import (
    describe_skipped_rows,
    is_labelled_total,
    is_section_title,
    list_doubtful_examples,
    skip_rows,
)
from mulin.core.spreadsheet.fields import get_known_headings
from mulin.core.spreadsheet.headings import iter_compact_texts
from mulin.core.spreadsheet.shape import FileOutline, RowRole
from mulin.core.spreadsheet.vocabulary import normalize_heading

FEWEST_JOINED_LINES = 100  # that are set aside for each sheet in the numbering of joined rows
_SCALE = re.compile(r"单位[:：为\s]+([万千亿]元)")


def _tell(sheet: Sheet, lines: Sequence[SheetRow], *notices: str) -> Sheet:
    return replace(sheet, lines=tuple(lines), told=(*sheet.told, *notices))


def _name_groups(sheet: Sheet) -> Sheet:
    """Add its group to a heading that says little alone, as 有 under 灭火器, and keep a group's empty columns."""
    head = list(sheet.head)
    for column, written_group in sorted(sheet.groups.items()):
        head += [""] * (column + 1 - len(head))
        name = sheet.written_head[column]
        group = written_group.partition("（")[0] or written_group
        is_clear = normalize_heading(name) in get_known_headings() and sheet.written_head.count(name) == 1
        if head[column] in {"", name} and not is_clear and group not in name and f"{name}（{group}）" not in head:
            head[column] = f"{name}（{group}）"

    padding = (EMPTY,) * (len(head) - len(sheet.head))
    lines = tuple(SheetRow(line.number, line.cells + padding) for line in sheet.lines)
    return replace(sheet, head=tuple(head), lines=lines)


def _skip_plain_totals(sheet: Sheet) -> Sheet:
    """Skip the rows that are totals whatever else they hold. 汇总 may be a task, and 总户数 an indicator."""
    totals = [line for line in sheet.lines if is_labelled_total(line) and "计" in next(iter_compact_texts(line))]
    return skip_rows(sheet, "total", totals)


def _move_merges(cells: Sequence[SheetCell], part: int, part_count: int) -> tuple[SheetCell, ...]:
    """Keep apart the merged cells that begin in the same line of different parts."""
    return tuple(cell._replace(group=cell.group * part_count + part) if cell.group else cell for cell in cells)


def _stack_blocks(sheet: Sheet) -> Sheet:
    """Put below each other the blocks of a list that repeats its headings across the page."""
    columns = [column for column, name in enumerate(sheet.written_head) if name]
    names = [sheet.written_head[column] for column in columns]
    head = list(dict.fromkeys(names))
    has_groups = sheet.groups or any(f"（{text}）" in name for text in sheet.title.split() for name in sheet.head)
    if has_groups or not 2 <= len(head) < len(names):
        return sheet

    block_count = len(names) // len(head)
    has_unheaded_data = any(name and column not in columns for column, name in enumerate(sheet.head))
    if names != head * block_count or has_unheaded_data or any(HIDDEN_SUFFIX in name for name in sheet.head):
        return sheet

    first_own = int(normalize_heading(head[0]) == "序号")
    lines = []
    for block in range(block_count):
        block_columns = columns[block * len(head) : (block + 1) * len(head)]
        for line in sheet.lines:
            cells = [line.cells[column] if column < len(line.cells) else EMPTY for column in block_columns]
            if any(cell.text for cell in cells[first_own:]):
                lines.append(SheetRow(line.number, _move_merges(cells, block, block_count)))

    notice = _("名单分 %(n)s 栏并排，已合为一栏。") % {"n": block_count}
    totals = [("total", line) for line in lines if is_labelled_total(line)]  # at the foot of the shorter block
    entries = [line for line in lines if not is_labelled_total(line)]
    stacked_sheet = replace(sheet, head=tuple(head), totals=())  # a total may be that of one block
    return _tell(stacked_sheet, entries, notice, *describe_skipped_rows(totals).values())


def _name_parts_column(names: Iterable[str], head: Sequence[str], fallback: str) -> str:
    """Return the heading for the names of sheets or sections. Under 楼栋 they complete doors such as 101."""
    are_buildings = all(is_section_title(name) and name.endswith(("幢", "栋", "号楼")) for name in names)
    return "楼栋" if are_buildings and "楼栋" not in head else fallback


def _keep_sections(sheet: Sheet) -> Sheet:
    """Add a first column with the title, such as 2幢, under which each row stands."""
    starts = sorted(sheet.sections)
    if not starts or not sheet.lines or starts[0] > sheet.lines[0].number:
        return sheet

    names = [sheet.sections[starts[bisect(starts, line.number) - 1]] for line in sheet.lines]
    if len(set(names)) < 2:
        return sheet

    heading = _name_parts_column(names, sheet.head, "小标题")
    lines = [
        SheetRow(line.number, (SheetCell(name), *line.cells)) for name, line in zip(names, sheet.lines, strict=True)
    ]
    notice = _("小标题已填入“%(column)s”列。") % {"column": heading}
    totals = tuple(SheetRow(line.number, (EMPTY, *line.cells)) for line in sheet.totals)
    return _tell(replace(sheet, head=(heading, *sheet.head), totals=totals), lines, notice)


def flatten_sheet(sheet: Sheet) -> Sheet:
    """Return a sheet in which each row is one entry that can be read by itself."""
    for step in (_name_groups, _skip_plain_totals, fill_dittos, _stack_blocks, _keep_sections):
        sheet = step(sheet)

    # An entry such as 楼栋 | 12 can pass for the headings, because 楼栋 is a known one.
    if any(name.isdecimal() for name in sheet.head):
        sheet = _tell(sheet, sheet.lines, _("列名中有数字。如果这一行其实是内容，请在“表头和数据行”中修改。"))

    for line in list_doubtful_examples(sheet):
        sheet = _tell(sheet, sheet.lines, _("第 %(line)s 行像是表格自带的示例，请核对。") % {"line": line.number})

    if scale := _SCALE.search(" ".join((sheet.title, *sheet.notes))):
        notice = _("文件注明单位为%(unit)s。数字按原样导入，请在导入后把单位写进列名。") % {"unit": scale[1]}
        return _tell(sheet, sheet.lines, notice)
    return sheet


def join_sheets(sheets: Sequence[Sheet]) -> Sheet:
    """Join the sheets that share most of the commonest headings; a new first column names each row's sheet."""
    [(usual_names, _count)] = Counter(frozenset(filter(None, sheet.head)) for sheet in sheets).most_common(1)
    parts = [sheet for sheet in sheets if 3 * len(usual_names.intersection(sheet.head)) >= 2 * len(usual_names)]
    head = list(dict.fromkeys(name for sheet in parts for name in sheet.head if name))

    # The preview names rows by their lines, so line 5 of the second sheet becomes 205.
    last_number = max((line.number for sheet in parts for line in sheet.lines), default=0)
    step = max(FEWEST_JOINED_LINES, 10 ** len(str(last_number)))

    lines = []
    notices = []
    rows = list(takewhile(lambda row: row.role != RowRole.DATA, parts[0].outline.rows))
    for position, sheet in enumerate(sheets):
        if sheet not in parts:
            notices.append(_("工作表“%(name)s”的列名不同，未导入。") % {"name": sheet.name})
            continue

        summary = _("工作表“%(name)s”：%(n)s 行。") % {"name": sheet.name, "n": len(sheet.lines)}
        notices.append(" ".join((f"{position + 1}.", summary, *sheet.told)))
        for line in sheet.lines:
            cells = dict(zip(sheet.head, _move_merges(line.cells, position, len(sheets)), strict=True))
            number = (position + 1) * step + line.number
            lines.append(SheetRow(number, (SheetCell(sheet.name), *(cells.get(name, EMPTY) for name in head))))
        entries = (row for row in sheet.outline.rows if row.role == RowRole.DATA)
        rows += [row._replace(number=(position + 1) * step + row.number) for row in entries]

    notices.append(_("下方的行号以工作表的序号开头：第 %(line)s 行即第 2 个工作表的第 5 行。") % {"line": 2 * step + 5})
    heading = _name_parts_column((sheet.name for sheet in parts), head, "工作表")
    title = " ".join(f"{sheet.title} {sheet.name}" for sheet in parts)
    outline = FileOutline(rows, columns=parts[0].outline.columns)
    return Sheet((heading, *head), tuple(lines), told=tuple(notices), title=title, outline=outline)
