"""Telling a resident supervisor that a step waits for her, as she does not sign in every day."""

from __future__ import annotations

from datetime import datetime

from django.db import transaction

from mulin.core.access.capabilities import SUPERVISOR
from mulin.core.access.models import Login, RoleGrant
from mulin.core.access.task_assignment import compute_task_hash, find_task_assignees
from mulin.core.access.viewers import build_login_viewer
from mulin.core.dates import ZONE, to_local_date
from mulin.core.notifications.private_notices import PersonalNote, format_arrangement_reference, queue_personal_notes
from mulin.core.people.models import Person
from mulin.core.records import idempotency, tasks

_FIRST_HOUR = 9
_TASK_HASH_LENGTH = 24


def _notify_supervisor(login: Login, person: Person, now: datetime) -> None:
    today = to_local_date(now)
    viewer = build_login_viewer(login, today=today)
    open_tasks = tasks.list_open_tasks(viewer, now=now, suggestions=False)
    assignees = find_task_assignees(open_tasks, viewer, today, now)
    own_hashes = [
        task_hash for task_hash in map(compute_task_hash, open_tasks) if assignees[task_hash].ref == viewer.ref
    ]

    tokens = [f"supervisor:{login.pk}:{task_hash[:_TASK_HASH_LENGTH]}" for task_hash in own_hashes]
    new_tokens = [token for token in tokens if idempotency.claim_form_token(token, now=now) is None]
    if new_tokens:
        text = f"有 {len(tokens)} 件事需要您以居务监督员的身份办理，请登录工作台查看待办。"
        queue_personal_notes([PersonalNote(person, format_arrangement_reference("JD", login.uuid), text)], now=now)


def notify_supervisors(now: datetime) -> None:
    """Once each morning, notify every supervisor who has a new task and whose account is linked to her record."""
    if now.astimezone(ZONE).hour < _FIRST_HOUR:
        return

    today = to_local_date(now)
    grants = RoleGrant.objects.current(today).filter(role=SUPERVISOR, login__is_active=True)
    for grant in grants.select_related("login__resident"):
        person = grant.login.owner
        token = f"supervisor:{grant.login_id}:{today}"
        if person is None or idempotency.is_form_token_used(token):
            continue

        with transaction.atomic():
            idempotency.claim_form_token(token, now=now)
            _notify_supervisor(grant.login, person, now)
