"""The number of residents on a period's last day, and who they were."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection
from datetime import date
from functools import partial
from operator import eq
from typing import NamedTuple

from django.db.models import Count, Min, Q, QuerySet
from django.urls import reverse
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.core.dates import to_local_date
from mulin.core.db.community_paths import select_community_path
from mulin.core.db.natural_order import NaturalOrder
from mulin.core.gate import Viewer
from mulin.core.people.models import Change, Person
from mulin.core.people.past import erased_lives
from mulin.core.people.past.roll import PastRoll, is_out_of_sight, list_dated_changes
from mulin.core.people.rules.population import Term
from mulin.core.places.queries import get_community_title, list_cached_communities
from mulin.core.publications import community_figures
from mulin.core.publications.community_figures import CommunityFigure, FigureCounts, FigureGroup, FigureRecords
from mulin.core.publications.results import ResultScope
from mulin.core.workbench import Cell, Column


class RollCount(NamedTuple):
    """By community, the residents of a day, and the day on which its roll was begun."""

    residents: Counter[str]
    first_days: dict[str, date]


def _select_people(scope: ResultScope) -> QuerySet[Person]:
    if scope.is_whole_street:  # nobody's former home need be looked up
        return Person.objects.all()
    return PastRoll(scope.last_day).select_people_of_area(scope.path).filter(guest=False)


def select_residents(scope: ResultScope) -> QuerySet[Person]:
    """Return those who are known to have lived in the place on the period's last day."""
    return _select_people(scope).filter(PastRoll(scope.last_day).build_known_resident_filter())


def _count_erased_residents(scope: ResultScope) -> Counter[str]:
    changes = erased_lives.load_erased_changes()
    paths = {change.place_path for change, _count in changes if change.place_path.startswith(scope.path)}
    count_terms = partial(erased_lives.count_erased_terms, changes, scope.last_day, scope.last_day)
    return Counter({path: count_terms(partial(eq, path))[Term.CLOSING] for path in paths})


def count_residents(scope: ResultScope) -> RollCount:
    """Count the residents of the period's last day, with those whose records were erased since."""
    roll = PastRoll(scope.last_day)
    communities = _select_people(scope).order_by().annotate(community=roll.select_community()).values_list("community")
    rows = communities.annotate(n=Count("pk", filter=roll.build_known_resident_filter()), first=Min("added_at"))

    roll_count = RollCount(_count_erased_residents(scope), {})
    for path, count, first_added_at in rows:
        roll_count.residents[path] += count
        roll_count.first_days[path] = to_local_date(first_added_at)
    return roll_count


def _list_emptied_communities(peopled_paths: Collection[str], scope: ResultScope) -> set[str]:
    """Return the communities that had had a roll, but from which everybody had gone to another, as in a merger."""
    from_empty_community = Q()
    for community in list_cached_communities(ended=True):
        if community.path.startswith(scope.path) and community.path not in peopled_paths:
            from_empty_community |= Q(old_place__path__below=community.path)
    if not from_empty_community:
        return set()

    moves = list_dated_changes(Change.PLACE).filter(from_empty_community, on__lte=scope.last_day).order_by()
    return set(moves.values_list(select_community_path("old_place__path"), flat=True).distinct())


def _count_where_roll_was_begun(scope: ResultScope) -> FigureCounts:
    residents, first_days = count_residents(scope)
    begun_paths = {path for path, day in first_days.items() if day <= scope.last_day}
    return FigureCounts(residents, known_in=begun_paths | _list_emptied_communities(first_days, scope))


def _build_name_cell(viewer: Viewer, person: Person) -> Cell:
    url = "" if is_out_of_sight(person, viewer) else reverse("people:person", args=[person.uuid])
    return Cell(person.name, href=url)


def _list_residents(scope: ResultScope) -> FigureRecords:
    roll = PastRoll(scope.last_day)
    people = roll.select_visible(select_residents(scope), scope.viewer)
    return FigureRecords(
        rows=people.select_related("place").order_by(NaturalOrder("name_key"), "pk"),
        prepare=partial(roll.rewind, viewer=scope.viewer),
        columns=[
            Column(_("姓名"), partial(_build_name_cell, scope.viewer)),
            Column(_("社区"), lambda person: get_community_title(person.place_path)),
            Column(_("住址"), "place"),
        ],
    )


def register_figures() -> None:
    residents = CommunityFigure(
        name="residents",
        label=pgettext_lazy("figure", "居民"),
        unit="人",
        definition=_("期间最后一天在册的居民，按当天的住址统计。"),
        group=FigureGroup.ROLL,
        order=10,
        count=_count_where_roll_was_begun,
        list_records=_list_residents,
    )
    community_figures.register(residents)
