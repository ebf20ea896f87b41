"""The care figures that texts may quote, given only where at least ten households are behind them."""

from __future__ import annotations

from datetime import date

from django.db.models import Count
from django.utils.translation import gettext_lazy as _

from mulin.apps.care.erased_visits import CONFIRMED_VISITS, RESIDENTS, count_erased
from mulin.apps.care.models import Visit
from mulin.core.dates import end_of_day, start_of_day
from mulin.core.records import figures
from mulin.core.records.figures import QuotableFigure

MIN_HOUSEHOLDS = 10


def _count_confirmed_visits(place: str, since: date, until: date) -> int | None:
    """Count a period's confirmed visits in a place; return None if they cover too few households to publish."""
    visits = Visit.objects.filter(
        state=Visit.State.CONFIRMED, ended_at__gte=start_of_day(since), ended_at__lt=end_of_day(until)
    )
    visits = visits.filter(place__path__below=place)
    totals = visits.aggregate(visits=Count("pk"), households=Count("pair__person", distinct=True))
    erased_count = count_erased(CONFIRMED_VISITS, place, since, until)
    erased_households = min(erased_count, count_erased(RESIDENTS, place, since, until))
    if totals["households"] + erased_households < MIN_HOUSEHOLDS:
        return None
    return int(totals["visits"]) + erased_count


def register_figures() -> None:
    figures.register(QuotableFigure("visits", _("已核实的走访"), _count_confirmed_visits))
