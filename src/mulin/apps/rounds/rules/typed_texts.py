"""What no cell or note of a table may hold: refused subjects, identity numbers and the numbers of bank cards."""

from __future__ import annotations

import re

from django.utils.translation import gettext as _

from mulin.core.parsing.check_digits import has_luhn_check_digit
from mulin.core.parsing.identity_numbers import mask_identity_numbers_in_text
from mulin.core.people.rules.forbidden_topics import find_topic_sign
from mulin.core.people.rules.marks import find_forbidden_topic_in_text
from mulin.core.refusals import Refusal, require

OMITTED = "（已略去）"
_CLAUSE = re.compile("[^，,。；;！!？?]+")
_WORD = re.compile(r"[\w·#-]+")
_CARD_NUMBER = re.compile(r"(?<!\d)(?:\d{16,19}|\d{4}(?:[ -]\d{4}){3}(?:[ -]?\d{1,3})?)(?!\d)")
_UNIONPAY = "62"
_OTHER_ISSUERS = ("4", "5", "6", "9")


def _mask_card_number(match: re.Match[str]) -> str:
    # Tickets and meters have numbers of the same length, and those must stay whole.
    digits = "".join(str(int(sign)) for sign in match[0] if sign.isdecimal())
    is_other_card = digits.startswith(_OTHER_ISSUERS) and has_luhn_check_digit(digits)
    if digits.startswith(_UNIONPAY) or is_other_card:
        return f"{digits[:4]}********{digits[-4:]}"
    return match[0]


def mask_secret_numbers(text: str) -> str:
    """Hide the middle of the identity numbers and card numbers in a text."""
    return _CARD_NUMBER.sub(_mask_card_number, mask_identity_numbers_in_text(text))


def require_no_card_number(text: str) -> None:
    require(_CARD_NUMBER.sub(_mask_card_number, text) == text, _("此栏不加密，不能填写银行卡号。可只填后四位。"))


def require_allowed_subject(text: str) -> None:
    if subject := find_forbidden_topic_in_text(text):
        raise Refusal(_("登记表不得记录%(subject)s。") % {"subject": subject})


def omit_refused_subjects(text: str) -> str:
    """Return a text without its clauses on refused subjects, for an answer that cannot be sent back."""
    if not find_forbidden_topic_in_text(text):
        return text

    shortened = _CLAUSE.sub(lambda clause: OMITTED if find_forbidden_topic_in_text(clause[0]) else clause[0], text)
    return OMITTED if find_forbidden_topic_in_text(shortened) else shortened


def find_glued_name(label: str) -> str:
    """Return what stands before the doubtful part of a label's first word, as 吴大 in 吴大中风, or ""."""
    word: str = next(iter(_WORD.findall(label)), "")
    if not find_topic_sign(word):
        return ""

    end = next(end for end in range(1, len(word) + 1) if find_topic_sign(word[:end]))
    start = next(start for start in reversed(range(end)) if find_topic_sign(word[start:end]))
    return word[:start]


def omit_doubtful_words(label: str) -> str:
    """Return a typed name or door without its doubtful words, but never empty, so that its line stays unmatched."""
    if not find_topic_sign(label):
        return label

    clear_words = [word for word in _WORD.findall(label) if not find_topic_sign(word)]
    shortened = " ".join([find_glued_name(label), *clear_words]).strip()
    return shortened if shortened and not find_topic_sign(shortened) else OMITTED
