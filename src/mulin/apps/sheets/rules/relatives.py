"""Finding a resident's relatives in the household, from everybody's relation to its head."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

# Only what the relations prove: the head's grandson need not be the child of the son who lives there.
_COUPLES = (
    {"head", "spouse"},
    {"father", "mother"},
    {"husbands_father", "husbands_mother"},
    {"wifes_father", "wifes_mother"},
)
_PARENTS = {
    "son": {"head", "spouse"},
    "daughter": {"head", "spouse"},
    "head": {"father", "mother"},
    "sibling": {"father", "mother"},
    "spouse": {"husbands_father", "husbands_mother", "wifes_father", "wifes_mother"},
}
_SEXES = {"father:": "male", "mother:": "female", "husband:": "male", "wife:": "female"}


class Member(NamedTuple):
    """A member of a household."""

    pk: int
    relation: str
    sex: object


def find_relative(prefix: str, resident: Member, members: Sequence[Member]) -> Member | None:
    """Return the member whom a source's prefix means, or None unless exactly one fits.

    "husband:" and "wife:" are the man and the woman of the resident's couple, so one of them is the resident.
    "parent:" is the first parent in the household's order.
    """
    relations = _PARENTS.get(resident.relation, set())
    if prefix in {"spouse:", "husband:", "wife:"}:
        if resident.sex and resident.sex == _SEXES.get(prefix):
            return resident
        relations = next((couple - {resident.relation} for couple in _COUPLES if resident.relation in couple), set())

    relatives = [member for member in members if member.relation in relations]
    if prefix in _SEXES:
        relatives = [member for member in relatives if member.sex == _SEXES[prefix]]
    elif prefix == "parent:":
        relatives = relatives[:1]
    return relatives[0] if len(relatives) == 1 else None
