"""What a unit is given to find a problem and mend it: the dispatch text (派单内容), the photos and the place.

A dispatch text belongs to the report from which a worker wrote it. So it stays when the matter is reassigned, follows
the report through a merge, split or unlinking, is hidden once the report is withdrawn, and is erased with its words.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from django.db.models import QuerySet

from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.queries.home_visits import shows_door
from mulin.apps.voice.queries.location import load_community_places
from mulin.apps.voice.queries.matters import list_linked_voices
from mulin.apps.voice.queries.report_place import find_place_mention
from mulin.apps.voice.queries.speaker_input import (
    HIDDEN_FROM_UNIT,
    ReportedLocation,
    drop_corrected_locations,
    list_locations_for_unit,
)
from mulin.apps.voice.queries.titles import name_home_building
from mulin.apps.voice.rules.attachment_roles import RESIDENT_PHOTO_ROLES, WITHHOLDABLE_PHOTO_ROLES
from mulin.core.places.naming import join_place_names
from mulin.core.places.queries import get_community_title
from mulin.core.records.models import Attachment

MAX_PHOTOS_SHOWN = 12


@dataclass(frozen=True)
class DispatchContent:
    """What the units at work on a matter may read of its reports.

    `place` names no door, so a message may hold it; the rest is only for a unit's page. `spots` are the locations in
    the speakers' own words, and may name a door that the unit is to go to.
    """

    text: str
    photos: Sequence[Attachment]
    place: str
    spots: Sequence[ReportedLocation]
    lacks_door: bool = False  # the job is inside a flat that the unit is not told


def join_dispatch_texts(voices: Iterable[Voice]) -> str:
    """Return the dispatch texts of the reports that were not withdrawn, each once and on its own line."""
    texts = [voice.dispatch_text.text for voice in voices if voice.dispatch_text and voice.state not in Voice.GONE]
    return "\n".join(text for text in dict.fromkeys(texts) if text)


def list_photos_for_unit(voices: Iterable[Voice]) -> QuerySet[Attachment]:
    """Return the photos and documents of these reports that a unit may see, oldest first."""
    threads = [voice.thread_id for voice in voices if voice.state not in Voice.GONE and not voice.confidential]
    photos = Attachment.objects.filter(thread__in=threads, role__in=RESIDENT_PHOTO_ROLES)
    return photos.exclude(HIDDEN_FROM_UNIT).order_by("pk")


def list_held_photos(voice: Voice) -> list[Attachment]:
    """Return the photos that a speaker sent after the acceptance, and that a worker may still pass on to the units."""
    if voice.state != Voice.State.LINKED or voice.confidential:
        return []

    photos = voice.thread.attachments.filter(audience=Attachment.HELD)
    if voice.photos_withheld:
        photos = photos.exclude(role__in=WITHHOLDABLE_PHOTO_ROLES)
    return list(photos.order_by("pk"))


def add_estate_to_location(matter: Matter) -> str:
    """Return a matter's public location, with the estate before a building that only one estate has."""
    location = matter.where
    mention = find_place_mention(location, load_community_places(matter.place_path)) if location else None
    if mention is None or not mention.path:
        return location

    estate = mention.places[0].area_name
    if estate in location or not mention.places[0].is_in_estate:
        return location
    return location.replace(mention.wording, join_place_names(estate, mention.wording), 1)


def describe_matter_place(matter: Matter) -> str:
    """Return a matter's location for its units, in full: 桂花新村社区 稻香园3幢二单元四楼."""
    location = name_home_building(matter) or add_estate_to_location(matter)
    community = get_community_title(matter.place_path)
    return location if location.startswith(community) else f"{community} {location}".strip()


def get_dispatch_content(matter: Matter) -> DispatchContent:
    """Return what a unit may read of a matter's reports; the caller checks that the reader acts for such a unit."""
    voices = list_linked_voices(matter)
    return DispatchContent(
        text=join_dispatch_texts(voices),
        photos=list(list_photos_for_unit(voices)[:MAX_PHOTOS_SHOWN]),
        place=describe_matter_place(matter),
        spots=drop_corrected_locations(matter, list_locations_for_unit(voices)),
        lacks_door=matter.in_home and not shows_door(voices),
    )
