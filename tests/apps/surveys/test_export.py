"""A survey's export: hidden counts cannot be derived from the file and the results page together.

A count below `MIN_CELL_SIZE`, which is 10, is hidden. A tabulation has the number of answers in "n", a row for each
option in "rows", and in "by" a table for each grouping. A table's "cells" has a line for each option and a column
for each group, in thousandths; its "n" has the sizes of the groups.
"""

from __future__ import annotations

import codecs
import csv
import io
import random
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from itertools import product
from typing import NamedTuple

import numpy as np
import pytest
from scipy.optimize import linprog

from mulin.apps.surveys.models import Survey
from mulin.apps.surveys.queries import export
from mulin.apps.surveys.rules import results
from mulin.apps.surveys.rules.results import MIN_CELL_SIZE, CountedAnswer
from mulin.core.questions import Question
from tests.apps.surveys import surveys
from tests.browsers import signed_in
from tests.world import World

QUESTIONS = (
    Question("q1", "one", "?", options=("甲", "乙", "丙", "丁")),
    Question("q2", "one", "?", options=("近", "远", "说不准"), when="q1", among=(1, 4)),
    Question("q3", "many", "?", options=("菜场", "药店", "公园"), most=3),
)
SINGLE_CHOICE_QUESTIONS = QUESTIONS[:2]
MEAN_WEIGHT = 1_000_000  # weights are in millionths of the mean
MULTIPLE_CHOICE_QUESTION = QUESTIONS[2]
NOT_ASKED = 0  # in place of a choice in q2
AGES = ("18-34", "35-59", "60-74", "75+")
PLACES = ("A/", "B/", "C/")
GROUPS = {"age": lambda answer: answer.age, "place": lambda answer: answer.place}


def draw(rng: random.Random, options: Sequence, weights: Sequence[int]):
    (option,) = rng.choices(options, weights)
    return option


def generate_answers(seed: int) -> list[CountedAnswer]:
    """A few hundred answers of equal weight, some of them rare."""
    rng = random.Random(seed)
    counted_answers = []
    for _ in range(rng.randint(40, 260)):
        first_choice = draw(rng, (1, 2, 3, 4), weights=(50, 30, 6, 5))
        tick_count = draw(rng, (1, 2, 3), weights=(6, 3, 1))
        values = {"q1": [first_choice], "q3": sorted(rng.sample((1, 2, 3), tick_count))}
        if first_choice in {1, 4}:
            values["q2"] = [draw(rng, (1, 2, 3), weights=(8, 4, 1))]
        age = draw(rng, AGES, weights=(30, 40, 12, 5))
        place = draw(rng, PLACES, weights=(60, 25, 6))
        counted_answers.append(CountedAnswer(place=place, stratum="all", age=age, values=values, weight=MEAN_WEIGHT))

    return counted_answers


class Profile(NamedTuple):
    """A respondent's choices and groups. The fields are named like the questions' keys and like `GROUPS`."""

    q1: int
    q2: int
    age: str
    place: str


def list_possible_profiles() -> list[Profile]:
    profiles = []
    for first_choice in (1, 2, 3, 4):
        second_choices = (1, 2, 3) if first_choice in {1, 4} else (NOT_ASKED,)
        profiles += [Profile(first_choice, *rest) for rest in product(second_choices, AGES, PLACES)]
    return profiles


def get_profile(answer: CountedAnswer) -> Profile:
    (first_choice,) = answer.values["q1"]
    (second_choice,) = answer.values.get("q2", [NOT_ASKED])
    return Profile(first_choice, second_choice, answer.age, answer.place)


def filter_profiles(profiles: Iterable[Profile], field: str, value: int | str) -> set[Profile]:
    return {profile for profile in profiles if getattr(profile, field) == value}


class Attack:
    """The published figures as linear equations. The unknowns are how many respondents have each profile.

    A negative figure is hidden, and gives no equation.
    """

    def __init__(self, counted_answers: list[CountedAnswer], published: list[dict]) -> None:
        self.profiles = list_possible_profiles()
        self.true_counts = Counter(get_profile(answer) for answer in counted_answers)
        self.coefficients: list[list[int]] = []
        self.sums: list[int] = []

        self.add_equation(set(self.profiles), len(counted_answers))
        tabulation_by_key = {tabulation["key"]: tabulation for tabulation in published}
        for question in SINGLE_CHOICE_QUESTIONS:
            self.read_question(question, tabulation_by_key[question.key])

    def build_coefficients(self, summed_profiles: set[Profile]) -> list[int]:
        return [int(profile in summed_profiles) for profile in self.profiles]

    def add_equation(self, summed_profiles: set[Profile], count: int) -> None:
        self.coefficients.append(self.build_coefficients(summed_profiles))
        self.sums.append(count)

    def read_question(self, question: Question, tabulation: dict) -> None:
        if tabulation["n"] < 0:
            return

        answered_profiles = set(self.profiles) - filter_profiles(self.profiles, question.key, NOT_ASKED)
        self.add_equation(answered_profiles, tabulation["n"])
        for choice, row in enumerate(tabulation["rows"], 1):
            if row["count"] >= 0:
                self.add_equation(filter_profiles(answered_profiles, question.key, choice), row["count"])

        for grouping, table in tabulation["by"].items():
            self.read_table(question, answered_profiles, grouping, table)

    def read_table(self, question: Question, answered_profiles: set[Profile], grouping: str, table: dict) -> None:
        """Add an equation for the size of each group, and one for each shown share of a group that chose an option."""
        named_groups = {name for name in table["groups"] if name != results.MERGED_GROUP}

        for column, (group, group_size) in enumerate(zip(table["groups"], table["n"], strict=True)):
            if group in named_groups:
                group_profiles = filter_profiles(answered_profiles, grouping, group)
            else:
                # The merged group holds all groups that are too small to be named.
                group_profiles = {
                    profile for profile in answered_profiles if getattr(profile, grouping) not in named_groups
                }
            self.add_equation(group_profiles, group_size)

            for label, line in zip(table["labels"], table["cells"], strict=True):
                permille = line[column]
                if permille >= 0:  # weights are equal: a share of a known number is a count
                    choice = question.options.index(label) + 1
                    choice_profiles = filter_profiles(group_profiles, question.key, choice)
                    self.add_equation(choice_profiles, round(permille * group_size / 1000))

    def compute_range(self, summed_profiles: set[Profile]) -> tuple[float, float]:
        """The smallest and largest sum of these profiles that the equations allow."""
        goal = np.array(self.build_coefficients(summed_profiles), dtype=float)
        smallest = linprog(goal, A_eq=self.coefficients, b_eq=self.sums, bounds=(0, None)).fun
        # `linprog` only minimises.
        largest = -linprog(-goal, A_eq=self.coefficients, b_eq=self.sums, bounds=(0, None)).fun
        return smallest, largest

    def iterate_table_entries(self) -> Iterator[set[Profile]]:
        """The profiles behind each count of the tables: a choice overall, in each age group and in each place."""
        for question in SINGLE_CHOICE_QUESTIONS:
            for choice in range(1, len(question.options) + 1):
                choice_profiles = filter_profiles(self.profiles, question.key, choice)
                yield choice_profiles
                for age in AGES:
                    yield filter_profiles(choice_profiles, "age", age)
                for place in PLACES:
                    yield filter_profiles(choice_profiles, "place", place)

    def iterate_small_counts(self) -> Iterator[tuple[set[Profile], int]]:
        """Each count of the tables that is too small to show: its profiles, and its true value."""
        for summed_profiles in self.iterate_table_entries():
            count = sum(self.true_counts[profile] for profile in summed_profiles)
            if 0 < count < MIN_CELL_SIZE:
                yield summed_profiles, count


@pytest.mark.parametrize("seed", range(24))
def test_small_counts_cannot_be_derived_by_subtraction(seed: int) -> None:
    counted_answers = generate_answers(seed)
    published = results.tabulate_all_questions(QUESTIONS, counted_answers, GROUPS, weighted=True)
    attack = Attack(counted_answers, published)

    true_counts = [attack.true_counts[profile] for profile in attack.profiles]
    true_sums = np.array(attack.coefficients) @ np.array(true_counts)
    assert np.array_equal(true_sums, attack.sums), "what is said is true"

    tolerance = 1e-6
    checked_count = 0
    for summed_profiles, count in attack.iterate_small_counts():
        smallest, largest = attack.compute_range(summed_profiles)
        assert smallest - tolerance <= count <= largest + tolerance
        assert largest - smallest >= 1 - tolerance, f"{count} can be worked out"
        checked_count += 1
    assert checked_count


def assert_line_hides_small_counts(line: list[int], chooser_counts: list[int], group_sizes: list[int]) -> None:
    """Each list has one entry for each group; a negative entry of `line` is hidden."""
    hidden_columns = [column for column, permille in enumerate(line) if permille < 0]
    shown_columns = [column for column, permille in enumerate(line) if permille >= 0]

    for column in shown_columns:
        choosers = chooser_counts[column]
        non_choosers = group_sizes[column] - choosers
        assert choosers == 0 or choosers >= MIN_CELL_SIZE
        assert non_choosers == 0 or non_choosers >= MIN_CELL_SIZE

    # The sum of the hidden entries follows from the shown ones, so it must not be small either.
    if hidden_columns and shown_columns:
        hidden_choosers = sum(chooser_counts[column] for column in hidden_columns)
        hidden_total = sum(group_sizes[column] for column in hidden_columns)
        assert len(hidden_columns) > 1
        assert hidden_choosers >= MIN_CELL_SIZE
        assert hidden_total - hidden_choosers >= MIN_CELL_SIZE


@pytest.mark.parametrize("seed", range(24))
def test_multiple_choice_hides_small_counts_of_both_choosers_and_non_choosers(seed: int) -> None:
    counted_answers = generate_answers(seed)
    tabulation = results.tabulate_question(MULTIPLE_CHOICE_QUESTION, counted_answers, GROUPS, weighted=True)

    for grouping, table in tabulation["by"].items():
        get_group = GROUPS[grouping]
        answer_groups = results.merge_small_groups([get_group(answer) for answer in counted_answers])
        for label, line in zip(table["labels"], table["cells"], strict=True):
            choice = MULTIPLE_CHOICE_QUESTION.options.index(label) + 1
            choosers_by_group = Counter(
                group
                for answer, group in zip(counted_answers, answer_groups, strict=True)
                if choice in answer.values["q3"]
            )
            chooser_counts = [choosers_by_group[group] for group in table["groups"]]

            assert_line_hides_small_counts(line, chooser_counts, group_sizes=table["n"])


def test_two_cells_in_which_nearly_all_chose_hide_a_third() -> None:
    """21 of the 23 people in the two groups chose the option, so their sum would show that hardly anybody did not."""
    sizes = {"18-34": 12, "35-59": 11, "60-74": 40}
    chooser_counts = {"18-34": 11, "35-59": 10, "60-74": 20}
    counted_answers = []
    for age, size in sizes.items():
        choices = [1] * chooser_counts[age] + [2] * (size - chooser_counts[age])
        counted_answers += [
            CountedAnswer(place="A/", stratum="all", age=age, values={"q3": [choice]}, weight=MEAN_WEIGHT)
            for choice in choices
        ]

    tabulation = results.tabulate_question(MULTIPLE_CHOICE_QUESTION, counted_answers, GROUPS, weighted=True)

    table = tabulation["by"]["age"]
    market_line = table["cells"][table["labels"].index("菜场")]
    assert market_line == [-1, -1, -1]  # all hidden


def test_extreme_numbers_are_hidden_in_bands() -> None:
    question = Question("q1", "number", "?")
    numbers = [2] * 14 + [3] * 16 + [5] * 4 + [6] * 9 + [57]
    counted_answers = [
        CountedAnswer(place="A/", stratum="all", age="18-34", values={"q1": [number]}, weight=MEAN_WEIGHT)
        for number in numbers
    ]
    tabulation = results.tabulate_question(question, counted_answers, groups={}, weighted=True)

    # The four 5s, nine 6s and the 57 are too few each, so they share a band.
    assert [(row["label"], row["count"]) for row in tabulation["rows"]] == [("2", 14), ("3", 16), ("≥5", 14)]
    assert results.group_numbers_into_bands([1] * 3 + [4] * 9) == []  # twelve answers are too few for two bands


def count_hidden_cells(question_results: list[dict]) -> int:
    hidden_count = 0
    for question in question_results:
        for table in question.get("by", {}).values():
            for line in table["cells"]:
                hidden_count += sum(cell < 0 for cell in line)
    return hidden_count


def test_the_file_holds_what_the_page_holds(world: World) -> None:
    """The survey has the helper's own questions, not this file's `QUESTIONS`, and counts households.

    In the CSV file, "part" is "sample" for the drawn households and "others" for passers-by. "by" names a grouping,
    and is empty for the overall figures. Only the sample has tables by group.
    """
    survey: Survey = surveys.publish_answered_survey(world.street, world.clerk, total=60)
    client = signed_in("office-1", "office", world.street)
    content = client.get(f"/desk/survey/{survey.thread.number}/answers.csv").content

    assert content.startswith(codecs.BOM_UTF8)

    reader = csv.DictReader(io.StringIO(content.decode("utf-8-sig")))
    rows = list(reader)
    assert tuple(reader.fieldnames) == export.CSV_HEADERS

    # The first question's figures are the published ones; a hidden figure is an empty cell.
    question_results = survey.published_results["questions"]
    expected_figures = {}
    for result_row in question_results[0]["rows"]:
        if result_row["count"] < 0:
            expected_figures[result_row["label"]] = ("", "")
        else:
            expected_figures[result_row["label"]] = (str(result_row["count"]), str(result_row["permille"]))

    sample_rows = [row for row in rows if row["part"] == "sample"]
    overall_rows = [row for row in sample_rows if row["question"] == "q1" and row["by"] == ""]
    assert {row["option"]: (row["chose"], row["permille"]) for row in overall_rows} == expected_figures

    # No count is small, and the tables by group hide as many cells as the page does.
    shown_counts = [int(row["chose"]) for row in sample_rows if row["chose"]]
    assert all(count == 0 or count >= MIN_CELL_SIZE for count in shown_counts)

    hidden_count = count_hidden_cells(question_results)
    hidden_rows = [row for row in rows if row["by"] != "" and row["permille"] == ""]
    assert hidden_count > 0
    assert len(hidden_rows) == hidden_count

    codebook = client.get(f"/desk/survey/{survey.thread.number}/codebook.md").content.decode()
    assert "1 = 吃饭" in codebook  # the first option of q1
    assert "统计单位为户" in codebook  # "the unit is the household"
    assert "q1 选“吃饭”时作答" in codebook  # q6 is asked only of those who chose that option


def test_export_is_only_for_published_surveys_and_those_who_run_them(world: World) -> None:
    survey = surveys.publish_answered_survey(world.street, world.clerk, total=60)
    for name in ("answers.csv", "codebook.md"):
        address = f"/desk/survey/{survey.thread.number}/{name}"
        assert signed_in("gh-worker", "worker", world.gh).get(address).status_code == 404

        Survey.objects.update(state="closed")
        assert signed_in("office-1", "office", world.street).get(address).status_code == 404
        Survey.objects.update(state="published")
