"""The waiting reports and open matters that lie at a report's place and may be about the same problem.

Neighbours describe one blocked drain in ten ways, so place and kind find them where their words do not.
"""

from __future__ import annotations

from typing import NamedTuple

from mulin.apps.voice.models import Matter, ProblemKind, Voice
from mulin.apps.voice.queries.home_visits import propose_in_home
from mulin.apps.voice.queries.kinds import DANGERS_OF_VICTIMS, find_kind, is_matter_private, propose_kind, suggest_kinds
from mulin.apps.voice.queries.location import load_community_places
from mulin.apps.voice.queries.report_place import CommunityPlaces, find_place_mention
from mulin.apps.voice.rules.state import LIVE
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.places.models import Kind
from mulin.core.places.paths import get_community_path, get_parent_path

_MAX_COMPARED = 200  # of a community's waiting reports, the latest
_MAX_DOUBTFUL = 10
_MAX_MATTERS = 3


class NearbyReport(NamedTuple):
    """A waiting report near another; `is_same` if both name the same place and kind."""

    voice: Voice
    is_same: bool


class NearbyMatter(NamedTuple):
    """An open matter near a report; `is_same_kind` if the report's words suggest its kind."""

    matter: Matter
    is_same_kind: bool


class _Problem(NamedTuple):
    """The building or estate and the kind of a report's problem."""

    path: str
    kind: ProblemKind | None

    def may_be(self, path: str, kind: ProblemKind | None) -> bool:
        """Return whether another problem is worth the worker's look.

        That is all at the same place, since words may suggest the wrong kind, and the same kind where one of the two
        names only the estate.
        """
        if path == self.path:
            return True

        is_within_estate = self.path == get_parent_path(path) or path == get_parent_path(self.path)
        return is_within_estate and path != get_community_path(path) and kind is not None and kind == self.kind


def _read_shared_problem(voice: Voice, places: CommunityPlaces) -> _Problem | None:
    """Return where and what a report's problem is; None if its place is unknown or it concerns one household."""
    is_in_a_home = voice.at_home or (voice.spot is not None and voice.spot.kind == Kind.DOOR)
    if is_in_a_home or voice.confidential or voice.words.shredded_at or voice.danger in DANGERS_OF_VICTIMS:
        return None

    kind = propose_kind(voice)
    if (kind and kind.is_private) or propose_in_home(voice, kind.category if kind else ""):
        return None

    if voice.spot:
        path = voice.spot.path
    else:
        mention = find_place_mention(voice.where, places) or find_place_mention(voice.shown_words, places)
        path = mention.path if mention else ""
    return _Problem(path, kind) if path and path != get_community_path(path) else None


def list_nearby_reports(voice: Voice, viewer: Viewer) -> list[NearbyReport]:
    """List the other waiting reports that may be about a report's problem, those of its place and kind first."""
    places = load_community_places(voice.place_path)
    problem = _read_shared_problem(voice, places)
    if problem is None:
        return []

    waiting = Voice.objects.filter(
        viewer.build_scope_filter("matter.open"),
        state=Voice.State.WAITING,
        place_path__below=get_community_path(voice.place_path),
    )
    waiting = gate.filter_visible(waiting.exclude(pk=voice.pk), viewer, "list")
    latest = waiting.select_related("thread", "words", "place", "spot").order_by("-pk")[:_MAX_COMPARED]

    reports = []
    for other in reversed(latest):
        other_problem = _read_shared_problem(other, places)
        if other_problem and problem.may_be(other_problem.path, other_problem.kind):
            has_own_deadline = bool(other.danger) and not voice.danger  # a danger must not become ordinary unseen
            names_kind = other_problem.kind is not None and problem.kind in suggest_kinds(other.shown_words)
            is_same = names_kind and other_problem.path == problem.path and not has_own_deadline
            reports.append(NearbyReport(other, is_same))

    doubtful = [report for report in reports if not report.is_same]
    return [report for report in reports if report.is_same] + doubtful[-_MAX_DOUBTFUL:]


def list_nearby_matters(voice: Voice, viewer: Viewer) -> list[NearbyMatter]:
    """List the few open matters that a waiting report may belong to, those of its place and kind first."""
    problem = _read_shared_problem(voice, load_community_places(voice.place_path))
    if problem is None:
        return []

    open_matters = Matter.objects.filter(place_path__below=get_community_path(problem.path), phase__in=[*LIVE])
    latest = gate.filter_visible(open_matters, viewer, "list").select_related("thread", "holder").order_by("-pk")

    matters = []
    for matter in latest:
        kind = find_kind(matter.problem_kind)
        if problem.may_be(matter.place_path, kind) and not is_matter_private(matter):
            matters.append(NearbyMatter(matter, is_same_kind=kind is not None and kind == problem.kind))

    matters.sort(key=lambda nearby: (not nearby.is_same_kind, nearby.matter.place_path != problem.path))
    return matters[:_MAX_MATTERS]
