"""Whoever one is in the demo: every link leads to a page that opens, every form to one that lets her in.

And every page asks the database at most twelve things, once what is asked once a minute is known.
"""

from __future__ import annotations

from typing import Any

import pytest

from mulin.demo import build
from mulin.demo.start_page import ROLES, DemoRole
from tests.demo.link_crawler import walk

# A stranger, a resident, and the role with most verbs; test_unusual_build_dates.py has a worker.
STROLLING = {"slip", "card", "office"}


@pytest.mark.parametrize("role", ROLES, ids=lambda role: role.key)
def test_no_door_is_shown_that_stays_shut(
    demo: build.DemoInfo, settings: Any, request: pytest.FixtureRequest, role: DemoRole
) -> None:
    settings.MULIN_MODE = "demo"
    if role.key != "office":  # the office has most PDFs; the other roles request them without typesetting
        request.getfixturevalue("_unset_paper")
    walk(role, strolls=role.key in STROLLING)


@pytest.mark.soak
@pytest.mark.parametrize("role", ROLES, ids=lambda role: role.key)
def test_nor_on_the_second_page_of_any_view(demo: build.DemoInfo, settings: Any, role: DemoRole) -> None:
    settings.MULIN_MODE = "demo"
    walk(role, each=2)
