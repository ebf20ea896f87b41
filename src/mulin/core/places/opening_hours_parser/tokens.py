"""Splitting written opening hours into tokens, such as a weekday, a time or the word for "closed"."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Iterator
from enum import Enum, auto
from typing import NamedTuple

from mulin.core.parsing import DAY_PART_PATTERN, convert_chinese_numerals
from mulin.core.places.opening_hours_parser.errors import UnparsableHoursError


class TokenKind(Enum):
    """What a word or sign in opening hours means."""

    WEEKDAY = auto()  # 周一, Monday
    DAY_SET = auto()  # 工作日 (working days), daily
    REMAINING_DAYS = auto()  # 其余时间 (at other times)
    HOLIDAYS = auto()  # 节假日 (public holidays)

    TIME = auto()  # 8:30, 8pm
    ALL_DAY = auto()  # 24小时 (24 hours)
    DAY_PART = auto()  # 下午 (afternoon)
    NEXT_DAY = auto()  # 次日 (on the next day)
    BREAK = auto()  # 午休 (lunch break)
    NO_BREAK = auto()  # 不午休 (no lunch break)

    CLOSED = auto()  # 休息, off
    OPEN_AS_USUAL = auto()  # 照常开放
    EXCEPT = auto()  # 除

    RANGE_SIGN = auto()  # 至, to, or a dash
    SEMICOLON = auto()
    OPENING_BRACKET = auto()
    CLOSING_BRACKET = auto()
    FILLER = auto()  # blanks, commas, and words that add nothing, such as 时间 (hours)


class Token(NamedTuple):
    """A word or sign of the opening hours."""

    kind: TokenKind
    text: str


# The first pattern that matches wins, so 24小时 (24 hours) is tried before a time, and 天天 (daily) before 天 (Sunday).
_PATTERNS_BY_KIND = {
    TokenKind.BREAK: r"午休",
    TokenKind.NO_BREAK: r"中午不(?:休息|休)|不午休|午餐|中餐",
    TokenKind.CLOSED: (
        r"(?:休息|休馆|闭馆|关门|关闭|停业|除外|外|不开放|不营业|不办公|不上班|不开门|不开|off|closed)(?! on)"
        r"|closed on public holidays"
    ),
    TokenKind.OPEN_AS_USUAL: r"照常(?:开放|营业)?|不休息?|正常(?:开放|营业)",
    TokenKind.HOLIDAYS: r"ph|(?:法定|国家)?(?:节?假日|节日)",
    TokenKind.ALL_DAY: r"24/7|24小时|全天(?:候)?|day and night|24 hours",
    TokenKind.REMAINING_DAYS: r"(?:其余|其他)(?:时间|日子|每天)?",
    TokenKind.DAY_SET: r"每天|每日|天天|全年无休|全年|(?:法定)?工作日|周末|双休日|every day|daily",
    TokenKind.DAY_PART: rf"早餐|晚餐|(?!am|pm|[早晚](?![\d上晨间]))(?:{DAY_PART_PATTERN})",
    TokenKind.NEXT_DAY: r"次日|第二天|next day",
    TokenKind.EXCEPT: r"除(?:了)?",
    TokenKind.TIME: (
        r"\d{1,2}(?:[:点时.](?:[0-5]\d分?|半|[13]刻)|点|时)?(?: ?[ap]m)"  # 8pm, 8:30 pm
        r"|\d{1,2}(?:[:点时.](?:[0-5]\d分?|半|[13]刻)|点钟?|时)(?!\d)"  # 8:30, 8点半
        r"|\d{1,2}(?=\s*(?:[-–—~到至,;()周]|星期|礼拜|[上下]午|晚上|$))"  # the 8 and the 17 of 8-17
        r"|(?:[01]\d|2[0-4])[0-5]\d(?!\d)"  # 0830
    ),
    TokenKind.WEEKDAY: (
        r"(?:每?周|星期|礼拜)(?:[一二三四五六日天]|[1-7](?![\d:点时.]))"  # 周一, 星期1
        r"|[一二三四五六日天]"  # the 五 of 周一至五
        r"|(?:mon?|tue?|wed?|thu?|fri?|sat?|sun?|(?:mon|tues|wednes|thurs|fri|satur|sun)day)(?![a-z])"
    ),
    TokenKind.RANGE_SIGN: r"[-–—~～到至]|to",
    TokenKind.SEMICOLON: r";",
    TokenKind.CLOSING_BRACKET: r"\)",
    TokenKind.OPENING_BRACKET: r"\(",
    TokenKind.FILLER: r"[\s,:和及]+|每?逢(?=周|星期|礼拜)|开放|营业|开门|办公|上班|时间",
}
# Each group is named after its kind, so the name of the group that matches is the kind of the token.
_ANY_TOKEN = re.compile("|".join(f"(?P<{kind.name}>{pattern})" for kind, pattern in _PATTERNS_BY_KIND.items()))

_PUNCTUATION = str.maketrans({"、": ",", "。": ";", "\n": ";"})
_NINE_TO_FIVE_IDIOM = re.compile(r"[早朝]([五六七八九十\d])晚([四五六七八九十\d]|10)(?![\d:点时.一二])")
_RANGE_OF_NUMBERED_DAYS = re.compile(r"((?:周|星期)[1-7][-–—~到至])(?=[1-7](?![\d:点时.]))")
_CHINESE_NUMERAL_IN_TIME = re.compile(r"(?<![周期拜])[零一二两三四五六七八九十]{1,3}(?=点|时|分|刻|小时)")
_BLANK_BEFORE_HOUR_WORD = re.compile(r"(?<=\d)\s+(?=[点时])")


def tokenize_opening_hours(text: str) -> Iterator[Token]:
    """Yield the tokens of a text from left to right; reject the text on reaching an unknown word."""
    plain_text = _normalize_spelling(text)

    position = 0
    while position < len(plain_text):
        match = _ANY_TOKEN.match(plain_text, position)
        if match is None:
            raise UnparsableHoursError
        position = match.end()
        yield Token(kind=TokenKind[str(match.lastgroup)], text=match[0])


def _normalize_spelling(text: str) -> str:
    text = unicodedata.normalize("NFKC", text).lower().translate(_PUNCTUATION)
    text = _NINE_TO_FIVE_IDIOM.sub(r"早\1点到晚\2点", text)  # 朝九晚五 becomes 早九点到晚五点
    text = _RANGE_OF_NUMBERED_DAYS.sub(r"\1周", text)  # 周1-5 becomes 周1-周5
    text = _CHINESE_NUMERAL_IN_TIME.sub(_convert_numeral_to_digits, text)  # 八点 becomes 8点
    return _BLANK_BEFORE_HOUR_WORD.sub("", text)  # 20 点 becomes 20点


def _convert_numeral_to_digits(match: re.Match[str]) -> str:
    numeral = match.group()
    is_rough_number = len(numeral) > 1 and "十" not in numeral and "零" not in numeral  # 一两 is "one or two", not 12
    if is_rough_number:
        raise UnparsableHoursError
    return convert_chinese_numerals(numeral)
