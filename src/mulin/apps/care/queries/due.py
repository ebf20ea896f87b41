"""Queries for pairs whose visits are overdue or due soon.

While a regular helper is away, a stand-in has a pair of their own with the household. That pair lasts from `first_on`
to `last_on`, and its `covers` points to the regular pair, which has neither date. Each pair has its own `next_due`.
"""

from __future__ import annotations

from datetime import date, timedelta
from typing import Any

from django.db.models import Exists, F, OuterRef, Q, QuerySet, Subquery
from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _

from mulin.apps.care.models import Assessment, Pair, Visit
from mulin.apps.care.rules.codes import FOLLOW_UP_OUTCOMES

VISIT_WARNING_PERIOD = timedelta(days=3)
TRAINING_WARNING_PERIOD = timedelta(days=30)
ASSESSMENT_WARNING_PERIOD = timedelta(days=30)


def select_paused_assessments() -> QuerySet[Assessment]:
    """Return the current assessments of residents whose visits are paused."""
    return Assessment.objects.filter(ended_at=None, paused_until__isnull=False)


def _select_relieved_regular_pair_ids(today: date) -> QuerySet[Pair, Any]:
    """Select the ids of the regular pairs whose next visit is left to a stand-in.

    For example, a stand-in begins on 10 May. The regular pair is relieved from 10 May until the stand-in's pair ends.
    It is also relieved earlier if its own next visit is not due before 10 May.
    """
    stand_in_pairs = Pair.objects.filter(covers__isnull=False, state=Pair.State.ACTIVE)
    has_started = Q(first_on__lte=today)
    starts_by_next_regular_visit = Q(first_on__lte=F("covers__next_due"))
    return stand_in_pairs.filter(has_started | starts_by_next_regular_visit).values("covers")


def filter_pairs_responsible_for_visit(rows: QuerySet[Pair], today: date) -> QuerySet[Pair]:
    """Return the active pairs that are responsible for a household's next visit.

    A regular pair is responsible unless a stand-in has relieved it. A stand-in's pair is responsible as long as its
    next visit is due within its period. While a household's visits are paused, no pair is responsible for it.
    """
    rows = rows.exclude(person__in=select_paused_assessments().values("person"))
    is_regular_pair = Q(last_on=None)
    is_due_by_stand_ins_last_day = Q(next_due__lte=F("last_on"))
    is_relieved = Q(pk__in=_select_relieved_regular_pair_ids(today))
    return rows.filter(is_regular_pair | is_due_by_stand_ins_last_day, ~is_relieved, state=Pair.State.ACTIVE)


def filter_overdue_pairs(rows: QuerySet[Pair], today: date) -> QuerySet[Pair]:
    """Return the pairs whose next visit was due before today; every page, count and report uses this rule."""
    return filter_pairs_responsible_for_visit(rows, today).filter(next_due__lt=today)


def filter_pairs_soon_overdue(rows: QuerySet[Pair], today: date) -> QuerySet[Pair]:
    """Return the pairs that will soon be late: no visit is planned, or training or an assessment is expiring."""
    open_visits = Visit.objects.filter(pair=OuterRef("pk"), state__in=[Visit.State.PLANNED, Visit.State.BEGUN])
    expiring_assessments = Assessment.objects.filter(
        person=OuterRef("person"), ended_at=None, expires_on__lte=today + ASSESSMENT_WARNING_PERIOD
    )
    rows = (
        filter_pairs_responsible_for_visit(rows, today)
        .filter(next_due__gte=today)
        .annotate(lapsing=Exists(expiring_assessments))
    )
    is_unplanned = Q(next_due__lte=today + VISIT_WARNING_PERIOD) & ~Exists(open_visits)
    is_training_expiring = Q(helper__trained_until__lte=today + TRAINING_WARNING_PERIOD)
    return rows.filter(is_unplanned | is_training_expiring | Q(lapsing=True))


def filter_pairs_with_reported_problems(rows: QuerySet[Pair]) -> QuerySet[Pair]:
    """Return the pairs whose last visit found a problem that no worker has asked about yet."""
    visits = Visit.objects.filter(pair=OuterRef("pk"), state__in=[Visit.State.ENDED, Visit.State.CONFIRMED])
    latest_visits = visits.order_by("-ended_at", "-pk")
    last_outcome = Subquery(latest_visits.values("outcome")[:1])
    asked_about_at = Subquery(latest_visits.values("asked_at")[:1])
    rows = rows.annotate(said=last_outcome, asked=asked_about_at)
    return rows.filter(state=Pair.State.ACTIVE, said__in=FOLLOW_UP_OUTCOMES, asked=None)


def list_soon_overdue_reasons(pair: Pair, today: date) -> list[str | Promise]:
    """Return the reasons why a care pair's next visit is likely to be late."""
    reasons: list[str | Promise] = []
    if pair.helper.trained_until and pair.helper.trained_until <= today + TRAINING_WARNING_PERIOD:
        reasons.append(_("帮扶人培训即将到期"))
    if getattr(pair, "lapsing", False):  # annotated by `filter_pairs_soon_overdue`
        reasons.append(_("需重新评估"))
    return reasons or [_("即将到期，尚未安排走访")]
