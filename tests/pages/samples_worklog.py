"""Pages of the work log, with a branch whose party day was written up afterwards.

`page` registers a URL name for the tests that open every page, and `not_a_page` one that gives no HTML. The second
argument of `page` is a function that returns the URL's kwargs when the page is opened.
"""

from __future__ import annotations

from datetime import timedelta
from typing import Any

from django.utils import timezone

from mulin.core.gate import SYSTEM, Grant, Viewer
from mulin.core.groups.actions import create_group
from mulin.core.groups.member_actions import NewMember, add_group_members
from mulin.core.groups.models import Group
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from mulin.core.worklog.actions import NoteInput, WriteupInput, write_up_event
from mulin.core.worklog.models import Writeup
from mulin.core.worklog.sources import Attendee, EventFacts
from tests.pages.samples import not_a_page, page
from tests.pages.samples_meetings import as_secretary

BRANCH_KEY = "GH:second-branch"


def _get_or_create_party_day() -> Writeup:
    if not Group.objects.filter(key=BRANCH_KEY).exists():
        now = timezone.now()
        place = Place.objects.get(path="BG/GH/")
        people = list(Person.objects.filter(place_path__startswith=place.path, left_on=None).order_by("pk")[:3])
        branch = create_group(key=BRANCH_KEY, kind="branch", name="第二党支部", place=place, by=SYSTEM, now=now)
        add_group_members(group=branch, members=[NewMember(person) for person in people], by=SYSTEM, now=now)

        facts = EventFacts(
            category="party_day",
            title="清理楼道杂物",
            starts_at=now - timedelta(hours=1),
            room="3幢",
            place=place,
            group=branch,
            attendees=[Attendee(person.name, person) for person in people[:2]],
            headcount=2,
        )
        content = WriteupInput(notes=[NoteInput("清理了两个楼道。")], agreed="下个月清理5幢。")
        secretary = Viewer(ref="system", grants=(Grant("activity.run"), Grant("meeting.call")))
        write_up_event(facts=facts, content=content, by=secretary, now=now)
    return Writeup.objects.get(thread__title="清理楼道杂物")


def get_event_arguments() -> dict[str, Any]:
    # `order` numbers the dates of an activity from 1. A party day is a meeting, for which it is 0.
    return {"number": _get_or_create_party_day().thread.number, "order": 0}


def get_no_arguments() -> dict[str, Any]:
    """Create the party day for a page that has no URL kwargs."""
    _get_or_create_party_day()
    return {}


def get_branch_arguments() -> dict[str, Any]:
    _get_or_create_party_day()
    return {"group": Group.objects.get(key=BRANCH_KEY).uuid}


for name in ("worklog:list", "worklog:new", "worklog:visits", "reports:summary"):
    page(name, get_no_arguments, sign_in=as_secretary, desk=True)
for query in ("?line=0123456789abcdef", "?material=1"):
    page("reports:summary", get_no_arguments, query=query, sign_in=as_secretary, desk=True)
page("worklog:event", get_event_arguments, sign_in=as_secretary, desk=True)
page("group", get_branch_arguments, query="?year=", sign_in=as_secretary, desk=True)
not_a_page("worklog:record", "a Word file")
not_a_page("worklog:file", "a photo or a PDF")
not_a_page("worklog:archive", "a ZIP file")
