"""Tasks for what a resident's words ask of a worker, in any state: danger, a check, a recording, later words.

A report (`Voice`) appears only once on the to-do list, under the most urgent of these. If nobody claims a
danger in time, `escalate_untaken_dangers` sets its `escalated_at`. The community's secretary then sees it as an
untaken danger instead of an ordinary one; other workers still see the ordinary one.
"""

from __future__ import annotations

from datetime import date, datetime, timedelta
from typing import Any

from django.db.models import Case, F, OuterRef, Q, QuerySet, Subquery, TextField, Value, When
from django.db.models.functions import Coalesce, Concat
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.models import Correction, Voice
from mulin.apps.voice.queries.transcripts import select_words_or_transcript
from mulin.apps.voice.queries.urgency import list_voices_to_attend
from mulin.apps.voice.queries.voices import PROBLEM_PLACE_PATH
from mulin.apps.voice.task_quotes import mask_task_quote, select_quote
from mulin.core.access.models import TakenTask
from mulin.core.access.task_assignment import compute_task_hash
from mulin.core.gate import Viewer
from mulin.core.records import tasks

PERMISSION = "matter.open"
SECRETARY_PERMISSION = "community.see"


def _match_escalated_to(viewer: Viewer) -> Q:
    """Return a filter for the dangers that nobody claimed in time, in the places where the viewer is secretary."""
    return Q(escalated_at__isnull=False) & viewer.build_scope_filter(SECRETARY_PERMISSION)


def _list_open_dangers(viewer: Viewer) -> QuerySet[Voice]:
    return list_voices_to_attend(viewer).filter(danger_since__isnull=False)


def _list_dangers(viewer: Viewer, _now: datetime) -> QuerySet[Voice]:
    return _list_open_dangers(viewer).exclude(_match_escalated_to(viewer))


def _list_untaken_dangers(viewer: Viewer, _now: datetime) -> QuerySet[Voice]:
    return _list_open_dangers(viewer).filter(_match_escalated_to(viewer))


def _list_possible_dangers(viewer: Viewer, _now: datetime) -> QuerySet[Voice]:
    return list_voices_to_attend(viewer).filter(danger_question=Voice.DangerQuestion.UNANSWERED)


def _list_voices_without_danger(viewer: Viewer) -> QuerySet[Voice]:
    voices = list_voices_to_attend(viewer).filter(danger_since=None)
    return voices.exclude(danger_question=Voice.DangerQuestion.UNANSWERED)


def _list_unheard_recordings(viewer: Viewer, _now: datetime) -> QuerySet[Voice]:
    return _list_voices_without_danger(viewer).filter(unheard_since__isnull=False)


def _list_later_words(viewer: Viewer, _now: datetime) -> QuerySet[Voice]:
    """Return the reports to which a resident has added words, except those already listed as a danger or recording."""
    return _list_voices_without_danger(viewer).filter(added_since__isnull=False, unheard_since=None)


def _select_words_since(column: str) -> Case:
    """Select the first words added since a moment, or else the report's own."""
    added = Correction.objects.filter(voice=OuterRef("pk"), at__gte=OuterRef(column)).order_by("pk")
    return select_words_or_transcript(Coalesce(Subquery(added.values("words__text")[:1]), "words__text"))


def _select_danger_words_since(column: str) -> Case:
    """Select a unit's warning if it came since a moment, or else the speaker's words."""
    warning = Concat(Value(_("单位反馈："), output_field=TextField()), "unit_warning", output_field=TextField())
    is_warned = Q(unit_warned_at__gte=F(column))
    return Case(When(is_warned, then=warning), default=_select_words_since(column), output_field=TextField())


def _build_task_type(name: str, since: str, **options: Any) -> tasks.TaskType:
    """Build a type of task; `since` is the voice's column that holds when the task arose."""
    is_about_danger = since in {"danger_since", "danger_asked_at"}
    words = _select_danger_words_since(since) if is_about_danger else _select_words_since(since)
    return tasks.TaskType(
        name=f"voice.{name}",
        day=since,
        text=select_quote(words),
        refine=mask_task_quote,
        key="thread__number",
        url=lambda number: reverse("voice:voice_desk", args=[number]),
        place=PROBLEM_PLACE_PATH,
        **options,
    )


DANGER = _build_task_type(
    "danger", "danger_since", title=_("处置紧急诉求"), verb=PERMISSION, rows=_list_dangers, urgent=True
)
UNTAKEN_DANGER = _build_task_type(
    "danger_untaken",
    "danger_since",
    title=_("紧急诉求无人接手"),
    verb=SECRETARY_PERMISSION,
    rows=_list_untaken_dangers,
    urgent=True,
)
POSSIBLE_DANGER = _build_task_type(
    "possible_danger",
    "danger_asked_at",
    title=_("核实有无人身危险"),
    verb=PERMISSION,
    rows=_list_possible_dangers,
    urgent=True,
)
UNHEARD = _build_task_type(
    "unheard", "unheard_since", title=_("录音待收听"), verb=PERMISSION, rows=_list_unheard_recordings, urgent=True
)
LATER_WORDS = _build_task_type(
    "later_words",
    "added_since",
    title=_("处理反映人的补充"),
    verb=PERMISSION,
    rows=_list_later_words,
    due=lambda day: day + timedelta(days=1),
    icon="message-circle-heart",
)


def list_task_claims(voice: Voice, *kinds: tasks.TaskType) -> QuerySet[TakenTask]:
    """Return the claims on a report's tasks of these types."""
    # Only a task's type and key enter its hash, so the text and the due date are placeholders.
    claimable_tasks = [tasks.Task(kind, text="", key=voice.thread.number, due=date.min) for kind in kinds]
    task_hashes = [compute_task_hash(task) for task in claimable_tasks]
    return TakenTask.objects.filter(mark__in=task_hashes)


def is_danger_task_claimed(voice: Voice) -> bool:
    """Return whether a worker has claimed an urgent report on the to-do list."""
    return list_task_claims(voice, DANGER).exists()


def register_attention_tasks() -> None:
    tasks.register(DANGER, UNTAKEN_DANGER, POSSIBLE_DANGER, UNHEARD, LATER_WORDS)
