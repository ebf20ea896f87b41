"""The names of shops. The roll knows a shop only as a door, so the first column of its table names it."""

from __future__ import annotations

from collections.abc import Iterable

from mulin.apps.rounds.models import Answer, Row, Table
from mulin.apps.rounds.rules.columns import DECLINED_OR_UNSURE
from mulin.core.questions import TEXT


def _find_name_key(table: Table) -> str:
    if table.target != Table.Target.SHOPS or not table.columns:
        return ""

    column = table.columns[0]
    is_shown_text = column.kind == TEXT and not column.fact and not column.hidden
    return column.key if is_shown_text else ""


def load_shop_names(rows: Iterable[Row]) -> dict[tuple[int, int | None], str]:
    """Return the names of the shops among some rows, by `Row.door_key`."""
    shops = {row.pk: row for row in rows if _find_name_key(row.table)}
    name_keys = {_find_name_key(row.table) for row in shops.values()}
    answers = Answer.objects.filter(shown_in__in=shops, column__in=name_keys).exclude(value__in=DECLINED_OR_UNSURE)
    return {
        shops[row_id].door_key: name
        for row_id, key, name in answers.order_by("at", "pk").values_list("shown_in", "column", "value")
        if row_id and key == _find_name_key(shops[row_id].table)
    }
