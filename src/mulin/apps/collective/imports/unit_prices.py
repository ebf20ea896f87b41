"""The import step that asks whether a sum beside a quantity is the whole sum or the price of one unit."""

from __future__ import annotations

import re
from decimal import Decimal

from django.utils.translation import gettext as _

from mulin.core.imports.questions import ImportDraft, ImportQuestion
from mulin.core.imports.steps.states import BACK
from mulin.core.spreadsheet.vocabulary import normalize_heading

TOTAL = "total"
PRICE = "price"
_QUANTITY = re.compile(r".{0,4}(?:数量|面积|[亩间个台套件]数|平方数)|平方米|亩")  # a heading such as 承包面积 or 间数
_PER_UNIT = re.compile(r"单价|标准|(?:每|[/／])\s*(?:[亩间个台套件㎡m]|平)")  # a heading such as 单价 or 元/亩
_TOTAL_WORD = re.compile("总|合计")
_FIGURE = re.compile(r"(?P<number>\d{1,12}(?:\.\d{1,6})?)\s*(?:[元亩间个台套件㎡]|平方米?|平米)?")  # 800元 or 3.5亩


def ask_about_unit_prices(draft: ImportDraft) -> None:
    """Ask what a rent beside a quantity means, and multiply it if it is the price of one unit."""
    if "yearly" not in draft.mapped:  # the field of the yearly rent
        return

    heading = draft.sheet.head[draft.mapped["yearly"]]
    quantity_column = _find_quantity_column(draft)
    has_price_column = any(_PER_UNIT.search(name) for name in draft.unread_columns)
    if quantity_column is None or has_price_column or _TOTAL_WORD.search(heading):
        return

    names = {"column": heading, "quantity": draft.sheet.head[quantity_column]}
    text = _("表中同时有“%(column)s”和“%(quantity)s”。“%(column)s”是合同租金总额还是单价？") % names
    choices = (
        (TOTAL, _("合同租金总额")),
        (PRICE, _("单价，乘以“%(quantity)s”") % names),
        (BACK, _("两种都有，退回这些行")),
    )
    answer = draft.ask_question(ImportQuestion(f"price:{heading}", text, choices))

    if answer == PRICE:
        _multiply_prices(draft, quantity_column)
    elif answer == BACK:
        for line in draft.sheet.lines:
            draft.reject_row(line.number, "yearly", _("请填写该合同的租金总额。"))


def _find_quantity_column(draft: ImportDraft) -> int | None:
    """Return an unread column of quantities that holds anything but 1."""
    for column, heading in enumerate(draft.sheet.head):
        is_quantity = heading in draft.unread_columns and _QUANTITY.fullmatch(normalize_heading(heading))
        if is_quantity and any(line.cells[column].text not in {"", "1"} for line in draft.sheet.lines):
            return column
    return None


def _multiply_prices(draft: ImportDraft, quantity_column: int) -> None:
    draft.mark_columns_read(quantity_column)
    for line in draft.sheet.lines:
        price_text = draft.get_row_text(line, "yearly")
        price = _FIGURE.fullmatch(price_text)
        quantity = _FIGURE.fullmatch(line.cells[quantity_column].text)
        if price and quantity:
            total = Decimal(price["number"]) * Decimal(quantity["number"])
            unit = price_text[price.end("number") :]
            draft.set_text(line.number, "yearly", f"{total.normalize():f}{unit}")
        elif price_text:
            draft.reject_row(line.number, "yearly", _("请填写该合同的租金总额。"))
