"""Deadlines in cells, and links that print."""

from __future__ import annotations

from datetime import date

import lxml.html
import pytest
from django.template.loader import render_to_string

from mulin.core.workbench import Link, build_due_cell
from mulin.core.workbench.record_pages import build_action_menu


@pytest.mark.parametrize(
    ("day", "text", "style"), [(27, "逾期 1 天", "late"), (28, "今天到期", "soon"), (31, "剩 3 天", "")]
)
def test_a_deadline_is_worded_and_exported_as_a_day(day: int, text: str, style: str) -> None:
    cell = build_due_cell(due=date(2026, 12, day), today=date(2026, 12, 28))
    assert (cell.text, cell.style, cell.note, cell.exported) == (text, style, f"12月{day}日", date(2026, 12, day))


def test_only_printable_links_open_in_a_new_tab() -> None:
    links = [Link("通知", "/notice.pdf", icon="printer"), Link("名单", "/roll/", icon="users-round")]
    menu = build_action_menu("/", actions={}, next_step="", links=links)
    page = lxml.html.fromstring(render_to_string("cotton/ui/action_menu.html", {"menu": menu}))

    assert page.xpath("//a[@target='_blank']/@href") == ["/notice.pdf"]
