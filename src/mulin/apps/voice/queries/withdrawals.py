"""What keeps a matter going after its speakers have withdrawn, and whether a withdrawal can be taken back."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta

from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _

from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.rules.rounds import RECURRENCE_DAYS
from mulin.apps.voice.rules.state import DANGER_CLASS, MatterState, Outcome, Phase
from mulin.apps.voice.rules.withdrawals import is_without_speakers
from mulin.core.meetings.models import AgendaItem, Meeting
from mulin.core.meetings.queries import HELD_STATES
from mulin.core.records.writing import EntryData, load_thread_entries
from mulin.core.refusals import require

PLEDGE_SOURCE = "pledge:"  # begins the `source_key` of an election pledge's voice


def _list_voices(matter: Matter) -> QuerySet[Voice]:
    return Voice.objects.filter(links__matter=matter, links__undone_at=None)


def _list_agenda_items(matter: Matter, state: MatterState) -> QuerySet[AgendaItem]:
    items = AgendaItem.objects.filter(about__in=[matter.thread.number, *state.voices])
    return items.exclude(meeting__state=Meeting.State.CANCELLED)


def is_owed_to_public(matter: Matter, state: MatterState, entries: Sequence[EntryData]) -> bool:
    """Return whether a resolution or an election pledge asks for work on a matter that is still open."""
    open_ids = {commitment.id for commitment in state.open_commitments}
    if not open_ids:
        return False

    promises = [entry.payload for entry in entries if entry.verb == "promised"]
    if any("resolution" in promise and promise["id"] in open_ids for promise in promises):
        return True
    return Voice.objects.filter(thread=matter.thread_id, source_key__startswith=PLEDGE_SOURCE).exists()


def require_matter_withdrawable(matter: Matter, state: MatterState, entries: Sequence[EntryData]) -> None:
    """Refuse to end a matter as withdrawn while anybody still asks for it."""
    require(matter.phase != Phase.CLOSED, _("该事项已结案。"))
    require(is_without_speakers(state), _("该事项仍有反映人，须继续办理。"))
    require(not state.watched, _("该事项正由街道督办，请先请街道结束督办。"))
    require(not is_owed_to_public(matter, state, entries), _("该事项还有会议决议或竞选时的承诺未办结，须继续办理。"))
    is_before_meeting = _list_agenda_items(matter, state).exclude(meeting__state__in=HELD_STATES).exists()
    require(not is_before_meeting, _("该事项已列为会议议题。如不再讨论，请先删去议题或取消会议。"))

    # Whoever has her data erased has not said that the problem is gone. Unlike a withdrawal, that voids her receipt.
    erased_voices = _list_voices(matter).filter(words__shredded_at__isnull=False, slip_mac="")
    require(state.withdrawn_at or not erased_voices.exists(), _("有反映人只删除了个人信息，没有撤回诉求，须继续办理。"))


def may_end_by_itself(matter: Matter, state: MatterState) -> bool:
    """Return whether a withdrawn matter is neither a danger, nor a hotline's, nor a meeting's business."""
    if state.klass == DANGER_CLASS or state.hotline_deadlines or state.phase is Phase.MEETING:
        return False

    may_be_danger = Q(danger__gt="") | Q(danger_question__in=Voice.OPEN_QUESTIONS) | Q(unheard_since__isnull=False)
    if _list_voices(matter).filter(may_be_danger | Q(ticket__gt="")).exists():
        return False

    return not _list_agenda_items(matter, state).exists()  # a resolution may be on its way


def require_withdrawal_undoable(voice: Voice, matter: Matter | None, now: datetime) -> None:
    """Refuse, in words for a resident, to take back a withdrawal that is too old or has nothing to return to."""
    require(voice.state == Voice.State.WITHDRAWN, _("这条反映没有撤回，无需恢复。"))
    require(voice.words.shredded_at is None, _("原话已删除，不能恢复。如仍有问题，请重新反映。"))

    withdrawals = [entry for entry in load_thread_entries(voice.thread) if entry.verb == "withdrawn"]
    is_recent = withdrawals and now - withdrawals[-1].at <= timedelta(days=RECURRENCE_DAYS)
    # With "anew" staff replaced a mistyped report, and with "elsewhere" it had ended before it was imported.
    is_speakers_own = withdrawals and not withdrawals[-1].payload.keys() & {"anew", "elsewhere"}
    is_settled = matter is not None and matter.phase == Phase.CLOSED and matter.outcome != Outcome.WITHDRAWN
    require(
        is_recent and is_speakers_own and not is_settled and not hasattr(voice, "petition"),
        _("这条反映已不能恢复。如仍有问题，请重新反映。"),
    )
