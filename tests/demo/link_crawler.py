"""A crawler that follows every link shown to one of the demo's roles."""

from __future__ import annotations

from collections import Counter, deque
from functools import cache

from django.test import Client
from django.urls import reverse

from mulin.core.gate import ANONYMOUS, Viewer
from mulin.core.web.pages import may_open_url
from mulin.core.web.routes import resolve_route
from mulin.demo.start_page import DemoRole
from tests.queries import MOST_REPEATS, find_repeats, record_statements
from tests.trust.crawler import Page

ALLOWED_REPEATS = {
    "desk": 4,  # each kind of task has its query, and four kinds list setbacks
    "tasks": 4,  # the same list
    "nearby:standing": 5,  # it asks for the map of today and of four quarters before
    "people:person": 4,  # it logs one look each for the person's record, care, ethnicity and marks
}
SKIPPED_VIEWS = {"demo-step", "set-language", "set-size"}  # these change the visitor's role or settings


@cache
def _resolve_view(path: str) -> tuple[str, bool]:
    """Return the view's name and whether it is public. Cached, as most links are on every page."""
    view_name = resolve_route(path).view_name
    return view_name, may_open_url(path, ANONYMOUS)


def _find_repeated_queries(client: Client, path: str) -> dict[str, int]:
    """Return the queries that a second request repeats; the first also fills the shared caches."""
    with record_statements() as queries:
        client.get(path)
    view_name, _is_public = _resolve_view(path)
    return find_repeats(queries, ALLOWED_REPEATS.get(view_name, MOST_REPEATS))


def _is_link_between_public_pages(path: str, referrer: str) -> bool:
    """`referrer` is the page that links to `path`, and empty for a starting page."""
    _view_name, is_public = _resolve_view(path)
    if not is_public or not referrer:
        return False
    _referrer_view, referrer_is_public = _resolve_view(referrer)
    return referrer_is_public


def _list_forbidden_form_actions(page: Page, viewer: Viewer) -> list[str]:
    """Return the addresses that the page's forms post to and the viewer may not open."""
    return [form.action for form in page.forms() if form.method == "post" and not may_open_url(form.action, viewer)]


def crawl_links(role: DemoRole, *, each: int = 1, strolls: bool = True) -> None:
    """Assert that every link opens, every form admits the role, and no page sends a query per row.

    Of every view, `each` pages are opened. Links between public pages are followed only if `strolls` is true.
    """
    client = Client()
    start_path = client.post(reverse("demo-step", args=[role.key]))["Location"]

    access_failures = []
    query_failures = []
    pages_per_view = Counter[str]()
    seen_paths: set[str] = set()
    queue = deque([(start_path, ""), ("/", "")])  # a path, and the page that links to it

    while queue:
        path, referrer = queue.popleft()
        view_name, _is_public = _resolve_view(path)
        if path in seen_paths or view_name in SKIPPED_VIEWS or pages_per_view[view_name] == each:
            continue
        if not strolls and _is_link_between_public_pages(path, referrer):
            continue

        with record_statements() as queries:
            response = client.get(path)

        seen_paths.add(path)
        pages_per_view[view_name] += 1
        if response.status_code not in {200, 302}:
            access_failures.append(f"{response.status_code} {path} on {referrer}")

        if response.status_code != 200 or not response.headers["Content-Type"].startswith("text/html"):
            continue

        # Only a page that seems to repeat queries is requested again, to see whether it does so with filled caches.
        if find_repeats(queries):
            repeated_queries = _find_repeated_queries(client, path)
            if repeated_queries:
                query_failures.append(f"{path}: {repeated_queries}")

        page = Page(path, {}, response)
        for link in page.links():
            linked_path, _hash, _fragment = link.partition("#")
            queue.append((linked_path, path))

        forbidden_actions = _list_forbidden_form_actions(page, response.wsgi_request.viewer)
        access_failures += [f"form to {action} on {path}" for action in forbidden_actions]

    assert not access_failures, "\n".join(access_failures)
    assert not query_failures, "\n".join(query_failures)

    too_few_views = 10 if strolls else 1
    assert len(pages_per_view) > too_few_views
