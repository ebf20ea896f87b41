"""Registers lessons with core: permissions, entry texts, `mulin verify` and tasks."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, timedelta
from functools import partial

from django.db.models import Q, QuerySet
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.apps.culture.actions import lessons as actions
from mulin.apps.culture.actions import recording_uploads
from mulin.apps.culture.actions.lessons import STEPS, THREAD, WRITE, match_lessons_in_review_scope
from mulin.apps.culture.models import Lesson
from mulin.core import events, gate
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.records import checks, entry_text, tasks
from mulin.core.records.models import Entry
from mulin.core.records.writing import group_entries_by_thread

REVIEW_PERIOD = timedelta(days=3)  # the time to review or rework a lesson; a local custom
PUBLIC = Q(state=Lesson.State.PUBLISHED)
ENTRY_TEXTS = {
    "lesson_begun": _("空中课堂新建课时"),
    "lesson_sent": _("课时已提交审核"),
    "lesson_published": _("课时已在空中课堂发布"),
    "lesson_returned": _("课时已退回修改"),
    "lesson_muted": _("课时的录像和录音已删除"),
    "lesson_dropped": _("课时已作废"),
}


class LessonPolicy:
    """Permissions for lessons: published ones are public, the others are for writers at the lesson's place."""

    def visible(self, rows: QuerySet[Lesson], viewer: Viewer, purpose: str) -> QuerySet[Lesson]:
        """Filter lessons by purpose: the viewer's places for `desk`, plus published for `read`, else published."""
        in_scope = viewer.build_scope_filter(WRITE, "place__path")
        if purpose == "desk":
            return rows.filter(in_scope)
        if purpose != "read":
            return rows.filter(PUBLIC)

        # An empty filter means that the viewer has the permission everywhere; `PUBLIC | Q()` would be only `PUBLIC`.
        if not in_scope:
            return rows.filter(in_scope)
        return rows.filter(PUBLIC | in_scope)

    def may(self, viewer: Viewer, verb: str, row: Lesson) -> bool:
        """Let anybody read a published lesson; anything else needs the permission at the lesson's place."""
        if verb == "read":
            return row.state == Lesson.State.PUBLISHED or viewer.can(WRITE, row.place.path)
        return viewer.ref == SYSTEM.ref or viewer.can(verb, row.place.path)


def _get_state_after_entry(verb: str) -> str:
    _states_before, state_after = STEPS[verb]
    return state_after


def _verify_lessons() -> Iterator[int | checks.Finding]:
    """Verify each lesson's state and published content against its last entry, without reading its files."""
    step_entries = Entry.objects.filter(thread__kind=THREAD, verb__in=STEPS)
    last_entries = {thread_id: entries[-1] for thread_id, entries in group_entries_by_thread(step_entries)}

    for lesson in Lesson.objects.select_related("thread").iterator(chunk_size=200):
        entry = last_entries.get(lesson.thread_id)
        if entry is None or _get_state_after_entry(entry.verb) != lesson.state:
            yield checks.Finding(lesson.number, "课时的当前信息与台账不一致")
        elif "content" in entry.payload and entry.payload["content"] != lesson.digest:
            yield checks.Finding(lesson.number, "课时在发布后被修改")
        yield 1  # one more lesson examined


def _list_lessons_to_review(viewer: Viewer, _now: datetime) -> QuerySet[Lesson]:
    # Writers may not publish their own lesson.
    lessons = Lesson.objects.filter(state=Lesson.State.REVIEW).exclude(writers__contains=viewer.ref)
    return gate.filter_visible(lessons.filter(match_lessons_in_review_scope(viewer)), viewer, "desk")


def _list_lessons_to_revise(viewer: Viewer, _now: datetime) -> QuerySet[Lesson]:
    """Return the viewer's drafts that have a reviewer's `note` or a `problem` with an upload."""
    lessons = Lesson.objects.filter(state=Lesson.State.DRAFT, writers__contains=viewer.ref).exclude(note="", problem="")
    return gate.filter_visible(lessons, viewer, "desk")


def register_lessons() -> None:
    gate.register(Lesson, LessonPolicy())
    recording_uploads.register_recording_jobs()
    entry_text.register([THREAD], lambda entry: (str(ENTRY_TEXTS[entry.verb]), ""))
    checks.register(checks.Check("空中课堂", Lesson.objects.count, _verify_lessons))

    build_task_type = partial(
        tasks.TaskType,
        text="title",
        key="thread__number",
        day="thread__changed_at",
        due=lambda day: day + REVIEW_PERIOD,
    )
    tasks.register(
        build_task_type(
            name="culture.review",
            title=_("审核课时"),
            url=lambda key: reverse("culture:lesson_keep", args=[key], query={"do": "publish"}),
            verb=WRITE,
            rows=_list_lessons_to_review,
            place="place__path",
        ),
        build_task_type(
            name="culture.mend",
            title=_("修改课时"),
            url=lambda key: reverse("culture:lesson_keep", args=[key]),
            verb=WRITE,
            rows=_list_lessons_to_revise,
            place="place__path",
        ),
    )

    events.subscribe(events.ConsentWithdrawn, actions.on_consent_withdrawn)
