"""State transitions of a matter: check the rules, write the entry, project the state."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from datetime import date, datetime
from functools import partial
from typing import Any

from django.db.models import QuerySet
from django.utils.translation import gettext as _

from mulin.apps.voice.actions import notifying, speaker_marks
from mulin.apps.voice.actions.confidential import forbid_naming_confidential_callers
from mulin.apps.voice.actions.consequences import derive_consequences
from mulin.apps.voice.actions.dispatch_projection import save_matter_dispatches
from mulin.apps.voice.actions.escalations import save_matter_escalations
from mulin.apps.voice.actions.projection import save_matter_state
from mulin.apps.voice.actions.withdrawal_wait import begin_wait_if_speakers_left
from mulin.apps.voice.actions.withheld_texts import withhold_personal_details
from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.rules import act_times
from mulin.apps.voice.rules import matter as rules
from mulin.apps.voice.rules.door_numbers import (
    collect_public_texts,
    find_door_numbers,
    find_doors_in_payload,
    find_mentioned_speaker_door,
)
from mulin.apps.voice.rules.relayed_answers import RelayedAnswer
from mulin.apps.voice.rules.speakers import SpeakerMark, compute_evaluator_flags
from mulin.apps.voice.rules.state import RoundState
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.places.models import Kind
from mulin.core.places.queries import list_plate_paths
from mulin.core.records.locking import lock_row_or_404
from mulin.core.records.models import Thread
from mulin.core.records.transaction import FoldedTransaction, action_transaction
from mulin.core.records.writing import EntryData, RegisterWriter
from mulin.core.refusals import Refusal


def forbid_publishing_speaker_addresses(payload: Mapping[str, Any], voices: QuerySet[Voice]) -> None:
    """Refuse public text that names a reporting resident's door; `voices` is queried only if it names any door."""
    doors = find_doors_in_payload(payload)
    if not doors:
        return

    # A speaker's door is known as a place, or only from the address typed on the report.
    door_paths = set()
    addresses = ""
    columns = ("place__kind", "place_path", "speaker__place__kind", "speaker__place_path", "address")
    for kind, path, home_kind, home_path, address in voices.values_list(*columns):
        if kind == Kind.DOOR:
            door_paths.add(path)
        if home_kind == Kind.DOOR:
            door_paths.add(home_path)
        addresses += f"{address}\n"

    mentioned_door = find_mentioned_speaker_door(doors, list_plate_paths(door_paths))
    if mentioned_door or set(doors) & set(find_door_numbers(addresses)):
        raise Refusal(_("此处内容将公开，不能包含反映人的门牌，写到楼栋即可。上门人员可另行查看详细位置。"))


@dataclass
class MatterTransaction(FoldedTransaction[rules.MatterState]):
    """A locked matter with its state; new entries reach its database rows only in `save_and_notify`."""

    matter: Matter
    new_entries: list[EntryData] = field(default_factory=list)
    relayed: Mapping[str, Any] = field(default_factory=dict)  # who in the unit answered, if a worker records it
    done_at: datetime | None = None  # when the steps happened, if that was before they are typed
    # The rounds and speaker marks as the database has them, so that `save_and_notify` can tell what changed.
    # A voice's mark (its evaluator flags) says whether it may evaluate and which voice by the same speaker it repeats.
    saved_rounds: tuple[RoundState, ...] = field(init=False)
    saved_marks: dict[str, SpeakerMark] = field(init=False)
    saved_state: rules.MatterState = field(init=False)  # before `new_entries`
    is_saved: bool = field(default=False, init=False)

    def __post_init__(self) -> None:
        self.saved_state = self.state
        self.saved_rounds = self.state.rounds
        self.saved_marks = compute_evaluator_flags(self.state)

    @property
    def thread(self) -> Thread:
        """Return the matter's thread."""
        return self.matter.thread

    @property
    def acted_at(self) -> datetime:
        """Return when the steps of this transaction happened."""
        return self.done_at or self.writer.now

    def date_steps(self, day: date | None) -> None:
        """Put this transaction's steps on the day on which they happened; None stands for today."""
        self.done_at = act_times.place_on_day(day, after=self.state.clock_start, now=self.writer.now)
        if day and self.done_at:
            act_times.require_within_round(day, self.state.clock_start)

    def relay_answer(self, answer: RelayedAnswer) -> None:
        """Note who in the unit gave the answer that a worker records, and count it from the time that she gives."""
        self.relayed = answer.build_payload(self.writer.now)
        act_times.require_within_round(to_local_date(answer.at), self.state.clock_start)
        not_before_round = max(answer.at, self.state.clock_start)
        self.done_at = min(not_before_round, self.writer.now)

    def apply_entry(
        self, event_type: str, payload: dict[str, Any], *, on_behalf_of: str | None = None
    ) -> rules.MatterState:
        """Apply an entry to the matter, adding who in the unit gave a relayed answer, and when it happened."""
        texts = collect_public_texts(payload)
        texts.pop("what", None)  # a commitment's wording is checked once, when it is made; later entries repeat it
        public_texts = {name: self.withhold_details(text) for name, text in texts.items()}
        circumstances = {**self.relayed, **act_times.build_act_payload(self.done_at)}
        return super().apply_entry(event_type, {**payload, **public_texts, **circumstances}, on_behalf_of=on_behalf_of)

    def withhold_details(self, text: str) -> str:
        """Return what becomes public of the actor's text: a unit's loses its personal details."""
        return withhold_personal_details(self.matter, text, author=self.writer.by, now=self.writer.now)

    def check_entry(self, entry: EntryData) -> rules.MatterState:
        """Apply the matter's rules, and refuse a public text that names a speaker's door or a confidential caller."""
        after = rules.apply_matter_entry(self.state, entry)
        assert after is not None  # noqa: S101  an opened matter always has a state
        if find_doors_in_payload(entry.payload):
            forbid_publishing_speaker_addresses(
                entry.payload, Voice.objects.filter(links__matter=self.matter, links__undone_at=None)
            )
        self._forbid_naming_confidential_callers(entry.payload)
        return after

    def _forbid_naming_confidential_callers(self, payload: Mapping[str, Any]) -> None:
        # Only staff who may read the voices are checked. A unit does not know who called, and refusing its text would
        # tell it that a name in the text is the caller's.
        if not self.writer.by.can("voice.read", self.matter.place_path):
            return

        texts = collect_public_texts(payload)
        # An entry that moves a commitment's date repeats its wording, which is public already and cannot be changed.
        if any(commitment.what == texts.get("what") for commitment in self.state.open_commitments):
            del texts["what"]

        if any(texts.values()):
            voices = Voice.objects.filter(links__matter=self.matter, links__undone_at=None, confidential=True)
            forbid_naming_confidential_callers(texts.values(), voices)

    def project_entry(self, entry: EntryData, _before: rules.MatterState, /) -> None:
        """Queue the entry, so that `save_and_notify` later updates the rows and notifies the speakers."""
        self.new_entries.append(entry)

    def _may_have_changed_escalations(self) -> bool:
        is_or_was_overdue = any(due and due <= self.writer.now for due in (self.saved_state.due, self.state.due))
        return is_or_was_overdue or any(act_times.is_entered_late(entry) for entry in self.new_entries)

    def save_and_notify(self) -> Matter:
        """Save the matter's columns and notify its speakers; call this once, after the last entry."""
        # These may add entries, which change `self.state`, so they come before anything is saved.
        if any(entry.verb in speaker_marks.SPEAKER_CHANGING_EVENT_TYPES for entry in self.new_entries):
            speaker_marks.update_matter_evaluator_flags(self)
        begin_wait_if_speakers_left(self, self.matter, before=self.saved_state)

        save_matter_state(self.writer, self.matter, self.state, self.saved_rounds)
        marks = compute_evaluator_flags(self.state)
        speaker_marks.save_evaluator_flags_to_links(self.matter, before=self.saved_marks, after=marks)
        save_matter_dispatches(self.writer, self.matter, self.saved_state, self.state, self.new_entries)
        if self._may_have_changed_escalations():
            save_matter_escalations(self.writer, self.matter)

        self.saved_state = self.state
        self.saved_rounds = self.state.rounds
        self.saved_marks = marks

        notifying.notify_matter_speakers(self.matter, self.new_entries, self.writer)
        self.new_entries = []

        derive_consequences(self.matter, by=self.writer.by, now=self.writer.now, state=self.state)
        self.is_saved = True
        return self.matter


def lock_matter(writer: RegisterWriter, number: str) -> MatterTransaction:
    """Lock a matter and replay its state in an open transaction, for system steps and multi-row actions."""
    matter = lock_row_or_404(Matter, "thread", "holder", thread__number=number)
    state = rules.compute_matter_state_from_entries(writer.list_thread_entries(matter.thread))
    assert state is not None  # noqa: S101  a row is created only with an `opened` entry
    return MatterTransaction(writer, state, matter)


@contextmanager
def matter_transaction(
    number: str, permission: str | None, *, by: Viewer, now: datetime, key: str = "", on: date | None = None
) -> Iterator[MatterTransaction]:
    """Lock a matter for somebody who has the permission on it; with None the caller checks who may act.

    `on` is the day on which the steps happened. It is ignored for a unit, which cannot date its own steps back.
    """

    def require_permission(locked: MatterTransaction) -> None:
        if permission is not None:
            gate.require_permission(by, permission, locked.matter)

    lock = partial(lock_matter, number=number)
    with action_transaction(lock, require_permission, by=by, now=now, key=key) as locked:
        if not locked.is_replay and by.can("matter.open", locked.matter.place_path):
            locked.date_steps(on)
        yield locked
        if not (locked.is_replay or locked.is_saved):  # it wrote on the matter's reports or dispatches
            derive_consequences(locked.matter, by=by, now=now)
