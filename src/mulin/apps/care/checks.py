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
    kept_apart = Ban.objects.filter(helper=OuterRef("helper"), person=OuterRef("person"))
    rows = Pair.objects.filter(state=ACTIVE)
    yield rows.count()
    for pair in rows.filter(Exists(kept_apart)):
        yield Finding(str(pair.uuid), "两人已设置回避，但仍在结对")
    for pair in rows.filter(helper__left_at__isnull=False):
        yield Finding(str(pair.uuid), "帮扶人已退出，但仍在结对")
    own = Q(pairs__state=ACTIVE)
    leaving = Pair.objects.filter(replaces__helper=OuterRef("pk"), replaces__state=ACTIVE, state=Pair.State.PROPOSED)
    full = Helper.objects.annotate(load=Count("pairs", filter=own)).filter(load__gt=F("capacity"))
    for helper in full.exclude(Exists(leaving)):
        yield Finding(str(helper.uuid), "结对户数超过上限")


def _verify_confirmed_visits() -> Iterator[int | Finding]:
    """Report visits that their own helper confirmed, and helpers recorded at two households at once."""
    rows = Visit.objects.filter(state=Visit.State.CONFIRMED)
    yield rows.count()
    at_door: dict[int, datetime] = {}  # until when each helper was at one
    person = "pair__helper__person__uuid"
    said = rows.order_by("began_at", "pk").values_list(
        "uuid", "pair__helper", person, "confirmer", "began_at", "ended_at"
    )
    for visit, helper, who, confirmer, began, ended in said:
        if str(who) == confirmer:
            yield Finding(str(visit), "走访由帮扶人本人核实")
        if began and ended:
            if began < at_door.get(helper, began):
                yield Finding(str(visit), "同一帮扶人的走访时间重叠")
            at_door[helper] = max(ended, at_door.get(helper, ended))


def register_checks() -> None:
    checks.register(checks.Check("结对", Pair.objects.filter(state=ACTIVE).count, _verify_active_pairs))
    checks.register(
        checks.Check("走访", Visit.objects.filter(state=Visit.State.CONFIRMED).count, _verify_confirmed_visits)
    )
