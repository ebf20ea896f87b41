"""Showing the demo's invented records in English.

Mulin never translates what people type. The demo's records were typed by nobody, and a visitor who reads no Chinese
should still follow them, so its pages get subtitles on their way out. Nothing stored, posted or exported changes.
"""

from __future__ import annotations

import calendar
import re
import tomllib
from collections.abc import Callable, Iterator, Mapping
from functools import cache
from html import escape, unescape
from pathlib import Path
from typing import Any

from django.conf import settings
from django.core.exceptions import MiddlewareNotUsed
from django.http import HttpRequest, HttpResponse
from django.utils.text import Truncator

from mulin.core.exports.disclosure import find_disclosure
from mulin.core.i18n.language import is_english_active

HERE = Path(__file__).parent
UNTRANSLATED = "/tour/tamper/"  # shows a Chinese word being changed
HAN = "\u3400-\u9fff"
# Never translated: a field's content, which would be posted back, and every tag with its attributes.
MARKUP = re.compile(r"(<textarea\b.*?</textarea>|<script\b.*?</script>|<[^>]*>)", re.DOTALL)
# A text that the page has cut into phrases: <span class="phrase">楼道灯</span><span class="phrase">坏了</span>
PHRASES = re.compile(r'(?:<span class="phrase">[^<]*</span>)+')
# A text in which a search has marked words, with the rest of it up to the tags on either side: 楼道<mark>灯</mark>坏了
HIGHLIGHTED = re.compile(r"(?<=>)[^<>]*(?:<mark>[^<]*</mark>[^<]*)+")
# A text that the page has cut short with "…". Group 1 is what is left of it: at least twelve characters, which start
# at a Chinese character or just after an opening quotation mark.
SHORTENED = re.compile(f"(?:(?<=“)|(?=[{HAN}]))([^“”…]{{12,}})…")
# The description of a matter that an election has made of a candidate's commitment; the commitment follows.
PLEDGE = re.compile(f"(?:副?主任|委员)(?P<name>[{HAN}·]+)在选举（(?P<election>[-A-Z0-9]+)）时的承诺：")
# A notice's date is filled in when it is seeded: 1月3日星期日上午八点半开始.
DATED = re.compile(r"(?<!\d)(?P<month>[1-9]|1[0-2])月(?P<day>\d+)日星期(?P<weekday>[一二三四五六日])(?P<text>\S+)")
# The first character of a name, drawn in place of a portrait, and the name after it.
INITIAL = re.compile(rf'(?<=aria-hidden="true">)(?P<initial>[{HAN}])(?=(?:\s|<[^>]*>)+(?P<name>(?P=initial)[{HAN}]+))')
CHINESE = re.compile(f"[{HAN}]")


def _list_translation_pairs(raw: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    """Yield (Chinese, English) for every text of a story that has an `_en` counterpart."""
    for name, value in raw.items():
        english = raw.get(f"{name}_en")
        if isinstance(value, str) and isinstance(english, str):
            yield value.strip(), english.strip()
    for step in raw.get("step", ()):
        yield from _list_translation_pairs(step)


def _read_toml(file: Path) -> dict[str, Any]:
    """Read a TOML file without the demo's modules, which other installations should not have to import."""
    return tomllib.loads(file.read_text("utf-8"))


@cache
def load_demo_translations() -> dict[str, str]:
    """Return the English translations of the demo's texts, keyed by the Chinese text."""
    translations: dict[str, str] = {}
    for name in ("english_records.toml", "english.toml"):
        for section in _read_toml(HERE / name).values():
            translations |= section

    for repairs in _read_toml(HERE / "everyday" / "routine.toml").values():
        for _community, _day, _category, _course, title, english, *_texts in repairs:
            translations |= {title: english, f"居民反映：{title}。": f"{english}, a resident reports."}

    for question, question_en, answer, answer_en in _read_toml(HERE / "everyday" / "questions.toml")["questions"]:
        translations |= {question: question_en, answer: answer_en}

    for file in sorted((HERE / "stories").glob("*.toml")):
        for story in _read_toml(file)["story"]:
            translations.update(_list_translation_pairs(story))
    return translations


@cache
def _load_escaped_translations() -> dict[str, str]:
    """Return the translations with both languages HTML-escaped, as they stand in a page."""
    return {escape(chinese): escape(english) for chinese, english in load_demo_translations().items()}


@cache
def _compile_translation_pattern() -> re.Pattern[str]:
    """Compile a pattern matching only whole demo texts, so that a visitor's text is never half translated."""
    escaped_translations = _load_escaped_translations()
    # Longest first, because a regular expression takes the first alternative that matches.
    texts = "|".join(map(re.escape, sorted(escaped_translations, key=len, reverse=True)))
    # Looking at the first character spares most positions the trial of two thousand alternatives.
    initials = re.escape("".join(sorted({text[0] for text in escaped_translations})))
    chinese_prose = f"[{HAN}，。、]"  # a match may neither follow nor precede it
    return re.compile(f"(?<!{chinese_prose})(?=[{initials}])(?:{texts})(?!{chinese_prose})")


def _translate_text_across_tags(match: re.Match[str]) -> str:
    """Return the English for a text that tags have split, without the tags; leave an unknown text as it is."""
    chinese = MARKUP.sub("", match[0]).strip()
    return _load_escaped_translations().get(chinese, match[0])


def _translate_shortened_text(match: re.Match[str]) -> str:
    """Find the demo text that begins like a `SHORTENED` match, and return its English, shortened likewise."""
    beginning = unescape(match[1])  # the search and the shortening work on plain text
    translations = load_demo_translations()
    full_english = next((translations[chinese] for chinese in translations if chinese.startswith(beginning)), "")
    # About two Chinese characters make an English word.
    shortened = Truncator(full_english).words(len(match[1]) // 2, truncate="…")
    return escape(shortened) if shortened else match[0]


def _translate_dated_text(match: re.Match[str]) -> str:
    translations = _load_escaped_translations()
    if match["text"] not in translations:
        return match[0]
    weekday = calendar.day_name["一二三四五六日".index(match["weekday"])]
    month = calendar.month_abbr[int(match["month"])]
    return f"{weekday} {match['day']} {month}, {translations[match['text']]}"


def _translate_initial(match: re.Match[str]) -> str:
    name = load_demo_translations().get(match["name"], match["name"])
    return name[0]


def _translate_text_node(text: str) -> str:
    """Translate the text between two tags: first the forms that vary, then the demo texts that stand there whole."""
    text = DATED.sub(_translate_dated_text, text)
    if "…" in text:
        text = SHORTENED.sub(_translate_shortened_text, text)
    text = PLEDGE.sub(r"Commitment made by \g<name> in election \g<election>: ", text)

    translations = _load_escaped_translations()
    return _compile_translation_pattern().sub(lambda match: translations[match[0]], text)


def translate_demo_texts_in_html(page: str) -> str:
    """Replace the demo's Chinese texts with English in the text nodes of an HTML page."""
    # A text is only recognised whole, so those that contain tags are translated before the page is split at its tags.
    page = PHRASES.sub(_translate_text_across_tags, page)
    if "<mark>" in page:
        page = HIGHLIGHTED.sub(_translate_text_across_tags, page)
    page = INITIAL.sub(_translate_initial, page)

    parts = MARKUP.split(page)
    # Splitting on a capturing pattern leaves the text nodes at the even positions.
    parts[::2] = [_translate_text_node(text) if CHINESE.search(text) else text for text in parts[::2]]
    return "".join(parts)


class SubtitleMiddleware:
    """Middleware that translates the demo's texts on English pages; it is loaded only in demo mode."""

    def __init__(self, get_response: Callable[[HttpRequest], HttpResponse]) -> None:
        if settings.MULIN_MODE != "demo":
            raise MiddlewareNotUsed
        self.get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponse:
        response = self.get_response(request)
        is_page = not response.streaming and response.get("Content-Type", "").startswith("text/html")
        if not is_page or not is_english_active() or request.path.startswith(UNTRANSLATED):
            return response

        if find_disclosure(response) is None:  # no file, and no page to print
            response.content = translate_demo_texts_in_html(response.content.decode(response.charset))

        return response
