"""The matters that residents keep reporting, for the to-do page (待办) and the overview."""

from __future__ import annotations

from datetime import datetime, timedelta
from functools import partial
from typing import NamedTuple

from django.db.models import Count, Q

from mulin.apps.voice.models import VoiceLink
from mulin.apps.voice.queries.cached_counts import get_cached_count
from mulin.core.gate import Viewer

RECENT_DAYS = 14
MAX_MATTERS_LISTED = 5


class RepeatedMatter(NamedTuple):
    """A matter, with the number of recent reports about it."""

    number: str
    title: str
    report_count: int


def list_repeatedly_reported_matters(viewer: Viewer, now: datetime, path: str = "") -> list[RepeatedMatter]:
    """List the matters reported more than once in the last two weeks, most reported first."""
    in_viewers_places = viewer.build_scope_filter("voice.read", "matter__place_path")
    if path:
        in_viewers_places &= Q(matter__place_path__below=path)
    cache_key_parts = ("repeated matters", in_viewers_places)
    return get_cached_count(partial(_count_recent_reports, in_viewers_places, now), *cache_key_parts, now=now)


def _count_recent_reports(in_places: Q, now: datetime) -> list[RepeatedMatter]:
    # A `Voice` is one resident's report, and a `VoiceLink` files it under a matter.
    since = now - timedelta(days=RECENT_DAYS)
    recent_links = VoiceLink.objects.filter(in_places, undone_at=None, voice__heard_at__gte=since)
    report_counts = (
        recent_links.values_list("matter__thread__number", "matter__title")
        .annotate(report_count=Count("pk"))
        .filter(report_count__gt=1)
        .order_by("-report_count", "-matter__thread__number")
    )
    return [RepeatedMatter(*values) for values in report_counts[:MAX_MATTERS_LISTED]]
