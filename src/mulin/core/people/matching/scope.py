"""Among whom a mention is looked for."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass

from django.db.models import Q, QuerySet

from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.people.queries import build_second_home_filter
from mulin.core.places.queries import get_community_path


@dataclass(frozen=True)
class Scope:
    """The people with a home or second home `within` a place whom the `viewer` may search.

    Without a viewer the gate is not asked, so the answer must not be shown to the public. The `preferred` people, such
    as a group's members, count wherever they live and win among namesakes. `is_registering` says that the
    mention becomes a new record unless it fits one, so a name alone is certain only for a preferred person.
    """

    viewer: Viewer | None
    within: str = ""
    preferred: Collection[Person] = ()
    with_guests: bool = False
    is_registering: bool = False

    def select_visible_people(self) -> QuerySet[Person]:
        """Return the residents and guests of any place whom the viewer may search."""
        people = Person.with_guests.all()
        if self.viewer is None or self.viewer.ref == gate.SYSTEM.ref:
            return people
        return gate.filter_visible(people, self.viewer, "search")

    def build_place_filter(self) -> Q:
        """Return a `Q` for the place's residents and, if they count, the guests of its community."""
        has_second_home_here = build_second_home_filter(Q(other__place_path__startswith=self.within))
        is_here = Q(place_path__startswith=self.within) | has_second_home_here
        if self.with_guests:
            return is_here | Q(guest=True, place_path=get_community_path(self.within))
        return is_here & Q(guest=False)

    def select_people(self) -> QuerySet[Person]:
        """Return the visible people of the place, also those who have left."""
        return self.select_visible_people().filter(self.build_place_filter())
