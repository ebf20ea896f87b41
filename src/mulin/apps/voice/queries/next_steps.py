"""Reading a matter's next steps: whose they are, which one a page names, and how residents are told it."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import date, datetime

from django.db.models import Exists, Q, QuerySet

from mulin.apps.voice.models import NextStep
from mulin.apps.voice.rules.next_steps import Act, Party
from mulin.core.access.models import RoleGrant
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.groups.models import GroupKind
from mulin.core.places.queries import is_community_alone

OWN_PARTIES: dict[str, Party] = {GroupKind.COMMITTEE: Party.COMMUNITY, GroupKind.OFFICE: Party.OFFICE}
PLACE_LOOKUP = "matter__place_path"
_RANKS: dict[str, int] = {act: rank for rank, act in enumerate(Act)}
_ACTS_ON_OTHERS_WORK = (Act.FOLLOW_UP, Act.SUPERVISE)
_ACTS_BESIDE_THE_WORK = (Act.TELL, Act.ARRANGE, Act.REVIEW, Act.TAKE)


def list_office_grants(today: date) -> QuerySet[RoleGrant]:
    """Return the roles by which somebody works for the sub-district office."""
    return RoleGrant.objects.current(today).filter(role="office", login__is_active=True)


def list_viewer_steps(viewer: Viewer, now: datetime) -> QuerySet[NextStep]:
    """Return the steps that are for a viewer, now or later; an office without an account leaves its own to others."""
    at_own_places = viewer.build_scope_filter("matter.open", PLACE_LOOKUP)
    is_office_staffed = Q(Exists(list_office_grants(to_local_date(now))))
    stands_in_for_office = at_own_places & ~Q(act=Act.SUPERVISE) & ~is_office_staffed
    works_for_office = viewer.build_scope_filter("matter.steer", PLACE_LOOKUP) | stands_in_for_office

    is_viewers = (Q(party=Party.COMMUNITY) & at_own_places) | (Q(party=Party.OFFICE) & works_for_office)
    if viewer.groups:
        is_viewers |= Q(party=Party.UNIT, unit__in=sorted(viewer.groups))

    steps = NextStep.objects.filter(is_viewers)
    for name in filter(None, (viewer.ref, *sorted(viewer.groups))):
        steps = steps.exclude(barred__contains=name)
    return steps


def is_viewer_of_party(viewer: Viewer, party: str | None, place_path: str) -> bool:
    """Return whether a viewer is on the staff of a place's community, or of the office, whichever `party` is."""
    if not viewer.can("matter.open", place_path):
        return False
    # Where one community runs the installation, its secretary steers.
    works_in_office = viewer.can("matter.steer", place_path) and not is_community_alone()
    return party == (Party.OFFICE if works_in_office else Party.COMMUNITY)


def is_viewer_barred(step: NextStep, viewer: Viewer) -> bool:
    """Return whether a viewer must leave a step to somebody else."""
    return not {viewer.ref, *viewer.groups}.isdisjoint(step.barred.split())


def select_steps_with_units() -> QuerySet[NextStep]:
    """Return all steps in the order of their deadlines, with what a page says of them."""
    return NextStep.objects.select_related("unit", "commitment").order_by("due_at", "pk")


def choose_leading_step(steps: Iterable[NextStep], now: datetime) -> NextStep | None:
    """Return the step that a page names, out of a matter's steps in the order of their deadlines."""

    def is_named(step: NextStep) -> bool:
        is_call_to_come = step.act == Act.TELL and step.since is not None and step.since > now
        return not is_call_to_come and step.act not in _ACTS_ON_OTHERS_WORK

    return min(filter(is_named, steps), key=lambda step: _RANKS[step.act], default=None)


def choose_working_step(steps: Iterable[NextStep], now: datetime) -> NextStep | None:
    """Return the step of whoever has the work, which is the one that residents wait for."""
    steps = [step for step in steps if step.act not in _ACTS_BESIDE_THE_WORK]
    work = [step for step in steps if step.act != Act.DECIDE]  # on a danger, it goes on during that decision
    return choose_leading_step(work or steps, now)
