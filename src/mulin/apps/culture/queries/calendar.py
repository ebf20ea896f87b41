"""Occasions for the public calendar.

The calendar page shows a festival without its parts, and a weekly practice once a month.
"""

from __future__ import annotations

from collections import defaultdict
from datetime import datetime
from typing import NamedTuple
from uuid import UUID

from django.db.models import Q
from django.urls import reverse

from mulin.apps.culture.models import Occasion
from mulin.apps.culture.rules import kinds
from mulin.core.dates import to_local_date
from mulin.core.exports.calendar_feed import FeedEvent
from mulin.core.i18n.language import choose_localized_name
from mulin.core.places.queries import map_merged_communities

_OCCASIONS_LOADED_PER_ACTIVITY = 10  # an activity may have several dates in the period, and only its first is shown


class CalendarOccasion(NamedTuple):
    """An occasion as plain values for the calendar; `times` is how often a regular activity meets that month."""

    uid: str
    number: str
    title: str
    kind: kinds.ActivityKind
    starts: datetime
    ends: datetime
    room: tuple[str, str]  # its Chinese and English names
    spot: str
    cancelled: bool
    room_uuid: UUID | None
    festival_id: int | None  # the id of the festival that it is part of
    activity: int  # the activity's id
    times: int = 0

    @property
    def where(self) -> str:
        """Return the room and spot in the visitor's language."""
        return f"{choose_localized_name(*self.room)} {self.spot}".strip()


def _build_community_filter(within: str) -> Q:
    """Build the filter for a community's activities plus those of the whole street."""
    if not within:
        return Q()
    street_code, _slash, _rest = within.partition("/")
    merged_paths = [path for path, successor in map_merged_communities().items() if successor == within]
    return Q(activity__place_path__in=[within, *merged_paths, f"{street_code}/"])


def _load_calendar_occasions(condition: Q, limit: int | None = None) -> list[CalendarOccasion]:
    occasions = Occasion.objects.filter(condition, activity__thread__public=True).order_by("starts_at", "pk")
    rows = occasions.values_list(
        "uuid",
        "activity__thread__number",
        "activity__title",
        "activity__kind",
        "starts_at",
        "ends_at",
        "room__name",
        "room__name_en",
        "spot",
        "cancelled",
        "room__uuid",
        "activity__parent",
        "activity",
        named=True,
    )
    return [
        CalendarOccasion(
            uid=str(row.uuid),
            number=row.activity__thread__number,
            title=row.activity__title,
            kind=kinds.KINDS[row.activity__kind],
            starts=row.starts_at,
            ends=row.ends_at,
            room=(row.room__name or "", row.room__name_en or ""),
            spot=row.spot,
            cancelled=row.cancelled,
            room_uuid=row.room__uuid,
            festival_id=row.activity__parent,
            activity=row.activity,
        )
        for row in rows[:limit]
    ]


def list_occasions_between(
    first: datetime, last: datetime, *, now: datetime, within: str = ""
) -> list[CalendarOccasion]:
    """Return the occasions in a period; a regular activity appears once a month, on its next or last date."""
    occasions = []
    regular_by_month = dict[str, list[CalendarOccasion]]()
    condition = _build_community_filter(within) & Q(activity__parent=None, starts_at__gte=first, starts_at__lt=last)
    for occasion in _load_calendar_occasions(condition):
        if occasion.kind.regular:
            day = to_local_date(occasion.starts)
            regular_by_month.setdefault(f"{occasion.number}-{day.year}-{day.month}", []).append(occasion)
        else:
            occasions.append(occasion)

    for month_occasions in regular_by_month.values():
        live_occasions = [occasion for occasion in month_occasions if not occasion.cancelled]
        last_occasion = live_occasions[-1] if live_occasions else month_occasions[-1]
        shown_occasion = next((occasion for occasion in live_occasions if occasion.ends > now), last_occasion)
        occasions.append(shown_occasion._replace(times=len(live_occasions)))

    return occasions


def list_next_occasions(now: datetime, until: datetime, *, within: str, most: int) -> list[CalendarOccasion]:
    """Return the next date of each of the next few activities, leaving out regular ones."""
    condition = _build_community_filter(within) & Q(
        activity__parent=None, cancelled=False, ends_at__gt=now, starts_at__lt=until
    )
    condition &= ~Q(activity__kind__in=kinds.list_kinds_with_trait("regular"))

    next_by_number: dict[str, CalendarOccasion] = {}
    for occasion in _load_calendar_occasions(condition, limit=most * _OCCASIONS_LOADED_PER_ACTIVITY):
        next_by_number.setdefault(occasion.number, occasion)

    return list(next_by_number.values())[:most]


def _is_covered_by_festival_event(part: CalendarOccasion, festival_occasions: list[CalendarOccasion]) -> bool:
    """Return whether a sub-activity needs no calendar event: it has no sign-up and is in its festival's hours."""
    if part.kind.signs_up:
        return False
    if not part.cancelled:  # a cancelled date of the festival covers only cancelled parts
        festival_occasions = [occasion for occasion in festival_occasions if not occasion.cancelled]
    return any(occasion.starts <= part.starts and part.ends <= occasion.ends for occasion in festival_occasions)


def list_calendar_feed_events(since: datetime, *, within: str = "") -> list[FeedEvent]:
    """Return a calendar event for each activity date from `since` on, except those a festival's event covers."""
    occasions = _load_calendar_occasions(_build_community_filter(within) & Q(starts_at__gte=since))
    occasions_by_activity = defaultdict[int | None, list[CalendarOccasion]](list)
    for occasion in occasions:
        occasions_by_activity[occasion.activity].append(occasion)

    return [
        FeedEvent(
            number=occasion.number,
            uid=occasion.uid,
            starts=occasion.starts,
            ends=occasion.ends,
            summary=occasion.title,
            description=str(occasion.kind.title),
            location=occasion.where,
            room=str(occasion.room_uuid or ""),
            path=reverse("culture:activity", args=[occasion.number]),
            cancelled=occasion.cancelled,
        )
        for occasion in occasions
        if not _is_covered_by_festival_event(occasion, occasions_by_activity[occasion.festival_id])
    ]
