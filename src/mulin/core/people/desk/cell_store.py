"""Reading and writing one column of the list of residents or of doors, for many rows at once."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from contextlib import AbstractContextManager
from dataclasses import dataclass
from typing import Any

from django.db import transaction
from django.db.models import F, QuerySet
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core.gate import Viewer
from mulin.core.people import journal
from mulin.core.people.actions.journal import undo_change
from mulin.core.people.models import Change, DwellingChange, Edit
from mulin.core.places.models import Place
from mulin.core.refusals import Refusal, catch_refusal
from mulin.core.workbench.columns import CellOrder

ValueWriter = Callable[[Any, str], object]


def _select_standing_changes(subjects: Sequence[Any]) -> QuerySet[Any]:
    """Return the changes of some residents, or of some doors, each with its `subject_id`."""
    if isinstance(subjects[0], Place):
        changes = DwellingChange.objects.filter(dwelling__door__in=subjects, undone=None)
        return changes.annotate(subject_id=F("dwelling__door"))
    return Change.objects.standing().filter(person__in=subjects).annotate(subject_id=F("person"))


@dataclass(frozen=True)
class RollCellStore:
    """The `CellStore` of one fact. Each cell's edit is an act in the journal, and its snapshot the row's last act.

    `load_values` returns the stored values of some subjects by key, and may leave out the empty ones.
    """

    viewer: Viewer
    load_values: Callable[[Sequence[Any]], Mapping[int, str]]
    open_writer: Callable[[Sequence[Any]], AbstractContextManager[ValueWriter]]

    def can_group(self, order: CellOrder) -> bool:
        """Keep undos apart: they are slower, and other writers get their turn between them."""
        return order.snapshots is None

    def read_value(self, subject: Any) -> str:
        """Return one cell's value."""
        return self.load_values([subject]).get(subject.pk, "")

    def read(self, orders: Sequence[CellOrder]) -> list[tuple[str, int]]:
        """Return each cell's value and snapshot."""
        subjects = [order.subject for order in orders]
        values = self.load_values(subjects)
        last_edit_ids = dict(_select_standing_changes(subjects).order_by("pk").values_list("subject_id", "edit"))
        return [(values.get(subject.pk, ""), last_edit_ids.get(subject.pk, 0)) for subject in subjects]

    def write(self, orders: Sequence[CellOrder]) -> list[str | Refusal]:
        """Store all new values or none, or else undo one edit; return each cell's refusal, or ""."""
        if snapshots := orders[0].snapshots:
            self._undo_edit(orders[0].subject, edit_id=snapshots[1])
            return [""]

        with transaction.atomic():
            refusals = self._write_values(orders)
            if any(refusals):
                transaction.set_rollback(True)
        return refusals

    def _write_values(self, orders: Sequence[CellOrder]) -> list[str | Refusal]:
        subjects = [order.subject for order in orders]
        refusals: list[str | Refusal] = []
        with journal.record_edit(Edit.Source.TABLE, by=self.viewer, now=timezone.now()) as recorder:
            recorder.split_by_record()
            watch = recorder.watch_doors if isinstance(subjects[0], Place) else recorder.watch
            watch(subject.pk for subject in subjects)

            with self.open_writer(subjects) as write_value:
                for order in orders:
                    with catch_refusal() as caught:
                        write_value(order.subject, order.value)
                    refusals.append(caught.refusal or "")
        return refusals

    def _undo_edit(self, subject: Any, edit_id: int) -> None:
        change = _select_standing_changes([subject]).filter(edit=edit_id).first()
        if change is None:
            raise Refusal(_("已无法撤销，请直接修改。"))
        undo_change(change=change, by=self.viewer, now=timezone.now())
