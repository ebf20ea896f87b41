"""Printed minutes: the edited text with signature lines and the text's hash."""

from __future__ import annotations

from django.utils.translation import gettext as _

from mulin.apps.deliberation.paper.page_layout import MeetingLetterhead
from mulin.apps.deliberation.rules.minutes import parse_minutes
from mulin.core.dates import to_local_date
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.i18n.language import is_english_active
from mulin.core.meetings import rules
from mulin.core.meetings.models import Meeting
from mulin.engines import typeset

# Anything longer was written as a paragraph, and is printed as one.
LONGEST_TITLE = 120
LONGEST_FACT = 2000
PRINTED_HASH_LENGTH = 24


def build_minutes_printout(
    meeting: Meeting, state: rules.MeetingState, text: str, letterhead: MeetingLetterhead
) -> typeset.Record:
    """Build the printout of one version of a meeting's minutes."""
    minutes = parse_minutes(text)
    blocks: list[typeset.Block] = []
    title = minutes.title
    if len(title) > LONGEST_TITLE:
        blocks.append(typeset.Paragraph(title))
        title = ""

    facts = [(name, value) for name, value in minutes.facts if len(value) <= LONGEST_FACT]
    if facts:
        blocks.append(typeset.Facts(facts))

    for name, value in minutes.facts:
        if len(value) > LONGEST_FACT:
            blocks += [typeset.Heading(name), typeset.Paragraph(value)]

    for part in minutes.parts:
        if part.heading:
            blocks.append(typeset.Heading(part.heading))
        blocks += [typeset.Paragraph(paragraph) for paragraph in part.paragraphs]

    for annotation in state.annotations:
        blocks += [
            typeset.Heading(_("补充说明")),
            typeset.Paragraph(f"{format_short_date(to_local_date(annotation.at))}　{annotation.text}"),
        ]

    blocks.append(typeset.Signing([_("主持人"), _("记录人"), _("到会人员"), _("到会人员")]))

    proof = ""
    if state.minutes:
        proof = _("本纪要校验值：%(sha256)s") % {"sha256": state.minutes.sha256[:PRINTED_HASH_LENGTH]}

    return typeset.Record(
        community=letterhead.community,
        title=title or meeting.title,
        number=meeting.thread.number,
        standing=describe_minutes_status(state),
        blocks=blocks,
        phone=letterhead.phone,
        day=letterhead.day,
        link=letterhead.link,
        scan=_("扫码查看详情"),
        proof=proof,
        english=is_english_active(),
    )


def describe_minutes_status(state: rules.MeetingState) -> str:
    """Describe which version of the minutes is posted, or how many attendees signed the confirmed one."""
    if state.confirmed_at and state.minutes:
        facts = {
            "day": format_short_date(to_local_date(state.confirmed_at)),
            "came": len(state.attendees),
            "signed": len(state.minutes.signed),
            "refused": len(state.minutes.refused),
        }
        if not state.minutes.signed:
            return _("%(day)s定稿，未登记签字情况") % facts
        if state.minutes.refused:
            return _("%(day)s确认：到会 %(came)s 人，%(signed)s 人签字，%(refused)s 人拒绝签字") % facts

        return _("%(day)s确认：到会 %(came)s 人，%(signed)s 人签字") % facts

    if state.minutes:
        return _("第 %(n)s 稿，%(day)s公布，待确认") % {
            "n": state.minutes.version,
            "day": format_short_date(to_local_date(state.minutes.posted_at)),
        }

    return ""
