"""Pure rules for which voices share a speaker, and which speakers have a say in a matter's verdict.

Each speaker has one say, however many voices they have:

1. A registered person is one speaker, whoever recorded the words; so is a unit.
2. Without a known person, the same phone number with the same name is one speaker, and is the registered
   person who has both. Two names on one number are two speakers.
3. Each voice without a phone number is a separate speaker.

A withdrawn voice does not count. A voice that an unverified speaker linked to the matter only follows it,
and does not evaluate until somebody has confirmed the speaker's identity.

A voice is one report, and its speaker is the report's author. The marks, also called evaluator flags, say of a voice
that it repeats another of the same speaker, only follows, or is withdrawn. Entries record only which voices share a
speaker. Where they record nothing, as before these marks existed, each voice is a speaker.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Any, NamedTuple

if TYPE_CHECKING:
    from mulin.apps.voice.rules.state import MatterState


@dataclass(frozen=True)
class SpeakerIdentity:
    """The identifying details of a voice's speaker: person, unit, normalised name, phone digits; all optional."""

    voice: str
    person: str = ""
    unit: str = ""
    name: str = ""
    phones: tuple[str, ...] = ()


def map_repeat_voices_to_first(known: Iterable[SpeakerIdentity]) -> dict[str, str]:
    """Map each later report (voice) by one person to that person's first report.

    >>> speakers = [SpeakerIdentity("1", "wang"), SpeakerIdentity("2", "li"), SpeakerIdentity("3", "wang")]
    >>> map_repeat_voices_to_first(speakers)
    {'3': '1'}
    >>> wang = SpeakerIdentity("1", "", "", "wang", ("139",))
    >>> li = SpeakerIdentity("2", "", "", "li", ("139",))
    >>> map_repeat_voices_to_first([wang, li, SpeakerIdentity("3"), SpeakerIdentity("4")])
    {}
    """
    speakers = list(known)
    registered: dict[tuple[str, str], str] = {}  # the person who has a name and phone number
    for speaker in speakers:
        if speaker.person:
            for phone in speaker.phones:
                registered.setdefault((speaker.name, phone), speaker.person)

    first_voices: dict[tuple[str, ...], str] = {}  # by a key that is the same for all voices of one speaker
    repeats = {}
    for speaker in speakers:
        contacts = [(speaker.name, phone) for phone in speaker.phones]
        registered_namesakes = [registered[contact] for contact in contacts if contact in registered]
        person = speaker.person
        if not person and registered_namesakes:
            person = registered_namesakes[0]

        key: tuple[str, ...]
        if person:
            key = (person,)
        elif speaker.unit:
            key = ("unit", speaker.unit)
        elif contacts:
            key = ("called", *contacts[0])
        else:
            continue

        first_voice = first_voices.setdefault(key, speaker.voice)
        if first_voice != speaker.voice:
            repeats[speaker.voice] = first_voice
    return repeats


def group_voices_by_speaker(voices: Iterable[str], same: Mapping[str, str]) -> Iterator[list[str]]:
    """Yield the voices of each speaker who has more than one; `same` maps later voices to the speaker's first."""
    if not same:
        return iter(())

    by_speaker = defaultdict(list)
    for voice in voices:
        by_speaker[same.get(voice, voice)].append(voice)
    return (group for group in by_speaker.values() if len(group) > 1)


class SpeakerMark(NamedTuple):
    """How a voice's say in the verdict is limited.

    For a repeat, `first` is the voice through which its speaker is asked instead. For a follower, `judges` is false.
    """

    first: str = ""
    judges: bool = True


def _choose_voice_to_ask(speaker_voices: list[str], state: MatterState) -> str:
    """Return a speaker's earliest voice that is still in the matter and not withdrawn, or else their very first."""
    remaining = [voice for voice in speaker_voices if voice in state.voices and voice not in state.withdrawn_voices]
    return remaining[0] if remaining else speaker_voices[0]


def _mark_repeats(state: MatterState) -> dict[str, SpeakerMark]:
    """Mark all of a speaker's voices but one as repeats. If Wang has the voices 1 and 3, then 3 is a repeat of 1."""
    # If a voice evaluates and is then moved to another matter, its speaker has had their say in this round here. So
    # such voices are grouped together with the matter's present ones.
    voices = state.voices_and_moved_evaluators

    marks = {}
    for speaker_voices in group_voices_by_speaker(voices, state.first_voice_by_repeat):
        voice_to_ask = _choose_voice_to_ask(speaker_voices, state)
        for voice in speaker_voices:
            if voice != voice_to_ask:
                marks[voice] = SpeakerMark(first=voice_to_ask)
    return marks


def compute_evaluator_flags(state: MatterState) -> dict[str, SpeakerMark]:
    """Return the marks of the voices that only follow a matter or repeat another voice of their speaker."""
    follower_marks = {voice: SpeakerMark(judges=False) for voice in state.voices if voice in state.follower_voices}
    return follower_marks | _mark_repeats(state)


def flag_newly_linked_voice(state: MatterState, voice: str, payload: Mapping[str, Any]) -> MatterState:
    """Record in a matter's state whether a newly linked voice is a repeat, only follows it, or is withdrawn.

    The payload of a link is about this one voice: "same_as" is an earlier voice of its speaker, and "follows" and
    "gone" (withdrawn) are booleans. They replace any marks from an earlier link of the voice.
    """
    # This is only a shortcut: with no mark to remove and none to add, the code below would copy the state unchanged.
    # The map of repeats is tested as a whole, because the voice may be one of its values as well as a key.
    may_be_marked_already = (
        state.first_voice_by_repeat or voice in state.withdrawn_voices or voice in state.follower_voices
    )
    is_marked_now = payload.keys() & {"same_as", "follows", "gone"}
    if not may_be_marked_already and not is_marked_now:
        return state

    same = _detach_voice_from_same_speaker_map(state.first_voice_by_repeat, voice)
    if "same_as" in payload:
        earlier_voice = payload["same_as"]
        same[voice] = same.get(earlier_voice, earlier_voice)  # that one may itself point to the speaker's first

    withdrawn_voices = state.withdrawn_voices - {voice}
    if payload.get("gone"):
        withdrawn_voices |= {voice}
    follower_voices = state.follower_voices - {voice}
    if payload.get("follows"):
        follower_voices |= {voice}
    return replace(
        state, first_voice_by_repeat=same, withdrawn_voices=withdrawn_voices, follower_voices=follower_voices
    )


def _detach_voice_from_same_speaker_map(same: Mapping[str, str], voice: str) -> dict[str, str]:
    """Return a copy of `same`, the map from repeats to first voices, without `voice`.

    If it was a speaker's first voice, the next takes its place: {"2": "1", "3": "1"} without "1" is {"3": "2"}.
    """
    repeats = [other for other, first in same.items() if first == voice]
    unaffected = {other: first for other, first in same.items() if voice not in {other, first}}
    if not repeats:
        return unaffected

    new_first, *later_repeats = repeats
    return unaffected | dict.fromkeys(later_repeats, new_first)


def apply_evaluator_flag_changes(state: MatterState, payload: Mapping[str, Any]) -> MatterState:
    """Update a matter's state with reports' shared authors, withdrawals, new evaluators and void evaluations."""
    first_voice_by_repeat = payload.get("same", state.first_voice_by_repeat)
    newly_withdrawn_voices = set(payload.get("gone", ()))
    returning_voices = set(payload.get("back", ()))
    followers_now_evaluating = set(payload.get("judge", ()))
    voices_with_void_evaluation = payload.get("unjudged", ())

    evaluations = state.evaluations_by_voice
    if voices_with_void_evaluation:
        evaluations = {voice: evaluations[voice] for voice in evaluations if voice not in voices_with_void_evaluation}

    return replace(
        state,
        first_voice_by_repeat=first_voice_by_repeat,
        withdrawn_voices=(state.withdrawn_voices | newly_withdrawn_voices) - returning_voices,
        follower_voices=state.follower_voices - followers_now_evaluating,
        evaluations_by_voice=evaluations,
    )


def build_evaluator_flags_payload(
    state: MatterState, known: Iterable[SpeakerIdentity], departed_numbers: Collection[str], judge: Collection[str] = ()
) -> dict[str, Any]:
    """Return the entry payload that updates which of a matter's voices may evaluate; empty if nothing changed.

    `known` identifies the speaker of each voice. The payload has a key for each kind of change:

    - "same" is the whole new map from each repeat to its speaker's first voice.
    - "gone" lists the newly withdrawn voices. `departed_numbers` are all that are withdrawn now.
    - "back" lists the voices whose withdrawal was taken back.
    - "judge" lists the followers that may evaluate from now on, which the caller names in `judge`.
    """
    # A follower's identity is not confirmed, so it is not counted as the same speaker as any other voice.
    followers = state.follower_voices - {*judge}
    first_voice_by_repeat = map_repeat_voices_to_first(speaker for speaker in known if speaker.voice not in followers)

    # Two maps can name different first voices and yet group the voices alike. Only a change of the groups is recorded.
    other_voices = [voice for voice in state.voices_and_moved_evaluators if voice not in followers]
    new_groups = {frozenset(group) for group in group_voices_by_speaker(other_voices, first_voice_by_repeat)}
    old_groups = {frozenset(group) for group in group_voices_by_speaker(other_voices, state.first_voice_by_repeat)}

    payload: dict[str, Any] = {}
    if new_groups != old_groups:
        payload["same"] = first_voice_by_repeat
    if newly_withdrawn := sorted({*departed_numbers} - state.withdrawn_voices):
        payload["gone"] = newly_withdrawn
    if returning := sorted(state.withdrawn_voices.intersection(state.voices).difference(departed_numbers)):
        payload["back"] = returning
    if new_evaluators := sorted({*judge} & state.follower_voices):
        payload["judge"] = new_evaluators
    return payload
