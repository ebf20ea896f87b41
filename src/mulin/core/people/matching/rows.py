"""The rows of an imported list and the registered people, in the form in which `decision` compares them."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable
from datetime import date
from typing import NamedTuple

from mulin.core.people.matching.mention import Mention
from mulin.core.places.queries import get_community_path

_CONFLICT = -1  # a result of `compare_values_if_known`
_LONGEST_ROW_COUNTER = 5  # digits


class PersonInRow(NamedTuple):
    """A person as described by one row of an imported list.

    Names are normalised, telephones are digits only, and missing values are empty. `path` is the door, or
    the building or community if no door is given. `number` begins with the list it belongs to: `BG/GH/#A001`.
    `is_same_person` is the user's answer to an earlier question: whether this is the person who was asked about.
    `shared_phone` means that so many people have the telephone, as in a care home, that it identifies nobody.
    `has_left` means that the row itself says that the person has moved away or died. `reference` is the mention
    behind a row that only points to somebody; `path` is then the place that is searched.
    """

    name: str
    path: str
    year: int | None = None
    phone: str = ""
    number: str = ""
    is_same_person: bool | None = None
    shared_phone: bool = False
    born: date | None = None
    has_left: bool = False
    reference: Mention | None = None


class RegisteredPerson(NamedTuple):
    """A registered person's values, normalised like `PersonInRow`; `since` is the year of registration.

    `left` marks somebody who has moved away or died. A person whose two records were merged appears twice, with
    one `pk`. So does one who once had another name, door or birth year: the entry with the old values is marked
    `is_former_entry`. The fields after that are filled only for the candidates of a mention.
    """

    pk: int
    name: str
    path: str
    year: int | None = None
    phone: str = ""
    number: str = ""
    left: bool = False
    since: int = 9999
    born: date | None = None
    is_former_entry: bool = False
    sex: str = ""
    is_guest: bool = False
    is_renamed: bool = False  # this entry's name is not the present one
    is_in_scope: bool = True
    is_preferred: bool = False


class ImportedListIndex:
    """An index of all rows of an imported list, used to tell namesakes apart.

    A person who has a row with their own door or telephone is not meant by another row. `names` holds each
    name prefixed with the path of its community. `has_only_names` marks a list with neither doors nor birth years.
    `is_one_typed_person` marks an empty index, used when a worker types in one person instead of importing a list.
    """

    def __init__(
        self, names: Iterable[str] = (), *, has_only_names: bool = False, is_one_typed_person: bool = False
    ) -> None:
        self.names = frozenset(names)
        self.has_only_names = has_only_names
        self.is_one_typed_person = is_one_typed_person
        self._rows = Counter[PersonInRow]()
        self._rows_by_name: dict[str, set[PersonInRow]] = defaultdict(set)  # the name prefixed as in `names`
        self._years: dict[tuple[str, str], set[int | None]] = defaultdict(set)  # by name and door or telephone
        self._phones: dict[tuple[str, str], set[str]] = defaultdict(set)  # by name and door

    def add(self, row: PersonInRow) -> None:
        """Add a row to the index; needed only for a name that occurs more than once in a community."""
        stripped_row = _strip_row_number(row)
        self._rows[stripped_row] += 1
        self._rows_by_name[get_community_path(row.path) + row.name].add(stripped_row)

        door = get_door_or_building_path(row.path)
        for door_or_phone in (door, row.phone):
            if door_or_phone:
                self._years[row.name, door_or_phone].add(row.year)
        if door and row.phone:
            self._phones[row.name, door].add(row.phone)

    def is_only_row_of_name(self, row: PersonInRow) -> bool:
        """Return whether no other row with this name gives different values."""
        return len(self._rows_by_name.get(get_community_path(row.path) + row.name, ())) < 2

    def is_repeated_row(self, row: PersonInRow) -> bool:
        """Return whether another imported row is identical: one person twice, or two who look the same."""
        return self._rows[_strip_row_number(row)] > 1

    def has_namesake_of_other_year(self, row: PersonInRow) -> bool:
        """Return whether a namesake with another birth year shares this row's door or telephone."""
        return any(
            len(self._years.get((row.name, door_or_phone), ())) > 1
            for door_or_phone in (get_door_or_building_path(row.path), row.phone)
            if door_or_phone
        )

    def has_namesake_at_door(self, row: PersonInRow) -> bool:
        """Return whether a namesake with another telephone shares this row's door."""
        return len(self._phones.get((row.name, get_door_or_building_path(row.path)), ())) > 1

    def has_name(self, person: RegisteredPerson) -> bool:
        """Return whether the list has a row with this person's name in the same community."""
        return get_community_path(person.path) + person.name in self.names

    def has_other_row_for(self, person: RegisteredPerson, row: PersonInRow) -> bool:
        """Return whether a row other than `row` describes the registered person.

        `row` may have been matched to a person of another name, as a possible typo. For example, `row` says 王桂英 and
        the person is 王桂芳. It is then enough that the list also has a 王桂芳.

        If the names are equal, the name cannot tell the rows apart, so the other row must have the person's door or
        telephone. For example, the person lives at 3-201, `row` says 4-101, and another row of that name says 3-201.
        """
        if person.name != row.name:
            return self.has_name(person)

        has_other_year = compare_values_if_known(row.year, person.year) == _CONFLICT
        doors = (get_door_or_building_path(row.path), get_door_or_building_path(person.path))
        phones = (row.phone, person.phone)
        for row_value, person_value in (doors, phones):
            # The index holds `row` too, so a fitting row is certainly another one only if `row` itself does not fit.
            is_row_ruled_out = has_other_year or compare_values_if_known(row_value, person_value) == _CONFLICT
            if is_row_ruled_out and self._has_row_fitting(person, door_or_phone=person_value):
                return True
        return False

    def _has_row_fitting(self, person: RegisteredPerson, *, door_or_phone: str) -> bool:
        """Return whether any row has the person's name, this door or telephone, and no conflicting birth year."""
        listed_years = self._years.get((person.name, door_or_phone), ())
        return any(compare_values_if_known(year, person.year) != _CONFLICT for year in listed_years)


def _strip_row_number(row: PersonInRow) -> PersonInRow:
    """Return a row as it is compared with other rows: without a mere row counter, the user's answer or a birth date."""
    has_identifying_number = row.number and not is_mere_row_counter(row.number)
    number = row.number if has_identifying_number else ""
    return row._replace(number=number, is_same_person=None, born=None)


EMPTY_LIST_INDEX = ImportedListIndex()


def is_mere_row_counter(number: str) -> bool:
    """Return whether a person's number in an imported list only counts rows, and so identifies nobody.

    >>> [is_mere_row_counter(number) for number in ("BG/GH/#17", "BG/GH/#A017", "BG/GH/#20230017")]
    [True, False, False]
    """
    _list_path, _separator, digits = number.rpartition("#")
    return len(digits) <= _LONGEST_ROW_COUNTER and digits.isdecimal() and not digits.startswith("0")


def list_person_lookup_keys(person: PersonInRow | RegisteredPerson) -> list[str]:
    """Return the keys under which a registered person is indexed, or with which a row looks for its candidates.

    The keys are the name with the community, the telephone or the birth date, and the number in the list.
    Somebody who has left may return to any community, so they are also indexed under the bare name, and every row
    looks up its bare name to find them.

    >>> list_person_lookup_keys(PersonInRow("王桂芳", "BG/GH/3/201/", phone="110"))
    ['BG/GH/王桂芳', '110王桂芳', '王桂芳']
    """
    is_found_by_name_alone = isinstance(person, PersonInRow) or person.left
    by_name_alone = person.name if is_found_by_name_alone else ""
    by_community = get_community_path(person.path) + person.name
    by_phone = person.phone + person.name if person.phone else ""
    by_birth = f"{person.born}{person.name}" if person.born else ""
    return list(filter(None, (by_community, by_phone, by_birth, person.number, by_name_alone)))


def compare_values_if_known(value: object, other: object) -> int:
    """Return 1 if two values agree, -1 if they conflict, and 0 if either is unknown."""
    if not value or not other:
        return 0
    return 1 if value == other else _CONFLICT


def get_door_or_building_path(path: str) -> str:
    """Return the path if it names a door or building, and "" if it names a whole community."""
    return path if get_community_path(path) != path else ""
