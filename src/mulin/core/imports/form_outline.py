"""The outline of a form that is to be filled in, for the `ShapeForm`; what is said of its rows is kept by digest."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, cast

from mulin.core.imports.shape_memory import list_row_digests
from mulin.core.spreadsheet.shape import FileOutline, OutlineRow, RowRole, TableShape, describe_first_columns
from mulin.engines.workbook import Layout
from mulin.engines.workbook.detection import read_form_rows
from mulin.engines.workbook.table_layout import RoleFinder


def build_role_finder(roles_by_digest: Mapping[str, str]) -> RoleFinder | None:
    """Return the function that tells the engine what was said of a row, or None if nothing was."""

    def find_role(texts: Sequence[str]) -> Any:
        return next((roles_by_digest[digest] for digest in list_row_digests(texts) if digest in roles_by_digest), None)

    return find_role if roles_by_digest else None


def digest_row_roles(outline: FileOutline, shape: TableShape) -> dict[str, str]:
    """Return the roles that a shape gives to an outline's rows, by the digests of those rows."""
    rows = (row for row in outline.rows if row.number in shape.roles)
    return {list_row_digests(row.texts)[0]: shape.roles[row.number].value for row in rows}


def build_form_outline(
    data: bytes, layout: Layout, head_rows: Sequence[int] | None, label_column: int, roles_by_digest: Mapping[str, str]
) -> FileOutline:
    """Return the outline of a form's table, which was read with these corrections."""
    texts_by_row = read_form_rows(data, layout)
    top, bottom = layout.head_rows
    find_role = build_role_finder(roles_by_digest)
    chosen_roles = {
        number: RowRole(role)
        for number, texts in texts_by_row.items()
        if find_role and number > top and (role := find_role(texts))
    }

    roles = dict.fromkeys(range(top, bottom + 1), RowRole.HEAD)
    roles |= dict.fromkeys([*layout.free_rows, *(row.number for row in layout.rows)], RowRole.DATA)
    roles |= dict.fromkeys(layout.example_rows, RowRole.EXAMPLE)
    roles |= dict.fromkeys((row.number for row in layout.total_rows), RowRole.TOTAL)
    roles |= chosen_roles

    rows = [OutlineRow(number, texts, roles.get(number, RowRole.NOTE)) for number, texts in texts_by_row.items()]
    chosen_head = cast("tuple[int, int]", tuple(head_rows)) if head_rows else None
    return FileOutline(
        rows,
        TableShape(chosen_head, label_column, chosen_roles),
        columns=describe_first_columns(row.texts for row in rows if row.number >= top),
        is_form=True,
        detected_columns=() if label_column else layout.label_columns,
    )
