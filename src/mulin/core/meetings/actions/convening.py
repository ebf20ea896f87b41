"""The optional details of calling a meeting, and who may convene which meeting where."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime
from typing import Any

from django.utils.translation import gettext as _

from mulin.core.dates import to_local_date
from mulin.core.groups.models import Group, GroupKind
from mulin.core.meetings.actions.transition import MeetingTransaction
from mulin.core.meetings.models import Invitation
from mulin.core.meetings.queries.procedures import get_procedure_in_force
from mulin.core.meetings.rules import MeetingState, Procedure
from mulin.core.meetings.rules.procedure_text import describe_convenors
from mulin.core.places.models import Place
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.refusals import Refusal, require


@dataclass(frozen=True)
class CallDetails:
    """The details of a meeting's announcement that only some procedures need; an empty value means "not stated"."""

    urgent: str = ""  # the reason why the meeting is called at short notice
    part: Place | None = None  # the village group, compound or building that meets, if not the whole community
    women: int = 0  # how many of the representatives are women
    area: int = 0  # the floor area of all owners together, in hundredths of a square metre


def build_convening_details_payload(details: CallDetails | None, state: MeetingState) -> dict[str, Any]:
    """Return a meeting announcement's details as an entry payload; if none are given, keep the last ones."""
    if details is None:
        payload = {name: getattr(state, name) for name in ("urgent", "part", "part_name", "women", "area")}
    else:
        payload = {"urgent": collapse_whitespace(details.urgent), "women": details.women, "area": details.area}
        if details.part is not None:
            require(details.part.path.startswith(state.place), _("该地点不存在。"))
            payload |= {"part": details.part.path, "part_name": details.part.name}

    return {name: value for name, value in payload.items() if value}


def find_applicable_procedure(state: MeetingState, code: str | None, starts_at: datetime) -> Procedure | None:
    """Return the procedure version in force on a meeting's day; a meeting that keeps its time keeps its version.

    A `code` of None keeps the meeting's procedure, and "" means no procedure.
    """
    current_code = state.procedure.code if state.procedure else ""
    chosen_code = current_code if code is None else code
    if (chosen_code, starts_at) == (current_code, state.starts_at):
        return state.procedure
    if not chosen_code:
        return None
    return get_procedure_in_force(chosen_code, to_local_date(starts_at), state.place)


def require_valid_place_and_convenor(procedure: Procedure | None, convenor: Group | None, place: Place) -> None:
    """Refuse a meeting whose procedure is not meant for this kind of place or convenor."""
    if procedure is None:
        return

    placeholders = {"title": procedure.name, "hosts": describe_convenors(procedure), "place": place.title}
    require(
        procedure.held_in in ("", place.kind),
        _("%(place)s不能召开“%(title)s”。社区请选择居民类会议，村请选择村民类会议。") % placeholders,
    )
    if convenor is not None and procedure.convenes and convenor.kind not in procedure.convenes:
        raise Refusal(_("按“%(title)s”的规程，应由%(hosts)s召集。") % placeholders)


def invite_residents_committee(locked: MeetingTransaction) -> None:
    """Invite the residents' committee to an owners' meeting (Property Management Regulations, article 14)."""
    if locked.state.kind != "owners":
        return

    committees = Group.objects.filter(kind=GroupKind.COMMITTEE, place_path=locked.state.place, ended_on=None)
    invited_unit_uuids = [invitee.unit for invitee in locked.state.invited.values() if invitee.unit]
    for unit in committees.exclude(uuid__in=invited_unit_uuids):
        invitation = Invitation.objects.create(meeting=locked.meeting, unit=unit)
        locked.apply_entry("invited", {"invited": str(invitation.uuid), "office": "", "unit": str(unit.uuid)})
