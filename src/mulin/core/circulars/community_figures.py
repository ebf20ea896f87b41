"""The column 下发 of the table 各社区: what the office sent to each community, which measures the office."""

from __future__ import annotations

from collections import Counter

from django.db.models import Count, QuerySet
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.core import gate
from mulin.core.circulars.models import Answer, Circular
from mulin.core.dates import to_local_date
from mulin.core.publications import community_figures
from mulin.core.publications.community_figures import CommunityFigure, FigureCounts, FigureGroup, FigureRecords
from mulin.core.publications.results import ResultScope
from mulin.core.workbench import Cell, Column


def _select_answers(scope: ResultScope) -> QuerySet[Answer]:
    """Return the answers to what was sent in the period, by the community that got it, even if that has been merged."""
    answers = Answer.objects.filter(scope.match_period("circular__sent_at"), circular__is_withdrawn=False)
    return answers.filter(place__path__startswith=scope.path)


def _count_circulars(scope: ResultScope) -> FigureCounts:
    answers = _select_answers(scope).order_by()
    counts = Counter(dict(answers.values_list("place__path").annotate(Count("pk"))))
    return FigureCounts(counts, total=answers.values("circular").distinct().count())


def _list_circulars(scope: ResultScope) -> FigureRecords:
    answers = gate.filter_visible(_select_answers(scope), scope.viewer, "list")
    return FigureRecords(
        rows=Circular.objects.filter(pk__in=answers.values("circular")).defer("text").order_by("-sent_at", "-pk"),
        columns=[
            Column(_("标题"), lambda circular: Cell(circular.title, href=circular.url)),
            Column(_("类型"), lambda circular: circular.get_kind_display()),
            Column(_("日期"), lambda circular: to_local_date(circular.sent_at)),
            Column(_("截止日期"), "due_on"),
        ],
    )


def register_figures() -> None:
    community_figures.register(
        CommunityFigure(
            name="circulars",
            label=pgettext_lazy("figure", "下发"),
            unit="件",
            definition=_("街道发给该社区的通知、任务和报表，不含已撤销的。同一件下发，全街道只计一次。"),
            group=FigureGroup.OFFICE,
            order=10,
            count=_count_circulars,
            list_records=_list_circulars,
        )
    )
