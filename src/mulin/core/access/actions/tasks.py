"""Saying who does a task. It writes no entry: the register records who did it, not who meant to."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from datetime import datetime

from django.http import Http404
from django.shortcuts import get_object_or_404
from django.utils.translation import gettext as _

from mulin.core.access.hands import mark
from mulin.core.access.models import Login, TakenTask
from mulin.core.access.naming import uuids_of
from mulin.core.access.viewers import viewer_of
from mulin.core.gate import Viewer
from mulin.core.records import owed
from mulin.core.records.days import local_day
from mulin.core.refusals import Refusal


def take_task(*, kind: str, key: str, taking: bool, by: Viewer, now: datetime) -> None:
    """Take a task that waits for the actor, also from a colleague; or let go of one's own."""
    if not by.grants or not kind:
        raise Http404
    login = get_object_or_404(Login, uuid__in=uuids_of([by.ref], "login:"))
    task = next((task for task in owed.waiting(by, now=now, only=kind) if task.key == key), None)
    if task is None or task.kind.whose != "anyone":
        raise Refusal(_("这件事不在等人办了，可能同事刚办完。"))
    if taking:
        TakenTask.objects.update_or_create(mark=mark(task), defaults={"login": login, "at": now})
    else:
        TakenTask.objects.filter(mark=mark(task), login=login).delete()


def release_tasks(*, keys: Sequence[str], barred: Callable[[Viewer], bool], now: datetime) -> None:
    """Free the tasks with these keys that were taken by somebody now `barred`, so that no colleague waits for her."""
    today = local_day(now)
    marks = [mark(owed.Task(kind, "", key, today)) for kind in owed.kinds() for key in keys]
    for taken in TakenTask.objects.filter(mark__in=marks).select_related("login"):
        if barred(viewer_of(taken.login, today=today, powers=False)):
            taken.delete()
