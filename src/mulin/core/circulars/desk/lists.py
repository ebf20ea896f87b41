"""The list 街道下发: for the office what it has sent and how much it asks, and for a community what it has got."""

from __future__ import annotations

from collections import Counter, defaultdict
from datetime import date, timedelta
from functools import partial
from typing import NamedTuple

from django.db.models import F, Q
from django.http import Http404, HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.html import format_html
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, pgettext

from mulin.core import gate
from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.circulars import queries
from mulin.core.circulars.desk.answer_lines import STATE_STYLES
from mulin.core.circulars.models import Answer, Circular
from mulin.core.circulars.policies import ANSWER_PERMISSION, SEND_PERMISSION, list_own_community_paths
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.places.queries import is_community_alone
from mulin.core.web.charts import render_meter
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Cell, Column, Link, Listing, ListTab, SearchFilter, build_due_cell, serve_list

TITLE = gettext_lazy("街道下发")
MEASURED_DAYS = 30
_ONE_DAY = timedelta(days=1)


class ListedCircular(NamedTuple):
    """A circular with its sender's name and its counted answers."""

    circular: Circular
    sender: str
    answers: list[Answer]

    @property
    def is_complete(self) -> bool:
        """Whether every community has answered."""
        return all(answer.is_submitted for answer in self.answers)


def _load_listed_circulars(circulars: list[Circular]) -> list[ListedCircular]:
    names = get_public_actor_names(circular.sent_by for circular in circulars)
    answers = defaultdict[int, list[Answer]](list)
    for answer in Answer.objects.filter(queries.COUNTED, circular__in=circulars).only("circular", "state", "due_on"):
        answers[answer.circular_id].append(answer)
    return [ListedCircular(circular, names.get(circular.sent_by, ""), answers[circular.pk]) for circular in circulars]


def _build_title_cell(circular: Circular, url: str, today: date, sender: str = "") -> Cell:
    parts = (circular.get_kind_display(), format_short_date(to_local_date(circular.sent_at), today), sender)
    tags = ((pgettext("circular", "已撤销"), ""),) if circular.is_withdrawn else ()
    return Cell(circular.title, href=url, tags=tags, note=" · ".join(filter(None, parts)))


def _build_progress_cell(listed: ListedCircular) -> Cell:
    counts = Counter(answer.state for answer in listed.answers)
    goal = Answer.State.READ if listed.circular.is_notice else Answer.State.SUBMITTED
    other_states = [state for state in reversed(Answer.State) if state != goal and counts[state]]

    note = _("，").join(f"{state.label} {counts[state]}" for state in other_states)
    if not note and not listed.circular.is_notice:
        note = _("收齐了")
    meter = render_meter(100 * counts[goal] // max(len(listed.answers), 1))
    return Cell(format_html("{}{} {} / {}", meter, goal.label, counts[goal], len(listed.answers)), note=note)


def _build_deadline_cell(due_on: date | None, today: date, *, is_awaited: bool) -> Cell:
    return build_due_cell(due_on, today) if is_awaited else Cell(due_on or "")


def _build_button_cell(today: date, listed: ListedCircular) -> Cell:
    circular = listed.circular
    if reminded_answers := queries.list_reminded_answers(circular, listed.answers, today):
        return Cell(_("提醒 %(n)s 个") % {"n": len(reminded_answers)}, post=f"{circular.url}?do=remind")

    is_collected = listed.is_complete or not circular.is_running(today)
    if is_collected and any(answer.is_submitted for answer in listed.answers):
        url = f"{circular.url}?do=join"
        # A joined form asks for whom it is.
        is_form = circular.kind == Circular.Kind.FORM
        return Cell(_("下载汇总"), href=url, style="button") if is_form else Cell(_("下载汇总"), post=url)
    return Cell(_("今天已提醒"), style="soft") if circular.reminded_on == today and not is_collected else Cell()


def _build_state_filter(request: Request, is_running: Q) -> Q:
    """Return a `Q` for the rows of the chosen tab; a search finds those of both."""
    if request.GET.get("ended"):
        return ~is_running
    return Q() if request.GET.get("q") else is_running


def _list_tabs(running_count: int) -> list[ListTab]:
    return [ListTab(_("进行中"), count=running_count), ListTab(_("已结束"), "?ended=1")]


def _build_office_listing(request: Request, today: date) -> Listing:
    circulars = gate.filter_visible(Circular.objects.defer("text"), request.viewer, "list")
    is_running = queries.build_running_filter(today)
    order = [] if request.GET.get("ended") else [F("due_on").asc(nulls_last=True)]

    def build_deadline_cell(listed: ListedCircular) -> Cell:
        is_awaited = listed.circular.is_running(today) and not listed.is_complete
        return _build_deadline_cell(listed.circular.due_on, today, is_awaited=is_awaited)

    return Listing(
        title=TITLE,
        subtitle=_("通知、任务和报表都从这里发"),
        rows=circulars.filter(_build_state_filter(request, is_running)).order_by(*order, "-sent_at", "-pk"),
        prepare=_load_listed_circulars,
        views=_list_tabs(circulars.filter(is_running).count()),
        filters=[SearchFilter(_("标题"), ["title"])],
        columns=[
            Column(
                gettext_lazy("标题"),
                lambda listed: _build_title_cell(listed.circular, listed.circular.url, today, listed.sender),
            ),
            Column(gettext_lazy("各社区"), _build_progress_cell),
            Column(gettext_lazy("截止日期"), build_deadline_cell),
            Column(gettext_lazy("操作"), partial(_build_button_cell, today)),
        ],
        primary=Link(_("新增下发"), reverse("circulars:new"), "plus"),
        export=None,
        empty=_("暂无下发"),
    )


def _build_community_listing(request: Request, today: date) -> Listing:
    viewer = request.viewer
    answers = queries.keep_own_answers(Answer.objects.filter(queries.COUNTED), viewer)
    is_running = queries.build_running_filter(today, "circular__")
    shown_answers = answers.filter(_build_state_filter(request, is_running)).select_related("circular", "place")

    def build_deadline_cell(answer: Answer) -> Cell:
        is_awaited = answer.circular.is_running(today) and not answer.is_submitted
        return _build_deadline_cell(answer.due_on, today, is_awaited=is_awaited)

    columns = [
        Column(gettext_lazy("标题"), lambda answer: _build_title_cell(answer.circular, answer.url, today)),
        Column(gettext_lazy("状态"), lambda answer: Cell(answer.get_state_display(), style=STATE_STYLES[answer.state])),
        Column(gettext_lazy("截止日期"), build_deadline_cell),
    ]
    if len(list_own_community_paths(viewer)) > 1:
        columns.insert(1, Column(gettext_lazy("社区"), "place__title"))
    return Listing(
        title=TITLE,
        rows=shown_answers.order_by("-circular__sent_at", "-pk"),
        views=_list_tabs(answers.filter(is_running).count()),
        filters=[SearchFilter(_("标题"), ["circular__title"])],
        columns=columns,
        export=None,
        empty=_("暂无街道下发的通知、任务或报表"),
    )


def _measure_office(viewer: Viewer, today: date) -> dict[str, object]:
    if not viewer.can_somewhere(SEND_PERMISSION):
        return {}

    period = timedelta(days=MEASURED_DAYS)
    return {
        "recent": queries.count_office_requests(today - period + _ONE_DAY, today),
        "earlier": queries.count_office_requests(today - 2 * period + _ONE_DAY, today - period),
        "most_owed": queries.count_most_owed(today),
    }


@declare_page_access(verb=ANSWER_PERMISSION)
def list_circulars(request: Request) -> HttpResponse:
    """List the running circulars, or those that have ended."""
    if is_community_alone():
        raise Http404

    viewer = request.viewer
    today = to_local_date(timezone.now())
    build_listing = _build_office_listing if viewer.can_somewhere(SEND_PERMISSION) else _build_community_listing
    return serve_list(request, build_listing(request, today), "circulars/list.html", _measure_office(viewer, today))
