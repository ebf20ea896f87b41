"""What a change to a place would touch."""

from __future__ import annotations

from datetime import date

from django.db.models import Count
from django.utils.translation import pgettext

from mulin.core.access.models import RoleGrant
from mulin.core.people.queries import list_current_residents
from mulin.core.places.models import Kind, Place
from mulin.portal.places.columns import FOLLOWING, MATTERS, Scope
from mulin.portal.places.succession import list_grids_inside


def count_touched_rows(place: Place, today: date, *, is_double: bool = False) -> list[tuple[str, int]]:
    """Count, by title, what lies in a place and would go along with it; residents are named even if there are none."""
    scope = Scope(place.path, today, is_double)
    inner_places = Place.objects.standing().filter(path__below=place.path).exclude(pk=place.pk)
    place_counts = dict(inner_places.values_list("kind").annotate(count=Count("pk")).order_by())
    staff = RoleGrant.objects.current(today).filter(place__path__below=place.path, login__is_active=True)

    counts = [
        (pgettext("place change", "楼栋"), place_counts.get(Kind.BUILDING, 0)),
        (pgettext("place change", "门牌"), place_counts.get(Kind.DOOR, 0)),
        (pgettext("place change", "网格"), len(list_grids_inside(place.path))),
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
