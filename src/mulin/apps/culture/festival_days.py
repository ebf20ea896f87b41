"""Detecting the parts of a festival that are still scheduled on a day or at hours the festival has dropped."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import date, datetime
from functools import partial

from mulin.apps.culture.actions.date_notices import list_participants_and_helpers
from mulin.apps.culture.models import Activity, Occasion
from mulin.core.dates import to_local_date
from mulin.core.notifications.arrangement_checks import Arrangement, Cause, Obstacle
from mulin.core.notifications.kinds import MessageWording
from mulin.core.notifications.template_fields import ShortMessage, format_brief_time
from mulin.core.records.models import SHOWN_PAYLOAD, Entry

SCHEDULE_EVENTS = ("activity_announced", "occasions_added", "occasion_moved", "occasion_cancelled")
Span = tuple[datetime, datetime]


def _get_start_day(span: Span) -> date:
    starts, _ends = span
    return to_local_date(starts)


def _is_time_span_within_hours(span: Span, hours: Iterable[Span]) -> bool:
    """Return whether a time span lies wholly within the given time ranges; true for an empty span."""
    covered_until, end = span
    for starts, ends in sorted(hours):
        if starts <= covered_until:
            covered_until = max(covered_until, ends)
    return covered_until >= end


class _OccasionHistory:
    """The history of an activity's dates, replayed from register entries; `seq` is an entry's position."""

    def __init__(self) -> None:
        self.spans: dict[int, Span] = {}  # by occasion; a cancelled one is left out
        self.versions: dict[int, dict[int, Span]] = {}  # `spans` as it stood after each `seq`
        self.last_change_seq: dict[int, int] = {}  # by occasion
        # Days left without an occasion: the `seq`, and the last occasion to leave.
        self.given_up: dict[date, tuple[int, int]] = {}

    def set_span(self, order: int, span: Span | None, seq: int) -> None:
        """Record that one of the activity's dates was added, moved or cancelled."""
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
        """Return a day's scheduled hours as of register entry `seq` or, if it had none, as first scheduled later."""
        version_in_force = max((version_seq for version_seq in self.versions if version_seq < seq), default=0)
        for version_seq, spans in self.versions.items():  # oldest first
            if version_seq < version_in_force:
                continue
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
    """Return the cause and the festival's date if a festival dropped hours that a sub-activity needs.

    Time that lay outside the festival from the start, such as setting up or a dinner afterwards, is no loss.
    """
    day = to_local_date(occasion.starts_at)
    if day in festival.given_up:
        given_up_seq, order = festival.given_up[day]
        was_arranged_before = arranged_seq < given_up_seq
        return (Cause.FESTIVAL_DAY, order) if was_arranged_before else None

    for order, (starts, ends) in festival.find_hours_as_arranged(day, arranged_seq).items():
        overlap = (max(starts, occasion.starts_at), min(ends, occasion.ends_at))
        if not _is_time_span_within_hours(overlap, festival.spans.values()):
            return Cause.FESTIVAL_HOURS, order

    return None


def _build_festival_change_warning(cause: Cause, part: Activity, festival: Activity, when: str) -> Obstacle:
    if cause == Cause.FESTIVAL_DAY:
        news = f"有变动，{when}的本项目是否举办尚未确定"
        short = f"{when}可能取消，请先致电"
    else:
        news = f"时间有调整，{when}的本项目具体时间尚未确定"
        short = f"{when}时间未定，请先致电"
    text = f"“{part.title}”：“{festival.title}”{news}。前往前请先致电社区。"
    return Obstacle(cause, MessageWording(text, ShortMessage(short, title=part.title)))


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

    def list_arrangements(self, whole: Arrangement, part: Activity, now: datetime) -> Iterator[Arrangement]:
        """Yield, for each coming day of a festival's sub-activity, its dependence on the festival; else nothing.

        Each is a copy of `whole` for one day, with an obstacle if the festival has dropped time that the part needs.
        """
        festival = part.parent
        if festival is None:
            return

        for day in dict.fromkeys(to_local_date(occasion.starts_at) for occasion in self.dates[part.pk]):
            part_occasions = [occasion for occasion in self.dates[part.pk] if to_local_date(occasion.starts_at) == day]
            festival_occasion_ids = [
                occasion.pk for occasion in self.dates.get(festival.pk, ()) if to_local_date(occasion.starts_at) == day
            ]
            obstacle = None
            stranded_occasions = []
            when = format_brief_time(day)
            for occasion in self._list_occasions_outside_festival(part, part_occasions):
                arranged_seq = self.histories[part.thread_id].last_change_seq.get(occasion.order, 0)
                loss = _find_disruptive_festival_change(self.histories[festival.thread_id], occasion, arranged_seq)
                if loss:
                    cause, festival_order = loss
                    obstacle = _build_festival_change_warning(cause, part, festival, when)
                    festival_occasion_ids.append(self._occasion_ids[festival.pk, festival_order])
                    stranded_occasions.append(occasion)

            yield replace(
                whole,
                key=f"{part.number}/festival/{day}",
                day=day,
                rests_on={(Occasion, occasion_id) for occasion_id in festival_occasion_ids},
                obstacle=obstacle,
                people=partial(list_participants_and_helpers, part, stranded_occasions or part_occasions, now),
                all_clear=MessageWording(
                    f"“{part.title}”：{when}照常举办，请按最新通知的时间参加。",
                    ShortMessage(f"{when}照常举办", title=part.title),
                ),
            )
