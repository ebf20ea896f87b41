"""Sending circulars through the pages, in a street of two communities and a village. It is Monday, 28 December 2026."""

from __future__ import annotations

import io
from datetime import datetime
from typing import Any

import openpyxl
from time_machine import TimeMachineFixture

from mulin.core.dates import ZONE
from tests.browsing import Page
from tests.new_street import NewStreet

NEW = "/desk/circulars/new/"


def send_task(street: NewStreet, title: str = "春季灭鼠投药", **typed: Any) -> Page:
    """Send a task that is due on Thursday, 31 December, and return the office's page of it."""
    values = {"want": "task", "due_on": "2026-12-31", **typed}
    return street.open(NEW, "office").press("下发", title=title, **values)


def read_lines(circular: Page) -> list[str]:
    """Open the office's page again, and return the line of each community without its buttons."""
    lines = circular.open(circular.url).main.xpath('.//ul[@class="circular-answers"]/li')
    texts = (line.xpath('.//text()[not(ancestor::*[@class="link" or @class="visually-hidden"])]') for line in lines)
    return [" ".join(" ".join(parts).split()) for parts in texts]


def read_table(page: Page) -> list[str]:
    """Return the rows of a page's table, without what only screen readers get."""
    rows = page.main.xpath(".//table//tbody/tr")
    texts = (row.xpath('.//text()[not(ancestor::*[@class="visually-hidden"])]') for row in rows)
    return [" ".join(" ".join(parts).split()) for parts in texts]


def read_own_tasks(street: NewStreet, role: str) -> list[str]:
    """Return the rows under 我的 that are about circulars."""
    rows = read_table(street.open("/desk/", role))
    return [row for row in rows if row.startswith(("街道", "查看报送情况"))]


def read_workbook(download: Page) -> list[str]:
    """Return the rows of a downloaded workbook's first sheet that hold anything."""
    sheet = openpyxl.load_workbook(io.BytesIO(download.content), data_only=True).worksheets[0]
    rows = (" ".join(str(value) for value in row if value is not None) for row in sheet.iter_rows(values_only=True))
    return list(filter(None, rows))


def move_to(street: NewStreet, time_machine: TimeMachineFixture, moment: str) -> None:
    time_machine.move_to(datetime.fromisoformat(moment).replace(tzinfo=ZONE), tick=True)
    street.sign_everybody_out()
