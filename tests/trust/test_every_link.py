"""What a page offers is open to its visitor, and no page sends a query per row.

`ground.pages` are the crawled pages, each with its response as `answer`.
"""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from django.conf import settings

from mulin.core.web.pages import may_open_url
from mulin.core.web.routes import resolve_route
from tests.queries import MOST_REPEATS, find_repeats, record_statements
from tests.trust.crawler import WALK, Ground, Page, build_client, is_html

pytestmark = [pytest.mark.django_db, WALK]

ALLOWED_REPEATS = {
    "desk": 4,  # each kind of task has its query, and four kinds list setbacks
    "tasks": 4,  # the same list
    "practices": 4,  # before a feature is switched off, its open tasks are counted
    "sheets:fill": 8,  # each look-up of a fact by its key reads the kinds of tag
    "sheets:other_sheet": 9,  # the same page, which also opens the first sheet
    "nearby:standing": 5,  # it asks for the map of today and of four quarters before
    "people:person": 4,  # it logs one look each for the person's record, care, ethnicity and marks
}
OFFERED_TO_OTHERS = {
    "diary:shell": "the phone keeps it without a session, and sends its form once she is signed in",
    "diary:note_shell": "the same",
    "access:saved_views": "it leads back to whichever list its address names",
}


def list_shown_pages(ground: Ground) -> list[Page]:
    return [page for page in ground.pages if page.answer.status_code == 200 and is_html(page.answer)]


def test_every_link_that_the_walk_followed_opens(ground: Ground) -> None:
    statuses = {page.path: page.answer.status_code for page in ground.pages if not page.sampled}

    assert len(statuses) > 100
    assert {path: status for path, status in statuses.items() if status not in {200, 302}} == {}


def list_closed_offers(page: Page) -> Iterator[str]:
    """Yield the forms and links of a page that turn its visitor away. A passer-by's link may ask her to sign in."""
    viewer = page.answer.wsgi_request.viewer
    for form in page.forms():
        if form.method == "post" and not may_open_url(form.action, viewer):
            yield f"form to {form.action} on {page.path}"

    for link in dict.fromkeys(page.links()):
        if link.startswith(settings.STATIC_URL):
            continue
        is_admitted = may_open_url(link, viewer)
        if viewer.ref and not is_admitted:
            yield f"link to {link} on {page.path}"


def test_every_link_and_form_admits_the_visitor_who_sees_it(ground: Ground) -> None:
    pages = [page for page in list_shown_pages(ground) if resolve_route(page.path).view_name not in OFFERED_TO_OTHERS]
    closed_offers = [offer for page in pages for offer in list_closed_offers(page)]

    assert not closed_offers, "\n".join(closed_offers)


def find_repeats_with_filled_caches(page: Page) -> dict[str, int]:
    client = build_client(page.cookies)
    client.get(page.path)
    with record_statements() as statements:
        client.get(page.path)
    return find_repeats(statements, ALLOWED_REPEATS.get(resolve_route(page.path).view_name, MOST_REPEATS))


def test_no_page_sends_a_query_per_row(ground: Ground) -> None:
    suspect_pages = [page for page in list_shown_pages(ground) if page.repeated_statements]

    with ground.undone():
        repeats_by_path = {page.path: find_repeats_with_filled_caches(page) for page in suspect_pages}

    faults = [
        f"{path}: {times} times {sql}" for path, repeats in repeats_by_path.items() for sql, times in repeats.items()
    ]
    assert not faults, "\n".join(faults)
