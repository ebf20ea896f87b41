"""Staff tasks of `people`: data requests, vacancies, guests to identify, and what is to be reviewed."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime, timedelta
from uuid import UUID

from django.db.models import Case, CharField, Q, QuerySet, Value, When
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people import guests
from mulin.core.people.changes.reviews import list_open_reviews
from mulin.core.people.former_residents import build_taking_part_filter
from mulin.core.people.models import APPROVE, SENSITIVE, DataRequest, MarkKind, Vacancy
from mulin.core.people.models.residence import RecordReview
from mulin.core.people.queries.marks import list_resident_marks_to_review
from mulin.core.records import tasks

# For the other reasons, somebody is left alone or another community waits.
_HOUSEKEEPING_REASONS = (RecordReview.Reason.NO_HEAD, RecordReview.Reason.NOT_ALONE)


def _list_open_data_requests(viewer: Viewer, _now: datetime) -> QuerySet[DataRequest]:
    """Return the open data requests a viewer must answer; erasures only with the permission to erase."""
    data_requests = gate.filter_visible(DataRequest.objects.filter(state=DataRequest.State.OPEN), viewer, "list")
    data_requests = data_requests.filter(viewer.build_scope_filter("people.edit"))
    erasures = data_requests.filter(viewer.build_scope_filter("people.erase"))
    if viewer.person:  # staff may not erase their own record
        erasures = erasures.exclude(person__uuid=viewer.person)
    return data_requests.exclude(kind=DataRequest.Kind.ERASURE) | erasures


def _list_answers_beyond_messages(viewer: Viewer, _now: datetime) -> QuerySet[DataRequest]:
    """Return the untold answers that no message can bring: the applicant has no record, or has died or moved away."""
    untold = DataRequest.objects.filter(viewer.build_scope_filter("people.edit"), untold=True)
    reaches_delegate = Q(build_taking_part_filter(column="delegate"), delegate__isnull=False)
    reaches_person = Q(build_taking_part_filter(column="person"), person__isnull=False)
    is_own_request = ~Q(proof__in=[DataRequest.Proof.DELEGATE, DataRequest.Proof.KIN])
    reached = DataRequest.objects.filter(reaches_delegate | reaches_person & is_own_request, untold=True)
    return gate.filter_visible(untold.exclude(pk__in=reached), viewer, "list")


def _list_proposed_resident_mark_kinds(viewer: Viewer, _now: datetime) -> QuerySet[MarkKind]:
    kinds = gate.filter_visible(MarkKind.objects.filter(approved_by="", retired_at=None), viewer, "list")
    return kinds.filter(viewer.build_scope_filter(APPROVE)).exclude(proposed_by=viewer.ref)


def register_tasks() -> None:
    """Register the task types. Each row that `rows` returns is one task for a holder of the permission `verb`.

    These arguments name a column of the row, or give an expression:

    - `day` is the date on which the task is due, unless the function `due` computes the due date from it.
    - `text` is shown with the title, and `key` is passed to `url`.
    - `person` is the resident concerned. Showing their name is written to the access log, under the field `sensitive`.
    - `place` is the path of the task's place, if that is not `place_path`, and `by` is whoever arranged the task.

    `pile_url` gives a list on which many such tasks can be done at once. `grid_first` gives the task to the worker of
    the place's grid (网格员). `covers` declares which stored due dates the task type watches.
    """
    tasks.register(
        tasks.TaskType(
            name="people.request",
            title=_("答复资料申请"),
            verb="people.edit",
            rows=_list_open_data_requests,
            day="due_on",
            text="thread__number",
            key="uuid",
            person="person__uuid",
            pile_url=lambda: reverse("access:requests"),
            by="recorded_by",
            url=lambda key: reverse("access:request", args=[UUID(key)]),
            covers=("people.DataRequest.due_on",),
        )
    )
    tasks.register(
        tasks.TaskType(
            name="people.answer",
            title=_("告知资料申请的结果"),
            verb="people.edit",
            rows=_list_answers_beyond_messages,
            day="thread__changed_at",
            due=lambda day: day + timedelta(days=3),
            text="thread__number",
            key="uuid",
            person="person__uuid",
            by="answered_by",
            url=lambda key: reverse("access:request", args=[UUID(key)], query={"do": "told"}),
        )
    )
    tasks.register(
        tasks.TaskType(
            name="people.vacancy",
            title=_("安排接替人员"),
            verb="people.read",
            rows=lambda viewer, _now: gate.filter_visible(Vacancy.objects.all(), viewer, "list"),
            day="opened_at",
            due=lambda day: day + timedelta(days=7),
            text="title",
            key="uuid",
            person="person__uuid",
            url=lambda key: reverse("people:vacancy", args=[UUID(key)]),
        )
    )
    review = tasks.TaskType(
        name="people.review",
        title=_("核实居民情况"),
        verb="people.edit",
        rows=lambda viewer, _now: list_open_reviews(viewer).exclude(reason__in=_HOUSEKEEPING_REASONS),
        day="opened_at",
        due=lambda day: day + timedelta(days=3),
        text=Case(*(When(reason=code, then=Value(label, CharField())) for code, label in RecordReview.Reason.choices)),
        key="uuid",
        person="person__uuid",
        place="person__place_path",
        grid_first=True,
        url=lambda key: reverse("people:review", args=[UUID(key)]),
    )
    household_review = replace(
        review,
        name="people.household",
        title=_("完善住户档案"),
        rows=lambda viewer, _now: list_open_reviews(viewer).filter(reason__in=_HOUSEKEEPING_REASONS),
        suggestion=True,
    )
    tasks.register(review, household_review)
    tasks.register(
        tasks.TaskType(
            name="people.guest",
            title=_("核实来宾与同名居民是否为同一人"),
            verb="people.edit",
            rows=lambda viewer, _now: guests.list_guests_with_namesakes().filter(
                viewer.build_scope_filter("people.edit")
            ),
            day="added_at",
            due=lambda day: day + timedelta(days=3),
            text="place__name",
            key="uuid",
            person="uuid",
            pile_url=lambda: reverse("people:guests"),
            url=lambda key: reverse("people:person", args=[UUID(key)]),
            suggestion=True,
        )
    )
    tasks.register(
        tasks.TaskType(
            name="people.mark",
            title=_("核实居民标签"),
            verb=SENSITIVE,
            rows=list_resident_marks_to_review,
            day="check_due_on",
            text=Value(""),
            key="uuid",
            person="person__uuid",
            sensitive="marks",
            place="person__place_path",
            by="checked_by",
            pile_url=lambda: reverse("people:marks_due"),
            url=lambda key: reverse("people:mark", args=[UUID(key)]),
            covers=("people.Mark.check_due_on",),
            suggestion=True,
        )
    )
    tasks.register(
        tasks.TaskType(
            name="people.mark_kind",
            title=_("审核自设标签"),
            verb=APPROVE,
            rows=_list_proposed_resident_mark_kinds,
            day="proposed_at",
            due=lambda day: day + timedelta(days=7),
            text="name",
            key="uuid",
            url=lambda key: reverse("people:mark_kind", args=[UUID(key)]),
        )
    )
