"""The public rates page (办得怎么样): the three rates in plain words, and the rounds behind each figure."""

from __future__ import annotations

import uuid
from datetime import date, datetime
from typing import Any, NamedTuple

from django.core.paginator import Paginator
from django.http import HttpResponse
from django.shortcuts import render
from django.utils import timezone
from django.utils.http import urlencode
from django.utils.translation import gettext_lazy

from mulin.apps.voice.queries import categories, rates
from mulin.apps.voice.queries.pagination import DeepPaginator
from mulin.apps.voice.queries.rates import GROUPINGS, PARTS, RateScope, RateSet
from mulin.apps.voice.rules.month import Month
from mulin.apps.voice.rules.rates import RateKind, list_months_backwards_from
from mulin.core.dates import to_local_date
from mulin.core.groups.models import Group
from mulin.core.i18n.begun_periods import mark_begun_month
from mulin.core.i18n.date_formats import format_year_month
from mulin.core.places.models import Place
from mulin.core.places.queries import clean_public_place_path, list_communities
from mulin.core.web.pages import Request, declare_page_access

ROWS = 20
SPANS = {1: gettext_lazy("本月"), 3: gettext_lazy("近三个月"), 12: gettext_lazy("近一年")}
GROUPS = dict(
    zip(
        GROUPINGS,
        (gettext_lazy("按社区"), gettext_lazy("按单位"), gettext_lazy("按类别"), gettext_lazy("按月")),
        strict=True,
    )
)
LinkParams = dict[str, str | int]
_DEFAULT_SPAN = 3  # months
_MAX_CATEGORY_CODE_LENGTH = 40


class RateTableRow(NamedTuple):
    """A row of the rates table: its name, its three rates, and the query string that filters to it."""

    name: str
    rates: RateSet
    link: str


def format_month_name(month: int) -> str:
    """Format a month number such as 202611 as a localised name, such as 2026年11月."""
    year, month_of_year = divmod(month, 100)
    return format_year_month(date(year, month_of_year, 1))


def format_month_so_far(month: int, today: date) -> str:
    """Format a month number as the name above its figures, which is marked if the month has not ended."""
    return mark_begun_month(format_month_name(month), Month(month).first, today)


def get_current_month(now: datetime) -> int:
    """Return the local month as a number such as 202611."""
    return int(f"{to_local_date(now):%Y%m}")


def build_recent_months_scope(now: datetime, span: int = _DEFAULT_SPAN) -> RateScope:
    """Return a rate scope of the last `span` months, including the current one, for all places."""
    return RateScope(tuple(list_months_backwards_from(get_current_month(now), span)))


def parse_month_parameter(text: str) -> int:
    """Parse a month parameter such as 202611, or return 0 if it is invalid."""
    is_six_digits = text.isascii() and text.isdecimal() and len(text) == 6
    if not is_six_digits:
        return 0

    year, month_of_year = divmod(int(text), 100)
    if year < 2000 or not 1 <= month_of_year <= 12:
        return 0
    return int(text)


def _clean_uuid_parameter(text: str) -> str:
    try:
        return str(uuid.UUID(text))
    except ValueError:
        return ""


def parse_rate_scope(request: Request, now: datetime) -> tuple[RateScope, LinkParams]:
    """Return the rate scope that a request's query asks for, and the same as link parameters."""
    query = request.GET
    offered_spans = {str(months): months for months in SPANS}
    span = offered_spans.get(query.get("span", ""), _DEFAULT_SPAN)
    month = parse_month_parameter(query.get("month", ""))
    filters = {
        "place": clean_public_place_path(query.get("place", "")),
        "unit": _clean_uuid_parameter(query.get("unit", "")),
        "category": query.get("category", "")[:_MAX_CATEGORY_CODE_LENGTH].replace("\x00", ""),
    }

    as_reported = bool(month and query.get("report"))  # the figures as that month's report gives them
    until = None
    if as_reported and Month(month).end <= now:
        until = Month(month).end

    months: tuple[int, ...] = (month,) if month else build_recent_months_scope(now, span).months
    scope = RateScope(months, until=until, **filters)

    link_params: LinkParams = {name: value for name, value in filters.items() if value}
    if as_reported:
        link_params["report"] = 1
    if month:
        link_params["month"] = month
    else:
        link_params["span"] = span
    return scope, link_params


def _describe_rate_filters(scope: RateScope) -> list[str]:
    """Return the names of the place, unit and category to which the rates are restricted."""
    names: list[str] = []
    if scope.place:
        names += [place.title for place in Place.objects.filter(path=scope.place)]
    if scope.unit:
        names += [unit.title for unit in Group.objects.filter(uuid=scope.unit)]
    if scope.category:
        names.append(categories.get_category_name(scope.category))
    return names


class _RateGroup(NamedTuple):
    """The name of a community, unit, category or month, and the link parameters that filter to it."""

    name: str
    params: LinkParams


def _describe_rate_groups(by: str, rates_by_group: dict[Any, RateSet]) -> dict[Any, _RateGroup]:
    """Return the groups by their key in `rates_by_group`; all communities come in order, and months latest first."""
    if by == "community":
        return {place.path: _RateGroup(place.title, {"place": place.path}) for place in list_communities(ended=True)}
    if by == "unit":
        units = Group.objects.filter(pk__in=rates_by_group)
        return {unit.pk: _RateGroup(unit.title, {"unit": str(unit.uuid)}) for unit in units}
    if by == "category":
        return {code: _RateGroup(categories.get_category_name(code), {"category": code}) for code in rates_by_group}

    months = sorted(rates_by_group, reverse=True)
    today = timezone.localdate()
    return {month: _RateGroup(format_month_so_far(month, today), {"month": month}) for month in months}


def _build_rate_table_rows(by: str, rates_by_group: dict[Any, RateSet], link_params: LinkParams) -> list[RateTableRow]:
    """Return a named row per group with figures: places in order, months latest first, others largest first."""
    groups = _describe_rate_groups(by, rates_by_group)
    keys = [key for key in groups if key in rates_by_group]
    if by in {"unit", "category"}:
        keys.sort(key=lambda key: (-rates_by_group[key].answered.n, groups[key].name))

    rows = []
    for key in keys:
        link = urlencode(_merge_link_params(link_params, groups[key].params))
        rows.append(RateTableRow(groups[key].name, rates_by_group[key], link))
    return rows


def _merge_link_params(current: LinkParams, added: LinkParams) -> LinkParams:
    merged = current | added
    if "month" in merged:
        merged.pop("span", None)
    return merged


@declare_page_access(everybody=True)
def show_public_performance_rates(request: Request) -> HttpResponse:
    """Show the answered, solved and satisfied rates, with a table by community, unit, category or month."""
    now = timezone.now()
    scope, link_params = parse_rate_scope(request, now)
    by = request.GET.get("by", "")
    if by not in GROUPINGS:
        by = "community"

    minimum_sample = rates.get_minimum_sample_size(to_local_date(now))
    rates_by_group = rates.compute_rates_by_group(by, scope, now=now, least=minimum_sample)
    table_rows = _build_rate_table_rows(by, rates_by_group, link_params)
    context = {
        "three": rates.compute_performance_rates(scope, now=now, least=minimum_sample).list_rates_with_kinds(),
        "link": urlencode(link_params),
        "page": Paginator(table_rows, ROWS).get_page(request.GET.get("page")),
        "of_what": _describe_rate_filters(scope),
        "month": format_month_so_far(scope.months[0], to_local_date(now)) if "month" in link_params else "",
        "span": link_params.get("span"),
        "spans": SPANS,
        "by": by,
        "groups": GROUPS,
        "least": minimum_sample,
    }
    return render(request, "voice/rates.html", context)


@declare_page_access(everybody=True)
def show_rounds_counted_in_rate(request: Request) -> HttpResponse:
    """List the handling rounds of matters that are counted in one figure of the performance rates page."""
    now = timezone.now()
    scope, link_params = parse_rate_scope(request, now)
    rate_kind = RateKind.ANSWERED
    if request.GET.get("rate") in set(RateKind):
        rate_kind = RateKind(request.GET["rate"])

    part = request.GET.get("part", "")
    if part not in PARTS:
        part = "all"

    rounds = rates.list_rounds_counted_in_rate(rate_kind, part, scope, now=now)
    earliest_month = scope.months[-1]
    latest_month = scope.months[0]
    context = {
        "page": DeepPaginator(rounds, ROWS).get_page(request.GET.get("page")),
        "which": str(rate_kind),
        "part": part,
        "parts": PARTS,
        "of_what": _describe_rate_filters(scope),
        "months": [format_month_so_far(month, to_local_date(now)) for month in (earliest_month, latest_month)],
        "link": urlencode(link_params),
        "now": now,
    }
    return render(request, "voice/rate_rows.html", context)
