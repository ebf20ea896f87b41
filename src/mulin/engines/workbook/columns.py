"""Inferring each column's rules from a form's headers, notes, drop-downs, formats and example row."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import replace
from datetime import date

from mulin.engines.workbook import hints
from mulin.engines.workbook.body import TableBody
from mulin.engines.workbook.book import Workbook
from mulin.engines.workbook.grid import SheetView
from mulin.engines.workbook.headers import TableHeader
from mulin.engines.workbook.layout import Column
from mulin.engines.workbook.package import MAIN, Element
from mulin.engines.workbook.references import format_cell_reference
from mulin.engines.workbook.sheet import read_xlsx_string_text
from mulin.engines.workbook.slots import find_fillable_text_spans

_SERIAL_NUMBER_HEADING = re.compile(r"序号?|顺序号|行号|NO\.?", re.IGNORECASE)
_SIGNATURE_OR_PHOTO_HEADING = re.compile(r"签字|签名|签章|盖章|手印|捺印|照片|签收$")
_REQUIRED = re.compile(r"(?<![非不])必填|必须填|不能为空|不得为空")
_FORMAT_INSTRUCTION = re.compile(r"写成|格式|形式|样式|如|填写为|填为|填成|按|位")
_GENERAL_DATE_RULE = re.compile(r"(?:^|[\d.、:,]|所有|各)(?:日期|时间)(?:格式|一律|统一|均|请|按|填)")
_CHOICE_INSTRUCTION = re.compile('[”"]?栏?(?::|请?填|请?选)')  # what follows a heading in a note, as in 性别栏请填
_SHORT_DATE_PART = re.compile(r"\D(?:0\d|\d)(?:\D|$)")  # a month or day below 10, as in 1940.03 or 1940.3
_LOOKUP_SHEET_NAME = re.compile("字典|代码|编码|选项|码表|数据源")
_MAX_LOOKUP_ROW = 500
SAMPLED_ROWS = 50  # entries that are looked at


def _has_subheading(grid: SheetView, heads: TableHeader, row: int, column: int) -> bool:
    """Return whether a column has a heading of its own in the header's lowest row, beneath its cell in `row`.

    A cell that is merged from `row` down to the lowest row gives its text in every row, but is no subheading.
    """
    lowest_row = heads.rows[-1]
    return bool(grid.read_text(lowest_row, column)) and grid.find_area(lowest_row, column).top > row


def _read_header_text(grid: SheetView, heads: TableHeader, row: int, column: int) -> str:
    """Return the text that one row of the header has for a column, which may be a group heading from its left."""
    text = grid.read_text(row, column)
    if text or row == heads.rows[-1]:
        return text
    return _find_group_heading(grid, heads, row, column)


def _find_group_heading(grid: SheetView, heads: TableHeader, row: int, column: int) -> str:
    """Return the group heading that an empty header cell inherits from its left, or "" if it is in no group.

    A group heading may stand over several columns without being merged across them. It is then stored only in the
    first. A group is an unbroken run of columns with subheadings. Here, B1 inherits 紧急联系人 from A1, but C1 does
    not, because column C has no subheading:

            A           B       C
        1   紧急联系人
        2   姓名        电话
    """
    for left_column in reversed(range(heads.left, column + 1)):
        if not _has_subheading(grid, heads, row, left_column):
            break
        if group_heading := grid.read_text(row, left_column):
            # A merged heading shows exactly which columns it covers, and this column is not among them.
            is_merged = grid.sheet.find_merge(row, left_column)
            return "" if is_merged else group_heading

    return ""


def build_columns_from_headers(grid: SheetView, heads: TableHeader) -> list[Column]:
    """Build a table's columns from its header rows; a header merged over several columns yields only the first."""
    columns = []
    for number in range(heads.left, heads.right + 1):
        lowest_row = next((row for row in reversed(heads.rows) if grid.read_text(row, number)), 0)
        has_heading = lowest_row > 0  # rows count from 1
        starts_heading = has_heading and grid.find_area(lowest_row, number).left >= number  # not merged from the left
        # A table with headings both along its top and down its first column may leave their corner empty.
        is_empty_corner = not has_heading and number == heads.left
        if starts_heading or is_empty_corner:
            columns.append(_build_column(grid, heads, number, lowest_row))

    return columns


def _join_hints(texts: Sequence[str]) -> str:
    return " ".join(dict.fromkeys(" ".join(text.split()) for text in texts if text.strip()))


def _build_column(grid: SheetView, heads: TableHeader, number: int, lowest_row: int) -> Column:
    """Build one column from its header cells; `lowest_row` is the last header row with a text for it, or 0."""
    # A cell that is merged downwards gives its text in each of its rows, but counts once.
    texts = dict.fromkeys(filter(None, (_read_header_text(grid, heads, row, number) for row in heads.rows)))
    cells = [hints.split_column_heading_and_notes(text) for text in texts]
    # A cell that is all in brackets is a note instead of a heading, unless it is the only one.
    headings = tuple(cell.heading for cell in cells if len(cells) == 1 or not re.fullmatch(r"\(.*\)", cell.heading))

    notes = [cell.note for cell in cells]
    notes += [grid.read_text(row, number) for row in heads.hint_rows]
    notes += [cell.heading.strip("()") for cell in cells if cell.heading not in headings]

    # A star or red print marks a required column.
    is_required = any(cell.is_starred for cell in cells)
    if not is_required and lowest_row:
        heading_area = grid.find_area(lowest_row, number)
        is_required = bool(grid.sheet.read_style(heading_area.top, heading_area.left).red)

    return Column(
        number,
        headings,
        label=" / ".join("".join(text.split()) for text in texts),
        hint=_join_hints(notes),
        required=is_required,
        hidden=grid.widths.get(number) == 0,
        reserved=bool(headings and _SIGNATURE_OR_PHOTO_HEADING.search(headings[-1])),
        serial=len(headings) == 1 and bool(_SERIAL_NUMBER_HEADING.fullmatch(headings[0])),
    )


def _read_cell_comments(book: Workbook, grid: SheetView) -> dict[str, str]:
    roots = book.package.parse_related(grid.sheet.part, "comments")
    return {note.get("ref"): read_xlsx_string_text(note) for root in roots for note in root.iter(f"{MAIN}comment")}


def _read_allowed_value_lists(book: Workbook, grid: SheetView) -> dict[str, tuple[str, ...]]:
    """Return the lists of allowed values on a workbook's lookup sheets, keyed by the heading above each."""
    lists = {}
    for sheet in book.sheets:
        if sheet is not grid.sheet and _LOOKUP_SHEET_NAME.search(sheet.name):
            lookup_grid = SheetView(sheet)
            rows_below_heading = range(2, min(lookup_grid.last, _MAX_LOOKUP_ROW) + 1)
            for column, header_text in lookup_grid.read_row(1).items():
                entries = (lookup_grid.read_text(row, column).strip() for row in rows_below_heading)
                heading = hints.split_column_heading_and_notes(str(header_text)).heading
                lists[heading] = tuple(dict.fromkeys(filter(None, entries)))
    return lists


def _find_notes_about_column(column: Column, all_columns: Sequence[Column], sentences: Sequence[str]) -> list[str]:
    """Return the passages of a form's notes from a column's heading up to the next clause on another column.

    For example, in 性别填男或女,电话填手机号 the passage for 性别 is 填男或女. `column.heads` are all of a column's
    headings from the top, such as 紧急联系人 and 电话, and `column.heading` is the lowest of them.
    """
    # A one-character heading would be found inside too many other words. A heading that is part of this column's own,
    # as 电话 is of 家属电话, may refer to this very column, so it does not end a passage.
    other_headings = [
        re.escape(other.heading)
        for other in all_columns
        if len(other.heading) > 1 and other.heading not in column.heading
    ]
    clause_on_other_column = rf"[,;]\s*[“\"]?(?:{'|'.join(other_headings)})"

    passages = []
    for sentence in sentences:
        for head in column.heads:
            if len(head) > 1 and head in sentence:
                _before, _head, passage = sentence.partition(head)
                if other_headings:
                    passage = re.split(clause_on_other_column, passage)[0]
                passages.append(passage)
    return passages


def _read_text_length_limit(rule: Element) -> int | None:
    """Return the greatest number of characters that a data validation allows, or None if it sets no maximum."""
    bound = rule.findtext("{*}formula2") or rule.findtext("{*}formula1") or ""  # of two bounds, the upper is the second
    comparison = rule.get("operator", "")
    sets_maximum = not comparison.startswith(("greater", "not"))
    if rule.get("type") != "textLength" or not bound.isdigit() or not sets_maximum:
        return None
    return int(bound) - 1 if comparison == "lessThan" else int(bound)


def _choose_sample_rows(heads: TableHeader, body: TableBody) -> list[int]:
    """Return the rows whose formats and data validations stand for those of the whole table."""
    if body.entries or body.free:  # rows that are filled in, and rows that are prepared but empty
        return [*body.entries[:SAMPLED_ROWS], *body.free[:1]]

    # The table has nothing but its header, and perhaps examples.
    if body.open_ended or not body.examples:  # the first entry will go under the header and any examples
        return [max([heads.bottom, *body.examples]) + 1]
    return body.examples[-1:]  # the row under the examples is already outside the table


class ColumnDescriber:
    """A reader of the hints, choices, limits and date patterns that a form gives for its columns."""

    def __init__(
        self, book: Workbook, grid: SheetView, heads: TableHeader, body: TableBody, notes: Sequence[str]
    ) -> None:
        self.book = book
        self.grid = grid
        self.heads = heads
        self.body = body
        self.comments = _read_cell_comments(book, grid)
        self.code_lists = _read_allowed_value_lists(book, grid)
        self.sentences = hints.split_sentences(notes)
        self.rows = _choose_sample_rows(heads, body)

    def _list_date_instructions(self, column_notes: Sequence[str]) -> list[str]:
        """Return what the notes say on writing dates, each from a word such as 格式 on."""
        general_rules = [sentence for sentence in self.sentences if _GENERAL_DATE_RULE.search(sentence)]
        instructions = []
        for sentence in (*column_notes, *general_rules):
            if match := _FORMAT_INSTRUCTION.search(sentence):
                instruction = sentence[match.start() :]
                if not hints.find_form_as_of_date([instruction]):  # the form's reference day shows no format
                    instructions.append(instruction)
        return instructions

    def _list_date_samples(self, column: Column) -> list[str]:
        """Return the column's examples and entries that are not stored as dates, the most telling first."""
        samples = [
            self.grid.read_row(row).get(column.number)
            for row in (*self.body.examples, *self.body.entries[:SAMPLED_ROWS])
        ]
        sample_texts = [str(sample) for sample in samples if sample is not None and not isinstance(sample, date)]
        # Samples that show whether months are padded come first: 1940.03 says more than 1940.10.
        return sorted(sample_texts, key=lambda text: not _SHORT_DATE_PART.search(text))

    def find_date_pattern(self, column: Column, column_notes: Sequence[str]) -> str:
        """Return the pattern, such as YYYY.MM, in which a column wants dates as text; "" if none is to be used."""
        if not hints.DATE_HEADING.search("".join(column.heads)):
            return ""

        clues = [column.hint, *self._list_date_instructions(column_notes), *self._list_date_samples(column)]
        patterns = map(hints.infer_date_pattern, clues)
        pattern = next(filter(None, patterns), "")
        would_lose_year = "年" in column.heading and self.grid.sheet.read_style(self.rows[-1], column.number).hides_year
        has_date_cells = column.date_format and not would_lose_year
        if has_date_cells:
            # Such cells get real dates and no pattern, unless the form asks for a run of bare digits.
            is_digits_only = pattern.isascii() and pattern.isalpha()  # YYYYMMDD, but not YYYY-MM-DD or YYYY年MM月
            return pattern if is_digits_only else ""
        if not pattern and "".join(column.heads).endswith("年月"):
            return "YYYY年MM月"
        return pattern

    def _list_validation_rules(self, number: int) -> list[Element]:
        """Return the data validations of a column's first and last sample row."""
        rules = []
        for row in {self.rows[0], self.rows[-1]}:
            rules += [rule for rule, _area in self.book.list_rules(self.grid.sheet, row, number)]
        return rules

    def _build_hint(self, column: Column, rules: Sequence[Element]) -> str:
        """Join a column's hint, the comments on its headings and its validations' prompts, each text once."""
        comments = [self.comments.get(format_cell_reference(row, column.number), "") for row in self.heads.rows]
        return _join_hints([column.hint, *comments, *(rule.get("prompt", "") for rule in rules)])

    def _read_dropdown(self, number: int) -> list[str]:
        """Return the entries of the drop-down in a column's last sample row, or else in its first."""
        last_row_choices = self.book.list_choices(self.grid.sheet, self.rows[-1], number)
        return last_row_choices or self.book.list_choices(self.grid.sheet, self.rows[0], number)

    def _has_formula(self, number: int) -> bool:
        """Return whether a column is computed; the row that the next entry would fill decides, if there is one."""
        rows = self.body.free[:1] or self.rows
        return all(self.grid.sheet.has_formula(row, number) for row in rows)

    def _is_locked(self, number: int) -> bool:
        """Return whether nothing can be written in a column; one unlocked sample row shows that something can."""
        return all(self.grid.is_locked(row, number) for row in self.rows)

    def _has_date_format(self, number: int, rules: Sequence[Element]) -> bool:
        """Return whether a column is formatted or validated as dates; the last sample row is nearest to new entries."""
        has_date_rule = any(rule.get("type") == "date" for rule in rules)
        return self.grid.sheet.read_style(self.rows[-1], number).date or has_date_rule

    def describe_column(self, column: Column, all_columns: Sequence[Column]) -> Column:
        """Return a column completed with what the form's notes, validations and sample rows say about it."""
        number = column.number
        rules = self._list_validation_rules(number)
        hint = self._build_hint(column, rules)
        column_notes = _find_notes_about_column(column, all_columns, self.sentences)
        example = self.grid.read_row(self.body.examples[0]).get(number) if self.body.examples else None
        printed = self.body.printed.get(number)  # what the empty rows already say, such as □是 □否

        # The choices are the printed tick boxes, else the drop-down, else a lookup sheet's list, else the hints'.
        boxes = [word for slot in find_fillable_text_spans(str(printed or "")) for word, _ in slot.boxes]
        dropdown = [] if boxes else self._read_dropdown(number)
        listed_choices = tuple(boxes or dropdown or self.code_lists.get(column.heading, ()))
        choices, codes = _apply_hinted_choices(listed_choices, hint, column_notes)

        # A tick column takes a lone √. Where boxes are printed, an instruction to tick refers to those boxes instead.
        asks_for_tick = any(map(hints.TICK.search, (column.label, hint, *column_notes))) and not boxes
        shows_tick = bool({str(example).strip(), *choices} & {"√", "✓", "✔"})
        column = replace(
            column,
            hint=hint,
            required=column.required or _is_said_to_be_required(hint, column_notes),
            choices=choices,
            codes=codes,
            formula=self._has_formula(number),
            locked=self._is_locked(number),
            tick=asks_for_tick or shows_tick,
            longest=_find_length_limit(hint, column_notes, rules),
            date_format=self._has_date_format(number, rules),
            example=example,
            printed=printed,
            has_dropdown=bool(dropdown),
        )
        return replace(column, date_pattern=self.find_date_pattern(column, column_notes))


def _apply_hinted_choices(
    choices: tuple[str, ...], hint: str, column_notes: Sequence[str]
) -> tuple[tuple[str, ...], dict[str, str]]:
    """Return a column's choices and their codes, taking them from a hint or note such as "1.男 2.女" where it fits.

    It fits if the column has no choices yet, or if its choices are just the codes that the hint explains. For example,
    the choices ("1", "2") become ("男", "女"). The first text that fits wins.
    """
    hint_sentences = ";".join(hints.split_sentences([hint]))
    choice_notes = [note for note in column_notes if _CHOICE_INSTRUCTION.match(note)]
    for text in (hint_sentences, *choice_notes):
        words, codes_by_word = hints.parse_choices_from_column_hint(text)
        codes_match_choices = set(codes_by_word.values()) == set(choices)
        if words and (not choices or codes_match_choices):
            return words, codes_by_word
    return choices, {}


def _find_length_limit(hint: str, column_notes: Sequence[str], rules: Sequence[Element]) -> int | None:
    """Return the strictest limit on a column's length that its hint, notes or validations give, or None."""
    limits = [hints.parse_length_limit(text) for text in (hint, *column_notes)]
    limits += [_read_text_length_limit(rule) for rule in rules]
    return min(filter(None, limits), default=None)


def _is_said_to_be_required(hint: str, column_notes: Sequence[str]) -> bool:
    """Return whether a column's hint or notes say that it must be filled in.

    The hint is all about this column. A note may go on to other subjects, so only its first clause counts.
    """
    first_clauses = [re.split("[,;]", note)[0] for note in column_notes]
    return any(map(_REQUIRED.search, (hint, *first_clauses)))
