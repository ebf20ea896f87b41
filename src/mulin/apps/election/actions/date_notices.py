"""Notifications that an election is rescheduled or cancelled."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from uuid import UUID

from django.db.models import Q, QuerySet
from django.urls import reverse
from django.utils import translation

from mulin.apps.election.actions.election_transaction import ElectionTransaction
from mulin.apps.election.models import Candidate, Election, Voter
from mulin.core.meetings.models import ERASED_NAME
from mulin.core.notifications import appointments, bare_names, direct_recipients
from mulin.core.notifications.actions import Addressee
from mulin.core.notifications.appointments import AppointmentSubject, DateChange, DateChangeNotice
from mulin.core.notifications.date_wording import DateWordingStyle, Phrase, Slot
from mulin.core.people.models import Person

# Each phrase has a full sentence, a short form of it, and a name for the event in at most five characters.
DATE_WORDING = DateWordingStyle(
    "election",
    heading="{title}：",
    new=Phrase(long="定于{when}在{place}投票。", short="定于{when}，{place}", event="请您来投票"),
    moved=Phrase(long="改为{when}在{place}投票。", short="改在{when}，{place}", event="安排有变"),
    kept=Phrase(long="仍于{when}在{place}投票。", short="仍在{when}，{place}", event="安排不变"),
    off=Phrase(long="已取消。", short="已取消", event="已取消"),
    agreed=True,  # people may know the date without having had a message, so a cancellation is always sent
    digits=True,  # times are written as 14:00 rather than 下午2点
)


def get_election_time_and_room(locked: ElectionTransaction) -> Slot:
    """Return the time and room of the vote."""
    return Slot(locked.state.starts_at, place=locked.state.room)


def _list_voters_with_arrangements(election: Election) -> QuerySet[Voter]:
    """Return the voters who give or hold a proxy, or who are assigned to a mobile ballot box."""
    return election.voters.filter(Q(holder__isnull=False) | Q(held__isnull=False) | Q(box__mobile=True)).order_by("pk")


def list_people_affected_by_rescheduling(election: Election) -> list[Person]:
    """Return the people whom a change affects: candidates, and voters with a proxy or a mobile ballot box."""
    candidates = election.candidates.filter(withdrawn=False).select_related("person")
    voters = _list_voters_with_arrangements(election).select_related("person")
    people = [candidate.person for candidate in candidates] + [voter.person for voter in voters]
    return [person for person in people if person]


def list_addressees_without_person_record(election: Election) -> list[tuple[str, Addressee]]:
    """Return the notification addressees (with app label) of affected candidates and voters known only by name."""
    uuids: list[UUID] = []
    for rows in (election.candidates.filter(withdrawn=False), _list_voters_with_arrangements(election)):
        uuids += rows.filter(person=None).exclude(name=ERASED_NAME).values_list("uuid", flat=True)

    # The join to the proxies held repeats a voter who holds several, so duplicates are dropped.
    return [
        (direct_recipients.APP, bare_names.build_name_only_addressee(uuid, election.place.path))
        for uuid in dict.fromkeys(uuids)
    ]


def list_candidate_and_voter_names(lines: Collection[UUID]) -> Iterator[tuple[UUID, str]]:
    """Yield the uuid and display name of each candidate and voter with one of these uuids."""
    yield from ((candidate.uuid, str(candidate)) for candidate in Candidate.objects.filter(uuid__in=lines))
    yield from Voter.objects.filter(uuid__in=lines).values_list("uuid", "name")


def notify_election_date_change(
    locked: ElectionTransaction, before: Slot, after: Slot | None, reason: str = ""
) -> None:
    """Notify the affected candidates and voters that an election was rescheduled or cancelled."""
    with translation.override("zh-hans"):
        subject = AppointmentSubject(
            locked.number, DATE_WORDING, str(locked.row), reverse("election:election", args=[locked.number])
        )

    change = DateChange("vote", before, after, reason)
    notices = appointments.build_notices_for_people(list_people_affected_by_rescheduling(locked.row), subject, change)
    notices += [
        DateChangeNotice(addressee, subject, change, app)
        for app, addressee in list_addressees_without_person_record(locked.row)
    ]
    # Somebody who is no longer affected, such as a withdrawn candidate, may still have an undelivered message with
    # the old date. Listing the change in `bystanders` corrects those messages too.
    appointments.announce_date_changes(
        notices, now=locked.writer.now, by=locked.writer.by, bystanders=[(subject, change)]
    )
