"""What waits for a worker: a short list on Today, and a page with all of it."""

from __future__ import annotations

from dataclasses import dataclass, field
from datetime import date

from django.contrib import messages
from django.core.paginator import Paginator
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core.access import hands
from mulin.core.access.actions.tasks import take_task
from mulin.core.gate import Viewer
from mulin.core.pages import Request, page
from mulin.core.records import owed
from mulin.core.records.days import local_day
from mulin.core.submit import press

FEW, ROWS = 2, 50


@dataclass
class Group:
    """Tasks of one kind: those that are shown with whose they are, and how many more there are."""

    kind: owed.Kind
    tasks: list[owed.Task]
    more: int = 0
    rows: list[tuple[owed.Task, hands.Hand]] = field(default_factory=list)


def grouped(tasks: list[owed.Task], viewer: Viewer, today: date, most: int = FEW) -> list[Group]:
    """Tasks by kind, in the order of each kind's first. An urgent task or today's appointment is never left out."""
    groups: dict[str, Group] = {}
    for task in tasks:
        group = groups.setdefault(task.kind.name, Group(task.kind, []))
        if task.kind.urgent or (task.at and task.due == today) or len(group.tasks) < most:
            group.tasks.append(task)
        else:
            group.more += 1
    known = hands.of([task for group in groups.values() for task in group.tasks], viewer, today)
    for group in groups.values():
        group.rows = [(task, known[hands.mark(task)]) for task in group.tasks]
    return list(groups.values())


def _take(request: Request) -> HttpResponse:
    taking = "take" in request.POST
    kind, _space, key = request.POST.get("take" if taking else "leave", "").partition(" ")
    with press(request):
        take_task(kind=kind, key=key, taking=taking, by=request.viewer, now=timezone.now())
        messages.success(request, _("记下了：这件事您来办。") if taking else _("放下了，同事可以接手。"))
    return redirect("desk" if request.POST.get("back") == "today" else request.get_full_path())


@page(signed_in=True, post=True)
def task_list(request: Request) -> HttpResponse:
    """All of the viewer's tasks, or those of one kind; she takes one or lets it go."""
    if request.method == "POST":
        return _take(request)
    now, viewer = timezone.now(), request.viewer
    tasks = owed.waiting(viewer, now=now, only=request.GET.get("kind", ""))
    shown = Paginator(tasks, ROWS).get_page(request.GET.get("page"))
    context = {"page": shown, "task_groups": grouped(list(shown), viewer, local_day(now), ROWS), "day": local_day(now)}
    return render(request, "portal/task_list.html", context)
