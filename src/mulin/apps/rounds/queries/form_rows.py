"""The rows of a table that is not about residents, such as one of shops, as the list of a superior's form."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Sequence
from datetime import datetime
from functools import partial
from uuid import UUID

from django.db.models import QuerySet
from django.urls import reverse
from django.utils.translation import gettext_lazy

from mulin.apps.rounds.models import TABLE_PERMISSION, Answer, Row, Table
from mulin.apps.rounds.queries.form_columns import convert_cell
from mulin.apps.rounds.queries.numbers import TableNumbers
from mulin.apps.rounds.queries.resident_filters import RowCounter
from mulin.apps.rounds.rules.column_types import PHOTO
from mulin.apps.rounds.rules.columns import Column
from mulin.apps.rounds.rules.formula_results import FAILED
from mulin.core.exports.row_sources import RowQuery, RowSource, SourceColumn, SourceRow, Value
from mulin.core.gate import Viewer
from mulin.core.places.grids import GridMap
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import COMMUNITIES, list_path_prefixes
from mulin.core.places.table import COMPOUNDS

_CELL = "cell_"  # keeps a column's key apart from those of the places
_COMMUNITY = SourceColumn("community", gettext_lazy("社区"), ("社区", "所属社区", "社区名称"))
_PLACE_COLUMNS = (
    SourceColumn("address", gettext_lazy("地址"), ("地址", "详细地址", "门牌")),
    SourceColumn("building", gettext_lazy("楼栋"), ("楼栋", "楼栋号", "楼号"), optional=True),
    SourceColumn("compound", gettext_lazy("小区或自然村"), ("小区", "小区名称", "自然村"), optional=True),
    SourceColumn("grid", gettext_lazy("网格"), ("网格", "所属网格"), optional=True),
    _COMMUNITY,
)
_AREA_KEY_BY_KIND: dict[str, str] = {
    Kind.BUILDING: "building",
    **dict.fromkeys(COMPOUNDS, "compound"),
    **dict.fromkeys(COMMUNITIES, "community"),
}


def _list_offered_columns(tables: Sequence[Table]) -> list[Column]:
    columns = {column.key: column for table in reversed(tables) for column in table.columns}
    return [column for column in columns.values() if not (column.fact or column.secret or column.kind == PHOTO)]


def _load_place_values(rows: Sequence[Row]) -> dict[int, dict[str, Value]]:
    """Return by row its address and the areas in which it lies."""
    areas = Place.objects.filter(kind__in=_AREA_KEY_BY_KIND).values_list("path", "kind", "name")
    key_and_name_by_path = {path: (_AREA_KEY_BY_KIND[kind], name) for path, kind, name in areas}
    grids = GridMap()

    values_by_row: dict[int, dict[str, Value]] = {}
    for row in rows:
        place = row.home
        paths = [path for path in list_path_prefixes(place.path) if path in key_and_name_by_path]
        grid = grids.find_grid(place.path)
        typed_address = f"{row.typed_door} {row.typed_name}".strip()
        values_by_row[row.pk] = {
            **dict(key_and_name_by_path[path] for path in paths),
            "address": typed_address or place.exported_address or place.chinese_title,
            "grid": grid.name if grid else None,
        }
    return values_by_row


def _load_rows(selected: QuerySet[Row], tables: Sequence[Table], name_key: str) -> list[SourceRow]:
    """Return rows in their table's own order; one is called after its cell `name_key`."""
    rows = list(selected.select_related("place").prefetch_related("table").order_by("table", *Row.ORDER))
    values_by_row = _load_place_values(rows)
    numbers = TableNumbers(tables)

    texts = {}
    people_by_row = defaultdict[int | None, list[UUID]](list)
    answers = Answer.objects.filter(shown_in__in=selected.values("pk")).order_by("at", "pk")
    for row_id, key, text, person_uuid in answers.values_list("shown_in", "column", "value", "person__uuid"):
        texts[row_id, key] = text
        if person_uuid:
            people_by_row[row_id].append(person_uuid)

    columns_by_table = {table.pk: _list_offered_columns([table]) for table in tables}
    source_rows = []
    for row in rows:
        values = values_by_row[row.pk]
        for column in columns_by_table[row.table_id]:
            text = numbers.get_value(row, column) if column.formula else texts.get((row.pk, column.key), "")
            values[_CELL + column.key] = None if text == FAILED else convert_cell(column, text)

        url = reverse("rounds:row", args=[row.table.uuid], query={"row": row.uuid})
        label = str(values.get(name_key) or values["address"])
        source_rows.append(SourceRow(label, url, values, tuple(people_by_row[row.pk])))
    return source_rows


def _list_rows(counter: RowCounter, table_key: str, name_key: str, query: RowQuery) -> list[SourceRow]:
    selected, _url = counter.select_rows(table_key, query.conditions)
    rows = _load_rows(selected, counter.get_tables(table_key), name_key)
    if query.keys is None:
        return rows

    # A form's own row must not be completed from one of two shops with the same name.
    names = ["".join(str(row.values.get(name_key) or "").upper().split()) for row in rows]
    counts = Counter(names)
    return [row for row, name in zip(rows, names, strict=True) if name and counts[name] == 1]


def _describe_source(counter: RowCounter, key: str, title: str, tables: Sequence[Table]) -> RowSource:
    own_columns = [
        SourceColumn(_CELL + column.key, column.title, ("".join(column.label.split()),))
        for column in _list_offered_columns(tables)
    ]
    target = tables[0].target
    place_columns = (_COMMUNITY,) if target == Table.Target.FREE else _PLACE_COLUMNS
    columns = (*place_columns, *own_columns)  # of two with the same heading, the later is proposed

    is_named_by_column = own_columns and target != Table.Target.BUILDINGS
    name_key = (own_columns if is_named_by_column else place_columns)[0].key
    list_rows = partial(_list_rows, counter, key, name_key)
    return RowSource(f"table:{key}", title, TABLE_PERMISSION, columns, name_key, list_rows, "dealings", table=key)


def list_table_row_sources(place_path: str, viewer: Viewer, now: datetime) -> list[RowSource]:
    """Return a source for each such table at a place, the newest first. One about residents filters the roll."""
    counter = RowCounter(viewer, now)
    sources = []
    for key, title in counter.list_tables():
        tables = [table for table in counter.get_tables(key) if table.place_path.startswith(place_path)]
        if tables and not tables[0].visits_residents:
            sources.append(_describe_source(counter, key, title, tables))
    return sources
