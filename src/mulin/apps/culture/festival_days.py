"""Watching the parts of a festival: a part is left behind if the festival gives up its day after it was arranged."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import date, datetime
from functools import partial

from mulin.apps.culture.actions.date_notices import list_expected_people
from mulin.apps.culture.models import Activity, Occasion
from mulin.core.notifications.arrangement_checks import LEFT_BEHIND, Arrangement, Obstacle
from mulin.core.notifications.kinds import MessageWording
from mulin.core.notifications.template_fields import ShortMessage, format_brief_time
from mulin.core.records.days import to_local_date
from mulin.core.records.models import Entry

VERBS = ("activity_announced", "occasions_added", "occasion_moved", "occasion_cancelled")


class _History:
    """The days of an activity's occasions, replayed from its entries; `seq` is an entry's place in the register."""

    def __init__(self) -> None:
        self.days: dict[int, date | None] = {}  # by occasion; None if it is cancelled
        self.arranged: dict[int, int] = {}  # the `seq` of each occasion's last change
        self.given_up: dict[date, tuple[int, int]] = {}  # the `seq`, and the occasion that was the last to leave

    def set_day(self, order: int, day: date | None, seq: int) -> None:
        """Record that an occasion was added, moved or cancelled."""
        before, self.days[order], self.arranged[order] = self.days.get(order), day, seq
        if day:
            self.given_up.pop(day, None)
        if before and before not in self.days.values():
            self.given_up[before] = seq, order


def _read_histories(threads: set[int]) -> dict[int, _History]:
    found: dict[int, _History] = defaultdict(_History)
    entries = Entry.objects.filter(thread__in=threads, verb__in=VERBS).order_by("seq")
    for thread, seq, verb, payload in entries.values_list("thread", "seq", "verb", "payload"):
        fact = json.loads(payload)
        if verb == "occasion_cancelled":
            found[thread].set_day(fact["order"], None, seq)
        for order, starts, *_rest in [fact["occasion"]] if "occasion" in fact else fact.get("occasions", ()):
            found[thread].set_day(order, to_local_date(datetime.fromisoformat(starts)), seq)
    return found


class FestivalDays:
    """The coming days of festivals and their parts; `dates` holds the coming occasions of every activity."""

    def __init__(self, activities: Sequence[Activity], dates: Mapping[int, Sequence[Occasion]]) -> None:
        self.dates = dates
        apart = [
            (part, part.parent)
            for part in activities
            if part.parent and not all(self._find_around(part, to_local_date(row.starts_at)) for row in dates[part.pk])
        ]
        self.histories = _read_histories({one.thread_id for pair in apart for one in pair})
        rows = Occasion.objects.filter(activity__in=[festival.pk for _part, festival in apart])
        self.keys = {(activity, order): key for activity, order, key in rows.values_list("activity", "order", "pk")}

    def _find_around(self, part: Activity, day: date) -> list[Occasion]:
        return [row for row in self.dates.get(part.parent_id or 0, ()) if to_local_date(row.starts_at) == day]

    def list_arrangements(self, whole: Arrangement, part: Activity, now: datetime) -> Iterator[Arrangement]:
        """Yield an arrangement for each coming day of a part, and nothing for an activity that is no part."""
        if (festival := part.parent) is None:
            return
        for day in dict.fromkeys(to_local_date(row.starts_at) for row in self.dates[part.pk]):
            own = [row for row in self.dates[part.pk] if to_local_date(row.starts_at) == day]
            rests_on, obstacle, when = [row.pk for row in self._find_around(part, day)], None, format_brief_time(day)
            seq, order = (0, 0) if rests_on else self.histories[festival.thread_id].given_up.get(day, (0, 0))
            if seq and any(self.histories[part.thread_id].arranged.get(row.order, 0) < seq for row in own):
                text = f"“{part.title}”：“{festival.title}”有变动，{when}这一项办不办还没有定。去以前请先打电话问社区。"
                short = ShortMessage(f"{when}可能不办，请先打电话", title=part.title)
                rests_on, obstacle = [self.keys[festival.pk, order]], Obstacle(LEFT_BEHIND, MessageWording(text, short))
            yield replace(
                whole,
                key=f"{part.number}/festival/{day}",
                day=day,
                rests_on={(Occasion, key) for key in rests_on},
                obstacle=obstacle,
                people=partial(list_expected_people, part, own, now),
                all_clear=MessageWording(
                    f"“{part.title}”：{when}照常办，请按最近通知的时间来。",
                    ShortMessage(f"{when}照常办", title=part.title),
                ),
            )
