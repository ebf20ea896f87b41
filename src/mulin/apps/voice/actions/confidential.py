"""Hotline callers who asked for confidentiality (保密): their voices are linked to no resident and no door."""

from __future__ import annotations

from collections.abc import Iterable

from django.utils.translation import gettext as _

from mulin.apps.voice.models import Voice
from mulin.apps.voice.rules.tickets import redact_caller_details
from mulin.core.places.queries import find_community_of_path
from mulin.core.refusals import Refusal


def unlink_confidential_caller(voice: Voice) -> None:
    """Unlink a voice from its speaker and home, without saving; name and phone stay on it for the call back."""
    if voice.speaker is not None:
        voice.speaker_name = voice.speaker.name
        voice.speaker_phone = voice.telephone
        # The problem's location (`spot`) goes too if it would give away where the caller lives.
        if voice.spot_id in {voice.place_id, voice.speaker.place_id}:
            voice.spot = None

    voice.place = find_community_of_path(voice.place_path) or voice.place
    voice.place_path = voice.place.path
    voice.address = ""
    voice.speaker = None
    voice.spoken_by = None

    voice.confidential = True
    voice.for_unit = False
    voice.words_for_unit = False
    voice.unit_may_call = False
    voice.wants_sms = False
    voice.words_public = False
    voice.dispatch_text = None  # it was written from the words, which may tell the unit who called


def forbid_naming_confidential_callers(texts: Iterable[str], voices: Iterable[Voice]) -> None:
    """Refuse public texts that contain the name or phone number of a confidential caller."""
    text = "\n".join(texts)
    for voice in voices:
        if not voice.confidential:
            continue
        names_caller = redact_caller_details(text, voice.speaker_name, voice.speaker_phone) != text
        if names_caller:
            raise Refusal(_("来电人要求保密。此处内容将公开，请删除来电人的姓名和电话。"))
