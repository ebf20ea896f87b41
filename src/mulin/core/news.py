"""The registry of newspaper stories: each app offers pieces for a place and a time.

The press gathers them and reads nobody's tables. A piece is written anew each time it is asked for: its figures are of
that moment, and say so. Only what everybody may read goes into one.
"""

from __future__ import annotations

import zlib
from collections.abc import Callable, Iterable
from dataclasses import dataclass, replace
from datetime import date, datetime
from typing import Literal, TypeVar

from django.utils import translation
from django.utils.translation import pgettext_lazy

DEEDS, TALKS, HELP, NEARBY = "说了就办", "坐下来谈", "左邻右舍", "家门口"  # sections
# What the program calls its sections, and what editors usually call theirs; any other name stays as it was written.
SECTION_TITLES = {
    "说了就办": pgettext_lazy("section", "说了就办"),
    "坐下来谈": pgettext_lazy("section", "坐下来谈"),
    "左邻右舍": pgettext_lazy("section", "左邻右舍"),
    "家门口": pgettext_lazy("section", "家门口"),
    "大家写的": pgettext_lazy("section", "大家写的"),
    "告诉您": pgettext_lazy("section", "告诉您"),
    "来信": pgettext_lazy("section", "来信"),
    "好人好事": pgettext_lazy("section", "好人好事"),
    "善举": pgettext_lazy("section", "善举"),
    "善言": pgettext_lazy("section", "善言"),
    "善人": pgettext_lazy("section", "善人"),
    "邻里": pgettext_lazy("section", "邻里"),
    "办事": pgettext_lazy("section", "办事"),
    "学堂": pgettext_lazy("section", "学堂"),
    "村里": pgettext_lazy("section", "村里"),
    "议事": pgettext_lazy("section", "议事"),
    "人物": pgettext_lazy("section", "人物"),
    "没办成": pgettext_lazy("section", "没办成"),
    "算账": pgettext_lazy("section", "算账"),
}
THANKS = "hours"  # key of the piece that names helpers, with their consent
NUMBERS = "零一两三四五六七八九十"


@dataclass(frozen=True)
class Span:
    """What happened at or below a place after one moment, up to another.

    `past` says that it is told long after: what is only known of now (how much is late) is then left out.
    """

    path: str
    since: datetime
    until: datetime
    past: bool = False


@dataclass(frozen=True)
class Table:
    """Heads with their shares of the width, rows, and for each row whether it went well."""

    heads: tuple[tuple[str, int], ...]
    rows: tuple[tuple[str, ...], ...]
    tones: tuple[Literal["good", "late", ""], ...]


@dataclass(frozen=True, kw_only=True)
class Piece:
    """A piece as its app offers it.

    `key` is by what it is known again when it is offered anew; a text that begins with `# ` is a heading; `weight` goes
    from 1 to 10; `must` says that no issue goes without it; `place_path` is where it happened, `link` the page it leads
    to, `photo` the uuid of a public file whose caption says what it shows. `state` says how its matter
    stands; it is repeated under every piece that quotes its number or lists it in `about`.
    """

    key: str
    section: str
    title: str
    text: tuple[str, ...]
    weight: int = 5
    must: bool = False
    deck: str = ""
    place_path: str = ""
    number: str = ""
    link: str = ""
    photo: str = ""
    table: Table | None = None
    state: str = ""
    about: tuple[str, ...] = ()


Said = TypeVar("Said", str, tuple[str, str])
Teller = Callable[[Span], Iterable[Piece]]
_tellers: dict[str, Teller] = {}


def register(name: str, teller: Teller) -> None:
    """Name what an app has to tell, in `AppConfig.ready`."""
    _tellers[name] = teller


def gather(span: Span) -> list[Piece]:
    """Every piece there is, app by app in the order of their names."""
    with translation.override("zh-hans"):  # the paper is printed in Chinese, whoever makes it up
        pieces = [piece for name in sorted(_tellers) for piece in _tellers[name](span)]
    states = {piece.number: piece.state for piece in pieces if piece.state}
    return [piece if piece.state else _with_states(piece, states) for piece in pieces]


def _with_states(piece: Piece, states: dict[str, str]) -> Piece:
    """An article or a meeting tells of an earlier day, and its matter may have turned since."""
    named = " ".join((*piece.text, *piece.about))
    found = [number for number in states if number in named]
    told = (f"付印时，{number if len(found) > 1 else '这件事'}的情况是：{states[number]}。" for number in found)
    return replace(piece, text=(*piece.text, *told))


def way(key: str, *ways: Said) -> Said:
    """One of several ways to say the same thing; the same key always says it the same way.

    >>> {way(str(number), "办好了", "办完了") for number in range(9)} == {"办好了", "办完了"}
    True
    """
    return ways[zlib.crc32(key.encode()) % len(ways)]


def day(on: date, seen_from: date | None = None) -> str:
    """A day as one says it; with its year when it is another than that of `seen_from`.

    >>> day(date(2026, 10, 9)), day(date(2027, 1, 9), date(2026, 12, 22))
    ('10月9日', '2027年1月9日')
    """
    year = f"{on.year}年" if seen_from is not None and on.year != seen_from.year else ""
    return f"{year}{on.month}月{on.day}日"


def few(count: int) -> str:
    """A small number as one says it before a measure word.

    >>> few(2), few(12)
    ('两', '12')
    """
    return NUMBERS[count] if 0 <= count < len(NUMBERS) else str(count)


def moment(at: datetime) -> str:
    """A day and its hour as one says them; `at` is local.

    >>> moment(datetime(2026, 10, 9, 19, 30)), moment(datetime(2026, 10, 10, 9, 0))
    ('10月9日（星期五）晚上7点半', '10月10日（星期六）上午9点')
    """
    part = "上午" if at.hour < 12 else "下午" if at.hour < 18 else "晚上"
    minutes = {0: "", 30: "半"}.get(at.minute, f"{at.minute:02}分")
    return f"{day(at.date())}（星期{'一二三四五六日'[at.weekday()]}）{part}{at.hour % 12 or 12}点{minutes}"


def sentence(text: str) -> str:
    """A text that ends as a sentence does.

    >>> sentence("修好了"), sentence("修好了。"), sentence("“修好了。”")
    ('修好了。', '修好了。', '“修好了。”')
    """
    text = text.strip()
    return (
        text
        if not text or text.endswith(("。", "！", "？", "…", "。”", "！”", "？”", "）"))
        else text.rstrip("，；、") + "。"
    )


def section_title(name: str) -> str:
    """A section in the visitor's language."""
    return str(SECTION_TITLES.get(name, name))
