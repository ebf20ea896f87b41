"""Classifying the rows below a table's header: examples, entries, prepared rows, totals, and the table's end."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Literal

from mulin.engines.workbook.grid import SheetView
from mulin.engines.workbook.headers import TableHeader, count_known_headings, list_heading_candidates
from mulin.engines.workbook.hints import remove_spaces_nfkc
from mulin.engines.workbook.layout import RowRole
from mulin.engines.workbook.references import REFERENCE, parse_cell_range
from mulin.engines.workbook.row_kinds import (
    MOST_EXAMPLES,
    is_example_row,
    is_footer_text,
    is_made_up_value,
    is_total_label,
)
from mulin.engines.workbook.sheet import Value
from mulin.engines.workbook.slots import is_placeholder_text

_LABELLED_VALUE = re.compile(r"[^:]{4,}:\+?\w")
# "王某", "XXX". Lists that are imported, such as the hotline's, hide real names in this way too.
_MASKED_VALUE = re.compile(r"某某|^.某$|(?<![\dX×])[X×]{2,}(?![\dX×])", re.IGNORECASE)
_PLACE_HEADING = re.compile(r"街道|乡镇|区县|社区")
_FIRST_IS_EXAMPLE = re.compile(r"(?:第一|首)[行条].{0,6}[示样范]例")  # "第一行为示例"
_DOTS = re.compile(r"[.…·]{2,}|…")
AGE_OR_GRID_HEADING = re.compile("岁|网格(?![员长])")
_MAX_HEADING_LENGTH = 20  # of a section or a table; a longer text is a note
_MAX_ROWS_OF_NOTES = 20  # below the table, which are searched for a mention of examples
_ROWS_BELOW_INSTRUCTION = 50  # that must be empty


@dataclass
class TableBody:
    """A table's row numbers, grouped by the role of each row."""

    entries: list[int] = field(default_factory=list)
    free: list[int] = field(default_factory=list)  # empty or prefilled rows that can take an entry
    examples: list[int] = field(default_factory=list)
    totals: list[int] = field(default_factory=list)
    sections: dict[int, str] = field(default_factory=dict)
    repeated_heads: list[int] = field(default_factory=list)
    printed: dict[int, Value] = field(default_factory=dict)  # by column: what the free rows already contain
    open_ended: bool = False  # nothing below the table limits its length
    unsure_example: bool = False
    second_table: bool = False


def is_ellipsis_cell(value: Value) -> bool:
    """Return whether a cell holds only an ellipsis, which stands for more rows of the same kind."""
    return isinstance(value, str) and bool(_DOTS.fullmatch(value.strip()))


def is_placeholder_value(value: Value) -> bool:
    """Return whether a cell's content is only a placeholder for a value."""
    return isinstance(value, str) and (is_placeholder_text(value) or is_ellipsis_cell(value))


def _read_first_text(content: dict[int, Value]) -> str:
    first_value = next(iter(content.values()))
    return remove_spaces_nfkc(str(first_value))


class _RowClassifier:
    """A top-down scanner that sorts the rows below a header into `body`; `serials` are the serial-number columns.

    `heads.rows` are the rows that hold headings. The whole header, from `heads.top` to `heads.bottom`, also includes
    any rows of hints directly above or below them.

    A row is "ruled" if most of its cells have borders. The table is ruled if one of its first three rows is.
    """

    def __init__(
        self,
        grid: SheetView,
        heads: TableHeader,
        columns: Sequence[int],
        serials: set[int],
        roles: Mapping[int, RowRole],
    ) -> None:
        self.roles = roles  # those that somebody has given; they override what would be found
        self.grid = grid
        self.heads = heads
        self.columns = columns
        self.serials = serials
        self.body = TableBody()
        self.is_ruled_table = any(grid.is_ruled(heads.bottom + offset, columns) for offset in (1, 2, 3))
        self.header_signature = self.read_row_signature(heads.rows[0])
        self.has_started = False  # whether an entry, or an empty row with borders, has been passed

    def read_row_signature(self, row: int) -> list[str]:
        """Return a row's values as normalised texts without spaces, for comparison with other rows."""
        return [remove_spaces_nfkc(str(value)) for value in self.grid.read_row(row).values()]

    def read_content(self, row: int) -> dict[int, Value]:
        """Return a row's values within the table, without placeholders and preprinted serial numbers."""
        content = {}
        for column, value in self.grid.read_row(row).items():
            if not self.heads.left <= column <= self.heads.right or is_placeholder_value(value):
                continue
            is_serial_number = column in self.serials and str(value).strip(" .、").isdigit()
            if not is_serial_number:
                content[column] = value
        return content

    def is_repeated_header(self, row: int) -> bool:
        has_same_length = len(self.grid.read_row(row)) == len(self.header_signature)
        return has_same_length and self.read_row_signature(row) == self.header_signature

    def find_repeated_header(self, rows: Sequence[int]) -> int | None:
        """Return the first of these rows that repeats the header, as on the next printed page."""
        return next((row for row in rows if self.is_repeated_header(row)), None)

    def is_total(self, row: int, content: dict[int, Value]) -> bool:
        """Return whether a row is a total: labelled as one, or without text and summing the rows above."""
        texts = [value for value in content.values() if isinstance(value, str)]
        if texts:
            if is_total_label(remove_spaces_nfkc(texts[0])):
                return True
            # The first of two texts may be the name of a group.
            return len(texts) == 2 and remove_spaces_nfkc(texts[1]) in {"合计", "小计"}

        for column in self.columns:
            if self.grid.sheet.has_formula(row, column):
                match = re.fullmatch(rf"SUM\({REFERENCE}\)", self.grid.sheet.read_cell(row, column).formula)
                if match and not match["sheet"] and parse_cell_range(match["range"]).bottom < row:
                    return True

        return False

    def is_banner(self, row: int, content: dict[int, Value]) -> bool:
        """Return whether a row has a single text merged across most of the table."""
        area = self.grid.find_area(row, min(content))
        covered_columns = sum(area.left <= column <= area.right for column in self.columns)
        covers_most_columns = covered_columns > 1 and 2 * covered_columns > len(self.columns)
        return len(content) == 1 and covers_most_columns

    def is_footer_row(self, row: int, content: dict[int, Value]) -> bool:
        """Return whether a row's content is a note, signature line or banner, and not an entry."""
        first_text = _read_first_text(content)
        if self.is_banner(row, content):
            return True
        if is_footer_text(first_text):
            return not (self._has_serial_number(row) and _LABELLED_VALUE.match(first_text))
        if self._has_sign_of_entry(row, content):
            return False

        # What remains is a sparse row without borders. If the table's rows have borders, this is not one of them.
        if self.is_ruled_table:
            return True

        # In a table without borders it may be an incomplete entry, so only a single long text counts as a note.
        return len(content) == 1 and len(first_text) > _MAX_HEADING_LENGTH

    def _has_sign_of_entry(self, row: int, content: dict[int, Value]) -> bool:
        """Return whether a row is more than half filled, has borders, or has a serial number."""
        is_mostly_filled = 2 * len(content) > len(self.columns)
        return is_mostly_filled or self.grid.is_ruled(row, self.columns) or self._has_serial_number(row)

    def _has_serial_number(self, row: int) -> bool:
        return any(str(self.grid.read_row(row).get(column, "")).isdigit() for column in self.serials)

    def is_new_table(self, row: int) -> bool:
        """Return whether a row looks like the header of another table.

        Each of its texts must be fit for a heading, and at least three of them, and at least half, must be headings
        that forms commonly have, such as 姓名.
        """
        labels = list_heading_candidates(self.grid, row)
        if len(labels) != len(self.grid.list_texts(row)) or len(labels) <= 1:
            return False
        common_heading_count = count_known_headings(self.grid, row, knows=None)  # with no extra headings of our own
        return common_heading_count >= 3 and 2 * common_heading_count >= len(labels)

    def classify_rows_from(self, row: int) -> int:
        """Classify the rows from the given one downwards, and return the first that is not part of the table.

        The rows are sorted into the lists of `body`. A grand total at the foot is the table's last row, whereas a
        note or the header of another table is the first row outside it.
        """
        grid = self.grid
        body = self.body
        last_given_row = max((number for number, role in self.roles.items() if role != "note"), default=0)
        while row <= grid.last:
            content = self.read_content(row)
            # An entry is several rows high only if all its cells are merged that far, so the shortest cell decides.
            next_row = min(grid.find_area(row, column).bottom for column in self.columns) + 1
            if row in self.roles:
                self._record_given_row(row)
                row = next_row
                continue

            if content and self.is_repeated_header(row):
                header_height = self.heads.bottom - self.heads.rows[0] + 1
                body.repeated_heads += range(row, row + header_height)
                row += header_height
                continue

            if self.is_total(row, content):
                body.totals.append(row)
                if self._is_closing_total(row, content) and row > last_given_row:
                    return row + 1
            else:
                is_in_table = self.classify_filled_row(row, content) if content else self.classify_empty_row(row)
                if not is_in_table and row > last_given_row:
                    return row

            row = next_row

        return row

    def _record_given_row(self, row: int) -> None:
        if self.roles[row] == "total":
            self.body.totals.append(row)
        elif self.roles[row] != "note":  # examples are told from the entries later
            self.body.entries.append(row)
            self.has_started = True

    def _is_closing_total(self, row: int, content: dict[int, Value]) -> bool:
        """Return whether a total ends the table. A subtotal does not, nor does a total above the rows that it sums."""
        is_subtotal = any("小计" in remove_spaces_nfkc(str(value)) for value in content.values())
        has_rows_above = bool(self.body.entries or self.body.free)
        return has_rows_above and not is_subtotal and not self.table_continues_below(row)

    def classify_filled_row(self, row: int, content: dict[int, Value]) -> bool:
        """Record a row that has content as an entry or a section's heading, and return whether the table continues."""
        is_note_or_banner = self.is_footer_row(row, content)
        if is_note_or_banner:
            return self._classify_note_or_banner(row, content)

        follows_gap = self.has_started and not self.read_content(row - 1)
        if follows_gap and self.is_new_table(row):
            return False

        self.body.entries.append(row)
        self.has_started = True
        return True

    def _classify_note_or_banner(self, row: int, content: dict[int, Value]) -> bool:
        """Record a short banner inside the table as a section's heading, and return whether the table continues."""
        text = _read_first_text(content)
        could_be_heading = len(text) <= _MAX_HEADING_LENGTH and not is_footer_text(text)
        if could_be_heading and self.is_banner(row, content) and self.table_continues_below(row):
            self.body.sections[row] = text
            return True

        if self.has_started:  # any other text below the table's rows ends it
            return False

        # A note between the header and the first row is passed over, and recorded nowhere.
        return self.table_continues_below(row) or _is_instruction_row(self.grid, row, text)

    def classify_empty_row(self, row: int) -> bool:
        """Add an empty row to `body.free` if it can take an entry, and return whether the table continues."""
        if not self.is_ruled_table or self.grid.is_ruled(row, self.columns):
            self.body.free.append(row)
            self.has_started |= self.is_ruled_table
            return True

        # A row without borders ends a ruled table, unless the table has not begun or an entry follows.
        return not self.has_started or self.is_entry(row + 1)

    def is_entry(self, row: int) -> bool:
        """Return whether a row holds data, and is neither a footer nor the header of another table."""
        content = self.read_content(row)
        return bool(content) and not self.is_footer_row(row, content) and not self.is_new_table(row)

    def table_continues_below(self, row: int) -> bool:
        """Return whether the row below the given one still belongs to the table."""
        next_row = row + 1
        if not self.read_content(next_row):
            return self.is_ruled_table and self.grid.is_ruled(next_row, self.columns)
        if not self.is_entry(next_row):
            return False
        return not self.is_ruled_table or self.grid.is_ruled(next_row, self.columns)

    def _judge_example_row(self, row: int, *, notes_mention_example: bool) -> Literal["example", "suspect", "entry"]:
        """Return whether a row is an example, may be one, or shows no sign of being one."""
        texts = self.read_row_signature(row)
        if is_example_row(texts):
            return "example"

        is_red = all(self.grid.sheet.read_style(row, column).red for column in self.read_content(row))
        has_dummy_value = any(is_made_up_value(text) or _MASKED_VALUE.search(text) for text in texts)
        hint_count = sum([is_red, has_dummy_value, notes_mention_example])
        if hint_count >= 2:
            return "example"
        return "suspect" if is_red or has_dummy_value else "entry"

    def mark_example_rows(self, notes: str) -> None:
        """Find the examples among the first few entries; `notes` are the texts above and below the table.

        A suspect row is taken for an example only if the table has no real entry. `unsure_example` is set if there is a
        suspect whose role is not given, or if an example may have been missed.
        """
        entries = self.body.entries
        notes_mention_example = bool(re.search("[示样范]例", notes))
        notes_call_only_entry_example = len(entries) == 1 and _FIRST_IS_EXAMPLE.search(notes)

        suspect_rows = []
        for row in entries[:MOST_EXAMPLES]:
            verdict = self._judge_example_row(row, notes_mention_example=notes_mention_example)
            if verdict == "example" or notes_call_only_entry_example:
                self.body.examples.append(row)
            elif verdict == "suspect":
                suspect_rows.append(row)
            else:
                break

        has_no_real_entry = len(self.body.examples) + len(suspect_rows) == len(entries)
        if has_no_real_entry:
            self.body.examples += suspect_rows

        # The notes speak of an example but none was found. In a nearly empty table, it may well be one of the entries.
        may_have_missed_example = notes_mention_example and not self.body.examples and 0 < len(entries) <= 2
        self.body.unsure_example = any(row not in self.roles for row in suspect_rows) or may_have_missed_example

    def mark_prefilled_rows(self) -> None:
        """Treat rows as free to fill if they only hold what the form's author filled in ahead.

        For example, under the headings 街道, 社区, 姓名, 电话, 住址, twenty rows may have just the sub-district's name.
        They were classified as entries, but are waiting for one.
        """
        body = self.body
        if not body.entries:
            return

        content_by_row = {row: tuple(self.read_content(row).items()) for row in body.entries}
        [(commonest_content, _count)] = Counter(content_by_row.values()).most_common(1)
        matching_rows = [row for row in body.entries if content_by_row[row] == commonest_content]
        values_by_column = dict(commonest_content)

        no_real_entry_follows = matching_rows[-1] == body.entries[-1]
        if no_real_entry_follows and self._looks_prefilled(values_by_column, row_count=len(matching_rows)):
            body.free = sorted([*body.free, *matching_rows])
            body.printed = values_by_column
            body.entries = sorted({*body.entries} - {*matching_rows})

    def _looks_prefilled(self, values_by_column: dict[int, Value], *, row_count: int) -> bool:
        """Return whether `row_count` rows that all hold just these values were prepared rather than entered."""
        headings = {
            column: remove_spaces_nfkc(self.grid.read_text(self.heads.rows[-1], column)) for column in self.columns
        }
        # A row that gives a name or a number is about somebody, so it is a real entry.
        identity_columns = {column for column, heading in headings.items() if re.search("姓名|身份证|编号", heading)}
        if not identity_columns.isdisjoint(values_by_column):
            return False

        fills_under_half = 2 * len(values_by_column) < len(self.columns)
        if row_count > 1 and fills_under_half:
            return True

        # A table with a single entry shows no repetition. That entry counts as prepared only if the form asks for a
        # name or number, but it has nothing except places.
        only_names_places = all(_PLACE_HEADING.search(headings.get(column, "")) for column in values_by_column)
        return len(self.body.entries) == 1 and bool(identity_columns) and only_names_places

    def record_printed_placeholders(self) -> None:
        """Add the placeholders of the first free row, such as boxes to tick, to what the free rows already contain."""
        if not self.body.free:
            return

        for column, value in self.grid.read_row(self.body.free[0]).items():
            if isinstance(value, str) and is_placeholder_text(value):
                self.body.printed[column] = value


def _is_instruction_row(grid: SheetView, row: int, text: str) -> bool:
    """Return whether a text just below the header is an instruction, under which the list is to be written.

    For example, a form may consist of only a header and the line 注:每人填一行. The text counts as an instruction if
    it is no signature line and the rows below it are empty.
    """
    if re.search(r"签|章|人\s*:", text):
        return False
    rows_below = range(row + 1, min(grid.last, row + _ROWS_BELOW_INSTRUCTION) + 1)
    return not any(grid.read_row(lower_row) for lower_row in rows_below)


def _classify_all_parts(classifier: _RowClassifier) -> list[int]:
    """Classify a table's rows, going on wherever its header is repeated; return the filled rows left below it."""
    grid = classifier.grid
    first_row_outside = classifier.classify_rows_from(classifier.heads.bottom + 1)
    rows_below = [row for row in sorted(grid.sheet.cells) if row >= first_row_outside and grid.read_row(row)]

    while header_row := classifier.find_repeated_header(rows_below):
        # A repeated header without a title of its own continues the table, as on the next printed page.
        title_row = _find_title_above_repeated_header(classifier, header_row, rows_below)
        if title_row is not None:
            section_headings = _read_headings_if_sections(classifier, title_row)
            if not section_headings:  # the title begins another table
                break
            classifier.body.sections |= section_headings

        first_row_outside = classifier.classify_rows_from(header_row)
        rows_below = [row for row in rows_below if row >= first_row_outside]

    return rows_below


def _find_title_above_repeated_header(
    classifier: _RowClassifier, header_row: int, rows_below_table: Sequence[int]
) -> int | None:
    """Return the nearest row above a repeated header that gives it a title of its own, or None."""
    rows_between = [row for row in rows_below_table if row < header_row]
    title_rows = [row for row in rows_between if _is_title_of_second_table(classifier.grid, row, classifier.heads)]
    return title_rows[-1] if title_rows else None


def _read_headings_if_sections(classifier: _RowClassifier, title_row: int) -> dict[int, str]:
    """Return the titles of the first part and a later one, by row, if they are sections of one list; otherwise {}.

    In such a list every part, including the first, is titled with an age band or a neighbourhood such as 第一网格:

        80-89岁         <- first_title_row
        序号 | 姓名
        1    | 王芳
        90岁以上        <- title_row
        序号 | 姓名
    """
    first_title_row = classifier.heads.top - 1
    headings = {row: _read_section_heading(classifier.grid, row) for row in (first_title_row, title_row)}
    return headings if all(headings.values()) else {}


def _separate_examples_from_entries(
    classifier: _RowClassifier, rows_below: Sequence[int], given_examples: Sequence[int] | None, *, reads_notes: bool
) -> None:
    """Move the example rows from `body.entries` to `body.examples`; they are detected unless they are given."""
    body = classifier.body
    if given_examples is None:
        surrounding_rows = [*range(1, classifier.heads.bottom + 1), *rows_below[:_MAX_ROWS_OF_NOTES]]
        notes = " ".join(str(value) for row in surrounding_rows for value in classifier.grid.read_row(row).values())
        classifier.mark_example_rows(notes if reads_notes else "")
    else:
        body.examples = [row for row in body.entries if row in given_examples]

    roles = dict.fromkeys(body.examples, "example") | dict(classifier.roles)
    body.examples = [row for row in body.entries if roles.get(row) == "example"]
    body.entries = [row for row in body.entries if row not in body.examples]


def classify_table_body_rows(
    grid: SheetView,
    heads: TableHeader,
    columns: Sequence[int],
    serials: set[int],
    examples: Sequence[int] | None,
    *,
    roles: Mapping[int, RowRole],
    reads_notes: bool = True,
) -> TableBody:
    """Classify the rows below a table's header; `examples` and `roles` override what would be detected."""
    classifier = _RowClassifier(grid, heads, columns, serials, roles)
    body = classifier.body  # filled in by the steps below

    # The scan takes examples and prefilled rows for entries, so they are moved out of `body.entries` afterwards.
    rows_below = _classify_all_parts(classifier)
    body.second_table = any(
        classifier.is_new_table(row) or classifier.is_repeated_header(row) or row > grid.last for row in rows_below
    )
    _separate_examples_from_entries(classifier, rows_below, examples, reads_notes=reads_notes)
    classifier.mark_prefilled_rows()
    classifier.record_printed_placeholders()

    # New entries go below the existing ones, so an empty row between two entries is not free.
    last_entry = max(body.entries, default=0)
    body.free = [row for row in body.free if row > last_entry and not grid.is_hidden(row)]

    last_row = max([last_entry, *body.free])
    has_total_at_foot = any(row >= last_row for row in body.totals)
    has_rows_below = rows_below or max(grid.sheet.rows) > grid.last or max(roles, default=0) > last_row
    body.open_ended = not classifier.is_ruled_table and not has_rows_below and not has_total_at_foot
    return body


def _read_section_heading(grid: SheetView, row: int) -> str:
    """Return a row's only text if it names an age band or a grid, else ""; a form's title does not count."""
    texts = [remove_spaces_nfkc(text) for text in grid.list_texts(row).values()]
    if len(texts) != 1:
        return ""

    (text,) = texts
    is_title_or_label = re.search(r"[表册单账]|:$", text)
    return text if AGE_OR_GRID_HEADING.search(text) and not is_title_or_label else ""


def _is_title_of_second_table(grid: SheetView, row: int, heads: TableHeader) -> bool:
    """Return whether a row between two tables with the same header gives the second its own title."""
    texts = [remove_spaces_nfkc(text) for text in grid.list_texts(row).values()]
    texts_above_header = {
        remove_spaces_nfkc(text) for upper_row in range(1, heads.top) for text in grid.list_texts(upper_row).values()
    }
    if len(texts) != 1:
        return False

    (title,) = texts
    is_page_mark_or_note = re.search("[续页。]|:", title)
    return title not in texts_above_header and len(title) <= _MAX_HEADING_LENGTH and not is_page_mark_or_note
