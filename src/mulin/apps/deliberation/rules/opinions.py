"""State transitions for the opinions of a hearing, their answers, and appraisals of commitments."""

from __future__ import annotations

from dataclasses import replace

from django.utils.translation import gettext as _

from mulin.apps.deliberation.rules.preconditions import (
    get_meeting_action_time,
    require_agenda_item,
    require_attendee_present,
)
from mulin.apps.deliberation.rules.speaking_queue import SIDES
from mulin.apps.deliberation.rules.state import Appraisal, Opinion, Room
from mulin.core.meetings.rules.state import MeetingEntry, MeetingState
from mulin.core.records.act_days import compute_act_moment, read_day_fact
from mulin.core.refusals import require

ANSWERS = frozenset({"adopted", "partly", "refused"})
# Those whose work is appraised take no part in the appraisal.
CAPACITIES_BARRED_FROM_APPRAISAL = frozenset({"unit", "office", "worker"})


def apply_opinion_given(room: Room, meeting: MeetingState, entry: MeetingEntry) -> Room:
    """Add an attendee's opinion to the room state."""
    payload = entry.payload
    require_agenda_item(meeting, payload["item"])
    require(payload["side"] in SIDES, _("请选择发言立场。"))
    at = get_meeting_action_time(entry)
    require_attendee_present(meeting, payload["seat"], at)

    opinion = Opinion(
        item=payload["item"], seat=payload["seat"], side=payload["side"], at=at, text=payload["text"]["sealed"]
    )
    return replace(room, opinions={**room.opinions, payload["act"]: opinion})


def apply_opinion_answered(room: Room, _meeting: MeetingState, entry: MeetingEntry) -> Room:
    """Mark an opinion as adopted, partly adopted or refused, requiring a reason."""
    payload = entry.payload
    opinion = room.opinions.get(payload["opinion"])
    require(opinion is not None, _("该意见不存在。"))
    assert opinion is not None  # noqa: S101  asked just above
    require(not opinion.answer, _("该意见已答复。"))
    require(payload["answer"] in ANSWERS, _("请选择处理结果。"))
    require(payload["reason"], _("请填写理由：采纳的内容和落实方式，或未采纳的原因。"))

    answered_at = compute_act_moment(read_day_fact(payload), since=opinion.at, now=get_meeting_action_time(entry))
    answered_opinion = replace(opinion, answer=payload["answer"], reason=payload["reason"], answered_at=answered_at)
    return replace(room, opinions={**room.opinions, payload["opinion"]: answered_opinion})


def apply_opinion_answer_corrected(room: Room, meeting: MeetingState, entry: MeetingEntry) -> Room:
    """Replace an opinion's answer, until the minutes are confirmed."""
    opinion_id = entry.payload["opinion"]
    require(opinion_id in room.opinions, _("该意见不存在。"))
    require(meeting.confirmed_at is None, _("纪要已确认，不能修改，可以补充说明。"))

    opinions = {**room.opinions, opinion_id: replace(room.opinions[opinion_id], answer="")}
    return apply_opinion_answered(replace(room, opinions=opinions), meeting, entry)


def apply_opinion_struck(room: Room, meeting: MeetingState, entry: MeetingEntry) -> Room:
    """Remove an opinion that was recorded wrongly, until the minutes are posted."""
    require(meeting.minutes is None, _("纪要已公布，意见不能再增删或修改，请在纪要中说明。"))
    opinions = dict(room.opinions)
    require(opinions.pop(entry.payload["opinion"], None), _("该意见不存在。"))
    return replace(room, opinions=opinions)


def apply_appraisal_given(room: Room, meeting: MeetingState, entry: MeetingEntry) -> Room:
    """Add an attendee's appraisal of a duty; units, office holders and workers may not appraise."""
    payload = entry.payload
    at = get_meeting_action_time(entry)
    require_agenda_item(meeting, payload["item"])
    require_attendee_present(meeting, payload["seat"], at)
    require(
        meeting.seats[payload["seat"]].capacity not in CAPACITIES_BARRED_FROM_APPRAISAL,
        _("承办单位、任职人员和工作人员不能参加评议，请由居民评议。"),
    )
    require(1 <= payload["satisfied"] <= 5, _("满意度请选择 1 至 5。"))
    already_appraised = any(
        (earlier.duty, earlier.seat) == (payload["duty"], payload["seat"]) for earlier in room.appraisals.values()
    )
    require(not already_appraised, _("此人已评议过该项承诺。"))

    appraisal = Appraisal(
        item=payload["item"],
        seat=payload["seat"],
        duty=payload["duty"],
        number=payload["number"],
        heard=payload["heard"],
        solved=payload["solved"],
        satisfied=payload["satisfied"],
        at=at,
    )
    return replace(room, appraisals={**room.appraisals, payload["act"]: appraisal})


def apply_appraisal_corrected(room: Room, meeting: MeetingState, entry: MeetingEntry) -> Room:
    """Replace a mistyped appraisal, or remove it with the grade 0, until the minutes are confirmed."""
    payload = entry.payload
    appraisal_id = payload["appraisal"]
    require(meeting.confirmed_at is None, _("纪要已确认，不能修改，可以补充说明。"))
    require(appraisal_id in room.appraisals, _("该评议记录不存在。"))
    require(0 <= payload["satisfied"] <= 5, _("满意度请选择 1 至 5。"))

    appraisals = dict(room.appraisals)
    mistyped = appraisals.pop(appraisal_id)
    if payload["satisfied"]:
        appraisals[appraisal_id] = replace(
            mistyped, heard=payload["heard"], solved=payload["solved"], satisfied=payload["satisfied"]
        )
    return replace(room, appraisals=appraisals)
