"""The lists, records and actions of the ten-minute circle, as a worker uses them."""

from __future__ import annotations

import pytest
from django.core.cache import cache
from django.test import Client
from django.urls import reverse

from mulin.apps.nearby.models import Errand, HomeService, Report
from mulin.core.places.models import Facility
from tests import street_map
from tests.browsers import signed_in
from tests.world import build_world

pytestmark = pytest.mark.django_db


@pytest.fixture
def worker() -> Client:
    world = build_world()
    street_map.build_street_map(world.gh)
    cache.clear()
    return signed_in("gh-worker", "worker", world.gh)


def get_market_url(name: str, *url_args: object) -> str:
    return reverse(f"nearby:{name}", args=[Facility.objects.get(need="market").uuid, *url_args])


def get_next_step(client: Client) -> str:
    return client.get(get_market_url("keep")).context["action_menu"].primary.label


def test_a_reported_mistake_is_the_next_step_until_it_is_checked(worker: Client) -> None:
    assert get_next_step(worker) == "编辑设施"

    Client().post(get_market_url("facility"), {"what": "hours", "words": "中午关着门", "key": "a"})
    assert get_next_step(worker) == "核实报错"

    reported_facilities = worker.get(reverse("nearby:facilities"), {"view": "reported"}).context["page"]
    assert [facility.need for facility in reported_facilities] == ["market"]

    response = worker.post(get_market_url("looked"), {"right": "0"})
    assert response.status_code == 302
    assert Report.objects.get().right is False

    check_event, report_event, *_older_events = worker.get(get_market_url("keep")).context["history"]()
    assert (check_event.title, check_event.text) == ("现场核实", "情况不属实")
    assert (report_event.title, report_event.text) == ("居民报错", "开放时间有误")
    assert check_event.who, "staff are named"
    assert not report_event.who, "residents are not named"
    assert get_next_step(worker) == "编辑设施"


def test_a_facility_closed_by_mistake_is_reopened(worker: Client) -> None:
    response = worker.post(get_market_url("close"))

    assert response.status_code == 302
    assert get_next_step(worker) == "恢复启用"

    worker.post(get_market_url("keep"), {"do": "reopen"})
    assert Facility.objects.get(need="market").ends_on is None


def test_an_edit_over_a_colleagues_is_saved_at_the_second_press(worker: Client) -> None:
    form = worker.get(get_market_url("keep"), {"do": "edit"}).context["form"]
    form_values = {field.name: field.value() or "" for field in form}

    first_response = worker.post(get_market_url("keep"), form_values | {"name": "早市"})
    assert first_response.status_code == 302

    stale_response = worker.post(get_market_url("keep"), form_values | {"name": "晚市"})
    assert stale_response.status_code == 422
    assert Facility.objects.get(need="market").name == "早市"

    current_version = stale_response.context["form"]["based_on"].value()
    worker.post(get_market_url("keep"), form_values | {"name": "晚市", "based_on": current_version})
    assert Facility.objects.get(need="market").name == "晚市"


def test_opening_the_page_of_a_deletion_deletes_nothing(worker: Client) -> None:
    worker.post(get_market_url("add_errand"), {"name": "办菜篮子卡", "key": "a"})
    address = get_market_url("drop_errand", Errand.objects.get().uuid)

    assert "办菜篮子卡" in worker.get(address).text
    assert Errand.objects.count() == 1

    response = worker.post(address)
    assert response.status_code == 302
    assert Errand.objects.count() == 0


def test_a_home_service_is_added_without_naming_the_action(worker: Client) -> None:
    form_values = {
        "name": "王师傅",
        "does": "理发",
        "phone": "000-12345678",
        "community": "GH",
        "source": "问过",
        "key": "a",
    }
    response = worker.post(reverse("nearby:coming"), form_values)

    assert response.status_code == 302
    assert HomeService.objects.get().place_path == "BG/GH/"


def test_a_facility_is_closed_from_an_earlier_day(worker: Client) -> None:
    Facility.objects.update(starts_on="2020-01-01")

    worker.post(get_market_url("close"), {"on": "2025-05-10"})

    assert str(Facility.objects.get(need="market").ends_on) == "2025-05-09"
