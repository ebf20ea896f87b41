"""Giving a report or matter its right times and deadlines, after a wrong clock was put right."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Mapping
from datetime import date, datetime
from typing import Any

from django.db.models import Q, QuerySet
from django.utils import translation

from mulin.apps.voice.actions import notifying
from mulin.apps.voice.actions.deadlines import compute_response_deadline
from mulin.apps.voice.actions.intake import compute_first_response_time
from mulin.apps.voice.actions.step_days import follow_corrected_matter_days
from mulin.apps.voice.actions.transition import lock_matter
from mulin.apps.voice.models import Commitment, Matter, Petition, ResponseClass, Voice
from mulin.apps.voice.queries.act_days import CORRECTED_SEQ
from mulin.apps.voice.queries.receipt_tags import build_speaker_link
from mulin.apps.voice.rules import act_times, petition
from mulin.apps.voice.rules.redating import DEADLINES, compute_redated_facts, parse_deadline
from mulin.apps.voice.rules.state import FIRST_RULES
from mulin.apps.voice.rules.tickets import TICKET_DUE_SET
from mulin.core.i18n.date_formats import format_chinese_date, format_deadline
from mulin.core.notifications import actions as notifications
from mulin.core.notifications.models import Notification
from mulin.core.notifications.template_fields import ShortMessage
from mulin.core.records.locking import lock_row
from mulin.core.records.misdating import ClockCorrection, Redating, write_clock_correction
from mulin.core.records.models import Thread
from mulin.core.records.writing import DAY_CORRECTED, EntryData, RegisterWriter

THREAD_KINDS = ("voice", "matter")
# The rules accept these only after a deadline, so they keep the time at which that seemed to have passed.
_OVERDUE_EVENT_TYPES = frozenset({"late_told", "missed"})
_NAMED_DAY = re.compile(r"(?:\d{4}年)?\d{1,2}月\d{1,2}日")
_VOICE_STAMPS = (
    "heard_at", "recorded_at", "words_released_at", "confirmed_at", "slip_printed_at", "handed_at", "replied_at",
    "danger_since", "alarm_sent_at", "escalated_at", "danger_asked_at", "unit_warned_at", "unheard_since",
    "added_since",
)  # fmt: skip
_DISPATCH_STAMPS = (
    "created_at", "ended_at", "sent_at", "delivered_at", "told_recorded_at", "opened_at", "news_since", "news_told_at",
    "link_revoked_at",
)  # fmt: skip


def _correct_stamps(rows: QuerySet[Any], correction: ClockCorrection, *columns: str) -> None:
    """Correct the columns that say when something happened."""
    for row in rows.values("pk", *columns):
        wrong_stamps = {name: row[name] for name in columns if row[name] and row[name] > correction.horizon}
        if wrong_stamps:
            stamps = {name: correction.correct_moment(stamp) for name, stamp in wrong_stamps.items()}
            rows.filter(pk=row["pk"]).update(**stamps)


def _compute_opening_deadline(payload: Mapping[str, Any]) -> str:
    response_class = ResponseClass.objects.get(code=payload["class"], starts_on=payload.get("class_from", FIRST_RULES))
    return compute_response_deadline(response_class, datetime.fromisoformat(payload["clock_start"])).isoformat()


def _build_right_facts(
    entry: EntryData, redating: Redating, correction: ClockCorrection, sound_values: set[str]
) -> dict[str, Any]:
    facts = compute_redated_facts(entry.payload, redating, correction.correct_moment, sound_values)
    if entry.verb == TICKET_DUE_SET:  # the hotline has a calendar of its own
        facts.pop("due", None)
    if entry.verb == "opened":  # other days are weekends and holidays now
        facts["due"] = _compute_opening_deadline(entry.payload | facts)
    if "heard_at" not in entry.payload:  # queries find a step's day here
        done_at = correction.correct_moment(act_times.get_act_time(entry))
        facts |= act_times.build_act_payload(min(done_at, redating.right))
    return facts


def _map_renamed_days(entry: EntryData, facts: Mapping[str, Any], redating: Redating) -> dict[str, str]:
    """Return the right wording of each day that a message about this entry may name."""
    pairs: list[tuple[date | None, date | None]] = [(redating.wrong, redating.right)]
    pairs += [(parse_deadline(entry.payload[key]), parse_deadline(facts[key])) for key in DEADLINES if key in facts]

    days = {}
    for wrong, right in pairs:
        if wrong and right:
            days[format_chinese_date(wrong, seen_from=redating.wrong)] = format_chinese_date(right)
    return days


def _correct_entries(writer: RegisterWriter, thread: Thread, correction: ClockCorrection) -> dict[str, str]:
    """Write a correction for each misdated entry, and return the right wording of the days that they named."""
    seqs = list(thread.entries.exclude(verb=DAY_CORRECTED).order_by("seq").values_list("seq", flat=True))
    counts = Counter[str]()
    sound_values: set[str] = set()
    renamed_days: dict[str, str] = {}
    for seq, entry in zip(seqs, writer.list_thread_entries(thread), strict=True):
        nth = counts[entry.verb]
        counts[entry.verb] += 1

        redating = correction.by_seq.get(seq)
        if redating is None:
            sound_values |= {entry.payload[key] for key in DEADLINES if parse_deadline(entry.payload.get(key))}
        elif entry.verb in _OVERDUE_EVENT_TYPES:
            write_clock_correction(writer, thread, seq, redating)
        else:
            facts = _build_right_facts(entry, redating, correction, sound_values)
            renamed_days |= _map_renamed_days(entry, facts, redating)
            replay = {"verb": entry.verb, "nth": nth, "set": facts | {CORRECTED_SEQ: str(seq)}}
            write_clock_correction(writer, thread, seq, redating, typed_at=redating.right.isoformat(), **replay)
    return renamed_days


def _correct_messages(thread: Thread, renamed_days: Mapping[str, str], correction: ClockCorrection) -> None:
    """Let the messages that still wait name the right days."""

    def rename_days(text: str) -> str:
        return _NAMED_DAY.sub(lambda day: renamed_days.get(day[0], day[0]), text)

    messages = Notification.objects.filter(Q(about=thread.number) | Q(number=thread.number))
    for message in messages.filter(done_at=None, at__gt=correction.horizon):
        message.text = rename_days(message.text)
        message.short |= {key: rename_days(message.short[key]) for key in message.short.keys() & {"news", "note"}}
        message.save(update_fields=["text", "short"])

    _correct_stamps(messages.exclude(done_at=None), correction, "at", "done_at", "done_recorded_at")


@translation.override("zh-hans")
def _tell_reply_day(voice: Voice, now: datetime) -> None:
    """Give the speaker the day that her receipt left out or got wrong."""
    if voice.reply_promised_by is None:
        return

    news = f"社区最迟{format_deadline(voice.reply_promised_by)}答复您"
    notifications.queue_notifications(
        app=notifying.APP,
        about=voice.thread.number,
        text=f"您{format_chinese_date(voice.heard_at)}反映的事，{news}。回执上的登记日期有误，编号和查询码照常使用。",
        drafts=notifying.build_speaker_notification_drafts([voice]),
        now=now,
        details=notifications.MessageDetails(short=ShortMessage(news), link=build_speaker_link(voice)),
    )


def _correct_voice(writer: RegisterWriter, voice: Voice, correction: ClockCorrection) -> None:
    was_misdated = correction.correct_moment(voice.recorded_at) != voice.recorded_at
    _correct_stamps(Voice.objects.filter(pk=voice.pk), correction, *_VOICE_STAMPS)
    _correct_stamps(voice.corrections.all(), correction, "at")
    voice.refresh_from_db()

    petitions = Petition.objects.filter(voice=voice)
    entries = writer.list_thread_entries(voice.thread)
    if petitions.exists():
        petitions.update(due_on=petition.compute_petition_state_from_entries(entries).due_on)
    if voice.state != Voice.State.WAITING or voice.due_at is None:
        return

    returns = [entry.at for entry in entries if entry.verb in {"back_to_waiting", "unlinked_from"}]
    due = compute_first_response_time(max([voice.recorded_at, *returns]), is_danger=bool(voice.danger))
    if was_misdated or (returns and due < voice.due_at):
        voice.due_at = voice.cap_at_hotline_deadline(due)
        voice.save(update_fields=["due_at"])
        writer.update_thread(voice.thread, due=voice.due_at)
    if was_misdated:
        _tell_reply_day(voice, writer.now)


def _correct_dispatches(matter: Matter, correction: ClockCorrection) -> None:
    dispatches = matter.dispatches.all()
    _correct_stamps(dispatches.filter(created_at__gt=correction.horizon), correction, "call_from")
    _correct_stamps(dispatches, correction, *_DISPATCH_STAMPS)
    for dispatch in dispatches.filter(changed_at__isnull=False):
        stamps = {news: datetime.fromisoformat(at) for news, at in (dispatch.changed_at or {}).items()}
        dispatch.changed_at = {news: correction.correct_moment(at).isoformat() for news, at in stamps.items()}
        dispatch.save(update_fields=["changed_at"])


def _correct_matter(writer: RegisterWriter, matter: Matter, correction: ClockCorrection) -> None:
    """Bring a matter's rows into line with its entries; residents and units hear of a new deadline as of any other."""
    commitments = Commitment.with_unpromised.filter(matter=matter)
    _correct_stamps(Matter.objects.filter(pk=matter.pk), correction, "opened_at", "withheld_since")
    _correct_stamps(commitments, correction, "promised_at", "delivered_at", "dropped_at")
    _correct_stamps(matter.links.all(), correction, "at", "undone_at", "rung_at", "rung_recorded_at", "declined_at")
    _correct_stamps(matter.evaluations.all(), correction, "at", "rated_at")
    _correct_stamps(matter.calls.all(), correction, "asked_at", "done_at")
    _correct_dispatches(matter, correction)

    locked = lock_matter(writer, matter.thread.number)
    for promise in locked.state.commitments:
        days = {"due_on": promise.due, "first_on": promise.original_due, "wanted_on": promise.requested_due}
        commitments.filter(uuid=promise.id).update(**days)
    follow_corrected_matter_days(locked.matter, {}, writer)


def redate_thread(writer: RegisterWriter, thread: Thread, correction: ClockCorrection) -> None:
    """Correct a report and the matter under its number; raise `Refusal` if the rules rule out the new dates."""
    matter = lock_row(Matter, thread=thread)
    voice = lock_row(Voice, thread=thread)

    renamed_days = _correct_entries(writer, thread, correction)
    _correct_messages(thread, renamed_days, correction)
    _correct_stamps(Thread.objects.filter(pk=thread.pk), correction, "opened_at", "changed_at")
    _correct_stamps(thread.attachments.all(), correction, "at")
    if voice:
        _correct_voice(writer, voice, correction)
    if matter:
        _correct_matter(writer, matter, correction)
