"""The categories of an activity's income and spending."""

from __future__ import annotations

from django.utils.translation import pgettext_lazy

from mulin.core.records.money import MoneyCategory

KINDS = {
    "things": MoneyCategory(pgettext_lazy("activity", "材料和用品"), incoming=False),
    "food": MoneyCategory(pgettext_lazy("activity", "餐饮"), incoming=False),
    "hire": MoneyCategory(pgettext_lazy("activity", "租赁和劳务"), incoming=False),
    "other": MoneyCategory(pgettext_lazy("activity", "其他支出"), incoming=False),
    "grant": MoneyCategory(pgettext_lazy("activity", "拨款"), incoming=True),
    "gift": MoneyCategory(pgettext_lazy("activity", "捐赠和义卖"), incoming=True),
}
