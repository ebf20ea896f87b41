"""Finding the few registered people whom a row of a list may mean, so that `matching` need not compare everybody."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from mulin.core.people.matching import Known, Listed, Said, door_of, keys


class Candidates:
    """Registered people by what a row of one list may say of them.

    A care home, or a building of a list without doors, has hundreds behind one door. Of those with another name a row
    can only mean somebody who is not on the list herself and has one of its `_likenesses`.
    """

    def __init__(self, listed: Listed) -> None:
        self._listed = listed
        self._found: dict[str, tuple[Known, ...]] = {}  # nearly all hold one: half the memory of lists
        self._behind: dict[str, list[Known]] = {}
        # Made for a door when a row first names it: a short list would else pay for the whole street.
        self._unlisted: dict[str, dict[str, list[int]]] = {}  # by door and likeness, positions in `_behind`

    def add(self, one: Known) -> None:
        """Let somebody be found."""
        for key in keys(one):
            self._found[key] = (*self._found.get(key, ()), one)
        if door := door_of(one.path):
            self._behind.setdefault(door, []).append(one)
            if door in self._unlisted:
                self._note(door, len(self._behind[door]) - 1)

    def behind(self, door: str) -> Sequence[Known]:
        """Everybody behind a door, in the order they were added."""
        return self._behind.get(door, ())

    def numbered(self, number: str) -> Sequence[Known]:
        """Everybody who has that number."""
        return self._found.get(number, ())

    def of(self, said: Said) -> list[Known]:
        """Whom the row may mean: namesakes first, then those of another name."""
        found = [one for key in keys(said) for one in self._found.get(key, ())]
        namesakes = [one for one in found if one.name == said.name]
        return list(dict.fromkeys((*namesakes, *self._housemates(said), *found)))

    def _housemates(self, said: Said) -> list[Known]:
        door, there = said.path, self.behind(said.path)
        if there and door not in self._unlisted:
            self._unlisted[door] = {}
            for position in range(len(there)):
                self._note(door, position)
        index = self._unlisted.get(door)
        if not index:
            return []
        positions = {position for likeness in _likenesses(said) for position in index.get(likeness, ())}
        return [there[position] for position in sorted(positions)]

    def _note(self, door: str, position: int) -> None:
        one = self._behind[door][position]
        if not self._listed.has_name(one):
            for likeness in _likenesses(one):
                self._unlisted[door].setdefault(likeness, []).append(position)


def _likenesses(one: Said | Known) -> Iterator[str]:
    """Two names behind one door are taken for one person only where they share one of these.

    That is the number; year and telephone; or one of the two with the name, whole or without one of its characters.

    >>> list(_likenesses(Said("王芳", "BG/GH/3/201/", 1944)))
    ['1944/ 王芳', '1944/ 芳', '1944/ 王']
    """
    if one.number:
        yield one.number
    if one.year and one.phone:
        yield f"{one.year}/{one.phone}"
    for name in (one.name, *(one.name[:at] + one.name[at + 1 :] for at in range(len(one.name)))):
        if one.year:
            yield f"{one.year}/ {name}"
        if one.phone:
            yield f"/{one.phone} {name}"
