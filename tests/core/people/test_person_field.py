"""The field that names one person. `trust/test_every_person_field.py` tries it on every page that has one.

`test_names_kept_as_text.py` tries the fields that take any name.
"""

from __future__ import annotations

import importlib
import re
from collections.abc import Iterator
from datetime import date
from typing import Any

import pytest
from django import forms
from django.utils import timezone

from mulin.apps.voice.models import Voice
from mulin.core.access.actions import create_staff_login
from mulin.core.access.person_lookup import AnybodyField
from mulin.core.gate import SYSTEM
from mulin.core.people import guests
from mulin.core.people.actions import add_person, record_departure
from mulin.core.people.forms.person_field import PersonField, resolve_person_field, resolve_person_or_guest
from mulin.core.people.guests import GuestDetails
from mulin.core.people.models import Person
from mulin.core.people.models.residence import Dwelling
from mulin.core.refusals import Refusal, Unconfirmed
from tests.apps.voice.test_matter_workflow_pages import build_intake_fields
from tests.browsers import signed_in
from tests.browsing import Page
from tests.world import NOON, World, build_world

PHONE = "13800001234"
DIED_ON = date(2026, 3, 10)
DAY_BEFORE = date(2026, 3, 9)
# Text fields that speak of a card or of a name and door, and are no person fields.
OTHER_FIELDS = {
    "CardSignInForm.number": "a resident's own card",
    "EditMatterForm.title": "it warns against names",
    "MeetingSignInForm.who": "it also finds lines of the meeting's roll, and offices",
    "NoteForm.door": "it also takes a door or a spot, offline too",
    "OpenMatterForm.title": "it warns against names",
    "SplitForm.title": "it warns against names",
    "SlotForm.shown": "several names",
    "PhotoForm.shown": "several names",
    "SubmitLessonForm.shown": "several names",
}


@pytest.fixture
def world(db: None, time_machine: Any) -> World:
    """Return the street on 12 March, two days after the death of 王桂芳."""
    time_machine.move_to(NOON.replace(day=12))
    world = build_world()
    world.wang.phone = PHONE
    world.wang.save()
    record_departure(person=world.wang, on=DIED_ON, died=True, by=SYSTEM, now=timezone.now())
    return world


def list_form_classes(parent: type[forms.Form] = forms.Form) -> Iterator[type[forms.Form]]:
    for form_class in parent.__subclasses__():
        if form_class.__module__.startswith("mulin."):
            yield form_class
        yield from list_form_classes(form_class)


@pytest.fixture(scope="module")
def declared_fields() -> list[tuple[type[forms.Form], str, forms.Field]]:
    """Return every field of every form that a page can reach."""
    importlib.import_module("mulin.project.urls")
    return [(form, name, field) for form in list_form_classes() for name, field in form.base_fields.items()]


def build_sent_form(field: forms.Field, text: str, answer: str = "", **other_values: Any) -> forms.Form:
    form = forms.Form({"who": text, "who_is": answer})
    form.fields["who"] = field
    assert form.is_valid()
    form.cleaned_data.update(other_values)
    return form


def list_choices(form: forms.Form) -> dict[str, str]:
    return {label: value for value, label in form.fields["who_is"].widget.choices}


def test_every_person_field_asks_about_the_dead_from_the_day_of_death(world: World, declared_fields: Any) -> None:
    person_fields = {field for _form, _name, field in declared_fields if isinstance(field, PersonField)}
    assert len(person_fields) > 25

    for field in person_fields:
        with pytest.raises(Refusal, match="王桂芳”已去世"):
            resolve_person_field(build_sent_form(field, "王桂芳"), "who", world.worker)

        if field.day_field:
            late_form = build_sent_form(field, "王桂芳", **{field.day_field: DAY_BEFORE})
            assert resolve_person_field(late_form, "who", world.worker) == world.wang


def test_the_day_of_a_person_field_is_a_date_of_its_form(declared_fields: Any) -> None:
    dated_fields = [(form, field) for form, _name, field in declared_fields if getattr(field, "day_field", "")]
    for form, field in dated_fields:
        # A field is inherited, and only some of its forms may ask for the day.
        days = [other.base_fields.get(field.day_field) for other, inherited in dated_fields if inherited is field]
        assert any(isinstance(day, forms.DateField | forms.DateTimeField) for day in days), form


def test_no_plain_text_field_asks_for_a_person(declared_fields: Any) -> None:
    plain_fields = set()
    for form, name, field in declared_fields:
        is_plain = isinstance(field.widget, forms.TextInput) and not isinstance(field, PersonField)
        if is_plain and re.search("姓名.{0,9}(门牌|卡号)|不在册”|^卡号", f"{field.label} {field.help_text}"):
            plain_fields.add(f"{form.__name__}.{name}")

    assert plain_fields <= OTHER_FIELDS.keys()


def test_somebody_without_a_record_is_taken_only_when_the_user_says_so(world: World) -> None:
    for text, guest in {
        "马兰 不在册": GuestDetails("马兰"),
        "李志强（不在册）": GuestDetails("李志强"),
        "马兰 13900001111": GuestDetails("马兰", "13900001111"),
    }.items():
        assert resolve_person_or_guest(build_sent_form(PersonField(), text), "who", world.worker) == guest

    form = build_sent_form(PersonField(), "马兰")
    with pytest.raises(Refusal, match="未找到"):
        resolve_person_or_guest(form, "who", world.worker)

    answer = list_choices(form)["马兰（不在册）"]
    answered_form = build_sent_form(PersonField(), "马兰", answer)
    assert resolve_person_or_guest(answered_form, "who", world.worker) == GuestDetails("马兰")

    # The answer holds only for the name that was asked about.
    for text, refusal in {"马军": "未找到", f"王桂芳 {PHONE}": "已去世", "李志强、马兰": "只能填写一人"}.items():
        with pytest.raises(Refusal, match=refusal):
            resolve_person_or_guest(build_sent_form(PersonField(), text, answer), "who", world.worker)


def test_a_colleague_is_offered_beside_the_resident_of_her_name(world: World) -> None:
    create_staff_login(username="li", display_name="李志强", place=world.gh, by=SYSTEM, now=NOON)
    form = build_sent_form(AnybodyField(), "李志强")
    with pytest.raises(Refusal, match="是哪一位"):
        resolve_person_field(form, "who", world.worker)

    _resident, answer = list_choices(form).values()
    colleague = resolve_person_field(build_sent_form(AnybodyField(), "李志强", answer), "who", world.worker)
    assert (colleague.guest, colleague.place) == (True, world.gh)

    # Sent again, as after another field's error, the answer must not turn into the resident.
    with pytest.raises(Refusal, match="是哪一位"):
        resolve_person_field(build_sent_form(AnybodyField(), "李志强", answer), "who", world.worker)


def test_the_actions_ask_before_the_dead_get_a_second_record(world: World) -> None:
    details: dict[str, Any] = {"name": "王桂芳", "phone": "138 0000 1234", "now": timezone.now()}
    assert guests.get_or_create_guest(place_path="BG/GH/", on=DAY_BEFORE, by=world.worker, **details) == world.wang

    with pytest.raises(Unconfirmed, match="已去世"):
        guests.get_or_create_guest(place_path="BG/GH/", by=world.worker, **details)
    with pytest.raises(Unconfirmed, match="已去世") as question:
        add_person(place=world.door, by=world.worker, **details)
    assert Person.records.count() == 2

    add_person(place=world.door, by=world.worker.with_confirmations(*question.value.confirmations), **details)
    assert Person.records.count() == 3


def test_the_public_is_not_asked_and_staff_get_a_task(world: World) -> None:
    details: dict[str, Any] = {"name": "王桂芳", "place_path": "BG/GH/", "now": timezone.now()}
    double = guests.get_or_create_guest(phone="138-0000-1234", **details)
    guests.get_or_create_guest(phone="13900001111", **details)

    assert list(guests.list_guests_with_namesakes()) == [double]
    assert list(guests.list_resident_namesakes(double)) == [world.wang]


def test_a_dead_landlord_is_asked_about_once(world: World) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    form = Page(worker, f"/desk/households/{world.li.place.uuid}/").follow("编辑房屋信息")

    question = form.send(owner="王桂芳", phone=PHONE)
    assert "已去世" in question.text

    question.submit(**question.choose("王桂芳 ·"))
    assert Dwelling.objects.get().owner == world.wang


def test_the_counter_knows_the_day_and_keeps_the_person_concerned(world: World) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    assert "已去世" in Page(worker, "/desk/say/", build_intake_fields(world)).text
    assert "李志强 ·" in Page(worker, "/desk/say/", build_intake_fields(world, name="老李", door="3-202")).text

    Page(worker, "/desk/say/").press("保存", name="王桂芳🌹", door="3-201", words="灯不亮", heard_on=str(DAY_BEFORE))
    Page(worker, "/desk/say/").press("保存", for_whom="李志强", door="3-202", words="水压小")
    assert [voice.speaker for voice in Voice.objects.order_by("pk")] == [world.wang, world.li]


def test_namesakes_of_two_communities_are_offered_with_their_community(world: World) -> None:
    for community in (world.gh, world.yx):
        add_person(name="马兰", place=community, by=SYSTEM, now=timezone.now())

    form = build_sent_form(PersonField(), "马兰")
    with pytest.raises(Refusal, match="多位同名"):
        resolve_person_field(form, "who", world.clerk)

    assert set(list_choices(form)) == {"马兰 · 门牌不详 · 桂花新村社区", "马兰 · 门牌不详 · 银杏里社区"}
