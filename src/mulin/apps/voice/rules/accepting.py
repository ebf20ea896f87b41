"""State transitions by which a matter changes hands: handovers, and undoing an acceptance."""

from __future__ import annotations

from dataclasses import replace

from django.utils.translation import gettext as _

from mulin.apps.voice.rules.state import Acceptance, Matter, Phase
from mulin.core.records.writing import EntryData as Said
from mulin.core.refusals import Refusal, require

TAKEN_BACK = "acceptance_taken_back"
YES = frozenset({"accepted", "handover_accepted"})
BUILT_ON = frozenset({"progress", "handover_proposed"})  # all other steps of a unit change the phase
HANDING = frozenset({Phase.ACCEPTED, Phase.PLANNED})


def track(before: Matter | None, after: Matter, said: Said) -> Acceptance | None:
    """Return the acceptance that can still be undone after one more entry, or None."""
    if before is not None and said.verb in YES:
        relayed = said.on_behalf_of.startswith("unit:")
        return Acceptance(said.at, relayed, before.phase, before.holder, before.level, before.owners, before.handover)
    return after.acceptance if after.phase is Phase.ACCEPTED and said.verb not in BUILT_ON else None


def taken_back(state: Matter, _said: Said) -> Matter:
    """Restore a matter's state from before its acceptance; its clock never stopped."""
    was = state.acceptance
    if was is None:
        raise Refusal(_("没有可以撤回的了：已经撤回过，或者后来又有了新的一步。"))
    stood = replace(state, phase=was.phase, holder=was.holder, level=was.level, owners=was.owners)
    return replace(stood, handover=was.handover, acceptance=None)


def handover_proposed(state: Matter, said: Said) -> Matter:
    """Record that another unit is asked to take a matter over; the holder is unchanged."""
    require(state.phase in HANDING, _("已签收、还没有承诺的事项才能转派；没有签收的，请退单。"))
    require(not state.handover, _("已经在等另一家单位签收了。"))
    require(said.payload["to"] != state.holder, _("这件事本来就在他们手上。"))
    return replace(state, handover=said.payload["to"])


def handover_accepted(state: Matter, said: Said) -> Matter:
    """Make the other unit the matter's holder; the clock runs on."""
    fact = said.payload
    require(state.handover and fact["to"] == state.handover, _("没有人申请转派这个事项。"))
    level, owners = max(state.level, fact["level"]), state.owners | {state.holder, fact["to"]}
    return replace(state, phase=Phase.ACCEPTED, holder=fact["to"], level=level, owners=owners, handover="")


def handover_refused(state: Matter, said: Said) -> Matter:  # noqa: ARG001
    """Clear a proposed handover; the matter stays with its holder."""
    require(state.handover, _("没有人申请转派这个事项。"))
    return replace(state, handover="")
