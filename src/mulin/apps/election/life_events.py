"""The effect of departures and merges on elections: lists change only by a recorded act, so staff get a task."""

from __future__ import annotations

from django.urls import reverse

from mulin.apps.election.models import Candidate, Election, Seat, Voter
from mulin.apps.election.policies import ENDED_PHASES, RUN_PERMISSION
from mulin.core.people.life_events import DepartureContext

RUNNING = [phase for phase in Election.Phase.values if phase not in ENDED_PHASES]
AT_TABLES = (Election.Phase.VOTING, Election.Phase.COUNTING)


def format_replacement_task_key(row: Candidate | Seat) -> str:
    """Return the key of the task that asks the committee to replace a candidate or a counting table member."""
    return f"election:{row.uuid}"


def handle_person_departure(work: DepartureContext) -> None:
    """Ask staff to replace a candidate or vote counter who died or moved away, and tell voters who lose their proxy."""

    def open_replacement_task(row: Candidate | Seat, election: Election, role: str, url: str) -> None:
        title = f"{election.group.name}换届选举 {role}"
        work.open_vacancy(
            format_replacement_task_key(row), title, place_path=election.place.path, url=url, url_verb=RUN_PERMISSION
        )

    # `office` is set once a candidate has been elected and has taken office.
    candidacies = Candidate.objects.filter(
        person=work.person, withdrawn=False, office=None, election__phase__in=RUNNING
    )
    for candidate in candidacies.order_by("pk"):
        url = reverse("election:candidate", args=[candidate.election.thread.number, candidate.order])
        open_replacement_task(candidate, candidate.election, "候选人", url)

    seats = Seat.objects.filter(person=work.person, relieved=False, table__election__phase__in=AT_TABLES)
    for seat in seats.order_by("pk"):
        election = seat.table.election
        open_replacement_task(seat, election, "计票人员", reverse("election:tables", args=[election.thread.number]))

    # A voter's `holder` is the other voter who holds their proxy.
    proxy_givers = Voter.objects.filter(holder__person=work.person, election__phase__in=RUNNING)
    work.notify_affected(
        [voter.person for voter in proxy_givers.select_related("person").order_by("pk") if voter.person],
        "您的受托人已无法代您投票。请您本人投票，或另行委托。",
        undone="此前通知有误，您的委托投票仍然有效。",  # sent if the record of the departure is undone
    )
