"""Builders and readers of sample forms, and a browser that fills them through the pages."""

from __future__ import annotations

import io
import re
import zipfile
from collections.abc import Mapping, Sequence
from datetime import date
from html import unescape
from typing import Any
from urllib.parse import quote

import docx
import lxml.html
import openpyxl
from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client
from openpyxl.styles import Border, Protection, Side
from openpyxl.worksheet.datavalidation import DataValidation

from mulin.apps.sheets.models import Fill

_THIN = Side(style="thin")
RULED = Border(left=_THIN, right=_THIN, top=_THIN, bottom=_THIN)


def _split_row(row: str) -> list[str | None]:
    return [None if text == "_" else text for text in row.split()]


def build_sheet(
    title: str,
    *rows: Sequence[object] | str,
    free: int = 4,
    note: str = "",
    merges: Sequence[str] = (),
    lists: Mapping[str, str] | None = None,
    protected: bool = False,
) -> bytes:
    """Build a workbook of a title, ruled rows, `free` empty rows and a note.

    A row given as text is split at blanks, and _ is an empty cell. The first row holds the heads. `lists` maps a
    column's letter to the choices of its drop-down, between commas. On a `protected` sheet only the free rows are open.
    """
    book = openpyxl.Workbook()
    sheet = book.active
    table = [_split_row(row) if isinstance(row, str) else row for row in rows]
    width = len(table[0])
    ruled_rows = table + [()] * free
    last_row = 1 + len(ruled_rows)  # the title takes the first row
    note_row = last_row + 1

    sheet["A1"] = title
    for row_number, values in enumerate(ruled_rows, start=2):
        for column in range(width):
            value = values[column] if column < len(values) else None
            cell = sheet.cell(row_number, column + 1, value)
            cell.border = RULED
            cell.protection = Protection(locked=bool(values))

    sheet.cell(note_row, 1, note or "负责人：            填表人：")
    for row in (1, note_row):
        sheet.merge_cells(start_row=row, end_row=row, start_column=1, end_column=width)

    for area in merges:
        sheet.merge_cells(area)

    for letter, choices in (lists or {}).items():
        rule = DataValidation(type="list", formula1=f'"{choices}"')
        rule.add(f"{letter}3:{letter}{last_row}")
        sheet.add_data_validation(rule)

    sheet.protection.sheet = protected
    buffer = io.BytesIO()
    book.save(buffer)
    return buffer.getvalue()


def read_rows(data: bytes, first: int = 3) -> list[str]:
    """The ruled rows from `first` on that hold anything, each as its cells between blanks; _ is an empty cell."""
    sheet = openpyxl.load_workbook(io.BytesIO(data), data_only=True).worksheets[0]
    texts = []
    for row in sheet.iter_rows(min_row=first):
        left_border = row[0].border.left
        is_ruled = left_border and left_border.style
        values = [cell.value for cell in row]
        if is_ruled and any(value is not None for value in values):
            texts.append(" ".join("_" if value is None else str(value) for value in values))
    return texts


def _read_form_values(form: Any) -> dict[str, list[str]]:
    values_by_name: dict[str, list[str]] = {}
    for name, value in form.form_values():
        values_by_name.setdefault(name, []).append(value)
    return values_by_name


def _map_labels_to_field_names(form: Any) -> dict[str, str]:
    labels = [label for label in form.xpath(".//label[@for]") if label.text]
    names = {label.text.strip(): label.get("for").removeprefix("id_") for label in labels}

    # On 核对表格, "B 性别" is a row's source, "B 性别：女" one of its values, and "B 性别：统一填写的内容" its text.
    for row in form.xpath(".//tr[th[@scope='row']]"):
        heading = row[0].text_content().strip()
        for name in row.xpath("(. | following-sibling::tr[1][not(th)])//*[starts-with(@name, 'source_')]/@name"):
            names[heading] = name
            names[f"{heading}：统一填写的内容"] = name.replace("source", "text")
        for word in row.xpath("following-sibling::tr[1]//label/b"):
            names[f"{heading}：{word.text}"] = word.getparent().get("for").removeprefix("id_")
    return names


def set_day_of_note(data: bytes) -> None:
    """Give the newest fill the day after 统计到 in its file's notes, as a worker who has read them would."""
    if not zipfile.is_zipfile(io.BytesIO(data)):
        return
    with zipfile.ZipFile(io.BytesIO(data)) as archive:
        text = unescape("".join(archive.read(name).decode(errors="ignore") for name in archive.namelist()))
    if match := re.search(r"[统计算]到(\d+)年(\d+)月(\d+)日", text):
        Fill.objects.filter(pk=Fill.objects.latest("pk").pk).update(day=date(*map(int, match.groups())))


class Desk:
    """A browser that is signed in, and the fill that it has open."""

    def __init__(self, client: Client) -> None:
        self.client = client
        self.url = ""

    def send(self, data: bytes, name: str = "表.xlsx", **more: object) -> Any:
        """Upload a file and return the response, without following it."""
        return self.client.post("/desk/sheets/", {"do": "upload", "file": SimpleUploadedFile(name, data), **more})

    def follow(self, response: Any) -> str:
        """Follow a redirect, keep its address as the open fill's, and return the text of its page."""
        assert response.status_code == 302, read_text(response)
        self.url = response["Location"]
        return self.read()

    def upload(self, data: bytes, name: str = "表.xlsx", **more: object) -> str:
        response = self.send(data, name, **more)
        if response.status_code == 302:
            set_day_of_note(data)
        return self.follow(response)

    def count(self, key: str, **filters: object) -> str:
        """Change the conditions of the count or group with a key, such as row:沿街商铺, and close its filters."""
        return self.do("columns", f"&edit={quote(key)}", open="", **filters)

    def read(self, query: str = "") -> str:
        response = self.client.get(self.url + query)
        assert response.status_code == 200
        return read_text(response)

    def post(self, action: str, query: str = "", **changes: object) -> Any:
        """Open an action's page and send its form as it stands, with the changes.

        A key may be a field's label, and the value False leaves a field out.
        """
        address = f"{self.url}?do={action}{query}"
        response = self.client.get(address)

        assert response.status_code == 200

        form = lxml.html.fromstring(response.text).xpath("//main//form[@method='post']")[0]
        fields: dict[str, Any] = _read_form_values(form)
        field_name_by_label = _map_labels_to_field_names(form)
        for key, value in changes.items():
            field_name = field_name_by_label.get(key, key)
            fields[field_name] = value

        sent_fields = {name: value for name, value in fields.items() if value is not False}
        return self.client.post(address, sent_fields)

    def do(self, action: str, query: str = "", **changes: object) -> str:
        return self.follow(self.post(action, query, **changes))

    def download(self, action: str = "download") -> bytes:
        response = self.post(action, recipient="街道民政办", confirm="on")
        assert response.status_code == 200, read_text(response)
        assert "attachment" in response["Content-Disposition"]

        return bytes(response.content)

    def press(self, label: str, address: str = "") -> Any:
        """Press a button that posts without opening a form."""
        address = address or self.url
        page = lxml.html.fromstring(self.client.get(address).text)
        (button,) = [
            candidate for candidate in page.xpath("//main//button") if candidate.text_content().startswith(label)
        ]

        form_id = button.get("form")
        form = page.get_element_by_id(form_id) if form_id else next(button.iterancestors("form"))
        pressed = {button.get("name"): button.get("value")} if button.get("name") else {}
        return self.client.post(button.get("formaction") or address, dict(form.form_values()) | pressed)


def read_text(response: Any) -> str:
    page = lxml.html.fromstring(response.text)
    for option in page.xpath("//*[@data-columns]//option[not(@selected)]"):
        option.drop_tree()

    main_elements = page.xpath("//main")
    content = main_elements[0] if main_elements else page
    text = " ".join(content.itertext())
    return " ".join(text.split())


def build_document(*blocks: str | Sequence[str]) -> bytes:
    """A Word file: a text is a paragraph, and a list is a table whose rows are split at blanks; _ is an empty cell."""
    document = docx.Document()
    for block in blocks:
        if isinstance(block, str):
            document.add_paragraph(block)
            continue

        rows = [row.split() for row in block]
        table = document.add_table(len(rows), len(rows[0]))
        for row, texts in zip(table.rows, rows, strict=True):
            for cell, text in zip(row.cells, texts, strict=True):
                cell.text = "" if text == "_" else text

    buffer = io.BytesIO()
    document.save(buffer)
    return buffer.getvalue()


def read_document_rows(data: bytes, table: int = 0) -> list[str]:
    """The rows of a Word file's table that hold anything, each as its cells between blanks."""
    rows = docx.Document(io.BytesIO(data)).tables[table].rows
    texts = [[cell.text or "_" for cell in row.cells] for row in rows]
    return [" ".join(cells) for cells in texts if set(cells) != {"_"}]


def type_into(data: bytes, **cells: object) -> bytes:
    """The workbook after a worker has typed into its first sheet, by cell names such as D3."""
    book = openpyxl.load_workbook(io.BytesIO(data))
    for name, value in cells.items():
        book.worksheets[0][name] = value

    buffer = io.BytesIO()
    book.save(buffer)
    return buffer.getvalue()


def build_workbook() -> bytes:
    """A blank workbook of three lists and a count table."""
    first_sheet = build_sheet("独居老人名单", "序号 姓名 社区")
    book = openpyxl.load_workbook(io.BytesIO(first_sheet))
    book.worksheets[0].title = "独居"
    for name, title, headings in (
        ("残疾", "残疾人名单", ("序号", "姓名", "性别")),
        ("汇总", "汇总表", ("社区", "低保", "独居")),
        ("空巢", "空巢老人名单", ("序号", "姓名", "性别")),
    ):
        sheet = book.copy_worksheet(book.worksheets[0])
        sheet.title = name
        sheet["A1"] = title
        sheet["A2"], sheet["B2"], sheet["C2"] = headings

    buffer = io.BytesIO()
    book.save(buffer)
    return buffer.getvalue()
