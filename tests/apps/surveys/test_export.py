"""A survey's export: hidden counts cannot be derived from the file and the results page together."""

from __future__ import annotations

import csv
import io
import random
from collections.abc import Iterator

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
AGES = ("18-34", "35-59", "60-74", "75+")
PLACES = ("A/", "B/", "C/")
GROUPS = {"age": lambda answer: answer.age, "place": lambda answer: answer.place}


def generate_answers(seed: int) -> list[CountedAnswer]:
    """A few hundred answers of equal weight, some of them rare."""
    rng = random.Random(seed)
    counted_answers = []
    for _ in range(rng.randint(40, 260)):
        first_choice = rng.choices((1, 2, 3, 4), (50, 30, 6, 5))[0]
        tick_count = rng.choices((1, 2, 3), (6, 3, 1))[0]
        values = {"q1": [first_choice], "q3": sorted(rng.sample((1, 2, 3), tick_count))}
        if first_choice in {1, 4}:
            values["q2"] = [rng.choices((1, 2, 3), (8, 4, 1))[0]]
        age = rng.choices(AGES, (30, 40, 12, 5))[0]
        place = rng.choices(PLACES, (60, 25, 6))[0]
        counted_answers.append(CountedAnswer(place, "all", age, values, weight=1_000_000))

    return counted_answers


class Attack:
    """The published figures as linear equations over the true cells.

    A cell is (choice in q1, choice in q2 or 0 if not asked, age, place). `position` and `axis` are indexes into it.
    """

    def __init__(self, counted_answers: list[CountedAnswer], published: list[dict]) -> None:
        self.cells = [
            (first_choice, second_choice, age, place)
            for first_choice in (1, 2, 3, 4)
            for second_choice in ((1, 2, 3) if first_choice in {1, 4} else (0,))
            for age in AGES
            for place in PLACES
        ]
        self.published = {question["key"]: question for question in published}
        self.left: list[list[int]] = []
        self.right: list[int] = []

        answer_cells = [self.get_cell(answer) for answer in counted_answers]
        self.truth = [answer_cells.count(cell) for cell in self.cells]

        self.add_equation(lambda _cell: True, len(counted_answers))
        for key, position in (("q1", 0), ("q2", 1)):
            self.read_question(self.published[key], position)

    @staticmethod
    def get_cell(answer: CountedAnswer) -> tuple[int, int, str, str]:
        second_choices = answer.values.get("q2") or [0]
        return answer.values["q1"][0], second_choices[0], answer.age, answer.place

    def add_equation(self, includes, count: int) -> None:
        self.left.append([int(includes(cell)) for cell in self.cells])
        self.right.append(count)

    def read_question(self, question: dict, position: int) -> None:
        if question["n"] < 0:
            return

        self.add_equation(lambda cell: cell[position] > 0, question["n"])
        for number, row in enumerate(question["rows"], 1):
            if row["count"] >= 0:
                self.add_equation(lambda cell, number=number: cell[position] == number, row["count"])

        for grouping, table in question["by"].items():
            self.read_table(table, 2 if grouping == "age" else 3, position)

    def read_table(self, table: dict, axis: int, position: int) -> None:
        named_groups = {name for name in table["groups"] if name != results.MERGED_GROUP}
        answered_cells = [cell for cell in self.cells if cell[position]]

        for column, (group, group_size) in enumerate(zip(table["groups"], table["n"], strict=True)):
            if group in named_groups:
                group_cells = {cell for cell in answered_cells if cell[axis] == group}
            else:
                group_cells = {cell for cell in answered_cells if cell[axis] not in named_groups}
            self.add_equation(group_cells.__contains__, group_size)

            for label, line in zip(table["labels"], table["cells"], strict=True):
                if line[column] >= 0:  # weights are equal: a share of a known number is a count
                    number = QUESTIONS[position].options.index(label) + 1
                    option_cells = {cell for cell in group_cells if cell[position] == number}
                    self.add_equation(option_cells.__contains__, round(line[column] * group_size / 1000))

    def compute_range(self, includes) -> tuple[float, float]:
        """The smallest and largest sum of these cells that the equations allow."""
        goal = np.array([int(includes(cell)) for cell in self.cells], dtype=float)
        least = linprog(goal, A_eq=self.left, b_eq=self.right, bounds=(0, None)).fun
        most = -linprog(-goal, A_eq=self.left, b_eq=self.right, bounds=(0, None)).fun
        return least, most

    def iterate_small_counts(self) -> Iterator[tuple[object, int]]:
        """Each count of the tables that is too small to show: a test for its cells, and its true value."""
        for position in (0, 1):
            for number in range(1, len(QUESTIONS[position].options) + 1):
                for axis, names in ((0, ("",)), (2, AGES), (3, PLACES)):
                    for name in names:

                        def includes(cell, position=position, number=number, axis=axis, name=name) -> bool:
                            return cell[position] == number and (not axis or cell[axis] == name)

                        count = sum(size for cell, size in zip(self.cells, self.truth, strict=True) if includes(cell))
                        if 0 < count < MIN_CELL_SIZE:
                            yield includes, count


@pytest.mark.parametrize("seed", range(24))
def test_small_counts_cannot_be_derived_by_subtraction(seed: int) -> None:
    counted_answers = generate_answers(seed)
    attack = Attack(counted_answers, results.tabulate_all_questions(QUESTIONS, counted_answers, GROUPS, weighted=True))

    assert np.array_equal(np.array(attack.left) @ np.array(attack.truth), attack.right), "what is said is true"

    checked_count = 0
    for includes, count in attack.iterate_small_counts():
        least, most = attack.compute_range(includes)
        assert least - 1e-6 <= count <= most + 1e-6
        assert most - least >= 1 - 1e-6, f"{count} can be worked out"
        checked_count += 1
    assert checked_count


@pytest.mark.parametrize("seed", range(24))
def test_multiple_choice_hides_small_counts_of_both_choosers_and_non_choosers(seed: int) -> None:
    counted_answers = generate_answers(seed)
    tabulation = results.tabulate_question(QUESTIONS[2], counted_answers, GROUPS, weighted=True)
    for grouping, table in tabulation["by"].items():
        sizes = table["n"]
        merged_groups = results.merge_small_groups([GROUPS[grouping](answer) for answer in counted_answers])
        for label, line in zip(table["labels"], table["cells"], strict=True):
            number = QUESTIONS[2].options.index(label) + 1
            counts = [
                sum(
                    number in answer.values["q3"] and name == group
                    for answer, name in zip(counted_answers, merged_groups, strict=True)
                )
                for group in table["groups"]
            ]
            hidden_columns = [column for column, cell in enumerate(line) if cell < 0]

            assert all(
                part == 0 or part >= MIN_CELL_SIZE
                for column, count in enumerate(counts)
                if column not in hidden_columns
                for part in (count, sizes[column] - count)
            )

            if hidden_columns and len(hidden_columns) < len(line):
                hidden_choosers = sum(counts[column] for column in hidden_columns)
                hidden_total = sum(sizes[column] for column in hidden_columns)
                assert len(hidden_columns) > 1
                assert min(hidden_choosers, hidden_total - hidden_choosers) >= MIN_CELL_SIZE


def test_two_cells_in_which_nearly_all_chose_hide_a_third() -> None:
    """21 of the 23 people in the two groups chose the option, so their sum would show that hardly anybody did not."""
    sizes = {"18-34": 12, "35-59": 11, "60-74": 40}
    chooser_counts = {"18-34": 11, "35-59": 10, "60-74": 20}
    counted_answers = [
        CountedAnswer("A/", "all", age, {"q3": [1] if index < chooser_counts[age] else [2]}, weight=1_000_000)
        for age, size in sizes.items()
        for index in range(size)
    ]
    table = results.tabulate_question(QUESTIONS[2], counted_answers, GROUPS, weighted=True)["by"]["age"]

    assert table["cells"][table["labels"].index("菜场")] == [-1, -1, -1]


def test_extreme_numbers_are_hidden_in_bands() -> None:
    question = Question("q1", "number", "?")
    numbers = [2] * 14 + [3] * 16 + [5] * 4 + [6] * 9 + [57]
    counted_answers = [CountedAnswer("A/", "all", "18-34", {"q1": [number]}, weight=1_000_000) for number in numbers]
    tabulation = results.tabulate_question(question, counted_answers, {}, weighted=True)

    assert [(row["label"], row["count"]) for row in tabulation["rows"]] == [("2", 14), ("3", 16), ("≥5", 14)]
    assert results.group_numbers_into_bands([1] * 3 + [4] * 9) == []


def test_the_file_holds_what_the_page_holds(world: World) -> None:
    survey: Survey = surveys.publish_answered_survey(world.street, world.clerk, 60)
    client = signed_in("office-1", "office", world.street)
    content = client.get(f"/desk/survey/{survey.thread.number}/answers.csv").content

    assert content.startswith(b"\xef\xbb\xbf")

    head, *rows = csv.reader(io.StringIO(content.decode("utf-8-sig")))
    assert tuple(head) == export.CSV_HEADERS

    published = survey.published_results
    first_question = published["questions"][0]
    # Columns: 0 the set of answers, 1 the question, 2 the grouping, 5 the option, 6 its count, 7 its permille.
    rows_by_label = {row[5]: row for row in rows if row[:3] == ["sample", "q1", ""]}
    assert {label: (row[6], row[7]) for label, row in rows_by_label.items()} == {
        row["label"]: ("", "") if row["count"] < 0 else (str(row["count"]), str(row["permille"]))
        for row in first_question["rows"]
    }
    assert all(int(row[6]) >= MIN_CELL_SIZE for row in rows if row[6] and row[0] == "sample" and int(row[6]))

    hidden_count = sum(
        cell < 0
        for question in published["questions"]
        for table in question.get("by", {}).values()
        for line in table["cells"]
        for cell in line
    )
    assert sum(row[2] != "" and row[7] == "" for row in rows) == hidden_count > 0

    codebook = client.get(f"/desk/survey/{survey.thread.number}/codebook.md").content.decode()
    assert "1 = 吃饭" in codebook
    assert "统计单位为户" in codebook
    assert "q1 选“吃饭”时作答" in codebook


def test_export_is_only_for_published_surveys_and_those_who_run_them(world: World) -> None:
    survey = surveys.publish_answered_survey(world.street, world.clerk, 60)
    for name in ("answers.csv", "codebook.md"):
        address = f"/desk/survey/{survey.thread.number}/{name}"
        assert signed_in("gh-worker", "worker", world.gh).get(address).status_code == 404
        Survey.objects.update(state="closed")
        assert signed_in("office-1", "office", world.street).get(address).status_code == 404
        Survey.objects.update(state="published")
