"""Tasks of the diary: supervised issues and follow-ups that are due."""

from __future__ import annotations

from datetime import datetime
from uuid import UUID

from django.db.models import CharField, OuterRef, QuerySet, Subquery, Value
from django.db.models.functions import Coalesce, Left, NullIf
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.apps.diary.models import DiaryEntry, DiaryThing
from mulin.apps.diary.queries.entries import select_open_diary_issues, select_open_follow_ups
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.records import tasks

_SHOWN_LENGTH = 60


def _select_due_tracked_diary_issues(viewer: Viewer, now: datetime) -> QuerySet[DiaryThing]:
    return select_open_diary_issues(viewer).filter(due_on__lte=to_local_date(now))


def _select_due_follow_ups(viewer: Viewer, now: datetime) -> QuerySet[DiaryEntry]:
    people = DiaryEntry.people.through.objects.filter(diaryentry=OuterRef("pk")).order_by("pk")
    entries = select_open_follow_ups(viewer).filter(follow_on__lte=to_local_date(now))
    return entries.alias(person_uuid=Subquery(people.values("person__uuid")[:1]))


def _build_entry_url(key: str) -> str:
    return reverse("diary:entry", args=[UUID(key)])


def register_tasks() -> None:
    """Register the diary's two types of task for the staff's to-do list.

    Each row of `rows` is a task, due on the date in its column `day`. The task links to `url`, which is called with its
    column `key`; `pile_url` is the page that lists all such tasks.
    `covers` declares which stored due date the type watches.

    Only holders of the permission `verb` get these tasks. "voice.record" is the one for recording residents' reports
    (voices), and also for keeping a diary. `whose="viewer"` means that a task is for the viewer alone, and no colleague
    can take it.
    """
    tasks.register(
        tasks.TaskType(
            name="voice.diary_watched",
            title=_("督办日记事项"),
            verb="voice.record",
            rows=_select_due_tracked_diary_issues,
            day="due_on",
            text=Coalesce(NullIf("what", Value("")), Left("entry__text", _SHOWN_LENGTH), output_field=CharField()),
            pile_url=lambda: reverse("diary:due"),
            icon="pencil-line",
            key="entry__uuid",
            url=_build_entry_url,
            whose="viewer",
            place="entry__place__path",
            covers=("diary.DiaryThing.due_on",),
        ),
        tasks.TaskType(
            name="voice.diary_follow",
            title=_("我的提醒"),
            verb="voice.record",
            rows=_select_due_follow_ups,
            day="follow_on",
            text=Left("text", _SHOWN_LENGTH),
            pile_url=lambda: reverse("diary:due"),
            icon="pencil-line",
            key="uuid",
            url=_build_entry_url,
            whose="viewer",
            place="place__path",
            person="person_uuid",
            covers=("diary.DiaryEntry.follow_on",),
        ),
    )
