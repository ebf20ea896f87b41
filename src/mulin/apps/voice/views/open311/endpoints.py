"""The GeoReport v2 views and URLs; with `testing`, everything is validated and nothing is stored."""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime, timedelta
from functools import wraps
from typing import Any

from django.core.exceptions import BadRequest, RequestDataTooBig, SuspiciousOperation, TooManyFieldsSent
from django.db import DatabaseError, InterfaceError
from django.http import HttpResponse, QueryDict
from django.http.multipartparser import MultiPartParserError
from django.urls import URLPattern, path, reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.voice.actions import open311_intake
from mulin.apps.voice.actions.receipts import Receipt
from mulin.apps.voice.queries import categories
from mulin.apps.voice.queries import service_requests as queries
from mulin.apps.voice.queries.emergency_phones import find_current_danger_advice
from mulin.apps.voice.queries.location import LocationMatch
from mulin.apps.voice.queries.service_requests import ServiceRequestFilters
from mulin.apps.voice.rules.open311_services import Open311Service
from mulin.apps.voice.views.open311 import parsing
from mulin.apps.voice.views.open311.responses import (
    TYPES,
    Wrong,
    build_open311_error_response,
    build_open311_response,
    choose_response_format,
    split_format_suffix,
)
from mulin.core.access import rate_limits
from mulin.core.access.models import ApiKey
from mulin.core.access.queries import find_api_key_by_token
from mulin.core.places.models import Place
from mulin.core.places.queries import find_subdistrict
from mulin.core.records.locking import is_transient_error
from mulin.core.refusals import Refusal
from mulin.core.web.pages import Request, declare_page_access

SPECIFICATION = "http://wiki.open311.org/GeoReport_v2"
SERVICES_CHANGED_AT = "2026-11-24T08:00:00+08:00"  # when the services or their questions last changed
POSTS_PER_MINUTE = 60  # posts of one key
TEST_NUMBER_PREFIX = "TEST"
_FORM_CONTENT_TYPES = ("application/x-www-form-urlencoded", "multipart/form-data")
_UNREADABLE_FORM_ERRORS = (BadRequest, SuspiciousOperation, MultiPartParserError)

Method = Callable[..., HttpResponse]


def open311_view(*, post: bool = False) -> Callable[[Method], Method]:
    """Decorate a public, cookieless Open311 view, returning its errors in the requested format.

    The view is called with the request, the sub-district, the response's format ("xml" or "json") and the URL's
    arguments.
    """

    def decorate_view(view: Method) -> Method:
        @wraps(view)
        def serve_with_error_handling(request: Request, *, form: str = "", **url_kwargs: Any) -> HttpResponse:
            url_format = form  # set by the URL patterns that end in .xml or .json
            view_kwargs = {}
            for name, value in url_kwargs.items():
                if name in {"code", "number"}:  # these end the URL, so they carry its .xml or .json
                    view_kwargs[name], url_format = split_format_suffix(value)
                else:
                    view_kwargs[name] = value
            response_format = choose_response_format(request, url_format)

            try:
                subdistrict = _require_subdistrict()
                query = request.GET
                parsing.check_jurisdiction(query.get("jurisdiction_id", "").strip(), subdistrict, request.get_host())
                response = view(request, subdistrict, response_format, **view_kwargs)
            except Wrong as error:
                response = build_open311_error_response(response_format, error)
            except (DatabaseError, InterfaceError) as fault:
                if not is_transient_error(fault):
                    raise
                message = _("存储服务暂时不可用，无法确认是否已保存。请一分钟后原样重试，不会重复登记。")
                response = build_open311_error_response(response_format, Wrong(503, message))

            if response.status_code in {429, 503}:
                response["Retry-After"] = "60"
            if request.method != "POST":
                response["Access-Control-Allow-Origin"] = "*"
            return response

        return declare_page_access(everybody=True, post=post, program=True)(serve_with_error_handling)

    return decorate_view


def _require_subdistrict() -> Place:
    subdistrict = find_subdistrict()
    if subdistrict is None:
        raise Wrong(404, _("尚未设置街道。"))
    return subdistrict


@open311_view()
def show_open311_discovery(request: Request, street: Place, response_format: str) -> HttpResponse:
    """Return the Open311 discovery document, which lists the production and test endpoints."""
    media_types = [content_type.removesuffix("; charset=utf-8") for content_type in TYPES.values()]
    endpoints = [
        {
            "specification": SPECIFICATION,
            "url": request.build_absolute_uri(f"/open311/{api_path}"),
            "changeset": SERVICES_CHANGED_AT,
            "type": kind,
            "formats": media_types,
        }
        for api_path, kind in (("v2", "production"), ("test/v2", "test"))
    ]

    contact = _("%(street)s，值班电话 %(phone)s") if street.phone else _("%(street)s，值班电话未登记")
    discovery = {
        "changeset": SERVICES_CHANGED_AT,
        "contact": contact % {"street": street.name, "phone": street.phone},
        "key_service": _("请向%(street)s的管理员申请 api_key；查询无需密钥。") % {"street": street.name},
        "endpoints": endpoints,
    }
    return build_open311_response(response_format, "discovery", discovery)


def _serialize_service(service: Open311Service) -> dict[str, Any]:
    words = categories.get_all_categories()[service.code].words
    return {
        "service_code": service.code,
        "service_name": categories.get_category_name(service.code),
        "description": str(service.description),
        "metadata": bool(service.attributes),
        "type": "realtime",
        "keywords": ", ".join(words.split()) or str(service.description),
        "group": str(service.group),
    }


@open311_view()
def list_open311_services(request: Request, street: Place, response_format: str, *, testing: bool) -> HttpResponse:
    """List the categories in which a request can be submitted."""
    return build_open311_response(
        response_format,
        "services",
        [_serialize_service(queries.get_open311_service(code)) for code in categories.get_current_category_names()],
    )


@open311_view()
def show_open311_service(
    request: Request, street: Place, response_format: str, *, code: str, testing: bool
) -> HttpResponse:
    """Return an Open311 service's definition, with its extra attributes."""
    service = parsing.get_requested_service(code)
    attributes = [
        {
            "variable": True,
            "code": attribute.code,
            "datatype": attribute.datatype,
            "required": attribute.required,
            "datatype_description": str(attribute.hint) or None,
            "order": order,
            "description": str(attribute.ask),
            "values": [{"key": key, "name": str(name)} for key, name in (attribute.values or {}).items()],
        }
        for order, attribute in enumerate(service.attributes, 1)
    ]
    return build_open311_response(
        response_format, "service_definition", {"service_code": service.code, "attributes": attributes}
    )


@open311_view(post=True)
def list_or_create_open311_requests(
    request: Request, street: Place, response_format: str, *, testing: bool
) -> HttpResponse:
    """List the service requests that match the query, or create one on POST."""
    if request.method == "POST":
        return _create_service_request(request, street, response_format, testing=testing)

    filters = parsing.parse_request_filters(request.GET, now=timezone.now())
    start, stop = parsing.parse_page_range(request.GET)
    return build_open311_response(
        response_format,
        "service_requests",
        queries.serialize_service_requests(queries.filter_service_requests(filters), start=start, stop=stop),
    )


@open311_view()
def show_open311_request(
    request: Request, street: Place, response_format: str, *, number: str, testing: bool
) -> HttpResponse:
    """Return one service request by its number."""
    service_requests = queries.serialize_service_requests(
        queries.filter_service_requests(ServiceRequestFilters(numbers=(number,)))
    )
    if not service_requests:
        raise Wrong(404, _("service_request_id 不存在：%(given)s") % {"given": number[:80]})
    return build_open311_response(response_format, "service_requests", service_requests)


@open311_view()
def resolve_open311_token(
    request: Request, street: Place, response_format: str, *, number: str, testing: bool
) -> HttpResponse:
    """Return the request number for a token; numbers are issued at once, so each is its own token."""
    if not queries.filter_service_requests(ServiceRequestFilters(numbers=(number,))).exists():
        raise Wrong(404, _("token 不存在：%(given)s") % {"given": number[:80]})
    return build_open311_response(
        response_format, "service_requests", [{"service_request_id": number, "token": number}]
    )


def _read_posted_form(request: Request) -> QueryDict:
    """Return the posted form data, rejecting files and any other content type, above all XML."""
    if request.content_type not in _FORM_CONTENT_TYPES:
        raise Wrong(400, _("请使用 application/x-www-form-urlencoded 格式提交。"))
    try:
        post = request.POST
        files = request.FILES
    except (RequestDataTooBig, TooManyFieldsSent) as error:
        raise Wrong(400, _("请求内容过大。")) from error
    except _UNREADABLE_FORM_ERRORS as error:
        raise Wrong(400, _("无法解析表单，请使用 UTF-8 编码。")) from error
    if files:
        raise Wrong(400, _("不支持上传文件，照片请提供网址（media_url）。"))
    return post


def _require_api_key(post: QueryDict, *, testing: bool) -> ApiKey:
    token = parsing.clean_parameter(post.get("api_key", ""))
    if not token:
        raise Wrong(403, _("缺少 api_key。"))
    key = find_api_key_by_token(token)
    if key is None:
        raise Wrong(403, _("api_key 无效或已作废。"))
    if key.scope != ApiKey.Scope.POST and not testing:
        raise Wrong(403, _("该 api_key 仅用于测试，请提交到 /open311/test/v2。"))
    return key


def _describe_location_match(location_match: LocationMatch, subdistrict: Place) -> str:
    notices = {
        LocationMatch.PLACE: "",
        LocationMatch.OUTSIDE: _("该位置不在%(street)s辖区内，暂由街道接收。") % {"street": subdistrict.name},
        LocationMatch.UNKNOWN: _("无法确定所属社区，暂由街道接收。"),
    }
    return notices[location_match]


def _build_receipt_notice(request: Request, receipt: Receipt, location_notice: str, now: datetime) -> str:
    """Tell the sender how to follow the request; advice on a danger comes before everything else."""
    receipt_url = request.build_absolute_uri(reverse("voice:slip_door"))
    message = _(
        "已收到，编号 %(number)s，社区将在一天内查看，节假日顺延。凭编号和查询码 %(secret)s，"
        "可在 %(door)s 查询进度、评价、补充或撤回。"
    )
    message_values = {"number": receipt.voice.thread.number, "secret": receipt.secret, "door": receipt_url}
    notice = location_notice + message % message_values
    if advice := find_current_danger_advice(receipt.voice, now):
        return advice.sentence + _("这里不是报警和急救平台，请不要等社区回复。") + notice
    return notice


def _create_service_request(
    request: Request, subdistrict: Place, response_format: str, *, testing: bool
) -> HttpResponse:
    now = timezone.now()
    post = _read_posted_form(request)
    key = _require_api_key(post, testing=testing)
    is_within_limit = rate_limits.consume_rate_limit_attempt(
        f"open311:{key.uuid}", limit=POSTS_PER_MINUTE, window=timedelta(minutes=1), now=now
    )
    if not is_within_limit:
        raise Wrong(429, _("请求过于频繁，请一分钟后重试。已接收的请求不受影响。"))

    jurisdiction_id = parsing.clean_parameter(post.get("jurisdiction_id", ""))
    parsing.check_jurisdiction(jurisdiction_id, subdistrict, request.get_host())
    submission, location_match = parsing.parse_open311_post(post, subdistrict)
    location_notice = _describe_location_match(location_match, subdistrict)

    try:
        if testing:
            open311_intake.validate_open311_request(service_request=submission, now=now)
            number = f"{TEST_NUMBER_PREFIX}-{submission.print[:12]}"  # `print` is the request's fingerprint
            is_new = True
            notice = location_notice + _("测试通过，未保存任何数据。")
        else:
            receipt, is_new = open311_intake.record_open311_request(service_request=submission, key=key, now=now)
            number = receipt.voice.thread.number
            notice = _build_receipt_notice(request, receipt, location_notice, now)
    except Refusal as refusal:
        raise Wrong(400, str(refusal)) from refusal

    result = {"service_request_id": number, "service_notice": notice, "account_id": None}
    return build_open311_response(response_format, "service_requests", [result], status=201 if is_new else 200)


def _build_xml_and_json_url_patterns(name: str, route: str, view: Method, **url_kwargs: object) -> list[URLPattern]:
    """Return the URL patterns of a collection: bare, `.xml` and `.json`."""
    suffixed_patterns = [
        path(f"{route}.{suffix}", view, {"form": suffix, **url_kwargs}, name=f"{name}_{suffix}") for suffix in TYPES
    ]
    return [path(route, view, url_kwargs, name=name), *suffixed_patterns]


def _build_api_url_patterns(prefix: str, root: str, *, testing: bool) -> list[URLPattern]:
    """Return the URL patterns of the production or the test API; `prefix` begins their names."""
    url_kwargs = {"testing": testing}
    return [
        *_build_xml_and_json_url_patterns(
            f"{prefix}_services", f"{root}/services", list_open311_services, **url_kwargs
        ),
        path(f"{root}/services/<str:code>", show_open311_service, url_kwargs, name=f"{prefix}_service"),
        *_build_xml_and_json_url_patterns(
            f"{prefix}_requests", f"{root}/requests", list_or_create_open311_requests, **url_kwargs
        ),
        path(f"{root}/requests/<str:number>", show_open311_request, url_kwargs, name=f"{prefix}_request"),
        path(f"{root}/tokens/<str:number>", resolve_open311_token, url_kwargs, name=f"{prefix}_token"),
    ]


urlpatterns = [
    *_build_xml_and_json_url_patterns("open311", "open311/discovery", show_open311_discovery),
    *_build_api_url_patterns("open311", "open311/v2", testing=False),
    *_build_api_url_patterns("open311_test", "open311/test/v2", testing=True),
]
