"""Tasks with deadlines that arise from meetings and resolutions; a step without a set deadline gets a week.

Each `TaskType` turns the rows of a query into tasks on a viewer's to-do list. Its options are:

- `verb`: the permission that the viewer needs. It is "" where `rows` alone decides who gets the task.
- `day` and `due`: `day` is the deadline, unless `due` is given, which then computes the deadline from `day`.
- `timed`: `day` is the moment of an appointment, so its hour is shown.
- `text`, `whom` and `place`: the columns that hold the task's subject, the party concerned and the place's path.
- `key`: the column whose value is passed to `url`.
- `refine`: returns the task to show in place of the one found, or None to drop it.
- `pile_url`: returns the URL of the list page on which many tasks of this type can be done.
- `covers`: the stored deadline fields that this type watches. It does not affect the tasks. A test checks that each
  such field is named by some type, so a computed deadline, or one that another type names, needs no `covers`.
"""

from __future__ import annotations

import json
from collections.abc import Callable
from dataclasses import replace
from datetime import date, datetime, timedelta
from functools import partial
from typing import Any
from uuid import UUID

from django.db.models import DateField, DateTimeField, Exists, ExpressionWrapper, F, OuterRef, Q, QuerySet, Subquery
from django.db.models.functions import Coalesce, JSONObject
from django.urls import reverse
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.apps.deliberation.models import Duty, Motion, Opinion, Resolution, ResolutionObjection
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.groups.models import GroupKind
from mulin.core.meetings.models import Invitation, Meeting
from mulin.core.meetings.queries import HELD_STATES, load_meeting_state
from mulin.core.meetings.rules.powers import is_vote_only_a_proposal
from mulin.core.meetings.rules.shipped_procedures import SHIPPED
from mulin.core.records import tasks
from mulin.core.records.entry_times import select_last_entry_time
from mulin.core.records.models import Entry
from mulin.core.records.tasks import Task, TaskType
from mulin.core.worklog.entry_text import WRITTEN_UP
from mulin.core.worklog.queries import select_writeups_awaiting_answers

MANAGE_PERMISSION = "meeting.call"
STEER = "matter.steer"
OF_OFFICE = Q(owner__kind=GroupKind.OFFICE)
DAY = timedelta(days=1)
WEEK = timedelta(days=7)
State = Meeting.State
ResolutionState = Resolution.State


def _build_meeting_organiser_task_query(
    model: type[Any], *conditions: Q | Exists, purpose: str = "list"
) -> Callable[[Viewer, datetime], QuerySet[Any]]:
    """Return a task query for the rows that meet the conditions in places where the viewer runs meetings."""

    def list_rows_in_organiser_scope(viewer: Viewer, _now: datetime) -> QuerySet[Any]:
        rows = model.objects.filter(viewer.build_scope_filter(MANAGE_PERMISSION), *conditions)
        return gate.filter_visible(rows, viewer, purpose)

    return list_rows_in_organiser_scope


def _make_task_url_builder(name: str, action: str = "") -> Callable[[str], str]:
    query = f"?do={action}" if action else ""
    return lambda number: reverse(name, args=[number]) + query


def _add_one_week(day: date) -> date:
    return day + WEEK


def _list_unanswered_invitations(viewer: Viewer, now: datetime) -> QuerySet[Invitation]:
    invitations = Invitation.objects.filter(answer="", meeting__state=State.NOTICED, meeting__starts_at__gt=now)
    return gate.filter_visible(invitations, viewer, "answer")


def _match_own_duties(viewer: Viewer) -> Q:
    """Match the duties of the viewer's units; the office's staff are known by their role."""
    return Q(owner__uuid__in=viewer.groups) | OF_OFFICE & viewer.build_scope_filter(STEER, "owner__place_path")


def _list_reportable_duties(viewer: Viewer) -> QuerySet[Duty]:
    """Return the open duties that end by a report; one on a matter, a lease or a payout has its task there."""
    duties = Duty.objects.filter(number="", done_at=None, resolution__state=ResolutionState.IN_FORCE)
    return gate.filter_visible(duties, viewer, "report")


def _list_duties_to_do(viewer: Viewer, _now: datetime) -> QuerySet[Duty]:
    """Return the duties that the viewer does, or reports for a unit. The office's are on its own list alone."""
    return _list_reportable_duties(viewer).filter(~OF_OFFICE | _match_own_duties(viewer))


def _list_due_duties_of_office(viewer: Viewer, now: datetime) -> QuerySet[Duty]:
    """Return the office's duties that the community follows up, from their deadline on."""
    duties = _list_reportable_duties(viewer).filter(OF_OFFICE, due_on__lte=to_local_date(now))
    return duties.exclude(_match_own_duties(viewer))


def _list_accepted_invitations(viewer: Viewer, now: datetime) -> QuerySet[Invitation]:
    if not viewer.groups:
        return Invitation.objects.none()

    invitations = Invitation.objects.filter(unit__uuid__in=viewer.groups, meeting__state=State.NOTICED)
    invitations = invitations.filter(answer__in=["comes", "sends"], meeting__starts_at__gt=now)
    return gate.filter_visible(invitations, viewer, "answer")


def _list_duties_in_posted_resolutions(viewer: Viewer, _now: datetime) -> QuerySet[Duty]:
    """Return the duties of the viewer's units in posted resolutions, while the units can still object."""
    if not viewer.groups and not viewer.can_somewhere(STEER):
        return Duty.objects.none()
    duties = Duty.objects.filter(_match_own_duties(viewer), resolution__state=ResolutionState.POSTED)
    return gate.filter_visible(duties, viewer, "list")


def _list_resolutions_with_objections(viewer: Viewer, now: datetime) -> QuerySet[Resolution]:
    """Return the posted resolutions with an unanswered objection that somebody other than the viewer raised."""
    objections = ResolutionObjection.objects.filter(resolution=OuterRef("pk"), answer="")
    if viewer.person:
        objections = objections.exclude(person__uuid=viewer.person)
    list_resolutions = _build_meeting_organiser_task_query(
        Resolution, Q(state=ResolutionState.POSTED), Exists(objections)
    )
    return list_resolutions(viewer, now)


def _list_motions_without_resolution() -> QuerySet[Motion]:
    return Motion.objects.filter(state="passed", amends=None, resolution=None)


def _has_only_proposals_left(meeting_number: str) -> bool:
    """Return whether all of a meeting's passed motions without a resolution are proposals, which need none."""
    meeting = Meeting.objects.select_related("thread").get(thread__number=meeting_number)
    state = load_meeting_state(meeting)
    if state.procedure is None:
        return False

    motions = _list_motions_without_resolution().filter(meeting=meeting)
    return all(is_vote_only_a_proposal(state.procedure, state.items[motion.order]) for motion in motions)


def _drop_resolution_task_for_proposals(task: Task, _today: date) -> Task | None:
    """Return the task 形成决议 with the meeting's title as its text, or None if the meeting passed only proposals.

    The text arrives as JSON that also names the procedure, so that only an advising meeting costs further queries.
    """
    meeting = json.loads(task.text)
    procedure_code, _at, _day = meeting["procedure"].partition("@")  # such as council@2000-01-01
    only_advises = procedure_code in SHIPPED and SHIPPED[procedure_code].powers == "advises"
    if only_advises and _has_only_proposals_left(task.key):
        return None
    return replace(task, text=meeting["title"])


def _build_written_up_filter() -> Exists:
    """Match the meetings that a write-up ended, like `MeetingState.is_written_up`. Their results are public already."""
    closings = Entry.objects.filter(thread=OuterRef("thread"), verb="closed", at=OuterRef("at"))
    is_ending = Q(verb="recorded") | Q(Exists(closings), verb=WRITTEN_UP)
    return Exists(Entry.objects.filter(is_ending, thread=OuterRef("thread")))


def _build_meeting_task_types() -> list[TaskType]:
    common_options: dict[str, Any] = {"verb": MANAGE_PERMISSION, "text": "title", "key": "thread__number"}
    common_options["pile_url"] = lambda: reverse("meetings:desk")
    resolution_options: dict[str, Any] = common_options | {"text": JSONObject(title="title", procedure="procedure")}
    organiser_url = _make_task_url_builder("meetings:keep")
    has_unanswered_opinions = Exists(Opinion.objects.filter(meeting=OuterRef("pk"), answer=""))
    unanswered_writeups = select_writeups_awaiting_answers().filter(thread=OuterRef("thread"))
    is_unanswered_hearing = Q(Exists(unanswered_writeups), kind=Meeting.Kind.HEARING, thread__public=False)
    has_motions_without_resolution = Exists(_list_motions_without_resolution().filter(meeting=OuterRef("pk")))
    was_entered_ahead = Q(starts_at__gte=F("thread__opened_at"))
    closing_typed_at = select_last_entry_time("closed")
    # The thread's due moment is the midnight after the last day.
    minutes_due_at = Coalesce(
        F("thread__due") - DAY, Coalesce(closing_typed_at, "starts_at") + WEEK, output_field=DateTimeField()
    )

    return [
        TaskType(
            "meetings.call",
            _("安排会议"),
            rows=_build_meeting_organiser_task_query(Meeting, Q(state__in=[State.WANTED, State.INQUORATE])),
            day=Coalesce("starts_at", "thread__opened_at"),
            due=_add_one_week,
            url=_make_task_url_builder("meetings:call"),
            since="thread__opened_at",
            **common_options,
        ),
        TaskType(
            "meetings.prepare",
            _("会前准备"),
            rows=_build_meeting_organiser_task_query(
                Meeting, Q(state=State.NOTICED, prepare_by__isnull=False), was_entered_ahead
            ),
            day="prepare_by",
            since="thread__opened_at",
            url=organiser_url,
            covers=("meetings.Meeting.prepare_by",),
            **common_options,
        ),
        TaskType(
            "meetings.hold",
            pgettext_lazy("button", "召开会议"),
            rows=_build_meeting_organiser_task_query(Meeting, Q(state__in=[State.NOTICED, State.OPEN])),
            day="starts_at",
            url=organiser_url,
            timed=True,
            since="thread__opened_at",
            covers=("meetings.Meeting.starts_at",),
            **common_options,
        ),
        TaskType(
            "meetings.minutes",
            _("公布纪要"),
            rows=_build_meeting_organiser_task_query(
                Meeting, Q(state=State.HELD), ~Q(procedure=""), ~Q(_build_written_up_filter())
            ),
            day=minutes_due_at,
            since=closing_typed_at,
            url=_make_task_url_builder("meetings:keep", "minutes"),
            **common_options,
        ),
        TaskType(
            "meetings.confirm",
            _("确认纪要"),
            rows=_build_meeting_organiser_task_query(Meeting, Q(state=State.MINUTES)),
            day="thread__changed_at",
            due=_add_one_week,
            url=_make_task_url_builder("meetings:keep", "confirm"),
            suggestion=True,
            **common_options,
        ),
        TaskType(
            "meetings.opinions",
            _("答复意见"),
            rows=_build_meeting_organiser_task_query(
                Meeting, Q(has_unanswered_opinions) | is_unanswered_hearing, purpose="desk"
            ),
            day="starts_at",
            due=_add_one_week,
            url=_make_task_url_builder("deliberation:opinions"),
            since=Coalesce(closing_typed_at, Subquery(unanswered_writeups.values("recorded_at")[:1])),
            **common_options,
        ),
        TaskType(
            "meetings.resolve",
            _("形成决议"),
            rows=_build_meeting_organiser_task_query(Meeting, Q(state__in=HELD_STATES), has_motions_without_resolution),
            day="starts_at",
            due=_add_one_week,
            url=_make_task_url_builder("meetings:keep", "resolve"),
            refine=_drop_resolution_task_for_proposals,
            since=closing_typed_at,
            **resolution_options,
        ),
        TaskType(
            "meetings.invitation",
            _("答复会议邀请"),
            verb="",
            rows=_list_unanswered_invitations,
            day="meeting__starts_at",
            text="meeting__title",
            whom=Coalesce("unit__name", "office__holder_name"),
            key="uuid",
            url=lambda key: reverse("deliberation:invitation", args=[UUID(key)]),
            place="meeting__place_path",
        ),
        TaskType(
            "meetings.attend",
            _("参加会议"),
            verb="",
            rows=_list_accepted_invitations,
            timed=True,
            day="meeting__starts_at",
            text="meeting__title",
            key="uuid",
            url=lambda key: reverse("deliberation:invitation", args=[UUID(key)]),
            place="meeting__place_path",
        ),
    ]


def _build_resolution_task_types() -> list[TaskType]:
    make_desk_url_builder = partial(_make_task_url_builder, "deliberation:resolution_desk")
    common_options: dict[str, Any] = {"verb": MANAGE_PERMISSION, "text": "thread__title", "key": "thread__number"}
    common_options["pile_url"] = lambda: reverse("deliberation:resolutions_desk")
    unanswered_objections = ResolutionObjection.objects.filter(resolution=OuterRef("pk"), answer="")
    first_answer_due_on = Subquery(unanswered_objections.order_by("due_on").values("due_on")[:1])
    duty_type = TaskType(
        "resolutions.duty",
        _("办结决议分工"),
        verb="",
        rows=_list_duties_to_do,
        day="due_on",
        text="what",
        whom="owner__name",
        key="uuid",
        url=lambda key: reverse("deliberation:duty", args=[UUID(key)]),
        covers=("deliberation.Duty.due_on",),
        place="resolution__place_path",
    )

    return [
        TaskType(
            "resolutions.post",
            _("公示决议"),
            url=make_desk_url_builder(),
            rows=_build_meeting_organiser_task_query(Resolution, Q(state=ResolutionState.PASSED)),
            day="passed_at",
            due=_add_one_week,
            since="thread__opened_at",
            **common_options,
        ),
        TaskType(
            "resolutions.objections",
            _("答复异议"),
            url=make_desk_url_builder("answer"),
            rows=_list_resolutions_with_objections,
            day=ExpressionWrapper(first_answer_due_on, DateField()),
            covers=("deliberation.ResolutionObjection.due_on",),
            **common_options,
        ),
        TaskType(
            "resolutions.force",
            _("确认决议生效"),
            url=make_desk_url_builder(),
            rows=_build_meeting_organiser_task_query(Resolution, Q(state=ResolutionState.POSTED)),
            day="posted_until",
            since="thread__changed_at",
            covers=("deliberation.Resolution.posted_until",),
            **common_options,
        ),
        TaskType(
            "resolutions.announced",
            _("查看公示分工"),
            verb="",
            rows=_list_duties_in_posted_resolutions,
            day="due_on",
            text="what",
            key="resolution__thread__number",
            url=_make_task_url_builder("deliberation:resolution"),
            place="resolution__place_path",
        ),
        duty_type,
        replace(
            duty_type,
            name="resolutions.follow_up",
            title=_("跟进街道的决议分工"),
            verb=MANAGE_PERMISSION,
            rows=_list_due_duties_of_office,
        ),
    ]


def register_tasks() -> None:
    tasks.register(*_build_meeting_task_types(), *_build_resolution_task_types())
