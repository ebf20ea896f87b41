"""A dead resident's name in every person field that the crawl finds: nothing is stored, and the page offers her."""

from __future__ import annotations

from datetime import date

import lxml.html
import pytest
from django.http import HttpResponse
from django.utils import timezone

from mulin.core.gate import SYSTEM
from mulin.core.people.actions import add_person, record_departure
from mulin.core.places.models import Place
from tests.trust.crawler import WALK, Form, Ground, build_form_values, submit_crawled_form

pytestmark = [pytest.mark.django_db, WALK]

DEAD = "闻人故"
LIVING = "闻人健"
RESIDENTS_PAGES = ("/hours/mine/",)  # these must not tell who is on the roll
REQUIRED_VALUES = {
    "starts": "09:00", "ends": "10:00", "began": "09:00", "ended": "10:00", "shares": "10", "helpers": LIVING,
}  # fmt: skip
UNTICKED = {"outsider", "outside", "at_home", "in_home"}


def send_dead_name(ground: Ground, form: Form, field_name: str) -> HttpResponse:
    """Send a form with her name in one field, and with as little else as it needs."""
    values = build_form_values(form)
    for field in form.fields.values():
        is_optional = not field.options and not field.is_required
        if field.value or is_optional or field.name in UNTICKED:
            values[field.name] = field.value
        elif field.name in REQUIRED_VALUES:
            values[field.name] = REQUIRED_VALUES[field.name]
        elif field.names_person:
            values[field.name] = LIVING

    with ground.undone():
        return submit_crawled_form(form, {**values, field_name: DEAD})


def test_every_person_field_asks_about_a_dead_resident(ground: Ground) -> None:
    details = {"place": Place.objects.get(path="BG/GH/"), "birth_year": 1940, "by": SYSTEM, "now": timezone.now()}
    add_person(name=LIVING, **details)
    dead = add_person(name=DEAD, **details)
    record_departure(person=dead, on=date(2020, 1, 1), died=True, by=SYSTEM, now=timezone.now())

    fields = [(form, field.name) for form in ground.posts() for field in form.fields.values() if field.names_person]
    assert len(fields) > 60

    faults = []
    for form, field_name in fields:
        response = send_dead_name(ground, form, field_name)
        page = lxml.html.fromstring(response.content.decode() or "<html>")
        if form.action.startswith(RESIDENTS_PAGES):
            is_right = "已去世" not in page.text_content()
        else:
            is_right = page.xpath('//label[contains(., "已去世")]//input[@type="radio"][not(@checked)]')

        if response.status_code != 422 or not is_right:
            errors = " ".join(page.xpath('string(//*[@role="alert"])').split())
            faults.append(f"{field_name} of {form.action}: {response.status_code} {errors}")

    assert not faults, "\n".join(faults)
