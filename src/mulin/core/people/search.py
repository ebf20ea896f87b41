"""The search index entries of people, by their normalised names."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from typing import Any

from django.db.models import QuerySet
from django.db.models.signals import post_delete
from django.utils.translation import gettext_lazy as _

from mulin.core.people.models import Person
from mulin.core.records import search
from mulin.core.records.search import SearchKind, SearchText
from mulin.core.registry import DeprecatedList, Registry

PERSON = "person"
_number_lookups: Registry[str, Callable[[str], int | None]] = Registry()
_phone_lookups: Registry[str, Callable[[str], QuerySet[Any, Any]]] = Registry()


def register_card_number_lookup(name: str, lookup: Callable[[str], int | None]) -> None:
    """Register a function that finds a person's primary key from the number of a card or other document."""
    _number_lookups.add(name, lookup)


def register_phone_lookup(name: str, lookup: Callable[[str], QuerySet[Any, Any]]) -> None:
    """Register a query for the keys of people who gave a telephone number elsewhere than on their record."""
    _phone_lookups.add(name, lookup)


by_paper = DeprecatedList(register_card_number_lookup)
by_phone = DeprecatedList(register_phone_lookup)


def find_card_holder(text: str) -> int | None:
    """Return the primary key of the person whose card or other numbered document has this number, or None."""
    for lookup in _number_lookups.values():
        if pk := lookup(text):
            return pk

    return None


def list_phone_match_subqueries(digits: str) -> list[QuerySet[Any, Any]]:
    """Return each app's subquery for the primary keys of people who gave that app this telephone number."""
    return [lookup(digits) for lookup in _phone_lookups.values()]


def _list_person_index_texts(keys: Sequence[int] | None) -> Iterator[SearchText]:
    people = Person.objects.order_by("pk")
    if keys is not None:
        people = people.filter(pk__in=keys)

    for pk, name in people.values_list("pk", "name_key").iterator(chunk_size=2000):
        yield SearchText(pk, name)


def index_person(person: Person) -> None:
    """Add a resident to the search index under the current name; guests are not indexed."""
    if not person.guest:
        search.index_search_text(PERSON, person.pk, person.name_key)


def index_people(people: Sequence[Person]) -> None:
    """Add several people to the search index."""
    search.index_search_texts(PERSON, (SearchText(person.pk, person.name_key) for person in people))


def remove_person_from_index(person: Person) -> None:
    """Remove a person's record from the search index after it was merged into another."""
    search.remove_from_search_index(PERSON, [person.pk])


def _on_person_deleted(instance: Person, **_: Any) -> None:
    search.remove_from_search_index(PERSON, [instance.pk])


def register_search() -> None:
    search.register(SearchKind(PERSON, _("居民"), Person.objects.count, _list_person_index_texts))
    post_delete.connect(_on_person_deleted, sender=Person, dispatch_uid="people.search")
