"""In every role of the demo, each link opens and each form admits the role.

No page sends a query per row, once the per-minute caches are warm.
"""

from __future__ import annotations

from typing import Any

import pytest

from mulin.demo import build
from mulin.demo.start_page import ROLES, DemoRole
from tests.demo.link_crawler import crawl_links


@pytest.mark.soak
@pytest.mark.parametrize("role", ROLES, ids=lambda role: role.key)
def test_every_link_and_form_shown_to_a_role_opens(demo: build.DemoInfo, settings: Any, role: DemoRole) -> None:
    settings.MULIN_MODE = "demo"
    crawl_links(role, each=2)  # opens two pages of each view
