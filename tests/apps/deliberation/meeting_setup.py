"""A council meeting that is due to begin, with its members listed and a browser on the meeting room page."""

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
    """A meeting under test. `keeper` is the browser of the secretary who runs it."""

    town: street.World
    number: str
    began: datetime
    people: list[Person]
    keeper: Client = field(repr=False)

    @property
    def address(self) -> str:
        return f"/desk/meetings/{self.number}/room/"

    def get_page(self, query: str = "") -> str:
        response = self.keeper.get(self.address + query)
        assert response.status_code == 200
        return response.content.decode()

    def submit_form(self, what: str, **form_values: Any) -> Any:
        """Submit a form without JavaScript and return the redirect's target, or the page with the refusal."""
        response = self.keeper.post(f"{self.address}{what}/", form_values)
        assert response.status_code in {302, 422}, response.status_code
        if response.status_code == 302:
            return response["Location"]
        return response.content.decode()

    def post_act(self, what: str, client: Client | None = None, **form_values: Any) -> Any:
        """Post an act as the room page's script does and return the JSON response."""
        sender = client or self.keeper
        response = sender.post(
            f"{self.address}{what}/", {"act": uuid4(), **form_values}, headers={"accept": "application/json"}
        )

        assert response.status_code in {200, 422}, response.status_code

        return response.json()

    def seat(self, name: str) -> UUID:
        return Attendance.objects.get(meeting__thread__number=self.number, name=name).uuid


def create_evening(procedure: str = "council", *, items: int = 2, members: int = 6, purpose: str = "") -> Evening:
    """Create a meeting, called eight days ago for an hour ago, with everything its procedure requires."""
    town = street.build_world()
    now = timezone.now()
    called_at = now - timedelta(days=8)
    start = now - timedelta(hours=1)
    as_system: dict[str, Any] = {"by": SYSTEM, "now": called_at}
    people = [add_person(name=name, place=town.gh, **as_system) for name in NAMES[:members]]

    kind = "" if procedure else "talk"
    meeting_fields = {"procedure": procedure, "kind": kind, "title": "停车怎么停"}
    meeting = actions.create_meeting(place=town.gh, convenor=town.committee, **meeting_fields, **as_system)
    number = meeting.thread.number

    for order in range(1, items + 1):
        actions.add_agenda_item(number=number, title=f"第{order}件事", purpose=purpose, **as_system)
        actions.publish_agenda_item_material(number=number, order=order, text="两种报价", **as_system)

    if procedure == "mediation":
        actions.record_mediation_consent(number=number, given=True, **as_system)

    actions.call_meeting(number=number, starts_at=start, room="二楼", **as_system)
    if procedure == "council":
        actions.add_to_meeting_roll(
            number=number, lines=[actions.NewRollLine("member", person) for person in people], **as_system
        )

    actions.record_notice_posted(number=number, posted_at=called_at, where="东门", **as_system)
    return Evening(town, number, start, people, signed_in("gh-colleague", "secretary", town.gh))
