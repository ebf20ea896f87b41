"""What only surveys ask: free text, age groups and who should answer; `core.questions` has the types of question."""

from __future__ import annotations

from difflib import SequenceMatcher

from django.utils.translation import gettext as _

from mulin.apps.voice.rules.text_cleaning import strip_unstorable_characters
from mulin.core.refusals import Refusal

LONGEST_TEXT = 2_000
MAX_TYPO_CHARACTERS = 6  # more differing characters would make it another question
AGES = ((0, 17), (18, 34), (35, 59), (60, 74), (75, 120))
_MAX_AGE = max(high for _low, high in AGES)


def clean_free_text(raw: str) -> str:
    """Normalise a free-text answer, refusing one that is too long."""
    text = strip_unstorable_characters(raw)
    if len(text) > LONGEST_TEXT:
        raise Refusal(_("最多填写 %(n)s 个字。如有更多意见，可以通过“有事找社区”告诉我们。") % {"n": LONGEST_TEXT})
    return text


def list_age_groups(youngest: int, oldest: int) -> list[str]:
    """Return the codes of the age groups that overlap a range of ages.

    >>> list_age_groups(18, 120)
    ['18-34', '35-59', '60-74', '75+']
    """
    return [_format_age_code(low, high) for low, high in AGES if high >= youngest and low <= oldest]


def _format_age_code(low: int, high: int) -> str:
    return f"{low}+" if high == _MAX_AGE else f"{low}-{high}"


def format_age_group(code: str) -> str:
    """Format an age group's code in words."""
    low, _dash, high = code.partition("-")
    if not high:
        return _("%(low)s 岁及以上") % {"low": low.rstrip("+")}
    return _("%(low)s 到 %(high)s 岁") % {"low": low, "high": high}


def _format_age_range(youngest: int, oldest: int) -> str:
    if oldest >= _MAX_AGE:
        return _("%(low)s 岁以上") % {"low": youngest}
    return _("%(low)s 到 %(high)s 岁") % {"low": youngest, "high": oldest}


def format_household_size_question(youngest: int, oldest: int) -> str:
    """Return the question that asks how many household members are of the surveyed ages."""
    return _("家中 %(those)s的成员有几位") % {"those": _format_age_range(youngest, oldest)}


def describe_who_should_answer(youngest: int, oldest: int) -> str:
    """Return the instruction that the member with the next birthday answers, not whoever opens the door."""
    return _("请家中 %(those)s、下一个过生日的成员作答。") % {"those": _format_age_range(youngest, oldest)}


def is_typo_correction(old_wording: str, now: str) -> bool:
    """Return whether the new wording (`now`) differs in so few characters that the question is still the same.

    >>> is_typo_correction("您家几口人?", "您家有几口人？")
    True
    >>> is_typo_correction("要不要食堂？", "您最怕什么，为什么怕？")
    False
    """
    matching_blocks = SequenceMatcher(None, old_wording, now, autojunk=False).get_matching_blocks()
    changed_count = max(len(old_wording), len(now)) - sum(block.size for block in matching_blocks)
    allowed_count = min(MAX_TYPO_CHARACTERS, len(old_wording) // 3)
    return bool(now.strip()) and changed_count <= allowed_count
