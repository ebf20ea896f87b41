"""Importing, typing into and printing a table, through the pages."""

from __future__ import annotations

import io
import json

from django.core.files.uploadedfile import SimpleUploadedFile
from openpyxl import Workbook

from mulin.core.people.models import Person
from mulin.engines import workbook
from tests.browsing import Page
from tests.mission.installation import SECRETARY, WORKER, Installation, run_jobs


def build_file(*lines: str) -> SimpleUploadedFile:
    """Return a workbook as Excel saves it. Blanks part the cells, _ is an empty one, and short figures are numbers."""
    book = Workbook()
    for line in lines:
        words = [None if word == "_" else word for word in line.split()]
        book.active.append([int(word) if word and word.isdecimal() and len(word) < 8 else word for word in words])
    book.save(buffer := io.BytesIO())
    return SimpleUploadedFile("台账.xlsx", workbook.Workbook(buffer.getvalue()).save().data)


def import_table(site: Installation, *lines: str) -> Page:
    preview = site.open("/desk/rounds/import/", WORKER).send(file=build_file(*lines))
    return preview.press("创建登记表", title="台账", purpose="社区日常登记")


def find_key(table: Page, heading: str) -> str:
    (link,) = table.main.xpath('.//thead/tr/th[contains(., $text)]//a[contains(@href, "column=")]/@href', text=heading)
    return str(link.rpartition("column=")[2])


def type_in(table: Page, row_text: str, heading: str, value: str) -> None:
    """Type over a cell, as the page's script sends it."""
    table = table.open(table.url)
    key = find_key(table, heading)
    (row,) = table.main.xpath(".//tbody/tr[contains(., $text)]", text=row_text)
    (cell,) = row.xpath("./*[@data-column=$key]", key=key)
    change = [row.xpath(".//input/@value")[0], key, value, cell.get("data-value", cell.text_content().strip()), ""]
    (result,) = send_changes(table, [change])
    assert "error" not in result, result


def edit_column(table: Page, heading: str, **typed: str) -> None:
    table.open(f"column/?key={find_key(table, heading)}").submit(**typed)


def print_lines(table: Page, query: str = "") -> list[str]:
    paper = table.open(f"?do=print&{query}")
    return [" ".join(" ".join(line.itertext()).split()) for line in paper.main.xpath(".//tr")]


def register_leaving(site: Installation, name: str, **typed: str) -> None:
    site.open(f"/desk/people/{Person.objects.get(name=name).uuid}/left/", SECRETARY).submit(**typed)
    run_jobs()


def send_changes(table: Page, changes: list[list[str]], block: str = "") -> list[dict[str, str]]:
    data = {"do": "cells", "changes": json.dumps(changes), "block": block}
    return table.client.post(table.url, data, headers={"Accept": "application/json"}).json()["results"]


def build_new_lines(table: Page, *lines: dict[str, str]) -> list[list[str]]:
    """Return the changes for lines below the last row, each with its texts by heading."""
    return [
        [f"+{number}", find_key(table, heading), text, ""]
        for number, line in enumerate(lines)
        for heading, text in line.items()
    ]


def add_lines(table: Page, *lines: dict[str, str]) -> None:
    results = send_changes(table, build_new_lines(table, *lines), block="1")
    assert not any("error" in result for result in results), results
