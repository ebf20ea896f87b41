"""When something goes wrong: what happened, what to do, and nothing is lost."""

from __future__ import annotations

import pytest
from django.contrib.sessions.backends.base import UpdateError
from django.contrib.sessions.exceptions import SessionInterrupted
from django.core.exceptions import RequestDataTooBig, SuspiciousOperation
from django.db import OperationalError
from django.test import Client, RequestFactory
from django.urls import get_resolver

from mulin.portal import errors

pytestmark = pytest.mark.django_db
WORDS = "楼道灯坏了三天 <b>"
SECRET = "secret-843921"


@pytest.mark.parametrize(
    ("code", "view"),
    [
        (400, errors.handle_bad_request),
        (403, errors.handle_forbidden),
        (404, errors.handle_not_found),
        (500, errors.handle_server_error),
    ],
)
def test_urlconf_uses_the_error_handlers(code: int, view: object) -> None:
    assert get_resolver().resolve_error_handler(code) is view


def test_missing_page_is_404(client: Client) -> None:
    response = client.get("/there-is-no-such-page/")
    assert response.status_code == 404
    assert "页面不存在" in response.content.decode()


def test_oversized_request_is_413_and_suspicious_request_is_400(rf: RequestFactory) -> None:
    response = errors.handle_bad_request(rf.get("/"), RequestDataTooBig())
    assert response.status_code == 413
    assert "照片过大" in response.content.decode()

    response = errors.handle_bad_request(rf.get("/"), SuspiciousOperation())
    assert response.status_code == 400


def test_refusal_is_403(rf: RequestFactory) -> None:
    response = errors.handle_forbidden(rf.get("/"), PermissionError())
    assert response.status_code == 403


def test_server_error_page_makes_no_query(rf: RequestFactory, django_assert_num_queries: object) -> None:
    request = rf.get("/")
    request.COOKIES["size"] = "xl"
    with django_assert_num_queries(0):
        response = errors.handle_server_error(request)

    page = response.content.decode()

    assert response.status_code == 500
    assert "系统出错了" in page
    assert "之前提交的内容不受影响" in page
    assert 'data-size="xl"' in page
    assert "tel:" in page


def test_lost_token_gives_the_words_back_but_no_secret() -> None:
    client = Client(enforce_csrf_checks=True)
    fields = {"words": WORDS, "pin": SECRET, "password": SECRET, "csrfmiddlewaretoken": SECRET, "empty": " "}
    response = client.post("/gallery/?q=1", fields, headers={"Referer": "http://testserver/gallery/?q=1"})
    page = response.content.decode()

    assert response.status_code == 403
    assert "楼道灯坏了三天 &lt;b&gt;" in page
    assert "<b>三天" not in page
    assert SECRET not in page
    assert page.count("<textarea") == 1
    assert 'href="http://testserver/gallery/?q=1"' in page


def test_back_link_ignores_a_foreign_referer() -> None:
    client = Client(enforce_csrf_checks=True)
    response = client.post("/gallery/", {"words": WORDS}, headers={"Referer": "http://evil.example/"})
    page = response.content.decode()

    assert "evil.example" not in page
    assert 'href="/gallery/"' in page


@pytest.mark.parametrize(("cause", "status"), [(OperationalError("server closed the connection"), 503), (None, 400)])
def test_session_lost_to_a_database_error_is_503(cause: Exception | None, status: int) -> None:
    """Django raises SessionInterrupted both for a deleted session and for a database error."""
    update_error = UpdateError()
    update_error.__context__ = cause
    try:
        raise SessionInterrupted("gone") from update_error  # noqa: TRY301 - as Django does
    except SessionInterrupted as interruption:
        response = errors.handle_bad_request(RequestFactory().get("/"), interruption)

    assert response.status_code == status
