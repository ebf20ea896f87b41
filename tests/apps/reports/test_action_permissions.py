"""Who may call each action of reports.

`who_may` gives each action a rule. `s.do` first tries the call as other viewers and rolls it back, then makes it as
`by`; the test fails if anybody is accepted or refused against the rule. In a rule, a word with a dot is a permission,
"author" is the viewer that `s.party` adds under that name, and "and" binds closer than "or".
"""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from django.utils import timezone

from mulin.apps.reports.actions import brief, month, summary
from mulin.apps.reports.queries.summary import SummarySubject
from mulin.apps.reports.work_summary import compose_work_summary
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.rules.month import Month
from mulin.core.worklog.periods import MONTH, get_period_of_day
from tests.actions.scenarios import Scene, who_may
from tests.apps.reports.briefs import ASKING, build_deputy, create_matter

AUTHOR_OR_OFFICE = "author and brief.write or office.see and brief.write"


@who_may(
    {
        brief.create_brief: "brief.write",
        brief.update_brief_text: AUTHOR_OR_OFFICE,
        brief.add_matters_to_brief: AUTHOR_OR_OFFICE,
        brief.remove_matter_from_brief: AUTHOR_OR_OFFICE,
        brief.publish_brief: AUTHOR_OR_OFFICE,
        brief.record_brief_answer: AUTHOR_OR_OFFICE,
        month.save_monthly_report_comment: "community.see",
        month.mark_month_report_submitted: "community.see",
        month.undo_month_report_submission: "community.see",
    }
)
def test_briefs_and_the_month(s: Scene) -> None:
    author = s.party("author", build_deputy(s.world))
    place = s.world.gh
    matters = [create_matter(s.world, "灯坏了", Speaker(person=person)) for person in (s.world.wang, s.world.li)]
    draft = s.do(brief.create_brief, asking=ASKING, place=place, by=author)
    do = partial(s.do, number=draft.thread.number, by=author)
    do(brief.update_brief_text, asking=replace(ASKING, title="楼道灯"), version=draft.version)
    do(brief.add_matters_to_brief, matters=matters)
    do(brief.remove_matter_from_brief, matter=matters[1])
    do(brief.publish_brief)
    do(brief.record_brief_answer, text="列入明年的计划", on=s.today)
    note = {"month": Month(202603, place.path), "section": "heard", "text": "比上月多", "version": 0}
    s.do(month.save_monthly_report_comment, **note, within=place.path, by=s.clerk)
    s.do(month.mark_month_report_submitted, month=Month(202602, place.path), within=place.path, by=s.clerk)
    s.do(month.undo_month_report_submission, month=Month(202602, place.path), within=place.path, by=s.clerk)


@who_may(
    {
        summary.tick_summary_line: "community.see",
        summary.save_summary_line: "community.see",
        summary.save_summary_outline: "community.see",
        summary.save_heading_successors: "community.see",
        summary.save_summary_signature: "community.see",
    }
)
def test_a_communitys_summary(s: Scene) -> None:
    subject = SummarySubject(s.world.gh, get_period_of_day(s.today, MONTH))
    draft = compose_work_summary(subject, s.clerk, timezone.now())
    opening = draft.lines[0]
    s.do(summary.save_summary_line, summary=draft, line=opening, edit=summary.LineEdit(text="报告如下"), by=s.clerk)

    do = partial(s.do, subject=subject, by=s.clerk)
    do(summary.tick_summary_line, line_key=opening.key, is_ticked=False)
    do(summary.save_summary_outline, text="一、做法")
    do(summary.save_heading_successors, successors={"民生服务": "做法"})
    do(summary.save_summary_signature, signature="社区党委", has_letterhead=True)
