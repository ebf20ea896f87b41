"""The monthly indicators of care for the vulnerable (弱势关爱) and of contact with households (组织渗透).

Each `_measure_` function gives an `Observation` for each household or pair. Its `good` is 1 or 0, a number of
minutes, or None if it is left out of the figure. The `silent` ones are counted in a sentence of their own.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator
from datetime import date, datetime, timedelta
from typing import NamedTuple

from django.db.models import Min, Q, QuerySet
from django.utils.translation import gettext_lazy as _

from mulin.apps.care.models import Ask, Assessment, Contact, Pair, Visit
from mulin.apps.care.models.pairing import ENTERED
from mulin.apps.care.policies import CARE_PERMISSION
from mulin.apps.care.queries import contacts
from mulin.apps.care.queries.walking_times import (
    TOO_FAR_S,
    compute_walk_seconds,
    get_building_path,
    list_unmapped_buildings,
)
from mulin.apps.care.rules.codes import VISIT_INTERVALS
from mulin.apps.care.rules.due import FIRST_DAYS, compute_first_visit_due
from mulin.core.dates import to_local_date
from mulin.core.people import participation
from mulin.core.people.participation import get_home_at_end
from mulin.core.people.queries.act_places import Act, locate_acts
from mulin.core.people.rules.presence import build_presence_filter
from mulin.core.places.doors import group_doors_by_building
from mulin.core.places.drawn_map import is_estimated
from mulin.core.places.past_communities import LaterMoves
from mulin.core.places.walk_time import WalkTime
from mulin.core.records import indicator_definitions
from mulin.core.records.indicator_definitions import (
    DOORS,
    Aggregation,
    EstimateWording,
    IndicatorDefinition,
    IndicatorLink,
    MonthRange,
    Observation,
)

URGENT_RISK = 3  # of `codes.RISKS`, and above
CONTACTS_LINK = IndicatorLink(_("查看联系人"), "care:near", query="community={code}")
UNPAIRED_LINKS = (IndicatorLink(_("查看未结对家庭"), "care:desk", CARE_PERMISSION), CONTACTS_LINK)


def _build_not_ended_at_filter(at: datetime) -> Q:
    """Return a filter for care rows that had not ended, of residents who had not left, at a given moment."""
    day = to_local_date(at)
    return (Q(ended_at=None) | Q(ended_at__gte=at)) & (Q(person__left_on=None) | Q(person__left_on__gte=day))


def _select_pairs_at_period_end(span: MonthRange) -> QuerySet[Pair]:
    """Return the care pairs active at a period's end, except substitutes' pairs, which add no household."""
    return Pair.objects.filter(_build_not_ended_at_filter(span.end), began_at__lt=span.end, covers=None).order_by("pk")


class _PairWalk(NamedTuple):
    """A pair's resident and place path, with the helper's walking time and whether that is only estimated."""

    person_id: int
    path: str
    seconds: int
    is_guessed: bool


def _list_pair_walking_times(span: MonthRange) -> list[_PairWalk]:
    """Return the walk of each pair at a period's end; they are loaded once for all indicators."""

    def load_walks() -> list[_PairWalk]:
        rows = _select_pairs_at_period_end(span).values_list("person", "person__place_path", "walk", "walk_guessed")
        return [_PairWalk(pk, get_home_at_end(span, pk, path), walk, is_guessed) for pk, path, walk, is_guessed in rows]

    return span.memoize("pairs", load_walks)


def _select_assessments_current_at_time(at: datetime) -> QuerySet[Assessment]:
    """Return the needs assessments current at a moment; expired ones count, because the need remains."""
    return Assessment.objects.filter(_build_not_ended_at_filter(at), assessed_on__lt=to_local_date(at)).order_by("pk")


def _measure_urgent_households_paired(span: MonthRange) -> Iterator[Observation]:
    """Yield whether each household that is urgent at the period's end has a helper.

    A household that was urgent at the start but no longer at the end drops out of the figure, and is reported as
    `silent`. That is only done for residents who still lived here, so a move or a death is not reported.
    """
    paired_ids = {walk.person_id for walk in _list_pair_walking_times(span)}
    start_assessments = _select_assessments_current_at_time(span.start).filter(
        build_presence_filter(span.last, "person"), risk__gte=URGENT_RISK
    )
    urgent_at_start = dict(start_assessments.values_list("person", "person__place_path"))
    end_assessments = _select_assessments_current_at_time(span.end).filter(risk__gte=URGENT_RISK)
    urgent_at_end = dict(end_assessments.values_list("person", "person__place_path"))

    for person_id, path in urgent_at_end.items():
        yield Observation(get_home_at_end(span, person_id, path), good=int(person_id in paired_ids))
    for person_id, path in urgent_at_start.items():
        if person_id not in urgent_at_end:
            yield Observation(get_home_at_end(span, person_id, path), good=None, silent=True)


def _were_visits_on_time(first_due: date, interval: int, visit_days: Iterable[date], span: MonthRange) -> bool:
    """Return whether no visit within a period was late and none was due at its end; `interval` is in days."""
    due_on = first_due
    for day in visit_days:
        if day > due_on and day >= span.first:
            return False
        due_on = day + timedelta(days=interval)
    return due_on > span.last


def _load_visit_days(span: MonthRange) -> tuple[dict[int, list[date]], dict[int, list[date]]]:
    """Return, by resident, the days of all reported visits and those of the confirmed ones among them.

    They begin one longest interval before the period, as an earlier visit decides when the next is due.
    """
    visits = Visit.objects.filter(
        state__in=[Visit.State.ENDED, Visit.State.CONFIRMED],
        ended_at__gte=span.start - timedelta(days=max(VISIT_INTERVALS)),
        ended_at__lt=span.end,
    )

    reported_days = defaultdict[int, list[date]](list)
    confirmed_days = defaultdict[int, list[date]](list)
    for person_id, ended_at, state in visits.order_by("ended_at").values_list("pair__person", "ended_at", "state"):
        day = to_local_date(ended_at or span.end)  # never None after the filter; the fallback is for the type checker
        reported_days[person_id].append(day)
        if state == Visit.State.CONFIRMED:
            confirmed_days[person_id].append(day)
    return reported_days, confirmed_days


def _measure_visits_on_time(span: MonthRange) -> Iterator[Observation]:
    """Yield whether each paired household was visited on time.

    A visit is first reported, and later confirmed by a third person. Only confirmed visits count. A household that
    would be on time if its unconfirmed visits counted too is a failure, and is also reported as `silent`.

    The schedule belongs to the household: it starts with its first pair ever, and a new helper does not restart it.
    """
    interval_by_person = dict(_select_assessments_current_at_time(span.end).values_list("person", "every"))
    first_began_at = dict(
        Pair.objects.filter(began_at__lt=span.end).values_list("person").annotate(first=Min("began_at"))
    )
    entered_pairs = Pair.objects.filter(ENTERED).values_list("person", "began_at", "made_at")
    entering_times = {(person_id, began_at): made_at for person_id, began_at, made_at in entered_pairs}
    reported_days, confirmed_days = _load_visit_days(span)
    default_interval = FIRST_DAYS  # a household without a current assessment counts as due every week

    path_by_person = {walk.person_id: walk.path for walk in _list_pair_walking_times(span)}
    for person_id, path in path_by_person.items():
        began_on = to_local_date(first_began_at[person_id])
        interval = interval_by_person.get(person_id, default_interval)
        first_due = compute_first_visit_due(began_on, interval)
        if entered_at := entering_times.get((person_id, first_began_at[person_id])):  # earlier visits are not known
            first_due = to_local_date(entered_at) + timedelta(days=interval)

        is_first_visit_ahead = first_due > span.last
        if is_first_visit_ahead and not reported_days[person_id]:
            continue

        has_confirmed_visit = bool(confirmed_days[person_id])
        if has_confirmed_visit and _were_visits_on_time(first_due, interval, confirmed_days[person_id], span):
            yield Observation(path, good=1)
        else:
            are_reported_on_time = _were_visits_on_time(first_due, interval, reported_days[person_id], span)
            yield Observation(path, good=0, silent=are_reported_on_time)


def _measure_walking_times(span: MonthRange) -> Iterator[Observation]:
    walks = _list_pair_walking_times(span)
    estimated = is_estimated()  # then the figure is the top of the range
    for walk in walks:
        if not walk.is_guessed:
            yield Observation(walk.path, WalkTime(walk.seconds, estimated).longest)
    if any(walk.is_guessed for walk in walks):
        yield from _remeasure_estimated_walking_times(span, estimated=estimated)


def _remeasure_estimated_walking_times(span: MonthRange, *, estimated: bool) -> Iterator[Observation]:
    """Yield mapped walking times for pairs whose walk was only estimated, once both buildings are on the map."""
    guessed_pairs = _select_pairs_at_period_end(span).filter(walk_guessed=True).values_list("person", "helper__person")
    sides = [(Act(resident, span.last), Act(helper, span.last)) for resident, helper in guessed_pairs]
    homes = locate_acts([side for pair in sides for side in pair])
    routes = [
        (homes[resident].path, get_building_path(homes[resident]), get_building_path(homes[helper]))
        for resident, helper in sides
    ]
    buildings = {path for _door, *route_ends in routes for path in route_ends}

    last_moment = span.end - timedelta(seconds=1)
    mapped_buildings = sorted(buildings - list_unmapped_buildings(buildings, last_moment))
    index_by_building = {path: index for index, path in enumerate(mapped_buildings)}
    seconds_table = compute_walk_seconds(mapped_buildings, mapped_buildings, last_moment)

    for door, resident_building, helper_building in routes:
        if resident_building in index_by_building and helper_building in index_by_building:
            walk_seconds = int(seconds_table[index_by_building[resident_building], index_by_building[helper_building]])
            if walk_seconds < 0:  # beyond the distance that is searched
                walk_seconds = TOO_FAR_S
            yield Observation(door, WalkTime(walk_seconds, estimated).longest)
        else:
            yield Observation(door, good=None, silent=True)


def _map_households_to_timely_answer(span: MonthRange) -> dict[str, bool]:
    """Return, for each household that asked for contact, whether it was always answered within a day."""
    asks = Ask.objects.filter(asked_at__range=(span.end - contacts.MEASURED_PERIOD, span.end))
    rows = list(asks.values_list("person", "asked_at", "answered_at"))
    acts = [Act(person_id, to_local_date(asked_at)) for person_id, asked_at, _answered_at in rows]
    homes = locate_acts(acts)

    is_timely_by_path: dict[str, bool] = {}
    for act, (_person_id, asked_at, answered_at) in zip(acts, rows, strict=True):
        # An open request that is less than a day old is not late yet, so it does not count.
        if answered_at is None and span.end - asked_at <= contacts.ANSWER_DEADLINE:
            continue

        path = homes[act].path
        is_timely = answered_at is not None and answered_at - asked_at <= contacts.ANSWER_DEADLINE
        is_timely_by_path[path] = is_timely_by_path.get(path, True) and is_timely
    return is_timely_by_path


def _count_households_by_answer_speed(span: MonthRange, covered_paths: tuple[str, ...]) -> Counter[Observation]:
    """Count households by whether their contact requests were answered in time.

    `covered_paths` are the paths of the places that have a contact person. A door's path begins with the path of
    every place above it. A household that never asked is left out of the figure if it is covered, and fails if not.
    """
    is_timely_by_path = span.memoize("asking", lambda: _map_households_to_timely_answer(span))
    counts = Counter(Observation(path, good=int(is_timely)) for path, is_timely in is_timely_by_path.items())
    for building, doors in group_doors_by_building(span).items():
        never_asked_doors = [door for door in doors if door not in is_timely_by_path]
        if building.startswith(covered_paths):  # a shortcut that saves testing each door
            covered_count = len(never_asked_doors)
        else:
            covered_count = sum(door.startswith(covered_paths) for door in never_asked_doors)
        counts[Observation(building, good=None, silent=True)] += covered_count
        counts[Observation(building, good=0)] += len(never_asked_doors) - covered_count
    return +counts  # unary plus drops the zero counts


def _measure_contact_coverage(span: MonthRange) -> Counter[Observation]:
    """Count households for the indicator of timely answers from contacts; having no contact is a failure."""
    current_contacts = Contact.objects.filter(Q(ends_on=None) | Q(ends_on__gt=span.last), starts_on__lte=span.last)
    former_paths = LaterMoves(span.last).map_former_paths(Contact)
    covered_paths = tuple({former_paths.get(pk, path) for pk, path in current_contacts.values_list("pk", "place_path")})
    return _count_households_by_answer_speed(span, covered_paths)


def _measure_contact_requests_answered(span: MonthRange) -> Counter[Observation]:
    return _count_households_by_answer_speed(span, covered_paths=("",))  # every path begins with ""


def _list_active_helper_ids(span: MonthRange) -> Iterable[int]:
    visits = Visit.objects.filter(**span.build_range_lookups("ended_at"), state=Visit.State.CONFIRMED)
    return visits.values_list("pair__helper__person", flat=True).distinct()


def register_distances() -> None:
    """Register the care app's public indicators, and count its helpers as participating residents."""
    participation.register("care", _list_active_helper_ids)
    indicator_definitions.register(
        IndicatorDefinition(
            key="helped",
            heading="care",
            lead=True,
            title=_("重点家庭结对率"),
            sentence=_("最需要照顾的家庭中，每 100 户有 %(n)s 户已结对。"),
            of=DOORS,
            silent=_("另有 %(n)s 户月初是重点家庭，月底已不是，未计入。"),
            nobody=_("暂无登记的重点家庭。"),
            how=_("统计评估为“特别关注”和“高度关注”的家庭，一份评估计一户，含已过期的评估。双方同意后才算结对。"),
            count=_measure_urgent_households_paired,
            doors=UNPAIRED_LINKS,
        ),
        IndicatorDefinition(
            key="visited",
            heading="care",
            title=_("按时走访率"),
            sentence=_("已结对的家庭中，每 100 户有 %(n)s 户全月都得到按时走访。"),
            of=DOORS,
            silent=_("另有 %(n)s 户登记为按时走访，但尚未核实，暂不算作按时。"),
            nobody=_("暂无到期的走访。"),
            how=_("按时是指首次走访在一周以内，此后每次间隔不超过约定天数。只统计见到本人且经他人核实的走访。"),
            count=_measure_visits_on_time,
            caveat=True,
            doors=UNPAIRED_LINKS,
        ),
        IndicatorDefinition(
            key="walk",
            heading="care",
            title=_("帮扶人上门步行时间"),
            sentence=_("半数以上的帮扶人步行上门不超过 %(n)s 分钟。"),
            of=_("共 %(n)s 对。"),
            silent=_("另有 %(n)s 对因楼栋未在地图上标注而无法计算，可由社区补标。"),
            nobody=_("暂无结对，或楼栋尚未在地图上标注。"),
            how=_("按成年人步速沿地图道路计算两幢楼之间的步行时间，取中位数。未在地图上标注的楼栋不计入。"),
            estimate=EstimateWording(
                title=_("帮扶人上门步行时间（估计）"),
                sentence=_("半数以上的帮扶人步行上门估计不超过 %(n)s 分钟。"),
                how=_("按成年人步速和社区标注的围墙、出入口估计，未实地测量，取估计上限的中位数。未标注的楼栋不计入。"),
            ),
            count=_measure_walking_times,
            version=2,  # version 1 guessed from addresses where a building was not on the map
            shape=Aggregation.MEDIAN,
            recounted=False,  # a pair's walk is measured anew when either moves
            doors=UNPAIRED_LINKS,
        ),
        IndicatorDefinition(
            key="contact",
            heading="contact",
            lead=True,
            title=_("有联系人且一天内获回复的家庭"),
            sentence=_("找过联系人或没有联系人的家庭中，每 100 户有 %(n)s 户每次都在一天内得到回复。"),
            of=DOORS,
            silent=_("另有 %(n)s 户有联系人，但没有要求过回电，未计入。"),
            nobody=_("暂无居民要求回电。"),
            how=_("按截至月底近九十天的回电记录逐户统计，没有联系人的家庭算作未获回复。回复情况由工作人员自行登记。"),
            unrecorded=_("暂无居民要求回电。"),
            evidence="contact-asked",
            count=_measure_contact_coverage,
            months=3,
            version=2,  # version 1 let one answer count for all of a contact's doors
            doors=(IndicatorLink(_("查看缺少联系人的区域"), "care:contacts", CARE_PERMISSION), CONTACTS_LINK),
        ),
        IndicatorDefinition(
            key="contact-asked",
            heading="contact",
            title=_("要求回电后一天内获回复的家庭"),
            sentence=_("找过联系人的家庭中，每 100 户有 %(n)s 户每次都在一天内得到回复。"),
            of=DOORS,
            silent=_("另有 %(n)s 户未联系过。"),
            nobody=_("暂无居民要求回电。"),
            how=_("只统计截至月底九十天内要求过回电的家庭，不代表其他家庭的情况。"),
            count=_measure_contact_requests_answered,
            caveat=True,
            months=3,
            doors=(CONTACTS_LINK,),
        ),
    )
