"""Undoing an import of residents. A function that removes rows returns those that must stay, with the reason."""

from __future__ import annotations

import json
from collections.abc import Sequence
from datetime import datetime
from typing import Any

from django.utils.translation import gettext_lazy as _

from mulin.core.gate import Viewer
from mulin.core.imports.journal import Values
from mulin.core.imports.models import Import, Made
from mulin.core.imports.undo import handlers
from mulin.core.imports.undo.handlers import IMPORT_MODELS, UndoHandler, build_batch_undo
from mulin.core.people.actions.dwellings import delete_imported_dwelling, undo_dwelling_changes
from mulin.core.people.actions.imported_facts import delete_imported_id_numbers_and_marks
from mulin.core.people.actions.journal import correct_arrival, undo_imported_changes
from mulin.core.people.actions.undoing import delete_unused_people
from mulin.core.people.changes.households import step_down_as_second_head
from mulin.core.people.journal import record_edit
from mulin.core.people.models import Change, Edit, Person
from mulin.core.people.models.residence import Dwelling
from mulin.core.places.imported_grids import remove_imported_grids, restore_previous_grid_of_place


def _forget_imported_arrival(person: Person, _old: Values, by: Viewer, now: datetime) -> None:
    correct_arrival(person=person, arrival="", on=None, by=by, now=now)


def _keep_imported_people(rows: Sequence[Person], by: Viewer, now: datetime) -> None:
    """Let new residents who have to stay step down where the undo has brought the former head back."""
    with record_edit(Edit.Source.UNDO, rows, by=by, now=now):
        for person in rows:
            step_down_as_second_head(person)


def _undo_changes_of_records(rows: Sequence[Change], by: Viewer, now: datetime) -> dict[int, str]:
    batches = Made.objects.filter(model="people.Person", tried=False, source__state=Import.State.UNDOING)
    newcomer_ids = {int(pk) for batch in batches for pk in json.loads(batch.rows)}
    return undo_imported_changes(changes=rows, newcomer_ids=newcomer_ids, by=by, now=now)


def _remove_imported_management_grids(rows: Sequence[Any], by: Viewer, _now: datetime) -> dict[int, str]:
    return remove_imported_grids(rows=rows, by=by)


def _revert_management_grid_assignment(row: Any, old: Values, by: Viewer, _now: datetime) -> None:
    restore_previous_grid_of_place(link=row, grid=old["grid_id"], by=by)


def _remove_imported_dwellings(rows: Sequence[Dwelling], by: Viewer, _now: datetime) -> dict[int, str]:
    for dwelling in rows:
        delete_imported_dwelling(dwelling=dwelling, by=by)
    return {}


def register_undo_handlers() -> None:
    """Register how imported residents, their details and their grids are taken back."""
    remove_people = build_batch_undo(delete_unused_people, "people", but=IMPORT_MODELS)
    remove_facts = build_batch_undo(delete_imported_id_numbers_and_marks, "rows")
    undo_changes_of_dwellings = build_batch_undo(undo_dwelling_changes, "changes")
    handlers.register("people.Person", UndoHandler(remove_people, _forget_imported_arrival, keep=_keep_imported_people))
    handlers.register("people.Change", UndoHandler(_undo_changes_of_records, checks_itself=True))
    handlers.register("people.IdentityNumber", UndoHandler(remove_facts, checks_itself=True))
    handlers.register("people.Mark", UndoHandler(remove_facts))
    handlers.register("people.Dwelling", UndoHandler(_remove_imported_dwellings))
    handlers.register("people.DwellingChange", UndoHandler(undo_changes_of_dwellings, checks_itself=True))
    handlers.register("places.Grid", UndoHandler(_remove_imported_management_grids))
    handlers.register(
        "places.GridPlace", UndoHandler(_remove_imported_management_grids, _revert_management_grid_assignment)
    )

    handlers.register_in_use_reason("people.Consent", _("已登记本人的授权同意"))
    handlers.register_in_use_reason("people.Dwelling", _("导入后登记了房东或房屋使用情况"))
    handlers.register_in_use_reason("people.HandoverSubject", _("资料已对外提供"))
    handlers.register_in_use_reason("people.Household", _("已有居民居住"))
    handlers.register_in_use_reason("people.IdentityNumber", _("导入后登记了身份证号"))
    handlers.register_in_use_reason("people.Mark", _("导入后登记或核实过标签"))
    handlers.register_in_use_reason("people.Person", _("已有居民居住"))
