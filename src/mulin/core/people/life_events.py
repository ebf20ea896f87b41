"""Declarations of what each foreign key to a person does on a departure, a death, an undo or a merge.

A package declares its foreign keys in its own `life_events.py`, which is imported at start. The
architecture test fails for a foreign key to a person that no `PersonLink` names. `departures.py` runs the
handlers; `merging.py` carries out merges.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from datetime import date, datetime
from enum import Enum, auto
from typing import Any, Protocol

from django.db.models import QuerySet

from mulin.core.db.labels import get_stored_label
from mulin.core.gate import Viewer
from mulin.core.people import merging
from mulin.core.people.models import Person, Vacancy
from mulin.core.registry import Registry


class OnDeparture(Enum):
    """The effect on a row when its person moves away or dies."""

    STAYS = auto()  # it is history, or somebody has to decide about it
    RESTS = auto()  # it is kept, and its queries leave the departed person out
    ENDS = auto()


class OnUndo(Enum):
    """The effect on a row when its person's departure is undone as a mistake."""

    UNTOUCHED = auto()
    RESTORED = auto()


class OnMerge(Enum):
    """The effect on a row when its person is merged into another; the app's `merging.MergeRules` applies it."""

    MOVES = auto()
    ONE = auto()  # it moves, and of two of a kind one is left or the merge is refused
    STAYS = auto()


@dataclass(frozen=True, kw_only=True)
class PersonLink:
    """The declared behaviour of one foreign key to a person, `app.Model.field`.

    `running` returns all rows that are active at a given time. `mulin verify` reports those of a departed
    person where the link `ENDS`, and two rows of a merged person that agree in the columns `once`. What is
    `open_to_guests` does not end for somebody who goes on taking part after a move.
    """

    key: str
    left: OnDeparture
    died: OnDeparture
    back: OnUndo
    merged: OnMerge
    why: str
    running: Callable[[datetime], QuerySet[Any]] | None = None
    once: tuple[str, ...] = ()
    open_to_guests: bool = False

    @property
    def column(self) -> str:
        """The name of the foreign key field."""
        _model, _dot, field_name = self.key.rpartition(".")
        return field_name


def build_unchanged_link(key: str, why: str, merged: OnMerge = OnMerge.MOVES) -> PersonLink:
    """Declare a foreign key to a person whose rows stay unchanged when the person moves away or dies."""
    return PersonLink(
        key=key, left=OnDeparture.STAYS, died=OnDeparture.STAYS, back=OnUndo.UNTOUCHED, merged=merged, why=why
    )


def build_dormant_link(key: str, why: str, merged: OnMerge = OnMerge.MOVES) -> PersonLink:
    """Declare a foreign key to a person whose rows are kept, but ignored, once the person moves away or dies."""
    return PersonLink(
        key=key, left=OnDeparture.RESTS, died=OnDeparture.RESTS, back=OnUndo.UNTOUCHED, merged=merged, why=why
    )


def build_ending_link(
    key: str,
    why: str,
    running: Callable[[datetime], QuerySet[Any]],
    merged: OnMerge = OnMerge.MOVES,
    once: tuple[str, ...] = (),
) -> PersonLink:
    """Declare a foreign key to a person whose rows end on a move or death, and are restored by an undo."""
    ends = OnDeparture.ENDS
    return PersonLink(
        key=key, left=ends, died=ends, back=OnUndo.RESTORED, merged=merged, why=why, running=running, once=once
    )


class Messenger(Protocol):
    """The interface for notifying residents of a departure; `core.notifications` implements it."""

    def tell(self, people: Sequence[Person], about: str, text: str, now: datetime) -> None:
        """Queue a notification with this text for each person."""

    def withdraw(self, about: str, now: datetime) -> list[Person]:
        """Cancel the undelivered notifications with this reference, and return the people already notified."""


@dataclass
class DepartureContext:
    """The context given to an app's departure handler; all that is done through it can be undone.

    With `quiet` only the date or cause is being corrected: nobody is notified or given a task again.
    The methods below fill the four lists, which `departures.py` saves or sends once the handler has returned.
    """

    person: Person
    day: date
    died: bool
    by: Viewer
    now: datetime
    quiet: bool = False
    steps: list[merging.UndoStep] = field(default_factory=list)
    notes: list[Any] = field(default_factory=list)
    # Each item holds the recipients, the text, the text for an undo, and the subject.
    news: list[tuple[list[Person], str, str, str]] = field(default_factory=list)
    vacancies: list[Vacancy] = field(default_factory=list)

    def update_rows(self, rows: QuerySet[Any], **values: Any) -> None:
        """Update rows and record their old values, which an undo restores unless they changed again."""
        merging.update_with_undo(self.steps, rows, values)

    def add_undo_note(self, note: Any) -> None:
        """Store keys and states, as JSON and without names, for the app's own undo handler."""
        self.notes.append(note)

    def notify_affected(self, people: Iterable[Person], text: str, *, undone: str, subject: str = "") -> None:
        """Notify people affected by the departure, without naming who left; `undone` is sent after an undo."""
        affected_by_pk = {person.pk: person for person in people if person.pk != self.person.pk}
        if affected_by_pk and not self.quiet:
            self.news.append((list(affected_by_pk.values()), text, undone, subject))

    def open_vacancy(
        self,
        subject: str,
        title: str,
        *,
        place_path: str,
        url: str,
        url_verb: str,
        verb: str = "people.edit",
        concerns: Person | None = None,
    ) -> None:
        """Give staff a task to find a successor for a post that the departed person held.

        `subject` is the app's own key for the post; passing it to `fill_vacancy` closes the task. `concerns` is the
        resident whom the task is about, if any. `verb` and `url_verb` are permissions: staff with `verb` get the task,
        and those with `url_verb` can name the successor on the page at `url`.
        """
        if self.quiet:
            return

        vacancy = Vacancy(
            person=concerns,
            place_path=place_path,
            opened_at=self.now,
            subject=subject,
            title=title[:160],
            url=url,
            url_verb=url_verb,
            verb=verb,
        )
        self.vacancies.append(vacancy)


@dataclass
class DepartureUndoContext:
    """The context given to an app's handler when a departure is undone.

    `since` is when the departure was recorded, and `notes` are the stored undo notes. The handler adds to
    `replaced` the subjects that a successor keeps, so that nobody is told that all is as before.
    `said` collects warnings for the worker. `mistake` is False if the person really was away and has moved back.
    """

    since: datetime
    notes: list[Any]
    steps: list[merging.UndoStep]
    by: Viewer
    now: datetime
    said: list[str]
    mistake: bool = True
    replaced: set[str] = field(default_factory=set)

    def exclude_from_restore(self, rows: QuerySet[Any]) -> None:
        """Exclude rows from being restored when the departure is undone, by removing their keys from `steps`.

        A step records the update of one field, with the primary keys of the rows grouped by their old value. For
        example, (label, "state", "ended", [("active", [3, 7]), ("paused", [9])]) says that three rows were set to
        "ended", of which 3 and 7 were "active" before. Excluding row 7 leaves ("active", [3]).
        """
        for model_label, _field, _new_value, keys_by_old_value in self.steps:
            if model_label == get_stored_label(rows.model):
                for _old_value, keys in keys_by_old_value:
                    excluded_keys = set(rows.filter(pk__in=keys).values_list("pk", flat=True))
                    keys[:] = [key for key in keys if key not in excluded_keys]  # in place: the list is in `self.steps`

    def restore_updated_rows(self) -> None:
        """Restore the rows that the departure handler updated; the default for an app without an `undo`."""
        merging.undo_recorded_steps(self.steps)

    def add_warning(self, sentence: str) -> None:
        """Add a warning for the worker about something that could not be restored."""
        self.said.append(sentence)


@dataclass(frozen=True)
class LifeEventHandlers:
    """One app's foreign keys to a person, and its handlers for a departure.

    `end` is called when a departure is recorded, and must be safe to run again. `undo` is called when it is taken back.
    With `dated`, `end` writes the departure date, so it is redone when that date is corrected. With `returns`, it is
    also undone when the person really was away and moves back. `preview` names what would end, for the worker who is
    about to record a departure.

    An app may instead end its rows by subscribing to the event `PersonLeft` in `core.events`, and then needs no `end`.
    When a departure is taken back, `undo` runs first and the event `PersonStayed` is published afterwards.
    """

    links: tuple[PersonLink, ...]
    end: Callable[[DepartureContext], None] | None = None
    undo: Callable[[DepartureUndoContext], None] | None = None
    dated: bool = False
    returns: bool = False
    preview: Callable[[Person, datetime], Iterable[str]] | None = None


_parts: Registry[str, LifeEventHandlers] = Registry()
_messengers: Registry[str, Messenger] = Registry()


def register(name: str, part: LifeEventHandlers) -> None:
    """Register an app's departure handlers; the name is stored with each departure and must never change."""
    _parts.add(name, part)


def register_person_links(name: str, *links: PersonLink) -> None:
    """Register an app's foreign keys to a person, for an app that needs no departure handlers."""
    register(name, LifeEventHandlers(links))


def register_messenger(name: str, messenger: Messenger) -> None:
    """Register a way to notify the residents whom a departure affects."""
    _messengers.add(name, messenger)


def list_messengers() -> list[Messenger]:
    """Return the registered ways to notify residents of a departure."""
    return list(_messengers.values())


def list_life_event_handlers() -> dict[str, LifeEventHandlers]:
    """Return every app's departure handlers by name, core first."""
    return dict(_parts)


def list_person_links() -> Iterator[PersonLink]:
    """Return every declared foreign key to a person."""
    return (link for handlers in _parts.values() for link in handlers.links)


def fill_vacancy(subject: str) -> bool:
    """Close the task of finding a successor for a post, and return whether there was such a task.

    Where two people left the same post, one successor ends one task.
    """
    oldest = Vacancy.objects.filter(subject=subject).order_by("pk").first()
    if oldest is not None:
        oldest.delete()
    return oldest is not None
