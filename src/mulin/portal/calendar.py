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

from mulin.apps.culture.queries import calendar as culture_calendar
from mulin.apps.deliberation.queries import calendar as meetings
from mulin.apps.election.models import Election
from mulin.apps.election.queries import public as elections
from mulin.apps.surveys.models import Survey
from mulin.core import gate
from mulin.core.dates import shift_month, start_of_day, to_local_date
from mulin.core.exports.calendar_feed import PAST_EVENTS_PERIOD, FeedEvent
from mulin.core.exports.calendar_feed import serve_calendar_feed as serve_feed
from mulin.core.gate import ANONYMOUS, Viewer
from mulin.core.meetings.models import Meeting
from mulin.core.places.models import Place
from mulin.core.places.queries import find_subdistrict, list_communities
from mulin.core.practices.state import get_feature_switches
from mulin.core.records.fragment_cache import get_cached_fragment
from mulin.core.records.models import CalendarDay
from mulin.core.web.pages import Request, declare_page_access
from mulin.portal.page_cache import cache_public_page, get_cached_rows
from mulin.portal.preferences import allow_public_caching

EARLIEST_MONTH = date(2000, 1, 1)
LATEST_MONTH = date(2100, 12, 1)
A_DAY = timedelta(days=1)
SOON = timedelta(days=60)
FEW = 5
GOING_ON = timedelta(hours=2)  # a meeting that began may still be joined
CALLED_OFF_STATES = frozenset({Meeting.State.CANCELLED, Meeting.State.INQUORATE})


@dataclass(frozen=True)
class CalendarEvent:
    """One calendar event; `at` is set if it has a time of day, `off` if it is called off."""

    day: date
    title: str
    kind: str
    at: datetime | None = None
    where: str = ""
    url: str = ""
    off: bool = False
    leisure: bool = False  # an activity: nothing is decided there


def _meeting_to_event(row: Meeting, within: str) -> CalendarEvent:
    assert row.starts_at is not None  # noqa: S101  only called meetings are asked for
    named = within or row.room.startswith(row.place.name[:2])  # the room says itself where it is
    return CalendarEvent(
        day=to_local_date(row.starts_at),
        title=row.title,
        kind=str(row.get_kind_display()),
        at=row.starts_at,
        where=row.room if row.room and named else f"{row.place.title} {row.room}".strip(),
        url=reverse("deliberation:meeting", args=[row.thread.number]),
        off=row.state in CALLED_OFF_STATES,
    )


def _survey_to_event(row: Survey) -> CalendarEvent:
    url = reverse("surveys:survey", args=[row.thread.number])
    return CalendarEvent(row.last_day, row.title, _("问卷截止"), where=row.place.title, url=url)


def _election_to_event(row: Election) -> CalendarEvent:
    url = reverse("election:election", args=[row.thread.number])
    off = row.phase == Election.Phase.CANCELLED
    return CalendarEvent(to_local_date(row.starts_at), str(row), _("选举"), row.starts_at, row.room, url, off)


def _activity_to_event(row: culture_calendar.CalendarOccasion) -> CalendarEvent:
    kind = str(row.kind.title)
    url = reverse("culture:activity", args=[row.number])
    if row.times > 1:
        kind = _("%(kind)s，本月 %(n)s 次") % {"kind": kind, "n": row.times}
    return CalendarEvent(
        to_local_date(row.starts), row.title, kind, row.starts, row.where, url, row.cancelled, leisure=True
    )


def _list_surveys_closing_between(viewer: Viewer, first: date, last: date, within: str) -> QuerySet[Survey]:
    """List the visible surveys whose last day is from `first` up to, but not including, `last`."""
    rows = Survey.objects.alias(ends_on=Least("closes_on", Coalesce(TruncDate("closed_at"), "closes_on")))
    rows = rows.filter(ends_on__gte=first, ends_on__lt=last, place_path__below=within)
    return gate.filter_visible(rows, viewer, "list").select_related("thread", "place").order_by("ends_on", "pk")


def _list_holidays_and_workdays(first: date, last: date) -> Iterator[CalendarEvent]:
    """Yield the days off and the working weekends in a range; the last row for a day wins."""
    rows = CalendarDay.objects.filter(day__gte=first, day__lt=last).order_by("pk")
    for row in {row.day: row for row in rows}.values():
        yield CalendarEvent(row.day, _(row.name) if row.name else "", _("上班") if row.works else _("放假"))


def _exclude_events_of_disabled_features(found: list[CalendarEvent], within: str) -> list[CalendarEvent]:
    switches = get_feature_switches()
    return [one for one in found if not one.url or switches.is_url_enabled(one.url, ANONYMOUS, within)]


def _list_non_activity_events(viewer: Viewer, first: date, last: date, within: str) -> list[CalendarEvent]:
    """List all calendar events except activities; they are few, and some are not public."""
    return [
        *_list_holidays_and_workdays(first, last),
        *map(_election_to_event, elections.list_elections_between(start_of_day(first), start_of_day(last), within)),
        *map(_survey_to_event, _list_surveys_closing_between(viewer, first, last, within)),
        *(
            _meeting_to_event(row, within)
            for row in meetings.list_meetings_between(viewer, start_of_day(first), start_of_day(last), within=within)
        ),
    ]


def _list_activity_events(first: date, last: date, within: str, now: datetime) -> list[CalendarEvent]:
    return [
        _activity_to_event(row)
        for row in culture_calendar.list_occasions_between(
            start_of_day(first), start_of_day(last), now=now, within=within
        )
    ]


def list_events_on_day(viewer: Viewer, day: date, *, within: str, now: datetime) -> list[CalendarEvent]:
    """List the meetings, elections and activities of one day."""
    first = start_of_day(day)
    last = start_of_day(day + A_DAY)
    return [
        *map(_election_to_event, elections.list_elections_between(first, last, within)),
        *(_meeting_to_event(row, within) for row in meetings.list_meetings_between(viewer, first, last, within=within)),
        *_list_activity_events(day, day + A_DAY, within, now),
    ]


def _get_event_sort_key(one: CalendarEvent) -> tuple[date, bool, datetime | None]:
    return one.day, one.at is not None, one.at


def list_upcoming_events(now: datetime, *, within: str = "", above: bool = False) -> list[CalendarEvent]:
    """List a few public events of the next two months; `above` adds the sub-district's own meetings."""
    today = to_local_date(now)
    until = today + SOON
    called = meetings.list_meetings_between(
        ANONYMOUS, now - GOING_ON, start_of_day(until), within="" if above else within
    )
    if above and within:
        called = called.filter(Q(place_path__startswith=within) | Q(place_path=within.partition("/")[0] + "/"))
    found = [_meeting_to_event(row, within) for row in called[:FEW]]
    running = _list_surveys_closing_between(ANONYMOUS, today, until, within).filter(closed_at=None)
    closing = get_cached_rows(f"closing.{within}{today}", lambda: list(running[:FEW]))
    found += [_survey_to_event(row) for row in closing]
    on = get_cached_rows(
        f"on.{within}{today}",
        lambda: culture_calendar.list_next_occasions(now, start_of_day(until), within=within, most=FEW),
    )
    # meetings have the first claim on the list, but there is always room for one activity
    found = sorted(found, key=_get_event_sort_key)[:FEW]
    found += [_activity_to_event(row) for row in on if row.ends > now][: max(1, FEW - len(found))]
    return sorted(_exclude_events_of_disabled_features(found, within), key=_get_event_sort_key)


def _parse_month_or_current(text: str, today: date) -> date:
    """Return the first day of the requested month, or of the current month if the text is invalid."""
    try:
        asked = date.fromisoformat(f"{text}-01")
    except ValueError:
        return today.replace(day=1)
    return min(max(asked, EARLIEST_MONTH), LATEST_MONTH)


def _find_requested_place(request: Request, places: list[Place]) -> Place | None:
    return next((place for place in places if place.path == request.GET.get("place")), None)


@declare_page_access(everybody=True)
@cache_public_page
def show_month_calendar(request: Request) -> HttpResponse:
    """Show one month of the public calendar, day by day."""
    today = to_local_date(timezone.now())
    places = list(list_communities())
    first = _parse_month_or_current(request.GET.get("month", ""), today)
    place = _find_requested_place(request, places)
    after = shift_month(first, 1)
    within = place.path if place else ""
    business = _list_non_activity_events(request.viewer, first, after, within)

    def render_month() -> SafeString:
        found = sorted(
            _exclude_events_of_disabled_features(
                business + _list_activity_events(first, after, within, timezone.now()), within
            ),
            key=_get_event_sort_key,
        )
        days = [(day, list(there)) for day, there in groupby(found, key=attrgetter("day"))]
        over = [row for row in days if row[0] < today] if first <= today < after else []
        return render_to_string("portal/calendar_month.html", {"days": days[len(over) :], "over": over, "today": today})

    context = {
        "month": get_cached_fragment(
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


def _build_survey_ical_event(row: Survey) -> FeedEvent:
    """Return a survey's last day as an all-day feed event."""
    one = _survey_to_event(row)
    summary = _("%(kind)s：%(title)s") % {"kind": one.kind, "title": one.title}
    return FeedEvent(number=row.thread.number, starts=one.day, summary=summary, location=one.where, path=one.url)


def _build_election_ical_event(row: Election) -> FeedEvent:
    one = _election_to_event(row)
    number = row.thread.number
    return FeedEvent(
        number=number, starts=row.starts_at, summary=one.title, location=one.where, path=one.url, cancelled=one.off
    )


@declare_page_access(everybody=True, program=True)
def serve_calendar_feed(request: Request) -> HttpResponse:
    """Return the iCalendar feed of the sub-district or one community, the same for every caller."""
    asked = request.GET.get("place", "")
    now = timezone.now()
    place = _find_requested_place(request, list(list_communities()))
    if asked and place is None:
        raise Http404
    home = place or find_subdistrict()
    within = place.path if place else ""
    since = now - PAST_EVENTS_PERIOD
    events = [
        *meetings.list_meeting_calendar_events(since, within=within),
        *map(
            _build_survey_ical_event, _list_surveys_closing_between(ANONYMOUS, to_local_date(since), date.max, within)
        ),
        *map(_build_election_ical_event, elections.list_elections_between(since, start_of_day(LATEST_MONTH), within)),
        *culture_calendar.list_calendar_feed_events(since, within=within),
    ]
    switches = get_feature_switches()
    events = [event for event in events if switches.is_url_enabled(event.path, ANONYMOUS, within)]
    title = _("%(place)s日历") % {"place": home.title if home else ""}
    return allow_public_caching(serve_feed(request, events, title=title, file="calendar.ics"), 900)
