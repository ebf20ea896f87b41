"""Every sampled staff page follows the workbench: one of its heads, and at most one filled button.

`ground` is the world of the page samples with its crawled pages. It is slow to build, so the mark `WALK` keeps this
test to the runs on PostgreSQL and to soak.
"""

from __future__ import annotations

from collections.abc import Iterator

import lxml.html
import pytest

from tests.pages import samples
from tests.trust.crawler import WALK, Ground

pytestmark = [pytest.mark.django_db, WALK]

SEVERAL_FILLED = {
    "deliberation:room": "every step of a meeting stands on one page, which works without a connection",
    "gallery": "it shows every component",
}


def find_faults(main: lxml.html.HtmlElement) -> Iterator[str]:
    """Name what in the main part of a page departs from the patterns."""
    if main.find_class("page__head"):
        yield "the residents' page head"
    if len(main.find_class("button--primary")) > 1:
        yield "several filled buttons"


def list_staff_pages(ground: Ground) -> Iterator[tuple[samples.Sample, lxml.html.HtmlElement]]:
    """Give the main part of every staff sample that stands in the staff frame."""
    # `ground.pages` begins with one page for each sample, in the same order. The pages found by links come after them.
    for sample, page in zip(samples.PAGES, ground.pages, strict=False):
        if not sample.desk:
            continue

        template_names = {template.name for template in page.answer.templates}
        if "desk.html" in template_names:
            yield sample, page.tree.find(".//main")


def test_staff_pages_have_the_workbench_head_and_one_filled_button(ground: Ground) -> None:
    pages = list(list_staff_pages(ground))
    faults = {(sample.name, fault) for sample, main in pages for fault in find_faults(main)}

    assert len(pages) > 400
    assert sorted(faults) == sorted((name, "several filled buttons") for name in SEVERAL_FILLED)
