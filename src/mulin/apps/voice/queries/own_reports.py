"""A resident's own reports, and the rating that she has just given."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime

from django.db.models import F, Q
from django.utils.translation import gettext as _

from mulin.apps.voice.models import Evaluation, Voice
from mulin.apps.voice.rules.matter import JUDGING, LIVE, Outcome, compute_matter_state_from_entries
from mulin.apps.voice.rules.second_thoughts import SECOND_THOUGHTS_TIME, can_undo_evaluation
from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.records.models import Entry
from mulin.core.records.writing import group_entries_by_thread

MAX_REPORTS = 60


@dataclass(frozen=True)
class FreshEvaluation:
    """An evaluation that its author has just given, and can still add to; `may_undo` until the matter moves on."""

    evaluation: Evaluation
    may_undo: bool

    @property
    def effect(self) -> str:
        """Tell the speaker what the evaluation did to the matter."""
        matter = self.evaluation.matter
        solved = self.evaluation.solved
        if matter.round > self.evaluation.round:
            if solved:
                return _("参加评价的人中，认为已解决的没有超过一半，这件事由%(holder)s继续办理。") % {
                    "holder": matter.holder.title
                }
            return _("已反馈给社区，现由%(holder)s继续办理。") % {"holder": matter.holder.title}

        if matter.phase in JUDGING:
            return _("已收到您的评价，谢谢。正在等待其他反映人评价。")
        if matter.outcome == Outcome.EXPLAINED:
            return _("已结案：无法办理，已说明原因。")
        if solved:
            return _("这件事已解决，感谢您的评价。")
        return _("多数反映人确认已解决，已结案。如仍有问题，可申请重新办理。")


def _map_voices_to_latest_evaluations(voices: Sequence[Voice]) -> dict[int, Evaluation]:
    """Return each report's latest evaluation of the matter to which it now belongs."""
    in_same_matter = Q(matter__links__voice=F("voice"), matter__links__undone_at=None)
    evaluations = Evaluation.objects.filter(in_same_matter, voice__in=voices)
    evaluations = evaluations.select_related("matter__holder", "voice__thread").order_by("pk")
    return {evaluation.voice_id: evaluation for evaluation in evaluations}


def _is_fresh(evaluation: Evaluation, now: datetime) -> bool:
    """Return whether the speaker gave the evaluation themselves and recently, and no newer result awaits them."""
    if evaluation.how not in Evaluation.SELF_GIVEN or now - evaluation.at >= SECOND_THOUGHTS_TIME:
        return False

    # Reopening a matter starts a new round. The evaluation of the earlier round stays fresh while the unit is working
    # again, which is what the `LIVE` phases mean. Once the unit has finished, the card asks about the new result.
    is_of_current_round = evaluation.matter.round == evaluation.round
    return is_of_current_round or evaluation.matter.phase in LIVE


def _keep_fresh_evaluations(evaluations: dict[int, Evaluation], now: datetime) -> dict[int, FreshEvaluation]:
    fresh = [evaluation for evaluation in evaluations.values() if _is_fresh(evaluation, now)]
    if not fresh:
        return {}

    entries = Entry.objects.filter(thread__in=[evaluation.matter.thread_id for evaluation in fresh])
    states = {
        thread: compute_matter_state_from_entries(thread_entries)
        for thread, thread_entries in group_entries_by_thread(entries)
    }

    by_voice = {}
    for evaluation in fresh:
        state = states[evaluation.matter.thread_id]
        may_undo = state is not None and can_undo_evaluation(state, evaluation.voice.thread.number)
        by_voice[evaluation.voice_id] = FreshEvaluation(evaluation, may_undo)
    return by_voice


def find_fresh_evaluation(voice: Voice, *, now: datetime) -> FreshEvaluation | None:
    """Return the evaluation that a report's author has just given in person, or None."""
    return _keep_fresh_evaluations(_map_voices_to_latest_evaluations([voice]), now).get(voice.pk)


def list_own_voices(viewer: Viewer) -> list[Voice]:
    """Return the latest active reports of a viewer's card and receipts."""
    if not (viewer.slips or viewer.person):
        return []

    is_own = Q(thread__number__in=viewer.slips)
    if viewer.person:
        is_own |= Q(speaker__in=Person.objects.filter(uuid=viewer.person))
    voices = Voice.objects.filter(is_own).exclude(state__in=Voice.GONE).select_related("thread", "speaker")
    return list(voices.order_by("-recorded_at", "-pk")[:MAX_REPORTS])
