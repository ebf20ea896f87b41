"""The staff action for entering a vote from a meeting's paper sheets."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.deliberation import actions
from mulin.apps.deliberation.forms.paper_votes import PaperVoteForm
from mulin.core.gate import Viewer
from mulin.core.groups.queries import list_units_for_place
from mulin.core.meetings import drafts, rules
from mulin.core.meetings.models import Meeting
from mulin.core.workbench import Action


def build_paper_vote_action(
    meeting: Meeting, state: rules.MeetingState, by: Viewer, now: datetime
) -> dict[str, Action]:
    """Return the action for entering a vote held on paper, by name; empty if the meeting does not vote."""
    procedure = state.procedure
    if procedure is None or procedure.majority is None:
        return {}

    is_noticed_or_open = state.phase in {rules.MeetingPhase.NOTICED, rules.MeetingPhase.OPEN}
    has_begun = is_noticed_or_open and state.starts_at and state.starts_at <= now
    open_items = {}
    if has_begun:
        open_items = {order: item.about for order, item in sorted(state.items.items()) if not item.disposition}

    drafts_by_item = {order: drafts.find_undecided_draft(state.kind, about) for order, about in open_items.items()}
    all_drafted = state.kind in drafts.DRAFT_MEETING_KINDS
    if all_drafted:
        motions = {order: draft.motion for order, draft in drafts_by_item.items() if draft}
    else:
        motions = {order: state.items[order].title for order in open_items if state.items[order].purpose == "decide"}

    def build_form(*form_args: Any) -> PaperVoteForm:
        roll = []
        for line in meeting.roll.select_related("person__place").order_by("person__place_path", "pk"):
            door = line.person.place.title if line.person else ""
            roll.append((str(line.uuid), f"{line.name} {door}"))

        return PaperVoteForm(
            *form_args,
            motions=motions,
            roll=roll,
            signed_in={seat.listed for seat in state.sitting_seats.values()},
            procedure=procedure,
            all_drafted=all_drafted,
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
        return ""

    action = Action(
        _("登记表决结果"),
        save_paper_vote,
        build_form,
        offered=bool(motions and state.roll and state.notices),
        note=_("票数会公开，通过的随即形成决议。会上修改了表决案、另提动议或有人委托参会的，请在会场中登记。"),
        paper=_("签到表和表决票"),
        success=_("表决结果已登记。"),
        icon="vote",
        group=_("会后办理"),
    )
    return {"vote": action}
