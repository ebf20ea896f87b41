"""Checking that the room of a coming election is still available; one held at a meeting is checked with it."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import datetime, timedelta
from functools import partial

from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.apps.election.actions.date_notices import (
    list_addressees_without_person_record,
    list_people_affected_by_rescheduling,
)
from mulin.apps.election.models import Election
from mulin.apps.election.policies import RUN_PERMISSION
from mulin.core.dates import to_local_date
from mulin.core.notifications import arrangement_checks
from mulin.core.notifications.arrangement_checks import Arrangement, Cause, Obstacle
from mulin.core.notifications.kinds import MessageWording
from mulin.core.notifications.template_fields import ShortMessage
from mulin.core.places.models import Facility
from mulin.core.places.open_days import HoursHistory, is_permanently_closed

CHECKED_DURATION = timedelta(minutes=1)  # nobody records when the voting will end


def _find_election_venue_facility(election: Election, facilities: Sequence[Facility]) -> Facility | None:
    """Return the community's facility with the name of an election's room, preferring one that is not closed."""
    matches = [
        facility
        for facility in facilities
        if facility.name == election.room and facility.place_path.startswith(election.place.path)
    ]
    day = to_local_date(election.starts_at)
    usable_matches = [facility for facility in matches if not is_permanently_closed(facility, day)]
    return min(usable_matches or matches, key=lambda facility: facility.pk, default=None)


def list_election_arrangements(now: datetime) -> Iterator[Arrangement]:
    """Yield each coming election held in a known facility, with any closure of that facility that prevents it.

    `arrangement_checks` warns an arrangement's `people` and `others` when it has an `obstacle`. Once the obstacle
    is gone it sends them `all_clear`, unless `all_clear_after` has a message for that obstacle's cause.
    """
    coming_elections = Election.objects.filter(phase=Election.Phase.PREPARING, starts_at__gt=now, meeting=None)
    if not coming_elections.exists():
        return

    elections = list(coming_elections.select_related("thread", "place").order_by("starts_at", "pk"))
    facilities = list(Facility.objects.filter(name__in={election.room for election in elections}))
    history = HoursHistory(facility.pk for facility in facilities)

    for election in elections:
        room = _find_election_venue_facility(election, facilities)
        if room is None:
            continue

        title = election.thread.title
        number = election.thread.number
        day = to_local_date(election.starts_at)
        obstacle = None
        if is_permanently_closed(room, day):
            text = f"{title}：{room.name}已停用，请暂勿前往，新地点确定后另行通知。"
            obstacle = Obstacle(
                Cause.ROOM_CLOSED, MessageWording(text, ShortMessage(f"{room.name}已停用，请暂勿前往", title=title))
            )
        elif history.is_now_outside_hours(
            room, election.starts_at, election.starts_at + CHECKED_DURATION, arranged_at=election.thread.opened_at
        ):
            # The vote lay within the room's opening hours when the election was created, but the hours have changed.
            obstacle = arrangement_checks.build_opening_hours_obstacle(title, room.name)

        yield Arrangement(
            key=f"{number}/{room.uuid}",
            title=title,
            detail=_("选举"),
            day=day,
            place_path=election.place.path,
            url=reverse("election:keep", args=[number]),  # the staff page on which the problem is fixed
            link=reverse("election:election", args=[number]),  # the page to which the messages link
            rests_on={(Facility, room.pk)},  # whoever changes this facility is shown that the election depends on it
            obstacle=obstacle,
            people=partial(list_people_affected_by_rescheduling, election),
            others=partial(list_addressees_without_person_record, election),
            all_clear=MessageWording(
                f"{title}：{room.name}已恢复使用，投票在原地点照常进行。",
                ShortMessage(f"{room.name}已恢复，照常投票", title=title),
            ),
            all_clear_after=arrangement_checks.build_opening_hours_all_clear(title, room.name),
        )


def register_arrangement_checks() -> None:
    """Register the check that warns when an election's room is closed."""
    arrangement_checks.register(
        arrangement_checks.ArrangementWatch(
            "election.setback", _("调整受影响的选举"), RUN_PERMISSION, list_election_arrangements
        )
    )
