"""Tasks of the workers who manage the time bank."""

from __future__ import annotations

from collections.abc import Callable
from datetime import date, datetime, timedelta
from uuid import UUID

from django.db.models import Exists, OuterRef, Q, QuerySet, Subquery, Value
from django.db.models.functions import Coalesce
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.apps.timebank.actions.accounts import MANAGE_HOURS_PERMISSION
from mulin.apps.timebank.actions.settlements import list_places_viewer_signs_for
from mulin.apps.timebank.models import Application, Clearing, Help, Holder, RuleSet, Signature
from mulin.apps.timebank.queries import helps, witnesses
from mulin.apps.timebank.queries.cards import select_cards_to_close
from mulin.apps.timebank.rules.laws import compute_deadline_to_record_help
from mulin.apps.timebank.rules.participants import list_viewer_actor_ids
from mulin.core import gate
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.rules.own_record import build_own_record_filter
from mulin.core.places.models import Kind as PlaceKind
from mulin.core.places.models import Place
from mulin.core.records import calendar, tasks
from mulin.core.records.tasks import TaskType

State = Help.State
ADVANCE_NOTICE = timedelta(days=30)


def _add_one_week(day: date) -> date:
    return day + timedelta(days=7)


def _make_detail_url_builder(name: str, query: str = "") -> Callable[[str], str]:
    return lambda key: reverse(f"timebank:{name}", args=[UUID(key)]) + query


def _make_queue_url_builder(name: str, query: str = "") -> Callable[[], str]:
    return lambda: reverse(f"timebank:{name}") + query


def _make_list_url_builder(name: str) -> Callable[[str], str]:
    return lambda _key: reverse(f"timebank:{name}")


def _match_own_help(viewer: Viewer) -> Q:
    """Return the condition for help that the viewer gave or received."""
    return build_own_record_filter(viewer, "helper", "served")


def _select_objections_to_answer(viewer: Viewer, _now: datetime) -> QuerySet[Help]:
    refs = list_viewer_actor_ids(viewer)
    vouched_by_viewer = Q(recorder__in=refs) | Q(confirmer__in=refs) | Q(approver__in=refs)
    return helps.select_help_records_in_state(viewer, helps.DISPUTED).exclude(
        vouched_by_viewer | _match_own_help(viewer)
    )


def _select_help_awaiting_staff_entry(viewer: Viewer, now: datetime) -> QuerySet[Help]:
    visible_sessions = gate.filter_visible(Help.objects.filter(objected_at=None), viewer, "desk")
    return visible_sessions.filter(state=State.PLANNED, planned_until__lt=now)


def _select_help_to_approve(viewer: Viewer, _now: datetime) -> QuerySet[Help]:
    """Return the help that the viewer can confirm, approve or audit; see `claims.is_barred_from_approving`."""
    unapproved_sessions = gate.filter_visible(
        Help.objects.filter(state__in=[*helps.UNAPPROVED_STATES, State.HELD], objected_at=None), viewer, "desk"
    )
    refs = list_viewer_actor_ids(viewer)
    arranged = Q(arranger__in=refs) | witnesses.match_earlier_part(viewer)
    may_not_approve = Q(state=State.CONFIRMED) & witnesses.match_unwitnessed_help(viewer)
    may_not_audit = Q(state=State.HELD) & (arranged | Q(confirmer__in=refs) | Q(approver__in=refs))
    return unapproved_sessions.exclude(Q(recorder__in=refs) | _match_own_help(viewer) | may_not_approve | may_not_audit)


def _select_applications_to_decide(viewer: Viewer, _now: datetime) -> QuerySet[Application]:
    applications = Application.objects.filter(state=Application.State.ASKED).exclude(
        entered_by__in=list_viewer_actor_ids(viewer)
    )
    applications = applications.exclude(
        build_own_record_filter(viewer, "person", "to") | witnesses.match_unwitnessed_application(viewer)
    )
    return gate.filter_visible(applications, viewer, "desk")


def _select_cards_awaiting_closure(viewer: Viewer, _now: datetime) -> QuerySet[Holder]:
    """Return the cards to close, except those whose closure is applied for and so waits for a second person."""
    closure_applications = Application.objects.filter(
        person=OuterRef("person"), kind=Application.Kind.CLOSE, state=Application.State.ASKED
    )
    return select_cards_to_close(viewer).exclude(Exists(closure_applications))


def _select_open_settlements(viewer: Viewer, _now: datetime) -> QuerySet[Clearing]:
    """Return the settlements that await a community's answer or, for the sub-district, are not yet posted."""
    unsigned_lines = Signature.objects.filter(
        clearing=OuterRef("pk"), place__path__in=list_places_viewer_signs_for(viewer), signed_by=""
    )
    managed_street = Place.objects.filter(
        viewer.build_scope_filter(MANAGE_HOURS_PERMISSION, "path"), kind=PlaceKind.STREET, parent=None
    )

    refs = list_viewer_actor_ids(viewer)
    viewer_signatures = Signature.objects.filter(clearing=OuterRef("pk"), signed_by__in=refs)
    # Whoever signed one side may neither sign another nor post it. Whoever drew it up waits for the signatures.
    settlements = Clearing.objects.filter(
        Exists(unsigned_lines) | Exists(managed_street), ~Exists(viewer_signatures), agreed_at=None
    )
    missing_signatures = Signature.objects.filter(clearing=OuterRef("pk"), signed_at=None)
    return settlements.exclude(Exists(missing_signatures), drawn_by__in=refs)


def _select_oldest_unreported_help(viewer: Viewer, now: datetime) -> QuerySet[Help]:
    """Return only the oldest help not yet in the national volunteer system, as one task covers them all."""
    unreported = helps.select_unreported_help(viewer, start_of_day(to_local_date(now)))
    return Help.objects.filter(pk__in=unreported.values("pk")[:1])


def _select_expiring_rule_sets(_viewer: Viewer, now: datetime) -> QuerySet[RuleSet]:
    later_rule_sets = RuleSet.objects.filter(starts_on__gt=OuterRef("starts_on"))
    return RuleSet.objects.filter(~Exists(later_rule_sets), ends_on__lte=to_local_date(now) + ADVANCE_NOTICE)


def register_tasks() -> None:
    """Register the time bank's tasks.

    `day`, `text`, `key` and `by` name columns of the selected rows; `by` holds whoever arranged the matter.
    `url` leads to one task, and `pile_url` to the list on which many of them are done.
    """
    signatures = Signature.objects.filter(clearing=OuterRef("pk"), signed_at__isnull=False)
    tasks.register(
        TaskType(
            "hours.objection",
            _("处理服务异议"),
            MANAGE_HOURS_PERMISSION,
            _select_objections_to_answer,
            day="objected_at",
            text="helper__name",
            key="uuid",
            url=_make_detail_url_builder("help", "?do=next"),
            pile_url=_make_queue_url_builder("desk", "?state=disputed"),
            by="arranger",
            since="objection_recorded_at",
        ),
        TaskType(
            "hours.asked",
            _("安排志愿者"),
            MANAGE_HOURS_PERMISSION,
            lambda viewer, _now: helps.select_help_records_in_state(viewer, State.ASKED),
            day="asked_at",
            due=_add_one_week,
            text="served__name",
            key="uuid",
            url=lambda key: f"{reverse('timebank:plan')}?for={UUID(key)}",
            pile_url=_make_queue_url_builder("desk", "?state=asked"),
            by="arranger",
            since="ask_recorded_at",
        ),
        TaskType(
            "hours.record",
            _("登记服务时长"),
            MANAGE_HOURS_PERMISSION,
            _select_help_awaiting_staff_entry,
            day=Coalesce("ended", "planned_until"),
            due=compute_deadline_to_record_help,
            text="helper__name",
            key="uuid",
            url=_make_detail_url_builder("help", "?do=next"),
            by="arranger",
            covers=("timebank.Help.planned_until",),
            since=Coalesce("recorded_at", "planned_at"),
            keeps_due=True,
        ),
        TaskType(
            "hours.approve",
            _("审核服务时长"),
            MANAGE_HOURS_PERMISSION,
            _select_help_to_approve,
            day="ended",
            due=compute_deadline_to_record_help,
            text="helper__name",
            key="uuid",
            url=_make_detail_url_builder("help", "?do=next"),
            pile_url=_make_queue_url_builder("desk"),
            by="arranger",
            since="recorded_at",
            keeps_due=True,
        ),
        TaskType(
            "hours.application",
            _("审核用卡申请"),
            MANAGE_HOURS_PERMISSION,
            _select_applications_to_decide,
            day="asked_at",
            due=_add_one_week,
            text="person__name",
            key="uuid",
            url=_make_detail_url_builder("application"),
            pile_url=_make_queue_url_builder("applications"),
            by="entered_by",
            since="ask_recorded_at",
        ),
        TaskType(
            "hours.close",
            _("注销储蓄卡"),
            MANAGE_HOURS_PERMISSION,
            _select_cards_awaiting_closure,
            day="person__left_on",
            due=lambda day: day + ADVANCE_NOTICE,
            text="person__name",
            key="person__uuid",
            url=lambda key: reverse("timebank:use_desk", args=[UUID(key), "close"]),
            pile_url=_make_queue_url_builder("find", "?view=to_close"),
            suggestion=True,
        ),
        TaskType(
            "hours.clearing",
            _("核对结算单"),
            MANAGE_HOURS_PERMISSION,
            _select_open_settlements,
            day="drawn_at",
            since=Subquery(signatures.order_by("-signed_at").values("signed_at")[:1]),
            due=_add_one_week,
            text=Value(""),
            key="uuid",
            url=_make_detail_url_builder("clearing"),
            by="drawn_by",
        ),
        TaskType(
            "hours.report",
            _("录入全国志愿服务信息系统"),
            MANAGE_HOURS_PERMISSION,
            _select_oldest_unreported_help,
            day="ended",
            due=compute_deadline_to_record_help,
            text=Value(""),
            key="uuid",
            url=_make_list_url_builder("report"),
            suggestion=True,
        ),
        TaskType(
            "hours.rules",
            _("续订时长规则"),
            calendar.VERB,
            _select_expiring_rule_sets,
            day="ends_on",
            text=Value(""),
            key="code",
            url=_make_list_url_builder("rules"),
            covers=("timebank.RuleSet.ends_on",),
        ),
    )
