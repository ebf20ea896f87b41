"""Telling water, power and gas apart, which share one category and have different suppliers."""

from __future__ import annotations

import re

CATEGORY = "utilities"
GAS = "gas"
POWER = "power"
WATER = "water"

_SUBJECTS = {  # gas first: "the gas pipe beside the water meter" is the gas company's
    GAS: re.compile(r"[煤燃然化][气氣]|瓦斯|[停漏供][气氣]|\bgas\b", re.IGNORECASE),
    POWER: re.compile(
        r"[停断漏触供没]电|电[线缆表压费杆闸箱]|跳闸|变压器|高压线|配电|\b(?:power|electric)", re.IGNORECASE
    ),
    WATER: re.compile(r"水|\bwater\b", re.IGNORECASE),
}
_SUPPLIERS = {
    GAS: re.compile("燃气|煤气|天然气|液化气"),
    POWER: re.compile("供电|电力|电网|电业|国网"),
    WATER: re.compile("自来水|水务|供水|水厂|水司|排水"),
}
_OUTAGE = re.compile(r"[停断][水电气暖]|(?:没|没有)[水电气]了|水管.{0,3}[爆裂]|爆管")


def find_utility_in_words(text: str) -> str:
    """Return the utility that a report is about, or ""."""
    return next((utility for utility, pattern in _SUBJECTS.items() if pattern.search(text)), "")


def find_utility_of_supplier(name: str) -> str:
    """Return the one utility that an organisation's name says it supplies; "" for none or several."""
    supplied = [utility for utility, pattern in _SUPPLIERS.items() if pattern.search(name)]
    return supplied[0] if len(supplied) == 1 else ""


def is_about_outage(text: str) -> bool:
    """Return whether a report says that water, power, gas or heating is cut off."""
    return _OUTAGE.search(text) is not None
