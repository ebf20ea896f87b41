"""Which matters a neighbour can join with 我也遇到了, and which she is in already."""

from __future__ import annotations

from itertools import islice

from django.db.models import Case, Q, When

from mulin.apps.voice.models import Matter, Voice, VoiceLink
from mulin.apps.voice.queries.kinds import is_matter_private
from mulin.apps.voice.queries.location import find_place_in_location
from mulin.apps.voice.rules.state import LIVE
from mulin.core import gate
from mulin.core.gate import ANONYMOUS, Viewer
from mulin.core.places.models import Kind, Place
from mulin.core.places.paths import get_community_path

MAX_OFFERS = 2


def can_be_joined(matter: Matter) -> bool:
    """Return whether a matter offers 我也遇到了: not a household's own, and none only to rate its result."""
    return matter.phase in LIVE and not is_matter_private(matter)


def _is_place_known(matter: Matter) -> bool:
    """Return whether a matter's place is the problem's; one that named none lies in its reporter's building."""
    if matter.place.kind != Kind.BUILDING or matter.thread.voice.spot_id:
        return True
    return any(find_place_in_location(matter.place_path, text) == matter.place for text in (matter.where, matter.title))


def list_offered_matters(place: Place) -> list[Matter]:
    """Return the few open matters that the form offers for a picked place, the latest first.

    A building's own come before those of its estate's grounds. A community is too large to offer any, and what is in
    a home is nobody else's.
    """
    if place.kind == Kind.DOOR or place.path == get_community_path(place.path):
        return []

    paths = [place.path]
    if place.kind == Kind.BUILDING and place.is_in_estate and place.parent:
        paths.append(place.parent.path)

    is_elsewhere = Case(When(place_path=place.path, then=0), default=1)
    matters = gate.filter_visible(Matter.objects.filter(place_path__in=paths, phase__in=[*LIVE]), ANONYMOUS, "list")
    ranked = matters.select_related("thread__voice", "place").order_by(is_elsewhere, "-opened_at", "-pk")
    offered = (matter for matter in ranked if can_be_joined(matter) and _is_place_known(matter))
    return list(islice(offered, MAX_OFFERS))


def map_matters_to_own_voices(viewer: Viewer) -> dict[str, str]:
    """Return the number of a viewer's first report in each matter that is being worked on, by the matter's number."""
    if not (viewer.slips or viewer.person):
        return {}

    is_own = Q(voice__thread__number__in=viewer.slips)
    if viewer.person:
        is_own |= Q(voice__speaker__uuid=viewer.person)

    links = VoiceLink.objects.filter(is_own, undone_at=None, matter__phase__in=[*LIVE])
    links = links.exclude(voice__state__in=Voice.GONE).order_by("-voice_id")
    return dict(links.values_list("matter__thread__number", "voice__thread__number"))
