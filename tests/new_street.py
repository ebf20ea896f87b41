"""A street as it is just after setting up: places, units, logins and residents, and no record of any work."""

from __future__ import annotations

import io
from datetime import datetime
from typing import Any
from zoneinfo import ZoneInfo

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client
from django.utils import timezone
from docx import Document as open_document  # noqa: N813 - the library's factory function
from time_machine import TimeMachineFixture

from mulin.core.access import actions as access
from mulin.core.gate import SYSTEM
from mulin.core.groups.actions import create_group
from mulin.core.imports.models import Import
from mulin.core.jobs.running import run_next_job
from mulin.core.people.actions import add_person
from mulin.core.places.actions import add_place
from mulin.core.records.checks import run_integrity_checks
from tests.browsing import Page
from tests.core.access.sign_in_steps import sign_in
from tests.saved_rows import SavedRows
from tests.world import build_jpeg

NOW = datetime(2026, 12, 28, 10, 0, tzinfo=ZoneInfo("Asia/Shanghai"))
RESIDENTS = {
    "高立群": "101", "贺敏": "102", "段建军": "103", "程嘉敏": "201", "陆文华": "202", "许志远": "203",
    "吕福生": "301", "钱美芳": "302", "孙国平": "303",
}  # fmt: skip
MEMBERS = ("高立群", "贺敏", "段建军", "程嘉敏", "陆文华", "许志远", "吕福生")
STAFF = {"secretary": "桂明月", "worker": "王芳", "colleague": "李娜", "office": "赵刚"}


class NewStreet:
    """The street, with a signed-in browser for each of `STAFF`."""

    def __init__(self) -> None:
        system: dict[str, Any] = {"by": SYSTEM, "now": timezone.now()}
        self.street = add_place(parent=None, kind="street", code="BG", name="百果街道", **system)
        self.community = add_place(parent=self.street, kind="community", code="GH", name="桂花社区", **system)
        building = add_place(parent=self.community, kind="building", code="3", name="3幢", **system)

        self.people = {}
        # Two residents share a name; `people` keeps the second.
        for name, number in [*RESIDENTS.items(), ("王建国", "401"), ("王建国", "402")]:
            door = add_place(parent=building, kind="door", code=number, name=f"3幢{number}", **system)
            self.people[name] = add_person(name=name, place=door, birth_year=1950, **system)

        create_group(key="BG:office", kind="office", name="百果街道办事处", place=self.street, **system)
        create_group(key="GH:committee", kind="committee", name="桂花社区居委会", place=self.community, **system)
        self.branch = create_group(key="GH:branch", kind="branch", name="第二党支部", place=self.community, **system)

        self.logins = {}
        self._clients: dict[str, Client] = {}
        for role, name in STAFF.items():
            place = self.street if role == "office" else self.community
            self.logins[role] = access.create_staff_login(username=role, display_name=name, place=place, **system)
            granted_role = "worker" if role == "colleague" else role
            access.grant_role(self.logins[role], role=granted_role, place=place, **system)

    def get_client(self, role: str) -> Client:
        """Return the browser of one of the staff, or for an empty role that of a passer-by."""
        if role not in self._clients:
            self._clients[role] = Client()
            if role:
                sign_in(self._clients[role], self.logins[role])
        return self._clients[role]

    def open(self, url: str, role: str = "secretary") -> Page:
        """Open a page as one of the staff, or with an empty role as a passer-by."""
        return Page(self.get_client(role), url)

    def sign_everybody_out(self) -> None:
        """Forget the browsers, so that each signs in again after the clock has moved."""
        self._clients.clear()

    def open_branch(self, role: str = "secretary") -> Page:
        """Open the branch's page."""
        return self.open(f"/desk/groups/{self.branch.uuid}/", role)

    def add_members(self, text: str = "\n".join(MEMBERS)) -> Page:
        """Paste members into the branch, and confirm the preview."""
        return self.open_branch().follow("添加成员").submit(text=text).submit()

    def write_up(self, role: str = "secretary", **typed: Any) -> Page:
        """Record a meeting or activity in the work log; by default a discussion ("talk") held on 27 December.

        `typed` adds or replaces values of the form's fields.
        """
        values = {"category": "talk", "title": "电动车充电恳谈会", "day": "2026-12-27", **typed}
        return self.open("/desk/worklog/new/", role).send(**values)


@pytest.fixture
def street(db: None, street_rows: SavedRows[NewStreet], time_machine: TimeMachineFixture) -> NewStreet:
    """A new street on Monday, 28 December 2026."""
    return street_rows.load(time_machine)


def build_photo(name: str = "photo.jpg", colour: str = "olive") -> SimpleUploadedFile:
    """Return an uploaded photo of one colour."""
    return SimpleUploadedFile(name, build_jpeg(colour, (400, 300)))


def read_word_text(data: bytes) -> str:
    """Return the paragraphs and then the table rows of a Word file, a line each, with bars between cells."""
    document = open_document(io.BytesIO(data))
    lines = [paragraph.text for paragraph in document.paragraphs]
    for table in document.tables:
        for row in table.rows:
            distinct_texts = dict.fromkeys(cell.text for cell in row.cells)  # a merged cell comes once for each column
            lines.append("|".join(distinct_texts))
    return "\n".join(lines)


def list_verify_findings() -> list[str]:
    """Return what `mulin verify` finds wrong."""
    return [str(finding) for finding in run_integrity_checks()]


def finish_import(preview: Page) -> Page:
    """Confirm an import's preview and let any job finish; return the import's own page."""
    finished_page = preview.submit(do="store")
    while run_next_job(timezone.now):
        pass
    return finished_page.open(f"/desk/import/past/{Import.objects.latest('pk').uuid}/")


def undo_import(finished: Page) -> None:
    """Take an import back through its page."""
    finished.open("?do=undo").submit()
    while run_next_job(timezone.now):
        pass
