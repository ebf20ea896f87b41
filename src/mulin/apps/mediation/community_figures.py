"""The number of disputes that were accepted for mediation in a period, and the cases behind it."""

from __future__ import annotations

from collections import Counter

from django.db.models import Count, Q, QuerySet
from django.urls import reverse
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.apps.mediation import rules
from mulin.apps.mediation.models import Case
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.db.community_paths import select_community_path
from mulin.core.places.queries import get_community_title
from mulin.core.publications import community_figures
from mulin.core.publications.community_figures import CommunityFigure, FigureCounts, FigureGroup, FigureRecords
from mulin.core.publications.results import ResultScope
from mulin.core.records.models import Entry
from mulin.core.workbench import Cell, Column


def _select_openings(scope: ResultScope) -> QuerySet[Entry]:
    in_scope = scope.build_filter(at="thread__opened_at", path="thread__place_path", actor=Q(actor=scope.viewer.ref))
    return Entry.objects.filter(in_scope, verb="mediation_opened")


def count_opened_cases(scope: ResultScope) -> Counter[str]:
    """Count by community the cases that were accepted in a period."""
    communities = _select_openings(scope).order_by().values_list(select_community_path("thread__place_path"))
    return Counter(dict(communities.annotate(n=Count("pk"))))


def _build_number_cell(case: Case) -> Cell:
    return Cell(case.thread.number, href=reverse("mediation:case", args=[case.thread.number]))


def _list_case_records(scope: ResultScope) -> FigureRecords:
    cases = Case.objects.filter(thread__in=_select_openings(scope).values("thread")).select_related("thread")
    return FigureRecords(
        rows=gate.filter_visible(cases, scope.viewer, "work").order_by("-thread__opened_at", "-pk"),
        columns=[
            Column(_("编号"), _build_number_cell),
            Column(_("受理日期"), lambda case: to_local_date(case.thread.opened_at)),
            Column(_("社区"), lambda case: get_community_title(case.thread.place_path)),
            Column(_("状态"), lambda case: rules.PHASES[case.phase]),
        ],
    )


def register_figures() -> None:
    cases = CommunityFigure(
        name="mediations",
        label=pgettext_lazy("figure", "调解"),
        unit="件",
        definition=_("期间内受理的纠纷调解。"),
        group=FigureGroup.VISITS,
        order=30,
        count=lambda scope: FigureCounts(count_opened_cases(scope)),
        list_records=_list_case_records,
        practice="mediation",
    )
    community_figures.register(cases)
