"""Carrying an answer into the roll, field by field and never over a newer value, and taking it out again.

The roll is the register of residents, and a fact is one of its fields. A row is one person or place to visit.
Each applied answer is one act in the roll's journal, and is taken back by undoing that act.
"""

from __future__ import annotations

from collections.abc import Collection
from datetime import date, datetime

from django.db import transaction
from django.db.models import Exists, OuterRef, Q
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions import unjournalled
from mulin.apps.rounds.models import Answer, Row
from mulin.apps.rounds.queries.roll_values import read_roll_text
from mulin.apps.rounds.queries.rows import RELATED, locate_visits
from mulin.apps.rounds.rules.columns import Column
from mulin.apps.rounds.sealing import open_value, seal_value
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people import journal
from mulin.core.people.actions.dwellings import update_dwelling
from mulin.core.people.actions.journal import undo_change
from mulin.core.people.actions.marks import confirm_resident_marks_still_true
from mulin.core.people.changes import former_values
from mulin.core.people.changes.fact_editing import ID_NUMBER, get_mark_code, write_fact
from mulin.core.people.facts import NO, Fact, FactType
from mulin.core.people.facts.dwellings import DOOR_USE
from mulin.core.people.journal import acts, order
from mulin.core.people.models import Change, DwellingChange, Edit, IdentityNumber, Mark
from mulin.core.places.queries import find_latest_successor
from mulin.core.refusals import Changed, catch_refusal, require


def _is_out_of_reach(row: Row, viewer: Viewer) -> bool:
    """Return whether a row's person has moved to a community whose records the viewer does not keep."""
    return row.person is not None and row.has_moved_away and not viewer.can("people.edit", row.person.place_path)


def confirm_marks(rows: Collection[Row], codes: Collection[str], day: date, viewer: Viewer, now: datetime) -> None:
    """Note that tags and columns were found true on the day of a visit; a later check of them stays."""
    person_ids = [row.person_id for row in rows if not _is_out_of_reach(row, viewer)]
    marks = Mark.objects.in_force_on(day).filter(person__in=person_ids, kind__in=codes).exclude(checked_on__gt=day)
    confirm_resident_marks_still_true(marks=list(marks), on=day, by=viewer, now=now)


def read_given_text(answer: Answer) -> str:
    """Return the unmasked text of an answer that is applied or in conflict, or raise `Refusal`."""
    given_text: str = open_value(answer.sealed)[0]
    return given_text


def is_edit_superseded(edit_id: int) -> bool:
    """Return whether a later act, which still stands, changed one of the facts that an act changed."""
    for flat_change in DwellingChange.objects.filter(edit=edit_id):
        if acts.is_dwelling_change_superseded(flat_change, order.select_history(flat_change)):
            return True

    changes = list(Change.objects.filter(edit=edit_id))
    others = list(Change.objects.filter(person__in={change.person_id for change in changes}))
    return any(acts.is_superseded(change, others) for change in changes)


def _build_newer_filter(moment: datetime) -> Q:
    """Return a `Q` for the changes that were typed after a time, except earlier answers that were typed late."""
    earlier_answers = Answer.objects.filter(edit=OuterRef("edit"), at__lte=moment)
    is_no_later = Q(on=None) | Q(on__lte=to_local_date(moment))
    return Q(edit__at__gt=moment) & ~(Q(Exists(earlier_answers)) & is_no_later)


class RollField:
    """One fact of the roll in one row, for a transaction that has locked the row's person."""

    def __init__(self, row: Row, column: Column, fact: Fact, viewer: Viewer, now: datetime) -> None:
        self.row = row
        self.column = column
        self.fact = fact
        self.viewer = viewer
        self.now = now

    def _reload_row(self) -> Row:
        """Return the row as it is stored now; an earlier answer may have changed its person."""
        return Row.objects.select_related(*RELATED).get(pk=self.row.pk)

    def read(self) -> str:
        """Return the roll's text, or raise `Refusal` if the record is now another community's."""
        row = self._reload_row()
        require(not _is_out_of_reach(row, self.viewer), _("该居民的档案已转至其他社区。"))
        return read_roll_text(row, self.fact, self.viewer, self.now)

    def has_moved_on(self, day: date) -> bool:
        """Return whether the person has moved since a day, to where an answer of that day cannot follow her."""
        person = self.row.person
        if person and self.fact.key == DOOR_USE.key:
            visited_door = locate_visits({self.row: day})[self.row]
            return find_latest_successor(visited_door) != person.place
        return _is_out_of_reach(self.row, self.viewer)

    def _write(self, text: str, day: date) -> None:
        row = self._reload_row()
        if row.person:
            write_fact(row.person, self.fact, text, self.viewer, self.now, on=day)
        else:
            # The only fact that a table may ask about a place is what the dwelling is used for.
            update_dwelling(door=row.home, use=text, by=self.viewer, now=self.now)

    def is_same(self, answer_value: str, stored: str) -> bool:
        """Return whether the roll says what was given; it does not record that somebody never had a tag."""
        is_no_for_missing_tag = self.fact.type is FactType.YES_NO and answer_value == NO and not stored
        return answer_value == stored or is_no_for_missing_tag

    def has_changed_since(self, moment: datetime) -> bool:
        """Return whether the roll's value was replaced after a time, other than by an earlier answer typed late."""
        person = self.row.person
        if self.fact.key == DOOR_USE.key:
            door = person.place if person else self.row.home
            changes = DwellingChange.objects.filter(dwelling__door=door, field=DwellingChange.USE, undone=None)
            return changes.filter(_build_newer_filter(moment)).exists()
        if person is None:
            return False
        if self.fact.key == ID_NUMBER:  # it may be older than the journal
            return IdentityNumber.objects.filter(person=person, recorded_at__gt=moment).exists()

        fields = former_values.list_outdating_fields(self.fact.column or self.fact.key)
        return person.changes.standing().filter(_build_newer_filter(moment), field__in=fields).exists()

    def is_own_earlier_answer(self, answer: Answer, stored: str) -> bool:
        """Return whether the roll holds what the same worker noted here before, which makes this a correction."""
        earlier_answers = Answer.objects.filter(
            attempt__row=self.row,
            attempt__recorded_by=self.viewer.ref,
            column=answer.column,
            state=Answer.State.APPLIED,
            at__lte=answer.at,
        )
        last_answer = earlier_answers.order_by("at", "pk").last()
        if last_answer is None:
            return False
        if last_answer.edit_id:
            is_standing = acts.find_standing_change(last_answer.edit_id) is not None
            return is_standing and not is_edit_superseded(last_answer.edit_id)

        with catch_refusal():
            return unjournalled.read_replacement(last_answer).after == stored
        return False  # the earlier answer cannot be decrypted, so it is unknown what it put in the roll

    def confirm(self, answer: Answer) -> None:
        """Renew the day on which a tag or column was last checked."""
        if code := get_mark_code(self.fact):
            confirm_marks([self.row], [code], to_local_date(answer.at), self.viewer, self.now)

    def apply(self, answer: Answer, given: str, *, stored: str | None = None) -> None:
        """Store a text in the roll, and note in the answer how that is undone; the caller saves the answer.

        `stored` is the roll's text, if the caller has just read it.
        """
        before = self.read() if stored is None else stored
        # An answer that is accepted over a newer value holds from today, and any other from the visit.
        day = to_local_date(self.now if self.has_changed_since(answer.at) else min(answer.at, self.now))
        with journal.record_edit(Edit.Source.ROUND, by=self.viewer, now=self.now, on=day) as recorder:
            self._write(given, day)

        edit = recorder.saved_edit
        answer.state = Answer.State.APPLIED
        answer.edit = None
        if edit and all(map(acts.is_undoable_kind, edit.changes.all())):
            answer.edit = edit
            answer.sealed = seal_value([given])
            return

        after = self.read()
        if edit or before != after:
            answer.sealed = seal_value([given, before, after])
        else:  # the roll held the same in other words, such as a contact's name and number in two columns
            answer.state = ""
            answer.sealed = b""
            self.confirm(answer)

    def undo(self, answer: Answer) -> str:
        """Undo what an applied answer changed, or raise `Refusal`; return a remark if some of it may have stayed."""
        require(not _is_out_of_reach(self.row, self.viewer), _("该居民的档案已转至其他社区。"))
        if answer.edit_id is None:
            return self._restore_replaced_text(answer)

        changes = Change.objects.standing().filter(edit=answer.edit_id)
        change = acts.find_standing_change(answer.edit_id)
        if change:  # it may have been undone on the resident's or the door's page
            require(all(map(acts.is_undoable_kind, changes)), _("原值未保留，无法撤销，请直接修改。"))
            undo_change(change=change, by=self.viewer, now=self.now)
        return ""

    def _restore_replaced_text(self, answer: Answer) -> str:
        replacement = unjournalled.read_replacement(answer)
        if self.read() != replacement.after:
            raise Changed(_("相关内容此后又被修改，无法恢复原值。"))

        # On the answer's own day, a tag that it gave is deleted, and one that it ended goes on.
        day = to_local_date(min(answer.at, self.now))
        with journal.record_edit(Edit.Source.UNDO, by=self.viewer, now=self.now):
            self._write(replacement.before, day)
            if self.read() != replacement.before:  # earlier versions dated a tag by the day of typing
                self._write(replacement.before, to_local_date(self.now))
            if self.row.person:
                unjournalled.restore_contact_number(self.row.person, replacement, self.viewer, self.now)

        if not unjournalled.may_have_changed_more(self.fact):
            return ""
        return _("随“%(question)s”一并修改的电话、日期等可能未恢复，请核对居民档案。") % {"question": self.column.title}

    def revert(self, answer: Answer) -> str:
        """Give the roll back what an answer replaced; return a remark if that was not, or perhaps not wholly, done."""
        with catch_refusal() as caught, transaction.atomic():
            return self.undo(answer)

        words = {"question": self.column.title, "reason": caught.why}
        if isinstance(caught.refusal, Changed):
            return _("档案中的“%(question)s”后来又被修改过，因此未恢复原值。") % words
        return _("档案中的“%(question)s”未恢复原值：%(reason)s") % words
