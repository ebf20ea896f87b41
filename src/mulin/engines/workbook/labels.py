"""Finding the blanks of a form for one person, and the label that each empty cell, line or box belongs to."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from itertools import pairwise, takewhile
from typing import NamedTuple

from mulin.engines.workbook.hints import (
    DATE_HEADING,
    infer_date_pattern,
    remove_spaces_nfkc,
    split_column_heading_and_notes,
)
from mulin.engines.workbook.layout import Blank, Problem
from mulin.engines.workbook.references import Area
from mulin.engines.workbook.slots import (
    Answer,
    TextEdit,
    TextSlot,
    build_edits_to_fill_span,
    find_fillable_text_spans,
    format_answer_text,
)

RESERVED = re.compile(r"签字|签名|签章|手印|捺印|指印|(?<![答回]复)意见|照片|相片|审批|审核")
_SEAL = re.compile(r"盖章|公章")
_OWN_DETAILS_TITLE = re.compile(r"(?:申请人|本人|个人|老人|老年人|对象)?的?(?:基本)?(?:情况|信息|资料)?")
_OTHER_PERSON = re.compile(
    r"代办人|代理人|联系人|监护人|委托人|赡养人|照料人|配偶|子女|家属|经办人|填[表报]人|负责人|网格员"
)
_PERSON_DETAIL_LABEL = re.compile(
    r"(?:联系)?(?:电话|方式|手机|地址|住址)(?:号码?)?|(?:公民)?身份证?号?码?|与.*关系|关系|工作单位"
)
_UNIT_AFTER_BLANK = re.compile(r"[\s_（(]*([人名户个元%％])(?!\w)")
_UNIT_OR_HINT_ONLY = re.compile(r"[（(][^（()）]*[)）]|[元人户岁]|周岁")
_LABEL_COLON_TEXT = re.compile(r"([\u4e00-\u9fff]{2,8})[:：] ?([^\s:：_]+)")
_NUMBERED_TITLE = re.compile(r"\s*[一二三四五六七八九十]、")
_MAX_LABEL_LENGTH = 40
FEWEST_DIGIT_CELLS = 11


class FormCell(NamedTuple):
    """A table cell of a form, or a paragraph outside any table (then `framed` is false)."""

    key: str
    area: Area
    text: str
    framed: bool = True


class BlankLocation(NamedTuple):
    """The location of a field to fill in: a span of one cell's text, or one character in each of several cells."""

    blank: Blank
    fields: tuple[FormCell, ...]
    slot: TextSlot


def _is_form_field_label(field: FormCell) -> bool:
    text = remove_spaces_nfkc(field.text)
    slots = find_fillable_text_spans(field.text)
    if not 0 < len(text) <= _MAX_LABEL_LENGTH or _UNIT_OR_HINT_ONLY.fullmatch(text):
        return False

    only_slot_is_final_colon = len(slots) == 1 and text.endswith(":") and text.count(":") == 1
    return only_slot_is_final_colon or not slots


def _build_fillable_field_location(
    fields: tuple[FormCell, ...], slot: TextSlot, labels: Sequence[str], line: int = 0
) -> BlankLocation:
    parts = [split_column_heading_and_notes(label) for label in labels if label.strip()]
    heads = [heading for heading, _, _ in parts]
    if not heads:
        heads = ["日期" if slot.kind == "date" else ""]
    *group_heads, own_head = heads
    heads = [*(head for head in group_heads if not _OWN_DETAILS_TITLE.fullmatch(head)), own_head]
    text = fields[0].text
    hint = " ".join(hint for _, hint, _ in parts if hint)

    text_before_date = text[: slot.start] if slot.kind == "date" else ""
    is_signed = RESERVED.search(text_before_date) or (not slot.label and _SEAL.search(text_before_date))
    is_sealed = _SEAL.fullmatch(own_head.removeprefix("单位")) or (
        slot.kind == "date" and _SEAL.search("".join(labels))
    )
    has_reserved_label = RESERVED.search(remove_spaces_nfkc("".join(labels)))

    pattern = infer_date_pattern(hint)
    if not pattern and own_head.endswith("年月"):
        pattern = "YYYY年M月"

    unit_match = _UNIT_AFTER_BLANK.match(text, slot.end)
    blank = Blank(
        key=f"{fields[0].key}@{slot.start}",
        heads=tuple(dict.fromkeys(heads)),
        kind=slot.kind,
        choices=tuple(word for word, _ in slot.boxes),
        hint=hint,
        reserved=bool(has_reserved_label or is_signed or is_sealed),
        line=line,
        in_table=fields[0].framed,
        unit=unit_match[1] if unit_match else "",
        date_pattern=pattern if DATE_HEADING.search(own_head) else "",
    )
    return BlankLocation(blank, fields, slot)


def _read_section_title(field: FormCell) -> str:
    """Return the text of a label that stands alone in its row if it heads a section, or else an empty string."""
    looks_like_title = field.framed or _OTHER_PERSON.search(field.text) or _NUMBERED_TITLE.match(field.text)
    if looks_like_title and not remove_spaces_nfkc(field.text).endswith(("表", ":")):
        return field.text
    return ""


def _list_cells_for_answer(field: FormCell, following_cells: Sequence[FormCell]) -> tuple[FormCell, ...]:
    """Return a cell alone, or with the empty cells after it if they are enough to take one digit each."""
    cells = (field, *takewhile(lambda cell: not cell.text.strip(), following_cells))
    return cells if len(cells) >= FEWEST_DIGIT_CELLS else (field,)


class _BlankFinder:
    """A top-down scanner of a form's rows that tracks the current section and the headers of a small table."""

    def __init__(self, fields: Sequence[FormCell]) -> None:
        self.rows: dict[int, list[FormCell]] = {}
        for field in sorted(fields, key=lambda cell: cell.area.left):
            for row in range(field.area.top, field.area.bottom + 1):
                self.rows.setdefault(row, []).append(field)

        self.labels = {field.key for field in fields if _is_form_field_label(field)}
        self.section = ""
        self.person = ""
        self.heads: dict[tuple[int, int], str] = {}
        self.line = 0

    def is_empty_table_row(self, row: int) -> bool:
        row_cells = [cell for cell in self.rows.get(row, ()) if cell.area.top == row]
        return len(row_cells) > 1 and all(
            cell.framed and not cell.text.strip(" \n\u30001234567890") for cell in row_cells
        )

    def find_blanks_in_row(self, row: int) -> Iterator[BlankLocation]:
        fields = self.rows[row]
        row_cells = [cell for cell in fields if cell.area.top == row]
        self.person = ""
        if self.heads and self.is_empty_table_row(row):
            yield from self.find_blanks_in_subtable_row(row, row_cells)
            return

        self.heads = {}
        self.line = 0
        if len(fields) == 1 and fields[0].key in self.labels:
            lone_label = fields[0]
            has_colon = ":" in remove_spaces_nfkc(lone_label.text)
            if lone_label.framed or not has_colon:
                self.section = _read_section_title(lone_label)
            if not has_colon:
                return

        is_row_of_labels = len(row_cells) > 1 and all(cell.key in self.labels and cell.framed for cell in row_cells)
        if is_row_of_labels and self.is_empty_table_row(row + 1):
            self.heads = {(cell.area.left, cell.area.right): cell.text for cell in row_cells}
            return

        for position, field in enumerate(fields):
            if field.area.top == row:
                yield from self.find_blanks_in_cell(fields, position)

    def find_blanks_in_subtable_row(self, row: int, row_cells: list[FormCell]) -> Iterator[BlankLocation]:
        """Yield the fields to fill in a nested table's row; several such rows are taken to describe other people."""
        self.line += 1
        first_cell = self.rows[row][0]
        group = first_cell.text if first_cell.area.top < row else self.section
        has_several_rows = self.line > 1 or self.is_empty_table_row(row + 1)
        group_heading, _notes, _starred = split_column_heading_and_notes(group)
        if has_several_rows and _OWN_DETAILS_TITLE.fullmatch(group_heading):
            group = "其他人员"

        line = self.line if has_several_rows else 0
        for field in row_cells:
            head = self.heads.get((field.area.left, field.area.right))
            if head and not field.text.strip():
                slot = TextSlot(start=0, end=len(field.text), label="", kind="text")
                yield _build_fillable_field_location((field,), slot, [group, head], line)

    def find_blanks_in_cell(self, fields: list[FormCell], position: int) -> Iterator[BlankLocation]:
        field = fields[position]
        following_cells = fields[position + 1 :]
        has_label_on_left = field.framed and position > 0 and fields[position - 1].key in self.labels
        label = fields[position - 1].text if has_label_on_left else ""

        # A row that begins with two labels may name a group with the first.
        starts_with_two_labels = position > 1 and all(cell.key in self.labels for cell in fields[:2])
        first_spans_rows = fields[0].area.bottom > fields[0].area.top
        has_group_label = starts_with_two_labels and (first_spans_rows or fields[2].key not in self.labels)
        section_applies = field.framed or _OTHER_PERSON.search(self.section)
        section = self.section if section_applies else ""
        group_label = fields[0].text if has_group_label else ""

        next_cell_takes_answer = (
            following_cells and following_cells[0].framed and following_cells[0].key not in self.labels
        )
        if field.key in self.labels and next_cell_takes_answer:
            return

        slots = find_fillable_text_spans(field.text)
        cells: tuple[FormCell, ...] = (field,)
        is_empty = not field.text.strip()
        if label and not slots and (is_empty or _UNIT_OR_HINT_ONLY.fullmatch(remove_spaces_nfkc(field.text))):
            end = len(field.text) if is_empty else 0  # the answer replaces spaces, but goes before a unit or hint
            slots = [TextSlot(start=0, end=end, label="", kind="text")]
            cells = _list_cells_for_answer(field, following_cells)
            if re.search(f"{RESERVED.pattern}|{_SEAL.pattern}", field.text):
                label += "（签字）"

        for slot in slots:
            heading, _notes, _starred = split_column_heading_and_notes(slot.label or label)
            person = self.person if _PERSON_DETAIL_LABEL.fullmatch(heading) else ""
            if person_match := _OTHER_PERSON.search(heading):
                self.person = person_match[0]
            location = _build_fillable_field_location(cells, slot, [section, group_label, person, label, slot.label])
            if location.blank.heading or slot.kind == "boxes":
                yield location


def find_fillable_form_fields(fields: Sequence[FormCell]) -> list[BlankLocation]:
    """Return the fields to be filled in (blanks) of a form, in reading order."""
    finder = _BlankFinder(fields)
    return [location for row in sorted(finder.rows) for location in finder.find_blanks_in_row(row)]


def list_labelled_texts(fields: Sequence[FormCell]) -> list[tuple[str, str]]:
    """Return each possible label with the text that follows it, in the next cell or after a colon."""
    pairs = [(label, text) for field in fields for label, text in _LABEL_COLON_TEXT.findall(field.text)]
    for field, following in pairwise(fields):
        if following.area.top == field.area.top and following.text.strip() and _is_form_field_label(field):
            pairs.append((field.text, following.text.strip()))
    return [(split_column_heading_and_notes(label)[0], text) for label, text in pairs]


def plan_edits_to_fill_form(
    places: Sequence[BlankLocation], values: Mapping[str, Answer]
) -> tuple[dict[str, list[TextEdit]], list[Problem]]:
    """Return the text edits that fill a form's blanks, by cell, and the values that cannot be written.

    Raises
    ------
    KeyError
        For a key that is no blank of this form.

    """
    edits: dict[str, list[TextEdit]] = {}
    problems = []
    locations_by_key = {location.blank.key: location for location in places}
    for key, value in values.items():
        blank, fields, slot = locations_by_key[key]
        if value is None:
            continue
        text = format_answer_text(value)
        if not text:
            continue

        if blank.reserved:
            problems.append(Problem("locked", cell=key, column=0, index=None, wanted=text))
        elif len(fields) > 1 and len(text) <= len(fields):
            edits |= {cell.key: [TextEdit(0, len(cell.text), char)] for cell, char in zip(fields, text, strict=False)}
        elif len(fields) > 1:
            problems.append(Problem("too-long", cell=key, column=0, index=None, wanted=text))
        elif not fields[0].text.strip():
            edits[fields[0].key] = [TextEdit(slot.start, slot.end, format_answer_text(value, blank.date_pattern))]
        elif (span_edits := build_edits_to_fill_span(fields[0].text, slot, value, blank.date_pattern)) is None:
            problems.append(Problem("not-a-choice", cell=key, column=0, index=None, wanted=text))
        else:
            edits.setdefault(fields[0].key, []).extend(span_edits)

    return edits, problems
