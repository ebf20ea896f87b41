"""Among whom a mention is looked for."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass
from datetime import date
from functools import cached_property

from django.db.models import Q, QuerySet

from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people.changes.departures import annotate_deaths
from mulin.core.people.models import Person
from mulin.core.people.past.roll import PastRoll
from mulin.core.people.queries import build_second_home_filter
from mulin.core.places.queries import get_community_path


@dataclass(frozen=True)
class Scope:
    """The people with a home or second home `within` a place whom the `viewer` may search.

    Without a viewer the gate is not asked, so the answer must not be shown to the public. The `preferred` people, such
    as a group's members, count wherever they live and win among namesakes. `is_registering` says that the
    mention becomes a new record unless it fits one, so a name alone is certain only for a preferred person.

    A form that records a past act names its day in `lived_here_on`. Those who lived in the viewer's place then, and
    have moved out of her sight, count with that day's home.
    """

    viewer: Viewer | None
    within: str = ""
    preferred: Collection[Person] = ()
    with_guests: bool = False
    is_registering: bool = False
    lived_here_on: date | None = None

    @cached_property
    def moved_people(self) -> dict[int, Person]:
        """Those who count only by `lived_here_on`, by their keys, as copies that show nothing of their present."""
        if self.lived_here_on is None or self.viewer is None or self.viewer.ref == gate.SYSTEM.ref:
            return {}

        past = PastRoll(self.lived_here_on)
        moved = Person.objects.filter(past.build_moved_from_filter(self.viewer, "people.read"))
        out_of_sight = moved.exclude(pk__in=gate.filter_visible(moved, self.viewer, "search").values("pk"))
        people = past.rewind(annotate_deaths(out_of_sight).select_related("place"), self.viewer)
        return {person.pk: person for person in people if person.place_path.startswith(self.within)}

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
