"""A small browser for a server in another process: it keeps cookies, sends forms and waits on progress pages."""

from __future__ import annotations

import io
import time
import urllib.request
from dataclasses import dataclass
from functools import cached_property
from urllib.error import HTTPError
from urllib.parse import urljoin

import lxml.html
from django.test.client import BOUNDARY, MULTIPART_CONTENT, encode_multipart

PATIENCE = 600  # seconds


@dataclass
class Page:
    url: str
    status: int
    body: bytes

    @cached_property
    def tree(self) -> lxml.html.HtmlElement:
        return lxml.html.fromstring(self.body.decode())

    @property
    def text(self) -> str:
        words = " ".join(self.tree.xpath("//main//text()")).split()
        return " ".join(words)


def build_upload(name: str, data: bytes) -> io.BytesIO:
    file = io.BytesIO(data)
    file.name = name
    return file


class Browser:
    def __init__(self) -> None:
        self.opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPCookieProcessor())
        self.page = Page("", 0, b"")

    def open(self, address: str, fields: dict[str, object] | None = None) -> Page:
        request = urllib.request.Request(urljoin(self.page.url, address))  # noqa: S310 - loopback
        if fields is not None:
            request.data = encode_multipart(BOUNDARY, fields)
            request.add_header("Content-Type", MULTIPART_CONTENT)

        try:
            response = self.opener.open(request, timeout=PATIENCE)
        except HTTPError as error:
            response = error
        with response:
            self.page = Page(response.url, response.status, response.read())
        return self.page

    def submit(self, **typed: object) -> Page:
        """Send the page's form that has the first of these fields, or with none given its first form."""
        any_form = ("csrfmiddlewaretoken", "")  # a field that every POST form has
        name, value = next(iter(typed.items()), any_form)
        has_field = ".//*[@name=$name][not(self::button) or @value=$value]"  # a button must have the value too
        forms = self.page.tree.xpath(f"//main//form[@method='post'][{has_field}]", name=name, value=str(value))

        assert forms, self.page.text

        form = forms[0]
        action = form.get("action") or self.page.url
        return self.open(action, dict(form.form_values()) | typed)

    def read_token(self) -> dict[str, object]:
        """Return the fields of a form that is only a button."""
        return {"csrfmiddlewaretoken": self.page.tree.xpath("//input[@name='csrfmiddlewaretoken']/@value")[0]}

    def wait_until_available(self, address: str) -> Page:
        """Open an address again and again, until it no longer answers 503."""
        deadline = time.monotonic() + PATIENCE
        while self.open(address).status == 503:
            assert time.monotonic() < deadline, self.page.text
            time.sleep(1)
        return self.page

    def wait(self) -> Page:
        """Follow a page that reloads itself, until one does not."""
        deadline = time.monotonic() + PATIENCE
        while refresh := self.page.tree.xpath("//meta[@http-equiv='refresh']/@content"):
            assert time.monotonic() < deadline, self.page.text
            time.sleep(0.3)
            _delay, _separator, next_url = refresh[0].partition("url=")
            self.open(next_url or self.page.url)
        return self.page
