"""The residents on the day of a `FactContext`: from the records for today, and from the journal for a past day."""

from __future__ import annotations

from django.db.models import Q, QuerySet

from mulin.core import gate
from mulin.core.people.facts.catalogue import FactContext
from mulin.core.people.models import Person
from mulin.core.people.past.roll import Home, build_absence_filter, load_present_homes
from mulin.core.people.rules.presence import build_presence_filter


def build_on_roll_filter(context: FactContext) -> Q:
    """Return a `Q` for the people who had not left on the day, or had come back by then."""
    is_present = build_presence_filter(context.named_day)
    return is_present & ~build_absence_filter(context.day) if context.past else is_present


def select_residents(
    context: FactContext, *, among: QuerySet[Person] | None = None, include_departed: bool = False
) -> QuerySet[Person]:
    """Return the day's residents, or those in `among`, as far as the viewer may see them.

    Whoever has no day of arrival is taken to have been here: a list imported in January is needed for December's forms.
    """
    day = context.day
    if among is None:
        among = Person.objects.exclude(birth_date__gt=day).exclude(birth_year__gt=day.year).exclude(arrived_on__gt=day)
        if not include_departed:
            among = among.filter(build_on_roll_filter(context))

    if context.past:
        return context.past.select_visible(among, context.viewer)
    return gate.filter_visible(among, context.viewer, "search")


def adapt_to_day(condition: Q, context: FactContext) -> Q:
    """Return a `Q` on people so that it tests homes and details as they were on the day."""
    return context.past.rewrite(condition) if context.past else condition


def load_homes(people: QuerySet[Person], context: FactContext) -> dict[int, Home]:
    """Return the people's homes on the day, by their keys."""
    return dict(context.past.iter_homes(people)) if context.past else load_present_homes(people)
