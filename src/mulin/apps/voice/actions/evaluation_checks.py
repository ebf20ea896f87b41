"""Who may give or record an evaluation: not the unit, nor whoever typed its answer or the report."""

from __future__ import annotations

from datetime import date

from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.voice.actions.transition import MatterTransaction
from mulin.apps.voice.models import Evaluation, Voice
from mulin.apps.voice.queries.calling import find_departed_speaker
from mulin.apps.voice.queries.conflicts_of_interest import (
    describe_caller,
    is_speaker_in_responsible_unit,
    is_viewer_in_responsible_unit,
)
from mulin.apps.voice.queries.voices import needs_other_credential
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people.rules.presence import has_departed, require_present
from mulin.core.refusals import CONFIRMATION_PREFIX, Refusal, Unconfirmed


def forbid_evaluation_by_answer_recorder(actor_ref: str, locked: MatterTransaction, *voices: Voice) -> None:
    """Refuse to let the worker who recorded a unit's answer also record its evaluation; name who may for `voices`."""
    if actor_ref in locked.state.answer_authors:
        why = _("您曾代单位录入该事项的签收、承诺或办结，请由其他同事登记回访。")
        raise Refusal(f"{why} {describe_caller(locked.matter, list(voices))}" if voices else why)


def require_may_evaluate(by: Viewer, voice: Voice, locked: MatterTransaction, channel: str) -> None:
    """Refuse an evaluation that this viewer may not give or record for this voice."""
    if channel in Evaluation.SELF_GIVEN:
        _refuse_unproven_receipt(by, voice, locked)  # first, because the other refusals give their reasons
    _refuse_conflict_of_interest(by, voice, locked)
    _require_access_through_channel(by, voice, channel)
    _refuse_recorder_of_voice(by, voice, locked, channel)


def _refuse_unproven_receipt(by: Viewer, voice: Voice, locked: MatterTransaction) -> None:
    if gate.has_permission(by, "own", voice) and needs_other_credential(voice, locked.matter, locked.state):
        raise Refusal(_("评价前需要确认身份。请用邻里卡登录，或到窗口、来电办理。"))


def _refuse_conflict_of_interest(by: Viewer, voice: Voice, locked: MatterTransaction) -> None:
    """Refuse if the viewer or the speaker would be evaluating their own unit's work.

    The first and the last test are both about the viewer. The first looks at the units that the viewer is signed in
    for. The last also finds somebody who works for such a unit but is signed in otherwise, for example as a resident.
    """
    is_signed_in_for_unit = by.groups & locked.state.involved_units
    if is_signed_in_for_unit:
        raise Refusal(_("承办单位不能评价，也不能代他人登记评价。"))
    if is_speaker_in_responsible_unit(voice, locked.matter, locked.state):
        raise Refusal(_("反映人在承办单位任职，不参加评价。"))
    forbid_evaluation_by_answer_recorder(by.ref, locked, voice)
    if is_viewer_in_responsible_unit(by, locked.matter, locked.state):
        raise Refusal(_("承办单位不能评价，也不能代他人登记评价。"))


def _require_access_through_channel(by: Viewer, voice: Voice, channel: str) -> None:
    """Require the speaker for a channel in `SELF_GIVEN`, and a worker who may record evaluations for any other.

    Speakers prove that a voice is theirs with their resident's card (CARD), or with the voice's receipt (SLIP).
    """
    permission = "own" if channel in Evaluation.SELF_GIVEN else "voice.judge"
    if not gate.has_permission(by, permission, voice):
        raise Http404


def _is_viewer_the_speaker(by: Viewer, voice: Voice, channel: str) -> bool:
    if voice.speaker:
        return by.person == str(voice.speaker.uuid)
    if by.person:  # the viewer has a person record, but the speaker has none
        return False

    # There are no records to compare. On these channels, `_require_access_through_channel` has already required that
    # the voice is the viewer's own.
    return channel in Evaluation.SELF_GIVEN


def _refuse_recorder_of_voice(by: Viewer, voice: Voice, locked: MatterTransaction, channel: str) -> None:
    """Refuse whoever recorded the voice, unless that is the speaker."""
    is_recorder = bool(by.ref) and by.ref == voice.recorded_by
    is_speaker = _is_viewer_the_speaker(by, voice, channel)
    if is_recorder and not is_speaker:
        why = _("该诉求由您登记，请交由其他同事回访。")
        raise Refusal(f"{why} {describe_caller(locked.matter, [voice])}")


def require_speaker_present(voice: Voice, day: date, by: Viewer) -> None:
    """Ask a worker who writes down what a speaker said on a day by which the speaker had died or moved away."""
    speaker = find_departed_speaker(voice)
    if not voice.confidential:
        require_present(speaker, on=day, by=by)
        return

    # The usual question would give away a confidential caller's name and record.
    confirmation = f"{CONFIRMATION_PREFIX}{voice.thread.number}"
    if has_departed(speaker, day) and confirmation not in by.confirmations:
        raise Unconfirmed(_("反映人已迁出或去世，请核对。"), (confirmation,))
