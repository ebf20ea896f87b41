"""Voices and matters as public Open311 (GeoReport) service requests, one per register number.

A waiting voice is open and has no description. A linked one shows what its matter's page shows: a
worker's title and description, never a speaker's words, name or door.

A matter takes over the thread, and so the number, of its first voice. That thread's `kind` then changes from "voice"
to "matter".
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from decimal import Decimal
from typing import Any

from django.db.models import Exists, OuterRef, Q, QuerySet
from django.utils.translation import gettext as _

from mulin.apps.voice.models import Matter, Posted, Voice, VoiceLink
from mulin.apps.voice.queries import categories
from mulin.apps.voice.queries.pagination import slice_by_primary_keys
from mulin.apps.voice.queries.public_data import format_local_timestamp
from mulin.apps.voice.queries.public_steps import build_public_progress_steps
from mulin.apps.voice.rules.matter import LIVE, Phase
from mulin.apps.voice.rules.open311_services import (
    LOCAL_SERVICE_GROUP,
    SERVICES,
    Open311Service,
    describe_service_attributes,
)
from mulin.core import gate
from mulin.core.clock import is_today_doubted
from mulin.core.gate import ANONYMOUS
from mulin.core.places.geometry import E7
from mulin.core.places.models import Place
from mulin.core.places.queries import get_community_path
from mulin.core.places.real_points import find_real_point

OPEN = "open"
CLOSED = "closed"
ENDED_VOICE_STATES = (Voice.State.ANSWERED, Voice.State.REFERRED, Voice.State.MISTAKE)
MAX_DESCRIPTION_LENGTH = 4000  # characters of a description, by the specification


def get_open311_service(code: str) -> Open311Service:
    """Return the Open311 service for a category code."""
    return SERVICES.get(code) or Open311Service(code, LOCAL_SERVICE_GROUP, categories.get_category_name(code))


@dataclass(frozen=True)
class ServiceRequestFilters:
    """The filters of an Open311 query for service requests."""

    numbers: tuple[str, ...] = ()
    services: tuple[str, ...] = ()
    statuses: tuple[str, ...] = ()
    start: datetime | None = None
    end: datetime | None = None
    updated_after: datetime | None = None
    updated_before: datetime | None = None


def filter_service_requests(filters: ServiceRequestFilters) -> QuerySet[Voice]:
    """Return the voices that match an Open311 query, latest first; request numbers override all other filters."""
    voices = Voice.objects.select_related("thread", "posted").order_by("-recorded_at", "-pk")
    if filters.numbers:
        return voices.filter(thread__number__in=filters.numbers)

    if filters.updated_after:
        # Those withdrawn as mistakes stay in: a system that has copied one must learn that it is closed.
        voices = voices.filter(_match_requests_changed_since(filters.updated_after))
    else:
        voices = voices.exclude(state=Voice.State.MISTAKE)
    if filters.updated_before:  # `updated_datetime` is told to the second
        next_second = filters.updated_before.replace(microsecond=0) + timedelta(seconds=1)
        voices = voices.exclude(_match_requests_changed_since(next_second))

    if filters.start:
        voices = voices.filter(recorded_at__gte=filters.start)
    if filters.end:
        voices = voices.filter(recorded_at__lte=filters.end)
    if filters.services:
        voices = voices.filter(_match_service_codes(filters.services))
    if len(set(filters.statuses)) == 1:  # asking for both statuses is asking for all
        is_closed = _match_closed_requests()
        voices = voices.filter(is_closed) if CLOSED in filters.statuses else voices.filter(~is_closed)
    return voices


def _match_voices_by_linked_matter(**lookups: Any) -> Exists:
    return Exists(VoiceLink.objects.filter(voice=OuterRef("pk"), undone_at=None, **lookups))


def _match_requests_changed_since(at: datetime) -> Q:
    changed_matters = gate.filter_visible(Matter.objects.filter(thread__changed_at__gte=at), ANONYMOUS, "export")
    return Q(thread__changed_at__gte=at) | Q(_match_voices_by_linked_matter(matter__in=changed_matters))


def _match_service_codes(codes: Sequence[str]) -> Q:
    """Match requests by their matter's category or, without a matter, by the code that an Open311 client posted."""
    posted_with_code = Q(posted__service_code__in=codes)
    if "other" in codes:
        posted_with_code |= Q(posted=None)  # a voice from any other channel
    has_matter_in_category = Q(_match_voices_by_linked_matter(matter__category__in=codes))
    has_no_matter = ~Q(_match_voices_by_linked_matter())
    return has_matter_in_category | (has_no_matter & posted_with_code)


def _match_closed_requests() -> Q:
    # A withdrawn voice whose thread has become a matter's is not closed, because its number now stands for that matter.
    withdrawn = Q(state=Voice.State.WITHDRAWN, thread__kind="voice")
    return Q(state__in=ENDED_VOICE_STATES) | withdrawn | Q(_match_voices_by_linked_matter(matter__phase=Phase.CLOSED))


def e7_to_degrees(e7: int | None) -> float | None:
    """Convert a coordinate in units of 1e-7 degree to degrees."""
    return None if e7 is None else e7 / E7


def serialize_service_requests(
    rows: QuerySet[Voice], *, start: int = 0, stop: int | None = None
) -> list[dict[str, Any]]:
    """Serialize voices as Open311 service requests, in three queries for any number."""
    voices = list(slice_by_primary_keys(rows, start, stop) if stop is not None else rows)

    links = VoiceLink.objects.filter(voice__in=[voice.pk for voice in voices], undone_at=None)
    public_matters = gate.filter_visible(Matter.objects.all(), ANONYMOUS, "export")
    links = links.filter(matter__in=public_matters).select_related("matter__thread", "matter__holder")
    matters = {link.voice_id: link.matter for link in links}

    communities = _map_communities_by_path(voices)
    return [
        _serialize_service_request(voice, matters.get(voice.pk), communities.get(get_community_path(voice.place_path)))
        for voice in voices
    ]


def _map_communities_by_path(voices: Iterable[Voice]) -> dict[str, Place]:
    paths = {get_community_path(voice.place_path) for voice in voices}
    return {
        place.path: place for place in gate.filter_visible(Place.objects.filter(path__in=paths), ANONYMOUS, "export")
    }


def _serialize_service_request(voice: Voice, matter: Matter | None, community: Place | None) -> dict[str, Any]:
    posted = getattr(voice, "posted", None)
    if matter:
        code = matter.category
    elif posted:
        code = posted.service_code
    else:
        code = "other"

    status, notes = _compute_open311_status_and_notes(voice, matter)
    thread = matter.thread if matter else voice.thread
    due = matter.due_at if matter and matter.phase in LIVE else voice.due_at
    if is_today_doubted():
        due = None
    lon, lat = find_real_point(community) or (None, None)

    return {
        "service_request_id": voice.thread.number,
        "status": status,
        "status_notes": notes,
        "service_name": categories.get_category_name(code),
        "service_code": code,
        "description": f"{matter.title}\n{matter.details}".strip()[:MAX_DESCRIPTION_LENGTH] if matter else None,
        "agency_responsible": matter.holder.title if matter else None,
        "service_notice": None,
        "requested_datetime": format_local_timestamp(voice.recorded_at),
        "updated_datetime": format_local_timestamp(max(voice.thread.changed_at, thread.changed_at)),
        "expected_datetime": format_local_timestamp(due) if status == OPEN else None,
        # Address and coordinates are the community's: a door or building could identify the speaker.
        "address": community.title if community else None,
        "address_id": community.path if community else None,
        "zipcode": None,
        "lat": e7_to_degrees(lat),
        "long": e7_to_degrees(lon),
        "media_url": None,
    }


def _compute_open311_status_and_notes(voice: Voice, matter: Matter | None) -> tuple[str, str]:
    is_number_of_matter = voice.thread.kind != "voice"
    if voice.state == Voice.State.WITHDRAWN and not is_number_of_matter:
        return CLOSED, _("反映人已撤回")
    if matter is None:
        status = CLOSED if voice.state in ENDED_VOICE_STATES else OPEN
        return status, str(voice.get_state_display())

    steps = build_public_progress_steps(matter)
    current_steps = [step for step in steps if step.state == "now"]
    if not current_steps:
        current_steps = steps[-1:]
    notes = "；".join(f"{step.name}：{step.note}" if step.note else step.name for step in current_steps)
    if matter.thread.number != voice.thread.number:
        notes = _("已合并到 %(number)s") % {"number": matter.thread.number} + "；" + notes
    status = CLOSED if matter.phase == Phase.CLOSED else OPEN
    return status, notes


def describe_open311_data(voice: Voice) -> list[tuple[str, str]]:
    """Return the labels and values that an Open311 client sent with a voice; empty for other channels.

    The media URL is plain text and is never fetched. The voice must be read with `posted__key`.
    """
    posted: Posted | None = getattr(voice, "posted", None)
    if posted is None:
        return []

    point = ""
    if posted.lat_e7 is not None and posted.lon_e7 is not None:
        point = ", ".join(f"{Decimal(part) / E7:.7f}" for part in (posted.lat_e7, posted.lon_e7))

    attribute_facts: list[tuple[str, str]] = []
    if posted.attributes:
        service = get_open311_service(posted.service_code)
        attribute_facts += describe_service_attributes(service, json.loads(posted.attributes))

    facts = [
        (_("来源系统"), posted.key.name),
        (_("所选类别"), categories.get_category_name(posted.service_code)),
        *attribute_facts,
        (_("所填地址"), posted.address),
        (_("经纬度"), point),
        (_("电子邮箱"), posted.email),
        (_("照片网址（未访问）"), posted.media_url),
    ]
    return [(name, value) for name, value in facts if value]
