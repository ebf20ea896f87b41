"""What the roll has changed in a table: one line above its rows, and the list behind 查看."""

from __future__ import annotations

from collections.abc import Collection
from datetime import datetime, timedelta
from functools import partial
from typing import NamedTuple

from django.db.models import Count, Q, QuerySet
from django.http import HttpResponse
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.rounds.desk.columns import ROW_EXPORT
from mulin.apps.rounds.desk.table_query import JOINED, TableQuery
from mulin.apps.rounds.models import Answer, Round, Stop
from mulin.apps.rounds.policies import RESULTS
from mulin.apps.rounds.queries.roll_values import describe_answers, get_asked_facts
from mulin.apps.rounds.queries.stops import (
    COUNTED,
    LISTED,
    MOST_STOPS,
    RELATED,
    load_progress,
    log_row_access,
)
from mulin.apps.rounds.rules.progress import StopProgress
from mulin.apps.rounds.rules.questions import DECLINED
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.workbench import Column, Link, Listing, serve_list

RECENT = timedelta(days=7)


class ChangedRow(NamedTuple):
    """A row that joined, moved or left, with its cells in words."""

    stop: Stop
    effect: str
    answers: str


def _select_changed_stops(round_ids: Collection[int], viewer: Viewer) -> QuerySet[Stop]:
    stops = Stop.objects.filter(round__in=list(round_ids), person__merged_into=None).exclude(change="")
    return gate.filter_visible(stops, viewer, RESULTS)


def _name_effect(change: str, *, is_counted: bool) -> str:
    if change == Stop.Change.JOINED:
        return _("已加入本表")
    if change == Stop.Change.MOVED:
        return _("门牌已更新")
    return _("已有结果，仍计入") if is_counted else _("不再计入")


def describe_row_changes(round_: Round, viewer: Viewer, now: datetime) -> str:
    """Return what changed in a table's rows in the last week, or else how many changed before; "" if none did."""
    is_recent = Q(changed_at__gte=now - RECENT)
    groups = _select_changed_stops([round_.pk], viewer).values_list("change")
    counts = groups.annotate(
        total=Count("pk"), recent=Count("pk", filter=is_recent), counted=Count("pk", filter=is_recent & COUNTED)
    )

    clauses = []
    changed_count = 0
    for change, total, recent, counted in sorted(counts, key=lambda group: Stop.Change.values.index(group[0])):
        changed_count += total
        for count, is_counted in ((recent - counted, False), (counted, True)):
            if count:
                words = {"n": count, "unit": round_.get_target_display(), "change": Stop.Change(change).label}
                words["effect"] = _name_effect(change, is_counted=is_counted)
                clauses.append(_("%(n)s %(unit)s%(change)s，%(effect)s") % words)

    sentences = []
    if clauses:
        sentences.append(_("近 7 天名单变动：%(changes)s。") % {"changes": _("；").join(clauses)})
    elif changed_count:
        sentences.append(_("建表以来名单变动：%(n)s 行。") % {"n": changed_count})
    if round_.selection is not None and round_.stops.filter(LISTED).count() >= MOST_STOPS:
        sentences.append(_("本表已满 %(n)s 行，新符合条件的对象不再加入。") % {"n": MOST_STOPS})
    return " ".join(sentences)


def _list_given_answers(progress: StopProgress) -> list[Answer]:
    """Return a row's cells without 不愿回答, which no export may single out."""
    return [answer for answer in progress.latest_answers.values() if answer.value != DECLINED]


def _build_changed_rows(table: TableQuery, stops: list[Stop]) -> list[ChangedRow]:
    log_row_access(stops, table.viewer, table.now)
    facts = get_asked_facts(question for round_ in table.rounds.values() for question in round_.questions)
    progress = load_progress(stops)
    counted_ids = set(Stop.objects.filter(COUNTED, pk__in=progress).values_list("pk", flat=True))
    return [
        ChangedRow(
            stop,
            _name_effect(stop.change, is_counted=stop.pk in counted_ids),
            describe_answers(table.rounds[stop.round_id], _list_given_answers(progress[stop.pk]), facts),
        )
        for stop in stops
    ]


def list_row_changes(table: TableQuery) -> HttpResponse:
    """List the rows that joined a table, moved or left it, the latest first."""
    round_ = table.round
    stops = _select_changed_stops(table.rounds, table.viewer).select_related(*RELATED)
    columns = [
        Column(_("门牌"), lambda row: row.stop.door_title),
        Column(_("名单变动"), lambda row: row.stop.get_change_display()),
        Column(_("结果"), "effect"),
        Column(_("登记日期"), lambda row: row.stop.changed_at and to_local_date(row.stop.changed_at)),
        Column(_("已填内容"), "answers"),
    ]
    if round_.target == Round.Target.PEOPLE:
        columns.insert(0, Column(_("姓名"), lambda row: row.stop.title))
    if table.is_joined:
        columns.append(Column(_("社区"), lambda row: table.community_titles.get(row.stop.round.place_path, "")))

    table_url = reverse("rounds:round", args=[round_.uuid], query={JOINED: 1} if table.is_joined else None)
    listing = Listing(
        title=_("名单变动"),
        parent=Link(round_.title, table_url),
        rows=stops.order_by("-changed_at", "pk"),
        prepare=partial(_build_changed_rows, table),
        columns=columns,
        export=ROW_EXPORT,
        empty=_("名单暂无变动"),
    )
    return serve_list(table.request, listing)
