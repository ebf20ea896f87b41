"""Noting where reports and matters lay before they followed a place, so that their past stays there."""

from __future__ import annotations

from collections.abc import Mapping

from mulin.apps.voice.models import FormerPlace, Matter, Voice
from mulin.core.dates import start_of_day
from mulin.core.places.models import PlaceChange
from mulin.core.places.paths import get_community_path
from mulin.core.records.search.indexing import iter_batches


def record_former_places(change: PlaceChange, *, voices: Mapping[int, str], matters: Mapping[int, str]) -> None:
    """Store the old paths, given by primary key, of the reports and matters that a change took along."""
    paths_by_thread = {}
    for keys in iter_batches(voices):
        for key, thread_id in Voice.objects.filter(pk__in=keys).values_list("pk", "thread"):
            paths_by_thread[thread_id] = get_community_path(voices[key])  # the rest may be the speaker's door
    for keys in iter_batches(matters):
        for key, thread_id in Matter.objects.filter(pk__in=keys).values_list("pk", "thread"):
            paths_by_thread[thread_id] = matters[key]

    FormerPlace.objects.bulk_create(
        FormerPlace(thread_id=thread_id, change=change, place_path=path, until=start_of_day(change.on))
        for thread_id, path in paths_by_thread.items()
    )
