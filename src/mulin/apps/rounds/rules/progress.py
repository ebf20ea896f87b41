"""Folding a row's attempts into its present answers and its outcome, whatever the order in which they arrived."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from functools import cached_property

from django.utils.translation import gettext as _

from mulin.apps.rounds.models import Answer, Attempt, Channel, Row, Table
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.refusals import require

UNRESOLVED = (Answer.State.CONFLICT, Answer.State.REFUSED)
NOON = timedelta(hours=12)  # the time of a visit that is typed in from paper


def require_running(table: Table) -> None:
    """Refuse a change to a table that has ended."""
    require(table.closed_at is None, _("本表已结束，不能修改。如需修改，请先重新开启。"))


@dataclass(frozen=True)
class RowProgress:
    """A row with its attempts and its answers that were not replaced, each the earliest first."""

    row: Row
    attempts: Sequence[Attempt]
    answers: Sequence[Answer]

    @cached_property
    def latest_answers(self) -> dict[str, Answer]:
        """The latest answer to each column, by key."""
        return {answer.column: answer for answer in self.answers if answer.state != Answer.State.REFUSED}

    @property
    def unresolved_answers(self) -> list[Answer]:
        """The answers that a worker has to look at."""
        return [answer for answer in self.answers if answer.state in UNRESOLVED]

    def list_answers(self, attempt: Attempt) -> list[Answer]:
        """Return the answers that were given at one attempt."""
        return [answer for answer in self.answers if answer.attempt_id == attempt.pk]

    def needs_help(self, attempt: Attempt) -> bool:
        """Return whether an answer at this attempt calls for help."""
        return any(answer.calls_for_help for answer in self.list_answers(attempt))

    @property
    def outcome(self) -> str:
        """Whether anything was entered in the row, or else what came of trying."""
        outcomes = {attempt.outcome for attempt in self.attempts}
        if Attempt.Outcome.REACHED in outcomes:
            return Row.Outcome.REACHED
        if Attempt.Outcome.SKIPPED in outcomes:
            return Row.Outcome.SKIPPED
        return self._name_failure(self.attempts)

    def _name_failure(self, failed_attempts: Sequence[Attempt]) -> str:
        if not failed_attempts:
            return ""

        was_only_called = all(attempt.channel == Channel.CALL for attempt in failed_attempts)
        is_visit_owed = was_only_called and self.row.way != Table.Way.CALL
        return Row.Outcome.UNANSWERED if is_visit_owed else Row.Outcome.MISSED

    def _is_in_turn(self, at: datetime) -> bool:
        """Return whether something happened since the row was handed out; a paper of that day counts."""
        since = self.row.asked_since
        if since is None or at > since:
            return True

        is_since_hand_out = self.row.hand_out is not None and since == self.row.hand_out.made_at
        return is_since_hand_out and at == start_of_day(to_local_date(since)) + NOON

    @cached_property
    def turn_attempts(self) -> list[Attempt]:
        """The knocks and calls since the row was handed out."""
        return [attempt for attempt in self.attempts if not attempt.from_table and self._is_in_turn(attempt.at)]

    @cached_property
    def turn_answers(self) -> list[Answer]:
        """The answers that were saved since the row was handed out; those from a file are nobody's work."""
        imported_ids = {attempt.pk for attempt in self.attempts if attempt.is_imported}
        accepted_answers = (answer for answer in self.answers if answer.state != Answer.State.REFUSED)
        return [
            answer
            for answer in accepted_answers
            if answer.attempt_id not in imported_ids and self._is_in_turn(answer.at)
        ]

    @property
    def _is_done(self) -> bool:
        reached_attempts = [attempt for attempt in self.turn_attempts if attempt.outcome == Attempt.Outcome.REACHED]
        if any(attempt.channel != Channel.NOTED for attempt in reached_attempts):
            return True
        if self.row.checks_safety:
            return False

        # In a check of the roll only changes are typed, and 无变化 may save no answer at all.
        asked_keys = {column.key for column in self.row.asked_columns}
        was_checked = reached_attempts or any(answer.column in asked_keys for answer in self.turn_answers)
        if was_checked and all(column.is_check for column in self.row.asked_columns):
            return True
        column = self.row.deciding_column
        return column is not None and any(answer.column == column.key for answer in self.turn_answers)

    @property
    def turn_outcome(self) -> str:
        """How far the row has come in its hand-out; empty without one."""
        if self.row.hand_out is None:
            return ""
        if self._is_done:
            return Row.Outcome.REACHED

        attempts = self.turn_attempts
        if any(attempt.outcome == Attempt.Outcome.SKIPPED for attempt in attempts):
            return Row.Outcome.SKIPPED
        return self._name_failure([attempt for attempt in attempts if attempt.outcome == Attempt.Outcome.MISSED])

    @property
    def recorder_count(self) -> int:
        """The most people who have filled one cell in this hand-out. Two may have given the resident a thing twice."""
        if self.row.hand_out is None or self.row.checks_safety:  # there, one tries again until she is met
            return 0

        recorders = {attempt.pk: attempt.recorded_by for attempt in self.attempts}
        fact_keys = {column.key for column in self.row.table.columns if column.fact}
        entries = {(answer.column, recorders[answer.attempt_id]) for answer in self.turn_answers}
        counts = Counter(key for key, _recorder in entries if key not in fact_keys)
        return max(counts.values(), default=0)

    @property
    def lacks_contact(self) -> bool:
        """Whether something is noted for the row although nobody has stated a contact."""
        channels = {attempt.channel for attempt in self.attempts if attempt.outcome == Attempt.Outcome.REACHED}
        return channels == {Channel.NOTED}

    @property
    def deciding_attempt(self) -> Attempt | None:
        """The latest attempt at which somebody was reached, or else the latest of all."""
        reached_attempts = [attempt for attempt in self.attempts if attempt.outcome == Attempt.Outcome.REACHED]
        if reached_attempts:
            return reached_attempts[-1]
        return self.attempts[-1] if self.attempts else None
