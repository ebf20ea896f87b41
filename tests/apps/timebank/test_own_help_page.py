"""The page on which a helper records the times of a session."""

from __future__ import annotations

import lxml.html
import pytest
from django.test import Client
from django.urls import reverse
from django.utils import timezone

from mulin.apps.timebank.actions import helping
from mulin.apps.timebank.models import Help
from tests.apps.sharing.station_setup import sign_in_with_card
from tests.apps.timebank.test_earning import create_planned_help
from tests.world import World, later

pytestmark = pytest.mark.django_db


@pytest.fixture
def helper(world: World, monkeypatch: pytest.MonkeyPatch) -> Client:
    """The helper's browser, two days after a session was planned to take place."""
    monkeypatch.setattr(timezone, "now", lambda: later(days=3))
    return sign_in_with_card(world.li)


def test_helper_records_the_planned_times(world: World, helper: Client) -> None:
    address = reverse("timebank:own_help", args=[create_planned_help(world).uuid])
    planned_times = helper.get(address).context["form"].initial

    response = helper.post(address, {"do": "given", **planned_times})

    assert response.url == reverse("timebank:mine")
    assert Help.objects.get().state == "given"


def test_session_cancelled_meanwhile_shows_the_refusal_without_the_form(world: World, helper: Client) -> None:
    help_session = create_planned_help(world)
    address = reverse("timebank:own_help", args=[help_session.uuid])
    planned_times = helper.get(address).context["form"].initial
    helping.cancel_help(row=help_session, by=world.worker, now=later(days=3))

    response = helper.post(address, {"do": "given", **planned_times})

    page = lxml.html.fromstring(response.text)
    assert response.status_code == 422
    assert page.xpath("//*[@id='errors']//p/text()") == ["这次服务尚未安排或已取消。"]
    assert not page.xpath("//main//form")
