"""A page as a browser without scripts understands it: its links, its forms and what it says about the last form."""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from functools import cache, cached_property
from urllib.parse import parse_qs, urljoin, urlsplit

import lxml.html
from django.urls import Resolver404

from mulin.core.web.routes import resolve_route

Element = lxml.html.HtmlElement
SHAPES = ("what", "kind", "name", "role", "value")  # arguments that make another page of the same view
REFERENCE_NUMBER = re.compile(r"[A-Z0-9]+-20\d\d-\d{6}-\w")
RECORD = re.compile(rf"[0-9a-f]{{8}}-[0-9a-f-]{{27}}|{REFERENCE_NUMBER.pattern}")  # a uuid or a reference number
TEXT_KINDS = frozenset(["text", "search", "tel", "email", "url", "textarea"])


@cache
def name_route(url: str) -> str:
    """Return the name of an address's route, such as "people:left"; empty for an unknown address."""
    try:
        return resolve_route(url).view_name
    except Resolver404:
        return ""


@cache
def name_page(url: str) -> str:
    """Return a name for the kind of page at an address, whatever record it shows, such as "voice:matter_desk plan"."""
    if not name_route(url):
        return ""

    arguments = resolve_route(url).arguments
    shapes = [arguments[name] for name in SHAPES if isinstance(arguments.get(name), str)]
    query = parse_qs(urlsplit(url).query)
    return " ".join([name_route(url), *shapes, *query.get("do", []), *query.get("save", [])])


def read_text(element: Element) -> str:
    return " ".join(element.text_content().split())


def _is_hidden(element: Element) -> bool:
    return element.get("type") == "hidden" or bool(element.xpath("ancestor-or-self::*[@hidden]"))


def _is_filled_button(element: Element) -> bool:
    return "button--primary" in element.get("class", "")


@dataclass
class Link:
    url: str
    label: str
    is_main: bool = False  # the page's filled button, which is its next step


@dataclass
class Button:
    label: str
    url: str
    values: dict[str, list[str]]
    is_main: bool


@dataclass
class Field:
    name: str
    kind: str
    label: str
    element: Element
    values: list[str] = field(default_factory=list)  # what the browser sends if nobody touches it
    options: dict[str, str] = field(default_factory=dict)  # the label of each value

    @cached_property
    def is_required(self) -> bool:
        """A group of boxes cannot have the attribute, but its heading lacks the word 选填."""
        legends = self.element.xpath('ancestor::fieldset[1]/legend[@class="field__label"]')
        return "required" in self.element.attrib or any("选填" not in read_text(legend) for legend in legends)

    @property
    def is_optional(self) -> bool:
        return not self.is_required and (self.kind == "checkbox" or "选填" in self.label or not self.options)

    @property
    def is_refused(self) -> bool:
        return bool(self.element.xpath('ancestor-or-self::*[@aria-invalid="true" or contains(@class, "--wrong")]'))

    @property
    def help_text(self) -> str:
        notes = self.element.xpath("//*[@id=$id]", id=f"{self.element.get('id')}_helptext")
        return " ".join(read_text(note) for note in notes)

    @property
    def names_person(self) -> bool:
        return "data-person" in self.element.attrib


@dataclass(eq=False)
class Form:
    url: str
    method: str
    fields: dict[str, Field]
    buttons: list[Button]

    @cached_property
    def visible_fields(self) -> list[Field]:
        return [form_field for form_field in self.fields.values() if not _is_hidden(form_field.element)]

    @property
    def untouched_values(self) -> dict[str, list[str]]:
        return {name: form_field.values for name, form_field in self.fields.items() if form_field.values}

    def name_press(self, button: Button) -> str:
        """Return a name for what a button does, whatever record it is about."""
        values = self.untouched_values | button.values
        words = name_page(button.url).split()
        for name in ("do", "what", "act"):
            words += [value for value in values.get(name, []) if value.isidentifier() and value not in words]
        return " ".join(words)


def _read_label(element: Element, labels_by_id: dict[str, str]) -> str:
    around = element.xpath("ancestor::label[1]")
    own_label = labels_by_id.get(element.get("id", "")) or element.get("aria-label")
    return own_label or (read_text(around[0]) if around else element.get("placeholder", ""))


def _add_element(fields: dict[str, Field], element: Element, label: str) -> None:
    kind = element.get("type", "text") if element.tag == "input" else element.tag
    name = element.get("name")
    if name not in fields or (fields[name].kind == "hidden" and kind != "hidden"):
        earlier_values = fields[name].values if name in fields else []
        fields[name] = Field(name, kind, label, element, earlier_values)
    form_field = fields[name]

    if kind in {"radio", "checkbox"}:
        value = element.get("value", "on")
        form_field.options[value] = label
        if "checked" in element.attrib:
            form_field.values.append(value)
    elif kind == "select":
        options = element.xpath(".//option[not(@disabled)]")
        form_field.options = {option.get("value", ""): read_text(option) for option in options}
        selected = element.xpath(".//option[@selected]/@value")
        first = [] if "multiple" in element.attrib else list(form_field.options)[:1]
        form_field.values += [str(value) for value in selected] or first
    elif kind == "textarea":
        form_field.values.append((element.text or "").removeprefix("\n"))  # browsers drop the first line break
    elif kind != "file":
        form_field.values.append(element.get("value", ""))


class Page:
    """What a user has before her after a request and its redirects."""

    def __init__(self, user: str, url: str, status: int, html: str, *, answers_form: bool = False) -> None:
        self.user = user
        self.url = url
        self.status = status
        self.html = html
        self.answers_form = answers_form  # it came without a redirect, so its address does not bring it back

    @cached_property
    def tree(self) -> Element:
        return lxml.html.document_fromstring(self.html or "<html>")

    @cached_property
    def main(self) -> Element:
        return next(self.tree.iter("main"), self.tree)

    @cached_property
    def errors(self) -> list[str]:
        """The reasons that the page gives for not having saved a form."""
        path = '//*[@id="errors"]//li | //*[@data-wrong] | //*[@data-outcome="error"]'
        path += ' | //ul[contains(@class, "errorlist")]/li'
        return [text for element in self.tree.xpath(path) if (text := read_text(element))]  # scripts fill empty ones

    @property
    def warnings(self) -> list[str]:
        return [read_text(element) for element in self.tree.xpath('//*[@data-outcome="warning"]')]

    @property
    def says_saved(self) -> bool:
        return bool(self.tree.xpath('//*[@data-outcome="success"]'))

    @property
    def asks_question(self) -> bool:
        """Whether the form came back to be checked, and not because it was wrong."""
        return bool(self.tree.xpath('//*[@id="errors"][contains(@class, "note--warning")]'))

    def list_links(self, part: Element) -> list[Link]:
        """Return the links to this site in a part of the page."""
        links = []
        for anchor in part.iter("a"):
            target, _hash, _fragment = anchor.get("href", "").partition("#")
            if target.startswith(("/", "?")):
                links.append(Link(urljoin(self.url, target), read_text(anchor), _is_filled_button(anchor)))
        return links

    @cached_property
    def forms(self) -> list[Form]:
        labels_by_id = {label.get("for"): read_text(label) for label in self.main.xpath(".//label[@for]")}
        forms = (self._read_form(element, labels_by_id) for element in self.main.iter("form"))
        return [form for form in forms if form.buttons]

    def _read_form(self, form: Element, labels_by_id: dict[str, str]) -> Form:
        url = urljoin(self.url, form.get("action", "")).partition("#")[0]
        # The attribute `form` gives a field to another form than the one it stands in.
        members = form.xpath(".//*[not(@form)] | //*[@form = $id]", id=form.get("id", ""))

        fields: dict[str, Field] = {}
        buttons = []
        for element in members:
            if element.tag not in {"input", "textarea", "select", "button"}:
                continue
            if element.xpath("ancestor-or-self::*[@disabled] | ancestor::template"):
                continue

            if element.tag == "button" and element.get("type", "submit") == "submit" and not _is_hidden(element):
                values = {element.get("name"): [element.get("value", "")]} if element.get("name") else {}
                button_url = urljoin(self.url, element.get("formaction") or url).partition("#")[0]
                buttons.append(Button(read_text(element), button_url, values, _is_filled_button(element)))
            elif element.tag != "button" and element.get("name") and element.get("type") != "image":
                _add_element(fields, element, _read_label(element, labels_by_id))

        return Form(url, form.get("method", "get").lower(), fields, buttons)

    def list_presses(self) -> list[tuple[Form, Button]]:
        """Return every button that posts, with its form."""
        return [(form, button) for form in self.forms if form.method == "post" for button in form.buttons]
