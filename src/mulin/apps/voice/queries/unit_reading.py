"""What a unit reads of a speaker's own texts: no names, telephones or identity numbers, and few doors.

The texts are stored as they were written and cleaned when they are read, so a consent counts from the moment at which
it is given or withdrawn. A door stays only if it is the place of the problem, and either the speaker released it or
it is known to be somebody else's. A speaker who allows a call is reached through a button, which is logged.

Doors are told apart by their flat's number alone, the 402 of 3幢402, as the rest is written in too many ways.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from mulin.apps.voice.models import Voice
from mulin.apps.voice.queries.conflicts_of_interest import map_voices_to_people
from mulin.apps.voice.queries.speaker_choices import is_door_shown_to_unit
from mulin.apps.voice.rules.door_numbers import (
    FLAT_DIGITS,
    list_written_doors,
    read_flat_numbers,
    replace_doors_by_floors,
)
from mulin.apps.voice.rules.tickets import redact_caller_details
from mulin.core.parsing.personal_details import (
    DetailKind,
    PersonalDetail,
    fold_characters,
    remove_details,
)
from mulin.core.people.queries.details_in_text import find_details_of_texts
from mulin.core.places.models import Kind, Place


class SpokenText(NamedTuple):
    """A text that belongs to a report; `is_location` marks the answer to 在哪里."""

    voice: Voice
    text: str
    is_location: bool = False


def list_speaker_names(voice: Voice) -> list[str]:
    """Return the names of a report's speaker and of whoever spoke for her, who need not be on the roll."""
    people = (voice.speaker, voice.spoken_by)
    return [name for name in (voice.speaker_name, *(person.name for person in people if person)) if name]


def _map_own_flats(voices: Sequence[Voice]) -> dict[int, set[str]]:
    """Return the flats in which each report's speaker lives or lived; none if that is unknown."""
    people = map_voices_to_people(voices)
    homes = {voice.pk: {voice.place_id, *(person.place_id for person in people[voice.pk])} for voice in voices}
    doors = list(Place.objects.filter(pk__in=set().union(*homes.values()), kind=Kind.DOOR))

    flats = {}
    for voice in voices:
        plates = [door.number for door in doors if door.pk in homes[voice.pk]]
        flats[voice.pk] = {flat for address in (*plates, voice.address) for flat in read_flat_numbers(address)}
    return flats


def _find_released_flats(voice: Voice) -> set[str]:
    """Return the flat that was made the place of the problem with the speaker's consent, or none."""
    flats_in_words = read_flat_numbers(voice.where)
    if voice.spot is not None and voice.spot.kind == Kind.DOOR:
        flats = read_flat_numbers(voice.spot.number)
        was_only_looked_up = voice.spot_id != voice.place_id and flats <= flats_in_words
        return set() if was_only_looked_up else flats
    return read_flat_numbers(voice.address) & flats_in_words if is_door_shown_to_unit(voice) else set()


def _find_readable_flats(voice: Voice, own_flats: set[str]) -> set[str]:
    """Return the flats that a unit may read in a report's texts."""
    if not voice.for_unit:
        return set()

    # Without knowing where the speaker lives, any door may be hers.
    named_flats = {flat for door in list_written_doors(voice.where) for flat in read_flat_numbers(door.text)}
    flats_of_others = named_flats - own_flats if own_flats else set()
    return flats_of_others | _find_released_flats(voice)


def _find_bare_flats(text: str, flats: set[str], details: Sequence[PersonalDetail]) -> Iterator[PersonalDetail]:
    """Yield where these flats stand outside the details, with no word that makes them a door."""
    for match in re.finditer(rf"\d{{{FLAT_DIGITS},}}", fold_characters(text)):
        start, end = match.span()
        is_found_already = any(detail.start < end and start < detail.end for detail in details)
        if match[0] in flats and not is_found_already:
            yield PersonalDetail(DetailKind.DOOR, start, end, text[start:end])


def _is_readable(detail: PersonalDetail, readable_flats: set[str]) -> bool:
    return detail.kind == DetailKind.DOOR and bool(read_flat_numbers(detail.text) & readable_flats)


def clean_texts_for_unit(texts: Sequence[SpokenText], *, keeps_doors: bool = True) -> list[str]:
    """Return each text as a unit may read it, which is "" if it held only personal details.

    A location keeps the building, entrance and floor of a door that it loses, so that the place can be found. Pass
    `keeps_doors=False` for a result that is stored, and would outlive the consent.
    """
    voices = list(dict.fromkeys(spoken.voice for spoken in texts if spoken.text))
    if not voices:
        return [spoken.text for spoken in texts]

    own_flats = _map_own_flats(voices)
    readable_flats: dict[int, set[str]] = defaultdict(set)
    if keeps_doors:
        readable_flats |= {voice.pk: _find_readable_flats(voice, own_flats[voice.pk]) for voice in voices}

    drafts = []
    for voice, text, is_location in texts:
        doors = list_written_doors(text) if is_location else []
        hidden_doors = [door for door in doors if not _is_readable(door, readable_flats[voice.pk])]
        drafts.append(replace_doors_by_floors(text, hidden_doors))

    names = [name for voice in voices for name in list_speaker_names(voice)]
    details_of_drafts = find_details_of_texts(drafts, sure_names=names)

    cleaned_texts = []
    for (voice, _text, _is_location), draft, details in zip(texts, drafts, details_of_drafts, strict=True):
        bare_flats = _find_bare_flats(draft, own_flats.get(voice.pk, set()), details)
        hidden = [detail for detail in (*details, *bare_flats) if not _is_readable(detail, readable_flats[voice.pk])]
        cleaned_text = remove_details(draft, sorted(hidden, key=lambda detail: detail.start))
        # Her own number is known, so it goes even where nothing shows that it is a telephone's.
        cleaned_texts.append(redact_caller_details(cleaned_text, "", voice.telephone))
    return cleaned_texts
