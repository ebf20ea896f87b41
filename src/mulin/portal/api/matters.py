"""API endpoints for matters: a filtered list, one with its commitments and timeline, and all as CSV."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime
from functools import lru_cache
from threading import Lock
from typing import Any, cast

from django.db.models import Q, QuerySet
from django.http import Http404, HttpResponse, StreamingHttpResponse
from django.utils import timezone
from django.utils.cache import get_conditional_response
from django.utils.translation import get_language, gettext_lazy

from mulin.apps.voice.models import Commitment, Matter
from mulin.apps.voice.queries import categories
from mulin.apps.voice.queries.matters import STATES, MatterFilters, list_visible_matters
from mulin.apps.voice.queries.public_data import (
    format_local_timestamp,
    iter_matter_table_rows,
    map_communities_by_path,
    serialize_matter,
    serialize_matters,
)
from mulin.apps.voice.queries.timeline import build_thread_history
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY, mark_as_download
from mulin.core.exports.spreadsheets import stream_csv
from mulin.core.gate import ANONYMOUS
from mulin.core.records.queries import get_latest_register_hash
from mulin.core.web.pages import Request, declare_page_access
from mulin.portal.api import schemas
from mulin.portal.api.endpoints import ApiResult, Parameter, add_cors_headers, api_endpoint, check_api_rate_limit
from mulin.portal.api.parameters import AFTER_NUMBER, LIMIT, NUMBER, PLACE, build_next_page_url

PATH = "/api/v1/matters"
CHUNK = 65536
_ETAG_HASH_LENGTH = 32
_building = Lock()  # requests that come together wait for one build


def _filter_public_matters(params: Mapping[str, Any], now: datetime) -> QuerySet[Matter]:
    filters = MatterFilters(
        state=params.get("state", ""),
        place_path=params.get("place", ""),
        category=params.get("category", ""),
        words=params.get("q", ""),
    )
    matters = gate.filter_visible(list_visible_matters(ANONYMOUS, filters, now=now), ANONYMOUS, "export")
    return matters.order_by("-opened_at", "-pk")


@api_endpoint(
    PATH,
    name="matters",
    summary=gettext_lazy("事项列表，按时间倒序。"),
    schema=schemas.build_paginated_list_schema(schemas.MATTER),
    parameters=(
        Parameter("state", "How it stands.", {"enum": list(STATES)}),
        Parameter("category", "What it is about.", lambda: {"enum": list(categories.get_all_categories())}),
        PLACE,
        Parameter(
            "q",
            "Words in title, description or number.",
            {"type": "string", "minLength": 1, "maxLength": 60, "pattern": r"^[^\u0000-\u001f]+$"},
        ),
        LIMIT,
        AFTER_NUMBER,
    ),
)
def list_matters_json(params: Mapping[str, Any], now: datetime) -> ApiResult:
    """Return one page of public matters; the cursor is the register number of the last one returned."""
    matters = _filter_public_matters(params, now)
    limit = params["limit"]
    if "cursor" in params:
        last_matter = Matter.objects.filter(thread__number=params["cursor"]).values("opened_at", "pk").first()
        if last_matter is None:
            raise Http404
        opened_at = last_matter["opened_at"]
        matters = matters.filter(Q(opened_at__lt=opened_at) | Q(opened_at=opened_at, pk__lt=last_matter["pk"]))

    # One row more than the limit shows whether there is a next page.
    matters_and_next = list(matters[: limit + 1])
    page_matters = matters_and_next[:limit]
    next_url = None
    if len(matters_and_next) > limit:
        next_url = build_next_page_url(PATH, params, page_matters[-1].thread.number)

    communities = map_communities_by_path()
    items = [serialize_matter(matter, communities) for matter in page_matters]
    return ApiResult({"items": items, "next": next_url})


def _serialize_commitment(commitment: Commitment) -> dict[str, Any]:
    first_due_on = commitment.first_on or commitment.due_on
    asked_due_on = None
    if commitment.wanted_on and commitment.asks:  # a requested extension awaits approval
        asked_due_on = commitment.wanted_on.isoformat()

    return {
        "owner": commitment.owner.name,
        "owner_en": commitment.owner.name_en,
        "what": commitment.what,
        "due_on": commitment.due_on.isoformat(),
        "first_due_on": first_due_on.isoformat(),
        "asked_due_on": asked_due_on,
        "promised_at": format_local_timestamp(commitment.promised_at),
        "delivered_at": format_local_timestamp(commitment.delivered_at),
        "dropped_at": format_local_timestamp(commitment.dropped_at),
    }


@api_endpoint(
    PATH + "/{number}",
    name="matter",
    summary=gettext_lazy("事项详情，含承诺和办理记录。"),
    schema=schemas.WHOLE_MATTER,
    parameters=(NUMBER,),
)
def get_matter_json(params: Mapping[str, Any], now: datetime) -> ApiResult:
    """Return a matter's public data, commitments and timeline; a merged one names its successor."""
    matters = Matter.objects.select_related("thread", "holder")
    matter = gate.get_visible_or_404(matters, ANONYMOUS, "export", thread__number=params["number"])
    commitments = (
        Commitment.objects.filter(matter=matter).select_related("owner").order_by("round", "promised_at", "pk")
    )
    value = {
        **serialize_matter(matter, map_communities_by_path()),
        "promises": [_serialize_commitment(commitment) for commitment in commitments],
        "timeline": [
            {
                "seq": entry.seq,
                "at": format_local_timestamp(entry.typed_at or entry.at),
                "verb": entry.verb,
                "who": entry.who,
                "what": entry.what,
                "text": entry.text,
            }
            for entry in build_thread_history(matter.thread)
        ],
        "merged_into": matter.merged_into or None,
    }
    return ApiResult(value, matter.thread.changed_at)


@lru_cache(maxsize=2)
def _build_matters_csv(_etag: str) -> tuple[bytes, ...]:
    """Return the CSV of all matters in chunks, cached in memory so that no withdrawn text stays on disk.

    `_etag` serves only as the cache key.
    """
    matters = serialize_matters(_filter_public_matters({}, timezone.now()))
    content = b"".join(stream_csv(iter_matter_table_rows(matters)))
    return tuple(content[start : start + CHUNK] for start in range(0, len(content), CHUNK))


@declare_page_access(everybody=True, program=True)
def download_matters_csv(request: Request) -> HttpResponse:
    """Return every public matter as an open-data CSV file."""
    now = timezone.now()
    rate_limit_response = check_api_rate_limit(request, now)
    if rate_limit_response is not None:
        return rate_limit_response

    # The tag holds the day, because a place can be renamed without a register entry.
    register_hash = get_latest_register_hash()[:_ETAG_HASH_LENGTH]
    etag = f'W/"{register_hash}-{to_local_date(now)}-{get_language()}"'
    if not_modified_response := get_conditional_response(request, etag=etag):
        not_modified_response["ETag"] = etag
        return add_cors_headers(not_modified_response)

    with _building:
        chunks = _build_matters_csv(etag)

    response = StreamingHttpResponse(chunks, content_type="text/csv; charset=utf-8", headers={"ETag": etag})
    response["Content-Length"] = sum(map(len, chunks))
    mark_as_download(response, f"matters-{to_local_date(now)}.csv", discloses=NOBODY)
    return add_cors_headers(cast("HttpResponse", response))
