"""Register entries that mark which of a matter's voices share a speaker and which were withdrawn.

A matter gathers the reports (voices) about one problem, and each speaker has one say when its result is evaluated.
A voice's evaluator flags (a `SpeakerMark`) record the two exceptions to one say per voice: the voice repeats an
earlier one by the same speaker, or it is a follower, whose speaker hears the matter's news but may not evaluate it.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Sequence

from django.db.models import Prefetch, Q

from mulin.apps.voice.models import Matter, Voice, VoiceLink
from mulin.apps.voice.rules import matter as rules
from mulin.apps.voice.rules import speakers
from mulin.apps.voice.rules.matter import JUDGING, LIVE
from mulin.apps.voice.rules.speakers import SpeakerIdentity, SpeakerMark
from mulin.core.people.rules.phone import extract_phone_digits, is_masked_phone
from mulin.core.places.normalization import build_name_key
from mulin.core.records.transaction import FoldedTransaction

# The links that carry a flag: the voice repeats another's speaker (`same_as`), or may not evaluate (`judges`).
FLAGGED_LINKS_PREFETCH = Prefetch(
    "links",
    VoiceLink.objects.filter(~Q(same_as=None) | Q(judges=False), undone_at=None).select_related(
        "voice__thread", "same_as__thread"
    ),
)
SPEAKER_CHANGING_EVENT_TYPES = frozenset(
    {"opened", "linked", "unlinked", "unmerged", "delivered", "explained", "reopened"}
)
_SPEAKERS = Voice.objects.values_list(
    "thread__number",
    "state",
    "speaker__uuid",
    "speaker__name_key",
    "speaker__phone",
    "speaker_group__uuid",
    "speaker_name",
    "speaker_phone",
)


def _load_speaker_identities(numbers: Iterable[str]) -> tuple[list[SpeakerIdentity], set[str]]:
    """Return the identifying details of the voices' speakers, in the given order, and the withdrawn voices."""
    rows = _SPEAKERS.filter(thread__number__in=[*numbers])
    identities = {}
    withdrawn_numbers = set()

    for number, state, person_uuid, name_key, registered_phone, unit_uuid, typed_name, typed_phone in rows:
        name = name_key or build_name_key(typed_name)
        phones = [typed_phone, registered_phone or ""]
        if not name:  # a masked number counts only together with a name
            phones = [phone for phone in phones if not is_masked_phone(phone)]
        distinct_digits = dict.fromkeys(map(extract_phone_digits, phones))
        identities[number] = SpeakerIdentity(
            voice=number,
            person=str(person_uuid or ""),
            unit=str(unit_uuid or ""),
            name=name,
            phones=tuple(filter(None, distinct_digits)),
        )
        if state in Voice.GONE:
            withdrawn_numbers.add(number)

    return [identities[number] for number in numbers if number in identities], withdrawn_numbers


def map_repeat_speakers(numbers: Sequence[str], *, before: Sequence[str] = ()) -> dict[str, str]:
    """Map each further report by the same person to their first one; `before` are the reports already linked."""
    if len(numbers) + len(before) <= 1:
        return {}
    identities, _withdrawn_numbers = _load_speaker_identities([*before, *numbers])
    return speakers.map_repeat_voices_to_first(identities)


def update_matter_evaluator_flags(
    locked: FoldedTransaction[rules.MatterState], *, judge: Collection[str] = (), unjudged: Collection[str] = ()
) -> bool:
    """Add an entry if there is a change in which voices share a speaker or may evaluate; return whether there is.

    `judge` are the numbers of followers that may evaluate from now on. A follower whose speaker has been identified
    as a registered resident gains that right without being listed.

    `unjudged` are the numbers of voices whose evaluation was given by somebody other than the speaker. The entry
    removes those evaluations from the matter's state.

    A closed or merged matter is left as it is.
    """
    state = locked.state
    if state.phase not in LIVE | JUDGING:
        return False

    # A voice that evaluated and then moved to another matter still counts in this round, so it is loaded too.
    identities, withdrawn_numbers = _load_speaker_identities(state.voices_and_moved_evaluators)
    registered_followers = {
        identity.voice for identity in identities if identity.person and identity.voice in state.follower_voices
    }
    new_evaluators = {*judge, *registered_followers}

    payload = speakers.build_evaluator_flags_payload(state, identities, withdrawn_numbers, new_evaluators)
    misattributed_numbers = sorted(number for number in set(unjudged) if number in state.evaluations_by_voice)
    if misattributed_numbers:
        payload["unjudged"] = misattributed_numbers
    if not payload:
        return False

    new_state = speakers.apply_evaluator_flag_changes(state, payload)
    # The action may be recorded on behalf of a unit or a resident. This entry is bookkeeping, made for neither.
    locked.apply_entry("speakers_marked", {**payload, "speakers": len(new_state.speakers)}, on_behalf_of="")
    return True


def save_evaluator_flags_to_links(
    matter: Matter, before: dict[str, SpeakerMark], after: dict[str, SpeakerMark]
) -> None:
    """Copy a matter's changed evaluator flags (may evaluate, same author as) to its `VoiceLink` rows."""
    changed = [voice for voice in before.keys() | after.keys() if before.get(voice) != after.get(voice)]
    if not changed:
        return

    first_voices = {after[voice].first for voice in changed if voice in after}
    voices = Voice.objects.filter(thread__number__in={*changed, *first_voices})
    ids_by_number = dict(voices.values_list("thread__number", "pk"))
    for voice in changed:
        flags = after.get(voice, SpeakerMark())
        link = VoiceLink.objects.filter(matter=matter, voice=ids_by_number[voice])
        link.update(same_as=ids_by_number.get(flags.first), judges=flags.judges)


def find_evaluator_flag_mismatches(matter: Matter, state: rules.MatterState) -> Iterator[str]:
    """Yield a message if a matter's stored evaluator flags differ from its entries.

    Load `matter` with `FLAGGED_LINKS_PREFETCH`.
    """
    stored = {}
    for link in matter.links.all():
        first_number = link.same_as.thread.number if link.same_as else ""
        stored[link.voice.thread.number] = SpeakerMark(first_number, link.judges)

    expected = {} if state.phase is rules.Phase.MERGED else speakers.compute_evaluator_flags(state)
    if stored != {voice: mark for voice, mark in expected.items() if voice in state.voices}:
        yield "诉求与反映人的对应关系，或参加评价的人员"
