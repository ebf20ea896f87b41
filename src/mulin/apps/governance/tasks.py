"""Tasks of self-government: a demanded meeting, and the meetings that are due each quarter, half-year or year.

A `body` is the kind of meeting, such as "assembly". How often it must meet is the `every_months` of its procedure. The
sub-district sets that as the `facts` of a `ProcedureVersion`. A community may set its own as the `figures` of a
`LocalFigures`.

The task for a regular meeting is made in two steps, because SQL cannot compute its deadline. First a query gives a raw
task for each community. Then the to-do list passes that task, and no other data of the row, to the `refine` hook. So
the raw task carries the hook's inputs in two of its fields:

- `due` is the day of the last meeting, or `NEVER`.
- `key` is "<sub-district's months>,<community's months>:<first day with staff>:<place code>".
"""

from __future__ import annotations

from dataclasses import replace
from datetime import UTC, date, datetime
from functools import partial
from typing import Any, NamedTuple

from django.db.models import Case, Exists, JSONField, OuterRef, Q, QuerySet, Subquery, TextField, Value, When
from django.db.models.fields.json import KT
from django.db.models.functions import Cast, Coalesce, Concat
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.apps.governance import queries, rules
from mulin.apps.governance.models import Demand
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.meetings.models import LocalFigures, ProcedureVersion
from mulin.core.places.models import Place
from mulin.core.places.queries import list_communities
from mulin.core.practices.state import get_feature_switches
from mulin.core.records import tasks

PERMISSION = "meeting.call"
NEVER = datetime(2000, 1, 1, tzinfo=UTC)  # stands for the last meeting of a body that has never met
TITLES = {"assembly": _("召开村民会议"), "delegates": _("召开代表会议"), "appraisal": _("组织民主评议")}


def _list_demands_awaiting_meeting(viewer: Viewer, _now: datetime) -> QuerySet[Demand]:
    meetings = queries.list_demanded_meetings(OuterRef("thread__number"), OuterRef("body"))
    # These have no date: a "wanted" meeting awaits one, and an "inquorate" one is put off because too few came.
    is_meeting_called = Exists(meetings.exclude(state__in=["wanted", "inquorate"]))
    return Demand.objects.filter(
        viewer.build_scope_filter(PERMISSION, "place__path"), ~is_meeting_called, state=Demand.State.REACHED
    )


def _list_communities_with_meeting_intervals(body: str, viewer: Viewer, now: datetime) -> QuerySet[Place]:
    """Return the viewer's communities, each with its raw task's key as `task`.

    The sub-district office gets no such tasks; it has one overview instead.
    """
    granted_paths = [grant.path for grant in viewer.grants if grant.verb == PERMISSION]
    paths = [path for path in granted_paths if path.count("/") > 1]  # the sub-district's own path has a single slash
    if not paths:
        return Place.objects.none()

    # An urban community and a village have different procedures for the same body.
    code_by_place_kind = rules.PROCEDURES[body]
    procedure_code = Case(*(When(kind=kind, then=Value(code)) for kind, code in code_by_place_kind.items()))
    communities = list_communities().filter(path__in=paths).alias(procedure_code=procedure_code)
    return communities.alias(task=_build_meeting_interval_key(to_local_date(now)))


def _build_meeting_interval_key(today: date) -> Concat:
    """Build the expression for a raw task's key, for a query of communities that has the alias `procedure_code`."""
    is_in_force = Q(code=OuterRef("procedure_code"), starts_on__lte=today)
    subdistrict_versions = ProcedureVersion.objects.filter(is_in_force)
    community_versions = LocalFigures.objects.filter(is_in_force, place=OuterRef("pk"))
    subdistrict_months = _build_meeting_interval_subquery(subdistrict_versions, column="facts")
    community_months = _build_meeting_interval_subquery(community_versions, column="figures")
    intervals = (subdistrict_months, Value(","), community_months)
    staffed_on = Cast(queries.build_first_staffed_day_subquery(), TextField())
    return Concat(*intervals, Value(":"), staffed_on, Value(":"), "code", output_field=TextField())


def _build_meeting_interval_subquery(versions: QuerySet[Any], column: str) -> Subquery:
    """Build the subquery of `every_months` in the newest version, whose `column` holds JSON as text."""
    newest = versions.alias(json=Cast(column, JSONField())).order_by("-starts_on")
    return Subquery(newest.values(n=KT("json__every_months"))[:1])


class _MeetingSchedule(NamedTuple):
    """The inputs of a deadline, which a raw task carries in its `key` and `due`."""

    place_code: str
    months: int  # between meetings, or 0 if there is no such rule
    last_meeting_day: date | None
    staffed_on: date | None


def _unpack_raw_task(raw_task: tasks.Task) -> _MeetingSchedule:
    """Return the schedule that the query packed into a raw task.

    For example, a key that begins "6,3:" says that the sub-district requires a meeting every 6 months and the
    community every 3. An interval that is not set is empty. Where both are set, the stricter one applies, here 3.
    """
    intervals, staffed_text, place_code = raw_task.key.split(":")
    staffed_on = date.fromisoformat(staffed_text) if staffed_text else None
    months = min((int(interval) for interval in intervals.split(",") if interval), default=0)
    has_never_met = raw_task.due == NEVER.date()
    return _MeetingSchedule(place_code, months, None if has_never_met else raw_task.due, staffed_on)


def _compute_regular_meeting_task_deadline(raw_task: tasks.Task, today: date) -> tasks.Task | None:
    """Return the task to show for a raw task, or None if no meeting is due in this period (the `refine` hook)."""
    place_code, months, last_meeting_day, staffed_on = _unpack_raw_task(raw_task)
    if not months:
        return None

    # No meeting is owed for a period that ended before the community switched this feature on.
    enabled_since = get_feature_switches().get_enabled_since("governance", raw_task.place)
    deadline = rules.compute_next_meeting_deadline(
        last_meeting_day, months, today, since=enabled_since, staffed_on=staffed_on
    )
    if deadline > rules.compute_period_end(today, months):
        return None
    return replace(raw_task, key=place_code, due=deadline)


def register_tasks() -> None:
    tasks.register(
        tasks.TaskType(
            name="governance.demanded",
            title=_("安排联名会议"),
            verb=PERMISSION,
            rows=_list_demands_awaiting_meeting,
            day="due_on",
            text="topic",
            key="thread__number",
            url=lambda number: reverse("governance:demand", args=[number]) + "?do=convene",
            covers=("governance.Demand.due_on",),
            place="place__path",
        )
    )
    for body, title in TITLES.items():
        tasks.register(
            tasks.TaskType(
                name=f"governance.{body}",
                title=title,
                verb=PERMISSION,
                rows=partial(_list_communities_with_meeting_intervals, body),
                day=Coalesce(queries.build_last_meeting_subquery(body), Value(NEVER)),
                text="name",
                key="task",
                url=lambda code: reverse("governance:community", args=[code]),
                refine=_compute_regular_meeting_task_deadline,
                place="path",
            )
        )
