"""The registration points through which the work log reads and writes meetings and activities.

The log keeps no events of its own. `deliberation` supplies the meetings and `culture` the activities.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date, datetime, time
from typing import Any

from django.db.models import Q, QuerySet
from django.urls import reverse

from mulin.core.dates import end_of_day, start_of_day, to_local_date, to_local_time
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from mulin.core.records.models import Attachment, Thread
from mulin.core.registry import Registry
from mulin.core.web.pages import Request
from mulin.core.workbench import Action
from mulin.core.workbench.action_pages import Link
from mulin.core.worklog.models import Category, PartyForm, Writeup
from mulin.core.worklog.proceedings import Proceedings, Sitting, SittingQuestions, parse_proceedings

PHOTO = "photo"
SHEET = "sheet"
PARTY_DAY = Category.PARTY_DAY.value
ALL_FACTS = frozenset({"title", "starts_at", "room", "group", "attendees"})


@dataclass(frozen=True)
class Attendee:
    """Somebody who came; `person` is None for a name that is not on the roll."""

    name: str
    person: Person | None = None

    @property
    def key(self) -> str:
        """Return the value by which a form names the attendee."""
        return str(self.person.uuid) if self.person else f"name:{self.name}"


@dataclass(kw_only=True)
class Event:
    """A meeting, or one date of an activity, as the work log shows it.

    `order` tells the dates of one activity apart, and is 0 for a meeting. The `writeup` is the staff's private account
    of the event, which the log itself stores; it is None until something is saved in the log.

    `starts_at` at midnight means that the time was not recorded. `own_url` is the staff page of an event that was
    planned in Mulin, which is public; one entered afterwards has none. `fixed` names the fields of `EventFacts` that
    the log cannot change. `queries` fills in `writeup` and `files`.

    An event with a `read_only_kind`, such as an election, is only listed and printed, and has no page in the log.
    """

    source: str
    thread: Thread
    order: int
    title: str
    starts_at: datetime
    room: str
    place: Place
    group: Group | None
    headcount: int
    default_category: str
    default_counts_as: tuple[str, ...] = ()
    minutes: int = 0
    own_url: str = ""
    is_held: bool = True
    fixed: frozenset[str] = frozenset()
    read_only_kind: str = ""
    writeup: Writeup | None = None
    files: list[Attachment] = field(default_factory=list)

    @property
    def key(self) -> str:
        """Return the register number and order that identify the event."""
        return f"{self.thread.number}/{self.order}"

    @property
    def url(self) -> str:
        """Return the address of the event's page in the work log."""
        if self.read_only_kind:
            return self.own_url
        return reverse("worklog:event", args=[self.thread.number, self.order])

    @property
    def day(self) -> date:
        """Return the day on which the event took place."""
        return to_local_date(self.starts_at)

    @property
    def clock(self) -> time | None:
        """Return the time at which the event began, if it was recorded."""
        local_time = to_local_time(self.starts_at).time()
        return None if local_time == time.min else local_time

    @property
    def category(self) -> Category:
        """Return the kind under which the event is filed."""
        return Category(self.writeup.category if self.writeup else self.default_category)

    @property
    def kind_label(self) -> str:
        """Return what lists call the event's kind."""
        return self.read_only_kind or str(self.category.label)

    @property
    def proceedings(self) -> Proceedings:
        """Return the opinions, votes and ratings that the write-up keeps."""
        return parse_proceedings(self.writeup.proceedings if self.writeup else "")

    @property
    def counts_as(self) -> tuple[str, ...]:
        """Return the codes of what the event counts as in a branch's year: `PartyForm` values and `PARTY_DAY`."""
        codes = tuple(self.writeup.counts_as.split()) if self.writeup else self.default_counts_as
        return (PARTY_DAY, *codes) if self.category == Category.PARTY_DAY else codes

    @property
    def counts_as_labels(self) -> list[str]:
        """Return the names of what the event counts as."""
        labels = {PARTY_DAY: Category.PARTY_DAY.label, **dict(PartyForm.choices)}
        return [str(labels[code]) for code in self.counts_as]

    @property
    def photos(self) -> list[Attachment]:
        """Return the event's photos."""
        return [file for file in self.files if file.role == format_file_role(PHOTO, self.order)]

    @property
    def sheets(self) -> list[Attachment]:
        """Return the pages of the signed attendance sheet."""
        return [file for file in self.files if file.role == format_file_role(SHEET, self.order)]

    @property
    def lacks_photos(self) -> bool:
        """Return whether photos are wanted and missing."""
        return not self.photos and (self.writeup.needs_photos if self.writeup else not self.read_only_kind)

    @property
    def lacks_sheet(self) -> bool:
        """Return whether the signed sheet is wanted and missing."""
        return not self.sheets and (self.writeup.needs_sheet if self.writeup else not self.read_only_kind)

    @property
    def version(self) -> str:
        """Return a value by which a form detects that the event was changed after the form was opened.

        Every save in the log raises the write-up's version, whichever facts it changes. Attendance can also be recorded
        in the event's own app, without the write-up, so the headcount is included.
        """
        writeup_version = self.writeup.version if self.writeup else 0
        return f"{writeup_version}-{self.headcount}"


def format_file_role(kind: str, order: int) -> str:
    """Return the attachment role of an event's photos or signed sheets."""
    return f"log-{kind}-{order}"


@dataclass(frozen=True)
class OpenItem:
    """An agenda item of a planned meeting that has no result yet; one about a matter needs a result."""

    order: int
    title: str
    needs_result: bool


@dataclass(frozen=True, kw_only=True)
class EventMinutes:
    """A meeting's minutes: named facts, and paragraphs under headings. Only staff read `chair` and `absentees`."""

    facts: Sequence[tuple[str, str]] = ()
    sections: Sequence[tuple[str, Sequence[str]]] = ()
    status: str = ""
    chair: str = ""
    absentees: Sequence[str] = ()


@dataclass(frozen=True, kw_only=True)
class EventDetails:
    """What an event's own app knows beyond its summary, as Chinese sentences."""

    attendees: Sequence[Attendee] = ()
    expected: Sequence[Attendee] = ()  # signed up or listed, and so offered to be ticked
    notice: Sequence[str] = ()
    speeches: Sequence[str] = ()
    results: Sequence[str] = ()
    ratings: Sequence[str] = ()
    open_items: Sequence[OpenItem] = ()
    votes: Sequence[str] = ()
    kind_name: str = ""  # of a meeting, such as 居民听证会
    questions: SittingQuestions = field(default_factory=SittingQuestions)
    outcome: str | None = None  # an announced activity's public summary, once it can be written
    load_minutes: Callable[[], EventMinutes] = EventMinutes  # only the Word record needs them


@dataclass(frozen=True, kw_only=True)
class EventFacts:
    """The facts of an event that its app stores; `headcount` includes the attendees, and `results` are by item."""

    category: str
    title: str
    starts_at: datetime
    room: str
    place: Place
    group: Group | None
    attendees: Sequence[Attendee] = ()
    headcount: int = 0
    minutes: int = 0
    results: Mapping[int, str] = field(default_factory=dict)
    meeting_kind: str = ""
    sitting: Sitting = field(default_factory=Sitting)
    outcome: str = ""


@dataclass(frozen=True, kw_only=True)
class EventQuery:
    """A choice among the events that a viewer may see; `unfinished` adds planned ones that are not recorded yet."""

    viewer: Viewer
    first_day: date | None = None
    last_day: date | None = None
    path: str = ""
    group: Group | None = None
    numbers: Collection[str] | None = None
    unfinished: bool = False
    with_read_only: bool = False

    def build_filter(self, *, number: str, path: str, group: str) -> Q:
        """Return the conditions for rows with a column `starts_at`; the arguments name their other columns."""
        lookups: dict[str, Any] = {}
        if self.first_day:
            lookups["starts_at__gte"] = start_of_day(self.first_day)
        if self.last_day:
            lookups["starts_at__lt"] = end_of_day(self.last_day)
        if self.path:
            lookups[f"{path}__startswith"] = self.path
        if self.group is not None:
            lookups[group] = self.group
        if self.numbers is not None:
            lookups[f"{number}__in"] = self.numbers
        return Q(**lookups)


@dataclass(frozen=True, kw_only=True)
class EventSource:
    """An app's events.

    `save` creates an event, or finishes or corrects the given one, and returns its thread and order. `withdraw` takes
    back one that was entered afterwards, and saving it again restores it. `list_attended` returns the thread keys of
    the events that a person came to.
    """

    name: str
    categories: tuple[str, ...]
    list_events: Callable[[EventQuery], Iterable[Event]]
    load_details: Callable[[Event], EventDetails]
    save: Callable[[Event | None, EventFacts, Viewer, datetime], tuple[Thread, int]]
    withdraw: Callable[[Event, Viewer, datetime], None]
    list_attended: Callable[[Person], QuerySet[Any, Any]]


EventActions = Callable[[Request, Event], Mapping[str, Action | Link]]

_sources: Registry[str, EventSource] = Registry()
_action_builders: Registry[str, EventActions] = Registry()


def register(source: EventSource) -> None:
    """Register an app's events with the work log."""
    _sources.add(source.name, source)


def register_event_actions(name: str, build: EventActions) -> None:
    """Register an app's function that adds actions and links to the page of an event."""
    _action_builders.add(name, build)


def list_event_sources() -> list[EventSource]:
    """Return the registered sources of events."""
    return list(_sources.values())


def get_event_source(event: Event) -> EventSource:
    """Return the source that an event came from."""
    return _sources[event.source]


def get_source_for_category(category: str) -> EventSource:
    """Return the source that stores new events of a category."""
    return next(source for source in _sources.values() if category in source.categories)


def build_registered_actions(request: Request, event: Event) -> dict[str, Action | Link]:
    """Return the actions and links that apps add to an event's page, by name."""
    return {
        name: entry
        for build_actions in _action_builders.values()
        for name, entry in build_actions(request, event).items()
    }
