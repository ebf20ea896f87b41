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
from mulin.core.refusals import require

ANSWERS = frozenset({"adopted", "partly", "refused"})
CAPACITIES_BARRED_FROM_APPRAISAL = frozenset(
    {"unit", "office", "worker"}
)  # whose work is judged never enters the judgement


def apply_opinion_given(room: Room, meeting: MeetingState, entry: MeetingEntry) -> Room:
    """Add an attendee's opinion to the room state."""
    payload = entry.payload
    require_agenda_item(meeting, payload["item"])
    require(payload["side"] in SIDES, _("请选赞成、反对，或者问一问。"))
    require_attendee_present(meeting, payload["seat"], get_meeting_action_time(entry))
    opinion = Opinion(
        payload["item"], payload["seat"], payload["side"], get_meeting_action_time(entry), payload["text"]["sealed"]
    )
    return replace(room, opinions={**room.opinions, payload["act"]: opinion})


def apply_opinion_answered(room: Room, _meeting: MeetingState, entry: MeetingEntry) -> Room:
    """Mark an opinion as adopted, partly adopted or refused, requiring a reason."""
    payload = entry.payload
    opinion = room.opinions.get(payload["opinion"])
    require(opinion is not None, _("没有这条意见。"))
    assert opinion is not None  # noqa: S101  asked just above
    require(not opinion.answer, _("这条意见已经答复过了。"))
    require(payload["answer"] in ANSWERS, _("请选采纳、部分采纳，或者没有采纳。"))
    require(payload["reason"], _("请写理由：采纳了哪些、怎么用，或者为什么没有采纳。"))
    after = replace(
        opinion, answer=payload["answer"], reason=payload["reason"], answered_at=get_meeting_action_time(entry)
    )
    return replace(room, opinions={**room.opinions, payload["opinion"]: after})


def apply_appraisal_given(room: Room, meeting: MeetingState, entry: MeetingEntry) -> Room:
    """Add an attendee's appraisal of a duty; units, office holders and workers may not appraise."""
    payload = entry.payload
    at = get_meeting_action_time(entry)
    require_agenda_item(meeting, payload["item"])
    require_attendee_present(meeting, payload["seat"], at)
    require(
        meeting.seats[payload["seat"]].capacity not in CAPACITIES_BARRED_FROM_APPRAISAL,
        _("责任单位、任职的人和工作人员不参加评议，由说过这件事的邻居来评。"),
    )
    require(1 <= payload["satisfied"] <= 5, _("满意程度请选 1 到 5。"))
    require(
        all((one.duty, one.seat) != (payload["duty"], payload["seat"]) for one in room.appraisals.values()),
        _("这位对这项承诺已经评过了。"),
    )
    one = Appraisal(
        payload["item"],
        payload["seat"],
        payload["duty"],
        payload["number"],
        payload["heard"],
        payload["solved"],
        payload["satisfied"],
        at,
    )
    return replace(room, appraisals={**room.appraisals, payload["act"]: one})
