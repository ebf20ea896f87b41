"""State transitions for the opinions of a hearing, their answers, and appraisals of commitments."""

from __future__ import annotations

from dataclasses import replace

from django.utils.translation import gettext as _

from mulin.apps.deliberation.rules.preconditions import get_act_time, require_agenda_item, require_attendee_present
from mulin.apps.deliberation.rules.speaking_queue import SIDES
from mulin.apps.deliberation.rules.state import Appraisal, Opinion, Room
from mulin.core.meetings.rules.state import MeetingEntry, MeetingState
from mulin.core.refusals import require

ANSWERS = frozenset({"adopted", "partly", "refused"})
CAPACITIES_BARRED_FROM_APPRAISAL = frozenset(
    {"unit", "office", "worker"}
)  # whose work is judged never enters the judgement


def apply_opinion_given(room: Room, meeting: MeetingState, said: MeetingEntry) -> Room:
    """Add an attendee's opinion to the room state."""
    fact = said.payload
    require_agenda_item(meeting, fact["item"])
    require(fact["side"] in SIDES, _("请选赞成、反对，或者问一问。"))
    require_attendee_present(meeting, fact["seat"], get_act_time(said))
    opinion = Opinion(fact["item"], fact["seat"], fact["side"], get_act_time(said), fact["text"]["sealed"])
    return replace(room, opinions={**room.opinions, fact["act"]: opinion})


def apply_opinion_answered(room: Room, _meeting: MeetingState, said: MeetingEntry) -> Room:
    """Mark an opinion as adopted, partly adopted or refused, requiring a reason."""
    fact = said.payload
    opinion = room.opinions.get(fact["opinion"])
    require(opinion is not None, _("没有这条意见。"))
    assert opinion is not None  # noqa: S101  asked just above
    require(not opinion.answer, _("这条意见已经答复过了。"))
    require(fact["answer"] in ANSWERS, _("请选采纳、部分采纳，或者没有采纳。"))
    require(fact["reason"], _("请写理由：采纳了哪些、怎么用，或者为什么没有采纳。"))
    after = replace(opinion, answer=fact["answer"], reason=fact["reason"], answered_at=get_act_time(said))
    return replace(room, opinions={**room.opinions, fact["opinion"]: after})


def apply_appraisal_given(room: Room, meeting: MeetingState, said: MeetingEntry) -> Room:
    """Add an attendee's appraisal of a duty; units, office holders and workers may not appraise."""
    fact, at = said.payload, get_act_time(said)
    require_agenda_item(meeting, fact["item"])
    require_attendee_present(meeting, fact["seat"], at)
    require(
        meeting.seats[fact["seat"]].capacity not in CAPACITIES_BARRED_FROM_APPRAISAL,
        _("责任单位、任职的人和工作人员不参加评议，由说过这件事的邻居来评。"),
    )
    require(1 <= fact["satisfied"] <= 5, _("满意程度请选 1 到 5。"))
    require(
        all((one.duty, one.seat) != (fact["duty"], fact["seat"]) for one in room.appraisals.values()),
        _("这位对这项承诺已经评过了。"),
    )
    one = Appraisal(
        fact["item"], fact["seat"], fact["duty"], fact["number"], fact["heard"], fact["solved"], fact["satisfied"], at
    )
    return replace(room, appraisals={**room.appraisals, fact["act"]: one})
