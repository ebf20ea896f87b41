"""Reading a pasted outline, and putting new figures into a rewritten line."""

from __future__ import annotations

import pytest

from mulin.apps.reports.rules.outline import Outline, parse_outline
from mulin.apps.reports.rules.rewriting import update_figures
from mulin.core.refusals import Refusal


@pytest.mark.parametrize(
    ("pasted", "understood"),
    [
        ("　一、做法：\r\n\r\n(一)党建。\r\n（三）、民生\r\n二．不足", "一、做法 （一）党建 （二）民生 二、不足"),
        ("（一）党建\n（二）民生", "一、主要工作 （一）党建 （二）民生"),
        ("1.做法\n1.1 党建\n2.2027年打算", "一、做法 （一）党建 二、2027年打算"),
        ("三资管理\n12345热线", "一、三资管理 二、12345热线"),
    ],
)
def test_a_headings_number_gives_its_level(pasted: str, understood: str) -> None:
    assert Outline(parse_outline(pasted), {}, {}).text.split() == understood.split()


@pytest.mark.parametrize(
    "pasted", ["一、党建\n（一）党建", "一、", "长" * 61, "\n".join(f"第{n}项" for n in range(31))]
)
def test_an_outline_that_cannot_be_used_is_refused(pasted: str) -> None:
    with pytest.raises(Refusal):
        parse_outline(pasted)


@pytest.mark.parametrize(
    ("text", "wording", "updated"),
    [
        ("3位反映，2位满意。", "4位中3位确认。", "4位反映，3位满意。"),
        ("2位师傅上门，2位满意。", "3位中1位确认。", ""),
        ("两位满意。", "3位中1位确认。", ""),
        ("2位满意。", "3位中1位否认。", ""),
    ],
)
def test_figures_are_updated_only_where_each_has_one_place(text: str, wording: str, updated: str) -> None:
    assert update_figures(text, "3位中2位确认。", wording) == updated
