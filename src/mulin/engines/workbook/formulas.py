"""Evaluating the simple formulas of office forms, for viewers that show a file without recomputing it.

A formula outside this small grammar, or one that would need a spreadsheet's rules for errors and mixed types, gives no
result. The spreadsheet computes it when the file is opened.
"""

from __future__ import annotations

import operator
import re
from collections.abc import Callable, Iterator
from contextlib import suppress
from decimal import MAX_PREC, ROUND_HALF_UP, Context, Decimal
from functools import lru_cache
from typing import Any, NamedTuple, Protocol

from mulin.engines.workbook.copies import RawValue
from mulin.engines.workbook.references import (
    REFERENCE,
    Area,
    detect_relative_rows_in_range,
    parse_cell_range,
    unquote_sheet_name,
)

_TOKEN = re.compile(
    rf'\s*(?:(?P<text>"(?:[^"]|"")*")|(?P<reference>{REFERENCE})|(?P<number>\d+(?:\.\d+)?)'
    r"|(?P<call>[A-Z]+)\(|(?P<sign><>|<=|>=|\S))"
)
_PLAIN_NUMBER = re.compile(r"-?\d+(\.\d+)?")
COMPARISONS = {
    "=": operator.eq,
    "<>": operator.ne,
    "<": operator.lt,
    ">": operator.gt,
    "<=": operator.le,
    ">=": operator.ge,
}
ARITHMETIC = {"+": operator.add, "-": operator.sub, "*": operator.mul, "/": operator.truediv}
PRECEDENCE = {**dict.fromkeys(COMPARISONS, 1), "&": 2, "+": 3, "-": 3, "*": 4, "/": 4}
UNARY_PRECEDENCE = 5
_FINEST_STEP = Decimal("1e-14")
_FINEST_WRITTEN_STEP = Decimal("0.0001")
_LARGEST_WRITTEN_FRACTION = 10**11  # with four places, these are the fifteen digits of a spreadsheet
_UNLIMITED_DIGITS = Context(prec=MAX_PREC)


class NoResultError(Exception):
    """The signal that a formula cannot be evaluated here and is left to the spreadsheet program."""


class CellReference(NamedTuple):
    """A cell or range reference in a formula; `sheet` is empty for the formula's own sheet."""

    sheet: str
    area: Area
    moving: tuple[bool, bool] = (False, False)  # whether its first and last row move when the formula is copied down


class CellReader(Protocol):
    """The protocol through which a formula reads cells."""

    def read_one(self, sheet: str, row: int, column: int) -> RawValue:
        """Return the value of one cell."""

    def read_all(self, sheet: str, area: Area) -> Iterator[RawValue]:
        """Yield the values of an area's cells that exist in the file."""


class FormulaCall(NamedTuple):
    """A function call or an operator in a parsed formula, with its arguments."""

    name: str
    arguments: list[Any]


class _FormulaParser:
    def __init__(self, formula: str) -> None:
        # Reversed, so that `pop()` takes the next token.
        self.tokens = [*_TOKEN.finditer(formula)][::-1]

    def peek(self) -> str:
        """Return the formula's next operator or punctuation token without consuming it, or "" if there is none."""
        if not self.tokens:
            return ""
        return self.tokens[-1]["sign"] or ""

    def expect(self, sign: str) -> None:
        """Consume the given operator or punctuation token, or raise `NoResultError` if it is not next."""
        if self.peek() != sign:
            raise NoResultError
        self.tokens.pop()

    def parse_expression(self, min_precedence: int = 1) -> Any:
        left = self.parse_operand()
        while self.peek() == "%":
            self.tokens.pop()
            left = FormulaCall("/", [left, Decimal(100)])

        while (precedence := PRECEDENCE.get(self.peek(), 0)) >= min_precedence:
            sign = self.tokens.pop()["sign"]
            right = self.parse_expression(precedence + 1)
            left = FormulaCall(sign, [left, right])
        return left

    def parse_operand(self) -> Any:
        if not self.tokens:
            raise NoResultError

        token = self.tokens.pop()
        if token["text"]:
            return token["text"][1:-1].replace('""', '"')

        if token["reference"]:
            return CellReference(
                unquote_sheet_name(token["sheet"] or ""),
                parse_cell_range(token["range"]),
                detect_relative_rows_in_range(token["range"]),
            )

        if token["number"]:
            return Decimal(token["number"])
        if token["sign"] == "-":
            return FormulaCall("-", [Decimal(0), self.parse_expression(UNARY_PRECEDENCE)])
        if token["sign"] == "+":
            return self.parse_expression(UNARY_PRECEDENCE)
        function_name = token["call"]
        if not function_name and token["sign"] != "(":
            raise NoResultError

        # An opening bracket has been read. Only a function may have several arguments in it.
        arguments = [] if self.peek() == ")" else [self.parse_expression()]
        while function_name and self.peek() == ",":
            self.tokens.pop()
            arguments.append(self.parse_expression())

        self.expect(")")
        return FormulaCall(function_name or "(", arguments)  # plain brackets count as a function named "("


def drop_division_error(value: Decimal) -> Decimal:
    """Return a number without its last digits, in which a division leaves its error.

    Examples
    --------
    >>> drop_division_error(Decimal(1) / 3 * 3) == 1
    True

    """
    return _UNLIMITED_DIGITS.quantize(value, _FINEST_STEP)


def _coerce_cell_value_to_number(value: RawValue) -> Decimal:
    if isinstance(value, Decimal):
        return value
    if isinstance(value, str) and not _PLAIN_NUMBER.fullmatch(value):
        raise NoResultError
    return Decimal(value or 0)


def _coerce_cell_value_to_text(value: RawValue) -> str:
    if isinstance(value, bool):
        raise NoResultError
    if isinstance(value, Decimal) and value % 1:
        # Spreadsheets differ in how they write a longer or smaller fraction.
        if value % _FINEST_WRITTEN_STEP or abs(value) >= _LARGEST_WRITTEN_FRACTION:
            raise NoResultError
        return f"{value.normalize():f}"
    if isinstance(value, Decimal):
        return str(int(value))
    return value or ""


def _evaluate_formula_comparison(sign: str, left: RawValue, right: RawValue) -> bool:
    compares_text = isinstance(left, str) or isinstance(right, str)
    empty_value = "" if compares_text else Decimal(0)
    left = empty_value if left is None else left
    right = empty_value if right is None else right

    if isinstance(left, Decimal) and isinstance(right, Decimal):
        return bool(COMPARISONS[sign](drop_division_error(left - right), 0))
    if sign not in {"=", "<>"}:
        raise NoResultError

    is_equal = type(left) is type(right) and str(left).casefold() == str(right).casefold()
    return is_equal if sign == "=" else not is_equal


def _evaluate_excel_mid_function(text: RawValue, start: RawValue, length: RawValue) -> str:
    first = int(_coerce_cell_value_to_number(start)) - 1
    count = int(_coerce_cell_value_to_number(length))
    if min(first, count) < 0:
        raise NoResultError
    return _coerce_cell_value_to_text(text)[first : first + count]


def _evaluate_excel_mod_function(number: RawValue, divisor: RawValue) -> Decimal:
    dividend = _coerce_cell_value_to_number(number)
    modulus = _coerce_cell_value_to_number(divisor)
    # Excel's result has the sign of the divisor, Decimal's that of the dividend.
    return (dividend % modulus + modulus) % modulus


def _evaluate_excel_round_function(number: RawValue, places: RawValue) -> Decimal:
    value = drop_division_error(_coerce_cell_value_to_number(number))
    decimal_places = int(_coerce_cell_value_to_number(places))
    return value.quantize(Decimal(1).scaleb(-decimal_places), ROUND_HALF_UP)


# By name and number of arguments.
SCALAR_FUNCTIONS: dict[tuple[str, int], Callable[..., RawValue]] = {
    ("(", 1): lambda value: value,
    ("&", 2): lambda left, right: _coerce_cell_value_to_text(left) + _coerce_cell_value_to_text(right),
    ("MID", 3): _evaluate_excel_mid_function,
    ("MOD", 2): _evaluate_excel_mod_function,
    ("ROUND", 2): _evaluate_excel_round_function,
    ("N", 1): lambda value: Decimal(0) if isinstance(value, str) else _coerce_cell_value_to_number(value),
    ("LEN", 1): lambda text: Decimal(len(_coerce_cell_value_to_text(text))),
}
RANGE_FUNCTIONS: dict[str, Callable[[Iterator[RawValue]], RawValue]] = {
    "SUM": lambda values: sum((value for value in values if isinstance(value, Decimal)), Decimal(0)),
    "MIN": lambda values: min((value for value in values if isinstance(value, Decimal)), default=Decimal(0)),
    "MAX": lambda values: max((value for value in values if isinstance(value, Decimal)), default=Decimal(0)),
    "COUNT": lambda values: Decimal(sum(isinstance(value, Decimal) for value in values)),
    "COUNTA": lambda values: Decimal(sum(value is not None for value in values)),
}


CompiledExpression = Callable[[int], RawValue]  # returns the value of the formula when it is copied `down` rows lower


def _raise_formula_not_computable(_down: int) -> RawValue:
    raise NoResultError


class _FormulaCompiler:
    """A compiler from parsed formulas to closures, so that thousands of copies need only one parse."""

    def __init__(self, row: int, reader: CellReader) -> None:
        self.row = row
        self.reader = reader
        self.knows_all_calls = True

    def compile(self, node: Any) -> CompiledExpression:
        if isinstance(node, CellReference):
            read_cell = self.reader.read_one
            top, left, bottom, right = node.area
            top_moves, bottom_moves = node.moving
            if (top, left, top_moves) != (bottom, right, bottom_moves):  # a range, where one cell is needed
                return _raise_formula_not_computable
            rows_per_copy = 1 if top_moves else 0  # A$1 stays in its row; A1 moves down with the formula
            return lambda down: read_cell(node.sheet, top + down * rows_per_copy, left)

        if isinstance(node, FormulaCall):
            return self.compile_call(node.name, node.arguments)
        return lambda _down: node

    def compile_range_argument(self, node: Any) -> Callable[[int], Iterator[RawValue]]:
        if not isinstance(node, CellReference):
            evaluate = self.compile(node)
            return lambda down: iter([_coerce_cell_value_to_number(evaluate(down))])

        @lru_cache(maxsize=1)  # a table's formula stays in its place while the inputs change
        def locate_area(down: int) -> Area:
            top_moves, bottom_moves = node.moving
            top, bottom = sorted((node.area.top + down * top_moves, node.area.bottom + down * bottom_moves))
            return Area(top, node.area.left, bottom, node.area.right)

        return lambda down: self.reader.read_all(node.sheet, locate_area(down))

    def compile_call(self, name: str, arguments: list[Any]) -> CompiledExpression:
        if name in RANGE_FUNCTIONS:
            range_readers = [self.compile_range_argument(argument) for argument in arguments]
            return lambda down: RANGE_FUNCTIONS[name](
                value for read_range in range_readers for value in read_range(down)
            )

        operands = [self.compile(argument) for argument in arguments]
        if name in COMPARISONS or name in ARITHMETIC:
            return _compile_operator(name, *operands)

        signature = (name, len(operands))
        if function := SCALAR_FUNCTIONS.get(signature):
            return lambda down: function(*[operand(down) for operand in operands])
        if signature == ("IF", 3):
            return _compile_excel_if_function(*operands)
        if signature == ("ROW", 0):
            return lambda down: Decimal(self.row + down)

        self.knows_all_calls = False
        return _raise_formula_not_computable


def _compile_operator(sign: str, left: CompiledExpression, right: CompiledExpression) -> CompiledExpression:
    if sign in COMPARISONS:
        return lambda down: _evaluate_formula_comparison(sign, left(down), right(down))

    calculate = ARITHMETIC[sign]
    return lambda down: Decimal(
        calculate(_coerce_cell_value_to_number(left(down)), _coerce_cell_value_to_number(right(down)))
    )


def _compile_excel_if_function(
    condition: CompiledExpression, if_true: CompiledExpression, if_false: CompiledExpression
) -> CompiledExpression:
    def evaluate_excel_if_function(down: int) -> RawValue:
        condition_value = condition(down)
        if isinstance(condition_value, str):
            raise NoResultError
        return if_true(down) if condition_value else if_false(down)

    return evaluate_excel_if_function


def is_formula_understood(formula: str, reader: CellReader) -> bool:
    """Return whether a formula is within the grammar, and calls only known functions with the right arguments.

    Examples
    --------
    >>> is_formula_understood("ROUND(5%,2)", None), is_formula_understood("ROUND(5%)", None)
    (True, False)

    """
    parser = _FormulaParser(formula)
    compiler = _FormulaCompiler(1, reader)
    try:
        compiler.compile(parser.parse_expression())
    except NoResultError, RecursionError:
        return False
    return compiler.knows_all_calls and not parser.tokens


def compile_formula(formula: str, row: int, reader: CellReader) -> Callable[[int], str | Decimal | bool]:
    """Compile a row's formula into a function that returns its result when copied a number of rows down.

    The function raises `NoResultError` if the formula is left to the spreadsheet.

    Examples
    --------
    >>> from types import SimpleNamespace
    >>> ages = SimpleNamespace(read_one=lambda sheet, row, column: {4: Decimal(91), 5: Decimal(80)}[row])
    >>> allowance = compile_formula('IF(F4="","",IF(F4>=90,200,100))', 4, ages)
    >>> allowance(0), allowance(1)
    (Decimal('200'), Decimal('100'))

    """
    parser = _FormulaParser(formula)
    evaluate: CompiledExpression = _raise_formula_not_computable
    with suppress(NoResultError, RecursionError):
        tree = parser.parse_expression()
        if not parser.tokens:  # with any left over, the formula is outside the grammar
            evaluate = _FormulaCompiler(row, reader).compile(tree)

    def evaluate_formula_at_row_offset(down: int) -> str | Decimal | bool:
        try:
            result = evaluate(down)
        except (ArithmeticError, RecursionError) as error:
            raise NoResultError from error
        return Decimal(0) if result is None else result

    return evaluate_formula_at_row_offset
