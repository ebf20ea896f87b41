"""Filter conditions for staff lists of matters; counts that link to a list use the same ones."""

from __future__ import annotations

from datetime import date, datetime, timedelta

from django.db.models import Count, Exists, F, OuterRef, Q, QuerySet
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.apps.voice.models import Commitment, Matter, Round, VoiceLink
from mulin.apps.voice.queries.handlers import match_own_matters
from mulin.apps.voice.queries.matters import build_state_condition
from mulin.apps.voice.rules.corrections import MATTER_CORRECTED
from mulin.apps.voice.rules.matter import LIVE, Outcome, Phase
from mulin.core.dates import end_of_day, start_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.records.models import Entry

HOTLINE = "hotline"  # the source of what came with the number of a ticket
STATES = {
    "running": _("在办"),
    "late": _("逾期"),
    "open": _("待派单"),
    "asked": _("待签收"),
    "doing": _("办理中"),
    "planned": _("已列入计划"),
    "meeting": _("待上会"),
    "judging": _("已办结，待回访"),
    "solved": _("已解决"),
    "reopened": _("未解决重办"),
    "explained": _("已解释，未解决"),
    "unjudged": _("未评价"),
    "withdrawn": _("已撤回"),
}
FLAGS = {
    "late": _("逾期"),
    "was_late": _("曾逾期"),
    "week": _("本周到期"),
    "proposals": pgettext_lazy("state", "申请延期"),
    "paused": _("已挂起"),
    "watched": _("督办中"),
    "climbed": _("提级办理"),
    "mine": _("我经办的"),
}
LINKED_STATES = {  # other pages link to these; the filter shows one only while it is in use
    **{name: FLAGS[name] for name in ("week", "proposals", "watched", "climbed")},
    "returned": _("已退单"),
    "unsolved": _("未解决或未评价"),
    "closed": _("已结案"),
}
_CONDITIONS = {
    "open": Q(phase__in=[Phase.OPEN, Phase.RETURNED]),
    "doing": Q(phase__in=[Phase.ACCEPTED, Phase.PROMISED]),
    "reopened": Q(round__gt=1, phase__in=[*LIVE]),
    "explained": Q(outcome=Outcome.EXPLAINED),
    "unjudged": Q(outcome=Outcome.UNJUDGED),
    "withdrawn": Q(outcome=Outcome.WITHDRAWN),
    "closed": Q(phase=Phase.CLOSED),
    "paused": Q(paused_until__isnull=False),
}


def match_matter_state(state: str, now: datetime) -> Q:
    """Return the filter condition for a matter state, a key of `STATES` or `LINKED_STATES`."""
    return _CONDITIONS.get(state) or build_state_condition(state, now)


def _match_matters_ever_late(now: datetime) -> Q:
    """Return the condition that a matter is late now, or missed a deadline at any earlier time."""
    answered_late = Round.objects.filter(matter=OuterRef("pk"), answered_at__gte=F("answer_due"))
    delivered_late = Commitment.with_unpromised.filter(matter=OuterRef("pk"), delivered_at__date__gt=F("due_on"))

    records_lateness = Q(verb__in=("late_told", "missed"))  # escalated as overdue, or a promise was missed
    corrected_when_late = Q(verb=MATTER_CORRECTED, payload__contains='"missed":')  # the payload is JSON text
    late_entries = Entry.objects.filter(thread=OuterRef("thread")).filter(records_lateness | corrected_when_late)

    is_late_now = build_state_condition("late", now)
    was_late = Q(Exists(answered_late)) | Q(Exists(delivered_late)) | Q(Exists(late_entries))
    return is_late_now | (was_late & ~Q(outcome=Outcome.WITHDRAWN))


def match_matter_flag(flag: str, viewer: Viewer, now: datetime) -> Q:
    """Return the filter condition for a matter flag, a key of `FLAGS`."""
    if flag == "mine":
        return match_own_matters(viewer, now)
    if flag == "was_late":
        return _match_matters_ever_late(now)
    return match_matter_state(flag, now)


def match_matter_intake_channel(source: str) -> Q:
    """Return the condition that a matter began with a voice of that channel, or has a hotline ticket."""
    if source == HOTLINE:
        return Q(Exists(VoiceLink.objects.filter(matter=OuterRef("pk"), undone_at=None, voice__ticket__gt="")))
    return Q(thread__voice__channel=source)


def match_matters_completed_between(first: date | None, last: date | None) -> Q:
    """Return the condition that the last work of some round was delivered between two dates (办结)."""
    # A delivery is the last of its round if no other work of that round is open or was delivered later.
    # In this inner subquery `OuterRef` means the delivery; in the one below, it means the matter.
    same_round = Commitment.with_unpromised.filter(matter=OuterRef("matter"), round=OuterRef("round"))
    is_open = Q(delivered_at=None, dropped_at=None)
    open_or_later = same_round.filter(is_open | Q(delivered_at__gt=OuterRef("delivered_at")))
    last_deliveries = Commitment.with_unpromised.filter(
        ~Exists(open_or_later), matter=OuterRef("pk"), delivered_at__isnull=False
    )

    if first:
        last_deliveries = last_deliveries.filter(delivered_at__date__gte=first)
    if last:
        last_deliveries = last_deliveries.filter(delivered_at__date__lte=last)
    return Q(Exists(last_deliveries))


def count_matters_by_unit(
    rows: QuerySet[Matter], spans: list[tuple[date | None, date | None]]
) -> list[tuple[object, ...]]:
    """Count matters by responsible unit, most first: uuid, name, English name, a count per opening-date range."""
    counts = {}
    for index, (first, last) in enumerate(spans):
        from_first = Q(opened_at__gte=start_of_day(first)) if first else Q()
        until_last = Q(opened_at__lt=end_of_day(last)) if last else Q()
        counts[f"span_{index}"] = Count("pk", filter=from_first & until_last)

    unit_columns = ("holder__uuid", "holder__name", "holder__name_en")
    grouped = rows.order_by().values(*unit_columns).annotate(n=Count("pk"), **counts)
    return list(grouped.order_by("-n", "holder__name").values_list(*unit_columns, *counts))


def count_matters_by_week(rows: QuerySet[Matter], weeks: int, now: datetime) -> list[int]:
    """Count the matters opened in each of the last full weeks, oldest first."""
    today = to_local_date(now)
    this_monday = today - timedelta(days=today.weekday())
    mondays = [start_of_day(this_monday - timedelta(weeks=weeks_ago)) for weeks_ago in range(weeks, -1, -1)]

    counts = {
        f"week_{week}": Count("pk", filter=Q(opened_at__gte=mondays[week], opened_at__lt=mondays[week + 1]))
        for week in range(weeks)
    }
    return list(rows.filter(opened_at__gte=mondays[0]).aggregate(**counts).values())
