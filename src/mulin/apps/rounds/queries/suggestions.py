"""The earlier values that a column of text offers while a worker types."""

from __future__ import annotations

from collections.abc import Sequence

from django.db.models import Count, F, QuerySet
from django.db.models.functions import Length

from mulin.apps.rounds.models import Answer, Row
from mulin.apps.rounds.rules.columns import DECLINED_OR_UNSURE, Column
from mulin.core.people.rules.forbidden_topics import find_forbidden_topic
from mulin.core.questions import TEXT

MOST_SUGGESTIONS = 20
_MOST_READ_ROWS = 300  # reading all texts of a full table would take a seventh of its page's time
_LONGEST_SUGGESTION = 12  # a longer text is a remark about somebody


def load_suggestions(rows: QuerySet[Row], columns: Sequence[Column]) -> dict[str, list[str]]:
    """Return the commonest short texts in those of some rows that were filled last, by the key of their column."""
    keys = [column.key for column in columns if column.kind == TEXT and not column.fact and not column.secret]
    if not keys:
        return {}

    latest_rows = rows.order_by(F("noted_at").desc(nulls_last=True), "pk")[:_MOST_READ_ROWS]
    cells = Answer.objects.filter(shown_in__in=latest_rows.values("pk"), column__in=keys)
    short_cells = cells.alias(length=Length("value")).filter(length__lte=_LONGEST_SUGGESTION)
    counts = (
        short_cells.exclude(value__in=DECLINED_OR_UNSURE).values_list("column", "value").annotate(count=Count("pk"))
    )

    suggestions: dict[str, list[str]] = {key: [] for key in keys}
    for key, value, _count in counts.order_by("-count", "value"):
        if len(suggestions[key]) < MOST_SUGGESTIONS and not find_forbidden_topic(value):
            suggestions[key].append(value)
    return suggestions
