"""The time-bank figures that texts may quote."""

from __future__ import annotations

from datetime import date

from django.utils.translation import gettext_lazy as _

from mulin.apps.timebank.models import Help
from mulin.apps.timebank.queries.totals import add_up_totals, compute_totals_by_home
from mulin.core.people import participation
from mulin.core.records import figures
from mulin.core.records.figures import QuotableFigure


def _sum_volunteer_hours(place: str, since: date, until: date) -> int | None:
    """Return the whole hours that a place's volunteers earned in a period, or None if too few people earned them."""
    total = add_up_totals(compute_totals_by_home(since, until), place).publishable
    return total.hours if total else None


def register_figures() -> None:
    """Register the statistic of volunteer hours, and count credited helpers as participating residents."""
    helper_ids = Help.objects.filter(state=Help.State.CREDITED).values_list("helper", flat=True)
    participation.register("timebank", lambda span: helper_ids.filter(**span.build_range_lookups("ended")))
    figures.register(QuotableFigure("hours", _("邻里互助时长（小时）"), _sum_volunteer_hours))
