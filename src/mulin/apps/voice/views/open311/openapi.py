"""The OpenAPI paths of GeoReport v2 in JSON; the XML is at the same URLs with `.xml`."""

from __future__ import annotations

from typing import Any

from mulin.apps.voice.queries import categories
from mulin.apps.voice.views.open311.parsing import MAX_PAGE_SIZE

Schema = dict[str, Any]
_TEXT = {"type": "string"}
_TEXT_OR_NULL = {"type": ["string", "null"]}
_MOMENT = {"type": "string", "format": "date-time"}
_DEGREES = {"type": ["number", "null"]}


def _build_object_schema(**fields: Schema) -> Schema:
    return {"type": "object", "properties": fields, "required": list(fields), "additionalProperties": False}


def _build_array_schema(item: Schema) -> Schema:
    return {"type": "array", "items": item}


_ERRORS = _build_array_schema(_build_object_schema(code={"type": "integer"}, description=_TEXT))
_SERVICE = _build_object_schema(
    service_code=_TEXT,
    service_name=_TEXT,
    description=_TEXT,
    metadata={"type": "boolean"},
    type={"const": "realtime"},
    keywords=_TEXT,
    group=_TEXT,
)
_ATTRIBUTE = _build_object_schema(
    variable={"type": "boolean"},
    code=_TEXT,
    datatype={"enum": ["string", "datetime", "singlevaluelist", "multivaluelist"]},
    required={"type": "boolean"},
    datatype_description=_TEXT_OR_NULL,
    order={"type": "integer"},
    description=_TEXT,
    values=_build_array_schema(_build_object_schema(key=_TEXT, name=_TEXT)),
)
_REQUEST = _build_object_schema(
    service_request_id=_TEXT,
    status={"enum": ["open", "closed"]},
    status_notes=_TEXT,
    service_name=_TEXT,
    service_code=_TEXT,
    description=_TEXT_OR_NULL,
    agency_responsible=_TEXT_OR_NULL,
    service_notice=_TEXT_OR_NULL,
    requested_datetime=_MOMENT,
    updated_datetime=_MOMENT,
    expected_datetime={"type": ["string", "null"], "format": "date-time"},
    address=_TEXT_OR_NULL,
    address_id=_TEXT_OR_NULL,
    zipcode=_TEXT_OR_NULL,
    lat=_DEGREES,
    long=_DEGREES,
    media_url=_TEXT_OR_NULL,
)
_POSTED = _build_object_schema(service_request_id=_TEXT, service_notice=_TEXT, account_id=_TEXT_OR_NULL)
_TOKEN = _build_object_schema(service_request_id=_TEXT, token=_TEXT)


def _build_post_form_schema(service_code: Schema) -> Schema:
    return {
        "type": "object",
        "properties": {
            "api_key": {"type": "string", "minLength": 1},
            "jurisdiction_id": _TEXT,
            "service_code": service_code,
            "lat": {"type": "number", "minimum": -90, "maximum": 90},
            "long": {"type": "number", "minimum": -180, "maximum": 180},
            "address_string": _TEXT,
            "address_id": _TEXT,
            "description": _TEXT,
            **dict.fromkeys(("email", "phone", "first_name", "last_name", "account_id", "device_id"), _TEXT),
            "media_url": _TEXT,
        },
        "required": ["api_key", "service_code"],
    }


def _build_response_spec(description: str, schema: Schema) -> Schema:
    return {"description": description, "content": {"application/json": {"schema": schema}}}


def _build_operation_spec(name: str, summary: str, schema: Schema, *parameters: Schema, status: str = "200") -> Schema:
    error_responses = {
        code: _build_response_spec(description, _ERRORS)
        for code, description in (("400", "Wrong"), ("404", "There is none"))
    }
    return {
        "operationId": f"open311_{name}",
        "tags": ["Open311 GeoReport v2"],
        "summary": summary,
        "parameters": [_build_query_parameter("jurisdiction_id", {"type": "string"}), *parameters],
        "responses": {status: _build_response_spec(summary, schema), **error_responses},
    }


def _build_query_parameter(name: str, schema: Schema) -> Schema:
    """Build an OpenAPI query parameter; by the specification an empty value equals an absent one."""
    return {"name": name, "in": "query", "schema": {"anyOf": [schema, {"const": ""}]}}


def _build_path_parameter(name: str) -> Schema:
    return {"name": name, "in": "path", "required": True, "schema": {"type": "string", "minLength": 1}}


def build_open311_openapi_paths(way: str = "/open311/v2") -> Schema:
    """Return the OpenAPI path items of Open311, with today's categories as service codes."""
    service: Schema = {"type": "string", "enum": list(categories.get_current_category_names())}
    post = _build_operation_spec("post", "Bring in what somebody says.", _build_array_schema(_POSTED), status="201")
    post["requestBody"] = {
        "required": True,
        "content": {"application/x-www-form-urlencoded": {"schema": _build_post_form_schema(service)}},
    }

    for code, description in (("403", "No key, or a wrong one"), ("429", "Too much within a minute")):
        post["responses"][code] = _build_response_spec(description, _ERRORS)
    post["responses"]["200"] = _build_response_spec("The same was sent before", _build_array_schema(_POSTED))

    definition = _build_object_schema(service_code=_TEXT, attributes=_build_array_schema(_ATTRIBUTE))
    return {
        f"{way}/services.json": {
            "get": _build_operation_spec("services", "What one can report.", _build_array_schema(_SERVICE))
        },
        f"{way}/services/{{service_code}}.json": {
            "get": _build_operation_spec(
                "service", "What a service asks besides.", definition, _build_path_parameter("service_code")
            )
        },
        f"{way}/requests.json": {
            "get": _build_operation_spec(
                "requests",
                "Requests, the latest first.",
                _build_array_schema(_REQUEST),
                _build_query_parameter("service_request_id", _TEXT),
                _build_query_parameter("service_code", service),
                _build_query_parameter("start_date", _MOMENT),
                _build_query_parameter("end_date", _MOMENT),
                _build_query_parameter("status", {"enum": ["open", "closed", "open,closed"]}),
                _build_query_parameter("page", {"type": "integer", "minimum": 1, "maximum": 100_000}),
                _build_query_parameter("page_size", {"type": "integer", "minimum": 1, "maximum": MAX_PAGE_SIZE}),
                _build_query_parameter("updated_after", _MOMENT),
                _build_query_parameter("updated_before", _MOMENT),
            ),
            "post": post,
        },
        f"{way}/requests/{{service_request_id}}.json": {
            "get": _build_operation_spec(
                "request", "One request.", _build_array_schema(_REQUEST), _build_path_parameter("service_request_id")
            )
        },
        f"{way}/tokens/{{token}}.json": {
            "get": _build_operation_spec(
                "token", "The number of a token.", _build_array_schema(_TOKEN), _build_path_parameter("token")
            )
        },
    }
