"""Printouts before a meeting: the notice poster, the agenda with its material, and the sign-in sheet."""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from typing import Literal

from django.utils.translation import gettext as _

from mulin.apps.deliberation.paper.page_layout import MeetingLetterhead, format_meeting_time, truncate_for_poster
from mulin.apps.deliberation.queries.meeting import MeetingPage
from mulin.core.i18n.language import is_english_active
from mulin.core.meetings.models import Capacity, Listed, Meeting
from mulin.core.meetings.rules import AgendaItemState, Procedure
from mulin.core.meetings.rules.procedure_text import format_speaking_time
from mulin.engines import typeset

FIRST_PAGE = 17  # rows to sign on
PAGE = 20
SPARE = 4  # blank rows for people who are not on the list
LONGEST_NAME_LIST = 2000  # characters


def describe_who_may_attend(procedure: Procedure | None) -> str:
    """Describe in everyday words who votes at a meeting and who may come to listen."""
    has_vote = procedure is not None and procedure.majority
    descriptions = {
        "residents": _("本地居民均可参加，成年居民每人一票"),
        "delegates": _("代表和居（村）委会成员表决；欢迎居民旁听、发言"),
        "owners": _("业主表决，按人数和专有部分面积计票"),
        "stakeholders": _("集体经济组织的成年成员；不能到会的，可书面委托同一户的成年成员"),
        "member_delegates": _("成员代表表决；欢迎旁听"),
        "households": _("每户派一名代表，一户一票"),
        "representatives": _("居民代表表决；欢迎旁听") if has_vote else _("代表发言；欢迎旁听"),
        "members": _("议事会成员表决；欢迎居民旁听、发言"),
        "party": _("党员表决；欢迎旁听"),
        "affected": _("请与议题有关的居民参加；欢迎其他居民旁听"),
    }
    eligible = procedure.eligible if procedure else ""
    return descriptions.get(eligible, _("本地居民均可参加，欢迎旁听、发言"))


def describe_speaking_rules(procedure: Procedure | None) -> str:
    """Describe a procedure's limits on speaking, and how to be heard without attending."""
    sentences = []
    if procedure and procedure.speeches_each and procedure.speech_seconds:
        facts = {"times": procedure.speeches_each, "minutes": format_speaking_time(procedure)}
        sentences.append(_("每人就同一动议最多发言 %(times)s 次，每次 %(minutes)s 分钟，未发言者优先。") % facts)
    elif procedure and procedure.speech_seconds:
        sentences.append(
            _("每人每次发言 %(minutes)s 分钟，未发言者优先。") % {"minutes": format_speaking_time(procedure)}
        )
    return "".join([*sentences, _("如您不能到会，可事先告诉社区，我们代为转达意见。")])


def _describe_agenda_item_purpose(item: AgendaItemState) -> str:
    descriptions = {
        "inform": _("情况通报"),
        "hear": _("征求居民意见"),
        "decide": _("讨论并决定"),
        "evaluate": _("请居民评议"),
    }
    return descriptions.get(item.purpose, "")


def _list_time_and_room(meeting: Meeting) -> list[tuple[str, str]]:
    return [(_("时间"), format_meeting_time(meeting.starts_at)), (_("地点"), meeting.announced_room)]


def build_meeting_notice(
    page: MeetingPage, letterhead: MeetingLetterhead, *, paper: Literal["A4", "A3"] = "A4"
) -> typeset.Poster:
    """Build the poster that announces a meeting."""
    meeting = page.meeting
    procedure = page.state.procedure
    facts = [(_("参加对象"), describe_who_may_attend(procedure))]
    if page.state.part:
        facts.insert(0, (_("会议范围"), page.state.part_name))
    if page.state.urgent:
        facts.append((_("临时通知"), page.state.urgent))

    invited_names = [official.name for official in page.powers if official.asked]
    if invited_names:
        facts.append((_("邀请到会"), truncate_for_poster("\n".join(invited_names), LONGEST_NAME_LIST)))
    if page.delegates and page.delegates.names:
        facts.append((_("代表名单"), truncate_for_poster(_("、").join(page.delegates.names), LONGEST_NAME_LIST)))

    blocks: list[typeset.Block] = [typeset.Paragraph(meeting.notice)] if meeting.notice else []
    blocks += [typeset.Facts(_list_time_and_room(meeting), large=True), typeset.Facts(facts)]
    if page.topics:
        points = [typeset.Point(topic.item.title, _describe_agenda_item_purpose(topic.item)) for topic in page.topics]
        blocks += [typeset.Heading(_("会议议题")), typeset.Points(points)]

    blocks += [typeset.Heading(_("发言须知")), typeset.Paragraph(describe_speaking_rules(procedure))]
    return typeset.Poster(
        community=letterhead.community,
        kind=str(meeting.get_kind_display()),
        title=meeting.title,
        blocks=blocks,
        signed=meeting.convenor.title if meeting.convenor else "",
        day=letterhead.day,
        phone=letterhead.phone,
        link=letterhead.link,
        scan=_("扫码查看详情"),
        day_code=letterhead.day_code,
        number=meeting.thread.number,
        paper=paper,
        english=is_english_active(),
    )


def _build_reading_material_blocks(page: MeetingPage) -> Iterator[typeset.Block]:
    for topic in page.topics:
        if topic.item.material or topic.item.files:
            yield typeset.Heading(_("材料：%(title)s") % {"title": topic.item.title})
            yield typeset.Paragraph(topic.item.material or _("详见附件，也可扫描右上角二维码在线查看。"))


def build_agenda_printout(page: MeetingPage, letterhead: MeetingLetterhead) -> typeset.Record:
    """Build the printed agenda with its reading material, for the people who vote."""
    meeting = page.meeting
    state = page.state
    facts = _list_time_and_room(meeting)
    if state.procedure is not None:
        facts.append((_("适用规程"), describe_voting_rules(state.procedure)))

    points = [typeset.Point(topic.item.title, _describe_agenda_item_purpose(topic.item)) for topic in page.topics]
    return typeset.Record(
        community=letterhead.community,
        title=_("%(title)s：议程和材料") % {"title": meeting.title},
        number=meeting.thread.number,
        blocks=[
            typeset.Facts(facts),
            typeset.Heading(_("议程")),
            typeset.Points(points),
            *_build_reading_material_blocks(page),
        ],
        phone=letterhead.phone,
        day=letterhead.day,
        link=letterhead.link,
        scan=_("扫码查看详情"),
        english=is_english_active(),
    )


def describe_voting_rules(procedure: Procedure) -> str:
    """Describe a procedure's quorum and required majority in words."""
    sentences = [procedure.title_en if is_english_active() else procedure.title]
    if procedure.quorum:
        share = {"of": procedure.quorum.of, "out_of": procedure.quorum.out_of}
        if procedure.quorum.strictly:
            sentences.append(_("到会人数须超过应到人数的 %(of)s/%(out_of)s") % share)
        else:
            sentences.append(_("到会人数须达到应到人数的 %(of)s/%(out_of)s") % share)

    if procedure.majority:
        share = {"of": procedure.majority.of, "out_of": procedure.majority.out_of}
        if procedure.majority.strictly:
            sentences.append(_("超过 %(of)s/%(out_of)s 赞成方可通过") % share)
        else:
            sentences.append(_("至少 %(of)s/%(out_of)s 赞成方可通过") % share)
    else:
        sentences.append(_("本次会议只听取意见，不表决"))

    return _("；").join(sentences)


def build_sign_in_sheet(page: MeetingPage, letterhead: MeetingLetterhead, roll: Sequence[Listed]) -> typeset.ListSheet:
    """Build the sign-in sheet, with the names of those entitled to attend and blank rows for others."""
    meeting = page.meeting
    labels = dict(Capacity.choices)
    rows = [(line.name, str(labels[line.capacity]), "", "") for line in roll]  # time and signature stay blank
    return typeset.ListSheet(
        title=_("%(title)s：签到表") % {"title": meeting.title},
        community=letterhead.community,
        phone=letterhead.phone,
        day=letterhead.day,
        columns=[
            typeset.Column(_("姓名"), share=4),
            typeset.Column(_("身份（门牌或单位）"), share=5),
            typeset.Column(_("到场时间"), share=2),
            typeset.Column(_("签名"), share=4),
        ],
        rows=rows,
        intro=[f"{format_meeting_time(meeting.starts_at)}　{meeting.room}", _("中途离场的，请在签名旁注明离场时间。")],
        blank_rows=_round_up_to_full_pages(len(rows) + SPARE) - len(rows),
        row_mm=12,
        link=letterhead.link,
        scan=meeting.thread.number,
        english=is_english_active(),
    )


def _round_up_to_full_pages(rows: int) -> int:
    """Round a number of rows up so that the last page is full."""
    extra_pages = math.ceil(max(rows - FIRST_PAGE, 0) / PAGE)
    return FIRST_PAGE + PAGE * extra_pages
