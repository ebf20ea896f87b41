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


def _list_ballot_box_rows(file: ElectionFile) -> list[tuple[Any, ...]]:
    """Return a row for each box in use: the box, its ballot figures, its handovers and its number of voters.

    Three mappings are keyed by a box's number. `file.boxes` has every `Box` row, `state.boxes` only the boxes in use,
    and `vote.boxes` the figures of those that have been opened: ballots issued, spoiled, left and returned.
    """
    election = file.row
    state = file.state
    vote = state.running_vote
    all_handovers: list[Custody] = []
    if vote and vote.custody:
        all_handovers = list(Custody.objects.filter(box__election=election, vote=vote.number))

    # The page shows how many voters get their ballot at each box. A single box serves them all, so it has no number.
    voter_counts_by_box = None
    if len(state.boxes) > 1:
        voter_counts_by_box = voter_register.StationAssigner(file).count_ballots_by_box(election.voters.all())

    box_rows = []
    for order, box in file.boxes.items():
        if order not in state.boxes:  # the box was removed
            continue

        figures = vote.boxes.get(order) if vote else None
        handovers = [handover for handover in all_handovers if handover.box_id == box.pk]
        voter_count = None if voter_counts_by_box is None else voter_counts_by_box[box]
        box_rows.append((box, figures, handovers, voter_count))

    return box_rows


def _build_ballot_boxes_context(file: ElectionFile) -> dict[str, Any]:
    state = file.state
    vote = state.running_vote
    context: dict[str, Any] = {"vote": vote, "boxes": _list_ballot_box_rows(file)}
    if vote:
        # Ballots are printed in several files; a run is the first and the last ballot of one.
        first_numbers = range(1, vote.printed + 1, BALLOTS_PER_FILE)
        context["runs"] = [(first, min(vote.printed, first + BALLOTS_PER_FILE - 1)) for first in first_numbers]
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
    vote = file.state.running_vote
    # The caller types nothing and needs no code; a code already bound to a device is not shown again.
    seats_with_codes = []
    for seat in seats:
        hides_code = seat.role == Seat.Role.CALLER or seat.device
        code = "" if hides_code else counting.compute_counting_seat_access_code(seat)
        seats_with_codes.append((seat, code))

    tables = []
    if vote:
        for progress in count.list_counting_table_progress(file, vote):
            table_seats = [(seat, code) for seat, code in seats_with_codes if seat.table.order == progress.order]
            tables.append((progress, table_seats))

    return {"vote": vote, "tables": tables}


@declare_page_access(verb=RUN_PERMISSION, post=True)
def manage_counting_tables(request: Request, number: str) -> HttpResponse:
    """Show the counting tables with their members, access codes and progress."""
    file = get_election_file_or_404(number, request.viewer, "run")
    return serve_election_staff_page_section(
        ElectionDesk(request, file), "tables", "election/tables.html", partial(_build_counting_tables_context, file)
    )
