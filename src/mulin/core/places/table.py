"""Places as spreadsheet rows, with the headings that the import of places expects."""

from __future__ import annotations

from collections.abc import Iterator

from django.db.models import QuerySet

from mulin.core.places.models import Kind, Place
from mulin.core.places.real_points import format_real_point

POINT = ("纬度（WGS-84）", "经度（WGS-84）")  # they name the coordinate system, so that an import need not ask
COMPOUNDS = (Kind.COMPOUND, Kind.HAMLET)


def build_place_table(rows: QuerySet[Place]) -> Iterator[tuple[object, ...]]:
    """Yield the headings and rows of a place export, parents before children as the import needs."""
    yield "类别", "代号", "名称", "上级", "英文名", "电话", *POINT
    for place in rows.defer("shape").order_by("path").iterator(chunk_size=2000):
        parent_path, _slash, _code = place.path.rstrip("/").rpartition("/")
        point = format_real_point(place)
        yield place.get_kind_display(), place.code, place.name, parent_path, place.name_en, place.phone, *point
