"""Which rows and columns of a count table count a part of another one (其中, "of which").

A slot is one row or column. Its `heads` are its headings from the outermost level inwards. For example, a column 女
below a merged heading 党员 has the heads ("党员", "女").
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Sequence
from typing import NamedTuple

from mulin.apps.sheets.rules import labels
from mulin.apps.sheets.rules.setup import Slot

_OF_WHICH = re.compile("其中|其内|#|[内含]:")
_BARE_SEX = re.compile("男|女|男性|女性")
_BARE_AGE = re.compile(r"\d{1,3}(?:周?岁)?(?:[-~至到]\d{1,3}周?岁|(?:\(含\))?及?以[上下])")  # 60-69岁, 80岁及以上
# A heading that counts everybody or nobody, such as 常住人口 or 备注, and not one category of residents.
_POPULATION = re.compile(".*(?:人口|居民|[合总小]计|总人?数|户数)[总数]*|人数|序号|备注|单位|(?:社区|村|网格).*")


class Whole(NamedTuple):
    """The row or column of which another counts a part."""

    slot: Slot
    shared_head_count: int  # how many of the part's first headings only repeat the whole's
    is_certain: bool = True


def find_wholes(slots: Sequence[Slot]) -> dict[str, Whole]:
    """Return, by key, the whole of each row or column that counts a part; `slots` are in the table's order."""
    heading_counts = Counter(slot.heads for slot in slots)
    wholes: dict[str, Whole] = {}
    for index, slot in enumerate(slots):
        earlier_slots = [other for other in slots[:index] if other.heads]
        if not (slot.heads and earlier_slots):
            continue

        if slot.row:
            whole = _find_enclosing_row(slot, earlier_slots)
        else:
            whole = _find_marked_whole(slot, earlier_slots, wholes)
        if whole is None:
            is_repeated = heading_counts[slot.heads] > 1
            whole = _find_unmarked_whole(slot, earlier_slots[-1], wholes, is_repeated=is_repeated)
        if whole:
            wholes[slot.key] = whole
    return wholes


def _find_enclosing_row(slot: Slot, earlier_slots: Sequence[Slot]) -> Whole | None:
    """Return the row under which a row is indented or says 其中; its headings begin with that row's."""
    for other in reversed(earlier_slots):
        depth = len(other.heads)
        if depth < len(slot.heads) and slot.heads[:depth] == other.heads:
            # A heading such as 特殊群体 (special groups) only gathers rows and counts nobody itself.
            is_only_a_caption = labels.GROUP.fullmatch(other.heads[-1])
            return None if is_only_a_caption else Whole(other, depth)
    return None


def _find_marked_whole(slot: Slot, earlier_slots: Sequence[Slot], wholes: dict[str, Whole]) -> Whole | None:
    """Return the whole of a column that says 其中: the previous column, or that column's own whole.

    In the columns 老年人 | 其中:男 | 其中:女, the whole of 其中:男 is the previous column. 其中:女 follows a column
    that is a part at the same level of headings, so it has the same whole, 老年人.

    In 老年人 | 其中:60-69岁 | 70-79岁, the last column is a part of 老年人 at level 0. A further column with the heads
    ("70-79岁", "其中:女") says 其中 at level 1, so it divides 70-79岁 again, and that column is its whole.
    """
    # The level of headings, from the top, at which the column says 其中. The levels above must be the previous one's.
    level = next((level for level, head in enumerate(slot.heads) if _OF_WHICH.match(head)), None)
    previous = earlier_slots[-1]
    if level is None or previous.heads[:level] != slot.heads[:level]:
        return None

    previous_whole = wholes.get(previous.key)
    if previous_whole and previous_whole.is_certain:
        previous_level = previous_whole.shared_head_count  # the level at which the previous column is a part
        subdivides_previous = level > previous_level
        if not subdivides_previous:
            return Whole(previous_whole.slot, shared_head_count=level)
    return Whole(previous, shared_head_count=level)


def _find_unmarked_whole(slot: Slot, previous: Slot, wholes: dict[str, Whole], *, is_repeated: bool) -> Whole | None:
    """Return the whole of a bare 女 or age band that follows 其中：男, or that follows a category such as 党员."""
    heading = slot.heads[-1]
    previous_heading = _OF_WHICH.sub("", previous.heads[-1]).lstrip(":")
    is_sex = _BARE_SEX.fullmatch(heading)
    if not is_sex and not _BARE_AGE.fullmatch(heading):
        return None

    # 其中：男, then 女: a part of the same whole as the previous one. That one may have an extra level of headings, as
    # in ("党员", "其中", "男") before ("党员", "女"), so its heads need only begin with this slot's upper headings.
    previous_whole = wholes.get(previous.key)
    upper_headings = slot.heads[:-1]
    same_kind_of_heading = _BARE_SEX if is_sex else _BARE_AGE
    is_under_same_headings = upper_headings == previous.heads[: len(upper_headings)]
    continues_previous = same_kind_of_heading.fullmatch(previous_heading) and is_under_same_headings
    if previous_whole and continues_previous:
        return previous_whole._replace(shared_head_count=len(upper_headings))

    # 党员, then 女: probably the women among them, and certainly so if the table has 女 more than once. The two have
    # to stand side by side at one level, so here their upper headings must be equal.
    follows_category = not (
        _POPULATION.fullmatch(previous_heading)
        or _BARE_SEX.fullmatch(previous_heading)
        or _BARE_AGE.fullmatch(previous_heading)
    )
    if is_sex and follows_category and upper_headings == previous.heads[:-1]:
        whole_slot = previous_whole.slot if previous_whole else previous
        return Whole(whole_slot, shared_head_count=len(upper_headings), is_certain=is_repeated)
    return None
