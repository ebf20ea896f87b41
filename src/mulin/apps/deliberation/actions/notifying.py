"""Notifications about opinions and resolutions, and their recipients.

The sentences are stored and read to residents, so they are Chinese whatever language the worker uses.

A matter is an issue that residents raised, and its speakers are those residents. A duty's `number` is the register
number of the matter that the duty is about, or "". In an `AgendaTopics`, `items` are agenda items as (meeting number,
order on the agenda), and `numbers` are the register numbers of the matters that they are about.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import replace
from datetime import date, datetime
from typing import Any, NamedTuple

from django.db.models import Exists, OuterRef, Q
from django.utils.translation import gettext as _
from django.utils.translation import override

from mulin.apps.deliberation.actions import duty_notices
from mulin.apps.deliberation.actions.resolution_transaction import ResolutionTransaction, resolution_transaction
from mulin.apps.deliberation.models import (
    Duty,
    Motion,
    Opinion,
    Remark,
    Resolution,
    ResolutionObjection,
    ResolvedMatter,
    Speech,
)
from mulin.apps.deliberation.rules.resolution import EXPLAINED
from mulin.apps.deliberation.rules.resolution import Resolution as ResolutionState
from mulin.core.dates import end_of_day, to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.i18n.date_formats import format_brief_time, format_chinese_date
from mulin.core.meetings import audience, rules
from mulin.core.meetings.audience import AgendaTopics, Recipient, format_for_quoting, shorten_title
from mulin.core.meetings.models import AgendaItem, Attendance, Meeting
from mulin.core.notifications import direct_recipients, private_notices, retracting
from mulin.core.notifications.actions import NO_DETAILS, Addressee, MessageDetails
from mulin.core.notifications.contacts import Contact
from mulin.core.notifications.models import Notification
from mulin.core.notifications.template_fields import ShortMessage, TemplateKind

APP = "deliberation"
# Kinds of message that a later step makes obsolete.
POSTED = "resolution.posted"
DUE = "resolution.due"
DRAFT_DONE = "resolution.draft_done"
MAX_TITLE_LENGTH = 20  # characters of a resolution that name it in a provider's template


class _AgendaItemRow(NamedTuple):
    meeting_number: str
    order: int
    meeting_id: int
    was_attended: bool


_AGENDA_ITEM_ROWS = AgendaItem.objects.values_list(
    "meeting__thread__number", "order", "meeting", Exists(Attendance.objects.filter(meeting=OuterRef("meeting")))
)


def _load_agenda_item_rows(condition: Q) -> list[_AgendaItemRow]:
    return [_AgendaItemRow(*row) for row in _AGENDA_ITEM_ROWS.filter(condition)]


def _list_recipients_for_attendee(seat: Attendance, place_path: str) -> Iterator[Recipient]:
    """Yield the notification recipient for a meeting attendee: the person, else the organisation represented."""
    if seat.person:
        yield Recipient(direct_recipients.build_person_addressee(seat.person))
        return

    unit = seat.office.group if seat.office else seat.unit
    if unit:
        yield Recipient(direct_recipients.build_unit_addressee(unit, place_path))


def format_objection_number(objection: ResolutionObjection) -> str:
    """Return the number under which an objector who is not a known resident appears in the call list."""
    return f"{objection.resolution.thread.number}.{objection.order}"


def _build_objector_recipient(objection: ResolutionObjection) -> Recipient:
    if objection.person:
        return Recipient(direct_recipients.build_person_addressee(objection.person))

    addressee = Addressee(
        format_objection_number(objection),
        person=None,
        place_path=objection.resolution.place_path,
        phone=bool(objection.phone),
    )
    return Recipient(addressee, APP)


def get_objector_contacts(numbers: Iterable[str]) -> dict[str, Contact]:
    """Return each objector's name and phone number, keyed by objection number."""
    resolution_numbers = set()
    for number in numbers:
        resolution_number, _dot, _order = number.partition(".")  # undoes `format_objection_number`
        resolution_numbers.add(resolution_number)

    objections = ResolutionObjection.objects.filter(resolution__thread__number__in=resolution_numbers)
    return {
        format_objection_number(objection): Contact(
            name=objection.name or _("匿名"), door="", phone=objection.phone, subject=objection.uuid
        )
        for objection in objections.select_related("resolution__thread")
    }


def list_participant_recipients(topics: AgendaTopics) -> Iterator[Recipient]:
    """Yield everyone who spoke, moved, gave an opinion, objected or holds a duty on these topics, at any meeting."""
    items = _list_attended_agenda_items(topics)
    motions = _list_agenda_item_column_values(items, Motion, "pk", "mover", "seconder")

    seat_ids = set()
    for _motion_id, mover_id, seconder_id in motions:
        seat_ids |= {mover_id, seconder_id}
    for model in (Speech, Opinion, Remark):
        seat_ids.update(seat_id for (seat_id,) in _list_agenda_item_column_values(items, model, "seat"))

    if seat_ids:
        for seat in Attendance.objects.filter(pk__in=seat_ids - {None}).select_related("person").order_by("pk"):
            yield from _list_recipients_for_attendee(seat, topics.place_path)

    motion_ids = [motion_id for motion_id, _mover_id, _seconder_id in motions]
    yield from _list_duty_owner_recipients(motion_ids, topics)
    yield from _list_objector_recipients(motion_ids)


def _list_duty_owner_recipients(motion_ids: list[int], topics: AgendaTopics) -> Iterator[Recipient]:
    """Yield the units with a duty on one of the topics' matters, or under a resolution of one of these motions."""
    if not motion_ids and not topics.numbers:
        return

    is_on_motions = Q(resolution__motion__in=motion_ids) if motion_ids else Q()
    duties = Duty.objects.filter(is_on_motions | Q(number__in=topics.numbers), owner__answers=True)
    for duty in duties.prefetch_related("owner").order_by("pk"):
        yield Recipient(direct_recipients.build_unit_addressee(duty.owner, topics.place_path))


def _list_objector_recipients(motion_ids: list[int]) -> Iterator[Recipient]:
    if not motion_ids:
        return

    objections = ResolutionObjection.objects.filter(resolution__motion__in=motion_ids)
    for objection in objections.select_related("person", "resolution__thread").order_by("pk"):
        yield _build_objector_recipient(objection)


def _list_attended_agenda_items(topics: AgendaTopics) -> set[tuple[int, int]]:
    """Return the topics' agenda items, and all others on the same matters, of meetings that anybody attended.

    Each is returned as (meeting id, order), which is how speeches and motions refer to their item.
    """
    rows = _load_agenda_item_rows(Q(about__in=topics.numbers)) if topics.numbers else []

    # A second query is needed only for given items that are about none of those matters.
    loaded_items = {(row.meeting_number, row.order) for row in rows}
    if missing_items := set(topics.items) - loaded_items:
        meeting_numbers = {meeting_number for meeting_number, _order in missing_items}
        meeting_rows = _load_agenda_item_rows(Q(meeting__thread__number__in=meeting_numbers))
        rows += [row for row in meeting_rows if (row.meeting_number, row.order) in missing_items]

    return {(row.meeting_id, row.order) for row in rows if row.was_attended}


def _list_agenda_item_column_values(
    items: set[tuple[int, int]], model: type[Any], *columns: str
) -> list[tuple[Any, ...]]:
    """Return the given columns of a model's rows that belong to these agenda items."""
    if not items:
        return []

    rows = model.objects.filter(meeting__in={meeting_id for meeting_id, _order in items})
    return [
        tuple(values)
        for meeting_id, order, *values in rows.values_list("meeting", "order", *columns)
        if (meeting_id, order) in items
    ]


def _list_matter_follower_keys(
    meeting: Meeting, meeting_state: rules.MeetingState, matter_numbers: list[str]
) -> set[int | str]:
    """Return the keys of the recipients who get these matters' own notifications: their speakers and subscribers."""
    if not matter_numbers:
        return set()

    # `orders` selects agenda items by their position, and none is wanted here. The list still includes the people of
    # the meeting as a whole, such as its invitees, so `follows_matter` picks out those who follow a matter.
    recipients = audience.list_meeting_recipients(meeting, meeting_state, orders=(), numbers=matter_numbers)
    return {recipient.key for recipient in recipients if recipient.follows_matter}


def _notify_resolution_audience(
    locked: ResolutionTransaction,
    news: str,
    short: ShortMessage,
    *,
    skip_speakers_of: Iterable[str] = (),
    details: MessageDetails = NO_DETAILS,
) -> None:
    """Send news of a resolution to everyone concerned with its agenda item or its matters.

    `skip_speakers_of` are the numbers of matters whose own notifications already carry this news. Their speakers
    are left out, so that they do not hear it twice. So are the units with a duty, which `duty_notices` tells.
    """
    resolution = locked.row
    meeting_state = rules.replay_meeting_entries(locked.writer.list_thread_entries(resolution.meeting.thread))
    assert meeting_state is not None  # noqa: S101  a meeting always has its first entry

    skipped_matters = [number for number in skip_speakers_of if number]
    already_told = _list_matter_follower_keys(resolution.meeting, meeting_state, skipped_matters)
    for duty in resolution.duties.select_related("owner"):
        already_told.add(direct_recipients.build_unit_addressee(duty.owner, resolution.place_path).number)

    resolved_matters = locked.state.matters
    everybody = audience.list_meeting_recipients(
        resolution.meeting, meeting_state, orders=[resolution.motion.order], numbers=resolved_matters
    )
    text = f"决议“{shorten_title(resolution.text, 40)}”{news}"
    short_title = short.title or shorten_title(resolution.text, MAX_TITLE_LENGTH)
    details = replace(details, short=replace(short, title=short_title))
    recipients = [recipient for recipient in everybody if recipient.key not in already_told]
    audience.notify_recipients(
        recipients, about=resolution.thread.number, text=text, now=locked.writer.now, details=details
    )


def _describe_duties_with_deadlines(duties: Iterable[Duty]) -> str:
    return "；".join(
        f"{duty.owner.name}{format_chinese_date(duty.due_on)}前{format_for_quoting(duty.what)}" for duty in duties
    )


def _cancel_pending_resolution_notices(locked: ResolutionTransaction, *kinds: str) -> None:
    for kind in kinds:
        private_notices.cancel_pending_private_notices([locked.row.thread.number], now=locked.writer.now, kind=kind)


def notify_corrected_objection_period(locked: ResolutionTransaction, last_day: date) -> None:
    """Tell the people concerned the last day for objections after the day of posting was corrected."""
    _cancel_pending_resolution_notices(locked, POSTED)
    where = format_for_quoting(locked.state.posted_where)
    ends_at = end_of_day(last_day)
    has_ended = ends_at <= locked.writer.now
    if has_ended:
        news = f"公示已于{format_chinese_date(last_day)}结束。"
        short = ShortMessage(f"决议公示已于{format_brief_time(last_day)}结束")
    else:
        news = f"张贴在{where}，公示至{format_chinese_date(last_day)}。如有异议，您可到服务窗口或在网上提出。"
        short = ShortMessage(
            f"决议公示改至{format_brief_time(last_day)}，可提异议",
            TemplateKind.ANSWER,
            event="可提异议",
            when=last_day,
            place=where,
        )

    until = None if has_ended else ends_at
    details = MessageDetails(kind=POSTED, until=until)
    _notify_resolution_audience(locked, f"的张贴日期已更正：{news}", short, details=details)


def notify_resolution_posted(locked: ResolutionTransaction) -> None:
    """Notify the people concerned that a resolution is posted and open to objections."""
    state = locked.state
    assert state.posted_until is not None  # noqa: S101  it was just posted
    news = f"决议公示至{format_brief_time(state.posted_until)}，可提异议"
    short = ShortMessage(
        news,
        TemplateKind.ANSWER,
        event="可提异议",
        when=state.posted_until,
        place=format_for_quoting(state.posted_where),
    )
    posting_text = (
        f"已张贴在{format_for_quoting(state.posted_where)}，公示至{format_chinese_date(state.posted_until)}。"
    )
    details = MessageDetails(kind=POSTED, until=end_of_day(state.posted_until))
    _notify_resolution_audience(locked, f"{posting_text}如有异议，您可到服务窗口或在网上提出。", short, details=details)


def notify_resolution_in_force(locked: ResolutionTransaction) -> None:
    """Notify the people concerned that a resolution is in force, listing each duty's unit and deadline."""
    _cancel_pending_resolution_notices(locked, POSTED)
    matter_numbers = {duty.number for duty in locked.state.duties.values()}
    open_duties = locked.row.duties.filter(done_at=None).select_related("owner").order_by("due_on", "pk")
    duties = _describe_duties_with_deadlines(open_duties)
    # Each matter notifies its own speakers, but only of the duties about that matter. If all duties are about one
    # matter, its speakers have heard everything and are skipped. Otherwise everybody gets the full list.
    fully_told_matters = matter_numbers if len(matter_numbers) == 1 else ()
    short = ShortMessage("决议已生效", note=duties)
    news = f"已生效：{duties}。" if duties else "已生效。"
    _notify_resolution_audience(locked, news, short, skip_speakers_of=fully_told_matters)


def cancel_outdated_due_reminders(locked: ResolutionTransaction) -> None:
    """Cancel the waiting reminders of a resolution in which no duty is due any more."""
    today = to_local_date(locked.writer.now)
    if not any(open_duty.due <= today for open_duty in locked.state.left):
        _cancel_pending_resolution_notices(locked, DUE)


def notify_duty_done(
    locked: ResolutionTransaction, name: str, result_note: str = "", details: MessageDetails = NO_DETAILS
) -> None:
    """Notify the people concerned that a duty of a resolution is done; `name` is the duty's uuid."""
    duty = locked.state.duties[name]
    cancel_outdated_due_reminders(locked)

    short = ShortMessage(
        "决议中的这一项已办结", title=shorten_title(duty.what, MAX_TITLE_LENGTH), note=format_for_quoting(result_note)
    )
    _notify_resolution_audience(
        locked,
        f"中的“{shorten_title(duty.what)}”已办结。{format_for_quoting(result_note)}",
        short,
        skip_speakers_of=[duty.number],
        details=details,
    )


def notify_draft_progress(locked: ResolutionTransaction, before: ResolutionState, text: str) -> None:
    """Notify the people concerned that an adopted draft was carried out or dropped, or correct that news."""
    state = locked.state
    progress = state.matters[state.draft]
    duty_ids = [duty_id for duty_id, duty in state.duties.items() if duty.number == state.draft]
    if progress == before.matters[state.draft] or not duty_ids:  # only its day was corrected
        return

    if progress == EXPLAINED:
        notify_duties_unfeasible(locked, state.draft)
    elif progress:
        notify_duty_done(locked, duty_ids[0], text, MessageDetails(kind=DRAFT_DONE))
    else:
        number = locked.row.thread.number
        announcements = Notification.objects.filter(about=number, kind=DRAFT_DONE)
        last_announced_at = announcements.order_by("-pk").values("at")[:1]
        retracting.retract_notifications(
            announcements.filter(at=last_announced_at),
            text=f"更正：决议 {number} 中此前通知已办结的一项尚未办完，仍在办理中。",
            now=locked.writer.now,
        )


def notify_duties_unfeasible(locked: ResolutionTransaction, number: str) -> None:
    """Notify that a matter's open duties end undone: the responsible unit explained why, and nobody objected."""
    undone_duties = "；".join(
        shorten_title(duty.what, 30) for duty in locked.state.duties.values() if duty.number == number and not duty.done
    )
    if undone_duties:
        short = ShortMessage(
            "决议中的这一项无法办理", title=shorten_title(undone_duties, MAX_TITLE_LENGTH), note=f"原因见{number}"
        )
        _notify_resolution_audience(
            locked, f"中的“{undone_duties}”无法办理，原因详见 {number}。", short, skip_speakers_of=[number]
        )


def notify_resolution_revoked(locked: ResolutionTransaction, on_matters: Iterable[str]) -> None:
    """Notify the people concerned that a resolution was revoked, and why, except the speakers of `on_matters`."""
    _cancel_pending_resolution_notices(locked, POSTED, DUE)
    _notify_resolution_audience(
        locked,
        f"已撤销：{format_for_quoting(locked.state.why)}。",
        ShortMessage("决议已撤销", note=format_for_quoting(locked.state.why)),
        skip_speakers_of=on_matters,
    )


def send_due_duty_reminders(*, now: datetime) -> None:
    """Remind the units of duties that are due or overdue, and tell the others concerned once of each such duty."""
    duty_notices.adopt_unknown_standings(Q(), now)
    for number in duty_notices.list_resolutions_with_news_by_date(now):
        with resolution_transaction(number, by=SYSTEM, now=now):
            pass  # the transaction's end tells the units

    explained_matters = ResolvedMatter.objects.filter(
        resolution=OuterRef("resolution"), number=OuterRef("number"), state=EXPLAINED
    )
    due_duties = Duty.objects.filter(
        resolution__state=Resolution.State.IN_FORCE, done_at=None, reminded_at=None, due_on__lte=to_local_date(now)
    ).exclude(Exists(explained_matters))

    for number in sorted(set(due_duties.values_list("resolution__thread__number", flat=True))):
        with resolution_transaction(number, by=SYSTEM, now=now) as locked:
            resolution_duties = due_duties.filter(resolution=locked.row)
            duties_text = _describe_duties_with_deadlines(resolution_duties.select_related("owner").order_by("pk"))
            if duties_text:
                resolution_duties.update(reminded_at=now)
                short = ShortMessage("决议已到办理时限，尚未办结", note=duties_text)
                _notify_resolution_audience(
                    locked, f"已到办理时限，尚未办结：{duties_text}。", short, details=MessageDetails(kind=DUE)
                )


def notify_opinion_answered(opinion: Opinion, now: datetime) -> None:
    """Notify the author of an opinion whether it was adopted, and why."""
    with override("zh-hans"):
        title = shorten_title(opinion.meeting.title)
        reason = format_for_quoting(opinion.reason)
        text = f"您在“{title}”上提出的意见已答复，{opinion.get_answer_display()}：{reason}。"

    audience.notify_recipients(
        _list_recipients_for_attendee(opinion.seat, opinion.meeting.place_path),
        about=opinion.meeting.thread.number,
        text=text,
        now=now,
    )


def notify_objection_answered(objection: ResolutionObjection, now: datetime) -> None:
    """Notify an objector of the answer to the objection."""
    with override("zh-hans"):
        answer = f"{objection.get_answer_display()}：{format_for_quoting(objection.reason)}。"
    text = f"您对决议“{shorten_title(objection.resolution.text, 40)}”的异议已答复。{answer}"
    audience.notify_recipients(
        [_build_objector_recipient(objection)], about=objection.resolution.thread.number, text=text, now=now
    )
