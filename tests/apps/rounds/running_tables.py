"""Tables of a new street that are set up by action, for the tests of their rows."""

from __future__ import annotations

from datetime import date
from typing import Any

from django.utils import timezone

from mulin.apps.rounds.actions.answers import AnswerInput
from mulin.apps.rounds.actions.cells import TypedCell, set_answers
from mulin.apps.rounds.actions.hand_outs import HandOutTerms
from mulin.apps.rounds.actions.tables import TableTerms, create_tables
from mulin.apps.rounds.models import Row, Table
from mulin.apps.rounds.policies import RESULTS
from mulin.apps.rounds.queries.rows import RELATED, select_rows
from mulin.apps.rounds.queries.targets import find_targets
from mulin.apps.rounds.rules.columns import Column
from mulin.core.access.capabilities import ROLES
from mulin.core.gate import Grant, Viewer
from mulin.core.questions import ONE

KEEPER = Viewer(ref="login:keeper", grants=tuple(Grant(verb, "BG/GH/") for verb in ROLES["secretary"].verbs))
PAID = Column("paid", ONE, "缴费情况", options=("已缴费", "未缴费"))


def act_now() -> dict[str, Any]:
    """Return the keywords of an action that a secretary does now."""
    return {"by": KEEPER, "now": timezone.now()}


def create_table(target: str = "people", selection: str = "mark=alone", **changed_terms: Any) -> Table:
    """Create the table 医保催缴 under a rule; it is to be walked by 31 December, or with `way="none"` plain."""
    terms = {"title": "医保催缴", "purpose": "提醒缴费", "columns": [PAID], **changed_terms}
    work = {"way": "visit", "due_on": date(2026, 12, 31), "handler": "", "checks_safety": False}
    work = {name: terms.pop(name, value) for name, value in work.items()}
    hand_out = None if work["way"] == "none" else HandOutTerms(**work)

    targets = find_targets(target, selection, (), KEEPER, timezone.now())
    (table,) = create_tables(kind="table", terms=TableTerms(**terms, hand_out=hand_out), targets=targets, **act_now())
    return table


def set_answer(*, row: Row, column: Column, value: str, **act: Any) -> None:
    """Fill one cell."""
    set_answers(cells=[TypedCell(row, column, AnswerInput(value))], **act)


def type_payment(row: Row, value: str) -> None:
    """Fill a row's cell 缴费情况."""
    set_answer(row=row, column=PAID, value=value, **act_now())


def list_counted_rows(table: Table) -> list[str]:
    """Return the name or door of each row that counts."""
    rows = select_rows(KEEPER, RESULTS).filter(table=table).select_related(*RELATED)
    return [row.title for row in rows.order_by("pk")]
