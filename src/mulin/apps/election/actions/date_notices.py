"""Notifications that an election is rescheduled or cancelled."""

from __future__ import annotations

from django.db.models import Q
from django.urls import reverse
from django.utils import translation

from mulin.apps.election.actions.holding import ElectionTransaction
from mulin.apps.election.models import Election
from mulin.core.notifications import appointments
from mulin.core.notifications.appointments import Change, Subject
from mulin.core.notifications.date_wording import Phrase, Slot, Style
from mulin.core.people.models import Person

STYLE = Style(
    "election",
    heading="{title}：",
    new=Phrase("定在{when}，{place}。", "定在{when}，{place}", "请您来投票"),
    moved=Phrase("改在{when}，{place}。", "改在{when}，{place}", "改了"),
    kept=Phrase("照旧在{when}，{place}。", "照旧{when}，{place}", "照旧"),
    off=Phrase("取消了。", "取消了", "取消了"),
    agreed=True,
    digits=True,
)


def get_slot(held: ElectionTransaction) -> Slot:
    """Return the time and room of the vote."""
    return Slot(held.state.starts_at, place=held.state.room)


def list_concerned(row: Election) -> list[Person]:
    """Return the candidates, and the voters who have arranged something: a proxy, or the mobile box."""
    standing = row.candidates.filter(withdrawn=False).select_related("person")
    arranged = row.voters.filter(Q(holder__isnull=False) | Q(held__isnull=False) | Q(box__mobile=True))
    people = [one.person for one in standing] + [one.person for one in arranged.select_related("person").order_by("pk")]
    return [person for person in people if person]


def announce_date(held: ElectionTransaction, before: Slot, after: Slot | None, why: str = "") -> None:
    """Tell those concerned."""
    with translation.override("zh-hans"):
        subject = Subject(held.number, STYLE, str(held.row), reverse("election:election", args=[held.number]))
    change = Change("vote", before, after, why)
    notices = appointments.for_people(list_concerned(held.row), subject, change)
    appointments.announce(notices, now=held.writer.now, bystanders=[(subject, change)])
