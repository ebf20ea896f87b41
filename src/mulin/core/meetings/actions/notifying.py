"""Notifications about a meeting: its announcement, a new date, its cancellation and each item's result.

The texts are stored and read to residents, so they are Chinese whatever language the worker uses.
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from uuid import UUID

from django.db.models import Q, QuerySet
from django.urls import reverse
from django.utils.timezone import localtime

from mulin.core.dates import ZONE
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_chinese_datetime
from mulin.core.meetings import audience, rules
from mulin.core.meetings.audience import format_for_quoting, shorten_title
from mulin.core.meetings.models import Listed, Meeting
from mulin.core.meetings.notification_texts import CALL_PREFIX, MEETING_WORDING
from mulin.core.meetings.rules import MeetingPhase
from mulin.core.notifications import actions as notifications
from mulin.core.notifications import (
    appointments,
    bare_names,
    delivery_records,
    direct_recipients,
    kinds,
    private_notices,
    retracting,
)
from mulin.core.notifications.actions import MessageDetails
from mulin.core.notifications.appointments import AppointmentSubject, DateChange, DateChangeNotice
from mulin.core.notifications.date_wording import Slot
from mulin.core.notifications.models import Follow, Notification
from mulin.core.notifications.template_fields import ShortMessage
from mulin.core.people.models import Person

RETRACTION_PREFIX = "开会通知有误："


def notify_meeting_changes(
    meeting: Meeting, before: rules.MeetingState, after: rules.MeetingState, by: Viewer, now: datetime
) -> None:
    """Notify the people concerned of the changes that one action made to a meeting.

    A meeting is in the phase `NOTICED` while it is announced and still to be held.
    """
    _expire_outdated_legacy_notices(meeting.thread.number, before, after, now)
    _expire_notices_to_removed_names(before.roll.keys() - after.roll.keys(), now)

    is_announced = after.phase is MeetingPhase.NOTICED
    if is_announced and _has_announcement_changed(before, after):
        _notify_meeting_time_and_room(meeting, before, after, by, now)

    dropped_thread_numbers = _list_thread_numbers_on_agenda(before) - _list_thread_numbers_on_agenda(after)
    if dropped_thread_numbers:
        _retract_needless_meeting_notices(meeting, before, after, now)

    has_phase_changed = after.phase is not before.phase
    if has_phase_changed and not is_announced:
        _withdraw_meeting_notices(meeting, before, after, by, now)

    for order, item in after.items.items():
        if order in before.items and item.disposition != before.items[order].disposition:
            _notify_agenda_item_result(meeting, after, order, now)


def _expire_outdated_legacy_notices(
    number: str, before: rules.MeetingState, after: rules.MeetingState, now: datetime
) -> None:
    """Expire the pending notices of a date that no longer holds, if an earlier release queued them.

    Only those have no `kind`. All others come from the `appointments` module, which corrects them itself.
    """
    if before.starts_at and _get_phase_time_and_room(before) != _get_phase_time_and_room(after):
        delivery_records.expire_pending_notifications(_list_meeting_date_notifications(number).filter(kind=""), now)


def _expire_notices_to_removed_names(removed_line_uuids: set[str], now: datetime) -> None:
    """Expire the pending notices, other than retractions, to people who were on the roll by name only."""
    recipient_numbers = [
        bare_names.encode_name_only_recipient_number(UUID(line_uuid)) for line_uuid in removed_line_uuids
    ]
    if recipient_numbers:
        notices = Notification.objects.filter(number__in=recipient_numbers).exclude(text__startswith=RETRACTION_PREFIX)
        delivery_records.expire_pending_notifications(notices, now)


def _notify_agenda_item_result(meeting: Meeting, state: rules.MeetingState, order: int, now: datetime) -> None:
    item = state.items[order]
    news = "留待下次" if item.postponed else "已有结果"
    title = shorten_title(item.title)
    result = format_for_quoting(item.disposition)

    # Followers of the matter already hear of a decision through the matter's own thread.
    recipients = [
        recipient
        for recipient in audience.list_meeting_recipients(meeting, state, [order])
        if item.postponed or not recipient.follows_matter
    ]

    text = f"会议议题“{title}”{news}：{result}。"
    details = MessageDetails(short=ShortMessage(f"会议议题{news}", title=title, event=news, note=result))
    audience.notify_recipients(recipients, about=meeting.thread.number, text=text, now=now, details=details)


def _has_announcement_changed(before: rules.MeetingState, after: rules.MeetingState) -> bool:
    if _get_phase_time_and_room(before) != _get_phase_time_and_room(after):
        return True
    return _fingerprint_agenda_and_invitees(before) != _fingerprint_agenda_and_invitees(after)


def _get_phase_time_and_room(state: rules.MeetingState) -> tuple[bool, datetime | None, str]:
    """Return whether the meeting is announced and still to be held (`NOTICED`), with its time and room."""
    return state.phase is MeetingPhase.NOTICED, state.starts_at, state.room


def _fingerprint_agenda_and_invitees(state: rules.MeetingState) -> tuple[object, ...]:
    return _list_thread_numbers_on_agenda(state), len(state.items), len(state.roll), len(state.invited)


def _list_thread_numbers_on_agenda(state: rules.MeetingState) -> set[str]:
    return {item.about for item in state.items.values() if item.about}


def _retract_needless_meeting_notices(
    meeting: Meeting, before: rules.MeetingState, after: rules.MeetingState, now: datetime
) -> None:
    """Retract the meeting notice for people called only about a matter that has left the agenda."""
    remaining_keys = {recipient.key for recipient in audience.list_meeting_recipients(meeting, after, after.items)}
    former_recipients = audience.list_meeting_recipients(meeting, before, before.items)
    dropped_drafts = [recipient.draft for recipient in former_recipients if recipient.key not in remaining_keys]

    dropped_people = [draft.person for draft in dropped_drafts if draft.person]
    dropped_numbers = [draft.number for draft in dropped_drafts]  # identifies a recipient who is not a resident
    notices = _list_meeting_date_notifications(meeting.thread.number).filter(
        Q(person__in=dropped_people) | Q(number__in=dropped_numbers)
    )

    text = f"{RETRACTION_PREFIX}“{shorten_title(after.title)}”不再讨论与您有关的事，您无需到会。"
    retracting.retract_notifications(notices, text=text, now=now)


def _format_please_tell_prefix(name: str) -> str:
    """Return the "please tell <name>" opening of a message for a person whose roll line was deleted."""
    return f"{RETRACTION_PREFIX}请转告{name}，"


def _drop_outdated_roll_removal_notices(rows: Sequence[Notification], _now: datetime) -> dict[int, None]:
    """Drop the "removed from the roll" notices of people who were put back or are listed under another record.

    As a `reword` hook, it drops a notice by mapping its primary key to None.
    """
    lines = Listed.objects.filter(meeting__thread__number__in={notice.about for notice in rows})
    roll_rows = list(lines.values_list("meeting__thread__number", "person", "name"))
    listed_people = {(number, person_id) for number, person_id, _name in roll_rows if person_id}
    listed_openings = {(number, _format_please_tell_prefix(name)) for number, _person_id, name in roll_rows}

    dropped_ids: list[int] = []
    for notice in rows:
        # A person known only by name is recognised by the "please tell <name>" before the quoted title.
        opening, _quote, _title_onwards = notice.text.partition("“")
        is_listed_as_resident = (notice.about, notice.person_id) in listed_people
        is_listed_by_name = (notice.about, opening) in listed_openings
        if is_listed_as_resident or is_listed_by_name:
            dropped_ids.append(notice.pk)
    return dict.fromkeys(dropped_ids)


STRUCK_OFF = kinds.NotificationKind("meetings.struck_off", reword=_drop_outdated_roll_removal_notices)


def retract_meeting_notice(meeting: Meeting, state: rules.MeetingState, person: Person, now: datetime) -> None:
    """Cancel the pending meeting notice of a resident removed from the roll, or correct one already sent."""
    if state.phase is not MeetingPhase.NOTICED or state.starts_at is None or state.starts_at <= now:
        return
    if any(recipient.key == person.pk for recipient in audience.list_meeting_recipients(meeting, state, state.items)):
        return

    number = meeting.thread.number
    title = shorten_title(state.title)
    announced_notices = _list_meeting_date_notifications(number).filter(person=person).exclude(announced_at=None)
    was_notified = (
        announced_notices.exists()
        or delivery_records.list_delivered_notifications([number]).filter(person=person).exists()
    )

    appointments.cancel_pending_date_messages([number], people=[person], now=now)
    if was_notified:
        text = f"{RETRACTION_PREFIX}您已不在“{title}”的参会名单中，无需到会。"
        short_message = ShortMessage("您已不在参会名单中，无需到会", title=title)
        note = private_notices.PersonalNote(
            person, number, text, kind=STRUCK_OFF.name, short=short_message, until=state.starts_at
        )
        private_notices.queue_personal_notes([note], now=now)


def retract_meeting_notice_by_name(meeting: Meeting, state: rules.MeetingState, line: Listed, now: datetime) -> None:
    """Ask a worker to tell an already notified person, known only by name, not to come to the meeting."""
    if state.phase is not MeetingPhase.NOTICED or state.starts_at is None or state.starts_at <= now:
        return

    number = meeting.thread.number
    draft = bare_names.build_name_only_addressee(line.uuid, meeting.place_path)
    if delivery_records.list_delivered_notifications([number]).filter(number=draft.number).exists():
        text = f"{_format_please_tell_prefix(line.name)}“{shorten_title(state.title)}”的参会名单已调整，本人无需到会。"
        # A `STRUCK_OFF` notice is dropped if somebody of that name is on the roll, as if the person had been put back.
        # A namesake who stays on the roll would cause that too, so the notice then gets no kind.
        has_namesake = meeting.roll.filter(name=line.name).exclude(uuid=line.uuid).exists()
        kind = "" if has_namesake else STRUCK_OFF.name
        details = MessageDetails(kind=kind, until=state.starts_at)
        notifications.queue_notifications(
            app=direct_recipients.APP, about=number, text=text, drafts=[draft], now=now, details=details
        )


def _list_meeting_date_notifications(number: str) -> QuerySet[Notification]:
    return Notification.objects.filter(about=number, text__startswith=CALL_PREFIX)


def _get_meeting_time_slot(state: rules.MeetingState) -> Slot | None:
    return Slot(state.starts_at, place=state.room) if state.starts_at else None


def _announce_schedule_change(
    meeting: Meeting, title: str, recipients: list[audience.Recipient], change: DateChange, *, by: Viewer, now: datetime
) -> None:
    number = meeting.thread.number
    subject = AppointmentSubject(
        number, MEETING_WORDING, shorten_title(title), reverse("deliberation:meeting", args=[number])
    )
    notices = [DateChangeNotice(recipient.draft, subject, change, recipient.app) for recipient in recipients]
    # `appointments` looks up the unsent messages about this meeting. Some may be for people who are no longer among the
    # `recipients`, whom it calls bystanders. It corrects the old date in their messages with the changes given here.
    has_old_date = bool(change.before)
    changes_for_bystanders = [(subject, change)] if has_old_date else []
    appointments.announce_date_changes(notices, now=now, by=by, bystanders=changes_for_bystanders)


def _notify_meeting_time_and_room(
    meeting: Meeting, before: rules.MeetingState, after: rules.MeetingState, by: Viewer, now: datetime
) -> None:
    """Notify everybody of a meeting's new time or room; if unchanged, only the people added since."""
    old_slot = _get_meeting_time_slot(before)
    new_slot = _get_meeting_time_slot(after)
    if new_slot is None:
        return
    is_past = new_slot.starts <= now
    was_upcoming = old_slot is not None and old_slot.starts > now
    if is_past and not was_upcoming:
        return  # a past meeting that is being entered from paper

    recipients = audience.list_meeting_date_recipients(meeting, after)
    is_schedule_unchanged = _get_phase_time_and_room(before) == _get_phase_time_and_room(after)
    if is_schedule_unchanged:
        recipients = _drop_already_notified(recipients, meeting, new_slot.starts, after.room)
    elif old_slot is not None:
        # Followers promised to come to the old time and place, so their promises are cleared.
        Follow.objects.filter(thread=meeting.thread).update(comes=False)

    # If the schedule is unchanged, the remaining recipients have not been told any slot yet.
    slot_told_before = None if is_schedule_unchanged else old_slot
    # People still expect an upcoming meeting whose time was changed to the past, so they are told that it was held.
    reason = "该会议已召开" if is_past else ""
    change = DateChange(key="sitting", before=slot_told_before, after=new_slot, why=reason)
    _announce_schedule_change(meeting, after.title, recipients, change, by=by, now=now)


def _drop_already_notified(
    recipients: list[audience.Recipient], meeting: Meeting, starts_at: datetime, room: str
) -> list[audience.Recipient]:
    """Leave out the recipients who were told this time and room and have had no retraction since."""
    time_and_room = f"{CALL_PREFIX}{format_chinese_datetime(localtime(starts_at, ZONE))}，在{room}"
    opening = f"{time_and_room}召开"
    legacy_opening = f"{time_and_room}开"  # in the notices of earlier releases

    notices = Notification.objects.filter(
        Q(text__startswith=opening) | Q(text__startswith=legacy_opening) | Q(text__startswith=RETRACTION_PREFIX),
        about=meeting.thread.number,
    )
    notices = notices.exclude(outcome=Notification.Outcome.LAPSED).order_by("pk")
    # By `Recipient.key`; a later notice replaces an earlier one.
    last_texts = {
        person_id or recipient_number: text
        for person_id, recipient_number, text in notices.values_list("person", "number", "text")
    }
    return [
        recipient
        for recipient in recipients
        if not last_texts.get(recipient.key, "").startswith((opening, legacy_opening))
    ]


def _withdraw_meeting_notices(
    meeting: Meeting, before: rules.MeetingState, after: rules.MeetingState, by: Viewer, now: datetime
) -> None:
    """Withdraw the notices announcing a meeting that has begun, was cancelled or lacked a quorum."""
    old_slot = _get_meeting_time_slot(before)
    was_announced = before.phase is MeetingPhase.NOTICED

    # People expect to attend an announced meeting that is still ahead, so cancelling it is a change to no date at all.
    if after.phase is MeetingPhase.CANCELLED and was_announced and old_slot and old_slot.starts > now:
        change = DateChange(key="sitting", before=old_slot, after=None, why=format_for_quoting(after.summary))
        recipients = audience.list_meeting_date_recipients(meeting, after)
        _announce_schedule_change(meeting, after.title, recipients, change, by=by, now=now)
        return

    if was_announced:
        appointments.cancel_pending_date_messages([meeting.thread.number], now=now)
    _notify_meeting_not_held(meeting, after, now)


def _notify_meeting_not_held(meeting: Meeting, after: rules.MeetingState, now: datetime) -> None:
    """Send a plain message that a meeting was cancelled or lacked a quorum, where there is no date to withdraw.

    For example, the meeting was cancelled before it was given a date, or after its starting time.
    """
    number = meeting.thread.number
    title = shorten_title(after.title)
    if after.phase is MeetingPhase.CANCELLED:
        reason = format_for_quoting(after.summary)
        text = f"已取消：{reason}。"
        short_message = ShortMessage("会议已取消", title=title, note=reason)
    elif after.phase is MeetingPhase.INQUORATE:
        text = "因到会人数不足改期，时间确定后另行通知您。"
        short_message = ShortMessage("人数不足，会议改期，另行通知", title=title, note="")
    else:
        return  # the meeting has begun or is over, which needs no message

    recipients = audience.list_meeting_date_recipients(meeting, after)
    details = MessageDetails(short=short_message)
    audience.notify_recipients(recipients, about=number, text=f"“{title}”{text}", now=now, details=details)
