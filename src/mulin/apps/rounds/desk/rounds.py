"""The staff list of rounds."""

from __future__ import annotations

from dataclasses import replace
from functools import partial
from typing import NamedTuple

from django.db.models import Count, Q
from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.rounds.models import ROUND_PERMISSION, Round
from mulin.apps.rounds.policies import RESULTS
from mulin.apps.rounds.queries.stops import select_open_stops, select_stops
from mulin.apps.rounds.tasks import list_handler_names
from mulin.core import gate
from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY
from mulin.core.gate import Viewer
from mulin.core.places.list_filters import build_community_filter
from mulin.core.places.queries import get_community_title
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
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

TITLE = gettext_lazy("上门任务")


class RoundRow(NamedTuple):
    """A round with its counts of finished and of all stops, and who handles it or, once over, who was given it."""

    round: Round
    done: int
    total: int
    handler: str


def _build_round_rows(viewer: Viewer, rounds: list[Round]) -> list[RoundRow]:
    stops = select_stops(viewer, RESULTS).filter(round__in=rounds).values_list("round")
    count_rows = stops.annotate(done=Count("pk", filter=Q(is_open=False)), total=Count("pk"))
    counts = {round_id: (done, total) for round_id, done, total in count_rows}
    handler_names = list_handler_names(rounds, viewer, timezone.now())
    given_names = get_public_actor_names(round_.handler for round_ in rounds)

    rows = []
    for round_ in rounds:
        done, total = counts.get(round_.pk, (0, 0))
        is_over = round_.closed_at is not None or done == total
        if is_over:
            handler = given_names.get(round_.handler, _("各网格的网格员"))
        else:
            handler = _("、").join(handler_names.get(round_.uuid, [])) or _("未认领")
        rows.append(RoundRow(round_, done, total, handler))
    return rows


def _build_state_cell(row: RoundRow) -> Cell:
    if row.done == row.total:
        return Cell(_("已完成"), style="tag tag--brand")
    if row.round.closed_at:
        return Cell(_("已提前结束"), style="tag")
    return build_due_cell(row.round.due_on, to_local_date(timezone.now()))


@declare_page_access(verb=ROUND_PERMISSION)
def list_rounds(request: Request) -> HttpResponse:
    """List the rounds, the latest first."""
    viewer = request.viewer
    is_running = Q(pk__in=select_open_stops(viewer).values("round"))
    community_filter = replace(build_community_filter(viewer, ROUND_PERMISSION), name="place")

    listing = Listing(
        title=TITLE,
        rows=gate.filter_visible(Round.objects.order_by("-made_at", "-pk"), viewer, "list"),
        prepare=partial(_build_round_rows, viewer),
        views=[ListTab(_("全部")), ListTab(_("进行中"), "?state=running")],
        filters=[
            SearchFilter(_("名称"), ["title"], storable=True),
            ChoiceFilter("kind", _("类别"), Round.Kind.choices),
            ChoiceFilter(
                "state",
                _("状态"),
                [("running", _("进行中")), ("over", _("已结束"))],
                apply=build_any_choice_filter(lambda state: is_running if state == "running" else ~is_running),
            ),
            community_filter,
        ],
        columns=[
            Column(
                gettext_lazy("名称"),
                lambda row: Cell(row.round.title, href=reverse("rounds:round", args=[row.round.uuid])),
            ),
            Column(gettext_lazy("类别"), lambda row: row.round.get_kind_display(), sort="kind"),
            Column(
                gettext_lazy("社区"),
                lambda row: get_community_title(row.round.place_path),
                shown=bool(community_filter.choices),
            ),
            Column(gettext_lazy("经办人"), "handler"),
            Column(gettext_lazy("对象"), "total", numeric=True),
            Column(gettext_lazy("已完成"), "done", numeric=True),
            Column(gettext_lazy("完成期限"), _build_state_cell, sort="due_on"),
        ],
        links=[Link(_("开始上门"), reverse("rounds:doors"), "door-open")],
        primary=Link(_("新建任务"), reverse("rounds:new", args=[Round.Kind.WELFARE.value]), "plus"),
        export=Export(NOBODY),
        empty=_("暂无上门任务"),
    )
    return serve_list(request, listing)
