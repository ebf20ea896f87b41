"""Tables of a new street that are set up by action, for the tests of their rows."""

from __future__ import annotations

from datetime import date
from typing import Any

from django.utils import timezone

from mulin.apps.rounds.actions.answers import AnswerInput
from mulin.apps.rounds.actions.cells import TypedCell, set_answers
from mulin.apps.rounds.actions.rounds import RoundTerms, create_rounds
from mulin.apps.rounds.models import Round, Stop
from mulin.apps.rounds.policies import RESULTS
from mulin.apps.rounds.queries.stops import RELATED, select_stops
from mulin.apps.rounds.queries.targets import find_targets
from mulin.apps.rounds.rules.questions import RoundQuestion
from mulin.core.access.capabilities import ROLES
from mulin.core.gate import Grant, Viewer
from mulin.core.questions import ONE

KEEPER = Viewer(ref="login:keeper", grants=tuple(Grant(verb, "BG/GH/") for verb in ROLES["secretary"].verbs))
PAID = RoundQuestion("paid", ONE, "缴费情况", options=("已缴费", "未缴费"), unfinished=("未缴费",))


def act_now() -> dict[str, Any]:
    """Return the keywords of an action that a secretary does now."""
    return {"by": KEEPER, "now": timezone.now()}


def create_table(target: str = "people", selection: str = "mark=alone", **changed_terms: Any) -> Round:
    """Create the table 医保催缴 under a rule; it is to be walked by 31 December."""
    terms = {
        "title": "医保催缴",
        "purpose": "提醒缴费",
        "due_on": date(2026, 12, 31),
        "questions": [PAID],
        "way": "visit",
    }
    targets = find_targets(target, selection, (), KEEPER, timezone.now())
    (table,) = create_rounds(kind="table", terms=RoundTerms(**terms | changed_terms), targets=targets, **act_now())
    return table


def set_answer(*, stop: Stop, question: RoundQuestion, value: str, **act: Any) -> None:
    """Fill one cell."""
    set_answers(cells=[TypedCell(stop, question, AnswerInput(value))], **act)


def type_payment(stop: Stop, value: str) -> None:
    """Fill a row's cell 缴费情况."""
    set_answer(stop=stop, question=PAID, value=value, **act_now())


def list_counted_rows(table: Round) -> list[str]:
    """Return the name or door of each row that counts."""
    stops = select_stops(KEEPER, RESULTS).filter(round=table).select_related(*RELATED)
    return [stop.title for stop in stops.order_by("pk")]
