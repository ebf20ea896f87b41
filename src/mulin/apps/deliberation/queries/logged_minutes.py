"""A meeting's minutes for its Word record in the work log."""

from __future__ import annotations

from django.utils import timezone

from mulin.apps.deliberation.paper.minutes import describe_minutes_status
from mulin.apps.deliberation.queries.meeting import MeetingRecord
from mulin.apps.deliberation.queries.minutes import draft_minutes
from mulin.apps.deliberation.rules.minutes import parse_minutes
from mulin.core.i18n.date_formats import format_full_chinese_date
from mulin.core.meetings.models import ERASED_NAME
from mulin.core.worklog.sources import EventMinutes

_MAX_NAMED_ABSENTEES = 60  # of a whole village's assembly, only the numbers are recorded


def _list_absent_members(record: MeetingRecord) -> list[str]:
    """Name those on the roll who did not come; nobody, if some of those who came were only counted."""
    if record.meeting.unnamed:
        return []

    seats = [seat for seat in record.seats if str(seat.uuid) in record.meeting_state.sitting_seats]
    members = record.meeting.roll.exclude(name__in=[ERASED_NAME, *(seat.name for seat in seats)])
    members = members.exclude(person__in=[seat.person_id for seat in seats if seat.person_id])
    names = list(members.order_by("pk").values_list("name", flat=True))
    return names if len(names) <= _MAX_NAMED_ABSENTEES else []


def load_logged_minutes(record: MeetingRecord, duties: dict[str, str]) -> EventMinutes:
    """Return the posted minutes with what was added since, or until then the draft.

    `duties` maps the sentence on each duty to what is to be done.
    """
    state = record.meeting_state
    posted_minutes = record.meeting.minutes.order_by("-version").first()
    text = posted_minutes.text if posted_minutes else draft_minutes(record, now=timezone.now())
    minutes = parse_minutes(text)
    sections = [(section.heading, section.paragraphs) for section in minutes.parts]
    if posted_minutes and not minutes.title.endswith("纪要"):  # free text, whose first line may be no title
        sections.insert(0, ("", [minutes.title]))
    if state.summary and state.summary not in text:
        sections.append(("会议小结", [state.summary]))

    additions = [sentence for sentence, what in duties.items() if f"前完成：{what}" not in text]
    additions += [f"{format_full_chinese_date(note.at)}：{note.text}" for note in state.annotations]
    if additions:
        sections.append(("补充说明", additions))

    return EventMinutes(
        facts=minutes.facts,
        sections=sections,
        status=describe_minutes_status(state),
        chair=next((seat.name for seat in record.seats if str(seat.uuid) == state.chair), ""),
        absentees=_list_absent_members(record),
    )
