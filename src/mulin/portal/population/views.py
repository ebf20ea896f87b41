"""The page of population change: the sum for everybody and for one group, and the residents behind a figure."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import date, timedelta
from typing import Any

from django.contrib import messages
from django.http import HttpResponse, QueryDict
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.dates import choose_default_month, last_day_of_month, shift_month
from mulin.core.exports.disclosure import NOBODY
from mulin.core.exports.list_download import build_spreadsheet_response
from mulin.core.gate import Viewer
from mulin.core.people.facts import YES, Condition, Selection
from mulin.core.people.population import READ, Balance, Population
from mulin.core.people.queries.mark_kinds import list_visible_resident_mark_kinds
from mulin.core.people.rules.choices import HukouKind
from mulin.core.people.rules.population import DECREASES, INCREASES, Term
from mulin.core.places.grids import build_grid_choices, list_grids
from mulin.core.places.queries import list_permitted_communities
from mulin.core.practices.state import get_feature_switches
from mulin.core.refusals import Refusal
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import serve_list
from mulin.core.workbench.action_pages import Text
from mulin.core.worklog.periods import MONTH, QUARTER, YEAR, Period, get_period_of_day, parse_requested_period
from mulin.portal.population.outdated_forms import FormNotice, list_form_notices
from mulin.portal.population.people import build_resident_listing

TITLE = gettext_lazy("人口变动")
_OFFERED_MONTHS = 13
_SUM = (Term.OPENING, *INCREASES, *DECREASES, Term.CLOSING)
_SIGNS = dict.fromkeys(INCREASES, "+") | dict.fromkeys(DECREASES, "−") | {Term.CLOSING: "="}
_END_LABELS = {  # of the start and the end, by the unit of the period
    MONTH: {Term.OPENING: gettext_lazy("上月末"), Term.CLOSING: gettext_lazy("本月末")},
    QUARTER: {Term.OPENING: gettext_lazy("上季末"), Term.CLOSING: gettext_lazy("本季末")},
    YEAR: {Term.OPENING: gettext_lazy("上年末"), Term.CLOSING: gettext_lazy("本年末")},
}
Choices = list[tuple[str, Text]]


@dataclass(frozen=True)
class _Figure:
    sign: str
    label: Text
    number: int
    url: str
    is_current: bool


def _to_query(*conditions: Condition) -> str:
    return Selection(conditions).to_query().urlencode()


def _list_area_choices(viewer: Viewer) -> Choices:
    communities = list(list_permitted_communities(viewer, READ, ended=True))
    grids = list_grids(viewer)
    choices: Choices = [("", communities[0].title if len(communities) == 1 else _("全部社区"))]
    if len(communities) > 1:
        choices += [(_to_query(Condition("community", (place.path,))), place.title) for place in communities]
    return choices + [(_to_query(Condition("grid", (uuid,))), name) for uuid, name in build_grid_choices(grids)]


def _list_group_choices(viewer: Viewer) -> Choices:
    flags = [kind for kind in list_visible_resident_mark_kinds(viewer) if kind.is_flag]
    return [
        ("", _("不选标签")),
        *((_to_query(Condition(f"mark.{kind.code}", (YES,))), kind.title) for kind in flags),
        (_to_query(Condition("hukou", (HukouKind.NEWCOMER.value,))), HukouKind.NEWCOMER.label),
        (_to_query(Condition.between("age", 60, None)), _("60 岁及以上")),
        (_to_query(Condition.between("age", 80, None)), _("80 岁及以上")),
    ]


def _format_period_value(period: Period) -> str:
    return f"{period.first}..{period.last}"


class _PopulationPage:
    """One request for the page. Building it raises a `Refusal` for a period or a condition that cannot be used."""

    def __init__(self, request: Request) -> None:
        self.request = request
        self.viewer = request.viewer
        self.population = Population(request.viewer, timezone.now())
        self.today = self.population.today
        self.area = Selection.from_query(request.GET.get("area", "")).conditions
        self.group = Selection.from_query(request.GET.get("group", "")).conditions
        self.period = self._read_period()

        self.everybody = self._compute_balance(self.period, self.area)
        self.of_group = self._compute_balance(self.period, (*self.area, *self.group)) if self.group else None
        # The list is of the group, unless a figure for everybody was chosen beside it.
        self.listed = self.everybody if "all" in request.GET else self.of_group or self.everybody
        self.terms = [term for term in Term if term in request.GET.getlist("term")] or [self._choose_default_term()]

    def _compute_balance(self, period: Period, conditions: Sequence[Condition]) -> Balance:
        return self.population.compute_balance(period.first, period.last, conditions)

    def _read_period(self) -> Period:
        """Return the period of `?from=&to=`, or of the drop-down's `?days=first..last`."""
        query = self.request.GET
        first, _dots, last = query.get("days", "").partition("..")
        days = {"from": query.get("from") or first, "to": query.get("to") or last}
        if any(days.values()):
            return parse_requested_period(days, self.today)

        def has_residents(month: date) -> bool:
            balance = self.population.compute_balance(month, last_day_of_month(month), self.area)
            return bool(balance.count(Term.CLOSING))

        return get_period_of_day(choose_default_month(self.today, has_residents), MONTH)

    def _choose_default_term(self) -> Term:
        changes = (term for term in (*INCREASES, *DECREASES) if self.listed.count(term))
        return next(changes, Term.CLOSING)

    def _get_label(self, term: Term) -> Text:
        if term == Term.CLOSING and self.period.last >= self.today:
            return _("现有")
        return _END_LABELS.get(self.period.unit, {}).get(term, term.label)

    def _build_url(self, period: Period, **parameters: str) -> str:
        query = QueryDict(mutable=True)
        chosen = {"area": _to_query(*self.area), "group": _to_query(*self.group)}
        query.update({name: value for name, value in (period.query | chosen | parameters).items() if value})
        return f"{self.request.path}?{query.urlencode()}"

    def _build_figure(self, balance: Balance, term: Term) -> _Figure:
        is_beside_group = self.of_group is not None and balance is self.everybody
        url = self._build_url(self.period, term=term.value, all="1" if is_beside_group else "")
        is_current = balance is self.listed and term in self.terms
        return _Figure(_SIGNS.get(term, ""), self._get_label(term), balance.count(term), f"{url}#people", is_current)

    def _build_sum(self, balance: Balance) -> dict[str, Any]:
        left_out = {term for term in (Term.ENTERED, Term.REMOVED) if not balance.count(term)}
        if not balance.group:
            left_out |= {Term.GAINED, Term.LOST}
        households, _without_door = self.population.count_households(balance, Term.CLOSING)
        return {
            "title": self.population.describe(balance.group) or _("全部居民"),
            "figures": [self._build_figure(balance, term) for term in _SUM if term not in left_out],
            "end": self._get_label(Term.CLOSING),
            "households": households,
            "lacks_erased_households": balance.erased[Term.CLOSING] > 0,
            "moved_within": self._build_figure(balance, Term.MOVED_WITHIN),
            "form_notices": self._list_form_notices(balance),
            "has_undated": bool(balance.count(Term.ENTERED, Term.REMOVED)),
        }

    def _list_form_notices(self, balance: Balance) -> list[FormNotice]:
        is_narrowest = balance is (self.of_group or self.everybody)
        return list_form_notices(self.population, balance) if is_narrowest and self._get_forms_url() else []

    def _list_period_choices(self) -> Choices:
        months = [get_period_of_day(shift_month(self.today, -back), MONTH) for back in range(_OFFERED_MONTHS)]
        quarters = [get_period_of_day(month.first, QUARTER) for month in months]
        years = [get_period_of_day(month.first, YEAR) for month in months]
        periods = dict.fromkeys([*months, *quarters, *years, self.period])
        return [(_format_period_value(period), period.title) for period in periods]

    def _add_current_choice(self, choices: Choices, conditions: Sequence[Condition]) -> Choices:
        """Return a drop-down's choices with the present one, which a link from a form may have set."""
        value = _to_query(*conditions)
        return choices if value in dict(choices) else [*choices, (value, self.population.describe(conditions))]

    def _build_neighbour_urls(self) -> dict[str, str]:
        period = self.period
        urls = {}
        if period.previous:
            urls["previous_url"] = self._build_url(period.previous)
        if period.unit and period.last < self.today:
            urls["next_url"] = self._build_url(get_period_of_day(period.last + timedelta(days=1), period.unit))
        return urls

    def _get_forms_url(self) -> str:
        url = reverse("sheets:forms")
        is_offered = self.viewer.can_somewhere("people.edit") and get_feature_switches().should_show_link(
            url, self.request
        )
        return url if is_offered else ""

    def _describe_erased(self) -> str:
        """Return why the list is shorter or longer than its figure, or ""."""
        count = sum(self.listed.erased[term] for term in self.terms)
        if count < 0:
            return _("名单比人数多 %(n)s 条：部分搬迁记录已过保存期限，名单按现有档案列出。") % {"n": -count}
        return _("另有 %(n)s 条记录已删除，只计入人数。") % {"n": count} if count else ""

    @property
    def list_title(self) -> str:
        """The heading of the list, which also names its file."""
        labels = _("、").join(str(self._get_label(term)) for term in self.terms)
        return " ".join(filter(None, (self.period.title, self.population.describe(self.listed.group), labels)))

    def build_context(self) -> dict[str, Any]:
        """Return what the template shows above the list."""
        return {
            "title": TITLE,
            "period": self.period,
            "period_title": self.period.format_title_so_far(self.today),
            "period_choices": self._list_period_choices(),
            "days": _format_period_value(self.period),
            "area_choices": self._add_current_choice(_list_area_choices(self.viewer), self.area),
            "area": _to_query(*self.area),
            "group_choices": self._add_current_choice(_list_group_choices(self.viewer), self.group),
            "group": _to_query(*self.group),
            "limits": self.population.list_limits(self.of_group or self.everybody),
            "erased_note": self._describe_erased(),
            "sums": [self._build_sum(balance) for balance in (self.everybody, self.of_group) if balance],
            "figures_url": self._build_url(self.period, figures="1"),
            "forms_url": self._get_forms_url(),
            **self._build_neighbour_urls(),
        }

    def iter_figure_rows(self) -> Iterator[list[object]]:
        """Yield the figures as a table, with what they cannot know as a remark."""
        terms = (*_SUM, Term.MOVED_WITHIN)
        yield [_("开始日期"), _("结束日期"), _("范围"), _("统计对象"), *(str(term.label) for term in terms), _("备注")]

        area = self.population.describe(self.area) or str(dict(_list_area_choices(self.viewer))[""])
        days = self.period.first, min(self.period.last, self.today)
        remark = "".join(self.population.list_limits(self.of_group or self.everybody))
        for balance in filter(None, (self.everybody, self.of_group)):
            group = self.population.describe(balance.group) or _("全部居民")
            yield [*days, area, group, *(balance.count(term) for term in terms), remark]


@declare_page_access(verb=READ)
def show_population_change(request: Request) -> HttpResponse:
    """Show or export a period's figures of population change, or the residents behind one of them."""
    try:
        page = _PopulationPage(request)
    except Refusal as refusal:
        messages.warning(request, str(refusal))
        return redirect("population")

    if "figures" in request.GET:
        response = build_spreadsheet_response(request, TITLE, page.iter_figure_rows, discloses=NOBODY)
        if response:
            return response

    listing = build_resident_listing(page.list_title, page.listed, page.terms, request.viewer, page.population.now)
    return serve_list(request, listing, "portal/population.html", page.build_context())
