"""State transitions for commitments and changes to their due dates.

Each commitment has its own date, and the nearest undelivered one is the matter's deadline; entries mark
this with `NEAREST`. In entries of earlier versions the farthest date was the deadline, and a new date
applied to all commitments.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime

from django.utils.translation import gettext as _

from mulin.apps.voice.rules.pausing import STILL
from mulin.apps.voice.rules.state import ANSWERING, Matter, Phase, Promise, as_day, as_moment
from mulin.core.records.days import end_of_day
from mulin.core.records.writing import EntryData as Said
from mulin.core.refusals import Refusal, require

NEAREST = {"clock": "nearest"}


def _clock(state: Matter, said: Said) -> datetime | None:
    if said.payload.get("clock") == NEAREST["clock"]:
        return state.nearest
    days = [promise.due for promise in state.open_promises]
    return end_of_day(max(days)) if days else state.due


def _with(state: Matter, changed: Promise) -> Matter:
    return replace(
        state, promises=tuple(changed if promise.id == changed.id else promise for promise in state.promises)
    )


def _open(state: Matter, said: Said) -> Promise:
    for promise in state.open_promises:
        if promise.id == said.payload["id"]:
            return promise
    raise Refusal(_("这项承诺已经办结，或者没有这项承诺。"))


def promised(state: Matter, said: Said) -> Matter:
    """Add a commitment with its due date to a matter's state."""
    require(state.phase in ANSWERING, _("现在不能承诺：这件事不在办理中。"))
    fact = said.payload
    after = replace(
        state,
        phase=Phase.PROMISED,
        promises=(*state.promises, Promise(fact["id"], fact["owner"], fact["what"], as_day(fact["due"]))),
        owners=state.owners | {fact["owner"]},
        milestone="",
    )
    return replace(after, due=_clock(after, said))


def brought_forward(state: Matter, said: Said) -> Matter:
    """Move a commitment to an earlier date, which needs no approval."""
    promise, day = _open(state, said), as_day(said.payload["due"])
    require(day < promise.due, _("这一天不比原来的早。"))
    after = _with(state, replace(promise, wanted=None).with_due_date(day))
    return replace(after, due=_clock(after, said))


def date_proposed(state: Matter, said: Said) -> Matter:
    """Record a request for a later date; the deadline is unchanged until somebody else approves it."""
    require(state.phase is Phase.PROMISED and state.open_promises, _("还没有承诺，没有日子可改。"))
    due = as_day(said.payload["due"])
    if "id" not in said.payload:
        require(due > max(promise.due for promise in state.open_promises), _("新的日子要比原来的晚。"))
        return replace(state, proposal=due)
    promise = _open(state, said)
    require(due > promise.due, _("新的日子要比原来的晚。"))
    return replace(_with(state, replace(promise, wanted=due)), proposal=None)


def date_agreed(state: Matter, said: Said) -> Matter:
    """Make the requested later date the due date of a commitment or plan."""
    require(state.asked_day, _("没有待审核的延期申请。"))
    if state.phase is Phase.PLANNED and state.proposal:
        return replace(state, due=end_of_day(state.proposal), proposal=None)
    if "id" in said.payload:
        promise = _open(state, said)
        day = promise.wanted or state.proposal
        if day is None:
            raise Refusal(_("没有待审核的延期申请。"))
        after = _with(state, promise.with_due_date(day))
    else:
        after = replace(
            state,
            promises=tuple(
                promise if promise.delivered else replace(promise, due=state.proposal or promise.due)
                for promise in state.promises
            ),
        )
    after = replace(after, proposal=None)
    return replace(after, due=_clock(after, said))


def date_refused(state: Matter, said: Said) -> Matter:
    """Drop the requested later date, keeping the promised one."""
    require(state.asked_day, _("没有待审核的延期申请。"))
    if said.payload.get("id"):
        state = _with(state, replace(_open(state, said), wanted=None))
    return replace(state, proposal=None)


def missed(state: Matter, said: Said) -> Matter:
    """Make the earliest open commitment the deadline, even where the latest one had been."""
    require(state.phase is Phase.PROMISED, _("还没有承诺，没有日子可改。"))
    return replace(state, due=_clock(state, said))


def delivered(state: Matter, said: Said) -> Matter:
    """Mark a commitment as delivered; after the last one the evaluation window opens."""
    require(state.phase is Phase.PROMISED, _("还没有承诺过，请先承诺时限。"))
    after = _with(state, replace(_open(state, said), delivered=True))
    if after.open_promises:
        return replace(after, due=_clock(after, said))
    return replace(
        after,
        phase=Phase.DONE,
        due=None,
        proposal=None,
        **STILL,
        judged={},
        window_ends=as_moment(said.payload["window_ends"]),
    )


def released(state: Matter, said: Said) -> Matter:
    """Drop a commitment whose resolution was revoked; if no other is open, the holder must answer again."""
    require(state.phase is Phase.PROMISED, _("这项承诺已经办结，或者没有这项承诺。"))
    gone = _open(state, said)
    others = tuple(one for one in state.promises if one is not gone)
    after = replace(state, promises=others, released=state.released | {gone.id})
    if after.open_promises:
        return replace(after, due=after.nearest)
    return replace(after, phase=Phase.ACCEPTED, due=as_moment(said.payload["due"]), proposal=None, **STILL)
