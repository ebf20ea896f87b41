"""API endpoints for meetings: time, place, agenda and results. Residents are counted, never named."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime
from typing import Any

from django.http import Http404
from django.utils.translation import gettext_lazy

from mulin.apps.deliberation.queries.meeting import (
    AgendaItemSummary,
    CountedMotion,
    build_meeting_page,
    load_meeting_record,
)
from mulin.apps.voice.queries.public_data import format_local_timestamp, map_communities_by_path
from mulin.core import gate
from mulin.core.gate import ANONYMOUS
from mulin.core.meetings.models import Meeting
from mulin.core.places.models import Place
from mulin.core.places.queries import get_community_path
from mulin.portal.api import schemas
from mulin.portal.api.endpoints import ApiResult, Parameter, api_endpoint
from mulin.portal.api.parameters import AFTER_NUMBER, LIMIT, NUMBER, PLACE, build_next_page_url

PATH = "/api/v1/meetings"


def _serialize_meeting(row: Meeting, near: dict[str, Place]) -> dict[str, Any]:
    home = get_community_path(row.place_path)
    place = near.get(home)
    return {
        "number": row.thread.number,
        "kind": row.kind,
        "kind_name": str(row.get_kind_display()),
        "title": row.title,
        "place": home,
        "place_name": place.name if place else "",
        "place_name_en": place.name_en if place else "",
        "room": row.room,
        "starts_at": format_local_timestamp(row.starts_at),
        "state": row.state,
        "convenor": row.convenor.name if row.convenor else None,
        "convenor_en": row.convenor.name_en if row.convenor else None,
    }


@api_endpoint(
    PATH,
    name="meetings",
    summary=gettext_lazy("会议列表，按召集时间倒序。"),
    schema=schemas.build_paginated_list_schema(schemas.MEETING),
    parameters=(
        Parameter("state", "How it stands.", {"enum": [str(value) for value in Meeting.State.values]}),
        PLACE,
        LIMIT,
        AFTER_NUMBER,
    ),
)
def list_meetings_json(given: Mapping[str, Any], now: datetime) -> ApiResult:  # noqa: ARG001
    """Return one page of meetings; the cursor is the register number of the last one returned."""
    limit = given["limit"]
    rows = Meeting.objects.filter(place_path__startswith=given.get("place", ""))
    rows = gate.filter_visible(rows, ANONYMOUS, "export").select_related("thread", "convenor").order_by("-pk")
    if "state" in given:
        rows = rows.filter(state=given["state"])
    if "cursor" in given:
        last = Meeting.objects.filter(thread__number=given["cursor"]).values_list("pk", flat=True).first()
        if last is None:
            raise Http404
        rows = rows.filter(pk__lt=last)
    found = list(rows[: limit + 1])
    near = map_communities_by_path()
    more = build_next_page_url(PATH, given, found[limit - 1].thread.number) if len(found) > limit else None
    return ApiResult({"items": [_serialize_meeting(row, near) for row in found[:limit]], "next": more})


@api_endpoint(
    PATH + "/{number}",
    name="meeting",
    summary=gettext_lazy("会议详情，含议题、出席人数和纪要。"),
    schema=schemas.WHOLE_MEETING,
    parameters=(NUMBER,),
)
def get_meeting_json(given: Mapping[str, Any], now: datetime) -> ApiResult:
    """Return a meeting's public data: agenda, votes, attendance counts and invitees."""
    rows = Meeting.objects.select_related("thread", "convenor", "place")
    row = gate.get_visible_or_404(rows, ANONYMOUS, "export", thread__number=given["number"])
    there = build_meeting_page(load_meeting_record(row), ANONYMOUS, now=now)
    value = {
        **_serialize_meeting(row, map_communities_by_path()),
        "notice": row.notice,
        "summary": row.summary,
        "agenda": [_serialize_agenda_item(topic) for topic in there.topics],
        "present": {
            "total": there.total,
            "by_capacity": [{"capacity": name, "count": count} for name, count in there.present],
        },
        "power": [
            {"name": one.name, "asked": one.asked, "came": one.came, "answer": one.answer} for one in there.powers
        ],
    }
    resolved = [one.thread.changed_at for topic in there.topics for one in topic.resolutions]
    return ApiResult(value, max([row.thread.changed_at, *resolved]))


def _serialize_agenda_item(topic: AgendaItemSummary) -> dict[str, Any]:
    return {
        "order": topic.order,
        "title": topic.item.title,
        "about": topic.item.about or None,
        "disposition": topic.item.disposition,
        "postponed": topic.item.postponed,
        "votes": [_serialize_vote(one) for one in topic.votes if not one.amends],
        "duties": [
            {
                "resolution": one.duty.resolution.thread.number,
                "what": one.duty.what,
                "owner": one.duty.owner.name,
                "owner_en": one.duty.owner.name_en,
                "due_on": one.duty.due_on.isoformat(),
                "budget_fen": one.duty.budget,
                "matter": one.duty.number or None,
                "done_at": format_local_timestamp(one.duty.done_at),
            }
            for one in topic.owed
        ],
    }


def _serialize_vote(vote: CountedMotion) -> dict[str, Any]:
    counted = vote.counted
    return {
        "text": vote.text,
        **{name: getattr(counted, name) for name in ("passed", "entitled", "present", "conflicted", "needed")},
        "channels": [
            {name: getattr(one, name) for name in ("channel", "yes", "no", "abstain", "invalid")}
            for one in counted.counts
        ],
    }
