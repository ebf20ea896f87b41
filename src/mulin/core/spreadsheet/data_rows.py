"""The data rows below a sheet's headings: merged cells are filled, and other rows are skipped and reported."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from itertools import takewhile
from typing import NamedTuple

from django.utils.translation import gettext as _

from mulin.core.parsing.identity_numbers import mask_identity_numbers_in_text
from mulin.core.parsing.numerals import parse_number
from mulin.core.spreadsheet.cells import EMPTY
from mulin.core.spreadsheet.grid import MAX_COLUMNS, RawGrid
from mulin.core.spreadsheet.headings import count_known_headings, iter_compact_texts, list_filled_columns
from mulin.core.spreadsheet.shape import RowRole
from mulin.core.spreadsheet.table import BadTable, Sheet, SheetCell, SheetRow
from mulin.core.spreadsheet.vocabulary import NAME, normalize_heading
from mulin.engines.workbook import row_kinds
from mulin.engines.workbook.hints import remove_spaces_nfkc

MAX_LINES_SHOWN = 10
_MAX_QUOTED_LENGTH = 20  # of a skipped row's text in a message
LONGEST_COUNT = 60
_ENTRIES_COMPARED = 100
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
_DATE_START = re.compile(r"\d{4}[-/.年]|\d\d?[/月]\d")
_TICKS = tuple("√✓✔☑✅")
# A cell of a signature line: 保管人:王芳, a day, or a tally such as 同意11户,不同意1户
_SIGNATURE = re.compile(
    r"(?:[^\d:,。]{2,14}:)+(?:\D{0,3}|[-\d./年月日]+)|\d{4}(?:[-./]\d\d?){2}|\d*年\d*月\d*日|(?:\D{1,8}\d+[人户]){2,}。?"
)
_NUMBERED_NOTE = re.compile(r"\d[.、]\D{4}")
_NUMBER_HEAD = re.compile(r".{0,4}[序编]号|序|行[号次]|序列号|排序|no|id|#|")  # also matches an empty heading
_ROW_NUMBER = re.compile(r"[A-Za-z-]{0,6}\d{1,5}(?:\.0|[.、])?")  # 12, 12.0, 12、 or GH-012
_PLACE_HEAD = re.compile(r"(?:所[属在])?(?:省|市|区县?|县|街道|乡镇|镇街?|社区|村居?|行政村|小区|网格)(?:名称)?")
_EMPTY_FORMULA_RESULT = re.compile(r"0(?:\.0+)?|[-—/]+|#[A-Z/0!?]+")  # what the formulas of an empty row show
# 第三组, 5号楼
_SECTION_TITLE = re.compile(
    r"第?[一二三四五六七八九十百\d]{1,4}(村民小组|小组|组|队|幢|栋|号楼|楼|单元|网格|片区)[:：]?"
)
_REASONS_BY_ROLE = {
    RowRole.HEAD: "heads",
    RowRole.DATA: "",
    RowRole.NOTE: "declined",
    RowRole.EXAMPLE: "example",
    RowRole.TOTAL: "total",
}


class _DownwardMerge(NamedTuple):
    """A cell that is merged over several rows. The file has its value in the first row; the others get a copy."""

    cell: SheetCell
    last_row: int


class _MergedCells:
    """A sheet's merged cells, followed row by row from top to bottom."""

    def __init__(self, grid: RawGrid) -> None:
        self._widths = {(area.top, area.left): area.right - area.left + 1 for area in grid.merged}
        self._extents_by_first_row: dict[int, list[tuple[int, int]]] = defaultdict(list)  # each a column and last row
        for area in grid.merged:
            if area.bottom > area.top and area.left < MAX_COLUMNS:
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
        """Return the width of the widest merged cell that holds one of a row's texts, or 0."""
        return max(self._widths.get((line.number, column), 0) for column in list_filled_columns(line))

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


class ListBody:
    """The rows below the `heads` of `grid.lines`, sorted into `entries` and `skipped` rows, each with its reason.

    A row is skipped if it is "hidden", "unfilled" (only a row number), an "example", a "total", a "note", the title of
    a "part", a legend of the "columns", or a repetition of the "heads". The user's `roles` come first,
    and a row that she calls a note is "declined".

    Raises
    ------
    BadTable
        Another list, with other of the `known` headings, begins further down.
    """

    def __init__(self, grid: RawGrid, heads: slice, known: Collection[str], roles: Mapping[int, RowRole]) -> None:
        self._heads = grid.lines[heads]
        self._known = known
        self._last_number = grid.lines[-1].number
        self._width = max(len(line.cells) for line in self._heads)
        self._left = min(list_filled_columns(line)[0] for line in self._heads)
        self._merged_cells = _MergedCells(grid)
        self._keys = {0: ""}  # the first column may number the rows without having a heading
        for line in self._heads:
            self._keys |= {column: normalize_heading(cell.text) for column, cell in enumerate(line.cells) if cell.text}
        self._number_columns = {column for column, key in self._keys.items() if _NUMBER_HEAD.fullmatch(key)}
        self._place_columns = {column for column, key in self._keys.items() if _PLACE_HEAD.fullmatch(key)}

        self.entries: list[SheetRow] = []
        self.skipped: list[tuple[str, SheetRow]] = []
        for line in grid.lines[heads.stop :]:
            self._merged_cells.advance_to(line)
            if line.number in roles:
                reason = _REASONS_BY_ROLE[roles[line.number]]
            else:
                reason = "hidden" if line.number in grid.hidden else self._classify_row(line)

            if reason:
                self.skipped.append((reason, line))
            else:
                self.entries.append(self._merged_cells.copy_into(line))

        self._skip_foot()
        wanted_lines = [line for _reason, line in self.skipped if roles.get(line.number) == RowRole.DATA]
        if wanted_lines:
            self.entries = sorted([*self.entries, *wanted_lines])
            self.skipped = [(reason, line) for reason, line in self.skipped if line not in wanted_lines]
        self.skipped.sort(key=lambda skipped_row: skipped_row[1].number)

    def list_skipped(self, *reasons: str) -> list[SheetRow]:
        """Return the rows that were skipped for one of these reasons."""
        return [line for reason, line in self.skipped if reason in reasons]

    def _classify_row(self, line: SheetRow) -> str:  # noqa: PLR0911 - one for each kind of row
        columns = list_filled_columns(line)
        first_text = next(iter_compact_texts(line))
        # Only above the first entry can any cell mark the row as an example or as advice.
        opening_texts = [first_text] if self.entries else list(iter_compact_texts(line))
        if self._is_unfilled(line, columns):
            return "unfilled"
        if self._is_total(line, columns, first_text):
            return "total"
        if self._is_note(line, columns, first_text):
            return "note"
        if row_kinds.is_example_row(opening_texts):
            return "example"
        if len(columns) == 1:
            return "part" if self._is_title(line, first_text) else ""
        if row_kinds.is_column_number_row(iter_compact_texts(line)) or row_kinds.is_hint_row(opening_texts):
            return "columns"
        return "heads" if self._repeats_headings(line, columns) else ""

    def _is_unfilled(self, line: SheetRow, columns: Sequence[int]) -> bool:
        """Return whether a row holds only its number, and the places that a blank form comes with."""
        if columns[0] not in self._number_columns or not _ROW_NUMBER.fullmatch(line.cells[columns[0]].text):
            return False

        for column, cell in enumerate(self._merged_cells.copy_into(line).cells):
            if column == columns[0] or not cell.text or _EMPTY_FORMULA_RESULT.fullmatch(cell.text):
                continue
            is_copied = cell.group or [cell.text] == _list_column_texts(self.entries[-1:], column)
            if column not in self._place_columns or not is_copied:
                return False
        return True

    def _is_total(self, line: SheetRow, columns: Sequence[int], first_text: str) -> bool:
        """Return whether a row is labelled as a total and holds only counts; a person may be called 合计."""
        if _is_label_of_total(first_text):
            count_columns = columns[1:]
        elif len(columns) > 2 and _PLAIN_TOTAL.fullmatch(line.cells[columns[1]].text):  # 第三组 | 小计 | 35
            count_columns = columns[2:]
        else:
            return False
        return all(_is_total_of_rows_above(column, line.cells[column].text, self.entries) for column in count_columns)

    def _is_note(self, line: SheetRow, columns: Sequence[int], first_text: str) -> bool:
        if len(first_text) > 2 and _DASHES.fullmatch(first_text):  # "-" and "--" may just stand for an empty value
            return all(map(_DASHES.fullmatch, iter_compact_texts(line)))
        if len(columns) == 1 and _UNIT_NOTE.match(line.cells[columns[0]].text):
            return True
        if self._width < 2 or columns[0] > self._left or not row_kinds.is_footer_text(first_text):
            return False

        texts = list(iter_compact_texts(line))
        is_like_entry = ":" not in first_text and [columns] == [list_filled_columns(row) for row in self.entries[-1:]]
        is_mostly_empty = 2 * len(columns) <= self._width and not is_like_entry
        is_mostly_merged = 2 * self._merged_cells.get_width(line) > self._width
        has_only_notes = all(row_kinds.is_footer_text(text) or _DATE_START.match(text) for text in texts)
        # 经办人 | 张三 | 联系电话 | 88001234
        alternates = len(texts) > 3 and all(row_kinds.is_footer_text(f"{text}:") for text in texts[2::2])
        return is_mostly_empty or is_mostly_merged or has_only_notes or alternates

    def _is_title(self, line: SheetRow, text: str) -> bool:
        """Return whether a row's only text heads a section. An entry, too, may have two cells merged."""
        merge_width = self._merged_cells.get_width(line)
        if self._width <= 2:
            return merge_width >= self._width > 1
        return merge_width > 2 or is_section_title(text)

    def _repeats_headings(self, line: SheetRow, columns: Sequence[int]) -> bool:
        if any(line.cells == heads.cells for heads in self._heads):
            return True

        begins_with_heading = line.cells[columns[0]].text in self._known
        if begins_with_heading and count_known_headings(line, self._known) >= max(2, len(columns) / 2):
            if line.number == self._last_number:  # labels at the foot head no list
                return True
            message = _(
                "第 %(line)s 行再次出现列名，其下为另一份名单。每个工作表只能有一份名单，请将其移至其他工作表或文件。"
            )
            raise BadTable(message % {"line": line.number})
        return False

    def _skip_foot(self) -> None:
        """Skip the signatures and the unlabelled total that only their place and form tell from the entries."""
        if self._width < 2:
            return

        last_total = max((line.number for line in self.list_skipped("total")), default=0)
        rows_below = (line for line in reversed(self.entries) if line.number > last_total)
        if any(len(list_filled_columns(line)) > 1 and not _looks_like_signature(line) for line in rows_below):
            last_total = 0  # the list goes on below it

        samples = [line for line in self.entries[:_ENTRIES_COMPARED] if not _looks_like_signature(line)]
        foot_texts = set()
        while samples and len(self.entries) > 1 and self._is_foot(self.entries[-1], samples, last_total):
            foot_texts.add(self.entries[-1].cells[0].text)
            self.skipped.append(("note", self.entries.pop()))

        # A list that was laid out for printing is signed on every page.
        page_feet = {line for line in self.entries if line.cells[0].text in foot_texts and _looks_like_signature(line)}
        if page_feet:
            self.skipped += [("note", line) for line in page_feet]
            self.entries = [line for line in self.entries if line not in page_feet]

        if len(self.entries) > 2 and _adds_up(self.entries[-1], self.entries[:-1]):
            self.skipped.append(("total", self.entries.pop()))

    def _is_foot(self, line: SheetRow, samples: Sequence[SheetRow], last_total: int) -> bool:
        column, *other_columns = list_filled_columns(line)
        text = line.cells[column].text
        if _looks_like_signature(line):
            # A rota may have a day for which nobody is entered yet, and a log may go on in a second line.
            pattern = _DATE_START if _DATE_START.match(text) else re.compile(".*[:：]")
            return not any(map(pattern.match, _list_column_texts(samples, column)))
        if other_columns or parse_number(text) is not None:
            return False

        # What remains is one text where no entry begins: a note's further line, or an office's name.
        is_numbered = self._keys[self._left] == "序号"
        top_text = "".join(_list_column_texts(samples[:1], column))
        if column <= self._left:
            return is_numbered or bool(_NUMBERED_NOTE.match(text) and not _NUMBERED_NOTE.match(top_text))
        is_out_of_place = samples[0].number < last_total < line.number or parse_number(top_text) is not None
        return column > self._left + is_numbered and (is_out_of_place or text.endswith(("委员会", "委会")))


def _list_column_texts(lines: Sequence[SheetRow], column: int) -> list[str]:
    return [line.cells[column].text for line in lines if column < len(line.cells)]


def _looks_like_signature(line: SheetRow) -> bool:
    """Return whether a row holds only labels with their values, a day or a tally."""
    awaits_value = False
    for text in iter_compact_texts(line):
        if not (awaits_value or _SIGNATURE.fullmatch(text) or (len(text) > 3 and row_kinds.is_footer_text(text))):
            return False
        awaits_value = text.endswith(":")
    return True


def _adds_up(line: SheetRow, entries: Sequence[SheetRow]) -> bool:
    """Return whether a row counts the ticks above it, or has no words and sums the numbers above it."""
    numbers = {column: parse_number(line.cells[column].text) for column in list_filled_columns(line)}
    word_count = sum(number is None for number in numbers.values())
    if word_count > 1:
        return False

    tick_column_count = 0
    for column, number in numbers.items():
        texts = list(filter(None, _list_column_texts(entries, column)))
        if number and number == sum(text.startswith(_TICKS) for text in texts):
            tick_column_count += 1
        elif number is not None and number != sum(parse_number(text) or 0 for text in texts):
            return False

    # A row that begins as an entry does may add up by chance: somebody took 2 where two others have a tick.
    if any(list_filled_columns(entry)[0] == min(numbers) for entry in entries):
        return tick_column_count > 1
    return bool(tick_column_count) or not word_count


def list_doubtful_examples(sheet: Sheet) -> list[SheetRow]:
    """Return the first entries if they hold made-up values, as a template's unmarked examples do."""
    name_columns = [column for column, heading in enumerate(sheet.head) if normalize_heading(heading) in NAME]

    def is_doubtful(line: SheetRow) -> bool:
        explains_name = any("姓名" in line.cells[column].text for column in name_columns)  # 真实姓名
        return explains_name or any(map(row_kinds.is_made_up_value, iter_compact_texts(line)))

    doubtful_lines = takewhile(is_doubtful, sheet.lines[: row_kinds.MOST_EXAMPLES])
    return [line for line in doubtful_lines if line.number not in sheet.outline.shape.roles]


def get_skipped_role(reason: str) -> RowRole:
    """Return what a row is that was skipped for a reason."""
    return RowRole(reason) if reason in {"total", "example"} else RowRole.NOTE


def skip_chosen_rows(sheet: Sheet) -> Sheet:
    """Return a sheet that no `ListBody` has sorted without the rows that the user says are no data."""
    roles = sheet.outline.shape.roles
    for role in (RowRole.NOTE, RowRole.EXAMPLE, RowRole.TOTAL):
        lines = [line for line in sheet.lines if roles.get(line.number) == role]
        sheet = skip_rows(sheet, _REASONS_BY_ROLE[role], lines)
    return sheet


def skip_rows(sheet: Sheet, reason: str, lines: Sequence[SheetRow]) -> Sheet:
    """Return a sheet without some of its entries, and with a notice that names them; those called data stay."""
    lines = [line for line in lines if sheet.outline.shape.roles.get(line.number) != RowRole.DATA]
    if not lines:
        return sheet

    numbers = {line.number for line in lines}
    return replace(
        sheet,
        outline=sheet.outline.with_roles(dict.fromkeys(numbers, get_skipped_role(reason))),
        lines=tuple(line for line in sheet.lines if line.number not in numbers),
        totals=tuple(sorted([*sheet.totals, *lines])) if reason == "total" else sheet.totals,
        told=(*sheet.told, *describe_skipped_rows([(reason, line) for line in lines]).values()),
    )


def describe_skipped_rows(skipped_rows: Sequence[tuple[str, SheetRow]]) -> dict[str, str]:
    """Return, for each reason for skipping rows, one message that names those rows."""
    row_names_by_reason: dict[str, list[str]] = defaultdict(list)
    for reason, line in skipped_rows:
        template = _("第 %(line)s 行") if reason in {"hidden", "heads", "unfilled"} else _("第 %(line)s 行“%(text)s”")
        first_text = next(cell.text for cell in line.cells if cell.text)
        row_names_by_reason[reason].append(
            template % {"line": line.number, "text": mask_identity_numbers_in_text(first_text)[:_MAX_QUOTED_LENGTH]}
        )
    return {reason: _describe_reason(reason, row_names) for reason, row_names in row_names_by_reason.items()}


def is_labelled_total(line: SheetRow) -> bool:
    """Return whether a row's first cell labels it as a total."""
    return _is_label_of_total(next(iter_compact_texts(line), ""))


def _is_label_of_total(text: str) -> bool:
    return row_kinds.is_total_label(text) or row_kinds.is_count_label(text)


def is_section_title(name: str) -> bool:
    """Return whether a text is the name of a building or village group, such as 第三组."""
    return _SECTION_TITLE.fullmatch(name) is not None


def _is_total_of_rows_above(column: int, text: str, data_rows: Sequence[SheetRow]) -> bool:
    """Return whether a cell of a row that is labelled as a total is plausible as a total, rather than personal data.

    Anything that looks like a count or amount (128, ¥1,200.50, 共35人), a further label (小计) or a dash passes without
    being compared with the rows above. Any other number, such as one as long as a telephone number, passes only if it
    is the sum of its column. A year below another year is data.
    """
    if _YEAR.fullmatch(text) and any(map(_YEAR.match, _list_column_texts(data_rows[-1:], column))):
        return False
    if len(text) > LONGEST_COUNT:
        return False
    if _COUNT_OR_AMOUNT.fullmatch(text) or _is_label_of_total(remove_spaces_nfkc(text)) or _DASHES.fullmatch(text):
        return True

    # Below a single row, the column's sum cannot be told from a repetition of that row's value.
    if len(data_rows) <= 1:
        return False

    # Excel's AutoSum adds up every column of numbers, even telephone and ticket numbers.
    texts_above = _list_column_texts(data_rows, column)
    column_sum = sum(int(text_above) for text_above in texts_above if _WHOLE_NUMBER.fullmatch(text_above))
    return text == str(column_sum)


def _describe_reason(reason: str, lines: Sequence[str]) -> str:
    messages = {
        "hidden": _("已跳过隐藏或被筛选掉的行：%(lines)s。如需导入，请取消筛选和隐藏后重新上传。"),
        "declined": _("已按您的选择跳过：%(lines)s。"),
        "total": _("已跳过合计行：%(lines)s。"),
        "example": _("已跳过示例：%(lines)s。"),
        "note": _("已跳过说明文字：%(lines)s。"),
        "part": _("已跳过小标题：%(lines)s。"),
        "unfilled": _("已跳过只有序号的行：%(lines)s。"),
        "columns": _("已跳过栏号或填写说明：%(lines)s。"),
        "heads": _("已跳过重复的列名：%(lines)s。"),
    }
    return messages[reason] % {"lines": join_first_rows(lines, MAX_LINES_SHOWN)}


def join_first_rows(rows: Sequence[object], most: int, frame: str = "%(line)s") -> str:
    """Name the first few of some rows within a frame of words, and give their total if there are more."""
    first_rows = frame % {"line": _("、").join(map(str, rows[:most]))}
    if len(rows) <= most:
        return first_rows
    return _("%(lines)s 等 %(count)s 行") % {"lines": first_rows, "count": len(rows)}
