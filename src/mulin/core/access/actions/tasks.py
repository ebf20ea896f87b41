"""Actions that claim, assign and release tasks. They write no entry: the register records acts, not intentions."""

from __future__ import annotations

from collections.abc import Collection
from datetime import datetime

from django.http import Http404
from django.shortcuts import get_object_or_404
from django.utils.translation import gettext as _

from mulin.core.access.actor_names import parse_ref_uuids
from mulin.core.access.capabilities import ASSIGN
from mulin.core.access.models import Login, TakenTask
from mulin.core.access.task_assignment import compute_task_hash, list_possible_assignees, may_assign_task
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.records import tasks
from mulin.core.refusals import require


def _get_login(ref: str) -> Login:
    return get_object_or_404(Login, uuid__in=parse_ref_uuids([ref], "login:"))


def _is_shared(task: tasks.Task) -> bool:
    return task.kind.whose == "anyone"


def _find_shared_tasks(tokens: Collection[str], viewer: Viewer, now: datetime) -> list[tasks.Task]:
    """Return those of the named tasks that are still in the viewer's list and open to any colleague.

    A token is a task type's name and a key, separated by a space.
    """
    requested_tasks: set[tuple[str, str]] = set()
    for token in tokens:
        kind, _space, task_key = token.partition(" ")
        requested_tasks.add((kind, task_key))

    kinds = {kind for kind, _key in requested_tasks}
    if not viewer.grants or "" in kinds:
        raise Http404

    named_tasks: list[tasks.Task] = []
    for kind in kinds:
        open_tasks = tasks.list_open_tasks(viewer, now=now, only=kind)
        named_tasks += [task for task in open_tasks if (kind, task.key) in requested_tasks]

    return [task for task in named_tasks if _is_shared(task)]


def _save_claims(task_hashes: Collection[str], login: Login, now: datetime, assigned_by: Login | None = None) -> None:
    claims = [
        TakenTask(mark=task_hash, login=login, at=now, assigned_by=assigned_by) for task_hash in sorted(task_hashes)
    ]
    TakenTask.objects.bulk_create(
        claims,
        update_conflicts=True,
        unique_fields=["mark"],
        update_fields=["login", "at", "assigned_by", "acknowledged"],
    )


def require_claimable_task(open_tasks: Collection[tasks.Task], *, taking: bool) -> None:
    """Refuse a claim or a release unless one of the tasks is open to any colleague."""
    has_shared_task = any(map(_is_shared, open_tasks))
    if taking:
        require(has_shared_task, _("无法认领：该待办可能已办完，或已指定经办人。"))
    else:
        require(has_shared_task, _("无法取消认领：该待办可能已办完，或已指定经办人。"))


def claim_or_release_tasks(*, tokens: Collection[str], taking: bool, by: Viewer, now: datetime) -> int:
    """Claim open tasks, also from a colleague, or release one's own; return how many were still open.

    A token is a task type's name and a key, separated by a space.
    """
    shared_tasks = _find_shared_tasks(tokens, by, now)
    require_claimable_task(shared_tasks, taking=taking)
    task_hashes = {compute_task_hash(task) for task in shared_tasks}
    login = _get_login(by.ref)

    if taking:
        _save_claims(task_hashes, login, now)
    else:
        TakenTask.objects.filter(mark__in=task_hashes, login=login).delete()
    return len(task_hashes)


def assign_tasks(*, tokens: Collection[str], assignee: str, by: Viewer, now: datetime) -> int:
    """Put open tasks in the name of a colleague who may do them all; return how many were still open.

    `assignee` is her actor reference. If it is empty, the tasks are taken back from whoever has them.
    """
    if not by.can_somewhere(ASSIGN):
        raise Http404
    open_tasks = _find_shared_tasks(tokens, by, now)
    if not all(may_assign_task(by, task) for task in open_tasks):
        raise Http404
    require(open_tasks, _("无法指派：该待办可能已办完，或须在其详情页更改经办人。"))

    task_hashes = {compute_task_hash(task) for task in open_tasks}
    if not assignee:
        TakenTask.objects.filter(mark__in=task_hashes).delete()
        return len(task_hashes)

    colleagues = list_possible_assignees(open_tasks, by, to_local_date(now), now)
    require(assignee in {colleague.ref for colleague in colleagues}, _("该同事无权办理此待办，请另选他人。"))
    assigned_by = None if assignee == by.ref else _get_login(by.ref)
    _save_claims(task_hashes, _get_login(assignee), now, assigned_by)
    return len(task_hashes)


def acknowledge_assigned_tasks(*, by: Viewer) -> None:
    """Note that the viewer has seen which tasks were assigned to her."""
    TakenTask.objects.filter(login__uuid__in=parse_ref_uuids([by.ref], "login:")).update(acknowledged=True)


def set_suggestion_muted(type_name: str, *, muted: bool, by: Viewer) -> None:
    """Hide one type of suggestion from the viewer, or show it again. A task cannot be hidden."""
    if not any(kind.suggestion and kind.name == type_name for kind in tasks.list_task_types()):
        raise Http404

    login = _get_login(by.ref)
    names = set(login.muted_suggestions.split()) - {type_name}
    if muted:
        names.add(type_name)
    login.muted_suggestions = " ".join(sorted(names))
    login.save(update_fields=["muted_suggestions"])
