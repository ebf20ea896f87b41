"""Words that describe a speaker do not silently become a resident's name."""

from __future__ import annotations

from typing import Any

from django.urls import reverse

from mulin.core.people.models import Person
from tests.browsing import Page
from tests.new_street import NewStreet
from tests.new_street import street as street  # noqa: PLC0414 - a fixture


def read_intake_fields(page: Page) -> dict[str, Any]:
    return dict(page.main.xpath(".//form[.//*[@name='words']]")[0].form_values())


def test_somebodys_daughter_is_registered_only_after_a_question(street: NewStreet) -> None:
    form = street.open(reverse("voice:intake"), "worker")
    fields = read_intake_fields(form)
    choice = Page(form.client, form.url, fields | {"name": "贺敏的女儿", "door": "3幢102", "words": "楼道灯坏了"})
    assert "同名" not in choice.text

    fields = read_intake_fields(choice) | choice.choose("以上都不是")
    question = Page(form.client, form.url, fields)
    assert "“贺敏的女儿”不像姓名" in question.text
    assert not Person.objects.filter(name="贺敏的女儿").exists()

    question.press("保存", **question.choose("已核对，仍然登记"))
    assert Person.objects.filter(name="贺敏的女儿").exists()
