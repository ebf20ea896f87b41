"""The laws that procedures cite. A source is stored as `law:residents:26`, or `like:…` where it is only followed."""

from __future__ import annotations

import re
from collections.abc import Mapping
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
_STORED_CITATION = re.compile(rf"(law|like):({'|'.join(LAWS)}):([0-9]+(?:,[0-9]+)*)")  # law:residents:28,29


@dataclass(frozen=True)
class Citation:
    """A reference to articles of a law, and whether they bind this kind of meeting."""

    law: laws.Law
    articles: tuple[int, ...]
    binds: bool

    def __str__(self) -> str:
        return laws.Provision(text="", law=self.law, articles=self.articles).source


def format_citation(law: str, *articles: int, binds: bool = True) -> str:
    """Return the stored form of a reference to articles of a law.

    >>> format_citation("residents", 28, 29)
    'law:residents:28,29'
    """
    prefix = "law" if binds else "like"
    article_list = ",".join(map(str, articles))
    return f"{prefix}:{law}:{article_list}"


def build_citations_by_rule(law: str, articles: Mapping[int, str]) -> dict[str, str]:
    """Map each rule's name to its legal citation.

    `articles` holds the names that each article sets, separated by spaces: `{18: "proposers surplus"}`.
    """
    citations = {}
    for article, spaced_names in articles.items():
        for name in spaced_names.split():
            citations[name] = format_citation(law, article)
    return citations


def parse_citation(source: str) -> Citation | None:
    """Parse a stored reference to articles of a law; None if the basis is a local custom or free text."""
    match = _STORED_CITATION.fullmatch(source)
    if match is None:
        return None

    prefix, law_code, article_list = match.groups()
    articles = tuple(int(article) for article in article_list.split(","))
    return Citation(LAWS[law_code], articles, binds=prefix == "law")
