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
        path = {"at street": STREET, "elsewhere": ELSEWHERE}.get(self.where, HERE)
        return any(
            grant.verb == self.name and (self.where == "anywhere" or path.startswith(grant.path))
            for grant in viewer.grants
        )


@dataclass(frozen=True)
class Way:
    """One way to be allowed: to be this party, if one is named, and to hold all these verbs."""

    party: str
    verbs: tuple[Verb, ...]

    def is_open_to(self, name: str, viewer: Viewer) -> bool:
        return self.party in {"", name} or (self.party == SIGNED_IN and bool(viewer.ref))


class Line:
    """A parsed line."""

    def __init__(self, text: str) -> None:
        allowed, _, barred = text.partition(" but not ")
        self.text = text
        self.ways = [_parse_way(way) for way in allowed.split(" or ")]
        self.barred = barred.split(" or ") if barred else []

    @property
    def parties(self) -> set[str]:
        return {*self.barred, *(way.party for way in self.ways)} - {"", SIGNED_IN}

    def allows(self, name: str, viewer: Viewer) -> bool:
        return name not in self.barred and any(
            way.is_open_to(name, viewer) and all(verb.is_held_by(viewer) for verb in way.verbs) for way in self.ways
        )

    def near_misses(self, name: str, viewer: Viewer) -> dict[str, tuple[Grant, ...]]:
        """Return the widest grants with which the viewer must still be refused, keyed by what they lack.

        They hold every other verb in the whole street, so a check of the wrong verb passes. They hold the lacking
        verbs in the wrong place, so a check that ignores the place passes too.
        """
        misses = {}
        for lacking_verbs in product(*(way.verbs for way in self.ways if way.is_open_to(name, viewer))):
            lacking_names = {verb.name for verb in lacking_verbs}
            other_grants = [grant for grant in EVERY_VERB if grant.verb not in lacking_names]
            misplaced_grants = [
                Grant(verb_name, path)
                for verb_name, path in product(lacking_names, (HERE, ELSEWHERE))
                if all(path in TOO_NARROW[verb.where] for verb in lacking_verbs if verb.name == verb_name)
            ]
            description = ", ".join(sorted({f"{verb.name} {verb.where or 'here'}" for verb in lacking_verbs}))
            misses[f"every verb but {description}" if description else "every verb"] = (
                *other_grants,
                *misplaced_grants,
            )

        return misses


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
