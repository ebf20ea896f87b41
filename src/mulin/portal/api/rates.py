"""The API endpoint for response, resolution and satisfaction rates; too small a sample gets no percentage."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime
from typing import Any

from django.utils.translation import gettext_lazy

from mulin.apps.voice.queries.rates import (
    RateScope,
    RateSet,
    compute_performance_rates,
    compute_rates_by_group,
    get_minimum_sample_size,
)
from mulin.apps.voice.rules.rates import Rate, list_months_backwards_from
from mulin.core.dates import to_local_date
from mulin.portal.api import schemas
from mulin.portal.api.endpoints import ApiResult, Parameter, api_endpoint
from mulin.portal.api.parameters import PLACE

MONTHS = Parameter(
    "months",
    "How many months, this one included.",
    {"type": "integer", "minimum": 1, "maximum": 24, "default": 3},
)


def _serialize_rate_with_interval(rate: Rate) -> dict[str, Any]:
    share = None
    if rate.enough:
        low, high = rate.interval
        share = {"percent": rate.percent, "low": low, "high": high}
    return {"n": rate.n, "silent": rate.silent, "share": share}


def _serialize_performance_rates(rates: RateSet) -> dict[str, Any]:
    return {name: _serialize_rate_with_interval(rate) for name, rate in rates._asdict().items()}


@api_endpoint(
    "/api/v1/rates",
    name="rates",
    summary=gettext_lazy("街道及各社区的响应率、解决率和满意率。"),
    schema=schemas.RATES,
    parameters=(MONTHS, PLACE),
)
def get_rates_json(params: Mapping[str, Any], now: datetime) -> ApiResult:
    """Return the response, resolution and satisfaction rates, overall and by community."""
    today = to_local_date(now)
    this_month = int(f"{today:%Y%m}")  # a month is a number such as 202611
    months = tuple(list_months_backwards_from(this_month, params["months"]))
    scope = RateScope(months, place=params.get("place", ""))
    minimum_sample = get_minimum_sample_size(today)
    rates_by_place = compute_rates_by_group("community", scope, now=now, least=minimum_sample)

    overall_rates = compute_performance_rates(scope, now=now, least=minimum_sample)
    places = [{"place": path, **_serialize_performance_rates(rates)} for path, rates in sorted(rates_by_place.items())]
    return ApiResult(
        {
            "months": [f"{month // 100}-{month % 100:02}" for month in months],
            "least": minimum_sample,
            **_serialize_performance_rates(overall_rates),
            "places": places,
        }
    )
