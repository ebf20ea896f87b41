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


def _serialize_meeting(meeting: Meeting, communities: dict[str, Place]) -> dict[str, Any]:
    community_path = get_community_path(meeting.place_path)
    community = communities.get(community_path)
    return {
        "number": meeting.thread.number,
        "kind": meeting.kind,
        "kind_name": str(meeting.get_kind_display()),
        "title": meeting.title,
        "place": community_path,
        "place_name": community.name if community else "",
        "place_name_en": community.name_en if community else "",
        "room": meeting.room,
        "starts_at": format_local_timestamp(meeting.starts_at),
        "state": meeting.state,
        "convenor": meeting.convenor.name if meeting.convenor else None,
        "convenor_en": meeting.convenor.name_en if meeting.convenor else None,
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
def list_meetings_json(params: Mapping[str, Any], now: datetime) -> ApiResult:
    """Return one page of meetings; the cursor is the register number of the last one returned."""
    limit = params["limit"]
    meetings = Meeting.objects.filter(place_path__startswith=params.get("place", ""))
    meetings = gate.filter_visible(meetings, ANONYMOUS, "export").select_related("thread", "convenor").order_by("-pk")
    if "state" in params:
        meetings = meetings.filter(state=params["state"])

    if "cursor" in params:
        last_meeting_id = Meeting.objects.filter(thread__number=params["cursor"]).values_list("pk", flat=True).first()
        if last_meeting_id is None:
            raise Http404
        meetings = meetings.filter(pk__lt=last_meeting_id)

    # One row more than the limit shows whether there is a next page.
    meetings_and_next = list(meetings[: limit + 1])
    page_meetings = meetings_and_next[:limit]
    next_url = None
    if len(meetings_and_next) > limit:
        next_url = build_next_page_url(PATH, params, page_meetings[-1].thread.number)

    communities = map_communities_by_path()
    items = [_serialize_meeting(meeting, communities) for meeting in page_meetings]
    return ApiResult({"items": items, "next": next_url})


@api_endpoint(
    PATH + "/{number}",
    name="meeting",
    summary=gettext_lazy("会议详情，含议题、出席人数和纪要。"),
    schema=schemas.WHOLE_MEETING,
    parameters=(NUMBER,),
)
def get_meeting_json(params: Mapping[str, Any], now: datetime) -> ApiResult:
    """Return a meeting's public data: agenda, votes, attendance counts and invitees."""
    meetings = Meeting.objects.select_related("thread", "convenor", "place")
    meeting = gate.get_visible_or_404(meetings, ANONYMOUS, "export", thread__number=params["number"])
    page = build_meeting_page(load_meeting_record(meeting), ANONYMOUS, now=now)
    value = {
        **_serialize_meeting(meeting, map_communities_by_path()),
        "notice": meeting.notice,
        "summary": meeting.summary,
        "agenda": [_serialize_agenda_item(topic) for topic in page.topics],
        "present": {
            "total": page.total,
            "by_capacity": [{"capacity": name, "count": count} for name, count in page.present],
        },
        "power": [
            {"name": official.name, "asked": official.asked, "came": official.came, "answer": official.answer}
            for official in page.powers
        ],
    }
    resolution_times = [resolution.thread.changed_at for topic in page.topics for resolution in topic.resolutions]
    return ApiResult(value, changed=max([meeting.thread.changed_at, *resolution_times]))


def _serialize_agenda_item(topic: AgendaItemSummary) -> dict[str, Any]:
    return {
        "order": topic.order,
        "title": topic.item.title,
        "about": topic.item.about or None,
        "disposition": topic.item.disposition,
        "postponed": topic.item.postponed,
        "votes": [_serialize_vote(vote) for vote in topic.votes if not vote.amends],
        "duties": [
            {
                "resolution": progress.duty.resolution.thread.number,
                "what": progress.duty.what,
                "owner": progress.duty.owner.name,
                "owner_en": progress.duty.owner.name_en,
                "due_on": progress.duty.due_on.isoformat(),
                "budget_fen": progress.duty.budget,
                "matter": progress.duty.number or None,
                "done_at": format_local_timestamp(progress.duty.done_at),
            }
            for progress in topic.owed
        ],
    }


def _serialize_vote(vote: CountedMotion) -> dict[str, Any]:
    tally = vote.counted
    return {
        "text": vote.text,
        **{name: getattr(tally, name) for name in ("passed", "entitled", "present", "conflicted", "needed")},
        "channels": [
            {name: getattr(channel_count, name) for name in ("channel", "yes", "no", "abstain", "invalid")}
            for channel_count in tally.counts
        ],
    }
