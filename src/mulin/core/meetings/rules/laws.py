"""The laws that procedures cite. A source is stored as `law:residents:26`, or `like:…` where it is only followed."""

from __future__ import annotations

import re
from dataclasses import dataclass

from mulin.core import laws

LAWS = {
    "residents": laws.RESIDENTS,
    "villagers": laws.VILLAGERS,
    "collectives": laws.COLLECTIVES,
    "branches": laws.PARTY_BRANCHES,
    "decisions": laws.MAJOR_DECISIONS,
    "land": laws.LAND_HEARINGS,
    "code": laws.CIVIL_CODE,
    "property": laws.PROPERTY_MANAGEMENT,
    "mediation": laws.MEDIATION,
}
_CITED = re.compile(rf"(law|like):({'|'.join(LAWS)}):([0-9]+(?:,[0-9]+)*)")


@dataclass(frozen=True)
class Citation:
    """A reference to articles of a law, and whether they bind this kind of meeting."""

    law: laws.Law
    articles: tuple[int, ...]
    binds: bool

    def __str__(self) -> str:
        return laws.Provision("", self.law, self.articles).source


def format_citation(law: str, *articles: int, binds: bool = True) -> str:
    """Return the stored form of a reference to articles of a law.

    >>> format_citation("residents", 28, 29)
    'law:residents:28,29'
    """
    return f"{'law' if binds else 'like'}:{law}:{','.join(map(str, articles))}"


def parse_citation(source: str) -> Citation | None:
    """Parse a stored reference to articles of a law; None if the basis is a local custom or free text."""
    found = _CITED.fullmatch(source)
    return Citation(LAWS[found[2]], tuple(map(int, found[3].split(","))), found[1] == "law") if found else None
