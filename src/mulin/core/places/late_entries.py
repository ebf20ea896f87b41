"""The places that an address may mean in a late entry: today's, and those that have ended since its day."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date

from mulin.core.places.models import Place
from mulin.core.places.paths import get_parent_path


def _get_designation(place: Place) -> tuple[int | None, str]:
    return place.parent_id, place.number if place.is_house else place.name_key


def select_places_of_day(places: Sequence[Place], day: date | None) -> list[Place]:
    """Select the places that can be named for a day, or without one today's; `places` are in the order of their paths.

    One that has ended since hides what was later built under its name. One that goes on as another of `places` is left
    to that successor, where its residents are.
    """
    standing_places = [place for place in places if place.ended_on is None]
    if day is None or len(standing_places) == len(places):
        return standing_places

    ids = {place.pk for place in places}
    ended_since = [
        place
        for place in places
        # A place that ends on its first day was made by a change that was undone.
        if place.ended_on and day < place.ended_on != place.began_on and place.successor_id not in ids
    ]
    first_to_end: dict[tuple[int | None, str], Place] = {}
    for place in sorted(ended_since, key=lambda place: place.ended_on or day):
        first_to_end.setdefault(_get_designation(place), place)

    selected_places = []
    hidden_paths = set()
    for place in places:
        holder = first_to_end.get(_get_designation(place))
        is_holder = place == holder if holder else place.ended_on is None
        if is_holder and get_parent_path(place.path) not in hidden_paths:
            selected_places.append(place)
        else:
            hidden_paths.add(place.path)
    return selected_places
