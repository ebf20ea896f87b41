"""Queries for the follow-up call list, in calling order."""

from __future__ import annotations

from datetime import datetime, timedelta

from django.db.models import Case, F, Q, QuerySet, When

from mulin.apps.voice.models import Evaluation, Voice
from mulin.apps.voice.queries.task_bars import match_voices_barred_to_caller
from mulin.apps.voice.queries.voices import list_voices_awaiting_evaluation
from mulin.apps.voice.rules.matter import JUDGING
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.records.tasks import build_last_second_expression

RETRY_DELAY = timedelta(hours=1)  # before somebody who did not answer is rung again in turn


def list_speakers_to_call(viewer: Viewer, *, now: datetime) -> QuerySet[Voice]:
    """Return the call list: due call-backs first, then by deadline; later call-backs and refusals last.

    Each voice gets its link's columns about calls, such as `rung_at` (the last try) and `ring_at` (when to call again).
    """
    # The link's record of calls counts only if it was made in the matter's current round.
    this_round = Q(links__rung_round=F("links__matter__round"))
    call_columns = {
        name: Case(When(this_round, then=f"links__{name}"))
        for name in ("tries", "rung_at", "rung_recorded_at", "ring_at", "declined_at")
    }
    voices = list_voices_awaiting_evaluation(viewer).annotate(
        last_day=build_last_second_expression("links__matter__window_ends"), **call_columns
    )

    priority = Case(
        When(declined_at__isnull=False, then=3),  # refused to evaluate
        When(ring_at__gt=now, then=2),  # a later call-back
        When(ring_at__lte=now, then=0),  # a call-back that is due
        default=1,
    )
    return voices.order_by(priority, "links__matter__window_ends", F("tries").asc(nulls_first=True), "pk")


def list_speakers_callable_now(viewer: Viewer, *, now: datetime) -> QuerySet[Voice]:
    """Return the speakers whom the viewer can call now: with a number, due, and not barred to the viewer."""
    has_number = ~Q(speaker_phone="") | Q(speaker__phone__gt="") | Q(spoken_by__phone__gt="")
    was_not_tried_lately = Q(rung_at=None) | Q(rung_at__lte=now - RETRY_DELAY)
    is_call_back_due = Q(ring_at__lte=now)
    is_due = (Q(ring_at=None) & was_not_tried_lately) | is_call_back_due
    voices = list_speakers_to_call(viewer, now=now).filter(has_number, is_due, Q(declined_at=None))
    return voices.exclude(match_voices_barred_to_caller(viewer))


def list_evaluations_recorded_today(viewer: Viewer, *, now: datetime) -> QuerySet[Evaluation]:
    """Return the evaluations that the viewer recorded today, latest first."""
    evaluations = Evaluation.objects.filter(
        viewer.build_scope_filter("voice.judge", "voice__place_path"), by=viewer.ref
    )
    evaluations = evaluations.filter(at__gte=start_of_day(to_local_date(now))).exclude(voice__state__in=Voice.GONE)
    return evaluations.select_related("voice__thread", "voice__speaker", "matter", "comment").order_by("-pk")


def match_call_list_voices(viewer: Viewer, *, now: datetime) -> Q:
    """Return the condition for the voices that a follow-up caller may see.

    These are the voices still to be evaluated, and those whose evaluation the caller recorded: for the rest of
    that day, and for as long as it can be removed.
    """
    still_open = Q(matter__phase__in=[*JUDGING], round=F("matter__round"))
    recorded = Evaluation.objects.filter(viewer.build_scope_filter("voice.judge", "voice__place_path"), by=viewer.ref)
    recorded = recorded.filter(still_open | Q(at__gte=start_of_day(to_local_date(now))))
    recorded = recorded.exclude(voice__state__in=Voice.GONE)

    awaiting = list_voices_awaiting_evaluation(viewer).order_by().values("pk")
    return Q(pk__in=awaiting) | Q(pk__in=recorded.values("voice"))


def find_voice_from_todays_call_list(viewer: Viewer, number: str, *, now: datetime) -> Voice | None:
    """Return a report if today's call list may have shown it: its matter is, or was today, under evaluation."""
    evaluated_today = Q(links__matter__evaluations__at__gte=start_of_day(to_local_date(now)))
    under_evaluation = Q(links__matter__phase__in=[*JUDGING]) | evaluated_today
    voices = Voice.objects.filter(
        viewer.build_scope_filter("voice.judge"), under_evaluation, links__undone_at=None, thread__number=number
    )
    return voices.select_related("thread", "speaker").first()
