"""Links to printable documents open in a new tab."""

from __future__ import annotations

import ast
import re

from django.template.loader import render_to_string

from mulin.core.workbench import Link
from mulin.core.workbench.record_pages import build_action_menu
from tests.source_code import list_nodes
from tests.test_architecture import ROOT

LINK = re.compile(r"<a\s[^>]*>.*?</a>", re.DOTALL)
PRINTS = re.compile(r"""icon "printer"|[_-]pdf['"]|[?&;]pdf=1""")
NO_PAPER = re.compile(r"meetings:posted|\?do=")  # the pages of actions that print, such as hanging up a notice


def test_every_link_that_prints_has_a_tab_of_its_own() -> None:
    links = []
    for path in (ROOT / "src").rglob("*.html"):
        template_links = LINK.findall(path.read_text(encoding="utf-8"))
        links += [(path.name, link) for link in template_links if PRINTS.search(link) and not NO_PAPER.search(link)]

    assert len(links) > 50
    assert not [(name, link) for name, link in links if 'target="_blank"' not in link]


def test_every_link_of_a_staff_menu_that_gives_a_pdf_has_the_printer_icon() -> None:
    links = []
    for path in (ROOT / "src").rglob("*.py"):
        source = path.read_text(encoding="utf-8")
        if "Link(" in source:
            calls = [node for node in list_nodes(source) if isinstance(node, ast.Call)]
            links += [ast.unparse(call) for call in calls if ast.unparse(call.func) == "Link"]

    assert len([link for link in links if "'printer'" in link]) > 20
    assert [link for link in links if PRINTS.search(link) and "'printer'" not in link] == []


def test_the_printer_icon_gives_a_link_of_a_staff_menu_its_own_tab() -> None:
    links = [Link("打印", "/slip.pdf", "printer"), Link("预览", "/public/", "eye")]
    menu = build_action_menu("/", actions={}, next_step=Link("打印通知", "/notice.pdf", "printer"), links=links)
    slip_link, preview_link, notice_link = LINK.findall(render_to_string("cotton/ui/action_menu.html", {"menu": menu}))

    assert 'target="_blank"' in slip_link
    assert 'target="_blank"' not in preview_link
    assert 'target="_blank"' in notice_link
