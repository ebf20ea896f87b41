"""Actions that change deliberation data, each writing an entry on the meeting's or the resolution's thread.

Each act in the meeting room carries a uuid (`act`) and the time it happened (`at`). Repeating an act
changes nothing, so a device that was offline can resend everything until it is acknowledged.
"""

from mulin.apps.deliberation.actions.appraisals import record_duty_appraisal
from mulin.apps.deliberation.actions.motions import (
    close_debate,
    propose_motion,
    record_vote_count,
    reword_motion,
    second_motion,
    withdraw_motion,
)
from mulin.apps.deliberation.actions.objections import answer_objections, object_to_resolution
from mulin.apps.deliberation.actions.opinions import answer_opinion, record_opinion
from mulin.apps.deliberation.actions.option_ballots import (
    correct_option_ballot,
    record_option_ballots,
    set_spending_options,
)
from mulin.apps.deliberation.actions.paper_votes import record_paper_vote
from mulin.apps.deliberation.actions.remarks import record_meeting_remark
from mulin.apps.deliberation.actions.resolutions import (
    add_resolution_duty,
    create_resolution,
    delete_resolution_duty,
    post_resolution,
    put_resolution_in_force,
    record_duty_done,
    revoke_resolution,
)
from mulin.apps.deliberation.actions.series import create_follow_up_meeting
from mulin.apps.deliberation.actions.speaking_queue import record_speech, request_floor, withdraw_floor_request
from mulin.apps.deliberation.actions.vote_counts import correct_vote_count, reopen_motion

__all__ = [
    "add_resolution_duty",
    "answer_objections",
    "answer_opinion",
    "close_debate",
    "correct_option_ballot",
    "correct_vote_count",
    "create_follow_up_meeting",
    "create_resolution",
    "delete_resolution_duty",
    "object_to_resolution",
    "post_resolution",
    "propose_motion",
    "put_resolution_in_force",
    "record_duty_appraisal",
    "record_duty_done",
    "record_meeting_remark",
    "record_opinion",
    "record_option_ballots",
    "record_paper_vote",
    "record_speech",
    "record_vote_count",
    "reopen_motion",
    "request_floor",
    "revoke_resolution",
    "reword_motion",
    "second_motion",
    "set_spending_options",
    "withdraw_floor_request",
    "withdraw_motion",
]
