"""Conflicts of interest: a person who works for a unit responsible for a matter never evaluates it."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence

from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.rules import matter as rules
from mulin.core.access.queries import list_employing_units, list_login_actor_references
from mulin.core.access.second_person import describe_second_person
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.people.rules.phone import extract_phone_digits
from mulin.core.places.normalization import build_name_key
from mulin.core.records.writing import load_thread_entries


def map_voices_to_people(voices: Sequence[Voice]) -> dict[int, list[Person]]:
    """Return the possible authors of each report by its key; an unlinked report matches by name and phone."""
    contacts = {
        voice.pk: (build_name_key(voice.speaker_name), extract_phone_digits(voice.speaker_phone))
        for voice in voices
        if not voice.speaker
    }
    names = {name for name, phone in contacts.values() if name and phone}

    people_by_contact = defaultdict(list)
    if names:
        for person in Person.objects.filter(name_key__in=names).exclude(phone=""):
            people_by_contact[person.name_key, extract_phone_digits(person.phone)].append(person)

    people_by_voice = {}
    for voice in voices:
        people_by_voice[voice.pk] = [voice.speaker] if voice.speaker else people_by_contact[contacts[voice.pk]]
    return people_by_voice


def _has_conflict_of_interest(
    people: list[Person], groups: set[str], matter: Matter, state: rules.MatterState | None
) -> bool:
    """Return whether these people or units are, or work for, a responsible unit, or wrote a unit's answer.

    A caller that passes no `state` gets a cheaper and weaker check. Computing the state means reading the matter's
    entries, which is done only if a unit is involved. So people who work for no unit then pass, even if they wrote an
    answer. Only a resident's page relies on that; the action that records an evaluation passes the state.
    """
    if people:
        groups = groups | list_employing_units(people, since=to_local_date(matter.opened_at))

    if state is None and not groups:
        return False
    if state is None:
        state = rules.compute_matter_state_from_entries(load_thread_entries(matter.thread))
    if state is None:  # the matter has no entries
        return False

    responsible_units = {*state.involved_units, state.holder}
    if groups & responsible_units:
        return True
    return bool(state.answer_authors & list_login_actor_references(people))


def is_speaker_in_responsible_unit(voice: Voice, matter: Matter, state: rules.MatterState | None = None) -> bool:
    """Return whether a report's author works or recorded for a unit that has, had or committed on the matter."""
    groups = {str(voice.speaker_group.uuid)} if voice.speaker_group else set()
    possible_authors = map_voices_to_people([voice])[voice.pk]
    return _has_conflict_of_interest(possible_authors, groups, matter, state)


def is_person_in_responsible_unit(person: str, matter: Matter, state: rules.MatterState) -> bool:
    """Return whether the person with this uuid works or recorded for a unit responsible for a matter."""
    if not person:
        return False
    people = list(Person.objects.filter(uuid=person))
    return _has_conflict_of_interest(people, groups=set(), matter=matter, state=state)


def is_viewer_in_responsible_unit(by: Viewer, matter: Matter, state: rules.MatterState) -> bool:
    """Return whether an evaluation of this matter concerns the viewer's own work, however the viewer signed in."""
    return (
        bool(by.groups & state.involved_units)
        or by.ref in state.answer_authors
        or is_person_in_responsible_unit(by.person, matter, state)
    )


def _was_recorded_for_somebody_else(voice: Voice, by: Viewer) -> bool:
    """Return whether the viewer recorded a voice that is not the viewer's own."""
    if voice.recorded_by != by.ref:
        return False
    return voice.speaker is None or str(voice.speaker.uuid) != by.person


def list_voices_for_follow_up(by: Viewer, matter: Matter, voices: Sequence[Voice]) -> list[Voice]:
    """Keep the voices whose evaluation the viewer may record: none about their own work, none they recorded."""
    allowed_voices = [voice for voice in voices if not _was_recorded_for_somebody_else(voice, by)]
    if not allowed_voices:
        return []

    state = rules.compute_matter_state_from_entries(load_thread_entries(matter.thread))
    if state is None or is_viewer_in_responsible_unit(by, matter, state):
        return []
    return allowed_voices


def describe_caller(matter: Matter, voices: Sequence[Voice]) -> str:
    """Return a sentence that names who can record the evaluation of any of these voices."""
    state = rules.compute_matter_state_from_entries(load_thread_entries(matter.thread))

    def is_barred(viewer: Viewer) -> bool:
        recorded_all = all(_was_recorded_for_somebody_else(voice, viewer) for voice in voices)
        return recorded_all or state is None or is_viewer_in_responsible_unit(viewer, matter, state)

    return describe_second_person("voice.judge", matter.place_path, is_barred)
