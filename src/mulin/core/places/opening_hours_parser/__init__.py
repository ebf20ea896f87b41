"""Parsing opening hours as people, lists and maps write them: `周一至周五 8点到17点，节假日休息`.

`tokens` splits the text into words. `clauses` groups them into `days` and `times`, and writes each clause into `week`.
"""

from __future__ import annotations

import re
from functools import lru_cache

from django.utils.translation import gettext as _

from mulin.core.i18n.language import is_english_active
from mulin.core.parsing import build_invalid_input_refusal
from mulin.core.places.opening_hours import OpeningHours, describe_opening_hours
from mulin.core.places.opening_hours_parser.clauses import ClauseParser
from mulin.core.places.opening_hours_parser.errors import AmbiguousTimeError, UnparsableHoursError
from mulin.core.places.opening_hours_parser.tokens import tokenize_opening_hours
from mulin.core.refusals import Refusal

LONGEST = 600  # characters; the short form of a week with other hours on every day fits
# OpenStreetMap's short form, in which hours are also stored, begins with an English weekday: Mo-Fr 08:00-17:00.
_SHORT_FORM = re.compile(r"(?:mo|tu|we|th|fr|sa|su)\b[ -~]*", re.IGNORECASE)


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

    try:
        return _parse_text(text)
    except AmbiguousTimeError as error:
        message = _("无法判断“%(text)s”是上午还是下午。开放时间请按 24 小时制填写，如 9:00-17:00。")
        raise build_invalid_input_refusal(message, text) from error
    except UnparsableHoursError as error:
        message_with_example = _("无法识别“%(text)s”。开放时间格式示例：周一至周五 8:00-17:00；周六 8:00-12:00。")
        raise build_invalid_input_refusal(message_with_example, text) from error


def _parse_text(text: str) -> OpeningHours:
    if len(text) > LONGEST:
        raise UnparsableHoursError

    parser = ClauseParser(is_short_form=_SHORT_FORM.fullmatch(text) is not None)
    return parser.parse_tokens(tokenize_opening_hours(text))


def translate_opening_hours(text: str) -> str:
    """Translate Chinese opening hours for an English reader, leaving text that cannot be parsed unchanged."""
    if not is_english_active():
        return text
    try:
        hours = parse_opening_hours(text)
    except Refusal:
        return text
    return describe_opening_hours(hours) if hours else text
