"""A meeting's state machine, as a fold over its register entries.

Only `step` knows which event may follow which. An action calls it before it writes, and `mulin verify`
calls it again for every stored entry: both must agree. Entries name nobody: seats and offices are uuids.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import Any

from django.utils.translation import gettext as _

from mulin.core.meetings.rules import calling, claims, correcting, ending, sitting
from mulin.core.meetings.rules.state import Meeting, Said
from mulin.core.refusals import Refusal

_STEPS: dict[str, Callable[[Any, Said], Meeting]] = {
    "wanted": calling.wanted,
    "called": calling.called,
    "item_added": calling.item_added,
    "item_corrected": correcting.item_corrected,
    "item_struck": correcting.item_struck,
    "item_classified": calling.item_classified,
    "consent_noted": calling.consent_noted,
    "material_sent": calling.material_sent,
    "enlisted": calling.enlisted,
    "struck_off": calling.struck_off,
    "invited": calling.invited,
    "invitation_answered": calling.invitation_answered,
    "notice_posted": calling.notice_posted,
    "signed_in": sitting.signed_in,
    "sign_in_struck": correcting.sign_in_struck,
    "signed_out": sitting.signed_out,
    "came_back": sitting.came_back,
    "stood_aside": sitting.stood_aside,
    "chair_taken": sitting.chair_taken,
    "opened": sitting.opened,
    "broken_off": sitting.broken_off,
    "disposed": ending.disposed,
    "result_corrected": ending.result_corrected,
    "closed": ending.closed,
    "cancelled": ending.cancelled,
    "minutes_posted": ending.minutes_posted,
    "minutes_objected": ending.minutes_objected,
    "minutes_confirmed": ending.minutes_confirmed,
    "annotated": ending.annotated,
    "redacted": ending.forgotten,
}
claims.register_event_types(_STEPS, claims.MEETING)


def step(state: Meeting | None, said: Said) -> Meeting:
    """Return a meeting's state after one more entry; refuse an entry that the rules do not allow."""
    move = _STEPS.get(said.verb)
    # An app's own event on this thread: the app folds it, and the meeting's state is unaffected.
    if move is None and state is not None and said.verb in claims.claimed():
        return state
    if move is None:
        raise Refusal(_("会议里没有这一步：%(verb)s。") % {"verb": said.verb})
    if (state is None) != (said.verb == "wanted"):
        raise Refusal(_("还没有这个会。") if state is None else _("这个会已经立了。"))
    return move(state, said)


def fold(entries: Iterable[Said]) -> Meeting | None:
    """Return the meeting state that results from all entries, or None if there are none."""
    state: Meeting | None = None
    for said in entries:
        state = step(state, said)
    return state
