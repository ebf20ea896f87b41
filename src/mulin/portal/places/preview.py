"""What a change to a place would touch."""

from __future__ import annotations

from datetime import date

from django.db.models import Count, Q
from django.utils.translation import pgettext

from mulin.core.access.models import RoleGrant
from mulin.core.people.queries import list_current_residents
from mulin.core.places.models import GridPlace, Kind, Place
from mulin.core.places.paths import list_path_prefixes
from mulin.portal.places.columns import FOLLOWING, MATTERS, Scope
from mulin.portal.places.succession import list_grids_inside


def _count_touched_grids(place: Place) -> int:
    """Count the grids that lie in a place, or hold all or a part of it."""
    overlaps = Q(place__path__below=place.path) | Q(place__path__in=list_path_prefixes(place.path))
    grid_ids = set(GridPlace.objects.filter(overlaps).values_list("grid", flat=True))
    return len(grid_ids | {grid.pk for grid in list_grids_inside(place.path)})


def count_touched_rows(place: Place, today: date, *, is_double: bool = False) -> list[tuple[str, int]]:
    """Count, by title, what lies in a place and would go along with it; residents are named even if there are none."""
    scope = Scope(place.path, today, is_double)
    inner_places = Place.objects.standing().filter(path__below=place.path).exclude(pk=place.pk)
    place_counts = dict(inner_places.values_list("kind").annotate(count=Count("pk")).order_by())
    staff = RoleGrant.objects.current(today).filter(place__path__below=place.path, login__is_active=True)

    counts = [
        (pgettext("place change", "楼栋"), place_counts.get(Kind.BUILDING, 0)),
        (pgettext("place change", "门牌"), place_counts.get(Kind.DOOR, 0)),
        (pgettext("place change", "网格"), _count_touched_grids(place)),
        (pgettext("place change", "工作人员"), staff.values("login").distinct().count()),
    ]
    for following in FOLLOWING:
        if following.title:
            title = (
                pgettext("place change", "在办事项") if following is MATTERS and not is_double else str(following.title)
            )
            counts.append((title, following.select_rows(scope).count()))

    residents = list_current_residents().filter(place_path__below=place.path).count()
    return [(pgettext("place change", "在住居民"), residents), *((title, count) for title, count in counts if count)]
