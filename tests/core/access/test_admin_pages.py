"""The steward's pages, and who may open which page of access.

`town.steward` administers the logins of the whole sub-district, and `town.worker` (小李) works in the community
`town.here`, where `town.wang` lives. `town.by` and `town.at_counter` are the viewers of the steward and of the worker.
Both are built anew from the database each time that they are read.
"""

from __future__ import annotations

import pytest
from django.db import connection
from django.test import Client
from django.test.utils import CaptureQueriesContext
from django.urls import URLPattern, reverse
from django.utils import timezone

from mulin.core.access import actions, urls
from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.access.models import Login
from mulin.core.access.queries import list_login_actor_references
from mulin.core.gate import SYSTEM
from tests import browsers
from tests.core.access.sign_in_steps import sign_in

pytestmark = pytest.mark.django_db
PASSWORD = "桂花开了满院香 2026"


@pytest.fixture
def steward(client, town):
    return sign_in(client, town.steward)


def test_a_worker_is_opened_with_role_and_first_password_at_once(steward, town):
    fields = {"key": "k", "display_name": "张三", "username": "zhangsan", "place": town.here.uuid, "role": "worker"}
    page = steward.post("/desk/logins/new/staff/", fields)

    assert page.status_code == 200

    initial_password = page.context["first"]
    assert initial_password in page.content.decode()
    assert "no-store" in page.headers["Cache-Control"]

    login = Login.objects.get(username="zhangsan")
    assert town.viewer(login).can("voice.record", town.here.path)
    assert login.check_password(initial_password)

    repeated_response = steward.post("/desk/logins/new/staff/", fields)
    assert repeated_response.status_code == 422
    assert "该操作已完成" in repeated_response.content.decode()

    name_taken_response = steward.post("/desk/logins/new/staff/", {**fields, "key": "other"})
    assert "已被使用" in name_taken_response.content.decode()
    assert login.role_grants.count() == 1


def test_resident_worker_is_one_person_but_the_card_has_no_roles(steward, town):
    issued_card = actions.issue_neighbour_card(town.wang, by=SYSTEM, now=timezone.now())
    phone = Client()
    card = {"number": issued_card.card.number, "pin": issued_card.pin}
    phone.post("/card/", card)
    worker_url = f"/desk/logins/{town.worker.uuid}/"
    steward_url = f"/desk/logins/{town.steward.uuid}/"

    response = steward.post(worker_url, {"resident": "没有这个人"})
    assert response.status_code == 422

    # A resident is linked to one staff login only.
    steward.post(worker_url, {"resident": town.wang.name})
    assert town.at_counter.person == str(town.wang.uuid)
    response = steward.post(steward_url, {"resident": town.wang.name})
    assert "已有账号" in response.content.decode()

    # A sign-in by card after the linking still opens the resident's pages but not the desk, and outlasts the link.
    phone.post("/card/", card)
    assert phone.get("/hours/mine/").status_code == 200
    assert phone.get("/desk/hours/").status_code == 404

    steward.post(worker_url, {"resident": ""})
    assert town.at_counter.person == ""
    assert phone.get("/hours/mine/").status_code == 200

    # A steward cannot remove their own link.
    steward.post(steward_url, {"resident": town.wang.name})
    response = steward.post(steward_url, {"resident": ""})
    assert "与您本人有关" in response.content.decode()


def test_card_login_is_not_named_in_the_register_and_outlasts_the_staff_login(town):
    """The register is the public record of actions. It names their actors through `get_public_actor_names`."""
    now = timezone.now()
    issued_card = actions.issue_neighbour_card(town.wang, by=SYSTEM, now=now)
    card_login = actions.sign_in_by_card(issued_card.card, pin=issued_card.pin, now=now)
    actions.link_login_to_resident(town.worker, person=town.wang, by=SYSTEM, now=now)
    actions.disable_login(town.worker, by=SYSTEM, now=now)

    later_card_login = actions.sign_in_by_card(issued_card.card, pin=issued_card.pin, now=now)
    assert later_card_login == card_login

    references = list_login_actor_references([town.wang])
    assert references == {f"login:{card_login.uuid}", f"login:{town.worker.uuid}"}
    assert f"login:{card_login.uuid}" not in get_public_actor_names(references)


def test_worker_who_is_linked_to_a_resident_can_open_the_stand_in_page(town):
    """On that page, staff name a stand-in for an absence and lend them their role. It answers 404 without a role."""
    actions.link_login_to_resident(town.worker, person=town.wang, by=SYSTEM, now=timezone.now())
    desk = browsers.signed_in(town.worker.username, role=None, place=town.wang.place)  # she already has her role
    assert desk.get(reverse("access:away")).status_code == 200


def test_a_unit_login_is_opened(steward, town):
    fields = {"key": "k", "display_name": "陈", "username": "wuye", "group": town.unit.uuid}
    response = steward.post("/desk/logins/new/unit/", fields)

    assert response.status_code == 200
    assert Login.objects.get(username="wuye").group == town.unit


def test_roles_are_given_and_taken(steward, town):
    path = f"/desk/logins/{town.worker.uuid}/"

    response = steward.post(path, {"key": "k", "role": "office", "place": town.street.uuid})
    assert response.status_code == 302
    assert "街道办" in steward.get(path).content.decode()

    same_role_response = steward.post(path, {"key": "l", "role": "office", "place": town.street.uuid})
    assert same_role_response.status_code == 422

    grant = town.worker.role_grants.get(role="office")
    response = steward.post(f"/desk/grants/{grant.uuid}/end/")
    assert response.url == path
    assert not town.viewer(town.worker).can_somewhere("office.see")


def test_logins_are_closed_opened_and_reset(steward, town):
    path = f"/desk/logins/{town.worker.uuid}/"
    sign_in(Client(), town.worker)

    assert "重置两步验证" in steward.get(path).content.decode()

    steward.post(f"{path}reset-second/")
    assert "重置两步验证" not in steward.get(path).content.decode()

    steward.post(f"{path}disable/")
    assert not Login.objects.get(pk=town.worker.pk).is_active
    assert "已停用" in steward.get(path).content.decode()

    steward.post(f"{path}enable/")
    assert Login.objects.get(pk=town.worker.pk).is_active

    page = steward.post(f"{path}first-password/", {"key": "k"})
    assert Login.objects.get(pk=town.worker.pk).check_password(page.context["first"])

    repeated_response = steward.post(f"{path}first-password/", {"key": "k"})
    assert repeated_response.status_code == 422
    assert Login.objects.get(pk=town.worker.pk).check_password(page.context["first"])

    response_without_key = steward.post(f"{path}first-password/", {})
    assert response_without_key.status_code == 404


def test_last_steward_cannot_be_removed_and_is_told_why(steward, town):
    response = steward.post(f"/desk/logins/{town.steward.uuid}/disable/", follow=True)
    assert "至少保留一位管理员" in response.content.decode()

    grant = town.steward.role_grants.get()
    response = steward.post(f"/desk/grants/{grant.uuid}/end/", follow=True)
    assert "至少保留一位管理员" in response.content.decode()


def test_login_list_is_paginated_filtered_and_has_a_constant_query_count(steward, town):
    def count_queries() -> int:
        with CaptureQueriesContext(connection) as queries:
            assert steward.get("/desk/logins/").status_code == 200
        return len(queries)

    count_queries()  # fills the caches that all pages share
    queries_before = count_queries()

    for index in range(55):
        login = actions.create_staff_login(
            username=f"w{index:02}", display_name=f"社工{index:02}", place=town.here, by=town.by, now=timezone.now()
        )
        actions.grant_role(login, role="worker", place=town.here, by=town.by, now=timezone.now())

    assert count_queries() == queries_before
    assert "社工54" not in steward.get("/desk/logins/").content.decode()
    assert "社工54" in steward.get("/desk/logins/?page=2").content.decode()

    search_page = steward.get("/desk/logins/?q=社工54").content.decode()
    assert "社工54" in search_page
    assert "社工53" not in search_page


def test_local_steward_sees_and_manages_only_the_own_place(client, town):
    local_steward = actions.create_staff_login(
        username="local", display_name="某", place=town.there, by=town.by, now=timezone.now()
    )
    actions.grant_role(local_steward, role="steward", place=town.there, by=town.by, now=timezone.now())
    sign_in(client, local_steward)

    assert "小李" not in client.get("/desk/logins/").content.decode()
    assert client.get(f"/desk/logins/{town.worker.uuid}/").status_code == 404
    for action in ("disable", "enable", "reset-second", "first-password"):
        response = client.post(f"/desk/logins/{town.worker.uuid}/{action}/", {"key": "k"})
        assert response.status_code == 404

    grant = town.worker.role_grants.get()
    response = client.post(f"/desk/grants/{grant.uuid}/end/")
    assert response.status_code == 404

    fields = {"key": "k", "display_name": "张", "username": "zh", "place": town.street.uuid, "role": "steward"}
    response = client.post("/desk/logins/new/staff/", fields)
    assert response.status_code == 422
    assert not Login.objects.filter(username="zh").exists()


# The status of a GET of each page, by URL name, for five visitors in this order:
# passer-by, resident (by card), unit (by link), worker, steward.
# A refused passer-by is sent to sign in (302), and any other refused visitor gets 404. A page about a person is Wang's.
ADMITTED = {
    "door": (200, 200, 200, 200, 200),
    "staff": (200, 200, 200, 200, 200),
    "unit": (200, 200, 200, 200, 200),
    "card": (200, 200, 200, 200, 200),
    "link": (200, 200, 200, 200, 200),
    "new_password": (302, 302, 302, 302, 302),  # nobody is half way in: back to the door
    "second": (302, 302, 302, 302, 302),
    "verification": (302, 404, 404, 200, 200),
    "code_sheet": (302, 404, 404, 302, 302),  # only after a new one was asked for
    "sign_out": (405, 405, 405, 405, 405),
    "change_password": (302, 302, 302, 200, 302),  # residents, units by link and this steward have no password
    "looks": (302, 200, 200, 200, 200),  # the log of who has read one's own personal data
    "looks_sheet": (302, 200, 404, 404, 404),  # that log as a PDF, for whoever is known as a resident
    "looks_sheet_for": (302, 404, 404, 200, 200),  # Wang's log, to be printed at the counter
    "away": (302, 404, 404, 200, 200),  # absences and stand-ins
    "back": (405, 405, 405, 405, 405),  # ends an absence early
    "dealings": (302, 404, 404, 302, 302),  # redirects to the timeline on Wang's record
    "wrong_consent": (302, 404, 404, 404, 404),  # there is no consent with this uuid
    "cards": (302, 404, 404, 200, 404),
    "unit_link": (302, 404, 404, 200, 404),
    "card_pdf": (405, 405, 405, 405, 405),
    "letter_pdf": (405, 405, 405, 405, 405),
    "revoke_card": (302, 404, 404, 200, 404),
    "unlock_card": (302, 404, 404, 200, 404),
    "logins": (302, 404, 404, 404, 200),
    "slips": (302, 404, 404, 404, 200),  # prints initial passwords
    "new_staff": (302, 404, 404, 404, 200),
    "new_unit": (302, 404, 404, 404, 200),
    "login": (302, 404, 404, 404, 200),
    "first_password": (405, 405, 405, 405, 405),
    "disable": (405, 405, 405, 405, 405),
    "enable": (405, 405, 405, 405, 405),
    "reset_second": (405, 405, 405, 405, 405),
    "keys": (302, 404, 404, 404, 200),
    "revoke_key": (302, 404, 404, 404, 200),
    "end_role": (302, 404, 404, 404, 200),
    "saved_views": (302, 404, 404, 404, 404),  # needs the address of a list in its query string
}
RIGHTS = {  # pages about what is held of one person have tests of their own: test_rights_pages
    "me", "my_copy_pdf", "my_copy_json", "my_withdraw", "my_ask", "my_part",
    "rights", "requests", "request", "copy", "copy_pdf", "copy_json", "answer_pdf", "answer",
}  # fmt: skip
# What an empty POST answers the same five visitors, where it could do harm. A refused POST gets 404, also from a
# passer-by. 422 means that the visitor was admitted and the empty form was rejected.
POSTED = {
    "cards": (404, 404, 404, 422, 404),
    "unit_link": (404, 404, 404, 422, 404),
    "card_pdf": (404, 404, 404, 404, 404),  # even the worker has to post the card's token and PIN
    "letter_pdf": (404, 404, 404, 404, 404),  # likewise
    "revoke_card": (404, 404, 404, 302, 404),
    "unlock_card": (404, 404, 404, 302, 404),
    "logins": (405, 405, 405, 405, 405),
    "slips": (404, 404, 404, 404, 302),
    "new_staff": (404, 404, 404, 404, 422),
    "new_unit": (404, 404, 404, 404, 422),
    "login": (404, 404, 404, 404, 422),
    "first_password": (404, 404, 404, 404, 404),  # even the steward has to post the form's `key`
    "disable": (404, 404, 404, 404, 302),
    "enable": (404, 404, 404, 404, 302),
    "reset_second": (404, 404, 404, 404, 302),
    "keys": (404, 404, 404, 404, 422),
    "revoke_key": (404, 404, 404, 404, 302),
    "end_role": (404, 404, 404, 404, 302),
    "change_password": (404, 302, 302, 422, 302),
    "looks": (405, 405, 405, 405, 405),
}


@pytest.fixture
def visitors(town):
    """Return a client for each of the five visitors of `ADMITTED`, and the uuids that fill the pages' addresses."""
    now = timezone.now()
    actions.set_password(town.worker, password=PASSWORD, by=town.at_counter)
    issued_card = actions.issue_neighbour_card(town.wang, by=town.at_counter, now=now)
    resident = Client()
    unit = Client()
    resident.post("/card/", {"number": issued_card.card.number, "pin": issued_card.pin})
    unit_link = actions.create_unit_sign_in_link(town.unit, by=town.at_counter, now=now)
    unit.get("/in/link/", {"t": unit_link.token})
    unit.post("/in/link/")
    ids = {
        "person": town.wang.uuid,
        "uuid": town.wang.uuid,
        "group": town.unit.uuid,
        "card": issued_card.card.uuid,
        "login": town.worker.uuid,
        "key": actions.create_api_key(town.street, name="小程序", scope="open311.post", by=SYSTEM, now=now).row.uuid,
        "grant": town.worker.role_grants.get().uuid,
    }
    passer_by = Client()
    worker = sign_in(Client(), town.worker)
    steward = sign_in(Client(), town.steward)
    return [passer_by, resident, unit, worker, steward], ids


def build_path(pattern: URLPattern, ids: dict[str, object]) -> str:
    text = str(pattern.pattern)
    for name, value in ids.items():
        text = text.replace(f"<uuid:{name}>", str(value))
    return f"/{text}"


def test_every_page_admits_exactly_the_listed_visitors(visitors):
    clients, ids = visitors
    statuses = {}
    for pattern in urls.urlpatterns:
        if pattern.name not in RIGHTS:
            path = build_path(pattern, ids)
            statuses[pattern.name] = tuple(client.get(path).status_code for client in clients)

    assert statuses == ADMITTED


@pytest.mark.parametrize("name", sorted(POSTED))
def test_every_post_is_accepted_from_exactly_the_listed_visitors(visitors, name):
    clients, ids = visitors
    pattern = next(pattern for pattern in urls.urlpatterns if pattern.name == name)
    path = build_path(pattern, ids)

    statuses = tuple(client.post(path).status_code for client in clients)

    assert statuses == POSTED[name]
