"""The code of a sign-up (报名号)."""

from __future__ import annotations

from mulin import canon
from mulin.core import parsing


def parse_sign_up_code(text: str) -> str:
    """Normalise a typed or dictated sign-up code."""
    typed = text[:40].replace("幺", "一")  # when digits are read aloud, 1 is spoken as 幺
    code = canon.normalize_typed_code(parsing.convert_chinese_numerals(typed))
    return code[:8]  # the length of `SignUp.code`


def is_sign_up_code(text: str) -> bool:
    """Return whether a typed text is a sign-up code, which is at most six digits, and so no register number."""
    code = parse_sign_up_code(text)
    return code.isdecimal() and len(code) <= 6
