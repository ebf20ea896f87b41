"""Which columns are secret (保密), and what is shown of their cells."""

from __future__ import annotations

import re

from mulin.apps.rounds.rules.typed_texts import mask_secret_numbers

_SHOWN_DIGITS = 4
_SHORTEST_WITH_ENDING = 8  # of a shorter text, four characters would give most away
_ENDING_WORD = "尾号"
_HIDDEN = "****"
_MASKED = re.compile(rf"{_ENDING_WORD} ?\S{{{_SHOWN_DIGITS}}}|{re.escape(_HIDDEN)}")
_SECRET_HEADING = re.compile(
    r"(?:(?:身份证件?|残疾人?证|证件|银行卡|社保卡|存折)(?:号码?|编号)|身份证|身份号码|(?:银行|收款)[账帐][号户]|密码)"
    r"(?:[（(].*)?$"
)
_QUESTION = re.compile("是否|有无|有没有")


def names_secret_number(heading: str) -> bool:
    """Return whether a heading asks for an identity or bank number.

    >>> [names_secret_number(heading) for heading in ("残疾证号", "门禁卡号", "是否带身份证")]
    [True, False, False]
    """
    return bool(_SECRET_HEADING.search(heading)) and not _QUESTION.search(heading)


def has_secret_number(text: str) -> bool:
    """Return whether a text holds an identity number or the number of a bank card."""
    return mask_secret_numbers(text) != text


def mask_secret(whole_value: str) -> str:
    """Return what a secret cell shows.

    >>> mask_secret("6200 0000 0000 0004 417")
    '尾号 4417'
    """
    characters = re.sub(r"[\s-]", "", whole_value)
    if len(characters) < _SHORTEST_WITH_ENDING:
        return _HIDDEN
    return f"{_ENDING_WORD} {characters[-_SHOWN_DIGITS:]}"


def is_masked_secret(text: str) -> bool:
    """Return whether a text is only what a secret cell shows, as after copying such a cell."""
    return _MASKED.fullmatch(text) is not None
