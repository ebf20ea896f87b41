"""Care's checks for `mulin verify`: no helper is over capacity or in a banned pair, and visits are consistent."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.db.models import Count, Exists, F, OuterRef, Q

from mulin.apps.care.models import Ban, Helper, Pair, Visit
from mulin.core.records import checks
from mulin.core.records.checks import Finding

ACTIVE = Pair.State.ACTIVE


def _verify_active_pairs() -> Iterator[int | Finding]:
    """Report active pairs that are banned or whose helper has left, and helpers over capacity."""
    bans = Ban.objects.filter(helper=OuterRef("helper"), person=OuterRef("person"))
    active_pairs = Pair.objects.filter(state=ACTIVE)
    yield active_pairs.count()  # the number of rows examined
    for pair in active_pairs.filter(Exists(bans)):
        yield Finding(str(pair.uuid), "两人已设置回避，但仍在结对")

    for pair in active_pairs.filter(helper__left_at__isnull=False):
        yield Finding(str(pair.uuid), "帮扶人已退出，但仍在结对")

    is_active = Q(pairs__state=ACTIVE)
    # A helper may be over capacity while the successor of one of the pairs is still being asked.
    replacements = Pair.objects.filter(
        replaces__helper=OuterRef("pk"), replaces__state=ACTIVE, state=Pair.State.PROPOSED
    )
    overloaded_helpers = Helper.objects.annotate(load=Count("pairs", filter=is_active)).filter(load__gt=F("capacity"))
    for helper in overloaded_helpers.exclude(Exists(replacements)):
        yield Finding(str(helper.uuid), "结对户数超过上限")


def _verify_confirmed_visits() -> Iterator[int | Finding]:
    """Report visits that their own helper confirmed, and helpers recorded at two households at once."""
    confirmed_visits = Visit.objects.filter(state=Visit.State.CONFIRMED)
    yield confirmed_visits.count()

    busy_until: dict[int, datetime] = {}  # by helper
    rows = confirmed_visits.order_by("began_at", "pk").values_list(
        "uuid", "pair__helper", "pair__helper__person__uuid", "confirmer", "began_at", "ended_at"
    )
    for visit_uuid, helper_id, helper_uuid, confirmer, began, ended in rows:
        if str(helper_uuid) == confirmer:
            yield Finding(str(visit_uuid), "走访由帮扶人本人核实")
        if began and ended and began < ended:
            last_end = busy_until.get(helper_id)
            if last_end and began < last_end:
                yield Finding(str(visit_uuid), "同一帮扶人的走访时间重叠")
            busy_until[helper_id] = max(ended, last_end) if last_end else ended


def register_checks() -> None:
    checks.register(checks.Check("结对", Pair.objects.filter(state=ACTIVE).count, _verify_active_pairs))
    checks.register(
        checks.Check("走访", Visit.objects.filter(state=Visit.State.CONFIRMED).count, _verify_confirmed_visits)
    )
