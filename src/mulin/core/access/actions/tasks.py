"""Actions that claim and release tasks. They write no entry: the register records who acted, not intentions."""

from __future__ import annotations

from collections.abc import Callable, Collection, Sequence
from datetime import datetime

from django.http import Http404
from django.shortcuts import get_object_or_404
from django.utils.translation import gettext as _

from mulin.core.access.actor_names import parse_ref_uuids
from mulin.core.access.models import Login, TakenTask
from mulin.core.access.task_assignment import compute_task_hash
from mulin.core.access.viewers import build_login_viewer
from mulin.core.gate import Viewer
from mulin.core.records import tasks
from mulin.core.records.days import to_local_date
from mulin.core.refusals import Refusal


def claim_or_release_tasks(*, tokens: Collection[str], taking: bool, by: Viewer, now: datetime) -> int:
    """Claim open tasks, also from a colleague, or release one's own; return how many were still open.

    A token is a task type's name and a key, separated by a space.
    """
    wanted = {tuple(token.partition(" ")[::2]) for token in tokens}
    if not by.grants or not all(kind for kind, _key in wanted):
        raise Http404
    login = get_object_or_404(Login, uuid__in=parse_ref_uuids([by.ref], "login:"))
    marks = {
        compute_task_hash(task)
        for kind in {kind for kind, _key in wanted}
        for task in tasks.list_open_tasks(by, now=now, only=kind)
        if (kind, task.key) in wanted and task.kind.whose == "anyone"
    }
    if not marks:
        raise Refusal(_("这项待办已不能认领，可能同事刚办完，或已指定经办人。"))
    if taking:
        rows = [TakenTask(mark=one, login=login, at=now) for one in sorted(marks)]
        TakenTask.objects.bulk_create(
            rows, update_conflicts=True, unique_fields=["mark"], update_fields=["login", "at"]
        )
    else:
        TakenTask.objects.filter(mark__in=marks, login=login).delete()
    return len(marks)


def release_tasks_of_barred_staff(*, keys: Sequence[str], barred: Callable[[Viewer], bool], now: datetime) -> None:
    """Release those of these tasks whose claimant may no longer do them, so that no colleague waits for them."""
    today = to_local_date(now)
    marks = [compute_task_hash(tasks.Task(kind, "", key, today)) for kind in tasks.list_task_types() for key in keys]
    for taken in TakenTask.objects.filter(mark__in=marks).select_related("login"):
        if barred(build_login_viewer(taken.login, today=today, powers=False)):
            taken.delete()
