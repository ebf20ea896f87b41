"""Folding a stop's attempts into its present answers and its outcome, whatever the order in which they arrived."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property

from mulin.apps.rounds.models import Answer, Attempt, Channel, Round, Stop
from mulin.apps.rounds.rules.consequences import RECEIVED, Consequence
from mulin.apps.rounds.rules.questions import RoundQuestion

UNRESOLVED = (Answer.State.CONFLICT, Answer.State.REFUSED)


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
        receipt_by_attempt = {answer.attempt_id: answer for answer in self.answers if answer.value == RECEIVED}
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

    def list_answers(self, attempt: Attempt) -> list[Answer]:
        """Return the answers that were given at one attempt."""
        return [answer for answer in self.answers if answer.attempt_id == attempt.pk]

    def needs_help(self, attempt: Attempt) -> bool:
        """Return whether an answer at this attempt calls for help."""
        values = {answer.question: answer.value for answer in self.list_answers(attempt)}
        return any(
            Consequence.HELP in question.list_consequences(values.get(question.key, ""))
            for question in self.stop.round.questions
        )

    @property
    def outcome(self) -> str:
        """How far the work at the stop has come."""
        outcomes = {attempt.outcome for attempt in self.attempts}
        was_reached = Attempt.Outcome.REACHED in outcomes

        if was_reached and not self.open_questions:
            return Stop.Outcome.REACHED
        if Attempt.Outcome.SKIPPED in outcomes:
            return Stop.Outcome.SKIPPED
        if was_reached:
            return Stop.Outcome.PARTIAL
        if not outcomes:
            return ""

        was_only_called = all(attempt.channel == Channel.CALL for attempt in self.attempts)
        is_visit_owed = was_only_called and self.stop.round.kind != Round.Kind.CALL
        return Stop.Outcome.UNANSWERED if is_visit_owed else Stop.Outcome.MISSED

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
