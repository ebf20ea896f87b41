"""The categories of an activity's income and spending."""

from __future__ import annotations

from django.utils.translation import pgettext_lazy

from mulin.core.records.money import MoneyCategory

KINDS = {
    "things": MoneyCategory(pgettext_lazy("activity", "材料和用品"), incoming=False),
    "food": MoneyCategory(pgettext_lazy("activity", "吃的喝的"), incoming=False),
    "hire": MoneyCategory(pgettext_lazy("activity", "租用和请人"), incoming=False),
    "other": MoneyCategory(pgettext_lazy("activity", "别的开支"), incoming=False),
    "grant": MoneyCategory(pgettext_lazy("activity", "拨来的钱"), incoming=True),
    "gift": MoneyCategory(pgettext_lazy("activity", "捐的和义卖的钱"), incoming=True),
}
