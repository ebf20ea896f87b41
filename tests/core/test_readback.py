"""A form asks once to confirm how it interpreted a text, unless the text is unambiguous.

On the page, a field such as `sum` has a hidden companion, `sum_reading`, with the reading that was shown so far.
A post without the companion is taken to come from a program, and is not questioned.
"""

from __future__ import annotations

from datetime import time
from typing import Any
from uuid import uuid4

import pytest
from django import forms
from django.test import Client
from lxml import html

from mulin.apps.collective.contract_forms import RentIncreaseField
from mulin.apps.collective.member_forms import SharesField
from mulin.apps.nearby.forms.desk import HoursField
from mulin.core.forms.fields import AmountField, AreaField, ClockField, MomentField, PhoneField
from mulin.core.places.fields import DoorField
from tests.world import build_world

pytestmark = pytest.mark.django_db  # a planned time is looked up in the calendar


class AllFieldsForm(forms.Form):
    sum = AmountField(required=False)
    area = AreaField()
    rise = RentIncreaseField(required=False)
    shares = SharesField(required=False)
    hours = HoursField()
    clock = ClockField(required=False)
    planned = MomentField(required=False, planned=True)
    heard = MomentField(required=False)
    door = DoorField(required=False)
    slip = DoorField(required=False, dictated=True)
    phone = PhoneField()


def submit_form(shown: forms.Form, initial: dict[str, Any] | None = None, **typed: str) -> AllFieldsForm:
    """Send the page of the form `shown` as a browser without JavaScript does.

    `initial` is for the form that receives the post, as a view gives it to the form on both GET and POST.
    """
    inputs = html.fromstring(f"<form>{shown.as_div()}</form>").inputs
    shown_values = {element.name: element.value or "" for element in inputs}
    return AllFieldsForm(shown_values | typed, initial=initial)


@pytest.mark.parametrize(
    ("name", "text", "reading"),
    [
        ("sum", "1.2万", "12,000 元"),
        ("sum", "三千五", "3,500 元"),
        ("area", "一亩半", "1,000 平方米（1.5 亩）"),
        ("area", "一百二", "120 平方米"),
        ("rise", "三年一递增5%", "每 3 年递增 5%"),
        ("shares", "一百二", "120 股"),
        ("hours", "工作日朝九晚五", "周一至周五 09:00–17:00"),
        ("hours", "每天 8-20 点；周一休息", "周二至周日 08:00–20:00"),
        ("clock", "8点半", "08:30"),
        ("clock", "02:00", "凌晨 02:00（不是下午）"),
        ("planned", "2027-03-01T03:00", "2027-03-01 凌晨 03:00（不是下午）"),
        ("door", "三栋二单元二百一", "3 幢（组） 2 单元 210 号"),
        ("slip", "3幢2单元", "3 幢（组） （无门牌号）"),
    ],
)
def test_a_reading_is_shown_once(name: str, text: str, reading: str) -> None:
    form = submit_form(AllFieldsForm(), **{name: text})

    assert form.errors == {name: [f"{text} → {reading}"]}

    page = form.as_div()
    assert "尚未保存" in page
    assert "需要修改" not in page

    confirmed_form = submit_form(form)
    assert confirmed_form.is_valid()


@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("sum", "12000"),
        ("sum", "12,000.50元"),
        ("sum", "￥８００"),
        ("area", "120"),
        ("area", "3.5亩"),
        ("area", "86 ㎡"),
        ("rise", "每3年5%"),
        ("shares", "7.5"),
        ("hours", "周一到周五 8:00-17:00，周六 8:00-12:00"),
        ("hours", "8:30到17:30"),
        ("hours", "Mo-Fr 08:00-17:00"),
        ("clock", "14:00"),
        ("planned", "2027-03-01T19:00"),
        ("heard", "2026-03-01T03:00"),
        ("door", "3-201"),
        ("door", "3栋2单元201室"),
        ("door", "六组1号"),
        ("door", "桂花北院 3 201"),
        ("slip", "3-201"),
        ("slip", "三幢二零一"),
        ("slip", "3幢2楼201"),
    ],
)
def test_what_is_typed_plainly_goes_through_at_once(name: str, text: str) -> None:
    form = submit_form(AllFieldsForm(), **{name: text})
    assert form.errors == {}


def test_a_changed_text_is_read_back_again() -> None:
    first_form = submit_form(AllFieldsForm(), sum="1.2万")

    changed_form = submit_form(first_form, sum="12万")
    assert changed_form.errors == {"sum": ["12万 → 120,000 元"]}

    confirmed_form = submit_form(changed_form)
    assert confirmed_form.is_valid()
    assert confirmed_form.cleaned_data["sum"] == 12_000_000  # in fen


def test_a_reading_stays_confirmed_while_a_mistake_is_mended() -> None:
    first_attempt = submit_form(AllFieldsForm(), sum="1.2万", phone="没有")

    assert "需要修改" in first_attempt.as_div()

    second_attempt = submit_form(first_attempt, phone="还是没有")
    assert list(second_attempt.errors) == ["phone"]
    assert "→ 12,000 元" in second_attempt.as_div()

    third_attempt = submit_form(second_attempt, phone="")
    assert third_attempt.is_valid()


def test_a_form_posted_without_the_page_goes_through_at_once() -> None:
    form = AllFieldsForm({"sum": "1.2万", "hours": "朝九晚五", "clock": "02:00"})
    assert form.is_valid()
    assert form.cleaned_data["sum"] == 1_200_000  # in fen
    assert form.cleaned_data["hours"] == "Mo-Su 09:00-17:00"
    assert form.cleaned_data["clock"] == time(2)


def test_what_the_form_was_opened_with_is_not_questioned() -> None:
    # If they were typed anew, 02:00 would be read back and this phone number would be refused as invalid.
    initial = {"clock": time(2), "phone": "0571-1"}

    unchanged_form = submit_form(AllFieldsForm(initial=initial), initial)
    assert unchanged_form.is_valid()

    changed_form = submit_form(AllFieldsForm(initial=initial), initial, phone="0571-2")
    assert list(changed_form.errors) == ["phone"]  # refused, since only the initial number may be invalid


def test_a_chosen_file_is_asked_for_again() -> None:
    form = submit_form(AllFieldsForm(), sum="1.2万")
    assert "请重新选择" not in form.as_div()

    form_with_file = AllFieldsForm(form.data, files={"receipt": object()})
    assert "请重新选择" in form_with_file.as_div()


@pytest.mark.django_db
def test_a_resident_is_shown_a_door_that_could_be_misheard() -> None:
    world = build_world()
    # No reading has been shown yet, so the page's hidden `door_reading` is empty.
    fields = {"community": world.gh.pk, "kind": "complaint", "words": "楼道灯不亮", "door_reading": ""}
    response = Client().post("/say/", {**fields, "door": "三幢二百一", "key": uuid4().hex})

    assert response.status_code == 422
    assert "3 幢（组） 210 号" in response.text
    assert "楼道灯不亮" in response.text

    unambiguous_response = Client().post("/say/", {**fields, "door": "三幢二零一", "key": uuid4().hex})
    assert unambiguous_response.status_code == 302
