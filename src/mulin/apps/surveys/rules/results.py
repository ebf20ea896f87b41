"""Computing survey results in integers: weighted shares with margins of error, small cells suppressed.

A tabulated question is a dict with its "key", its "kind", the number of answers "n", and "rows". Each row has the
"label" and "count" of one option. "by", if present, maps a grouping such as "age" to a table. The "cells" of a table
have a line for each option in its "labels", and a column for each of its "groups".

Answers from the random sample and answers from outside it are tabulated separately. Only the sample has weights, so
`weighted=True` also means "these answers are the sample". Only then are tables by group made and a budget allocated.
"""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, NamedTuple

from mulin.apps.surveys.rules import agreement, budget_results
from mulin.core.questions import AGREE, BUDGET, MANY, NUMBER, ONE, RANK, SCALE, Question
from mulin.engines import sample

MIN_CELL_SIZE = 10  # fewer people than this are not shown apart
MERGED_GROUP = "*"  # groups too small to stand alone, taken together
MAX_UNBANDED_VALUES = 10  # up to this many different numbers are shown singly, if enough people gave each
TARGET_BAND_COUNT = 5
_HIDDEN = -1  # stands in the results for a suppressed count or share


@dataclass(frozen=True)
class CountedAnswer:
    """One answer as it enters a survey's results.

    `adults` are the people it represents where people are counted. `weight` is in millionths of the mean,
    0 for answers outside the sample; `nonresponse_share` is the part of its stratum that did not answer, in millionths.
    """

    place: str
    stratum: str
    age: str
    values: Mapping[str, Sequence[int]]
    adults: int = 1
    weight: int = 0
    nonresponse_share: int = sample.MILLION


@dataclass(frozen=True)
class PopulationTotals:
    """The known totals for weighting: households by stratum, and figures by community and age group.

    `figures` are of people or of households, as the survey counts; households have no age group.
    """

    figures: Mapping[tuple[str, str], int]
    households: Mapping[str, int]


def compute_answer_weights(
    answers: Sequence[CountedAnswer], known: PopulationTotals
) -> tuple[sample.Weights, list[int]]:
    """Return each answer's weight, and the part of its stratum that did not answer, in millionths.

    A weight is the stratum's households divided by those that answered, times the people the answer
    represents, raked (adjusted in turns) to the known figures by age and by place.
    """
    answers_by_stratum = Counter(answer.stratum for answer in answers)
    # Only the ratios between weights matter. So instead of dividing by a stratum's number of answers, each weight is
    # multiplied by `scale` divided by that number, which is always an integer.
    scale = math.lcm(*answers_by_stratum.values())

    base_weights = [
        known.households.get(answer.stratum, 1) * (scale // answers_by_stratum[answer.stratum]) * answer.adults
        for answer in answers
    ]
    raking_targets = _list_margins(answers, known)
    nonresponse_shares = [
        _compute_unseen_share(answer, known, answers_by_stratum[answer.stratum]) for answer in answers
    ]
    return sample.weigh(base_weights, raking_targets), nonresponse_shares


def _list_margins(answers: Sequence[CountedAnswer], known: PopulationTotals) -> list[tuple[list[str], dict[str, int]]]:
    """Return, for age and for place, the group of each answer and the known total of each group."""
    by_age: Counter[str] = Counter()
    by_place: Counter[str] = Counter()
    for (place, age), count in known.figures.items():
        by_age[age] += count
        by_place[place] += count

    margins: list[tuple[list[str], dict[str, int]]] = []
    has_age_groups = any(by_age.keys())  # figures of households have only the age group ""
    if has_age_groups:
        margins.append(([answer.age for answer in answers], by_age))
    if by_place:
        margins.append(([answer.place for answer in answers], by_place))
    return margins


def _compute_unseen_share(answer: CountedAnswer, known: PopulationTotals, answered_count: int) -> int:
    """Return an answer's `nonresponse_share`: the part of its stratum that did not answer, in millionths, rounded up.

    Only one adult answers in each household, so the other adults there count as not having answered. The stratum's
    adults are estimated as if every household had as many as this answer's. For example, 100 households of 2 adults
    are 200 people. If 20 answered, 180 did not, and the result is 900,000. Where households are counted, `adults` is 1.
    """
    household_count = max(known.households.get(answer.stratum, 0), answered_count)
    estimated_people = household_count * answer.adults
    unanswered_count = estimated_people - answered_count
    millionths, remainder = divmod(sample.MILLION * unanswered_count, estimated_people)
    return millionths + 1 if remainder else millionths


def tabulate_all_questions(
    questions: Sequence[Question],
    answers: Sequence[CountedAnswer],
    groups: Mapping[str, Callable[[CountedAnswer], str]],
    *,
    weighted: bool,
) -> list[dict[str, Any]]:
    """Tabulate all survey questions so that no result reveals a small count hidden in another for privacy.

    The number who answered a conditional question is nearly the number who chose the option it depends on.
    Where that option is suppressed, overall or in a group, so is the conditional question.
    """
    tabulated_by_key: dict[str, dict[str, Any]] = {}
    for question in questions:
        tabulated = tabulate_question(question, answers, groups, weighted=weighted)
        if question.when:
            tabulated = _hide_revealing_follow_up_results(tabulated, tabulated_by_key[question.when], question.among)
        tabulated_by_key[question.key] = tabulated
    return list(tabulated_by_key.values())


def _hide_revealing_follow_up_results(
    tabulated: dict[str, Any], condition_result: dict[str, Any], among: Sequence[int]
) -> dict[str, Any]:
    """Hide a follow-up question's results wherever they would reveal a suppressed count of the question before it.

    The follow-up, `tabulated`, is put only to those who chose certain options of an earlier question. `among` holds
    those options' numbers, from 1, and `condition_result` is that question's result. If one of them is suppressed
    overall, the whole follow-up is hidden. If it is suppressed in a table by group, only that table is dropped.
    """
    rows = condition_result["rows"]
    if not rows or any(rows[number - 1]["count"] == _HIDDEN for number in among):
        return {"key": tabulated["key"], "kind": tabulated["kind"], "n": _HIDDEN, "rows": []}

    labels = [rows[number - 1]["label"] for number in among]
    if "by" not in tabulated:  # "by" holds the tables by group
        return dict(tabulated)

    condition_tables = condition_result.get("by", {})
    safe_tables = {
        grouping: table
        for grouping, table in tabulated["by"].items()
        if _are_options_shown_for_all_groups(condition_tables.get(grouping), labels)
    }
    return tabulated | {"by": safe_tables}


def _are_options_shown_for_all_groups(table: dict[str, Any] | None, labels: Sequence[str]) -> bool:
    """Return whether a table by group shows the options with these labels without suppressing any of their cells.

    A table that could not be published is None. It shows nothing, so all its cells count as suppressed.
    """
    if not table:
        return False

    for label in labels:
        option_index = table["labels"].index(label)
        share_in_each_group = table["cells"][option_index]
        if _HIDDEN in share_in_each_group:
            return False
    return True


Option = tuple[str, Callable[[Sequence[int]], bool]]


def list_counted_options(question: Question, answers: Sequence[Sequence[int]]) -> list[Option]:
    """Return the categories counted for a question, each with a test of whether an answer falls in it."""
    if question.kind == NUMBER:
        return [
            (label, _make_answer_in_range_predicate(low, high))
            for label, low, high in group_numbers_into_bands([values[0] for values in answers])
        ]

    if question.kind == SCALE:
        return [(str(step), _make_option_chosen_predicate(step)) for step in range(1, question.top + 1)]

    make_predicate = _make_option_ranked_first_predicate if question.kind == RANK else _make_option_chosen_predicate
    return [(text, make_predicate(number)) for number, text in enumerate(question.options, 1)]


def _make_option_chosen_predicate(number: int) -> Callable[[Sequence[int]], bool]:
    return lambda values: number in values


def _make_option_ranked_first_predicate(number: int) -> Callable[[Sequence[int]], bool]:
    return lambda values: values[0] == number


def _make_answer_in_range_predicate(low: int, high: int) -> Callable[[Sequence[int]], bool]:
    return lambda values: low <= values[0] <= high


class _Band(NamedTuple):
    """A range of numeric answers, and how many answers lie in it."""

    low: int
    high: int
    size: int


def group_numbers_into_bands(numbers: Sequence[int], least: int = MIN_CELL_SIZE) -> list[tuple[str, int, int]]:
    """Group numeric answers into bands of a minimum size, about five bands if there are many values.

    To keep the most extreme answers private, the first and last bands are labelled "≤" and "≥" if they span several
    numbers. If different numbers all end up in a single band, the result is empty.

    >>> group_numbers_into_bands([1, 2, 2], 1)
    [('1', 1, 1), ('2', 2, 2)]
    >>> group_numbers_into_bands([0] * 10 + [1] * 3 + [2] * 8 + [40], 10)
    [('0', 0, 0), ('≥1', 1, 40)]
    """
    tally = sorted(Counter(numbers).items())
    wanted_size = least
    if len(tally) > MAX_UNBANDED_VALUES:
        wanted_size = max(least, len(numbers) // TARGET_BAND_COUNT)

    # Each band grows to `wanted_size`. The last gets whatever is left, and may stay smaller. But below `least`, which
    # is the minimum for privacy, it joins the band before it.
    bands: list[_Band] = []
    for number, count in tally:
        if bands and bands[-1].size < wanted_size:
            bands[-1] = _Band(bands[-1].low, number, bands[-1].size + count)
        else:
            bands.append(_Band(number, number, count))

    if len(bands) > 1 and bands[-1].size < least:
        small_band = bands.pop()
        bands[-1] = _Band(bands[-1].low, small_band.high, bands[-1].size + small_band.size)
    if len(bands) == 1 and len(tally) > 1:
        return []

    last_index = len(bands) - 1
    return [
        (_format_band_label(band.low, band.high, first=index == 0, last=index == last_index), band.low, band.high)
        for index, band in enumerate(bands)
    ]


def _format_band_label(low: int, high: int, *, first: bool, last: bool) -> str:
    if low == high:
        return str(low)
    if first:
        return f"≤{high}"
    return f"≥{low}" if last else f"{low}-{high}"


def _build_option_percentage_row(
    label: str, answers: Sequence[CountedAnswer], chosen: Sequence[bool], *, weighted: bool
) -> dict[str, Any]:
    count = sum(chosen)
    if not weighted:
        permille = (2000 * count + len(answers)) // (2 * len(answers))  # 1000 * count / answers, rounded half up
        return {"label": label, "count": count, "permille": permille}

    share = sample.share(
        [answer.weight for answer in answers], chosen, [answer.nonresponse_share for answer in answers]
    )
    return {
        "label": label,
        "count": count,
        "permille": share.permille,
        "low": share.low,  # "low" and "high" are the ends of the 95% confidence interval, in permille
        "high": share.high,
        "points": share.points,  # the margin of error in percentage points
        "sure": share.sure,  # False if there are too few answers to state the interval
    }


def _build_row_with_count_hidden(label: str, chosen: Sequence[bool]) -> dict[str, Any]:
    """Build a suppressed row. One that is hidden only to cover the few others says so, which narrows no small count."""
    row: dict[str, Any] = {"label": label, "count": _HIDDEN}
    if len(chosen) >= 2 * MIN_CELL_SIZE and len(chosen) - sum(chosen) < MIN_CELL_SIZE:
        row["majority"] = True
    return row


def tabulate_question(
    question: Question,
    all_answers: Sequence[CountedAnswer],
    groups: Mapping[str, Callable[[CountedAnswer], str]],
    *,
    weighted: bool,
) -> dict[str, Any]:
    """Tabulate one question: the number of answers, each option's share, and tables by group.

    With fewer than `MIN_CELL_SIZE` answers the result says only that there were too few.
    """
    is_sample = weighted
    answers = [answer for answer in all_answers if answer.values.get(question.key)]
    tabulated: dict[str, Any] = {
        "key": question.key,
        "kind": question.kind,
        "n": len(answers) if len(answers) >= MIN_CELL_SIZE else _HIDDEN,
        "rows": [],
    }
    if len(answers) < MIN_CELL_SIZE:
        return tabulated

    if question.kind == AGREE:
        statement_count = len(question.options)  # this kind of question has statements as its options
        statements = [
            _tabulate_agree_disagree_statement(question, position, answers, weighted=weighted)
            for position in range(statement_count)
        ]
        return tabulated | {"statements": statements}

    if question.kind == BUDGET:
        return _tabulate_budget_question(question, answers, deciding=is_sample)

    answer_values = [answer.values[question.key] for answer in answers]
    choices_by_option = []  # each option's label, and for every answer whether it chose the option
    for label, is_chosen in list_counted_options(question, answer_values):
        choices_by_option.append((label, [is_chosen(values) for values in answer_values]))

    option_counts = [sum(chosen) for _label, chosen in choices_by_option]
    # Where each answer has exactly one option, the counts add up to "n", so a lone hidden count could be worked out.
    # `cover_list` therefore hides further counts with it. The counts of a multi-select question (MANY) have no known
    # total, so each is judged alone.
    if question.kind == MANY:
        hidden_flags = [not _is_count_safe_to_publish(count, len(answers)) for count in option_counts]
    else:
        hidden_flags = sample.cover_list(option_counts, MIN_CELL_SIZE)

    for (label, chosen), is_hidden in zip(choices_by_option, hidden_flags, strict=True):
        if is_hidden:
            tabulated["rows"].append(_build_row_with_count_hidden(label, chosen))
        else:
            tabulated["rows"].append(_build_option_percentage_row(label, answers, chosen, weighted=weighted))

    if is_sample:
        tables = {
            name: _tabulate_by_group(question, answers, choices_by_option, hidden_flags, group)
            for name, group in groups.items()
        }
        tabulated["by"] = {name: table for name, table in tables.items() if table is not None}

    return tabulated


def _tabulate_agree_disagree_statement(
    question: Question, position: int, answers: Sequence[CountedAnswer], *, weighted: bool
) -> dict[str, Any]:
    """Tabulate one agree/disagree statement as a question of its own, never broken down by group."""
    key = f"{question.key}.{position + 1}"
    statement_answers = []
    for answer in answers:
        choice = answer.values[question.key][position]
        if choice:  # 0 if this statement was not answered
            statement_answers.append(replace(answer, values={key: [choice]}))

    statement = Question(key=key, kind=ONE, label="", options=agreement.ANSWERS)
    tabulated = tabulate_question(statement, statement_answers, groups={}, weighted=weighted)

    choices = [answer.values[key][0] for answer in statement_answers]
    weights = [answer.weight if weighted else 1 for answer in statement_answers]
    verdict = agreement.classify_agreement(choices, weights)
    if len(statement_answers) < MIN_CELL_SIZE:
        verdict = agreement.FEW
    return tabulated | {"verdict": verdict}


def _tabulate_budget_question(
    question: Question, answers: Sequence[CountedAnswer], *, deciding: bool
) -> dict[str, Any]:
    """Tabulate a budget question's ticks as unweighted votes; answers outside the sample decide nothing."""
    as_multi_select = replace(question, kind=MANY)
    tabulated: dict[str, Any] = tabulate_question(as_multi_select, answers, groups={}, weighted=False) | {
        "kind": question.kind
    }
    if deciding:
        hidden_options = {number for number, row in enumerate(tabulated["rows"], 1) if row["count"] == _HIDDEN}
        tabulated["budget"] = budget_results.allocate_survey_budget(
            question, [answer.values[question.key] for answer in answers], hidden_options
        )
    return tabulated


def _is_count_safe_to_publish(count: int, total: int) -> bool:
    """Return whether an option's count is safe to publish: choosers and others each number zero or enough."""
    return all(part == 0 or part >= MIN_CELL_SIZE for part in (count, total - count))


class _GroupedOption(NamedTuple):
    """An option of a question, and for each group whether each of its answers chose the option."""

    label: str
    chosen_by_group: list[list[bool]]


def _split_by_group(values: Sequence[Any], answer_groups: Sequence[str], names: Sequence[str]) -> list[list[Any]]:
    """Split one value per answer into a list for each group in `names`; `answer_groups` has each answer's group."""
    return [[value for value, group in zip(values, answer_groups, strict=True) if group == name] for name in names]


def _compute_option_cells(option: _GroupedOption, weights_by_group: list[list[int]], mask: list[bool]) -> list[int]:
    """Return an option's weighted share of each group in permille, or `_HIDDEN` where `mask` is True."""
    cells = []
    for weights, chosen, is_hidden in zip(weights_by_group, option.chosen_by_group, mask, strict=True):
        share = sample.share(weights, chosen)
        cells.append(_HIDDEN if is_hidden else share.permille)
    return cells


def _tabulate_by_group(
    question: Question,
    answers: Sequence[CountedAnswer],
    choices_by_option: Sequence[tuple[str, Sequence[bool]]],
    hidden_flags: Sequence[bool],
    group: Callable[[CountedAnswer], str],
) -> dict[str, Any] | None:
    """Tabulate weighted shares by group, with suppressed cells as -1; None if nothing can be shown.

    `hidden_flags` says of each option whether it is suppressed overall. Such an option is left out of the table.
    """
    answer_groups = merge_small_groups([group(answer) for answer in answers])
    names = sorted(set(answer_groups), key=lambda name: (name == MERGED_GROUP, name))  # the merged group comes last
    if len(names) < 2:
        return None

    options = [
        _GroupedOption(label, _split_by_group(chosen, answer_groups, names))
        for (label, chosen), is_hidden in zip(choices_by_option, hidden_flags, strict=True)
        if not is_hidden
    ]
    weights_by_group = _split_by_group([answer.weight for answer in answers], answer_groups, names)
    sizes = [len(weights) for weights in weights_by_group]

    masks = _mask_option_cells(question, options, sizes)
    if masks is None:
        return None

    cells = [_compute_option_cells(option, weights_by_group, mask) for option, mask in zip(options, masks, strict=True)]
    return {"groups": names, "n": sizes, "labels": [option.label for option in options], "cells": cells}


def _mask_option_cells(
    question: Question, options: Sequence[_GroupedOption], sizes: Sequence[int]
) -> list[list[bool]] | None:
    """Return for each option whether to suppress its cell in each group; None if the table cannot be shown."""
    counts = [[sum(chosen) for chosen in option.chosen_by_group] for option in options]
    if question.kind == MANY:
        return [_mask_multi_select_cells(line, sizes) for line in counts]
    return _mask_single_select_cells(counts, sizes)


def _mask_single_select_cells(counts: list[list[int]], sizes: Sequence[int]) -> list[list[bool]] | None:
    """Choose the cells to suppress in a table of options by group; None if the table cannot be shown."""
    # What the shown options leave of each group can be worked out, so it counts as one more line.
    remainders = [size - sum(line[column] for line in counts) for column, size in enumerate(sizes)]
    table = [*counts, remainders] if any(remainders) else counts

    masks = sample.cover_table(table, MIN_CELL_SIZE)
    if masks is None:
        return None
    return masks[: len(counts)]


def _mask_multi_select_cells(line: Sequence[int], sizes: Sequence[int]) -> list[bool]:
    """Choose a multi-select option's cells to suppress: small ones, and more so that none can be derived."""
    hidden = {column for column, count in enumerate(line) if not _is_count_safe_to_publish(count, sizes[column])}
    candidates = sorted((count, column) for column, count in enumerate(line) if column not in hidden and count > 0)
    while hidden and candidates and _can_derive_hidden_cells(line, sizes, hidden):
        _count, smallest_column = candidates.pop(0)
        hidden.add(smallest_column)

    # If even that does not protect them, hide the whole line.
    if hidden and _can_derive_hidden_cells(line, sizes, hidden):
        hidden = set(range(len(line)))
    return [column in hidden for column in range(len(line))]


def _can_derive_hidden_cells(line: Sequence[int], sizes: Sequence[int], hidden: set[int]) -> bool:
    """Return whether an option's total reveals its suppressed cells: a lone one, or too few people in all."""
    chosen_count = sum(line[column] for column in hidden)
    total = sum(sizes[column] for column in hidden)
    return len(hidden) == 1 or min(chosen_count, total - chosen_count) < MIN_CELL_SIZE


def merge_small_groups(groups: Sequence[str]) -> list[str]:
    """Merge the groups with fewer than `MIN_CELL_SIZE` answers, adding the next smallest until there are enough.

    >>> merge_small_groups(["a"] * 12 + ["b"] * 3 + ["c"] * 10)[11:14]
    ['a', '*', '*']
    """
    sizes = Counter(groups)
    small_groups = {name for name, size in sizes.items() if size < MIN_CELL_SIZE}
    candidates = sorted((size, name) for name, size in sizes.items() if size >= MIN_CELL_SIZE)
    while small_groups and candidates and sum(sizes[name] for name in small_groups) < MIN_CELL_SIZE:
        _size, smallest_name = candidates.pop(0)
        small_groups.add(smallest_name)
    return [MERGED_GROUP if name in small_groups else name for name in groups]
