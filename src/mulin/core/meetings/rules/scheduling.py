"""State transitions before a meeting: request, call, agenda, material, roll, invitations and notice."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from datetime import date, timedelta
from typing import Any

from django.utils.translation import gettext_lazy as _

from mulin.core.dates import to_local_date
from mulin.core.meetings.rules.composition import list_meeting_announcement_faults
from mulin.core.meetings.rules.powers import SUBJECTS
from mulin.core.meetings.rules.preconditions import get_agenda_item, require_meeting_not_over
from mulin.core.meetings.rules.procedure import NO_PROCEDURE, PURPOSES, Procedure, deserialize_procedure
from mulin.core.meetings.rules.state import (
    AgendaItemState,
    InvitationState,
    MeetingEntry,
    MeetingPhase,
    MeetingState,
    PostedNotice,
    RollLineState,
)
from mulin.core.meetings.rules.time_formats import parse_entry_datetime
from mulin.core.meetings.rules.validity import (
    describe_late_meeting_notice,
    list_meeting_action_violations,
    require_no_blocking_violations,
)
from mulin.core.refusals import require

MAX_TIME_AHEAD = timedelta(days=366)  # how far ahead a meeting may be called
MAX_TIME_BACK = timedelta(days=366)  # how long ago a meeting written down from paper may have been
ANSWERS = frozenset({"comes", "sends", "declines"})


def _parse_payload_procedure(payload: Mapping[str, Any]) -> Procedure | None:
    return deserialize_procedure(payload["procedure"]) if payload.get("procedure") else None


def apply_meeting_requested(_state: None, entry: MeetingEntry) -> MeetingState:
    """Return the initial state of a newly requested meeting."""
    payload = entry.payload
    return MeetingState(
        MeetingPhase.WANTED,
        payload["kind"],
        payload["title"],
        payload["place"],
        convenor=payload["convenor"],
        procedure=_parse_payload_procedure(payload),
    )


def apply_meeting_called(state: MeetingState, entry: MeetingEntry) -> MeetingState:
    """Set a meeting's time and room, for the first time or again.

    A change of day or hour voids the notices posted so far. The new notice will list the whole agenda as it now
    stands, so items that were added or corrected after the old notice may be voted on again.
    """
    require_meeting_not_over(state)
    payload = entry.payload
    starts_at = parse_entry_datetime(payload["starts_at"])
    # A meeting that lacked its quorum is called again as a new sitting.
    is_next_sitting = state.phase is MeetingPhase.INQUORATE

    require(state.phase is not MeetingPhase.OPEN, _("会议正在进行，不能修改时间地点。"))
    require(is_next_sitting or not state.sitting_seats, _("已有人员签到，不能修改时间地点。"))
    require(starts_at <= entry.at + MAX_TIME_AHEAD, _("会议时间过晚，请检查年份。"))
    require(starts_at >= entry.at - MAX_TIME_BACK, _("会议时间过早，请检查年份。"))
    require(payload["room"], _("请填写会议地点。"))
    require(payload.get("entitled", 0) >= 0, _("应到人数不能小于 0。"))

    material_by = date.fromisoformat(payload["material_by"]) if payload.get("material_by") else None
    sitting = state.sitting + 1 if is_next_sitting else state.sitting
    is_rescheduled = is_next_sitting or (state.starts_at is not None and starts_at != state.starts_at)
    new_state = replace(
        state,
        phase=MeetingPhase.NOTICED,
        kind=payload["kind"],
        title=payload["title"],
        room=payload["room"],
        starts_at=starts_at,
        convenor=payload["convenor"],
        notice=payload["notice"],
        procedure=_parse_payload_procedure(payload),
        entitled=payload.get("entitled", 0),
        material_by=material_by,
        sitting=sitting,
        opened_at=None,
        chair="" if is_next_sitting else state.chair,
        notices=() if is_rescheduled else state.notices,
        items=_mark_agenda_items_announced(state) if is_rescheduled else state.items,
        invited=_reset_invitation_answers(state, payload),
        urgent=payload.get("urgent", ""),  # the reason for calling the meeting at short notice
        part=payload.get("part", ""),  # the path of the village group, compound or building, if only that meets
        part_name=payload.get("part_name", ""),
        women=payload.get("women", 0),  # the number of women among the representatives
        area=payload.get("area", 0),  # the floor area of all owners, in hundredths of a square metre
    )

    faults = "".join(list_meeting_announcement_faults(new_state.procedure or NO_PROCEDURE, new_state))
    require(not faults, faults)
    return new_state


def _reset_invitation_answers(state: MeetingState, payload: Mapping[str, Any]) -> Mapping[str, InvitationState]:
    """Clear the acceptances and remarks that were about an earlier date; entries from older releases list none."""
    invitations = dict(state.invited)
    for invitation_uuid in invitations.keys() & payload.get("ask_again", ()):
        invitations[invitation_uuid] = replace(invitations[invitation_uuid], answer="")
    for invitation_uuid in invitations.keys() & payload.get("outdated_words", ()):
        invitations[invitation_uuid] = replace(invitations[invitation_uuid], words="")
    return invitations


def _mark_agenda_items_announced(state: MeetingState) -> dict[int, AgendaItemState]:
    """Return the agenda with no item marked as differing from the notice.

    `unannounced` marks an item that was added or corrected after the notice was posted. `as_posted` holds a
    corrected item's title, linked thread and purpose as they stood on that notice.
    """
    return {order: replace(item, unannounced=False, as_posted=None) for order, item in state.items.items()}


def apply_agenda_item_added(state: MeetingState, entry: MeetingEntry) -> MeetingState:
    """Add an agenda item; one added after the notice may be discussed but not voted on."""
    require_meeting_not_over(state)
    payload = entry.payload
    require(payload["order"] == state.next_order, _("议题顺序有误。"))
    require(payload["title"], _("请填写议题。"))

    about = payload["about"]
    purpose = payload.get("purpose", "")
    is_on_agenda = bool(about) and any(item.about == about for item in state.items.values())
    require(not is_on_agenda, _("该事项已列入议题。"))
    require(not purpose or purpose in PURPOSES, _("请选择议题类型：通报、听取意见、表决或评议。"))

    item = AgendaItemState(
        payload["title"],
        about,
        purpose=purpose,
        unannounced=bool(state.notices),
        subject=payload.get("subject", ""),
        earlier=tuple((number, order) for number, order in payload.get("earlier", ())),
    )
    return replace(state, items={**state.items, payload["order"]: item})


def apply_agenda_item_classified(state: MeetingState, entry: MeetingEntry) -> MeetingState:
    """Set an agenda item's topic category, its prior discussion by the Party body, and any mandate for it."""
    require_meeting_not_over(state)
    payload = entry.payload
    item = get_agenda_item(state, payload["order"])
    require(not item.disposition, _("该议题已有结果。"))
    require(payload["subject"] in SUBJECTS, _("请选择事项类别。"))

    party_on = date.fromisoformat(payload["party_on"]) if payload["party_on"] else None
    mandate_until = date.fromisoformat(payload["mandate_until"]) if payload["mandate_until"] else None
    require(party_on is None or party_on <= to_local_date(entry.at), _("党组织研究日期不能晚于今天。"))

    classified_item = replace(
        item,
        subject=payload["subject"],
        party_on=party_on,
        party_record=payload["party_record"],
        mandate=payload["mandate"],
        mandate_until=mandate_until,
    )
    return replace(state, items={**state.items, payload["order"]: classified_item})


def apply_mediation_consent_noted(state: MeetingState, entry: MeetingEntry) -> MeetingState:
    """Set whether all parties consent to a public mediation."""
    return replace(state, consented=entry.payload["given"])


def apply_agenda_material_sent(state: MeetingState, entry: MeetingEntry) -> MeetingState:
    """Add reading material to an agenda item; the latest addition counts as the time of sending."""
    require_meeting_not_over(state)
    payload = entry.payload
    item = get_agenda_item(state, payload["order"])
    require(payload["text"] or payload["files"], _("请填写材料内容或上传文件。"))

    sent_at = parse_entry_datetime(payload["handed_at"]) if "handed_at" in payload else entry.at
    require(sent_at <= entry.at, _("材料送达时间不能晚于当前时间。"))

    updated_item = replace(
        item,
        material_at=sent_at,
        material="\n\n".join(part for part in (item.material, payload["text"]) if part),
        files=(*item.files, *payload["files"]),
    )
    return replace(state, items={**state.items, payload["order"]: updated_item})


def apply_added_to_meeting_roll(state: MeetingState, entry: MeetingEntry) -> MeetingState:
    """Add lines to a meeting's roll of entitled people."""
    require_meeting_not_over(state)
    require(entry.payload["lines"], _("名单为空，请至少添加一人。"))
    roll = dict(state.roll)
    for line in entry.payload["lines"]:
        require(line["listed"] not in roll, _("此人已在名单中。"))
        roll[line["listed"]] = RollLineState(line["capacity"], affected=line["affected"])
    return replace(state, roll=roll)


def apply_removed_from_meeting_roll(state: MeetingState, entry: MeetingEntry) -> MeetingState:
    """Remove a line from a meeting's roll, unless somebody is signed in for it."""
    require_meeting_not_over(state)
    line_uuid = entry.payload["listed"]
    require(line_uuid in state.roll, _("名单中没有此人。"))
    require(all(seat.listed != line_uuid for seat in state.sitting_seats.values()), _("已签到的人员不能移出名单。"))
    return replace(state, roll={other_uuid: line for other_uuid, line in state.roll.items() if other_uuid != line_uuid})


def apply_invitation_sent(state: MeetingState, entry: MeetingEntry) -> MeetingState:
    """Add the invitation of an office holder or a unit to a meeting's state."""
    require_meeting_not_over(state)
    payload = entry.payload
    names_exactly_one = bool(payload["office"]) != bool(payload["unit"])
    require(names_exactly_one, _("请选择任职人员或单位。"))

    invitation = InvitationState(payload["office"], payload["unit"])
    is_invited = any(
        (other.office, other.unit) == (invitation.office, invitation.unit) for other in state.invited.values()
    )
    require(not is_invited, _("已邀请，无需重复邀请。"))
    return replace(state, invited={**state.invited, payload["invited"]: invitation})


def apply_invitation_answered(state: MeetingState, entry: MeetingEntry) -> MeetingState:
    """Set an invitation's answer; a later answer replaces an earlier one until the meeting ends."""
    require_meeting_not_over(state)
    payload = entry.payload
    invitation = state.invited.get(payload["invited"])
    require(invitation is not None, _("未邀请该人员或单位。"))
    assert invitation is not None  # noqa: S101  asked just above
    require(payload["answer"] in ANSWERS, _("请选择是否参会。"))

    # The entry holds only the UUID of the invitee's words, under "sealed".
    sealed_uuid = payload["words"]["sealed"] if payload["words"] else ""
    answered_invitation = replace(invitation, answer=payload["answer"], words=sealed_uuid)
    return replace(state, invited={**state.invited, payload["invited"]: answered_invitation})


def apply_notice_posted(state: MeetingState, entry: MeetingEntry) -> MeetingState:
    """Record a posting of a meeting's notice; only the first posting must meet the notice period."""
    require_meeting_not_over(state)
    payload = entry.payload
    posted_at = parse_entry_datetime(payload["posted_at"])
    require(posted_at <= entry.at, _("张贴时间不能晚于当前时间。"))
    require(posted_at >= entry.at - MAX_TIME_BACK, _("张贴时间过早，请检查年份。"))
    require(payload["where"], _("请填写张贴位置。"))
    require(state.phase is MeetingPhase.NOTICED and state.starts_at is not None, _("尚未确定会议的时间和地点。"))

    procedure = state.procedure
    if procedure is not None and not state.notices:
        require_no_blocking_violations(list_meeting_action_violations(procedure, state, "notice", posted_at))

    # A notice posted in time also announces the items added since an earlier one, so they may be voted on.
    is_in_time = procedure is None or not describe_late_meeting_notice(procedure, state, posted_at)
    return replace(
        state,
        notices=(*state.notices, PostedNotice(posted_at, payload["where"], payload["photo"])),
        items=_mark_agenda_items_announced(state) if is_in_time else state.items,
    )
