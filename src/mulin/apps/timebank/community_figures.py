"""The approved time of volunteers in a period, and the help behind it."""

from __future__ import annotations

from collections import Counter

from django.db.models import Q, QuerySet, Sum
from django.urls import reverse
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.apps.timebank.models import Help
from mulin.apps.timebank.rules.participants import get_actor_ledger_id
from mulin.apps.timebank.rules.refusal_text import format_minutes
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.db.community_paths import select_community_path
from mulin.core.places.queries import get_community_title
from mulin.core.publications import community_figures
from mulin.core.publications.community_figures import CommunityFigure, FigureCounts, FigureGroup, FigureRecords
from mulin.core.publications.results import ResultScope
from mulin.core.workbench import Cell, Column


def select_credited_help(scope: ResultScope) -> QuerySet[Help]:
    recorder = get_actor_ledger_id(scope.viewer) if scope.own_work else ""
    in_scope = scope.build_filter(at="began", path="place_path", actor=Q(recorder=recorder))
    return Help.objects.filter(in_scope, state=Help.State.CREDITED).order_by()


def count_credited_minutes(scope: ResultScope) -> Counter[str]:
    """Add up a period's approved minutes, by the community in which the help was given."""
    communities = select_credited_help(scope).values_list(select_community_path())
    return Counter(dict(communities.annotate(total=Sum("minutes"))))


def _build_service_cell(help_session: Help) -> Cell:
    return Cell(help_session.get_service_display(), href=reverse("timebank:help", args=[help_session.uuid]))


def _list_help_records(scope: ResultScope) -> FigureRecords:
    helps = gate.filter_visible(select_credited_help(scope), scope.viewer, "desk")
    return FigureRecords(
        rows=helps.select_related("helper").order_by("-began", "-pk"),
        columns=[
            Column(_("服务内容"), _build_service_cell),
            Column(_("志愿者"), "helper__name"),
            Column(_("服务日期"), lambda help_session: to_local_date(help_session.began)),
            Column(_("社区"), lambda help_session: get_community_title(help_session.place_path)),
            Column(_("记入时长"), lambda help_session: format_minutes(help_session.minutes), numeric=True),
        ],
        amount=helps.aggregate(total=Sum("minutes", default=0))["total"],
    )


def register_figures() -> None:
    hours = CommunityFigure(
        name="hours",
        label=pgettext_lazy("figure", "志愿服务"),
        unit="小时",
        definition=_("已审核记入爱心储蓄卡的时长，四舍五入到 0.1 小时。"),
        group=FigureGroup.ACTIVITIES,
        order=20,
        count=lambda scope: FigureCounts(count_credited_minutes(scope)),
        list_records=_list_help_records,
        practice="timebank",
        in_minutes=True,
    )
    community_figures.register(hours)
