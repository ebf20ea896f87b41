"""Who may call each action of privacy."""

from __future__ import annotations

from functools import partial

from mulin.apps.privacy import actions
from mulin.apps.privacy.models import Kind
from mulin.apps.privacy.rules import QUESTIONS
from tests.actions.scene import Scene, who_may

RULES = "rules.set anywhere"


@who_may(
    {
        actions.name_controller: RULES,
        actions.fill: RULES,
        actions.decide: f"{RULES} but not author",
        actions.file: RULES,
    }
)
def test_sheets(s: Scene) -> None:
    do, answers = partial(s.do, by=s.clerk), dict.fromkeys(QUESTIONS[Kind.AUDIT], "查过了")
    do(actions.name_controller, name="百果街道办事处", address="桂花路 1 号", contact="000-1234", recipients="")
    sheet = do(actions.fill, kind=Kind.AUDIT, subject="年度审计", year=s.today.year, answers=answers)
    s.party("author", s.clerk)
    do(actions.decide, uuid=sheet.uuid, approved=True, note="", by=s.steward)
    do(actions.file, uuid=sheet.uuid, authority="区网信办", on=s.today)
