"""Turning a sheet that was laid out for paper into plain rows. Whatever is left out or rearranged is told.

Other imports refuse a row that is not of their kind. A table takes any row, so a signature would count as one.
"""

from __future__ import annotations

import re
from bisect import bisect
from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import replace

from django.utils.translation import gettext as _

from mulin.apps.rounds.rules.column_types import TICKS
from mulin.core.parsing.numerals import parse_number
from mulin.core.spreadsheet import Sheet, SheetCell, SheetRow
from mulin.core.spreadsheet.cells import EMPTY
from mulin.core.spreadsheet.column_owners import HIDDEN_SUFFIX
from mulin.core.spreadsheet.data_rows import describe_skipped_rows, is_labelled_total, is_section_title
from mulin.core.spreadsheet.fields import get_known_headings
from mulin.core.spreadsheet.headings import list_filled_columns
from mulin.core.spreadsheet.vocabulary import normalize_heading

_LABEL = re.compile(r"[^\d:：，。]{2,14}[:：]|.{0,16}[(（](?:[盖公]章|签[字名章])[)）]")  # 保管人：, 居委会（盖章）
_WRITTEN_DAY = re.compile(r"\d{4}-\d\d-\d\d|\d{4}[./]\d\d?[./]\d\d?|[\d ]*年[\d ]*月[\d ]*日")
_DAY_START = re.compile(r"\d{4}[-./年]\d+[-./月]|\d\d?[/月]\d")
_TALLY = re.compile(r"(?:\D{1,8}\d+ ?[人户]){2,}。?")  # 同意11户，不同意1户
_NUMBERED_NOTE = re.compile(r"\d[.、]\D{4}")
_COMMITTEE = re.compile("(?:委员会|委会)$")
_SCALE = re.compile(r"单位[:：为\s]+([万千亿]元)")
_ENTRIES_COMPARED = 100
_DITTOS = frozenset({"同上", "〃"})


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


def _looks_like_signature(line: SheetRow) -> bool:
    """Return whether a row holds only labels with their values, a day or a tally."""
    awaits_value = False
    for text in (cell.text for cell in line.cells if cell.text):
        if not (awaits_value or _LABEL.match(text) or _WRITTEN_DAY.fullmatch(text) or _TALLY.fullmatch(text)):
            return False
        awaits_value = text.endswith((":", "："))
    return True


def _find_signatures(lines: Sequence[SheetRow]) -> list[SheetRow]:
    entries = [line for line in lines if not _looks_like_signature(line)]
    if len(entries) in {0, len(lines)}:
        return []

    foot_texts = {cell.text for line in lines if line.number > entries[-1].number for cell in line.cells}
    signatures = []
    for line in filter(_looks_like_signature, lines):
        column = list_filled_columns(line)[0]
        text = line.cells[column].text
        # A rota may have a day for which nobody is entered yet, and a log may go on in a second line.
        pattern = _DAY_START if _WRITTEN_DAY.fullmatch(text) else _LABEL
        is_like_entries = any(pattern.match(entry.cells[column].text) for entry in entries[-_ENTRIES_COMPARED:])
        # Between entries, one colon is too little: 讲座：防诈骗 is an entry.
        has_several_labels = sum(bool(_LABEL.match(cell.text)) for cell in line.cells) > 1
        ends_page = column == 0 and (has_several_labels or text in foot_texts or text.endswith((":", "：")))
        is_set_apart = ends_page or line.number > entries[-1].number
        if is_set_apart and not is_like_entries:
            signatures.append(line)
    return signatures


def _list_lone_texts_at_foot(sheet: Sheet, lines: Sequence[SheetRow]) -> list[SheetRow]:
    """Return the last rows that hold one text where no entry begins: an office's name, or a note's further lines."""
    is_numbered = normalize_heading(sheet.head[0]) == "序号"
    last_total = max((line.number for line in sheet.totals), default=None)

    lone_lines = []
    for line in reversed(lines[1:]):
        column, *other_columns = list_filled_columns(line)
        text = line.cells[column].text
        is_below_total = last_total is not None and line.number > last_total
        is_among_figures = parse_number(lines[0].cells[column].text) is not None
        is_out_of_place = column > int(is_numbered) and (is_below_total or is_among_figures or _COMMITTEE.search(text))
        is_numbered_note = _NUMBERED_NOTE.match(text) and not _NUMBERED_NOTE.match(lines[0].cells[0].text)
        is_note = column == 0 and (is_numbered or is_numbered_note)
        if other_columns or parse_number(text) is not None or not (is_out_of_place or is_note):
            break
        lone_lines.append(line)
    return lone_lines


def _adds_up(line: SheetRow, entries: Sequence[SheetRow]) -> bool:
    """Return whether a row counts the ticks above it, or has no words and sums the numbers above it."""
    numbers = {column: parse_number(line.cells[column].text) for column in list_filled_columns(line)}
    word_count = sum(number is None for number in numbers.values())
    if word_count > 1 or len(entries) < 2:
        return False

    tick_column_count = 0
    for column, number in numbers.items():
        texts = [entry.cells[column].text for entry in entries if entry.cells[column].text]
        if number and number == sum(text in TICKS for text in texts):
            tick_column_count += 1
        elif number is not None and number != sum(parse_number(text) or 0 for text in texts):
            return False

    # A row that begins as an entry does may add up by chance: somebody took 2 where two others have a tick.
    first_column = min(numbers)
    if any(list_filled_columns(entry)[0] == first_column for entry in entries):
        return tick_column_count > 1
    return bool(tick_column_count) or not word_count


def _is_plainly_total(line: SheetRow) -> bool:
    """Return whether a row is a total whatever else it holds. 汇总 may be a task, and 总户数 an indicator."""
    return is_labelled_total(line) and "计" in line.cells[list_filled_columns(line)[0]].text


def _skip_closing_lines(sheet: Sheet) -> Sheet:
    if len(sheet.head) < 2:
        return sheet

    reasons = {line.number: "total" for line in sheet.lines if _is_plainly_total(line)}
    lines = [line for line in sheet.lines if line.number not in reasons and any(cell.text for cell in line.cells)]
    reasons |= {line.number: "note" for line in _find_signatures(lines)}
    lines = [line for line in lines if line.number not in reasons]
    reasons |= {line.number: "note" for line in _list_lone_texts_at_foot(sheet, lines)}
    lines = [line for line in lines if line.number not in reasons]
    if lines and _adds_up(lines[-1], lines[:-1]):
        reasons[lines.pop().number] = "total"

    skipped_rows = [(reasons[line.number], line) for line in sheet.lines if line.number in reasons]
    totals = (*sheet.totals, *(line for reason, line in skipped_rows if reason == "total"))
    return _tell(replace(sheet, totals=totals), lines, *describe_skipped_rows(skipped_rows).values())


def _move_merges(cells: Sequence[SheetCell], part: int, part_count: int) -> tuple[SheetCell, ...]:
    """Keep apart the merged cells that begin in the same line of different parts."""
    return tuple(cell._replace(group=cell.group * part_count + part) if cell.group else cell for cell in cells)


def _stack_blocks(sheet: Sheet) -> Sheet:
    """Put below each other the blocks of a list that repeats its headings across the page."""
    columns = [column for column, name in enumerate(sheet.written_head) if name]
    names = [sheet.written_head[column] for column in columns]
    head = list(dict.fromkeys(names))
    if sheet.groups or not 2 <= len(head) < len(names):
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


def _fill_dittos(sheet: Sheet) -> Sheet:
    """Replace 同上 with what it means, which sorting would otherwise change."""
    lines = list(sheet.lines)
    for position, line in enumerate(sheet.lines[1:], start=1):
        if any(cell.text in _DITTOS for cell in line.cells):
            pairs = zip(line.cells, lines[position - 1].cells, strict=True)
            cells = (above._replace(group=0) if cell.text in _DITTOS and above.text else cell for cell, above in pairs)
            lines[position] = SheetRow(line.number, tuple(cells))
    return sheet if tuple(lines) == sheet.lines else _tell(sheet, lines, _("“同上”已换成上一行的内容。"))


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
    for step in (_name_groups, _skip_closing_lines, _stack_blocks, _fill_dittos, _keep_sections):
        sheet = step(sheet)

    # An entry such as 楼栋 | 12 can pass for the headings, because 楼栋 is a known one.
    if any(name.isdecimal() for name in sheet.head):
        sheet = _tell(sheet, sheet.lines, _("列名中有数字。如果这一行其实是内容，请修改“列名所在行”。"))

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
    step = 10 ** max(2, len(str(last_number)))

    lines = []
    notices = []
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

    notices.append(_("下方的行号以工作表的序号开头：第 %(line)s 行即第 2 个工作表的第 5 行。") % {"line": 2 * step + 5})
    heading = _name_parts_column((sheet.name for sheet in parts), head, "工作表")
    title = " ".join(f"{sheet.title} {sheet.name}" for sheet in parts)
    return Sheet((heading, *head), tuple(lines), told=tuple(notices), title=title)
