"""Who may call each action of mandatory reporting.

`who_may` gives each action a rule. `s.do` first tries the call as other viewers and rolls it back, then makes it as
`by`; the test fails if anybody is accepted or refused against the rule. In a rule, "care.work" is a permission, and
"witness" and "family" are the viewers that `s.party` adds under those names. Everybody after "but not" is refused even
with every permission, so "care.work or witness but not family" means (care.work or witness) and not family.
"""

from __future__ import annotations

from mulin.apps.reporting import actions
from mulin.apps.reporting.models import Authority, ReportKind
from tests.actions.scenarios import Scene, who_may


@who_may(
    {
        actions.create_mandatory_report: "signed in",
        actions.record_report_to_authority: "care.work or witness but not family",
        actions.dismiss_mandatory_report: "care.work but not witness or family",
    }
)
def test_a_report(s: Scene) -> None:
    report_args = {
        "kind": ReportKind.VIOLENCE,
        "place": s.world.gh,
        "text": "身上有伤",
        "name": "王桂芳",
        "by": s.world.callback,
    }
    first_report = s.do(actions.create_mandatory_report, **report_args)
    # The second report is only there to be dismissed, so it is made without trying other viewers.
    second_report = actions.create_mandatory_report(**report_args, now=s.now)
    s.party("witness", s.world.callback)  # who made the reports
    s.party("family", s.person("王小芳", s.world.door))  # joins the household of 王桂芳, whom they are about

    s.do(
        actions.record_report_to_authority,
        uuid=first_report.uuid,
        authority=Authority.POLICE,
        at=s.now,
        text="报警了",
        by=s.worker,
    )
    s.do(actions.dismiss_mandatory_report, uuid=second_report.uuid, text="重复了", by=s.worker)
