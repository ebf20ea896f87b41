"""Undoing an import of places, units or accounts.

A function that removes rows returns those that must stay. One that reverts a row gets in `old` the earlier values of
the fields that the import changed.
"""

from __future__ import annotations

from datetime import datetime
from typing import Any

from django.utils.translation import gettext_lazy as _

from mulin.core.access.actions import revoke_role
from mulin.core.access.actions.logins import discard_unused_login, enable_login
from mulin.core.gate import Viewer
from mulin.core.groups.actions import update_group
from mulin.core.groups.models import Group
from mulin.core.groups.undoing import delete_unused_groups, reopen_group
from mulin.core.imports.journal import Values
from mulin.core.imports.undo import handlers
from mulin.core.imports.undo.handlers import (
    IMPORT_MODELS,
    UndoHandler,
    build_batch_undo,
    build_row_by_row_undo,
    pick_old_values,
)
from mulin.core.places.actions import rename_place, set_place_location
from mulin.core.places.models import Place
from mulin.core.places.removal import delete_unused_places


def _revert_place(row: Place, old: Values, by: Viewer, now: datetime) -> None:
    rename_place(place=row, by=by, now=now, **pick_old_values(row, old, "name", "name_en", "phone"))
    if {"lat_e7", "lon_e7", "shape"} & old.keys():
        set_place_location(place=row, by=by, now=now, **pick_old_values(row, old, "lat_e7", "lon_e7", "shape"))


def _revert_group(row: Group, old: Values, by: Viewer, now: datetime) -> None:
    old_values = pick_old_values(row, old, "name", "name_en", "phone", "hours", "answers")
    update_group(group=row, by=by, now=now, **old_values)
    if "ended_on" in old:
        reopen_group(group=row, by=by, now=now)


def _revert_account_disabling(row: Any, old: Values, by: Viewer, now: datetime) -> None:
    """Re-enable an account that an import disabled; its old sessions stay ended."""
    if old.get("is_active"):
        enable_login(row, by=by, now=now)


def register_undo_handlers() -> None:
    """Register how imported places, units, accounts and roles are taken back."""
    remove_places = build_batch_undo(delete_unused_places, "places", but=IMPORT_MODELS)
    remove_groups = build_batch_undo(delete_unused_groups, "groups")
    discard_logins = build_row_by_row_undo(discard_unused_login)
    handlers.register("places.Place", UndoHandler(remove_places, _revert_place))
    handlers.register("groups.Group", UndoHandler(remove_groups, _revert_group))
    handlers.register("access.Login", UndoHandler(discard_logins, _revert_account_disabling, checks_itself=True))
    handlers.register("access.RoleGrant", UndoHandler(build_row_by_row_undo(revoke_role), checks_itself=True))

    handlers.register_in_use_reason("access.Card", _("已领取邻里卡"))
    handlers.register_in_use_reason("access.Login", _("已有登录账号"))
    handlers.register_in_use_reason("access.RoleGrant", _("已有人员在此担任角色"))
    handlers.register_in_use_reason("groups.Group", _("此处已登记组织"))
    handlers.register_in_use_reason("groups.Membership", _("已有成员关系"))
    handlers.register_in_use_reason("groups.Office", _("已有人员任职"))
    handlers.register_in_use_reason("places.Facility", _("此处已登记设施"))
    handlers.register_in_use_reason("places.Place", _("已有下级地点"))
