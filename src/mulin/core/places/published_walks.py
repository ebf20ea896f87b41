"""The buildings whose walks may be used outside the map's own staff pages: a drawing counts only after 公布."""

from __future__ import annotations

from mulin.core.places.drawn_map import is_published
from mulin.core.places.queries import get_community_path
from mulin.core.places.walking_network import WalkingMap


def find_published_buildings(walking_map: WalkingMap) -> dict[str, int]:
    """Return the map's index of each building that is connected and published, by path."""

    def load_buildings() -> dict[str, int]:
        buildings = {path: index for path, index in walking_map.number.items() if walking_map.is_connected(path)}
        if not walking_map.is_drawn:
            return buildings

        community_paths = tuple(filter(is_published, set(map(get_community_path, buildings))))
        return {path: index for path, index in buildings.items() if path.startswith(community_paths)}

    return walking_map.memoize("published", load_buildings)
