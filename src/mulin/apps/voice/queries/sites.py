"""Where a matter is: the known place that decides its unit, and the location that the public reads."""

from __future__ import annotations

from typing import NamedTuple

from django.utils.translation import gettext as _

from mulin.apps.voice.queries.location import load_community_places
from mulin.apps.voice.queries.picked_place import PickedPlace
from mulin.apps.voice.queries.report_place import PlaceMention, find_place_mention, names_numbered_building
from mulin.apps.voice.queries.titles import name_estate
from mulin.core.places.models import Kind, Place
from mulin.core.places.naming import join_place_names
from mulin.core.refusals import FieldRefusal


class Site(NamedTuple):
    """A building or estate, if one is known, and the location as a text."""

    place: Place | None = None
    where: str = ""

    def without_building(self) -> Site:
        """Return the site of a private matter, whose public location ends at the estate."""
        names_own_building = (
            self.place is not None and self.place.kind == Kind.BUILDING and self.place.name in self.where
        )
        if names_own_building or names_numbered_building(self.where):
            return Site(self.place, name_estate(self.place))
        return self


def _read_place(where: str, community_path: str, near: Place | None) -> PlaceMention | None:
    if not where:
        return None
    estate = near.parent if near and near.kind == Kind.BUILDING else near
    return find_place_mention(where, load_community_places(community_path), within=estate.path if estate else "")


def _move_to_picked_place(picked: PickedPlace, where: str, community_path: str, *, is_typed: bool) -> Site:
    """Return the site at a newly picked place, with as much of the location's text as fits there."""
    if picked.place is None:
        return Site(Place.objects.get(path=community_path), where if is_typed else "")

    mention = _read_place(where, community_path, picked.place)
    named = mention.places[0] if mention and mention.path else None
    if mention and named and named.path.startswith(picked.place.path):
        return Site(named, where.replace(mention.wording, mention.name + mention.detail, 1))
    if not where or not is_typed:
        return Site(picked.place, picked.location)
    if mention and named and picked.place.path.startswith(named.path):  # the text names only the estate
        return Site(picked.place, where.replace(mention.name, picked.location, 1))
    if named:
        names = {"typed": where, "picked": picked.location}
        raise FieldRefusal("where", _("位置写的是“%(typed)s”，选的却是%(picked)s，请改正其中一处。") % names)
    return Site(picked.place, join_place_names(picked.location, where))


def settle_site(before: Site, community_path: str, *, picked: PickedPlace | None, typed: str | None) -> Site:
    """Return a site after a worker has picked another place or typed another location; None means that she has not."""
    if picked is not None:
        where = before.where if typed is None else typed
        return _move_to_picked_place(picked, where, community_path, is_typed=typed is not None)
    if typed is None:
        return before

    mention = _read_place(typed, community_path, before.place)
    if mention is None or not mention.path:
        return Site(before.place, typed)

    named = mention.places[0]
    is_only_less_exact = before.place is not None and before.place.path.startswith(named.path)
    return Site(before.place if is_only_less_exact else named, typed)
