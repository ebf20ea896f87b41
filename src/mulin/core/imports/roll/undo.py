"""Undoing an import of residents. A function that removes rows returns those that must stay, with the reason."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any

from django.utils.translation import gettext_lazy as _

from mulin.core.gate import Viewer
from mulin.core.imports.journal import Values
from mulin.core.imports.undo import handlers
from mulin.core.imports.undo.handlers import IMPORT_MODELS, UndoHandler
from mulin.core.people.actions.dwellings import restore_dwelling
from mulin.core.people.actions.imported_facts import (
    delete_imported_id_numbers_and_marks,
    restore_resident_mark_before_import,
)
from mulin.core.people.actions.undoing import delete_unused_people, restore_person_fields
from mulin.core.people.journal import record_edit
from mulin.core.people.models import Edit, Household, Mark, Person
from mulin.core.people.models.residence import Dwelling
from mulin.core.places.imported_grids import remove_imported_grids, restore_previous_grid_of_place
from mulin.core.places.permission import require_permission_at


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


def _remove_imported_dwellings(rows: Sequence[Dwelling], by: Viewer, now: datetime) -> dict[int, str]:
    for dwelling in rows:
        restore_dwelling(dwelling=dwelling, values=None, by=by, now=now)
    return {}


def _revert_dwelling(row: Dwelling, old: Values, by: Viewer, now: datetime) -> None:
    restore_dwelling(dwelling=row, values=old, by=by, now=now)


def _revert_household_number(row: Household, old: Values, by: Viewer, now: datetime) -> None:
    require_permission_at(by, "people.edit", row.door.path)
    with record_edit(Edit.Source.UNDO, row.people.filter(left_on=None), by=by, now=now):
        Household.objects.filter(pk=row.pk).update(**old)


def register_undo_handlers() -> None:
    """Register how imported residents, their details and their grids are taken back."""
    handlers.register("people.Person", UndoHandler(_remove_imported_people, _revert_person))
    handlers.register("people.IdentityNumber", UndoHandler(_remove_imported_facts, checks_itself=True))
    handlers.register("people.Mark", UndoHandler(_remove_imported_facts, _revert_resident_mark))
    handlers.register("people.Dwelling", UndoHandler(_remove_imported_dwellings, _revert_dwelling))
    # An import's new households are not journalled: they go with their last member.
    handlers.register("people.Household", UndoHandler(lambda _rows, _by, _now: {}, _revert_household_number))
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
