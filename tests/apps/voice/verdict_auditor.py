"""An auditor of people: who has a say in a matter and what they said, from the register's entries alone.

It shares no code with the rules. Of a matter that is not settled it also asks the tables who really spoke: as many must
have a say as the entries count.

A voice is one report, named by its number. To judge is to evaluate whether the matter is solved. An entry's payload
(`fact`) may say the following of voices. A "linked" entry is about the one voice in its "voice", so it has own forms.

    In other entries            In "linked"         Meaning
    "same": {voice: other}      "same_as": other    The same person spoke both voices.
    "gone": [voices]            "gone": true        The voice was withdrawn, or entered by mistake.
    "follow": [voices]          "follows": true     The voice only follows the matter, and has no say.
    "judge": [voices]                               A follower has been given a say.
    "unjudged": [voices]                            The verdict is struck out: it was not given by the voice's speaker.

"share" holds the three figures of `Crowd.count_verdicts`.
"""

from __future__ import annotations

import json
from collections import Counter
from dataclasses import dataclass, field
from typing import Any

from mulin.apps.voice.models import Matter, VoiceLink
from mulin.core.people.models import Person
from mulin.core.records.models import Entry

NEW_ROUND = {"delivered", "explained", "reopened"}
VERBS_THAT_COUNT = NEW_ROUND | {
    "opened",
    "linked",
    "unlinked",
    "speakers_marked",
    "judged",
    "said_again",
    "settled",
    "recounted",
}


@dataclass
class Crowd:
    """Voices by who spoke them: each set in `people` is one person."""

    people: list[set[str]] = field(default_factory=list)
    here: set[str] = field(default_factory=set)  # the voices that are linked to the matter
    gone: set[str] = field(default_factory=set)  # the voices that no longer count, such as withdrawn ones
    followers: set[str] = field(default_factory=set)  # the voices that only follow and cannot evaluate
    said: dict[str, bool] = field(default_factory=dict)  # solved or not, by voice, in the order of evaluating
    again: bool = False  # somebody said of a closed matter that it is broken again

    def _detach_voice(self, voice: str) -> None:
        """Take the voice away from its speaker, and drop a speaker who is left without voices."""
        for person in self.people:
            person.discard(voice)
        self.people = [person for person in self.people if person]

    def set_apart(self, voice: str) -> None:
        """The voice is of somebody who said nothing else here."""
        self._detach_voice(voice)
        self.people.append({voice})

    def join_speaker(self, voice: str, other: str) -> None:
        """The voice is of whoever spoke the other one."""
        self._detach_voice(voice)
        speaker = next(person for person in self.people if other in person)
        speaker.add(voice)

    def has_speaker_judged(self, voice: str) -> bool:
        """Whether whoever spoke the voice has given a verdict, with it or with another."""
        return any(person & self.said.keys() for person in self.people if voice in person)

    @property
    def with_a_say(self) -> set[str]:
        """The voices that may evaluate."""
        return self.here - self.gone - self.followers

    def count_verdicts(self) -> tuple[int, int, int]:
        """How many say solved, how many said anything, how many have a say."""
        voices_with_a_say = self.with_a_say
        evaluators = [person for person in self.people if person & voices_with_a_say]

        last_verdicts = []
        for person in evaluators:
            verdicts = [solved for voice, solved in self.said.items() if voice in person]
            if verdicts:
                last_verdicts.append(verdicts[-1])

        return last_verdicts.count(True), len(last_verdicts), len(evaluators)


@dataclass
class People:
    """The crowds behind all matters; `follow` reads the new entries and compares the matters that they touched."""

    seen: int = 0  # the sequence number of the last entry read
    crowds: dict[str, Crowd] = field(default_factory=dict)
    # Above zero for each situation that occurred, so that the test can tell that its random run covered them all.
    met: Counter[str] = field(default_factory=Counter)

    def follow(self) -> None:
        """Read the entries since the last time, and compare."""
        touched_numbers = set()
        entries = Entry.objects.filter(seq__gt=self.seen).order_by("seq")
        for seq, verb, number, text in entries.values_list("seq", "verb", "thread__number", "payload"):
            self.seen = seq
            if verb == "opened":
                self.crowds[number] = Crowd()
            if verb in VERBS_THAT_COUNT:
                self._read(verb, self.crowds[number], json.loads(text))
                touched_numbers.add(number)

        for number in sorted(touched_numbers):
            self._compare(Matter.objects.get(thread__number=number), self.crowds[number])

    def _read(self, verb: str, crowd: Crowd, fact: dict[str, Any]) -> None:
        """Apply one entry: first what its verb means, and then what its payload says of speakers and voices."""
        self._apply_verb(verb, crowd, fact)
        regrouped_count = self._regroup_speakers(verb, crowd, fact)
        self._mark_voices(verb, crowd, fact)

        self.met += Counter(
            same=regrouped_count,
            gone=len(crowd.gone),
            judge=len(fact.get("judge", [])),
            follow=len(crowd.followers),
            said=len(crowd.said),
        )

    def _apply_verb(self, verb: str, crowd: Crowd, fact: dict[str, Any]) -> None:
        if verb in NEW_ROUND:
            if verb == "reopened":
                yes_count, judged_count, speaker_count = crowd.count_verdicts()
                assert fact["share"] == [yes_count, judged_count, speaker_count]
                lacks_majority = judged_count > 0 and 2 * yes_count <= judged_count
                assert crowd.again or lacks_majority, "reopened though most say solved"
            crowd.said = {}
            crowd.again = False
        elif verb == "said_again":
            crowd.again = True
        elif verb in {"opened", "linked"}:
            # An "opened" entry lists its "voices", and a "linked" entry names one "voice".
            arriving_voices = fact.get("voices", [fact.get("voice")])
            for voice in arriving_voices:
                crowd.set_apart(voice)
                crowd.here.add(voice)
                crowd.gone.discard(voice)
                crowd.followers.discard(voice)
        elif verb == "unlinked":
            crowd.here.discard(fact["voice"])
        elif verb == "judged":
            assert fact["voice"] in crowd.with_a_say, "judged without a say"
            assert not crowd.has_speaker_judged(fact["voice"]), "judged twice"
            crowd.said[fact["voice"]] = fact["solved"]
        elif verb in {"settled", "recounted"}:
            self._check_outcome(crowd, fact)

    @staticmethod
    def _check_outcome(crowd: Crowd, fact: dict[str, Any]) -> None:
        yes_count, judged_count, speaker_count = crowd.count_verdicts()
        assert fact["share"] == [yes_count, judged_count, speaker_count]
        if fact["outcome"] == "solved":
            assert 2 * yes_count > judged_count
        if fact["outcome"] == "unjudged":
            assert judged_count == 0

    @staticmethod
    def _regroup_speakers(verb: str, crowd: Crowd, fact: dict[str, Any]) -> int:
        """Apply an entry's "same" or "same_as"; return how many voices were joined to another one's speaker."""
        same_speaker = fact.get("same", {}) if verb in {"opened", "speakers_marked"} else {}
        if verb == "speakers_marked" and "same" in fact:
            crowd.people = [{voice} for person in crowd.people for voice in person]  # "same" replaces all grouping
        if verb == "linked" and "same_as" in fact:
            same_speaker = {fact["voice"]: fact["same_as"]}

        for voice, other in same_speaker.items():
            crowd.join_speaker(voice, other)
        return len(same_speaker)

    @staticmethod
    def _mark_voices(verb: str, crowd: Crowd, fact: dict[str, Any]) -> None:
        """Apply what an entry says of struck verdicts, withdrawn voices and followers."""
        for voice in fact.get("unjudged", []):
            del crowd.said[voice]

        if verb == "linked":
            if fact.get("gone"):
                crowd.gone.add(fact.get("voice"))
            if fact.get("follows"):
                crowd.followers.add(fact.get("voice"))
        else:
            crowd.gone.update(fact.get("gone", []))
            crowd.gone.difference_update(fact.get("back", []))
            crowd.followers.update(fact.get("follow", []))

        promoted_followers = set(fact.get("judge", []))
        crowd.followers -= promoted_followers

    @staticmethod
    def _compare(matter: Matter, crowd: Crowd) -> None:
        share = crowd.count_verdicts()
        _yes_count, judged_count, speaker_count = share

        assert (matter.judged_yes, matter.judged_count, matter.speaker_count) == share, matter
        assert matter.follower_count == len((crowd.here & crowd.followers) - crowd.gone)

        if matter.phase in {"closed", "merged"}:
            return  # a settled verdict is not recounted

        awaits_verdicts = matter.phase in {"done", "explained"}
        if awaits_verdicts:
            # The last verdict closes or reopens a matter, so one that still waits must lack somebody's.
            assert judged_count < speaker_count or speaker_count == 0, "still waiting, though everybody has judged"
        assert speaker_count == len(find_actual_speakers(matter, crowd.followers)), "the tables know other people"


def find_actual_speakers(matter: Matter, followers: set[str]) -> set[object]:
    """Who spoke of a matter and did not take it back, as the tables have it; without those who only follow."""
    links = VoiceLink.objects.filter(matter=matter, undone_at=None).exclude(voice__state="withdrawn")
    speakers: set[object] = set()
    rows = links.values_list("voice__thread__number", "voice__speaker", "voice__speaker_name", "voice__speaker_phone")
    for number, linked_person, name, phone in rows:
        if number in followers:
            continue

        person = linked_person
        if person is None and phone:
            person = Person.objects.filter(name=name, phone=phone).values_list("pk", flat=True).first()
        if person:
            speakers.add(person)
        elif phone:
            speakers.add((name, phone))
        else:
            speakers.add(number)

    return speakers
