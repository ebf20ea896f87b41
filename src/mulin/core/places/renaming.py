"""What a new name does to the way in which addresses are read, for the form that gives it."""

from __future__ import annotations

from collections.abc import Sequence

from django.utils.translation import gettext as _

from mulin.core.places import address
from mulin.core.places.door_names import parse_door_number
from mulin.core.places.models import LEVEL, Kind, Place
from mulin.core.places.normalization import build_name_key, clean_typed_name
from mulin.core.places.paths import get_community_path
from mulin.core.places.queries import COMMUNITIES

_MOST_NAMED = 5


class _Peers:
    """The places among which an address must find one: a building's doors, or a community's places of one level."""

    def __init__(self, place: Place) -> None:
        self._place = place
        kinds = [kind for kind in Kind if LEVEL[kind] == LEVEL[Kind(place.kind)]]
        peers = Place.objects.standing().filter(kind__in=kinds).exclude(pk=place.pk).defer("shape").order_by("path")
        if place.kind == Kind.DOOR or place.kind in COMMUNITIES:
            self._peers = list(peers.filter(parent=place.parent))
        else:
            self._peers = list(peers.filter(path__below=get_community_path(place.path)))

    def build_key(self, name: str) -> str:
        """Return that by which a name is found: its number, or else the name itself."""
        number = ""
        if self._place.kind == Kind.BUILDING:
            number = address.parse_building_number(name)
        elif self._place.kind == Kind.DOOR and self._place.parent:
            building_name = self._place.parent.name
            number = parse_door_number(name, building_name) or parse_door_number(building_name + name, building_name)
        return number or build_name_key(name)

    def list_holders(self, name: str) -> list[Place]:
        """List the other places that have a name today."""
        key = self.build_key(name)
        return [peer for peer in self._peers if self.build_key(peer.name) == key and self._is_alike(name, peer)]

    def list_former_holders(self, name: str) -> list[Place]:
        """List the other places that had a name before."""
        key = self.build_key(name)
        return [peer for peer in self._peers if key in self._list_former_keys(peer) and self._is_alike(name, peer)]

    def list_free_names(self) -> list[tuple[str, Place]]:
        """List the other places' former names that no place has today, each with its place."""
        todays_keys = {self.build_key(place.name) for place in (self._place, *self._peers)}
        names = [(name, peer) for peer in self._peers for name in peer.list_former_names()]
        return [(name, peer) for name, peer in names if self.build_key(name) not in todays_keys]

    def _list_former_keys(self, peer: Place) -> set[str]:
        keys = {self.build_key(name) for name in peer.list_former_names()}
        return keys | peer.list_former_numbers() if peer.is_house else keys

    def _is_alike(self, name: str, peer: Place) -> bool:
        return peer.kind != Kind.BUILDING or address.matches_building_type(name, peer.name)  # 3组 is not 3幢


def _join_titles(places: Sequence[Place]) -> str:
    ellipsis = "…" if len(places) > _MOST_NAMED else ""
    return _("、").join(place.title for place in places[:_MOST_NAMED]) + ellipsis


def describe_former_names(place: Place) -> list[str]:
    """Say how a place's present name, and each earlier one, would be read once it has another."""
    peers = _Peers(place)
    sentences = []
    for name in [place.name, *reversed(place.list_former_names())]:
        if others := peers.list_holders(name):
            text = _("“%(name)s”：另有地点使用这一名称，只写该名称时指%(places)s。")
        elif others := peers.list_former_holders(name):
            text = _("“%(name)s”：%(places)s也用过这一名称，填写或导入时会询问是哪一处。")
        else:
            text = _("“%(name)s”：记为曾用名，填写或导入时仍指这里。")
        sentences.append(text % {"name": name, "places": _join_titles(others)})
    return sentences


def describe_names_of_others(place: Place) -> str:
    """Say which former names still mean other places, and would mean this one if it took them; or return ""."""
    peers = _Peers(place)
    labels = [
        _("%(name)s（现%(place)s）") % {"name": name, "place": peer.title} for name, peer in peers.list_free_names()
    ]
    if not labels:
        return ""

    ellipsis = "…" if len(labels) > _MOST_NAMED else ""
    text = _("其他地点的曾用名：%(names)s。如改用其中一个，此后填写或导入该名称都指这里。")
    return text % {"names": _("、").join(labels[:_MOST_NAMED]) + ellipsis}


def describe_taken_name(place: Place, typed_name: str) -> str:
    """Return the warning for a place that takes a name which has meant another one so far, or ""."""
    name = clean_typed_name(typed_name)
    peers = _Peers(place)
    if peers.build_key(name) == peers.build_key(place.name):
        return ""

    if holders := peers.list_holders(name):
        # Buildings of different estates may share a number, as their labels then name the estate.
        others = [holder for holder in holders if holder.parent_id == place.parent_id]
        text = _("“%(name)s”已有另一处在用（%(places)s）。在其中一处再次更名之前，填写或导入时无法区分这两处。")
    else:
        others = peers.list_former_holders(name)
        text = _("“%(name)s”是%(places)s的曾用名。更名后，填写或导入“%(name)s”都指这里，按旧编号写的名单须先改正。")
    return text % {"name": name, "places": _join_titles(others)} if others else ""
