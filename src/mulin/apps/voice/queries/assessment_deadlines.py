"""Each speaker's own time to evaluate a matter, which starts on being told and may outlast the matter's window."""

from __future__ import annotations

import json
from dataclasses import dataclass
from datetime import datetime, timedelta

from django.db.models import Q

from mulin.apps.voice.models import Matter, VoiceLink
from mulin.apps.voice.rules.matter import JUDGING, Phase
from mulin.apps.voice.rules.rounds import UNTOLD_DAYS, WINDOW_DAYS
from mulin.core.notifications.deadlines import TimeAllowance, compute_response_deadline
from mulin.core.notifications.delivery_records import list_delivered_notifications
from mulin.core.places.open_days import OpenDays
from mulin.core.records.models import Entry

# A week of holidays must not pass before anybody can ring.
EVALUATION_WINDOW = TimeAllowance(days=WINDOW_DAYS, working_days=5)
ASK_IF_SOLVED = "请问解决了吗？期待您的评价。"
ASK_IF_ACCEPTED = "请问您是否接受？期待您的评价。"
SHORT_REQUEST = "，请您评价"  # in the short form of a notification
# A stored notification is recognised as a request to evaluate by its words; the last is that of earlier versions.
REQUESTS = (ASK_IF_SOLVED, ASK_IF_ACCEPTED, "，请反映人评一评")
ASKS_TO_EVALUATE = Q(*(Q(text__contains=request) for request in REQUESTS), _connector=Q.OR)
# The kind of notification which tells a speaker, who was notified late or never, that a closed matter can still be
# evaluated. It counts as a request to evaluate whatever its words are.
KEPT_SAY_KIND = "voice.kept_say"


@dataclass(frozen=True)
class OwnDeadline:
    """One resident's deadline for evaluating a matter; until they are notified, it is the latest possible one."""

    ends: datetime
    is_notified: bool


def compute_evaluation_window_end(reported_at: datetime) -> datetime:
    """Return when the time to evaluate a result ends, with enough working days for a worker to ring the speakers."""
    return compute_response_deadline(EVALUATION_WINDOW, reported_at, rung=True)


def is_evaluation_window_over(matter: Matter, *, now: datetime) -> bool:
    """Return whether a matter has closed, or is about to because its evaluation period has ended."""
    if matter.phase in JUDGING:
        return matter.window_ends is not None and matter.window_ends <= now
    return matter.phase == Phase.CLOSED


def _load_speakers(matter: Matter) -> tuple[dict[str, int], set[int]]:
    """Return `{voice's number: speaker}` for the voices that may evaluate, and the speakers who declined to.

    One resident may have several voices in a matter but evaluates only once. A speaker is therefore represented by
    the id of one of those voices, to which the others point with `same_as`. Declining counts only if it happened in
    a follow-up call of the matter's current round.
    """
    links = VoiceLink.objects.filter(matter=matter, undone_at=None, judges=True)
    link_rows = links.values_list("voice__thread__number", "voice", "same_as", "rung_round", "declined_at")
    speaker_by_number = {}
    declining_speakers = set()
    for number, voice, first_voice, called_in_round, declined_at in link_rows:
        speaker = first_voice or voice
        speaker_by_number[number] = speaker
        if declined_at and called_in_round == matter.round:
            declining_speakers.add(speaker)
    return speaker_by_number, declining_speakers


def map_voices_to_evaluation_deadlines(matter: Matter) -> dict[str, OwnDeadline]:
    """Return each speaker's deadline for evaluating the unit's latest result, keyed by the numbers of their voices.

    The matter has one common window. A speaker who is told later gets the full time from then on, but never beyond
    `UNTOLD_DAYS` after the window, which is also the deadline of a speaker who has not been told yet. Whoever declined
    in a follow-up call has only the window.
    """
    results = Entry.objects.filter(thread=matter.thread_id, verb__in=("delivered", "explained")).order_by("-seq")
    latest_result = results.values_list("at", "payload").first()
    if latest_result is None:
        return {}

    reported_at, payload = latest_result
    window_ends = datetime.fromisoformat(json.loads(payload)["window_ends"])
    latest = window_ends + timedelta(days=UNTOLD_DAYS)
    open_days = OpenDays()

    speaker_by_number, declining_speakers = _load_speakers(matter)
    deadline_by_speaker = dict.fromkeys(declining_speakers, window_ends)

    requests = list_delivered_notifications([matter.thread.number]).filter(
        ASKS_TO_EVALUATE | Q(kind=KEPT_SAY_KIND), number__in=speaker_by_number, at__gte=reported_at
    )
    # The requests come oldest first, so the first to arrive starts a speaker's time.
    for number, told_at in requests.values_list("number", "done_at"):
        speaker = speaker_by_number[number]
        if told_at and speaker not in deadline_by_speaker:
            own_deadline = compute_response_deadline(
                EVALUATION_WINDOW, told_at, rung=True, latest=latest, open_days=open_days
            )
            deadline_by_speaker[speaker] = max(own_deadline, window_ends)

    return {
        number: OwnDeadline(ends=deadline_by_speaker.get(speaker, latest), is_notified=speaker in deadline_by_speaker)
        for number, speaker in speaker_by_number.items()
    }


def find_late_evaluation_deadline(matter: Matter, voice: str, *, now: datetime) -> datetime | None:
    """Return until when a resident may still evaluate a matter after its evaluation period, or None."""
    too_old = matter.closed_at is not None and now - matter.closed_at > timedelta(days=UNTOLD_DAYS)
    if too_old or not is_evaluation_window_over(matter, now=now):
        return None
    own_deadline = map_voices_to_evaluation_deadlines(matter).get(voice)
    if own_deadline is None or own_deadline.ends <= now:
        return None
    return own_deadline.ends
