"""The page of one table (登记表): its rows, and what can be done with the table or with the chosen rows."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime
from functools import cached_property, partial
from itertools import filterfalse
from typing import cast
from uuid import UUID

from django.contrib import messages
from django.db.models import QuerySet
from django.http import Http404, HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone, translation
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.attempts import record_row_met, record_row_outcomes
from mulin.apps.rounds.actions.corrections import withdraw_attempt
from mulin.apps.rounds.actions.following import follows_roll
from mulin.apps.rounds.actions.tables import mark_table_seen
from mulin.apps.rounds.desk.cards import list_cards
from mulin.apps.rounds.desk.column_menus import build_unhide_action, serve_column_menu
from mulin.apps.rounds.desk.columns import MET, TableColumns, name_outcomes
from mulin.apps.rounds.desk.counts import MOST_SHOWN_SUMS, CountStrip
from mulin.apps.rounds.desk.deleted_columns import build_deleted_column_actions
from mulin.apps.rounds.desk.group_link import describe_opening
from mulin.apps.rounds.desk.hand_outs import (
    build_hand_out_action,
    build_hand_out_actions,
    describe_chosen_rows,
    is_action_of_line,
    list_hand_out_lines,
)
from mulin.apps.rounds.desk.matching import build_match_action
from mulin.apps.rounds.desk.number_notes import list_formula_notes, list_left_out_notes
from mulin.apps.rounds.desk.paper_layout import PaperLayout
from mulin.apps.rounds.desk.paper_workbook import render_workbook
from mulin.apps.rounds.desk.periods import PeriodTabs
from mulin.apps.rounds.desk.printed_list import render_printed_list
from mulin.apps.rounds.desk.printing import render_sheet
from mulin.apps.rounds.desk.row_changes import describe_row_changes
from mulin.apps.rounds.desk.row_namer import TableRowNamer
from mulin.apps.rounds.desk.shown_rows import ROW_EXPORT
from mulin.apps.rounds.desk.table_actions import build_table_actions
from mulin.apps.rounds.desk.table_query import JOINED, MENU, STATE_LABELS, TableQuery
from mulin.apps.rounds.desk.tables import TITLE
from mulin.apps.rounds.forms.door import VisitForm
from mulin.apps.rounds.forms.tables import RowOutcomeForm
from mulin.apps.rounds.models import TABLE_PERMISSION, Row, Table
from mulin.apps.rounds.queries.cells import TooManyRows
from mulin.apps.rounds.queries.doors import read_channel, read_day
from mulin.apps.rounds.queries.new_tables import select_new_tables
from mulin.apps.rounds.queries.rows import PENDING, STILL_HERE, WAITING, load_progress
from mulin.apps.rounds.queries.targets import describe_rule
from mulin.core import gate, parsing
from mulin.core.circulars.desk.sending import build_sending_url
from mulin.core.circulars.models import Circular
from mulin.core.circulars.policies import SEND_PERMISSION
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
HAND_OUT = "again"
PRINT = "print"
WORKBOOK = "sheet"  # a value of `save`; the others give the flat files that earlier versions released
MATCH = "match"  # takes one ticked row
# Earlier versions had these in place of 分派: a walk over chosen rows, and visits to those not reached by phone.
FORMER_WALK = "walk"
FORMER_VISIT = "visit"
FORMER_REVIEW = "review"  # earlier versions sent a colleague here to read doubtful words


class TablePage:
    """A table as one request asks for it."""

    def __init__(self, request: Request, table: Table, now: datetime) -> None:
        self.request = request
        self.viewer = request.viewer
        self.table = table
        self.now = now
        self.table_query = TableQuery(request, table, now)
        self.rows = self.table_query.rows
        self.columns = TableColumns(self.table_query)
        self.tabs = PeriodTabs(table, self.viewer, now)
        self.action_name = get_requested_action(request)

    def describe_terms(self) -> str:
        """Return whom the table lists, what for, and how long it is kept."""
        table = self.table
        parts = []
        if self.table_query.is_joined:
            parts.append(_("各社区汇总，仅含各表共有的列"))
            parts += filter(None, [self.table_query.describe_missing()])
        elif rule := describe_rule(table, self.viewer, self.now):
            parts.append(_("名单：%(rule)s") % {"rule": rule})

        parts.append(_("用途：%(purpose)s") % {"purpose": table.purpose_text})
        if table.keep_until and table.review_due_on is None:
            parts.append(_("保存至 %(day)s") % {"day": format_short_date(table.keep_until)})
        else:
            parts.append(_("结束后保存 %(n)s 个月") % {"n": table.keep_months})
        return " · ".join(parts)

    def _build_bulk_action(self, rows: list[Row]) -> Action:
        query = self.request.GET
        return Action(
            _("登记结果"),
            lambda form: record_row_outcomes(
                rows=[row for row in rows if row.hand_out_id],
                channel=read_channel(query),
                by=self.viewer,
                now=self.now,
                **form.cleaned_data,
            ),
            partial(
                RowOutcomeForm,
                outcomes=self.columns.outcomes,
                initial={"day": read_day(query) or to_local_date(self.now)},
            ),
            note=_("已完成的和未分派的行不受影响。"),
        )

    def _build_seen_action(self) -> Action:
        new_tables = select_new_tables(self.viewer).filter(pk=self.table.pk)
        return Action(
            _("已阅"),
            lambda _form: mark_table_seen(table=self.table, by=self.viewer),
            offered=self.table.is_new_to_secretary and new_tables.exists(),
        )

    def _build_actions(self) -> dict[str, Action]:
        """Return the actions on the whole table; the script's requests for cells and rows need none."""
        if self.table_query.is_joined or self.action_name in {SAVE_CELLS, LIST_KEYS, SHOW_ROWS}:
            return {}

        arguments = (self.table, self.viewer, self.now)
        totals = self.table_query.totals
        return {
            "seen": self._build_seen_action(),
            "unhide": build_unhide_action(self.table_query),
            **build_deleted_column_actions(*arguments),
            **self.tabs.build_actions(self.action_name),
            **build_hand_out_actions(self.table_query),
            **build_table_actions(*arguments, tried=totals["tried"], is_over=self.is_over),
        }

    @cached_property
    def listing(self) -> Listing:
        """The table."""
        table_query = self.table_query
        takes_results = not table_query.is_joined and bool(self.columns.outcomes)
        offers_results = takes_results and (table_query.is_editable or self.request.method == "POST")
        rows = table_query.order_rows().select_related(*HOMES, "hand_out").defer(*(f"{home}__shape" for home in HOMES))
        return Listing(
            title=self.table.full_title,
            parent=Link(TITLE, reverse("rounds:list")),
            rows=rows,
            prepare=self.columns.build_rows,
            filters=table_query.filters,
            columns=self.columns.list_columns(),
            key="uuid",
            bulk={"note": BulkAction(_("登记结果"), self._build_bulk_action, icon="check")} if offers_results else {},
            actions=self._build_actions(),
            export=ROW_EXPORT,
            per_page=ROWS_PER_PAGE,
            toolbar="rounds/table_tools.html",
            add_rows=self.columns.store.add_rows if table_query.is_free and not table_query.is_joined else None,
            row_namer=TableRowNamer(table_query) if self.columns.takes_named_rows else None,
        )

    @cached_property
    def is_over(self) -> bool:
        """Whether the table has stopped following the roll, though nobody may have ended it."""
        if self.table.review_due_on or self.table.closed_at or self.table_query.is_free:
            return False
        return not self.table_query.totals["open"] and not follows_roll(self.table, self.now)

    @cached_property
    def next_step(self) -> str:
        """The name of the head's filled button; while rows wait, their hand-out has it."""
        totals = self.table_query.totals
        if totals["open"]:
            return ""
        if self.answer_url and not self.table_query.is_joined:
            return "answer" if totals["all"] else "add"
        if self.table.form_url:
            return "form"
        return "add" if self.table_query.is_free or not totals["all"] else ""

    @cached_property
    def answer_url(self) -> str:
        """The page on which the table is submitted to the office, or for the office that of its circular; or ""."""
        if circular := self.table_query.circular:
            return circular.url
        return self.table.form_url if self.table.form_url.startswith(reverse("circulars:list")) else ""

    @property
    def is_office(self) -> bool:
        """Whether the viewer sends circulars."""
        return self.viewer.can_somewhere(SEND_PERMISSION)

    def list_marked_states(self) -> list[tuple[str, Text, int]]:
        """Return the address, label and count of each kind of row that needs a look, unless it is shown already."""
        totals = self.table_query.totals
        ticked_states = self.request.GET.getlist("state")
        return [
            (self.table_query.build_url({"state": state}), STATE_LABELS[state], totals[state])
            for state in ("missed", "review", "unmatched")
            if totals[state] and state not in ticked_states
        ]

    @property
    def add_url(self) -> str:
        """The address of 新增一行, or "" if no row can be added."""
        if not self.table_query.is_editable:
            return ""
        if self.table.kind == Table.Kind.PAIRING:  # it has no cells, and takes only residents
            return "?do=add"
        return reverse("rounds:row", args=[self.table.uuid])

    def list_menu(self) -> list[tuple[str, Text]]:
        """Return the entries of 更多操作, each after its address."""
        table = self.table
        table_query = self.table_query
        menu: list[tuple[str, Text]] = [(table_query.build_url({"save": "csv", "as_shown": "1"}), _("导出 CSV"))]
        if table_query.is_joined:
            return menu

        if table_query.is_editable and table.kind != Table.Kind.PAIRING:
            menu.append((reverse("rounds:column", args=[table.uuid]), _("新增列")))
            menu.append((reverse("rounds:import", query={"round": table.uuid}), _("用 Excel 更新本表")))
        if table.kind != Table.Kind.FORM:
            menu.append((reverse("rounds:new", args=[table.kind], query={"repeat": table.uuid}), _("复制为新表")))
        if self.is_office and table.can_have_periods:
            menu.append((build_sending_url(Circular.Kind.TABLE, str(table.uuid)), _("下发给各社区")))

        actions = self.listing.actions
        offered_names = [name for name, action in actions.items() if action.is_offered and name not in {"add", "seen"}]
        names = filterfalse(is_action_of_line, offered_names)
        return menu + [(table_query.build_url({"do": name}), actions[name].label) for name in names]

    def build_context(self) -> dict[str, object]:
        """Return what stands around the table; nothing is looked up until a template uses it."""
        query = self.request.GET
        takes_paper = self.table_query.is_editable and not self.table_query.is_free
        is_typing_paper = takes_paper and any(query.get(name) for name in ("paper", "day", "how"))
        paper_values = {"day": self.table_query.paper_day, "how": read_channel(query)}
        return {
            "table": self.table,
            "table_page": self,
            "tabs": self.tabs,
            "table_query": self.table_query,
            "strip": CountStrip(self.table_query, MOST_SHOWN_SUMS),
            "formula_notes": list_formula_notes(self.table_query),
            "list_left_out_notes": partial(list_left_out_notes, self.table_query),
            "list_hand_out_lines": partial(list_hand_out_lines, self.table_query, self.listing.actions),
            "list_cards": partial(list_cards, self.columns),
            "describe_changes": partial(describe_row_changes, self.table, self.viewer, self.now),
            "describe_opening": partial(describe_opening, self.table),
            "replies": self.table.replies.order_by("-needs_help", "pk").values_list("uuid", flat=True),
            "paper_form": VisitForm(initial=paper_values) if is_typing_paper else None,
        }

    def _serve_rows_action(
        self, list_request: ListRequest, rows: QuerySet[Row], action: Action, summary: str = ""
    ) -> HttpResponse:
        subject = ActionSubject(
            title=self.table.title,
            url=list_request.build_url(),
            number=summary,
            parent=self.listing.parent,
            facts="workbench/ticked.html",
            context=lambda: {
                "table_rows": list_request.build_rows(rows[:MAX_ROWS_BESIDE_FORM]),
                "ticked_count": rows.count(),
            },
        )
        return serve_action(self.request, subject, action, self.action_name)

    def _serve_door_sheet(self, rows: QuerySet[Row]) -> HttpResponse:
        if not self.table_query.is_handed_out:
            messages.warning(self.request, _("上门单只列出已分派的行，请先分派。"))
            return redirect(self.request.path)
        return render_sheet(self.request, rows.filter(PENDING | WAITING))

    def serve_chosen_rows(self) -> HttpResponse:
        """Print, export, match or hand out the ticked rows, else the filtered ones, else all."""
        request = self.request
        list_request = ListRequest(request, self.listing)
        has_ticks = TICK in request.GET
        if has_ticks:  # a ticked row counts even if an edit has since taken it out of the filter
            chosen_rows = list_request.filter_selected_rows(self.listing.rows)
            chosen_rows = sort_rows(chosen_rows, list_request.order) if list_request.order else chosen_rows
        else:
            chosen_rows = list_request.select_rows(self.listing.rows)
        rows = cast("QuerySet[Row]", chosen_rows)

        if PRINT in request.GET and not self.table_query.is_free:
            return self._serve_door_sheet(rows)
        if not rows.exists():
            return redirect_for_empty_selection(request, TICK)
        is_file = request.GET.get("save") == WORKBOOK
        if is_file or self.action_name == PRINT:
            layout = PaperLayout(self.table_query, list_request, rows, is_file=is_file)
            return render_workbook(layout) if is_file else render_printed_list(layout)
        if self.table_query.is_joined or (self.table_query.is_free and self.action_name != HAND_OUT):
            raise Http404

        if self.action_name == MATCH:
            action = build_match_action(self.table, self.viewer, self.now, rows[0])
            return self._serve_rows_action(
                list_request, rows, replace(action, alternatives="rounds/row_edit_link.html")
            )

        is_whole = not has_ticks and not list_request.chips
        if self.action_name == FORMER_WALK and is_whole and self.table_query.totals["waiting"]:
            return redirect(reverse("rounds:doors", query={"round": self.table.uuid}))
        if self.action_name == FORMER_VISIT:
            rows = rows.filter(WAITING)

        way = "" if self.action_name == HAND_OUT else Table.Way.VISIT
        action = build_hand_out_action(self.table_query, rows, is_whole=is_whole, way=way)
        summary = describe_chosen_rows(self.table, rows)
        return self._serve_rows_action(list_request, rows.filter(STILL_HERE), action, summary)

    def serve_table(self) -> HttpResponse:
        """Show the table or a column's menu, or serve an action."""
        query = self.request.GET
        if MENU in query:
            return serve_column_menu(self.table_query)
        if query.get("save") == WORKBOOK:
            with translation.override("zh-hans"):  # as every export
                return self.serve_chosen_rows()

        is_door_sheet = PRINT in query and not self.table_query.is_free
        if is_door_sheet or self.action_name in {HAND_OUT, PRINT, MATCH, FORMER_WALK, FORMER_VISIT}:
            return self.serve_chosen_rows()
        return serve_list(self.request, self.listing, "rounds/table.html", self.build_context())

    def submit_outcome(self) -> HttpResponse:
        """Note the result that a row's button names, or with an empty one take the row's last result back."""
        request = self.request
        query = request.GET.copy()
        # `pop` returns all values of a parameter, and keeps it out of the URL that is redirected to.
        row_uuid = parsing.parse_uuid(query.pop("stop")[-1])
        outcome = query.pop("outcome", [""])[-1]

        row = self.rows.filter(uuid=row_uuid).first() if row_uuid else None
        if row is None:
            messages.warning(request, _("该居民已不在名单中。"))
        else:
            with refusal_as_message(request, messages.WARNING):
                result = self._record_outcome(row, outcome) if outcome else self._withdraw_last_attempt(row)
                messages.success(request, _("%(act)s：%(subject)s") % {"act": row.title, "subject": result})
        return redirect(f"{request.path}?{query.urlencode()}".removesuffix("?"))

    def _withdraw_last_attempt(self, row: Row) -> str:
        attempts = load_progress([row])[row.pk].attempts
        last_attempt = max(attempts, key=lambda attempt: attempt.pk, default=None)
        if last_attempt is None:
            raise Refusal(_("该行没有可撤回的记录。"))

        remarks = withdraw_attempt(attempt=last_attempt, by=self.viewer, now=self.now)
        return " ".join([_("已撤回"), *remarks])

    def _record_outcome(self, row: Row, outcome: str) -> str:
        """Record a row's outcome, and return the words that tell the worker what was recorded."""
        query = self.request.GET
        channel = read_channel(query)
        if outcome == MET:
            record_row_met(row=row, day=read_day(query), channel=channel, by=self.viewer, now=self.now)
            return self.table.met_label

        was_recorded = record_row_outcomes(
            rows=[row],
            outcome=outcome,
            day=read_day(query),
            channel=channel,
            by=self.viewer,
            now=self.now,
        )
        if not was_recorded:
            return _("已登记为“联系上了”，未作改动")
        return str(name_outcomes(self.table, row.hand_out).get(outcome, "")) if row.hand_out else _("已保存。")

    def find_url_of_former_page(self) -> str:
        """Return the view that stands for a page of an earlier version, if the address names one."""
        if "changes" in self.request.GET:
            return self.table_query.build_url({"changes": [], "state": "changed"})
        if self.action_name == MATCH and TICK not in self.request.GET:
            return f"{self.request.path}?state=unmatched"
        return self.request.path if self.action_name == FORMER_REVIEW else ""

    def redirect_to_assessment(self) -> HttpResponse:
        """Lead to the assessment of a candidate for pairing, also with a form that was filled in here."""
        row_uuid = parsing.parse_uuid(self.request.GET["assess"])
        row = self.rows.filter(uuid=row_uuid).first() if row_uuid else None
        if row is None or row.person is None:
            raise Http404
        url = reverse("care:assess", args=[row.person.uuid], query={"back": self.request.path})
        return redirect(url, preserve_request=self.request.method == "POST")


@declare_page_access(verb=TABLE_PERMISSION, post=True)
@gather_edits()
def show_table(request: Request, uuid: UUID) -> HttpResponse:
    """Show a table or its sheet for printing, or serve one of its actions."""
    table = gate.get_visible_or_404(Table.objects.all(), request.viewer, "read", uuid=uuid)
    page = TablePage(request, table, timezone.now())
    if url := page.find_url_of_former_page():
        return redirect(url)
    if request.method == "POST" and "stop" in request.GET:
        return page.submit_outcome()
    if "assess" in request.GET:
        return page.redirect_to_assessment()

    try:
        return page.serve_table()
    except TooManyRows as refusal:
        messages.warning(request, str(refusal))
        return redirect(reverse("rounds:round", args=[uuid], query={JOINED: request.GET.get(JOINED, 1)}))
