"""The calendar (日历) of the sub-district or of one community, as a page and as iCalendar.

It lives in the portal because it draws on several apps: meetings, elections, activities, surveys'
closing days and public holidays.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import date, datetime, timedelta
from itertools import groupby
from operator import attrgetter

from django.db.models import Q, QuerySet
from django.db.models.functions import Coalesce, Least, TruncDate
from django.http import Http404, HttpResponse
from django.shortcuts import render
from django.template.loader import render_to_string
from django.urls import reverse
from django.utils import timezone
from django.utils.safestring import SafeString
from django.utils.translation import gettext as _

from mulin.apps.culture.queries import calendar as occasions
from mulin.apps.deliberation.queries import calendar as meetings
from mulin.apps.election.models import Election
from mulin.apps.election.queries import public as elections
from mulin.apps.surveys.models import Survey
from mulin.core import gate
from mulin.core.calendar_feed import PAST, FeedEvent, serve_feed
from mulin.core.gate import PASSER_BY, Viewer
from mulin.core.meetings.models import Meeting
from mulin.core.pages import Request, page
from mulin.core.places.models import Place
from mulin.core.places.queries import communities, street
from mulin.core.practices.state import get_switches
from mulin.core.records.days import local_day, midnight
from mulin.core.records.fragment_cache import built
from mulin.core.records.models import CalendarDay
from mulin.portal.page_cache import cached_page, cached_rows
from mulin.portal.preferences import shared

FIRST, LAST = date(2000, 1, 1), date(2100, 12, 1)
A_DAY, SOON = timedelta(days=1), timedelta(days=60)
FEW, GOING_ON = 5, timedelta(hours=2)  # a meeting that began may still be joined
OFF = frozenset({Meeting.State.CANCELLED, Meeting.State.INQUORATE})


@dataclass(frozen=True)
class Happening:
    """One calendar event; `at` is set if it has a time of day, `off` if it is called off."""

    day: date
    title: str
    kind: str
    at: datetime | None = None
    where: str = ""
    url: str = ""
    off: bool = False
    leisure: bool = False  # an activity: nothing is decided there


def _meeting(row: Meeting, within: str) -> Happening:
    assert row.starts_at is not None  # noqa: S101  only called meetings are asked for
    named = within or row.room.startswith(row.place.name[:2])  # the room says itself where it is
    return Happening(
        day=local_day(row.starts_at),
        title=row.title,
        kind=str(row.get_kind_display()),
        at=row.starts_at,
        where=row.room if row.room and named else f"{row.place.title} {row.room}".strip(),
        url=reverse("deliberation:meeting", args=[row.thread.number]),
        off=row.state in OFF,
    )


def _last_day(row: Survey) -> Happening:
    url = reverse("surveys:survey", args=[row.thread.number])
    return Happening(row.last_day, row.title, _("问卷最后一天"), where=row.place.title, url=url)


def _election(row: Election) -> Happening:
    url, off = reverse("election:election", args=[row.thread.number]), row.phase == Election.Phase.CANCELLED
    return Happening(local_day(row.starts_at), str(row), _("选举"), row.starts_at, row.room, url, off)


def _occasion(row: occasions.Dated) -> Happening:
    kind, url = str(row.kind.title), reverse("culture:activity", args=[row.number])
    if row.times > 1:
        kind = _("%(kind)s，这个月 %(n)s 次") % {"kind": kind, "n": row.times}
    return Happening(local_day(row.starts), row.title, kind, row.starts, row.where, url, row.cancelled, leisure=True)


def _surveys(viewer: Viewer, first: date, last: date, within: str) -> QuerySet[Survey]:
    """List the visible surveys whose last day is from `first` up to, but not including, `last`."""
    rows = Survey.objects.alias(ends_on=Least("closes_on", Coalesce(TruncDate("closed_at"), "closes_on")))
    rows = rows.filter(ends_on__gte=first, ends_on__lt=last, place_path__below=within)
    return gate.visible(rows, viewer, "list").select_related("thread", "place").order_by("ends_on", "pk")


def _free(first: date, last: date) -> Iterator[Happening]:
    """Yield the days off and the working weekends in a range; the last row for a day wins."""
    rows = CalendarDay.objects.filter(day__gte=first, day__lt=last).order_by("pk")
    for row in {row.day: row for row in rows}.values():
        yield Happening(row.day, _(row.name) if row.name else "", _("上班") if row.works else _("放假"))


def _keep_offered(found: list[Happening], within: str) -> list[Happening]:
    switches = get_switches()
    return [one for one in found if not one.url or switches.is_url_enabled(one.url, PASSER_BY, within)]


def _business(viewer: Viewer, first: date, last: date, within: str) -> list[Happening]:
    """List all calendar events except activities; they are few, and some are not public."""
    return [
        *_free(first, last),
        *map(_election, elections.days(midnight(first), midnight(last), within)),
        *map(_last_day, _surveys(viewer, first, last, within)),
        *(_meeting(row, within) for row in meetings.between(viewer, midnight(first), midnight(last), within=within)),
    ]


def _activities(first: date, last: date, within: str, now: datetime) -> list[Happening]:
    return [_occasion(row) for row in occasions.between(midnight(first), midnight(last), now=now, within=within)]


def list_happenings(viewer: Viewer, day: date, *, within: str, now: datetime) -> list[Happening]:
    """List the meetings, elections and activities of one day."""
    first, last = midnight(day), midnight(day + A_DAY)
    return [
        *map(_election, elections.days(first, last, within)),
        *(_meeting(row, within) for row in meetings.between(viewer, first, last, within=within)),
        *_activities(day, day + A_DAY, within, now),
    ]


def _order(one: Happening) -> tuple[date, bool, datetime | None]:
    return one.day, one.at is not None, one.at


def soon(now: datetime, *, within: str = "", above: bool = False) -> list[Happening]:
    """List a few public events of the next two months; `above` adds the sub-district's own meetings."""
    today = local_day(now)
    until = today + SOON
    called = meetings.between(PASSER_BY, now - GOING_ON, midnight(until), within="" if above else within)
    if above and within:
        called = called.filter(Q(place_path__startswith=within) | Q(place_path=within.partition("/")[0] + "/"))
    found = [_meeting(row, within) for row in called[:FEW]]
    running = _surveys(PASSER_BY, today, until, within).filter(closed_at=None)
    closing = cached_rows(f"closing.{within}{today}", lambda: list(running[:FEW]))
    found += [_last_day(row) for row in closing]
    on = cached_rows(f"on.{within}{today}", lambda: occasions.soon(now, midnight(until), within=within, most=FEW))
    # meetings have the first claim on the list, but there is always room for one activity
    found = sorted(found, key=_order)[:FEW]
    found += [_occasion(row) for row in on if row.ends > now][: max(1, FEW - len(found))]
    return sorted(_keep_offered(found, within), key=_order)


def _month(text: str, today: date) -> date:
    """Return the first day of the requested month, or of the current month if the text is invalid."""
    try:
        asked = date.fromisoformat(f"{text}-01")
    except ValueError:
        return today.replace(day=1)
    return min(max(asked, FIRST), LAST)


def _asked_place(request: Request, places: list[Place]) -> Place | None:
    return next((place for place in places if place.path == request.GET.get("place")), None)


@page(everybody=True)
@cached_page
def calendar(request: Request) -> HttpResponse:
    """Show one month of the public calendar, day by day."""
    today, places = local_day(timezone.now()), list(communities())
    first, place = _month(request.GET.get("month", ""), today), _asked_place(request, places)
    after = (first + timedelta(days=32)).replace(day=1)
    within = place.path if place else ""
    business = _business(request.viewer, first, after, within)

    def render_month() -> SafeString:
        found = sorted(_keep_offered(business + _activities(first, after, within, timezone.now()), within), key=_order)
        days = [(day, list(there)) for day, there in groupby(found, key=attrgetter("day"))]
        over = [row for row in days if row[0] < today] if first <= today < after else []
        return render_to_string("portal/calendar_month.html", {"days": days[len(over) :], "over": over, "today": today})

    context = {
        "month": built(
            f"calendar.{first}.{within}.{today}.{business!r}", render_month
        ),  # shared by all who may see the same
        "first": first,
        "before": first - A_DAY,
        "after": after,
        "places": places,
        "place": place,
        "feed": request.build_absolute_uri(reverse("calendar-feed")),
    }
    return render(request, "portal/calendar.html", context)


def _build_survey_event(row: Survey) -> FeedEvent:
    """Return a survey's last day as an all-day feed event."""
    one = _last_day(row)
    summary = _("%(kind)s：%(title)s") % {"kind": one.kind, "title": one.title}
    return FeedEvent(number=row.thread.number, starts=one.day, summary=summary, location=one.where, path=one.url)


def _build_election_event(row: Election) -> FeedEvent:
    one, number = _election(row), row.thread.number
    return FeedEvent(
        number=number, starts=row.starts_at, summary=one.title, location=one.where, path=one.url, cancelled=one.off
    )


@page(everybody=True, program=True)
def feed(request: Request) -> HttpResponse:
    """Return the iCalendar feed of the sub-district or one community, the same for every caller."""
    asked, now = request.GET.get("place", ""), timezone.now()
    place = _asked_place(request, list(communities()))
    if asked and place is None:
        raise Http404
    home, within, since = place or street(), place.path if place else "", now - PAST
    events = [
        *meetings.list_feed_events(since, within=within),
        *map(_build_survey_event, _surveys(PASSER_BY, local_day(since), date.max, within)),
        *map(_build_election_event, elections.days(since, midnight(LAST), within)),
        *occasions.list_feed_events(since, within=within),
    ]
    switches = get_switches()
    events = [event for event in events if switches.is_url_enabled(event.path, PASSER_BY, within)]
    title = _("%(place)s的日历") % {"place": home.title if home else ""}
    return shared(serve_feed(request, events, title=title, file="calendar.ics"), 900)
