"""Parsing and formatting of amounts and of costed option lists; amounts are in hundredths (fen, for money)."""

from __future__ import annotations

import re
from collections.abc import Sequence

from django.utils.translation import gettext as _

from mulin.core import parsing
from mulin.core.refusals import Refusal, require

MOST_OPTIONS = 20
LONGEST_NAME = 60
LONGEST_LINE = 200
LARGEST = parsing.LARGEST
_QUOTED_CHARS = 40  # of a line that a refusal repeats
_CHINESE_NUMERALS = "零一二两三四五六七八九十百千万"
_DOT_AND_THREE_DIGITS = re.compile(r"\.\d{3}$")  # 3.000 may be 3,000
# The number that begins a line of a list: "1. ", "二、", "(3) " or "① ", but not the "1." of "1.5米".
_LIST_NUMBER = re.compile(
    r"\s*(?:(?:\d{1,2}|[一二三四五六七八九十]{1,3})(?:[、）)]|[.．](?!\d))|[（(]\d{1,2}[)）]|[①-⑳])\s*"
)
_TWO_NUMERALS = re.compile(r"\s*(?:\d+、\d|[一二三四五六七八九十]+、[一二三四五六七八九十])")  # 三、四号楼
_NAME_COST_SEPARATORS = " \t\u3000，,：:（(=—-"
# Two groups, a name and a cost.
_NAME_THEN_COST = re.compile(
    r"(.+?)"
    r"([¥￥]?\s*\d[\d,.．]*\s*[千万]?"  # a cost in digits: 雨棚1.2万
    rf"|(?<=[{_NAME_COST_SEPARATORS}])[{_CHINESE_NUMERALS}]+)"  # or in numerals, after a separator: 长凳两张，四千六百
)
# A name after which the cost may not be the total.
_UNCLEAR_NAME = re.compile(
    # It ends in a number or the start of a range: "长凳 2" of "长凳 2 4600", "长凳 3000到" of "长凳 3000到4000".
    r"(?:\d[百千万]?|[一二两三四五六七八九][十百千万])\s*[x~～到至+＋]?$"
    # It ends in a multiplication sign or in 单价 (unit price): "长凳 2 ×".
    r"|(?:[×*]|\sx|单价)$"
    # It ends in 每 (per) and a measure word: "长凳每张".
    r"|每(?:[个张盏只把台米套件棵户人份条层根块处幢栋平㎡]|平方?米|平方)$"
    # It holds an amount already: "长凳 300元".
    r"|\d\s*[元块](?:[\s,，]|$)"
)


def _strip_unit_from_amount(text: str, unit: str) -> str:
    """Strip the unit and trailing punctuation from a typed amount."""
    text = text.rstrip(" )）。.；;，,")
    endings = [unit] if unit else ["元整", "元", "块钱", "块", "yuan"]
    for ending in endings:
        if text.endswith(ending):
            return text.removesuffix(ending).rstrip()
    return text.rstrip()


def parse_amount(text: str, unit: str = "") -> int:
    """Parse an exact, positive amount into hundredths; without a `unit` the amount is in yuan.

    >>> parse_amount("8,000元")
    800000
    >>> parse_amount("１.２万")
    1200000
    >>> parse_amount("四千六百")
    460000
    >>> parse_amount("35.5 平方米", "平方米")
    3550
    """
    quantity = parsing.parse_counted_quantity(text, unit) if unit else parsing.parse_money(text)
    # 3.000 may be meant as 3,000. `parse_money` refuses that by itself, but `parse_counted_quantity` does not.
    is_ambiguous = unit and _DOT_AND_THREE_DIGITS.search(_strip_unit_from_amount(text, unit))
    is_finer_than_hundredths = quantity.rounded
    if not quantity.hundredths or is_finer_than_hundredths or is_ambiguous:
        raise parsing.build_invalid_input_refusal(_("无法识别数额“%(text)s”，请按 8000 或 1.2万 的格式填写。"), text)
    return quantity.hundredths


def strip_line_numbers(lines: Sequence[str]) -> list[str]:
    """Strip list numbers from lines; a 、 between two numerals stays unless every line is numbered.

    >>> strip_line_numbers(["3、4号楼雨棚", "二、长凳", "坡道"]), strip_line_numbers(["1、4号楼雨棚", "二、长凳"])
    (['3、4号楼雨棚', '长凳', '坡道'], ['4号楼雨棚', '长凳'])
    """
    number_matches = [_LIST_NUMBER.match(line) for line in lines]
    are_all_numbered = all(number_matches)

    bare_lines = []
    for line, match in zip(lines, number_matches, strict=True):
        if match and (are_all_numbered or not _TWO_NUMERALS.match(line)):
            bare_lines.append(line[match.end() :])
        else:
            bare_lines.append(line)
    return bare_lines


def _parse_option_name_and_cost(line: str, bare_line: str, unit: str) -> tuple[str, int]:
    """Return an option's name and cost; `bare_line` is `line` without its list number, and a refusal quotes `line`."""
    bare_line = " ".join(bare_line.split())
    # An overlong line is refused before it is parsed. A cost is short, so the user is told the limit for the name.
    require(len(bare_line) <= LONGEST_LINE, _("每项名称不能超过 %(n)s 个字。") % {"n": LONGEST_NAME})

    # The cost is the last number of the line, and the name is all before it. So the rest of a range, a unit price or
    # another number ends up in the name, where `_UNCLEAR_NAME` finds it.
    match = _NAME_THEN_COST.fullmatch(_strip_unit_from_amount(bare_line, unit))
    name, cost_text = match.groups() if match else ("", "")
    name = " ".join(name.rstrip(_NAME_COST_SEPARATORS).split())
    if not name or _UNCLEAR_NAME.search(name):
        message = _("无法识别“%(line)s”的总额。请每行填写一项，末尾写总额，例如“长凳两张 4600”。")
        raise Refusal(message % {"line": line.strip()[:_QUOTED_CHARS]})

    require(len(name) <= LONGEST_NAME, _("每项名称不能超过 %(n)s 个字。") % {"n": LONGEST_NAME})
    return name, parse_amount(cost_text, unit)


def parse_costed_options(text: str, money: int, unit: str = "") -> list[tuple[str, int]]:
    """Parse a name and a cost from each line, refusing ranges, unit prices and two numbers in a row.

    >>> parse_costed_options("一、长凳两张，四千六百元；" + chr(10) + "2. 7号楼雨棚3,000", 800_000)
    [('长凳两张', 460000), ('7号楼雨棚', 300000)]
    """
    lines = [line for line in text.replace("\x00", "").splitlines() if line.strip()]
    options = [
        _parse_option_name_and_cost(line, bare_line, unit)
        for line, bare_line in zip(lines, strip_line_numbers(lines), strict=True)
    ]
    validate_costed_options(options, money, unit)
    return options


def validate_costed_options(options: list[tuple[str, int]], money: int, unit: str = "") -> None:
    """Refuse a list with too few or too many options, a repeated name, or a cost that is zero or over budget."""
    require(2 <= len(options) <= MOST_OPTIONS, _("请填写 2 至 %(n)s 个选项，每行一个。") % {"n": MOST_OPTIONS})
    require(len({name for name, _cost in options}) == len(options), _("选项不能重复。"))
    for name, cost in options:
        placeholders = {"name": name, "cost": format_amount(cost, unit), "money": format_amount(money, unit)}
        require(0 < cost <= money, _("“%(name)s”需要 %(cost)s，超出总额 %(money)s，无法实施。") % placeholders)


def format_hundredths(hundredths: int) -> str:
    """Format hundredths as a number with thousands separators and no unit.

    >>> format_hundredths(460000), format_hundredths(3550)
    ('4,600', '35.5')
    """
    whole, fraction = divmod(hundredths, 100)
    return f"{whole:,}.{fraction:02d}".rstrip("0").rstrip(".")


def format_amount(hundredths: int, unit: str = "") -> str:
    """Format hundredths as a number with its unit, yuan by default."""
    number = format_hundredths(hundredths)
    return f"{number} {unit}" if unit else _("%(n)s 元") % {"n": number}


def format_area(hundredths: int) -> str:
    """Format hundredths of a square metre in square metres and in mu; zero gives an empty string."""
    if not hundredths:
        return ""
    hundredths_of_mu = (hundredths * 3 + 1000) // 2000  # rounded half up; 3 mu are 2,000 square metres
    figures = {"metres": format_hundredths(hundredths), "mu": format_hundredths(hundredths_of_mu)}
    return _("%(metres)s 平方米（%(mu)s 亩）") % figures
