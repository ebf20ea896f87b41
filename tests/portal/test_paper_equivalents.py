"""Whatever a resident can send from a phone, a worker can enter at the counter, and there is a paper form for it."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from django.test import Client
from django.urls import URLPattern, URLResolver, get_resolver

from mulin.core.web.pages import PageAccess
from mulin.portal.paper import FORMS
from tests.portal.paper_equivalents import EXEMPT_PAGES, MACHINE_ENDPOINTS, OFFLINE_EQUIVALENTS


def list_page_access(resolver: URLResolver, prefix: str = "") -> Iterator[tuple[str, PageAccess]]:
    for pattern in resolver.url_patterns:
        if isinstance(pattern, URLResolver):
            inner_prefix = f"{prefix}{pattern.namespace}:" if pattern.namespace else prefix
            yield from list_page_access(pattern, inner_prefix)
        elif isinstance(pattern, URLPattern):
            yield f"{prefix}{pattern.name}", pattern.callback.admission


PAGES = dict(list_page_access(get_resolver()))


def is_resident_form(name: str, rule: PageAccess) -> bool:
    admits_residents = rule.everybody or rule.signed_in
    return "POST" in rule.methods and admits_residents and not name.startswith(MACHINE_ENDPOINTS)


RESIDENT_FORMS = {name for name, rule in PAGES.items() if is_resident_form(name, rule)}


def test_every_resident_form_has_an_offline_equivalent_or_is_exempt() -> None:
    assert len(RESIDENT_FORMS) > 20
    assert not RESIDENT_FORMS - set(OFFLINE_EQUIVALENTS) - set(EXEMPT_PAGES), "a resident can do this on a phone only"
    assert not (set(OFFLINE_EQUIVALENTS) | set(EXEMPT_PAGES)) - set(PAGES), "an address that is not there"
    assert not set(OFFLINE_EQUIVALENTS) & set(EXEMPT_PAGES)


@pytest.mark.parametrize("name", sorted(OFFLINE_EQUIVALENTS))
def test_offline_equivalent_has_a_counter_page_and_a_printable_form(name: str, db: None) -> None:
    equivalent = OFFLINE_EQUIVALENTS[name]

    # The counter is the page on which a worker enters the same thing for a resident.
    counter_name = equivalent.counter
    counter = PAGES[counter_name]
    needs_staff_permission = bool(counter.verb)  # `verb` is the permission that a page requires, or ""

    # A page that serves residents and workers alike requires none. It is listed in the table, as its own counter.
    is_own_counter = counter_name in OFFLINE_EQUIVALENTS and OFFLINE_EQUIVALENTS[counter_name].counter == counter_name

    assert needs_staff_permission or is_own_counter
    assert "POST" in counter.methods

    if equivalent.print_view:
        assert "GET" in PAGES[equivalent.print_view].methods
        return
    assert equivalent.paper in FORMS

    response = Client().get(f"/paper/{equivalent.paper}.pdf")
    assert response.status_code == 200
    assert response.content.startswith(b"%PDF-")
