"""The check of a name that is stored as text, because it may be anybody's or a firm's."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Sequence
from datetime import date
from typing import NamedTuple

from mulin.core.gate import Viewer
from mulin.core.people.matching.partial_names import find_addressed_character
from mulin.core.people.matching.reader import read_lines
from mulin.core.people.matching.resolver import Resolution, Scope, resolve_mentions
from mulin.core.people.models import Person
from mulin.core.people.rules.presence import has_departed, require_present
from mulin.core.places.normalization import build_name_key
from mulin.core.places.queries import get_community_path


class NamedText(NamedTuple):
    """A typed name, with the place and the day of the act that it takes part in."""

    text: str
    place_path: str
    on: date
    phone: str = ""


def _is_whole_name(written: str, person: Person) -> bool:
    """Return whether a text is a person's name, alone or with a title as in 王桂芳老师."""
    written_key = build_name_key(written)
    if not written_key.startswith(person.name_key):
        return False

    title = written_key.removeprefix(person.name_key)
    return not title or bool(find_addressed_character(person.name_key[-1] + title))


def _list_departed_namesakes(resolution: Resolution, on: date) -> list[Person]:
    """Return the departed people whose whole name was typed, unless somebody present may be meant instead."""
    mention = resolution.mention
    namesakes = [person for person in resolution.candidates if _is_whole_name(mention.name, person)]
    if mention.address or mention.phone:  # these tell namesakes apart, and the likeliest comes first
        namesakes = namesakes[:1]

    have_all_departed = all(has_departed(person, on, as_guest=True) for person in namesakes)
    return namesakes if have_all_departed else []


def _list_departed_in_community(names: Sequence[NamedText], community_path: str, by: Viewer) -> list[list[Person]]:
    lines = read_lines([f"{name.text} {name.phone}".strip() for name in names], community_path)
    positions_and_mentions = [
        (position, name.mention)
        for position, line in enumerate(lines)
        for name in line.names
        if not (name.is_unit or name.is_unregistered)
    ]
    mentions = [mention for _position, mention in positions_and_mentions]
    last_day = max(name.on for name in names)
    resolutions = resolve_mentions(mentions, Scope(by, community_path, with_guests=True), on=last_day)

    departed: list[list[Person]] = [[] for _name in names]
    for (position, _mention), resolution in zip(positions_and_mentions, resolutions, strict=True):
        departed[position] += _list_departed_namesakes(resolution, names[position].on)
    return departed


def map_names_to_departed(names: Iterable[NamedText], by: Viewer) -> dict[NamedText, list[Person]]:
    """Return the community's residents and guests whom each text names, and who had departed by its day.

    Any other name is left out, and so are a unit, somebody marked 不在册, the actor, and whoever `by` may not search.
    """
    names_by_community = defaultdict(list)
    for name in dict.fromkeys(names):
        if name.text.strip() and name.text.strip() != by.name:
            names_by_community[get_community_path(name.place_path) or name.place_path].append(name)

    departed_by_name: dict[NamedText, list[Person]] = {}
    for community_path, community_names in names_by_community.items():
        departed = _list_departed_in_community(community_names, community_path, by)
        departed_by_name.update(zip(community_names, departed, strict=True))
    return {name: people for name, people in departed_by_name.items() if people}


def require_named_people_present(text: str, *, place_path: str, on: date, by: Viewer, phone: str = "") -> None:
    """Ask, as `require_present` does, about the departed people whom a text names."""
    for departed in map_names_to_departed([NamedText(text, place_path, on, phone)], by).values():
        require_present(*departed, on=on, by=by)
