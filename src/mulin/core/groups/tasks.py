"""The task for a term of office that runs out."""

from __future__ import annotations

from datetime import date, datetime, timedelta
from uuid import UUID

from django.db.models import Count, DateField, Exists, OuterRef, Q, QuerySet, Subquery, TextField, Value
from django.db.models.functions import Cast, Coalesce, Concat, TruncDate
from django.db.models.lookups import LessThan
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.groups.models import Office
from mulin.core.records import tasks

_LEAD_TIME = timedelta(days=30)
_HANDOVER_PERIOD = timedelta(days=90)


def _build_office_count(offices: QuerySet[Office]) -> Coalesce:
    return Coalesce(Subquery(offices.values("group").annotate(count=Count("pk")).values("count")), 0)


def list_expiring_offices(today: date) -> QuerySet[Office]:
    """Return the terms that end soon or have run out, and are not renewed, filled or confirmed as ended."""
    same_posts = Office.objects.filter(group=OuterRef("group"), title=OuterRef("title"))
    ending_together = same_posts.filter(ends_on=OuterRef("ends_on"), end_recorded_at=None)
    next_terms = same_posts.filter(
        Q(ends_on=None) | Q(ends_on__gt=OuterRef("ends_on")),
        starts_on__gt=OuterRef("starts_on"),
        starts_on__gte=Cast(OuterRef("ends_on") - _HANDOVER_PERIOD, DateField()),
    )
    is_renewed = Exists(next_terms.filter(holder_name=OuterRef("holder_name")))
    has_empty_seat: LessThan[int] = LessThan(_build_office_count(next_terms), _build_office_count(ending_together))

    # A term that was over when it was typed is history. Earlier versions did not store the time of typing.
    was_running = Q(ends_on__gte=TruncDate("recorded_at")) | Q(recorded_at=None, ends_on__gte=today - _HANDOVER_PERIOD)
    return Office.objects.filter(
        was_running,
        has_empty_seat,
        ~is_renewed,
        ends_on__lte=today + _LEAD_TIME,
        end_recorded_at=None,
        group__ended_on=None,
        person__left_on=None,  # a death or a move has its own task
    )


def _list_offices_to_fill(viewer: Viewer, now: datetime) -> QuerySet[Office]:
    in_scope = viewer.build_scope_filter("places.edit", "group__place_path")
    return list_expiring_offices(to_local_date(now)).filter(in_scope)


def register_tasks() -> None:
    tasks.register(
        tasks.TaskType(
            name="groups.term",
            title=_("任期届满，安排续任或换届"),
            verb="places.edit",
            rows=_list_offices_to_fill,
            day="ends_on",
            text=Concat("title", Value(" "), "holder_name", output_field=TextField()),
            whom="group__name",
            key=Concat("group__uuid", Value("/"), "uuid", output_field=TextField()),
            url=lambda key: reverse("offices", args=[UUID(key.partition("/")[0])]),
            place="group__place_path",
            icon="users-round",
        )
    )
