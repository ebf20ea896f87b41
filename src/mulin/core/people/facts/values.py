"""Loading the values of facts for many people or households, with a fixed number of queries."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Sequence
from datetime import date, datetime

from mulin.core.gate import Viewer
from mulin.core.people.access_log import log_person_access
from mulin.core.people.facts.catalogue import Fact, FactContext, FactType, Value, get_facts
from mulin.core.people.facts.households import HouseholdRow
from mulin.core.people.facts.selection import PURPOSE
from mulin.core.people.models import Person
from mulin.core.people.queries.sensitive_reads import get_present_path


def _keep_people_with_readable_attribute(people: Sequence[Person], fact: Fact, viewer: Viewer) -> Sequence[Person]:
    """Keep those whose value the viewer may read; `people` have the homes of the day that was asked for."""
    if fact.of_household:  # a former home in another community is that community's to know
        people = [person for person in people if _may_see_home(person, viewer)]
    if not fact.verb:
        return people

    paths = tuple(grant.path for grant in viewer.grants if grant.verb == fact.verb)
    # A tag is of the day, so the home on that day decides. A value such as a telephone number is the present one.
    if fact.type == FactType.YES_NO:
        return [person for person in people if person.place_path.startswith(paths)]
    return [person for person in people if get_present_path(person).startswith(paths)]


def _may_see_home(person: Person, viewer: Viewer) -> bool:
    return person.place_path == get_present_path(person) or viewer.can("people.read", person.place_path)


def _list_owners(people: Sequence[Person], fact: Fact, context: FactContext) -> Sequence[Person]:
    """Return those whose data is read when a fact is shown beside these people."""
    if fact.load_owners is None or not people:
        return people

    owners = fact.load_owners(context)
    return [owners[person.pk] for person in people if person.pk in owners]


def load_fact_values(
    people: Iterable[Person],
    keys: Iterable[str],
    *,
    viewer: Viewer,
    now: datetime,
    day: date | None = None,
    purpose: str = PURPOSE,
    log: bool = True,
) -> dict[int, dict[str, Value]]:
    """Return residents' attribute values on a day, by person's primary key and attribute key.

    The caller must already have checked that the viewer may see the people. A value is None if it is
    unknown, if the viewer may not read it, or if the key no longer names a fact. Access to a sensitive fact
    is logged for each person, with or without a value; only a caller that shows none of the values, or logs
    by itself, may turn that off.
    """
    context = FactContext(viewer, now, day)
    context.people = context.rewind(people)
    fact_keys = list(keys)
    values: dict[int, dict[str, Value]] = {person.pk: dict.fromkeys(fact_keys) for person in context.people}

    people_to_log = defaultdict[str, list[Person]](list)
    for key, fact in get_facts(fact_keys).items():
        readable_people = _keep_people_with_readable_attribute(context.people, fact, viewer)
        loaded = fact.load(context) if readable_people else {}
        for person in readable_people:
            values[person.pk][key] = loaded.get(person.pk)
        if fact.sensitive and log:
            people_to_log[fact.logged_as] += _list_owners(readable_people, fact, context)

    for field, subjects in people_to_log.items():
        log_person_access(
            dict.fromkeys(person.uuid for person in subjects), field=field, purpose=purpose, viewer=viewer, now=now
        )
    return values


def load_household_values(
    households: Sequence[HouseholdRow],
    keys: Iterable[str],
    *,
    viewer: Viewer,
    now: datetime,
    day: date | None = None,
    purpose: str = PURPOSE,
    log: bool = True,
) -> dict[int, dict[str, Value]]:
    """Return households' attribute values, keyed by the primary key of each head of household.

    A household has a mark, or any other yes, if one of its members has. Everything else is the head's.
    """
    fact_keys = list(keys)
    shared_keys = [key for key, fact in get_facts(fact_keys).items() if fact.type == FactType.YES_NO or key == "mark"]
    heads = [household.head for household in households]
    members = [member for household in households for member in household.members]
    head_keys = [key for key in fact_keys if key not in shared_keys]

    values = load_fact_values(heads, head_keys, viewer=viewer, now=now, day=day, purpose=purpose, log=log)
    member_values = load_fact_values(members, shared_keys, viewer=viewer, now=now, day=day, purpose=purpose, log=log)

    for household in households:
        for key in shared_keys:
            values[household.head.pk][key] = _combine_household_member_values(
                [member_values[member.pk][key] for member in household.members]
            )
    return values


def _combine_household_member_values(values: list[Value]) -> Value:
    """Join the members' tag names; of yes-or-no answers, a yes wins over an unknown, and an unknown over a no."""
    texts = [value for value in values if isinstance(value, str)]
    if words := [word for text in texts for word in text.split("、")]:
        return "、".join(dict.fromkeys(words))
    if any(values):
        return True
    return None if None in values else False
