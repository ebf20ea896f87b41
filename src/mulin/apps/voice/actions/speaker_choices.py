"""Switching a speaker's choices for their own voice on and off; a worker may do so at their request."""

from __future__ import annotations

from datetime import datetime

from django.utils.translation import gettext as _

from mulin.apps.voice import search
from mulin.apps.voice.actions import notifying
from mulin.apps.voice.actions.consent import require_guardian_consent
from mulin.apps.voice.actions.consequences import voice_transaction
from mulin.apps.voice.actions.location import locate_problem_at_home
from mulin.apps.voice.actions.locking import (
    get_represented_speaker,
    lock_voice,
    require_active_voice,
    require_speaker_or_worker,
)
from mulin.apps.voice.actions.voice_corrections import correct_voice_phone
from mulin.apps.voice.models import Voice
from mulin.apps.voice.queries.speaker_choices import (
    SpeakerChoice,
    can_make_choices,
    has_door,
    is_door_shown_to_unit,
    map_contact_details,
    map_speaker_choices,
)
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.notifications.actions import readdress_pending_notifications
from mulin.core.places.models import Kind
from mulin.core.records import search as search_index
from mulin.core.refusals import Refusal, require


def _set_sms_wish(voice: Voice, now: datetime, *, is_on: bool) -> None:
    voice.wants_sms = is_on
    voice.save(update_fields=["wants_sms"])
    (addressee,) = notifying.build_speaker_notification_drafts([voice])
    readdress_pending_notifications(addressee, now=now)


def _set_door_consent(voice: Voice, *, is_on: bool) -> None:
    """Make the speaker's door the problem's location, or leave only its building and the words that they gave."""
    words = voice.where if is_on else voice.where.removeprefix(voice.address).strip()
    location = locate_problem_at_home(words, home=voice.place, door=voice.address, near=voice.spot, shows_door=is_on)
    columns = location.to_voice_fields()
    voice.where = columns["where"]
    voice.spot = columns["spot"]
    voice.at_home = True
    voice.save(update_fields=["where", "spot", "at_home"])
    search_index.refresh_search_index(search.VOICE, [voice.pk])


def _set_photo_consent(voice: Voice, now: datetime, *, is_on: bool) -> None:
    if is_on:
        require_guardian_consent(voice.speaker, now, voice.thread.number)
    voice.photos_public = is_on
    voice.save(update_fields=["photos_public"])


def _map_switches(voice: Voice, choice: SpeakerChoice) -> dict[SpeakerChoice, bool]:
    """Return the switches that a choice moves, each with whether it is on; none if the report does not offer it."""
    if not can_make_choices(voice):
        return {}
    if choice is SpeakerChoice.CONTACT:
        return map_contact_details(voice)
    if choice is SpeakerChoice.DOOR:
        return {choice: is_door_shown_to_unit(voice)} if has_door(voice) else {}

    switches = map_speaker_choices(voice) | map_contact_details(voice)
    return {choice: switches[choice]} if choice in switches else {}


def set_speaker_choice(*, number: str, choice: SpeakerChoice, is_on: bool, by: Viewer, now: datetime) -> Voice:
    """Switch one of a speaker's choices; repeating it changes nothing."""
    with voice_transaction(number, by=by, now=now) as writer:
        voice = lock_voice(number)
        require_speaker_or_worker(by, voice)
        require_active_voice(voice)

        switches = _map_switches(voice, choice)
        if is_on and not switches:
            raise Refusal(_("此项现在不能开启。请核对所留的电话或门牌，或联系社区。"))

        moved = {switch for switch, was_on in switches.items() if was_on != is_on}
        if not moved:
            return voice

        if SpeakerChoice.SMS in moved:
            _set_sms_wish(voice, now, is_on=is_on)
        if SpeakerChoice.DOOR in moved:
            _set_door_consent(voice, is_on=is_on)
        if SpeakerChoice.PHOTO in moved:
            _set_photo_consent(voice, now, is_on=is_on)
        if SpeakerChoice.CALL in moved:
            voice.unit_may_call = is_on
            voice.save(update_fields=["unit_may_call"])

        payload = {"choice": str(choice), "on": is_on}
        writer.add_entry(voice.thread, "choice_changed", payload, on_behalf_of=get_represented_speaker(by, voice))
    return voice


def answer_door_question(*, number: str, may_see: bool, door: str, phone: str, by: Viewer, now: datetime) -> Voice:
    """Record the one choice for a job in the speaker's flat, with the door or telephone that she typed for it."""
    with voice_transaction(number, by=by, now=now) as writer:
        voice = lock_voice(number)
        gate.require_permission(by, "own", voice)
        require_active_voice(voice)
        require(can_make_choices(voice), _("此项现在不能开启。请核对所留的电话或门牌，或联系社区。"))

        if phone and not voice.telephone:
            voice = correct_voice_phone(number=number, phone=phone, by=by, now=now)
        if door and voice.place.kind != Kind.DOOR:
            _set_door_consent(voice, is_on=False)  # takes a door that she typed earlier out of the location
            voice.address = door

        has_known_door = voice.place.kind == Kind.DOOR or bool(voice.address)
        has_phone = bool(voice.telephone)
        require(not may_see or has_known_door or has_phone, _("请填上门牌或电话，上门的人才找得到您。"))

        voice.for_unit = voice.for_unit or may_see
        voice.unit_may_call = may_see and has_phone
        voice.save(update_fields=["address", "for_unit", "unit_may_call"])
        if not (may_see and is_door_shown_to_unit(voice)):
            _set_door_consent(voice, is_on=may_see)
        writer.add_entry(voice.thread, "choice_changed", {"choice": str(SpeakerChoice.CONTACT), "on": may_see})
    return voice
