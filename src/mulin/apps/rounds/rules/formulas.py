"""A column's formula, as it is typed and as it is stored.

The stored form names columns by key, as in `{^}+{q1}-{q2}`, so renaming or moving a column changes no result.
"""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from graphlib import CycleError, TopologicalSorter
from itertools import accumulate, pairwise

from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.rounds.rules.column_types import NUMBER_TYPES, YES_NO
from mulin.apps.rounds.rules.columns import Column, translate_wording
from mulin.apps.rounds.rules.row_reader import RowReader
from mulin.core.questions import ONE
from mulin.core.refusals import Refusal, catch_refusal, require
from mulin.engines.workbook.formulas import is_formula_understood

LONGEST_FORMULA = 200
DEEPEST_NESTING = 10
PREVIOUS = "^"  # in place of a key: the formula's own column, one row up
PREVIOUS_NAME = gettext_noop("上一行")
FUNCTIONS = ("SUM", "ROUND", "IF", "MIN", "MAX")
LIST_FUNCTIONS = ("SUM(", "MIN(", "MAX(")
EMPTY_TEXT = '""'

_COMPARED_TYPES = (ONE, YES_NO)  # a formula may ask which option a cell holds
_EQUALITY_SIGNS = ("=", "<>")
_SHORTEST_RANGE = 3
_PLAIN_SIGNS = str.maketrans(
    {"×": "*", "÷": "/", "−": "-", "≤": "<=", "≥": ">=", "≠": "<>", "“": '"', "”": '"', "【": "[", "】": "]"}
)
_TEXT = r'"(?:[^"]|"")*"'
_STORED_PART = re.compile(rf"{_TEXT}|\{{[^}}]+\}}|[A-Z]+\(|[0-9.]+|<>|<=|>=|.")
_TYPED_PART = re.compile(
    rf"{_TEXT}|(?:{'|'.join(FUNCTIONS)}) ?\(|[0-9]*\.?[0-9]+(?![\w.])|<>|<=|>=|[-+*/%(),:<>=]", re.IGNORECASE
)
_WORD = re.compile(r"\[[^]]*\]|[\w.]+|.")


def split_formula(formula: str) -> list[str]:
    """Return the references, numbers, texts, functions and signs of a stored formula."""
    return _STORED_PART.findall(formula)


def build_reference(key: str) -> str:
    """Return how a stored formula names a column."""
    return f"{{{key}}}"


def read_key(part: str) -> str:
    """Return the key that a part of a stored formula names, or ""."""
    return part[1:-1] if part.startswith("{") else ""


def _quote(text: str) -> str:
    return '"' + text.replace('"', '""') + '"'


def list_input_keys(column: Column) -> list[str]:
    """Return the other columns that a formula reads, each once."""
    keys = dict.fromkeys(map(read_key, split_formula(column.formula)))
    return [key for key in keys if key not in {"", PREVIOUS}]


def is_running(column: Column) -> bool:
    """Return whether a formula builds on the row above, as a balance does."""
    return build_reference(PREVIOUS) in split_formula(column.formula)


def can_be_input(column: Column) -> bool:
    """Return whether a formula may read a column; the roll changes by itself, so it never reads that."""
    return column.kind in {*NUMBER_TYPES, *_COMPARED_TYPES} and not column.fact


def translate_for_evaluator(column: Column) -> str:
    """Return a formula with the cell references of a `RowReader`: the inputs in order, then the row above."""
    keys = [*list_input_keys(column), PREVIOUS]
    cells = {build_reference(key): f"A{number}" for number, key in enumerate(keys, 1)}
    return " ".join(cells.get(part, part) for part in split_formula(column.formula))


def _normalize(text: str) -> str:
    return " ".join(unicodedata.normalize("NFKC", text).translate(_PLAIN_SIGNS).split())


def _map_names(columns: Sequence[Column]) -> dict[str, str]:
    """Return the keys by all that may be typed for them. Brackets tell a column from a number or 上一行."""
    keys = {_normalize(column.title): column.key for column in columns}
    keys |= {_normalize(column.label): column.key for column in columns}
    keys |= {f"[{name}]": key for name, key in keys.items()}
    keys |= {PREVIOUS_NAME: PREVIOUS, translate_wording(PREVIOUS_NAME): PREVIOUS}
    return {name.lower(): key for name, key in keys.items() if name}


def _starts_with_name(text: str, name: str) -> bool:
    is_cut_short = name[-1].isalnum() and text[len(name) : len(name) + 1].isalnum()
    return text[: len(name)].lower() == name and not is_cut_short


def _read_typed_parts(text: str, keys_by_name: Mapping[str, str]) -> Iterator[str]:
    """Yield the stored form of each part. The longest reading wins, since a name may hold digits and signs."""
    while text := text.lstrip():
        name = max((name for name in keys_by_name if _starts_with_name(text, name)), key=len, default="")
        match = _TYPED_PART.match(text)
        part = match[0] if match else ""
        if len(name) > len(part):
            yield build_reference(keys_by_name[name])
        elif part.startswith('"'):
            yield part
        elif part:
            yield re.sub(r"^\.", "0.", part.upper().replace(" ", ""))
        else:
            raise Refusal(_explain_unknown_word(text))
        text = text[max(len(name), len(part)) :]


def _explain_unknown_word(text: str) -> str:
    word = _WORD.findall(text)[0]
    if word.isascii() and word.isalpha() and text.removeprefix(word).startswith("("):
        message = _("不支持函数 %(name)s。可用：%(functions)s。")
        return message % {"name": word, "functions": _("、").join(FUNCTIONS)}
    if len(word) == 1 and not word.isalnum():
        return _("公式中不能使用“%(sign)s”。") % {"sign": word}
    return _("表中没有“%(name)s”这一列。") % {"name": word}


def _list_number_keys(column: Column, columns: Sequence[Column]) -> list[str]:
    others = [other for other in columns if other.key != column.key]
    return [other.key for other in others if other.kind in NUMBER_TYPES and not other.fact]


def _expand_ranges(parts: Sequence[str], number_keys: Sequence[str]) -> list[str]:
    """Write 1月:12月 out as the columns of numbers that stand there now."""
    expanded = list(parts)
    while ":" in expanded:
        position = expanded.index(":")
        ends = [read_key(part) for part in expanded[position - 1 : position + 2 : 2]]
        is_range = len(ends) > 1 and set(ends) <= set(number_keys)
        is_argument = is_range and is_listed_argument(expanded, position - 1, position + 1)
        require(is_argument, _("冒号只能用于 SUM、MIN、MAX，两边须为其他数字或金额列，如 SUM(1月:12月)。"))

        first, last = sorted(map(number_keys.index, ends))
        references = ",".join(map(build_reference, number_keys[first : last + 1]))
        expanded[position - 1 : position + 2] = split_formula(references)
    return expanded


def find_enclosing_call(parts: Sequence[str], position: int) -> str:
    """Return the function, with its bracket, or the plain bracket in which a part stands, or ""."""
    calls = [""]
    for part in parts[:position]:
        if part.endswith("("):
            calls.append(part)
        elif part == ")" and len(calls) > 1:
            calls.pop()
    return calls[-1]


def is_listed_argument(parts: Sequence[str], first: int, last: int) -> bool:
    """Return whether the parts from one position to another are a whole argument of SUM, MIN or MAX."""
    if find_enclosing_call(parts, first) not in LIST_FUNCTIONS:
        return False
    return parts[first - 1] in {",", *LIST_FUNCTIONS} and "".join(parts[last + 1 : last + 2]) in {",", ")"}


def _spell_options(parts: Sequence[str], columns: Sequence[Column]) -> list[str]:
    """Give the compared options their stored spelling, which may have full-width signs or be in Chinese."""
    options_by_key = {column.key: column.options for column in columns}
    spelled = list(parts)
    for position, part in enumerate(parts[:-2]):
        options = options_by_key.get(read_key(part), ())
        texts = {_quote(_normalize(name)): option for option in options for name in (option, translate_wording(option))}
        if option := texts.get(parts[position + 2]):
            spelled[position + 2] = _quote(option)
    return spelled


def parse_formula(typed: str, column: Column, columns: Sequence[Column]) -> str:
    """Return the stored form of what was typed for a column among a table's `columns`, or raise `Refusal`."""
    require(len(typed) <= LONGEST_FORMULA, _("公式最多 %(n)s 个字。可先在另一列算出一部分。") % {"n": LONGEST_FORMULA})
    return _parse_text(typed, column, columns)


def _parse_text(typed: str, column: Column, columns: Sequence[Column]) -> str:
    names = _map_names([*(other for other in columns if other.key != column.key), column])
    parts = list(_read_typed_parts(_normalize(typed).removeprefix("="), names))
    return join_formula(_spell_options(parts, columns), column, columns)


def join_formula(parts: Sequence[str], column: Column, columns: Sequence[Column]) -> str:
    """Return the stored formula that some parts make, or raise `Refusal`."""
    require(parts, _("请填写公式。"))
    parts = _expand_ranges(parts, _list_number_keys(column, columns))
    require(len(parts) <= LONGEST_FORMULA, _("公式用到的列太多。可先在另一列算出一部分。"))

    depths = list(accumulate(part.endswith("(") - (part == ")") for part in parts))
    require(min(depths) >= 0 and depths[-1] == 0, _("公式的括号不成对。"))
    require(max(depths) <= DEEPEST_NESTING, _("公式的括号最多 %(n)s 层。") % {"n": DEEPEST_NESTING})

    changed = replace(column, formula="".join(parts))
    keeps_parts_apart = split_formula(changed.formula) == parts  # "1 2" must not become 12
    is_understood = keeps_parts_apart and is_formula_understood(translate_for_evaluator(changed), RowReader())
    require(is_understood, _("公式不完整，请检查运算符号和逗号。如：天数*标准、ROUND(金额,0)、IF(天数>20,100,0)。"))

    require_sound_formulas([changed, *(other for other in columns if other.key != column.key)])
    return changed.formula


def _require_readable_inputs(column: Column, columns_by_key: Mapping[str, Column]) -> None:
    parts = split_formula(column.formula)
    option_positions = set()
    for position, part in enumerate(parts):
        key = read_key(part)
        if key in {"", PREVIOUS}:
            is_stray_text = part.startswith('"') and part != EMPTY_TEXT and position not in option_positions
            require(not is_stray_text, _('公式只算数字，文字只能跟在选项列之后比较，如 IF(类别="低保",200,100)。'))
            continue

        require(key in columns_by_key, _("“%(column)s”的公式用到的列已删除，请先恢复该列。") % {"column": column.title})
        source = columns_by_key[key]
        names = {"column": column.title, "name": source.title}
        message = _("“%(column)s”的公式用到“%(name)s”，该列须为数字、金额或单选的选项，且不是档案信息。")
        require(can_be_input(source), message % names)
        if source.kind in _COMPARED_TYPES:
            _require_compared_option(parts[position + 1 : position + 3], source, column)
            option_positions.add(position + 2)


def _require_compared_option(following: Sequence[str], source: Column, column: Column) -> None:
    sign, text = [*following, "", ""][:2]
    names = {"column": column.title, "name": source.title, "option": "".join(source.options[:1]), "text": text[1:-1]}
    message = _('“%(column)s”的公式用到选项列“%(name)s”，只能比较，如 IF(%(name)s="%(option)s",1,0)。')
    require(sign in _EQUALITY_SIGNS and text.startswith('"'), message % names)

    message = _("“%(column)s”的公式用到“%(text)s”，但“%(name)s”没有这个选项。")
    require(text in {EMPTY_TEXT, *map(_quote, source.options)}, message % names)


def order_formula_columns(columns: Sequence[Column]) -> list[Column]:
    """Return the computed columns, each after those that it reads, or refuse a circle."""
    computed = {column.key: column for column in columns if column.formula}
    sorter = TopologicalSorter({key: list_input_keys(column) for key, column in computed.items()})
    try:
        return [computed[key] for key in sorter.static_order() if key in computed]
    except CycleError as error:
        circle = " → ".join(computed[key].title for key in reversed(error.args[1]))
        message = _("公式不能循环引用：%(circle)s。要用本列上一行的数，请写“上一行”。")
        raise Refusal(message % {"circle": circle}) from error


def require_sound_formulas(columns: Sequence[Column]) -> None:
    """Refuse a table's columns if a formula lacks an input, cannot read one, or leads back to itself."""
    columns_by_key = {column.key: column for column in columns}
    for column in order_formula_columns(columns):
        require(column.kind in NUMBER_TYPES and not column.fact, _("只有数字和金额列可以用公式。"))
        _require_readable_inputs(column, columns_by_key)


def require_unused_column(column: Column, columns: Sequence[Column]) -> None:
    """Refuse to delete a column that a formula reads."""
    users = _("、").join(other.title for other in columns if column.key in list_input_keys(other))
    message = _("“%(column)s”的公式用到“%(name)s”，不能删除。请先修改公式，或隐藏此列。")
    require(not users, message % {"column": users, "name": column.title})


def rename_compared_options(column: Column, key: str, moves: Mapping[str, str]) -> Column:
    """Return a column whose formula follows the renamed options of the column with this key."""
    new_texts = {_quote(old): _quote(new) for old, new in moves.items() if new}
    parts = split_formula(column.formula)
    for position, part in enumerate(parts[:-2]):
        if read_key(part) == key:
            parts[position + 2] = new_texts.get(parts[position + 2], parts[position + 2])
    return replace(column, formula="".join(parts))


def _collapse_ranges(parts: Sequence[str], number_keys: Sequence[str]) -> Iterator[str]:
    """Yield a formula's parts, with listed neighbours as a range."""
    next_references = dict(pairwise(map(build_reference, number_keys)))
    position = 0
    while position < len(parts):
        last = position
        while list(parts[last + 1 : last + 3]) == [",", next_references.get(parts[last])]:
            last += 2

        is_long = (last - position) // 2 + 1 >= _SHORTEST_RANGE
        if is_long and is_listed_argument(parts, position, last):
            yield from (parts[position], ":")
            position = last
        yield parts[position]
        position += 1


def format_formula(column: Column, columns: Sequence[Column]) -> str:
    """Return a formula as it would be typed, such as =天数*标准, or "" if the column has none."""
    if not column.formula:
        return ""
    parts = list(_collapse_ranges(split_formula(column.formula), _list_number_keys(column, columns)))

    def spell(pattern: str) -> str:
        names = {build_reference(other.key): pattern % other.title for other in columns}
        names[build_reference(PREVIOUS)] = translate_wording(PREVIOUS_NAME)
        return "=" + "".join(names.get(part, part) for part in parts)

    with catch_refusal():
        if _parse_text(spell("%s"), column, columns) == column.formula:
            return spell("%s")
    return spell("[%s]")
