"""Areas, sums and rises as accountants write them. A figure whose unit is in doubt is refused, never guessed."""

from __future__ import annotations

import re
from decimal import ROUND_HALF_UP, Decimal
from functools import lru_cache

from django.utils.translation import gettext as _

from mulin.core import costs, typed
from mulin.core.refusals import Refusal

MU = Decimal(2000) / 3
SQUARE_METRES = {
    **dict.fromkeys(("平方米", "平米", "平方", "平", "m2", "m^2", "sqm"), Decimal(1)),
    **dict.fromkeys(("市亩", "亩", "mu"), MU),
    **dict.fromkeys(("公顷", "ha"), Decimal(10_000)),
}
_LARGER = re.compile(r"(?<!\d)(?<!\d )[万千](?:平|亩|公顷|m)|公里|千米")  # the unit 万亩, not the figure in 1.2万亩
TIMES_A_YEAR = {"半年": 2, "季": 4, "月": 12, "年": 1, "month": 12, "year": 1}
_PERIOD = re.compile("|".join(TIMES_A_YEAR))
# how often it is paid and in which year do not say what the sum is for: 年租金（按季支付）, 2026年月租金
_ASIDE = re.compile(r"[每按]?(?:半年|[季月年])度?(?:支付|缴纳|[交付缴结])|\d{4}年(?=月)")
_SEVERAL = re.compile(r"(?<![\d第])(?:[2-9]|[1-9]\d) ?(?:个?[月季]|年|months|years)|half")
MOST_RISE = 100 * 100
_FIGURE = re.compile(r"((?:[1-9]\d{0,2}(?:,\d{3}){1,4}|\d{1,13})(?:\.\d{1,18})?)([千万]?)(.*)")
_TIMES = {"": 1, "千": 1000, "万": 10_000}


def _split(text: str) -> tuple[Decimal, str, str]:
    """The figure, 千 or 万 behind it, and the rest."""
    written = re.sub(r"(?<!\d) | (?!\d)", "", typed.plain(text).lower()).lstrip("¥")
    found = _FIGURE.fullmatch(written) or _FIGURE.fullmatch(typed.arabic(written))
    if found is None or re.match(r"[ ,.~-]", found[3]) or re.search("[一二两三四五六七八九]{2}", written):
        raise _unread(text)
    return Decimal(found[1].replace(",", "")), found[2], found[3]


def _unread(text: str) -> Refusal:
    return Refusal(_("“%(text)s”看不出是多少，请像 8000 或 1.2万 这样写。") % {"text": text.strip()[:40]})


def _hundredths(value: Decimal, text: str) -> int:
    if value * 100 > costs.LARGEST:
        raise _unread(text)
    return int((value * 100).quantize(1, ROUND_HALF_UP))


@lru_cache(maxsize=64)  # asked for every row of a sheet
def area_unit(text: str) -> Decimal | None:
    """Square metres in the unit that a cell or the head of a column names."""
    written = typed.plain(text).lower()
    found = {size for name, size in SQUARE_METRES.items() if re.search(rf"(?<![a-z]){re.escape(name)}", written)}
    return found.pop() if len(found) == 1 and not _LARGER.search(written) else None


def area(text: str, unit: Decimal | None = None) -> int:
    """Hundredths of a square metre; `unit` is what a bare figure means.

    >>> area("1,200 ㎡"), area("1.5亩"), area("3", MU)
    (120000, 100000, 200000)
    """
    figure, times, rest = _split(text)
    size = SQUARE_METRES.get(rest) if rest else unit
    if size is None:
        raise Refusal(_("“%(text)s”是亩还是平方米？请写上单位，像 3.5亩 或 120平方米。") % {"text": text.strip()[:40]})
    return _hundredths(figure * _TIMES[times] * size, text)


def fen(text: str, head: str = "") -> int:
    """A sum that may be nought; a bare figure is in the unit that the head of its column names.

    >>> fen("1.25", "原值（万元）"), fen("800元", "原值（万元）"), fen("¥1,234.50")
    (1250000, 80000, 123450)
    """
    figure, times, rest = _split(text)
    if rest not in {"", "元", "元整", "块", "yuan"}:
        raise _unread(text)
    if not (times or rest):
        times = next((one for one in "万千" if one in head), "")
    if not times and figure.as_tuple().exponent == -3:  # 1.200 may be 1,200
        raise _unread(text)
    return _hundredths(figure * _TIMES[times], text)


def yearly(text: str, head: str) -> int:
    """A year's rent from a cell, or the head of its column, that says for how long the sum is.

    >>> yearly("1500元/月", "租金"), yearly("1.8", "年租金（万元）")
    (1800000, 1800000)
    """
    figure, _slash, per = typed.plain(text).partition("/")
    where = (per or head).lower()
    if "/" in per or area_unit(where):
        raise Refusal(_("“%(text)s”像是单价。请写这份合同一年的租金总数。") % {"text": text.strip()[:40]})
    periods = {TIMES_A_YEAR[word] for word in _PERIOD.findall(_ASIDE.sub("", where))}
    if len(periods) != 1 or _SEVERAL.search(typed.arabic(where)):
        said = _("“%(text)s”是一年的还是一个月的？请把这一列叫作“年租金”，或者写成 1500元/月。")
        raise Refusal(said % {"text": text.strip()[:40]})
    return fen(figure, head) * periods.pop()


@lru_cache(maxsize=64)
def rise(text: str) -> tuple[int, int]:
    """Hundredths of a percent, and every how many years.

    >>> rise("每三年递增5%"), rise("2.5％"), rise("不递增")
    ((500, 3), (250, 1), (0, 1))
    """
    written = typed.arabic(typed.plain(text)).replace(" ", "").lower()
    if written in {"", "0", "不递增", "不涨", "不变", "否"}:
        return 0, 1
    years = r"(?:(?:每|逐)?([1-9]\d?)?年)?(?:递增|上涨|上浮|增加|涨|增)?"
    found = re.fullmatch(years + r"(\d{1,3}(?:\.\d{1,2})?)%(?:every([1-9]\d?)years?)?", written)
    if found is None or Decimal(found[2]) * 100 > MOST_RISE:
        raise Refusal(_("看不懂“%(text)s”。请像“每年3%%”或“每3年5%%”这样写。") % {"text": text.strip()[:40]})
    return int(Decimal(found[2]) * 100), int(found[1] or found[3] or 1)


def stake(text: str) -> int:
    """Hundredths of a share."""
    figure, times, rest = _split(text)
    if rest not in {"", "股", "份"} or not figure or figure * 100 % 1:
        raise Refusal(_("看不懂份额“%(text)s”。请写股数，像 10 或 7.5。") % {"text": text.strip()[:40]})
    return _hundredths(figure * _TIMES[times], text)
