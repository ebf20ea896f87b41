"""The API endpoint for the register's public entries, with the hashes that chain them."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime
from typing import Any

from django.utils.translation import gettext_lazy

from mulin.apps.culture.queries.officer_names import map_officer_names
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
def list_register_entries_json(params: Mapping[str, Any], now: datetime) -> ApiResult:
    """Return one page of register entries, newest first; their sequence numbers have no gaps."""
    entries = list_register_entries()
    limit = params["limit"]
    if "cursor" in params:
        entries = entries.filter(seq__lt=params["cursor"])

    page_entries = list(entries[:limit])
    lines = parse_entry_rows(page_entries)
    actor_names = get_public_actor_names({line.actor for line in lines})
    officer_names = map_officer_names(page_entries)
    items = []
    for entry, line in zip(page_entries, lines, strict=True):
        headline, _text = describe_entry(entry.thread.kind, line)
        public_name = actor_names.get(line.actor) or officer_names.get(entry.seq)
        items.append(
            {
                "seq": entry.seq,
                "at": format_local_timestamp(entry.at),
                "number": entry.thread.number,
                "kind": entry.thread.kind,
                "verb": entry.verb,
                "who": public_name or get_resident_label(line, entry.thread.kind),
                "what": headline,
                "previous": entry.previous,
                "hash": entry.hash,
            }
        )

    next_url = None
    if page_entries and page_entries[-1].seq > 1:  # entry 1 is the oldest
        next_url = build_next_page_url(PATH, params, page_entries[-1].seq)
    return ApiResult({"items": items, "next": next_url})
