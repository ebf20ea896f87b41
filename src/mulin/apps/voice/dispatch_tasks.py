"""Tasks for the matters that no unit is known to have. Each is its handler's, like any other task of the matter."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from django.db.models import Exists, OuterRef, Q, QuerySet
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.models import Dispatch, Matter
from mulin.apps.voice.queries.dispatches import list_undelivered_dispatches, match_urgent_matters
from mulin.apps.voice.queries.task_bars import STEER_PERMISSION, match_matters_not_left_to_office
from mulin.apps.voice.rules.state import LIVE, Phase
from mulin.core.gate import Viewer
from mulin.core.records import tasks

PERMISSION = "matter.open"


def _list_dangers_without_unit(viewer: Viewer, _now: datetime) -> QuerySet[Matter]:
    """Return the urgent matters that the viewer must still assign, or whose unit is not known to have them."""
    is_unassigned = Q(phase=Phase.OPEN) & match_matters_not_left_to_office(viewer)
    is_returned = Q(phase=Phase.RETURNED) & viewer.build_scope_filter(STEER_PERMISSION)
    is_undelivered = Exists(list_undelivered_dispatches().filter(matter=OuterRef("pk")))

    matters = Matter.objects.filter(viewer.build_scope_filter(PERMISSION), phase__in=[*LIVE])
    return matters.filter(is_unassigned | is_returned | is_undelivered).filter(match_urgent_matters())


def _list_ordinary_dispatches(viewer: Viewer) -> QuerySet[Dispatch]:
    in_scope = viewer.build_scope_filter(PERMISSION, "matter__place_path")
    undelivered = list_undelivered_dispatches().filter(in_scope, matter__phase__in=[*LIVE])
    return undelivered.exclude(match_urgent_matters("matter__"))


def _list_dispatches_to_ring(viewer: Viewer, now: datetime) -> QuerySet[Dispatch]:
    return _list_ordinary_dispatches(viewer).filter(failure="", call_from__lte=now)


def _list_failed_dispatches(viewer: Viewer, _now: datetime) -> QuerySet[Dispatch]:
    return _list_ordinary_dispatches(viewer).exclude(failure="")


def _build_matter_url(number: str) -> str:
    return reverse("voice:matter_desk", args=[number])


def register_dispatch_tasks() -> None:
    dispatch_options: dict[str, Any] = {
        "verb": PERMISSION,
        "day": "call_from",
        "text": "matter__title",
        "whom": "unit__name",
        "key": "matter__thread__number",
        "url": _build_matter_url,
        "place": "matter__place_path",
        "icon": "phone",
    }
    tasks.register(
        tasks.TaskType(
            name="voice.dispatch_urgent",
            title=_("通知承办单位"),
            verb=PERMISSION,
            rows=_list_dangers_without_unit,
            day="clock_start",
            text="title",
            key="thread__number",
            url=_build_matter_url,
            urgent=True,
        ),
        tasks.TaskType(
            name="voice.dispatch_call", title=_("致电承办单位"), rows=_list_dispatches_to_ring, **dispatch_options
        ),
        tasks.TaskType(
            name="voice.dispatch_failed", title=_("派单发送失败"), rows=_list_failed_dispatches, **dispatch_options
        ),
    )
