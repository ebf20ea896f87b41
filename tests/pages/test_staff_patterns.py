"""Every sampled staff page follows the workbench: one of its heads, and at most one filled button."""

from __future__ import annotations

from collections.abc import Iterator

import lxml.html
import pytest
from django.core.cache import cache
from django.test import Client

from tests.pages import samples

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


def open_staff_pages() -> Iterator[tuple[samples.Sample, lxml.html.HtmlElement]]:
    """Open every staff sample, and give the main part of those that stand in the staff frame."""
    client, visitor = Client(), None
    for sample in samples.PAGES:
        if not sample.desk:
            continue
        url = sample.url()  # it may make rows that the sign-in needs
        if sample.prepare or visitor != (sample.sign_in, None):
            client, visitor = Client(), (sample.sign_in, sample.prepare)
            client.cookies.load(sample.cookies())
        response = client.get(url, follow=True)
        assert response.status_code == sample.status, sample
        if "desk.html" in {template.name for template in response.templates}:
            yield sample, lxml.html.document_fromstring(response.text).find(".//main")


@pytest.mark.once
@pytest.mark.django_db
def test_staff_pages_have_the_workbench_head_and_one_filled_button() -> None:
    cache.clear()
    for make in samples.WORLD:
        make()
    pages = list(open_staff_pages())
    faults = {(sample.name, fault) for sample, main in pages for fault in find_faults(main)}
    assert len(pages) > 400
    assert sorted(faults) == sorted((name, "several filled buttons") for name in SEVERAL_FILLED)
