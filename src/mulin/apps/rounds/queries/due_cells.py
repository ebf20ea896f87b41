"""The cells of which a reminder (到期提醒) speaks: those whose day is near or past, in rows that still wait."""

from __future__ import annotations

from collections.abc import Callable
from datetime import date
from typing import Any

from django.db.models import Exists, F, OuterRef, QuerySet, TextField, Value
from django.db.models.functions import Coalesce, NullIf
from django.utils.translation import gettext as _

from mulin.apps.rounds.models import Answer, Reminder, Row
from mulin.apps.rounds.queries.rows import STILL_HERE
from mulin.apps.rounds.rules.columns import DECLINED_OR_UNSURE

# Gives a reminder's field by its name, for a query that lies this many subqueries below that of the cells.
FieldReader = Callable[[str, int], Any]


def _select_due_cells(read: FieldReader, today: date) -> QuerySet[Answer]:
    rows = Row.objects.filter(STILL_HERE, table=read("table_id", 1), deleted_at=None, person__merged_into=None)

    done_value = NullIf(read("done_value", 1), Value(""), output_field=TextField())
    any_answer = F("value")
    for word in DECLINED_OR_UNSURE:
        any_answer = NullIf(any_answer, Value(word), output_field=TextField())  # type: ignore[assignment]
    done_cells = Answer.objects.filter(
        shown_in=OuterRef("shown_in"), column=read("done_column", 1), value=Coalesce(done_value, any_answer)
    )

    cells = Answer.objects.filter(~Exists(done_cells), shown_in__in=rows.values("pk"), column=read("column", 0))
    return cells.filter(number__lte=read("days_before", 0) + today.toordinal())


def select_due_cells(reminder: Reminder, today: date) -> QuerySet[Answer]:
    """Return the due cells of a reminder, which need not be saved."""
    return _select_due_cells(lambda name, _depth: Value(getattr(reminder, name)), today)


def select_outer_due_cells(today: date) -> QuerySet[Answer]:
    """Return the due cells as a subquery for a query of reminders."""
    return _select_due_cells(lambda name, depth: OuterRef(OuterRef(name)) if depth else OuterRef(name), today)


def describe_due_counts(label: str, past_count: int, near_count: int) -> str:
    """Say how many of a column's days are past, and how many are today or near."""
    parts = []
    if past_count:
        parts.append(_("%(n)s 行已过") % {"n": past_count})
    if near_count:
        parts.append(_("%(n)s 行快到") % {"n": near_count})
    return _("%(act)s：%(subject)s") % {"act": label, "subject": _("，").join(parts)}
