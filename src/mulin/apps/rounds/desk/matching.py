"""The action that matches one of a table's listed rows to the roll."""

from __future__ import annotations

from datetime import datetime
from functools import partial

from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.matching import match_rows, require_row_matchable
from mulin.apps.rounds.desk.typed_targets import is_table_of_places, resolve_target
from mulin.apps.rounds.forms.tables import TargetForm
from mulin.apps.rounds.models import Row, Table
from mulin.apps.rounds.rules.progress import require_running
from mulin.core.gate import Viewer
from mulin.core.workbench import Action


def build_match_action(table: Table, viewer: Viewer, now: datetime, row: Row) -> Action:
    """Return the action that sets or corrects a row's target."""
    match = partial(match_rows, table=table, by=viewer, now=now)

    def require_matchable() -> None:
        require_running(table)
        require_row_matchable(row)

    is_place = is_table_of_places(table)
    return Action(
        _("与档案匹配") if row.is_unmatched else _("重新匹配"),
        lambda form: match(targets={row: resolve_target(table, form, viewer)}),
        partial(TargetForm, is_place=is_place, typed=row.typed_door if is_place else row.typed_name or row.typed_door),
        guard=require_matchable,
        note=_("本行已填写的内容保留，不改动居民档案。"),
        button=_("保存"),
    )
