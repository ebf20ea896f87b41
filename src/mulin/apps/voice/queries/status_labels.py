"""Short status labels of a matter, for residents and for staff, with their tag styles."""

from __future__ import annotations

from typing import NamedTuple

from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.queries.next_steps import OWN_PARTIES
from mulin.apps.voice.rules.matter import Outcome, Phase

Step = tuple[str, Promise | str]

OUTCOME_LABELS: dict[str, Step] = {
    Outcome.SOLVED: ("done", _("已解决")),
    Outcome.EXPLAINED: ("closed", _("已解释，未解决")),
    Outcome.UNJUDGED: ("closed", _("未评价")),
    Outcome.WITHDRAWN: ("closed", _("已撤回")),
}
PHASE_LABELS: dict[str, Step] = {
    Phase.OPEN: ("", _("待安排")),
    Phase.ASKED: ("", _("待接单")),
    Phase.ACCEPTED: ("", _("已接单")),
    Phase.RETURNED: ("", _("已退回，待安排")),
    Phase.PROMISED: ("", _("办理中")),
    Phase.PLANNED: ("", _("已列入计划")),
    Phase.MEETING: ("", _("待开会讨论")),
    Phase.DONE: ("now", _("已办好，待评价")),
    Phase.EXPLAINED: ("now", _("无法办理，待评价")),
}
MERGED: Step = ("", _("已合并办理"))


def get_shown_phase(phase: str, holder_kind: str) -> str:
    """Return the phase that a matter is shown in: the committee and the office sign for nothing, and are at work."""
    return Phase.PROMISED if phase == Phase.ASKED and holder_kind in OWN_PARTIES else phase


def get_public_status(phase: str, outcome: str, holder_kind: str) -> Step:
    """Return the tag style and label of a matter's status for residents."""
    return OUTCOME_LABELS[outcome] if outcome else PHASE_LABELS.get(get_shown_phase(phase, holder_kind), MERGED)


class StaffStatus(NamedTuple):
    """A matter's status label for staff, with its CSS classes."""

    label: Promise | str
    style: str


_STATUSES: dict[str, StaffStatus] = {
    Phase.OPEN: StaffStatus(_("待派单"), "state"),
    Phase.RETURNED: StaffStatus(_("已退单，待派单"), "state"),
    Phase.ASKED: StaffStatus(_("待签收"), "state state--waiting"),
    Phase.ACCEPTED: StaffStatus(_("已签收"), "state state--doing"),
    Phase.PROMISED: StaffStatus(_("办理中"), "state state--doing"),
    Phase.PLANNED: StaffStatus(_("已列入计划"), "state state--doing"),
    Phase.MEETING: StaffStatus(_("待上会"), "state state--waiting"),
    Phase.DONE: StaffStatus(_("已办结，待回访"), "state state--done"),
    Phase.EXPLAINED: StaffStatus(_("无法办理，待回访"), "state state--done"),
    Phase.MERGED: StaffStatus(_("已合并"), "tag"),
}
_OUTCOMES: dict[str, StaffStatus] = {
    Outcome.SOLVED: StaffStatus(_("已解决"), "tag tag--solved"),
    Outcome.EXPLAINED: StaffStatus(_("已解释，未解决"), "tag"),
    Outcome.UNJUDGED: StaffStatus(_("未评价"), "tag"),
    Outcome.WITHDRAWN: StaffStatus(_("已撤回"), "tag"),
}


def get_staff_status(phase: str, outcome: str, holder_kind: str) -> StaffStatus:
    """Return a matter's status label for staff; `get_public_status` gives the one for residents."""
    return _OUTCOMES[outcome] if outcome else _STATUSES[get_shown_phase(phase, holder_kind)]
