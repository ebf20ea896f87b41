"""Undoing an import of residents."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any

from django.utils.translation import gettext_lazy as _

from mulin.core.gate import Viewer
from mulin.core.imports.journal import Values
from mulin.core.imports.undo import handlers
from mulin.core.imports.undo.handlers import IMPORT_MODELS, UndoHandler
from mulin.core.people.actions.imported_facts import (
    delete_imported_id_numbers_and_marks,
    restore_resident_mark_before_import,
)
from mulin.core.people.actions.undoing import delete_unused_people, restore_person_fields
from mulin.core.people.models import Mark, Person
from mulin.core.places.imported_grids import remove_imported_grids, restore_previous_grid_of_place


def _remove_imported_people(rows: Sequence[Person], by: Viewer, now: datetime) -> dict[int, str]:
    return delete_unused_people(people=rows, by=by, now=now, but=IMPORT_MODELS)


def _revert_person(row: Person, old: Values, by: Viewer, now: datetime) -> None:
    restore_person_fields(person=row, values=old, by=by, now=now)


def _remove_imported_facts(rows: Sequence[Any], by: Viewer, now: datetime) -> dict[int, str]:
    delete_imported_id_numbers_and_marks(rows=rows, by=by, now=now)
    return {}


def _revert_resident_mark(row: Mark, old: Values, by: Viewer, now: datetime) -> None:
    restore_resident_mark_before_import(mark=row, values=old, by=by, now=now)


def _remove_imported_management_grids(rows: Sequence[Any], by: Viewer, _now: datetime) -> dict[int, str]:
    return remove_imported_grids(rows=rows, by=by)


def _revert_management_grid_assignment(row: Any, old: Values, by: Viewer, _now: datetime) -> None:
    restore_previous_grid_of_place(link=row, grid=old["grid_id"], by=by)


def register_undo_handlers() -> None:
    """Register how imported residents, their details and their grids are taken back."""
    handlers.register("people.Person", UndoHandler(_remove_imported_people, _revert_person))
    handlers.register("people.IdentityNumber", UndoHandler(_remove_imported_facts, checks_itself=True))
    handlers.register("people.Mark", UndoHandler(_remove_imported_facts, _revert_resident_mark))
    handlers.register("places.Grid", UndoHandler(_remove_imported_management_grids))
    handlers.register(
        "places.GridPlace", UndoHandler(_remove_imported_management_grids, _revert_management_grid_assignment)
    )

    handlers.register_in_use_reason("people.Consent", _("已经登记了本人的同意"))
    handlers.register_in_use_reason("people.HandoverSubject", _("资料已经对外提供过"))
    handlers.register_in_use_reason("people.Household", _("已经有人住在那里"))
    handlers.register_in_use_reason("people.IdentityNumber", _("后来登记了身份证号"))
    handlers.register_in_use_reason("people.Mark", _("后来登记或核实过标签"))
    handlers.register_in_use_reason("people.Person", _("已经有人住在那里"))
