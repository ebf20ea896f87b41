"""SQL conditions for the matters on which a staff member is barred from the next step.

The actions decide from a matter's folded state. Lists cannot fold each row, so they ask the same of its entries here.
"""

from __future__ import annotations

from django.db.models import Exists, OuterRef, Q, QuerySet
from django.db.models.functions import TruncDate

from mulin.apps.voice.models import Assistance, Commitment, Matter, Round, VoiceLink
from mulin.apps.voice.rules.assistance import ASSISTANCE_REPORTED
from mulin.apps.voice.rules.matter import JUDGING, UNIT_ANSWER_EVENT_TYPES
from mulin.core.access.queries import match_units_of_viewer
from mulin.core.dates import ZONE
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.records.models import Entry


def _list_own_work_under_evaluation(viewer: Viewer) -> QuerySet[Matter]:
    """Return the matters under evaluation for which the viewer recorded a unit's answer, or whose unit did."""
    verbs = [*UNIT_ANSWER_EVENT_TYPES, ASSISTANCE_REPORTED]
    answers = Entry.objects.filter(thread=OuterRef("thread"), verb__in=verbs, actor=viewer.ref)
    # A commitment that a meeting resolved is not the answer of whoever typed the resolution.
    is_own_work = Q(Exists(answers.exclude(payload__contains='"resolution":')))

    if viewer.groups or viewer.person:
        is_own_work |= Q(_match_matters_of_own_unit(viewer))

    matters = Matter.objects.annotate(opened_on=TruncDate("opened_at", tzinfo=ZONE))
    return matters.filter(is_own_work, phase__in=[*JUDGING])


def _match_matters_of_own_unit(viewer: Viewer) -> Exists:
    """Return the condition that a unit of the viewer holds a matter, or assisted, committed or answered in it.

    A unit that the viewer has left still counts if they served in it on or after the day the matter was opened, so
    the matters must be annotated with `opened_on`.
    """
    # The queries nest as: matters > units > tests on one unit. A filter on the units reaches the matter with one
    # `OuterRef`, and a test inside such a filter needs two.
    holds = Q(pk=OuterRef("holder"))

    unit = OuterRef("pk")
    matter = OuterRef(OuterRef("pk"))
    assisted = Exists(Assistance.objects.filter(unit=unit, matter=matter))
    committed = Exists(Commitment.objects.filter(owner=unit, matter=matter))
    answered = Exists(Round.objects.filter(unit=unit, matter=matter).exclude(answered_at=None))

    matter_opened_on = OuterRef(OuterRef("opened_on"))  # used in the subqueries that test the viewer's memberships
    own_units = Group.objects.filter(match_units_of_viewer(viewer, since=matter_opened_on))
    return Exists(own_units.filter(holds | assisted | committed | answered))


def match_voices_barred_to_caller(viewer: Viewer) -> Q:
    """Return the condition for voices whose evaluation the viewer may not record.

    The viewer recorded the voice for somebody else, recorded the unit's answer, or belongs to the unit.
    """
    recorded = Q(recorded_by=viewer.ref)
    if viewer.person:
        recorded &= ~Q(speaker__uuid=viewer.person)

    links = VoiceLink.objects.filter(matter__in=_list_own_work_under_evaluation(viewer), undone_at=None)
    return recorded | Q(pk__in=links.values("voice"))
