"""Staff pages for election day: ballots, boxes and counting tables."""

from __future__ import annotations

from functools import partial
from typing import Any

from django.http import HttpResponse

from mulin.apps.election.actions import counting
from mulin.apps.election.desk.record import serve_election_staff_page_section
from mulin.apps.election.desk.step_actions import ElectionDesk
from mulin.apps.election.models import Custody, Seat
from mulin.apps.election.paper.voting import BALLOTS_PER_FILE
from mulin.apps.election.policies import RUN_PERMISSION
from mulin.apps.election.queries import count, voter_register
from mulin.apps.election.queries.election_file import ElectionFile, get_election_file_or_404
from mulin.apps.election.rules import result_text
from mulin.core.web.pages import Request, declare_page_access


def _build_ballot_boxes_context(file: ElectionFile) -> dict[str, Any]:
    state = file.state
    vote = file.state.running
    custody = list(Custody.objects.filter(box__election=file.row, vote=vote.number)) if vote and vote.custody else []
    sizes = (
        voter_register.StationAssigner(file).count_ballots_by_box(file.row.voters.all())
        if len(state.boxes) > 1
        else None
    )
    context: dict[str, Any] = {"vote": vote}
    context["boxes"] = [
        (
            box,
            vote.boxes.get(order) if vote else None,
            [one for one in custody if one.box_id == box.pk],
            None if sizes is None else sizes[box],
        )
        for order, box in file.boxes.items()
        if order in state.boxes
    ]
    if vote:
        firsts = range(1, vote.printed + 1, BALLOTS_PER_FILE)
        context["runs"] = [(first, min(vote.printed, first + BALLOTS_PER_FILE - 1)) for first in firsts]
        context["vote_title"] = result_text.format_vote_title(state, vote)

    if state.votes and state.votes[-1].phase == "void":
        context["voided"] = result_text.describe_void_vote(state, state.votes[-1])

    return context


@declare_page_access(verb=RUN_PERMISSION, post=True)
def manage_ballot_boxes(request: Request, number: str) -> HttpResponse:
    """Show the election day page, with ballots, boxes, seals and ballot figures."""
    file = get_election_file_or_404(number, request.viewer, "run")
    return serve_election_staff_page_section(
        ElectionDesk(request, file), "day", "election/day.html", lambda _seats: _build_ballot_boxes_context(file)
    )


def _build_counting_tables_context(file: ElectionFile, seats: list[Seat]) -> dict[str, Any]:
    vote = file.state.running
    # The caller types nothing and needs no code; a code already bound to a device is not shown again.
    coded = [
        (seat, "" if seat.role == Seat.Role.CALLER or seat.device else counting.compute_counting_seat_access_code(seat))
        for seat in seats
    ]
    shown = [
        (one, [pair for pair in coded if pair[0].table.order == one.order])
        for one in (count.list_counting_table_progress(file, vote) if vote else [])
    ]
    return {"vote": vote, "tables": shown}


@declare_page_access(verb=RUN_PERMISSION, post=True)
def manage_counting_tables(request: Request, number: str) -> HttpResponse:
    """Show the counting tables with their members, access codes and progress."""
    file = get_election_file_or_404(number, request.viewer, "run")
    return serve_election_staff_page_section(
        ElectionDesk(request, file), "tables", "election/tables.html", partial(_build_counting_tables_context, file)
    )
