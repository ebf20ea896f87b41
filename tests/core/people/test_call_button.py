"""拨打 shows a number only after the look is logged."""

import pytest

from mulin.core.access.models import Look
from mulin.core.gate import SYSTEM
from mulin.core.people import actions
from tests.core.street_setup import NOW, build, later, sign_in_with_role

pytestmark = pytest.mark.django_db


@pytest.fixture
def town():
    return build()


@pytest.fixture
def wang(town):
    return actions.add_person(name="王桂芳", place=town.door, phone="138 0000 1234", by=SYSTEM, now=NOW)


def list_phone_accesses():
    return list(Look.objects.filter(field="phone").values_list("subject", "purpose"))


def test_the_number_is_one_press_from_her_page_and_the_look_is_logged(town, wang):
    worker = sign_in_with_role("worker", town.gh)
    url = f"/desk/people/{wang.uuid}/"
    page = worker.get(url).content.decode()

    assert f'action="{url}call/"' in page
    assert "tel:138" not in page
    assert list_phone_accesses() == []

    response = worker.post(f"{url}call/")
    assert 'href="tel:13800001234"' in response.content.decode()
    assert "no-store" in response["Cache-Control"]
    assert list_phone_accesses() == [(wang.uuid, "打电话联系")]


@pytest.mark.parametrize(("role", "where"), [("worker", "yx"), ("steward", "street"), ("callback", "gh")])
def test_only_editors_of_the_record_may_see_the_number(town, wang, role, where):
    client = sign_in_with_role(role, getattr(town, where))

    response = client.post(f"/desk/people/{wang.uuid}/call/")

    assert response.status_code == 404
    assert list_phone_accesses() == []


def test_somebody_who_withdrew_her_consent_is_not_rung(town, wang):
    actions.record_consent(person=wang, purpose="contact", wording="可以打电话", by=SYSTEM, now=NOW)
    actions.withdraw_consent(person=wang, purpose="contact", by=SYSTEM, now=later(hours=1))
    worker = sign_in_with_role("worker", town.gh)

    page = worker.post(f"/desk/people/{wang.uuid}/call/", follow=True).content.decode()

    assert "王桂芳已撤回电话联系授权" in page
    assert "tel:138" not in page
    assert list_phone_accesses() == []


def test_without_a_number_the_page_says_so(town):
    li = actions.add_person(name="李明", place=town.door, by=SYSTEM, now=NOW)
    worker = sign_in_with_role("worker", town.gh)

    page = worker.post(f"/desk/people/{li.uuid}/call/", follow=True).content.decode()

    assert "李明未登记电话" in page


@pytest.mark.parametrize(("back", "kept"), [("/desk/people/?q=3", True), ("//example.org/", False)])
def test_back_link_stays_on_this_site(town, wang, back, kept):
    worker = sign_in_with_role("worker", town.gh)

    page = worker.post(f"/desk/people/{wang.uuid}/call/", {"back": back}).content.decode()

    assert (f'href="{back}"' in page) is kept
