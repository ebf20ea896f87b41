"""Fields take what people write and show it again, whether it could be read or not."""

from __future__ import annotations

from datetime import date, time

import pytest
from django import forms

from mulin.core.forms.fields import ClockField, DayField, MomentField, PhoneField, WholeNumberField, YearField
from mulin.core.parsing import parse_typed_datetime


class Everything(forms.Form):
    day = DayField(required=False)
    at = MomentField(required=False)
    clock = ClockField(required=False)
    count = WholeNumberField(required=False, min_value=1, max_value=100)
    born = YearField(required=False)
    phone = PhoneField()


def test_what_people_write_is_read() -> None:
    form = Everything(
        {
            "day": "２０２６．１１．３",
            "at": "2026年11月3日 下午2点半",
            "clock": "8点半",
            "count": "１２。",
            "born": "1944年3月",
            "phone": "138.0000.1234。",
        }
    )

    assert form.is_valid(), form.errors
    assert form.cleaned_data == {
        "day": date(2026, 11, 3),
        "at": parse_typed_datetime("2026-11-03 14:30"),
        "clock": time(8, 30),
        "count": 12,
        "born": 1944,
        "phone": "138-0000-1234",
    }

    page = form.as_div()
    assert 'type="date" name="day" value="2026-11-03"' in page
    assert 'name="at" value="2026-11-03T14:30"' in page
    assert 'value="08:30"' in page


def test_what_cannot_be_read_is_shown_as_it_was_typed() -> None:
    form = Everything({"day": "11/3/2026", "count": "十几个", "phone": "13800001234 13900001234"})

    assert "无法区分" in str(form.errors["day"])
    assert "十几个" in str(form.errors["count"])
    assert "两个" in str(form.errors["phone"])

    page = form.as_div()
    assert 'type="text" name="day" value="11/3/2026"' in page
    assert 'type="text" name="count" value="十几个"' in page


def test_bounds_are_enforced_and_blank_fields_are_valid() -> None:
    assert Everything({"count": "101"}).errors["count"]
    assert Everything({"day": " ", "count": ""}).is_valid()


@pytest.mark.parametrize("value", ["2026-11-03", date(2026, 11, 3)])
def test_a_day_from_an_address_or_a_row_is_shown_in_the_calendar(value: object) -> None:
    assert 'type="date" name="day" value="2026-11-03"' in Everything(initial={"day": value}).as_div()
