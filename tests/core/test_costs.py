"""Options with costs as they are typed."""

from __future__ import annotations

import pytest

from mulin.core.parsing import amounts
from mulin.core.refusals import Refusal

BUDGET_FEN = 2_000_000  # 20,000 yuan


@pytest.mark.parametrize(
    ("line", "name", "yuan"),
    [
        ("长凳两张 4600", "长凳两张", 4600), ("三、北门雨棚，三千二百元；", "北门雨棚", 3200),
        ("2.换3盏灯1,200元", "换3盏灯", 1200), ("秋千（１．２万元）", "秋千", 12000), ("①坡道：￥900", "坡道", 900),
        ("每周电影\t2千块", "每周电影", 2000), ("1.5米长凳 一万二", "1.5米长凳", 12000),
        ("Mailbox 300 yuan", "Mailbox", 300),
    ],
)  # fmt: skip
def test_name_and_cost_are_read_from_a_line(line: str, name: str, yuan: int) -> None:
    first_option, _other_option = amounts.parse_costed_options(f"{line}\n\n别的 1", BUDGET_FEN)
    assert first_option == (name, yuan * 100)


@pytest.mark.parametrize(
    ("text", "name"),
    [
        ("三、四号楼雨棚 3000\n长凳 900", "三、四号楼雨棚"),
        ("3、4号楼雨棚 3000\n长凳 900", "3、4号楼雨棚"),
        ("三、七号楼雨棚 3000\n四、长凳 900", "七号楼雨棚"),
    ],
)
def test_a_house_number_is_not_taken_for_the_number_of_the_line(text: str, name: str) -> None:
    (first_name, _cost), _other_option = amounts.parse_costed_options(text, BUDGET_FEN)
    assert first_name == name


@pytest.mark.parametrize(
    "line",
    [
        # No name, or no cost at the end.
        "修3号楼", "4600",
        # A range or an estimate.
        "路灯 800-1000", "路灯 800到1000", "路灯 三四千", "路灯 3000多",
        # A price apiece, or a sum that is still to be worked out.
        "长凳 3x500", "长凳 500元 x2", "长凳 每张500", "雨棚 每平米200", "粉刷 每层300", "坡道 3000+500",
        # What may be two numbers: in digits, 1万2 could be 1万 and then 2, and a Chinese comma separates.
        "路灯 1 500", "路灯 1万2", "路灯 ４，６００", "4600元 长凳 2",
        # A comma or dot that may mark either decimals or thousands.
        "路灯 3,50", "路灯 1.234", "扶手 3.000",
        # Clear, but nothing or more than the budget.
        "路灯 0", "路灯 3万",
    ],
)  # fmt: skip
def test_what_could_be_misread_is_refused(line: str) -> None:
    with pytest.raises(Refusal, match=r"无法识别|无法实施"):
        amounts.parse_costed_options(f"{line}\n别的 1", BUDGET_FEN)
