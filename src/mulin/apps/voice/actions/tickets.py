"""Actions on a hotline ticket (12345 工单): record it, correct it, save its reply and mark it as replied."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date, datetime, timedelta

from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.voice import search
from mulin.apps.voice.actions import intake, speakers
from mulin.apps.voice.actions.confidential import unlink_confidential_caller
from mulin.apps.voice.actions.consequences import derive_consequences
from mulin.apps.voice.actions.intake import Speaker, compute_first_response_time
from mulin.apps.voice.actions.location import ProblemLocation
from mulin.apps.voice.actions.locking import lock_voice, require_active_voice
from mulin.apps.voice.actions.transition import MatterTransaction
from mulin.apps.voice.models import Channel, Voice
from mulin.apps.voice.queries.location import find_spot_on_day
from mulin.apps.voice.rules import act_times
from mulin.apps.voice.rules.tickets import TICKET_DUE_SET, TICKET_REPLY_SAVED, normalise_ticket_number
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.notifications import actions as notifications
from mulin.core.people.named_people import require_named_people_present
from mulin.core.places.models import Place
from mulin.core.records import idempotency
from mulin.core.records import search as search_index
from mulin.core.records.sealed_texts import store_sealed_text
from mulin.core.records.writing import RegisterWriter, write_to_register
from mulin.core.refusals import Refusal

LONGEST_NUMBER = 60
MAX_DEADLINE_DISTANCE = timedelta(days=366)  # from now, either way: a year typed wrong is caught


@dataclass(frozen=True)
class HotlineTicket:
    """A hotline call's ticket number, deadline, handover time and confidentiality flag (是否保密)."""

    number: str
    due_at: datetime | None = None
    handed_at: datetime | None = None
    confidential: bool = False


def _validate_hotline_ticket(ticket: HotlineTicket, now: datetime, voice: Voice | None = None) -> str:
    """Validate a hotline ticket and return its normalised number."""
    number = normalise_ticket_number(ticket.number)
    if not number or len(number) > LONGEST_NUMBER:
        raise Refusal(_("请填写工单号，最多 60 个字符。"))
    if ticket.handed_at and ticket.handed_at > now + timedelta(minutes=5):
        raise Refusal(_("交办时间不能晚于当前时间。"))
    if ticket.due_at and ticket.handed_at and ticket.due_at <= ticket.handed_at:
        raise Refusal(_("热线时限不能早于交办时间，请对照工单核对。"))
    if ticket.due_at and abs(ticket.due_at - now) > MAX_DEADLINE_DISTANCE:
        is_unchanged = voice and voice.ticket_due_at == ticket.due_at
        if not is_unchanged:
            raise Refusal(_("热线时限距今超过一年，请核对年份。"))

    recent_voices = Voice.objects.filter(recorded_at__gt=now - MAX_DEADLINE_DISTANCE).exclude(state__in=Voice.GONE)
    keeps_own_number = voice is not None and voice.ticket == number
    if not keeps_own_number and recent_voices.filter(ticket=number).exists():
        raise Refusal(_("工单 %(ticket)s 已登记，请按工单号搜索。") % {"ticket": number})
    return number


def record_hotline_ticket(
    *,
    ticket: HotlineTicket,
    words: str,
    community: Place,
    by: Viewer,
    now: datetime,
    where: str = "",
    name: str = "",
    phone: str = "",
    heard_at: datetime | None = None,
    key: str = "",
) -> Voice:
    """Record a hotline ticket as a waiting voice, without adding its caller to the residents' roll."""
    if not by.can("voice.record", community.path):
        raise Http404
    with write_to_register(by=by, now=now):
        earlier_number = idempotency.claim_form_token(key, now=now)
        if earlier_number is not None:
            return Voice.objects.select_related("thread").get(thread__number=earlier_number)

        called_on = to_local_date(heard_at or ticket.handed_at or now)
        require_named_people_present(name, phone=phone, place_path=community.path, on=called_on, by=by)

        spot = find_spot_on_day(community.path, where, called_on, by) if where else None
        voice = intake.record_voice(
            by=by,
            now=now,
            words=words,
            channel=Channel.PHONE,
            place=community,
            speaker=Speaker(name=name, phone=phone),
            heard_at=heard_at,
            where=ProblemLocation(where, spot, for_unit=True),
            with_slip=False,
            ticket=_validate_hotline_ticket(ticket, now),
            ticket_due_at=ticket.due_at,
            handed_at=ticket.handed_at,
            confidential=ticket.confidential,
        ).voice
        idempotency.store_form_token_result(key, voice.thread.number)
    return voice


def _compute_own_response_deadline(writer: RegisterWriter, voice: Voice) -> datetime:
    """Return the deadline that a waiting voice has without the hotline's."""
    started_at = voice.recorded_at
    for entry in writer.list_thread_entries(voice.thread):
        if entry.verb == "back_to_waiting":
            started_at = entry.at
        elif entry.verb == "unlinked_from":  # a voice that is taken out of a matter gets no new day
            started_at = voice.recorded_at
    return compute_first_response_time(started_at, is_danger=bool(voice.danger))


def _save_voice_with_hotline_deadline(
    writer: RegisterWriter, voice: Voice, locked: MatterTransaction | None, previous_limit: datetime | None
) -> None:
    """Save a voice and update its own or its matter's deadline to follow the hotline's.

    `voice.hotline_limit` is `voice.ticket_due_at` until the reply has been sent to the hotline, and None afterwards.
    `previous_limit` is its value before the caller changed the voice. `locked` is the voice's unsettled matter, if any.
    """
    limit = voice.hotline_limit
    if voice.state == Voice.State.WAITING:
        voice.due_at = voice.cap_at_hotline_deadline(_compute_own_response_deadline(writer, voice))
        writer.update_thread(voice.thread, due=voice.due_at)
    voice.save()

    if locked is not None and limit != previous_limit:
        due = limit.isoformat() if limit else ""
        locked.apply_entry(TICKET_DUE_SET, {"voice": voice.thread.number, "due": due})
        locked.save_and_notify()
    elif locked is not None:  # a unit does not read the door of a caller who has become confidential
        derive_consequences(locked.matter, by=writer.by, now=writer.now, state=locked.state)


def _make_voice_confidential(writer: RegisterWriter, voice: Voice) -> None:
    """Withdraw the consent to publish the caller's words and unlink the caller; the voice is not saved here."""
    if voice.words_public:
        writer.add_entry(voice.thread, "consent_withdrawn", {})
    unlink_confidential_caller(voice)  # this also widens `voice.place_path` from the caller's home to the community

    # The thread holds a copy of that path. If a matter was opened from this voice, the thread has become the matter's
    # (its kind is "matter"), and is left as it is.
    if voice.thread.kind == "voice":
        writer.update_thread(voice.thread, place_path=voice.place_path)


def correct_hotline_ticket(*, number: str, ticket: HotlineTicket, by: Viewer, now: datetime) -> Voice:
    """Set or correct a voice's hotline ticket details; a new deadline requires a new reply."""
    with write_to_register(by=by, now=now) as writer:
        # The matter is locked before the voice, as in every other action.
        locked = speakers.lock_matter_of_voice(writer, number)
        voice = lock_voice(number)
        gate.require_permission(by, "matter.open", voice)
        require_active_voice(voice)
        ticket_number = _validate_hotline_ticket(ticket, now, voice)
        stored_ticket = HotlineTicket(voice.ticket, voice.ticket_due_at, voice.handed_at, voice.confidential)
        if ticket == stored_ticket:
            return voice

        previous_limit = voice.hotline_limit
        becomes_confidential = ticket.confidential and not voice.confidential
        if ticket.due_at and ticket.due_at != voice.ticket_due_at:
            voice.replied_at = None
        voice.ticket = ticket_number
        voice.ticket_due_at = ticket.due_at
        voice.handed_at = ticket.handed_at
        voice.confidential = ticket.confidential

        if becomes_confidential:
            _make_voice_confidential(writer, voice)

        writer.add_entry(voice.thread, "ticket_noted", {})
        _save_voice_with_hotline_deadline(writer, voice, locked, previous_limit)

        if ticket.confidential != stored_ticket.confidential:
            search_index.refresh_search_index(search.VOICE, [voice.pk])
        if becomes_confidential:
            speakers.refresh_matter_evaluators([voice], writer)
            addressee = notifications.Addressee(number, None, voice.place_path, phone=bool(voice.speaker_phone))
            notifications.readdress_pending_notifications(addressee, now=now)
    return voice


def require_hotline_ticket(voice: Voice) -> None:
    """Refuse a voice that did not come from the hotline, or was entered by mistake."""
    if not voice.ticket or voice.state == Voice.State.MISTAKE:
        raise Refusal(_("%(number)s 不是热线工单。") % {"number": voice.thread.number})


def _lock_hotline_ticket_voice(number: str, by: Viewer) -> Voice:
    voice = lock_voice(number)
    gate.require_permission(by, "matter.open", voice)
    require_hotline_ticket(voice)
    return voice


def save_ticket_reply(*, number: str, text: str, by: Viewer, now: datetime, key: str = "") -> Voice:
    """Save the worker's reply to a hotline ticket as sealed text; an empty one restores the generated draft."""
    with write_to_register(by=by, now=now) as writer:
        voice = _lock_hotline_ticket_voice(number, by)
        is_first_submission = idempotency.claim_form_token(key, now=now) is None
        if is_first_submission:
            payload: dict[str, object] = {}
            if text.strip():
                _sealed, text_ref = store_sealed_text(intake.clean_voice_text(text))
                payload["text"] = text_ref
            writer.add_entry(voice.thread, TICKET_REPLY_SAVED, payload)
            idempotency.store_form_token_result(key, number)
    return voice


def mark_ticket_replied(
    *, number: str, by: Viewer, now: datetime, replied: bool = True, on: date | None = None
) -> Voice:
    """Mark a ticket's reply as sent to the hotline, which lifts the hotline's deadline, or undo that."""
    with write_to_register(by=by, now=now) as writer:
        locked = speakers.lock_matter_of_voice(writer, number)
        voice = _lock_hotline_ticket_voice(number, by)
        was_replied = voice.replied_at is not None
        if replied != was_replied:
            previous_limit = voice.hotline_limit
            done_at = act_times.date_step_on_voice(on, heard_at=voice.heard_at, now=now) if replied else None
            voice.replied_at = (done_at or now) if replied else None
            if locked and done_at:  # the hotline may have had its reply before the matter was accepted
                locked.done_at = max(done_at, locked.state.clock_start)

            verb = "ticket_replied" if replied else "ticket_reply_taken_back"
            writer.add_entry(voice.thread, verb, act_times.build_act_payload(done_at))
            _save_voice_with_hotline_deadline(writer, voice, locked, previous_limit)
    return voice
