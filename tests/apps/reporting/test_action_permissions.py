"""Who may call each action of mandatory reporting."""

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
    second_report = actions.create_mandatory_report(**report_args, now=s.now)
    s.party("witness", s.world.callback)
    s.party("family", s.person("王小芳", s.world.door))

    s.do(
        actions.record_report_to_authority,
        uuid=first_report.uuid,
        authority=Authority.POLICE,
        at=s.now,
        text="报警了",
        by=s.worker,
    )
    s.do(actions.dismiss_mandatory_report, uuid=second_report.uuid, text="重复了", by=s.worker)
