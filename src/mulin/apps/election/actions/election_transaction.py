"""Locking an election and writing its entries within one transaction."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from django.utils import translation
from django.utils.translation import gettext as _

from mulin.apps.election.models import Election
from mulin.apps.election.policies import list_household_candidacies
from mulin.apps.election.queries.election_file import ELECTION_RELATIONS, ElectionFile
from mulin.apps.election.rules import fold
from mulin.apps.election.rules.state import ElectionState
from mulin.core import gate
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.meetings import audience
from mulin.core.notifications import direct_recipients
from mulin.core.notifications.actions import MessageDetails
from mulin.core.notifications.template_fields import ShortMessage
from mulin.core.people.models import Person
from mulin.core.places.actions import clean_place_name
from mulin.core.records.locking import lock_row_or_404
from mulin.core.records.models import Thread
from mulin.core.records.transaction import FoldedTransaction, action_transaction
from mulin.core.records.writing import EntryData, RegisterWriter
from mulin.core.refusals import Refusal

PersonOrName = Person | str  # a resident, or somebody known by name only
Step = Callable[..., object]  # an action that takes `number`, `by` and `now`


def build_election_column_values(state: ElectionState) -> dict[str, Any]:
    """Return the column values of an election's row that derive from its state."""
    values = {name: getattr(state, name) for name in ("starts_at", "room", "phase", "due_on")}
    return values | {"listed_on": state.find_first_posting_date("list")}


@dataclass
class ElectionTransaction(ElectionFile, FoldedTransaction[ElectionState]):
    """A locked election with its state."""

    @property
    def thread(self) -> Thread:
        """Return the election's thread."""
        return self.row.thread

    def check_entry(self, entry: EntryData) -> ElectionState:
        """Return the election's state after an entry, raising `Refusal` if the rules forbid the entry."""
        return fold.apply_election_entry(self.state, entry)

    def project_entry(self, _entry: EntryData, before: ElectionState, /) -> None:
        """Update the election's row and thread, and tell the candidates if the entry voided a vote."""
        self._update_row_and_thread()

        # Three different kinds of entry can void a vote, so this is noticed here.
        if before.running_vote and self.state.votes[-1].phase == "void":
            self._notify_candidates_of_void_vote()

    def _update_row_and_thread(self) -> None:
        changed_values = {
            name: value
            for name, value in build_election_column_values(self.state).items()
            if getattr(self.row, name) != value
        }
        for name, value in changed_values.items():
            setattr(self.row, name, value)
        self.row.save(update_fields=changed_values)

        # `update_thread` also sets `changed_at` to the action's time. Every action must do that, but once is enough
        # for an action that writes several entries.
        thread = self.row.thread
        is_thread_current = thread.state == self.row.phase and thread.changed_at == self.writer.now
        if not is_thread_current:
            self.writer.update_thread(thread, state=self.row.phase)

    def _notify_candidates_of_void_vote(self) -> None:
        ballot = self.state.votes[-1].ballot
        printed_keys = {key for _post, key in ballot.lines}
        people = [self.candidates[key].person for key in sorted(printed_keys - ballot.struck)]
        self.notify_people(people, "本次投票作废，将重新投票，您仍是候选人。")

    def require_no_conflict(self, person_or_name: PersonOrName) -> None:
        """Refuse a person who is a candidate or lives at the same door as one."""
        person, name = get_person_record_and_name(person_or_name)
        person_uuid = str(person.uuid) if person else ""
        candidate = list_household_candidacies(name, person_uuid).filter(election=self.row).first()
        if candidate is None:
            return

        if candidate.name == name:
            raise Refusal(_("%(name)s 是候选人，不能参与本次选举的工作。") % {"name": name})
        message = _("%(name)s 与候选人%(other)s同住，不能参与本次选举的工作。")
        raise Refusal(message % {"name": name, "other": candidate.name})

    @property
    def convenor(self) -> Viewer:
        """Return who acts on the election's meeting: the user if allowed to call meetings, else the system."""
        return self.writer.by if self.writer.by.can("meeting.call", self.row.place.path) else SYSTEM

    @property
    def standing(self) -> list[Person | None]:
        """Return the person records of the candidates who have not withdrawn."""
        return [candidate.person for candidate in self.row.candidates.filter(withdrawn=False).select_related("person")]

    def notify_people(self, people: list[Person | None], text: str) -> None:
        """Send a notification about the election to these people, skipping those without a record."""
        with translation.override("zh-hans"):
            full_text = f"{self.row}：{text}"
            short_message = ShortMessage(text, title=str(self.row))

        recipients = [
            audience.Recipient(direct_recipients.build_person_addressee(person)) for person in people if person
        ]
        audience.notify_recipients(
            recipients,
            about=self.number,
            text=full_text,
            now=self.writer.now,
            details=MessageDetails(short=short_message),
        )


def get_person_record_and_name(person_or_name: PersonOrName) -> tuple[Person | None, str]:
    """Return the person record, if there is one, and the name of a resident or of somebody known by name only."""
    if isinstance(person_or_name, Person):
        return person_or_name, person_or_name.name
    return None, clean_place_name(person_or_name, 60)


@contextmanager
def election_transaction(
    number: str, *, by: Viewer, now: datetime, key: str = "", check_permission: bool = True
) -> Iterator[ElectionTransaction]:
    """Lock an election for somebody who runs it; without `check_permission` the caller checks who may act."""

    def lock_election(writer: RegisterWriter) -> ElectionTransaction:
        election = lock_row_or_404(Election, *ELECTION_RELATIONS, thread__number=number)
        state = fold.compute_election_state(writer.list_thread_entries(election.thread))
        return ElectionTransaction(writer, state, election)

    def require_run_permission(locked: ElectionTransaction) -> None:
        if by.ref != SYSTEM.ref:
            gate.require_permission(by, "run", locked.row)

    permission_check = require_run_permission if check_permission else None
    with action_transaction(lock_election, permission_check, by=by, now=now, key=key) as locked:
        yield locked
