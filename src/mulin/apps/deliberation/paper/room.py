"""Printouts used during a meeting: requests to speak, ballots and the tally sheet."""

from __future__ import annotations

from django.utils.translation import gettext as _

from mulin.apps.deliberation.paper.page_layout import MeetingLetterhead
from mulin.apps.deliberation.queries.meeting import MeetingPage
from mulin.apps.deliberation.queries.option_ballots import OptionBallotSummary
from mulin.core.i18n.language import is_english_active
from mulin.core.meetings.rules.procedure_text import format_speaking_time
from mulin.core.parsing import amounts
from mulin.engines import typeset
from mulin.engines.typeset.ballot import LONGEST_MOTION

_POINTER_ROOM = 16  # characters kept free for the words that point from a truncated motion to its posted text


def build_speaking_request_forms(
    page: MeetingPage, letterhead: MeetingLetterhead, *, count: int
) -> list[typeset.SmallForm]:
    """Build numbered paper forms on which attendees ask for the floor."""
    meeting = page.meeting
    procedure = page.state.procedure
    fields: list[typeset.Blank | typeset.Choice] = [
        typeset.Blank(_("姓名")),
        typeset.Blank(_("议题序号")),
        typeset.Choice(_("立场"), [_("赞成"), _("反对"), _("提问")]),
        typeset.Blank(_("发言要点"), lines=4),
    ]
    rule = _("填好后请交给工作人员，按叫号顺序发言。")
    if procedure and procedure.speech_seconds:
        rule += _("每次发言 %(minutes)s 分钟。") % {"minutes": format_speaking_time(procedure)}

    return [
        typeset.SmallForm(
            title=_("发言条"),
            community=letterhead.community,
            meeting=meeting.title,
            number=meeting.thread.number,
            serial=str(serial),
            fields=fields,
            rule=rule,
            phone=letterhead.phone,
        )
        for serial in range(1, count + 1)
    ]


def build_motion_ballots(
    page: MeetingPage, letterhead: MeetingLetterhead, motion: str, *, count: int
) -> list[typeset.Ballot]:
    """Build identical ballots for a motion; a long motion is truncated and refers to the posted text."""
    meeting = page.meeting
    text = motion
    if len(motion) > LONGEST_MOTION:
        text = motion[: LONGEST_MOTION - _POINTER_ROOM] + _("……（全文见张贴公告）")

    by_area = page.state.area
    rule = _("限勾选一项，请在背面填写门牌和专有部分面积。") if by_area else _("限勾选一项，不选或多选无效。")
    ballot = typeset.Ballot(
        community=letterhead.community,
        title=_("表决票"),
        meeting=meeting.title,
        number=meeting.thread.number,
        motion=text,
        options=[_("赞成"), _("反对"), _("弃权")],
        rule=rule,
        phone=letterhead.phone,
        seal=_("盖章有效"),
    )
    return [ballot] * count


def build_tally_sheet(page: MeetingPage, letterhead: MeetingLetterhead, motion: str) -> typeset.Record:
    """Build the sheet on which a motion's votes are counted with tally marks."""
    rows = [[name, "", ""] for name in (_("赞成"), _("反对"), _("弃权"), _("无效"))]
    areas = [(_("参与表决的面积（平方米）"), ""), (_("赞成的面积（平方米）"), "")] if page.state.area else []
    return typeset.Record(
        community=letterhead.community,
        title=_("计票单"),
        number=page.meeting.thread.number,
        standing=page.meeting.title,
        blocks=[
            typeset.Facts([(_("动议"), motion), (_("发出张数"), ""), (_("收回张数"), ""), *areas]),
            typeset.Table(
                [
                    typeset.Column(_("表决意见"), share=2),
                    typeset.Column(_("画“正”字"), share=8),
                    typeset.Column(_("张数"), share=2),
                ],
                rows,
                row_mm=26,
            ),
            typeset.Paragraph(_("收回张数不得多于发出张数。请两人分别清点，结果不一致的须重新清点。")),
            typeset.Signing([_("唱票人"), _("计票人"), _("监票人"), _("时间")]),
        ],
        phone=letterhead.phone,
        day=letterhead.day,
        english=is_english_active(),
    )


def build_option_ballots(
    page: MeetingPage, letterhead: MeetingLetterhead, ticked: OptionBallotSummary, *, count: int
) -> list[typeset.LargePrint]:
    """Build anonymous, unnumbered ballots on which members tick an item's spending options."""
    state = ticked.state
    rule = _("资金共 %(money)s。请勾选您希望办理的项目，不用写姓名。得票多的先办，钱不够的项目跳过。") % {
        "money": amounts.format_amount(state.money)
    }
    if state.max_ticks:
        rule += _("最多勾选 %(n)s 项，多选作废。") % {"n": state.max_ticks}

    option_labels = [
        _("%(name)s（%(title)s）") % {"name": f"{position}. {name}", "title": amounts.format_amount(cost)}
        for position, (name, cost) in enumerate(state.options, 1)
    ]
    sheet = typeset.LargePrint(
        community=letterhead.community,
        title=ticked.title,
        number=page.meeting.thread.number,
        blocks=[typeset.Paragraph(rule), typeset.Question(_("您希望优先办理哪些项目？"), options=option_labels)],
        phone=letterhead.phone,
        printed=letterhead.day,
        points=20,
        english=is_english_active(),
    )
    return [sheet] * count
