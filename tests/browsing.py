"""Opening pages, following their links and sending their forms, as a browser without scripts does."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping
from typing import Any
from urllib.parse import urljoin

import lxml.html
from django.test import Client


class Page:
    """One answer of the server, after redirects."""

    def __init__(self, client: Client, url: str, data: Mapping[str, Any] | None = None) -> None:
        self.client = client
        if data is None:
            self.response = client.get(url, follow=True)
        else:
            self.response = client.post(url, data, follow=True)
        self.status = self.response.status_code
        self.url = url
        for step, _status in self.response.redirect_chain:
            self.url = urljoin(self.url, step)

        is_html = "html" in self.response["Content-Type"] and self.response.content
        html = self.response.content.decode() if is_html else "<p></p>"
        self.tree = lxml.html.fromstring(html)
        main_elements = self.tree.xpath("//main")
        self.main = main_elements[0] if main_elements else self.tree

    @property
    def text(self) -> str:
        """The text of the page's main part, with single blanks."""
        words = " ".join(self.main.itertext()).split()
        return " ".join(words)

    @property
    def content(self) -> bytes:
        """The bytes of a download."""
        return self.response.getvalue()

    def open(self, url: str) -> Page:
        """Open an address relative to this page."""
        return Page(self.client, urljoin(self.url, url))

    def follow(self, label: str) -> Page:
        """Follow the first link whose text is the label, perhaps with words for screen readers after it."""
        links = self.main.xpath(".//a[normalize-space()=$label or normalize-space(text())=$label]/@href", label=label)
        assert links, f"no link {label} in: {self.text}"
        return self.open(links[0])

    def follow_main_button(self) -> Page:
        """Follow the page's one filled link, which is its next step."""
        (url,) = self.main.xpath('.//a[contains(@class, "button--primary")]/@href')
        return self.open(url)

    def open_first_row(self) -> Page:
        """Follow the first link in the page's table."""
        return self.open(self.main.xpath(".//tbody//a/@href")[0])

    def choose(self, *labels: str) -> dict[str, list[str]]:
        """Return the values of the boxes or options whose labels begin with these words, by field name."""
        values = defaultdict(list)
        for label in labels:
            boxes = self.main.xpath(".//label[starts-with(normalize-space(), $label)]//input", label=label)
            boxes = boxes or self.main.xpath(".//option[starts-with(normalize-space(), $label)]", label=label)
            assert boxes, f"no choice {label} in: {self.text}"
            values[next(boxes[0].iterancestors("select"), boxes[0]).name].append(boxes[0].get("value", "on"))
        return dict(values)

    def find_field(self, label: str) -> str:
        """Return the name of the field whose label begins with these words."""
        (field_id, *_others) = self.main.xpath(".//label[starts-with(normalize-space(), $label)]/@for", label=label)
        return str(self.main.get_element_by_id(field_id).name)

    def send(self, action: str = "", /, **typed: Any) -> Page:
        """Send the first form whose address contains `action`; an option of a list can be given by its text."""
        post_forms = self.main.xpath('.//form[@method="post"]')
        form = next(form for form in post_forms if action in form.get("action", ""))
        return self._send_form(form, form.get("action", ""), typed)

    def _send_form(self, form: lxml.html.FormElement, url: str, typed: Mapping[str, Any]) -> Page:
        values = defaultdict(list)
        for name, value in form.form_values():
            values[name].append(value)

        for name, value in typed.items():
            option_path = (
                ".//select[@name=$name]//option[starts-with(normalize-space(), $text)]/@value"
                " | .//label[starts-with(normalize-space(), $text)]/input[@name='unit'][@name=$name]/@value"
            )
            # lxml refuses control characters in an XPath variable.
            may_be_option_text = isinstance(value, str) and value and value.isprintable()
            options = form.xpath(option_path, name=name, text=value) if may_be_option_text else []
            values[name] = options[0] if options else value
        return Page(self.client, urljoin(self.url, url), values)

    def submit(self, action: str = "", /, **typed: Any) -> Page:
        """Send a form that must be accepted."""
        page = self.send(action, **typed)
        assert page.status == 200, page.text
        return page

    def press(self, label: str, /, **typed: Any) -> Page:
        """Fill in a form and press its button, whose text begins with the label; the form must be accepted."""
        path = './/form[@method="post"]//button[starts-with(normalize-space(), $label)]'
        buttons = self.main.xpath(path, label=label)
        assert buttons, f"no button {label} in: {self.text}"

        button = buttons[0]
        form = next(button.iterancestors("form"))
        button_value = {button.get("name"): button.get("value", "")} if button.get("name") else {}
        url = button.get("formaction", form.get("action", ""))
        page = self._send_form(form, url, {**button_value, **typed})
        assert page.status == 200, page.text
        return page
