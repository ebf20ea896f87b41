"""The check of a public text in the meeting room, whose forms ask questions with buttons and also work offline."""

from __future__ import annotations

from django.utils.translation import gettext as _

from mulin.apps.deliberation.desk.submissions import Choices, Rest, RoomSubmission
from mulin.core.forms.public_text import are_details_confirmed, describe_details, format_confirmation
from mulin.core.parsing.personal_details import remove_details
from mulin.core.people.queries.details_in_text import find_personal_details

REMOVE = "remove"


def require_details_confirmed(submission: RoomSubmission, name: str) -> None:
    """Ask about the personal details in a submission's text, unless its `pick` confirms them."""
    text: str = submission.data[name]
    details = find_personal_details(text) if text else []
    pick = submission.data["pick"]
    if are_details_confirmed(details, pick):
        return

    if pick == REMOVE:
        raise Rest(_("已删除个人信息，请核对后再次提交。"), {name: remove_details(text, details)})
    choices = [(REMOVE, _("删除这部分"), ""), (format_confirmation(details), _("确需公开"), "")]
    raise Choices(describe_details(details), choices)


def read_public_text(submission: RoomSubmission, name: str) -> str:
    """Return a submission's text once it holds no personal details but confirmed ones."""
    require_details_confirmed(submission, name)
    return str(submission.data[name])
