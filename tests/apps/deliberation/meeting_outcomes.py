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


def list_notification_texts(who: Person | Group, word: str = "") -> list[str]:
    if isinstance(who, Person):
        recipient_filter = {"person": who}
    else:
        recipient_filter = {"number": direct_recipients.build_unit_addressee(who, "").number}

    notifications = Notification.objects.filter(text__contains=word, **recipient_filter)
    return list(notifications.order_by("pk").values_list("text", flat=True))


def get_open_tasks_by_kind(viewer: Viewer) -> dict[str, records_tasks.Task]:
    open_tasks = list_tasks_starting_with(("meetings.", "resol"), viewer, now=timezone.now())
    return {task.kind.name: task for task in open_tasks}


def list_integrity_findings() -> list[Finding]:
    return list(checks.run_integrity_checks())
