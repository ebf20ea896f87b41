"""Folding a stop's attempts into its present answers and its outcome, whatever the order in which they arrived."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from functools import cached_property

from django.utils.translation import gettext as _

from mulin.apps.rounds.models import Answer, Attempt, Channel, Round, Stop
from mulin.apps.rounds.rules.consequences import Consequence
from mulin.apps.rounds.rules.questions import RoundQuestion
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.refusals import require

UNRESOLVED = (Answer.State.CONFLICT, Answer.State.REFUSED)
NOON = timedelta(hours=12)  # the time of a visit that is typed in from paper


def require_running(round_: Round) -> None:
    """Refuse a change to a table that has ended."""
    require(round_.closed_at is None, _("本表已结束，不能修改。如需修改，请先重新开启。"))


def is_receipt(round_: Round, answer: Answer) -> bool:
    """Return whether an answer says that something was handed out."""
    return any(
        Consequence.RECEIPT in question.list_consequences(answer.value)
        for question in round_.questions
        if question.receipts and question.key == answer.question
    )


@dataclass(frozen=True)
class StopProgress:
    """A stop with its attempts and its answers that were not replaced, each the earliest first."""

    stop: Stop
    attempts: Sequence[Attempt]
    answers: Sequence[Answer]

    @cached_property
    def latest_answers(self) -> dict[str, Answer]:
        """The latest answer to each question, by key; a later answer does not undo a receipt."""
        accepted_answers = [answer for answer in self.answers if answer.state != Answer.State.REFUSED]
        # For each question the last one wins, so the receipts come last.
        return {answer.question: answer for answer in (*accepted_answers, *self.receipts)}

    @cached_property
    def receipts(self) -> list[Answer]:
        """The answers that say that something was handed out, one for each attempt."""
        receipt_by_attempt = {
            answer.attempt_id: answer for answer in self.answers if is_receipt(self.stop.round, answer)
        }
        return list(receipt_by_attempt.values())

    @property
    def unresolved_answers(self) -> list[Answer]:
        """The answers that a worker has to look at."""
        return [answer for answer in self.answers if answer.state in UNRESOLVED]

    @property
    def open_questions(self) -> list[RoundQuestion]:
        """The questions that must still be answered."""
        # `prefilled` has the keys of the questions that a superior's form has already answered.
        settled_keys = {*self.stop.prefilled.split(), *self.latest_answers}
        return [
            question
            for question in self.stop.round.questions
            if not question.optional and question.key not in settled_keys
        ]

    @property
    def is_complete(self) -> bool:
        """Whether the required columns are filled, and no cell has an option that counts as unfinished."""
        cells = self.latest_answers
        answered_questions = (
            question for question in self.stop.round.questions if question.unfinished and question.key in cells
        )
        is_unfinished = any(
            Consequence.UNFINISHED in question.list_consequences(cells[question.key].value)
            for question in answered_questions
        )
        return not self.open_questions and not is_unfinished

    def list_answers(self, attempt: Attempt) -> list[Answer]:
        """Return the answers that were given at one attempt."""
        return [answer for answer in self.answers if answer.attempt_id == attempt.pk]

    def needs_help(self, attempt: Attempt) -> bool:
        """Return whether an answer at this attempt calls for help."""
        return any(answer.calls_for_help for answer in self.list_answers(attempt))

    @property
    def _is_merely_listed(self) -> bool:
        """Whether a target has only cells from a file, and no column by which those could complete it."""
        reached_attempts = [attempt for attempt in self.attempts if attempt.outcome == Attempt.Outcome.REACHED]
        is_only_imported = all(attempt.is_imported for attempt in reached_attempts)
        return is_only_imported and not self.stop.is_free and not self._deciding_keys

    @property
    def _deciding_keys(self) -> set[str]:
        return {question.key for question in self.stop.round.questions if question.unfinished or not question.optional}

    @property
    def outcome(self) -> str:
        """How far the work at the stop has come."""
        outcomes = {attempt.outcome for attempt in self.attempts}
        was_reached = Attempt.Outcome.REACHED in outcomes

        if was_reached and self.is_complete and not self._is_merely_listed:
            return Stop.Outcome.REACHED
        if Attempt.Outcome.SKIPPED in outcomes:
            return Stop.Outcome.SKIPPED
        if was_reached:
            return Stop.Outcome.PARTIAL
        return self._name_failure(self.attempts)

    def _name_failure(self, failed_attempts: Sequence[Attempt]) -> str:
        if not failed_attempts:
            return ""

        was_only_called = all(attempt.channel == Channel.CALL for attempt in failed_attempts)
        is_visit_owed = was_only_called and self.stop.way != Round.Way.CALL
        return Stop.Outcome.UNANSWERED if is_visit_owed else Stop.Outcome.MISSED

    def _is_in_turn(self, at: datetime) -> bool:
        """Return whether something happened since the row was last handed out; a paper of that day counts."""
        hand_out = self.stop.hand_out
        if hand_out is None:
            return True
        return at > hand_out.made_at or at == start_of_day(to_local_date(hand_out.made_at)) + NOON

    def _ends_turn(self, attempt: Attempt) -> bool:
        """Return whether an attempt met the person, got every answer from somebody else, or called the visit off."""
        if attempt.outcome == Attempt.Outcome.REACHED:
            return attempt.channel != Channel.NOTED or not self.open_questions
        return attempt.outcome == Attempt.Outcome.SKIPPED

    def _was_completed_in_turn(self) -> bool:
        deciding_keys = self._deciding_keys
        deciding_answers = (answer for key, answer in self.latest_answers.items() if key in deciding_keys)
        return self.is_complete and any(self._is_in_turn(answer.at) for answer in deciding_answers)

    @property
    def turn_outcome(self) -> str:
        """What came of contacting the target since it was last handed out; REACHED if nobody need try again."""
        attempts = [attempt for attempt in self.attempts if not attempt.from_table and self._is_in_turn(attempt.at)]
        if any(map(self._ends_turn, attempts)) or self._was_completed_in_turn():
            return Stop.Outcome.REACHED
        return self._name_failure([attempt for attempt in attempts if attempt.outcome == Attempt.Outcome.MISSED])

    @property
    def lacks_contact(self) -> bool:
        """Whether something is noted for the stop although nobody has stated a contact."""
        channels = {attempt.channel for attempt in self.attempts if attempt.outcome == Attempt.Outcome.REACHED}
        return channels == {Channel.NOTED}

    @property
    def deciding_attempt(self) -> Attempt | None:
        """The latest attempt at which somebody was reached, or else the latest of all."""
        reached_attempts = [attempt for attempt in self.attempts if attempt.outcome == Attempt.Outcome.REACHED]
        if reached_attempts:
            return reached_attempts[-1]
        return self.attempts[-1] if self.attempts else None
