"""The data rows below a sheet's headings: merged cells are filled, and other rows are skipped and reported."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Collection, Sequence
from typing import NamedTuple

from django.utils.translation import gettext as _

from mulin.core.spreadsheet.cells import EMPTY
from mulin.core.spreadsheet.form_rows import UnfilledRowDetector, is_column_legend_row
from mulin.core.spreadsheet.grid import RawGrid
from mulin.core.spreadsheet.headings import count_known_headings, list_filled_columns
from mulin.core.spreadsheet.table import BadTable, SheetCell, SheetRow

MAX_LINES_SHOWN = 10
_MAX_QUOTED_LENGTH = 20  # of a skipped row's text in a message
_MIN_REPEATED_HEADINGS = 2
LONGEST_COUNT = 60
# 王小计 is a name; 第三组小计 and 本页小计 are not
_TOTAL_LABEL = re.compile(
    r"((.{0,12}(组|队|村|区|幢|栋|楼|单元|网格|页|街道|以上))?(合计|总计|小计|共计|累计|汇总|总和|总数|总?[人户]数)"
    r"|.{1,12}(月份?|年度?|季度|[本一二三四五\d]周|类)(合计|总计|小计|累计)|本[周日期](合计|小计|累计)"
    r"|(以上)?(共|共计|总计|合计)|(grand)?total|(以上)?[合总]计(金额|人民币))([(（].{1,8}[)）])?[:：]?"
    r"([,，、]?[男女]?[\d.]++[万千]?[人户名个条件本册种项份家处股亩元]?)*+",
    re.IGNORECASE,
)
_PLAIN_TOTAL = re.compile(r"[合总小]\s*计[:：]?")
# 128, ¥1,200.50, 人数：35, 共35人，其中男20人, or 叁佰元整
_COUNT_OR_AMOUNT = re.compile(
    r"[\d,.]{1,6}|[¥￥]?\d{1,3}(,\d{3})+(\.\d+)?|[¥￥]?\d+\.\d*[1-9]\d*|[总共]?(人|户|件|条)数[:：]?\d*"
    r"|([,，、\s]*+(共计?|其中|[男女])*+\s*+[\d,.]++\s*+[万千]?([人户名个条件次元本册种项份家处台股亩%㎡]|小时|平方米))++"
    r"|(人民币|大写|[:：()（）])*+[零壹贰叁肆伍陆柒捌玖拾佰仟万亿元圆角分整]{3,}"
)
# 金额单位：万元, or 本表金额以万元计, alone in its row
_UNIT_NOTE = re.compile(
    r"(备?注|说明|本表|表[中内]|以上|所有|金额|面积|货币|计量|价值|原值|年?租金|[的均中\d.、:：*()（）\s])*+"
    r"(单位均?[为是:：(（\s]*+|[以按为])(人民币)?[万千亿]?([元亩㎡]|平方米)"
)
_DASHES = re.compile(r"[-—–－_=/`]+")  # a rule across the sheet, or a cell that is struck out
_WHOLE_NUMBER = re.compile(r"\d{1,15}")
_YEAR = re.compile(r"(19|20)\d\d")
_DATE_START = re.compile(r"\d{4}\s*[-/.年]")
# the beginning of a note or footer: 注：, 填表人：, 第1页, 以下空白
_NOTE = re.compile(
    r"(注|备注|附注|说明|填表说明|单位负责人|负责人|联系人|主管领导|日期|盖章|时间|填报单位|填表单位|制表单位|单位)\s*[:：]"
    r"|(填表|填报|制表|统计|审核|审批|经办|打印|导出)(人|日期|时间)?\s*([:：]|$)"
    r"|第\s*\d+\s*页|共\s*\d+\s*页|[-—–*·.\s（(]*以下(空白|无正文)|(填写)?(示例|样例)\s*[:：]"
)
# 第三组, 5号楼
_SECTION_TITLE = re.compile(
    r"第?[一二三四五六七八九十百\d]{1,4}(村民小组|小组|组|队|幢|栋|号楼|楼|单元|网格|片区)[:：]?"
)


class _DownwardMerge(NamedTuple):
    """A cell that is merged over several rows. The file has its value in the first row; the others get a copy."""

    cell: SheetCell
    last_row: int


class _MergedCells:
    """A sheet's merged cells, followed row by row from top to bottom."""

    def __init__(self, grid: RawGrid) -> None:
        self._widest_by_first_row: dict[int, int] = {}
        self._extents_by_first_row: dict[int, list[tuple[int, int]]] = defaultdict(list)  # each a column and last row
        for area in grid.merged:
            width = area.right - area.left + 1
            self._widest_by_first_row[area.top] = max(self._widest_by_first_row.get(area.top, 0), width)
            if area.bottom > area.top:
                self._extents_by_first_row[area.top].append((area.left, area.bottom))

        self._covering_by_column: dict[int, _DownwardMerge] = {}  # the merges that cover the current row

    def advance_to(self, line: SheetRow) -> None:
        """Make a row the current one: drop the merges that ended above it, and add those that start in it."""
        self._covering_by_column = {
            column: merge for column, merge in self._covering_by_column.items() if line.number <= merge.last_row
        }
        for column, last_row in self._extents_by_first_row.get(line.number, ()):
            # Every copy of the cell has the same `group`, so that the import can count a merged amount only once.
            cell = line.cells[column]._replace(group=line.number) if column < len(line.cells) else EMPTY
            self._covering_by_column[column] = _DownwardMerge(cell, last_row)

    def get_width(self, line: SheetRow) -> int:
        """Return the width of the widest merged cell that starts in a row, or 0."""
        return self._widest_by_first_row.get(line.number, 0)

    def gives_value_to_row(self, detector: UnfilledRowDetector) -> bool:
        """Return whether a merged cell with a value, such as a name merged over two rows, covers the current row.

        A merged place name does not count, because blank forms come with it filled in.
        """
        return any(
            merge.cell.text and not detector.is_place_column(column)
            for column, merge in self._covering_by_column.items()
        )

    def copy_into(self, line: SheetRow) -> SheetRow:
        """Return the current row with the merged cells that cover it copied into it."""
        if not self._covering_by_column:
            return line

        cells = list(line.cells)
        for column, (cell, _last_row) in self._covering_by_column.items():
            while len(cells) <= column:
                cells.append(EMPTY)
            if cell.text and cells[column].text in {"", cell.text}:  # some programs keep a copy in each covered cell
                cells[column] = cell

        return SheetRow(line.number, tuple(cells))


class ExtractedRows(NamedTuple):
    """A sheet's data rows, and what is reported of the other rows."""

    data_rows: list[SheetRow]
    messages_by_skip_reason: dict[str, str]
    totals: list[SheetRow]
    notes: list[str]
    sections: dict[int, str]


def extract_data_rows(grid: RawGrid, heads: slice, known: Collection[str]) -> ExtractedRows:
    """Separate a sheet's data rows from the rows that are skipped.

    `heads` selects the heading rows in `grid.lines`, and `known` holds the known column headings. A row is skipped if
    it is "hidden", "unfilled" (only a row number), a "total", a "note", the title of a "part", a legend of the
    "columns", or a repetition of the "heads".

    Raises
    ------
    BadTable
        Another list with other columns begins further down.
    """
    heading_lines = grid.lines[heads]
    width = max(len(line.cells) for line in heading_lines)
    merged_cells = _MergedCells(grid)
    detector = UnfilledRowDetector(heading_lines)

    data_rows: list[SheetRow] = []
    skipped_rows: list[tuple[str, SheetRow]] = []  # each with its reason
    for line in grid.lines[heads.stop :]:
        merged_cells.advance_to(line)
        if line.number in grid.hidden:
            skipped_rows.append(("hidden", line))
            continue

        filled_columns = list_filled_columns(line)
        last_row = data_rows[-1] if data_rows else None
        # A row with only its row number is an unused line of a form, unless a merged cell gives it a value.
        has_merged_value = merged_cells.gives_value_to_row(detector)
        if not has_merged_value and detector.is_unfilled_row(line, filled_columns, last_row):
            skipped_rows.append(("unfilled", line))
            continue

        reason = _classify_non_data_row(line, filled_columns, width, merged_cells.get_width(line), data_rows)
        if not reason:
            reason = _classify_heading_like_row(line, filled_columns, heading_lines, known)

        if reason:
            skipped_rows.append((reason, line))
        else:
            data_rows.append(merged_cells.copy_into(line))

    totals = [line for reason, line in skipped_rows if reason == "total"]
    notes = [" ".join(_list_filled_texts(line)) for reason, line in skipped_rows if reason in {"note", "part"}]
    sections = {line.number: _list_filled_texts(line)[0] for reason, line in skipped_rows if reason == "part"}
    return ExtractedRows(data_rows, describe_skipped_rows(skipped_rows), totals, notes, sections)


def _list_filled_texts(line: SheetRow) -> list[str]:
    return [cell.text for cell in line.cells if cell.text]


def describe_skipped_rows(skipped_rows: Sequence[tuple[str, SheetRow]]) -> dict[str, str]:
    """Return, for each reason for skipping rows, one message that names those rows."""
    row_names_by_reason: dict[str, list[str]] = defaultdict(list)
    for reason, line in skipped_rows:
        template = _("第 %(line)s 行") if reason in {"hidden", "heads", "unfilled"} else _("第 %(line)s 行“%(text)s”")
        first_text = _list_filled_texts(line)[0]
        row_names_by_reason[reason].append(template % {"line": line.number, "text": first_text[:_MAX_QUOTED_LENGTH]})
    return {reason: _describe_reason(reason, row_names) for reason, row_names in row_names_by_reason.items()}


def _classify_heading_like_row(
    line: SheetRow, filled_columns: Sequence[int], heading_lines: Sequence[SheetRow], known: Collection[str]
) -> str:
    """Classify a row as a column legend or repeated headings, else ""; refuse the headings of another list."""
    if is_column_legend_row(line):
        return "columns"
    if len(filled_columns) >= _MIN_REPEATED_HEADINGS and any(line.cells == heads.cells for heads in heading_lines):
        return "heads"
    if line.cells[filled_columns[0]].text not in known:
        return ""

    known_count = count_known_headings(line, known)
    is_half_known = 2 * known_count >= len(filled_columns)
    if known_count < _MIN_REPEATED_HEADINGS or not is_half_known:
        return ""

    heading_texts = [[cell.text for cell in heading_line.cells] for heading_line in heading_lines]
    if [cell.text for cell in line.cells] not in heading_texts:
        message = _(
            "第 %(line)s 行再次出现列名，其下为另一份名单。每个工作表只能有一份名单，请将其移至其他工作表或文件。"
        )
        raise BadTable(message % {"line": line.number})
    return "heads"


def is_labelled_total(line: SheetRow) -> bool:
    """Return whether a row's first cell labels it as a total."""
    first_text = next((cell.text for cell in line.cells if cell.text), "")
    return _TOTAL_LABEL.fullmatch("".join(first_text.split())) is not None


def is_section_title(name: str) -> bool:
    """Return whether a text is the name of a building or village group, such as 第三组."""
    return _SECTION_TITLE.fullmatch(name) is not None


def _classify_non_data_row(
    line: SheetRow, filled_columns: Sequence[int], width: int, merge_width: int, data_rows: Sequence[SheetRow]
) -> str:
    """Classify a row as a "total", a "note" or the title of a "part"; return "" for a data row.

    `width` is the number of heading columns, and `merge_width` that of the widest merged cell that starts in the row.
    A person may be called 合计, so a row is a total only if everything else in it is a count.
    """
    first_text = line.cells[filled_columns[0]].text
    other_cells = [(column, line.cells[column].text) for column in filled_columns[1:]]
    if _is_total_row(first_text, other_cells, data_rows):
        return "total"

    is_ruled_line = (
        len(first_text) > 2  # "-" and "--" may just stand for an empty value
        and _DASHES.fullmatch(first_text)
        and all(_DASHES.fullmatch(text) for _column, text in other_cells)
    )
    if is_ruled_line or (not other_cells and _UNIT_NOTE.match(first_text)):
        return "note"
    if width < 2:
        return ""  # in a list of one column, a lone text is an ordinary entry

    starts_at_left_edge = filled_columns[0] == 0
    begins_like_note = starts_at_left_edge and _NOTE.match(first_text)
    if begins_like_note and _is_laid_out_as_note(other_cells, width, merge_width):
        return "note"
    if not other_cells and _is_lone_text_a_title(first_text, width, merge_width):
        return "part"
    return ""


def _is_laid_out_as_note(other_cells: Sequence[tuple[int, str]], width: int, merge_width: int) -> bool:
    """Return whether a row whose first cell begins like a note (注：, 填表人：) is one, and not an entry.

    In a list of six columns, it is a note if it fills at most three cells, or has a cell merged over four or more. So
    is a footer whose other cells are all labels or dates, such as 填表人：张三 | 审核人：李四 | 2026年3月1日.
    """
    filled_count = 1 + len(other_cells)
    is_mostly_empty = 2 * filled_count <= width
    is_mostly_merged = 2 * merge_width > width
    has_only_notes = all(_NOTE.match(text) or _DATE_START.match(text) for _column, text in other_cells)
    # 经办人 | 张三 | 审核人 | 李四
    alternates = len(other_cells) > 2 and all(_NOTE.fullmatch(text) for _column, text in other_cells[1::2])
    return is_mostly_empty or is_mostly_merged or has_only_notes or alternates


def _is_lone_text_a_title(text: str, width: int, merge_width: int) -> bool:
    """Return whether a row's only text is the title of a section, and not an entry with its other cells empty."""
    # An entry may have two cells merged, so a title must span three or more, or else the whole list.
    is_merged_across_list = merge_width > 2 or merge_width == width
    if is_merged_across_list:
        return True

    # Otherwise it must read like 第三组 (group three). In a list of two columns, even that is taken as an entry.
    return width > 2 and is_section_title(text)


def _is_total_row(first_text: str, other_cells: Sequence[tuple[int, str]], data_rows: Sequence[SheetRow]) -> bool:
    """Return whether a row is labelled as a total and holds only counts after that label."""
    # The label is in the first filled cell: 合计 | 35 | 1,200.50
    if _TOTAL_LABEL.fullmatch("".join(first_text.split())):
        count_cells = other_cells
    # Or it is in the second, after a row number or a section's name: 第三组 | 小计 | 35
    elif len(other_cells) >= 2:
        _second_column, second_text = other_cells[0]
        if not _PLAIN_TOTAL.fullmatch(second_text):
            return False
        count_cells = other_cells[1:]
    else:
        return False

    return all(_is_total_of_rows_above(column, text, data_rows) for column, text in count_cells)


def _is_total_of_rows_above(column: int, text: str, data_rows: Sequence[SheetRow]) -> bool:
    """Return whether a cell of a row that is labelled as a total is plausible as a total, rather than personal data.

    Anything that looks like a count or amount (128, ¥1,200.50, 共35人), a further label (小计) or a dash passes without
    being compared with the rows above. Any other number, such as one as long as a telephone number, passes only if it
    is the sum of its column. A year below another year is data.
    """
    cells_above = data_rows[-1].cells if data_rows else ()
    if _YEAR.fullmatch(text) and column < len(cells_above) and _YEAR.match(cells_above[column].text):
        return False
    if len(text) > LONGEST_COUNT:
        return False
    if _COUNT_OR_AMOUNT.fullmatch(text) or _TOTAL_LABEL.fullmatch(text) or _DASHES.fullmatch(text):
        return True

    # Below a single row, the column's sum cannot be told from a repetition of that row's value.
    if len(data_rows) <= 1:
        return False

    # Excel's AutoSum adds up every column of numbers, even telephone and ticket numbers.
    texts_above = (line.cells[column].text for line in data_rows if column < len(line.cells))
    column_sum = sum(int(text_above) for text_above in texts_above if _WHOLE_NUMBER.fullmatch(text_above))
    return text == str(column_sum)


def _describe_reason(reason: str, lines: Sequence[str]) -> str:
    line_list = "、".join(lines[:MAX_LINES_SHOWN])
    if len(lines) > MAX_LINES_SHOWN:
        line_list = _("%(lines)s 等 %(count)s 行") % {"lines": line_list, "count": len(lines)}

    messages = {
        "hidden": _("已跳过隐藏或被筛选掉的行：%(lines)s。如需导入，请取消筛选和隐藏后重新上传。"),
        "total": _("已跳过合计行：%(lines)s。"),
        "note": _("已跳过说明文字：%(lines)s。"),
        "part": _("已跳过小标题：%(lines)s。"),
        "unfilled": _("已跳过只有序号的行：%(lines)s。"),
        "columns": _("已跳过栏号或填写说明：%(lines)s。"),
        "heads": _("已跳过重复的列名：%(lines)s。"),
    }
    return messages[reason] % {"lines": line_list}
