"""Numbers written in Chinese characters."""

from __future__ import annotations

DIGITS = "零一二三四五六七八九"


def format_chinese_numeral(n: int) -> str:
    """Format a number below 100 as a Chinese numeral for a heading.

    >>> [format_chinese_numeral(n) for n in (1, 10, 12, 20, 35)]
    ['一', '十', '十二', '二十', '三十五']
    """
    tens, ones = divmod(n, 10)
    if tens == 0:
        return DIGITS[ones]

    tens_text = "十" if tens == 1 else f"{DIGITS[tens]}十"
    ones_text = DIGITS[ones] if ones else ""
    return tens_text + ones_text
