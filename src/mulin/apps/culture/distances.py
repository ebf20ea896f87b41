"""The monthly culture indicators (文化惠民): activities near homes, attendance, and requests for a place granted.

An indicator's `count` gives an `Observation` for each household or person. Its `good` is 1 or 0, or None to leave it
out of the figure. The `silent` ones have an unknown outcome, and are counted in a sentence of their own.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator

import numpy as np
from django.db.models import QuerySet
from django.utils.translation import gettext_lazy as _
from numpy.typing import NDArray

from mulin.apps.culture.models import Occasion, Presence, SignUp
from mulin.core.dates import to_local_date
from mulin.core.people import participation
from mulin.core.people.queries.act_places import Act, locate_acts
from mulin.core.places.doors import group_doors_by_building
from mulin.core.places.models import Facility
from mulin.core.places.past_communities import LaterMoves, map_present_buildings
from mulin.core.places.published_walks import find_published_buildings
from mulin.core.places.queries import get_community_path
from mulin.core.places.walk_time import compute_sure_limit
from mulin.core.places.walking_network import WalkingMap, load_walking_map
from mulin.core.records import indicator_definitions
from mulin.core.records.indicator_definitions import (
    DOORS,
    PEOPLE,
    Aggregation,
    EstimateWording,
    IndicatorDefinition,
    IndicatorLink,
    MonthRange,
    Observation,
)
from mulin.engines import reach

ELDERLY_AGE = 75
WHAT_IS_ON = (IndicatorLink(_("查看近期活动"), "calendar", query="place={path}"),)


def _find_buildings_near_rooms(walking_map: WalkingMap, room_points: NDArray[np.int64]) -> NDArray[np.bool_]:
    """Return, for each building of the map, whether an old person can walk to one of the rooms within the limit."""
    if not len(room_points):
        return np.zeros(len(walking_map.buildings), bool)

    cost = walking_map.memoize("culture", lambda: reach.costs(walking_map.net, reach.walkers()["old"]))
    longitudes = room_points[:, 0]
    latitudes = room_points[:, 1]
    rooms_by_facility_type = {"on": reach.snap(walking_map.net, longitudes, latitudes)}
    nearest_rooms = reach.nearest(cost, rooms_by_facility_type, compute_sure_limit(estimated=walking_map.is_drawn))

    # One row for each building and one column for each type of facility; -1 where no room is within the limit.
    _milliseconds, room_indexes = nearest_rooms.at(walking_map.doors)
    return room_indexes[:, 0] >= 0


def _select_held_occasions(span: MonthRange) -> QuerySet[Occasion]:
    return Occasion.objects.filter(**span.build_range_lookups("starts_at"), cancelled=False, came__gt=0)


def _count_doors_near_activities(span: MonthRange) -> Counter[Observation]:
    """Count households by whether their building is within a short walk of a room in which an activity was held."""
    venues = set(
        _select_held_occasions(span).values_list("room__lon_e7", "room__lat_e7", "room", "activity__place_path")
    )
    mapped_rooms = sorted({(lon, lat) for lon, lat, _room_id, _path in venues if lon is not None})
    room_points = np.array(mapped_rooms, np.int64)

    # A venue that is not on the map, or only typed in words, may be next door. So buildings out of reach in its
    # community count as unknown.
    room_paths = dict(Facility.objects.values_list("pk", "place_path"))
    room_paths |= LaterMoves(span.last).map_former_paths(Facility)
    unsure_communities = tuple(
        get_community_path(room_paths.get(room_id, path)) for lon, _lat, room_id, path in venues if lon is None
    )

    walking_map = load_walking_map(span.end, day=span.last)
    is_reached_by_path = {}  # of the buildings from which walks can be measured
    if walking_map:
        is_reached = _find_buildings_near_rooms(walking_map, room_points)
        connected = find_published_buildings(walking_map).items()
        is_reached_by_path = {path: int(is_reached[index]) for path, index in connected}

    present_paths = map_present_buildings(span.last)  # the map knows only these
    door_counts = Counter[Observation]()
    for path, doors in group_doors_by_building(span).items():
        is_near = is_reached_by_path.get(present_paths.get(path, path))
        if not is_near and path.startswith(unsure_communities):
            is_near = None
        door_counts[Observation(path, good=is_near, silent=is_near is None)] = len(doors)
    return door_counts


def _list_attendee_ids(span: MonthRange) -> Iterable[int | None]:
    presences = Presence.objects.filter(**span.build_range_lookups("occasion__starts_at"), occasion__cancelled=False)
    return span.memoize("came", lambda: set(presences.values_list("person", flat=True)))


def _count_attendees(span: MonthRange, *, older_than: int = 0) -> Counter[Observation]:
    """Count residents by whether they came; attendances without a name are `silent`, where the activity was."""
    observations = participation.count_residents_by_compound(span, _list_attendee_ids(span), older_than=older_than)
    for path, unnamed_count in _select_held_occasions(span).values_list("activity__place_path", "guests"):
        observations[Observation(path, good=None, silent=True)] += unnamed_count
    return +observations


def _list_seat_request_outcomes(span: MonthRange) -> Iterator[Observation]:
    """Yield whether each resident who asked for one of an activity's limited places got one (the state IN)."""
    sign_ups = SignUp.objects.filter(
        **span.build_range_lookups("activity__closes_at"),
        occasion=None,  # a sign-up with an occasion is a helper's shift, not a request for a place
        activity__places__isnull=False,
    )
    sign_ups = sign_ups.exclude(person__guest=True)
    left_out_states = {
        SignUp.State.ENTERED,  # awaits the draw
        SignUp.State.OFFERED,  # was offered a freed place and has not answered yet
        SignUp.State.PENDING,  # awaits a worker's check of who signed up
        SignUp.State.DECLINED,  # failed that check
        SignUp.State.DOUBLE,  # repeats another sign-up
    }

    rows = list(sign_ups.values_list("person", "activity__closes_at", "activity__place_path", "state", "lost"))
    acts = [
        Act(person_id, to_local_date(closes_at)) if person_id and closes_at else None
        for person_id, closes_at, *_rest in rows
    ]
    homes = locate_acts([act for act in acts if act])

    for act, (_person_id, _closes_at, activity_path, state, lost_draw) in zip(acts, rows, strict=True):
        # GONE is a cancelled sign-up. After a lost draw it counts as getting no place; otherwise it is withdrawn.
        is_withdrawn = state == SignUp.State.GONE and not lost_draw
        is_left_out = state in left_out_states or is_withdrawn
        got_place = None if is_left_out else int(state == SignUp.State.IN)
        yield Observation(homes[act].path if act else activity_path, good=got_place, silent=is_left_out)


def register_distances() -> None:
    """Register the culture indicators, and attendance at activities as a form of participation.

    In an `IndicatorDefinition`:

    - `of` is the sentence with the counts behind the figure; `DOORS` words it for households.
    - `doors` has nothing to do with households: it holds links to pages on which a reader can act.
    - `lead` marks the main indicator of its `heading`. A `caveat` is shown beside the others, to put them in context.
    - `rows` says what may be listed as the items behind the figure.
    - A figure looks `months` back from a month's end, unless its `shape` is SUMMED: then single months are added up.
    """
    participation.register("culture", _list_attendee_ids)
    attendance_method = _("按近十二个月的点名记录统计，同一人只计一次，计入其居住的社区。未留姓名的不计入。")
    unnamed_note = _("另有 %(n)s 人次只记了人数、未留姓名，未计入，实际参加的人可能更多。")
    indicator_definitions.register(
        IndicatorDefinition(
            key="nearby",
            heading="culture",
            lead=True,
            title=_("步行十分钟内有活动的住户"),
            sentence=_("每 100 户中，有 %(n)s 户步行十分钟可到达近期举办过活动的场地。"),
            of=DOORS,
            silent=_("另有 %(n)s 户因楼栋或活动场地未在地图上标注而无法统计，可由社区补充。"),
            nobody=_("暂无地图，或楼栋和活动场地尚未标注，无法统计。可由街道办或社区补充。"),
            how=_("按老年人的步行速度沿地图道路计算。只统计近三个月内举办过、有到场记录且场地已在地图上标注的活动。"),
            estimate=EstimateWording(
                title=_("估计步行十分钟内有活动的住户"),
                sentence=_("每 100 户中，有 %(n)s 户估计步行十分钟内可到达近期举办过活动的场地。"),
                how=_(
                    "按老年人步速和社区标注的围墙、出入口估计，未实地测量，十分钟上下的不算在内。"
                    "只统计近三个月内举办过、有到场记录且场地已标注的活动。"
                ),
            ),
            count=_count_doors_near_activities,
            version=2,  # version 1 overlooked a venue that was typed in words
            months=3,
            rows="buildings",
            doors=WHAT_IS_ON,
        ),
        IndicatorDefinition(
            key="came",
            heading="culture",
            title=_("参加过活动的居民"),
            sentence=_("每 100 位居民中，有 %(n)s 位一年内在活动中实名签到过。"),
            of=PEOPLE,
            nobody=_("暂无居民档案。"),
            unrecorded=_("暂无签到记录。"),
            how=attendance_method,
            count=_count_attendees,
            silent=unnamed_note,
            caveat=True,
            months=12,
            doors=WHAT_IS_ON,
        ),
        IndicatorDefinition(
            key="came-old",
            heading="culture",
            title=_("参加过活动的高龄老人"),
            sentence=_("每 100 位 75 岁以上的居民中，有 %(n)s 位一年内在活动中实名签到过。"),
            of=PEOPLE,
            nobody=_("暂无 75 岁以上居民的档案。"),
            unrecorded=_("暂无签到记录。"),
            how=attendance_method,
            count=lambda span: _count_attendees(span, older_than=ELDERLY_AGE),
            silent=unnamed_note,
            months=12,
            doors=WHAT_IS_ON,
        ),
        IndicatorDefinition(
            key="places",
            heading="culture",
            title=_("报名后获得名额的居民"),
            sentence=_("限名额的活动中，每 100 位报名者有 %(n)s 位获得名额。"),
            of=PEOPLE,
            silent=_("另有 %(n)s 位已自行退出，或仍在等待抽签、确认。"),
            nobody=_("暂无限名额活动的报名。"),
            how=_("按报名人次统计，计入报名截止的月份。候补人员确认参加后才算获得名额，逾期未确认不算。"),
            count=_list_seat_request_outcomes,
            version=2,  # version 1 counted an offer as a place
            caveat=True,
            shape=Aggregation.SUMMED,
            recounted=False,  # a sign-up that ends later, as by a death, no longer says whether it had a place
            doors=WHAT_IS_ON,
        ),
    )
