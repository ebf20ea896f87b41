"""The staff list of tables, with the three ways to start one."""

from __future__ import annotations

from collections import defaultdict
from dataclasses import replace
from datetime import date, datetime
from functools import partial
from typing import NamedTuple

from django.db.models import Count, Max, OuterRef, Q, QuerySet, Subquery
from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.html import format_html
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, pgettext

from mulin.apps.rounds.desk.table_templates import list_tiles
from mulin.apps.rounds.models import TABLE_PERMISSION, Answer, HandOut, Row, Table
from mulin.apps.rounds.policies import RESULTS
from mulin.apps.rounds.queries.hand_outs import Progress, build_unexpired_filter, count_progress
from mulin.apps.rounds.queries.periods import select_latest_periods
from mulin.apps.rounds.queries.rows import WAITING, select_open_rows, select_rows
from mulin.apps.rounds.rules.column_types import YES_NO
from mulin.apps.rounds.rules.columns import Column, translate_wording
from mulin.apps.rounds.tasks import list_handler_names, list_own_row_ids
from mulin.core import gate
from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY
from mulin.core.gate import Viewer
from mulin.core.places.list_filters import build_community_filter
from mulin.core.places.queries import get_community_title
from mulin.core.questions import ONE
from mulin.core.web.charts import render_meter
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    ActionSubject,
    Cell,
    ChoiceFilter,
    Export,
    Link,
    Listing,
    ListTab,
    SearchFilter,
    build_any_choice_filter,
    build_due_cell,
    serve_list,
)
from mulin.core.workbench import (
    Column as ListColumn,
)

TITLE = gettext_lazy("登记表")
LISTED_OPTIONS = 3  # whose counts stand under a table's progress


class ListedTable(NamedTuple):
    """A table with the count of its rows, and if some are handed out, their progress and who has them."""

    table: Table
    total: int
    hand_outs: list[HandOut]
    progress: Progress
    handler: str
    option_counts: str
    noted_at: datetime | None


def _find_counted_column(table: Table) -> Column | None:
    columns = (column for column in table.columns if not column.fact and not column.hidden)
    return next((column for column in columns if column.kind in {ONE, YES_NO}), None)


def _describe_option_counts(tables: list[Table], rows: QuerySet[Row]) -> dict[int, str]:
    """Return by table how often the options of its first choice were chosen; the urgent ones come first."""
    columns = {table.pk: column for table in tables if (column := _find_counted_column(table))}
    keys = {column.key for column in columns.values()}
    cells = Answer.objects.filter(shown_in__in=rows.values("pk"), column__in=keys)

    counts = defaultdict[tuple[int | None, str], dict[str, int]](dict)
    for table_id, key, value, count in cells.values_list("shown_in__table", "column", "value").annotate(n=Count("pk")):
        counts[table_id, key][value] = count

    texts = {}
    for pk, column in columns.items():
        option_counts = counts[pk, column.key]
        options = dict.fromkeys((*column.urgent, *column.options))
        parts = [
            f"{translate_wording(option)} {option_counts[option]}" for option in options if option in option_counts
        ]
        texts[pk] = " · ".join(parts[:LISTED_OPTIONS])
    return texts


def _build_listed_tables(viewer: Viewer, tables: list[Table]) -> list[ListedTable]:
    rows = select_rows(viewer, RESULTS).filter(table__in=tables)
    count_rows = rows.values_list("table").annotate(total=Count("pk"), last_noted_at=Max("noted_at"))
    counts = {table_id: figures for table_id, *figures in count_rows}
    progress_by_table = count_progress(rows, "table")
    option_counts = _describe_option_counts(tables, rows)

    running_hand_outs = list(HandOut.objects.filter(table__in=tables, ended_at=None).order_by("pk"))
    handler_names = list_handler_names(tables, viewer, timezone.now())
    given_names = get_public_actor_names(hand_out.handler for hand_out in running_hand_outs)

    listed_tables = []
    for table in tables:
        total, noted_at = counts.get(table.pk, (0, None))
        progress = progress_by_table.get(table.pk, Progress())
        hand_outs = [hand_out for hand_out in running_hand_outs if hand_out.table_id == table.pk]

        handler = _("、").join(handler_names.get(table.uuid, ()))
        if hand_outs and not handler:
            is_over = table.closed_at is not None or not progress.left
            handler = given_names.get(hand_outs[-1].handler, _("各自的网格员")) if is_over else _("未认领")
        listed_tables.append(
            ListedTable(table, total, hand_outs, progress, handler, option_counts.get(table.pk, ""), noted_at)
        )
    return listed_tables


def _build_title_cell(listed: ListedTable) -> Cell:
    table = listed.table
    parts = (
        table.period_name,
        f"{listed.total} {table.get_target_display()}",
        *dict.fromkeys(hand_out.get_way_display() for hand_out in listed.hand_outs),
        listed.handler,
        pgettext("table", "街道下发") if table.series else "",
    )
    url = reverse("rounds:round", args=[table.uuid])
    return Cell(table.title, href=url, note=" · ".join(filter(None, parts)))


def _build_progress_cell(listed: ListedTable) -> Cell:
    progress = listed.progress
    if not progress.total:
        return Cell(note=listed.option_counts)

    share = f"{progress.done} / {progress.total}"
    meter = format_html("{}{}", render_meter(progress.percent), share)
    return Cell(meter, note=listed.option_counts, value=share)


def _build_state_cell(listed: ListedTable) -> Cell:
    if listed.table.closed_at:
        return Cell(_("已结束"), style="tag")
    if listed.progress.total and not listed.progress.left:
        return Cell(_("已完成"), style="tag tag--brand")

    due_on = max((hand_out.due_on for hand_out in listed.hand_outs if hand_out.due_on), default=None)
    return build_due_cell(due_on, to_local_date(timezone.now())) if due_on else Cell()


def _build_state_filters(viewer: Viewer, today: date) -> dict[str, Q]:
    """Return the filter of each state. A table is in use until it is ended, or has outlived its hand-outs."""
    has_open_rows = Q(pk__in=select_open_rows(viewer).values("table"))
    is_in_use = Q(closed_at=None) & (build_unexpired_filter(today) | has_open_rows)
    is_given = Q(pk__in=HandOut.objects.filter(handler=viewer.ref, ended_at=None).values("table"))
    return {
        "used": is_in_use,
        "mine": is_in_use & (is_given | Q(made_by=viewer.ref)),
        "running": has_open_rows,
        "over": ~is_in_use,
    }


def _list_tables_with_own_share(viewer: Viewer) -> set[int]:
    """Return the keys of the tables in which the viewer still has somebody to contact, such as in her grid."""
    waiting_rows = select_rows(viewer).filter(WAITING)
    own_ids = set(list_own_row_ids(waiting_rows, viewer, timezone.now()))
    return {table_id for pk, table_id in waiting_rows.values_list("pk", "table") if pk in own_ids}


@declare_page_access(verb=TABLE_PERMISSION)
def list_tables(request: Request) -> HttpResponse:
    """List the tables in use, the latest first; a search also finds those that have ended."""
    viewer = request.viewer
    states = _build_state_filters(viewer, to_local_date(timezone.now()))
    if "mine" in request.GET.getlist("state"):
        states["mine"] |= Q(pk__in=_list_tables_with_own_share(viewer))
    state_labels = {"used": _("使用中"), "mine": _("我负责的"), "running": _("未完成"), "over": _("已结束")}
    community_filter = replace(build_community_filter(viewer, TABLE_PERMISSION), name="place")

    tables = gate.filter_visible(select_latest_periods(Table.objects.order_by("-made_at", "-pk")), viewer, "list")
    deadlines = HandOut.objects.filter(table=OuterRef("pk"), ended_at=None, due_on__isnull=False).order_by("-due_on")
    tables = tables.alias(due_on=Subquery(deadlines.values("due_on")[:1]))
    if not any(request.GET.get(name) for name in ("state", "q", "kind")):
        tables = tables.filter(states["used"])

    # Only links lead to one kind, such as the candidates for pairing.
    kind_filters = [ChoiceFilter("kind", _("类别"), Table.Kind.choices)] if "kind" in request.GET else []
    listing = Listing(
        title=TITLE,
        rows=tables,
        prepare=partial(_build_listed_tables, viewer),
        views=[ListTab(_("使用中")), ListTab(_("我负责的"), "?state=mine"), ListTab(_("已结束"), "?state=over")],
        filters=[
            SearchFilter(_("名称"), ["title"], storable=True),
            ChoiceFilter(
                "state", _("状态"), state_labels.items(), apply=build_any_choice_filter(lambda state: states[state])
            ),
            community_filter,
            *kind_filters,
        ],
        columns=[
            ListColumn(gettext_lazy("名称"), _build_title_cell),
            ListColumn(gettext_lazy("类别"), lambda listed: listed.table.get_kind_display(), sort="kind", shown=False),
            ListColumn(
                gettext_lazy("社区"),
                lambda listed: get_community_title(listed.table.place_path),
                shown=bool(community_filter.choices),
            ),
            ListColumn(gettext_lazy("经办人"), "handler", shown=False),
            ListColumn(gettext_lazy("对象"), "total", numeric=True, shown=False),
            ListColumn(
                gettext_lazy("已完成"),
                lambda listed: listed.progress.done if listed.hand_outs else "",
                numeric=True,
                shown=False,
            ),
            ListColumn(gettext_lazy("进度"), _build_progress_cell),
            ListColumn(gettext_lazy("截止日期"), _build_state_cell, sort="due_on"),
            ListColumn(
                gettext_lazy("最近登记"), lambda listed: to_local_date(listed.noted_at) if listed.noted_at else ""
            ),
        ],
        links=[Link(_("开始上门"), reverse("rounds:doors"), "door-open")],
        export=Export(NOBODY),
        empty=_("暂无登记表"),
    )
    return serve_list(request, listing, "rounds/list.html", {"tiles": list_tiles(request)})


def build_table_subject(table: Table, part: str = "") -> ActionSubject:
    """Return the head of an action's page for a table, or for one of its rows or columns."""
    url = reverse("rounds:round", args=[table.uuid])
    return ActionSubject(title=table.full_title, url=url, number=part, parent=Link(TITLE, reverse("rounds:list")))
