"""Sample pages for signing in, cards and links, and the administrator's desk.

`page` registers a page for the browser tests: its URL name, a function that returns the URL's arguments, and the steps
that sign the visitor in. A sample is named by its URL name and query, so a bare query such as "?erasure" only tells two
samples of one page apart. `not_a_page` accounts for an address that shows no HTML page, and gives the reason.
"""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import Any

from django.test import Client
from django.utils import timezone

from mulin.core.access import actions
from mulin.core.access.models import ApiKey, Card, Login, OneTimeLink
from mulin.core.gate import SYSTEM, Grant, Viewer
from mulin.core.groups.models import Group
from mulin.core.people import actions as people
from mulin.core.people.models import DataRequest, Person
from mulin.core.places.models import Place
from mulin.core.records.models import Appraisal
from tests import world
from tests.core.access.sign_in_steps import sign_in
from tests.pages.samples import not_a_page, page

PASSWORD = "桂花开了满院香 2026"


def _ensure_street() -> None:
    """Build a street unless another samples module already did."""
    if not Place.objects.filter(path="BG/").exists():
        world.build_world()


def _get_or_create_staff(name: str, role: str, path: str) -> Login:
    _ensure_street()
    existing_login = Login.objects.filter(username=name).first()
    if existing_login:
        return existing_login

    place = Place.objects.get(path=path)
    staff_login = actions.create_staff_login(username=name, display_name="周敏", place=place, by=SYSTEM, now=world.NOON)
    actions.grant_role(staff_login, role=role, place=place, by=SYSTEM, now=world.NOON)
    return staff_login


def get_steward() -> Login:
    return _get_or_create_staff("page.steward", "steward", "BG/")


def _worker() -> Login:
    return _get_or_create_staff("page.worker", "worker", "BG/GH/")


def _person() -> Person:
    _ensure_street()
    person = Person.objects.filter(place_path__startswith="BG/GH/").order_by("pk").first()

    assert person is not None

    return person


def as_steward(client: Client) -> None:
    sign_in(client, get_steward())


def as_worker(client: Client) -> None:
    sign_in(client, _worker())


def as_resident(client: Client) -> None:
    person = _person()
    issued_card = actions.issue_neighbour_card(person, by=SYSTEM, now=timezone.now())
    worker = Login.objects.get(pk=_worker().pk)
    # A worker has looked at her telephone number, so that her access log has a row.
    with actions.log_access(
        subjects=[person.uuid],
        field="电话",
        purpose="上门前打电话",
        by=Viewer(ref=f"login:{worker.uuid}"),
        now=timezone.now(),
    ):
        pass

    client.post("/card/", {"number": issued_card.card.number, "pin": issued_card.pin})


def with_password(client: Client) -> None:
    worker = _worker()
    actions.set_password(worker, password=PASSWORD, by=SYSTEM)
    sign_in(client, worker)


def with_new_code_sheet(client: Client) -> None:
    with_password(client)
    client.post("/in/verification/", {"password": PASSWORD})


def with_card(client: Client) -> None:
    issued_card = actions.issue_neighbour_card(_person(), by=SYSTEM, now=timezone.now())
    client.get("/card/", {"t": issued_card.token})


def with_link(client: Client) -> None:
    _ensure_street()
    unit = Group.objects.filter(answers=True).order_by("pk").first()

    assert unit is not None

    sign_in_link = actions.create_unit_sign_in_link(unit, by=SYSTEM, now=timezone.now())
    client.get("/in/link/", {"t": sign_in_link.token})
    assert OneTimeLink.objects.exists()


def at_second_factor(client: Client) -> None:
    worker = _worker()
    actions.set_password(worker, password=PASSWORD, by=SYSTEM)
    client.post("/in/staff/", {"username": worker.username, "password": PASSWORD})


def with_first_password(client: Client) -> None:
    worker = _worker()
    initial_password = actions.issue_initial_password(worker, by=SYSTEM, now=timezone.now())
    client.post("/in/staff/", {"username": worker.username, "password": initial_password})


def with_locked_card(client: Client) -> None:
    """Sign in a worker, and give the resident a revoked card and a locked one; a new card revokes the one before it."""
    as_worker(client)
    for _ in range(2):
        actions.issue_neighbour_card(_person(), by=SYSTEM, now=timezone.now())
    Card.objects.filter(revoked_at=None).update(failures=5, locked_at=timezone.now())


def with_keys(client: Client) -> None:
    """A key in use and a revoked one."""
    as_steward(client)
    street = Place.objects.get(path="BG/")
    if not ApiKey.objects.exists():
        key_options = {"scope": ApiKey.Scope.POST, "by": SYSTEM, "now": timezone.now()}
        actions.create_api_key(street, name="市民热线 · 小程序", **key_options)
        retired_key = actions.create_api_key(street, name="停用了的程序", **key_options)
        actions.revoke_api_key(retired_key.row, street, by=SYSTEM, now=timezone.now())


def get_active_key_arguments() -> dict[str, Any]:
    with_keys(Client())
    return {"key": ApiKey.objects.filter(revoked_at=None).earliest("pk").uuid}


def get_worker_role_arguments() -> dict[str, Any]:
    return {"grant": _worker().role_grants.earliest("pk").uuid}


def get_person_arguments() -> dict[str, Any]:
    return {"person": _person().uuid}


def get_unit_arguments() -> dict[str, Any]:
    _ensure_street()
    return {"group": Group.objects.get(key="GH:property").uuid}


def get_login_arguments() -> dict[str, Any]:
    return {"login": _worker().uuid}


page("access:door")
page("access:door", sign_in=as_resident)
page("access:staff")
page("access:unit")
page("access:card")
page("access:card", prepare=with_card)
page("first-steward")
page("recover-admin")
page("access:link")
page("access:link", prepare=with_link)
page("access:second", prepare=at_second_factor)
page("access:new_password", prepare=with_first_password)
page("access:change_password", sign_in=with_password)
page("access:verification", sign_in=with_password)
page("access:code_sheet", sign_in=with_new_code_sheet)
page("access:looks", sign_in=as_resident)
page("access:saved_views", sign_in=as_worker, desk=True, query="?list=/desk/logins/%3Fkind%3Dstaff")
page("access:away", sign_in=as_worker, desk=True, query="?do=ask")
page("access:away", sign_in=as_worker, desk=True, query="?do=absence")
page("access:away", sign_in=as_worker, desk=True)
not_a_page("access:looks_sheet", "a PDF")
not_a_page("access:looks_sheet_for", "a PDF")


def _create_data_requests() -> dict[str, DataRequest]:
    """One request of each kind, and one that was refused.

    Several samples call this. A `key` that was used before returns the request made with it, so later calls create
    nothing, and find the last request refused already. `wrong` takes the correction that is asked for.
    """
    worker = Viewer(
        ref="login:00000000-0000-4000-8000-00000000a9e5",
        grants=tuple(Grant(verb, "BG/GH/") for verb in ("people.edit", "people.read")),
    )
    create = partial(people.create_data_request, person=_person(), proof="identity", by=worker, now=timezone.now())
    correction = people.Correction(field="phone", wrong="", right="13800001234")
    data_requests = {
        "copy": create(kind="copy", note="要给儿子看", key="page-copy"),
        "correction": create(kind="correction", wrong=correction, key="page-correction"),
        "erasure": create(kind="erasure", key="page-erasure"),
        "refused": create(kind="correction", wrong=correction, key="page-refused"),
    }
    if data_requests["refused"].state == DataRequest.State.OPEN:
        people.refuse_data_request(request=data_requests["refused"], reason="要看身份证", by=worker, now=timezone.now())

    return data_requests


def get_answered_copy_arguments() -> dict[str, Any]:
    """A copy that the worker who looks has handed out."""
    data_request = _create_data_requests()["copy"]
    if data_request.state == DataRequest.State.OPEN:
        worker = Viewer(ref=f"login:{_worker().uuid}", grants=(Grant("people.edit", "BG/GH/"),))
        people.grant_copy_request(request=data_request, by=worker, now=timezone.now())
    return {"uuid": data_request.uuid}


def request_arguments_for(name: str, **more: str) -> Callable[[], dict[str, Any]]:
    return lambda: {"uuid": _create_data_requests()[name].uuid, **more}


def get_active_card_arguments() -> dict[str, Any]:
    """The card of somebody who signs in on no other page."""
    holder = Person.objects.filter(name="杜持卡").first()
    if holder is None:
        holder = people.add_person(name="杜持卡", place=_person().place, by=SYSTEM, now=world.NOON)

    card = Card.objects.filter(person=holder).first()
    if card is None:
        card = actions.issue_neighbour_card(holder, by=SYSTEM, now=world.NOON).card
    return {"card": card.uuid}


def get_appraisal_arguments() -> dict[str, Any]:
    """A list of expired archives, which a colleague proposes to destroy and a second person has yet to approve."""
    _ensure_street()
    # The list has the words of one report, which had been kept for their period (`days`) by the time `until`.
    # `listed` maps each row's key to the name that the page shows for it.
    defaults = {"until": world.NOON, "listed": '{"Voice:1": "GH-2026-000123-7"}', "size": 1, "reason": "看过，没有价值"}
    appraisal, _created = Appraisal.objects.get_or_create(
        kind="voice.words", days=1, asked_by="login:x", defaults=defaults
    )
    return {"uuid": appraisal.uuid}


page("access:requests", sign_in=as_worker, desk=True)
page("access:rights", lambda: {"uuid": _person().uuid}, query="?kind=correction", sign_in=as_worker, desk=True)
page("access:request", request_arguments_for("correction"), sign_in=as_worker, desk=True)
page("access:request", request_arguments_for("erasure"), query="?erasure", sign_in=as_worker, desk=True)
page("access:request", request_arguments_for("refused"), query="?refused", sign_in=as_worker, desk=True)
page("access:answer", request_arguments_for("correction", what="refuse"), sign_in=as_worker, desk=True)
page("access:copy", get_answered_copy_arguments, sign_in=as_worker, desk=True)
page("access:me", sign_in=as_resident)
page("notifications:wechat")
page("notifications:message")
page("notifications:mine", sign_in=as_resident)
page("access:my_part", lambda: {"name": "people"}, sign_in=as_resident)
page("access:my_ask", lambda: {"what": "correction"}, sign_in=as_resident)
page("access:my_ask", lambda: {"what": "erasure"}, query="?erasure", sign_in=as_resident)
page("records:retention", sign_in=as_steward, desk=True)
page("practices", sign_in=as_steward, desk=True)
page("archives", sign_in=as_steward, desk=True)
page("archives-class", lambda: {"name": "voice.words"}, sign_in=as_steward, desk=True)
page("archives-list", get_appraisal_arguments, sign_in=as_steward, desk=True)
page("records:kept", lambda: {"name": "access.looks"}, sign_in=as_steward, desk=True)
for name in ("copy_pdf", "answer_pdf", "my_copy_pdf"):
    not_a_page(f"access:{name}", "a PDF")
for name in ("copy_json", "my_copy_json"):
    not_a_page(f"access:{name}", "a file")
page("access:cards", get_person_arguments, sign_in=with_locked_card, desk=True)
for name in ("revoke_card", "unlock_card"):
    page(f"access:{name}", get_active_card_arguments, sign_in=as_worker, desk=True)
page("access:unit_link", get_unit_arguments, sign_in=as_worker, desk=True)
page("access:logins", sign_in=as_steward, desk=True)
page("access:new_staff", sign_in=as_steward, desk=True)
page("access:slips", sign_in=as_steward, desk=True)
page("imports:logins", sign_in=as_steward, desk=True)
page("access:new_unit", sign_in=as_steward, desk=True)
page("access:login", get_login_arguments, sign_in=as_steward, desk=True)
page("access:login", get_login_arguments, query="?do=grant", sign_in=as_steward, desk=True)
page("access:end_role", get_worker_role_arguments, sign_in=as_steward, desk=True)
page("access:keys", prepare=with_keys, desk=True)
page("access:keys", query="?do=new", sign_in=as_steward, desk=True)
page("access:revoke_key", get_active_key_arguments, sign_in=as_steward, desk=True)
page("records:kept", lambda: {"name": "access.looks"}, query="?do=change", sign_in=as_steward, desk=True)
for name in (
    "first_password",
    "disable",
    "enable",
    "reset_second",
    "sign_out",
):
    not_a_page(f"access:{name}", "a button")
for name in ("card_pdf", "letter_pdf"):
    not_a_page(f"access:{name}", "a PDF, answered to a button")
