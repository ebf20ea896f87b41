"""The lines of the tables that say who may call an action.

A line is a short sentence of verbs (they have a dot) and of parties that the scenario names:

    "things.lend"                        whoever holds the verb at the place of the row
    "rules.set at street"                holding it in a community is not enough
    "association.file anywhere"          holding it at any place is enough
    "people.edit elsewhere"              in the other community, for an action that touches two places
    "things.lend or borrower"            either
    "author and voice.record"            both; `and` binds closer than `or`
    "hours.keep but not claimant"        the party is refused even with every verb
    "signed in"                          everybody but a passer-by

An action that checks nothing itself has an `Open` or a `Step` instead.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from itertools import product
from types import ModuleType
from typing import Any

from mulin.core.access.capabilities import PERMISSIONS
from mulin.core.gate import Grant, Viewer

Action = Callable[..., Any]

# of tests/world.py; every scenario plays in HERE
STREET = "BG/"
HERE = "BG/GH/"
ELSEWHERE = "BG/YX/"
SIGNED_IN = "signed in"
EVERY_VERB = tuple(Grant(verb, path) for verb in PERMISSIONS for path in (STREET, HERE))
# For each way in which a line places a verb ("" is here), the places at which holding it is not enough.
TOO_NARROW = {"": (ELSEWHERE,), "at street": (HERE, ELSEWHERE), "anywhere": (), "elsewhere": (HERE,)}


@dataclass(frozen=True)
class Open:
    """Everybody may call the action, for this reason."""

    reason: str


@dataclass(frozen=True)
class Step:
    """The action is a step of others and trusts them; `caller` is one that checks first.

    `through` is the module that makes the call, where that is not the caller's own.
    """

    caller: Action
    through: ModuleType | None = None


@dataclass(frozen=True)
class Verb:
    """A verb, and where it has to be held."""

    name: str
    where: str

    def is_held_by(self, viewer: Viewer) -> bool:
        held_at = [grant.path for grant in viewer.grants if grant.verb == self.name]
        if self.where == "anywhere":
            return bool(held_at)

        needed_at = {"at street": STREET, "elsewhere": ELSEWHERE}.get(self.where, HERE)
        return any(needed_at.startswith(path) for path in held_at)


@dataclass(frozen=True)
class Way:
    """One way to be allowed: to be this party, if one is named, and to hold all these verbs."""

    party: str
    verbs: tuple[Verb, ...]

    def is_open_to(self, name: str, viewer: Viewer) -> bool:
        if not self.party or self.party == name:
            return True
        return self.party == SIGNED_IN and bool(viewer.ref)


class Line:
    """A parsed line."""

    def __init__(self, text: str) -> None:
        allowed, _, barred = text.partition(" but not ")
        self.text = text
        self.ways = [_parse_way(way) for way in allowed.split(" or ")]
        self.barred = barred.split(" or ") if barred else []

    @property
    def parties(self) -> set[str]:
        way_parties = {way.party for way in self.ways}
        return (way_parties | set(self.barred)) - {"", SIGNED_IN}

    def allows(self, name: str, viewer: Viewer) -> bool:
        if name in self.barred:
            return False
        open_ways = [way for way in self.ways if way.is_open_to(name, viewer)]
        return any(all(verb.is_held_by(viewer) for verb in way.verbs) for way in open_ways)

    def near_misses(self, name: str, viewer: Viewer) -> dict[str, tuple[Grant, ...]]:
        """Return the widest grants with which the viewer must still be refused, keyed by what they lack.

        The viewer holds every other verb in the whole street, and each lacking verb only where that is not enough. An
        action that checks the wrong verb, or ignores the place, therefore accepts the viewer, and the test fails.

        For example, "care.work and people.edit or things.lend" has two ways and gives two near misses. One lacks
        care.work and things.lend, and the other people.edit and things.lend. Each holds those two only `ELSEWHERE`.
        """
        open_ways = [way for way in self.ways if way.is_open_to(name, viewer)]
        misses = {}
        # To be refused, the viewer has to lack one verb of every way that is open to them. If no way is open, `product`
        # gives one empty tuple, so the viewer is tried with every verb. If an open way needs no verbs, the viewer
        # cannot be refused, and `product` gives nothing.
        for lacking_verbs in product(*(way.verbs for way in open_ways)):
            lacking_names = {verb.name for verb in lacking_verbs}
            other_grants = [grant for grant in EVERY_VERB if grant.verb not in lacking_names]
            misses[_describe_near_miss(lacking_verbs)] = (*other_grants, *_list_misplaced_grants(lacking_verbs))

        return misses


def _list_misplaced_grants(verbs: tuple[Verb, ...]) -> list[Grant]:
    """Return grants of these verbs in the wrong communities, where holding them is not enough.

    For example, "care.work" is needed `HERE`, so it is granted `ELSEWHERE`; "care.work at street" is granted in both.
    A name that occurs twice is granted only where that is wrong for both uses. Thus "care.work" together with
    "care.work elsewhere" is granted nowhere.
    """
    grants = []
    for verb_name in {verb.name for verb in verbs}:
        needed_places = [verb.where for verb in verbs if verb.name == verb_name]
        for path in (HERE, ELSEWHERE):
            is_too_narrow = all(path in TOO_NARROW[where] for where in needed_places)
            if is_too_narrow:
                grants.append(Grant(verb_name, path))
    return grants


def _describe_near_miss(lacking_verbs: tuple[Verb, ...]) -> str:
    if not lacking_verbs:
        return "every verb"
    descriptions = {f"{verb.name} {verb.where or 'here'}" for verb in lacking_verbs}
    return "every verb but " + ", ".join(sorted(descriptions))


def _parse_way(text: str) -> Way:
    party = ""
    verbs = []
    for term in text.split(" and "):
        name, _, where = term.partition(" ")
        if "." in name:
            assert name in PERMISSIONS, f"{name} is no verb"
            assert where in TOO_NARROW, f"{where} is no place"
            verbs.append(Verb(name, where))
        else:
            assert not party, f"nobody is both {party} and {term}"
            party = term

    return Way(party, tuple(verbs))
