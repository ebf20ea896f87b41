"""What a speaker may switch on and off for their own voice, and how each switch stands."""

from __future__ import annotations

from enum import StrEnum, auto

from mulin.apps.voice.models import Voice
from mulin.core.notifications import backends
from mulin.core.notifications.models import Channel, Wish
from mulin.core.parsing.phones import is_mobile_number
from mulin.core.places.models import Kind


class SpeakerChoice(StrEnum):
    """News by text message, a call from the unit, and the speaker's door for the unit."""

    SMS = auto()
    CALL = auto()
    DOOR = auto()


def has_sms_gateway() -> bool:
    return backends.find_channel_backend(Channel.SMS) is not None


def can_receive_sms(telephone: str) -> bool:
    """Return whether this installation can send a text message to a number."""
    return has_sms_gateway() and is_mobile_number(telephone)


def is_door_shown_to_unit(voice: Voice) -> bool:
    """Return whether the problem's location is the speaker's door, known or as typed."""
    if voice.place.kind == Kind.DOOR:
        return voice.spot_id == voice.place_id
    return bool(voice.address) and voice.where.partition(" ")[0] == voice.address.partition(" ")[0]


def _gets_messages_anyway(voice: Voice) -> bool:
    """Return whether a registered speaker has chosen messages for all their news."""
    if voice.speaker_id is None:
        return False
    return Wish.objects.filter(person=voice.speaker_id, way__in=list(backends.GATEWAY_SETTINGS)).exists()


def map_speaker_choices(voice: Voice) -> dict[SpeakerChoice, bool]:
    """Return the choices that a voice offers, each with whether it is on. One that is on can always be ended."""
    is_private = voice.confidential or hasattr(voice, "petition")
    if voice.state in Voice.GONE or voice.words.shredded_at or voice.speaker_group_id or is_private:
        return {}

    choices = {}
    if voice.wants_sms or (can_receive_sms(voice.telephone) and not _gets_messages_anyway(voice)):
        choices[SpeakerChoice.SMS] = voice.wants_sms
    if voice.unit_may_call or voice.telephone:
        choices[SpeakerChoice.CALL] = voice.unit_may_call
    if voice.for_unit and (voice.place.kind == Kind.DOOR or voice.address):
        choices[SpeakerChoice.DOOR] = is_door_shown_to_unit(voice)
    return choices
