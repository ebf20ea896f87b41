"""Passing to a resident supervisor what no staff member may do, and telling her, as she seldom signs in."""

from __future__ import annotations

from datetime import datetime
from urllib.parse import urlsplit

from django.db import transaction
from django.urls import reverse

from mulin.apps.care.models import FollowUp
from mulin.apps.voice.queries.voices import list_voices_awaiting_evaluation
from mulin.core.access import handed_steps
from mulin.core.access.capabilities import SUPERVISOR
from mulin.core.access.models import Login, RoleGrant, TakenTask
from mulin.core.access.viewers import build_login_viewer, load_staff
from mulin.core.dates import ZONE, to_local_date
from mulin.core.gate import Viewer
from mulin.core.notifications.private_notices import PersonalNote, format_arrangement_reference, queue_personal_notes
from mulin.core.records import idempotency, tasks

_FIRST_HOUR = 9
_TASK_TYPES = (
    "hours.objection",
    "hours.approve",
    "hours.application",
    "voice.judgement",
    "care.confirm",
    "care.follow_up",
)


def _list_task_pages(task: tasks.Task, viewer: Viewer) -> list[str]:
    if task.kind.name == "care.follow_up" and FollowUp.objects.get(uuid=task.key).kind != FollowUp.Kind.DENIED:
        return []
    if task.kind.name != "voice.judgement":
        return [urlsplit(task.url).path]

    voices = list_voices_awaiting_evaluation(viewer).filter(
        links__matter__thread__number=task.key, links__undone_at=None
    )
    return [reverse("voice:judge_desk", args=[number]) for number in voices.values_list("thread__number", flat=True)]


def _find_stranded_pages(grant: RoleGrant, now: datetime) -> set[str]:
    """Return the pages of the tasks that the supervisor could take and that are on nobody's list."""
    today = to_local_date(now)
    viewer = build_login_viewer(grant.login, today=today)
    for permission in ("hours.keep", "voice.judge", "care.confirm", "care.work"):
        viewer = viewer.with_grant(permission, grant.place.path)
    open_tasks = tasks.list_open_tasks(viewer, now=now, only=_TASK_TYPES)

    pairs = [(colleague, task) for colleague in load_staff(today).viewers.values() for task in open_tasks]
    listed_keys = {task.key for _colleague, task in tasks.find_listed_tasks(pairs, now=now)}
    return {page for task in open_tasks if task.key not in listed_keys for page in _list_task_pages(task, viewer)}


def _pass_stranded_steps(grants: list[RoleGrant], login: Login, now: datetime) -> None:
    pages = {page for grant in grants if grant.login == login for page in _find_stranded_pages(grant, now)}
    TakenTask.objects.filter(login=login, assigned_by=None).exclude(page__in=["", *pages]).delete()

    viewer = build_login_viewer(login, today=to_local_date(now))
    for page in sorted(pages):
        if not handed_steps.select_page_steps(page, viewer, now).filter(login__is_active=True).exists():
            handed_steps.store_handed_step(page, login, None, now)


def _notify_of_new_steps(login: Login, now: datetime) -> None:
    if login.owner is None:
        return

    steps = handed_steps.select_handed_steps(now).filter(login=login)
    tokens = [f"supervisor:{login.pk}:{step.pk}:{to_local_date(step.at)}" for step in steps]
    new_tokens = [token for token in tokens if idempotency.claim_form_token(token, now=now) is None]
    if new_tokens:
        text = f"有 {len(tokens)} 件事需要您以居务监督员的身份办理，请登录工作台查看待办。"
        queue_personal_notes([PersonalNote(login.owner, format_arrangement_reference("JD", login.uuid), text)], now=now)


def notify_supervisors(now: datetime) -> None:
    """Once each morning, pass the stranded steps on, and notify each supervisor who has a new one."""
    if now.astimezone(ZONE).hour < _FIRST_HOUR:
        return

    today = to_local_date(now)
    current_grants = RoleGrant.objects.current(today).filter(role=SUPERVISOR, login__is_active=True)
    grants = list(current_grants.select_related("login__resident", "place").order_by("pk"))
    for grant in grants:
        token = f"supervisor:{grant.login_id}:{today}"
        if idempotency.is_form_token_used(token):
            continue

        with transaction.atomic():
            idempotency.claim_form_token(token, now=now)
            _pass_stranded_steps(grants, grant.login, now)
            _notify_of_new_steps(grant.login, now)
