"""What a resident can do after a one-press evaluation: take it back, or answer the other two questions.

A verdict is the closure or reopening of a matter that evaluations caused. `state.verdict` holds it only while it can
still be undone.
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from django.utils import translation
from django.utils.translation import gettext as _

from mulin.apps.voice.actions import intake
from mulin.apps.voice.actions.evaluations import delete_evaluation, voice_matter_transaction
from mulin.apps.voice.actions.locking import lock_voice, require_active_voice
from mulin.apps.voice.actions.notifying import ASSESSMENT
from mulin.apps.voice.actions.photos import Photo
from mulin.apps.voice.actions.transition import MatterTransaction
from mulin.apps.voice.models import Evaluation, Matter, Voice
from mulin.apps.voice.rules.second_thoughts import (
    EVALUATION_COMPLETED,
    EVALUATION_UNDONE,
    SECOND_THOUGHTS_TIME,
    TIME_TO_CHOOSE_AGAIN,
    VERDICT_EVENT_TYPES,
)
from mulin.apps.voice.rules.state import Outcome, Phase
from mulin.apps.voice.rules.text_cleaning import PHOTO_PLACEHOLDER
from mulin.core import gate
from mulin.core.events import MatterVerdictUndone, publish_event
from mulin.core.gate import Viewer
from mulin.core.notifications import retracting
from mulin.core.records.audio import ValidatedRecording
from mulin.core.records.models import Entry
from mulin.core.refusals import Refusal, require


def _get_own_evaluation(locked: MatterTransaction, voice: Voice) -> Evaluation:
    """Return the latest evaluation of a report, or refuse if a worker recorded it for its author."""
    require_active_voice(voice)
    evaluations = Evaluation.objects.filter(matter=locked.matter, voice=voice).select_related("comment")
    evaluation = evaluations.order_by("-round").first()
    if evaluation is None:
        raise Refusal(_("请先选择是否解决。"))

    require(evaluation.how in Evaluation.SELF_GIVEN, _("本次评价已不能修改。如有其他意见，可以补充说明，社区会看到。"))
    return evaluation


def _build_undo_payload(locked: MatterTransaction, voice: str) -> dict[str, object]:
    """Return the payload of the entry that undoes an evaluation.

    It names the entries that are taken back by their `seq`, so that counts and stories can leave them out. If there
    is a verdict, applying the entry is refused unless this voice's evaluation is among those that caused it.
    """
    seqs_latest_first = Entry.objects.filter(thread=locked.thread).order_by("-seq").values_list("seq", flat=True)
    answer_seqs = seqs_latest_first.filter(verb="judged", payload__contains=f'"voice":"{voice}"')  # it is JSON text
    verdict_seqs = seqs_latest_first.filter(verb__in=VERDICT_EVENT_TYPES)
    return {
        "voice": voice,
        "answer_seq": answer_seqs.first(),
        "verdict_seq": verdict_seqs.first() if locked.state.verdict else 0,  # 0: nothing has been decided yet
        # The evaluation period is extended to at least this time, so that the resident can choose again.
        "open_until": (locked.writer.now + TIME_TO_CHOOSE_AGAIN).isoformat(),
    }


def _retract_verdict(locked: MatterTransaction, decided_at: datetime) -> None:
    """Stop the messages about an undone verdict, correct those already delivered, and tell the other apps.

    `decided_at` is the time of the verdict. Call this after the undo is applied, when `locked.state` is again as it
    was before the verdict.
    """
    number = locked.thread.number
    now = locked.writer.now
    with translation.override("zh-hans"):
        text = _("“%(title)s”：有反映人撤回了误选的评价，请忽略上一条通知。") % {"title": locked.matter.title}

    # A request to evaluate (`ASSESSMENT`) does not announce the verdict, even if it was queued at the same moment.
    announcements = retracting.list_notifications_created_at(number, decided_at).exclude(kind=ASSESSMENT.name)
    retracting.retract_notifications(announcements, text=text, now=now)
    # Earlier messages that were still unsent, and that the verdict cancelled as out of date, are queued again.
    retracting.restore_lapsed_notifications([number], decided_at)

    # A late evaluation can change the outcome of a closed matter. After undoing that, the matter is still closed.
    state = locked.state
    is_closed = state.phase is Phase.CLOSED
    is_explained = state.phase is Phase.EXPLAINED or state.outcome is Outcome.EXPLAINED
    publish_event(MatterVerdictUndone(number, closed=is_closed, explained=is_explained, decided_at=decided_at, at=now))


def undo_own_evaluation(*, voice: str, by: Viewer, now: datetime, key: str = "") -> Matter:
    """Take back the evaluation that a resident pressed by mistake, with any closure or reopening that it caused."""
    with voice_matter_transaction(voice, by=by, now=now, key=key) as locked:
        locked_voice = lock_voice(voice)
        gate.require_permission(by, "own", locked_voice)
        if locked.is_replay:
            return locked.matter

        evaluation = _get_own_evaluation(locked, locked_voice)
        require(
            now - evaluation.at < SECOND_THOUGHTS_TIME,
            _("本次评价已不能修改。如有其他意见，可以补充说明，社区会看到。"),
        )
        verdict = locked.state.verdict
        locked.apply_entry(EVALUATION_UNDONE, _build_undo_payload(locked, voice))
        delete_evaluation(evaluation, locked_voice, locked.writer)
        locked.store_result(locked.thread.number)
        matter = locked.save_and_notify()

        if verdict is not None:
            _retract_verdict(locked, verdict.at)
        return matter


def _record_omitted_answers(
    locked: MatterTransaction, evaluation: Evaluation, *, heard: bool | None, satisfied: int | None
) -> None:
    """Fill in the questions that an evaluation left out; an answer once given stays."""
    answers: dict[str, object] = {}
    if heard is not None and evaluation.heard is None:
        evaluation.heard = heard
        answers["heard"] = heard
    if satisfied is not None and evaluation.satisfied is None:
        evaluation.satisfied = satisfied
        evaluation.rated_at = locked.writer.now
        answers["satisfied"] = satisfied
    if not answers:
        return

    payload = {"voice": evaluation.voice.thread.number, "round": evaluation.round, **answers}
    locked.apply_entry(EVALUATION_COMPLETED, payload)
    evaluation.save(update_fields=["heard", "satisfied", "rated_at"])
    locked.save_and_notify()


def complete_own_evaluation(
    *,
    voice: str,
    by: Viewer,
    now: datetime,
    heard: bool | None = None,
    satisfied: int | None = None,
    words: str = "",
    photos: Sequence[Photo] = (),
    recording: bytes | ValidatedRecording | None = None,
    key: str = "",
) -> None:
    """Add to a resident's evaluation whether they felt heard and are satisfied; words become a supplement."""
    require(satisfied is None or 1 <= satisfied <= 5, _("满意度请选择 1 至 5。"))
    with voice_matter_transaction(voice, by=by, now=now, key=key) as locked:
        locked_voice = lock_voice(voice)
        gate.require_permission(by, "own", locked_voice)
        if locked.is_replay:
            return

        if heard is not None or satisfied is not None:
            evaluation = _get_own_evaluation(locked, locked_voice)
            _record_omitted_answers(locked, evaluation, heard=heard, satisfied=satisfied)
        if words or photos or recording:
            text = words
            if not words and recording is None:
                text = PHOTO_PLACEHOLDER
            intake.add_voice_supplement(
                number=voice, words=text, photos=photos, recording=recording, for_unit=True, by=by, now=now
            )
        locked.store_result(locked.thread.number)
