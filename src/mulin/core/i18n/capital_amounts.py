"""Amounts in capitals (大写), as a voucher has them beside the figures."""

from __future__ import annotations

_DIGITS = "零壹贰叁肆伍陆柒捌玖"
_UNITS = ((10**8, "亿"), (10**4, "万"), (1000, "仟"), (100, "佰"), (10, "拾"))


def _spell_number(number: int) -> str:
    for size, unit in _UNITS:
        if number >= size:
            count, rest = divmod(number, size)
            zero = "零" if rest < size // 10 else ""
            return _spell_number(count) + unit + (zero + _spell_number(rest) if rest else "")
    return _DIGITS[number]


def format_capital_amount(fen: int) -> str:
    """Return an amount in capitals, in any language of the page.

    >>> format_capital_amount(818500), format_capital_amount(-100705)
    ('捌仟壹佰捌拾伍元整', '负壹仟零柒元零伍分')
    """
    if fen < 0:
        return "负" + format_capital_amount(-fen)

    yuan, cents = divmod(fen, 100)
    if not cents:
        return f"{_spell_number(yuan)}元整"

    jiao, last_fen = divmod(cents, 10)
    text = f"{_spell_number(yuan)}元" if yuan else ""
    if jiao:
        text += f"{_DIGITS[jiao]}角"
    elif yuan:
        text += "零"
    return text + (f"{_DIGITS[last_fen]}分" if last_fen else "")
