"""The check of a name that is stored as text, because it may be anybody's or a firm's."""

from __future__ import annotations

from datetime import date

from mulin.core.gate import Viewer
from mulin.core.people.matching.partial_names import find_addressed_character
from mulin.core.people.matching.reader import read_lines
from mulin.core.people.matching.resolver import Resolution, Scope, resolve_mentions
from mulin.core.people.models import Person
from mulin.core.people.rules.presence import has_departed, require_present
from mulin.core.places.normalization import build_name_key
from mulin.core.places.queries import get_community_path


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


def require_named_people_present(text: str, *, place_path: str, on: date, by: Viewer, phone: str = "") -> None:
    """Ask, as `require_present` does, about the community's residents and guests whom a text names.

    Any other name passes, and so do a unit, somebody marked 不在册, the actor, and whoever `by` may not search.
    """
    if not text.strip() or text.strip() == by.name:
        return

    community_path = get_community_path(place_path) or place_path
    [line] = read_lines([f"{text} {phone}".strip()], community_path)
    mentions = [name.mention for name in line.names if not (name.is_unit or name.is_unregistered)]
    resolutions = resolve_mentions(mentions, Scope(by, community_path, with_guests=True), on=on)

    departed = [person for resolution in resolutions for person in _list_departed_namesakes(resolution, on)]
    require_present(*departed, on=on, by=by)
