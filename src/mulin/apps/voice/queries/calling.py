"""Whether a speaker may be rung, by staff or by the unit at work."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import datetime

from django.db.models import prefetch_related_objects
from django.utils.translation import gettext as _

from mulin.apps.voice.models import Voice
from mulin.apps.voice.queries.conflicts_of_interest import map_voices_to_people
from mulin.core.people.models import Person
from mulin.core.people.rules.presence import has_departed

_POSSIBLE_SPEAKERS = "possible_speakers"  # the attribute that `prefetch_people_to_call` sets on a voice


def prefetch_people_to_call(voices: Sequence[Voice]) -> Sequence[Voice]:
    """Load for a whole list what this module asks about each voice, and return the list."""
    speakers_by_voice = map_voices_to_people(voices)
    people = [voice.spoken_by for voice in voices if voice.spoken_by]
    for voice in voices:
        vars(voice)[_POSSIBLE_SPEAKERS] = speakers_by_voice[voice.pk]
        people += speakers_by_voice[voice.pk]

    prefetch_related_objects(people, "consents")
    return voices


def _list_possible_speakers(voice: Voice) -> list[Person]:
    prefetched: list[Person] | None = vars(voice).get(_POSSIBLE_SPEAKERS)
    return map_voices_to_people([voice])[voice.pk] if prefetched is None else prefetched


def find_person_refusing_calls(voice: Voice, *, now: datetime) -> Person | None:
    """Return the speaker or representative whose withdrawn consent to calls withholds a voice's number, if any."""
    # A voice that is tied to no resident, such as a confidential caller's, is known by its name and number. That
    # likeness does not hold up a call about a danger.
    may_be_danger = voice.danger_since is not None or voice.is_danger_in_question
    if voice.speaker is None and may_be_danger:
        return None

    people = _list_possible_speakers(voice)
    if representative := voice.representative_to_call:
        people = [*people, representative]

    return next((person for person in people if person.has_refused_calls(now=now, subject=voice.thread.number)), None)


def find_departed_speaker(voice: Voice) -> Person | None:
    """Return a report's speaker if everybody who may have made it has died or moved away."""
    speakers = _list_possible_speakers(voice)
    if speakers and all(has_departed(person) for person in speakers):
        return speakers[0]
    return None


def find_reason_not_to_call(voice: Voice, now: datetime) -> str:
    """Return why a speaker's phone number is withheld, or "" if the speaker may be called."""
    if refusing_person := find_person_refusing_calls(voice, now=now):
        if refusing_person != voice.spoken_by:
            return _("本人已撤回电话联系的授权，请上门或等本人来访时回访。")
        message = _("%(name)s已撤回电话联系授权，号码不再显示。如本人重新同意，请先登记授权。")
        return message % {"name": refusing_person.name}

    if find_departed_speaker(voice):
        return _("该居民已登记为迁出或去世，无需回访。如登记有误，请在居民档案中更正。")
    return ""


def find_voice_that_unit_may_call(voices: Iterable[Voice], now: datetime) -> Voice | None:
    """Return the first of a matter's reports whose speaker agreed to a call from the unit and can still be rung."""
    for voice in voices:
        is_withheld = voice.confidential or voice.state in Voice.GONE or voice.words.shredded_at is not None
        if voice.unit_may_call and not is_withheld and voice.telephone and not find_reason_not_to_call(voice, now):
            return voice
    return None
