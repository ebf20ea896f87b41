"""The page of one table (登记表): its rows, and what can be done with the table or with the chosen rows."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime
from functools import cached_property, partial
from typing import cast
from uuid import UUID

from django.contrib import messages
from django.db.models import QuerySet
from django.http import Http404, HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.attempts import record_stop_met, record_stop_outcomes
from mulin.apps.rounds.actions.corrections import withdraw_attempt
from mulin.apps.rounds.actions.following import follows_roll
from mulin.apps.rounds.actions.hand_outs import can_hand_out
from mulin.apps.rounds.actions.rounds import mark_table_seen
from mulin.apps.rounds.desk.cards import list_cards
from mulin.apps.rounds.desk.column_menus import build_unhide_action, serve_column_menu
from mulin.apps.rounds.desk.columns import MET, ROW_EXPORT, RoundColumns, name_outcomes
from mulin.apps.rounds.desk.counts import CountStrip
from mulin.apps.rounds.desk.deleted_columns import build_deleted_column_actions
from mulin.apps.rounds.desk.group_link import describe_opening
from mulin.apps.rounds.desk.hand_outs import build_hand_back_action, build_hand_out_action, redirect_to_walk
from mulin.apps.rounds.desk.matching import build_match_action
from mulin.apps.rounds.desk.printed_list import render_printed_list
from mulin.apps.rounds.desk.printing import render_sheet
from mulin.apps.rounds.desk.round_actions import build_round_actions
from mulin.apps.rounds.desk.rounds import TITLE
from mulin.apps.rounds.desk.row_changes import describe_row_changes, list_row_changes
from mulin.apps.rounds.desk.table_query import JOINED, MENU, TableQuery
from mulin.apps.rounds.forms.door import VisitForm
from mulin.apps.rounds.forms.rounds import StopOutcomeForm
from mulin.apps.rounds.models import ROUND_PERMISSION, Round, Stop
from mulin.apps.rounds.queries.cells import TooManyRows
from mulin.apps.rounds.queries.doors import read_channel, read_day
from mulin.apps.rounds.queries.new_tables import select_new_tables
from mulin.apps.rounds.queries.stops import PENDING, STILL_HERE, WAITING, load_progress
from mulin.apps.rounds.queries.targets import describe_rule
from mulin.core import gate, parsing
from mulin.core.dates import to_local_date
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.people.journal.announcing import gather_edits
from mulin.core.refusals import Refusal
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import refusal_as_message
from mulin.core.workbench import (
    Action,
    ActionSubject,
    BulkAction,
    Link,
    Listing,
    redirect_for_empty_selection,
    serve_action,
    serve_list,
)
from mulin.core.workbench.action_pages import Text, get_requested_action
from mulin.core.workbench.cell_editing import SAVE_CELLS
from mulin.core.workbench.columns import sort_rows
from mulin.core.workbench.further_rows import LIST_KEYS, SHOW_ROWS
from mulin.core.workbench.list_pages import MAX_ROWS_BESIDE_FORM
from mulin.core.workbench.list_request import ListRequest

HOMES = ["person__place", "place", "noted_place"]
ROWS_PER_PAGE = 25
TICK = "id"
# These take the ticked rows, else the filtered ones, else all.
AGAIN = "again"
WALK = "walk"
PRINT = "print"
MATCH = "match"  # takes one ticked row, else all unmatched ones
FORMER_REVIEW = "review"  # earlier versions sent a colleague here to read doubtful words


class RoundPage:
    """A round as one request asks for it."""

    def __init__(self, request: Request, round_: Round, now: datetime) -> None:
        self.request = request
        self.viewer = request.viewer
        self.round = round_
        self.now = now
        self.table = TableQuery(request, round_, now)
        self.stops = self.table.stops
        self.columns = RoundColumns(self.table)
        self.action_name = get_requested_action(request)

    def describe_terms(self) -> str:
        """Return whom the table lists, what for, and until when."""
        round_ = self.round
        parts = []
        if self.table.is_joined:
            parts.append(_("各社区汇总，仅含各表共有的列"))
        elif rule := describe_rule(round_, self.viewer, self.now):
            parts.append(_("名单：%(rule)s") % {"rule": rule})

        parts.append(_("用途：%(purpose)s") % {"purpose": round_.purpose_text})
        if round_.due_on:
            parts.append(_("%(day)s截止") % {"day": format_short_date(round_.due_on)})
        if round_.keep_until:
            parts.append(_("保存至 %(day)s") % {"day": format_short_date(round_.keep_until)})
        else:
            parts.append(_("结束后保存 %(n)s 个月") % {"n": round_.keep_months})
        return " · ".join(parts)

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

    def _build_seen_action(self) -> Action:
        new_tables = select_new_tables(self.viewer).filter(pk=self.round.pk)
        return Action(
            _("已阅"),
            lambda _form: mark_table_seen(round_=self.round, by=self.viewer),
            offered=self.round.is_new_to_secretary and new_tables.exists(),
        )

    def _build_actions(self) -> dict[str, Action]:
        """Return the actions on the whole table; the script's requests for cells and rows need none."""
        if self.table.is_joined or self.action_name in {SAVE_CELLS, LIST_KEYS, SHOW_ROWS}:
            return {}

        arguments = (self.round, self.viewer, self.now)
        totals = self.table.totals
        return {
            "seen": self._build_seen_action(),
            MATCH: build_match_action(*arguments),
            "unhide": build_unhide_action(self.table),
            **build_deleted_column_actions(*arguments),
            "hand_back": build_hand_back_action(*arguments),
            **build_round_actions(*arguments, waiting=totals["pending"], tried=totals["tried"]),
        }

    @cached_property
    def listing(self) -> Listing:
        """The table."""
        table = self.table
        takes_results = not table.is_joined and not table.is_free
        offers_results = takes_results and (table.is_editable or self.request.method == "POST")
        stops = table.order_stops().select_related(*HOMES, "hand_out").defer(*(f"{home}__shape" for home in HOMES))
        return Listing(
            title=self.round.title,
            parent=Link(TITLE, reverse("rounds:list")),
            rows=stops,
            prepare=self.columns.build_rows,
            filters=table.filters,
            columns=self.columns.list_columns(),
            key="uuid",
            bulk={"note": BulkAction(_("登记结果"), self._build_bulk_action, icon="check")} if offers_results else {},
            actions=self._build_actions(),
            export=ROW_EXPORT,
            per_page=ROWS_PER_PAGE,
            toolbar="rounds/table_tools.html",
            add_rows=self.columns.store.add_rows if table.is_free and not table.is_joined else None,
        )

    @property
    def takes_contacts(self) -> bool:
        """Whether the rows can be visited or handed out again."""
        return self.table.is_editable and can_hand_out(self.round)

    @property
    def is_over(self) -> bool:
        """Whether the table has stopped following the roll, though nobody may have ended it."""
        is_past_deadline = self.round.due_on is not None and self.round.due_on < to_local_date(self.now)
        if not is_past_deadline or self.table.is_free or self.table.totals["pending"]:
            return False
        return not follows_roll(self.round, self.now)

    @cached_property
    def next_step(self) -> str:
        """The name of the page's one filled button."""
        totals = self.table.totals
        if self.table.is_free or not totals["all"]:
            return "add"
        if self.round.form_url and not totals["pending"]:
            return "form"
        is_walking = self.round.way == Round.Way.VISIT and totals["waiting"]
        return WALK if is_walking else AGAIN

    @property
    def add_url(self) -> str:
        """The address of 新增一行, or "" if no row can be added."""
        if not self.table.is_editable:
            return ""
        if self.round.kind == Round.Kind.PAIRING:  # it has no cells, and takes only residents
            return "?do=add"
        return reverse("rounds:row", args=[self.round.uuid])

    def list_menu(self) -> list[tuple[str, Text]]:
        """Return the entries of 更多操作, each after its address."""
        round_ = self.round
        table = self.table
        menu: list[tuple[str, Text]] = [(table.build_url({"save": "csv", "as_shown": "1"}), _("导出 CSV"))]
        if table.is_joined:
            return menu

        if table.is_editable and round_.kind != Round.Kind.PAIRING:
            menu.append((reverse("rounds:column", args=[round_.uuid]), _("新增列")))
            menu.append((reverse("rounds:import", query={"round": round_.uuid}), _("用 Excel 更新本表")))
        if self.takes_contacts:
            menu.append((table.build_url({"paper": "1"}), _("补录以往的上门单")))
        if round_.can_be_opened or round_.opened_columns:
            menu.append((reverse("rounds:link", args=[round_.uuid]), _("请居民自填")))
        if round_.kind != Round.Kind.FORM:
            menu.append((reverse("rounds:new", args=[round_.kind], query={"repeat": round_.uuid}), _("复制为新表")))
        if not table.is_free:
            menu.append(("?changes=1", _("名单变动")))

        actions = self.listing.actions
        offered_names = [name for name, action in actions.items() if action.is_offered and name not in {"add", "seen"}]
        return menu + [(table.build_url({"do": name}), actions[name].label) for name in offered_names]

    def build_context(self) -> dict[str, object]:
        """Return what stands around the table; nothing is looked up until a template uses it."""
        query = self.request.GET
        is_typing_paper = self.takes_contacts and any(query.get(name) for name in ("paper", "day", "how"))
        paper_values = {"day": self.table.paper_day, "how": read_channel(query)}
        return {
            "round": self.round,
            "round_page": self,
            "table": self.table,
            "strip": CountStrip(self.table),
            "list_cards": partial(list_cards, self.columns),
            "describe_changes": partial(describe_row_changes, self.round, self.viewer, self.now),
            "describe_opening": partial(describe_opening, self.round),
            "replies": self.round.replies.order_by("-needs_help", "pk").values_list("uuid", flat=True),
            "paper_form": VisitForm(initial=paper_values) if is_typing_paper else None,
        }

    def _serve_rows_action(self, list_request: ListRequest, stops: QuerySet[Stop], action: Action) -> HttpResponse:
        subject = ActionSubject(
            title=self.round.title,
            url=list_request.build_url(),
            parent=self.listing.parent,
            facts="workbench/ticked.html",
            context=lambda: {
                "table_rows": list_request.build_rows(stops[:MAX_ROWS_BESIDE_FORM]),
                "ticked_count": stops.count(),
            },
        )
        return serve_action(self.request, subject, action, self.action_name)

    def serve_chosen_rows(self) -> HttpResponse:
        """Print, walk, match or hand out the ticked rows, else the filtered ones, else all."""
        request = self.request
        list_request = ListRequest(request, self.listing)
        has_ticks = TICK in request.GET
        if has_ticks:  # a ticked row counts even if an edit has since taken it out of the filter
            rows = list_request.filter_selected_rows(self.listing.rows)
            rows = sort_rows(rows, list_request.order) if list_request.order else rows
        else:
            rows = list_request.select_rows(self.listing.rows)
        stops = cast("QuerySet[Stop]", rows)

        if PRINT in request.GET and not self.table.is_free:
            return render_sheet(request, stops.filter(PENDING | WAITING))
        if not stops.exists():
            return redirect_for_empty_selection(request, TICK)
        if self.action_name == PRINT:
            return render_printed_list(self.table, list_request, stops)
        if self.table.is_joined or self.table.is_free:
            raise Http404

        if self.action_name == WALK:
            is_chosen = has_ticks or list_request.selects_all_pages or list_request.chips
            return redirect_to_walk(request, self.round, stops if is_chosen else None)
        if self.action_name == MATCH:
            action = build_match_action(self.round, self.viewer, self.now, stops[0])
            action = replace(action, alternatives="rounds/row_edit_link.html")
        else:
            stops = stops.filter(STILL_HERE)
            action = build_hand_out_action(self.round, stops, self.viewer, self.now)
        return self._serve_rows_action(list_request, stops, action)

    def serve_table(self) -> HttpResponse:
        """Show the table or a column's menu, or serve an action."""
        query = self.request.GET
        if MENU in query:
            return serve_column_menu(self.table)

        is_door_sheet = PRINT in query and not self.table.is_free
        is_match_of_row = self.action_name == MATCH and TICK in query
        if is_door_sheet or is_match_of_row or self.action_name in {AGAIN, WALK, PRINT}:
            return self.serve_chosen_rows()
        return serve_list(self.request, self.listing, "rounds/round.html", self.build_context())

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
                messages.success(request, _("%(act)s：%(subject)s") % {"act": stop.title, "subject": result})
        return redirect(f"{request.path}?{query.urlencode()}".removesuffix("?"))

    def _withdraw_last_attempt(self, stop: Stop) -> str:
        attempts = load_progress([stop])[stop.pk].attempts
        last_attempt = max(attempts, key=lambda attempt: attempt.pk, default=None)
        if last_attempt is None:
            raise Refusal(_("该行没有可撤回的记录。"))

        remarks = withdraw_attempt(attempt=last_attempt, by=self.viewer, now=self.now)
        return " ".join([_("已撤回"), *remarks])

    def _record_outcome(self, stop: Stop, outcome: str) -> str:
        """Record a stop's outcome, and return the words that tell the worker what was recorded."""
        query = self.request.GET
        channel = read_channel(query)
        if outcome == MET:
            record_stop_met(stop=stop, day=read_day(query), channel=channel, by=self.viewer, now=self.now)
            return self.round.met_label

        was_recorded = record_stop_outcomes(
            stops=[stop],
            outcome=outcome,
            day=read_day(query),
            channel=channel,
            by=self.viewer,
            now=self.now,
        )
        if not was_recorded:
            return _("已登记为“联系上了”，未作改动")
        return str(name_outcomes(self.round, stop.way).get(outcome, ""))

    def redirect_to_assessment(self) -> HttpResponse:
        """Lead to the assessment of a candidate for pairing, also with a form that was filled in here."""
        stop_uuid = parsing.parse_uuid(self.request.GET["assess"])
        stop = self.stops.filter(uuid=stop_uuid).first() if stop_uuid else None
        if stop is None or stop.person is None:
            raise Http404
        url = reverse("care:assess", args=[stop.person.uuid], query={"back": self.request.path})
        return redirect(url, preserve_request=self.request.method == "POST")


@declare_page_access(verb=ROUND_PERMISSION, post=True)
@gather_edits()
def show_round(request: Request, uuid: UUID) -> HttpResponse:
    """Show a round's table or its sheet for printing, or serve one of its actions."""
    round_ = gate.get_visible_or_404(Round.objects.all(), request.viewer, "read", uuid=uuid)
    page = RoundPage(request, round_, timezone.now())
    if page.action_name == FORMER_REVIEW:
        return redirect(request.path)
    if request.method == "POST" and "stop" in request.GET:
        return page.submit_outcome()
    if "assess" in request.GET:
        return page.redirect_to_assessment()
    if "changes" in request.GET:
        return list_row_changes(page.table)

    try:
        return page.serve_table()
    except TooManyRows as refusal:
        messages.warning(request, str(refusal))
        return redirect(f"{request.path}?{JOINED}=1")
