"""Places as spreadsheet rows, with the headings that the import of places expects."""

from __future__ import annotations

from collections.abc import Iterator

from django.db.models import QuerySet

from mulin.core.places import geometry
from mulin.core.places.models import Kind, Place

POINT = ("纬度（WGS-84）", "经度（WGS-84）")  # so that nobody is asked which map they are from when they come in again
COMPOUNDS = (Kind.COMPOUND, Kind.HAMLET)


def build_place_table(rows: QuerySet[Place]) -> Iterator[tuple[object, ...]]:
    """Yield the headings and rows of a place export, parents before children as the import needs."""
    yield "类别", "代号", "名称", "上级", "英文名", "电话", *POINT
    for row in rows.defer("shape").order_by("path").iterator(chunk_size=2000):
        above = row.path.rstrip("/").rpartition("/")[0]
        point = geometry.format_degrees(row.lat_e7), geometry.format_degrees(row.lon_e7)
        yield row.get_kind_display(), row.code, row.name, above, row.name_en, row.phone, *point


class HomeAddressFormatter:
    """A formatter of home addresses that can be imported again: 桂花新村3幢201, without the community's name."""

    def __init__(self) -> None:
        rows = Place.objects.filter(kind__in=COMPOUNDS).values_list("path", "name")
        self._compounds = dict(rows)

    def format_address(self, place: Place) -> str:
        """Return a home's address with its compound, or "" for a place that is no building or door."""
        if place.kind not in (Kind.BUILDING, Kind.DOOR):
            return ""
        above = "/".join(place.path.split("/")[:3]) + "/"
        return self._compounds.get(above, "") + place.name
