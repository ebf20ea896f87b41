"""Which rows and columns of a count table count a part of another one (其中, "of which").

A slot is one row or column. Its `heads` are its headings from the outermost level inwards. For example, a column 女
below a merged heading 党员 has the heads ("党员", "女").
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Sequence
from itertools import groupby, pairwise
from typing import NamedTuple

from mulin.apps.sheets.rules import labels
from mulin.apps.sheets.rules.setup import Slot
from mulin.core.people.facts.criteria import parse_number_range

_OF_WHICH = re.compile("其中|其内|#|[内含]:")
_BARE_SEX = re.compile("男|女|男性|女性")
_BARE_AGE = re.compile(r"\d{1,3}(?:周?岁)?(?:[-~至到]\d{1,3}周?岁|(?:\(含\))?及?以[上下])")  # 60-69岁, 80岁及以上
# A heading that counts everybody or nobody, such as 常住人口 or 备注, and not one category of residents.
_POPULATION = re.compile(".*(?:人口|居民|[合总小]计|总人?数|户数)[总数]*|人数|序号|备注|单位|(?:社区|村|网格).*")


class Whole(NamedTuple):
    """The row or column of which another counts a part."""

    slot: Slot
    shared_head_count: int  # how many of the part's first headings only repeat the whole's
    is_certain: bool = True  # False for a guess, which callers neither count nor check


def find_wholes(slots: Sequence[Slot]) -> dict[str, Whole]:
    """Return, by key, the whole of each row or column that counts a part; `slots` are in the table's order."""
    heading_counts = Counter(slot.heads for slot in slots)
    wholes: dict[str, Whole] = {}
    for index, slot in enumerate(slots):
        earlier_slots = [other for other in slots[:index] if other.heads]
        if not (slot.heads and earlier_slots):
            continue

        if slot.row_number:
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
    """Return the row under which a row is indented or says 其中.

    The parser has already put the enclosing row's headings in front of such a row's own. For example, a row 女 that is
    indented below 党员 has the heads ("党员", "女").
    """
    for other in reversed(earlier_slots):
        depth = len(other.heads)
        if depth < len(slot.heads) and slot.heads[:depth] == other.heads:
            # A heading such as 特殊群体 (special groups) only gathers rows and counts nobody itself.
            is_only_a_caption = labels.CAPTION.fullmatch(other.heads[-1])
            return None if is_only_a_caption else Whole(other, depth)
    return None


def _find_marked_whole(slot: Slot, earlier_slots: Sequence[Slot], wholes: dict[str, Whole]) -> Whole | None:
    """Return the whole of a column that says 其中: the previous column, or that column's own whole.

    In the columns 老年人 | 其中:男 | 其中:女, the whole of both parts is 老年人.
    """
    # The headings above the one that says 其中 must be the previous column's too. For example, ("党员", "其中:女") has
    # one such heading, and ("其中:女",) has none.
    shared_head_count = next((index for index, head in enumerate(slot.heads) if _OF_WHICH.match(head)), None)
    previous = earlier_slots[-1]
    if shared_head_count is None or previous.heads[:shared_head_count] != slot.heads[:shared_head_count]:
        return None

    previous_whole = wholes.get(previous.key)
    if previous_whole is None or not previous_whole.is_certain:
        return Whole(previous, shared_head_count)

    # The previous column is a part itself. A 其中 that stands lower in the header than that part's own heading divides
    # it further, as ("70-79岁", "其中:女") at level 1 divides ("70-79岁",) at level 0.
    level_of_this_part = shared_head_count
    level_of_previous_part = previous_whole.shared_head_count
    if level_of_this_part > level_of_previous_part:
        return Whole(previous, shared_head_count)

    # Otherwise the two are parts of the same whole, like 其中:男 and 其中:女.
    return Whole(previous_whole.slot, shared_head_count)


def _find_unmarked_whole(slot: Slot, previous: Slot, wholes: dict[str, Whole], *, is_repeated: bool) -> Whole | None:
    """Return the whole of a slot that does not say 其中, but only names a sex or an age band.

    In the examples, "|" separates neighbouring columns, and the last one is `slot`.
    """
    previous_whole = wholes.get(previous.key)
    # Only the innermost heading names the part. In ("党员", "女") that is 女, and 党员 is shared with the whole.
    shared_head_count = len(slot.heads) - 1

    # In "party members | of which: men | women", the "of which" also applies to the women.
    if previous_whole and _continues_breakdown(slot, previous):
        return Whole(previous_whole.slot, shared_head_count, is_certain=previous_whole.is_certain)

    if not _is_sex_after_category(slot, previous):
        return None

    # A sex after a category probably counts a part of it. That is taken as certain only if the table repeats the
    # heading (`is_repeated`), as in "party members | women | disabled | women".
    if previous_whole is None:
        return Whole(previous, shared_head_count, is_certain=is_repeated)

    # In "party members | of which: probationary | women", the category is a part itself. The list of parts is taken to
    # go on, so the women are those among all party members.
    return Whole(previous_whole.slot, shared_head_count, is_certain=is_repeated)


def _get_plain_heading(slot: Slot) -> str:
    """Return a slot's innermost heading without 其中: 其中:男 becomes 男."""
    return _OF_WHICH.sub("", slot.heads[-1]).lstrip(":")


def _continues_breakdown(slot: Slot, previous: Slot) -> bool:
    """Return whether a slot and the previous one name two sexes, or two age bands, below the same headings."""
    heading = slot.heads[-1]
    previous_heading = _get_plain_heading(previous)
    are_both_sexes = _BARE_SEX.fullmatch(heading) and _BARE_SEX.fullmatch(previous_heading)
    are_both_ages = _BARE_AGE.fullmatch(heading) and _BARE_AGE.fullmatch(previous_heading)
    if not (are_both_sexes or are_both_ages):
        return False

    # The previous slot may have one more level of headings, as in ("党员", "其中", "男") before ("党员", "女").
    upper_headings = slot.heads[:-1]
    return previous.heads[: len(upper_headings)] == upper_headings


def _is_sex_after_category(slot: Slot, previous: Slot) -> bool:
    """Return whether a slot names only a sex and stands next to a category of residents, such as 党员."""
    if not _BARE_SEX.fullmatch(slot.heads[-1]):
        return False

    previous_heading = _get_plain_heading(previous)
    is_category = not any(pattern.fullmatch(previous_heading) for pattern in (_POPULATION, _BARE_SEX, _BARE_AGE))
    has_same_upper_headings = slot.heads[:-1] == previous.heads[:-1]
    return is_category and has_same_upper_headings


def _read_ages(heading: str) -> tuple[int, int | None] | None:
    measure = labels.parse_count_table_label(labels.add_age_unit(heading), {})
    span = parse_number_range(measure.conditions[0].values[0]) if measure and measure.conditions else None
    return (span[0] or 0, span[1]) if span else None


def _name_division(slot: Slot) -> str:
    """Return "sex" or "age" for a slot that names one sex or one band of ages, and otherwise ""."""
    heading = _get_plain_heading(slot)
    if _BARE_SEX.match(heading) and not heading.strip("男女性人口数"):
        return "sex"
    return "age" if heading[:1].isdigit() and _read_ages(heading) else ""


def _covers_total(parts: Sequence[Slot], total: Slot) -> bool:
    """Return whether neighbours name both sexes, or bands without gap or overlap for all ages of their total."""
    headings = [_get_plain_heading(part) for part in parts]
    if _name_division(parts[0]) == "sex":
        return sorted(heading[0] for heading in headings) == ["女", "男"]

    bands = list(filter(None, map(_read_ages, headings)))
    are_adjacent = all(high is not None and low - high in {0, 1} for (_low, high), (low, _high) in pairwise(bands))
    total_ages = _read_ages(_get_plain_heading(total)) or (0, None)
    has_all_ages = labels.TOTAL.fullmatch(total.heading) or total_ages == (bands[0][0], bands[-1][1])
    return len(bands) > 1 and are_adjacent and bool(has_all_ages)


def find_sums(slots: Sequence[Slot]) -> list[tuple[Slot, list[Slot]]]:
    """Return each total among a table's rows, or among its columns, with the parts that have to add up to it."""
    slots = [slot for slot in slots if slot.heads]
    wholes = find_wholes(slots)
    totals = {slot.heads[:-1]: slot for slot in slots if labels.TOTAL.fullmatch(slot.heading)}
    sums = []
    last_category = None
    for (group, division), neighbours in groupby(slots, key=lambda slot: (slot.heads[:-1], _name_division(slot))):
        parts = list(neighbours)
        if division == "age" and not _covers_total(parts, parts[0]) and _covers_total(parts[1:] or parts, parts[0]):
            last_category, *parts = parts  # 60岁以上 | 60-79岁 | 80岁以上
        whole = wholes.get(parts[0].key)
        total = whole.slot if whole else totals.get(group, last_category)
        if not division:
            last_category = parts[-1]
        elif total and _covers_total(parts, total):
            sums.append((total, parts))

    for group, total in totals.items():
        parts = [slot for slot in slots if slot.heads[:-1] == group and slot.key not in {total.key, *wholes}]
        if len(parts) > 1 and not any(_name_division(part) or labels.TOTAL.fullmatch(part.heading) for part in parts):
            sums.append((total, parts))
    return sums
