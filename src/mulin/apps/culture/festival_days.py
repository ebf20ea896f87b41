"""Detecting the parts of a festival that are still scheduled on a day or at hours the festival has dropped.

A festival is an activity with sub-activities (parts), such as stalls. Each has its own occasions, which are stretches
of time numbered by `order` within their activity. Every change to an occasion is an entry in the register, the
append-only log, and an entry's `seq` is its position there: a lower `seq` happened earlier.
"""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import date, datetime
from functools import partial
from typing import NamedTuple

from mulin.apps.culture.actions.date_notices import list_participants_and_helpers
from mulin.apps.culture.models import Activity, Occasion
from mulin.core.dates import to_local_date
from mulin.core.i18n.date_formats import format_brief_time
from mulin.core.notifications.arrangement_checks import Arrangement, Cause, Obstacle
from mulin.core.notifications.kinds import MessageWording
from mulin.core.notifications.template_fields import ShortMessage
from mulin.core.records.models import SHOWN_PAYLOAD, Entry

SCHEDULE_EVENTS = ("activity_announced", "occasions_added", "occasion_moved", "occasion_cancelled")
Span = tuple[datetime, datetime]


def _get_start_day(span: Span) -> date:
    starts, _ends = span
    return to_local_date(starts)


def _is_time_span_within_hours(span: Span, hours: Iterable[Span]) -> bool:
    """Return whether a time span lies wholly within the given time ranges; true if it ends at or before its start."""
    covered_until, end = span
    for starts, ends in sorted(hours):
        if starts <= covered_until:
            covered_until = max(covered_until, ends)
    return covered_until >= end


class _OccasionHistory:
    """The history of an activity's occasions, replayed from register entries."""

    def __init__(self) -> None:
        self.spans: dict[int, Span] = {}  # by the occasion's `order`; a cancelled one is left out
        self.versions: dict[int, dict[int, Span]] = {}  # `spans` as it stood after each `seq`, oldest first
        self.last_change_seq: dict[int, int] = {}  # by the occasion's `order`
        # For each day left without an occasion: the `seq` of that change, and the `order` of the last one to leave.
        self.given_up: dict[date, tuple[int, int]] = {}

    def set_span(self, order: int, span: Span | None, seq: int) -> None:
        """Record that an occasion was added or moved to `span`, or was cancelled if `span` is None."""
        old_span = self.spans.pop(order, None)
        if span:
            self.spans[order] = span
            self.given_up.pop(_get_start_day(span), None)
        self.versions[seq] = dict(self.spans)
        self.last_change_seq[order] = seq

        if old_span:
            old_day = _get_start_day(old_span)
            if not _select_time_spans_on_day(self.spans, old_day):
                self.given_up[old_day] = seq, order

    def find_hours_as_arranged(self, day: date, seq: int) -> dict[int, Span]:
        """Return the spans, by `order`, that were scheduled on a day when the register entry `seq` was written.

        A part may be put on a day before the festival itself has that day. The first spans that the festival later
        scheduled on it are returned then.
        """
        earlier_versions = [spans for change_seq, spans in self.versions.items() if change_seq < seq]
        spans_in_force = earlier_versions[-1] if earlier_versions else {}
        if hours := _select_time_spans_on_day(spans_in_force, day):
            return hours

        later_versions = [spans for change_seq, spans in self.versions.items() if change_seq >= seq]
        for spans in later_versions:
            if hours := _select_time_spans_on_day(spans, day):
                return hours
        return {}


def _select_time_spans_on_day(spans: Mapping[int, Span], day: date) -> dict[int, Span]:
    return {order: span for order, span in spans.items() if _get_start_day(span) == day}


def _load_occasion_histories(thread_ids: set[int]) -> dict[int, _OccasionHistory]:
    histories: dict[int, _OccasionHistory] = defaultdict(_OccasionHistory)
    entries = Entry.objects.filter(thread__in=thread_ids, verb__in=SCHEDULE_EVENTS).order_by("seq")
    for thread_id, seq, verb, payload in entries.values_list("thread", "seq", "verb", SHOWN_PAYLOAD):
        facts = json.loads(payload)
        if verb == "occasion_cancelled":
            histories[thread_id].set_span(facts["order"], None, seq)
        new_occasions = [facts["occasion"]] if "occasion" in facts else facts.get("occasions", ())
        for order, starts, ends, *_rest in new_occasions:
            histories[thread_id].set_span(order, (datetime.fromisoformat(starts), datetime.fromisoformat(ends)), seq)

    return histories


def _find_disruptive_festival_change(
    festival: _OccasionHistory, occasion: Occasion, arranged_seq: int
) -> tuple[Cause, int] | None:
    """Return the cause and the `order` of the festival's changed occasion, if it dropped time that a part needs.

    `occasion` is the part's, and `arranged_seq` is the register entry that last set its time. Only time that it then
    shared with the festival can be lost. For example, a stall from 8:00 to 12:00 at a festival that opened at 9:00
    is disrupted if the opening moves to 10:00, but never by its hour of setting up.
    """
    day = to_local_date(occasion.starts_at)
    if day in festival.given_up:
        given_up_seq, order = festival.given_up[day]
        was_arranged_before = arranged_seq < given_up_seq
        return (Cause.FESTIVAL_DAY, order) if was_arranged_before else None

    for order, (starts, ends) in festival.find_hours_as_arranged(day, arranged_seq).items():
        # If the two never overlapped, this span ends before it starts, which counts as within any hours.
        overlap = (max(starts, occasion.starts_at), min(ends, occasion.ends_at))
        if not _is_time_span_within_hours(overlap, festival.spans.values()):
            return Cause.FESTIVAL_HOURS, order

    return None


def _build_festival_change_warning(cause: Cause, part: Activity, festival: Activity, when: str) -> Obstacle:
    if cause == Cause.FESTIVAL_DAY:
        news = f"有变动，本项目{when}是否举办尚未确定"
        short = f"{when}可能取消，请先致电"
    else:
        news = f"时间有调整，本项目{when}的具体时间尚未确定"
        short = f"{when}时间未定，请先致电"
    text = f"“{part.title}”：“{festival.title}”{news}。前往前请先致电社区。"
    return Obstacle(cause, MessageWording(text, ShortMessage(short, title=part.title)))


class _Disruption(NamedTuple):
    """An occasion of a part that has lost time through a change to one of the festival's occasions."""

    part_occasion: Occasion
    cause: Cause
    festival_occasion_id: int


class FestivalDays:
    """The coming days of festivals and their sub-activities; `dates` holds every activity's coming dates."""

    def __init__(self, activities: Sequence[Activity], dates: Mapping[int, Sequence[Occasion]]) -> None:
        self.dates = dates
        # Only a part that has a date outside its festival's hours can be affected, so only these histories are loaded.
        thread_ids = set()
        festival_ids = []
        for part in activities:
            if part.parent and self._list_occasions_outside_festival(part, dates[part.pk]):
                thread_ids |= {part.thread_id, part.parent.thread_id}
                festival_ids.append(part.parent.pk)

        self.histories = _load_occasion_histories(thread_ids)
        festival_occasions = Occasion.objects.filter(activity__in=festival_ids)
        self._occasion_ids = {
            (festival_id, order): occasion_id
            for festival_id, order, occasion_id in festival_occasions.values_list("activity", "order", "pk")
        }

    def _list_occasions_outside_festival(self, part: Activity, occasions: Sequence[Occasion]) -> list[Occasion]:
        hours = [(occasion.starts_at, occasion.ends_at) for occasion in self.dates.get(part.parent_id or 0, ())]
        return [
            occasion
            for occasion in occasions
            if not _is_time_span_within_hours((occasion.starts_at, occasion.ends_at), hours)
        ]

    def _list_disruptions(self, part: Activity, festival: Activity, occasions: Sequence[Occasion]) -> list[_Disruption]:
        disruptions = []
        for occasion in self._list_occasions_outside_festival(part, occasions):
            arranged_seq = self.histories[part.thread_id].last_change_seq.get(occasion.order, 0)
            change = _find_disruptive_festival_change(self.histories[festival.thread_id], occasion, arranged_seq)
            if change:
                cause, festival_order = change
                disruptions.append(_Disruption(occasion, cause, self._occasion_ids[festival.pk, festival_order]))
        return disruptions

    def list_arrangements(self, whole: Arrangement, part: Activity, now: datetime) -> Iterator[Arrangement]:
        """Yield one `Arrangement` for each coming day of a festival's part; nothing if `part` is in no festival.

        An arrangement is something that people were promised, here that the part takes place on that day. While it has
        an `obstacle`, its `people` are warned, and they get the `all_clear` message once the obstacle is gone. `whole`
        is an arrangement for the part as a whole, from which the title, place and links are copied.

        `rests_on` names the rows that it depends on, so that staff who change one of them are warned of the effect.
        """
        festival = part.parent
        if festival is None:
            return

        for day in dict.fromkeys(to_local_date(occasion.starts_at) for occasion in self.dates[part.pk]):
            part_occasions = [occasion for occasion in self.dates[part.pk] if to_local_date(occasion.starts_at) == day]
            disruptions = self._list_disruptions(part, festival, part_occasions)
            when = format_brief_time(day)

            obstacle = None
            affected_occasions = part_occasions
            if disruptions:
                # A day has one warning, worded for its last disruption. Only the disrupted occasions' people get it.
                obstacle = _build_festival_change_warning(disruptions[-1].cause, part, festival, when)
                affected_occasions = [disruption.part_occasion for disruption in disruptions]

            # The part depends on the festival's occasions of that day, and on any whose change has disrupted it,
            # which may have been cancelled or moved to another day.
            festival_occasion_ids = [
                occasion.pk for occasion in self.dates.get(festival.pk, ()) if to_local_date(occasion.starts_at) == day
            ]
            festival_occasion_ids += [disruption.festival_occasion_id for disruption in disruptions]

            yield replace(
                whole,
                key=f"{part.number}/festival/{day}",
                day=day,
                rests_on={(Occasion, occasion_id) for occasion_id in festival_occasion_ids},
                obstacle=obstacle,
                people=partial(list_participants_and_helpers, part, affected_occasions, now),
                all_clear=MessageWording(
                    f"“{part.title}”：{when}照常举办，请按最新通知的时间参加。",
                    ShortMessage(f"{when}照常举办", title=part.title),
                ),
            )
