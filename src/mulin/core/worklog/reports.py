"""Turning a ticked note of a write-up into a resident's report."""

from __future__ import annotations

import re
from datetime import datetime

from mulin.core import events
from mulin.core.dates import to_local_date
from mulin.core.events import publish_event
from mulin.core.gate import Viewer
from mulin.core.parsing.sign_up_remarks import may_be_personal_name
from mulin.core.people.matching.mention import Mention
from mulin.core.people.matching.resolver import Scope, resolve_mention
from mulin.core.places.queries import find_latest_successor
from mulin.core.records.models import Sealed
from mulin.core.records.sealed_texts import register_erasure_listener
from mulin.core.worklog.models import Note
from mulin.core.worklog.sources import Attendee, EventFacts

# Matches the opening of "居民贺敏反映路灯不亮" or "贺敏：路灯不亮", with 贺敏 as the name.
_SPEAKER = re.compile(r"(?:居民|党员)?(?P<name>.{2,6}?)\s*(?:反映|建议|提出|提议|认为|表示|希望|说|[：:])")
_OPENING_LENGTH = 12  # characters at the start of a note in which 建议 marks it as an idea


def _find_speaker(text: str, facts: EventFacts) -> Attendee:
    """Return the person whose name begins a note, as in 贺敏反映…; nobody if that is uncertain."""
    opening = _SPEAKER.match(text)
    if opening is None:
        return Attendee(name="")

    name = opening["name"]
    namesakes = [attendee for attendee in facts.attendees if attendee.name == name]
    if namesakes:
        return namesakes[0] if len(namesakes) == 1 else Attendee(name)

    scope = Scope(None, find_latest_successor(facts.place).path)
    resident = resolve_mention(Mention(name), scope, on=to_local_date(facts.starts_at)).person
    if resident or may_be_personal_name(name):
        return Attendee(name, resident)
    return Attendee(name="")


def register_note_as_report(note: Note, facts: EventFacts, by: Viewer, now: datetime) -> None:
    """Have a note registered as a report, whose deadline runs from now."""
    speaker = _find_speaker(note.text, facts)
    kind = "idea" if "建议" in note.text[:_OPENING_LENGTH] else "complaint"
    publish_event(
        events.RemarkNoted(
            meeting=note.writeup.thread.number,
            act=str(note.uuid),
            words=note.text,
            kind=kind,
            place_path=facts.place.path,
            person=str(speaker.person.uuid) if speaker.person else "",
            name=speaker.name,
            about="",
            heard_at=facts.starts_at,
            by=by.ref,
            at=now,
        )
    )


def on_remark_heard(event: events.RemarkHeard) -> None:
    """Give a note the number of the report that was made from it, and the uuid of the report's sealed text."""
    note_uuid = event.act
    sealed_text_uuid = event.text
    Note.objects.filter(uuid=note_uuid).update(report_number=event.number, report_words=sealed_text_uuid)


def _erase_copy_of_report(sealed_text: Sealed) -> None:
    """Erase the note from which a report was made; `report_words` holds the uuid of the report's sealed text."""
    Note.objects.filter(report_words=str(sealed_text.uuid)).update(text="（已删除）")


def register_event_handlers() -> None:
    """Keep a note's report number, and erase the note when its speaker erases the report."""
    events.subscribe(events.RemarkHeard, on_remark_heard)
    register_erasure_listener(_erase_copy_of_report)
