"""Whatever a resident can send from a phone, a worker can enter at the counter, and there is a paper form for it."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from django.test import Client
from django.urls import URLPattern, URLResolver, get_resolver

from mulin.core.web.pages import PageAccess
from mulin.portal.paper import FORMS
from mulin.portal.paper_equivalents import EXEMPT_PAGES, MACHINE_ENDPOINTS, OFFLINE_EQUIVALENTS


def named(resolver: URLResolver, space: str = "") -> Iterator[tuple[str, PageAccess]]:
    for one in resolver.url_patterns:
        if isinstance(one, URLResolver):
            yield from named(one, f"{space}{one.namespace}:" if one.namespace else space)
        elif isinstance(one, URLPattern):
            yield f"{space}{one.name}", one.callback.admission


PAGES = dict(named(get_resolver()))
SENT = {
    name
    for name, rule in PAGES.items()
    if "POST" in rule.methods and (rule.everybody or rule.signed_in) and not name.startswith(MACHINE_ENDPOINTS)
}


def test_every_way_of_sending_something_has_a_counter_and_a_paper_or_is_done_by_oneself() -> None:
    assert len(SENT) > 20
    assert not SENT - set(OFFLINE_EQUIVALENTS) - set(EXEMPT_PAGES), "a resident can do this on a phone only"
    assert not (set(OFFLINE_EQUIVALENTS) | set(EXEMPT_PAGES)) - set(PAGES), "an address that is not there"
    assert not set(OFFLINE_EQUIVALENTS) & set(EXEMPT_PAGES)


@pytest.mark.parametrize("name", sorted(OFFLINE_EQUIVALENTS))
def test_a_worker_can_do_it_and_it_can_be_printed(name: str, db: None) -> None:
    equivalent = OFFLINE_EQUIVALENTS[name]
    counter = PAGES[equivalent.counter]
    is_shared = (
        equivalent.counter in OFFLINE_EQUIVALENTS
        and OFFLINE_EQUIVALENTS[equivalent.counter].counter == equivalent.counter
    )

    assert counter.verb or is_shared, "a counter is for whoever holds a verb, or serves residents and workers alike"
    assert "POST" in counter.methods

    if equivalent.printed:
        assert "GET" in PAGES[equivalent.printed].methods
        return
    assert equivalent.paper in FORMS

    response = Client().get(f"/paper/{equivalent.paper}.pdf")
    assert response.status_code == 200
    assert response.content.startswith(b"%PDF-")
