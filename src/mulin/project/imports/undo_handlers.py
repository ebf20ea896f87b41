"""Per-model handlers that undo an import: removing the rows it created and restoring those it changed."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, fields
from datetime import datetime
from typing import Any

from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _

from mulin.apps.care.actions.import_undo import delete_imported_rows, restore_imported_row
from mulin.apps.collective.actions import assets, contracts, members
from mulin.apps.collective.models import Asset, Books, Contract
from mulin.apps.nearby.actions.facilities import FacilityDetails, close_facility, reopen_facility, update_facility
from mulin.apps.sharing.actions import cataloguing
from mulin.apps.voice.actions.voiding import void_mistaken_voice
from mulin.apps.voice.models import Voice
from mulin.core.access.actions import revoke_role
from mulin.core.access.actions.logins import discard_unused_login, enable_login
from mulin.core.gate import Viewer
from mulin.core.groups.actions import update_group
from mulin.core.groups.models import Group
from mulin.core.groups.undoing import delete_unused_groups, reopen_group
from mulin.core.people.actions.imported_facts import (
    delete_imported_id_numbers_and_marks,
    restore_resident_mark_before_import,
)
from mulin.core.people.actions.undoing import delete_unused_people, restore_person_fields
from mulin.core.people.models import Mark, Person
from mulin.core.places.actions import rename_place, set_place_location
from mulin.core.places.imported_grids import remove_imported_grids, restore_previous_grid_of_place
from mulin.core.places.models import Facility, Place
from mulin.core.places.removal import delete_unused_places
from mulin.core.refusals import Refusal
from mulin.project.imports.journal import Values

IMPORT_MODELS = ("imports.Changed", "imports.Import")  # that a list named somebody or a place is no use of them


@dataclass(frozen=True)
class UndoHandler:
    """The pair of functions that undo an import for one model.

    `remove` returns the rows that must stay, by key, each with what uses it: a model label or a message.
    `restore` writes old values back to one row, or refuses with a message.
    """

    remove: Callable[[Sequence[Any], Viewer, datetime], dict[int, str]]
    restore: Callable[[Any, Values, Viewer, datetime], None]


def _remove_imported_people(rows: Sequence[Person], by: Viewer, now: datetime) -> dict[int, str]:
    return delete_unused_people(people=rows, by=by, now=now, but=IMPORT_MODELS)


def _revert_person(row: Person, old: Values, by: Viewer, now: datetime) -> None:
    restore_person_fields(person=row, values=old, by=by, now=now)


def _remove_imported_facts(rows: Sequence[Any], by: Viewer, now: datetime) -> dict[int, str]:
    delete_imported_id_numbers_and_marks(rows=rows, by=by, now=now)
    return {}


def _revert_resident_mark(row: Mark, old: Values, by: Viewer, now: datetime) -> None:
    restore_resident_mark_before_import(mark=row, values=old, by=by, now=now)


def _remove_imported_places(rows: Sequence[Place], by: Viewer, now: datetime) -> dict[int, str]:
    return delete_unused_places(places=rows, by=by, now=now, but=IMPORT_MODELS)


def _revert_place(row: Place, old: Values, by: Viewer, now: datetime) -> None:
    was = {
        name: old.get(name, getattr(row, name)) for name in ("name", "name_en", "phone", "lat_e7", "lon_e7", "shape")
    }
    rename_place(place=row, name=was["name"], name_en=was["name_en"], phone=was["phone"], by=by, now=now)
    if {"lat_e7", "lon_e7", "shape"} & old.keys():
        set_place_location(place=row, lat_e7=was["lat_e7"], lon_e7=was["lon_e7"], shape=was["shape"], by=by, now=now)


def _remove_imported_management_grids(rows: Sequence[Any], by: Viewer, _now: datetime) -> dict[int, str]:
    return remove_imported_grids(rows=rows, by=by)


def _revert_management_grid_assignment(row: Any, old: Values, by: Viewer, _now: datetime) -> None:
    restore_previous_grid_of_place(link=row, grid=old["grid_id"], by=by)


def _remove_imported_groups(rows: Sequence[Group], by: Viewer, now: datetime) -> dict[int, str]:
    return delete_unused_groups(groups=rows, by=by, now=now)


def _revert_group(row: Group, old: Values, by: Viewer, now: datetime) -> None:
    was = {name: old.get(name, getattr(row, name)) for name in ("name", "name_en", "phone", "hours", "answers")}
    update_group(group=row, by=by, now=now, **was)
    if "ended_on" in old:
        reopen_group(group=row, by=by, now=now)


def _close_imported_facilities(rows: Sequence[Facility], by: Viewer, now: datetime) -> dict[int, str]:
    """Close imported facilities instead of deleting them, because the register recorded their opening."""
    for row in rows:
        close_facility(facility=row, by=by, now=now)
    return {}


def _revert_facility(row: Facility, old: Values, by: Viewer, now: datetime) -> None:
    was = {one.name: old.get(one.name, getattr(row, one.name)) for one in fields(FacilityDetails)}
    update_facility(facility=row, said=FacilityDetails(**was), by=by, now=now)
    if "ends_on" in old:
        reopen_facility(facility=row, by=by, now=now)


def _remove_imported_care_rows(rows: Sequence[Any], by: Viewer, now: datetime) -> dict[int, str]:
    return delete_imported_rows(rows=rows, by=by, now=now, but=IMPORT_MODELS)


def _revert_care_row(row: Any, old: Values, by: Viewer, now: datetime) -> None:
    restore_imported_row(row=row, values=old, by=by, now=now)


def _mark_voice_as_mistake(row: Voice, *, by: Viewer, now: datetime) -> None:
    """Mark an imported report as entered by mistake; it keeps its number, and stays if anything depends on it."""
    if row.state != Voice.State.MISTAKE:
        void_mistaken_voice(number=row.thread.number, by=by, now=now)


def _build_collective_rows_undo_handler(
    remove: Callable[..., Sequence[Any]], why: str | Promise
) -> Callable[..., dict[int, str]]:
    def remove_per_collective(rows: Sequence[Any], by: Viewer, now: datetime) -> dict[int, str]:
        stay: dict[int, str] = {}
        for books in Books.objects.filter(pk__in={row.books_id for row in rows}).order_by("pk"):
            some = [row for row in rows if row.books_id == books.pk]
            stay |= {row.pk: str(why) for row in remove(books=books, rows=some, by=by, now=now)}
        return stay

    return remove_per_collective


def _revert_asset(row: Asset, old: Values, by: Viewer, now: datetime) -> None:
    for name, value in old.items():
        setattr(row, name, value)
    assets.save_assets(books=row.books, rows=[row], by=by, now=now)


def _drop_imported_contract(row: Contract, *, by: Viewer, now: datetime) -> None:
    """Mark an imported contract as dropped; it keeps its number."""
    contracts.void_contract(contract=row, why="导入有误，撤销了", by=by, now=now)


def _remove_imported_book_copies(rows: Sequence[Any], by: Viewer, now: datetime) -> dict[int, str]:
    return cataloguing.delete_imported_copies(copies=rows, by=by, now=now)


def _revert_book_copy_state(row: Any, old: Values, by: Viewer, now: datetime) -> None:
    cataloguing.update_copy_state_and_barcode(
        copy=row, state=old.get("state", row.state), barcode=row.barcode, by=by, now=now
    )


def _revert_account_disabling(row: Any, old: Values, by: Viewer, now: datetime) -> None:
    """Re-enable an account that an import disabled; its old sessions stay ended."""
    if old.get("is_active"):
        enable_login(row, by=by, now=now)


def _remove_imported_catalogue_items(rows: Sequence[Any], _by: Viewer, _now: datetime) -> dict[int, str]:
    return cataloguing.delete_imported_items(items=rows)


def _build_row_by_row_undo(act: Callable[..., object]) -> Callable[..., dict[int, str]]:
    """Wrap a one-row action as a function that undoes imported rows; rows that the action refuses stay."""

    def remove_each_row(rows: Sequence[Any], by: Viewer, now: datetime) -> dict[int, str]:
        stay: dict[int, str] = {}
        for row in rows:
            try:
                act(row, by=by, now=now)
            except Refusal as refusal:
                stay[row.pk] = str(refusal)
        return stay

    return remove_each_row


def _reject_unsupported_revert(*_what: object) -> None:
    """Raise for models that imports never change, such as reports, contracts, stakes and roles."""
    raise NotImplementedError


UNDO_HANDLERS = {
    "people.Person": UndoHandler(_remove_imported_people, _revert_person),
    "people.IdentityNumber": UndoHandler(_remove_imported_facts, _reject_unsupported_revert),
    "people.Mark": UndoHandler(_remove_imported_facts, _revert_resident_mark),
    "people.Consent": UndoHandler(_remove_imported_care_rows, _revert_care_row),
    "places.Place": UndoHandler(_remove_imported_places, _revert_place),
    "places.Grid": UndoHandler(_remove_imported_management_grids, _reject_unsupported_revert),
    "places.GridPlace": UndoHandler(_remove_imported_management_grids, _revert_management_grid_assignment),
    "places.Facility": UndoHandler(_close_imported_facilities, _revert_facility),
    "groups.Group": UndoHandler(_remove_imported_groups, _revert_group),
    "access.Login": UndoHandler(_build_row_by_row_undo(discard_unused_login), _revert_account_disabling),
    "access.RoleGrant": UndoHandler(_build_row_by_row_undo(revoke_role), _reject_unsupported_revert),
    "care.Helper": UndoHandler(_remove_imported_care_rows, _revert_care_row),
    "care.Assessment": UndoHandler(_remove_imported_care_rows, _revert_care_row),
    "sharing.Copy": UndoHandler(_remove_imported_book_copies, _revert_book_copy_state),
    "sharing.Item": UndoHandler(_remove_imported_catalogue_items, _reject_unsupported_revert),
    "voice.Voice": UndoHandler(_build_row_by_row_undo(_mark_voice_as_mistake), _reject_unsupported_revert),
    "collective.Asset": UndoHandler(
        _build_collective_rows_undo_handler(assets.undo_asset_import, _("已经有合同")), _revert_asset
    ),
    "collective.Contract": UndoHandler(_build_row_by_row_undo(_drop_imported_contract), _reject_unsupported_revert),
    "collective.Stake": UndoHandler(
        _build_collective_rows_undo_handler(members.delete_mistaken_stakes, _("已经公示过或者分过钱")),
        _reject_unsupported_revert,
    ),
}
IN_USE_REASONS: dict[str, str | Promise] = {
    "access.Card": _("已经领了邻里卡"),
    "access.Login": _("已经有了登录名"),
    "access.RoleGrant": _("已经有人在这里管事"),
    "care.Assessment": _("已经登记了需要帮扶"),
    "care.Helper": _("已经登记为帮扶人"),
    "care.Pair": _("已经结了对"),
    "groups.Group": _("那里已经登记了组织"),
    "groups.Membership": _("已经有成员关系"),
    "groups.Office": _("已经有人任职"),
    "people.Consent": _("已经登记了本人的同意"),
    "people.HandoverSubject": _("资料已经对外提供过"),
    "people.IdentityNumber": _("后来登记了身份证号"),
    "people.Mark": _("后来登记或核实过标签"),
    "people.Household": _("已经有人住在那里"),
    "people.Person": _("已经有人住在那里"),
    "places.Facility": _("那里已经登记了设施"),
    "places.Place": _("下面还登记了别的地方"),
    "timebank.Holder": _("已经有了爱心储蓄卡"),
    "voice.Commitment": _("已经承诺了事情"),
    "voice.Matter": _("已经有事项"),
    "voice.Voice": _("已经有诉求"),
}
DEFAULT_IN_USE_REASON = _("别处已经用到")
