"""Jobs inside a flat: which reports are one, and whether the unit has a way to find the flat."""

from __future__ import annotations

from collections.abc import Iterable

from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.queries.kinds import propose_kind
from mulin.apps.voice.queries.speaker_choices import can_make_choices, is_door_shown_to_unit
from mulin.apps.voice.rules.home_words import reads_as_job_in_flat
from mulin.apps.voice.rules.next_steps import Act


def propose_in_home(voice: Voice, category: str) -> bool:
    """Return whether a report's speaker said that the problem is in her flat, or its words read so."""
    return voice.at_home or reads_as_job_in_flat(voice.shown_words, category)


def _is_read_by_unit(voice: Voice) -> bool:
    return voice.state not in Voice.GONE and not voice.confidential


def shows_door(voices: Iterable[Voice]) -> bool:
    """Return whether the unit reads the door of one of these reports."""
    return any(voice.for_unit and _is_read_by_unit(voice) and is_door_shown_to_unit(voice) for voice in voices)


def can_unit_find_flat(voices: Iterable[Voice]) -> bool:
    """Return whether a speaker of these reports lets the unit read her door or ring her."""
    voices = list(voices)
    return shows_door(voices) or any(voice.unit_may_call and _is_read_by_unit(voice) for voice in voices)


def is_way_to_flat_missing(matter: Matter) -> bool:
    """Return whether a matter's unit cannot find the flat, and no worker has arranged its visit yet."""
    return matter.in_home and matter.next_steps.filter(act=Act.ARRANGE).exists()


def should_ask_for_door(voice: Voice, matter: Matter | None) -> bool:
    """Return whether a speaker is to be asked if whoever comes may see her door and telephone."""
    if not can_make_choices(voice) or can_unit_find_flat([voice]):
        return False
    if matter is not None:
        return is_way_to_flat_missing(matter)

    kind = propose_kind(voice)
    return voice.state == Voice.State.WAITING and propose_in_home(voice, kind.category if kind else "")
