"""Tasks for texts that wait for a worker: words that a speaker released, and what a unit typed about a resident."""

from __future__ import annotations

from datetime import datetime, timedelta

from django.db.models import QuerySet
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.queries.urgency import list_voices_to_attend
from mulin.apps.voice.queries.voices import PROBLEM_PLACE_PATH
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.records import tasks

PERMISSION = "matter.open"
TIME_TO_REVIEW = timedelta(days=2)


def _list_released_words(viewer: Viewer, _now: datetime) -> QuerySet[Voice]:
    """Return the accepted reports whose words wait; those of a waiting report are checked when it is accepted."""
    voices = list_voices_to_attend(viewer).filter(state=Voice.State.LINKED, words_public=True)
    return voices.filter(words_review=Voice.WordsReview.WAITING)


def _list_withheld_texts(viewer: Viewer, _now: datetime) -> QuerySet[Matter]:
    matters = Matter.objects.filter(viewer.build_scope_filter(PERMISSION), withheld_since__isnull=False)
    return gate.filter_visible(matters, viewer, "list")


def register_public_text_tasks() -> None:
    tasks.register(
        tasks.TaskType(
            name="voice.released_words",
            title=_("核对要公开的原话"),
            verb=PERMISSION,
            rows=_list_released_words,
            day="words_released_at",
            text="words__text",
            key="thread__number",
            place=PROBLEM_PLACE_PATH,
            url=lambda number: reverse("voice:voice_desk", args=[number], query={"do": "review_words"}),
            due=lambda day: day + TIME_TO_REVIEW,
            icon="eye",
        ),
        tasks.TaskType(
            name="voice.withheld_text",
            title=_("核对单位填写的原文"),
            verb=PERMISSION,
            rows=_list_withheld_texts,
            day="withheld_since",
            text="title",
            key="thread__number",
            place="place_path",
            url=lambda number: reverse("voice:matter_desk", args=[number], query={"do": "withheld"}),
            due=lambda day: day + TIME_TO_REVIEW,
            icon="eye-off",
        ),
    )
