"""The record and action patterns.

The record is the view `show_person` in `desk.py` beside this file. It links to "/" and has two actions. "year" (改年份)
is its next step: it sets a birth year of 1900 or later, and is offered only while the person has none. "leave" only
leads to the list. The tests use "=钱二", the one resident of the `people` fixture who has no birth year.
"""

from __future__ import annotations

import lxml.html
import pytest
from django.test import Client

from mulin.core.people.models import Person
from mulin.core.workbench import Action


@pytest.fixture
def url(people: dict[str, Person]) -> str:
    return f"/person/{people['=钱二'].uuid}/"


def open_main(worker: Client, url: str) -> lxml.html.HtmlElement:
    page = lxml.html.fromstring(worker.get(url).content.decode())
    (main,) = page.xpath("//main")
    return main


def test_a_record_has_one_filled_button_and_no_form(worker: Client, url: str) -> None:
    main = open_main(worker, url)
    assert main.xpath(".//a[contains(@class, 'button--primary')]/@href") == [f"{url}?do=year"]
    assert main.xpath(".//details//a/@href") == [f"{url}?do=leave", "/"]
    assert main.xpath(".//form") == []


def test_an_action_has_one_form_and_leads_back_to_the_record(worker: Client, url: str) -> None:
    main = open_main(worker, f"{url}?do=year")
    assert main.xpath(".//form//input/@name") == ["csrfmiddlewaretoken", "do", "year"]
    assert "不公开。" in main.text_content()  # the action's `note` in `desk.py`

    response = worker.post(url, {"do": "year", "year": "1955"})
    assert response.url == url
    assert Person.objects.get(name="=钱二").birth_year == 1955


def test_an_action_can_name_the_next_page(worker: Client, url: str) -> None:
    response = worker.post(url, {"do": "leave"})
    assert response.url == "/people/queryset/"


def test_a_refused_action_keeps_what_was_typed(worker: Client, url: str) -> None:
    response = worker.post(url, {"do": "year", "year": "1855"})
    assert response.status_code == 422
    assert "年份太早了。" in response.content.decode()
    assert 'value="1855"' in response.content.decode()


def test_action_that_is_no_longer_offered_redirects_with_a_message(worker: Client, url: str) -> None:
    worker.post(url, {"do": "year", "year": "1955"})
    response = worker.get(f"{url}?do=year", follow=True)

    assert response.redirect_chain == [(url, 302)]
    assert "当前无法“改年份”" in response.content.decode()
    assert "?do=year" not in response.content.decode()


def test_action_is_offered_only_while_its_guard_passes(worker: Client, url: str) -> None:
    assert "?do=forget" not in worker.get(url).text
    response = worker.get(f"{url}?do=forget", follow=True)
    assert response.redirect_chain == [(url, 302)]
    assert "当前无法“清除年份”：还没有登记年份。" in response.text

    worker.post(url, {"do": "year", "year": "1955"})

    assert "?do=forget" in worker.get(url).text
    assert worker.get(f"{url}?do=forget").status_code == 200


def test_form_sent_against_the_guard_gets_the_actions_refusal(worker: Client, url: str) -> None:
    assert "还没有登记年份。" in worker.post(url, {"do": "forget"}).text


@pytest.mark.parametrize(("offered", "expected_calls"), [(True, ["guard"]), (False, [])])
def test_guard_runs_once_and_not_for_a_hidden_action(*, offered: bool, expected_calls: list[str]) -> None:
    calls = []
    action = Action("检查", lambda _form: None, offered=offered, guard=lambda: calls.append("guard"))

    assert [action.is_offered, action.is_offered] == [offered, offered]
    assert calls == expected_calls


def test_an_unknown_action_is_not_found(worker: Client, url: str) -> None:
    responses = [worker.get(f"{url}?do=erase"), worker.post(url, {"do": "erase"}), worker.post(url)]
    assert [response.status_code for response in responses] == [404, 404, 404]
