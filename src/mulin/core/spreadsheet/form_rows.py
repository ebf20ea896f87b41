"""Detection of a printed form's boilerplate rows: column numbers, and numbered rows left blank."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Sequence
from itertools import pairwise

from mulin.core.spreadsheet.table import SheetRow
from mulin.core.spreadsheet.vocabulary import normalize_heading

# (3), 3, 3栏, (7)=(5)-(6), and -3, which is what a spreadsheet makes of a typed (3)
_COLUMN_NUMBER = re.compile(r"[(\[-]?(\d{1,3})[)\]]?栏?(?:=[\d()+\-*/×÷]{1,60})?")
_COLUMN_LABEL = re.compile(r"\(?[甲乙丙丁戊]\)?|[栏列][次号]|序号|[-—/]+")  # in place of a number: (甲), 栏次, a dash
# A hint on filling in: 必填, (选填项), 请选择…
_INSTRUCTION = re.compile(r"\(?(?:[必选]填|非必填|可不填)项?\b.*|\(?(?:请|下拉)(?:填写|选择|输入).*", re.DOTALL)
_NUMBER_HEAD = re.compile(r".{0,4}[序编]号|序|行[号次]|序列号|排序|no|id|#|")  # also matches an empty heading
_ROW_NUMBER = re.compile(r"[A-Za-z-]{0,6}\d{1,5}(?:\.0|[.、])?")  # 12, 12.0, 12、 or GH-012
_PLACE_HEAD = re.compile(r"(?:所[属在])?(?:省|市|区县?|县|街道|乡镇|镇街?|社区|村居?|行政村|小区|网格)(?:名称)?")
_EMPTY_FORMULA_RESULT = re.compile(r"0(?:\.0+)?|[-—/]+|#[A-Z/0!?]+")  # what the formulas of an empty row show


def is_column_legend_row(line: SheetRow) -> bool:
    """Return whether a row numbers the columns, as in (1) (2) (3), or says how to fill them in."""
    texts = [cell.text for cell in line.cells if cell.text]
    if len(texts) < 2:
        return False

    numbers = list[int]()
    are_bare_numbers = True
    instruction_count = 0
    for raw_text in texts:
        text = "".join(unicodedata.normalize("NFKC", raw_text).split())
        match = _COLUMN_NUMBER.fullmatch(text)
        if match:
            numbers.append(int(match[1]))
            are_bare_numbers = are_bare_numbers and raw_text.isdecimal()
        elif _INSTRUCTION.fullmatch(text):
            instruction_count += 1
        elif not _COLUMN_LABEL.fullmatch(text):
            return False

    if instruction_count:
        return instruction_count == len(texts)

    required_count = 3 if are_bare_numbers else 2
    if len(numbers) < required_count:
        return False
    return all(number == previous + 1 for previous, number in pairwise(numbers))


class UnfilledRowDetector:
    """A detector of rows that hold only their row number and values copied down beside it."""

    def __init__(self, heads: Sequence[SheetRow]) -> None:
        names = {column: cell.text for line in heads for column, cell in enumerate(line.cells) if cell.text}
        names.setdefault(0, "")  # the first column may number the rows without having a heading
        keys = {column: normalize_heading(name) for column, name in names.items()}
        self._number_columns = {column for column, key in keys.items() if _NUMBER_HEAD.fullmatch(key)}
        self._place_columns = {column for column, key in keys.items() if _PLACE_HEAD.fullmatch(key)}

    def is_place_column(self, column: int) -> bool:
        """Return whether a column names the sub-district or community, which forms come prefilled with."""
        return column in self._place_columns

    def is_unfilled_row(self, line: SheetRow, filled: Sequence[int], last_entry: SheetRow | None) -> bool:
        """Return whether a row, whose non-empty columns are `filled`, is a numbered but unfilled row."""
        first_column, *other_columns = filled
        if first_column not in self._number_columns or not _ROW_NUMBER.fullmatch(line.cells[first_column].text):
            return False

        texts_above = {column: cell.text for column, cell in enumerate(last_entry.cells)} if last_entry else {}
        for column in other_columns:
            text = line.cells[column].text
            is_copied_place = column in self._place_columns and text == texts_above.get(column)
            if not _EMPTY_FORMULA_RESULT.fullmatch(text) and not is_copied_place:
                return False
        return True
