"""The registry of newspaper stories: each app offers stories for a place and a period.

The press app collects them and reads no other app's tables. A story is generated anew on each
request: its figures are of that moment, and say so. Only public information goes into one.
"""

from __future__ import annotations

import zlib
from collections.abc import Callable, Iterable
from dataclasses import dataclass, replace
from datetime import datetime
from typing import Literal

from django.utils import translation
from django.utils.translation import pgettext_lazy

from mulin.core.registry import Registry

# sections
DEEDS = "说了就办"
TALKS = "坐下来谈"
HELP = "左邻右舍"
NEARBY = "家门口"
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
class NewsPeriod:
    """The place path and the period (after `since`, up to `until`) that stories should cover.

    `past` means the period is reported long afterwards: facts known only of the present, such as how
    much is overdue, are then left out.
    """

    path: str
    since: datetime
    until: datetime
    past: bool = False


@dataclass(frozen=True)
class StoryTable:
    """A table in a story: headings with their relative widths, rows, and whether each row went well."""

    heads: tuple[tuple[str, int], ...]
    rows: tuple[tuple[str, ...], ...]
    tones: tuple[Literal["good", "late", ""], ...]

    @property
    def labelled_rows(self) -> list[list[tuple[str, str]]]:
        """Return each row as pairs of a column's heading and its cell, for a narrow screen that shows no headings."""
        headings = [heading for heading, _width in self.heads]
        return [list(zip(headings, row, strict=True)) for row in self.rows]


@dataclass(frozen=True, kw_only=True)
class Story:
    """A newspaper story as its app offers it.

    `key` identifies the story when it is offered again. A text that begins with `# ` is a heading.
    `weight` goes from 1 to 10, and `must` means that no issue goes without the story. `place_path` is
    where it happened, `link` the page it leads to, and `photo` the uuid of a public file whose caption
    says what it shows. `state` is the status of its matter; it is repeated under every story that
    quotes its number or lists it in `about`.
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
    table: StoryTable | None = None
    state: str = ""
    about: tuple[str, ...] = ()


StorySource = Callable[[NewsPeriod], Iterable[Story]]
_story_sources: Registry[str, StorySource] = Registry()


def register(name: str, teller: StorySource) -> None:
    """Register an app's source of newspaper stories, in `AppConfig.ready`."""
    _story_sources.add(name, teller)


def collect_stories(span: NewsPeriod) -> list[Story]:
    """Return the stories of every app for a period, in the order of the apps' names."""
    with translation.override("zh-hans"):  # the paper is printed in Chinese, whoever makes it up
        stories = [story for name in sorted(_story_sources) for story in _story_sources[name](span)]
    states = {story.number: story.state for story in stories if story.state}  # of matters, by number
    return [story if story.state else _append_matter_statuses_to_story(story, states) for story in stories]


def _append_matter_statuses_to_story(story: Story, states: dict[str, str]) -> Story:
    """Append to a story the current status of the matters it mentions, which may have changed since."""
    story_text = " ".join((*story.text, *story.about))
    mentioned_numbers = [number for number in states if number in story_text]

    status_lines = []
    for number in mentioned_numbers:
        subject = number if len(mentioned_numbers) > 1 else "这件事"
        status_lines.append(f"付印时，{subject}的情况是：{states[number]}。")
    return replace(story, text=(*story.text, *status_lines))


def choose_wording[Wording: (str, tuple[str, str])](key: str, *wordings: Wording) -> Wording:
    """Choose one of several equivalent wordings; the same key always gives the same one.

    >>> {choose_wording(str(number), "办好了", "办完了") for number in range(9)} == {"办好了", "办完了"}
    True
    """
    return wordings[zlib.crc32(key.encode()) % len(wordings)]


def format_chinese_count(count: int) -> str:
    """Format a count up to ten as the Chinese numeral used before a measure word, and others in digits.

    >>> format_chinese_count(2), format_chinese_count(12)
    ('两', '12')
    """
    return NUMBERS[count] if 0 <= count < len(NUMBERS) else str(count)


def ensure_full_stop(text: str) -> str:
    """Add a Chinese full stop unless the text is empty or already ends a sentence.

    >>> ensure_full_stop("修好了"), ensure_full_stop("修好了。"), ensure_full_stop("“修好了。”")
    ('修好了。', '修好了。', '“修好了。”')
    """
    text = text.strip()
    if not text or text.endswith(("。", "！", "？", "…", "。”", "！”", "？”", "）")):
        return text
    return text.rstrip("，；、") + "。"


def translate_section_title(name: str) -> str:
    """Return a newspaper section's name in the visitor's language."""
    return str(SECTION_TITLES.get(name, name))
