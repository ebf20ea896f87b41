"""The monthly report's figures on matters, for any days."""

from __future__ import annotations

from collections import Counter
from functools import partial

from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.apps.reports.desk.row_columns import ROW_KINDS
from mulin.apps.reports.queries.month import Days, count_month_figures, list_records_counted_in_month
from mulin.core.publications import community_figures
from mulin.core.publications.community_figures import CommunityFigure, FigureCounts, FigureGroup, FigureRecords
from mulin.core.publications.results import ResultScope

# The name in `FIGURE_TYPES`, the label and the definition.
_COLUMNS = (
    ("opened", pgettext_lazy("figure", "受理"), _("期间内受理的事项，已合并的不重复计算。")),
    ("delivered", pgettext_lazy("figure", "单位办结"), _("承办单位报告办结的工作。一个事项有几项承诺的，分别计数。")),
    ("solved", pgettext_lazy("figure", "确认解决"), _("反映人确认已解决的事项。")),
    ("late", pgettext_lazy("figure", "期末逾期"), _("期间结束时已逾期的事项；期间未结束的，为当前逾期的事项。")),
)


def get_scope_days(scope: ResultScope) -> Days:
    return Days.between(scope.first_day, scope.last_day, "" if scope.is_whole_street else scope.path)


def count_matter_figure(name: str, scope: ResultScope) -> Counter[str]:
    """Count a figure of the monthly report by community."""
    [figures] = count_month_figures([get_scope_days(scope)], [name], scope.now, with_breakdown=False)
    return figures.count_by_community(name)


def _count_column(name: str, scope: ResultScope) -> FigureCounts:
    return FigureCounts(count_matter_figure(name, scope))


def _list_records(name: str, scope: ResultScope) -> FigureRecords:
    records = list_records_counted_in_month(name, get_scope_days(scope), key="", now=scope.now)
    row_spec = ROW_KINDS[records.model]
    return FigureRecords(records.select_related(*row_spec.related), row_spec.list_columns(scope.viewer))


def register_figures() -> None:
    for order, (name, label, definition) in enumerate(_COLUMNS):
        figure = CommunityFigure(
            name=name,
            label=label,
            unit="件",
            definition=definition,
            group=FigureGroup.REQUESTS,
            order=order,
            count=partial(_count_column, name),
            list_records=partial(_list_records, name),
        )
        community_figures.register(figure)
