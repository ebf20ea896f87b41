"""Who may call each action of privacy.

`who_may` gives each action a rule. `s.do` first tries the call as other viewers and rolls it back, then makes it as
`by`; the test fails if anybody is accepted or refused against the rule. "rules.set anywhere" means holding that
permission at any place. `s.party("author", viewer)` tells the scene who the rule's "author" is, and "but not author"
means that this viewer is refused even with every permission.
"""

from __future__ import annotations

from functools import partial

from mulin.apps.privacy import actions
from mulin.apps.privacy.models import SheetKind
from mulin.apps.privacy.rules import QUESTIONS
from tests.actions.scenarios import Scene, who_may

RULES = "rules.set anywhere"


@who_may(
    {
        actions.set_data_controller: RULES,
        actions.create_compliance_sheet: RULES,
        actions.approve_or_return_compliance_sheet: f"{RULES} but not author",
        actions.record_audit_filing: RULES,
    }
)
def test_sheets(s: Scene) -> None:
    do = partial(s.do, by=s.clerk)
    answers = dict.fromkeys(QUESTIONS[SheetKind.AUDIT], "查过了")
    do(actions.set_data_controller, name="百果街道办事处", address="桂花路 1 号", contact="000-1234", recipients="")
    sheet = do(
        actions.create_compliance_sheet, kind=SheetKind.AUDIT, subject="年度审计", year=s.today.year, answers=answers
    )
    s.party("author", s.clerk)
    do(actions.approve_or_return_compliance_sheet, uuid=sheet.uuid, approved=True, note="", by=s.steward)
    do(actions.record_audit_filing, uuid=sheet.uuid, authority="区网信办", on=s.today)
