"""The cells of the columns that a table has without asking: name, door, residents and latest contact."""

from __future__ import annotations

from django.db.models import Case, Exists, F, OuterRef, Q, Subquery, When
from django.db.models.functions import Coalesce
from django.db.models.lookups import IsNull

from mulin.apps.rounds.models import Attempt, Channel
from mulin.apps.rounds.queries.cells import StoredCells, blank_if_null, order_by_text
from mulin.apps.rounds.queries.rows import GONE_HOUSEHOLD
from mulin.core.people.models import Person
from mulin.core.people.queries import list_current_residents
from mulin.core.places.gazetteer import load_gazetteer
from mulin.core.places.models import Kind, Place
from mulin.core.records.search import build_column_search_filter


def build_name_cells() -> StoredCells:
    """Return the names in a table of residents."""
    name = blank_if_null(Coalesce("person__name", "typed_name"))
    return StoredCells(name, name, lambda words: build_column_search_filter(words, ["person__name", "typed_name"]))


def build_resident_cells() -> StoredCells:
    """Return the residents in a table of homes; the eldest gives the order, and any of them is found."""
    is_member = Q(household=OuterRef("household")) | Q(IsNull(OuterRef("household"), rhs=True))
    residents = list_current_residents().filter(is_member, place=OuterRef("place"), place__kind=Kind.DOOR)
    eldest_names = residents.order_by(F("birth_year").asc(nulls_last=True), "pk").values("name")
    name = blank_if_null(Coalesce(Subquery(eldest_names[:1]), "typed_name"))

    def match_words(words: str) -> Q:
        has_name = build_column_search_filter(words, ["name"])
        former_members = Person.objects.filter(has_name, household=OuterRef("household"), left_on__isnull=False)
        is_of_gone_family = GONE_HOUSEHOLD & Q(Exists(former_members))
        is_of_resident = ~GONE_HOUSEHOLD & Q(Exists(residents.filter(has_name)))
        return is_of_resident | is_of_gone_family | build_column_search_filter(words, ["typed_name"])

    return StoredCells(name, order_by_text(name), match_words)


def build_door_cells(area_path: str) -> StoredCells:
    """Return the addresses of a table whose rows lie in an area; unmatched lines sort last."""

    def match_words(words: str) -> Q:
        place_ids = [place.pk for match in load_gazetteer().match_address(words) for place in match.places]
        is_named = build_column_search_filter(words, ["name", "area_name"])
        places = Place.objects.filter(is_named | Q(pk__in=place_ids) | Q(parent__in=place_ids), path__below=area_path)
        return Q(path__in=places.values("path")) | build_column_search_filter(words, ["typed_door", "typed_name"])

    matched_path = Case(When(typed_name="", typed_door="", then="path"))
    return StoredCells(blank_if_null(matched_path), matched_path, match_words)


def is_contact(attempt: Attempt) -> bool:
    """Return whether somebody knocked or rang; editing a cell is no contact."""
    return attempt.channel != Channel.NOTED and attempt.outcome != Attempt.Outcome.SKIPPED


def build_contact_cells() -> StoredCells:
    """Return the outcome of each row's latest contact, in the order of its time."""
    attempts = Attempt.objects.filter(row=OuterRef("pk")).order_by("-at", "-pk")
    contacts = attempts.exclude(channel=Channel.NOTED).exclude(outcome=Attempt.Outcome.SKIPPED)
    return StoredCells(blank_if_null(Subquery(contacts.values("outcome")[:1])), Subquery(contacts.values("at")[:1]))
