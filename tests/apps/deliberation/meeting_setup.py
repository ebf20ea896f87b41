"""An evening in a hall: a council that has begun, its members listed, and whoever keeps it at the page of the room."""

from __future__ import annotations

from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import Any
from uuid import UUID, uuid4

from django.test import Client
from django.utils import timezone

from mulin.core.gate import SYSTEM
from mulin.core.meetings import actions
from mulin.core.meetings.models import Attendance
from mulin.core.people.actions import add_person
from mulin.core.people.models import Person
from tests import world as street
from tests.browsers import signed_in

NAMES = ("陆春梅", "沈国强", "顾秀英", "范建平", "汤玉兰", "邵永福")


@dataclass
class Evening:
    """`keeper` is the browser of who keeps the meeting."""

    town: street.World
    number: str
    began: datetime
    people: list[Person]
    keeper: Client = field(repr=False)

    @property
    def address(self) -> str:
        return f"/desk/meetings/{self.number}/room/"

    def page(self, query: str = "") -> str:
        answer = self.keeper.get(self.address + query)
        assert answer.status_code == 200
        return answer.content.decode()

    def does(self, what: str, **sent: Any) -> Any:
        """Press a button without JavaScript: where it leads, or the page that says why not."""
        answer = self.keeper.post(f"{self.address}{what}/", sent)
        assert answer.status_code in {302, 422}, answer.status_code
        return answer["Location"] if answer.status_code == 302 else answer.content.decode()

    def sends(self, what: str, client: Client | None = None, **sent: Any) -> Any:
        """Send an act as a device does: what it is told."""
        who = client or self.keeper
        answer = who.post(f"{self.address}{what}/", {"act": uuid4(), **sent}, headers={"accept": "application/json"})
        assert answer.status_code in {200, 422}, answer.status_code
        return answer.json()

    def seat(self, name: str) -> UUID:
        return Attendance.objects.get(meeting__thread__number=self.number, name=name).uuid


def begin(procedure: str = "council", *, items: int = 2, members: int = 6) -> Evening:
    """Called eight days ago for an hour ago, with everything the procedure wants."""
    town = street.build()
    now = timezone.now()
    then = now - timedelta(days=8)
    start = now - timedelta(hours=1)
    how: dict[str, Any] = {"by": SYSTEM, "now": then}
    people = [add_person(name=name, place=town.gh, **how) for name in NAMES[:members]]
    kind = "" if procedure else "talk"
    named = {"procedure": procedure, "kind": kind, "title": "停车怎么停"}
    row = actions.create_meeting(place=town.gh, convenor=town.committee, **named, **how)
    number = row.thread.number
    for order in range(1, items + 1):
        actions.add_agenda_item(number=number, title=f"第{order}件事", **how)
        actions.publish_agenda_item_material(number=number, order=order, text="两种报价", **how)
    if procedure == "mediation":
        actions.record_mediation_consent(number=number, given=True, **how)
    actions.call_meeting(number=number, starts_at=start, room="二楼", **how)
    if procedure == "council":
        actions.add_to_meeting_roll(number=number, lines=[actions.NewRollLine("member", one) for one in people], **how)
    actions.record_notice_posted(number=number, posted_at=then, where="东门", **how)
    return Evening(town, number, start, people, signed_in("gh-colleague", "secretary", town.gh))
