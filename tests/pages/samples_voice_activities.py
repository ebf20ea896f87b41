"""Pages of activities: a course that was drawn and has met once, a finished campaign, and a festival still to come.

`page` registers a URL name for the tests that open every page, and `not_a_page` one that gives no HTML. The second
argument of `page` is a function that returns the URL's kwargs when the page is opened. A `@world` function runs once
before that, and creates the rows. `desk=True` marks a staff page, which is checked against other sizes of type.

A sample is named by its URL name and its query. The views ignore a query without a value, such as "?festival", which
only tells samples apart.
"""

from __future__ import annotations

from functools import partial

from django.test import Client
from django.utils import timezone

from mulin.apps.culture.actions import attendance, cardless, dates, planning, sign_ups
from mulin.apps.culture.actions.planning import ActivityDescription
from mulin.apps.culture.models import Activity
from mulin.core.access.actions import issue_neighbour_card
from mulin.core.dates import to_local_date
from mulin.core.gate import ANONYMOUS, SYSTEM
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from mulin.core.records import money
from tests.apps.culture.activity_setup import NAMES, Class, add_neighbours, get_or_create_room
from tests.pages.samples import not_a_page, page, world
from tests.pages.samples_voice import as_office

COURSE = "学用智能手机"
FESTIVAL = "桂花睦邻节"
CAMPAIGN = "清理楼道"


@world
def create_activities() -> None:
    community = Place.objects.get(path="BG/GH/")
    now = timezone.now()
    leader, pupil, grandparent, other_pupil, helper = add_neighbours(community, many=5)  # named `NAMES[0]` to `[4]`

    description = ActivityDescription(COURSE, "带上自己的手机和老花镜。")
    # The course was announced four days ago, so the first of its four daily dates was yesterday. One of its three seats
    # is kept out of the lottery, for people who cannot sign up themselves.
    course = Class(community, day=-4, seats=3, kept=1, dates=4, helpers=2, leader=leader, words=description)
    course.sign_up(pupil, [grandparent, "小孙女"], other_pupil)
    sign_ups.sign_up_helpers(order=1, people=[helper], **course.build_arguments())
    course.draw()
    attendance.record_attendance(order=1, came=[helper, "路过的邻居"], number=course.number, by=SYSTEM, now=now)

    for name in (helper.name, "马兰"):
        details = {"name": name, "door": "3 幢 201", "phone": "00000001077"}
        cardless.sign_up_without_card(number=course.number, by=ANONYMOUS, now=now, **details)

    campaign = Class(community, day=-6, kind="campaign", helpers=2, leader=leader, words=ActivityDescription(CAMPAIGN))
    sign_ups.sign_up_helpers(order=1, people=[helper], **campaign.build_arguments())

    # `hoped` is the expected attendance.
    description = ActivityDescription(FESTIVAL, rain_plan="搬进活动室", hope="新老邻居认识一下", hoped=200)
    garden = get_or_create_room("桂花园", seats=None)
    festival = Class(community, day=0, kind="festival", room=garden, words=description)
    Class(
        community,
        day=0,
        kind="stall",
        helpers=2,
        parent=festival.row,
        words=ActivityDescription("茶水摊", needs="热水、纸杯"),
    )

    money_lines = [
        money.MoneyLineInput("food", fen=12_000, day=to_local_date(now), incoming=False, what="茶叶", planned=planned)
        for planned in (True, False)
    ]
    planning.record_activity_money(sums=money_lines, number=festival.number, by=SYSTEM, now=now)


def name_activity(title, **more):
    """Return a function that gives the URL kwargs of the activity with this title."""
    return lambda: {"number": Activity.objects.get(title=title).number, **more}


def name_cancelled_date():
    """Cancel the course's third date, of which nobody has been told yet."""
    number = Activity.objects.get(title=COURSE).number
    dates.cancel_activity_occasion(number=number, order=3, why="老师病了", by=SYSTEM, now=timezone.now())
    return {"number": number, "order": 3}


def sign_in_neighbour(client: Client, name: str) -> None:
    issued = issue_neighbour_card(Person.objects.get(name=name), by=SYSTEM, now=timezone.now())
    response = client.post("/card/", {"number": issued.card.number, "pin": issued.pin})
    assert response.status_code == 302


def as_leader(client: Client) -> None:
    sign_in_neighbour(client, NAMES[0])


def as_pupil(client: Client) -> None:
    """Sign in as the grandparent, who signed up for the course together with her granddaughter."""
    sign_in_neighbour(client, NAMES[2])


def with_receipt(client: Client) -> None:
    """Sign up without a card, so that the client holds a receipt. It is passed as `sign_in`, but signs nobody in."""
    details = {"name": "杨小梅", "door": "5 幢 302", "phone": "00000001078", "key": "sample"}
    number = Activity.objects.get(title=COURSE).number
    response = client.post(f"/activities/{number}/join/", details)
    assert response.status_code == 302


office = partial(page, sign_in=as_office, desk=True)
page("culture:activities")
page("culture:activity", name_activity(COURSE), sign_in=as_pupil)
page("culture:activity", name_activity(COURSE), query="?counter", sign_in=as_office)
page("culture:activity", name_activity(FESTIVAL), query="?festival")
page("culture:activity", name_activity(COURSE), query="?scanned")
page("culture:join", name_activity(COURSE))
page("culture:join_shift", name_activity(FESTIVAL))
page("culture:receipt", name_activity(COURSE))
page("culture:receipt", name_activity(COURSE), query="?kept", sign_in=with_receipt)
page("group-post", name_activity(FESTIVAL))
office("group-post", name_activity(COURSE), query="?drawn")
not_a_page("group-picture", "a PNG")
office("culture:desk")
office("culture:new")
office("culture:keep", name_activity(COURSE))
office("culture:keep", name_activity(FESTIVAL), query="?festival")
page("culture:keep", name_activity(CAMPAIGN), query="?do=report", sign_in=as_leader)
office("culture:occasion", name_activity(COURSE, order=1))
office("culture:occasion", name_activity(COURSE, order=4), query="?coming")
office("culture:occasion", name_activity(COURSE, order=1), query="?do=roll")
page("culture:occasion", name_cancelled_date, query="?cancelled", sign_in=as_leader)
page("culture:occasion", name_cancelled_date, query="?do=told", sign_in=as_leader)
office("culture:sign_ups", name_activity(COURSE))
office("culture:sign_ups", name_activity(COURSE), query="?do=come")
office("culture:helpers", name_activity(COURSE))
office("culture:check_sign_ups", name_activity(COURSE))
office("culture:paste_sign_ups", name_activity(COURSE))
office("culture:paste_helpers", name_activity(COURSE, order=4))
not_a_page("culture:notice", "a PDF")
not_a_page("culture:paper", "a PDF")
not_a_page("culture:draw", "the list and the script as text")
