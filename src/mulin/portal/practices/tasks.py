"""The task of answering a colleague's request to switch a feature on."""

from __future__ import annotations

from dataclasses import replace
from datetime import date, datetime, timedelta

from django.db.models import Exists, OuterRef, QuerySet
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.core.gate import Viewer
from mulin.core.places.models import Place
from mulin.core.practices.actions import VERB
from mulin.core.practices.registry import find_feature
from mulin.core.practices.requests import PLACE, parse_requested_code, select_open_requests
from mulin.core.records.models import Entry
from mulin.core.records.tasks import Task, TaskType

TIME_TO_ANSWER = timedelta(days=7)


def _select_requests(viewer: Viewer, _now: datetime) -> QuerySet[Entry]:
    # A community that was merged into another has no switches any more.
    is_standing = Exists(Place.objects.standing().filter(path=OuterRef(PLACE)))
    return select_open_requests().filter(is_standing, viewer.build_scope_filter(VERB, PLACE))


def _name_requested_feature(task: Task, _today: date) -> Task | None:
    feature = find_feature(parse_requested_code(task.text))
    return replace(task, text=str(feature.title)) if feature else None


FEATURE_REQUEST = TaskType(
    name="practices.request",
    title=_("同事申请启用功能"),
    verb=VERB,
    rows=_select_requests,
    day="at",
    due=lambda day: day + TIME_TO_ANSWER,
    text="payload",
    key="seq",
    url=lambda seq: reverse("practices", query={"request": seq}),
    place=PLACE,
    refine=_name_requested_feature,
    icon="lock",
)
