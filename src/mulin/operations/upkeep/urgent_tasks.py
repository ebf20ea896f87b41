"""Telling the staff's chat group of new urgent tasks: their type, number and community, and nothing about anybody."""

from __future__ import annotations

import hashlib
from collections import Counter
from datetime import datetime

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.core.access.capabilities import PERMISSIONS
from mulin.core.gate import SYSTEM, Grant, Viewer
from mulin.core.notifications.channel_settings import get_gateway_setting
from mulin.core.notifications.health import ROBOT, list_configured_channels, list_failing_channels
from mulin.core.notifications.message import build_text_message
from mulin.core.notifications.sending import send_message
from mulin.core.places.queries import find_subdistrict, get_community_title
from mulin.core.records import idempotency, tasks
from mulin.operations.upkeep.tasks import FAILED_NIGHT, LOCKED_DISK

_TASK_HASH_LENGTH = 40
_ALERTED_TYPES = (FAILED_NIGHT, LOCKED_DISK)


def _list_urgent_tasks(top_path: str, now: datetime) -> list[tasks.Task]:
    """List everybody's urgent tasks, except those about backups.

    `alerts.AlertSender` already reports these to the same chat group, and waits for the morning to do so.
    """
    all_grants = tuple(Grant(verb, top_path) for verb in PERMISSIONS)
    all_seeing_viewer = Viewer(ref=SYSTEM.ref, name=SYSTEM.name, grants=all_grants)
    type_names = [kind.name for kind in tasks.list_task_types() if kind.urgent and kind.name not in _ALERTED_TYPES]
    return [task for name in type_names for task in tasks.list_open_tasks(all_seeing_viewer, now=now, only=name)]


def _build_sent_key(task: tasks.Task) -> str:
    """Return the key under which an announced task is remembered, in the table of used form tokens."""
    task_hash = hashlib.sha256(f"{task.kind.name} {task.key} {task.due}".encode()).hexdigest()
    return f"robot:{task_hash[:_TASK_HASH_LENGTH]}"


def _build_refused_key(task: tasks.Task) -> str:
    """Return the key under which it is remembered that the robot, as it is now set up, refused a task for good."""
    robot_settings = [get_gateway_setting(name) for name in ("MULIN_ROBOT_URL", "MULIN_ROBOT_SECRET")]
    refusal_hash = hashlib.sha256(f"{_build_sent_key(task)} {robot_settings}".encode()).hexdigest()
    return f"robot:{refusal_hash[:_TASK_HASH_LENGTH]}"


def _is_refused_already(new_tasks: list[tasks.Task]) -> bool:
    is_still_failing = list_failing_channels().filter(channel=ROBOT).exists()
    return is_still_failing and all(idempotency.is_form_token_used(_build_refused_key(task)) for task in new_tasks)


def announce_new_urgent_tasks(now: datetime) -> None:
    """Send one text about the urgent tasks that the group has not heard of, by day and night.

    After a passing failure the next call tries again. After a permanent refusal the tasks wait for a further task, for
    other settings, or for a test message that gets through.
    """
    if ROBOT not in list_configured_channels():
        return

    subdistrict = find_subdistrict()
    if subdistrict is None:
        return

    urgent_tasks = _list_urgent_tasks(subdistrict.path, now)
    new_tasks = [task for task in urgent_tasks if not idempotency.is_form_token_used(_build_sent_key(task))]
    if not new_tasks or _is_refused_already(new_tasks):
        return

    counts = Counter((get_community_title(task.place or subdistrict.path), str(task.kind.title)) for task in new_tasks)
    lines = [
        _("%(place)s：%(title)s（%(n)s 项）") % {"place": place, "title": title, "n": count}
        for (place, title), count in sorted(counts.items())
    ]
    text = "\n".join([_("有紧急待办，请立即登录处理。"), *lines])
    result = send_message(ROBOT, build_text_message(ROBOT, text, _build_sent_key(new_tasks[0]), now), now=now)
    if result.is_worth_retrying:
        return

    build_key = _build_sent_key if result.is_accepted else _build_refused_key
    with transaction.atomic():
        for task in new_tasks:
            idempotency.claim_form_token(build_key(task), now=now)
