"""In every role of the demo, each link opens and each form admits the role.

Every page also sends at most twelve queries, once the per-minute caches are warm.
"""

from __future__ import annotations

from typing import Any

import pytest

from mulin.demo import build
from mulin.demo.start_page import ROLES, DemoRole
from tests.demo.link_crawler import crawl_links

# A stranger, a resident, and the role with most verbs; test_unusual_build_dates.py has a worker.
ROLES_CRAWLING_PUBLIC_PAGES = {"slip", "card", "office"}


@pytest.mark.parametrize("role", ROLES, ids=lambda role: role.key)
def test_every_link_and_form_shown_to_a_role_opens(
    demo: build.DemoInfo, settings: Any, request: pytest.FixtureRequest, role: DemoRole
) -> None:
    settings.MULIN_MODE = "demo"
    # Typesetting is slow, so `_unset_paper` replaces each PDF by its text. The office, which has most PDFs, keeps them.
    if role.key != "office":
        request.getfixturevalue("_unset_paper")
    # With `strolls`, the crawler also follows the links from one public page to another.
    crawl_links(role, strolls=role.key in ROLES_CRAWLING_PUBLIC_PAGES)


@pytest.mark.soak
@pytest.mark.parametrize("role", ROLES, ids=lambda role: role.key)
def test_links_and_forms_on_a_second_page_of_each_view_open(
    demo: build.DemoInfo, settings: Any, role: DemoRole
) -> None:
    settings.MULIN_MODE = "demo"
    crawl_links(role, each=2)  # opens two pages of each view
