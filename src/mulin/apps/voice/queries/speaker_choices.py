"""What a speaker may switch on and off for their own voice, and how each switch stands."""

from __future__ import annotations

from enum import StrEnum, auto

from mulin.apps.voice.models import Voice
from mulin.apps.voice.queries.public_photos import can_publish_photos
from mulin.core.notifications import backends
from mulin.core.notifications.models import Channel, Wish
from mulin.core.parsing.phones import is_mobile_number
from mulin.core.places.models import Kind


class SpeakerChoice(StrEnum):
    """News by text message, and the one choice whether whoever comes sees the speaker's door and telephone.

    `CALL` and `DOOR` are the halves of `CONTACT`. No page offers them, but those of earlier versions post them.
    """

    SMS = auto()
    CONTACT = auto()
    PHOTO = auto()  # whether everybody may see her photos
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


def has_door(voice: Voice) -> bool:
    """Return whether a report has a door that a unit could be told, known or as typed."""
    return voice.for_unit and (voice.place.kind == Kind.DOOR or bool(voice.address))


def map_contact_details(voice: Voice) -> dict[SpeakerChoice, bool]:
    """Return what the one choice covers, each with whether the unit sees it; the door only for a problem at home."""
    details = {}
    if has_door(voice) and (voice.at_home or is_door_shown_to_unit(voice)):
        details[SpeakerChoice.DOOR] = is_door_shown_to_unit(voice)
    if voice.unit_may_call or voice.telephone:
        details[SpeakerChoice.CALL] = voice.unit_may_call
    return details


def can_make_choices(voice: Voice) -> bool:
    """Return whether a report stands, and is a resident's about which a unit may learn anything."""
    is_private = voice.confidential or hasattr(voice, "petition")
    return not (voice.state in Voice.GONE or voice.words.shredded_at or voice.speaker_group_id or is_private)


def _gets_messages_anyway(voice: Voice) -> bool:
    """Return whether a registered speaker has chosen messages for all their news."""
    if voice.speaker_id is None:
        return False
    return Wish.objects.filter(person=voice.speaker_id, way__in=list(backends.GATEWAY_SETTINGS)).exists()


def map_speaker_choices(voice: Voice) -> dict[SpeakerChoice, bool]:
    """Return the choices that a voice offers, each with whether it is on. One that is on can always be ended."""
    if not can_make_choices(voice):
        return {}

    choices = {}
    if voice.wants_sms or (can_receive_sms(voice.telephone) and not _gets_messages_anyway(voice)):
        choices[SpeakerChoice.SMS] = voice.wants_sms
    if details := map_contact_details(voice):
        choices[SpeakerChoice.CONTACT] = any(details.values())
    if voice.photos_public or can_publish_photos(voice):
        choices[SpeakerChoice.PHOTO] = voice.photos_public
    return choices
