"""Staff tasks that arise from activities, for the workers of each activity's place."""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime, timedelta

from django.db.models import (
    Case,
    DateTimeField,
    Exists,
    ExpressionWrapper,
    F,
    OuterRef,
    Q,
    QuerySet,
    Subquery,
    TextField,
    Value,
    When,
)
from django.db.models.functions import Cast, Concat
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.apps.culture.actions.locking import CANCELLED
from mulin.apps.culture.models import Activity, Occasion, SignUp
from mulin.apps.culture.policies import RUN_PERMISSION
from mulin.apps.culture.queries.activities import (
    ACTIVE,
    ENTERED_AFTERWARDS,
    build_count_subquery,
)
from mulin.apps.culture.queries.attendance import list_unconfirmed_shifts
from mulin.apps.culture.queries.cardless_review import list_sign_ups_needing_verification
from mulin.apps.culture.rules import kinds
from mulin.core.gate import Viewer
from mulin.core.people.rules.own_record import build_own_record_filter
from mulin.core.records import tasks
from mulin.core.records.entry_times import select_last_entry_time

SOON = timedelta(days=3)
A_WEEK = timedelta(days=7)
OCCASION_KEY = Concat("activity__thread__number", Value("/"), Cast("order", TextField()), output_field=TextField())


def _build_managed_activities_filter(viewer: Viewer) -> Q:
    return viewer.build_scope_filter(RUN_PERMISSION, "activity__place_path")


def _list_occasions_missing_attendance(viewer: Viewer, now: datetime) -> QuerySet[Occasion]:
    """Return past occasions without attendance, if lottery tickets, hours or certificates depend on it."""
    has_helpers = Exists(SignUp.objects.filter(occasion=OuterRef("pk"), state=SignUp.State.IN))
    kinds_with_attendance = [*kinds.list_kinds_with_trait("signs_up"), *kinds.list_kinds_with_trait("learning")]
    needs_attendance = Q(activity__kind__in=kinds_with_attendance) | Q(has_helpers)
    return Occasion.objects.filter(
        _build_managed_activities_filter(viewer), needs_attendance, cancelled=False, rolled_at=None, ends_at__lte=now
    ).exclude(ENTERED_AFTERWARDS)


def _list_occasions_with_unconfirmed_shifts(viewer: Viewer, now: datetime) -> QuerySet[Occasion]:
    others_shifts = list_unconfirmed_shifts().exclude(build_own_record_filter(viewer, "person"))
    occasions = Occasion.objects.filter(
        _build_managed_activities_filter(viewer),
        Exists(others_shifts.filter(occasion=OuterRef("pk"))),
        ends_at__lte=now,
    )
    # Whoever recorded the attendance may not confirm the shifts, and so does not get this task.
    _kind, _colon, login_uuid = viewer.ref.rpartition(":")
    return occasions.exclude(recorder=viewer.person or login_uuid)


def _list_unnotified_seat_offers(viewer: Viewer, _now: datetime) -> QuerySet[SignUp]:
    """Return one sign-up for each waiting group not yet told of the seats offered, which stay empty meanwhile."""
    untold_offers = SignUp.objects.filter(state=SignUp.State.OFFERED, untold=True)
    earlier_in_party = untold_offers.filter(activity=OuterRef("activity"), code=OuterRef("code"), pk__lt=OuterRef("pk"))
    return untold_offers.filter(_build_managed_activities_filter(viewer), ~Exists(earlier_in_party))


def _list_activities_with_unverified_sign_ups(viewer: Viewer, now: datetime) -> QuerySet[Activity]:
    """Return the activities with sign-ups whose identity a worker must verify, annotated with the deadline `check_by`.

    An activity in the stage OPEN or CLOSED has not had its lottery yet, so its deadline is the close of sign-up.
    For any other, the deadline is one day after its earliest unverified sign-up.
    """
    unverified_sign_ups = list_sign_ups_needing_verification(now).filter(activity=OuterRef("pk"))  # earliest first
    next_day = ExpressionWrapper(F("signed_at") + timedelta(days=1), DateTimeField())
    earliest_due = Subquery(unverified_sign_ups.annotate(at=next_day).values("at")[:1])
    before_draw = When(stage__in=(Activity.Stage.OPEN, Activity.Stage.CLOSED), then="closes_at")
    activities = Activity.objects.filter(
        viewer.build_scope_filter(RUN_PERMISSION), viewer.build_scope_filter("people.edit"), Exists(unverified_sign_ups)
    )
    return activities.annotate(check_by=Case(before_draw, default=earliest_due))


def _list_activities_awaiting_chat_list(viewer: Viewer, now: datetime) -> QuerySet[Activity]:
    """Return activities with open sign-up and free seats for which no group-chat sign-up list (接龙) was pasted.

    The task ends when sign-up closes, so it is never overdue.
    """
    active_sign_ups = SignUp.objects.filter(occasion=None, state__in=ACTIVE)  # a sign-up for one date is a shift
    pasted_sign_ups = SignUp.objects.filter(activity=OuterRef("pk"), occasion=None).exclude(line_key="")
    activities = Activity.objects.filter(
        viewer.build_scope_filter(RUN_PERMISSION),
        ~Exists(pasted_sign_ups),
        stage=Activity.Stage.OPEN,
        closes_at__gt=now,
    )
    unreserved_places = F("places") - F("kept")
    activities = activities.alias(signed=build_count_subquery(active_sign_ups, by="activity"))
    activities = activities.filter(signed__lt=unreserved_places)
    return activities.exclude(thread__state=CANCELLED)


def _build_party_sign_up_url(key: str) -> str:
    """Return the URL of a party's sign-ups from its task's key, which is "activity number/sign-up code"."""
    number, code = key.split("/")
    return reverse("culture:sign_ups", args=[number], query={"code": code})


def _make_action_url_builder(name: str) -> Callable[[str], str]:
    """Return a function from an `OCCASION_KEY`, "activity number/order", to the URL of this action on that date."""
    return lambda key: reverse("culture:occasion", args=key.split("/"), query={"do": name})


def register_tasks() -> None:
    occasion_options = {
        "verb": RUN_PERMISSION,
        "text": "activity__title",
        "key": OCCASION_KEY,
        "place": "activity__place_path",
    }
    tasks.register(
        tasks.TaskType(
            name="culture.roll",
            title=_("录入点名册"),
            rows=_list_occasions_missing_attendance,
            url=_make_action_url_builder("roll"),
            day="ends_at",
            due=lambda day: day + SOON,
            covers=("culture.Occasion.ends_at",),
            suggestion=True,
            **occasion_options,  # type: ignore[arg-type]
        ),
        tasks.TaskType(
            name="culture.hours",
            title=_("确认服务时长"),
            rows=_list_occasions_with_unconfirmed_shifts,
            url=_make_action_url_builder("confirm"),
            day="ends_at",
            due=lambda day: day + A_WEEK,
            since="rolled_at",
            **occasion_options,  # type: ignore[arg-type]
        ),
        tasks.TaskType(
            name="culture.offer",
            title=_("联系候补人员"),
            verb=RUN_PERMISSION,
            rows=_list_unnotified_seat_offers,
            day="offer_until",
            text="activity__title",
            key=Concat("activity__thread__number", Value("/"), "code", output_field=TextField()),
            place="activity__place_path",
            url=_build_party_sign_up_url,
        ),
        tasks.TaskType(
            name="culture.check",
            title=_("核对扫码报名"),
            verb=RUN_PERMISSION,
            rows=_list_activities_with_unverified_sign_ups,
            day="check_by",
            text="title",
            key="thread__number",
            url=lambda number: reverse("culture:check_sign_ups", args=[number]),
        ),
        tasks.TaskType(
            name="culture.paste",
            title=_("导入群接龙报名"),
            verb=RUN_PERMISSION,
            rows=_list_activities_awaiting_chat_list,
            day="closes_at",
            text="title",
            key="thread__number",
            url=lambda number: reverse("culture:paste_sign_ups", args=[number]),
        ),
        tasks.TaskType(
            name="culture.post",
            title=_("张贴抽签结果"),
            verb=RUN_PERMISSION,
            rows=lambda viewer, _now: Activity.objects.filter(
                viewer.build_scope_filter(RUN_PERMISSION), stage=Activity.Stage.DRAWN, posted_on=None
            ),
            day=select_last_entry_time("places_drawn"),
            text="title",
            key="thread__number",
            url=lambda number: reverse("group-post", args=[number]),
        ),
    )
