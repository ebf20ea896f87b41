"""The operator's tasks for a failed nightly job, a failing channel and a recovery key that is to be checked."""

from __future__ import annotations

from dataclasses import replace
from datetime import date, datetime

from django.db.models import Case, DateField, Exists, OuterRef, QuerySet, Value, When
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.jobs.models import Job, State
from mulin.core.jobs.policies import RUN
from mulin.core.notifications import health
from mulin.core.notifications.models import ChannelHealth
from mulin.core.places.models import Kind, Place
from mulin.core.records import tasks
from mulin.operations.backup import paper_key
from mulin.operations.backup.schedule import BACKUP, DRILL
from mulin.operations.verify_job import VERIFY

FAILED_NIGHT = "upkeep.night"
LOCKED_DISK = "upkeep.locked_disk"


def list_failed_nightly_jobs() -> QuerySet[Job]:
    """Return the backup, drill and verification jobs whose most recent run failed."""
    later_runs = Job.objects.filter(kind=OuterRef("kind"), pk__gt=OuterRef("pk"), state__in=[State.DONE, State.FAILED])
    return Job.objects.filter(~Exists(later_runs), kind__in=[BACKUP, DRILL, VERIFY], state=State.FAILED)


def _list_visible_failed_jobs(viewer: Viewer, _now: datetime) -> QuerySet[Job]:
    return gate.filter_visible(list_failed_nightly_jobs(), viewer, "read")


def _list_failing_channels(_viewer: Viewer, _now: datetime) -> QuerySet[ChannelHealth]:
    labels = [When(channel=channel, then=Value(str(label))) for channel, label in health.CHANNEL_LABELS.items()]
    return health.list_failing_channels().annotate(label=Case(*labels))


def _list_installation(_viewer: Viewer, _now: datetime) -> QuerySet[Place]:
    """Return one row for `_keep_requested_key_check` to decide on, since the facts are in files."""
    return Place.objects.filter(kind=Kind.STREET)


def _keep_requested_key_check(task: tasks.Task, today: date) -> tasks.Task | None:
    key_request = paper_key.find_key_request(today)
    if key_request is None or key_request.is_urgent != task.kind.urgent:
        return None
    return replace(task, text=key_request.summary, due=key_request.due)


def register_tasks() -> None:
    key_check = tasks.TaskType(
        name="upkeep.key",
        title=_("核对纸上的恢复密钥"),
        verb=RUN,
        rows=_list_installation,
        day=Value(None, DateField()),
        text=Value(""),
        key="code",
        refine=_keep_requested_key_check,
        icon="shield-check",
        url=lambda _key: reverse("checklist:check_key"),
    )
    locked_disk = replace(key_check, name=LOCKED_DISK, title=_("核对恢复密钥，以免 U 盘备份无法恢复"), urgent=True)
    tasks.register(key_check, locked_disk)
    tasks.register(
        tasks.TaskType(
            name=FAILED_NIGHT,
            title=_("排查夜间备份、演练或校验失败的原因"),
            verb=RUN,
            rows=_list_visible_failed_jobs,
            day="ended_at",
            text=Value(""),
            key="uuid",
            urgent=True,
            url=lambda _key: f"{reverse('upkeep')}?state={State.FAILED}",
        )
    )
    tasks.register(
        tasks.TaskType(
            name="upkeep.channel",
            title=_("排查消息发送失败的原因"),
            verb=RUN,
            rows=_list_failing_channels,
            day="failing_since",
            text="label",
            key="channel",
            icon="megaphone",
            url=lambda _key: reverse("upkeep"),
        )
    )
