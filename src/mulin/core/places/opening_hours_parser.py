"""Parsing opening hours as people, lists and maps write them: `周一至周五 8点到17点，节假日休息`."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Iterable, Iterator
from datetime import timedelta
from functools import lru_cache
from itertools import pairwise

from django.utils.translation import gettext as _

from mulin.core.i18n.language import is_english_active
from mulin.core.parsing import (
    DAY_PART_PATTERN,
    ParsedTime,
    build_invalid_input_refusal,
    convert_chinese_numerals,
    match_time_of_day,
)
from mulin.core.places.opening_hours import (
    DAY,
    SHORT,
    OpeningHours,
    Slot,
    describe_opening_hours,
    is_probable_am_pm_mistake,
)
from mulin.core.refusals import Refusal

NOON = DAY // 2
_HALF_DAY = 12 * 60  # minutes, as a duration
EVENING = 17 * 60
LONGEST = 600  # characters; the short form of a week with other hours on every day fits
# 5:30-11:00 can only be a morning; 2:00-4:00 and 6:00-9:00 need not be
EARLIEST = 5 * 60
LATE_MORNING = 11 * 60
# Hours that name no days are for the whole week, less the days that are said to be closed. If more days than this seem
# to be closed, the writer probably named the open days, and the text is refused.
MOST_EXCEPTED = 4
# From a day's English abbreviation, Chinese numeral or digit to its number; Monday is 0, and 日 and 天 are both Sunday.
_DAYS = (
    {name.lower(): number for number, name in enumerate(SHORT)}
    | {sign: min(number, 6) for number, sign in enumerate("一二三四五六日天")}
    | {str(number + 1): number for number in range(7)}
)
_DAY_SETS = dict.fromkeys(("每天", "每日", "天天", "全年无休", "全年", "every day", "daily"), range(7)) | {
    "工作日": range(5),
    "法定工作日": range(5),
    "周末": range(5, 7),
    "双休日": range(5, 7),
}
_PUNCTUATION = str.maketrans({"、": ",", "。": ";", "\n": ";"})
_BLANK_BEFORE_HOUR_WORD = re.compile(r"(?<=\d)\s+(?=[点时])")  # 20 点
_CHINESE_TIME_NUMERAL = re.compile(r"(?<![周期拜])[零一二两三四五六七八九十]{1,3}(?=点|时|分|刻|小时)")  # 八 in 八点
_IDIOM = re.compile(r"[早朝]([五六七八九十\d])晚([四五六七八九十\d]|10)(?![\d:点时.一二])")  # 朝九晚五
_NUMBERED_DAYS = re.compile(r"((?:周|星期)[1-7][-–—~到至])(?=[1-7](?![\d:点时.]))")  # 周1-5
_SHORT_FORM = re.compile(r"(?:mo|tu|we|th|fr|sa|su)\b[ -~]*", re.IGNORECASE)  # Mo-Fr 08:00-17:00
_MEALS = {"早餐": "上午", "晚餐": "下午"}
# The name of the group that matches is the token's kind:
#   pause    a break (午休)                        through  no break (不午休); ignored
#   closed   休息, off                             open     照常开放
#   holiday  public holidays (节假日)              whole    all day (24小时)
#   rest     the days not yet named (其余时间)     set      several days in one word (工作日)
#   half     a part of the day (下午)              next     on the following day (次日)
#   but      the start of an exception (除)        time     8:30, 8点半, 8pm, 0830, or the 8 of 8-17
#   day      周一, Monday                          to       the sign of a range
#   end      a semicolon or closing bracket        aside    an opening bracket
#   skip     blanks and filler words; ignored
_TOKEN = re.compile(
    r"(?P<pause>午休)|(?P<through>中午不休息?|不午休|午餐|中餐)"
    r"|(?P<closed>(?:休息|休馆|闭馆|关门|关闭|停业|除外|外|不开放|不营业|不办公|不上班|不开门|不开|off|closed)(?! on)"
    r"|closed on public holidays)"
    r"|(?P<open>照常(?:开放|营业)?|不休息?|正常(?:开放|营业))"
    r"|(?P<holiday>ph|(?:法定|国家)?(?:节?假日|节日))"
    r"|(?P<whole>24/7|24小时|全天候?|day and night|24 hours)"
    r"|(?P<rest>(?:其余|其他)(?:时间|日子|每天)?)"
    r"|(?P<set>每天|每日|天天|全年无休|全年|(?:法定)?工作日|周末|双休日|every day|daily)"
    rf"|(?P<half>早餐|晚餐|(?!am|pm|[早晚](?![\d上晨间]))(?:{DAY_PART_PATTERN}))"
    r"|(?P<next>次日|第二天|next day)"
    r"|(?P<but>除了?)"
    r"|(?P<time>\d{1,2}(?:[:点时.](?:[0-5]\d分?|半|[13]刻)|点|时)?(?: ?[ap]m)"
    r"|\d{1,2}(?:[:点时.](?:[0-5]\d分?|半|[13]刻)|点钟?|时)(?!\d)"
    r"|\d{1,2}(?=\s*(?:[-–—~到至,;()周]|星期|礼拜|[上下]午|晚上|$))"
    r"|(?:[01]\d|2[0-4])[0-5]\d(?!\d))"
    r"|(?P<day>(?:每?周|星期|礼拜)(?:[一二三四五六日天]|[1-7](?![\d:点时.]))|[一二三四五六日天]|"
    r"(?:mon?|tue?|wed?|thu?|fri?|sat?|sun?|(?:mon|tues|wednes|thurs|fri|satur|sun)day)(?![a-z]))"
    r"|(?P<to>[-–—~～到至]|to)|(?P<end>[;)])|(?P<aside>\()|(?P<skip>[\s,:和及]+|每?逢(?=周|星期|礼拜)|开放|营业|开门|办公|上班|时间)"
)
_NEXT_DAY_WORDS = {"次日", "第二天", "next day"}
_ALL_DAY_WORDS = {"24/7", "24小时", "全天", "全天候", "day and night", "24 hours"}


class _UnparsableHours(Exception):  # noqa: N818 - named by what it is
    """Raised when a word of the opening hours, or its position, cannot be understood."""


class _AmbiguousTime(_UnparsableHours):
    """Raised when a time may be in the morning or in the afternoon."""


class _HoursParser:
    """The state of parsing opening hours: days that await their times, and times not yet assigned.

    The text is a series of rules, each with days and time slots. Tokens are collected until the next rule begins or a
    clause ends; then the rule is written into `week`.

    The `short_form`, which is stored and which maps use, has a 24-hour clock, so no time is ambiguous.
    """

    def __init__(self, *, short_form: bool) -> None:
        self.short_form = short_form

        # The result so far.
        self.week: list[set[Slot]] = [set() for _day in range(7)]
        self.named_days: set[int] = set()
        self.closed_days: set[int] = set()
        self.opens_on_holidays = True

        # The rule that is being read.
        self.days: list[int] = []
        self.times: list[int] = []  # minutes of the day: opening, closing, opening, …
        self.is_afternoon = False  # `times` were said to be in the afternoon
        self.is_daily = False  # `days` were called 每天
        self.outer_day_count = 0  # how many of `days` precede a bracket or 除, so that the exception is not about them
        self.is_break_pending = False  # a break, such as 午休, is to be cut out of a slot
        self.is_holiday_pending = False  # public holidays were mentioned, but not yet whether it opens on them
        self.is_in_exception = False  # 除 has begun an exception
        self.is_in_range = False  # the last word was "to", so that the next day ends a range

        # The slot that is being read.
        self.opening_time = ParsedTime(timedelta(), is_half_of_day_known=True)
        self.opening_has_day_part = False
        self.day_part = ""  # the part of the day named for the next time, such as 下午
        self.is_next_day = False  # the next time is on the following day

        # The previous rule, if it gave hours.
        self.previous_days = list[int]()
        self.previous_named_no_days = False  # its hours went to the whole week only because no days were named

    def assign_times_to_days(self) -> None:
        """End a rule that has times by writing them into the week."""
        slots = self._pair_times_into_slots()
        target_days = self._list_days_for_times()
        adds = self._decide_whether_slots_add(target_days, slots)
        if self.is_daily and not adds:
            target_days = self._spare_days_with_own_hours(target_days)

        self._reject_days_meant_for_previous_hours(self.days)
        self._set_time_slots_for_days(target_days, slots, adds=adds)
        self._end_rule(days_with_hours=target_days, named_no_days=self._are_hours_without_days())

    def _spare_days_with_own_hours(self, days: list[int]) -> list[int]:
        """Return the days whose hours 每天 (every day) replaces: in 周六 9-12；每天 8-17, Saturday keeps 9-12.

        If earlier rules have named every one of the days, none is spared.
        """
        days_not_named_earlier = [day for day in days if day not in self.named_days]
        return days_not_named_earlier or days

    def _are_hours_without_days(self) -> bool:
        """Return whether neither this rule nor one that it continues names a day, as in 9-17 or 8-12；14-17."""
        if self.days:
            return False
        continues_previous_rule = bool(self.previous_days)
        return self.previous_named_no_days if continues_previous_rule else True

    def _list_days_for_times(self) -> list[int]:
        """Return the days that the current rule's times are for.

        A rule without days is for the days of the previous rule (周一至周五 8-12；14-17), or else for the whole week
        (9-17). A day that was closed stays closed, so 周一休息；每天 9-17 does not open on Monday.
        """
        meant_days = self.days or self.previous_days or range(7)
        days = [day for day in meant_days if day not in self.closed_days]
        if not days:
            raise _UnparsableHours
        return days

    def _pair_times_into_slots(self) -> set[Slot]:
        """Return the rule's times as slots; reject a rule that is unfinished."""
        has_whole_slots = bool(self.times) and len(self.times) % 2 == 0
        if not has_whole_slots or self.is_holiday_pending or self.is_in_exception or self.is_break_pending:
            raise _UnparsableHours

        # In 工作日 节假日除外 9-17 the word 除外 is meant for the holidays, but has closed the five working days too.
        # The hours would go to the weekend, which is the opposite of what the writer means.
        is_for_whole_week = not self.days and not self.previous_days
        if is_for_whole_week and len(self.closed_days) > MOST_EXCEPTED:
            raise _UnparsableHours

        opening_minutes = self.times[::2]
        closing_minutes = self.times[1::2]
        return set(zip(opening_minutes, closing_minutes, strict=True))

    def _decide_whether_slots_add(self, days: list[int], slots: set[Slot]) -> bool:
        """Return True if new slots add to these days' hours and False if they replace them; reject a doubtful case."""
        if not self.short_form and _has_overlapping_slots(slots):
            raise _UnparsableHours

        earlier_slots = {slot for day in days for slot in self.week[day]}
        if _overlaps_any(slots, earlier_slots):
            self._require_rule_may_replace_overlapped_hours()
            return False  # 每天 8-20；周日 9-12
        if self._are_slots_clearly_additional(days, slots):
            return True

        # In 每天 8-12，周三 14-17 the second hours may be meant in addition or instead. Only the short form settles
        # that: there, they replace.
        if earlier_slots and not self.short_form:
            raise _UnparsableHours
        return False

    def _require_rule_may_replace_overlapped_hours(self) -> None:
        """Reject a rule that only continues the previous one, and so cannot contradict it: 周一 8-12；11-17."""
        continues_previous_rule = not self.days and self.previous_days
        if continues_previous_rule:
            raise _UnparsableHours

    def _are_slots_clearly_additional(self, days: list[int], slots: set[Slot]) -> bool:
        """Return whether slots that overlap no earlier hours are certainly meant in addition to them."""
        is_for_previous_days = not self.days or set(days) == set(self.previous_days)  # 周一 8-12；14-17
        if is_for_previous_days or self.is_daily:
            return True
        if self.is_afternoon:  # 每天 8-12；周三 下午2点到5点
            return True

        first_start, _first_end = min(slots)
        return not self.short_form and first_start >= EVENING  # 每天 8-12；周三 19-21

    def _reject_days_meant_for_previous_hours(self, days: list[int]) -> None:
        """Reject a rule that names most of the week just after hours that named no days.

        Its days probably belong to those hours. In 9-17 周一至周五，节假日休息 the writer means 9-17 on weekdays, but
        the weekdays have been read as the days of the next rule, which would close them.
        """
        if self.previous_named_no_days and len(set(days)) > MOST_EXCEPTED:
            raise _UnparsableHours

    def _set_time_slots_for_days(self, days: Iterable[int], slots: set[Slot], *, adds: bool = False) -> None:
        """Write slots into the week; no slots mean that the days are closed."""
        for day in days:
            self.week[day] = (self.week[day] | slots) if adds else set(slots)
            self.named_days.add(day)
            if not slots:
                self.closed_days.add(day)

    def _end_rule(self, *, days_with_hours: list[int], named_no_days: bool = False) -> None:
        """Remember the rule just written as the previous one, and get ready for the next."""
        self.previous_days = days_with_hours
        self.previous_named_no_days = named_no_days
        self.days = []
        self.times = []
        self.day_part = ""
        self.outer_day_count = 0
        self.is_afternoon = self.is_daily = False

    def _end_opening_hours_clause(self, mark: str) -> None:
        """Handle a semicolon or a closing bracket, which is `mark`.

        Only a semicolon ends a rule that has times. After a bracket, the rule stays open and can take further times,
        as in 周一至周五（8-12）（14-17）.
        """
        has_only_days = bool(self.days) and not (self.times or self.day_part or self.is_holiday_pending)
        if self.is_in_exception:  # 除周一
            self._set_days_closed_or_open(text="", closed=True)
        elif self.times and mark == ";":
            self.assign_times_to_days()
        elif has_only_days and self.previous_named_no_days:
            self._limit_hours_to_days_named_after()
        self.outer_day_count = 0

    def _limit_hours_to_days_named_after(self) -> None:
        """Limit hours to the days that are named after them: 8:00-17:00（周一至周五）.

        When the first day was read, the hours had no days and were written for the whole week. They are now taken back
        and written for the named days only.
        """
        slots = self.week[self.previous_days[0]]
        if _has_overlapping_slots(slots):  # 9-17，10-16（周末）
            raise _UnparsableHours

        for day in self.previous_days:
            self.week[day] = set()
            self.named_days.discard(day)

        days = [day for day in self.days if day not in self.closed_days]
        self._set_time_slots_for_days(days, slots)
        self._end_rule(days_with_hours=days)

    def finish_parsing(self) -> None:
        """Finish the last clause, and reject text that leaves days without hours or is never open."""
        self._end_opening_hours_clause(";")
        if self.days or self.is_holiday_pending or not any(self.week):
            raise _UnparsableHours

    def consume_token(self, kind: str, text: str) -> None:
        """Process one token of the opening hours."""
        if kind == "pause" or (kind == "closed" and self._is_last_time_slot_a_break()):
            self.is_break_pending = True
        elif kind in {"closed", "open"}:
            self._set_days_closed_or_open(text, closed=kind == "closed")
        elif kind in {"holiday", "but"}:
            self._begin_holiday_or_except_clause(kind)
        elif kind in {"half", "next"}:
            self._set_part_of_day(text)
        elif kind in {"time", "whole"}:
            self._consume_time_token(text)
        elif kind in {"set", "day", "rest"}:
            self._consume_day_token(text)
        elif kind == "end":
            self._end_opening_hours_clause(text)
        elif kind == "aside":
            self.outer_day_count = len(self.days)

        self._validate_slot_and_cut_break(text)
        self.is_in_range = kind == "to" or (self.is_in_range and kind == "skip")

    def _is_last_time_slot_a_break(self) -> bool:
        """Return whether the last slot lies within the one before, as in 8:30-17:00（12:00-13:30休息）."""
        if len(self.times) < 4 or len(self.times) % 2:
            return False
        opens, closes, break_start, break_end = self.times[-4:]
        return opens < break_start < break_end < closes

    def _validate_slot_and_cut_break(self, word: str) -> None:
        """Reject a comma inside a time range, and cut a break (such as lunch) out of the range before it."""
        if "," in word and len(self.times) % 2:  # 8、10点 are two times
            raise _UnparsableHours
        if self.is_break_pending and self._is_last_time_slot_a_break():
            # Opening, closing, break start and break end, once sorted, are the two slots around the break.
            self.times[-4:] = sorted(self.times[-4:])
            self.is_break_pending = False

    def _begin_holiday_or_except_clause(self, kind: str) -> None:
        if self.times:
            self.assign_times_to_days()
        self.is_holiday_pending |= kind == "holiday"
        if kind == "but":
            self.is_in_exception = True
            self.outer_day_count = len(self.days)

    def _set_part_of_day(self, text: str) -> None:
        if text in _NEXT_DAY_WORDS:
            self.is_next_day = True
            return
        self.day_part = _MEALS.get(text, text)
        self.is_afternoon |= self.day_part.startswith(("下", "傍", "晚", "夜"))

    def _set_days_closed_or_open(self, text: str, *, closed: bool) -> None:
        """Handle a word such as 休息 or 照常, which is about the days or the holidays named just before it."""
        if self.times:
            self.assign_times_to_days()

        # In 周一至周五（周三除外）9-17, the word is about 周三, and interrupts the rule for 周一至周五.
        interrupted_days = self._list_days_of_interrupted_rule()
        is_interrupted_rule_daily = self.is_daily and bool(interrupted_days)
        self._write_closed_or_open_rule(self.days[len(interrupted_days) :], text, closed=closed)
        self._resume_rule(interrupted_days, is_daily=is_interrupted_rule_daily)

    def _list_days_of_interrupted_rule(self) -> list[int]:
        """Return the days before a bracket or 除, if the exception names days or holidays of its own.

        In 周一（休息） the bracket names none. The word is then about 周一 itself, and no rule is interrupted.
        """
        exception_names_days = len(self.days) > self.outer_day_count
        if exception_names_days or self.is_holiday_pending:
            return self.days[: self.outer_day_count]
        return []

    def _resume_rule(self, days: list[int], *, is_daily: bool) -> None:
        """Leave an exception, and go on reading the rule whose `days` still await their hours."""
        self.days = days
        self.is_daily = is_daily
        self.is_in_exception = False
        self.outer_day_count = 0

    def _write_closed_or_open_rule(self, days: list[int], text: str, *, closed: bool) -> None:
        """Close these days and, if the rule mentions public holidays, record whether it opens on them."""
        is_about_holidays = self.is_holiday_pending or "holidays" in text
        if not days and not is_about_holidays:
            raise _UnparsableHours
        if is_about_holidays:
            self.opens_on_holidays = not closed
            self.is_holiday_pending = False
        if not days:
            return

        # In 周二至周日，周三休息 the open days and the closed day have run into one list, which has 周三 twice.
        repeats_a_day = len(set(days)) < len(days)
        if repeats_a_day:
            raise _UnparsableHours
        if not closed:  # 周六照常 says that Saturday is open, but not at which hours
            raise _UnparsableHours

        self._reject_days_meant_for_previous_hours(days)
        if self.day_part:
            self._close_half_day(days)
        else:
            self._set_time_slots_for_days(days, slots=set())
        self._end_rule(days_with_hours=[])

    def _close_half_day(self, days: list[int]) -> None:
        """Close half a day, as in 周五下午休息; reject this if the day's hours run through noon."""
        day, *other_days = days  # in 周五下午、周六休息 only the first is a half day
        morning_slots = {(start, end) for start, end in self.week[day] if start < NOON}
        runs_through_noon = any(end > NOON for _start, end in morning_slots)
        if other_days or self.day_part not in {"上午", "下午"} or not self.week[day] or runs_through_noon:
            raise _UnparsableHours

        self.week[day] = morning_slots if self.day_part == "下午" else self.week[day] - morning_slots

    def _consume_day_token(self, text: str) -> None:
        if self.times:  # the next days begin without a mark between
            self.assign_times_to_days()

        if text in _DAY_SETS:
            self.is_daily |= len(_DAY_SETS[text]) == len(self.week)
            self.days += _DAY_SETS[text]
        elif text.startswith(("其余", "其他")):
            self.days = [day for day in range(7) if day not in self.named_days]
        elif len(text) == 1 and not self.days:  # 逢一、六 are market days of the lunar month
            raise _UnparsableHours
        else:
            day_name = text[:2] if text[:2] in _DAYS else text[-1]  # "mo" of monday, 一 of 周一
            day = _DAYS[day_name]
            ends_range = self.is_in_range and bool(self.days)
            first_day = self.days[-1] + 1 if ends_range else day
            # A range adds the days after the last one. It may run over Sunday: 周六至周一 has 5 and then adds 6 and 0.
            day_count = (day - first_day) % 7 + 1
            self.days += [(first_day + offset) % 7 for offset in range(day_count)]

    def _consume_time_token(self, text: str) -> None:
        if text in _ALL_DAY_WORDS:
            self.times += [0, DAY]
            return

        is_bare_hour = text.isdigit() and len(text) < 3
        time_text = f"{text}点" if is_bare_hour else text
        parsed_time = match_time_of_day(self.day_part + time_text)
        if parsed_time is None:
            raise _AmbiguousTime if self.day_part else _UnparsableHours

        has_day_part = bool(self.day_part) or text.endswith("m")  # am or pm
        is_closing_time = len(self.times) % 2 == 1
        if is_closing_time:
            self.times.append(self._resolve_closing_minute(parsed_time, has_day_part=has_day_part))
        else:
            self.times.append(self._resolve_opening_minute(parsed_time, has_day_part=has_day_part))
            self.opening_time = parsed_time
            self.opening_has_day_part = has_day_part

        self.day_part = ""
        self.is_next_day = False

    def _resolve_opening_minute(self, parsed_time: ParsedTime, *, has_day_part: bool) -> int:
        """Return the minute at which a slot opens; reject an early hour that may be meant as an afternoon one.

        Three flags say how sure a time is, here and for the closing time:

        - `has_day_part`: the text names its part of the day, as in 下午2点 and 2pm.
        - `is_half_of_day_known`: the same, or only a 24-hour clock writes it so, as in 02:00 and 14:00.
        - `may_mean_pm`: its half of the day is unknown, and it is so early that the afternoon is as likely, as 2:00 is.
        """
        minute = _to_minute_of_day(parsed_time)
        if self.short_form or has_day_part or self.is_next_day:
            return minute

        # A slot that opens before the previous one has closed suggests a 12-hour clock.
        precedes_last_closing = bool(self.times) and minute < self.times[-1]
        if minute < EARLIEST and (parsed_time.may_mean_pm or precedes_last_closing):  # 2:00-4:00
            raise _AmbiguousTime
        # A later morning hour is believed unless it is out of order, as 6:00 is in 8:00-11:30，6:00-9:00.
        if precedes_last_closing and not parsed_time.is_half_of_day_known and minute < LATE_MORNING:
            raise _AmbiguousTime

        return minute

    def _resolve_closing_minute(self, parsed_time: ParsedTime, *, has_day_part: bool) -> int:
        """Return the minute at which a slot closes, above `DAY` if that is after midnight; reject a doubtful one."""
        start = self.times[-1]
        minute = _to_minute_of_day(parsed_time)

        # A closing time that does not say which half of the day it is in has to be judged by the opening time.
        is_explicit = self.short_form or has_day_part or self.is_next_day
        if not is_explicit:
            if self._closes_twelve_hours_later(start, minute):
                return minute + _HALF_DAY
            self._reject_ambiguous_closing_time(start, minute, parsed_time)

        if minute <= start:  # on the next day, as in 22点到6点
            return minute + DAY
        if self.is_next_day:  # 8点到次日9点 is longer than a day
            raise _UnparsableHours
        return minute

    def _closes_twelve_hours_later(self, start: int, minute: int) -> bool:
        """Return whether a bare closing hour certainly means the afternoon, as in 下午2点到5点 and 上午8点到1点.

        An opening time that names its part of the day shows that the writer uses a 12-hour clock.
        """
        is_hour_from_1_to_12 = 60 <= minute < NOON + 60
        is_not_after_opening = minute <= start  # in 下午2点到5点, 05:00 is before 14:00
        later_minute = minute + _HALF_DAY
        fits_when_later = start < later_minute <= DAY  # but 17:00 is after it, on the same day
        return self.opening_has_day_part and is_hour_from_1_to_12 and is_not_after_opening and fits_when_later

    def _reject_ambiguous_closing_time(self, start: int, minute: int, parsed_time: ParsedTime) -> None:
        """Reject a closing time without a part of the day if the slot can be read in two ways."""
        # 6点到9点 may be a morning or an evening. A slot that lasts until late morning, as 6点到11点, is believed.
        if self.opening_time.may_mean_pm and minute < LATE_MORNING:
            raise _AmbiguousTime
        if minute > start:
            return

        # Taken literally, the slot runs overnight. That is doubted in three cases.
        if not parsed_time.is_half_of_day_known:
            if minute + _HALF_DAY > start:  # 9点到5点 probably closes at 17:00
                raise _AmbiguousTime
            if self.opening_has_day_part:  # 晚上10点到6点 is on a 12-hour clock, but does not say which 6 is meant
                raise _AmbiguousTime
        if is_probable_am_pm_mistake((start, minute + DAY)):  # 09:00-05:00 is probably a slip for 09:00-17:00
            raise _AmbiguousTime


def _to_minute_of_day(parsed_time: ParsedTime) -> int:
    return parsed_time.after_midnight // timedelta(minutes=1)


def _overlaps_any(slots: set[Slot], other_slots: set[Slot]) -> bool:
    return any(
        start < other_end and other_start < end for other_start, other_end in other_slots for start, end in slots
    )


def _has_overlapping_slots(slots: Iterable[Slot]) -> bool:
    return any(end > next_start for (_start, end), (next_start, _next_end) in pairwise(sorted(slots)))


def _numeral_to_digits(numeral: re.Match[str]) -> str:
    text = numeral.group()
    if len(text) > 1 and "十" not in text and "零" not in text:  # 一两点 is no 12点
        raise _UnparsableHours
    return convert_chinese_numerals(text)


def _tokenize_opening_hours(text: str) -> Iterator[tuple[str, str]]:
    if len(text) > LONGEST:
        raise _UnparsableHours

    plain_text = unicodedata.normalize("NFKC", text).lower().translate(_PUNCTUATION)
    plain_text = _IDIOM.sub(r"早\1点到晚\2点", plain_text)  # 朝九晚五 becomes 早九点到晚五点
    plain_text = _NUMBERED_DAYS.sub(r"\1周", plain_text)  # 周1-5 becomes 周1-周5
    plain_text = _CHINESE_TIME_NUMERAL.sub(_numeral_to_digits, plain_text)
    plain_text = _BLANK_BEFORE_HOUR_WORD.sub("", plain_text)

    position = 0
    while position < len(plain_text):
        match = _TOKEN.match(plain_text, position)
        if match is None:
            raise _UnparsableHours
        position = match.end()
        yield str(match.lastgroup), match[0]


@lru_cache(maxsize=4096)
def parse_opening_hours(text: str) -> OpeningHours | None:
    """Parse typed or stored opening hours; return None for empty text, which means unknown.

    Examples
    --------
    >>> parse_opening_hours("周一至周五 8点到11点半、下午1点-5点；周六 8:00-12:00，节假日休息").text
    'Mo-Fr 08:00-11:30,13:00-17:00; Sa 08:00-12:00; PH off'
    >>> parse_opening_hours("每天 8-20 点；周日 9-12 点；周一休息").text
    'Tu-Sa 08:00-20:00; Su 09:00-12:00'

    """
    if not text.strip():
        return None

    parser = _HoursParser(short_form=_SHORT_FORM.fullmatch(text) is not None)
    try:
        for kind, word in _tokenize_opening_hours(text):
            parser.consume_token(kind, word)
        parser.finish_parsing()
    except _AmbiguousTime as error:
        message = _("无法判断“%(text)s”是上午还是下午。开放时间请按 24 小时制填写，如 9:00-17:00。")
        raise build_invalid_input_refusal(message, text) from error
    except _UnparsableHours as error:
        message_with_example = _("无法识别“%(text)s”。开放时间格式示例：周一至周五 8:00-17:00；周六 8:00-12:00。")
        raise build_invalid_input_refusal(message_with_example, text) from error

    return OpeningHours(tuple(tuple(sorted(slots)) for slots in parser.week), parser.opens_on_holidays)


def translate_opening_hours(text: str) -> str:
    """Translate Chinese opening hours for an English reader, leaving text that cannot be parsed unchanged."""
    if not is_english_active():
        return text
    try:
        hours = parse_opening_hours(text)
    except Refusal:
        return text
    return describe_opening_hours(hours) if hours else text
