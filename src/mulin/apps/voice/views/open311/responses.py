"""Responses in the two GeoReport v2 formats: XML, the standard, and its JSON mapping by the Spark convention."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping, Sequence
from typing import Any
from xml.sax.saxutils import escape

from django.http import HttpResponse

from mulin.core.refusals import Refusal
from mulin.core.web.pages import Request

XML = "xml"
JSON = "json"
TYPES = {XML: "text/xml; charset=utf-8", JSON: "application/json; charset=utf-8"}
LIST_ITEM_TAGS = {  # what the children of a list are called
    "services": "service",
    "attributes": "attribute",
    "values": "value",
    "service_requests": "request",
    "errors": "error",
    "endpoints": "endpoint",
    "formats": "format",
}
_NOT_XML = re.compile("[^\t\n\r\x20-\ud7ff\ue000-\ufffd\U00010000-\U0010ffff]")  # not even escaped

Row = Mapping[str, Any]


class Wrong(Refusal):
    """An Open311 error: an HTTP status with one or more messages."""

    def __init__(self, status: int, *sentences: str) -> None:
        super().__init__(" ".join(sentences))
        self.status = status
        self.sentences = sentences


def choose_response_format(request: Request, url_format: str = "") -> str:
    """Return the format named in the URL, else JSON if the Accept header asks for it, else XML."""
    if url_format:
        return url_format
    return JSON if "json" in request.headers.get("Accept", "").lower() else XML


def split_format_suffix(name: str) -> tuple[str, str]:
    """Split the last part of a URL into its name and its `xml` or `json` suffix, if it has one.

    >>> split_format_suffix("GH-2026-000123-4.json"), split_format_suffix("shared"), split_format_suffix("shared.yaml")
    (('GH-2026-000123-4', 'json'), ('shared', ''), ('shared.yaml', ''))
    """
    stem, dot, suffix = name.rpartition(".")
    if dot and suffix in TYPES:
        return stem, suffix
    return name, ""


def _format_xml_text(value: Any) -> str:
    if isinstance(value, bool):
        return "true" if value else "false"
    return escape(_NOT_XML.sub("", str(value)))


def render_xml_element(name: str, value: Any) -> str:
    """Render a value, list or mapping as one XML element.

    >>> render_xml_element("formats", ["a", "b"])
    '<formats><format>a</format><format>b</format></formats>'
    >>> render_xml_element("error", {"code": 404, "description": "没有 <这个>"}), render_xml_element("zipcode", None)
    ('<error><code>404</code><description>没有 &lt;这个&gt;</description></error>', '<zipcode/>')
    """
    if value is None or value == "":
        return f"<{name}/>"
    if isinstance(value, Mapping):
        inner = "".join(render_xml_element(key, child) for key, child in value.items())
    elif isinstance(value, list):
        inner = "".join(render_xml_element(LIST_ITEM_TAGS[name], child) for child in value)
    else:
        inner = _format_xml_text(value)
    return f"<{name}>{inner}</{name}>"


def build_open311_response(form: str, root: str, value: Row | Sequence[Row], *, status: int = 200) -> HttpResponse:
    """Build an Open311 response in XML or JSON; in JSON the root has no name."""
    if form == JSON:
        body = json.dumps(value, ensure_ascii=False)
    else:
        body = '<?xml version="1.0" encoding="UTF-8"?>\n' + render_xml_element(root, value)
    response = HttpResponse(body.encode("utf-8", "replace"), content_type=TYPES[form], status=status)
    response["X-Content-Type-Options"] = "nosniff"
    return response


def build_open311_error_response(form: str, wrong: Wrong) -> HttpResponse:
    """Build an Open311 response that lists all of an error's messages."""
    rows = [{"code": wrong.status, "description": sentence} for sentence in wrong.sentences]
    return build_open311_response(form, "errors", rows, status=wrong.status)
