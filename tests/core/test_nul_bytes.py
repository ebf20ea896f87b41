"""A NUL that reaches PostgreSQL without passing a form."""

from __future__ import annotations

import pytest
from django.core.exceptions import BadRequest
from django.db import DataError
from django.http import HttpRequest, HttpResponse
from django.test import RequestFactory

from mulin.core.web.pages import declare_page_access

pytestmark = pytest.mark.both_databases


@declare_page_access(everybody=True, post=True, program=True)
def raise_data_error(_request: HttpRequest) -> HttpResponse:
    raise DataError


@pytest.mark.parametrize(("sent", "error"), [("话\x00话", BadRequest), ("话%00话", DataError)])
def test_nul_byte_is_a_bad_request_and_other_data_errors_propagate(sent: str, error: type[Exception]) -> None:
    for build_request in (RequestFactory().get, RequestFactory().post):
        with pytest.raises(error):
            raise_data_error(build_request("/", {"matter": ["GH-1", sent]}))
