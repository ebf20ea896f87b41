"""What no cell of a table may hold: a bare forbidden topic, identity numbers and the numbers of bank cards."""

from __future__ import annotations

import re

from django.utils.translation import gettext as _

from mulin.core.parsing.check_digits import has_luhn_check_digit
from mulin.core.parsing.identity_numbers import mask_identity_numbers_in_text
from mulin.core.people.rules.forbidden_topics import find_bare_forbidden_topic
from mulin.core.refusals import require

_CARD_NUMBER = re.compile(r"(?<!\d)(?:\d{16,19}|\d{4}(?:[ -]\d{4}){3}(?:[ -]?\d{1,3})?)(?!\d)")
# An identity number with up to four further digits, as on a disability certificate (残疾证).
_LONGER_IDENTITY = re.compile(
    r"(?<!\d)(?P<area>[1-9]\d{5})(?:19|20)\d\d(?:0[1-9]|1[0-2])[0-3]\d(?P<ending>\d{3}[\dXx]\d{2,4})(?!\d)"
)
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
    masked_text = _LONGER_IDENTITY.sub(r"\g<area>********\g<ending>", mask_identity_numbers_in_text(text))
    return _CARD_NUMBER.sub(_mask_card_number, masked_text)


def require_no_secret_number(text: str) -> None:
    message = _("此栏不加密，不能填写身份证号或银行卡号。请填在勾选了“保密”的文字列中。")
    require(mask_secret_numbers(text) == text, message)


def explain_refused_value(text: str) -> str:
    """Return why no cell may hold a text that only names a forbidden topic, or "" for any other, such as a sentence."""
    topic = find_bare_forbidden_topic(text)
    return _("登记表不得记录%(subject)s。") % {"subject": topic} if topic else ""
