"""Logs hold no personal data: a canary is planted wherever it could leak into them."""

from __future__ import annotations

import io
import json
import logging
from collections.abc import Iterator
from typing import Any

import pytest
from django.test import Client, RequestFactory
from django.utils.functional import SimpleLazyObject
from gunicorn.config import Config

from mulin.apps.rounds.models import Table
from mulin.operations.log_format import JsonFormatter
from mulin.operations.logs import classify_visitor
from mulin.operations.serving.gunicorn_server import GunicornLogger
from mulin.portal import context_processors
from tests.apps.rounds.running_tables import create_table
from tests.new_street import NewStreet, street

__all__ = ["street"]
CANARY = "王桂芳13800001234"


class Lines:
    """What a handler with the formatter wrote."""

    def __init__(self) -> None:
        self.stream = io.StringIO()
        self.handler = logging.StreamHandler(self.stream)
        self.handler.setFormatter(JsonFormatter())

    @property
    def text(self) -> str:
        return self.stream.getvalue()

    def all(self) -> list[dict[str, Any]]:
        return [json.loads(line) for line in self.text.splitlines()]


@pytest.fixture
def lines() -> Iterator[Lines]:
    captured = Lines()
    root = logging.getLogger()
    mulin_logger = logging.getLogger("mulin")
    former_level = mulin_logger.level
    root.addHandler(captured.handler)
    mulin_logger.setLevel(logging.INFO)
    yield captured
    root.removeHandler(captured.handler)
    mulin_logger.setLevel(former_level)


def fail() -> None:
    """Raise a chain of two errors with the canary in both messages and in a local variable."""
    try:
        {}[CANARY]
    except KeyError as error:
        canary = CANARY
        raise ValueError(f"no {canary}") from error


def test_exception_is_logged_with_only_its_class_and_frames(lines: Lines) -> None:
    try:
        fail()
    except ValueError:
        logging.getLogger("mulin.anything").exception("it failed for %s at %s", CANARY, 42)

    (line,) = lines.all()

    assert CANARY not in lines.text
    assert line["event"] == "it failed for %s at %s"
    assert line["numbers"] == [42]
    assert [error["class"] for error in line["errors"]] == ["builtins.ValueError", "builtins.KeyError"]
    assert line["errors"][0]["frames"][-1].endswith(" fail")
    assert line["level"] == "ERROR"


def test_a_ready_made_message_of_a_library_is_not_kept(lines: Lines) -> None:
    logging.getLogger("somebody.else").error(f"bad request /?q={CANARY}")  # noqa: G004
    assert lines.all()[0]["event"] == "(not kept)"
    assert CANARY not in lines.text


def test_gunicorn_writes_into_the_same_log_and_no_access_log(lines: Lines) -> None:
    logger = GunicornLogger(Config())
    logger.warning(f"Invalid request from ip=::1: GET /?q={CANARY}")  # noqa: G004
    logger.error("Error handling request %s", f"/?q={CANARY}")
    logger.access_log.info(CANARY)

    assert [line["event"] for line in lines.all()] == ["(not kept)", "Error handling request %s"]
    assert CANARY not in lines.text


@pytest.mark.django_db
def test_one_line_for_a_request_and_nothing_of_what_was_sent(lines: Lines) -> None:
    client = Client(headers={"User-Agent": CANARY, "Referer": f"http://testserver/?q={CANARY}"})
    session = client.session
    session["note"] = CANARY
    session.save()
    client.cookies["plain"] = "canary-cookie"

    response = client.get("/", {"q": CANARY})
    client.post("/slip/", {"number": CANARY, "secret": CANARY})
    client.get(f"/{CANARY}/")
    client.get(f"/t/{CANARY}/")
    client.get("/static/css/mulin.css")
    client.get("/robots.txt")

    # A static file that was served is not logged, so the six requests leave five lines.
    request_lines = [line for line in lines.all() if line["logger"] == "mulin.request"]
    home_line, slip_line, unknown_path_line, thread_line, robots_line = request_lines

    assert CANARY not in lines.text
    assert "canary-cookie" not in lines.text
    assert (home_line["path"], home_line["route"], home_line["status"]) == ("/", "home", 200)
    assert home_line["viewer"] == "passer-by"
    assert home_line["request"] == response["X-Request-ID"]
    assert slip_line["route"] == "voice:slip_door"
    assert (unknown_path_line["path"], unknown_path_line["route"], unknown_path_line["status"]) == ("", "", 404)
    assert (thread_line["path"], thread_line["route"], thread_line["status"]) == ("", "voice:thread", 404)
    assert isinstance(home_line["ms"], int)
    assert robots_line["viewer"] == "passer-by"


def test_logging_does_not_evaluate_the_lazy_viewer(rf: RequestFactory) -> None:
    request = rf.get("/")
    request.viewer = SimpleLazyObject(lambda: pytest.fail("asked"))  # type: ignore[attr-defined]
    assert classify_visitor(request) == ""


@pytest.mark.django_db
def test_error_page_shows_the_request_id_of_the_log(lines: Lines, monkeypatch: pytest.MonkeyPatch) -> None:
    def broken() -> None:
        raise ValueError(CANARY)

    monkeypatch.setattr(context_processors, "get_site_contact", broken)
    client = Client(raise_request_exception=False)
    response = client.get("/", {"q": CANARY})

    assert response.status_code == 500
    request_id = response["X-Request-ID"]
    assert request_id in response.content.decode()
    assert CANARY not in response.content.decode()

    error_line, request_line = lines.all()
    assert error_line["request"] == request_id
    assert request_line["request"] == request_id
    assert error_line["errors"][0]["class"] == "builtins.ValueError"
    assert error_line["errors"][0]["frames"][-1].endswith(" broken")
    assert request_line["status"] == 500
    assert CANARY not in lines.text


@pytest.mark.django_db
@pytest.mark.parametrize(
    ("name", "role", "kind"), [("gh-worker", "worker", "staff"), ("unit-gh-property", None, "unit")]
)
def test_the_kind_of_visitor_is_told_and_not_who_it_is(lines: Lines, name: str, role: str | None, kind: str) -> None:
    from tests.browsers import signed_in
    from tests.world import build_world

    world = build_world()
    signed_in(name, role, world.gh).get("/")

    viewers = [line["viewer"] for line in lines.all() if line["logger"] == "mulin.request"]
    assert viewers == [kind]
    assert name not in lines.text


def test_the_code_of_a_link_is_never_logged(street: NewStreet, lines: Lines) -> None:
    code = "k7m2q9x4"
    create_table(selection="")
    Table.objects.update(link_code=code)

    for path in (f"/rounds/link/{code}/", f"/rounds/link/{code}", f"/help/at/{code}/"):
        Client().get(path)

    requests = [(line["route"], line["path"]) for line in lines.all() if line["event"] == "request"]
    assert requests == [("rounds:reply_by_link", ""), ("", ""), ("care:here", "")]
    assert code not in lines.text
