"""What a resident reads about her building where the map is a drawing: ranges under three verdicts, and a sketch."""

from __future__ import annotations

from dataclasses import replace
from typing import Any, NamedTuple

from django.utils.functional import Promise
from django.utils.safestring import SafeString
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.nearby import map_svg, sketch_svg
from mulin.apps.nearby.queries import walking_times
from mulin.apps.nearby.queries.walking_times import NearestFacility
from mulin.apps.nearby.rules.estimates import Verdict, judge_estimate
from mulin.apps.nearby.rules.paces import OLD
from mulin.core.places.drawn_map import is_near_edge, is_published, select_pictures_in_use
from mulin.core.places.models import Place
from mulin.core.places.queries import get_community_path, get_duty_phone
from mulin.core.places.walking_network import WalkingMap

_HEADINGS = {
    Verdict.NEAR: gettext_lazy("估计十分钟内能到"),
    Verdict.EDGE: Verdict.EDGE.label,
    Verdict.FAR: Verdict.FAR.label,
}


class WalkGroup(NamedTuple):
    """The needs that share a verdict, nearest first."""

    verdict: Verdict
    heading: str | Promise
    rows: list[NearestFacility]


def list_estimated_walks(walking_map: WalkingMap, building: Place) -> list[NearestFacility]:
    """Return a building's walks at an old person's pace, numbered from the nearest; those without a time come last."""
    times = walking_times.compute_walking_times(walking_map, OLD)
    walks = [
        nearest
        for nearest in walking_times.list_nearest_facilities(times, walking_map.number[building.path])
        if nearest.need.counts or judge_estimate(nearest.seconds) != Verdict.FAR
    ]
    walks.sort(key=lambda nearest: (nearest.is_unregistered, nearest.facility is None, nearest.seconds))
    return [replace(nearest, number=number) for number, nearest in enumerate(walks, start=1)]


def draw_sketch(walking_map: WalkingMap, building: Place, walks: list[NearestFacility]) -> SafeString:
    """Draw the sketch that goes with a list of walks."""
    layers = sketch_svg.draw_sketch_around_home(
        walking_map, walking_map.number[building.path], building.own_title, walks
    )
    return map_svg.render_svg(_("各处的大致方位，编号与列表一致"), layers)


def build_estimates_context(walking_map: WalkingMap, building: Place) -> dict[str, Any]:
    """Build what the page of a building on a drawing has beyond that of any building."""
    walks = list_estimated_walks(walking_map, building)
    registered_walks = [nearest for nearest in walks if not nearest.is_unregistered]
    groups = [
        WalkGroup(verdict, heading, [walk for walk in registered_walks if judge_estimate(walk.seconds) == verdict])
        for verdict, heading in _HEADINGS.items()
    ]

    community_path = get_community_path(building.path)
    pictures = select_pictures_in_use().filter(place_path=community_path)
    return {
        "groups": [group for group in groups if group.rows],
        # One that is listed but not marked is shown with its name further down.
        "unregistered": [walk.need.title for walk in walks if walk.is_unregistered and not walk.unmapped_facility],
        "map": draw_sketch(walking_map, building, walks),
        "near_edge": is_near_edge(building),
        "published": is_published(building),
        "published_on": pictures.values_list("first_published_on", flat=True).first(),
        "phone": get_duty_phone(Place.objects.get(path=community_path)),
    }
