"""Computing survey results in integers: weighted shares with margins of error, small cells suppressed."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from mulin.apps.surveys.rules import agreement, budget_results
from mulin.core.questions import AGREE, BUDGET, MANY, NUMBER, ONE, RANK, SCALE, Question
from mulin.engines import sample

MIN_CELL_SIZE = 10  # fewer people than this are not shown apart
MERGED_GROUP = "*"  # groups too small to stand alone, taken together
MAX_UNBANDED_VALUES = 10  # so many different numbers are shown one by one, if enough said each
TARGET_BAND_COUNT = 5


@dataclass(frozen=True)
class CountedAnswer:
    """One answer as it enters a survey's results.

    `adults` are the people it represents where people are counted. `weight` is in millionths of the mean,
    0 for answers outside the sample; `unseen` is the part of its stratum that did not answer, in millionths.
    """

    place: str
    stratum: str
    age: str
    values: Mapping[str, Sequence[int]]
    adults: int = 1
    weight: int = 0
    unseen: int = sample.MILLION


@dataclass(frozen=True)
class PopulationTotals:
    """The known totals for weighting: households by stratum, and figures by community and age group.

    `figures` are of people or of households, as the survey counts; households have no age group.
    """

    figures: Mapping[tuple[str, str], int]
    households: Mapping[str, int]


def compute_answer_weights(given: Sequence[CountedAnswer], known: PopulationTotals) -> tuple[sample.Weights, list[int]]:
    """Return each answer's weight, and the part of its stratum that did not answer, in millionths.

    A weight is the stratum's households divided by those that answered, times the people the answer
    represents, raked to the known figures.
    """
    answered = Counter(one.stratum for one in given)
    # The least common multiple of the strata's answer counts keeps every base weight an integer.
    scale = 1
    for count in answered.values():
        scale *= count // _compute_gcd(scale, count)
    base = [known.households.get(one.stratum, 1) * (scale // answered[one.stratum]) * one.adults for one in given]
    by_age: Counter[str] = Counter()
    by_place: Counter[str] = Counter()
    for (place, age), count in known.figures.items():
        by_age[age] += count
        by_place[place] += count
    margins: list[tuple[list[str], dict[str, int]]] = []
    if any(by_age):
        margins.append(([one.age for one in given], by_age))
    if by_place:
        margins.append(([one.place for one in given], by_place))
    unseen = []
    for one in given:
        whole = max(known.households.get(one.stratum, 0), answered[one.stratum]) * one.adults
        unseen.append(-(-sample.MILLION * (whole - answered[one.stratum]) // whole))
    return sample.weigh(base, margins), unseen


def _compute_gcd(first: int, second: int) -> int:
    while second:
        first, second = second, first % second
    return first


def tabulate_all_questions(
    asked: Sequence[Question],
    given: Sequence[CountedAnswer],
    groups: Mapping[str, Callable[[CountedAnswer], str]],
    *,
    weighted: bool,
) -> list[dict[str, Any]]:
    """Tabulate all survey questions so that no result reveals a small count hidden in another for privacy.

    The number who answered a conditional question is nearly the number who chose the option it depends on.
    Where that option is suppressed, overall or in a group, so is the conditional question.
    """
    found: dict[str, dict[str, Any]] = {}
    for one in asked:
        plain = tabulate_question(one, given, groups, weighted=weighted)
        if one.when:
            plain = _hide_revealing_follow_up_results(plain, found[one.when], one.among)
        found[one.key] = plain
    return list(found.values())


def _hide_revealing_follow_up_results(
    plain: dict[str, Any], earlier: dict[str, Any], among: Sequence[int]
) -> dict[str, Any]:
    rows = earlier["rows"]
    if not rows or any(rows[number - 1]["count"] < 0 for number in among):
        return {"key": plain["key"], "kind": plain["kind"], "n": -1, "rows": []}
    labels = [rows[number - 1]["label"] for number in among]
    open_tables = {
        name: table
        for name, table in plain.get("by", {}).items()
        if (before := earlier.get("by", {}).get(name))
        and not any(-1 in before["cells"][before["labels"].index(label)] for label in labels)
    }
    return plain | ({"by": open_tables} if "by" in plain else {})


Option = tuple[str, Callable[[Sequence[int]], bool]]


def list_counted_options(asked: Question, answers: Sequence[Sequence[int]]) -> list[Option]:
    """Return the categories counted for a question, each with a test of whether an answer falls in it."""
    if asked.kind == NUMBER:
        return [
            (label, _make_answer_in_range_predicate(low, high))
            for label, low, high in group_numbers_into_bands([row[0] for row in answers])
        ]
    if asked.kind == SCALE:
        return [(str(step), _make_option_chosen_predicate(step)) for step in range(1, asked.top + 1)]
    first = asked.kind == RANK
    return [
        (text, _make_option_ranked_first_predicate(n) if first else _make_option_chosen_predicate(n))
        for n, text in enumerate(asked.options, 1)
    ]


def _make_option_chosen_predicate(number: int) -> Callable[[Sequence[int]], bool]:
    return lambda row: number in row


def _make_option_ranked_first_predicate(number: int) -> Callable[[Sequence[int]], bool]:
    return lambda row: row[0] == number


def _make_answer_in_range_predicate(low: int, high: int) -> Callable[[Sequence[int]], bool]:
    return lambda row: low <= row[0] <= high


def group_numbers_into_bands(numbers: Sequence[int], least: int = MIN_CELL_SIZE) -> list[tuple[str, int, int]]:
    """Group numeric answers into bands of a minimum size, about five bands if there are many values.

    The ends are open, so that nobody's extreme number is said. Where only one band would be left of different numbers
    there is none.

    >>> group_numbers_into_bands([1, 2, 2], 1)
    [('1', 1, 1), ('2', 2, 2)]
    >>> group_numbers_into_bands([0] * 10 + [1] * 3 + [2] * 8 + [40], 10)
    [('0', 0, 0), ('≥1', 1, 40)]
    """
    tally = sorted(Counter(numbers).items())
    wanted = max(least, len(numbers) // TARGET_BAND_COUNT) if len(tally) > MAX_UNBANDED_VALUES else least
    found: list[list[int]] = []  # low, high, how many
    for number, count in tally:
        if found and found[-1][2] < wanted:
            found[-1][1:] = [number, found[-1][2] + count]
        else:
            found.append([number, number, count])
    if len(found) > 1 and found[-1][2] < least:
        _low, high, count = found.pop()
        found[-1][1:] = [high, found[-1][2] + count]
    if len(found) == 1 and len(tally) > 1:
        return []
    last = len(found) - 1
    return [
        (_format_band_label(low, high, first=not n, last=n == last), low, high)
        for n, (low, high, _n) in enumerate(found)
    ]


def _format_band_label(low: int, high: int, *, first: bool, last: bool) -> str:
    if low == high:
        return str(low)
    return f"≤{high}" if first else f"≥{low}" if last else f"{low}-{high}"


def _build_option_percentage_row(
    label: str, given: Sequence[CountedAnswer], chosen: Sequence[bool], *, weighted: bool
) -> dict[str, Any]:
    count = sum(chosen)
    if not weighted:
        return {"label": label, "count": count, "permille": (2000 * count + len(given)) // (2 * len(given))}
    found = sample.share([one.weight for one in given], chosen, [one.unseen for one in given])
    return {
        "label": label,
        "count": count,
        "permille": found.permille,
        "low": found.low,
        "high": found.high,
        "points": found.points,
        "sure": found.sure,
    }


def _build_row_with_count_hidden(label: str) -> dict[str, Any]:
    return {"label": label, "count": -1}


def tabulate_question(
    asked: Question,
    given: Sequence[CountedAnswer],
    groups: Mapping[str, Callable[[CountedAnswer], str]],
    *,
    weighted: bool,
) -> dict[str, Any]:
    """Tabulate one question: the number of answers, each option's share, and tables by group.

    With fewer than `MIN_CELL_SIZE` answers the result says only that there were too few.
    """
    rows = [one for one in given if one.values.get(asked.key)]
    plain: dict[str, Any] = {
        "key": asked.key,
        "kind": asked.kind,
        "n": len(rows) if len(rows) >= MIN_CELL_SIZE else -1,
        "rows": [],
    }
    if len(rows) < MIN_CELL_SIZE:
        return plain
    if asked.kind == AGREE:
        return plain | {
            "statements": [
                _tabulate_agree_disagree_statement(asked, place, rows, weighted=weighted) for place in range(asked.top)
            ]
        }
    if asked.kind == BUDGET:
        return _tabulate_budget_question(asked, rows, deciding=weighted)
    counted = [
        (label, [picks(one.values[asked.key]) for one in rows])
        for label, picks in list_counted_options(asked, [one.values[asked.key] for one in rows])
    ]
    if asked.kind == MANY:
        off = [not _is_count_safe_to_publish(sum(chosen), len(rows)) for _label, chosen in counted]
    else:
        off = sample.cover_list([sum(chosen) for _label, chosen in counted], MIN_CELL_SIZE)
    for (label, chosen), hide in zip(counted, off, strict=True):
        plain["rows"].append(
            _build_row_with_count_hidden(label)
            if hide
            else _build_option_percentage_row(label, rows, chosen, weighted=weighted)
        )
    if weighted:
        plain["by"] = {
            name: table
            for name, group in groups.items()
            if (table := _tabulate_by_group(asked, rows, counted, off, group)) is not None
        }
    return plain


def _tabulate_agree_disagree_statement(
    asked: Question, place: int, given: Sequence[CountedAnswer], *, weighted: bool
) -> dict[str, Any]:
    """Tabulate one agree/disagree statement as a question of its own, never broken down by group."""
    key = f"{asked.key}.{place + 1}"
    said = [replace(one, values={key: [answer]}) for one in given if (answer := one.values[asked.key][place])]
    plain = tabulate_question(Question(key, ONE, "", agreement.ANSWERS), said, {}, weighted=weighted)
    found = agreement.classify_agreement(
        [one.values[key][0] for one in said], [one.weight if weighted else 1 for one in said]
    )
    return plain | {"verdict": found if len(said) >= MIN_CELL_SIZE else agreement.FEW}


def _tabulate_budget_question(asked: Question, given: Sequence[CountedAnswer], *, deciding: bool) -> dict[str, Any]:
    """Tabulate a budget question's ticks as unweighted votes; answers outside the sample decide nothing."""
    plain = tabulate_question(replace(asked, kind=MANY), given, {}, weighted=False) | {"kind": asked.kind}
    if deciding:
        hidden = {number for number, row in enumerate(plain["rows"], 1) if row["count"] < 0}
        plain["budget"] = budget_results.allocate_survey_budget(asked, [one.values[asked.key] for one in given], hidden)
    return plain


def _is_count_safe_to_publish(count: int, whole: int) -> bool:
    """Return whether an option's count is safe to publish: choosers and others each number zero or enough."""
    return all(part == 0 or part >= MIN_CELL_SIZE for part in (count, whole - count))


def _tabulate_by_group(
    asked: Question,
    rows: Sequence[CountedAnswer],
    counted: Sequence[tuple[str, Sequence[bool]]],
    off: Sequence[bool],
    group: Callable[[CountedAnswer], str],
) -> dict[str, Any] | None:
    """Tabulate weighted shares by group, with suppressed cells as -1; None if nothing can be shown."""
    merged = merge_small_groups([group(one) for one in rows])
    names = sorted(set(merged), key=lambda name: (name == MERGED_GROUP, name))
    if len(names) < 2:
        return None
    lines = [(label, chosen) for (label, chosen), hide in zip(counted, off, strict=True) if not hide]
    members = [[place for place, its in enumerate(merged) if its == name] for name in names]
    table = [[sum(chosen[place] for place in mine) for mine in members] for _label, chosen in lines]
    sizes = [len(mine) for mine in members]
    if asked.kind == MANY:
        hidden: list[list[bool]] | None = [_mask_multi_select_cells(line, sizes) for line in table]
    else:
        rest = [size - sum(line[c] for line in table) for c, size in enumerate(sizes)]
        covered = sample.cover_table([*table, rest] if any(rest) else table, MIN_CELL_SIZE)
        hidden = covered[: len(table)] if covered is not None else None
    if hidden is None:
        return None
    cells = []
    for (_label, chosen), mask in zip(lines, hidden, strict=True):
        line = []
        for mine, hide in zip(members, mask, strict=True):
            found = sample.share([rows[place].weight for place in mine], [chosen[place] for place in mine])
            line.append(-1 if hide else found.permille)
        cells.append(line)
    return {"groups": names, "n": sizes, "labels": [label for label, _chosen in lines], "cells": cells}


def _mask_multi_select_cells(line: Sequence[int], sizes: Sequence[int]) -> list[bool]:
    """Choose a multi-select option's cells to suppress: small ones, and more so that none can be derived."""
    hidden = {place for place, count in enumerate(line) if not _is_count_safe_to_publish(count, sizes[place])}
    others = sorted((count, place) for place, count in enumerate(line) if place not in hidden and count > 0)
    while hidden and others and _can_derive_hidden_cells(line, sizes, hidden):
        hidden.add(others.pop(0)[1])
    if hidden and _can_derive_hidden_cells(line, sizes, hidden):
        hidden = set(range(len(line)))
    return [place in hidden for place in range(len(line))]


def _can_derive_hidden_cells(line: Sequence[int], sizes: Sequence[int], hidden: set[int]) -> bool:
    """Return whether an option's total reveals its suppressed cells: a lone one, or too few people in all."""
    yes = sum(line[place] for place in hidden)
    whole = sum(sizes[place] for place in hidden)
    return len(hidden) == 1 or min(yes, whole - yes) < MIN_CELL_SIZE


def merge_small_groups(groups: Sequence[str]) -> list[str]:
    """Merge the groups with fewer than `MIN_CELL_SIZE` answers, adding the next smallest until there are enough.

    >>> merge_small_groups(["a"] * 12 + ["b"] * 3 + ["c"] * 10)[11:14]
    ['a', '*', '*']
    """
    sizes = Counter(groups)
    small = {name for name, size in sizes.items() if size < MIN_CELL_SIZE}
    others = sorted((size, name) for name, size in sizes.items() if size >= MIN_CELL_SIZE)
    while small and others and sum(sizes[name] for name in small) < MIN_CELL_SIZE:
        small.add(others.pop(0)[1])
    return [MERGED_GROUP if name in small else name for name in groups]
