"""Rules of a vote: the quorum at the time of voting, no double counting across methods, and the verdict."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from datetime import datetime
from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.deliberation.rules.state import Motion, Vote
from mulin.core.meetings.rules.presence import (
    Headcount,
    compute_headcount_at,
    describe_missing_quorum,
    has_voting_right,
)
from mulin.core.meetings.rules.procedure import Procedure
from mulin.core.meetings.rules.state import MeetingState
from mulin.core.meetings.rules.tally import ChannelCount, MotionTally, compute_motion_verdict
from mulin.core.refusals import Refusal

RECORDED_VOTE_FIELDS = ("entitled", "present", "conflicted", "procedure", "passed", "needed", "of")


def parse_vote_counts(rows: Iterable[Mapping[str, Any]]) -> tuple[ChannelCount, ...]:
    """Build a motion's vote counts, one per voting method, from the dicts stored in a register entry."""
    return tuple(ChannelCount(**row) for row in rows)


def serialize_vote_count(count: ChannelCount) -> dict[str, Any]:
    """Return a vote count as the dict that an entry stores."""
    values = build_vote_count_column_values(count)
    if count.area:
        return values | {"area": count.area, "area_yes": count.area_yes}
    return values


def build_vote_count_column_values(count: ChannelCount) -> dict[str, Any]:
    """Return a vote count as the column values of its database row."""
    return {
        "channel": count.channel,
        "issued": count.issued,
        "yes": count.yes,
        "no": count.no,
        "abstain": count.abstain,
        "invalid": count.invalid,
    }


def get_meeting_procedure(meeting: MeetingState) -> Procedure:
    """Return a meeting's procedure, refusing if it has none."""
    if meeting.procedure is None:
        raise Refusal(_("本次会议未选择议事规程，不能表决。请在会议通知中选择规程。"))
    return meeting.procedure


def may_vote_on_agenda_item(meeting: MeetingState, seat: str, item: int) -> bool:
    """Return whether an attendee may vote on an item: entitled under the procedure and not recused."""
    attendee = meeting.seats[seat]
    return has_voting_right(get_meeting_procedure(meeting), meeting, attendee) and item not in attendee.conflicts


def compute_agenda_item_headcount(meeting: MeetingState, item: int, at: datetime) -> Headcount:
    """Return the numbers entitled, present and recused for an agenda item at a given time."""
    return compute_headcount_at(get_meeting_procedure(meeting), meeting, at, item)


def count_voters_using_voting_method(count: ChannelCount) -> int:
    """Count the people who used one voting method: ballots issued, or hands counted."""
    if count.issued is None:
        return count.returned
    return max(count.issued, count.returned)


def compute_motion_vote_result(
    meeting: MeetingState, item: int, at: datetime, counts: tuple[ChannelCount, ...]
) -> Vote:
    """Compute a vote's verdict from its counts, refusing a missing quorum or more votes than voters."""
    procedure = get_meeting_procedure(meeting)
    quorum_problem = describe_missing_quorum(procedure, meeting, at, item)
    if quorum_problem:
        raise Refusal(quorum_problem)

    headcount = compute_agenda_item_headcount(meeting, item, at)
    tally = MotionTally(headcount.entitled, headcount.counted, counts, meeting.area)
    verdict = compute_motion_verdict(procedure, tally)

    # Issued ballots count, not only returned ones: whoever took a ballot may not also raise a hand.
    participants = sum(count_voters_using_voting_method(count) for count in counts)
    if participants > headcount.counted:
        params = {"people": participants, "counted": headcount.counted}
        raise Refusal(
            _("领票和举手的共 %(people)s 人，但只有 %(counted)s 人有表决权。已领票的人不能再举手表决。") % params
        )

    return Vote(
        at=at,
        counts=counts,
        entitled=headcount.entitled,
        present=headcount.present,
        conflicted=headcount.conflicted,
        procedure=procedure.version,
        passed=verdict.ok,
        needed=verdict.needed,
        of=verdict.of,
    )


def serialize_vote_figures(vote: Vote) -> dict[str, Any]:
    """Return the figures of a vote that its entry stores, so that anybody can recompute them."""
    return {name: getattr(vote, name) for name in RECORDED_VOTE_FIELDS}


def describe_vote_verdict(meeting: MeetingState, vote: Vote) -> str:
    """Describe a vote's verdict in one sentence with its figures."""
    procedure = get_meeting_procedure(meeting)
    tally = MotionTally(vote.entitled, vote.counted, vote.counts, meeting.area)
    return compute_motion_verdict(procedure, tally).words


def count_non_voters(vote: Vote) -> int:
    """Count the voters who were present but cast no vote."""
    return vote.counted - sum(count.returned for count in vote.counts)


def describe_motion_result(meeting: MeetingState, motion: Motion) -> str:
    """Describe a motion's verdict, the number who did not vote, and every earlier count that was replaced."""
    sentences: list[str] = []
    if motion.vote:
        sentences.append(describe_vote_verdict(meeting, motion.vote))
        non_voter_count = count_non_voters(motion.vote)
        if non_voter_count:
            sentences.append(_("另有 %(n)s 人在场未表决。") % {"n": non_voter_count})

    for vote, reason in motion.earlier:
        tally = MotionTally(vote.entitled, vote.counted, vote.counts)
        params = {"yes": tally.yes, "no": tally.no, "abstain": tally.abstain, "why": reason.rstrip("。")}
        if reason:
            sentences.append(
                _("原登记为赞成 %(yes)s 票、反对 %(no)s 票、弃权 %(abstain)s 票，已更正：%(why)s。") % params
            )
        else:
            sentences.append(
                _("前次计票（赞成 %(yes)s 票，反对 %(no)s 票，弃权 %(abstain)s 票）因在场人数不符而作废。") % params
            )

    return " ".join(sentences)


def find_reason_vote_is_invalid(meeting: MeetingState, motion: Motion) -> str:
    """Return why a vote is invalid under the attendance as now recorded, or "" if it is still valid.

    A departure recorded late, on another device, may show that the quorum was missing, or that more votes
    were counted than people remained.
    """
    if motion.vote is None:
        return ""

    try:
        recomputed_vote = compute_motion_vote_result(meeting, motion.item, motion.vote.at, motion.vote.counts)
    except Refusal as refusal:
        return str(refusal)

    if recomputed_vote.passed != motion.vote.passed:
        return _("按补录的到会情况重新核算，表决结果发生变化。")

    return ""
