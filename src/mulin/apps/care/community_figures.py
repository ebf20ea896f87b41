"""The number of helpers' visits in a period, and the visits behind it."""

from __future__ import annotations

from collections import Counter
from functools import partial

from django.db.models import Count, Q, QuerySet
from django.urls import reverse
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.apps.care import erased_visits
from mulin.apps.care.desk.action_subjects import build_row_access_logger
from mulin.apps.care.models import Visit
from mulin.apps.care.policies import CARE_PERMISSION, MADE
from mulin.apps.care.rules.participants import get_actor_uuid
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.db.community_paths import select_community_path
from mulin.core.gate import Viewer
from mulin.core.places.queries import get_community_title
from mulin.core.publications import community_figures
from mulin.core.publications.community_figures import CommunityFigure, FigureCounts, FigureGroup, FigureRecords
from mulin.core.publications.results import ResultScope
from mulin.core.workbench import Cell, Column


def get_recording_worker(scope: ResultScope) -> str:
    """Return the worker whose records alone count, or ""."""
    return get_actor_uuid(scope.viewer) if scope.own_work else ""


def select_made_visits(scope: ResultScope) -> QuerySet[Visit]:
    in_scope = scope.build_filter(at="began_at", path="place__path", actor=Q(recorder=get_recording_worker(scope)))
    return Visit.objects.filter(in_scope, state__in=erased_visits.MADE_STATES)


def count_made_visits(scope: ResultScope) -> Counter[str]:
    """Count a period's visits by community, with those whose records were deleted since."""
    worker = get_recording_worker(scope)
    counts = erased_visits.count_erased_visits(scope.path, scope.first_day, scope.last_day, worker)

    communities = select_made_visits(scope).order_by().values_list(select_community_path("place__path"))
    counts.update(dict(communities.annotate(n=Count("pk"))))
    return counts


def _build_name_cell(viewer: Viewer, visit: Visit) -> Cell:
    person = visit.pair.person
    is_managed = viewer.can(CARE_PERMISSION, person.place_path)  # the pair follows a resident who moves
    return Cell(person.name, href=reverse("care:pair", args=[visit.pair.uuid]) if is_managed else "")


def _list_visit_records(scope: ResultScope) -> FigureRecords:
    visits = gate.filter_visible(select_made_visits(scope), scope.viewer, MADE)
    return FigureRecords(
        rows=visits.select_related("place", "pair__person", "pair__helper__person").order_by("-began_at", "-pk"),
        prepare=build_row_access_logger(lambda visit: visit.pair.person, scope.viewer),
        columns=[
            Column(_("走访对象"), partial(_build_name_cell, scope.viewer)),
            Column(_("日期"), lambda visit: to_local_date(visit.began_at)),
            Column(_("社区"), lambda visit: get_community_title(visit.place.path)),
            Column(_("帮扶人"), "pair__helper__person__name"),
            Column(_("状态"), lambda visit: visit.get_state_display()),
        ],
    )


def register_figures() -> None:
    visits = CommunityFigure(
        name="care",
        label=pgettext_lazy("figure", "结对探访"),
        unit="人次",
        definition=_("帮扶人对结对居民的上门走访，含尚待核实的。"),
        group=FigureGroup.VISITS,
        order=20,
        count=lambda scope: FigureCounts(count_made_visits(scope)),
        list_records=_list_visit_records,
        practice="care",
    )
    community_figures.register(visits)
