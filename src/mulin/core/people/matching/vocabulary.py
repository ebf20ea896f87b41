"""The installation's own names of people, units and places, as far as some typed lines may use them."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterator, Sequence
from datetime import date
from functools import cached_property
from typing import NamedTuple

from mulin.core.parsing.sign_up_lines import RUN_OF_LETTERS
from mulin.core.people.models import Person
from mulin.core.people.rules.phone import extract_phone_digits
from mulin.core.places.bare_numbers import BareNumberReader
from mulin.core.places.gazetteer import Gazetteer, load_gazetteer
from mulin.core.places.models import Kind, Place
from mulin.core.places.name_finder import NameFinder
from mulin.core.places.normalization import build_name_key
from mulin.core.places.own_door_names import load_own_door_names
from mulin.core.places.past_addresses import PastAddresses

_MOST_NAME_PARTS = 4
_GAP_WITHIN_NAME = re.compile(r"[ .·•‧・'-]+")
_MOST_KEYS = 30_000  # SQLite takes 32,766 values in a query


class NameBearer(NamedTuple):
    """The home and the telephone's digits of somebody who has a name."""

    path: str
    phone: str


def list_possible_name_spans(text: str) -> Iterator[tuple[int, int]]:
    """Yield each word and each few neighbouring words, such as 欧阳 明, from the left and then the longest first."""
    words = list(RUN_OF_LETTERS.finditer(text))
    for position, word in enumerate(words):
        ends = [word.end()]
        for next_word in words[position + 1 : position + _MOST_NAME_PARTS]:
            if not _GAP_WITHIN_NAME.fullmatch(text, ends[-1], next_word.start()):
                break
            ends.append(next_word.end())
        yield from ((word.start(), end) for end in reversed(ends))


def list_word_ends(word: str) -> list[str]:
    """Return the beginnings and endings of a Chinese word that could be a name, the longest first."""
    parts = (part for length in (4, 3, 2) if length < len(word) for part in (word[:length], word[-length:]))
    return [part for part in parts if not part.isascii()]


def _list_possible_name_keys(lines: Sequence[str]) -> list[str]:
    words = [word for line in lines for word in RUN_OF_LETTERS.findall(line)]
    phrases = [line[start:end] for line in lines for start, end in list_possible_name_spans(line)]
    word_ends = [part for word in words for part in list_word_ends(word)]
    return list(dict.fromkeys(map(build_name_key, [*words, *lines, *phrases, *word_ends])))[:_MOST_KEYS]


class Vocabulary:
    """The names that tell a line's words apart, loaded in six queries at most.

    It does not pass the gate: it only says where a line is cut, and nothing in it is shown.
    """

    def __init__(self, lines: Sequence[str], within: str, *, knows_residents: bool, on: date | None = None) -> None:
        self._within = within
        self._day = on
        self.gazetteer = load_gazetteer(within, on=on)
        self.gazetteer.prefetch_doors(lines)

        self._bearers: dict[str, list[NameBearer]] = defaultdict(list)
        name_keys = _list_possible_name_keys(lines) if knows_residents else []
        # A guest may be stored under a whole line, with its remarks and door.
        residents = Person.records.filter(guest=False, name_key__in=name_keys).exclude(name_key="")
        for name_key, path, phone in residents.values_list("name_key", "place_path", "phone"):
            self._bearers[name_key].append(NameBearer(path, extract_phone_digits(phone)))

        self.unit_names = NameFinder[str]()
        self._unit_keys = set[str]()
        for name, english_name in Place.objects.filter(groups__isnull=False).values_list(
            "groups__name", "groups__name_en"
        ):
            self.unit_names.add_names([name, english_name], name)
            self._unit_keys.add(build_name_key(name))

        self.outside_areas = NameFinder[str]()
        areas = Place.objects.exclude(kind__in=(Kind.DOOR, Kind.BUILDING)).exclude(path__startswith=within)
        for name, path in areas.values_list("name", "path"):
            if not within.startswith(path):
                self.outside_areas.add_names([name], path)

    @cached_property
    def own_door_names(self) -> NameFinder[str]:
        """The paths of the doors with a name such as 门卫室, loaded only if a line has a word that could be one."""
        return load_own_door_names(self._within)

    @cached_property
    def former_gazetteers(self) -> list[Gazetteer]:
        """The places as they were called on the day of a late entry, where any have been renamed since."""
        return PastAddresses().load_former_gazetteers(self._within, self._day)

    @cached_property
    def _bare_numbers(self) -> BareNumberReader:
        return BareNumberReader({bearer.path for bearers in self._bearers.values() for bearer in bearers}, self._day)

    def list_numbered_homes(self, name: str, digits: str) -> list[str]:
        """Return the paths of those homes of a name's bearers that 201, or 3201 with its building, may mean."""
        paths = [bearer.path for bearer in self.list_bearers(name)]
        return [path for path in paths if self._bare_numbers.is_number_of_home(digits, path, self.former_gazetteers)]

    def list_bearers(self, name: str) -> list[NameBearer]:
        """Return the present and former residents who have a name."""
        return self._bearers.get(build_name_key(name), [])

    def is_area_name(self, word: str) -> bool:
        """Return whether a word is the whole name of an estate or another area."""
        return any(area.end - area.start == len(word) for area in self.gazetteer.area_names.find_longest_names(word))

    def is_short_unit_name(self, word: str) -> bool:
        """Return whether a word is part of a unit's name, as 物业 is of 绿城物业公司."""
        return len(word) > 1 and not word.isascii() and any(word in key for key in self._unit_keys)
