"""Runs the apps' `life_events` handlers when a person leaves or returns, or a departure is undone.

The caller holds a transaction.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Iterable
from datetime import date, datetime
from typing import Any
from uuid import uuid4

from django.db import transaction
from django.db.models import OuterRef, Q, QuerySet, Subquery

from mulin.core.dates import to_local_date
from mulin.core.events import ConsentWithdrawn, PersonLeft, publish_event
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.people import life_events, merging
from mulin.core.people.former_residents import build_taking_part_filter
from mulin.core.people.life_events import (
    DepartureContext,
    DepartureUndoContext,
    LifeEventHandlers,
    OnDeparture,
    PersonLink,
)
from mulin.core.people.models import Departure, Person, Purpose, Vacancy

# `Departure.done` holds, as JSON by handler name, what is needed to undo a departure: the old values of updated rows,
# the handler's own notes, and the notifications that were sent.
STEPS = "steps"
NOTES = "notes"
NEWS = "news"


def has_died(person: Person) -> bool:
    """Return whether a person's departure was recorded as a death."""
    return Departure.objects.filter(person=person, died=True).exists()


def annotate_deaths(people: QuerySet[Person]) -> QuerySet[Person]:
    """Annotate people with `departure_died` and `later_death_on`, so that a list needs no query for each row."""
    # Of several departures, a death comes first.
    own_departures = Departure.objects.filter(person=OuterRef("pk"))
    first_died = own_departures.order_by("-died").values("died")[:1]
    died_on = own_departures.filter(died_on__isnull=False).values("died_on")[:1]
    return people.annotate(departure_died=Subquery(first_died), later_death_on=Subquery(died_on))  # type: ignore[no-redef]


def list_departure_consequences(person: Person, now: datetime) -> list[str]:
    """Return sentences for staff that say what would end if the person's departure were recorded."""
    sentences: list[str] = []
    for handler in life_events.list_life_event_handlers().values():
        if handler.preview:
            sentences.extend(handler.preview(person, now))
    return list(dict.fromkeys(sentences))


def run_departure_handlers(
    person: Person, *, by: Viewer, now: datetime, died: bool = False, on: date | None = None
) -> None:
    """End everything in every app that still runs for a departed person, and record how to undo it.

    Terms end with the day of the departure, or with the later day `on`; if she `died`, that is the day of her death.
    """
    departure = Departure.objects.create(person=person, died=died, died_on=on if died else None, noted_at=now)
    takes_part = person.takes_part_after_move
    undo_data = {}
    for name, handler in life_events.list_life_event_handlers().items():
        if handler.end is None or (takes_part and _is_open_to_guests(handler)):
            continue

        context = _build_departure_context(person, died=died, by=by, now=now)
        context.day = on or context.day
        handler.end(context)  # leaves its steps, notes, news and vacancies in the context

        for vacancy in context.vacancies:
            vacancy.departure = departure
        Vacancy.objects.bulk_create(context.vacancies)

        sent_news = []
        for people, text, retraction, subject in context.news:
            reference = _notify_affected_people(people, text, now)
            sent_news.append((reference, retraction, subject))

        if context.steps or context.notes or sent_news:
            undo_data[name] = {STEPS: context.steps, NOTES: context.notes, NEWS: sent_news}

    _save_undo_steps(departure, undo_data)


def _is_open_to_guests(handler: LifeEventHandlers) -> bool:
    ending_links = [link for link in handler.links if link.left is OnDeparture.ENDS]
    return bool(ending_links) and all(link.open_to_guests for link in ending_links)


def on_consent_withdrawn(event: ConsentWithdrawn) -> None:
    """End what a former resident kept by agreeing to go on taking part."""
    if event.purpose != Purpose.TAKING_PART:
        return

    person = Person.with_guests.get(uuid=event.person)
    if person.has_stopped_taking_part and not person.died:
        run_departure_handlers(person, by=SYSTEM, now=event.at, on=to_local_date(event.at))
        publish_event(PersonLeft(event.person, event.at))


def _build_departure_context(
    person: Person, *, died: bool, by: Viewer, now: datetime, quiet: bool = False
) -> DepartureContext:
    assert person.left_on is not None  # noqa: S101 - only called for somebody who is gone
    return DepartureContext(person, person.left_on, died, by, now, quiet=quiet)


def _save_undo_steps(departure: Departure, undo_data: dict[str, Any]) -> None:
    departure.done = json.dumps(undo_data, ensure_ascii=False)
    departure.save(update_fields=["done"])


def _notify_affected_people(people: list[Person], text: str, now: datetime) -> str:
    reference = f"BD-{uuid4().hex[:12].upper()}"
    for messenger in life_events.list_messengers():
        messenger.tell(people, reference, text, now)
    return reference


def correct_departure(person: Person, *, died: bool, by: Viewer, now: datetime) -> None:
    """Apply a corrected departure date or cause: move the last day of terms, and end what a death ends.

    A move that turns out to be a death gets a second `Departure`. The reverse is not corrected here: a recorded death
    stays one, whatever `died` says, until the departure is undone.
    """
    departures = list(Departure.objects.filter(person=person).order_by("pk"))
    for departure in departures:
        undo_data = json.loads(departure.done)
        for name, handler in life_events.list_life_event_handlers().items():
            # A `dated` handler writes the departure date, so it is undone and run again, notifying nobody.
            if handler.dated and handler.end is not None and name in undo_data:
                merging.undo_recorded_steps(undo_data[name][STEPS])
                context = _build_departure_context(person, died=departure.died, by=by, now=now, quiet=True)
                context.day = departure.died_on or context.day
                handler.end(context)
                undo_data[name][STEPS] = context.steps
        _save_undo_steps(departure, undo_data)

    # A person can have `left_on` but no `Departure`. No handler has then run for them yet, so all run now.
    is_new_death = died and not any(earlier.died for earlier in departures)
    if not departures or is_new_death:
        run_departure_handlers(person, died=died, by=by, now=now)


def record_later_death(person: Person, on: date, *, by: Viewer, now: datetime) -> None:
    """Record the death of somebody who had moved away before, or correct its day."""
    if Departure.objects.filter(person=person, died_on__isnull=False).update(died_on=on):
        correct_departure(person, died=True, by=by, now=now)
    else:
        run_departure_handlers(person, died=True, on=on, by=by, now=now)


def restore_later_death(
    person: Person, day_text: str, *, by: Viewer, now: datetime, report: Callable[[str], object] | None
) -> None:
    """Give a death after a move its former day back, or undo it if it had none; the move stays."""
    if day_text:
        record_later_death(person, date.fromisoformat(day_text), by=by, now=now)
        return

    warnings = undo_departures(Departure.objects.filter(person=person, died_on__isnull=False), by=by, now=now)
    if report is not None:
        for sentence in dict.fromkeys(warnings):
            report(sentence)


def undo_departures(rows: QuerySet[Departure], *, by: Viewer, now: datetime, mistake: bool = True) -> list[str]:
    """Restore what these departures ended, and return sentences about what could not be restored.

    Without `mistake` the person really was away: only handlers with `returns` are undone, successors
    are still sought, and the news of the departure is not retracted.
    """
    warnings: list[str] = []
    # Newest first, because each departure's steps hold the values that the one before left.
    for departure in rows.order_by("-pk"):
        undo_data = json.loads(departure.done)
        for name, handler in life_events.list_life_event_handlers().items():
            applies = mistake or handler.returns
            if name not in undo_data or not applies:
                continue

            context = DepartureUndoContext(
                since=departure.noted_at,
                notes=undo_data[name][NOTES],
                steps=undo_data[name][STEPS],
                by=by,
                now=now,
                said=warnings,  # the handler appends its warnings to this list
                mistake=mistake,
            )
            undo = handler.undo or DepartureUndoContext.restore_updated_rows
            undo(context)
            if mistake:
                # `undo` has put into `context.replaced` the subjects of those notifications that still hold.
                _retract_notifications(undo_data[name][NEWS], context.replaced, now)

        if mistake:
            departure.vacancies.all().delete()
        departure.delete()
    return warnings


def _retract_notifications(sent_news: list[list[str]], replaced_subjects: set[str], now: datetime) -> None:
    """Withdraw a departure's notifications, and send the retraction unless a successor keeps the subject."""
    for reference, retraction, subject in sent_news:
        for messenger in life_events.list_messengers():
            # Only people who had already received the first notice are told that it no longer holds.
            recipients = messenger.withdraw(reference, now)
            if recipients and subject not in replaced_subjects:
                messenger.tell(recipients, reference, retraction, now)


def record_return_of_departed_people(people: Iterable[Person], *, by: Viewer, now: datetime) -> None:
    """Record that departed people live here again, and restore what resumes on a return."""
    undo_departures(Departure.objects.filter(person__in=list(people)), by=by, now=now, mistake=False)


def find_active_rows_of_departed_people(link: PersonLink, now: datetime) -> QuerySet[Any] | None:
    """Return the rows of a foreign key that are still active though their person left; None if they may stay."""
    # `link.died` and `link.left` say what becomes of a row after a death and after a move.
    if link.running is None or link.died is not OnDeparture.ENDS:
        return None

    has_departed = Q(**{f"{link.column}__left_on__isnull": False, f"{link.column}__merged_into": None})
    if link.left is not OnDeparture.ENDS:  # only a death ends it
        has_departed &= Q(**{f"{link.column}__in": Departure.objects.filter(died=True).values("person")})
    if link.open_to_guests:
        has_departed &= ~build_taking_part_filter(column=link.column)
    return link.running(now).filter(has_departed)


def end_rows_of_departed_people(*, now: datetime) -> None:
    """End rows still active for departed people: left by an older version, or begun after the departure."""
    if not Person.with_guests.filter(left_on__isnull=False).exists():
        return

    person_ids: set[int] = set()
    for handler in life_events.list_life_event_handlers().values():
        if handler.end is None:
            continue
        for link in handler.links:
            if (rows := find_active_rows_of_departed_people(link, now)) is not None:
                person_ids.update(rows.values_list(link.column, flat=True))

    for person_id in sorted(person_ids):
        with transaction.atomic():
            departed = Person.with_guests.filter(pk=person_id, left_on__isnull=False)
            person = departed.select_for_update(no_key=True).first()
            if person is not None:
                run_departure_handlers(person, died=has_died(person), by=SYSTEM, now=now)
