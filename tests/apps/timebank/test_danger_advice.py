"""A request for help waits for a worker, so one that tells of a danger gets advice at once."""

from __future__ import annotations

import pytest
from django.urls import reverse

from tests.apps.care.town import sign_in_by_card
from tests.apps.timebank.test_earning import world
from tests.browsing import Page
from tests.world import World

__all__ = ["world"]
pytestmark = pytest.mark.django_db


@pytest.mark.parametrize(("words", "is_advised"), [("老伴摔倒了起不来", True), ("想请人陪我去医院", False)])
def test_application_that_tells_of_a_danger_is_told_whom_to_ring(world: World, words: str, *, is_advised: bool) -> None:
    form = Page(sign_in_by_card(world.wang), reverse("timebank:use", args=["grant"]))

    page = form.submit(words=words)

    assert "已提交" in page.text
    assert ("急救电话 120" in page.text) == is_advised
