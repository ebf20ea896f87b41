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
_LOOKUP_SHEET_NAME = re.compile("字典|代码|编码|选项|码表|数据源")
_MAX_LOOKUP_ROW = 500
SAMPLED_ROWS = 50  # entries that are looked at


def _read_header_text(grid: SheetView, heads: TableHeader, row: int, column: int) -> str:
    """Return a column's header text; a header centred over several unmerged columns is read from the first."""
    text = grid.read_text(row, column)
    if text or row == heads.rows[-1]:
        return text

    lowest_row = heads.rows[-1]
    for left in range(column, heads.left - 1, -1):
        if not grid.read_text(lowest_row, left) or grid.find_area(lowest_row, left).top <= row:
            break
        if text := grid.read_text(row, left):
            return "" if grid.sheet.find_merge(row, left) else text

    return ""


def build_columns_from_headers(grid: SheetView, heads: TableHeader) -> list[Column]:
    """Build a table's columns from its header rows; a header merged over several columns yields only the first."""
    columns = []
    for number in range(heads.left, heads.right + 1):
        lowest_row = next((row for row in reversed(heads.rows) if grid.read_text(row, number)), 0)
        is_merged_from_left = lowest_row and grid.find_area(lowest_row, number).left < number
        # Only the first column may lack a heading: it is the empty corner of a count table.
        lacks_heading = not lowest_row and number > heads.left
        if is_merged_from_left or lacks_heading:
            continue

        header_texts = [_read_header_text(grid, heads, row, number) for row in heads.rows]
        texts = list(dict.fromkeys(filter(None, header_texts)))
        parts = [hints.split_column_heading_and_notes(text) for text in texts]
        names = tuple(name for name, _, _ in parts if not re.fullmatch(r"\(.*\)", name) or len(parts) == 1)

        notes = [note for _, note, _ in parts]
        notes += [" ".join(grid.read_text(row, number).split()) for row in heads.hint_rows]
        notes += [name.strip("()") for name, _, _ in parts if name not in names]

        is_required = any(starred for _, _, starred in parts)
        if not is_required and lowest_row:
            heading_area = grid.find_area(lowest_row, number)
            is_required = bool(grid.sheet.read_style(heading_area.top, heading_area.left).red)

        columns.append(
            Column(
                number,
                names,
                label=" / ".join("".join(text.split()) for text in texts),
                hint=" ".join(dict.fromkeys(filter(None, notes))),
                required=is_required,
                hidden=grid.widths.get(number) == 0,
                reserved=bool(names and _SIGNATURE_OR_PHOTO_HEADING.search(names[-1])),
                serial=len(names) == 1 and bool(_SERIAL_NUMBER_HEADING.fullmatch(names[0])),
            )
        )

    return columns


def _read_cell_comments(book: Workbook, grid: SheetView) -> dict[str, str]:
    parts = book.package.list_related(grid.sheet.part, "comments").values()
    return {
        comment.get("ref"): read_xlsx_string_text(comment)
        for part in parts
        for comment in book.package.parse(part).iter(f"{MAIN}comment")
    }


def _read_allowed_value_lists(book: Workbook, grid: SheetView) -> dict[str, tuple[str, ...]]:
    """Return the lists of allowed values on a workbook's lookup sheets, keyed by the heading above each."""
    lists = {}
    for sheet in book.sheets:
        if sheet is not grid.sheet and _LOOKUP_SHEET_NAME.search(sheet.name):
            lookup_grid = SheetView(sheet)
            rows_below_heading = range(2, min(lookup_grid.last, _MAX_LOOKUP_ROW) + 1)
            for column, header_text in lookup_grid.read_row(1).items():
                entries = (lookup_grid.read_text(row, column).strip() for row in rows_below_heading)
                heading, _notes, _starred = hints.split_column_heading_and_notes(str(header_text))
                lists[heading] = tuple(dict.fromkeys(filter(None, entries)))
    return lists


def _find_notes_about_column(column: Column, all_columns: Sequence[Column], sentences: Sequence[str]) -> list[str]:
    """Return the passages of a form's notes from a column's heading up to the next clause on another column."""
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


class _ColumnDescriber:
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

        # The rows whose formats and data validations stand for those of the whole column.
        if body.entries or body.free:
            self.rows = [*body.entries[:SAMPLED_ROWS], *body.free[:1]]
        elif body.examples and not body.open_ended:
            self.rows = body.examples[-1:]
        else:
            self.rows = [max([heads.bottom, *body.examples]) + 1]

    def find_date_pattern(self, column: Column, column_notes: Sequence[str]) -> str:
        if not hints.DATE_HEADING.search("".join(column.heads)):
            return ""

        general_rules = [sentence for sentence in self.sentences if _GENERAL_DATE_RULE.search(sentence)]
        matches = filter(None, map(_FORMAT_INSTRUCTION.search, (*column_notes, *general_rules)))
        instructions = [match.string[match.start() :] for match in matches]
        instructions = [text for text in instructions if not hints.find_form_as_of_date([text])]

        samples = [
            self.grid.read_row(row).get(column.number)
            for row in (*self.body.examples, *self.body.entries[:SAMPLED_ROWS])
        ]
        sample_texts = [str(sample) for sample in samples if sample is not None and not isinstance(sample, date)]
        # Samples that show whether months are padded come first: 1940.03 says more than 1940.10.
        sample_texts.sort(key=lambda text: not re.search(r"\D(?:0\d|\d)(?:\D|$)", text))

        patterns = map(hints.infer_date_pattern, [column.hint, *instructions, *sample_texts])
        pattern = next(filter(None, patterns), "")
        if column.date_format:
            has_no_separators = pattern.isalpha()  # such as YYYYMMDD
            return pattern if has_no_separators else ""
        if not pattern and column.heading.endswith("年月"):
            return "YYYY年MM月"
        return pattern

    def describe_column(self, column: Column, all_columns: Sequence[Column]) -> Column:
        grid = self.grid
        number = column.number
        row = self.rows[-1]
        rules = [
            rule
            for sample_row in {self.rows[0], row}
            for rule, _ in self.book.list_rules(grid.sheet, sample_row, number)
        ]

        comments = [self.comments.get(format_cell_reference(header_row, number), "") for header_row in self.heads.rows]
        texts = [column.hint, *comments, *(rule.get("prompt", "") for rule in rules)]
        hint = " ".join(dict.fromkeys(" ".join(text.split()) for text in texts if text.strip()))
        hint_sentences = ";".join(hints.split_sentences([hint]))
        column_notes = _find_notes_about_column(column, all_columns, self.sentences)

        example = next((grid.read_row(sample_row).get(number) for sample_row in self.body.examples), None)
        printed = self.body.printed.get(number)

        boxes = [word for slot in find_fillable_text_spans(str(printed or "")) for word, _ in slot.boxes]
        offered_choices = (
            boxes
            or self.book.list_choices(grid.sheet, row, number)
            or self.book.list_choices(grid.sheet, self.rows[0], number)
        )
        choices = tuple(offered_choices or self.code_lists.get(column.heading, ()))
        codes = {}
        choice_notes = [note for note in column_notes if re.match('[”"]?栏?(?::|请?填|请?选)', note)]
        hinted_choices = [hints.parse_choices_from_column_hint(text) for text in (hint_sentences, *choice_notes)]
        for words, codes_by_word in hinted_choices:
            codes_match_choices = set(codes_by_word.values()) == set(choices)
            if words and (not choices or codes_match_choices):
                choices = words
                codes = codes_by_word

        limits = [hints.parse_length_limit(text) for text in (hint, *column_notes)]
        limits += [_read_text_length_limit(rule) for rule in rules]

        asks_for_tick = any(map(hints.TICK.search, (column.label, hint, *column_notes))) and not boxes
        shows_tick = bool({str(example).strip(), *choices} & {"√", "✓", "✔"})
        is_required = column.required or bool(_REQUIRED.search(hint)) or any(map(_hint_says_required, column_notes))
        formula_rows = self.body.free[:1] or self.rows
        column = replace(
            column,
            hint=hint,
            required=is_required,
            choices=choices,
            codes=codes,
            formula=all(grid.sheet.has_formula(sample_row, number) for sample_row in formula_rows),
            locked=all(grid.is_locked(sample_row, number) for sample_row in self.rows),
            tick=asks_for_tick or shows_tick,
            longest=min(filter(None, limits), default=None),
            date_format=grid.sheet.read_style(row, number).date or any(rule.get("type") == "date" for rule in rules),
            example=example,
            printed=printed,
            has_dropdown=bool(offered_choices) and not boxes,
        )
        return replace(column, date_pattern=self.find_date_pattern(column, column_notes))


def _hint_says_required(note: str) -> bool:
    first_clause = re.split("[,;]", note)[0]
    return bool(_REQUIRED.search(first_clause))


def add_hints_and_choices_to_columns(
    book: Workbook,
    grid: SheetView,
    heads: TableHeader,
    body: TableBody,
    *,
    columns: Sequence[Column],
    notes: Sequence[str],
) -> tuple[Column, ...]:
    """Complete the columns with the hints, choices, limits and date patterns that the form gives."""
    describer = _ColumnDescriber(book, grid, heads, body, notes)
    return tuple(describer.describe_column(column, columns) for column in columns)
