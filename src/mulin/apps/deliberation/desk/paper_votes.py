"""The staff action for entering a vote from a meeting's paper sheets."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.deliberation import actions
from mulin.apps.deliberation.forms.paper_votes import PaperVoteForm
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.groups.queries import list_units_for_place
from mulin.core.meetings import drafts, rules
from mulin.core.meetings.models import Meeting
from mulin.core.people.rules.presence import format_name_with_departure
from mulin.core.workbench import Action


def _list_open_agenda_items(state: rules.MeetingState, now: datetime) -> dict[int, rules.AgendaItemState]:
    """Return the agenda items that have no result yet, by number; none unless the meeting is under way."""
    is_noticed_or_open = state.phase in {rules.MeetingPhase.NOTICED, rules.MeetingPhase.OPEN}
    has_begun = is_noticed_or_open and state.starts_at and state.starts_at <= now
    if not has_begun:
        return {}
    return {order: item for order, item in sorted(state.items.items()) if not item.disposition}


def _list_roll_choices(meeting: Meeting) -> list[tuple[str, str]]:
    """Return a choice for each line of the meeting's list, labelled with the name and the door."""
    day = to_local_date(meeting.starts_at) if meeting.starts_at else None
    choices = []
    for line in meeting.roll.select_related("person__place").order_by("person__place_path", "pk"):
        door = line.person.place.title if line.person else ""
        name = format_name_with_departure(line.name, line.person, day)
        choices.append((str(line.uuid), f"{name} {door}"))
    return choices


def build_paper_vote_action(
    meeting: Meeting, state: rules.MeetingState, by: Viewer, now: datetime
) -> dict[str, Action]:
    """Return the action for entering a vote held on paper, by name; empty if the meeting does not vote."""
    procedure = state.procedure
    if procedure is None or procedure.majority is None:
        return {}

    open_items = _list_open_agenda_items(state, now)
    # Some kinds of meeting vote only on prepared drafts; at the others, the form asks for the motion's text.
    votes_on_drafts = state.kind in drafts.DRAFT_MEETING_KINDS
    if votes_on_drafts:
        item_drafts = {order: drafts.find_undecided_draft(state.kind, item.about) for order, item in open_items.items()}
        motions = {order: draft.motion for order, draft in item_drafts.items() if draft}
    else:
        motions = {order: item.title for order, item in open_items.items() if item.purpose == "decide"}

    def build_form(*form_args: Any) -> PaperVoteForm:
        return PaperVoteForm(
            *form_args,
            motions=motions,
            roll=_list_roll_choices(meeting),
            signed_in={seat.listed for seat in state.sitting_seats.values()},
            procedure=procedure,
            all_drafted=votes_on_drafts,
            units=list_units_for_place(meeting.place_path),
        )

    def save_paper_vote(form: PaperVoteForm) -> str:
        key = form.cleaned_data["key"]
        resolution = actions.record_paper_vote(
            number=meeting.thread.number, vote=form.build_vote(), by=by, now=now, key=key
        )
        # Go on to the new resolution only if no other agenda item is still waiting for a result.
        is_last_item = all(order == form.cleaned_data["item"] for order in open_items)
        if resolution and is_last_item:
            return reverse("deliberation:resolution_desk", args=[resolution.thread.number])
        return ""  # back to the meeting's page

    action = Action(
        _("登记表决结果"),
        save_paper_vote,
        build_form,
        offered=bool(motions and state.roll and state.notices),
        note=_(
            "票数会公开，表决通过后立即形成决议。如会上修改了表决内容、提出了新动议或有人委托参会，请进入会场登记。"
        ),
        paper=_("签到表和表决票"),
        success=_("表决结果已登记。"),
        icon="vote",
        group=_("会后办理"),
    )
    return {"vote": action}
