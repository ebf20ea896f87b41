"""An index of the registered people an imported row may match, so that `matching` need not compare everybody."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from mulin.core.people.matching.rows import (
    ImportedListIndex,
    PersonInRow,
    RegisteredPerson,
    get_door_or_building_path,
    list_person_lookup_keys,
)


class CandidateIndex:
    """An index of registered people by the values that a row of an imported list may give.

    There are two sorts of key. Lookup keys (`_by_key`) find a person at any door by exact values: the name with the
    community, telephone or birth date, or the serial number from a list. Similarity keys find a person whose name
    differs from the row's, but only at the row's door and only if that person is not on the imported list. They are
    needed because a care home, or a building in a list without doors, has hundreds of people at one door.
    """

    def __init__(self, listed: ImportedListIndex) -> None:
        self._imported_list = listed
        self._by_key: dict[str, tuple[RegisteredPerson, ...]] = {}  # tuples take half the memory of lists
        self._by_door: dict[str, list[RegisteredPerson]] = {}
        # By door and similarity key, the people whose name is not on the imported list. They are held as positions in
        # `_by_door[door]`, so that those found under several keys can be sorted back into the order they were added.
        self._absent_positions: dict[str, dict[str, list[int]]] = {}

    def add(self, person: RegisteredPerson) -> None:
        """Add a registered person to the index."""
        for key in list_person_lookup_keys(person):
            self._by_key[key] = (*self._by_key.get(key, ()), person)
        # A person is added again for each name, door or birth year that they used to have. Such an entry can be found
        # by its lookup keys, but it is not another occupant of a door.
        if person.is_former_entry:
            return

        if door := get_door_or_building_path(person.path):
            self._by_door.setdefault(door, []).append(person)
            is_door_indexed = door in self._absent_positions
            if is_door_indexed:
                self._index_person_absent_from_import(door, position=len(self._by_door[door]) - 1)

    def list_at_door(self, door: str) -> Sequence[RegisteredPerson]:
        """Return the people at a door, in the order they were added."""
        return self._by_door.get(door, ())

    def list_by_number(self, number: str) -> Sequence[RegisteredPerson]:
        """Return the registered people who have this serial number from an imported list."""
        return self._by_key.get(number, ())

    def list_candidates(self, row: PersonInRow) -> list[RegisteredPerson]:
        """Return the people an imported row may match: namesakes first, then people of another name."""
        sharing_a_key = [person for key in list_person_lookup_keys(row) for person in self._by_key.get(key, ())]
        namesakes = [person for person in sharing_a_key if person.name == row.name]
        candidates = (*namesakes, *self._list_similar_housemates(row), *sharing_a_key)
        return list(dict.fromkeys(candidates))  # each once, in this order

    def _list_similar_housemates(self, row: PersonInRow) -> list[RegisteredPerson]:
        """Return the people at a row's door whom the row may mean under another name, such as a misspelt one.

        Somebody whose own name is on the imported list has a row of their own, so only the others are considered.
        """
        housemates = self.list_at_door(row.path)  # none if the path names only a community
        if not housemates:
            return []

        positions_by_key = self._get_or_build_door_index(row.path)
        if not positions_by_key:
            return []

        similar_positions: set[int] = set()
        for key in _list_person_similarity_keys(row):
            similar_positions.update(positions_by_key.get(key, ()))
        return [housemates[position] for position in sorted(similar_positions)]

    def _get_or_build_door_index(self, door: str) -> dict[str, list[int]]:
        """Return, by similarity key, the positions at a door of the people who are not on the imported list.

        For example, {"1944/ 王": [2]} says that the door's third person has that key. A door is indexed on first use,
        so that a short list does not index the whole sub-district. From then on, `add` keeps its index up to date.
        """
        if door not in self._absent_positions:
            self._absent_positions[door] = {}
            for position in range(len(self._by_door[door])):
                self._index_person_absent_from_import(door, position)
        return self._absent_positions[door]

    def _index_person_absent_from_import(self, door: str, position: int) -> None:
        """Enter one person of a door in `_absent_positions`, unless the imported list has their name."""
        person = self._by_door[door][position]
        if not self._imported_list.has_name(person):
            for key in _list_person_similarity_keys(person):
                self._absent_positions[door].setdefault(key, []).append(position)


def _list_person_similarity_keys(person: PersonInRow | RegisteredPerson) -> Iterator[str]:
    """Yield a person's index keys for finding the same person under another name at one door.

    The keys have the forms "number" (from a list), "year/phone", "year/ name" and "/phone name", where the year is that
    of birth. The name is given whole, and also with each of its characters left out in turn. Two names that differ in
    one character, such as 王芳 and 王方, therefore share a key.

    >>> list(_list_person_similarity_keys(PersonInRow("王芳", "BG/GH/3/201/", 1944)))
    ['1944/ 王芳', '1944/ 芳', '1944/ 王']
    """
    if person.number:
        yield person.number
    if person.year and person.phone:
        yield f"{person.year}/{person.phone}"

    shortened_names = (person.name[:position] + person.name[position + 1 :] for position in range(len(person.name)))
    for name in (person.name, *shortened_names):
        if person.year:
            yield f"{person.year}/ {name}"
        if person.phone:
            yield f"/{person.phone} {name}"
