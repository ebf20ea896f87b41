"""Giving and ending an office by hand."""

from __future__ import annotations

from datetime import date, timedelta

import pytest
from django.db.models import F
from django.test import Client
from django.utils import timezone

from mulin.core.access.models import Login
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.groups.models import Group, Office
from mulin.core.people.actions import add_person
from tests import world
from tests.browsers import signed_in

pytestmark = pytest.mark.django_db
TERM = {"who": "钱月琴", "title": "委员", "starts_on": "2021年3月1日"}


@pytest.fixture
def town() -> world.World:
    return world.build_world()


@pytest.fixture
def secretary(town: world.World) -> Client:
    Login.objects.create(username="gh-secretary", display_name="书记", kind="staff", created_at=world.NOON)
    return signed_in("gh-secretary", "secretary", town.gh)


def build_offices_url(key: str = "GH:committee") -> str:
    return f"/desk/groups/{Group.objects.get(key=key).uuid}/offices/"


def test_an_office_is_given_once_ended_and_given_again(town: world.World, secretary: Client) -> None:
    person = add_person(name="钱月琴", place=town.gh, by=SYSTEM, now=world.NOON)

    response = secretary.post(build_offices_url(), TERM)
    assert response.status_code == 302

    response = secretary.post(build_offices_url(), TERM)
    assert "已担任委员" in response.text

    office = Office.objects.get(person=person)
    end_url = f"/desk/offices/{office.uuid}/end/"

    # "mistaken" deletes an office, but not one that began and was entered before today. That can only be ended.
    Office.objects.filter(pk=office.pk).update(recorded_at=F("recorded_at") - timedelta(days=1))
    response = secretary.post(end_url, {"mistaken": "1"})
    assert "只能结束" in response.text

    response = secretary.post(end_url, {"on": "2020-01-01"})
    assert "须晚于开始日期" in response.text

    secretary.post(end_url, {"on": "2023-05-01"})
    assert Office.objects.get(person=person).ends_on == date(2023, 5, 1)

    response = secretary.post(build_offices_url(), {**TERM, "starts_on": "2023-05-01"})
    assert response.status_code == 302


def test_an_unknown_name_needs_a_tick_and_a_mistake_can_be_removed(secretary: Client) -> None:
    term = {**TERM, "starts_on": to_local_date(timezone.now())}

    response = secretary.post(build_offices_url(), term)
    assert response.status_code == 422

    secretary.post(build_offices_url(), {**term, "outsider": "on"})
    office = Office.objects.get(holder_name="钱月琴", person=None)
    secretary.post(f"/desk/offices/{office.uuid}/end/", {"mistaken": "1"})
    assert not Office.objects.filter(holder_name="钱月琴").exists()


def test_secretary_cannot_give_an_office_in_another_community(secretary: Client) -> None:
    response = secretary.post(build_offices_url("YX:committee"), {**TERM, "outsider": "on"})
    assert response.status_code == 404
