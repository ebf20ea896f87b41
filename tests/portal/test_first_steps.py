"""Every empty page of a new installation says what it is for, and offers its first step or says who takes it."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress

import lxml.html
import pytest
from django.test import Client
from django.urls import NoReverseMatch, reverse
from django.utils import timezone

from mulin.core.access import actions
from mulin.core.access.capabilities import ROLES
from mulin.core.gate import SYSTEM
from mulin.core.groups.models import Group
from mulin.core.people.actions import add_person
from mulin.core.places.actions import add_place
from mulin.portal.first_steps.offer import BY_PAGE
from tests.access.test_pages import read_expected_audiences
from tests.core.access.sign_in_steps import sign_in

pytestmark = pytest.mark.django_db


def sign_in_to_empty_street(role: str) -> Client:
    """Somebody of that role in a street with one community and nothing else."""
    client = Client()
    system = {"by": SYSTEM, "now": timezone.now()}
    street = add_place(parent=None, kind="street", code="BG", name="百果街道", **system)
    community = add_place(parent=street, kind="community", code="GH", name="桂花社区", **system)

    if role in ROLES:
        place = street if role in {"office", "steward", "callback", "deputy"} else community
        login = actions.create_staff_login(username="zhou", display_name="周敏", place=place, **system)
        actions.grant_role(login, role=role, place=place, **system)
        sign_in(client, login)
    elif role == "unit":
        group = Group.objects.create(kind="property", name="物业", place=community, place_path="BG/GH/", answers=True)
        sign_in(client, actions.create_unit_login(username="wuye", display_name="物业", group=group, **system))
    elif role == "resident":
        person = add_person(name="王桂芳", place=community, **system)
        issued = actions.issue_neighbour_card(person, **system)
        client.post("/card/", {"number": issued.card.number, "pin": issued.pin})

    return client


def list_pages() -> Iterator[str]:
    """The addresses that need no record."""
    for name, audience in read_expected_audiences().items():
        with suppress(NoReverseMatch):
            url = reverse(name.removeprefix("portal:"))
            if audience != "program" and url.endswith("/"):
                yield url


@pytest.mark.parametrize(
    "role", ["passer-by", *(pytest.param(role, marks=pytest.mark.full) for role in ("resident", "unit", *ROLES))]
)
def test_every_empty_page_has_a_purpose_and_a_first_step(role: str) -> None:
    client = sign_in_to_empty_street(role)
    incomplete_views = []
    step_urls = set()
    empty_page_count = 0
    for url in list_pages():
        response = client.get(url)
        if response.status_code != 200 or 'class="empty"' not in response.content.decode(errors="replace"):
            continue

        page = lxml.html.fromstring(response.content.decode())
        empty_page_count += 1
        purpose = page.xpath("string(//*[@data-purpose])")
        step = page.xpath("string(//*[@data-step])")
        names_no_role = "请先由完成" in step  # "请先由…完成" with nobody in it
        is_complete = purpose and step and not names_no_role
        is_component_gallery = url == "/gallery/"  # it shows a sample of every component, and is no real empty page
        if not is_component_gallery and not is_complete:
            incomplete_views.append(response.resolver_match.view_name)

        step_urls |= set(page.xpath("//a[@data-step]/@href"))

    broken_step_urls = [url for url in sorted(step_urls) if client.get(url, follow=True).status_code != 200]

    assert not incomplete_views, " ".join(incomplete_views)
    assert not broken_step_urls, " ".join(broken_step_urls)
    assert empty_page_count >= 10


def test_the_step_is_a_link_for_who_may_take_it() -> None:
    secretary = sign_in_to_empty_street("secretary")
    page = lxml.html.fromstring(secretary.get("/meetings/").content.decode())
    assert page.xpath("//a[@data-step]/@href") == ["/desk/meetings/new/"]


def test_others_are_told_who_takes_it_and_a_search_is_no_empty_page() -> None:
    client = sign_in_to_empty_street("passer-by")
    assert "请先由社区书记、街道办完成设置或登记。" in client.get("/meetings/").content.decode()
    assert "data-purpose" not in client.get("/matters/?q=灯").content.decode()


def test_a_unit_without_matters_is_told_that_they_appear_once_assigned() -> None:
    unit = sign_in_to_empty_street("unit")

    todo_page = lxml.html.fromstring(unit.get("/desk/").content.decode())
    assert todo_page.xpath("//*[@data-step]/text()") == ["派给您的事项和工作将显示在这里。"]

    matter_list = lxml.html.fromstring(unit.get(reverse("voice:unit")).content.decode())
    assert matter_list.xpath("//*[@data-step]/text()") == ["社区派单后，事项将显示在这里。"]


def test_every_step_belongs_to_a_page_that_exists() -> None:
    page_names = {name.removeprefix("portal:") for name in read_expected_audiences()}
    assert set(BY_PAGE) - page_names == set()
