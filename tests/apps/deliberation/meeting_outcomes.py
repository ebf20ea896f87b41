"""Helpers that read a meeting's outcomes: notifications, open tasks and integrity findings."""

from __future__ import annotations

from django.utils import timezone

from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.notifications import direct_recipients
from mulin.core.notifications.models import Notification
from mulin.core.people.models import Person
from mulin.core.records import checks
from mulin.core.records import tasks as records_tasks
from mulin.core.records.checks import Finding
from tests.open_tasks import list_tasks_starting_with


def told(who: Person | Group, word: str = "") -> list[str]:
    hers = (
        {"person": who}
        if isinstance(who, Person)
        else {"number": direct_recipients.build_unit_addressee(who, "").number}
    )
    return list(Notification.objects.filter(text__contains=word, **hers).order_by("pk").values_list("text", flat=True))


def tasks(viewer: Viewer) -> dict[str, records_tasks.Task]:
    open_tasks = list_tasks_starting_with(("meetings.", "resol"), viewer, now=timezone.now())
    return {task.kind.name: task for task in open_tasks}


def findings() -> list[Finding]:
    return list(checks.run_integrity_checks())
