"""What the roll has changed in a table, in one line above its rows."""

from __future__ import annotations

from collections.abc import Collection
from datetime import datetime, timedelta

from django.db.models import Count, Q, QuerySet
from django.utils.translation import gettext as _

from mulin.apps.rounds.models import Row, Table
from mulin.apps.rounds.policies import RESULTS
from mulin.apps.rounds.queries.rows import (
    COUNTED,
    LISTED,
)
from mulin.apps.rounds.rules.imported_cells import MOST_ROWS
from mulin.core import gate
from mulin.core.gate import Viewer

RECENT = timedelta(days=7)


def _select_changed_rows(table_ids: Collection[int], viewer: Viewer) -> QuerySet[Row]:
    rows = Row.objects.filter(table__in=list(table_ids), person__merged_into=None).exclude(change="")
    return gate.filter_visible(rows, viewer, RESULTS)


def _name_effect(change: str, *, is_counted: bool) -> str:
    if change == Row.Change.JOINED:
        return _("已加入本表")
    if change == Row.Change.MOVED:
        return _("门牌已更新")
    return _("仍计入") if is_counted else _("不再计入")


def describe_row_changes(table: Table, viewer: Viewer, now: datetime) -> str:
    """Return what changed in a table's rows in the last week, or else how many changed before; "" if none did."""
    is_recent = Q(changed_at__gte=now - RECENT)
    groups = _select_changed_rows([table.pk], viewer).values_list("change")
    counts = groups.annotate(
        total=Count("pk"), recent=Count("pk", filter=is_recent), counted=Count("pk", filter=is_recent & COUNTED)
    )

    clauses = []
    changed_count = 0
    for change, total, recent, counted in sorted(counts, key=lambda group: Row.Change.values.index(group[0])):
        changed_count += total
        for count, is_counted in ((recent - counted, False), (counted, True)):
            if count:
                words = {"n": count, "unit": table.get_target_display(), "change": Row.Change(change).label}
                words["effect"] = _name_effect(change, is_counted=is_counted)
                clauses.append(_("%(n)s %(unit)s%(change)s，%(effect)s") % words)

    sentences = []
    if clauses:
        sentences.append(_("近 7 天名单变动：%(changes)s。") % {"changes": _("；").join(clauses)})
    elif changed_count:
        sentences.append(_("建表以来名单变动：%(n)s 行。") % {"n": changed_count})
    if table.selection is not None and table.rows.filter(LISTED).count() >= MOST_ROWS:
        sentences.append(_("本表已满 %(n)s 行，新符合条件的对象不再加入。") % {"n": MOST_ROWS})
    return " ".join(sentences)
