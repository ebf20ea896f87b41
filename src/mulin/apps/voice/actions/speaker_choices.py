"""Switching a speaker's choices for their own voice on and off; a worker may do so at their request."""

from __future__ import annotations

from datetime import datetime

from django.utils.translation import gettext as _

from mulin.apps.voice import search
from mulin.apps.voice.actions import notifying
from mulin.apps.voice.actions.consequences import voice_transaction
from mulin.apps.voice.actions.location import parse_problem_location
from mulin.apps.voice.actions.locking import (
    get_represented_speaker,
    lock_voice,
    require_active_voice,
    require_speaker_or_worker,
)
from mulin.apps.voice.models import Voice
from mulin.apps.voice.queries.speaker_choices import SpeakerChoice, map_speaker_choices
from mulin.core.gate import Viewer
from mulin.core.notifications.actions import readdress_pending_notifications
from mulin.core.records import search as search_index
from mulin.core.refusals import Refusal


def _set_sms_wish(voice: Voice, now: datetime, *, is_on: bool) -> None:
    voice.wants_sms = is_on
    voice.save(update_fields=["wants_sms"])
    (addressee,) = notifying.build_speaker_notification_drafts([voice])
    readdress_pending_notifications(addressee, now=now)


def _set_door_consent(voice: Voice, *, is_on: bool) -> None:
    """Make the speaker's door the problem's location, or leave only the words that they gave for it."""
    words = voice.where if is_on else voice.where.removeprefix(voice.address).strip()
    location = parse_problem_location(words, home=voice.place, at_home=is_on, door=voice.address)
    columns = location.to_voice_fields()
    voice.where = columns["where"]
    voice.spot = columns["spot"]
    voice.save(update_fields=["where", "spot"])
    search_index.refresh_search_index(search.VOICE, [voice.pk])


def set_speaker_choice(*, number: str, choice: SpeakerChoice, is_on: bool, by: Viewer, now: datetime) -> Voice:
    """Switch one of a speaker's choices; repeating it changes nothing."""
    with voice_transaction(number, by=by, now=now) as writer:
        voice = lock_voice(number)
        require_speaker_or_worker(by, voice)
        require_active_voice(voice)

        choices = map_speaker_choices(voice)
        if choices.get(choice, False) == is_on:
            return voice
        if choice not in choices:
            raise Refusal(_("此项现在不能开启。请核对所留的电话或门牌，或联系社区。"))

        if choice is SpeakerChoice.SMS:
            _set_sms_wish(voice, now, is_on=is_on)
        elif choice is SpeakerChoice.DOOR:
            _set_door_consent(voice, is_on=is_on)
        else:
            voice.unit_may_call = is_on
            voice.save(update_fields=["unit_may_call"])

        payload = {"choice": str(choice), "on": is_on}
        writer.add_entry(voice.thread, "choice_changed", payload, on_behalf_of=get_represented_speaker(by, voice))
    return voice
