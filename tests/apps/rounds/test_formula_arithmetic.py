"""Seeded random formulas and rows, against arithmetic in exact fractions that shares no code with the evaluator."""

from __future__ import annotations

import operator
import random
from collections.abc import Callable, Mapping
from dataclasses import replace
from fractions import Fraction
from math import floor
from typing import NamedTuple

import pytest

from mulin.apps.rounds.rules.columns import Column
from mulin.apps.rounds.rules.formula_results import compute_results, format_result
from mulin.apps.rounds.rules.formulas import format_formula, parse_formula

INPUTS = [Column("a", "money", "收入"), Column("b", "money", "标准（元/天）"), Column("c", "number", "1月")]
NAMES = [column.label for column in INPUTS]
ABOVE = "上一行"
CONSTANTS = ("0", "1", "2", "3", "6", "7", "0.5", "21.75", "100", "3000")
SUMS = {"+": operator.add, "-": operator.sub, "－": operator.sub}
PRODUCTS = {"*": operator.mul, "×": operator.mul, "/": operator.truediv, "÷": operator.truediv}
COMPARISONS = {"<": operator.lt, "<=": operator.le, "=": operator.eq, "<>": operator.ne, "≥": operator.ge}
LISTS = {"SUM": sum, "min": min, "MAX": max}
SUM, PRODUCT, ATOM = range(3)  # how tightly a term binds

Cells = Mapping[str, Fraction]


class Term(NamedTuple):
    text: str
    compute: Callable[[Cells], Fraction]
    binding: int = ATOM

    def spell(self, least_binding: int) -> str:
        return self.text if self.binding >= least_binding else f"({self.text})"


def round_half_up(value: Fraction, places: int) -> Fraction:
    scale = Fraction(10) ** places
    return floor(abs(value) * scale + Fraction(1, 2)) / scale * (-1 if value < 0 else 1)


def draw_leaf(chance: random.Random) -> Term:
    if chance.random() < 0.6:
        name = chance.choice([*NAMES, *NAMES, ABOVE])
        return Term(name, lambda cells: cells[name])

    number = chance.choice(CONSTANTS)
    suffix, divisor = chance.choice([("", 1), ("", 1), ("%", 100)])
    return Term(number + suffix, lambda _cells: Fraction(number) / divisor)


def draw_call(chance: random.Random, first: Term, second: Term) -> Term:
    name = chance.choice([*LISTS, "ROUND", "IF", "-"])
    if name in LISTS:
        return Term(
            f"{name}({first.text}，{second.text})",
            lambda cells: LISTS[name]([first.compute(cells), second.compute(cells)]),
        )
    if name == "ROUND":
        places = chance.randint(-1, 3)
        return Term(f"ROUND({first.text},{places})", lambda cells: round_half_up(first.compute(cells), places))
    if name == "-":
        return Term(f"-{first.spell(ATOM)}", lambda cells: -first.compute(cells))

    sign, compare = chance.choice(list(COMPARISONS.items()))
    limit, other = draw_leaf(chance), draw_leaf(chance)
    return Term(
        f"IF({first.text}{sign}{limit.text},{second.text},{other.text})",
        lambda cells: (second if compare(first.compute(cells), limit.compute(cells)) else other).compute(cells),
    )


def draw_term(chance: random.Random, depth: int) -> Term:
    if not depth:
        return draw_leaf(chance)

    left, right = (draw_term(chance, chance.randrange(depth)) for _side in range(2))
    if chance.random() < 0.3:
        return draw_call(chance, left, right)

    binding, signs = chance.choice([(SUM, SUMS), (PRODUCT, PRODUCTS)])
    sign = chance.choice(list(signs))
    text = f"{left.spell(binding)}{sign}{right.spell(binding + 1)}"
    return Term(text, lambda cells: signs[sign](left.compute(cells), right.compute(cells)), binding)


def draw_cell(chance: random.Random) -> str:
    cents = chance.randint(-5000, 500_000)
    return chance.choice(["", "0", str(chance.randint(1, 31)), f"{cents / 100:.2f}", f"{cents / 100:.2f}"])


def compute_exactly(term: Term, rows: list[dict[str, str]], places: int) -> list[Fraction | str]:
    results: list[Fraction | str] = []
    above = {ABOVE: Fraction(0)}  # empty after a failure
    used_columns = [column for column in INPUTS if column.label in term.text]
    for row in rows:
        if used_columns and not any(row[column.key] for column in used_columns):
            results.append("")
            continue

        cells = {column.label: Fraction(row[column.key] or 0) for column in INPUTS}
        try:
            value = round_half_up(term.compute(cells | above), places)
        except ZeroDivisionError, KeyError:
            value = None
        above = {ABOVE: value} if value is not None and abs(value) < 10**11 else {}
        results.append(above.get(ABOVE, "算不出"))
    return results


@pytest.mark.parametrize(("seed", "kind", "places"), [(1, "money", 2), (2, "number", 4)])
def test_random_formulas_give_what_exact_arithmetic_gives(seed: int, kind: str, places: int) -> None:
    chance = random.Random(seed)
    blank = Column("result", kind, "结果")
    number_count = 0
    for _formula in range(600):
        term = draw_term(chance, depth=4)
        rows = [{column.key: draw_cell(chance) for column in INPUTS} for _row in range(8)]
        column = replace(blank, formula=parse_formula(term.text, blank, INPUTS))

        results = compute_results([*INPUTS, column], rows)[column.key]

        texts = [format_result(column, result) for result in results]
        values = [text if text in {"", "算不出"} else Fraction(text) for text in texts]
        assert values == compute_exactly(term, rows, places), (term.text, rows)
        assert parse_formula(format_formula(column, INPUTS), blank, INPUTS) == column.formula

        numbers = [value for value in values if isinstance(value, Fraction)]
        total = Fraction(sum(result.summand for result in results), 10_000)
        assert total == sum(numbers[-1:] if ABOVE in term.text else numbers)
        number_count += len(numbers)

    assert number_count > 3000  # of 4,800 cells, most are neither empty nor failures
