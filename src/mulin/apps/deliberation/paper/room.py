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


def build_speaking_request_forms(
    shown: MeetingPage, frame: MeetingLetterhead, *, count: int
) -> list[typeset.SmallForm]:
    """Build numbered paper forms on which attendees ask for the floor."""
    meeting = shown.meeting
    procedure = shown.state.procedure
    fields: list[typeset.Blank | typeset.Choice] = [
        typeset.Blank(_("姓名")),
        typeset.Blank(_("第几个议题")),
        typeset.Choice(_("您"), [_("赞成"), _("反对"), _("问一问")]),
        typeset.Blank(_("想说什么"), 4),
    ]
    rule = _("写好交给工作人员，叫到号再说。")
    if procedure and procedure.speech_seconds:
        rule += _("一次 %(minutes)s 分钟。") % {"minutes": format_speaking_time(procedure)}
    return [
        typeset.SmallForm(
            title=_("发言条"),
            community=frame.community,
            meeting=meeting.title,
            number=meeting.thread.number,
            serial=str(n),
            fields=fields,
            rule=rule,
            phone=frame.phone,
        )
        for n in range(1, count + 1)
    ]


def build_motion_ballots(
    shown: MeetingPage, frame: MeetingLetterhead, motion: str, *, count: int
) -> list[typeset.Ballot]:
    """Build identical ballots for a motion; a long motion is truncated and refers to the posted text."""
    meeting = shown.meeting
    text = motion if len(motion) <= LONGEST_MOTION else motion[: LONGEST_MOTION - 16] + _("……（全文见墙上）")
    ballot = typeset.Ballot(
        community=frame.community,
        title=_("表决票"),
        meeting=meeting.title,
        number=meeting.thread.number,
        motion=text,
        options=[_("赞成"), _("反对"), _("弃权")],
        rule=_("只打一个勾，背面写门牌和专有部分面积。")
        if shown.state.area
        else _("只在一个框里打勾；都不打或打了几个的，不算。"),
        phone=frame.phone,
        seal=_("盖章有效"),
    )
    return [ballot] * count


def build_tally_sheet(shown: MeetingPage, frame: MeetingLetterhead, motion: str) -> typeset.Record:
    """Build the sheet on which a motion's votes are counted with tally marks."""
    rows = [[name, "", ""] for name in (_("赞成"), _("反对"), _("弃权"), _("无效"))]
    areas = [(_("参与表决的面积（平方米）"), ""), (_("赞成的面积（平方米）"), "")] if shown.state.area else []
    return typeset.Record(
        community=frame.community,
        title=_("计票单"),
        number=shown.meeting.thread.number,
        standing=shown.meeting.title,
        blocks=[
            typeset.Facts([(_("动议"), motion), (_("发出几张"), ""), (_("收回几张"), ""), *areas]),
            typeset.Table(
                [typeset.Column(_("票"), 2), typeset.Column(_("画“正”字"), 8), typeset.Column(_("张数"), 2)],
                rows,
                row_mm=26,
            ),
            typeset.Paragraph(_("收回的不能比发出的多。请两个人各数一遍；数的不一样，从头再数。")),
            typeset.Signing([_("唱票"), _("计票"), _("监票"), _("时间")]),
        ],
        phone=frame.phone,
        day=frame.day,
        english=is_english_active(),
    )


def build_option_ballots(
    shown: MeetingPage, frame: MeetingLetterhead, ticked: OptionBallotSummary, *, count: int
) -> list[typeset.LargePrint]:
    """Build anonymous, unnumbered ballots on which members tick an item's spending options."""
    state = ticked.state
    rule = _("一共 %(money)s。想办的，在框里打勾；勾多的先办，钱不够的跳过。不写名字。") % {
        "money": amounts.format_amount(state.money)
    }
    if state.most:
        rule += _("最多勾 %(n)s 项，多了作废。") % {"n": state.most}
    offered = [
        _("%(name)s（%(title)s）") % {"name": f"{n}. {name}", "title": amounts.format_amount(cost)}
        for n, (name, cost) in enumerate(state.options, 1)
    ]
    sheet = typeset.LargePrint(
        community=frame.community,
        title=ticked.title,
        number=shown.meeting.thread.number,
        blocks=[typeset.Paragraph(rule), typeset.Question(_("先办哪几样？"), options=offered)],
        phone=frame.phone,
        printed=frame.day,
        points=20,
        english=is_english_active(),
    )
    return [sheet] * count
