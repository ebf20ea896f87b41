"""The staff list of tables, with the three ways to start one."""

from __future__ import annotations

from collections import defaultdict
from dataclasses import replace
from datetime import date, datetime
from functools import partial
from typing import NamedTuple

from django.db.models import Count, Max, Q, QuerySet
from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.html import format_html
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.rounds.desk.table_templates import list_tiles
from mulin.apps.rounds.models import ROUND_PERMISSION, Answer, Round, Stop
from mulin.apps.rounds.policies import RESULTS
from mulin.apps.rounds.queries.stops import PENDING, WAITING, select_open_stops, select_stops
from mulin.apps.rounds.rules.column_types import YES_NO
from mulin.apps.rounds.rules.questions import RoundQuestion, translate_wording
from mulin.apps.rounds.tasks import list_handler_names, list_own_stop_ids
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
    Column,
    Export,
    Link,
    Listing,
    ListTab,
    SearchFilter,
    build_any_choice_filter,
    build_due_cell,
    serve_list,
)

TITLE = gettext_lazy("登记表")
LISTED_OPTIONS = 3  # whose counts stand under a table's progress


class RoundRow(NamedTuple):
    """A round with its counts of finished, all and pending stops, and who handles it or who was given it."""

    round: Round
    done: int
    total: int
    pending: int
    handler: str
    option_counts: str
    noted_at: datetime | None


def _find_counted_question(round_: Round) -> RoundQuestion | None:
    questions = (question for question in round_.questions if not question.fact and not question.hidden)
    return next((question for question in questions if question.kind in {ONE, YES_NO}), None)


def _describe_option_counts(rounds: list[Round], stops: QuerySet[Stop]) -> dict[int, str]:
    """Return by round how often the options of its first choice were chosen; those that leave a row open come first."""
    questions = {round_.pk: question for round_ in rounds if (question := _find_counted_question(round_))}
    keys = {question.key for question in questions.values()}
    cells = Answer.objects.filter(shown_in__in=stops.values("pk"), question__in=keys)

    counts = defaultdict[tuple[int | None, str], dict[str, int]](dict)
    for round_id, key, value, count in cells.values_list("shown_in__round", "question", "value").annotate(
        n=Count("pk")
    ):
        counts[round_id, key][value] = count

    texts = {}
    for pk, question in questions.items():
        option_counts = counts[pk, question.key]
        options = dict.fromkeys((*question.urgent, *question.unfinished, *question.options))
        parts = [
            f"{translate_wording(option)} {option_counts[option]}" for option in options if option in option_counts
        ]
        texts[pk] = " · ".join(parts[:LISTED_OPTIONS])
    return texts


def _build_round_rows(viewer: Viewer, rounds: list[Round]) -> list[RoundRow]:
    stops = select_stops(viewer, RESULTS).filter(round__in=rounds)
    count_rows = stops.values_list("round").annotate(
        done=Count("pk", filter=Q(is_open=False)),
        total=Count("pk"),
        pending=Count("pk", filter=PENDING),
        last_noted_at=Max("noted_at"),
    )
    counts = {round_id: figures for round_id, *figures in count_rows}
    option_counts = _describe_option_counts(rounds, stops)
    handler_names = list_handler_names(rounds, viewer, timezone.now())
    given_names = get_public_actor_names(round_.handler for round_ in rounds)

    rows = []
    for round_ in rounds:
        done, total, pending, noted_at = counts.get(round_.pk, (0, 0, 0, None))
        is_over = round_.closed_at is not None or not pending
        if names := handler_names.get(round_.uuid):
            handler = _("、").join(names)
        elif round_.way == Round.Way.NONE:
            handler = given_names.get(round_.handler, "")
        else:
            handler = given_names.get(round_.handler, _("各网格的网格员")) if is_over else _("未认领")
        rows.append(RoundRow(round_, done, total, pending, handler, option_counts.get(round_.pk, ""), noted_at))
    return rows


def _build_title_cell(row: RoundRow) -> Cell:
    round_ = row.round
    parts = (
        f"{row.total} {round_.get_target_display()}",
        "" if round_.way == Round.Way.NONE else round_.get_way_display(),
        row.handler,
        _("街道下发") if round_.series else "",
    )
    url = reverse("rounds:round", args=[round_.uuid])
    return Cell(round_.title, href=url, note=" · ".join(filter(None, parts)))


def _build_progress_cell(row: RoundRow) -> Cell:
    is_plain_log = row.round.due_on is None and row.done == row.total
    if is_plain_log or not row.total:
        return Cell(note=row.option_counts)

    share = f"{row.done} / {row.total}"
    meter = format_html("{}{}", render_meter(100 * row.done // row.total), share)
    return Cell(meter, note=row.option_counts, value=share)


def _build_state_cell(row: RoundRow) -> Cell:
    if row.round.closed_at:
        return Cell(_("已结束"), style="tag")
    if row.round.due_on is None:
        return Cell(_("长期"), style="soft")
    if row.total and not row.pending:
        return Cell(_("已完成"), style="tag tag--brand")
    return build_due_cell(row.round.due_on, to_local_date(timezone.now()))


def _build_state_filters(viewer: Viewer, today: date) -> dict[str, Q]:
    """Return the filter of each state. A table is in use until it is ended, or complete and past its deadline."""
    has_open_rows = Q(pk__in=select_open_stops(viewer).values("round"))
    is_in_use = Q(closed_at=None) & (Q(due_on=None) | Q(due_on__gte=today) | has_open_rows)
    return {
        "used": is_in_use,
        "mine": is_in_use & (Q(handler=viewer.ref) | Q(made_by=viewer.ref)),
        "running": has_open_rows,
        "over": ~is_in_use,
    }


def _list_rounds_with_own_share(viewer: Viewer) -> set[int]:
    """Return the keys of the rounds in which the viewer still has somebody to contact, such as in her grid."""
    waiting_stops = select_stops(viewer).filter(WAITING)
    own_ids = set(list_own_stop_ids(waiting_stops, viewer, timezone.now()))
    return {round_id for pk, round_id in waiting_stops.values_list("pk", "round") if pk in own_ids}


@declare_page_access(verb=ROUND_PERMISSION)
def list_rounds(request: Request) -> HttpResponse:
    """List the tables in use, the latest first; a search also finds those that have ended."""
    viewer = request.viewer
    states = _build_state_filters(viewer, to_local_date(timezone.now()))
    if "mine" in request.GET.getlist("state"):
        states["mine"] |= Q(pk__in=_list_rounds_with_own_share(viewer))
    state_labels = {"used": _("使用中"), "mine": _("我负责的"), "running": _("未完成"), "over": _("已结束")}
    community_filter = replace(build_community_filter(viewer, ROUND_PERMISSION), name="place")

    rounds = gate.filter_visible(Round.objects.order_by("-made_at", "-pk"), viewer, "list")
    if not any(request.GET.get(name) for name in ("state", "q", "kind")):
        rounds = rounds.filter(states["used"])

    # Only links lead to one kind, such as the candidates for pairing.
    kind_filters = [ChoiceFilter("kind", _("类别"), Round.Kind.choices)] if "kind" in request.GET else []
    listing = Listing(
        title=TITLE,
        rows=rounds,
        prepare=partial(_build_round_rows, viewer),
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
            Column(gettext_lazy("名称"), _build_title_cell),
            Column(gettext_lazy("类别"), lambda row: row.round.get_kind_display(), sort="kind", shown=False),
            Column(
                gettext_lazy("社区"),
                lambda row: get_community_title(row.round.place_path),
                shown=bool(community_filter.choices),
            ),
            Column(gettext_lazy("经办人"), "handler", shown=False),
            Column(gettext_lazy("对象"), "total", numeric=True, shown=False),
            Column(gettext_lazy("已完成"), "done", numeric=True, shown=False),
            Column(gettext_lazy("进度"), _build_progress_cell),
            Column(gettext_lazy("截止日期"), _build_state_cell, sort="due_on"),
            Column(gettext_lazy("最近登记"), lambda row: to_local_date(row.noted_at) if row.noted_at else ""),
        ],
        links=[Link(_("开始上门"), reverse("rounds:doors"), "door-open")],
        export=Export(NOBODY),
        empty=_("暂无登记表"),
    )
    return serve_list(request, listing, "rounds/list.html", {"tiles": list_tiles(request)})


def build_table_subject(round_: Round, part: str = "") -> ActionSubject:
    """Return the head of an action's page for a table, or for one of its rows or columns."""
    url = reverse("rounds:round", args=[round_.uuid])
    return ActionSubject(title=round_.title, url=url, number=part, parent=Link(TITLE, reverse("rounds:list")))
