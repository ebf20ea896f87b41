"""The assignee of a task: the first of its candidates who is at work and has the task in her own list.

The candidates are, in order: whoever claimed it or was assigned it, whoever last worked on it, its grid's worker, and
the heads of its place. A grid is a part of a community that one worker looks after. The heads are all the staff whose
role permits the task at its place, from the nearest up to the sub-district office. A stand-in takes the place of a
candidate who is away.
Whether somebody may do a task is asked of the task type's own query, so no app states its rules twice.
"""

from __future__ import annotations

import hashlib
from collections import defaultdict
from collections.abc import Collection, Container, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date, datetime
from enum import Enum, auto
from functools import cache, lru_cache
from typing import NamedTuple

from django.db.models import Max
from django.utils import timezone

from mulin.core.access.absences import load_absences
from mulin.core.access.capabilities import ASSIGN, ROLES
from mulin.core.access.models import TakenTask
from mulin.core.access.viewers import load_staff
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.parsing import parse_uuid
from mulin.core.places.grids import GridMap
from mulin.core.places.paths import list_path_prefixes
from mulin.core.records.models import Entry
from mulin.core.records.tasks import Task, TaskType, find_listed_tasks

_MOST_HASHES_TO_SEND = 500  # few tasks are claimed, so beyond this it is cheaper to read every claimed hash


@dataclass(frozen=True)
class Assignee:
    """The person shown as responsible for a task; `name` is empty if nobody is known.

    These flags follow from the ground on which she was chosen. Those in brackets are set only if she is the
    viewer; either of them makes the task one of the viewer's own.

    Ground                                 Flags
    CLAIM                                  taken, (is_viewer)
    LAST_STEP                              (worked)
    GRID                                   head, grid, (is_viewer)
    HEAD, with no other kind of candidate  head
    HEAD, in place of another candidate    head, passed_on, (is_viewer)
    """

    name: str = ""
    taken: bool = False  # the assignee claimed the task or was assigned it
    is_viewer: bool = False  # the assignee is the viewer, and the task is in their name
    head: bool = False  # the assignee is responsible by default, and not because of a claim or of earlier work
    worked: bool = False  # nobody claimed it, and the viewer last worked on it
    grid: bool = False  # the assignee is responsible as the worker of the task's grid
    passed_on: bool = False  # the colleague who had the task may not do it or is away
    stands_in_for: str = ""  # the name of the absent colleague whose task it is
    assigned_by: str = ""  # the name of whoever assigned it
    is_news: bool = False  # it was assigned to the viewer, who has not acknowledged that yet
    supervised: bool = False  # the assignee works at a lower level than the viewer, who may assign them tasks
    ref: str = field(default="", compare=False)
    assigned_on: date | None = field(default=None, compare=False)  # the day on which somebody else assigned it

    @property
    def is_mine(self) -> bool:
        """Whether the task is the viewer's: it is in her name, or she last worked on it."""
        return self.is_viewer or self.worked

    @property
    def is_handler(self) -> bool:
        """Whether a particular worker is in charge of the task; one that merely falls to a head is nobody's yet."""
        return self.grid or self.passed_on or not self.head


class _Ground(Enum):
    """Why somebody is a candidate for a task."""

    CLAIM = auto()  # she claimed the task or was assigned it
    LAST_STEP = auto()  # she arranged the task, or is the last staff member who wrote in its thread
    GRID = auto()  # she is the worker of the grid in which the task lies
    HEAD = auto()  # her role permits the task at its place


class _Candidate(NamedTuple):
    """A staff member who gets a task if she may do it; `absent_ref` is the colleague for whom she stands in."""

    ref: str
    ground: _Ground
    absent_ref: str = ""


class _Claim(NamedTuple):
    """Who claimed a task or was assigned it, by whom, and whether she has acknowledged that."""

    ref: str
    assigned_by: str
    acknowledged: bool
    day: date


class _Circumstances(NamedTuple):
    """All that decides who a task's candidates are. The thousands of rows of a table share a few of these."""

    type_name: str
    role_path: str  # the nearest place at which somebody holds a role
    arranger: str
    last_author: str
    grid_worker: str
    claim: _Claim | None


@dataclass
class _Batch:
    """Tasks in the same circumstances that have no assignee yet, by hash, and their candidates in order."""

    tasks: dict[str, Task]
    candidates: list[_Candidate]
    claim: _Claim | None
    had_owner: bool  # there is a candidate on a ground other than HEAD


def compute_task_hash(task: Task) -> str:
    """Return the hash that identifies a task; its key may identify a person, so only the hash is stored."""
    return _hash_task_key(task.kind.name, task.key)


@lru_cache(10_000)  # one page asks for each task's hash many times
def _hash_task_key(type_name: str, key: str) -> str:
    return hashlib.sha256(f"{type_name} {key}".encode()).hexdigest()


def _load_claimed_hashes() -> set[str]:
    return set(TakenTask.objects.values_list("mark", flat=True))


def find_claimed_keys(kind: TaskType, keys: Iterable[str]) -> set[str]:
    """Return the keys of those of a type's tasks that somebody has claimed or was assigned."""
    claimed_hashes = _load_claimed_hashes()
    return {key for key in keys if _hash_task_key(kind.name, key) in claimed_hashes}


def copy_task_claim(key: str, *, former_types: Iterable[str], type_name: str) -> None:
    """Give a task the latest claim that it had under other names, unless it has one."""
    former_hashes = [_hash_task_key(name, key) for name in former_types]
    claims = TakenTask.objects.filter(mark__in=former_hashes).order_by("-at")
    if claim := claims.values("login_id", "at", "assigned_by_id", "acknowledged").first():
        TakenTask.objects.get_or_create(mark=_hash_task_key(type_name, key), defaults=claim)


def _get_task_thread_number(task: Task) -> str:
    """Return the part of a task's key before any slash; for a task about a register thread, that is its number."""
    thread_number, _slash, _rest = task.key.partition("/")
    return thread_number


def _normalize_login_ref(ref: str) -> str:
    """Return the actor reference for a reference or a bare UUID, which the two databases format differently."""
    _prefix, _colon, uuid_text = ref.rpartition(":")
    uuid = parse_uuid(uuid_text) if ref else None
    return f"login:{uuid}" if uuid else ""


def _load_claims(task_hashes: Collection[str]) -> dict[str, _Claim]:
    """Return the claim on each task that has one, by task hash."""
    if len(task_hashes) > _MOST_HASHES_TO_SEND:
        task_hashes = _load_claimed_hashes().intersection(task_hashes)

    claims = TakenTask.objects.filter(mark__in=task_hashes)
    rows = claims.values_list("mark", "login__uuid", "assigned_by__display_name", "acknowledged", "at")
    return {
        task_hash: _Claim(f"login:{login_uuid}", assigner_name or "", acknowledged, to_local_date(at))
        for task_hash, login_uuid, assigner_name, acknowledged, at in rows
    }


def _list_staff_authors(tasks: Iterable[Task], staff: Container[str]) -> dict[str, list[str]]:
    """Return the staff who wrote in each task's thread, the last one first, by thread number."""
    entries = Entry.objects.filter(
        thread__number__in={_get_task_thread_number(task) for task in tasks}, actor__startswith="login:"
    )
    rows = entries.values_list("thread__number", "actor").annotate(last=Max("seq")).order_by("-last")
    authors = defaultdict[str, list[str]](list)
    for number, actor, _last in rows:
        if actor in staff:
            authors[number].append(actor)
    return authors


def _supervises(viewer: Viewer, colleague: Viewer) -> bool:
    """Return whether the viewer assigns tasks at a place above all of a colleague's, as the office does."""
    assigning_paths = [grant.path for grant in viewer.grants if grant.verb == ASSIGN]
    for path in assigning_paths:
        # A longer path is a lower place.
        if all(len(colleague_grant.path) > len(path) for colleague_grant in colleague.grants):
            return True
    return False


class _Roster:
    """Today's staff with their roles and absences, as seen by one viewer, whose own tasks are asked about."""

    def __init__(self, viewer: Viewer, today: date, now: datetime) -> None:
        self.viewer = viewer
        self.now = now
        self.staff = load_staff(today)
        self.absences = load_absences(today)
        self.role_paths = sorted({role.path for role in self.staff.roles}, key=len, reverse=True)
        self.local_refs = {role.ref for role in self.staff.roles if len(list_path_prefixes(role.path)) > 1}
        self.list_heads = cache(self._list_heads)
        self.build_assignee = cache(self._build_assignee)  # hundreds of tasks share a few assignees

    def find_role_path(self, place: str) -> str:
        """Return the nearest place at or above this one at which a role is held: both have the same heads."""
        return next(filter(place.startswith, self.role_paths), place)

    def find_last_author(self, kind: TaskType, authors: Iterable[str]) -> str:
        """Return the first of a thread's authors who counts as having worked on a task of this type, or ""."""
        return next((ref for ref in authors if not kind.local or ref in self.local_refs), "")

    def _list_heads(self, verb: str, place: str) -> list[str]:
        """Return the staff who hold a permission at a place: the nearest first, and among them the widest role.

        `place` is a path, and a longer path is a lower place. An empty `verb` admits every role.
        """
        if not place:  # a task without a place counts as being at the viewer's highest one
            paths = (grant.path for grant in self.viewer.grants if not verb or grant.verb == verb)
            place = min(paths, key=len, default="")

        roles_over_place = [role for role in self.staff.roles if place.startswith(role.path)]
        permitted_roles = [role for role in roles_over_place if not verb or verb in ROLES[role.code].verbs]
        # Whoever installs a community alone is made a secretary too, and must not come before its real one.
        administrators = {role.ref for role in self.staff.roles if role.code == "steward"}
        permitted_roles.sort(
            key=lambda role: (-len(role.path), -len(ROLES[role.code].verbs), role.ref in administrators)
        )
        return list(dict.fromkeys(role.ref for role in permitted_roles))

    def iter_candidates(self, verb: str, place: str, preferred: Iterable[_Candidate]) -> Iterator[_Candidate]:
        """Yield a task's candidates in order; those who are away come last, in case nobody else may do it."""
        absent_candidates = []
        heads = (_Candidate(ref, _Ground.HEAD) for ref in self.list_heads(verb, place))
        for group in (preferred, heads):
            for candidate in group:
                working_ref = self.absences.find_colleague_at_work(candidate.ref)
                if working_ref == candidate.ref:
                    yield candidate
                    continue

                absent_candidates.append(candidate)
                if working_ref in self.staff.viewers:  # she has a stand-in who is at work
                    yield _Candidate(working_ref, candidate.ground, absent_ref=candidate.ref)
        yield from absent_candidates

    def find_permitted(self, pairs: Iterable[tuple[str, Task]]) -> set[tuple[str, str]]:
        """Return (staff reference, task hash) for each pair whose task is in that staff member's own list.

        The viewer's pairs need no check: the tasks come from her list.
        """
        viewer_pairs = []
        colleague_pairs = []
        for ref, task in pairs:
            if ref == self.viewer.ref:
                viewer_pairs.append((self.viewer, task))
            else:
                colleague_pairs.append((self.staff.viewers[ref], task))

        permitted_pairs = [*viewer_pairs, *find_listed_tasks(colleague_pairs, now=self.now)]
        return {(viewer.ref, compute_task_hash(task)) for viewer, task in permitted_pairs}

    def choose_assignees(self, batches: Sequence[_Batch]) -> dict[str, Assignee]:
        """Return the first permitted candidate of each task that has one, by task hash.

        The first candidate is nearly always permitted, so the others are checked only where she is not.
        """
        assignees = self._assign_among([(batch, batch.candidates[:1]) for batch in batches])
        other_candidates = [(batch, self._end_at_viewer(batch.candidates[1:])) for batch in batches if batch.tasks]
        return assignees | self._assign_among(other_candidates)

    def _assign_among(self, candidates_by_batch: Sequence[tuple[_Batch, list[_Candidate]]]) -> dict[str, Assignee]:
        """Take out of each batch the tasks that one of the given candidates may do, and return their assignees."""
        offers = [(batch, candidate) for batch, candidates in candidates_by_batch for candidate in candidates]

        # Checking a permission runs the task type's query, so all candidates of all tasks are checked in one call.
        permitted_refs_and_hashes = self.find_permitted(
            (candidate.ref, task) for batch, candidate in offers for task in batch.tasks.values()
        )

        assignees = {}
        for batch, candidate in offers:
            assignee = self.build_assignee(candidate, batch.claim, had_owner=batch.had_owner)
            for task_hash in list(batch.tasks):
                if (candidate.ref, task_hash) in permitted_refs_and_hashes:
                    assignees[task_hash] = assignee
                    del batch.tasks[task_hash]
        return assignees

    def _end_at_viewer(self, candidates: Iterable[_Candidate]) -> list[_Candidate]:
        """Drop the candidates after the viewer: she is always permitted, so none of them could be chosen."""
        candidates_to_ask = []
        for candidate in candidates:
            candidates_to_ask.append(candidate)
            if candidate.ref == self.viewer.ref:
                break
        return candidates_to_ask

    def _build_assignee(self, candidate: _Candidate, claim: _Claim | None, *, had_owner: bool) -> Assignee:
        """Describe a task's chosen candidate, with the flags that follow from her ground."""
        chosen = self.staff.viewers[candidate.ref]
        chose_viewer = candidate.ref == self.viewer.ref
        assignee = Assignee(
            name=chosen.name,
            stands_in_for=self.staff.viewers[candidate.absent_ref].name if candidate.absent_ref else "",
            supervised=_supervises(self.viewer, chosen),
            ref=candidate.ref,
        )

        if candidate.ground is _Ground.CLAIM:
            return _describe_claimant(assignee, candidate, claim, chose_viewer=chose_viewer)

        # Working on a task does not put it in one's name, which is what `is_viewer` means. `worked` is the weaker flag.
        if candidate.ground is _Ground.LAST_STEP:
            return replace(assignee, worked=chose_viewer)

        return _describe_default_assignee(assignee, candidate.ground, chose_viewer=chose_viewer, had_owner=had_owner)


def _describe_claimant(
    assignee: Assignee, candidate: _Candidate, claim: _Claim | None, *, chose_viewer: bool
) -> Assignee:
    """Add the flags of somebody who claimed a task or was assigned it."""
    assigned_by = claim.assigned_by if claim else ""  # "" if she took the task herself
    is_unacknowledged = bool(claim and assigned_by and not claim.acknowledged)
    is_news = chose_viewer and is_unacknowledged and not candidate.absent_ref
    assigned_on = claim.day if claim and assigned_by else None
    return replace(
        assignee, taken=True, is_viewer=chose_viewer, assigned_by=assigned_by, assigned_on=assigned_on, is_news=is_news
    )


def _describe_default_assignee(assignee: Assignee, ground: _Ground, *, chose_viewer: bool, had_owner: bool) -> Assignee:
    """Add the flags of a grid's worker or a head. Both get `head`, which means "responsible by default"."""
    by_default = replace(assignee, head=True)
    if ground is _Ground.GRID:
        return replace(by_default, grid=True, is_viewer=chose_viewer)

    # A head was chosen although the task has another candidate, so that colleague is away or may not do it.
    if had_owner:
        return replace(by_default, passed_on=True, is_viewer=chose_viewer)

    # A task that merely falls to a head is shown as unclaimed. It is not in her name, so `is_viewer` stays false.
    return by_default


def _list_preferred_candidates(kind: TaskType, circumstances: _Circumstances) -> list[_Candidate]:
    """Return the candidates that a task has apart from the heads of its place; a reference may be empty."""
    arranger = _normalize_login_ref(circumstances.arranger)
    claimant = circumstances.claim.ref if circumstances.claim else ""
    if kind.whose == "named":
        claimant = arranger

    grid_worker = _Candidate(_normalize_login_ref(circumstances.grid_worker), _Ground.GRID)
    last_workers = [_Candidate(arranger, _Ground.LAST_STEP), _Candidate(circumstances.last_author, _Ground.LAST_STEP)]
    claim_candidate = _Candidate(claimant, _Ground.CLAIM)
    if kind.grid_first:
        return [claim_candidate, grid_worker, *last_workers]
    return [claim_candidate, *last_workers, grid_worker]


def _group_tasks_into_batches(tasks_by_hash: Mapping[str, Task], roster: _Roster, grids: GridMap) -> list[_Batch]:
    """Group tasks by their circumstances, so that the candidates are worked out once for each group."""
    claims = _load_claims(list(tasks_by_hash))
    authors = _list_staff_authors(tasks_by_hash.values(), roster.staff.viewers)

    tasks_by_circumstances = defaultdict[_Circumstances, dict[str, Task]](dict)
    for task_hash, task in tasks_by_hash.items():
        grid = grids.find_grid(task.place)
        circumstances = _Circumstances(
            type_name=task.kind.name,
            role_path=roster.find_role_path(task.place),
            arranger=task.by,
            last_author=roster.find_last_author(task.kind, authors.get(_get_task_thread_number(task), ())),
            grid_worker=grid.worker if grid else "",
            claim=claims.get(task_hash),
        )
        tasks_by_circumstances[circumstances][task_hash] = task

    return [_build_batch(tasks, circumstances, roster) for circumstances, tasks in tasks_by_circumstances.items()]


def _build_batch(tasks_by_hash: dict[str, Task], circumstances: _Circumstances, roster: _Roster) -> _Batch:
    kind = next(iter(tasks_by_hash.values())).kind

    # This drops the empty references, and anybody who is not on today's staff.
    staff = roster.staff.viewers
    preferred = [candidate for candidate in _list_preferred_candidates(kind, circumstances) if candidate.ref in staff]

    candidates = list(roster.iter_candidates(kind.verb, circumstances.role_path, preferred))
    return _Batch(tasks_by_hash, candidates, circumstances.claim, had_owner=bool(preferred))


def find_task_assignees(
    tasks: Sequence[Task], viewer: Viewer, today: date, now: datetime | None = None, *, grids: GridMap | None = None
) -> dict[str, Assignee]:
    """Return the assignee of each task of the viewer's list by task hash; only staff see names.

    `now` is the moment for which the tasks were listed, if not the present one.
    """
    viewer_as_assignee = Assignee(viewer.name, taken=True, is_viewer=True, ref=viewer.ref)
    nameless_head = Assignee(head=True)
    assignees = {}
    shared_tasks = {}
    for task in tasks:
        task_hash = compute_task_hash(task)
        if task.kind.whose == "viewer":
            assignees[task_hash] = viewer_as_assignee
        else:
            assignees[task_hash] = nameless_head  # unless somebody is chosen below
            shared_tasks[task_hash] = task

    if not (shared_tasks and viewer.grants):
        return assignees

    roster = _Roster(viewer, today, now or timezone.now())
    batches = _group_tasks_into_batches(shared_tasks, roster, grids or GridMap())
    return assignees | roster.choose_assignees(batches)


def find_task_handlers(
    tasks: Sequence[Task], viewer: Viewer, now: datetime, *, grids: GridMap | None = None
) -> dict[str, Assignee]:
    """Return the handlers that 待办 names, by task key; of a key's tasks, the first that has a handler counts."""
    assignees = find_task_assignees(tasks, viewer, to_local_date(now), now, grids=grids)
    handlers: dict[str, Assignee] = {}
    for task in tasks:
        assignee = assignees[compute_task_hash(task)]
        if assignee.is_handler:
            handlers.setdefault(task.key, assignee)
    return handlers


def may_assign_task(viewer: Viewer, task: Task) -> bool:
    """Return whether the viewer may put a task of her list in a colleague's name."""
    is_in_charge = viewer.can(ASSIGN, task.place) if task.place else viewer.can_somewhere(ASSIGN)
    return is_in_charge and task.kind.whose == "anyone"


def list_possible_assignees(tasks: Sequence[Task], viewer: Viewer, today: date, now: datetime) -> list[Viewer]:
    """Return the staff who may do every one of these tasks of the viewer's list, the nearest first."""
    roster = _Roster(viewer, today, now)
    head_refs = dict.fromkeys(ref for task in tasks for ref in roster.list_heads(task.kind.verb, task.place))
    permitted_pairs = roster.find_permitted((ref, task) for ref in head_refs for task in tasks)
    task_hashes = [compute_task_hash(task) for task in tasks]

    possible_assignees = []
    for ref in head_refs:
        may_do_every_task = all((ref, task_hash) in permitted_pairs for task_hash in task_hashes)
        if may_do_every_task:
            possible_assignees.append(roster.staff.viewers[ref])
    return possible_assignees
