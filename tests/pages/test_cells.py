"""The residents' list is corrected with the keyboard, without a page load."""

from __future__ import annotations

from collections.abc import Callable

import pytest
from django.utils import timezone
from playwright.sync_api import Page, expect
from pytest_django.live_server_helper import LiveServer

from mulin.core.gate import SYSTEM
from mulin.core.people.actions import add_person
from mulin.core.people.actions.marks import set_resident_column
from mulin.core.people.models import Mark, Person
from tests.pages import samples
from tests.pages.checks import list_page_faults

pytestmark = pytest.mark.browser
NAMES = [f"亓{character}生" for character in "一七三九二五八六十四"]  # in the list's order


@pytest.fixture
def table(server: LiveServer, windows: Callable[..., Page]) -> Page:
    home = Person.objects.get(name="王桂芳").place
    Person.objects.filter(name__in=NAMES).delete()
    for name in NAMES:
        add_person(name=name, place=home, by=SYSTEM, now=timezone.now())

    sample = next(sample for sample in samples.PAGES if sample.name == "people:edit")
    page = windows(server, "m", cookies=sample.cookies(), width=1280)  # "m" is the standard text size
    page.goto(f"{server.url}/desk/people/?q=亓&cols=relation&cols=mark.contact&cols=mark.remark")
    return page


def read_column(kind: str) -> list[str]:
    marks = Mark.objects.filter(person__name__in=NAMES, kind=kind).order_by("person__pk")
    return list(marks.values_list("value", flat=True))


def open_first_cell(page: Page, column: str) -> None:
    page.locator(f'td[data-column="{column}"] a').first.focus()
    page.keyboard.press("Enter")


def test_thirty_cells_are_corrected_without_the_mouse_or_a_page_load(table: Page) -> None:
    table.evaluate("window.isFirstLoad = true")
    open_first_cell(table, "relation")

    for index in range(10):
        table.keyboard.press("End")  # chooses the last relation, "not_kin"
        table.keyboard.press("Tab")
        table.keyboard.insert_text(f"联系人{index}")
        table.keyboard.press("Tab")
        table.keyboard.insert_text(f"备注{index}")
        table.keyboard.press("Tab")

    expect(table.locator("[data-cells] [role=status]")).to_contain_text("备注9", timeout=60_000)
    assert read_column("contact") == [f"联系人{index}" for index in range(10)]
    assert read_column("remark") == [f"备注{index}" for index in range(10)]
    assert Person.objects.filter(name__in=NAMES, relation="not_kin").count() == 10
    assert table.evaluate("window.isFirstLoad")

    table.keyboard.press("Control+z")
    expect(table.locator("[data-cells] [role=status]")).to_contain_text("已撤销")
    assert len(read_column("remark")) == 9


def test_conflicting_edit_stays_in_its_cell_until_the_worker_confirms_it(table: Page) -> None:
    person = Person.objects.get(name=NAMES[0])
    set_resident_column(person=person, kind="remark", value="同事写的", by=SYSTEM, now=timezone.now())
    open_first_cell(table, "mark.remark")

    table.keyboard.insert_text("我写的")
    table.keyboard.press("Enter")
    expect(table.get_by_role("alert")).to_contain_text("同事刚将此项改为“同事写的”，您填写的是“我写的”")
    table.keyboard.press("Escape")
    assert not list_page_faults(table, "m", desk=True)
    assert read_column("remark") == ["同事写的"]

    # The cell still holds the refused "我写的". Saving it again, without typing, confirms it.
    open_first_cell(table, "mark.remark")
    table.keyboard.press("Enter")
    expect(table.locator("[data-cells] [role=status]")).to_contain_text("我写的")
    table.keyboard.press("Escape")
    assert read_column("remark") == ["我写的"]
