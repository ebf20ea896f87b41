"""The days of joining in a pasted list of members, written as in 贺敏 2021年3月加入."""

from __future__ import annotations

import re
from collections.abc import Sequence
from datetime import date

from django.utils.translation import gettext as _

from mulin.core.dates import UNKNOWN_DAY
from mulin.core.parsing.days import parse_rough_date
from mulin.core.people.matching.name_lists import ListedName
from mulin.core.refusals import require

JOINED = "加入"  # a bare date beside a name may as well be a birthday
_SEPARATORS = r"\s,，、;；。()（）"
_JOINING = re.compile(rf"[(（]?(?<![^{_SEPARATORS}])([^{_SEPARATORS}]+)(?:{JOINED}| joined)(?![^{_SEPARATORS}])[)）]?")


def remove_joining_days(text: str) -> str:
    """Return a list without its days of joining."""
    return _JOINING.sub("", text)


def map_joining_days(text: str, entries: Sequence[ListedName]) -> dict[str, date]:
    """Return the days of joining by each name's label, refusing one of which it is not clear whose it is."""
    days = {}
    for line in text.splitlines():
        match = _JOINING.search(line)
        if match is None or (day := parse_rough_date(match[1])) == UNKNOWN_DAY:
            continue

        words = re.split(f"[{_SEPARATORS}.．]", line)
        named_entries = [entry for entry in entries if entry.name in words]
        if len(named_entries) > 1:
            named_entries = [entry for entry in named_entries if entry.address in words]

        message = _("无法确定“%(line)s”是谁的加入日期。请每行填写一人，姓名、门牌和日期用空格分开。")
        require(len(named_entries) == 1, message % {"line": match[0]})
        days[named_entries[0].label] = day
    return days
