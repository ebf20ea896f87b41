"""State transitions at and after a meeting's end: results, closing, minutes, objections and annotations."""

from __future__ import annotations

from dataclasses import replace
from datetime import date, datetime

from django.utils.translation import gettext as _

from mulin.core.meetings.rules.preconditions import (
    get_agenda_item,
    get_event_time,
    get_signed_in_attendee,
    is_meeting_in_session,
    require_meeting_not_over,
)
from mulin.core.meetings.rules.procedure import NO_PROCEDURE
from mulin.core.meetings.rules.state import (
    Annotation,
    MeetingEntry,
    MeetingPhase,
    MeetingState,
    MinutesState,
    ObjectionState,
)
from mulin.core.meetings.rules.validity import list_meeting_action_violations, require_no_blocking_violations
from mulin.core.records.act_days import compute_act_moment, read_day_fact
from mulin.core.refusals import require


def apply_agenda_item_result(state: MeetingState, entry: MeetingEntry) -> MeetingState:
    """Set an agenda item's result, or mark the item as postponed to another meeting."""
    require_meeting_not_over(state)
    payload = entry.payload
    at = get_event_time(entry)
    item = get_agenda_item(state, payload["order"])

    require(is_meeting_in_session(state, at), _("会议尚未召开，不能登记结果。"))
    require(state.sitting_seats, _("暂无人员签到，请先签到再登记结果。"))
    require(not item.disposition, _("该议题已登记结果。"))
    require(payload["text"], _("请填写议题结果。"))

    decided_item = replace(item, disposition=payload["text"], postponed=payload["postponed"])
    return replace(state, items={**state.items, payload["order"]: decided_item})


def apply_agenda_result_corrected(state: MeetingState, entry: MeetingEntry) -> MeetingState:
    """Replace an agenda item's result after its vote was corrected or invalidated."""
    payload = entry.payload
    item = get_agenda_item(state, payload["order"])
    require(item.disposition and payload["text"], _("请填写议题结果。"))
    corrected_item = replace(item, disposition=payload["text"], postponed=payload["postponed"])
    return replace(state, items={**state.items, payload["order"]: corrected_item})


def apply_meeting_closed(state: MeetingState, entry: MeetingEntry) -> MeetingState:
    """Close a meeting; without a procedure its summary is required and serves as the minutes."""
    require_meeting_not_over(state)
    payload = entry.payload
    at = get_event_time(entry)

    require(is_meeting_in_session(state, at), _("会议尚未召开，不能散会。"))
    require(state.sitting_seats, _("暂无人员签到。如会议未能召开，请取消会议。"))
    if state.phase is MeetingPhase.OPEN:
        require_no_blocking_violations(
            list_meeting_action_violations(state.procedure or NO_PROCEDURE, state, "close", at)
        )

    require(not state.unsettled, _("还有议题未登记结果，未审议的请登记为“留待下次”。"))
    require(payload["summary"] or state.procedure is not None, _("请填写会议纪要。"))

    minutes_deadline = payload.get("minutes_by")
    return replace(
        state,
        phase=MeetingPhase.HELD,
        summary=payload["summary"],
        closed_at=at,
        closing_typed_at=entry.at,
        unnamed=payload.get("unnamed", 0),
        minutes_by=date.fromisoformat(minutes_deadline) if minutes_deadline else None,
    )


def apply_meeting_cancelled(state: MeetingState, entry: MeetingEntry) -> MeetingState:
    """Cancel a meeting that has no recorded results; a reason is required."""
    require_meeting_not_over(state)
    require(entry.payload["reason"], _("请填写取消原因。"))
    require(all(not item.disposition for item in state.items.values()), _("会议已登记结果，不能取消。"))
    return replace(state, phase=MeetingPhase.CANCELLED, summary=entry.payload["reason"])


def apply_minutes_recounted(state: MeetingState, entry: MeetingEntry) -> MeetingState:
    """Move the last day for the minutes, because the working calendar has changed."""
    return replace(state, minutes_by=date.fromisoformat(entry.payload["due"]))


def apply_minutes_posted(state: MeetingState, entry: MeetingEntry) -> MeetingState:
    """Publish a new version of the minutes, keeping the objections to earlier versions."""
    payload = entry.payload
    require_no_blocking_violations(
        list_meeting_action_violations(state.procedure or NO_PROCEDURE, state, "post_minutes", entry.at)
    )

    previous_minutes = state.minutes
    previous_version = previous_minutes.version if previous_minutes else 0
    require(payload["version"] == previous_version + 1, _("纪要版本已更新，请刷新页面后重试。"))
    require(previous_minutes is None or previous_minutes.sha256 != payload["sha256"], _("纪要内容未修改。"))

    minutes = MinutesState(payload["version"], payload["sha256"], entry.at)
    if previous_minutes is not None:
        minutes = replace(
            minutes,
            earlier=(*previous_minutes.earlier, previous_minutes.sha256),
            objections=previous_minutes.objections,
        )

    return replace(state, phase=MeetingPhase.MINUTES, minutes=minutes)


def _date_step(state: MeetingState, entry: MeetingEntry) -> datetime:
    """Return when minutes were objected to or signed, which on paper can be before they were typed."""
    return compute_act_moment(read_day_fact(entry.payload), since=state.starts_at or entry.at, now=entry.at)


def require_minutes_unconfirmed(state: MeetingState) -> None:
    """Refuse unless minutes are posted and not yet final."""
    require(state.phase is not MeetingPhase.CONFIRMED, _("纪要已确认，不能修改，可以补充说明。"))
    require(state.minutes is not None, _("纪要尚未公布。"))


def apply_minutes_objection(state: MeetingState, entry: MeetingEntry) -> MeetingState:
    """Add an attendee's objection to the current version of the minutes."""
    payload = entry.payload
    minutes = state.minutes
    require_minutes_unconfirmed(state)
    assert minutes is not None  # noqa: S101  asked just above
    get_signed_in_attendee(state, payload["seat"])  # refuses somebody who did not attend
    require(payload["text"], _("请填写具体内容。"))

    objection = ObjectionState(payload["seat"], minutes.version, payload["text"]["sealed"], _date_step(state, entry))
    objections = {**minutes.objections, payload["objection"]: objection}
    return replace(state, minutes=replace(minutes, objections=objections))


def apply_minutes_confirmed(state: MeetingState, entry: MeetingEntry) -> MeetingState:
    """Make the minutes final, recording which attendees signed and which refused."""
    payload = entry.payload
    minutes = state.minutes
    require_no_blocking_violations(
        list_meeting_action_violations(state.procedure or NO_PROCEDURE, state, "confirm", entry.at)
    )
    assert minutes is not None  # noqa: S101  the check above refuses a meeting without minutes
    require(
        (payload["version"], payload["sha256"]) == (minutes.version, minutes.sha256),
        _("纪要已被修改，请重新核对后确认。"),
    )

    signed = frozenset(payload["signed"])
    refused = frozenset(payload["refused"])
    for seat_uuid in signed | refused:
        get_signed_in_attendee(state, seat_uuid)  # refuses somebody who did not attend

    require(not signed & refused, _("同一人不能同时选为已签字和拒绝签字。"))
    signed_minutes = replace(minutes, signed=signed, refused=refused)
    return replace(state, phase=MeetingPhase.CONFIRMED, minutes=signed_minutes, confirmed_at=_date_step(state, entry))


def require_minutes_confirmed(state: MeetingState) -> None:
    """Refuse a note on minutes that can still be changed."""
    require(state.phase is MeetingPhase.CONFIRMED, _("纪要尚未确认，可直接修改。"))


def apply_minutes_annotated(state: MeetingState, entry: MeetingEntry) -> MeetingState:
    """Add a note to confirmed minutes, whose text stays unchanged."""
    require_minutes_confirmed(state)
    require(entry.payload["text"], _("请填写说明。"))
    return replace(state, annotations=(*state.annotations, Annotation(entry.payload["text"], entry.at)))


def apply_text_redacted(state: MeetingState, _entry: MeetingEntry) -> MeetingState:
    """Return the meeting's state unchanged: erasing a private text does not affect it."""
    return state
