"""The location of a voice's problem, as distinct from the speaker's home, and transfers between communities.

A voice's `place` is the speaker's door, or else only the community, and `address` is the speaker's address as text if
it matches no known door. The problem is located by `where`, in the speaker's words, and `spot`, the place they name.
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from datetime import date, datetime
from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.voice import search
from mulin.apps.voice.actions import attention, notifying
from mulin.apps.voice.actions.consequences import voice_transaction
from mulin.apps.voice.actions.locking import (
    get_represented_speaker,
    lock_voice,
    require_active_voice,
    require_voice_waiting,
)
from mulin.apps.voice.actions.transition import forbid_publishing_speaker_addresses
from mulin.apps.voice.models import Voice
from mulin.apps.voice.queries.location import find_place_by_description, find_spot_on_day
from mulin.apps.voice.queries.speaker_home import get_speaker_home
from mulin.apps.voice.rules import act_times
from mulin.apps.voice.rules.door_numbers import list_written_doors
from mulin.apps.voice.rules.text_cleaning import clean_limited_text
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.places.geometry import Point
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import COMMUNITIES, coarsen_place_to_building, format_full_address, get_community_path
from mulin.core.records import search as search_index
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import Refusal

MAX_LOCATION_LENGTH = 200  # characters
_MAX_ADDRESS_LENGTH = 200
TRANSFER_FIELDS = ("place", "place_path", "address", "spot")


@dataclass(frozen=True)
class ProblemLocation:
    """The location of a problem: the speaker's words, the known place that they name, and a map point.

    `for_unit` means the speaker was told beforehand that the unit sent there reads it, with the photos.
    `address` is the speaker's address if the words alone give it, and the speaker agreed that the unit sees it.
    `at_home` means the problem is inside the speaker's home, whether or not the unit may see the door.
    """

    words: str = ""
    place: Place | None = None
    point: Point | None = None
    for_unit: bool = False
    address: str = ""
    at_home: bool = False

    def to_voice_fields(self) -> dict[str, Any]:
        """Return the location as values for the fields of `Voice`."""
        lon, lat = self.point or (None, None)
        return {
            "where": clean_limited_text(self.words, MAX_LOCATION_LENGTH),
            "spot": self.place,
            "lon_e7": lon,
            "lat_e7": lat,
            "for_unit": self.for_unit,
            "at_home": self.at_home,
        }


NOWHERE = ProblemLocation()


def parse_problem_location(
    text: str,
    *,
    home: Place,
    at_home: bool = False,
    shows_door: bool = True,
    door: str = "",
    on: date | None = None,
    typist: Viewer = gate.ANONYMOUS,
) -> ProblemLocation:
    """Build a problem's location from a resident's description, using their home or typed door as context.

    `at_home` means the problem is in the speaker's home, and `shows_door` that she lets the unit see the door.
    A late entry gives its day as `on`, and the `typist` is asked about a place that has been renumbered since.
    """
    if at_home and not shows_door:
        building = coarsen_place_to_building(home) if home.kind == Kind.DOOR else None
        return ProblemLocation(text, building, for_unit=True, at_home=True)
    if at_home:
        place = home if home.kind == Kind.DOOR else None
        typed_door = "" if place else door
        words = " ".join(part for part in (typed_door, text) if part)
        is_door_only_in_text = not (place or door) and bool(list_written_doors(text))
        address = text if is_door_only_in_text else ""
        return ProblemLocation(words, place, for_unit=True, address=address, at_home=True)

    community_path = get_community_path(home.path)
    if not text:
        place = None
    elif on:
        place = find_spot_on_day(community_path, text, on, typist)
    else:
        place = find_place_by_description(community_path, text)

    # The speaker's own door is left out, so that nobody learns who lives there.
    is_own_door = place is not None and place.kind == Kind.DOOR and place == home
    if is_own_door:
        place = None
    return ProblemLocation(text, place, for_unit=True)


def locate_problem_at_home(
    words: str, *, home: Place, door: str, near: Place | None, shows_door: bool
) -> ProblemLocation:
    """Build the location of a problem in the speaker's home, which ends at the building unless she `shows_door`.

    If `home` is no registered door, `door` is her address as typed and `near` the building or estate, if known.
    """
    location = parse_problem_location(words, home=home, at_home=True, shows_door=shows_door, door=door)
    return replace(location, place=location.place or (near and coarsen_place_to_building(near)))


def erase_voice_location(voice: Voice) -> None:
    """Erase a voice's problem location and the speaker's address, as is done when its words are erased."""
    columns = NOWHERE.to_voice_fields() | {"address": ""}
    for name, value in columns.items():
        setattr(voice, name, value)
    voice.save(update_fields=[*columns])


def set_voice_location(
    *,
    number: str,
    text: str,
    at_home: bool,
    by: Viewer,
    now: datetime,
    shows_door: bool = True,
    unit_may_call: bool | None = None,
) -> Voice:
    """Record the problem location that a speaker gave when asked, for the unit; the voice's words stay unchanged.

    Her consent to a call stays as it is if `unit_may_call` is None.
    """
    with voice_transaction(number, by=by, now=now) as writer:
        voice = lock_voice(number)
        gate.require_permission(by, "voice.record", voice)
        require_active_voice(voice)

        home = voice.place
        if home.kind != Kind.DOOR:  # the voice has no door, but the speaker's record may
            home = get_speaker_home(voice, by)
        # The form offers the location as it stands, which begins with her typed door while the unit may see that.
        words = text.strip()
        if voice.at_home and voice.address:
            words = words.removeprefix(voice.address).strip()

        if at_home:
            location = locate_problem_at_home(
                words, home=home, door=voice.address, near=voice.spot, shows_door=shows_door
            )
        elif words == voice.where and voice.spot and not voice.at_home:
            location = ProblemLocation(words, voice.spot, for_unit=True)  # the picked place stays
        else:
            location = parse_problem_location(words, home=home)
        if not location.words and location.place is None:
            raise Refusal(_("请填写位置。"))

        columns = {**location.to_voice_fields(), "lat_e7": voice.lat_e7, "lon_e7": voice.lon_e7}  # a map point stays
        columns["address"] = voice.address or location.address[:_MAX_ADDRESS_LENGTH]
        if unit_may_call is not None:
            columns["unit_may_call"] = unit_may_call and not voice.confidential
        for name, value in columns.items():
            setattr(voice, name, value)
        voice.save(update_fields=[*columns])
        writer.add_entry(voice.thread, "located", {}, on_behalf_of=get_represented_speaker(by, voice))
        search_index.refresh_search_index(search.VOICE, [voice.pk])
    return voice


def transfer_voice_to_community(
    *, number: str, community: Place, text: str, by: Viewer, now: datetime, on: date | None = None
) -> Voice:
    """Transfer a waiting voice to another community and notify its speaker.

    The speaker's address is kept as text, because the original door lies outside the new community.
    """
    with write_to_register(by=by, now=now) as writer:
        voice = lock_voice(number)
        gate.require_permission(by, "matter.open", voice)
        old_community_path = get_community_path(voice.place_path)
        require_voice_waiting(voice)
        if community.path == old_community_path or community.kind not in COMMUNITIES:
            raise Refusal(_("请选择其他社区或村。"))

        payload = {"from": old_community_path, "to": community.path, "to_name": community.name, "text": text.strip()}
        payload |= act_times.build_act_payload(act_times.date_step_on_voice(on, heard_at=voice.heard_at, now=now))
        forbid_publishing_speaker_addresses(payload, Voice.objects.filter(pk=voice.pk))

        if voice.place.path != old_community_path:
            voice.address = voice.address or format_full_address(voice.place)[:_MAX_ADDRESS_LENGTH]
        # A problem in the speaker's own home keeps its door.
        is_in_own_home = voice.spot is not None and voice.spot.kind == Kind.DOOR and voice.spot == voice.place
        if not is_in_own_home:
            voice.spot = find_place_by_description(community.path, voice.where) if voice.where else None
        voice.place = community
        voice.place_path = community.path
        voice.save(update_fields=TRANSFER_FIELDS)

        writer.update_thread(voice.thread, place_path=community.path)
        entry = writer.add_entry(voice.thread, "passed_on", payload)
        attention.repeat_alarm_at_new_place(voice, now)
        search_index.refresh_search_index(search.VOICE, [voice.pk])
        notifying.notify_voice_speaker(voice, entry, writer)
    return voice
