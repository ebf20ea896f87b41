"""The state machine of a meeting room, over the entries that deliberation adds to the meeting's thread.

Only `step` knows which entry may follow which. Actions call it before writing, and `mulin verify` calls
it again for every stored entry; both must agree. Each entry carries its act's uuid (a repeat is refused)
and the time of the act, which may precede the time of writing if a recorder was offline.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import replace

from django.utils.translation import gettext as _

from mulin.apps.deliberation.rules import motions, opinions, speaking, ticking
from mulin.apps.deliberation.rules.asking import moment, on_item, sitting
from mulin.apps.deliberation.rules.state import Remark, Room
from mulin.core.meetings import rules
from mulin.core.meetings.rules.asking import is_in_session
from mulin.core.meetings.rules.state import MeetingEntry, MeetingState
from mulin.core.refusals import Refusal, require

__all__ = ["LATE", "VERBS", "Room", "fold", "step"]


def _remarked(room: Room, meeting: MeetingState, said: MeetingEntry) -> Room:
    fact, at = said.payload, moment(said)
    if fact["item"]:
        on_item(meeting, fact["item"])
    if fact["seat"]:
        sitting(meeting, fact["seat"], at)
    require(fact["voice"], _("还没有写说了什么。"))
    return replace(
        room, remarks={**room.remarks, fact["act"]: Remark(fact["item"], fact["voice"], at, fact["seat"], fact["text"])}
    )


def _joined(room: Room, _meeting: MeetingState, said: MeetingEntry) -> Room:
    require(not room.series, _("这个会已经排在一组三会里了。"))
    return replace(room, series=said.payload["series"])


_STEPS: dict[str, Callable[[Room, MeetingState, MeetingEntry], Room]] = {
    "speech_asked": speaking.asked,
    "speech_waived": speaking.waived,
    "spoken": speaking.spoken,
    "motion_moved": motions.moved,
    "motion_seconded": motions.seconded,
    "motion_amended": motions.amended,
    "motion_withdrawn": motions.withdrawn,
    "debate_closed": motions.debate_closed,
    "counted": motions.counted,
    "count_corrected": motions.corrected,
    "motion_reopened": motions.reopened,
    "options_listed": ticking.listed,
    "slips_typed": ticking.typed_in,
    "slip_corrected": ticking.corrected,
    "queue_cleared": speaking.cleared,
    "opinion_given": opinions.given,
    "opinion_answered": opinions.answered,
    "appraised": opinions.appraised,
    "remark_noted": _remarked,
    "series_joined": _joined,
}
VERBS = frozenset(_STEPS)
LATE = frozenset({"speech_asked", "spoken", "opinion_given", "remark_noted"})  # may come from a device after the end
_ANY_TIME = frozenset({"opinion_answered", "series_joined", "count_corrected", "motion_reopened", "queue_cleared"})


def step(room: Room, meeting: MeetingState, said: MeetingEntry) -> Room:
    """Return a meeting room's state after one more room entry, refusing an entry that the rules forbid."""
    act = said.payload["act"]
    require(act not in room.acts, _("这一笔已经记过了。"))
    if said.verb not in _ANY_TIME:
        require(moment(said) <= said.at, _("时间不能在将来。"))
        require(is_in_session(meeting, moment(said), late=said.verb in LATE), _("会没有开着，不能记这一笔。"))
    return replace(_STEPS[said.verb](room, meeting, said), acts=room.acts | {act})


def fold(entries: Iterable[MeetingEntry]) -> tuple[MeetingState, Room]:
    """Compute the states of a meeting and of its room from the meeting's entries."""
    meeting: MeetingState | None = None
    room = Room()
    for said in entries:
        if said.verb not in VERBS:
            meeting = rules.apply_meeting_entry(meeting, said)
        elif meeting is None:
            break
        else:
            room = step(room, meeting, said)
    if meeting is None:
        raise Refusal(_("还没有这个会。"))
    return meeting, room
