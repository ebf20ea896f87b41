"""The time-bank figures that texts may quote."""

from __future__ import annotations

from datetime import date

from django.db.models import Count, Sum
from django.utils.translation import gettext_lazy as _

from mulin.apps.timebank.models import Help, Holder
from mulin.apps.timebank.queries.totals import MIN_PUBLIC_HELPERS, select_credited_postings
from mulin.core.people import participation
from mulin.core.records import figures
from mulin.core.records.figures import QuotableFigure


def _sum_volunteer_hours(place: str, since: date, until: date) -> int | None:
    """Return the whole hours that a place's volunteers earned in a period, or None if too few people earned them."""
    accounts = Holder.objects.filter(place_path__below=place).values("account")
    postings = select_credited_postings(since, until).filter(dst__in=accounts)  # `dst` is the account that earned
    totals = postings.aggregate(total_minutes=Sum("minutes"), helper_count=Count("dst", distinct=True))
    return totals["total_minutes"] // 60 if totals["helper_count"] >= MIN_PUBLIC_HELPERS else None


def register_figures() -> None:
    """Register the statistic of volunteer hours, and count credited helpers as participating residents."""
    helper_ids = Help.objects.filter(state=Help.State.CREDITED).values_list("helper", flat=True)
    participation.register("timebank", lambda span: helper_ids.filter(**span.build_range_lookups("ended")))
    figures.register(QuotableFigure("hours", _("邻里互助时长（小时）"), _sum_volunteer_hours))
