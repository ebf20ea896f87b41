"""Every page and every form there is, found by walking: the sampled pages, and from them each link to a new address.

A new app joins by its samples (`tests/pages/samples_*.py`), without which its addresses fail a test of their own.
"""

from __future__ import annotations

import hashlib
import io
import os
import re
import shutil
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from datetime import timedelta
from functools import cache, cached_property
from pathlib import Path
from typing import Any
from urllib.parse import parse_qs, quote_plus, urljoin, urlsplit

import lxml.html
import pytest
from django.conf import settings
from django.contrib.auth import HASH_SESSION_KEY, SESSION_KEY, get_user
from django.contrib.sessions.models import Session
from django.core.cache import cache as kept
from django.db import connection, connections, transaction
from django.http import HttpRequest, HttpResponse
from django.test import Client
from django.urls import Resolver404
from django.utils import timezone

from mulin.core.access.models import Login
from mulin.core.access.session_store import SessionStore, hash_session_key
from mulin.core.dates import to_local_date
from mulin.core.web.routes import resolve_route
from tests.pages import samples
from tests.queries import find_repeats, record_statements
from tests.snapshot import Snapshot
from tests.sounds import build_wav
from tests.world import build_jpeg

SOAK = bool(os.environ.get("MULIN_SOAK"))
# `make test-full` builds and walks this world once, on PostgreSQL, which refuses more; `make soak` on SQLite.
WALK = pytest.mark.postgresql if os.environ.get("DATABASE_URL") else pytest.mark.soak
Cookies = dict[str, str]
SHAPES = ("what", "kind", "name", "role", "value")  # arguments that make another page of the same view
TYPED = frozenset(["text", "search", "tel", "email", "url", "textarea"])
# All that a GET may leave: that somebody looked at a resident's data, that a unit has opened its matter, which
# ends the call to it, and that a community has read a circular.
WRITTEN_BY_READING = {"access_look", "voice_dispatch", "voice_nextstep", "circulars_answer"}
WRITING = re.compile(r'(?:INSERT (?:OR \w+ )?INTO|UPDATE|DELETE FROM) "?(\w+)')


@dataclass
class Field:
    """One field of a form as a browser sees it."""

    name: str
    kind: str
    value: str = ""
    options: list[str] = field(default_factory=list)
    names_person: bool = False
    is_required: bool = False


@dataclass
class Form:
    """A form, the page it stands on and the visitor who sees it."""

    page: str
    action: str
    method: str
    multipart: bool
    cookies: Cookies = field(default_factory=dict)
    fields: dict[str, Field] = field(default_factory=dict)

    def __str__(self) -> str:
        return f"{self.method} {self.action} on {self.page} ({', '.join(self.fields)})"


@dataclass
class Page:
    """What one visitor got for one address, and the tables that were written meanwhile."""

    path: str
    cookies: Cookies
    answer: HttpResponse
    sampled: bool = False
    wrote: set[str] = field(default_factory=set)
    repeated_statements: bool = False

    @cached_property
    def tree(self) -> lxml.html.HtmlElement:
        """The parsed document; an empty one for a file or a redirect."""
        is_document = is_html(self.answer) and not self.answer.streaming
        text = self.answer.content.decode() if is_document else ""
        return lxml.html.document_fromstring(text or "<html>")

    def links(self) -> list[str]:
        """Return the addresses on this site that the page links to."""
        targets = (link.get("href", "") for link in self.tree.iter("a"))
        return [urljoin(self.path, target) for target in targets if target.startswith(("/", "?"))]

    def forms(self) -> Iterator[Form]:
        """Yield the page's forms."""
        for form in self.tree.iter("form"):
            target = urljoin(self.path, form.get("action", ""))
            method = form.get("method", "get")
            action = target if method == "post" else urlsplit(target).path  # a GET form replaces the query
            yield Form(
                page=self.path,
                action=action,
                method=method,
                multipart="multipart" in form.get("enctype", ""),
                cookies=self.cookies,
                fields=_read_fields(form),
            )


def _read_fields(form: lxml.html.HtmlElement) -> dict[str, Field]:
    fields: dict[str, Field] = {}
    # the attribute `form` gives a field to another form than the one it stands in
    for element in form.xpath(".//*[not(@form)] | //*[@form = $id]", id=form.get("id", "")):
        name = element.get("name")
        if not name or element.tag not in {"input", "textarea", "select", "button"}:
            continue

        kind = element.get("type", "text") if element.tag == "input" else element.tag
        form_field = fields.setdefault(name, Field(name, kind))
        form_field.names_person = "data-person" in element.attrib
        form_field.is_required = "required" in element.attrib
        if kind in {"radio", "checkbox", "button"}:
            form_field.options.append(element.get("value", "on"))
        elif kind == "textarea":
            form_field.value += element.value.removeprefix("\n")  # browsers drop the first line break of a textarea
        elif kind == "select":
            form_field.options += [option.get("value", "") for option in element.iter("option")]
            selected_values = element.xpath(".//option[@selected]/@value")
            form_field.value = str(selected_values[-1]) if selected_values else ""
        else:
            form_field.value = element.get("value", "")

    return fields


@cache
def identify_page(path: str) -> tuple[str, ...] | None:
    """Return a key for the kind of page at an address, whatever record it shows; None for an unknown address."""
    try:
        route = resolve_route(path)
    except Resolver404:
        return None
    action = parse_qs(urlsplit(path).query).get("do", [])  # each action of a record or list has a page of its own
    shape = [str(route.arguments.get(name, "")) for name in SHAPES]
    return (route.view_name, *shape, *action)


def build_client(cookies: Cookies, **options: Any) -> Client:
    """Return a test client with these cookies."""
    client = Client(**options)
    client.cookies.load(dict(cookies))
    return client


class Ground:
    """The world of the samples, and everything that can be reached in it."""

    def __init__(self, files: Path) -> None:
        kept.clear()
        self.files = files
        for build_rows in samples.WORLD:
            build_rows()

        self.pages: list[Page] = []
        links = self._visit_samples()
        self._follow_links(links)
        self.forms = self._list_distinct_forms()

    def _visit_samples(self) -> list[tuple[str, Cookies]]:
        """Open every sampled page; return their links, each with the cookies of the visitor who saw it.

        A sample may have two functions, which `sample.cookies()` runs with a new client: `sign_in` signs the visitor
        in, and `prepare` does whatever else must come just before the page, such as taking a seat at a counting table.
        Samples with the same two functions have the same visitor.
        """
        links: list[tuple[str, Cookies]] = []
        cookies_by_visitor: dict[object, Cookies] = {}
        initial_session_by_key: dict[str, dict[str, Any]] = {}
        for sample in samples.PAGES:
            path = sample.url()
            visitor = (sample.sign_in, sample.prepare)
            earlier_key = cookies_by_visitor.get(visitor, {}).get(settings.SESSION_COOKIE_NAME)
            # A visitor's session is used again, unless another sample has ended it or `prepare` has to run anew.
            needs_new_session = sample.prepare or not _is_signed_in(earlier_key)
            if needs_new_session:
                cookies_by_visitor[visitor] = sample.cookies()
                session_key = cookies_by_visitor[visitor].get(settings.SESSION_COOKIE_NAME)
                if session_key:
                    initial_session_by_key[session_key] = SessionStore(session_key).load()

            cookies = cookies_by_visitor[visitor]
            links += [(link, cookies) for link in self._visit(path, cookies, sampled=True)]

        # Some samples give out new cards and passwords, which ends earlier sessions. The links and forms that were
        # found in those sessions are still to be used with their cookies, so the sessions are brought back.
        for session_key, session in initial_session_by_key.items():
            _restore_session(session_key, session)
        return links

    def _follow_links(self, links: list[tuple[str, Cookies]]) -> None:
        """Open one page of each kind that the links lead to, and follow its links in turn."""
        seen_pages = {identify_page(page.path) for page in self.pages}
        queue = list(links)
        while queue:
            path, cookies = queue.pop(0)
            page_key = identify_page(path)
            sets_preference = path.startswith(("/size/", "/language/"))
            if page_key is None or page_key in seen_pages or sets_preference:
                continue
            seen_pages.add(page_key)
            queue += [(link, cookies) for link in self._visit(path, cookies, sampled=False)]

    def _visit(self, path: str, cookies: Cookies, *, sampled: bool) -> list[str]:
        """Open a page, add it to `pages` and return its links."""
        with record_statements() as queries:
            response = build_client(cookies, raise_request_exception=False).get(path)
        written_tables = {match[1] for sql in queries if (match := WRITING.match(sql))}
        page = Page(path, cookies, response, sampled, written_tables, bool(find_repeats(queries)))
        self.pages.append(page)
        return page.links()

    def _list_distinct_forms(self) -> list[Form]:
        distinct_forms: dict[tuple[object, ...], Form] = {}
        for page in self.pages:
            for form in page.forms():
                form_key = (form.method, identify_page(form.action), *sorted(form.fields))
                distinct_forms.setdefault(form_key, form)
        return list(distinct_forms.values())

    def posts(self) -> list[Form]:
        """The forms that change something."""
        return [form for form in self.forms if form.method == "post"]

    @cached_property
    def submissions(self) -> list[tuple[Form, HttpResponse]]:
        """Each form with its answer to plausible input and a valid CSRF token. Each is sent once and rolled back."""
        token = build_client({}).get("/say/").cookies["csrf"].value
        submissions = []
        for form in self.posts():
            with self.undone():
                client = build_client({**form.cookies, "csrf": token}, enforce_csrf_checks=True)
                values = {**build_form_values(form), "csrfmiddlewaretoken": token}
                answer = client.post(form.action, values)
            assert answer.status_code != 403, form
            submissions.append((form, answer))

        return submissions

    @property
    def accepted(self) -> list[Form]:
        """The forms that accept plausible input with a valid CSRF token."""
        return [form for form, answer in self.submissions if answer.status_code in {200, 302}]

    def visitors(self) -> list[Cookies]:
        """Return the cookies of each visitor that the samples use, the anonymous one first."""
        cookies_by_visitor: dict[str, Cookies] = {}
        for page in self.pages:
            if page.sampled:
                cookies_by_visitor.setdefault(_identify_visitor(page.cookies), page.cookies)
        return sorted(cookies_by_visitor.values(), key=len)

    @contextmanager
    def undone(self) -> Iterator[None]:
        """Begin with the original media files, and roll the database back afterwards."""
        folder = Path(settings.MEDIA_ROOT)
        if not folder.exists() or _list_file_names(folder) != _list_file_names(self.files):
            shutil.rmtree(folder, ignore_errors=True)
            shutil.copytree(self.files, folder)
        with transaction.atomic():
            yield
            transaction.set_rollback(True)


@contextmanager
def keep_rows_for_module(empty: Snapshot) -> Iterator[None]:
    """Let each test of a module run in a savepoint of the present rows, and empty the database afterwards."""
    with pytest.MonkeyPatch.context() as patch, transaction.atomic():
        patch.setattr(connections["default"], "close", lambda: None)  # Django's test case would, after each test
        yield
        transaction.set_rollback(True)
    empty.restore()


def _is_signed_in(session_key: str | None) -> bool:
    request = HttpRequest()
    request.session = SessionStore(session_key)
    return get_user(request).is_authenticated


def _restore_session(key: str, session: dict[str, Any]) -> None:
    """Store a signed-in session again, so that it is valid even if its login's password has changed since."""
    if SESSION_KEY in session:
        session[HASH_SESSION_KEY] = Login.objects.get(pk=session[SESSION_KEY]).get_session_auth_hash()
        Session.objects.save(hash_session_key(key), session, timezone.now() + timedelta(days=1))


def _list_file_names(folder: Path) -> set[str]:
    return {name for _below, _folders, names in os.walk(folder) for name in names}


def _identify_visitor(cookies: Cookies) -> str:
    """Whose session it is: the login, or the slips in hand."""
    session = Session.objects.filter(pk=hash_session_key(cookies.get(settings.SESSION_COOKIE_NAME, ""))).first()
    if not session:
        return ""

    session_data = session.get_decoded()
    if "_auth_user_id" in session_data:
        return session_data["_auth_user_id"]
    return str(sorted(session_data.items()))


def is_html(answer: HttpResponse) -> bool:
    """Whether a browser would show it as a page."""
    return answer.headers.get("Content-Type", "").startswith("text/html")


def _build_upload(form: Form, field_name: str) -> io.BytesIO:
    if field_name == "recording":
        content = build_wav()
        file_name = "x.wav"
    elif "import" in form.action:
        content = "姓名,门牌\n赵小满,3-201\n".encode()
        file_name = "x.csv"
    else:
        content = build_jpeg()
        file_name = "x.jpg"

    upload = io.BytesIO(content)
    upload.name = file_name
    return upload


def build_form_values(form: Form, **overrides: object) -> dict[str, object]:
    """Return plausible values for every field of the form; keyword arguments replace some of them."""
    today = to_local_date(timezone.now())
    plausible_texts = {
        "phone": "13800001234", "door": "3-201", "birth_year": "1950", "name": "赵小满", "username": "zhaoxiaoman",
        "display_name": "赵小满", "code": "GH9", "about": "", "lat": "", "lon": "", "shape": "", "name_en": "",
        "starts_at": f"{today + timedelta(days=9)}T15:00",
    }  # fmt: skip
    is_resident_form = "hukou_address" in form.fields  # its many optional facts must agree with each other
    values: dict[str, object] = {}
    for form_field in form.fields.values():
        if form_field.kind == "file":
            values[form_field.name] = _build_upload(form, form_field.name)
        elif is_resident_form and form_field.name not in {*plausible_texts, "column-remark", "hukou_address"}:
            values[form_field.name] = form_field.value
        elif form_field.kind == "checkbox":
            values[form_field.name] = form_field.options[0]
        elif form_field.options:
            first_real_option = next((value for value in form_field.options if value), "")
            values[form_field.name] = form_field.value or first_real_option
        elif form_field.kind == "date":
            values[form_field.name] = form_field.value or str(today + timedelta(days=3))
        else:
            values[form_field.name] = form_field.value or plausible_texts.get(form_field.name, "说一句话")

    return {**values, **overrides}


def submit_crawled_form(form: Form, sent: dict[str, object], **options: Any) -> HttpResponse:
    """Send the form as its page would."""
    client = build_client(form.cookies, **options)
    if form.method != "post":
        return client.get(form.action, query_string=_encode_query(sent))
    if form.multipart:
        return client.post(form.action, {name: _encode_multipart_value(value) for name, value in sent.items()})
    content_type = "application/x-www-form-urlencoded"
    return client.post(form.action, _encode_query(sent), content_type=content_type)


def _encode_multipart_value(value: object) -> object:
    """Encode a text here, because the test client cannot encode one that has a lone surrogate.

    The bytes are wrapped in a list, as the client would otherwise iterate over them and send each byte as a value.
    """
    return [value.encode("utf-8", "surrogatepass")] if isinstance(value, str) else value


def _encode_query(values: dict[str, object]) -> str:
    return "&".join(
        f"{_quote_cached(name)}={_quote_cached(value)}" for name, value in values.items() if isinstance(value, str)
    )


@cache
def _quote_cached(text: str) -> str:
    """The same long texts are sent again and again."""
    return quote_plus(text.encode("utf-8", "surrogatepass"))


def compute_table_checksums() -> dict[str, str]:
    """A hash of every row of every table."""
    checksum_by_table = {}
    with connection.cursor() as cursor:
        for table in sorted(connection.introspection.table_names(cursor)):
            cursor.execute(f"SELECT * FROM {connection.ops.quote_name(table)}")  # noqa: S608 - the database's own names
            rows = sorted(repr(row) for row in cursor.fetchall())
            checksum_by_table[table] = hashlib.sha256("\n".join(rows).encode()).hexdigest()
    return checksum_by_table
