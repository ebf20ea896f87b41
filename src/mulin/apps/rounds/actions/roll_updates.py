"""Carrying an answer into the roll, field by field and never over a newer value, and taking it out again.

The roll is the register of residents, and a fact is one of its fields. A stop is one person or place to visit.
`Answer.sealed` is encrypted. If the encryption key has been replaced since, `open_value` raises `Refusal`.
"""

from __future__ import annotations

from datetime import datetime
from typing import NamedTuple

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.apps.rounds.models import Answer, Stop
from mulin.apps.rounds.queries.roll_values import load_roll_values
from mulin.apps.rounds.queries.stops import RELATED
from mulin.apps.rounds.rules.questions import RoundQuestion
from mulin.apps.rounds.sealing import open_value, seal_value
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people import journal
from mulin.core.people.actions.dwellings import update_dwelling
from mulin.core.people.actions.marks import confirm_resident_marks_still_true
from mulin.core.people.changes.fact_editing import find_fact_change_time, get_mark_code, write_fact
from mulin.core.people.changes.side_values import SideValues, read_side_values, restore_side_values
from mulin.core.people.facts import NO, Fact, FactType
from mulin.core.people.models import Edit
from mulin.core.refusals import Changed, catch_refusal


class FactChange(NamedTuple):
    """What `Answer.sealed` holds: the text that was given, and the roll's before and after it was applied."""

    given: str
    before: str = ""
    after: str = ""
    side_before: SideValues | None = None  # None in the answers of releases that did not keep them
    side_after: SideValues | None = None


class RollSnapshot(NamedTuple):
    """A fact's text in the roll, and what is stored beside it."""

    text: str
    side_values: SideValues


class RollField:
    """One fact of the roll at one stop, for a transaction that has locked the stop's person."""

    def __init__(self, stop: Stop, question: RoundQuestion, fact: Fact, viewer: Viewer, now: datetime) -> None:
        self.stop = stop
        self.question = question
        self.fact = fact
        self.viewer = viewer
        self.now = now

    def _reload_stop(self) -> Stop:
        """Return the stop as it is stored now; an earlier answer may have changed its person."""
        return Stop.objects.select_related(*RELATED).get(pk=self.stop.pk)

    def read(self) -> str:
        """Return the roll's text."""
        stop = self._reload_stop()
        return load_roll_values([stop], self.viewer, self.now, log=False).get_text(stop, self.question)

    def _write(self, text: str) -> None:
        stop = self._reload_stop()
        if stop.person:
            write_fact(stop.person, self.fact, text, self.viewer, self.now)
        else:
            # The only fact that a round may ask about a place is what the dwelling is used for.
            update_dwelling(door=stop.home, use=text, by=self.viewer, now=self.now)

    def is_same(self, answer_value: str, stored: str) -> bool:
        """Return whether the roll says what was given; it does not record that somebody never had a tag."""
        is_no_for_missing_tag = self.fact.type is FactType.YES_NO and answer_value == NO and not stored
        return answer_value == stored or is_no_for_missing_tag

    def has_changed_since(self, moment: datetime) -> bool:
        """Return whether the roll's value was replaced after a time."""
        changed_at = find_fact_change_time(self.stop.person, self.fact) if self.stop.person else None
        return changed_at is not None and changed_at > moment

    def is_own_earlier_answer(self, answer: Answer, stored: str) -> bool:
        """Return whether the roll holds what the same worker noted here before, which makes this a correction."""
        earlier_answers = Answer.objects.filter(
            attempt__stop=self.stop,
            attempt__recorded_by=self.viewer.ref,
            question=answer.question,
            state=Answer.State.APPLIED,
            at__lte=answer.at,
        )
        last_answer = earlier_answers.order_by("at", "pk").last()
        if last_answer is None:
            return False

        with catch_refusal():
            return FactChange(*open_value(last_answer.sealed)).after == stored
        return False  # the earlier answer cannot be decrypted, so it is unknown what it put in the roll

    def confirm(self) -> None:
        """Renew the day on which a tag or column was last checked."""
        if not self.stop.person:
            return
        if code := get_mark_code(self.fact):
            marks = self.stop.person.marks.in_force_on(to_local_date(self.now)).filter(kind=code)
            confirm_resident_marks_still_true(marks=list(marks), by=self.viewer, now=self.now)

    def take_snapshot(self) -> RollSnapshot:
        """Return all that an answer may change in the roll."""
        person = self.stop.person
        return RollSnapshot(self.read(), read_side_values(person, self.fact.key) if person else {})

    def apply(self, answer: Answer, given: str) -> None:
        """Store a text in the roll and remember in the answer what it replaced; the caller saves the answer."""
        before = self.take_snapshot()
        # An answer that is accepted over a newer value holds from today, and any other from the visit.
        answered_at = self.now if self.has_changed_since(answer.at) else min(answer.at, self.now)
        with journal.record_edit(Edit.Source.ROUND, by=self.viewer, now=self.now, on=to_local_date(answered_at)):
            self._write(given)
        after = self.take_snapshot()

        answer.state = Answer.State.APPLIED
        answer.sealed = seal_value(FactChange(given, before.text, after.text, before.side_values, after.side_values))

    def restore(self, before: RollSnapshot, after: RollSnapshot) -> None:
        """Take back the change between two snapshots; raise `Changed` if the roll has changed again."""
        if self.read() != after.text:
            raise Changed(_("相关内容此后又被修改，无法恢复原值。"))

        person = self.stop.person
        with journal.record_edit(Edit.Source.UNDO, [person] if person else [], by=self.viewer, now=self.now):
            if person is None or not before.side_values:
                self._write(before.text)
                return
            with restore_side_values(
                person, self.fact.key, before.side_values, after.side_values, viewer=self.viewer, now=self.now
            ):
                self._write(before.text)

    def revert(self, answer: Answer) -> str:
        """Give the roll back what an answer replaced; return a remark if that was not, or perhaps not wholly, done."""
        with catch_refusal() as caught, transaction.atomic():
            change = FactChange(*open_value(answer.sealed))
            before = RollSnapshot(change.before, change.side_before or {})
            self.restore(before, RollSnapshot(change.after, change.side_after or {}))

        words = {"question": self.question.title, "reason": caught.why}
        if isinstance(caught.refusal, Changed):
            return _("档案中的“%(question)s”后来又被修改过，因此未恢复原值。") % words
        if caught.refusal:
            return _("档案中的“%(question)s”未恢复原值：%(reason)s") % words
        if change.side_before is None and self.take_snapshot().side_values:
            return _("随“%(question)s”一并修改的电话、日期等未能恢复，请核对居民档案。") % words
        return ""
