"""The estates and buildings that a community has before a list adds to them."""

from __future__ import annotations

from typing import NamedTuple

from django.utils.translation import gettext as _

from mulin.core.imports.place_index import PlaceIndex
from mulin.core.imports.questions import ImportQuestion
from mulin.core.places.models import Kind, Place
from mulin.core.places.paths import get_parent_path
from mulin.core.places.queries import get_community_path


class BuildingKey(NamedTuple):
    """What tells a building from the others in its community."""

    estate: str  # "" for a building that is in no estate
    number_or_name: str  # 3 for 3幢, or 人民路 for the houses of a road


class CommunityPlaces:
    """The names of one community's registered estates and buildings."""

    def __init__(self, community: Place, place_index: PlaceIndex) -> None:
        places_below = [
            place
            for place in place_index.by_path.values()
            if get_community_path(place.path) == community.path and place.path != community.path and not place.ended_on
        ]
        estate_names_by_path = {place.path: place.name for place in places_below if place.kind != Kind.BUILDING}

        self.community = community
        self.estate_names = list(estate_names_by_path.values())
        self.building_names: dict[BuildingKey, str] = {}
        for place in places_below:
            if place.kind == Kind.BUILDING:
                estate = estate_names_by_path.get(get_parent_path(place.path), "")
                self.building_names.setdefault(BuildingKey(estate, place.code), place.name)  # today's number wins
                self.building_names[BuildingKey(estate, place.number)] = place.name
                self.building_names[BuildingKey(estate, place.name_key)] = place.name

    def build_question(self, key: str, text: str, choices: list[tuple[str, str]], *, default: str) -> ImportQuestion:
        """Build a question whose text and key name the community, as one list may cover several.

        An answer is saved under its question's key, so `key` must stay the same once part of the list is stored.
        """
        full_text = _("%(place)s：%(text)s") % {"place": self.community.title, "text": text}
        return ImportQuestion(f"{key}:{self.community.code}", full_text, tuple(choices), default=default)
