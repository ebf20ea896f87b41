"""The public rates page (办得怎么样): the three rates in plain words, and the rounds behind each figure."""

from __future__ import annotations

import uuid
from datetime import date, datetime
from typing import Any, NamedTuple

from django.core.paginator import Paginator
from django.http import HttpResponse
from django.shortcuts import render
from django.utils import dateformat, timezone
from django.utils.http import urlencode
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.voice.queries import categories, rates
from mulin.apps.voice.queries.pagination import DeepPaginator
from mulin.apps.voice.queries.rates import GROUPINGS, PARTS, RateScope, RateSet
from mulin.apps.voice.rules.month import Month
from mulin.apps.voice.rules.rates import RateKind, list_months_backwards_from
from mulin.core.dates import to_local_date
from mulin.core.groups.models import Group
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


class RateTableRow(NamedTuple):
    """A row of the rates table: its name, its three rates, and the query string that filters to it."""

    name: str
    three: RateSet
    link: str


def format_month_name(month: int) -> str:
    """Format a month number such as 202611 as a localised name, such as 2026年11月."""
    return dateformat.format(date(month // 100, month % 100, 1), _("Y年n月"))


def get_current_month(now: datetime) -> int:
    """Return the local month as a number such as 202611."""
    return int(f"{to_local_date(now):%Y%m}")


def build_recent_months_scope(now: datetime, span: int = 3) -> RateScope:
    """Return a rate scope of the last `span` months, including the current one, for all places."""
    return RateScope(tuple(list_months_backwards_from(get_current_month(now), span)))


def parse_month_parameter(text: str) -> int:
    """Parse a month parameter such as 202611, or return 0 if it is invalid."""
    known = text.isascii() and text.isdecimal() and len(text) == 6
    return int(text) if known and text[:4] >= "2000" and 1 <= int(text[4:]) <= 12 else 0


def _clean_uuid_parameter(text: str) -> str:
    try:
        return str(uuid.UUID(text))
    except ValueError:
        return ""


def parse_rate_scope(request: Request, now: datetime) -> tuple[RateScope, LinkParams]:
    """Return the rate scope that a request's query asks for, and the same as link parameters."""
    get = request.GET
    span = int(get["span"]) if get.get("span") in {str(span) for span in SPANS} else 3
    month = parse_month_parameter(get.get("month", ""))
    wanted = {
        "place": clean_public_place_path(get.get("place", "")),
        "unit": _clean_uuid_parameter(get.get("unit", "")),
        "category": get.get("category", "")[:40].replace("\x00", ""),
    }
    told = bool(month and get.get("report"))  # as the report of that month says it
    until = Month(month).end if told and Month(month).end <= now else None
    narrow = RateScope((month,) if month else build_recent_months_scope(now, span).months, until=until, **wanted)
    kept: LinkParams = {name: value for name, value in wanted.items() if value} | ({"report": 1} if told else {})
    return narrow, kept | ({"month": month} if month else {"span": span})


def _describe_rate_filters(narrow: RateScope) -> list[str]:
    """Return the names of the place, unit and category to which the rates are restricted."""
    found: list[str] = []
    if narrow.place:
        found += [place.title for place in Place.objects.filter(path=narrow.place)]
    if narrow.unit:
        found += [unit.title for unit in Group.objects.filter(uuid=narrow.unit)]
    if narrow.category:
        found.append(categories.get_category_name(narrow.category))
    return found


def _build_rate_table_rows(by: str, found: dict[Any, RateSet], chosen: LinkParams) -> list[RateTableRow]:
    """Return a named row per group with figures: places in order, months latest first, others largest first."""
    names: dict[Any, tuple[str, LinkParams]]
    if by == "community":
        names = {place.path: (place.title, {"place": place.path}) for place in list_communities()}
    elif by == "unit":
        units = Group.objects.filter(pk__in=found)
        names = {unit.pk: (unit.title, {"unit": str(unit.uuid)}) for unit in units}
    elif by == "category":
        names = {code: (categories.get_category_name(code), {"category": code}) for code in found}
    else:
        names = {month: (format_month_name(month), {"month": month}) for month in sorted(found, reverse=True)}
    order = [key for key in names if key in found]
    if by in {"unit", "category"}:
        order.sort(key=lambda key: (-found[key].answered.n, names[key][0]))
    return [
        RateTableRow(names[key][0], found[key], urlencode(_merge_link_params(chosen, names[key][1]))) for key in order
    ]


def _merge_link_params(chosen: LinkParams, more: LinkParams) -> LinkParams:
    both = chosen | more
    if "month" in both:
        both.pop("span", None)
    return both


@declare_page_access(everybody=True)
def show_public_performance_rates(request: Request) -> HttpResponse:
    """Show the answered, solved and satisfied rates, with a table by community, unit, category or month."""
    now = timezone.now()
    narrow, chosen = parse_rate_scope(request, now)
    by = request.GET.get("by", "")
    by = by if by in GROUPINGS else "community"
    least = rates.get_minimum_sample_size(to_local_date(now))
    lines = _build_rate_table_rows(by, rates.compute_rates_by_group(by, narrow, now=now, least=least), chosen)
    context = {
        "three": rates.compute_performance_rates(narrow, now=now, least=least).list_rates_with_kinds(),
        "link": urlencode(chosen),
        "page": Paginator(lines, ROWS).get_page(request.GET.get("page")),
        "of_what": _describe_rate_filters(narrow),
        "month": format_month_name(narrow.months[0]) if "month" in chosen else "",
        "span": chosen.get("span"),
        "spans": SPANS,
        "by": by,
        "groups": GROUPS,
        "least": least,
    }
    return render(request, "voice/rates.html", context)


@declare_page_access(everybody=True)
def show_rounds_counted_in_rate(request: Request) -> HttpResponse:
    """List the handling rounds of matters that are counted in one figure of the performance rates page."""
    now = timezone.now()
    narrow, chosen = parse_rate_scope(request, now)
    which = RateKind(request.GET["rate"]) if request.GET.get("rate") in {*RateKind} else RateKind.ANSWERED
    part = request.GET.get("part", "")
    part = part if part in PARTS else "all"
    context = {
        "page": DeepPaginator(rates.list_rounds_counted_in_rate(which, part, narrow, now=now), ROWS).get_page(
            request.GET.get("page")
        ),
        "which": str(which),
        "part": part,
        "parts": PARTS,
        "of_what": _describe_rate_filters(narrow),
        "months": [format_month_name(month) for month in (narrow.months[-1], narrow.months[0])],
        "link": urlencode(chosen),
        "now": now,
    }
    return render(request, "voice/rate_rows.html", context)
