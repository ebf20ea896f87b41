"""Units and other groups at the desk."""

from __future__ import annotations

import re
from typing import Any

import pytest
from django.core.cache import cache
from django.test import Client

from mulin.core.gate import SYSTEM
from mulin.core.groups.actions import create_group, update_group
from mulin.core.groups.models import Group
from tests import world
from tests.browsers import signed_in
from tests.queries import no_query_per_row

pytestmark = pytest.mark.django_db
LIST = "/desk/groups/"


@pytest.fixture
def town() -> world.World:
    cache.clear()
    return world.build_world()


@pytest.fixture
def clerk(town: world.World) -> Client:
    return signed_in("office-1", "office", town.street)


@pytest.fixture
def worker(town: world.World) -> Client:
    return signed_in("gh-worker", "worker", town.gh)


def read_body(response: Any) -> str:
    return str(response.content.decode())


def test_a_worker_finds_her_own_units_and_those_of_the_street(worker: Client) -> None:
    page = read_body(worker.get(LIST))

    assert "桂花新村物业" in page
    assert "自来水营业所" in page
    assert "银杏里居委会" not in page
    assert "新增单位" not in page
    assert "自来水营业所" not in read_body(worker.get(f"{LIST}?kind=property"))
    assert "桂花新村物业" not in read_body(worker.get(f"{LIST}?q=自来水"))


def test_list_makes_no_query_per_group(town: world.World, clerk: Client) -> None:
    for number in range(50):
        create_group(
            key=f"street:{number}", kind="unit", name=f"单位{number}", place=town.street, by=SYSTEM, now=world.NOON
        )

    clerk.get(LIST)  # fills the caches that all pages share
    with no_query_per_row():
        page = read_body(clerk.get(LIST))
    assert "共 55 项" in page  # the test street has five groups of its own
    assert page.count('scope="row"') == 25  # one page


def test_unit_page_links_to_its_sign_in_link_only_for_own_units(town: world.World, worker: Client) -> None:
    address = f"/desk/unit-link/{town.property.uuid}/"
    assert address in read_body(worker.get(f"{LIST}{town.property.uuid}/"))
    assert worker.get(address).status_code == 200
    assert f"/desk/unit-link/{town.water.uuid}/" not in read_body(worker.get(f"{LIST}{town.water.uuid}/"))


def test_only_the_steward_sees_a_units_logins(town: world.World, clerk: Client) -> None:
    steward = signed_in("gh-colleague", "steward", town.street)
    assert "unit-gh-property" in read_body(steward.get(f"{LIST}{town.property.uuid}/"))
    assert "unit-gh-property" not in read_body(clerk.get(f"{LIST}{town.property.uuid}/"))


def test_group_is_registered_and_corrected(town: world.World, clerk: Client) -> None:
    new_fields = {"name": "供电服务站", "kind": "unit", "place": town.street.pk, "key": "street:power", "answers": "on"}
    response = clerk.post(f"{LIST}new/", new_fields)

    assert response.status_code == 302

    group = Group.objects.get(key="street:power")
    assert (group.name, group.answers, group.place) == ("供电服务站", True, town.street)

    response = clerk.post(f"{LIST}new/", new_fields)
    assert response.status_code == 422  # the key is taken

    changed_fields = {"name": "供电所", "phone": "000-1", "hours": "每天", "answers": ""}
    response = clerk.post(f"{LIST}{group.uuid}/", changed_fields)
    assert response.status_code == 302

    group.refresh_from_db()
    assert (group.name, group.phone, group.answers) == ("供电所", "000-1", False)


def test_stale_edit_is_refused(town: world.World, clerk: Client) -> None:
    address = f"{LIST}{town.water.uuid}/"
    version_match = re.search(r'name="based_on" value="(\w+)"', read_body(clerk.get(f"{address}?do=edit")))

    assert version_match

    update_group(group=town.water, name="自来水站", by=SYSTEM, now=world.NOON)
    response = clerk.post(address, {"name": "水厂", "based_on": version_match[1]})
    assert response.status_code == 422
    _above_record, _heading, record_section = read_body(response).partition("登记信息")
    assert "自来水站" in record_section
    assert Group.objects.get(pk=town.water.pk).name == "自来水站"


def test_dissolved_unit_is_hidden_and_cannot_be_edited(town: world.World, clerk: Client) -> None:
    response = clerk.post(f"{LIST}{town.water.uuid}/end/")
    assert response.status_code == 302

    page = read_body(clerk.get(f"{LIST}{town.water.uuid}/"))
    assert "撤销" in page
    assert "/desk/unit-link/" not in page
    assert "自来水营业所" not in read_body(clerk.get(LIST))

    response = clerk.post(f"{LIST}{town.water.uuid}/", {"name": "水厂"})
    assert response.status_code == 404

    repeat_response = clerk.post(f"{LIST}{town.water.uuid}/end/", follow=True)
    assert " 已撤销。" in read_body(repeat_response)


def test_a_worker_changes_nothing(town: world.World, worker: Client) -> None:
    address = f"{LIST}{town.property.uuid}/"

    response = worker.post(address, {"name": "别的"})
    assert response.status_code == 404

    response = worker.post(f"{address}end/")
    assert response.status_code == 404
    assert worker.get(f"{LIST}new/").status_code == 404

    secretary = signed_in("gh-colleague", "secretary", town.gh)
    response = secretary.post(f"{LIST}{town.water.uuid}/", {"name": "别的"})
    assert response.status_code == 404

    response = secretary.post(f"{LIST}{town.water.uuid}/end/")
    assert response.status_code == 404
