"""Rows that did not come in, as a file like the one they came in: the same columns, and one more with the reasons.

The last column is known when the file comes back and is not read. Rows of an empty list that begin with “例：” are
examples and are not read either.
"""

from __future__ import annotations

import csv
import io
import re
from codecs import BOM_UTF8, BOM_UTF16_BE, BOM_UTF16_LE
from collections import defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import replace
from typing import NamedTuple

from django.utils import translation
from django.utils.translation import gettext as _

from mulin.core.csv_export import guarded
from mulin.core.places.normal import name_key
from mulin.project.imports.plan import Problem
from mulin.project.spreadsheet import Cell, Line, Sheet

REASONS = "哪里不对"
EXAMPLE = re.compile(r"例[：:]|(?:例|示例|样例|例如|举例)$|.{1,10}[（(](?:例|示例|样例)[)）]$")
EXCEL = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
WIDE = 60
WRITTEN_BY_EXCEL = (b"PK", b"\xd0\xcf\x11\xe0", b"\x09\x08", b"<")  # the old forms and pages come back as XLSX


class File(NamedTuple):
    """A file to hand out."""

    data: bytes
    kind: str
    ending: str


def _heads() -> set[str]:
    with translation.override("en"):
        english = _("哪里不对")
    return {name_key(REASONS), name_key(english)}


def without_reasons(sheet: Sheet) -> Sheet:
    """The list without the column of reasons of its last time, and without examples."""
    known = _heads()
    keep = [index for index, name in enumerate(sheet.head) if name_key(name) not in known]
    examples = [line.number for line in sheet.lines if _is_example(line)]
    if len(keep) == len(sheet.head) and not examples:
        return sheet
    lines = (line for line in sheet.lines if line.number not in set(examples))
    told = [_("第 %(line)s 行是例子，没有读。") % {"line": number} for number in examples]
    return replace(
        sheet,
        head=tuple(sheet.head[index] for index in keep),
        lines=tuple(Line(line.number, tuple(line.cells[index] for index in keep)) for line in lines),
        told=(*sheet.told, *told),
        partial=len(keep) < len(sheet.head),
    )


def _is_example(line: Line) -> bool:
    return EXAMPLE.match(next((cell.text for cell in line.cells if cell.text), "")) is not None


def build(data: bytes, sheet: Sheet, problems: Iterable[Problem], *, more: Sequence[str] = ()) -> File:
    """The rows with something wrong, each with every reason. `more` are columns in which one answers a question."""
    why: dict[int, list[str]] = defaultdict(list)
    for one in problems:
        why[one.line].append(f"{one.column}：{one.what}" if one.column else one.what)
    more = [name for name in more if name not in sheet.head]
    head = [*sheet.head, *more, _("哪里不对")]
    blank = [Cell("")] * len(more)
    rows = [[*line.cells, *blank, Cell("；".join(why[line.number]))] for line in sheet.lines if line.number in why]
    return _xlsx(head, rows) if data.startswith(WRITTEN_BY_EXCEL) else _csv(data, head, rows)


def _csv(data: bytes, head: Sequence[str], rows: Iterable[Sequence[Cell]]) -> File:
    """With the separator and in the encoding of the file that came."""
    encoding, mark = _encoding(data)
    separator = max(",\t;", key=data[:2000].decode(encoding, "replace").partition("\n")[0].count)
    out = io.StringIO(newline="")
    writer = csv.writer(out, delimiter=separator)
    writer.writerow(head)
    writer.writerows([guarded(cell.text) for cell in row] for row in rows)
    return File(mark + out.getvalue().encode(encoding, "replace"), f"text/csv; charset={encoding}", "csv")


def _encoding(data: bytes) -> tuple[str, bytes]:
    for mark, name in ((BOM_UTF16_LE, "utf-16-le"), (BOM_UTF16_BE, "utf-16-be")):
        if data.startswith(mark):
            return name, mark
    try:
        data.decode("utf-8")
    except UnicodeDecodeError:
        return "gb18030", b""
    return "utf-8", BOM_UTF8


def _xlsx(head: Sequence[str], rows: Iterable[Sequence[Cell]]) -> File:
    """Texts as texts, so that no nought is lost and no cell is a formula; numbers stay the numbers they were."""
    from openpyxl import Workbook  # noqa: PLC0415 - slow to load
    from openpyxl.cell import WriteOnlyCell  # noqa: PLC0415
    from openpyxl.styles import Alignment  # noqa: PLC0415
    from openpyxl.utils import get_column_letter  # noqa: PLC0415

    def text(words: str) -> object:
        cell = WriteOnlyCell(page, value=words)
        cell.data_type, cell.number_format, cell.alignment = "s", "@", Alignment(wrap_text=True, vertical="top")
        return cell

    book = Workbook(write_only=True)
    page = book.create_sheet()
    page.column_dimensions[get_column_letter(len(head))].width = WIDE
    page.append([text(name) for name in head])
    for row in rows:
        page.append([_number(cell.text) if cell.number else text(cell.text) for cell in row])
    out = io.BytesIO()
    book.save(out)
    return File(out.getvalue(), EXCEL, "xlsx")


def _number(text: str) -> float | int | str:
    try:
        return int(text) if text.isdigit() else float(text)
    except ValueError:
        return text
