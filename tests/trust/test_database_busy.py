"""The database is locked, or hangs up, during a save: the error page carries what was typed."""

from __future__ import annotations

import html
import re
import sqlite3
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any

import psycopg
import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import OperationalError, connection
from django.test import Client, RequestFactory

from mulin.apps.voice.actions import intake
from mulin.apps.voice.models import Voice
from mulin.core.records import checks
from mulin.portal import errors
from tests.apps.voice.open311.conftest import INSIDE, build_outlined_world, create_api_token
from tests.browsers import signed_in
from tests.trust.crawler import compute_table_checksums
from tests.world import World, build_jpeg

pytestmark = [pytest.mark.django_db(transaction=True), pytest.mark.both_databases]
WORDS = "三楼的扶手松了，\r\n一只手扶不住 <b>"
HIDDEN = re.compile(r'<input type="hidden" name="([^"]*)" value="([^"]*)"')


@pytest.fixture
def world() -> World:
    return build_outlined_world()


@contextmanager
def lock_database() -> Iterator[None]:
    """Hold a write lock on another connection, and let ours wait for it only briefly."""
    if connection.vendor == "sqlite":
        other_connection = sqlite3.connect(connection.settings_dict["NAME"], isolation_level=None)
        other_connection.execute("BEGIN IMMEDIATE")
        connection.cursor().execute("PRAGMA busy_timeout = 30")
    else:
        parameters = connection.get_connection_params()
        names = ("dbname", "user", "password", "host", "port")
        given_parameters = {name: parameters[name] for name in names if parameters.get(name)}
        other_connection = psycopg.connect(**given_parameters)
        other_connection.execute("LOCK TABLE records_chain, voice_voice, access_attempt IN EXCLUSIVE MODE")
        connection.cursor().execute("SET lock_timeout = '30ms'")

    try:
        yield
    finally:
        other_connection.close()
        connection.close()  # so that the next request has the usual timeout


@contextmanager
def drop_connection() -> Iterator[None]:
    """The database hangs up in the middle of the action."""
    original_record_voice = intake.record_voice

    def record(**arguments: Any) -> Any:
        if connection.vendor == "sqlite":
            connection.connection.set_progress_handler(lambda: 1, 1)  # SQLite aborts when the handler returns non-zero
        else:
            connection.cursor().execute("SELECT pg_terminate_backend(pg_backend_pid())")
        return original_record_voice(**arguments)

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(intake, "record_voice", record)
        yield
    connection.close()


def _find_text_between(text: str, start: str, end: str) -> str:
    """Return what stands between the first `start` and the next `end`; nothing if `start` is missing."""
    _before, _start, rest = text.partition(start)
    between, _end, _after = rest.partition(end)
    return between


def read_carried_form(page: str) -> tuple[str, dict[str, str]]:
    """Return the address and the fields of the form that the page offers to send again."""
    form = _find_text_between(page, '<form method="post"', "</form>")
    address = _find_text_between(form, 'action="', '"')
    fields = {html.unescape(name): html.unescape(value) for name, value in HIDDEN.findall(form)}
    return html.unescape(address), fields


def compute_checksums_without_attempts() -> dict[str, Any]:
    return {table: value for table, value in compute_table_checksums().items() if table != "access_attempt"}


@pytest.mark.parametrize("trouble", [lock_database, drop_connection])
@pytest.mark.parametrize(("language", "notice"), [("zh-hans", "已填内容仍保留"), ("en", "your answers have been kept")])
def test_what_was_typed_is_sent_again_by_one_press(
    world: World, trouble: Callable[[], Any], language: str, notice: str
) -> None:
    client = Client(enforce_csrf_checks=True, raise_request_exception=False)
    client.cookies["language"] = language
    client.get("/say/")
    typed_fields = {"community": str(world.gh.pk), "words": WORDS, "kind": "idea", "name": "王阿姨", "key": "k1"}
    checksums_before = compute_checksums_without_attempts()
    with trouble():
        response = client.post("/say/", {**typed_fields, "csrfmiddlewaretoken": client.cookies["csrf"].value})

    page = response.content.decode()

    assert response.status_code == 503
    assert response["Retry-After"] == "60"
    assert response["Cache-Control"] == "private, no-store"
    assert notice in page
    assert html.escape(WORDS) in page
    assert "Traceback" not in page
    assert compute_checksums_without_attempts() == checksums_before

    address, fields = read_carried_form(page)
    assert {name: fields[name] for name in typed_fields} == typed_fields

    first_resend = client.post(address, fields)
    second_resend = client.post(address, fields)

    assert first_resend.status_code == 302
    assert second_resend.status_code == 302, "the same form twice"

    voice = Voice.objects.select_related("words").get()
    assert voice.words.text == WORDS.replace("\r\n", "\n")
    assert list(checks.run_integrity_checks()) == []


def test_reading_goes_on_while_another_writes(world: World) -> None:
    with lock_database():
        response = Client(raise_request_exception=False).get("/matters/")

    assert response.status_code == 200


def test_carried_form_drops_secrets_keeps_files_and_says_so(world: World) -> None:
    client = signed_in("unit-gh-property", None, world.gh)
    client.raise_request_exception = False
    with lock_database():
        visitor = Client(raise_request_exception=False)
        slip_response = visitor.post("/slip/", {"number": "GH-2026-000001-2", "secret": "7K3Q9XHB"})
        files = {"photos": SimpleUploadedFile("x.jpg", build_jpeg())}
        report_response = client.post("/unit/say/", {"text": "水管换好了", "key": "k2", **files})

    slip_page = slip_response.content.decode()
    _address, slip_fields = read_carried_form(slip_page)

    assert slip_response.status_code == 503
    assert slip_fields.get("number") == "GH-2026-000001-2"
    assert "7K3Q9XHB" not in slip_page
    assert "密码和各类验证码不会保留" in slip_page

    report_page = report_response.content.decode()
    _address, report_fields = read_carried_form(report_page)

    assert report_fields["text"] == "水管换好了"
    assert "您选择的照片或文件已保留" in report_page


def test_a_form_of_another_site_is_not_carried(rf: RequestFactory) -> None:
    """The form has no valid CSRF token, so carrying it would let another site submit it through our page."""
    request = rf.post("/say/", {"words": "替您写好的", "csrfmiddlewaretoken": "x" * 32})
    with lock_database():
        try:
            Voice.objects.update(kind="idea")
        except OperationalError:
            page = errors.handle_server_error(request).content.decode()

    assert read_carried_form(page) == ("", {})
    assert "请一分钟后重试" in page
    assert "替您写好的" in page


def test_programming_error_is_500_and_not_reported_as_busy(rf: RequestFactory) -> None:
    response = None

    try:
        connection.cursor().execute("SELECT 1 FROM no_such_table")
    except Exception:  # noqa: BLE001 - each database names it differently
        response = errors.handle_server_error(rf.post("/say/", {"words": "话"}))  # it reads the current exception

    assert response is not None
    assert response.status_code == 500


def test_a_program_is_told_in_its_own_format(world: World) -> None:
    key = create_api_token()
    with lock_database():
        response = Client(raise_request_exception=False).post(
            "/open311/v2/requests.json", {"api_key": key, "service_code": "clean", "description": "x", **INSIDE}
        )

    assert response.status_code == 503
    assert response.json()[0]["code"] == 503
    assert response["Retry-After"] == "60"
