"""A community's places and residents as the lists that the imports read."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from datetime import date
from typing import Any

from django.db.models import Q, QuerySet

from mulin.core.imports.roll import arrival_records, mark_records, person_records
from mulin.core.imports.roll.guest_rows import GUEST_WORD
from mulin.core.imports.roll.own_columns import OWN_COLUMN_WORD, format_own_column
from mulin.core.imports.roll.person_records import RECORD_TYPES, RecordType
from mulin.core.people import encryption
from mulin.core.people.changes.departures import annotate_deaths
from mulin.core.people.models import Consent, IdentityNumber, Mark, MarkKind, Person
from mulin.core.people.models.residence import Dwelling
from mulin.core.people.queries.mark_kinds import CONTACT, CONTACT_PHONE, list_mark_kinds_for_places
from mulin.core.places.codes import strip_code_suffix
from mulin.core.places.grids import GridMap
from mulin.core.places.models import Place
from mulin.core.places.table import build_place_table
from mulin.portal.full_export.selection import CommunityRows

_HEADINGS = (
    "姓名", "社区", "门牌", "性别", "出生日期", "身份证号", "电话", "民族", "与户主关系", "户号", "户籍类别",
    "户口性质", "户籍地址", "编号", "居住状态", "迁出或去世日期", "网格", "房屋使用", "同一人", arrival_records.HEADING,
    person_records.TYPE_HEADING,
)  # fmt: skip
# Other people's names come last: the import asks whom the columns after such a name are about.
_LAST_HEADINGS = ("户主姓名", "房东", "房东电话", mark_records.HEADING, person_records.HEADING)


def iter_place_rows(rows: CommunityRows) -> Iterator[Sequence[object]]:
    """Yield the list of today's places under today's numbers.

    Parents are named from the community down, since the new sub-district has its own code.
    """
    places = rows.select(Place).filter(ended_on=None, path__startswith=rows.community.path)
    table = build_place_table(places)
    headings = next(table)
    yield headings

    new_paths: dict[int | None, str] = {}
    for place, row in zip(places.defer("shape").order_by("path").iterator(), table, strict=True):
        is_renumbered = place.is_house and place.number != strip_code_suffix(place.code)
        code = place.number if is_renumbered else place.code
        parent_path = new_paths.get(place.parent_id, "")
        new_paths[place.pk] = f"{parent_path}/{code}" if parent_path else code
        cells = dict(zip(headings, row, strict=True)) | {"代号": code, "上级": parent_path}
        yield list(cells.values())


class RollReader:
    """A reader of a community's residents, present and departed, and guests, with all that the import takes."""

    def __init__(self, rows: CommunityRows, today: date) -> None:
        self._rows = rows
        self._community = rows.community
        self._today = today
        self._grids = GridMap()
        self._dwellings = rows.select(Dwelling).filter(door__ended_on=None).select_related("door", "owner")
        self._kinds = list_mark_kinds_for_places([rows.community.path])

        self._people: QuerySet[Person] = rows.select(Person).filter(merged_into=None)
        self._person_ids = set(self._people.values_list("pk", flat=True))
        self._residents = self._people.filter(guest=False)
        self.headings = self._list_headings()
        self._name_counts = Counter(self._residents.values_list("name_key", flat=True))
        self._heads = self._name_households_without_number()

    def _name_households_without_number(self) -> dict[int, str]:
        """Return the name that tells each household without a 户号 from the others at its door."""
        households_by_door = defaultdict(set)
        heads: dict[int, str] = {}
        members = self._residents.exclude(household=None).order_by("pk")
        columns = ("place", "household", "household__number", "name", "relation")
        for door, household, number, name, relation in members.values_list(*columns):
            households_by_door[door].add(household)
            if not number and (household not in heads or relation == "head"):
                heads[household] = name

        shared_doors = (households for households in households_by_door.values() if len(households) > 1)
        return {pk: heads[pk] for households in shared_doors for pk in households if pk in heads}

    def list_person_ids(self) -> list[int]:
        """Return the people in the order of their rows; the import would carry a 户号 down to a row without."""
        order = ("guest", "place_path", "household__number", "household", "pk")
        return list(self._people.order_by(*order).values_list("pk", flat=True))

    def _list_headings(self) -> list[str]:
        kinds = sorted(self._kinds, key=lambda kind: kind.code in {CONTACT, CONTACT_PHONE})
        return [*_HEADINGS, *(kind.name for kind in kinds), *_LAST_HEADINGS]

    def read_rows(self, pks: Sequence[int]) -> list[list[object]]:
        """Return the rows of some people."""
        people = annotate_deaths(Person.with_guests.select_related("place", "household")).in_bulk(pks)
        numbers = {row.person_id: row for row in IdentityNumber.objects.filter(person__in=pks)}
        doors = {person.place_id for person in people.values()}
        dwellings = {row.door_id: row for row in Dwelling.objects.filter(door__in=doors).select_related("owner")}
        marks = defaultdict(list)
        for mark in Mark.objects.filter(person__in=pks).order_by("pk"):
            marks[mark.person_id].append(mark)
        records = self._load_records(pks)
        owned_doors = defaultdict(list)
        for dwelling in self._dwellings.filter(owner__in=pks).order_by("door__path"):
            owned_doors[dwelling.owner_id].append(dwelling.door.exported_address)

        rows = []
        for person in (people[pk] for pk in pks if pk in people):
            cells = self._describe_person(person) | self._describe_marks(marks[person.pk])
            cells[person_records.HEADING] = person_records.format_person_records(
                person, records[person.pk], owned_doors[person.pk]
            )
            if person.pk in numbers:
                cells["身份证号"] = encryption.decrypt_identity_number(numbers[person.pk])
            if not (person.guest or person.left_on or person.place.ended_on):
                cells |= self._describe_home(person.place, dwellings.get(person.place_id))
            rows.append(self._build_row(cells))
        return rows

    def _load_records(self, pks: Sequence[int]) -> dict[int, list[tuple[RecordType, Any]]]:
        """Return by person the consents and the like that name her, and nobody of another community."""
        records_by_person: dict[int, list[tuple[RecordType, Any]]] = defaultdict(list)
        for record_type in RECORD_TYPES:
            first, second = record_type.people
            rows = self._rows.select(record_type.model).filter(Q(**{f"{first}__in": pks}) | Q(**{f"{second}__in": pks}))
            if record_type.model is Consent:  # a register number would mean another record in the new installation
                rows = rows.filter(subject="")

            for row in rows.select_related(f"{first}__place", f"{second}__place").order_by("pk"):
                if isinstance(row, Consent) and row.withdrawn_at and row.given_by_id not in self._person_ids:
                    row.given_by = None  # a withdrawal must arrive, even without the delegate
                person_ids = {getattr(row, f"{name}_id") for name in record_type.people} - {None}
                if person_ids <= self._person_ids:
                    for person_id in person_ids:
                        records_by_person[person_id].append((record_type, row))
        return records_by_person

    def list_own_column_rows(self) -> list[list[object]]:
        """Return a row without a name for each of the community's own tags and columns."""
        row_type = {person_records.TYPE_HEADING: OWN_COLUMN_WORD}
        return [
            self._build_row(row_type | {person_records.HEADING: format_own_column(kind)})
            for kind in self._kinds
            if not kind.is_shipped
        ]

    def list_empty_flat_rows(self) -> list[list[object]]:
        """Return a row without a name for each door that has a use and no resident."""
        inhabited_doors = self._residents.filter(left_on=None).values("place")
        dwellings = self._dwellings.exclude(use="").exclude(door__in=inhabited_doors).order_by("door__path")
        return [
            self._build_row({"门牌": dwelling.door.exported_address} | self._describe_home(dwelling.door, dwelling))
            for dwelling in dwellings
        ]

    def _build_row(self, cells: dict[str, Any]) -> list[object]:
        cells["社区"] = self._community.name
        return [cells.get(heading) for heading in self.headings]

    def _describe_person(self, person: Person) -> dict[str, Any]:
        return {
            "姓名": person.name,
            person_records.TYPE_HEADING: GUEST_WORD if person.guest else "",
            "门牌": person_records.format_door(person),
            "性别": person.get_sex_display(),
            "出生日期": person.birth_date or person.birth_year,
            "电话": person.phone,
            "民族": person.ethnicity,
            "与户主关系": person.get_relation_display(),
            "户号": person.household.number if person.household else "",
            "户主姓名": self._heads.get(person.household_id or 0),
            "户籍类别": person.get_hukou_kind_display(),
            "户口性质": person.get_hukou_area_display(),
            "户籍地址": person.hukou_address,
            "编号": person.source_key,
            arrival_records.HEADING: arrival_records.format_arrival_cell(person),
            "居住状态": person.departure_label,
            "迁出或去世日期": person.known_left_on,
            # The roll holds namesakes as different people, so the import need not ask.
            "同一人": "不是" if self._name_counts[person.name_key] > 1 and not person.guest else "",
        }

    def _describe_home(self, place: Place, dwelling: Dwelling | None) -> dict[str, Any]:
        cells = {"网格": self._grids.get_grid_name(place.path)}
        if dwelling:
            cells["房屋使用"] = dwelling.get_use_display()

        owner = dwelling.owner if dwelling else None
        # An owner who is registered in another community is that community's record.
        if owner and owner.place_path.startswith(self._community.path):
            cells["房东"] = owner.name
            cells["房东电话"] = owner.phone
        return cells

    def _describe_marks(self, marks: Sequence[Mark]) -> dict[str, str]:
        kinds: dict[str, MarkKind] = {kind.code: kind for kind in self._kinds}
        marks_in_use = [(kinds[mark.kind], mark) for mark in marks if mark.kind in kinds]
        return mark_records.format_mark_cells(marks_in_use, self._today)
