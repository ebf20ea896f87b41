"""Printouts after a meeting: the result poster, objection forms and the poster of commitments kept."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from django.utils.translation import gettext as _

from mulin.apps.deliberation.models import Resolution
from mulin.apps.deliberation.paper.page_layout import MeetingLetterhead, format_meeting_time, truncate_for_poster
from mulin.apps.deliberation.queries.duties import DutyProgress
from mulin.apps.deliberation.queries.meeting import AgendaItemSummary, MeetingPage
from mulin.core.dates import to_local_date
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.i18n.language import is_english_active
from mulin.core.meetings.rules.statutory import POSTING_DAYS
from mulin.engines import typeset

# The results of consultations hang as long as decisions (Residents' Committees Law, article 34).
ON_THE_BOARD = ("talk", "council", "hearing")


def _build_duty_table(duties: Sequence[DutyProgress]) -> typeset.Table:
    columns = [
        typeset.Column(_("办理内容"), share=5),
        typeset.Column(_("承办单位"), share=5),
        typeset.Column(_("办理时限"), share=4),
    ]
    rows = [
        (progress.duty.what, progress.duty.owner.title, format_short_date(progress.duty.due_on)) for progress in duties
    ]
    return typeset.Table(columns, rows)


def _build_objection_or_revocation_blocks(resolution: Resolution) -> Iterator[typeset.Block]:
    """Yield the blocks on how to object to a resolution and the answers so far, or on its revocation."""
    if resolution.state == Resolution.State.REVOKED:
        yield typeset.Framed(_("本决议已撤销"), truncate_for_poster(resolution.revoked_why), tone="warm")
    elif resolution.state in {Resolution.State.PASSED, Resolution.State.POSTED}:
        if resolution.posted_until:
            heading = _("公示至 %(day)s") % {"day": format_short_date(resolution.posted_until)}
        else:
            heading = _("张贴公示")
        yield typeset.Framed(
            heading, _("如有异议，您可到服务窗口当面或书面提出，也可在网上提出。异议全部答复后，决议才生效。")
        )
        answered = resolution.objections.exclude(answer="").order_by("order")
        distinct_reasons = dict.fromkeys(answered.values_list("reason", flat=True))
        for reason in distinct_reasons:
            yield typeset.Paragraph(_("答复异议") + _("：") + truncate_for_poster(reason))


def build_objection_forms(page: MeetingPage, letterhead: MeetingLetterhead, *, count: int) -> list[typeset.SmallForm]:
    """Build the blank objection forms that are laid out beside a posted result."""
    fields = [
        typeset.Blank(_("姓名、门牌")),
        typeset.Blank(_("电话")),
        typeset.Blank(_("针对的决议")),
        typeset.Blank(_("异议内容和理由"), lines=4),
    ]
    slip = typeset.SmallForm(
        title=_("异议条"),
        community=letterhead.community,
        meeting=page.meeting.title,
        number=page.meeting.thread.number,
        fields=fields,
        rule=_("请在公示期内交到服务窗口。我们逐条答复，不公开姓名。"),
        phone=letterhead.phone,
    )
    return [slip] * count


def _build_agenda_item_result_blocks(topic: AgendaItemSummary, *, with_heading: bool) -> Iterator[typeset.Block]:
    """Yield the blocks on an agenda item's votes, option ballot, answered opinions, duties and resolutions."""
    if with_heading:
        yield typeset.Heading(topic.item.title)

    main_votes = [vote for vote in topic.votes if not vote.amends]
    for vote in main_votes:
        figures = _("应到 %(entitled)s 人。%(words)s") % {"entitled": vote.entitled, "words": vote.words}
        motion = {"text": truncate_for_poster(vote.text)}
        if vote.passed:
            yield typeset.Framed(_("通过：%(text)s") % motion, figures, tone="good")
        else:
            yield typeset.Framed(_("未通过：%(text)s") % motion, figures, tone="plain")

    if topic.item.disposition and not main_votes:  # after a vote, the motion's text already gives the result
        disposition = truncate_for_poster(topic.item.disposition)
        yield typeset.Framed(disposition, tone="warm" if topic.item.postponed else "good")

    option_ballot = topic.option_ballots
    if option_ballot and option_ballot.state.returned:
        yield from option_ballot.result.blocks()

    for opinion in topic.opinions:
        if opinion.answer and opinion.text:
            yield typeset.Framed(
                truncate_for_poster(opinion.text), truncate_for_poster(f"{opinion.label}{_('：')}{opinion.reason}")
            )

    if topic.owed:
        yield _build_duty_table(topic.owed)

    for resolution in topic.resolutions:
        yield from _build_objection_or_revocation_blocks(resolution)


def build_meeting_result_poster(page: MeetingPage, letterhead: MeetingLetterhead) -> typeset.Poster:
    """Build the wall poster of a meeting's results."""
    meeting = page.meeting
    when_and_count = _("%(when)s，到会 %(n)s 人") % {"when": format_meeting_time(meeting.starts_at), "n": page.total}
    facts = [(_("时间"), when_and_count)]
    officials = page.powers  # units and office holders: `asked` were invited, `came` attended
    absent_names = [official.name for official in officials if official.asked and not official.came]
    if absent_names:
        facts.append((_("受邀未到会"), "\n".join(absent_names)))
    if meeting.kind in ON_THE_BOARD and not any(topic.resolutions for topic in page.topics):
        facts.append((_("张贴期限"), _("至少 %(days)s 天") % {"days": POSTING_DAYS}))

    blocks: list[typeset.Block] = [typeset.Facts(facts)]
    for topic in page.topics:
        blocks += _build_agenda_item_result_blocks(topic, with_heading=len(page.topics) > 1)

    return _build_meeting_poster(page, letterhead, _("会议结果"), meeting.title, blocks)


def build_commitments_poster(page: MeetingPage, letterhead: MeetingLetterhead) -> typeset.Poster:
    """Build the poster that lists a meeting's duties and whether each was carried out."""
    columns = [
        typeset.Column(_("承诺事项"), share=5),
        typeset.Column(_("时限和单位"), share=5),
        typeset.Column(_("落实情况"), share=4),
    ]
    rows = [
        (
            progress.duty.what,
            f"{format_short_date(progress.duty.due_on)} {progress.duty.owner.title}",
            _describe_duty_progress(progress),
        )
        for topic in page.topics
        for progress in topic.owed
    ]
    blocks: list[typeset.Block] = [
        typeset.Facts([(_("决定会议"), f"{page.meeting.title}\n{format_meeting_time(page.meeting.starts_at)}")]),
        typeset.Table(columns, rows) if rows else typeset.Paragraph(_("本次会议没有确定需办理的事项。")),
        typeset.Paragraph(_("如果问题仍未解决，请告诉我们，我们将重新办理。")),
    ]
    return _build_meeting_poster(page, letterhead, _("兑现情况"), _("承诺事项及落实情况"), blocks)


def _describe_duty_progress(progress: DutyProgress) -> str:
    done_at = progress.duty.done_at
    text = progress.label
    if done_at and progress.standing == "done":
        text = f"{progress.label}{_('，')}{format_short_date(to_local_date(done_at))}"
    if not progress.judged:
        return text

    return text + _("；%(n)s 人参加评议，%(solved)s 人认为已解决") % {"n": progress.judged, "solved": progress.solved}


def _build_meeting_poster(
    page: MeetingPage, letterhead: MeetingLetterhead, kind: str, title: str, blocks: Sequence[typeset.Block]
) -> typeset.Poster:
    meeting = page.meeting
    return typeset.Poster(
        community=letterhead.community,
        kind=kind,
        title=title,
        blocks=blocks,
        signed=meeting.convenor.title if meeting.convenor else "",
        day=letterhead.day,
        phone=letterhead.phone,
        link=letterhead.link,
        scan=_("扫码查看全文和进度"),
        day_code=letterhead.day_code,
        number=meeting.thread.number,
        english=is_english_active(),
    )
