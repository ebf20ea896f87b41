"""The contact whom a resident chose has her request, and is told. 高立群 lives at 3幢101."""

from __future__ import annotations

import pytest
from django.utils import timezone

from mulin.apps.care.actions import contacts
from mulin.core.access.task_assignment import find_task_handlers
from mulin.core.access.viewers import build_login_viewer
from mulin.core.gate import SYSTEM
from mulin.core.notifications.models import Notification
from mulin.core.people.changes.erasure import erase_person
from mulin.core.records.tasks import list_open_tasks
from tests.new_street import street as street  # noqa: PLC0414 - a fixture
from tests.sent_messages import take_messages as take_messages  # noqa: PLC0414 - a fixture

MOBILE = "13800000044"
LANDLINE = "0571-88001234"


def get_viewer(street, role):
    return build_login_viewer(street.logins[role], today=timezone.localdate())


def ask(street, role, name, phone, by="worker"):
    now = timezone.now()
    contact = contacts.appoint_contact(place=street.community, role=role, name=name, phone=phone, by=SYSTEM, now=now)
    person = street.people["高立群"]
    return contacts.create_contact_request(contact=contact, person=person, by=get_viewer(street, by), now=now)


def list_handlers(street):
    viewer = get_viewer(street, "secretary")
    tasks = list_open_tasks(viewer, now=timezone.now(), only="care.ask")
    return [handler.name for handler in find_task_handlers(tasks, viewer, timezone.now()).values()]


def test_the_chosen_worker_is_the_handler_and_is_texted_without_the_residents_name(street, take_messages):
    ask(street, "worker", "李娜", MOBILE)

    assert list_handlers(street) == ["李娜"]
    [(address, text)] = take_messages()
    assert address == MOBILE
    assert text.startswith("李娜，有居民请您回电，请在一天内打开待办办理。")


@pytest.mark.parametrize(("phone", "by"), [(LANDLINE, "worker"), (MOBILE, "colleague")])
def test_no_colleague_rings_a_worker_and_she_is_not_told_what_she_typed(street, take_messages, phone, by):
    ask(street, "worker", "李娜", phone, by)

    assert list_handlers(street) == ["李娜"]
    assert not Notification.objects.exists()


def test_a_stair_leader_is_texted_whom_to_see_also_if_a_worker_has_her_name(street, take_messages):
    ask(street, "stair", "李娜", MOBILE)

    assert list_handlers(street) == []
    [(_address, text)] = take_messages()
    assert "3幢101的高立群请您联系" in text

    erase_person(person=street.people["高立群"], by=SYSTEM, now=timezone.now())
    assert not Notification.objects.exists()


def test_a_stair_leader_with_a_landline_is_rung_until_the_request_is_answered(street):
    request = ask(street, "stair", "周大妈", LANDLINE)
    assert "周大妈，3幢101的高立群请您联系" in street.open("/desk/told/").text

    contacts.mark_contact_request_answered(asked=request, by=get_viewer(street, "worker"), now=timezone.now())
    assert "周大妈" not in street.open("/desk/told/").text


def test_a_contact_who_has_stepped_down_is_not_rung(street):
    request = ask(street, "stair", "周大妈", LANDLINE)

    contacts.end_contact_appointment(contact=request.contact, by=SYSTEM, now=timezone.now())

    assert "周大妈" not in street.open("/desk/told/").text
