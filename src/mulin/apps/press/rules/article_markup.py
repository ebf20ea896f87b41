"""The markup of the article editor: one paragraph a line, and a tag in 【】 before any other block.

    三幢的灯坏了两个月。
    【小标题】谁去换的
    · 物业买了灯
    · 邻居扶了梯子
    【引语】我晚上敢下楼了。——王奶奶
    【照片1】灯亮了
    【数字】反映人说解决了的事，桂花新村社区，2026-11-01 到 2026-11-30
    【时间】星期三下午两点

It resembles a handwritten notice, survives pasting from anywhere, and lets two versions be compared.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from datetime import date

from django.utils.translation import gettext as _

from mulin.apps.press.rules.blocks import Block, Facts, Heading, LiveFigure, Paragraph, Picture, Points, Quote
from mulin.core import parsing
from mulin.core.refusals import Refusal

MARKED = re.compile(r"【\s*([^【】]{1,12}?)\s*】\s*(.*)")  # 【时间】周三: the groups are the tag and the text
POINT = re.compile(r"(?:[·•●]|[-*]\s)\s*(.+)")  # · 物业买了灯: the group is the text
PHOTO = re.compile(r"照片\s*(\d{1,3})")  # the tag 照片1: the group is the number
FORMER_FIGURE_TITLES = {
    "办完的承诺": "delivered",
    "单位办结的次数": "delivered",
    "听到的民声": "heard",
    "新立的事项": "opened",
    "反映人说解决了的事": "solved",
    "没有解决、重新来过的次数": "reopened",
    "开过的会": "meetings",
    "核实过的走访": "visits",
    "邻里互相帮忙的小时": "hours",
    "借出书和东西的次数": "loans",
    "办了的活动场次": "occasions",
    "参加活动的人次": "came",
    "来上课、听讲座的人次": "learners",
    "集体和业主共有的收入（元）": "collective.income",
}
DAY = re.compile(r"\d{4}\s*[-年./]\s*\d{1,2}\s*[-月./]\s*\d{1,2}日?")  # only finds a date; `core.parsing` reads it
HEADING = "小标题"
QUOTE = "引语"
FIGURE = "数字"
SAID_BY = "——"
FIRST_YEAR = 2000
LAST_YEAR = 2100
_MAX_QUOTED_LENGTH = 40  # of the writer's text in an error message
MAX_FACT_LENGTH = 80  # after a tag of the writer's own; a longer line is a paragraph that starts with that tag


@dataclass(frozen=True)
class MarkupVocabulary:
    """The names article markup may use: figures by title, places by name, and the default place."""

    figures: Mapping[str, str]
    places: Mapping[str, str]
    default_place: str


def _parse_dates(text: str) -> list[date]:
    try:
        return [parsing.parse_typed_date(date_text) for date_text in DAY.findall(text)]
    except Refusal:
        return []


def _find_longest_name(names: Iterable[str], text: str) -> str:
    """Return the longest of these names that occurs in a text, or ""."""
    return max((name for name in names if name in text), key=len, default="")


def _is_valid_period(days: list[date]) -> bool:
    if len(days) != 2:
        return False
    since, until = days
    return since <= until and since.year >= FIRST_YEAR and until.year < LAST_YEAR


def _parse_live_statistic_markup(text: str, vocabulary: MarkupVocabulary) -> LiveFigure:
    """Read a figure's title, place and days; a title of an earlier release still counts.

    >>> vocabulary = MarkupVocabulary({"单位办结的次数": "delivered"}, {}, "BG/")
    >>> _parse_live_statistic_markup("办完的承诺，2026-11-01 到 2026-11-30", vocabulary) == LiveFigure(
    ...     "delivered", "BG/", "2026-11-01", "2026-11-30"
    ... )
    True
    """
    days = _parse_dates(text)
    figures = {**FORMER_FIGURE_TITLES, **vocabulary.figures}
    quoted_text = text[:_MAX_QUOTED_LENGTH]
    figure_title = _find_longest_name(figures, text)
    if not figure_title:
        raise Refusal(
            _("无法识别数据项“%(text)s”，可填写：%(all)s。")
            % {"text": quoted_text, "all": "、".join(vocabulary.figures)}
        )

    if not _is_valid_period(days):
        raise Refusal(_("“%(text)s”须注明起止日期，如 2026-11-01 到 2026-11-30。") % {"text": quoted_text})

    place_name = _find_longest_name(vocabulary.places, text.replace(figure_title, ""))
    place = vocabulary.places.get(place_name, vocabulary.default_place)
    since, until = (day.isoformat() for day in days)
    return LiveFigure(figures[figure_title], place, since, until)


def _parse_quote(text: str) -> Quote:
    quotation, _dash, speaker = text.rpartition(SAID_BY)
    if quotation.strip() and speaker.strip():
        return Quote(quotation.strip(), speaker.strip())
    return Quote(text)


def _parse_markup_line(line: str, vocabulary: MarkupVocabulary) -> Block:
    tagged = MARKED.fullmatch(line)
    if tagged is None:
        point = POINT.fullmatch(line)
        return Points((point[1],)) if point else Paragraph(line)

    tag, text = tagged.groups()
    photo = PHOTO.fullmatch(tag)
    if photo:
        return Picture(int(photo[1]), text)
    if tag == FIGURE:
        return _parse_live_statistic_markup(text, vocabulary)
    if tag == HEADING or not text:  # a tag alone on its line is a heading too
        return Heading(text or tag)
    if tag == QUOTE:
        return _parse_quote(text)

    return Facts(((tag, text),)) if len(text) <= MAX_FACT_LENGTH else Paragraph(line)


def _merge_adjacent_lists(blocks: Iterable[Block]) -> Iterator[Block]:
    """Merge an article's consecutive bullet points, and consecutive label-value lines, into one block each."""
    pending: Block | None = None
    for block in blocks:
        match pending, block:
            case Points(earlier_items), Points(items):
                pending = Points((*earlier_items, *items))
            case Facts(earlier_rows), Facts(rows):
                pending = Facts((*earlier_rows, *rows))
            case _:
                if pending is not None:
                    yield pending
                pending = block

    if pending is not None:
        yield pending


def parse_article_markup(text: str, vocabulary: MarkupVocabulary) -> tuple[Block, ...]:
    r"""Parse the editor's markup into article blocks.

    >>> parse_article_markup("　　灯亮了。\n\n· 一\n· 二\n【时间】周三", MarkupVocabulary({}, {}, ""))
    (Paragraph(text='灯亮了。'), Points(items=('一', '二')), Facts(rows=(('时间', '周三'),)))
    """
    lines = (line.strip() for line in text.splitlines())
    return tuple(_merge_adjacent_lists(_parse_markup_line(line, vocabulary) for line in lines if line))


def _format_block_markup(block: Block, vocabulary: MarkupVocabulary) -> Iterator[str]:
    match block:
        case Paragraph(text):
            yield text
        case Heading(text):
            yield f"【{HEADING}】{text}"
        case Quote(text, by):
            attribution = SAID_BY + by if by else ""
            yield f"【{QUOTE}】{text}{attribution}"
        case Points(items):
            yield from (f"· {item}" for item in items)
        case Picture(photo, caption):
            yield f"【照片{photo}】{caption}"
        case Facts(rows):
            yield from (f"【{name}】{value}" for name, value in rows)
        case LiveFigure(key, place, since, until):
            figure = next((title for title, figure_key in vocabulary.figures.items() if figure_key == key), key)
            place_name = next((name for name, path in vocabulary.places.items() if path == place), "")
            place_part = place_name + "，" if place_name else ""
            yield f"【{FIGURE}】{figure}，{place_part}{since} 到 {until}"


def format_article_markup(blocks: Iterable[Block], vocabulary: MarkupVocabulary) -> str:
    r"""Format article blocks as the editor's markup.

    >>> format_article_markup([Heading("谁去的"), Quote("灯亮了。", "王奶奶")], MarkupVocabulary({}, {}, ""))
    '【小标题】谁去的\n【引语】灯亮了。——王奶奶'
    """
    return "\n".join(line for block in blocks for line in _format_block_markup(block, vocabulary))
