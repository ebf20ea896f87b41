"""Pages of deliberation: a talk, a council that decided, its resolution, its papers.

`page` registers a URL name for the tests that open every page, and `not_a_page` one that gives no HTML. The second
argument of `page` is a function that returns the URL's kwargs when the page is opened. A `@world` function runs once
before that, and creates the rows. `desk=True` marks a staff page, which is checked against other sizes of type.
"""

from __future__ import annotations

from datetime import timedelta
from typing import Any

from django.utils import timezone

import tests.pages.samples_meetings as meetings
from mulin.apps.deliberation import actions
from mulin.apps.deliberation.models import Duty, Motion
from mulin.core.gate import ANONYMOUS
from mulin.core.groups.models import Group
from mulin.core.meetings.models import Invitation
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from tests.apps.deliberation import parking_story
from tests.pages.samples import not_a_page, page, world

NUMBERS: dict[str, str] = {}  # reference numbers of the story, set each time the rows are created


@world
def create_parking_story() -> None:
    start = timezone.now().replace(hour=11, minute=0) - timedelta(days=20)
    story = parking_story.begin_story(
        place=Place.objects.get(path="BG/GH/"),
        committee=Group.objects.get(key="GH:committee"),
        unit=Group.objects.get(key="GH:property"),
        start=start,
    )
    parking_story.hold_talk(story, Person.objects.get(name="王桂芳"))
    parking_story.open_council(story)
    parking_story.hold_debate(story)
    parking_story.assign_duties(story, (start + timedelta(days=30)).date())
    parking_story.post_second_resolution(story, timezone.now())

    # `story.waiting` is the number of that second resolution, which is still open to objections.
    for name in ("老周", "小吴"):
        actions.object_to_resolution(
            number=story.waiting,
            text="牌子挡路",
            channel="web",
            name=name,
            phone="00000001009",
            by=ANONYMOUS,
            now=timezone.now(),
        )

    actions.answer_objections(
        number=story.waiting, orders=[1], upheld=False, reason="立在墙边。", by=story.keeper, now=timezone.now()
    )
    NUMBERS.update(talk=story.talk, council=story.council, resolution=story.resolution, waiting=story.waiting)


def number_arguments_for(key: str, **more: str) -> Any:
    return lambda: {"number": NUMBERS[key], **more}


page("deliberation:meetings")
page("deliberation:meetings", query="?state=cancelled")
page("deliberation:meeting", meetings.number_arguments_for("wanted"))
page("deliberation:meeting", meetings.number_arguments_for("held"))
page("deliberation:meeting", number_arguments_for("council"))
page("deliberation:minutes", meetings.number_arguments_for("held"))
page("deliberation:resolutions")
page("deliberation:resolution", number_arguments_for("resolution"))
page("deliberation:paper", number_arguments_for("council", name="notice"))
page("deliberation:paper", number_arguments_for("council", name="result"))
page("deliberation:paper", number_arguments_for("council", name="ballots"), query="?n=2", sign_in=meetings.as_secretary)
not_a_page("deliberation:paper_pdf", "a PDF")
not_a_page("deliberation:event", "an event for one's own calendar")
page("meetings:keep", number_arguments_for("council"), query="?held", sign_in=meetings.as_secretary, desk=True)
page("meetings:keep", number_arguments_for("council"), query="?do=minutes", sign_in=meetings.as_secretary, desk=True)
not_a_page("deliberation:keep_minutes", "leads to the meeting's record")
page("deliberation:opinions", number_arguments_for("council"), sign_in=meetings.as_secretary, desk=True)
page("deliberation:resolutions_desk", sign_in=meetings.as_secretary, desk=True)
page("deliberation:resolution_desk", number_arguments_for("waiting"), sign_in=meetings.as_secretary, desk=True)
page(
    "deliberation:resolution_desk",
    number_arguments_for("waiting"),
    query="?do=answer",
    sign_in=meetings.as_secretary,
    desk=True,
)
page("talks", sign_in=meetings.as_secretary, desk=True)
page("talk-rows", lambda: {"what": "raised"}, sign_in=meetings.as_secretary, desk=True)
page("talk-rows", lambda: {"what": "residents"}, sign_in=meetings.as_secretary, desk=True)
not_a_page("deliberation:keep_minutes_do", "takes the form of an action; opened, it leads to that action's page")
not_a_page("deliberation:resolution_do", "takes the form of an action; opened, it leads to that action's page")
page("deliberation:resolution", number_arguments_for("waiting"))
page("deliberation:object", number_arguments_for("waiting"))
page("deliberation:object", number_arguments_for("waiting"), sign_in=meetings.as_secretary, desk=True)
page(
    "deliberation:count",
    lambda: {"number": NUMBERS["council"], "motion": Motion.objects.get(text=parking_story.MOTION).uuid},
    sign_in=meetings.as_secretary,
    desk=True,
)
# The resolution has two duties. A duty's `number` names its matter, and this is the one without a matter.
page(
    "deliberation:duty",
    lambda: {"uuid": Duty.objects.get(resolution__thread__number=NUMBERS["resolution"], number="").uuid},
    sign_in=meetings.as_secretary,
    desk=True,
)
# An invitation goes to an office holder or to a unit, and this is the unit's.
page(
    "deliberation:invitation",
    lambda: {"uuid": Invitation.objects.get(meeting__thread__number=NUMBERS["council"], office=None).uuid},
    sign_in=meetings.as_secretary,
    desk=True,
)
