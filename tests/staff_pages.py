"""Reading a workbench page as its user does: the rows of its table and its filled button."""

from __future__ import annotations

import re

import lxml.html


def _read_cell_text(cell: lxml.html.HtmlElement) -> str:
    words = " ".join(cell.itertext()).split()
    return " ".join(words)


def read_rows(page: str) -> list[list[str]]:
    """Return the cells of every row in the page's main part, without ticks and hidden hints."""
    main = lxml.html.fromstring(page).find(".//main")
    for hidden in main.xpath(".//td[@class='tick'] | .//*[@class='visually-hidden']"):
        hidden.drop_tree()
    return [[_read_cell_text(cell) for cell in row.xpath("th | td")] for row in main.xpath(".//tbody/tr")]


def read_filled_button(page: str) -> tuple[str, str] | None:
    """Return the label and address of the page's one filled link, if it has one."""
    buttons = lxml.html.fromstring(page).xpath("//main//a[contains(@class, 'button--primary')]")
    assert len(buttons) <= 1
    if not buttons:
        return None
    return buttons[0].text_content().strip(), buttons[0].get("href")


def read_offered_actions(page: str) -> set[str]:
    """Return the names of the actions to which a staff page links."""
    return set(re.findall(r'href="[^"]*[?&;]do=(\w+)"', page))
