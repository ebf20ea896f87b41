"""The types of task on a care worker's to-do list.

A `TaskType` turns each row of a query into a task. After its name, title, permission and query, it takes:

- `day`, `due`: the column with the task's date, and a function from that date to the deadline. Without `due`, the
  date itself is the deadline.
- `text`, `refine`: the column that is shown with the title, and a function that rewrites the task afterwards.
- `key`, `url`: the column that identifies the row, and a function from its value to the task's page.
- `pile_url`: the to-do page folds many tasks of one type into one line, a pile, which links to this list.
- `by`: the column that says who arranged the matter. With `whose="named"`, the task is assigned to that worker.
- `place`, `person`, `sensitive`: the columns with the resident's place path and uuid, and the field under which
  showing the resident's name is written to the access log. `text` is not logged, so it never names that resident.
- `covers`: the stored deadlines that the type watches, for the test that no deadline is left without a task.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from datetime import date, datetime, timedelta
from functools import partial
from typing import Any
from uuid import UUID

from django.db.models import Case, Count, Exists, OuterRef, Q, QuerySet, Subquery, TextField, Value, When
from django.db.models.functions import Cast, Coalesce, Greatest
from django.urls import reverse
from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _

from mulin.apps.care.models import URGENT, Assessment, FollowUp, Helper, Pair, Visit
from mulin.apps.care.models.follow_ups import ENDED_WITH_DEPARTURE_TITLE
from mulin.apps.care.models.pairing import ENTERED
from mulin.apps.care.policies import CARE_PERMISSION, CONFIRM
from mulin.apps.care.queries import contacts, due, pairs, stand_ins, weekly_visits
from mulin.apps.care.rules.codes import RISKS
from mulin.apps.care.rules.participants import get_actor_uuid
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.models import ContactRecord
from mulin.core.people.rules.own_record import build_own_record_filter
from mulin.core.people.rules.presence import build_presence_filter
from mulin.core.places.models import Place
from mulin.core.places.queries import COMMUNITIES
from mulin.core.records import tasks
from mulin.core.records.tasks import TaskType

HELPER_NAME_COLUMN = "helper__person__name"
ADVANCE_NOTICE = timedelta(days=14)
RESIDENT_COLUMNS: dict[str, Any] = {"place": "person__place_path", "person": "person__uuid", "sensitive": "care"}
PAIR_RESIDENT_COLUMNS: dict[str, Any] = RESIDENT_COLUMNS | {
    "place": "pair__person__place_path",
    "person": "pair__person__uuid",
}
_BOTH_PRESENT = build_presence_filter(column="pair__person") & build_presence_filter(column="pair__helper__person")
_ENDED_WITH_DEPARTURE = Q(kind=FollowUp.Kind.ENDED) & ~_BOTH_PRESENT


def _make_deadline_function(days: int) -> Callable[[date], date]:
    return lambda day: day + timedelta(days=days)


def _make_detail_url_builder(name: str, action: str = "") -> Callable[[str], str]:
    query = {"do": action} if action else None
    return lambda key: reverse(f"care:{name}", args=[UUID(key)], query=query)


def _label_task_with_helper(task: tasks.Task, _today: date) -> tasks.Task:
    return replace(task, text=_("帮扶人%(name)s") % {"name": task.text})


def _refine_stand_in_task(task: tasks.Task, today: date) -> tasks.Task:
    """Make the task due today at the earliest: an absence may be told late, and nobody can stand in for past days."""
    return replace(_label_task_with_helper(task, today), due=max(task.due, today))


def _label_follow_up_task(task: tasks.Task, _today: date) -> tasks.Task:
    """Replace a follow-up's kind by its label; the kind is empty where only one side is left to be told."""
    label = FollowUp.Kind(task.text).label if task.text else ENDED_WITH_DEPARTURE_TITLE
    return replace(task, text=str(label))


def _make_list_url_builder(name: str) -> Callable[[str], str]:
    return lambda _key: reverse(f"care:{name}")


def _select_follow_ups(condition: Q, viewer: Viewer, _now: datetime) -> QuerySet[FollowUp]:
    """Return the open follow-ups that the viewer may decide, which excludes those that involve the viewer."""
    # A visit names who began and who recorded it by uuid. `get_actor_uuid` gives the person's uuid for a viewer who
    # is a resident, and otherwise the login's. Both are matched here.
    _kind, _colon, login_uuid = viewer.ref.partition(":")  # a signed-in viewer's `ref` is "login:<uuid>"
    actor_uuids = {get_actor_uuid(viewer), login_uuid} - {""}
    # The viewer is involved by having begun or recorded a visit that is denied, or by being one of the people.
    involved = Q(kind=FollowUp.Kind.DENIED) & (Q(visit__began_by__in=actor_uuids) | Q(visit__recorder__in=actor_uuids))
    involved |= build_own_record_filter(viewer, "pair__person", "pair__helper__person", "contact__person")

    # A follow-up has either a `contact` (a worker's own visit or call) or a `pair`. One with a `contact` is dropped
    # once its resident has left. One with a `pair` is kept, as the helper still has to be told.
    is_still_relevant = Q(contact__person__left_on=None)  # also true where `contact` is NULL
    open_follow_ups = FollowUp.objects.filter(condition, is_still_relevant, done_at=None).exclude(involved)
    resident_uuid = Coalesce("pair__person__uuid", "contact__person__uuid")
    return gate.filter_visible(open_follow_ups, viewer, "list").annotate(resident_uuid=resident_uuid)


def _build_follow_up_task_type(name: str, title: str | Promise, kind_filter: Q, *, urgent: bool = False) -> TaskType:
    """Build a task type for follow-ups; colleagues see them too, so that none waits for an absent assignee."""
    shortcuts = ((_("联系人"), "#contacts"), (_("登记结果"), "?do=finish")) if urgent else ()
    return TaskType(
        name,
        title,
        CARE_PERMISSION,
        partial(_select_follow_ups, kind_filter),
        day="raised_at",
        text=Case(When(_ENDED_WITH_DEPARTURE, then=Value("")), default="kind"),
        key="uuid",
        url=_make_detail_url_builder("follow_up"),
        refine=_label_follow_up_task,
        by="owner__uuid",
        whose="named",
        urgent=urgent,
        shortcuts=shortcuts,
        place="resident_path",  # annotated by the access policy that `gate.filter_visible` applies
        person="resident_uuid",
        sensitive="care",
    )


def _build_unpaired_since_expression() -> Greatest:
    """Select when a resident's assessment or the last pair's end was typed, whichever is later."""
    ended_pairs = Pair.objects.filter(person=OuterRef("person"), began_at__isnull=False, ended_at__isnull=False)
    ends = ended_pairs.order_by("-ended_at").values(typed_at=Coalesce("end_recorded_at", "ended_at"))
    # Cast to text, so that a date and a datetime can be compared.
    last_ended_on = Cast(Subquery(ends[:1]), TextField())
    assessed_on = Coalesce(Cast("recorded_at", TextField()), Cast("assessed_on", TextField()))
    return Greatest(assessed_on, Coalesce(last_ended_on, assessed_on))


def _build_visit_typed_at_expression() -> Subquery:
    """Select when a visit's end was typed, which its contact record keeps."""
    contact_records = ContactRecord.objects.filter(source_uuid=OuterRef("uuid"))
    return Subquery(contact_records.values("recorded_at")[:1])


def _select_pairs_to_plan(viewer: Viewer, now: datetime) -> QuerySet[Pair]:
    """Return the pairs that need a visit planned; an entered one keeps its own rhythm until a visit is recorded.

    That does not hold for a resident who was assessed as being at risk.
    """
    today = to_local_date(now)
    has_visits = Exists(Visit.objects.filter(pair=OuterRef("pk")))
    is_at_risk = Exists(Assessment.objects.filter(person=OuterRef("person"), ended_at=None, risk__gt=min(RISKS)))
    keeps_own_rhythm = ENTERED & Q(~has_visits) & (Q(next_due__gt=today) | Q(~is_at_risk))
    return weekly_visits.select_pairs_needing_visit_planned(viewer, today).exclude(keeps_own_rhythm)


def _select_communities_with_unvisited_pairs(viewer: Viewer, now: datetime) -> QuerySet[Place]:
    """Return each community once, with the number of its pairs that nobody visits and their earliest due date."""
    unvisited_pairs = pairs.select_unvisited_pairs(to_local_date(now))
    local_pairs = unvisited_pairs.filter(person__place_path__startswith=OuterRef("path"))
    pair_count = local_pairs.order_by().values("state").annotate(count=Count("pk")).values("count")  # one group
    earliest_due = local_pairs.order_by("next_due").values("next_due")[:1]

    communities = Place.objects.filter(viewer.build_scope_filter(CARE_PERMISSION, "path"), kind__in=COMMUNITIES)
    counted_communities = communities.annotate(pair_count=Subquery(pair_count), earliest_due=Subquery(earliest_due))
    return counted_communities.filter(earliest_due__isnull=False)


def _label_unvisited_pairs_task(task: tasks.Task, _today: date) -> tasks.Task:
    return replace(task, text=_("%(n)s 对逾期一周以上") % {"n": task.text})


def _select_expiring_assessments(viewer: Viewer, now: datetime) -> QuerySet[Assessment]:
    assessments = Assessment.objects.filter(
        viewer.build_scope_filter(CARE_PERMISSION, RESIDENT_COLUMNS["place"]), ended_at=None, person__left_on=None
    )
    if viewer.person:  # nobody may assess their own needs
        assessments = assessments.exclude(person__uuid=viewer.person)
    return assessments.filter(expires_on__lte=to_local_date(now) + ADVANCE_NOTICE)


def _select_visit_pauses_to_review(viewer: Viewer, now: datetime) -> QuerySet[Assessment]:
    scope_filter = viewer.build_scope_filter(CARE_PERMISSION, RESIDENT_COLUMNS["place"], "below")
    return due.select_paused_assessments().filter(
        scope_filter, person__left_on=None, paused_until__lte=to_local_date(now)
    )


def _select_helpers_due_training(viewer: Viewer, now: datetime) -> QuerySet[Helper]:
    has_active_pair = Exists(Pair.objects.filter(helper=OuterRef("pk"), state=Pair.State.ACTIVE))
    helpers = Helper.objects.filter(
        viewer.build_scope_filter(CARE_PERMISSION, RESIDENT_COLUMNS["place"]), has_active_pair
    )
    return helpers.filter(trained_until__lte=to_local_date(now) + ADVANCE_NOTICE)


def register_tasks() -> None:
    tasks.register(
        _build_follow_up_task_type("care.danger", _("立即核实"), Q(kind__in=URGENT), urgent=True),
        _build_follow_up_task_type("care.follow_up", _("跟进帮扶"), ~Q(kind__in=[*URGENT, FollowUp.Kind.FOUND])),
        # FOUND means that a visit found something for the community to do. These have a type of their own, because
        # in one pile with the other follow-ups they would hide that a pair has ended, for example through a death.
        _build_follow_up_task_type("care.found", _("了解情况"), Q(kind=FollowUp.Kind.FOUND)),
        TaskType(
            "care.alone",
            _("安排帮扶人"),
            CARE_PERMISSION,
            lambda viewer, _now: pairs.select_unpaired_assessments(viewer),
            day="assessed_on",
            since=_build_unpaired_since_expression(),
            due=_make_deadline_function(days=7),
            text=Value(""),
            key="uuid",
            url=lambda _key: f"{reverse('care:desk')}?show={pairs.ALONE}",
            pile_url=partial(reverse, "care:desk", query={"show": pairs.ALONE}),
            by="assessed_by",
            **RESIDENT_COLUMNS,
        ),
        TaskType(
            "care.answers",
            _("征求结对意见"),
            CARE_PERMISSION,
            lambda viewer, _now: pairs.select_managed_pairs(viewer).filter(state=Pair.State.PROPOSED),
            day="made_at",
            due=_make_deadline_function(days=7),
            text=HELPER_NAME_COLUMN,
            refine=_label_task_with_helper,
            key="uuid",
            url=_make_detail_url_builder("pair"),
            pile_url=partial(reverse, "care:answers"),
            by="run__made_by",
            **RESIDENT_COLUMNS,
        ),
        TaskType(
            "care.stand_in",
            _("安排替班"),
            CARE_PERMISSION,
            lambda viewer, now: stand_ins.filter_pairs_needing_stand_in(
                pairs.select_managed_pairs(viewer), to_local_date(now)
            ),
            day="helper__away_from",
            text=HELPER_NAME_COLUMN,
            refine=_refine_stand_in_task,
            key="uuid",
            url=_make_detail_url_builder("stand_in"),
            by="run__made_by",
            **RESIDENT_COLUMNS,
        ),
        TaskType(
            "care.visit",
            _("安排走访"),
            CARE_PERMISSION,
            _select_pairs_to_plan,
            day="next_due",
            text=HELPER_NAME_COLUMN,
            refine=_label_task_with_helper,
            key="uuid",
            url=_make_detail_url_builder("pair", action="plan"),
            pile_url=partial(reverse, "care:week"),
            by="run__made_by",
            covers=("care.Pair.next_due",),
            suggestion=True,
            **RESIDENT_COLUMNS,
        ),
        TaskType(
            "care.unvisited",
            _("跟进无人走访的结对"),
            CARE_PERMISSION,
            _select_communities_with_unvisited_pairs,
            day="earliest_due",
            due=_make_deadline_function(days=14),  # a week from when it is listed
            text="pair_count",
            refine=_label_unvisited_pairs_task,
            key="code",
            url=lambda _code: reverse("care:desk", query={"show": pairs.LONG}),
            pile_url=partial(reverse, "care:desk", query={"show": pairs.LONG}),
            place="path",
            local=True,
        ),
        TaskType(
            "care.slip",
            _("录入走访回条"),
            CARE_PERMISSION,
            weekly_visits.select_visits_awaiting_paper_reports,
            day="starts_at",
            due=_make_deadline_function(days=6),
            text=f"pair__{HELPER_NAME_COLUMN}",
            refine=_label_task_with_helper,
            key="uuid",
            url=_make_list_url_builder("slips"),
            pile_url=partial(reverse, "care:slips"),
            by="planned_by",
            suggestion=True,
            **PAIR_RESIDENT_COLUMNS,
        ),
        TaskType(
            "care.confirm",
            _("核实走访"),
            CONFIRM,
            lambda viewer, _now: pairs.select_visits_to_confirm(viewer),
            day="ended_at",
            due=_make_deadline_function(days=3),
            text=f"pair__{HELPER_NAME_COLUMN}",
            refine=_label_task_with_helper,
            key="uuid",
            url=_make_list_url_builder("confirming"),
            pile_url=partial(reverse, "care:confirming"),
            by="planned_by",
            since=_build_visit_typed_at_expression(),
            **PAIR_RESIDENT_COLUMNS,
        ),
        TaskType(
            "care.assess",
            _("重新评估"),
            CARE_PERMISSION,
            _select_expiring_assessments,
            day="expires_on",
            text=Value(""),
            key="person__uuid",
            url=_make_detail_url_builder("person", action="assess"),
            by="assessed_by",
            covers=("care.Assessment.expires_on",),
            suggestion=True,
            **RESIDENT_COLUMNS,
        ),
        TaskType(
            "care.paused",
            _("询问是否恢复走访"),
            CARE_PERMISSION,
            _select_visit_pauses_to_review,
            day="paused_until",
            text=Value(""),
            key="person__uuid",
            url=_make_detail_url_builder("person"),
            by="assessed_by",
            covers=("care.Assessment.paused_until",),
            **RESIDENT_COLUMNS,
        ),
        TaskType(
            "care.training",
            _("安排帮扶人培训"),
            CARE_PERMISSION,
            _select_helpers_due_training,
            day="trained_until",
            text=Value(""),
            key="person__uuid",
            url=_make_detail_url_builder("person", action="enlist"),
            by="added_by",
            covers=("care.Helper.trained_until",),
            suggestion=True,
            **RESIDENT_COLUMNS,
        ),
        TaskType(
            "care.ask",
            _("回电居民"),
            CARE_PERMISSION,
            lambda viewer, now: contacts.annotate_handlers(
                contacts.select_open_contact_requests(viewer), to_local_date(now)
            ),
            day="asked_at",
            due=_make_deadline_function(days=1),
            keeps_due=True,
            text="contact__name",
            key="uuid",
            url=_make_list_url_builder("asks"),
            pile_url=partial(reverse, "care:asks"),
            by="handler",
            by_note=_("居民指定"),
            **RESIDENT_COLUMNS,
        ),
        TaskType(
            "care.emergency",
            _("复核紧急调阅"),
            CARE_PERMISSION,
            lambda viewer, _now: contacts.select_emergency_accesses_to_review(viewer),
            day="until",
            text=Value(""),
            key="uuid",
            url=_make_detail_url_builder("opened"),
            by="opened_by",
            covers=("care.Emergency.until",),
            **RESIDENT_COLUMNS,
        ),
    )
