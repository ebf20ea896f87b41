"""Checks that a meeting's membership and call meet the legal requirements."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator

from django.utils.translation import gettext as _

from mulin.core.meetings.rules.presence import list_roll_lines_with_vote
from mulin.core.meetings.rules.procedure import Procedure
from mulin.core.meetings.rules.state import MeetingState


def list_representative_roll_violations(procedure: Procedure, meeting: MeetingState) -> Iterator[str]:
    """Yield what is wrong with the roll of a representatives' meeting."""
    if procedure.representatives_share is None:
        return

    counts_by_capacity = Counter(line.capacity for line in list_roll_lines_with_vote(procedure, meeting))
    total = counts_by_capacity.total()
    representative_count = counts_by_capacity["representative"]
    if not counts_by_capacity["committee"]:
        yield _("居（村）委会成员也是代表会议的组成人员，请将其加入名单。")
    if not representative_count:
        yield _("请将全体代表加入名单。")
        return

    if not procedure.representatives_share.reached(representative_count, total):
        placeholders = {
            "total": total,
            "needed": procedure.representatives_share.least(total),
            "have": representative_count,
        }
        yield _("代表人数不足：%(total)s 名组成人员中至少需 %(needed)s 名，现有 %(have)s 名。") % placeholders

    if procedure.women_share is None:
        return

    if meeting.women > representative_count:
        yield _("妇女代表人数多于名单中的代表总数，请在“修改时间地点”中更正。")
    elif not procedure.women_share.reached(meeting.women, total):
        placeholders = {"total": total, "needed": procedure.women_share.least(total), "have": meeting.women}
        yield (
            _(
                "妇女代表不足：%(total)s 名组成人员中至少需 %(needed)s 名，目前填写的是 %(have)s 名。"
                "如填写有误，请在“修改时间地点”中更正。"
            )
            % placeholders
        )


def list_meeting_announcement_faults(procedure: Procedure, meeting: MeetingState) -> Iterator[str]:
    """Yield the details that a meeting's announcement lacks, or contains without being allowed to."""
    if procedure.consent and not meeting.consented:
        yield _("须各方同意调解并同意公开开会。请先在“纠纷调解”中登记各方意见。")
    if meeting.urgent and not procedure.short_notice:
        yield _("此类会议不能临时通知。")
    if procedure.of_part and not meeting.part:
        yield _("请选择会议所属的小组、小区或楼栋。")
    if procedure.by_area and meeting.area <= 0:
        yield _("请填写全体业主的专有部分总面积（平方米）。")
