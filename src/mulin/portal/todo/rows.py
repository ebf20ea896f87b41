"""Tasks as the to-do tables (待办) show them: with assignee, party and place, and grouped by type."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Iterable, Sequence
from dataclasses import dataclass
from datetime import date, datetime, timedelta
from functools import cached_property
from uuid import UUID

from django.template.defaultfilters import truncatechars
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop, ngettext

from mulin.core import gate
from mulin.core.access import task_assignment
from mulin.core.access.actions.access_log import write_access_log_rows
from mulin.core.circulars.models import Answer
from mulin.core.dates import to_local_date, to_local_time
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.people.changes.departures import annotate_deaths
from mulin.core.people.models import Person
from mulin.core.people.rules.presence import format_name_with_departure
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import get_community_path, list_path_prefixes
from mulin.core.records import tasks as records_tasks
from mulin.core.workbench import Cell, build_hours_late_cell
from mulin.portal.templatetags.mulin import of_place, retold
from mulin.portal.todo.buttons import BUTTON_LABELS, DEFAULT_BUTTON_LABEL

MOST_UNFOLDED_PERSONAL_TASKS = 3  # of one type, such as reminders, whose words matter
LONGEST_TEXT = 30
LONGEST_ENGLISH_TEXT = 80
PURPOSE = gettext_noop("办理待办")
ICONS = {  # by the first part of a kind's name
    "care": "hand-heart",
    "collective": "building-2",
    "culture": "star",
    "election": "vote",
    "governance": "users-round",
    "hours": "piggy-bank",
    "mediation": "scale",
    "meetings": "calendar-days",
    "notifications": "megaphone",
    "people": "user-round",
    "press": "newspaper",
    "privacy": "shield-check",
    "resolutions": "clipboard-list",
    "sharing": "book-open",
    "upkeep": "wrench",
}


def _is_claimed_or_worked_on(hand: task_assignment.Assignee) -> bool:
    """Return whether somebody claimed a task, was assigned it or worked on it."""
    # Despite its name, `head` is set for every assignee who has the task only by default, also for a grid's worker.
    fell_to_assignee_by_default = hand.head
    return not fell_to_assignee_by_default


@dataclass
class TaskItem:
    """A task with its assignee; `add_place_and_resident_to_tasks` adds the resident, the place and the community.

    `hand` is the assignee, who is usually the first of these that applies:

    1. Whoever claimed the task or was assigned it.
    2. Whoever last worked on it.
    3. By default, the worker of its grid, which is a part of a community.
    4. By default, the head of its place. Such a task counts as nobody's yet, unless it was passed on to the head from a
       colleague who could not do it.
    """

    task: records_tasks.Task
    hand: task_assignment.Assignee
    now: datetime
    today: date
    person: Person | None = None
    where: str = ""
    community: str = ""
    assign_url: str = ""  # set if the viewer may assign the task
    progress: tuple[int, int] | None = None  # the complete rows of its table, and all of them
    answer: Answer | None = None  # to the circular that the task is about
    is_beyond_own_share: bool = False  # it is part of a table of which only other parts are the viewer's

    @property
    def token(self) -> str:
        """Return the string by which a form identifies the task."""
        return f"{self.task.kind.name} {self.task.key}"

    @cached_property
    def pile_name(self) -> str:
        """Return the name of the row into which the task folds: its type's, with its subject if it has one."""
        subject, _slash, _part = self.task.key.partition("/")
        return f"{self.task.kind.name} {subject}" if self.task.kind.subject_url else self.task.kind.name

    @property
    def community_path(self) -> str:
        """Return the path of the task's community, or "" if it has no place."""
        return get_community_path(self.task.place) if self.task.place else ""

    @property
    def text(self) -> str:
        """Return the task's description, shortened and in the reader's language."""
        if not self.task.text:
            return ""

        text = of_place(retold(self.task.text))  # translates a stored title, or else a place's name
        max_length = LONGEST_ENGLISH_TEXT if text.isascii() else LONGEST_TEXT
        return truncatechars(text, max_length)

    @property
    def label(self) -> str:
        """Return the task type's title followed by the task's description."""
        title = str(self.task.kind.title)
        return _("%(act)s：%(subject)s") % {"act": title, "subject": self.text} if self.task.text else title

    @property
    def whom(self) -> str:
        """Return the name of the resident or other party whom the task concerns."""
        if self.person:
            return format_name_with_departure(self.person.name, self.person)
        return retold(self.task.whom) if self.task.whom else ""

    @property
    def is_mine(self) -> bool:
        """Return whether the viewer claimed the task, was assigned it, runs its grid or last worked on it."""
        return self.hand.is_mine

    @property
    def awaits_viewer(self) -> bool:
        """Return whether the task stands under 我的: it is the viewer's, urgent, or nobody's yet at her own level."""
        if self.is_mine or self.task.kind.urgent:
            return True
        if self.is_beyond_own_share:
            return False
        falls_to_subordinate = self.hand.supervised  # the assignee works at a lower level than the viewer
        return not self.has_handler and not falls_to_subordinate

    @property
    def is_late(self) -> bool:
        """Return whether the task is past its due day, or past its due time today."""
        if self.task.kind.suggestion:
            return False
        return self.task.due < self.today or (self.task.ends is not None and self.task.ends <= self.now)

    @property
    def is_unclaimed(self) -> bool:
        """Return whether the task is open to any colleague and nobody has claimed it."""
        return self.task.kind.whose == "anyone" and not self.hand.taken

    @property
    def has_handler(self) -> bool:
        """Return whether a particular worker is in charge of the task, so that the table shows their name."""
        return self.hand.is_handler

    @property
    def handover_note(self) -> str:
        """Return how the task came to its assignee from a colleague, or ""."""
        if self.hand.stands_in_for:
            return _("代%(name)s") % {"name": self.hand.stands_in_for}
        if self.hand.assigned_by:
            return _("%(name)s指派") % {"name": self.hand.assigned_by}
        return _("自动转交") if self.hand.passed_on else ""

    @property
    def deadline(self) -> Cell:
        """Return a table cell that states the task's deadline in a few words."""
        task = self.task
        if task.kind.suggestion:
            return Cell()

        days_left = (task.due - self.today).days
        late_text = ""
        if days_left < 0:
            late_text = ngettext("逾期 %(n)s 天", "逾期 %(n)s 天", -days_left) % {"n": -days_left}

        if task.kind.urgent:
            return Cell(_("立即"), style="late", note=late_text)
        if days_left < 0:
            return Cell(late_text, style="late")
        if task.ends and self.is_late:  # a deadline within today has passed
            return build_hours_late_cell(task.ends, self.now)

        day_text = {0: _("今天"), 1: _("明天")}.get(days_left) or format_short_date(task.due, self.today)
        text = f"{day_text} {to_local_time(task.at):%H:%M}" if task.at else day_text
        style = "soon" if days_left == 0 else ""
        return Cell(text, style=style)


TASK_VIEW_FILTERS: dict[str, Callable[[TaskItem], bool]] = {
    "mine": lambda item: item.awaits_viewer,
    "late": lambda item: item.is_late,
    "today": lambda item: not item.is_late and item.task.due == item.today,
    "week": lambda item: not item.is_late and item.task.due < item.today + timedelta(days=7),
}


def filter_tasks_by_named_preset(items: Sequence[TaskItem], view: str) -> list[TaskItem]:
    """Return the tasks that match a named preset filter, or all of them for an unknown name."""
    return list(filter(TASK_VIEW_FILTERS[view], items)) if view in TASK_VIEW_FILTERS else list(items)


def list_counted_tasks(items: Iterable[TaskItem]) -> list[TaskItem]:
    """Return the tasks with one standing for all parts of a subject, such as the rows of a table."""
    items_by_subject: dict[str | int, TaskItem] = {}
    for position, item in enumerate(items):
        items_by_subject.setdefault(item.pile_name if item.task.kind.subject_url else position, item)
    return list(items_by_subject.values())


def list_task_items(viewer: Viewer, now: datetime, *, suggested: Collection[str] = ()) -> list[TaskItem]:
    """List the viewer's open tasks with their assignees, urgent ones first; of suggestions, the `suggested` types."""
    kinds = records_tasks.list_task_types()
    names = tuple(kind.name for kind in kinds if not kind.suggestion or kind.name in suggested)
    tasks = records_tasks.list_open_tasks(viewer, now=now, only=names)

    today = to_local_date(now)
    assignees = task_assignment.find_task_assignees(tasks, viewer, today, now)
    items = [TaskItem(task, assignees[task_assignment.compute_task_hash(task)], now, today) for task in tasks]

    for item in items:
        if item.hand.assigned_on:
            item.task = records_tasks.restart_assigned_task(item.task, item.hand.assigned_on)
    items.sort(key=lambda item: records_tasks.get_task_sort_key(item.task, today, now))

    parts = [item for item in items if item.task.kind.subject_url]
    shared_subjects = {item.pile_name for item in parts if item.is_mine}
    for item in parts:
        item.is_beyond_own_share = not item.is_mine and item.pile_name in shared_subjects
    return items


def add_place_and_resident_to_tasks(
    items: Sequence[TaskItem], viewer: Viewer, now: datetime, *, named: Sequence[TaskItem]
) -> None:
    """Add the place and community to task items, and the resident to those of them that are also in `named`.

    `named` are the items whose resident the page shows, which a row for several tasks does not. Each resident who is
    added is written to the access log.
    """
    paths: set[str] = set()
    for item in items:
        if item.task.place:
            paths.update(list_path_prefixes(item.task.place))

    # A door identifies a person, so it is shown only beside a name.
    places = Place.objects.filter(path__in=paths).exclude(kind=Kind.DOOR).defer("shape")
    titles = {place.path: place.title for place in places}
    for item in items:
        enclosing_paths = list_path_prefixes(item.task.place) if item.task.place else []
        titles_outside_in = [titles[path] for path in enclosing_paths if path in titles]
        item.where = titles_outside_in[-1] if titles_outside_in else ""
        item.community = titles.get(item.community_path, "")

    if personal_items := [item for item in named if item.task.person]:
        _add_task_residents_and_log_access(personal_items, viewer, now)


def _add_task_residents_and_log_access(items: Sequence[TaskItem], viewer: Viewer, now: datetime) -> None:
    residents = Person.with_guests.filter(uuid__in={item.task.person for item in items}).select_related("place")
    residents = annotate_deaths(residents)
    people = {person.uuid: person for person in gate.filter_visible(residents, viewer, "read")}
    subjects_by_field = defaultdict[str, set[UUID]](set)
    for item in items:
        if person := people.get(UUID(item.task.person)):
            item.person = person
            item.where = person.place.title
            logged_field = item.task.kind.sensitive  # a field name for the access log, such as "address"
            subjects_by_field[logged_field].add(person.uuid)

    for field, subjects in subjects_by_field.items():
        write_access_log_rows(subjects=subjects, field=field, purpose=PURPOSE, by=viewer, now=now)


def _format_first_item_with_count(first: str, count: int, template: str) -> str:
    if first and count > 1:
        return template % {"first": first, "n": count}
    return first


def _can_viewer_claim(item: TaskItem) -> bool:
    """Return whether a task is open to any colleague, nobody has begun it, and it is not yet the viewer's."""
    is_open_to_colleagues = item.task.kind.whose == "anyone"
    is_already_viewers = item.hand.is_viewer  # it lies in the viewer's grid, or was passed on to them
    return is_open_to_colleagues and not _is_claimed_or_worked_on(item.hand) and not is_already_viewers


@dataclass(frozen=True)
class TaskRow:
    """One row of the to-do table: a single task, or a group of one type with the earliest first."""

    items: list[TaskItem]

    @property
    def first(self) -> TaskItem:
        """Return the task whose deadline the row shows."""
        return self.items[0]

    @property
    def kind(self) -> records_tasks.TaskType:
        """Return the type of the row's tasks."""
        return self.first.task.kind

    @property
    def is_pile(self) -> bool:
        """Return whether the row stands for several tasks."""
        return len(self.items) > 1

    @property
    def is_pile_of_one_subject(self) -> bool:
        """Return whether the row stands for several parts of one thing, whose name it then bears."""
        return self.is_pile and self.kind.subject_url is not None

    @property
    def icon(self) -> str:
        """Return the icon for the row's task type or app."""
        if self.kind.urgent:
            return "triangle-alert"
        app, _dot, _rest = self.kind.name.partition(".")
        return self.kind.icon or ICONS.get(app, "list-checks")

    @property
    def button_label(self) -> str:
        """Return the verb for what is done on the row's page."""
        return str(BUTTON_LABELS.get(self.kind.name, DEFAULT_BUTTON_LABEL))

    @property
    def whom(self) -> str:
        """Return the first person or other party that the row's tasks concern, with their number if several."""
        party_count = len({item.task.whom for item in self.items})
        return _format_first_item_with_count(self.first.whom, party_count, _("%(first)s等 %(n)s 方"))

    @property
    def where(self) -> str:
        """Return the place of the row's tasks; if there are several, the first and their number."""
        place_count = len({item.task.place for item in self.items})
        if place_count > 1 and self.first.where == self.first.community:  # it names nothing within the community
            return ngettext("%(n)s 处", "%(n)s 处", place_count) % {"n": place_count}
        if place_count > 1 and self.first.where:
            return _("%(first)s 另 %(more)s 处") % {"first": self.first.where, "more": place_count - 1}
        return self.first.where

    @property
    def community(self) -> str:
        """Return the community of the row's tasks, or the number of communities."""
        community_count = len({item.community_path for item in self.items})
        return _("%(n)s 个社区") % {"n": community_count} if community_count > 1 else self.first.community

    @property
    def is_mine(self) -> bool:
        """Return whether all of the row's tasks are the viewer's."""
        return all(item.is_mine for item in self.items)

    @property
    def is_urgent_for_others(self) -> bool:
        """Return whether the row stands under 我的 only because it is urgent."""
        return self.kind.urgent and not self.is_mine

    @property
    def late_count(self) -> int:
        """Count the row's overdue tasks."""
        return sum(item.is_late for item in self.items)

    @property
    def handler(self) -> str:
        """Return who is working on the row's tasks, or "" if nobody is yet."""
        names = [item.hand.name for item in self.items if item.has_handler]
        if not names:
            return ""
        return _format_first_item_with_count(names[0], len(set(names)), _("%(first)s等 %(n)s 人"))

    @property
    def is_begun(self) -> bool:
        """Return whether somebody has claimed or worked on one of the row's tasks."""
        return any(_is_claimed_or_worked_on(item.hand) for item in self.items)

    @property
    def can_be_claimed(self) -> bool:
        """Return whether the viewer may claim one of the row's tasks."""
        return any(_can_viewer_claim(item) for item in self.items)

    @property
    def can_be_released(self) -> bool:
        """Return whether the row is a single task that the viewer claimed."""
        hand = self.first.hand
        is_own_claim = hand.is_viewer and hand.taken and not hand.stands_in_for
        return is_own_claim and not self.is_pile and self.kind.whose == "anyone"


def group_tasks_into_rows(items: Sequence[TaskItem]) -> list[TaskRow]:
    """Group tasks into one row per type, in order; what is urgent, an appointment today or personal has its own."""
    type_counts = Counter(item.task.kind.name for item in items)
    rows: list[TaskRow] = []
    piles: dict[str, TaskRow] = {}
    for item in items:
        kind = item.task.kind
        is_appointment_today = item.task.at and item.task.due == item.today
        is_personal = kind.whose == "viewer" and type_counts[kind.name] <= MOST_UNFOLDED_PERSONAL_TASKS
        if kind.urgent or is_appointment_today or is_personal:
            rows.append(TaskRow([item]))
        elif item.pile_name in piles:
            piles[item.pile_name].items.append(item)
        else:
            piles[item.pile_name] = TaskRow([item])
            rows.append(piles[item.pile_name])

    return rows
