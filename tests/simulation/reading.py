"""Opening a link, and checking the page against the page that offered it."""

from __future__ import annotations

import csv
import io
import re

from tests.simulation.community import Community
from tests.simulation.faults import Promise
from tests.simulation.pages import Link, Page, name_page, read_text
from tests.simulation.sending import TURNED_AWAY

LIST_TOTAL = re.compile(r"共 (\d+) 项")
NO_LONGER_POSSIBLE = "当前无法"


def read_list_total(page: Page) -> int | None:
    """Return the number of rows that a staff list states below its table."""
    totals = [LIST_TOTAL.search(read_text(pager)) for pager in page.main.find_class("pager")]
    return int(totals[0][1]) if len(totals) == 1 and totals[0] else None


def follow_link(community: Community, page: Page, link: Link) -> Page:
    """Follow a link of a page that has just been shown."""
    community.story.append(f"{page.user} follows {link.label} to {link.url}")
    target = community.request(page.user, link.url)

    refusals = [warning for warning in target.warnings if NO_LONGER_POSSIBLE in warning]
    if target.status in TURNED_AWAY or refusals:
        where = f"{name_page(link.url)} from {name_page(page.url)}"
        community.report(Promise.OFFERED, where, f"{link.label} leads to {target.status} {refusals}")
    elif target.status == 200:
        _check_tab_count(community, page, link, target)
        _check_export(community, page, link)
    return target


def _check_tab_count(community: Community, page: Page, link: Link, target: Page) -> None:
    """The number on a list's tab is the number of rows behind it."""
    tabs = [tab for bar in page.main.xpath('.//nav[@aria-label="视图"]') for tab in page.list_links(bar)]
    stated = re.search(r"\D(\d+)$", link.label)
    if link not in tabs or not stated or name_page(target.url) != name_page(page.url):
        return

    total = read_list_total(target)
    if total is None and target.main.find_class("empty") and not target.main.xpath(".//tbody/tr"):
        total = 0
    if total not in {None, int(stated[1])}:
        where = f"{name_page(link.url)} tab {link.label.removesuffix(stated[1]).strip()}"
        community.report(Promise.SAME, where, f"the tab says {stated[1]}, and its list {total}")


def _check_export(community: Community, page: Page, link: Link) -> None:
    """A list's export has the list's rows."""
    total = read_list_total(page)
    download = community.exchanges[-1]
    if total is None or "save=csv" not in link.url or "csv" not in download.response["Content-Type"]:
        return

    _headings, *rows = csv.reader(io.StringIO(download.text))
    if len(rows) != total:
        community.report(Promise.SAME, name_page(link.url), f"the list has {total} rows, and its export {len(rows)}")
