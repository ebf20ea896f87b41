"""Actions that write up a meeting or an activity, keep its files and take a mistaken record back."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date, datetime, timedelta

from django.db import transaction
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.core import events
from mulin.core.dates import to_local_date
from mulin.core.events import publish_event
from mulin.core.gate import Viewer
from mulin.core.meetings.queries.name_matching import list_viewer_names
from mulin.core.meetings.queries.procedures import get_procedure_in_force
from mulin.core.meetings.rules import NO_PROCEDURE, Procedure
from mulin.core.places.permission import require_permission_at
from mulin.core.records import attachments, idempotency
from mulin.core.records.models import Thread
from mulin.core.records.writing import RegisterWriter, write_to_register
from mulin.core.refusals import Changed, catch_refusal, require
from mulin.core.worklog import deleted, files, queries
from mulin.core.worklog.entry_text import WRITTEN_UP
from mulin.core.worklog.models import Category, Note, Writeup
from mulin.core.worklog.proceedings import Proceedings, describe_verdict, parse_proceedings
from mulin.core.worklog.reports import register_note_as_report
from mulin.core.worklog.sources import Event, EventFacts, format_file_role, get_event_source, get_source_for_category

MAX_AGE = timedelta(days=3 * 366)


@dataclass(frozen=True)
class NoteInput:
    """One point as typed; `uuid` names a stored point, which an empty text deletes."""

    text: str
    becomes_report: bool = False
    uuid: str = ""


@dataclass(frozen=True, kw_only=True)
class WriteupInput:
    """Everything of the form that is stored with the write-up rather than with the event."""

    counts_as: Sequence[str] = ()
    notes: Sequence[NoteInput] = ()
    agreed: str = ""
    notified_on: date | None = None
    proceedings: Proceedings = field(default_factory=Proceedings)


def _require_possible_day(facts: EventFacts, event: Event | None, notified_on: date | None, now: datetime) -> None:
    require(facts.starts_at <= now, _("补记的时间不能晚于当前时间，请核对日期和时间。"))
    keeps_its_day = event and event.day == to_local_date(facts.starts_at)
    require(keeps_its_day or facts.starts_at >= now - MAX_AGE, _("日期已超过三年，请核对年份。"))
    require(notified_on is None or notified_on <= to_local_date(facts.starts_at), _("通知日期不能晚于举办日期。"))


def _lock_event(event_key: str, by: Viewer) -> Event:
    """Lock an event's write-up, if it has one, and return the event as it stands after that.

    An event's key is its register number, a slash and its order: which date of an activity it is, or 0 for a meeting.
    """
    number, _slash, order = event_key.partition("/")
    # Only the lock is wanted; `list` makes the query run.
    list(Writeup.objects.select_for_update(of=("self",)).filter(thread__number=number, order=order))

    event = queries.get_event_or_404(event_key, by)
    require_permission_at(by, queries.PERMISSION, event.place.path)
    return event


def _get_or_create_writeup(thread: Thread, order: int, defaults: Mapping[str, str], writer: RegisterWriter) -> Writeup:
    stamp = {"recorded_by": writer.by.ref, "recorded_at": writer.now}
    writeup, _created = Writeup.objects.get_or_create(thread=thread, order=order, defaults={**defaults, **stamp})
    return writeup


def _save_writeup(writeup: Writeup, token: str, writer: RegisterWriter, moved_files: Sequence[str] = ()) -> None:
    """Save a write-up with the uploads of its form, and note the change in the register."""
    writeup.version += 1
    writeup.save()

    hashes = files.attach_held_uploads(writeup, token, writer.by, writer.now)
    writer.add_entry(writeup.thread, WRITTEN_UP, {"order": writeup.order, "files": [*moved_files, *hashes]})


def _save_notes(writeup: Writeup, typed_notes: Sequence[NoteInput], facts: EventFacts, writer: RegisterWriter) -> None:
    """Store the typed points in their order; one that a colleague added meanwhile stays."""
    stored_notes = {str(note.uuid): note for note in writeup.notes.all()}

    for position, typed_note in enumerate(typed_notes):
        note = stored_notes.get(typed_note.uuid) or Note(writeup=writeup)
        if not typed_note.text:
            if note.pk:
                note.delete()
            continue

        note.position = position
        note.text = typed_note.text
        note.save()
        if typed_note.becomes_report and not note.report_number:
            register_note_as_report(note, facts, writer.by, writer.now)


def _announce_service_hours(thread: Thread, order: int, facts: EventFacts, writer: RegisterWriter) -> None:
    """Tell the time bank who volunteered and for how long; for any other event, that nobody did."""
    is_service = facts.category == Category.SERVICE and facts.minutes > 0
    volunteers = [attendee.person for attendee in facts.attendees if attendee.person]
    helpers = tuple(str(person.uuid) for person in volunteers) if is_service else ()

    publish_event(
        events.ServiceRecorded(
            occasion=f"{thread.number}/{order}",
            place_path=facts.place.path,
            helpers=helpers,
            began=facts.starts_at,
            ended=facts.starts_at + timedelta(minutes=facts.minutes),
            by=writer.by.ref,
            person=writer.by.person,
            at=writer.now,
        )
    )


def _get_procedure(proceedings: Proceedings, facts: EventFacts) -> Procedure:
    if not proceedings.procedure or facts.category in (Category.ACTIVITY, Category.SERVICE):
        return NO_PROCEDURE
    return get_procedure_in_force(proceedings.procedure, to_local_date(facts.starts_at), facts.place.path)


def _judge_proceedings(
    typed: Proceedings, event: Event | None, procedure: Procedure, headcount: int, by: Viewer
) -> Proceedings:
    """Check the typed totals against the attendance, and give each vote its verdict."""
    for totals in typed.ratings:
        message = _("“%(text)s”：参加评议的共 %(n)s 人，多于到会的 %(attendance)s 人，请核对。")
        placeholders = {"text": totals.text, "n": totals.total, "attendance": headcount}
        require(not headcount or totals.total <= headcount, message % placeholders)

    votes = [
        replace(vote, verdict=describe_verdict(vote, procedure, entitled=typed.entitled, attendance=headcount))
        for vote in typed.votes
    ]
    changed_votes = set(votes).symmetric_difference(event.proceedings.votes if event else ())
    recused_names = {name for vote in changed_votes for name in vote.recused_names}
    is_recused = recused_names and recused_names & list_viewer_names(by)
    require(not is_recused, _("您是动议人或回避人员，不能登记票数。请由其他工作人员登录后登记。"))
    return replace(typed, title=procedure.title, votes=votes)


def require_event_unplanned(event: Event) -> None:
    """Refuse to delete an event that was planned in Mulin; only such an event has a page of its own."""
    require(not event.own_url, _("该场次为事先安排，请在其详情页更正。"))


def _withdraw_event(event: Event, writer: RegisterWriter) -> None:
    require_event_unplanned(event)
    get_event_source(event).withdraw(event, writer.by, writer.now)

    # Announcing the event without attendees takes back the hours of its volunteers.
    facts_without_attendees = EventFacts(
        category=event.category, title="", starts_at=event.starts_at, room="", place=event.place, group=None
    )
    _announce_service_hours(event.thread, event.order, facts_without_attendees, writer)


def _move_writeup(writeup: Writeup, thread: Thread, order: int, writer: RegisterWriter) -> list[str]:
    """Give a withdrawn event's write-up and files to the event that replaces it; return the files' hashes."""
    moved_files = list(deleted.list_writeup_files(writeup))
    for file in moved_files:
        _prefix, kind, _order = file.role.split("-")
        file.thread = thread
        file.role = format_file_role(kind, order)
        file.save(update_fields=["thread", "role"])

    writer.update_thread(writeup.thread, continues_in=thread.number)
    writeup.thread = thread
    writeup.order = order
    writeup.save(update_fields=["thread", "order"])
    return [file.sha256 for file in moved_files]


def _save_event(event: Event | None, facts: EventFacts, writer: RegisterWriter) -> tuple[Thread, int, list[str]]:
    """Store the facts with the app that keeps their category; return thread, order and the files that moved there."""
    if event and facts.category in get_event_source(event).categories:
        thread, order = get_event_source(event).save(event, facts, writer.by, writer.now)
        return thread, order, []

    if event:
        _withdraw_event(event, writer)
    thread, order = get_source_for_category(facts.category).save(None, facts, writer.by, writer.now)
    moved_files = _move_writeup(event.writeup, thread, order, writer) if event and event.writeup else []
    return thread, order, moved_files


def write_up_event(
    *,
    facts: EventFacts,
    content: WriteupInput,
    by: Viewer,
    now: datetime,
    event_key: str = "",
    based_on: str = "",
    key: str = "",
) -> str:
    """Record a meeting or activity that has taken place, or finish or correct the one with `event_key`.

    The uploads that are stored under the form's `key` become its files. Returns the event's key.
    """
    require_permission_at(by, queries.PERMISSION, facts.place.path)

    with write_to_register(by=by, now=now) as writer:
        event = _lock_event(event_key, by) if event_key else None
        earlier_key = idempotency.claim_form_token(key, now=now)
        if earlier_key is not None:
            return earlier_key

        if event and based_on and event.version != based_on:
            raise Changed(_("该记录已被他人修改。您填写的内容仍保留，请对照最新内容后重新保存。"))
        _require_possible_day(facts, event, content.notified_on, now)

        procedure = _get_procedure(content.proceedings, facts)
        proceedings = _judge_proceedings(content.proceedings, event, procedure, facts.headcount, by)
        thread, order, moved_files = _save_event(event, replace(facts, meeting_kind=procedure.kind), writer)

        writeup = _get_or_create_writeup(thread, order, {"category": facts.category}, writer)
        writeup.category = facts.category
        writeup.counts_as = " ".join(content.counts_as)
        writeup.agreed = content.agreed
        writeup.notified_on = content.notified_on
        writeup.proceedings = proceedings.serialize()
        _save_writeup(writeup, key, writer, moved_files)
        _save_notes(writeup, content.notes, facts, writer)

        # Only a planned event is public, and its helpers get their hours through their shifts.
        if not thread.public:
            _announce_service_hours(thread, order, facts, writer)
        idempotency.store_form_token_result(key, f"{thread.number}/{order}")

    return f"{thread.number}/{order}"


def update_event_files(
    *,
    event_key: str,
    by: Viewer,
    now: datetime,
    removed: Collection[str] = (),
    needs_photos: bool = True,
    needs_sheet: bool = True,
    key: str = "",
) -> None:
    """Attach the uploads stored under `key`, delete the files with the `removed` uuids, and note what is not needed."""
    with write_to_register(by=by, now=now) as writer:
        event = _lock_event(event_key, by)
        if idempotency.claim_form_token(key, now=now) is not None:
            return

        for file in event.files:
            if str(file.uuid) in removed:
                attachments.delete_attachment(file, by=by, now=now)

        defaults = {"category": event.default_category, "counts_as": " ".join(event.default_counts_as)}
        writeup = _get_or_create_writeup(event.thread, event.order, defaults, writer)
        writeup.needs_photos = needs_photos
        writeup.needs_sheet = needs_sheet
        _save_writeup(writeup, key, writer)


def delete_recorded_event(*, event_key: str, by: Viewer, now: datetime) -> None:
    """Take back an event that was entered afterwards; its reports stay, and for a while it can be restored."""
    with write_to_register(by=by, now=now) as writer:
        event = _lock_event(event_key, by)
        attendees = queries.load_event_details(event).attendees
        _withdraw_event(event, writer)

        writeup = _get_or_create_writeup(event.thread, event.order, {"category": event.category}, writer)
        writeup.deleted_facts = deleted.serialize_facts(event, attendees)
        writeup.deleted_at = now
        writeup.save()


def restore_deleted_event(*, number: str, by: Viewer, now: datetime) -> tuple[str, str]:
    """Record a deleted event again under its own number; return its key, and why its hours were refused, if so."""
    with write_to_register(by=by, now=now) as writer:
        writeup = Writeup.objects.select_for_update(of=("self",)).filter(thread__number=number).first()
        if writeup is None or writeup not in deleted.list_deleted_writeups(by):
            raise Http404

        facts = deleted.load_facts(writeup)
        facts = replace(facts, meeting_kind=_get_procedure(parse_proceedings(writeup.proceedings), facts).kind)
        event = deleted.build_withdrawn_event(writeup, facts)
        get_event_source(event).save(event, facts, by, now)

        writeup.deleted_facts = ""
        writeup.deleted_at = None
        _save_writeup(writeup, "", writer)
        # The cause of a refusal can be corrected only in the restored record, whose next saving enters the hours.
        with catch_refusal() as hours_attempt, transaction.atomic():
            _announce_service_hours(event.thread, event.order, facts, writer)

    return event.key, hours_attempt.why
