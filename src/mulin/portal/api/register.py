"""The API endpoint for the register's public entries, with the hashes that chain them."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime
from typing import Any

from django.utils.translation import gettext_lazy

from mulin.apps.voice.queries.public_data import format_local_timestamp
from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.records.entry_text import describe_entry, get_resident_label
from mulin.core.records.queries import list_register_entries
from mulin.core.records.writing import parse_entry_rows
from mulin.portal.api import schemas
from mulin.portal.api.endpoints import ApiResult, Parameter, api_endpoint
from mulin.portal.api.parameters import LIMIT, build_next_page_url

PATH = "/api/v1/register"
BEFORE = Parameter(
    "cursor",
    "Begin before the line of this number.",
    {"type": "integer", "minimum": 1, "maximum": 999_999_999_999},
)


@api_endpoint(
    PATH,
    name="register",
    summary=gettext_lazy("公开台账，按时间倒序。仅含操作记录，不含反映内容。"),
    schema=schemas.build_paginated_list_schema(schemas.LINE),
    parameters=(LIMIT, BEFORE),
)
def list_register_entries_json(given: Mapping[str, Any], now: datetime) -> ApiResult:  # noqa: ARG001
    """Return one page of register entries, newest first; their sequence numbers have no gaps."""
    rows = list_register_entries()
    limit = given["limit"]
    if "cursor" in given:
        rows = rows.filter(seq__lt=given["cursor"])
    found = list(rows[:limit])
    lines = parse_entry_rows(found)
    told = get_public_actor_names({line.actor for line in lines})
    items = [
        {
            "seq": row.seq,
            "at": format_local_timestamp(row.at),
            "number": row.thread.number,
            "kind": row.thread.kind,
            "verb": row.verb,
            "who": told.get(line.actor) or get_resident_label(line),
            "what": describe_entry(row.thread.kind, line)[0],
            "previous": row.previous,
            "hash": row.hash,
        }
        for row, line in zip(found, lines, strict=True)
    ]
    more = build_next_page_url(PATH, given, found[-1].seq) if found and found[-1].seq > 1 else None
    return ApiResult({"items": items, "next": more})
