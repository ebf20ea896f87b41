"""Every page, for everybody who is let in: the headers, nothing inline, and that reading changes nothing.

`ground.pages` are the crawled pages, each with its response as `answer`: first `samples.PAGES` in their order, then the
pages that their links lead to.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from html.parser import HTMLParser

import pytest
from django.core.exceptions import RequestDataTooBig
from django.http import HttpRequest, HttpResponse
from django.test import Client
from django.urls import get_resolver, resolve

from tests.pages import samples
from tests.trust.crawler import WALK, WRITTEN_BY_READING, Ground, is_html

pytestmark = [pytest.mark.django_db, WALK]

FETCHED = {"script", "img", "link", "iframe", "object", "embed", "audio", "video", "source"}
POLICY = {
    "default-src": "'none'",
    "script-src": "'self'",
    "style-src": "'self'",
    "base-uri": "'none'",
    "form-action": "'self'",
    "frame-ancestors": "'none'",
}


class Inline(HTMLParser):
    """What the content security policy would refuse, or what comes from another host."""

    def __init__(self, text: str) -> None:
        super().__init__()
        self.found: list[str] = []
        self.feed(text)

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        attributes = dict(attrs)
        is_inline_script = tag == "script" and "src" not in attributes
        if tag == "style" or is_inline_script:
            self.found.append(f"<{tag}>")

        is_fetched = tag in FETCHED and attributes.get("rel") != "canonical"  # the browser loads it by itself
        for name, value in attributes.items():
            if name == "style" or name.startswith("on"):
                self.found.append(f"<{tag} {name}>")

            if name in {"href", "src", "action", "formaction", "data"}:
                target = (value or "").strip().lower()
                is_code = target.startswith(("javascript:", "data:", "vbscript:"))
                is_from_another_host = is_fetched and "//" in target
                if is_code or is_from_another_host:
                    self.found.append(f"<{tag} {name}={value}>")


def list_header_faults(answer: HttpResponse) -> list[str]:
    """Everything an answer lacks that a browser needs to protect its visitor."""
    headers = answer.headers
    faults = []
    if headers.get("X-Content-Type-Options") != "nosniff":
        faults.append("no nosniff")
    if not is_html(answer):
        return faults

    # Such as "default-src 'none'; script-src 'self'": each directive is a name, a space and a value.
    directives = headers.get("Content-Security-Policy", "").split(";")
    policy = dict(directive.strip().split(" ", 1) for directive in directives if " " in directive)
    faults += [f"{name} is {policy.get(name)}" for name, value in POLICY.items() if policy.get(name) != value]
    faults += [f"{name}: {value}" for name, value in policy.items() if "unsafe" in value or "*" in value]

    for name, value in (
        ("X-Frame-Options", "DENY"),
        ("Referrer-Policy", "same-origin"),
        ("Cross-Origin-Opener-Policy", "same-origin"),
    ):
        if headers.get(name) != value:
            faults.append(f"{name} is {headers.get(name)}")

    return faults + Inline(answer.content.decode()).found


def test_the_walk_reaches_every_sampled_page_and_more(ground: Ground) -> None:
    assert sum(page.sampled for page in ground.pages) == len(samples.PAGES)
    assert len(ground.pages) > len(samples.PAGES)

    samples_and_pages = zip(samples.PAGES, ground.pages, strict=False)
    unexpected_statuses = [
        str(sample) for sample, page in samples_and_pages if page.answer.status_code != sample.status
    ]
    assert not unexpected_statuses
    assert len(ground.visitors()) >= 6

    server_errors = [
        f"{page.path}: {page.answer.status_code}" for page in ground.pages if page.answer.status_code >= 500
    ]
    assert not server_errors


def test_every_page_carries_the_headers_and_nothing_inline(ground: Ground) -> None:
    faults_by_path = {}
    for page in ground.pages:
        if faults := list_header_faults(page.answer):
            faults_by_path[page.path] = faults

    assert not faults_by_path


def test_pages_for_somebody_stay_in_no_cache(ground: Ground) -> None:
    """The computer at the counter is shared: the key Back shows nothing after signing out."""
    private_pages = [page for page in ground.pages if not is_public_page(page.path) and page.answer.status_code == 200]
    cacheable_paths = [
        page.path for page in private_pages if "no-store" not in page.answer.headers.get("Cache-Control", "")
    ]

    assert len(private_pages) > 20
    assert not cacheable_paths


def is_public_page(path: str) -> bool:
    bare_path, _question_mark, _query = path.partition("?")
    return resolve(bare_path).func.admission.everybody


def test_inline_content_and_missing_headers_are_detected() -> None:
    planted = (
        "<p style='x'><script>1</script><style></style><a href='javascript:1' onclick='2'>"
        "<img src='//evil.example/x.png'>"
    )

    assert len(Inline(planted).found) == 6  # `style=`, <script>, <style>, `href=`, `onclick=` and `src=`
    # A bare response lacks the 6 directives of `POLICY` and 4 headers. The test requires only 8 of these 10 faults.
    assert len(list_header_faults(HttpResponse("<p>"))) >= 8


def list_error_responses(monkeypatch: pytest.MonkeyPatch) -> Iterator[tuple[str, int, HttpResponse]]:
    """Provoke each kind of error, and yield its name, the expected status and the response."""
    client = Client(raise_request_exception=False)
    yield "host", 400, client.get("/", headers={"host": "evil.example"})
    yield "missing", 404, client.get("/there-is-no-such-page/")
    yield "token", 403, Client(enforce_csrf_checks=True).post("/say/", {"words": "话"})

    def broken(request: HttpRequest) -> HttpResponse:
        raise RuntimeError("secret detail of our own")

    def large(request: HttpRequest) -> HttpResponse:
        raise RequestDataTooBig

    # The other errors come from a view that stands in for the home page.
    home_pattern = next(pattern for pattern in get_resolver().url_patterns if getattr(pattern, "name", "") == "home")
    for code, view in ((500, broken), (413, large)):
        with monkeypatch.context() as patch:
            patch.setattr(home_pattern, "callback", view)
            yield str(code), code, client.get("/")


def test_error_pages_too(ground: Ground, monkeypatch: pytest.MonkeyPatch) -> None:
    for name, code, response in list_error_responses(monkeypatch):
        page = response.content.decode()
        assert response.status_code == code, name
        assert not list_header_faults(response), name
        assert re.search(r"[一-龥]{4}", page), name  # words in Chinese
        assert "Traceback" not in page, name
        assert "secret detail" not in page, name


def test_reading_changes_nothing(ground: Ground) -> None:
    """For the visitor of each page; `test_every_private_word.py` asks as others and compares every table."""
    # `wrote` holds the tables that a request changed.
    writing_pages = {page.path: page.wrote for page in ground.pages if page.wrote - WRITTEN_BY_READING}
    assert not writing_pages
