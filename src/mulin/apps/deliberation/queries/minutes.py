"""The draft of the minutes, composed from the record of the meeting."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from datetime import datetime

from django.utils.translation import gettext as _
from django.utils.translation import ngettext, override

from mulin.apps.deliberation.paper.page_layout import format_meeting_time
from mulin.apps.deliberation.queries.duties import list_rating_sentences
from mulin.apps.deliberation.queries.meeting import AgendaItemSummary, MeetingPage, MeetingRecord, build_meeting_page
from mulin.apps.deliberation.rules.minutes import MinutesSection, ParsedMinutes, format_item_result, format_minutes_text
from mulin.apps.deliberation.rules.room import ROOM_EVENT_TYPES
from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.dates import to_local_date
from mulin.core.gate import ANONYMOUS
from mulin.core.i18n.date_formats import format_clock_time, format_short_date
from mulin.core.i18n.numerals import format_chinese_numeral
from mulin.core.meetings import rules
from mulin.core.meetings.models import Capacity
from mulin.core.worklog.queries import list_rating_totals

RECORDER_EVENT_TYPES = frozenset({"signed_in", "opened", "disposed", "closed", *ROOM_EVENT_TYPES})


def _describe_meeting_chairperson(record: MeetingRecord) -> str:
    """Describe a meeting's chair: an office holder by name, a resident only by capacity."""
    chair = record.meeting_state.chair
    if not chair:
        return ""

    for seat in record.seats:
        if seat.office and str(seat.uuid) == chair:
            return _("%(name)s（%(title)s）") % {"name": seat.name, "title": seat.office.title}
    return str(Capacity(record.meeting_state.seats[chair].capacity).label)


def _format_minute_taker_names(record: MeetingRecord) -> str:
    """Return the names of the two staff members who recorded most of a meeting, the busier first."""
    entry_counts = Counter(
        entry.actor for entry in record.lines if entry.verb in RECORDER_EVENT_TYPES and entry.actor != "system"
    )
    names = get_public_actor_names(entry_counts)
    return _("、").join(names[actor] for actor, _count in entry_counts.most_common(2) if actor in names)


def _format_headcount(count: int) -> str:
    return ngettext("%(n)s 人", "%(n)s 人", count) % {"n": count}


def _list_attendance_lines(page: MeetingPage) -> Iterator[tuple[str, str]]:
    """Yield how many were to come and how many of those came; others who were there are counted apart."""
    state = page.state
    entitled = rules.count_entitled_voters(state)
    if entitled:
        yield _("应到"), _format_headcount(entitled)

    counts = _("，").join(f"{name} {count}" for name, count in page.present)
    everybody = _("%(n)s 人（%(counts)s）") % {"n": page.total, "counts": counts}
    procedure = state.procedure or rules.NO_PROCEDURE
    seats = [state.seats[seat_id] for seat_id in state.sitting_seats]
    member_count = sum(seat.listed in state.roll and rules.has_voting_right(procedure, state, seat) for seat in seats)

    # Somebody who was only counted may be on the roll.
    are_members_known = member_count == entitled or not page.meeting.unnamed
    if are_members_known and 0 < member_count < page.total:
        yield _("实到"), _format_headcount(member_count)
        yield _("列席"), _format_headcount(page.total - member_count)
    elif 0 < entitled < page.total:
        yield _("实到"), _("%(present)s，含列席人员") % {"present": everybody}
    else:
        yield _("实到"), everybody


def _list_minutes_header_lines(record: MeetingRecord, page: MeetingPage) -> Iterator[tuple[str, str]]:
    meeting = page.meeting
    state = page.state
    yield _("时间"), format_meeting_time(state.opened_at or meeting.starts_at, state.closed_at)
    yield _("地点"), meeting.room
    if meeting.convenor:
        yield _("召集单位"), meeting.convenor.title
    if chair := _describe_meeting_chairperson(record):
        yield _("主持"), chair

    yield _("记录"), _format_minute_taker_names(record)
    yield from _list_attendance_lines(page)
    officials = page.powers  # units and office holders: `asked` were invited, `came` attended
    present_names = [official.name for official in officials if official.came]
    if present_names:
        yield _("到会单位及任职人员"), _("；").join(present_names)

    absent_names = [official.name for official in officials if official.asked and not official.came]
    if absent_names:
        yield _("缺席"), _("；").join(_("%(name)s（受邀未到会）") % {"name": name} for name in absent_names)

    for sitting in state.broken:  # earlier sittings that broke off for lack of a quorum
        yield _("前次会议"), _describe_inquorate_sitting(sitting.at, sitting.entitled, sitting.present)

    agenda = "\n".join(f"{position}. {topic.item.title}" for position, topic in enumerate(page.topics, 1))
    yield _("议题"), "\n" + agenda


def _describe_inquorate_sitting(at: datetime, entitled: int, present: int) -> str:
    facts = {
        "day": format_short_date(to_local_date(at)),
        "time": format_clock_time(at),
        "entitled": entitled,
        "present": present,
    }
    return _("%(day)s %(time)s 不足法定人数（应到 %(entitled)s 人，在场 %(present)s 人），会议改期") % facts


def _add_full_stop(text: str) -> str:
    """Return a sentence with collapsed whitespace, adding a full stop if it has no closing punctuation."""
    sentence = " ".join(text.split())
    if not sentence or sentence[-1] in "。！？；…”）.!?":
        return sentence
    return f"{sentence}。"


def _list_agenda_item_paragraphs(topic: AgendaItemSummary, held_at: datetime | None) -> Iterator[str]:
    """Yield an item's paragraphs: speeches by side, opinions, option ballots, votes, the outcome and the duties."""
    for title, texts in topic.sides:
        yield f"{title}：{' '.join(_add_full_stop(text) for text in texts)}"

    for opinion in topic.opinions:
        if opinion.text:
            answer = f"{opinion.label}，{opinion.reason}" if opinion.answer else _("会后答复")
            facts = {"side": opinion.side, "text": opinion.text, "answer": answer}
            yield _("意见（%(side)s）：%(text)s（%(answer)s）") % facts

    option_ballots = topic.option_ballots
    if option_ballots and option_ballots.state.returned:
        result = option_ballots.result
        yield result.summary
        yield from (f"{row.name}（{row.cost}）：{row.ticked}，{row.label}。{row.why}" for row in result.rows)

    for vote in topic.votes:
        if vote.amends:
            kind = _("修正案")
        elif vote.changed:
            kind = _("修正后的动议")
        else:
            kind = _("动议")
        yield _("%(kind)s：%(text)s") % {"kind": kind, "text": vote.text}
        yield _("表决：应到 %(entitled)s 人。%(words)s") % {"entitled": vote.entitled, "words": vote.words}

    if outcome := topic.result_text:  # "" if it only repeats a passed motion
        template = _("留待下次：%(text)s") if topic.item.postponed else _("决定：%(text)s")
        yield template % {"text": format_item_result(outcome)}

    for progress in topic.owed:  # the duties assigned under this item
        facts = {
            "what": progress.duty.what,
            "owner": progress.duty.owner.title,
            "day": format_short_date(progress.duty.due_on, seen_from=held_at),
        }
        yield _("由%(owner)s在%(day)s前完成：%(what)s") % facts


def draft_minutes(record: MeetingRecord, *, now: datetime) -> str:
    """Compose draft minutes from a meeting's record, always in Chinese, from public data and naming no resident."""
    with override("zh-hans"):
        return _compose_minutes_text(record, now)


def _compose_minutes_text(record: MeetingRecord, now: datetime) -> str:
    # Minutes are published, so they are drafted from what an anonymous visitor may read.
    page = build_meeting_page(record, ANONYMOUS, now=now, standalone=True)
    sections = []
    for position, topic in enumerate(page.topics, 1):
        paragraphs = tuple(_list_agenda_item_paragraphs(topic, record.meeting.starts_at))
        if not paragraphs:
            paragraphs = (_("无发言记录。"),)
        sections.append(MinutesSection(f"{format_chinese_numeral(position)}、{topic.item.title}", paragraphs))

    if ratings := list_rating_sentences(record.meeting) + list_rating_totals(record.meeting.thread):
        sections.append(MinutesSection(f"{format_chinese_numeral(len(sections) + 1)}、评议情况", ratings))

    is_named_as_meeting = record.meeting.title.endswith(("会", "会议"))
    title_pattern = _("%(title)s纪要") if is_named_as_meeting else _("%(title)s会议纪要")
    title = title_pattern % {"title": record.meeting.title}
    header_lines = tuple(_list_minutes_header_lines(record, page))
    return format_minutes_text(ParsedMinutes(title, header_lines, sections))
