"""Putting an answered, referred or withdrawn report back before a worker."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime

from django.utils.translation import gettext as _

from mulin.apps.voice.actions.closing_places import move_voice_to_closing_place
from mulin.apps.voice.actions.intake import compute_first_response_time
from mulin.apps.voice.actions.locking import (
    get_represented_speaker,
    lock_voice,
    require_active_voice,
    require_speaker_or_worker,
)
from mulin.apps.voice.models import Voice
from mulin.core.gate import Viewer
from mulin.core.notifications.actions import cancel_notifications_about
from mulin.core.records.writing import EntryData, RegisterWriter, write_to_register
from mulin.core.refusals import Refusal, require


def return_voice_to_waiting(
    writer: RegisterWriter, voice: Voice, payload: Mapping[str, object], *, on_behalf_of: str = ""
) -> EntryData:
    """Make a locked report wait again, with a new day to respond, and return the entry; nobody is notified."""
    if not voice.can_return_to_waiting:
        raise Refusal(
            _("只有已当场答复或已转出的诉求可以重新受理，当前状态：%(state)s。") % {"state": voice.get_state_display()}
        )
    return make_voice_wait_again(writer, voice, payload, on_behalf_of=on_behalf_of)


def make_voice_wait_again(
    writer: RegisterWriter, voice: Voice, payload: Mapping[str, object], *, on_behalf_of: str
) -> EntryData:
    """Make a locked report wait again, whatever ended it, and return the entry."""
    entry = writer.add_entry(
        voice.thread, "back_to_waiting", {**payload, "was": voice.state}, on_behalf_of=on_behalf_of
    )
    voice.state = Voice.State.WAITING
    voice.due_at = voice.cap_at_hotline_deadline(compute_first_response_time(writer.now, is_danger=bool(voice.danger)))
    voice.save(update_fields=["state", "due_at"])
    writer.update_thread(voice.thread, state=Voice.State.WAITING, due=voice.due_at)
    move_voice_to_closing_place(writer, voice)
    return entry


def _require_answer_open_to_disagreement(voice: Voice) -> None:
    """Refuse, in words for a resident, if the report has moved on since its receipt page was shown."""
    require_active_voice(voice)
    if voice.state == Voice.State.LINKED:
        raise Refusal(_("这件事已进入下一步办理，不能重新选择。如有其他情况，请补充说明。"))
    require(voice.can_return_to_waiting, _("这条反映已不能重新办理。如有疑问，请联系社区。"))


def disagree_with_answer(*, number: str, by: Viewer, now: datetime) -> Voice:
    """Record that a speaker does not accept the answer or referral; pressing twice changes nothing."""
    with write_to_register(by=by, now=now) as writer:
        voice = lock_voice(number)
        require_speaker_or_worker(by, voice)
        if voice.state != Voice.State.WAITING:
            _require_answer_open_to_disagreement(voice)
            speaker = get_represented_speaker(by, voice)
            return_voice_to_waiting(writer, voice, {"disagreed": True}, on_behalf_of=speaker)
            cancel_notifications_about(number=number, about=number, now=now)  # they would repeat that answer
    return voice
