"""The page of one round: how far each grid has come, and the table in which answers are typed."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import datetime
from functools import cached_property, partial
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.db.models import Count, Q, QuerySet, Value
from django.http import Http404, HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.http import urlencode
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.rounds.actions.attempts import record_stop_met, record_stop_outcomes
from mulin.apps.rounds.actions.corrections import withdraw_attempt
from mulin.apps.rounds.desk.columns import MET, RoundColumns, name_outcomes
from mulin.apps.rounds.desk.printing import render_sheet
from mulin.apps.rounds.desk.round_actions import build_round_actions
from mulin.apps.rounds.desk.rounds import TITLE
from mulin.apps.rounds.forms.door import VisitForm
from mulin.apps.rounds.forms.rounds import StopOutcomeForm
from mulin.apps.rounds.models import ROUND_PERMISSION, Round, Stop
from mulin.apps.rounds.policies import PAPER, RESULTS
from mulin.apps.rounds.queries.doors import read_channel, read_day
from mulin.apps.rounds.queries.stops import list_stops_left_since, load_people_at_stops, select_stops
from mulin.core import gate, parsing
from mulin.core.access.grid_workers import get_grid_worker_names
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import Disclosure
from mulin.core.i18n.language import format_short_date
from mulin.core.places.grid_filters import GridListing
from mulin.core.places.grids import NO_GRID, get_grid_title
from mulin.core.places.list_filters import build_door_search
from mulin.core.refusals import Refusal
from mulin.core.web.charts import render_meter
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import refusal_as_message
from mulin.core.workbench import (
    Action,
    BulkAction,
    ChoiceFilter,
    Export,
    Link,
    Listing,
    ListTab,
    build_any_choice_filter,
    serve_list,
)
from mulin.core.workbench.list_request import ListRequest

EXPORTED = gettext_noop("导出走访或电话名单")
HOMES = ["person__place", "place", "noted_place"]
_ALL = ""  # in place of a state: all stops
STATES = {
    "open": Q(is_open=True),
    "missed": Q(is_open=True, outcome__in=(Stop.Outcome.MISSED, Stop.Outcome.UNANSWERED)),
    "done": Q(is_open=False),
    "review": Q(has_conflict=True) | Q(receipt_count__gt=1),
}


@dataclass(frozen=True)
class GridProgress:
    """How far one grid has come. Grids stand in their own order, and are never ranked."""

    title: str
    done: int
    total: int
    url: str
    is_current: bool

    @property
    def meter(self) -> str:
        """The bar of the share that is done."""
        return render_meter(100 * self.done // self.total, "meter--wide")


def _list_states(*, is_open: bool, outcome: str, has_conflict: bool, receipt_count: int) -> list[str]:
    """Return the states under which a stop is counted.

    These are the keys of `STATES` whose filters match it, and `_ALL`, "tried" and "received" (a handout).
    """
    states = [_ALL, "open" if is_open else "done"]
    # A stop without an outcome was never tried, so it has no answers and thus no conflict or receipt.
    if not outcome:
        return states

    states.append("tried")
    # A stop that was tried and is still open was either partly answered, or else MISSED or UNANSWERED.
    if is_open and outcome != Stop.Outcome.PARTIAL:
        states.append("missed")
    if has_conflict or receipt_count > 1:
        states.append("review")
    if receipt_count > 0:
        states.append("received")
    return states


def _list_exported_people(stops: QuerySet[Stop]) -> Iterator[UUID]:
    for people in load_people_at_stops(list(stops)).values():
        yield from (person.uuid for person in people)


class RoundPage:
    """A round as one request asks for it."""

    def __init__(self, request: Request, round_: Round, now: datetime) -> None:
        self.request = request
        self.viewer = request.viewer
        self.round = round_
        self.now = now
        # The sheet of an earlier day also has those who have died or left since; a sheet to print does not.
        paper_day = None if "print" in request.GET else read_day(request.GET)
        self.left_since = list_stops_left_since(round_, paper_day) if paper_day else set[int]()
        purpose = PAPER if self.left_since else RESULTS
        self.stops = select_stops(self.viewer, purpose, left_since=self.left_since).filter(round=round_)
        self.grids = GridListing(request, ROUND_PERMISSION, "path")
        self.grids.grids = [grid for grid in self.grids.grids if grid.place_path == round_.place_path]
        # The parameters that the page's own links pass on.
        self.kept_query = {name: request.GET[name] for name in ("grid", "day", "how") if request.GET.get(name)}

    @cached_property
    def _listed_grid_values(self) -> dict[int, str]:
        return {grid.pk: str(grid.uuid) for grid in self.grids.grids}

    def _find_grid_value(self, path: str) -> str:
        """Return the grid filter's value for a stop: its grid's uuid, or `NO_GRID` if it is in no listed grid."""
        grid = self.grids.map.find_grid(path) if path else None
        return self._listed_grid_values.get(grid.pk, NO_GRID) if grid else NO_GRID

    @cached_property
    def counts_by_grid(self) -> dict[str, Counter[str]]:
        """The number of stops in each state, for each value of the grid filter."""
        # The database counts the stops that agree in these columns. A stop's path is needed only to find its grid,
        # so without grids a constant takes its place, and far fewer groups come back.
        path_column = "path" if self.grids.grids else Value("")
        columns: Any = (path_column, "is_open", "outcome", "has_conflict", "receipt_count")
        stop_groups = self.stops.values_list(*columns).annotate(stop_count=Count("pk"))

        counts = defaultdict[str, Counter[str]](Counter)
        for path, is_open, outcome, has_conflict, receipt_count, stop_count in stop_groups:
            grid_counts = counts[self._find_grid_value(path)]
            states = _list_states(
                is_open=is_open, outcome=outcome, has_conflict=has_conflict, receipt_count=receipt_count
            )
            for state in states:
                grid_counts[state] += stop_count
        return counts

    def count_stops(self, grid_values: Sequence[str] = ()) -> Counter[str]:
        """Return the number of stops in each state, in some grids or in all."""
        total = Counter[str]()
        for grid_value, grid_counts in self.counts_by_grid.items():
            if not grid_values or grid_value in grid_values:
                total += grid_counts
        return total

    def _build_url(self, **changes: str) -> str:
        parameters = {name: value for name, value in (self.kept_query | changes).items() if value}
        return f"?{urlencode(parameters)}"

    def list_grid_progress(self) -> list[GridProgress]:
        """Return the progress of each grid that has stops, unless there is only one."""
        workers = get_grid_worker_names(self.grids.grids, to_local_date(self.now))
        titles = {}
        for grid in self.grids.grids:
            title_parts = (get_grid_title(grid), workers.get(grid.pk))
            titles[str(grid.uuid)] = " · ".join(part for part in title_parts if part)
        titles[NO_GRID] = _("未划入网格")

        progress = []
        for grid_value, title in titles.items():
            if grid_counts := self.counts_by_grid.get(grid_value):
                is_current = self.request.GET.getlist("grid") == [grid_value]
                url = self._build_url(grid="" if is_current else grid_value)  # the current one's link clears the filter
                progress.append(GridProgress(title, grid_counts["done"], grid_counts[_ALL], url, is_current))
        return progress if len(progress) > 1 else []

    def _describe_progress(self) -> str:
        counts = self.count_stops()
        values = {"done": counts["done"], "total": counts[_ALL], "unit": self.round.get_target_display()}
        parts = [self.round.get_kind_display(), _("已完成 %(done)s / %(total)s %(unit)s") % values]
        if self.round.kind == Round.Kind.HANDOUT:
            parts.append(_("已领取 %(n)s") % {"n": counts["received"]})
        return " · ".join([*parts, _("%(day)s截止") % {"day": format_short_date(self.round.due_on)}])

    def _build_bulk_action(self, stops: list[Stop]) -> Action:
        query = self.request.GET
        return Action(
            _("登记结果"),
            lambda form: record_stop_outcomes(
                stops=stops, channel=read_channel(query), by=self.viewer, now=self.now, **form.cleaned_data
            ),
            partial(
                StopOutcomeForm,
                outcomes=name_outcomes(self.round),
                initial={"day": read_day(query) or to_local_date(self.now)},
            ),
            note=_("已完成的对象不受影响。"),
        )

    def _list_next_steps(self) -> list[Link]:
        """Return the links to what remains to be done, in the order of the work."""
        if self.round.kind == Round.Kind.PAIRING:
            return [Link(_("结对方案"), reverse("care:runs"), "hand-heart")]

        steps = []
        if not self.round.closed_at and self.count_stops()["open"]:
            doors_url = reverse("rounds:doors", query={**self.kept_query, "round": self.round.uuid})
            steps.append(Link(_("开始上门"), doors_url, "door-open"))
        if self.round.form_url:
            steps.append(Link(_("导出上级表格"), self.round.form_url, "download"))
        return steps

    def build_listing(self) -> Listing:
        """Return the table."""
        columns = RoundColumns(self.request, self.round, self.now, self.left_since)
        total_counts = self.count_stops()
        chosen_grids = [value for value in self.request.GET.getlist("grid") if value]
        counts = self.count_stops(chosen_grids)
        state_labels = {"open": _("待完成"), "missed": _("未联系上"), "done": _("已完成"), "review": _("待核实")}
        tab_labels = {_ALL: _("全部"), **state_labels}
        if not counts["review"]:
            del tab_labels["review"]
        tabs = [ListTab(label, self._build_url(state=state), counts[state]) for state, label in tab_labels.items()]

        next_steps = self._list_next_steps()
        stops = self.stops.select_related(*HOMES).defer(*(f"{home}__shape" for home in HOMES))
        return Listing(
            title=self.round.title,
            subtitle=self._describe_progress(),
            parent=Link(TITLE, reverse("rounds:list")),
            rows=stops.order_by("pk"),
            prepare=columns.build_rows,
            views=tabs,
            filters=[
                build_door_search(_("姓名或门牌"), ["person__name"], doors=HOMES),
                ChoiceFilter(
                    "state", _("状态"), state_labels.items(), apply=build_any_choice_filter(lambda state: STATES[state])
                ),
                self.grids.build_filter(counts=False),
            ],
            columns=columns.list_columns(),
            key="uuid",
            bulk={"note": BulkAction(_("登记结果"), self._build_bulk_action, icon="check")},
            actions=build_round_actions(
                self.round, self.viewer, self.now, waiting=total_counts["open"], tried=total_counts["tried"]
            ),
            primary=next_steps[0] if next_steps else "",
            links=next_steps[1:],
            export=Export(lambda stops: Disclosure(_list_exported_people(stops), "dealings", EXPORTED)),
            empty=_("名单中的居民均已不在此居住。"),
        )

    def build_context(self, listing: Listing) -> dict[str, object]:
        """Return what stands above the table."""
        round_ = self.round
        menu = [(f"?do={name}", action.label) for name, action in listing.actions.items() if action.offered]
        # Both links go right after the first action.
        if round_.takes_replies or round_.link_code:
            menu.insert(1, (reverse("rounds:link", args=[round_.uuid]), _("请居民自填")))
        if round_.kind != Round.Kind.FORM:
            menu.insert(1, (reverse("rounds:new", args=[round_.kind], query={"repeat": round_.uuid}), _("发起新一轮")))

        replies = list(round_.replies.order_by("-needs_help", "pk").values_list("uuid", flat=True))
        return {
            "round": round_,
            "count": self.count_stops(),
            "menu": menu,
            "grids": self.list_grid_progress(),
            "replies": replies,
            "paper_day": read_day(self.request.GET),
            "paper_form": VisitForm(initial={"day": read_day(self.request.GET), "how": read_channel(self.request.GET)}),
        }

    def submit_outcome(self) -> HttpResponse:
        """Note the result that a row's button names, or with an empty one take the row's last result back."""
        request = self.request
        query = request.GET.copy()
        # `pop` returns all values of a parameter, and keeps it out of the URL that is redirected to.
        stop_uuid = parsing.parse_uuid(query.pop("stop")[-1])
        outcome = query.pop("outcome", [""])[-1]

        stop = self.stops.filter(uuid=stop_uuid).first() if stop_uuid else None
        if stop is None:
            messages.warning(request, _("该居民已不在名单中。"))
        else:
            with refusal_as_message(request, messages.WARNING):
                result = self._record_outcome(stop, outcome) if outcome else self._withdraw_last_attempt(stop)
                messages.success(
                    request, _("%(act)s：%(subject)s") % {"act": stop.person or stop.home, "subject": result}
                )
        return redirect(f"{request.path}?{query.urlencode()}".removesuffix("?"))

    def _withdraw_last_attempt(self, stop: Stop) -> str:
        last_attempt = stop.attempts.order_by("pk").last()
        if last_attempt is None:
            raise Refusal(_("该行没有可撤回的记录。"))

        remarks = withdraw_attempt(attempt=last_attempt, by=self.viewer, now=self.now)
        return " ".join([_("已撤回"), *remarks])

    def _record_outcome(self, stop: Stop, outcome: str) -> str:
        """Record a stop's outcome, and return the words that tell the worker what was recorded."""
        query = self.request.GET
        if outcome == MET:
            record_stop_met(stop=stop, day=read_day(query), channel=read_channel(query), by=self.viewer, now=self.now)
            return self.round.met_label

        was_recorded = record_stop_outcomes(
            stops=[stop],
            outcome=outcome,
            day=read_day(query),
            channel=read_channel(query),
            by=self.viewer,
            now=self.now,
        )
        if not was_recorded:
            return _("已登记为“联系上了”，未作改动")
        return str(name_outcomes(self.round).get(outcome, ""))

    def redirect_to_assessment(self) -> HttpResponse:
        """Lead to the assessment of a candidate for pairing, also with a form that was filled in here."""
        stop_uuid = parsing.parse_uuid(self.request.GET["assess"])
        stop = self.stops.filter(uuid=stop_uuid).first() if stop_uuid else None
        if stop is None or stop.person is None:
            raise Http404
        url = reverse("care:assess", args=[stop.person.uuid], query={"back": self.request.path})
        return redirect(url, preserve_request=self.request.method == "POST")


@declare_page_access(verb=ROUND_PERMISSION, post=True)
def show_round(request: Request, uuid: UUID) -> HttpResponse:
    """Show a round's table or its sheet for printing, or serve one of its actions."""
    round_ = gate.get_visible_or_404(Round.objects.all(), request.viewer, "read", uuid=uuid)
    page = RoundPage(request, round_, timezone.now())
    if request.method == "POST" and "stop" in request.GET:
        return page.submit_outcome()
    if "assess" in request.GET:
        return page.redirect_to_assessment()

    listing = page.build_listing()
    if "print" in request.GET:
        open_stops: Any = ListRequest(request, listing).select_rows(page.stops.filter(STATES["open"]))
        return render_sheet(request, open_stops)
    return serve_list(request, listing, "rounds/round.html", page.build_context(listing))
