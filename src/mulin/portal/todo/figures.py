"""The key figures above the to-do table (待办); each links to the rows it counts."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime, timedelta
from functools import cache
from typing import Any, NamedTuple

from django.db.models import Count, Min, Q
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from mulin.apps.voice.models import Matter
from mulin.apps.voice.queries import voices
from mulin.apps.voice.queries.cached_counts import get_cached_count
from mulin.apps.voice.queries.matters import build_state_condition
from mulin.apps.voice.rules.matter import JUDGING, LIVE, Outcome, Phase
from mulin.core.dates import choose_default_month, end_of_day, last_day_of_month, start_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.practices.state import get_feature_switches
from mulin.portal.todo.rows import TaskItem, count_tasks_in_view

_MAX_FIGURES = 5


class DashboardFigure(NamedTuple):
    """A number on the to-do page with its link."""

    label: str
    number: int
    href: str
    note: str = ""
    warns_above_zero: bool = False


def list_dashboard_figures(viewer: Viewer, items: Sequence[TaskItem], now: datetime) -> list[DashboardFigure]:
    """List at most five key figures for the to-do page, chosen by the viewer's role."""
    if viewer.can_somewhere("voice.read"):
        return _list_dashboard_matter_counts(viewer, now)

    role_figures = []
    if not viewer.grants:  # a member of a unit, who has no staff permissions
        role_figures = [
            _build_dashboard_count_of_task_type(items, _("待签收"), "voice.unit_accept"),
            _build_dashboard_count_of_task_type(items, _("待承诺时限"), "voice.unit_promise"),
            _build_dashboard_count_of_task_type(items, _("待办结"), "voice.unit_deliver"),
        ]

    if viewer.can_somewhere("voice.judge"):
        awaiting_count = voices.list_voices_awaiting_evaluation(viewer).count()
        role_figures.append(DashboardFigure(_("待回访居民"), awaiting_count, reverse("voice:calls")))

    if viewer.can_somewhere("care.confirm") and get_feature_switches().is_enabled_for("care.confirm", viewer):
        unconfirmed_visits = _build_dashboard_count_of_task_type(items, _("待核实走访"), "care.confirm")
        role_figures.append(unconfirmed_visits._replace(href=reverse("care:confirming")))

    if viewer.can_somewhere("system.run"):
        failed_night_jobs = _build_dashboard_count_of_task_type(items, _("夜间任务失败"), "upkeep.night")
        role_figures.append(failed_night_jobs._replace(warns_above_zero=True))

    deadline_figures = [
        _build_dashboard_count_of_task_filter(items, _("7 天内到期"), "week"),
        _build_dashboard_count_of_task_filter(items, _("今天到期"), "today"),
        _build_dashboard_count_of_task_filter(items, _("已逾期"), "late")._replace(warns_above_zero=True),
    ]
    # Drop the least pressing deadline figures, so that there are at most five in all.
    dropped_count = max(0, len(role_figures) + len(deadline_figures) - _MAX_FIGURES)
    return role_figures + deadline_figures[dropped_count:]


def _build_dashboard_count_of_task_type(items: Sequence[TaskItem], label: str, kind: str) -> DashboardFigure:
    count = sum(item.task.kind.name == kind for item in items)
    return DashboardFigure(label, count, reverse("tasks", query={"kind": kind}))


def _build_dashboard_count_of_task_filter(items: Sequence[TaskItem], label: str, view: str) -> DashboardFigure:
    count = count_tasks_in_view(items, view)
    return DashboardFigure(label, count, reverse("tasks", query={"view": view}))


def _count_matters_by_state(viewer: Viewer, now: datetime) -> dict[str, Any]:
    """Return the counts of voices and matters for the key figures, and in `oldest` the earliest missed deadline."""
    today = to_local_date(now)
    scope = viewer.build_scope_filter("voice.read", lookup="below")  # this lookup can use the index on the path

    voice_counts = voices.list_unhandled_voices(viewer).aggregate(
        waiting=Count("pk"), new=Count("pk", filter=Q(recorded_at__gte=start_of_day(today)))
    )
    count_by_state = {
        state: Count("pk", filter=build_state_condition(state, now)) for state in ("running", "late", "week", "judging")
    }
    matter_counts = Matter.objects.filter(scope, phase__in=[*LIVE, *JUDGING]).aggregate(
        oldest=Min("due_at", filter=build_state_condition("late", now)),
        done=Count("pk", filter=Q(phase=Phase.DONE)),
        **count_by_state,
    )

    solved_matters = Matter.objects.filter(scope, outcome=Outcome.SOLVED).exclude(phase=Phase.MERGED)

    @cache
    def count_solved(first: date) -> int:
        month_end = end_of_day(last_day_of_month(first))
        return solved_matters.filter(closed_at__gte=start_of_day(first), closed_at__lt=month_end).count()

    month = choose_default_month(today, lambda first: count_solved(first) > 0)
    return voice_counts | matter_counts | {"solved": count_solved(month), "solved_month": month}


def _list_dashboard_matter_counts(viewer: Viewer, now: datetime) -> list[DashboardFigure]:
    today = to_local_date(now)
    counts = get_cached_count(
        lambda: _count_matters_by_state(viewer, now), "todo", viewer.build_scope_filter("voice.read"), now=now
    )

    longest_delay = 0
    if counts["oldest"]:
        # A deadline at midnight belongs to the day before, hence the one second.
        oldest_due_day = to_local_date(counts["oldest"] - timedelta(seconds=1))
        longest_delay = (today - oldest_due_day).days

    delay_note = ""
    if longest_delay:
        delay_note = ngettext("最长 %(n)s 天", "最长 %(n)s 天", longest_delay) % {"n": longest_delay}

    def build_matter_list_url(**query: object) -> str:
        return reverse("voice:desk", query=query)

    month = counts["solved_month"]
    if month == today.replace(day=1):
        solved_label = _("本月已解决")
        solved_url = build_matter_list_url(state="solved", closed_from=month)
    else:
        solved_label = _("上月已解决")
        solved_url = build_matter_list_url(state="solved", closed_from=month, closed_to=last_day_of_month(month))

    return [
        DashboardFigure(
            _("待受理诉求"), counts["waiting"], reverse("voice:pile"), _("今天新增 %(n)s") % {"n": counts["new"]}
        ),
        DashboardFigure(
            _("在办事项"),
            counts["running"],
            build_matter_list_url(state="running"),
            _("本周到期 %(n)s") % {"n": counts["week"]},
        ),
        DashboardFigure(
            _("逾期事项"),
            counts["late"],
            build_matter_list_url(state="late"),
            delay_note,
            warns_above_zero=True,
        ),
        DashboardFigure(
            _("待回访事项"),
            counts["judging"],
            build_matter_list_url(state="judging"),
            _("已办结 %(n)s") % {"n": counts["done"]},
        ),
        DashboardFigure(solved_label, counts["solved"], solved_url, _("经居民确认")),
    ]
