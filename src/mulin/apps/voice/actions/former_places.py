"""Noting where reports and matters lay before they followed a place, so that their past stays there."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime

from mulin.apps.voice.models import Channel, FormerPlace, Matter, Voice
from mulin.core.access.past_places import Predecessor, list_predecessors
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.gate import ANONYMOUS, Viewer
from mulin.core.places.models import Place, PlaceChange
from mulin.core.places.paths import get_community_path, list_path_prefixes
from mulin.core.places.queries import map_merged_communities
from mulin.core.records.search.indexing import iter_batches


def follow_merged_place(place: Place) -> Place:
    """Return what a place has become if its community was merged, as nobody works there any more; else the place."""
    while place.successor and get_community_path(place.path) in map_merged_communities():
        place = place.successor
    return place


def record_places_since_heard(voice: Voice, named_place: Place, by: Viewer) -> None:
    """Store where a report that is typed late would have lain until now, had it been typed at once.

    `named_place` is the place as it was given, before `follow_merged_place`.
    """
    heard_on = to_local_date(voice.heard_at)
    is_imported = voice.channel == Channel.IMPORT  # a list names its community, whoever brings it
    predecessors = list_predecessors(named_place, heard_on, ANONYMOUS if is_imported else by)

    place = named_place
    while place.successor and place.ended_on and get_community_path(place.path) in map_merged_communities():
        changes = PlaceChange.objects.filter(place__path__in=list_path_prefixes(place.path), undone_at=None)
        change = changes.filter(on=place.ended_on, on__gt=heard_on, target__isnull=False).defer("steps").last()
        if change:
            predecessors.append(Predecessor(change, place))
        place = place.successor

    # After a correction of the day, some are stored already.
    stored_change_ids = FormerPlace.objects.filter(thread=voice.thread).values_list("change", flat=True)
    FormerPlace.objects.bulk_create(
        FormerPlace(
            thread=voice.thread,
            change=change,
            place_path=get_community_path(former.path),
            until=start_of_day(change.on),
        )
        for change, former in sorted(predecessors, key=lambda predecessor: predecessor.change.pk)
        if change.pk not in stored_change_ids
    )


def record_former_matter_places(matter: Matter, voice: Voice) -> None:
    """Put the estate or building of a late matter into its report's former places, which name only communities."""
    for change, place in list_predecessors(matter.place, to_local_date(voice.heard_at), ANONYMOUS):
        FormerPlace.objects.filter(thread=voice.thread, change=change).update(place_path=place.path)


def find_former_path(voice: Voice, moment: datetime | None) -> str:
    """Return the path of the community in which a report lay at an earlier moment, or "" if it has not left it."""
    if moment is None:
        return ""

    former_places = FormerPlace.objects.filter(thread=voice.thread, until__gt=moment, change__undone_at=None)
    return former_places.order_by("until", "pk").values_list("place_path", flat=True).first() or ""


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
