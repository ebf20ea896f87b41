"""拨打 shows a number only after the look is logged."""

import pytest
from django.utils import timezone

from mulin.core.access.models import Look
from mulin.core.gate import SYSTEM
from mulin.core.people import actions
from mulin.core.people.models import Person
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


@pytest.mark.parametrize("consent_subjects", [[], ["GH-2"]])
def test_withdrawal_without_a_recorded_general_consent_stops_calls(town, wang, consent_subjects):
    for subject in consent_subjects:
        actions.record_consent(person=wang, purpose="contact", subject=subject, wording="可以打", by=SYSTEM, now=NOW)
    worker = sign_in_with_role("worker", town.gh)
    url = f"/desk/people/{wang.uuid}/"

    worker.post(f"{url}withdraw/", {"purpose": "contact", "subject": ""})

    page = worker.post(f"{url}call/", follow=True).text
    assert "王桂芳已撤回电话联系授权" in page
    assert "tel:138" not in page
    assert wang.callable_phone == ""

    worker.post(f"{url}consent/", {"purpose": "contact", "wording": "可以打电话"})
    assert "tel:13800001234" in worker.post(f"{url}call/").text


def test_withdrawal_for_one_number_stops_only_the_calls_about_it(town, wang):
    worker = sign_in_with_role("worker", town.gh)

    worker.post(f"/desk/people/{wang.uuid}/withdraw/", {"purpose": "contact", "subject": "GH-2"})

    assert wang.has_refused_calls(subject="GH-2", now=timezone.now())
    assert not wang.has_refused_calls(now=timezone.now())


def test_record_shows_no_consent_that_was_never_given(town, wang):
    actions.withdraw_consent(person=wang, purpose="contact", by=SYSTEM, now=NOW)

    page = sign_in_with_role("worker", town.gh).get(f"/desk/people/{wang.uuid}/").text

    assert "日撤回" in page
    assert "日同意" not in page


def test_the_record_shows_a_withdrawal_instead_of_the_call_button(town, wang):
    actions.withdraw_consent(person=wang, purpose="contact", by=SYSTEM, now=NOW)
    url = f"/desk/people/{wang.uuid}/"

    page = sign_in_with_role("worker", town.gh).get(url).text

    assert "已撤回电话授权" in page
    assert f'action="{url}call/"' not in page


@pytest.mark.parametrize(("died", "expected"), [(True, ""), (False, "138 0000 1234")])
def test_somebody_who_died_is_not_rung_but_somebody_who_moved_is(town, wang, died, expected):
    actions.record_departure(person=wang, died=died, by=SYSTEM, now=later(days=1))
    wang = Person.objects.get(pk=wang.pk)

    page = sign_in_with_role("worker", town.gh).post(f"/desk/people/{wang.uuid}/call/", follow=True).text

    assert (wang.callable_phone, wang.emergency_phone) == (expected, expected)
    assert ("tel:138" in page) is not died
