"""Mediation tasks: the next step of each open case, and follow-up after a party dies or moves away."""

from __future__ import annotations

from datetime import datetime, timedelta

from django.db.models import Exists, OuterRef, QuerySet, Subquery
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.apps.mediation.models import Case, Party
from mulin.apps.mediation.policies import WORKER_PERMISSION
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people.models import Departure
from mulin.core.records import tasks
from mulin.core.records.models import Entry


def _list_cases_with_departed_party(viewer: Viewer, _now: datetime) -> QuerySet[Case]:
    """Return the open cases with no entry since a party died or moved away."""
    parties = Party.objects.filter(case=OuterRef(OuterRef("pk"))).values("person")  # the case is two queries up
    latest_departure = Departure.objects.filter(person__in=parties).order_by("-noted_at").values("noted_at")[:1]
    open_cases = gate.filter_visible(Case.objects.exclude(due_on=None), viewer, "work")
    cases = open_cases.annotate(gone_at=Subquery(latest_departure))
    later_entries = Entry.objects.filter(thread=OuterRef("thread"), at__gt=OuterRef("gone_at"))
    return cases.filter(~Exists(later_entries), gone_at__isnull=False)


def register_tasks() -> None:
    tasks.register(
        tasks.TaskType(
            name="mediation.gone",
            title=_("当事人迁出或去世，请联系其他各方"),
            verb=WORKER_PERMISSION,
            rows=_list_cases_with_departed_party,
            day="gone_at",
            due=lambda day: day + timedelta(days=1),
            text="thread__number",
            key="thread__number",
            url=lambda number: reverse("mediation:case", args=[number]),
            place="place__path",
        )
    )
    tasks.register(
        tasks.TaskType(
            name="mediation.next",
            title=_("办理纠纷调解"),
            verb=WORKER_PERMISSION,
            rows=lambda viewer, _now: gate.filter_visible(Case.objects.exclude(due_on=None), viewer, "work"),
            day="due_on",
            since="thread__changed_at",
            text="thread__number",
            key="thread__number",
            url=lambda number: reverse("mediation:case", args=[number]),
            covers=("mediation.Case.due_on",),
            pile_url=lambda: reverse("mediation:cases") + "?show=running",
            place="place__path",
        )
    )
