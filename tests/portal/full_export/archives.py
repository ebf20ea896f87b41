"""Making a full export through its pages, and reading it."""

from __future__ import annotations

import io
import zipfile
from typing import Any

import openpyxl
from django.utils import timezone

from mulin.core.jobs.running import run_next_job
from tests.browsing import Page
from tests.new_street import NewStreet

ROLL = "可导入的名单/2 居民名单.xlsx"
PLACES = "可导入的名单/1 楼栋房屋名单.xlsx"


class Archive:
    """A downloaded export."""

    def __init__(self, content: bytes) -> None:
        self.zip = zipfile.ZipFile(io.BytesIO(content))

    def open_sheet(self, name: str) -> Any:
        """Return the worksheet of one file."""
        return openpyxl.load_workbook(io.BytesIO(self.zip.read(name))).active

    def read_table(self, name: str) -> list[dict[str, Any]]:
        """Return a file's rows by heading."""
        headings, *rows = self.open_sheet(name).iter_rows(values_only=True)
        return [dict(zip(headings, row, strict=True)) for row in rows]

    def read_all_text(self) -> str:
        """Return every cell and text file."""
        names = self.zip.namelist()
        tables = [str(self.read_table(name)) for name in names if name.endswith(".xlsx")]
        texts = [self.zip.read(name).decode() for name in names if name.endswith(".txt")]
        return "\n".join([*tables, *texts])


def run_jobs() -> None:
    while run_next_job(timezone.now):
        pass


def start_export(street: NewStreet, role: str = "secretary") -> Page:
    """Ask for the export of 桂花社区 from the residents' list, and return the job's page."""
    return street.open("/desk/people/", role).follow("社区全部数据").submit(community="桂花社区")


def finish_export(street: NewStreet, role: str = "secretary") -> Page:
    """Return the page of a finished export."""
    job_page = start_export(street, role)
    run_jobs()
    return job_page.open("")


def export_all(street: NewStreet, role: str = "secretary") -> Archive:
    return Archive(finish_export(street, role).follow("下载压缩包").content)
