"""Queries for a resident's own care pages: own pairs and visits, and the households currently helped."""

from __future__ import annotations

import hmac
from collections.abc import Iterable
from dataclasses import dataclass
from datetime import date, datetime, timedelta
from operator import attrgetter

from django.db.models import Q, QuerySet
from django.utils.functional import Promise

from mulin.apps.care.models import OPEN, Assessment, Helper, Pair, Visit
from mulin.apps.care.queries.pairs import load_current_assessments
from mulin.apps.care.rules.codes import NEEDS, TIPS, Text, list_code_labels
from mulin.core import gate
from mulin.core.access import tokens
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.models import Person

CODE_BYTES = 10
RECENT_VISITS_SHOWN = 5
RECENT_PERIOD = timedelta(days=30)
RUNNING = (Visit.State.PLANNED, Visit.State.BEGUN)


@dataclass(frozen=True)
class HelpedHousehold:
    """A household that the viewer helps, with the needs, tips and visits that a helper must know."""

    pair: Pair
    needs: list[Text]
    tips: list[Text]
    visits: list[Visit]
    paused: bool

    @property
    def due_on(self) -> date | None:
        """Return the last day for her next visit, or None if she is not expected, as she or the neighbour is away."""
        due_on = self.pair.next_due
        away_from = self.pair.helper.away_from
        is_stand_in = self.pair.last_on is not None
        is_on_leave_by_then = not is_stand_in and away_from and due_on and away_from <= due_on
        return None if self.paused or is_on_leave_by_then else due_on

    def find_visit_on(self, day: date) -> Visit | None:
        """Return the visit that is in progress or booked for a day, or None."""
        return _pick_visit_for_day(self.visits, day)


def derive_door_code(person: Person) -> str:
    """Return the unguessable code on a resident's door card, which works only for the resident's helper."""
    return tokens.derive_secret_bytes("care.door", str(person.uuid))[:CODE_BYTES].hex()


def list_own_helping_pairs(viewer: Viewer) -> list[Pair]:
    """Return the active pairs in which the viewer is the helper."""
    if not viewer.participant:
        return []
    pairs = gate.filter_visible(Pair.objects.filter(helper__person__uuid=viewer.participant), viewer, "read")
    return list(pairs.filter(state=Pair.State.ACTIVE).select_related("person__place", "helper__person").order_by("pk"))


def is_in_open_pair(viewer: Viewer) -> bool:
    """Return whether the viewer helps or is helped, or has been proposed for either."""
    if not viewer.participant:
        return False
    is_either_side = Q(person__uuid=viewer.participant) | Q(helper__person__uuid=viewer.participant)
    return Pair.objects.filter(is_either_side, state__in=OPEN).exists()


def list_helped_households(pairs: Iterable[Pair], day: date) -> list[HelpedHousehold]:
    """Return a helper's pairs with their needs, tips and visits from today on; staff enter earlier visits."""
    pairs = list(pairs)
    assessments = load_current_assessments(pair.person_id for pair in pairs)
    visits_by_pair: dict[int, list[Visit]] = {}
    running_visits = Visit.objects.filter(pair__in=pairs, state__in=RUNNING)
    begun_or_coming = Q(state=Visit.State.BEGUN) | Q(starts_at__gte=start_of_day(day))
    for visit in running_visits.filter(begun_or_coming).order_by("starts_at"):
        visits_by_pair.setdefault(visit.pair_id, []).append(visit)

    households = []
    for pair in pairs:
        assessment = assessments.get(pair.person_id)
        needs = list_code_labels(assessment.needs, NEEDS) if assessment else []
        tips = list_code_labels(assessment.tips, TIPS) if assessment else []
        is_paused = bool(assessment and assessment.paused_until)
        households.append(HelpedHousehold(pair, needs, tips, visits_by_pair.get(pair.pk, []), is_paused))

    return households


def get_need_codes(pair: Pair) -> str:
    """Return the stored need codes of a pair's resident."""
    return Assessment.objects.filter(person=pair.person, ended_at=None).values_list("needs", flat=True).first() or ""


def list_pairs_awaiting_helper(viewer: Viewer) -> list[tuple[Pair, list[str | Promise]]]:
    """Return the proposed pairs that the viewer has yet to accept as helper, each with the resident's needs.

    The helper is shown the needs, but must not be shown the resident's name or address yet. The needs come from
    the resident's current assessment, and a pair whose resident has none is left out.
    """
    unaccepted_pairs = Pair.objects.filter(helper_yes_at=None)
    # For the purpose "asked", the access policy keeps only the proposed pairs in which the viewer is the helper.
    pairs = list(gate.filter_visible(unaccepted_pairs, viewer, "asked").order_by("pk"))
    assessments = load_current_assessments(pair.person_id for pair in pairs)
    return [
        (pair, list_code_labels(assessments[pair.person_id].needs, NEEDS))
        for pair in pairs
        if pair.person_id in assessments
    ]


def list_pairs_with_own_helpers(viewer: Viewer) -> list[Pair]:
    """Return the current and proposed pairs in which the viewer is helped."""
    pairs = Pair.objects.filter(person__uuid=viewer.participant, state__in=OPEN)
    return list(pairs.select_related("helper__person", "person").order_by("pk"))


def list_own_ended_pairs(viewer: Viewer, now: datetime) -> list[Pair]:
    """Return the viewer's recently ended pairs, on either side, to show without names."""
    is_either_side = Q(person__uuid=viewer.participant) | Q(helper__person__uuid=viewer.participant)
    pairs = Pair.objects.filter(is_either_side, ended_at__gt=now - RECENT_PERIOD, began_at__isnull=False)
    # A pair that ended as `ONCE` was only a single visit.
    return list(pairs.exclude(end=Pair.End.ONCE).select_related("helper__person", "person").order_by("pk"))


def _select_readable_visits(viewer: Viewer, condition: Q) -> QuerySet[Visit]:
    visits = gate.filter_visible(Visit.objects.filter(condition), viewer, "read")
    return visits.select_related("pair__helper__person", "pair__person")


def group_received_visits_by_state(viewer: Viewer, now: datetime) -> dict[str, list[Visit]]:
    """Return the visits to the viewer in three groups: `coming`, `to_confirm` and `recorded`.

    `recorded` are recently confirmed visits, which the viewer can still deny.
    """
    to_viewer = Q(pair__person__uuid=viewer.participant) & (
        Q(state=Visit.State.ENDED)
        | Q(state=Visit.State.PLANNED, starts_at__gte=start_of_day(to_local_date(now)))
        | Q(state=Visit.State.CONFIRMED, confirmed_at__gt=now - RECENT_PERIOD)
    )
    visits = list(_select_readable_visits(viewer, to_viewer).order_by("starts_at", "pk"))
    return {
        "coming": [visit for visit in visits if visit.state == Visit.State.PLANNED],
        "to_confirm": [visit for visit in visits if visit.state == Visit.State.ENDED],
        "recorded": [visit for visit in visits if visit.state == Visit.State.CONFIRMED],
    }


def list_own_made_visits(viewer: Viewer, now: datetime) -> list[Visit]:
    """Return the viewer's recent visits as a helper, latest first."""
    by_viewer = Q(pair__helper__person__uuid=viewer.participant, ended_at__gt=now - RECENT_PERIOD)
    return list(_select_readable_visits(viewer, by_viewer).order_by("-ended_at", "-pk")[:RECENT_VISITS_SHOWN])


def find_pair_by_door_code(viewer: Viewer, code: str) -> Pair | None:
    """Return the viewer's pair whose door card has this code, or None."""
    scanned_code = code.encode("utf-8", "replace")
    for pair in list_own_helping_pairs(viewer):
        if hmac.compare_digest(derive_door_code(pair.person).encode(), scanned_code):
            return pair
    return None


def _pick_visit_for_day(running_visits: Iterable[Visit], day: date) -> Visit | None:
    for visit in sorted(running_visits, key=attrgetter("state", "starts_at")):  # "begun" before "planned"
        if visit.state == Visit.State.BEGUN or to_local_date(visit.starts_at) == day:
            return visit
    return None


def find_visit_for_day(pair: Pair, day: date) -> Visit | None:
    """Return a pair's visit that is in progress or planned for a day, or None."""
    return _pick_visit_for_day(pair.visits.filter(state__in=RUNNING), day)


def list_current_helpers(person: Person) -> list[Helper]:
    """Return the helpers in an active pair with a resident."""
    helpers = Helper.objects.filter(pairs__person=person, pairs__state=Pair.State.ACTIVE)
    return list(helpers.select_related("person", "photo").prefetch_related("person__consents").order_by("pairs__pk"))
