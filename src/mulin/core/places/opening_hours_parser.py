"""Reading opening hours as people, lists and maps write them: `周一至周五 8点到17点，周六上午8点到12点，节假日休息`."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Iterable, Iterator
from functools import lru_cache
from itertools import pairwise

from django.utils.translation import gettext as _

from mulin.core.language import in_english
from mulin.core.places.opening_hours import DAY, SHORT, Hours, Slot, said
from mulin.core.refusals import Refusal
from mulin.core.typed import arabic

NOON = DAY // 2
MOST_EXCEPTED = 4  # days excepted from hours that name no days; more than that are the days of those hours
_DAYS = (
    {name.lower(): number for number, name in enumerate(SHORT)}
    | {sign: min(number, 6) for number, sign in enumerate("一二三四五六日天")}
    | {str(number + 1): number for number in range(7)}
)
_SETS = dict.fromkeys(("每天", "每日", "天天", "every day", "daily"), range(7)) | {
    "工作日": range(5),
    "周末": range(5, 7),
    "双休日": range(5, 7),
}
_WORDS = str.maketrans({"、": ",", "。": ";", "\n": ";"})
_APART = re.compile(r"(?<=\d)\s+(?=[点时])")  # 20 点
_COUNTED = re.compile(r"[一二三四五六七八九十]+(?=点|时|分|刻|小时)")
_TOKEN = re.compile(
    r"(?P<closed>(?:休息|休馆|闭馆|关门|关闭|停业|除外|外|不开放|不营业|不办公|不上班|不开门|不开|off|closed)(?! on)"
    r"|closed on public holidays)"
    r"|(?P<open>照常(?:开放|营业)?|不休息?|正常(?:开放|营业))"
    r"|(?P<holiday>ph|(?:法定|国家)?(?:节?假日|节日))"
    r"|(?P<whole>24/7|24小时|全天候?|day and night|24 hours)"
    r"|(?P<rest>(?:其余|其他)(?:时间|日子|每天)?)"
    r"|(?P<set>每天|每日|天天|工作日|周末|双休日|every day|daily)"
    r"|(?P<half>上午|早上|早晨|清晨|凌晨|早(?=\d)|中午|下午|傍晚|晚上|晚(?=\d))"
    r"|(?P<next>次日|第二天)"
    r"|(?P<but>除了?)"
    r"|(?P<time>\d{1,2}(?:[:点时.](?:[0-5]\d分?|半|[13]刻)|点|时)|\d{1,2}(?=\s*(?:[-–—~到至,;()周]|星期|礼拜|$))"
    r"|(?:[01]\d|2[0-4])[0-5]\d)"
    r"|(?P<day>(?:每?周|星期|礼拜)(?:[一二三四五六日天]|[1-7](?![\d:点时.]))|[一二三四五六日天]|"
    r"(?:mon?|tue?|wed?|thu?|fri?|sat?|sun?|(?:mon|tues|wednes|thurs|fri|satur|sun)day)(?![a-z]))"
    r"|(?P<to>[-–—~～到至]|to)|(?P<end>[;)])|(?P<aside>\()|(?P<skip>[\s,:和及逢]+|开放|营业|开门|办公|上班|时间)"
)
_TIME = re.compile(r"(?P<hour>\d{1,2}?)\D?(?P<minute>\d\d|半|[13]刻)?\D?")
_NEXT, _WHOLE = {"次日", "第二天"}, {"24/7", "24小时", "全天", "全天候", "day and night", "24 hours"}
_IN_FULL = re.compile(r"\d\d:")
_MINUTES = {None: 0, "半": 30, "1刻": 15, "3刻": 45}


class _Wrong(Exception):  # noqa: N818 - named by what it is
    """Some word or its place says no time."""


class _TwoWays(_Wrong):
    """A time that may be in the morning or in the afternoon."""


class _Reader:
    """What has been read so far: days that are waiting for their times, times that are waiting to be used."""

    def __init__(self) -> None:
        self.week: list[set[Slot]] = [set() for _day in range(7)]
        self.named: set[int] = set()  # days that have been spoken of
        self.shut: set[int] = set()  # of them those on which it is closed
        self.days: list[int] = []
        self.times: list[int] = []
        self.holidays = True
        self.holiday = self.span = self.next = self.but = False
        self.half, self.before = "", list[int]()  # the half of the day that is spoken of; the days of the last rule
        self.afternoon = False  # the times that are waiting were said to be in the afternoon
        self.daily = False  # the days that are waiting were called 每天
        self.outside = 0  # so many of them stand before a bracket or 除, and the exception is not about them
        self.bare = False  # the last rule named no days

    def settle(self) -> None:
        """Give the times to the days; without days to those just spoken of, else to all.

        A later rule wins, but opens no day that was closed. It only adds to what was said before where it is for the
        same days, or for an afternoon. 每天 adds too, and leaves alone the days whose own hours it would overwrite.
        """
        if len(self.times) % 2 or not self.times or self.holiday or self.but:
            raise _Wrong
        if not self.days and len(self.shut) > MOST_EXCEPTED and not self.before:  # 工作日 节假日除外 9-17
            raise _Wrong
        slots = {(start, end) for start, end in zip(self.times[::2], self.times[1::2], strict=True)}
        days = [day for day in self.days or self.before or range(7) if day not in self.shut]
        known = {slot for day in days for slot in self.week[day]}
        apart = all(end <= begin or stop <= start for begin, stop in known for start, end in slots)
        adds = apart and (self.afternoon or self.daily or not self.days or set(days) == set(self.before))
        if not days or (not self.days and self.before and not apart):
            raise _Wrong
        if self.daily and not adds:
            days = [day for day in days if day not in self.named] or days
        bare = not self.days and (self.bare or not self.before)
        self._say(days, slots, adds=adds)
        self.bare = bare

    def _say(self, days: Iterable[int], slots: set[Slot], *, adds: bool = False) -> None:
        if self.bare and len(set(self.days)) > MOST_EXCEPTED:  # 9-17 周一至周五，节假日休息
            raise _Wrong
        for day in days:
            self.week[day] = self.week[day] | slots if adds else set(slots)
            self.named.add(day)
            if not slots:
                self.shut.add(day)
        self.before = list(days) if slots else []
        self.days, self.times, self.half, self.outside = [], [], "", 0
        self.afternoon = self.daily = self.bare = False

    def _stop(self, mark: str) -> None:
        """A clause or a bracket ends."""
        if self.but:  # 除周一
            self._closed("", closed=True)
        elif self.times and mark == ";":
            self.settle()
        elif self.days and self.bare and not (self.times or self.half or self.holiday):
            self._days_behind()
        self.outside = 0

    def _days_behind(self) -> None:
        """The hours that were given to all days are for those named behind them: 8:00-17:00（周一至周五）."""
        slots = self.week[self.before[0]]
        if any(end > start for (_begin, end), (start, _stop) in pairwise(sorted(slots))):  # 9-17，10-16（周末）
            raise _Wrong
        self.named -= set(self.before)
        self.week = [set() if day in self.before else self.week[day] for day in range(7)]
        self.bare = False
        self._say([day for day in self.days if day not in self.shut], slots)

    def end(self) -> None:
        """Nothing follows."""
        self._stop(";")
        if self.days or self.holiday or not any(self.week):
            raise _Wrong

    def take(self, kind: str, text: str) -> None:
        """One word."""
        if kind in {"closed", "open"}:
            self._closed(text, closed=kind == "closed")
        elif kind in {"holiday", "but"}:
            self._begin(kind)
        elif kind in {"half", "next"}:
            self._part(text)
        elif kind in {"time", "whole"}:
            self._time(text)
        elif kind in {"set", "day", "rest"}:
            self._day(text)
        elif kind == "end":
            self._stop(text)
        elif kind == "aside":
            self.outside = len(self.days)
        self.span = kind == "to" or (self.span and kind == "skip")

    def _begin(self, kind: str) -> None:
        if self.times:
            self.settle()
        self.holiday |= kind == "holiday"
        if kind == "but":
            self.but, self.outside = True, len(self.days)

    def _part(self, text: str) -> None:
        if text in _NEXT:
            self.next = True
            return
        self.half = text
        self.afternoon |= text[0] in "下傍晚"

    def _closed(self, text: str, *, closed: bool) -> None:
        if self.times:
            self.settle()
        waiting, daily = self.days[: self.outside], self.daily  # 周一至周五（周三除外）9-17
        if not (self.days[self.outside :] or self.holiday):
            waiting = []
        del self.days[: len(waiting)]
        if not self.days and not self.holiday and "holidays" not in text:
            raise _Wrong
        if self.holiday or "holidays" in text:
            self.holidays, self.holiday = not closed, False
        if (self.days and not closed) or len(set(self.days)) < len(self.days):  # 周二至周日，周三休息
            raise _Wrong
        if self.days and self.half:
            self._close_half()
        elif self.days:
            self._say(self.days, set())
        self.days, self.but, self.daily, self.outside = waiting, False, daily and bool(waiting), 0

    def _close_half(self) -> None:
        """周五下午休息 leaves the morning open; hours that run through noon do not say when that ends."""
        day, *more = self.days  # of 周五下午、周六休息 only the first is a half
        early = {slot for slot in self.week[day] if slot[0] < NOON}
        if more or self.half not in {"上午", "下午"} or not self.week[day] or any(end > NOON for _start, end in early):
            raise _Wrong
        self.week[day] = early if self.half == "下午" else self.week[day] - early
        self._say([], set())

    def _day(self, text: str) -> None:
        if self.times:  # the next days begin without a mark between
            self.settle()
        if text in _SETS:
            self.daily |= len(_SETS[text]) == len(self.week)
            self.days += _SETS[text]
        elif text[:2] in {"其余", "其他"}:
            self.days = [day for day in range(7) if day not in self.named]
        else:
            day = _DAYS[text[:2] if text[:2] in _DAYS else text[-1]]
            last = self.days[-1] if self.span and self.days else day - 1
            self.days += [(last + 1 + more) % 7 for more in range((day - last - 1) % 7 + 1)]

    def _time(self, text: str) -> None:
        if text in _WHOLE:
            self.times += [0, DAY]
            return
        found = _TIME.fullmatch(text if len(text) < 4 or not text.isdigit() else f"{text[:2]}:{text[2:]}")
        if found is None:
            raise _Wrong
        hour, minute = int(found["hour"]), found["minute"]
        value = hour * 60 + (_MINUTES[minute] if minute in _MINUTES else int(minute))
        evening = self.half.startswith("晚")
        if self.half[:1] in {"中", "下", "傍", "晚"} and hour < (11 if self.half == "中午" else 12):
            if evening and hour < 5:
                raise _TwoWays
            value += NOON
        elif evening and hour == 12:
            value += NOON
        if value > DAY:
            raise _Wrong
        ends, last = len(self.times) % 2, self.times[-1] if self.times else -1
        if value < last + ends and not self.next and not _IN_FULL.match(text) and (not ends or last < 18 * 60):
            raise _TwoWays  # 9点到5点 ends in the afternoon, 22点到6点 in the morning
        if ends and value <= last:
            value += DAY
        self.next = False
        self.times.append(value)


def _words(text: str) -> Iterator[tuple[str, str]]:
    plain, at = unicodedata.normalize("NFKC", text).lower().translate(_WORDS), 0
    plain = _APART.sub("", _COUNTED.sub(lambda found: arabic(found[0]), plain))
    while at < len(plain):
        found = _TOKEN.match(plain, at)
        if found is None:
            raise _Wrong
        at = found.end()
        yield str(found.lastgroup), found[0]


@lru_cache(maxsize=4096)
def kept(text: str) -> Hours | None:
    """The hours somebody wrote, or those of a row; None when nobody knows them.

    Examples
    --------
    >>> kept("周一至周五 8点到11点半、下午1点-5点；周六 8:00-12:00，节假日休息").text
    'Mo-Fr 08:00-11:30,13:00-17:00; Sa 08:00-12:00; PH off'
    >>> kept("每天 8-20 点；周日 9-12 点；周一休息").text
    'Tu-Sa 08:00-20:00; Su 09:00-12:00'

    """
    if not text.strip():
        return None
    reader = _Reader()
    try:
        for kind, word in _words(text):
            reader.take(kind, word)
        reader.end()
    except _TwoWays as wrong:
        asked = _("“%(text)s”分不清是上午还是下午。开放时间请按 24 小时写，像 9:00-17:00 这样。")
        raise Refusal(asked % {"text": text.strip()[:40]}) from wrong
    except _Wrong as wrong:
        example = _("看不懂“%(text)s”。开放时间请像这样写：周一至周五 8:00-17:00；周六 8:00-12:00。")
        raise Refusal(example % {"text": text.strip()[:40]}) from wrong
    return Hours(tuple(tuple(sorted(slots)) for slots in reader.week), reader.holidays)


def retold(text: str) -> str:
    """Office hours that were written in Chinese, for somebody who reads English; as written where not understood."""
    if not in_english():
        return text
    try:
        hours = kept(text)
    except Refusal:
        return text
    return said(hours) if hours else text
