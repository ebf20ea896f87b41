"""The shared field for the day of an act."""

from __future__ import annotations

from datetime import date, datetime

import pytest
from django import forms
from lxml import html
from time_machine import TimeMachineFixture

from mulin.core.dates import ZONE, to_act_moment
from mulin.core.forms.act_day import ActDayField

NOW = datetime(2027, 1, 1, 0, 30, tzinfo=ZONE)  # still 31 December in UTC


class CallForm(forms.Form):
    on = ActDayField()


@pytest.fixture(autouse=True)
def _new_years_night(time_machine: TimeMachineFixture) -> None:
    time_machine.move_to(NOW, tick=False)


def list_folded_days(form: CallForm) -> list[str]:
    return html.fromstring(form.as_div()).xpath("//details//input[@name='on']/@value")


def test_a_new_form_has_today_in_a_fold() -> None:
    assert list_folded_days(CallForm()) == ["2027-01-01"]


@pytest.mark.parametrize(
    ("sent", "day"),
    [({}, date(2027, 1, 1)), ({"on": ""}, date(2027, 1, 1)), ({"on": "2026年12月28日"}, date(2026, 12, 28))],
)
def test_a_missing_day_means_today(sent: dict[str, str], day: date) -> None:
    form = CallForm(sent)

    assert form.is_valid()
    assert form.cleaned_data == {"on": day}


def test_tomorrow_is_refused() -> None:
    assert CallForm({"on": "2027-01-02"}).errors == {"on": ["日期不能晚于今天。"]}


@pytest.mark.parametrize("text", ["2026-12-28", "2027-01-02", "前几天"])
def test_another_day_or_a_mistake_is_not_hidden_when_the_form_comes_back(text: str) -> None:
    form = CallForm({"on": text})

    assert list_folded_days(form) == []
    assert f'value="{text}"' in form.as_div()


def test_only_an_act_of_today_has_an_hour() -> None:
    assert to_act_moment(None, NOW) == NOW
    assert to_act_moment(date(2027, 1, 1), NOW) == NOW
    assert to_act_moment(date(2026, 12, 28), NOW) == datetime(2026, 12, 28, tzinfo=ZONE)
