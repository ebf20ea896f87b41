"""Building a week's opening hours from clauses that open or close days, and rejecting clauses that are in doubt.

A day is a number, from 0 for Monday to 6 for Sunday. A slot is an opening and a closing minute.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from itertools import pairwise

from mulin.core.places.opening_hours import OpeningHours, Slot
from mulin.core.places.opening_hours_parser.days import EVERY_DAY
from mulin.core.places.opening_hours_parser.errors import UnparsableHoursError

_NOON = 12 * 60
_EVENING = 17 * 60
_MORNING_WORD = "上午"
_AFTERNOON_WORD = "下午"
# If more days than this seem to be an exception to the week's hours, the writer probably named the open days.
_MOST_EXCEPTED_DAYS = 4


@dataclass(frozen=True)
class HoursClause:
    """A part of the text that gives hours, such as "Mon-Fri 8-12, 14-17"."""

    days: list[int]  # empty if the clause names none
    slots: set[Slot]
    says_daily: bool  # the days were named by a word such as 每天 (every day)
    mentions_afternoon: bool


class WeekBuilder:
    """The opening hours of the clauses that have been read so far.

    `is_short_form` says that the text is in OpenStreetMap's form, where a later clause replaces an earlier one.
    """

    def __init__(self, *, is_short_form: bool) -> None:
        self._is_short_form = is_short_form

        self.opens_on_holidays = True
        self._slots_by_day: list[set[Slot]] = [set() for _day in EVERY_DAY]
        self._settled_days: set[int] = set()  # the days that a clause has opened or closed
        self._closed_days: set[int] = set()

        self._previous_days: list[int] = []  # the days that the previous clause gave hours to
        self.were_previous_days_assumed = False  # they are the whole week only because no days were named

    def build_opening_hours(self) -> OpeningHours:
        """Return the finished week; reject one that is never open."""
        if not any(self._slots_by_day):
            raise UnparsableHoursError

        sorted_slots_by_day = tuple(tuple(sorted(slots)) for slots in self._slots_by_day)
        return OpeningHours(days=sorted_slots_by_day, holidays=self.opens_on_holidays)

    def list_unsettled_days(self) -> list[int]:
        """Return the days that no clause has opened or closed yet."""
        return [day for day in EVERY_DAY if day not in self._settled_days]

    def add_hours(self, clause: HoursClause) -> None:
        """Give a clause's slots to the days that it means, in addition to their earlier hours or in their place."""
        if not self._is_short_form and _has_overlapping_slots(clause.slots):
            raise UnparsableHoursError
        self._reject_days_meant_for_previous_hours(clause.days)

        meant_days = self._list_meant_days(clause)
        if self._is_addition(clause, meant_days):
            changed_days = meant_days
        else:
            changed_days = self._list_days_to_replace(clause, meant_days)
            self._clear_days(changed_days)
        self._open_days(changed_days, clause.slots)

        if not self._continues_previous_clause(clause):
            self.were_previous_days_assumed = not clause.days
        self._previous_days = changed_days

    def _continues_previous_clause(self, clause: HoursClause) -> bool:
        """Return whether a clause only gives more hours for the same days, as the 14-17 of "Mon 8-12; 14-17" does."""
        return not clause.days and bool(self._previous_days)

    def _list_meant_days(self, clause: HoursClause) -> list[int]:
        """Return the days that a clause is for, without those that an earlier clause has closed."""
        if clause.days:
            meant_days = clause.days
        elif self._continues_previous_clause(clause):
            meant_days = self._previous_days
        elif len(self._closed_days) > _MOST_EXCEPTED_DAYS:
            # In "weekdays, holidays closed, 9-17" the word "closed" is meant for the holidays, but has closed the
            # weekdays too. The hours would go to the weekend, which is the opposite of what the writer means.
            raise UnparsableHoursError
        else:
            meant_days = list(EVERY_DAY)

        open_days = [day for day in meant_days if day not in self._closed_days]
        if not open_days:
            raise UnparsableHoursError
        return open_days

    def _is_addition(self, clause: HoursClause, days: list[int]) -> bool:
        """Return True if a clause adds to these days' hours and False if it replaces them; reject a doubtful case."""
        earlier_slots = {slot for day in days for slot in self._slots_by_day[day]}
        if _overlaps_any(clause.slots, earlier_slots):
            if self._continues_previous_clause(clause):  # "Mon 8-12; 11-17" contradicts itself
                raise UnparsableHoursError
            return False  # "daily 8-20; Sun 9-12"

        if self._is_clearly_additional(clause, days):
            return True

        # In "daily 8-12, Wed 14-17" the second hours may be meant in addition or instead.
        if earlier_slots and not self._is_short_form:
            raise UnparsableHoursError
        return False

    def _is_clearly_additional(self, clause: HoursClause, days: list[int]) -> bool:
        """Return whether slots that overlap no earlier hours are certainly meant in addition to them."""
        is_for_previous_days = not clause.days or set(days) == set(self._previous_days)  # "Mon 8-12; 14-17"
        if is_for_previous_days or clause.says_daily:
            return True
        if clause.mentions_afternoon:  # "daily 8-12; Wed afternoon 2-5"
            return True

        first_start, _first_end = min(clause.slots)
        return not self._is_short_form and first_start >= _EVENING  # "daily 8-12; Wed 19-21"

    def _list_days_to_replace(self, clause: HoursClause, days: list[int]) -> list[int]:
        """Return the days whose hours a clause replaces: in "Sat 9-12; daily 8-17", Saturday keeps its own."""
        if not clause.says_daily:
            return days

        unsettled_days = [day for day in days if day not in self._settled_days]
        return unsettled_days or days

    def limit_previous_hours(self, days: list[int]) -> None:
        """Take back hours that went to the whole week, and give them to the days named after them: "8-17 (Mon-Fri)"."""
        slots = self._slots_by_day[self._previous_days[0]]
        if _has_overlapping_slots(slots):  # "9-17, 10-16 (weekend)"
            raise UnparsableHoursError

        self._clear_days(self._previous_days)
        open_days = [day for day in days if day not in self._closed_days]
        self._open_days(open_days, slots)

        self._previous_days = open_days
        self.were_previous_days_assumed = False

    def close_days(self, days: list[int], *, day_part: str) -> None:
        """Close whole days or, if `day_part` is not empty, that part of one day."""
        # In "Tue-Sun, Wed closed" the open days and the closed day have run into one list, which has Wednesday twice.
        repeats_a_day = len(set(days)) < len(days)
        if repeats_a_day:
            raise UnparsableHoursError
        self._reject_days_meant_for_previous_hours(days)

        if not day_part:
            self._clear_days(days)
            self._settled_days.update(days)
            self._closed_days.update(days)
        elif len(days) == 1:
            self._close_half_day(days[0], day_part)
        else:  # in "Fri afternoon, Sat closed" only the first is a half day
            raise UnparsableHoursError

        self._previous_days = []
        self.were_previous_days_assumed = False

    def _close_half_day(self, day: int, day_part: str) -> None:
        """Close a morning or an afternoon; reject this unless the day has hours, and they pause at noon."""
        slots = self._slots_by_day[day]
        morning_slots = {(start, end) for start, end in slots if start < _NOON}
        runs_through_noon = any(end > _NOON for _start, end in morning_slots)
        if not slots or runs_through_noon:
            raise UnparsableHoursError

        if day_part == _MORNING_WORD:
            self._slots_by_day[day] = slots - morning_slots
        elif day_part == _AFTERNOON_WORD:
            self._slots_by_day[day] = morning_slots
        else:
            raise UnparsableHoursError

    def _reject_days_meant_for_previous_hours(self, days: list[int]) -> None:
        """Reject a clause that names most of the week just after hours that named no days.

        In "9-17 Mon-Fri, holidays closed" the writer means 9-17 on weekdays, but the weekdays have been read as the
        days of the next clause, which would close them.
        """
        if self.were_previous_days_assumed and len(set(days)) > _MOST_EXCEPTED_DAYS:
            raise UnparsableHoursError

    def _open_days(self, days: list[int], slots: set[Slot]) -> None:
        for day in days:
            self._slots_by_day[day] |= slots
            self._settled_days.add(day)

    def _clear_days(self, days: list[int]) -> None:
        for day in days:
            self._slots_by_day[day] = set()
            self._settled_days.discard(day)


def _overlaps_any(slots: set[Slot], other_slots: set[Slot]) -> bool:
    return any(
        start < other_end and other_start < end for other_start, other_end in other_slots for start, end in slots
    )


def _has_overlapping_slots(slots: Iterable[Slot]) -> bool:
    return any(end > next_start for (_start, end), (next_start, _next_end) in pairwise(sorted(slots)))
