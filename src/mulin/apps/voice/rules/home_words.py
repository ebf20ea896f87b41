"""Reading from a report's words that its problem is inside a flat, for a speaker who did not pick 我家里."""

from __future__ import annotations

import re

from mulin.apps.voice.rules import utilities
from mulin.apps.voice.rules.door_numbers import list_written_doors

_CATEGORIES_OF_REPAIRS = frozenset({"", utilities.CATEGORY, "shared", "property", "other"})
_ROOM = re.compile("厨房|卫生间|洗手间|浴室|卧室|客厅|马桶|地漏|热水器|灶台")
_HOME = re.compile("我家|家里|家中|屋里")
_OUTSIDE = re.compile("楼下|门口|楼道|楼梯|电梯|路[上边口灯]|外面|附近|小区|[整全这][栋幢楼]|整个|单元都|公厕|活动室")


def reads_as_job_in_flat(words: str, category: str) -> bool:
    """Return whether words name a room, or tell of water, power or gas in a home and of nothing outside it.

    >>> reads_as_job_in_flat("厨房下水反水", "utilities"), reads_as_job_in_flat("我家楼下水管爆了", "utilities")
    (True, False)
    """
    if category in _CATEGORIES_OF_REPAIRS and _ROOM.search(words):
        return True

    names_home = bool(_HOME.search(words) or list_written_doors(words))
    return category == utilities.CATEGORY and names_home and not _OUTSIDE.search(words)
