"""The spreadsheet export of residents, with the same headings that the import reads."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from itertools import islice

from django.db.models import QuerySet

from mulin.core.people.models import Person
from mulin.core.people.rules.phone import mask_phone
from mulin.core.places.grids import GridMap
from mulin.core.places.models import Place
from mulin.core.places.queries import get_community_path, list_communities

PERSON_HEADINGS = ("姓名", "社区", "门牌")
_BATCH = 2000


class PersonColumns:
    """The builder of the first columns of every export of people: name, community and door."""

    def __init__(self) -> None:
        self._communities = {place.path: place.name for place in list_communities(ended=True)}

    def get_cells(self, person: Person, at: Place | None = None) -> tuple[str, str, str]:
        """Return a person's name, community and door: today's, or those of the place of an act."""
        community = self._communities.get(get_community_path(at.path if at else person.place_path), "")
        return person.name, community, (at or person.place).exported_address


Rewind = Callable[[Iterable[Person]], list[Person]]


def _iter_people(rows: QuerySet[Person], rewind: Rewind) -> Iterator[Person]:
    people = rows.select_related("place").iterator(chunk_size=_BATCH)
    while batch := rewind(islice(people, _BATCH)):
        yield from batch


def build_resident_export_rows(rows: QuerySet[Person], rewind: Rewind = list) -> Iterator[tuple[object, ...]]:
    """Yield the heading and rows of the residents' export, with masked telephones that an import ignores.

    Sex, grid and departures get a column only if there are any, and birth dates replace birth years if there are any.
    `rewind` gives people the values of an earlier day.
    """
    person_columns = PersonColumns()
    grids = GridMap()
    extra_columns: dict[str, Callable[[Person], object]] = {}
    if rows.exclude(sex="").exists():
        extra_columns["性别"] = lambda person: person.get_sex_display()
    if grids.by_path:
        extra_columns["网格"] = lambda person: grids.get_grid_name(person.place_path)
    if rows.exclude(left_on=None).exists():
        extra_columns["居住状态"] = lambda person: person.departure_label
        extra_columns["迁出或去世日期"] = lambda person: person.known_left_on

    has_birth_dates = rows.exclude(birth_date=None).exists()
    birth_heading = "出生日期" if has_birth_dates else "出生年份"
    yield *PERSON_HEADINGS, "电话", birth_heading, "编号", *extra_columns

    for person in _iter_people(rows, rewind):
        birth = person.birth_date or person.birth_year or ""
        yield (
            *person_columns.get_cells(person),
            mask_phone(person.phone),
            birth,
            person.source_key,
            *(read(person) for read in extra_columns.values()),
        )
