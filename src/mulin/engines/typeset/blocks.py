"""The content blocks of posters and records: facts, points, tables, bars, framed text and signature lines."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Literal

from mulin.engines.typeset import document
from mulin.engines.typeset.document import BadSheet, NarrowText, TemplateData, join_lines_with_spaces, split_paragraphs
from mulin.engines.typeset.large_print import Heading, Paragraph
from mulin.engines.typeset.list_sheet import Column, validate_table_columns_and_rows

MAX_TEXT_LENGTH = 20_000
TABLE_WIDTH_CHARS = 26  # characters of the largest print in the full width of a table
MIN_COLUMN_CHARS = 2
HIGHEST_MM = 120
MAX_BLOCKS = 2_000
CODE_WIDTH = 66
MOST_BARS = 60


@dataclass(frozen=True)
class Facts:
    """A printed block of labels and values; an empty value prints as a line to write on, `large` in big type."""

    rows: Sequence[tuple[str, str]]
    large: bool = False

    def __post_init__(self) -> None:
        if not self.rows:
            raise BadSheet("名目", "不能为空")
        for name, value in self.rows:
            document.validate_text("名目", name, most=120)
            document.validate_text(name, value, most=2_000, needed=False)


@dataclass(frozen=True)
class Point:
    """One item of a printed numbered list, with a line of smaller text below it."""

    text: str
    note: str = ""

    def __post_init__(self) -> None:
        document.validate_text("条目", self.text, most=2_000)
        document.validate_text("条目说明", self.note, most=4_000, needed=False)


@dataclass(frozen=True)
class Points:
    """A numbered list in a printed document."""

    points: Sequence[Point]

    def __post_init__(self) -> None:
        if not self.points:
            raise BadSheet("条目", "不能为空")


@dataclass(frozen=True)
class Table:
    """A table block; `row_mm` is the minimum row height: 0 fits the text, 12 or more allows handwriting.

    In a row high enough for handwriting, an empty cell is left to be filled in.
    """

    columns: Sequence[Column]
    rows: Sequence[Sequence[str]]
    row_mm: int = 0

    def __post_init__(self) -> None:
        if not self.rows:
            raise BadSheet("行", "至少需要一行")
        validate_table_columns_and_rows(self.columns, self.rows)
        if not 0 <= self.row_mm <= HIGHEST_MM:
            raise BadSheet("行高", f"须在 0 至 {HIGHEST_MM} 毫米之间")


@dataclass(frozen=True)
class Bars:
    """A bar chart block; each row has a label, a whole percentage and an optional small note."""

    rows: Sequence[tuple[str, int, str]]
    note: str = ""

    def __post_init__(self) -> None:
        document.validate_text("图表说明", self.note, most=400, needed=False)
        if not self.rows and not self.note:
            raise BadSheet("图表", "不能为空")
        if len(self.rows) > MOST_BARS:
            raise BadSheet("图表", f"最多 {MOST_BARS} 条，当前为 {len(self.rows)} 条")

        for name, percent, caption in self.rows:
            document.validate_text("图表项目名称", name, most=200)
            document.validate_text("图表标注", caption, most=60, needed=False)
            if not 0 <= percent <= 100:
                raise BadSheet("图表", "须在 0 至 100 之间")


@dataclass(frozen=True)
class Framed:
    """A block of key text in a frame; `tone` marks it as good news, neutral or needing attention."""

    text: str
    note: str = ""
    tone: Literal["good", "plain", "warm"] = "plain"

    def __post_init__(self) -> None:
        document.validate_text("提示框内容", self.text, most=2_000)
        document.validate_text("提示框说明", self.note, most=2_000, needed=False)
        document.validate_choice("提示框样式", self.tone, ("good", "plain", "warm"))


@dataclass(frozen=True)
class Signing:
    """A block of signature lines, one for each signer."""

    who: Sequence[str]

    def __post_init__(self) -> None:
        document.validate_text_list("签名", self.who, most=60, at_most=60, needed=True)


@dataclass(frozen=True)
class Face:
    """A contact person: name, role, lines such as a telephone number, and an optional square JPEG photo."""

    name: str
    role: str
    lines: Sequence[str] = ()
    photo: bytes = b""

    def __post_init__(self) -> None:
        document.validate_text("姓名", self.name, most=120)
        document.validate_text("职务", self.role, most=60)
        document.validate_text_list("联系方式", self.lines, most=200, at_most=4, needed=False)


@dataclass(frozen=True)
class Faces:
    """A block of contact people with photos, readable from across a yard."""

    people: Sequence[Face]

    def __post_init__(self) -> None:
        if not self.people:
            raise BadSheet("人员", "不能为空")


@dataclass(frozen=True)
class Code:
    """A block of text to be retyped exactly, such as a script: monospaced, with lines and indents kept."""

    text: str

    def __post_init__(self) -> None:
        document.validate_text("原样排印的文字", self.text, most=MAX_TEXT_LENGTH)
        document.validate_text_list("原样排印的文字", self.text.splitlines(), most=CODE_WIDTH)


Block = Code | Heading | Paragraph | Facts | Points | Table | Bars | Framed | Signing | Faces


def validate_content_blocks(blocks: Sequence[Block]) -> None:
    """Validate a list of content blocks; only headings and paragraphs have not already validated themselves.

    Raises
    ------
    BadSheet
        No block, too many, something else, or a field that is empty or too long.

    """
    if not blocks or len(blocks) > MAX_BLOCKS:
        raise BadSheet("内容", f"须为 1 至 {MAX_BLOCKS} 段")

    for block in blocks:
        if isinstance(block, Heading):
            document.validate_text("小标题", block.text)
        elif isinstance(block, Paragraph):
            document.validate_text("正文", block.text, most=MAX_TEXT_LENGTH, needed=False)
        elif not isinstance(block, Block):
            raise BadSheet("内容", "仅支持小标题、段落、名目、条目、表格、图表、提示框、签名和人员")


def serialize_content_blocks(blocks: Sequence[Block], across: int = TABLE_WIDTH_CHARS) -> list[TemplateData]:
    """Convert content blocks to template data; `across` is a table's full width in characters.

    Examples
    --------
    >>> serialize_content_blocks([Heading("议题"), Points([Point("停车")])])[1]
    {'kind': 'points', 'points': [{'text': '停车', 'note': []}]}

    """
    return [part for block in blocks for part in _serialize_content_block(block, across)]


def _serialize_content_block(block: Block, across: int) -> list[TemplateData]:  # noqa: C901 - one case for each kind of block
    serialized: TemplateData
    match block:
        case Heading(text):
            serialized = {"kind": "heading", "text": join_lines_with_spaces(text)}
        case Paragraph(text):
            return [{"kind": "paragraph", "text": part} for part in split_paragraphs([text])]
        case Facts(rows, large):
            facts = [[join_lines_with_spaces(name), split_paragraphs([value])] for name, value in rows]
            serialized = {"kind": "facts", "rows": facts, "large": large}
        case Points(points):
            serialized = {
                "kind": "points",
                "points": [
                    {"text": join_lines_with_spaces(point.text), "note": split_paragraphs([point.note])}
                    for point in points
                ],
            }
        case Bars(rows, note):
            label_chars = TABLE_WIDTH_CHARS // 3
            bars = [
                [NarrowText(join_lines_with_spaces(name), label_chars), percent, join_lines_with_spaces(caption)]
                for name, percent, caption in rows
            ]
            serialized = {"kind": "bars", "rows": bars, "note": join_lines_with_spaces(note)}
        case Framed(text, note, tone):
            serialized = {
                "kind": "framed",
                "text": split_paragraphs([text]),
                "note": split_paragraphs([note]),
                "tone": tone,
            }
        case Signing(signers):
            serialized = {"kind": "signing", "who": [join_lines_with_spaces(signer) for signer in signers]}
        case Faces(people):
            serialized = {"kind": "faces", "people": [_serialize_contact(contact) for contact in people]}
        case Code(text):
            serialized = {"kind": "code", "text": NarrowText(text.strip("\n"), CODE_WIDTH)}
        case Table():
            serialized = _serialize_table(block, across)

    return [serialized]


def _serialize_contact(contact: Face) -> TemplateData:
    lines = [join_lines_with_spaces(line) for line in contact.lines if line]
    return {
        "name": join_lines_with_spaces(contact.name),
        "role": join_lines_with_spaces(contact.role),
        "lines": lines,
        "photo": list(contact.photo),
    }


def _serialize_table(table: Table, across: int) -> TemplateData:
    total_share = sum(column.share for column in table.columns)
    column_widths = [max(MIN_COLUMN_CHARS, across * column.share // total_share) for column in table.columns]

    def serialize_row_cells(row: Sequence[str]) -> list[NarrowText]:
        return [NarrowText(join_lines_with_spaces(text), width) for text, width in zip(row, column_widths, strict=True)]

    headings = serialize_row_cells([column.title for column in table.columns])
    return {
        "kind": "table",
        "columns": [
            {"title": title, "share": column.share, "align": column.align}
            for title, column in zip(headings, table.columns, strict=True)
        ],
        "rows": [serialize_row_cells(row) for row in table.rows],
        "row_mm": table.row_mm,
    }
