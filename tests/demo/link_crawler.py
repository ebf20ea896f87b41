"""Walking through the demo in one of its roles: by every link that she is shown."""

from __future__ import annotations

from collections import Counter, deque
from functools import cache
from urllib.parse import urlsplit

from django.test import Client
from django.urls import resolve, reverse

from mulin.core.gate import ANONYMOUS
from mulin.core.web.pages import may_open_url
from mulin.demo.start_page import DemoRole
from tests.queries import MOST_REPEATS, find_repeats, statements
from tests.trust.crawler import Page

REPEATS = {
    "desk": 4,  # each kind of task has its query, and four kinds list setbacks
    "tasks": 4,  # the same list
    "nearby:standing": 5,  # it asks for the map of today and of four quarters before
    "people:person": 4,  # it logs one look each for her record, her care, her ethnicity and her marks
}
PASSED_BY = {"demo-step", "set-language", "set-size"}  # they make another visitor of her


@cache
def _view(path: str) -> tuple[str, bool]:
    """Its name, and whether everybody is let in. Most links stand on every page."""
    return resolve(urlsplit(path).path).view_name, may_open_url(path, ANONYMOUS)


def _repeats(client: Client, path: str) -> dict[str, int]:
    """What a second request repeats; the first also fills the caches that all pages share."""
    with statements() as sent:
        client.get(path)
    return find_repeats(sent, REPEATS.get(_view(path)[0], MOST_REPEATS))


def walk(role: DemoRole, *, each: int = 1, strolls: bool = True) -> None:
    """Every link leads to a page that opens, every form to one that lets her in, and no page sends a query per row.

    Of each view so many pages are opened. Only who strolls follows links from one public page to another.
    """
    client = Client()
    start = client.post(reverse("demo-step", args=[role.key]))["Location"]
    shut = []
    costly = []
    opened = Counter[str]()
    seen: set[str] = set()
    queue = deque([(start, ""), ("/", "")])
    while queue:
        path, on = queue.popleft()
        view, public = _view(path)
        if path in seen or view in PASSED_BY or opened[view] == each:
            continue
        if public and on and not strolls and _view(on)[1]:
            continue
        with statements() as questions:
            answer = client.get(path)
        seen.add(path)
        opened[view] += 1
        if answer.status_code not in {200, 302}:
            shut.append(f"{answer.status_code} {path} on {on}")
        if answer.status_code != 200 or not answer.headers["Content-Type"].startswith("text/html"):
            continue
        if find_repeats(questions) and (again := _repeats(client, path)):
            costly.append(f"{path}: {again}")
        page = Page(path, {}, answer)
        queue += [(link.partition("#")[0], path) for link in page.links()]
        viewer = answer.wsgi_request.viewer
        shut += [
            f"form to {form.action} on {path}"
            for form in page.forms()
            if form.method == "post" and not may_open_url(form.action, viewer)
        ]
    assert not shut, "\n".join(shut)
    assert not costly, "\n".join(costly)
    assert len(opened) > (10 if strolls else 1)
