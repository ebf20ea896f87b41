"""A matter's public data for APIs and tables, without speakers' names or words."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from datetime import datetime
from typing import Any

from django.db.models import QuerySet
from django.utils.timezone import localtime

from mulin.apps.voice.models import Matter
from mulin.apps.voice.queries import categories as category_queries
from mulin.apps.voice.rules.matter import JUDGING, Phase
from mulin.core.places.models import Place
from mulin.core.places.queries import find_subdistrict, get_community_path, list_communities

RUNNING = "running"
JUDGED = "judging"
CLOSED = "closed"
CHUNK = 500


def format_local_timestamp(at: datetime | None) -> str | None:
    """Format a datetime in ISO form with the local offset, to the second.

    >>> from datetime import UTC
    >>> format_local_timestamp(datetime(2026, 11, 24, 0, 5, tzinfo=UTC))
    '2026-11-24T08:05:00+08:00'
    """
    return localtime(at).isoformat(timespec="seconds") if at else None


def map_communities_by_path() -> dict[str, Place]:
    """Return the sub-district and its communities by place path."""
    return {place.path: place for place in (find_subdistrict(), *list_communities(ended=True)) if place is not None}


def _get_public_state(matter: Matter) -> str:
    if matter.phase == Phase.CLOSED:
        return CLOSED
    return JUDGED if matter.phase in JUDGING else RUNNING


def serialize_matter(matter: Matter, near: dict[str, Place]) -> dict[str, Any]:
    """Return a matter's public data as a dict, with names in Chinese and English; `near` holds communities by path.

    The location is given only down to the community: a door or building could identify the speaker.
    """
    community_path = get_community_path(matter.place_path)
    place = near.get(community_path)
    holder = matter.holder
    return {
        "number": matter.thread.number,
        "title": matter.title,
        "description": matter.description,
        "category": matter.category,
        "category_name": category_queries.get_category_name(matter.category),
        "place": community_path,
        "place_name": place.name if place else "",
        "place_name_en": place.name_en if place else "",
        "state": _get_public_state(matter),
        "phase": matter.phase,
        "outcome": matter.outcome or None,
        "holder": holder.name,
        "holder_en": holder.name_en,
        "level": matter.level,
        "round": matter.round,
        "opened_at": format_local_timestamp(matter.opened_at),
        "due_at": format_local_timestamp(matter.due_at),
        "window_ends": format_local_timestamp(matter.window_ends),
        "closed_at": format_local_timestamp(matter.closed_at),
        "voices": matter.voice_count,
        "judged": matter.judged_count,
        "judged_solved": matter.judged_yes,
        "speakers": matter.speaker_count,
    }


COLUMNS = (
    "number", "title", "description", "category", "category_name", "place", "place_name", "place_name_en", "state",
    "phase", "outcome", "holder", "holder_en", "level", "round", "opened_at", "due_at", "window_ends", "closed_at",
    "voices", "judged", "judged_solved", "speakers",
)  # fmt: skip


def serialize_matters(rows: QuerySet[Matter]) -> Iterator[dict[str, Any]]:
    """Yield the public data of each matter, reading in chunks: two queries and bounded memory for any number."""
    communities = map_communities_by_path()
    for matter in rows.iterator(chunk_size=CHUNK):
        yield serialize_matter(matter, communities)


def iter_matter_table_rows(rows: Iterable[dict[str, Any]]) -> Iterator[tuple[object, ...]]:
    """Yield serialized matters as table rows, after a row of column names."""
    yield COLUMNS
    for row in rows:
        yield tuple("" if row[name] is None else row[name] for name in COLUMNS)
