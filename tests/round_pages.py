"""Starting a new street's rounds and answering at their doors, through the pages."""

from __future__ import annotations

import json
from typing import Any
from urllib.parse import urlencode

from django.test import Client
from django.utils import timezone

from mulin.apps.rounds.desk.starting import build_initial_terms
from mulin.apps.rounds.models import Row
from mulin.apps.rounds.rules.kinds import TEMPLATES
from mulin.core.access.viewers import build_login_viewer
from mulin.core.dates import to_local_date
from tests.browsing import Page
from tests.new_street import NewStreet
from tests.roll_pages import get_person


class UnopenedPage(Page):
    """A page that is fetched when it is first read; most tests need only a new table's address, or nothing of it."""

    def __init__(self, client: Client, url: str) -> None:
        self.client = client
        self.url = url

    def __getattr__(self, name: str) -> Any:
        if name not in {"response", "status", "tree", "main"}:
            raise AttributeError(name)
        super().__init__(self.client, self.url)
        return getattr(self, name)


def start_round(street: NewStreet, kind: str, *names: str, role: str = "worker", **typed: Any) -> Page:
    """Start a round for these residents, or for the targets that it proposes, and return its table.

    The form is opened only if more than its terms are typed.
    """
    query = "&".join(f"id={get_person(name).uuid}" for name in names)
    url = f"/desk/rounds/new/{kind}/?{query}"
    if role == "office" or typed.keys() - {"title", "purpose", "due_on", "handler", "targets", "areas"}:
        return street.open(url, role).submit(**typed)

    now = timezone.now()
    viewer = build_login_viewer(street.logins[role], today=to_local_date(now))
    proposed_terms = build_initial_terms(TEMPLATES[kind], viewer, [street.community.path], now)
    client = street.get_client(role)
    response = client.post(url, proposed_terms | typed)
    assert response.status_code == 302, response.context["form"].errors
    assert response["Location"].startswith("/desk/rounds/")
    return UnopenedPage(client, response["Location"])


def open_to_residents(table: Page) -> Page:
    """Open a table to residents with the columns that are proposed, and return the page of its link."""
    return table.open(table.url).follow("请居民自填").press("向居民开放勾选的列")


def get_row(name: str, kind: str = "") -> Row:
    """Return a resident's latest stop, on a round of this kind if one is named."""
    return Row.objects.filter(person__name=name, table__kind__startswith=kind).latest("pk")


def open_row_door(street: NewStreet, name: str, role: str = "worker", kind: str = "") -> Page:
    """Open the door at which a resident has a stop."""
    return street.open(f"/desk/rounds/doors/{get_row(name, kind).uuid}/", role)


def pick_answers(page: Page, answers: dict[str, str]) -> dict[str, str]:
    """Return the form's values for answers given by the first words of their questions: an option, or typed text."""
    values = {}
    for question, answer in answers.items():
        fieldsets = page.main.xpath(".//fieldset[starts-with(normalize-space(legend), $words)]", words=question)
        assert fieldsets, f"no question {question} in: {page.text}"
        options = fieldsets[0].xpath(".//label[normalize-space()=$answer]//input", answer=answer)
        if options:
            values[options[0].name] = options[0].get("value")
        else:
            text_field = fieldsets[0].xpath('.//input[@type="text"]')[0]
            values[text_field.name] = answer
    return values


def answer_door(door: Page, answers: dict[str, str], **more: Any) -> Page:
    """Answer questions at a door and press its main button; return the page that follows."""
    (button,) = door.main.xpath('.//form[@data-door]//button[contains(@class, "button--primary")]')
    return door.send(do=button.get("value"), **pick_answers(door, answers), **more)


def type_cell(table: Page, name: str, column: str, value: str, was: str = "", *, token: str = "") -> dict[str, str]:
    """Send one cell of a round's table as its script does, and return the result."""
    table_uuid = table.url.split("/")[3]  # /desk/rounds/<uuid>/
    row = Row.objects.get(person__name=name, table__uuid=table_uuid)
    data = {"do": "cells", "changes": json.dumps([[str(row.uuid), column, value, was, token]])}
    response = table.client.post(table.url, data, headers={"Accept": "application/json"})
    return response.json()["results"][0]


def press_table_action(table: Page, label: str, *ticked: str) -> Page:
    """Tick the rows that have these texts, and press one of the three actions above the table."""
    (button,) = table.main.xpath('.//button[@form="ticked"][normalize-space()=$label]', label=label)
    (form,) = table.main.find_class("ticked")
    values = [*form.form_values(), (button.get("name"), button.get("value"))]
    for text in ticked:
        values += [("id", key) for key in form.xpath(".//tbody/tr[contains(., $text)]//input/@value", text=text)]
    return table.open(f"?{urlencode(values)}")


def press_row_button(table: Page, name: str, label: str) -> Page:
    """Open a round's table again, and press a button in the row that has this text."""
    page = table.open(table.url)
    path = ".//tbody/tr[contains(., $name)]//button[starts-with(normalize-space(), $label)]/@formaction"
    (url,) = page.main.xpath(path, name=name, label=label)
    return Page(page.client, url, {"do": ""})


def read_table(table: Page) -> dict[str, str]:
    """Open a round's table again and return the text of each row by its first cell."""
    page = table.open(table.url)
    for hidden in page.main.find_class("visually-hidden"):
        hidden.drop_tree()

    texts_by_first_cell = {}
    for row in page.main.xpath(".//tbody/tr"):
        cells_without_inputs = row.xpath("./*[not(.//input)]")
        first_text, *other_texts = [" ".join(cell.text_content().split()) for cell in cells_without_inputs]
        texts_by_first_cell[first_text] = " ".join(text for text in other_texts if text)
    return texts_by_first_cell


def list_walk(street: NewStreet, role: str = "worker", query: str = "") -> list[str]:
    """Return the numbers of the doors that a worker has to go to."""
    return street.open(f"/desk/rounds/doors/{query}", role).main.xpath('.//ul[@class="walk"]/li/a/b/text()')


def read_heading(page: Page) -> str:
    """Return a page's first heading."""
    return str(page.main.xpath("normalize-space(.//h1)"))
