"""The `api_endpoint` decorator, whose declaration both parses parameters and feeds the OpenAPI document."""

from __future__ import annotations

import hashlib
import json
import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from datetime import datetime
from functools import wraps
from typing import Any, NamedTuple

from django.conf import settings
from django.core.cache import cache
from django.http import Http404, HttpRequest, HttpResponse, JsonResponse
from django.utils import timezone, translation
from django.utils.cache import get_conditional_response
from django.utils.functional import Promise
from django.utils.http import http_date, quote_etag
from django.utils.translation import gettext as _

from mulin.core.access.actions.api_keys import record_api_key_use
from mulin.core.access.queries import find_api_key_by_token
from mulin.core.access.rate_limits import get_client_ip
from mulin.core.registry import Registry
from mulin.core.web.pages import declare_page_access

REQUESTS_PER_MINUTE = 300  # questions of one address to one server process
_WHOLE_NUMBER = re.compile(r"0|[1-9][0-9]{0,14}")  # at most 15 digits, with no leading zero
_BEARER = re.compile(r"(?i:bearer) +(?P<token>[!-~]{1,200})")  # such as "Bearer abc123"
_DEFAULT_MAX_LENGTH = 200
_ETAG_LENGTH = 32
Schema = Mapping[str, Any]
Text = str | Promise


class BadQuestion(ValueError):  # noqa: N818 - named by what it is
    """An invalid API parameter; the message says which and why."""


@dataclass(frozen=True)
class Parameter:
    """An API query or path parameter with its JSON schema, which is a function if the choices come from data."""

    name: str
    about: str
    shape: Schema | Callable[[], Schema]
    where: str = "query"

    @property
    def schema(self) -> Schema:
        """Return the parameter's current JSON schema."""
        return self.shape() if callable(self.shape) else self.shape


class ApiResult(NamedTuple):
    """An endpoint's JSON value and, for a single resource, the time of its last change."""

    value: Any
    changed: datetime | None = None


EndpointHandler = Callable[[Mapping[str, Any], datetime], ApiResult]


@dataclass(frozen=True)
class Endpoint:
    """The declaration of one API endpoint: path, parameters, response schema and handler.

    With a `scope` it answers only to a key of that scope. With a `body` it takes a POST of such JSON instead of a GET.
    """

    path: str
    name: str
    summary: Text
    parameters: tuple[Parameter, ...]
    schema: Schema
    work: EndpointHandler
    scope: str = ""
    body: Schema | None = None


_endpoints: Registry[str, Endpoint] = Registry()
LANG = Parameter("lang", "Language of the texts.", {"enum": [code for code, _name in settings.LANGUAGES]})


def parse_api_parameter(parameter: Parameter, text: str) -> Any:
    """Validate a parameter's text against its schema and return its value.

    Raises
    ------
    BadQuestion
        It does not fit its schema.
    """
    schema = parameter.schema
    if schema.get("type") == "integer":
        minimum = schema.get("minimum", 0)
        maximum = schema["maximum"]
        if not _WHOLE_NUMBER.fullmatch(text) or not minimum <= int(text) <= maximum:
            message = _("%(name)s 必须是 %(least)s 至 %(most)s 的整数。")
            raise BadQuestion(message % {"name": parameter.name, "least": minimum, "most": maximum})
        return int(text)

    if "enum" in schema and text not in schema["enum"]:
        raise BadQuestion(
            _("%(name)s 只能是：%(values)s") % {"name": parameter.name, "values": "、".join(schema["enum"])}
        )

    is_too_long = len(text) > schema.get("maxLength", _DEFAULT_MAX_LENGTH)
    if is_too_long or not re.search(schema.get("pattern", ""), text):
        raise BadQuestion(_("%(name)s 格式不正确。") % {"name": parameter.name})

    return text


def _parse_request_parameters(
    endpoint: Endpoint, request: HttpRequest, path_values: Mapping[str, str]
) -> dict[str, Any]:
    parsed_values: dict[str, Any] = {}
    for parameter in endpoint.parameters:
        if parameter.where == "path":
            parsed_values[parameter.name] = path_values[parameter.name]
            continue

        values = request.GET.getlist(parameter.name)
        if len(values) > 1:
            raise BadQuestion(_("%(name)s 不能重复。") % {"name": parameter.name})

        if values:
            parsed_values[parameter.name] = parse_api_parameter(parameter, values[0])
        elif "default" in parameter.schema:
            parsed_values[parameter.name] = parameter.schema["default"]

    if endpoint.body is not None:
        try:
            parsed_values["body"] = json.loads(request.body)
        except (ValueError, RecursionError) as error:
            raise BadQuestion(_("%(name)s 格式不正确。") % {"name": "JSON"}) from error

    return parsed_values


def build_error_response(status: int, sentence: str) -> JsonResponse:
    """Return a JSON error response with a status code and a message."""
    return JsonResponse({"error": sentence}, status=status, json_dumps_params={"ensure_ascii": False})


def is_over_rate_limit(request: HttpRequest, now: datetime) -> bool:
    """Count a request and return whether its IP address exceeded this minute's limit in this process."""
    minute = int(now.timestamp()) // 60
    key = f"mulin.api.{get_client_ip(request)}.{minute}"
    cache.add(key, 0, timeout=60)
    try:
        return cache.incr(key) > REQUESTS_PER_MINUTE
    except ValueError:  # the minute ended between the two lines
        return False


def add_cors_headers(response: HttpResponse) -> HttpResponse:
    """Allow any origin to read an API response, which is public and independent of cookies."""
    response["Access-Control-Allow-Origin"] = "*"
    response["Access-Control-Expose-Headers"] = "ETag, Last-Modified, Retry-After"
    response.headers.setdefault("Cache-Control", "no-cache")  # may be kept, and is asked about each time
    return response


def check_api_rate_limit(request: HttpRequest, now: datetime) -> HttpResponse | None:
    """Return a 429 response if the caller is over the rate limit, else None."""
    if not is_over_rate_limit(request, now):
        return None
    response = build_error_response(429, _("请求过于频繁，请一分钟后重试。"))
    response["Retry-After"] = "60"
    return add_cors_headers(response)


def list_endpoints() -> list[Endpoint]:
    """Return the API endpoints in the order of their declaration."""
    return list(_endpoints.values())


def api_endpoint(
    path: str,
    *,
    name: str,
    summary: Text,
    schema: Schema,
    parameters: tuple[Parameter, ...] = (),
    scope: str = "",
    body: Schema | None = None,
) -> Callable[[EndpointHandler], Callable[..., HttpResponse]]:
    """Return a decorator that declares an API endpoint and turns its handler into a view."""

    def decorate_handler(work: EndpointHandler) -> Callable[..., HttpResponse]:
        endpoint = Endpoint(
            path=path,
            name=name,
            summary=summary,
            parameters=(*parameters, LANG),
            schema=schema,
            work=work,
            scope=scope,
            body=body,
        )
        _endpoints.add(name, endpoint)

        @wraps(work)
        def serve_endpoint(request: HttpRequest, **path_values: str) -> HttpResponse:
            now = timezone.now()
            language = request.GET.get("lang", settings.LANGUAGE_CODE)
            if language not in LANG.schema["enum"]:
                language = settings.LANGUAGE_CODE

            with translation.override(language):
                rate_limit_response = check_api_rate_limit(request, now)
                if rate_limit_response is not None:
                    return rate_limit_response
                if scope:
                    return _serve_authenticated_endpoint(endpoint, request, path_values, now)
                return add_cors_headers(_serve_json_endpoint(endpoint, request, path_values, now))

        declare_access = declare_page_access(everybody=True, program=True, get=body is None, post=body is not None)
        return declare_access(serve_endpoint)

    return decorate_handler


def _serve_authenticated_endpoint(
    endpoint: Endpoint, request: HttpRequest, path_values: Mapping[str, str], now: datetime
) -> HttpResponse:
    """Serve an endpoint that needs an API key; no cache and no other origin gets the response.

    The key comes in a header, never in the URL, which is logged.
    """
    bearer_match = _BEARER.fullmatch(request.headers.get("Authorization", ""))
    key = find_api_key_by_token(bearer_match["token"]) if bearer_match else None
    if key is None or key.scope != endpoint.scope:
        response: HttpResponse = build_error_response(401, _("密钥不正确或已作废。"))
        response["WWW-Authenticate"] = "Bearer"
    else:
        record_api_key_use(key, address=get_client_ip(request), now=now)
        response = _serve_json_endpoint(endpoint, request, path_values, now)

    response["Cache-Control"] = "private, no-store"
    return response


def _serve_json_endpoint(
    endpoint: Endpoint, request: HttpRequest, path_values: Mapping[str, str], now: datetime
) -> HttpResponse:
    try:
        answer = endpoint.work(_parse_request_parameters(endpoint, request, path_values), now)
    except BadQuestion as error:
        return build_error_response(400, str(error))
    except Http404:
        return build_error_response(404, _("记录不存在。"))

    body = json.dumps(answer.value, ensure_ascii=False).encode("utf-8", "replace")
    etag = quote_etag(hashlib.sha256(body).hexdigest()[:_ETAG_LENGTH])
    last_modified = int(answer.changed.timestamp()) if answer.changed else None
    response = HttpResponse(body, content_type="application/json")
    response["ETag"] = etag
    if last_modified is not None:
        response["Last-Modified"] = http_date(last_modified)

    return get_conditional_response(request, etag=etag, last_modified=last_modified, response=response) or response
