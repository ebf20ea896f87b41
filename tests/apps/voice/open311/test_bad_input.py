"""Bad requests are refused in the format that the client asked for, and accepted ones are never lost."""

from __future__ import annotations

import re
from collections.abc import Callable
from pathlib import Path

import pytest
from django.core.cache import cache
from django.test import Client as Browser
from pytest_django.live_server_helper import LiveServer

import mulin
from mulin.apps.voice.models import Posted, Voice
from mulin.apps.voice.views.open311 import endpoints
from mulin.core.access.actions import revoke_api_key
from mulin.core.access.models import ApiKey
from mulin.core.gate import SYSTEM
from tests.apps.voice.open311.conftest import INSIDE, create_api_token
from tests.apps.voice.open311.spec import Client
from tests.world import NOON, World

pytestmark = pytest.mark.django_db(transaction=True)
MakeClient = Callable[..., Client]
# Each XML entity expands to the one before it, twice.
BOMB = (
    b'<?xml version="1.0"?><!DOCTYPE a [<!ENTITY b0 "aaaaaaaaaa">'
    + b"".join(b'<!ENTITY b%d "&b%d;&b%d;">' % (n, n - 1, n - 1) for n in range(1, 60))
    + b"]><request>&b59;</request>"
)


@pytest.mark.parametrize(
    ("fields", "status", "error_text"),
    [
        ({"description": "x", **INSIDE}, 400, "service_code"),
        ({"service_code": "no-such", "description": "x", **INSIDE}, 404, "service_code"),
        ({"service_code": "clean", "description": "x"}, 400, "lat"),
        ({"service_code": "clean", "description": "x", "lat": "31.1"}, 400, "long"),
        ({"service_code": "clean", "description": "x", "lat": "95", "long": "10"}, 400, "经纬度"),
        ({"service_code": "clean", "description": "x", "lat": "nan", "long": "10"}, 400, "经纬度"),
        ({"service_code": "clean", "description": "字" * 50_000, **INSIDE}, 400, "50000"),
        ({"service_code": "utilities", "description": "x", **INSIDE}, 400, "attribute[supply]"),
        ({"service_code": "utilities", "attribute[supply]": "beer", **INSIDE}, 400, "attribute[supply]"),
        ({"service_code": "utilities", "attribute[supply]": "gas", "attribute[since]": "昨天", **INSIDE}, 400, "since"),
        ({"service_code": "clean", "jurisdiction_id": "sfgov.org", "description": "x", **INSIDE}, 404, "jurisdiction"),
    ],
)
def test_invalid_field_is_named_in_the_error(
    client_of: MakeClient, fields: dict[str, str], status: int, error_text: str
) -> None:
    answer = client_of(create_api_token()).post(**fields)
    errors = answer.get_valid_body("errors")

    assert answer.status == status
    assert {error["code"] for error in errors} == {status}
    assert any(error_text in error["description"] for error in errors), errors
    assert Voice.objects.count() == 0


def test_all_errors_are_reported_at_once(client_of: MakeClient) -> None:
    answer = client_of(create_api_token()).post(service_code="utilities", lat="x", long="y")
    # One error is for both coordinates, and one for the missing `attribute[supply]` that this service requires.
    assert len(answer.get_valid_body("errors")) == 2


@pytest.mark.parametrize("api_key", ["", "wrong", "\x00", "桂花" * 500])
def test_without_a_good_key_nothing_is_taken(client_of: MakeClient, api_key: str) -> None:
    answer = client_of(api_key).post(service_code="clean", description="x", **INSIDE)

    assert answer.status == 403
    assert answer.get_valid_body("errors")[0]["code"] == 403
    assert Voice.objects.count() == 0


def test_a_revoked_key_is_refused_and_what_it_brought_stays(client_of: MakeClient, town: World) -> None:
    client = client_of(create_api_token())
    accepted_answer = client.post(service_code="clean", description="x", **INSIDE)
    number = accepted_answer.value[0]["service_request_id"]
    revoke_api_key(ApiKey.objects.get(), town.street, by=SYSTEM, now=NOON)

    refused_answer = client.post(service_code="clean", description="y", **INSIDE)

    assert refused_answer.status == 403
    assert client.get(f"requests/{number}").status == 200
    assert not ApiKey.objects.filter(token_mac__contains=client.api_key).exists()


@pytest.mark.parametrize("words", ["🌙🌧️👵🏻", "\x00\x01\x0b坏了\ufffe", "<b>&amp;]]>", " 𠮷野家门口 ", "a" * 20_000])
def test_odd_words_are_kept_and_never_break_the_answer(client_of: MakeClient, words: str) -> None:
    client = client_of(create_api_token(), "v2")
    answer = client.post(service_code="clean", description=words, address_string=words, **INSIDE)

    assert answer.status == 201

    stored_text = Voice.objects.select_related("words").get().words.text
    assert stored_text == words.replace("\x00", "").strip()

    number = answer.get_valid_body("posted")[0]["service_request_id"]
    client.get(f"requests/{number}").get_valid_body("service_requests")
    client.get("requests").get_valid_body("service_requests")


def test_attributes_without_a_description_become_a_voice(client_of: MakeClient) -> None:
    answer = client_of(create_api_token()).post(service_code="utilities", **{"attribute[supply]": "gas"}, **INSIDE)
    assert answer.status == 201
    assert Voice.objects.select_related("words").get().words.text == "水电气\n哪一样：燃气"


@pytest.mark.parametrize(
    ("query", "status"),
    [
        pytest.param({"start_date": "gestern"}, 400, id="no_date"),
        pytest.param({"start_date": "2026-01-01"}, 400, id="no_time_zone"),
        pytest.param(
            {"start_date": "2026-01-01T00:00:00Z", "end_date": "2026-06-01T00:00:00Z"}, 400, id="over_90_days"
        ),
        pytest.param({"start_date": "0001-01-01T00:00:00+14:00"}, 400, id="before_year_1_in_utc"),
        pytest.param(
            {"start_date": "2026-01-01T00:00:00Z", "end_date": "2026-03-01T00:00:00Z"}, 200, id="within_90_days"
        ),
        pytest.param({"status": "solved"}, 400, id="unknown_status"),
        pytest.param({"status": "open,closed"}, 200, id="both_statuses"),
        pytest.param({"service_code": "no-such"}, 404, id="unknown_service"),
        pytest.param({"page": "0"}, 400, id="page_below_1"),
        pytest.param({"page_size": "1001"}, 400, id="page_size_over_1000"),
        pytest.param({"page_size": "0000000019999"}, 400, id="page_size_over_1000_behind_leading_zeros"),
        pytest.param({"page": "²"}, 400, id="superscript_digit"),
        pytest.param({"jurisdiction_id": "BG"}, 200, id="own_jurisdiction"),
        pytest.param({"jurisdiction_id": ""}, 200, id="empty_jurisdiction"),
        pytest.param({"service_request_id": "no,such,\x00numbers"}, 200, id="unknown_numbers"),
        pytest.param({"service_request_id": ",".join(["x"] * 1001)}, 400, id="over_1000_numbers"),
    ],
)
def test_query_parameters_are_validated(client_of: MakeClient, query: dict[str, str], status: int) -> None:
    answer = client_of().get("requests", **query)
    assert answer.status == status

    schema = "errors" if status >= 400 else "service_requests"
    answer.get_valid_body(schema)


@pytest.mark.parametrize(
    "path", ["services/no-such", "requests/GH-2026-000001-0", "tokens/12345", "services/clean.yaml"]
)
def test_unknown_resource_answers_404(client_of: MakeClient, path: str) -> None:
    answer = client_of().get(path)

    assert answer.status == 404
    assert answer.get_valid_body("errors")[0]["code"] == 404


@pytest.mark.parametrize(
    ("accept", "kind"),
    [
        ("application/json", "application/json"),
        ("text/xml", "text/xml"),
        ("<<;;,,q=/%%", "text/xml"),
        ("*/*", "text/xml"),
    ],
)
def test_a_broken_accept_gets_xml(client_of: MakeClient, accept: str, kind: str) -> None:
    answer = client_of().get_without_format("services", accept)
    assert answer.kind == f"{kind}; charset=utf-8"


@pytest.mark.parametrize(
    ("body", "kind"),
    [
        (BOMB, "text/xml"),
        (BOMB, "application/xml"),
        (b'{"service_code": "clean"}', "application/json"),
        (b"--x\r\nbroken", "multipart/form-data; boundary=x"),
        (b"--x\r\nbroken", "multipart/form-data"),
        (b"description=%FF%FE&api_key=%ED%A0%80", "application/x-www-form-urlencoded"),
        (b"description=x", "application/x-www-form-urlencoded; charset=gb18030"),
        (b"&".join(b"a%d=1" % n for n in range(3000)), "application/x-www-form-urlencoded"),
        (b"description=" + b"x" * 6_000_000, "application/x-www-form-urlencoded"),
    ],
)
def test_body_that_is_not_a_form_is_refused(client_of: MakeClient, body: bytes, kind: str) -> None:
    answer = client_of().post_raw(body, kind)
    assert answer.status in {400, 403}
    answer.get_valid_body("errors")


def test_only_lists_and_wechat_messages_are_read_from_xml_and_entities_never() -> None:
    """An XML bomb is harmless where entities are not resolved."""
    reader = re.compile(r"ElementTree|minidom|expat|lxml|xml\.sax\.(?!saxutils)|xmltodict|BeautifulSoup")
    files = {path: path.read_text("utf-8") for path in Path(mulin.__file__).parent.rglob("*.py")}

    assert len(files) > 300

    xml_readers = {path: text for path, text in files.items() if reader.search(text)}
    assert {path.parent.name for path in xml_readers} == {"spreadsheet", "workbook", "notifications"}

    reader_lines = [line for text in xml_readers.values() for line in text.splitlines()]
    parser_lines = [line for line in reader_lines if re.search(r"iterparse\(|XMLParser\(", line)]
    assert parser_lines
    assert all("resolve_entities=False" in line for line in parser_lines)


def test_too_many_a_minute_are_told_to_wait_and_nothing_accepted_is_lost(
    client_of: MakeClient, monkeypatch: pytest.MonkeyPatch
) -> None:
    """A thousand in a minute, at the size of a test."""
    monkeypatch.setattr(endpoints, "POSTS_PER_MINUTE", 12)
    client = client_of(create_api_token())
    other_client = client_of(create_api_token(name="别的程序"))
    answers = [client.post(service_code="clean", description=f"第 {number} 条", **INSIDE) for number in range(30)]
    accepted_numbers = [answer.value[0]["service_request_id"] for answer in answers if answer.status == 201]
    throttled_answers = [answer for answer in answers if answer.status == 429]

    assert len(accepted_numbers) == 12
    assert len(throttled_answers) == 18
    assert {answer.headers["Retry-After"] for answer in throttled_answers} == {"60"}

    throttled_answers[0].get_valid_body("errors")
    assert {*Voice.objects.values_list("thread__number", flat=True)} == {*accepted_numbers}
    assert Posted.objects.count() == 12

    other_answer = other_client.post(service_code="clean", description="我没有多递", **INSIDE)
    assert other_answer.status == 201  # each key has its own limit


def test_browser_session_cannot_post_without_a_key(live_server: LiveServer, town: World) -> None:
    """Without a key nothing is accepted, so another site cannot post with a signed-in user's cookies."""
    cache.clear()
    browser = Browser(enforce_csrf_checks=True)

    response = browser.post("/open311/v2/requests.json", {"service_code": "clean"})
    assert response.status_code == 403

    response = browser.post("/open311/v2/requests.json", {})
    assert "Access-Control-Allow-Origin" not in response.headers
    assert browser.get("/open311/v2/services.json").headers["Access-Control-Allow-Origin"] == "*"
