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
from mulin.core.records.calendar import list_days_in_force
from mulin.core.records.fragment_cache import get_cached_fragment
from mulin.core.records.models import CalendarDay
from mulin.core.web.colleague_links import build_colleague_url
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
_PLACE_STEM_LENGTH = 2  # the characters of a place's name by which a room's name shows where it is
_FEED_CACHE_SECONDS = 900


@dataclass(frozen=True)
class CalendarEvent:
    """One calendar event; `at` is set if it has a time of day."""

    day: date
    title: str
    kind: str
    at: datetime | None = None
    where: str = ""
    url: str = ""
    is_called_off: bool = False
    leisure: bool = False  # an activity: nothing is decided there


def _meeting_to_event(meeting: Meeting, within: str) -> CalendarEvent:
    assert meeting.starts_at is not None  # noqa: S101  only called meetings are asked for
    room = meeting.announced_room
    # The place's name is left out on a community's own calendar, and if the room's name already begins with it.
    is_place_clear = within or room.startswith(meeting.place.name[:_PLACE_STEM_LENGTH])
    is_room_enough = room and is_place_clear
    where = room if is_room_enough else f"{meeting.place.title} {room}".strip()
    return CalendarEvent(
        day=to_local_date(meeting.starts_at),
        title=meeting.title,
        kind=str(meeting.get_kind_display()),
        at=meeting.starts_at,
        where=where,
        url=reverse("deliberation:meeting", args=[meeting.thread.number]),
        is_called_off=meeting.state in CALLED_OFF_STATES,
    )


def _survey_to_event(survey: Survey) -> CalendarEvent:
    url = reverse("surveys:survey", args=[survey.thread.number])
    return CalendarEvent(survey.last_day, survey.title, _("问卷截止"), where=survey.place.title, url=url)


def _election_to_event(election: Election) -> CalendarEvent:
    url = reverse("election:election", args=[election.thread.number])
    is_cancelled = election.phase == Election.Phase.CANCELLED
    return CalendarEvent(
        day=to_local_date(election.starts_at),
        title=str(election),
        kind=_("选举"),
        at=election.starts_at,
        where=election.room,
        url=url,
        is_called_off=is_cancelled,
    )


def _activity_to_event(occasion: culture_calendar.CalendarOccasion) -> CalendarEvent:
    kind = str(occasion.kind.title)
    url = reverse("culture:activity", args=[occasion.number])
    if occasion.times > 1:
        kind = _("%(kind)s，本月 %(n)s 次") % {"kind": kind, "n": occasion.times}
    return CalendarEvent(
        day=to_local_date(occasion.starts),
        title=occasion.title,
        kind=kind,
        at=occasion.starts,
        where=occasion.where,
        url=url,
        is_called_off=occasion.cancelled,
        leisure=True,
    )


def _list_surveys_closing_between(viewer: Viewer, first: date, last: date, within: str) -> QuerySet[Survey]:
    """List the visible surveys whose last day is from `first` up to, but not including, `last`."""
    # A survey ends on its closing day, or on the day it was closed if that was earlier.
    surveys = Survey.objects.alias(ends_on=Least("closes_on", Coalesce(TruncDate("closed_at"), "closes_on")))
    surveys = surveys.filter(ends_on__gte=first, ends_on__lt=last, place_path__below=within).order_by("ends_on", "pk")
    return gate.filter_visible(surveys, viewer, "list").select_related("thread", "place")


def _list_holidays_and_workdays(first: date, last: date) -> Iterator[CalendarEvent]:
    """Yield the days off and the working weekends in a range; the last row for a day wins."""
    calendar_days = CalendarDay.objects.filter(day__gte=first, day__lt=last).order_by("pk")
    for calendar_day in list_days_in_force(calendar_days):
        title = _(calendar_day.name) if calendar_day.name else ""
        kind = _("上班") if calendar_day.works else _("放假")
        yield CalendarEvent(calendar_day.day, title, kind)


def _exclude_events_of_disabled_features(events: list[CalendarEvent], within: str) -> list[CalendarEvent]:
    switches = get_feature_switches()
    return [event for event in events if not event.url or switches.is_url_enabled(event.url, ANONYMOUS, within)]


def _list_non_activity_events(viewer: Viewer, first: date, last: date, within: str) -> list[CalendarEvent]:
    """List all calendar events except activities; they are few, and some are not public."""
    start = start_of_day(first)
    end = start_of_day(last)
    return [
        *_list_holidays_and_workdays(first, last),
        *map(_election_to_event, elections.list_elections_between(start, end, within)),
        *map(_survey_to_event, _list_surveys_closing_between(viewer, first, last, within)),
        *(
            _meeting_to_event(meeting, within)
            for meeting in meetings.list_meetings_between(viewer, start, end, within=within)
        ),
    ]


def _list_activity_events(first: date, last: date, within: str, now: datetime) -> list[CalendarEvent]:
    occasions = culture_calendar.list_occasions_between(start_of_day(first), start_of_day(last), now=now, within=within)
    return [_activity_to_event(occasion) for occasion in occasions]


def list_events_on_day(viewer: Viewer, day: date, *, within: str, now: datetime) -> list[CalendarEvent]:
    """List the meetings, elections and activities of one day."""
    start = start_of_day(day)
    end = start_of_day(day + A_DAY)
    return [
        *map(_election_to_event, elections.list_elections_between(start, end, within)),
        *(
            _meeting_to_event(meeting, within)
            for meeting in meetings.list_meetings_between(viewer, start, end, within=within)
        ),
        *_list_activity_events(day, day + A_DAY, within, now),
    ]


def _get_event_sort_key(event: CalendarEvent) -> tuple[date, bool, datetime | None]:
    has_time = event.at is not None  # all-day events come first
    return event.day, has_time, event.at


def _list_next_public_meetings(now: datetime, until: date, within: str, *, with_subdistrict: bool) -> QuerySet[Meeting]:
    """List a place's public meetings before a day, including those that have just begun."""
    start = now - GOING_ON
    end = start_of_day(until)
    if not (with_subdistrict and within):
        return meetings.list_meetings_between(ANONYMOUS, start, end, within=within)

    subdistrict_code, _slash, _rest = within.partition("/")
    in_place_or_of_subdistrict = Q(place_path__startswith=within) | Q(place_path=f"{subdistrict_code}/")
    return meetings.list_meetings_between(ANONYMOUS, start, end, within="").filter(in_place_or_of_subdistrict)


def list_upcoming_events(now: datetime, *, within: str = "", above: bool = False) -> list[CalendarEvent]:
    """List a few public events of the next two months; `above` adds the sub-district's own meetings."""
    today = to_local_date(now)
    until = today + SOON
    next_meetings = _list_next_public_meetings(now, until, within, with_subdistrict=above)
    meeting_events = [_meeting_to_event(meeting, within) for meeting in next_meetings[:FEW]]

    open_surveys = _list_surveys_closing_between(ANONYMOUS, today, until, within).filter(closed_at=None)
    closing_surveys = get_cached_rows(f"closing.{within}{today}", lambda: list(open_surveys[:FEW]))
    survey_events = [_survey_to_event(survey) for survey in closing_surveys]

    occasions = get_cached_rows(
        f"on.{within}{today}",
        lambda: culture_calendar.list_next_occasions(now, start_of_day(until), within=within, most=FEW),
    )
    activity_events = [_activity_to_event(occasion) for occasion in occasions if occasion.ends > now]

    # Meetings and surveys come first, but there is always room for one activity.
    first_events = sorted([*meeting_events, *survey_events], key=_get_event_sort_key)[:FEW]
    room_for_activities = max(1, FEW - len(first_events))
    events = [*first_events, *activity_events[:room_for_activities]]
    return sorted(_exclude_events_of_disabled_features(events, within), key=_get_event_sort_key)


def _parse_month_or_current(text: str, today: date) -> date:
    """Return the first day of the requested month, or of the current month if the text is invalid."""
    try:
        month = date.fromisoformat(f"{text}-01")
    except ValueError:
        return today.replace(day=1)
    return min(max(month, EARLIEST_MONTH), LATEST_MONTH)


def _find_requested_place(request: Request, places: list[Place]) -> Place | None:
    return next((place for place in places if place.path == request.GET.get("place")), None)


@declare_page_access(everybody=True)
@cache_public_page
def show_month_calendar(request: Request) -> HttpResponse:
    """Show one month of the public calendar, day by day."""
    today = to_local_date(timezone.now())
    places = list(list_communities(ended=True))
    first = _parse_month_or_current(request.GET.get("month", ""), today)
    place = _find_requested_place(request, places)
    next_month = shift_month(first, 1)
    within = place.path if place else ""
    non_activity_events = _list_non_activity_events(request.viewer, first, next_month, within)

    def render_month() -> SafeString:
        events = non_activity_events + _list_activity_events(first, next_month, within, timezone.now())
        events = _exclude_events_of_disabled_features(events, within)
        events.sort(key=_get_event_sort_key)

        days = [(day, list(day_events)) for day, day_events in groupby(events, key=attrgetter("day"))]
        past_days = []
        if first <= today < next_month:
            past_days = [(day, day_events) for day, day_events in days if day < today]

        coming_days = days[len(past_days) :]
        month_context = {"days": coming_days, "over": past_days, "today": today}
        return render_to_string("portal/calendar_month.html", month_context)

    # The key includes the visible events, so only visitors who may see the same ones share a fragment.
    cache_key = f"calendar.{first}.{within}.{today}.{non_activity_events!r}"
    context = {
        "month": get_cached_fragment(cache_key, render_month),
        "first": first,
        "before": first - A_DAY,
        "after": next_month,
        "places": places,
        "place": place,
        "feed": build_colleague_url(request, reverse("calendar-feed")),
    }
    return render(request, "portal/calendar.html", context)


def _build_survey_ical_event(survey: Survey) -> FeedEvent:
    """Return a survey's last day as an all-day feed event."""
    event = _survey_to_event(survey)
    summary = _("%(kind)s：%(title)s") % {"kind": event.kind, "title": event.title}
    return FeedEvent(
        number=survey.thread.number, starts=event.day, summary=summary, location=event.where, path=event.url
    )


def _build_election_ical_event(election: Election) -> FeedEvent:
    event = _election_to_event(election)
    number = election.thread.number
    return FeedEvent(
        number=number,
        starts=election.starts_at,
        summary=event.title,
        location=event.where,
        path=event.url,
        cancelled=event.is_called_off,
    )


@declare_page_access(everybody=True, program=True)
def serve_calendar_feed(request: Request) -> HttpResponse:
    """Return the iCalendar feed of the sub-district or one community, the same for every caller."""
    requested_path = request.GET.get("place", "")
    now = timezone.now()
    place = _find_requested_place(request, list(list_communities(ended=True)))
    if requested_path and place is None:
        raise Http404

    named_place = place or find_subdistrict()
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

    place_title = named_place.title if named_place else ""
    title = _("%(place)s日历") % {"place": place_title}
    return allow_public_caching(serve_feed(request, events, title=title, file="calendar.ics"), _FEED_CACHE_SECONDS)
