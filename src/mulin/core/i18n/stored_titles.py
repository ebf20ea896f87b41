"""Translating titles and phrases that Mulin itself stored in Chinese.

They appear in the register and on paper, so they are stored in Chinese alone. A page recognises them
by their pattern; what people typed into their placeholders stays as it is.
"""

from __future__ import annotations

import re
from collections.abc import Callable
from datetime import date

from django.utils.translation import gettext, gettext_noop

from mulin.core.i18n.date_formats import format_short_date
from mulin.core.i18n.language import is_english_active
from mulin.core.registry import Registry

FIXED_PHRASES = frozenset(
    {
        gettext_noop("联名提议开会"),
        gettext_noop("给代表会议的授权"),
        gettext_noop("民主评议结果"),
        gettext_noop("选举新一届居委会"),
        gettext_noop("会场票箱"),
        gettext_noop("协调会"),
    }
)
PHRASE_TEMPLATES = (
    gettext_noop("%(name)s的账（%(first)s至%(last)s）"),
    gettext_noop("%(name)s的成员名单"),
    gettext_noop("%(name)s的合同"),
    gettext_noop("%(name)s：资产和收益"),
    gettext_noop("%(name)s，%(first)s起的租金"),
    gettext_noop("%(name)s，%(first)s起的租金，由%(payer)s代交"),
    gettext_noop("%(group)s换届选举"),
    gettext_noop("商议：%(name)s"),
)
DAYS = {"first": r"\d{4}年\d\d?月\d\d?日", "last": r"\d\d?月\d\d?日"}  # the last day is in the same year as the first
# A placeholder as `re.escape` leaves it: %(name)s has become %\(name\)s. The group captures "name".
BLANK = re.compile(r"%\\\((\w+)\\\)s")


def _compile_phrase_template(template: str) -> re.Pattern[str]:
    """Compile a template into a regular expression in which every placeholder is a named group."""

    def build_named_group(blank: re.Match[str]) -> str:
        name = blank[1]
        pattern = DAYS.get(name, ".+")
        return f"(?P<{name}>{pattern})"

    return re.compile(BLANK.sub(build_named_group, re.escape(template)))


PATTERNS = {template: _compile_phrase_template(template) for template in PHRASE_TEMPLATES}
_phrases: Registry[str, str] = Registry()


def register(*phrases: str) -> None:
    """Register Chinese phrases that an app stores; each is marked with `gettext_noop` where it is defined."""
    for phrase in phrases:
        _phrases.add(phrase, phrase)


def _format_date_placeholders(blanks: dict[str, str]) -> dict[str, str]:
    """Reformat the Chinese dates among a text's placeholders, such as 2026年3月1日 and 3月31日, for the reader."""
    if "first" not in blanks:
        return {}

    year, first_month, first_day = map(int, re.findall(r"\d+", blanks["first"]))
    dates = {"first": format_short_date(date(year, first_month, first_day))}
    if "last" in blanks:
        last_month, last_day = map(int, re.findall(r"\d+", blanks["last"]))
        dates["last"] = format_short_date(date(year, last_month, last_day))
    return dates


def translate_stored_text(text: str, named: Callable[[str], str] = str) -> str:
    """Translate a stored text that Mulin composed, leaving others as they are.

    `named` translates each name that fills a placeholder. The default, `str`, leaves the names as they are.
    """
    if not text or not is_english_active():
        return text
    if text in FIXED_PHRASES or text in _phrases:
        return gettext(text)

    for template, pattern in PATTERNS.items():
        match = pattern.fullmatch(str(text))
        if not match:
            continue

        blanks = match.groupdict()
        try:
            names = {placeholder: named(words) for placeholder, words in blanks.items() if placeholder not in DAYS}
            dates = _format_date_placeholders(blanks)
            return gettext(template) % (names | dates)
        except ValueError:  # an impossible date, so a person typed this text
            break

    return text
