"""GeoReport v2 as the specification has it, and a client made from it alone: nothing here comes from `mulin`.

Source: http://wiki.open311.org/GeoReport_v2, /Service_Discovery and /JSON_and_XML_Conversion (Spark convention).
"""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any
from urllib.error import HTTPError
from urllib.parse import urlencode
from urllib.request import ProxyHandler, Request, build_opener
from xml.etree import ElementTree as ET

import jsonschema_rs

W3 = r"^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(Z|[+-]\d\d:\d\d)$"  # a date and time in the W3C format
CONTAINERS = {"services", "attributes", "values", "service_requests", "errors", "endpoints", "formats"}
_TEXT = {"type": "string", "minLength": 1}
_OPTIONAL_TEXT = {"type": ["string", "null"]}
_BOOLEAN = {"type": "boolean"}


def _build_object_schema(**fields: Any) -> dict[str, Any]:
    """Exactly these fields: the specification asks for no foreign tags."""
    return {"type": "object", "properties": fields, "required": list(fields), "additionalProperties": False}


def _build_list_schema(item: dict[str, Any]) -> dict[str, Any]:
    return {"type": "array", "items": item}


_MOMENT = {"type": "string", "pattern": W3}
SCHEMAS: dict[str, dict[str, Any]] = {
    "services": _build_list_schema(
        _build_object_schema(
            service_code=_TEXT,
            service_name=_TEXT,
            description=_TEXT,
            metadata=_BOOLEAN,
            type={"enum": ["realtime", "batch", "blackbox"]},
            keywords=_OPTIONAL_TEXT,
            group=_OPTIONAL_TEXT,
        )
    ),
    "service_definition": _build_object_schema(
        service_code=_TEXT,
        attributes=_build_list_schema(
            _build_object_schema(
                variable=_BOOLEAN,
                code=_TEXT,
                datatype={"enum": ["string", "number", "datetime", "text", "singlevaluelist", "multivaluelist"]},
                required=_BOOLEAN,
                datatype_description=_OPTIONAL_TEXT,
                order={"type": "integer", "minimum": 1},
                description=_TEXT,
                values=_build_list_schema(_build_object_schema(key=_TEXT, name=_TEXT)),
            )
        ),
    ),
    "service_requests": _build_list_schema(
        _build_object_schema(
            service_request_id=_TEXT,
            status={"enum": ["open", "closed"]},
            status_notes=_OPTIONAL_TEXT,
            service_name=_TEXT,
            service_code=_TEXT,
            description={"type": ["string", "null"], "maxLength": 4000},
            agency_responsible=_OPTIONAL_TEXT,
            service_notice=_OPTIONAL_TEXT,
            requested_datetime=_MOMENT,
            updated_datetime=_MOMENT,
            expected_datetime={"anyOf": [_MOMENT, {"type": "null"}]},
            address=_OPTIONAL_TEXT,
            address_id=_OPTIONAL_TEXT,
            zipcode=_OPTIONAL_TEXT,
            lat={"type": ["number", "null"], "minimum": -90, "maximum": 90},
            long={"type": ["number", "null"], "minimum": -180, "maximum": 180},
            media_url=_OPTIONAL_TEXT,
        )
    ),
    "posted": _build_list_schema(
        _build_object_schema(service_request_id=_TEXT, service_notice=_OPTIONAL_TEXT, account_id=_OPTIONAL_TEXT)
    ),
    "token": _build_list_schema(_build_object_schema(service_request_id=_TEXT, token=_TEXT)),
    "errors": {**_build_list_schema(_build_object_schema(code={"type": "integer"}, description=_TEXT)), "minItems": 1},
    "discovery": _build_object_schema(
        changeset=_TEXT,
        contact=_TEXT,
        key_service=_TEXT,
        endpoints=_build_list_schema(
            _build_object_schema(
                specification={"const": "http://wiki.open311.org/GeoReport_v2"},
                url={"type": "string", "pattern": "^https?://"},
                changeset=_TEXT,
                type={"enum": ["production", "test"]},
                formats=_build_list_schema({"enum": ["text/xml", "application/json"]}),
            )
        ),
    ),
}
_NUMBERS = {"lat", "long"}
_INTEGERS = {"code": {"errors"}, "order": {"attributes"}}  # a tag, and the containers in which it is an integer
_BOOLEANS = {"metadata", "variable", "required"}


def convert_xml_to_json(element: ET.Element, container: str = "") -> Any:
    """XML to JSON by the Spark convention; types as the fields' descriptions have them."""
    if element.attrib:
        raise AssertionError(f"attributes on {element.tag}: the specification has none")

    if element.tag in CONTAINERS:
        if len({child.tag for child in element}) > 1:
            raise AssertionError(f"{element.tag} holds more than one kind of child")
        return [convert_xml_to_json(child, element.tag) for child in element]

    if len(element):
        return {child.tag: convert_xml_to_json(child, container) for child in element}

    text = element.text
    if text is None:
        return None
    if element.tag in _BOOLEANS:
        return {"true": True, "false": False}[text]
    if element.tag in _NUMBERS:
        return float(text)

    is_integer = container in _INTEGERS.get(element.tag, ())
    return int(text) if is_integer else text


@dataclass(frozen=True)
class Reply:
    """What a server answered."""

    status: int
    kind: str
    headers: Mapping[str, str]
    body: bytes
    root: str
    value: Any

    def get_valid_body(self, schema: str) -> Any:
        """The answer, if it is what the specification says."""
        jsonschema_rs.Draft202012Validator(SCHEMAS[schema]).validate(self.value)
        return self.value


class Client:
    """Speaks GeoReport v2 over a real connection."""

    def __init__(self, endpoint: str, form: str = "json", api_key: str = "") -> None:
        self.endpoint = endpoint.rstrip("/")
        self.form = form
        self.api_key = api_key
        self._opener = build_opener(ProxyHandler({}))

    def _ask(self, url: str, data: bytes | None = None, headers: Mapping[str, str] | None = None) -> Reply:
        request = Request(url, data=data, headers=dict(headers or {}))  # noqa: S310 - loopback
        try:
            response = self._opener.open(request, timeout=20)
        except HTTPError as error:
            response = error

        with response:
            body = response.read()
            content_type = response.headers["Content-Type"]
            response_headers = dict(response.headers.items())
            status = response.status

        if content_type == "text/xml; charset=utf-8":
            if not body.startswith(b'<?xml version="1.0" encoding="UTF-8"?>'):
                raise AssertionError("no XML declaration")
            element = ET.fromstring(body.decode("utf-8"))  # noqa: S314 - our own server
            return Reply(status, content_type, response_headers, body, element.tag, convert_xml_to_json(element))

        if content_type == "application/json; charset=utf-8":
            return Reply(status, content_type, response_headers, body, root="", value=json.loads(body.decode("utf-8")))

        raise AssertionError(f"{content_type} is neither of the two formats")

    def get(self, path: str, **query: str) -> Reply:
        """GET a resource in the client's format."""
        query_string = f"?{urlencode(query)}" if query else ""
        return self._ask(f"{self.endpoint}/{path}.{self.form}{query_string}")

    def get_without_format(self, path: str, accept: str) -> Reply:
        """GET a resource without a format in its address."""
        return self._ask(f"{self.endpoint}/{path}", headers={"Accept": accept})

    def post(self, *pairs: tuple[str, str], **fields: str) -> Reply:
        """POST a service request."""
        all_fields: Sequence[tuple[str, str]] = [("api_key", self.api_key), *fields.items(), *pairs]
        content_type = "application/x-www-form-urlencoded; charset=utf-8"
        return self._ask(
            f"{self.endpoint}/requests.{self.form}", urlencode(all_fields).encode(), {"Content-Type": content_type}
        )

    def post_raw(self, body: bytes, kind: str) -> Reply:
        """POST anything at all."""
        return self._ask(f"{self.endpoint}/requests.{self.form}", body, {"Content-Type": kind})
