"""Where a unit stands in a matter, for the page that its link opens: what it can answer, and what it can take back."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import date, datetime
from enum import StrEnum
from functools import cached_property
from typing import Any

from mulin.apps.voice.dispatch_links import build_link_viewer, is_link_alive
from mulin.apps.voice.models import Dispatch
from mulin.apps.voice.queries.corrections import map_reports_to_units
from mulin.apps.voice.rules import corrections
from mulin.apps.voice.rules.appointments import Slot, find_named_slot
from mulin.apps.voice.rules.assistance import ASSISTANCE_ASKED
from mulin.apps.voice.rules.matter import compute_matter_state_from_entries
from mulin.apps.voice.rules.state import ANSWERING, LIVE, CommitmentState, MatterState
from mulin.apps.voice.rules.unit_news import News
from mulin.core.dates import end_of_day
from mulin.core.groups.models import GroupKind
from mulin.core.records import undo_window
from mulin.core.records.writing import EntryData, load_thread_entries


class Answer(StrEnum):
    """An answer that a unit can give through its link."""

    DONE = "done"
    TAKE = "take"  # agree to a handover
    WHEN = "when"
    PROGRESS = "progress"
    DECLINE = "return"
    GO = "go"  # to a danger, at once
    CANNOT_GO = "cannot"


@dataclass(frozen=True)
class JobSheet:
    """A dispatch with its matter's history and state."""

    dispatch: Dispatch
    entries: Sequence[EntryData]
    state: MatterState

    @property
    def unit(self) -> str:
        """The uuid of the dispatch's unit."""
        return str(self.dispatch.unit.uuid)

    @property
    def is_offered(self) -> bool:
        """Whether another unit has asked this one to take the matter over."""
        return self.state.handover == self.unit

    @property
    def commitment(self) -> CommitmentState | None:
        """The unit's open commitment that is due first."""
        own = [commitment for commitment in self.state.open_commitments if commitment.owner == self.unit]
        return min(own, key=lambda commitment: commitment.due, default=None)

    @property
    def deadline(self) -> datetime | None:
        """The matter's deadline, or that of its own commitment for a unit which is not the responsible one."""
        if self.commitment and self.unit != self.state.holder:
            return end_of_day(self.commitment.due)
        return self.state.due

    @property
    def requested_day(self) -> date | None:
        """The latest day for which the unit has asked, while the community has not answered."""
        own = [commitment for commitment in self.state.open_commitments if commitment.owner == self.unit]
        for_plan = self.state.proposed_day if self.unit == self.state.holder else None
        return max(filter(None, (commitment.requested_due for commitment in own)), default=for_plan)

    @property
    def is_urgent(self) -> bool:
        """Whether the unit is to go to a danger."""
        facts = self.dispatch.present_facts
        return facts is not None and facts.is_working and bool(facts.dangers)

    @property
    def may_decline(self) -> bool:
        """Whether the unit may still give the whole matter back."""
        is_last_resort = self.dispatch.unit.kind == GroupKind.OFFICE
        return self.state.holder == self.unit and self.state.can_be_declined and not is_last_resort

    @property
    def is_assisting(self) -> bool:
        """Whether the unit only does a part (协办), and has promised nothing."""
        return self.dispatch.is_assisting and self.commitment is None

    @property
    def is_finished(self) -> bool:
        """Whether the unit has nothing left to do."""
        if self.is_offered or self.commitment:
            return self.state.phase not in LIVE
        if self.is_assisting:
            return self.state.assistants[self.unit].done or self.state.phase not in LIVE

        has_delivered = any(commitment.owner == self.unit for commitment in self.state.commitments)
        return self.state.phase not in LIVE or has_delivered

    def list_answers(self) -> list[Answer]:
        """Return the answers that the unit can give now, the usual one first."""
        if not is_link_alive(self.dispatch) or self.is_finished:
            return []
        if self.is_offered:
            return [Answer.TAKE, Answer.DECLINE]
        if self.is_urgent:
            is_danger_new = News.DANGER in self.dispatch.unseen_news
            first_answers = [Answer.GO, Answer.DONE] if is_danger_new else [Answer.DONE, Answer.PROGRESS]
            return [*first_answers, Answer.CANNOT_GO]
        if self.is_assisting:
            return [Answer.DONE, Answer.PROGRESS]

        answers = [Answer.DONE]
        if self.state.phase in ANSWERING:
            is_asked_again = News.AGAIN in self.dispatch.unseen_news
            answers.insert(0 if is_asked_again else 1, Answer.WHEN)
        return [*answers, Answer.DECLINE if self.may_decline else Answer.PROGRESS]

    @cached_property
    def standing_entries(self) -> list[EntryData]:
        """The entries that were not taken back, the latest first."""
        return [entry for _position, entry in corrections.iter_standing_entries(self.entries)][::-1]

    def is_handing(self, verb: str, payload: Mapping[str, Any]) -> bool:
        """Return whether an entry gives this unit the matter or a part of it."""
        return verb in {"asked", "handover_proposed", ASSISTANCE_ASKED} and payload["to"] == self.unit

    def get_request_text(self) -> str:
        """Return what was written to the unit when it was given the matter or its part."""
        for entry in self.standing_entries:
            if self.is_handing(entry.verb, entry.payload):
                return str(entry.payload["text"])
        return ""

    def find_appointment(self) -> Slot | None:
        """Return when the unit said that it would come, if that is the day in force."""
        commitment = self.commitment
        if commitment is None or not commitment.is_appointment:
            return None
        return find_named_slot(commitment.due, (entry.payload for entry in self.standing_entries))

    def find_result_to_take_back(self) -> str:
        """Return the name of the unit's last result while no speaker has judged it, or ""."""
        if not is_link_alive(self.dispatch) or self.state.evaluations_by_voice:
            return ""

        reports = corrections.list_current_reports(self.entries)
        results = [step for step in reports if step.entry.verb in corrections.RESULT_EVENT_TYPES and not step.undone]
        units = map_reports_to_units(results)
        return next((step.name for step in results if units[step.name] == self.unit), "")

    def find_answer_undo_deadline(self, now: datetime) -> datetime | None:
        """Return until when the last answer given through the link can be taken back, even one that ended the link."""
        answer = self.state.last_answer
        if answer is None or answer.actor != build_link_viewer(self.dispatch).ref:
            return None
        if self.dispatch.link_revoked_at is not None or self.dispatch.ended_at not in {None, answer.at}:
            return None
        return undo_window.find_undo_deadline(answer.at, now)


def load_job_sheet(dispatch: Dispatch) -> JobSheet:
    """Load a dispatch's matter from the register."""
    entries = load_thread_entries(dispatch.matter.thread)
    state = compute_matter_state_from_entries(entries)
    assert state is not None  # noqa: S101  a matter has been opened
    return JobSheet(dispatch, entries, state)
