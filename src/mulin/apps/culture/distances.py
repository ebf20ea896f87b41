"""The monthly culture indicators (文化惠民): activities near homes, attendance, and requests for a place granted."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator

import numpy as np
from django.utils.translation import gettext_lazy as _

from mulin.apps.culture.models import Occasion, Presence, SignUp
from mulin.core.people import participation
from mulin.core.places.doors import group_doors_by_building
from mulin.core.places.queries import get_community_path
from mulin.core.places.walking_network import load_walking_map
from mulin.core.records import indicator_definitions
from mulin.core.records.indicator_definitions import (
    DOORS,
    PEOPLE,
    Aggregation,
    IndicatorDefinition,
    IndicatorLink,
    MonthRange,
    Observation,
)
from mulin.engines import reach

WALK_LIMIT_S = 600
ELDERLY_AGE = 75
WHAT_IS_ON = (IndicatorLink(_("看最近有什么事"), "calendar", query="place={path}"),)


def _count_doors_near_activities(span: MonthRange) -> Counter[Observation]:
    held = Occasion.objects.filter(
        **span.build_range_lookups("starts_at"), cancelled=False, came__gt=0, room__isnull=False
    )
    used = set(held.values_list("room__lon_e7", "room__lat_e7", "room__place_path"))
    rooms = np.array(sorted({(lon, lat) for lon, lat, _path in used if lon is not None}), np.int64)
    unsure = tuple(get_community_path(path) for lon, _lat, path in used if lon is None)  # that room may be next door
    known = load_walking_map(span.end, day=span.last)
    near = dict[str, int]()
    if known:
        reached = np.zeros(len(known.buildings), bool)
        if len(rooms):
            cost = known.memoize("culture", lambda: reach.costs(known.net, reach.walkers()["old"]))
            found = reach.nearest(cost, {"on": reach.snap(known.net, rooms[:, 0], rooms[:, 1])}, WALK_LIMIT_S)
            reached = found.at(known.doors)[1][:, 0] >= 0
        near = {
            path: int(reached[at])
            for path, at in known.number.items()
            if known.is_connected(path) and (reached[at] or not path.startswith(unsure))
        }
    return Counter(
        {
            Observation(path, near.get(path), silent=path not in near): len(some)
            for path, some in group_doors_by_building(span).items()
        }
    )


def _list_attendee_ids(span: MonthRange) -> Iterable[int | None]:
    rows = Presence.objects.filter(**span.build_range_lookups("occasion__starts_at"), occasion__cancelled=False)
    return span.memoize("came", lambda: set(rows.values_list("person", flat=True)))


def _list_seat_request_outcomes(span: MonthRange) -> Iterator[Observation]:
    rows = SignUp.objects.filter(
        **span.build_range_lookups("activity__closes_at"), occasion=None, activity__places__isnull=False
    )
    rows = rows.exclude(person__guest=True)
    state = SignUp.State
    no_answer = {state.ENTERED, state.OFFERED, state.PENDING, state.DECLINED, state.DOUBLE}
    for home, there, how, lost in rows.values_list("person__place_path", "activity__place_path", "state", "lost"):
        # Who gave up after losing the draw did not get a place; who left otherwise no longer asked for one.
        # An offer is no place until it is taken, and a sign-up that is unchecked, declined or double is no request.
        silent = how in no_answer or (how == state.GONE and not lost)
        yield Observation(home or there, None if silent else int(how == state.IN), silent=silent)


def register_distances() -> None:
    """Register the culture indicators, and attendance at activities as a form of participation."""
    participation.register("culture", _list_attendee_ids)
    came = _("看十二个月的点名，一个人来几次都算一位，算在她住的社区。只点了人头、没有记名字的不算。")
    indicator_definitions.register(
        IndicatorDefinition(
            key="nearby",
            heading="culture",
            lead=True,
            title=_("十分钟里有活动的人家"),
            sentence=_("每 100 户，有 %(n)s 户走十分钟就到得了一个最近办过活动的地方。"),
            of=DOORS,
            silent=_("另有 %(n)s 户算不出来：楼或活动场地还没有标到地图上，社区可以补上。"),
            nobody=_("还没有地图，或者楼和活动场地还没有标上去，算不出来。街道办和社区可以补上。"),
            how=_("按老人的步子沿地图上的路走。只算三个月里真的办了、点过名有人来、场地在地图上的活动。"),
            count=_count_doors_near_activities,
            months=3,
            rows="buildings",
            doors=WHAT_IS_ON,
        ),
        IndicatorDefinition(
            key="came",
            heading="culture",
            title=_("来过活动的人"),
            sentence=_("每 100 位居民，有 %(n)s 位一年里至少来过一次。"),
            of=PEOPLE,
            nobody=_("还没有登记居民。"),
            how=came,
            count=lambda span: participation.count_residents_by_compound(span, _list_attendee_ids(span)),
            caveat=True,
            months=12,
            doors=WHAT_IS_ON,
        ),
        IndicatorDefinition(
            key="came-old",
            heading="culture",
            title=_("来过活动的高龄老人"),
            sentence=_("过了 75 岁的，每 100 位有 %(n)s 位一年里至少来过一次。"),
            of=PEOPLE,
            nobody=_("没有登记过了 75 岁的居民。"),
            how=came,
            count=lambda span: participation.count_residents_by_compound(
                span, _list_attendee_ids(span), older_than=ELDERLY_AGE
            ),
            months=12,
            doors=WHAT_IS_ON,
        ),
        IndicatorDefinition(
            key="places",
            heading="culture",
            title=_("报了名、得到名额的人"),
            sentence=_("名额有限的活动，每 100 位报名的有 %(n)s 位得到了名额。"),
            of=PEOPLE,
            silent=_("另有 %(n)s 位自己退出了，或者还在等抽签、等回话。"),
            nobody=_("没有人报名要过名额。"),
            how=_(
                "一次报名算一位，算在报名截止的那个月。候补轮到了、回话说要的才算得到；没有回话、名额给了下一位的，算没有得到。"
            ),
            count=_list_seat_request_outcomes,
            version=2,  # the first counted an offer as a place
            caveat=True,
            shape=Aggregation.SUMMED,
            doors=WHAT_IS_ON,
        ),
    )
