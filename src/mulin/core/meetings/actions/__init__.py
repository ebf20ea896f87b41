"""Actions that change a meeting; each writes an entry on the meeting's own thread.

`set_roll_name_public` writes none: a person's withdrawal of consent must not appear in the register.
"""

from mulin.core.meetings.actions.attendance import (
    reassign_meeting_sign_in,
    record_attendee_return,
    record_sign_in_sheet,
    sign_in_attendee,
    sign_out_attendee,
)
from mulin.core.meetings.actions.conditions import classify_agenda_item, record_mediation_consent
from mulin.core.meetings.actions.convening import CallDetails
from mulin.core.meetings.actions.corrections import correct_agenda_item, remove_agenda_item, remove_sign_in
from mulin.core.meetings.actions.invitations import (
    NewRollLine,
    add_to_meeting_roll,
    answer_invitation,
    invite_to_meeting,
    remove_from_meeting_roll,
    set_roll_name_public,
)
from mulin.core.meetings.actions.minutes import annotate_minutes, confirm_minutes, object_to_minutes, post_minutes
from mulin.core.meetings.actions.posting import publish_agenda_item_material, record_notice_posted
from mulin.core.meetings.actions.postponing import cancel_meeting
from mulin.core.meetings.actions.results import close_meeting, record_agenda_item_result
from mulin.core.meetings.actions.scheduling import add_agenda_item, call_meeting, create_meeting, request_meeting
from mulin.core.meetings.actions.seating import AlreadyThere, SignInLine
from mulin.core.meetings.actions.sitting import (
    adjourn_without_quorum,
    open_meeting_sitting,
    record_attendee_recusal,
    record_meeting_chair,
)
from mulin.core.meetings.actions.transition import batch_meeting_actions

__all__ = [
    "AlreadyThere",
    "CallDetails",
    "NewRollLine",
    "SignInLine",
    "add_agenda_item",
    "add_to_meeting_roll",
    "adjourn_without_quorum",
    "annotate_minutes",
    "answer_invitation",
    "batch_meeting_actions",
    "call_meeting",
    "cancel_meeting",
    "classify_agenda_item",
    "close_meeting",
    "confirm_minutes",
    "correct_agenda_item",
    "create_meeting",
    "invite_to_meeting",
    "object_to_minutes",
    "open_meeting_sitting",
    "post_minutes",
    "publish_agenda_item_material",
    "reassign_meeting_sign_in",
    "record_agenda_item_result",
    "record_attendee_recusal",
    "record_attendee_return",
    "record_mediation_consent",
    "record_meeting_chair",
    "record_notice_posted",
    "record_sign_in_sheet",
    "remove_agenda_item",
    "remove_from_meeting_roll",
    "remove_sign_in",
    "request_meeting",
    "set_roll_name_public",
    "sign_in_attendee",
    "sign_out_attendee",
]
