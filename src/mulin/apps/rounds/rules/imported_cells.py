"""The cells of an imported column: which type they suggest, and what a table keeps of each."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from django.utils.translation import gettext as _

from mulin.apps.rounds.rules.answer_parsing import LONGEST_ANSWER, asks_for_birth, parse_answer
from mulin.apps.rounds.rules.cell_extras import is_uncomputed, round_figure
from mulin.apps.rounds.rules.column_types import (
    CHOICE_TYPES,
    DATE,
    MONEY,
    OPTIONS_BY_MARK,
    PERSON,
    TICKS,
    YES_NO,
    YES_NO_OPTIONS,
)
from mulin.apps.rounds.rules.columns import DECLINED_OR_UNSURE, Column
from mulin.apps.rounds.rules.option_lists import SEPARATOR, find_spelled_out_options, split_options
from mulin.apps.rounds.rules.secret_numbers import is_masked_secret, mask_secret
from mulin.apps.rounds.rules.typed_texts import explain_refused_value, mask_secret_numbers
from mulin.apps.rounds.rules.yearless_days import YearSpan, complete_days
from mulin.core.parsing.days import parse_month_and_day
from mulin.core.people.rules.forbidden_topics import find_forbidden_topic
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.questions import MANY, MOST_OPTIONS, NUMBER, ONE, TEXT
from mulin.core.refusals import Refusal, require
from mulin.core.spreadsheet import SheetCell
from mulin.core.spreadsheet.import_field import EMPTY_WORDS

MOST_ROWS = 5000
LONGEST_ROW_LABEL = 120
_SAMPLE_SIZE = 100  # cells from which a type is proposed
_KEPT_DECIMALS = {MONEY: 2, NUMBER: 4}
_CODE = re.compile(r"0\d+|\d{8,}")  # as a number it would lose its zeros, or be summed although it is a telephone
_YEAR_AND_MONTH = re.compile(r"(?:19|20)\d\d\.(?:0?[1-9]|1[0-2])")
_DOTTED_DAY = re.compile(r"(?:[1-9]|1[0-2])\.[1-3]?\d")
_CONTROL_CHARACTER = re.compile(r"[\x00-\x1f\x7f]")
_FIRST_WORD = re.compile(r"[\w·#-]+")
_TWO_DECIMALS = re.compile(r".*\.\d\d")
_YUAN = re.compile("[¥￥]|(?<![单万千亿])元")
_OTHER_MEASURE = re.compile("[万千亿]元|面积|[㎡亩率%]|平方|比例|系数|[数量长]$")
_QUANTITY = re.compile(r"(-?[\d,.]+) ?([^\W\da-zA-Z十百千万亿多余半]{1,3}|kg|[㎡%])")  # 2袋, but not 2万
_STAND_IN = re.compile(r"\D{1,3}")  # 免, 未交
_TIME_OF_DAY = re.compile(r"(?<![\d:])(?!0?0:00)\d\d?[:：]\d\d|[午晚点]")


def require_row_count(count: int) -> None:
    """Refuse more rows than a table can have."""
    require(count <= MOST_ROWS, _("每张登记表最多 %(n)s 行，请拆分后再导入。") % {"n": MOST_ROWS})


def _put_on_one_line(text: str) -> str:
    return collapse_whitespace(_CONTROL_CHARACTER.sub(" ", text))


def clean_cell_text(text: str) -> str:
    """Return a cell's text on one line, with identity and card numbers masked."""
    return mask_secret_numbers(_put_on_one_line(text))


def clean_row_label(text: str) -> str:
    """Return a written name or door without a bare forbidden topic after it, as in 老周（基督教徒）."""
    label = clean_cell_text(text)[:LONGEST_ROW_LABEL]
    if explain_refused_value(label):
        return ""

    first_word = _FIRST_WORD.match(label)
    if first_word and explain_refused_value(label[first_word.end() :]) and not find_forbidden_topic(first_word[0]):
        return first_word[0]
    return label


def show_value(column: Column, value: str) -> str:
    """Return a value as its cell shows it: of a secret one only the ending."""
    is_hidden = column.secret and value not in {"", *DECLINED_OR_UNSURE} and not is_masked_secret(value)
    return mask_secret(value) if is_hidden else value


def _parse_fitting_value(column: Column, text: str) -> str | None:
    """Return a text as its column stores it, or None if it does not fit the column's type."""
    if column.kind in {TEXT, PERSON} or text in column.options or text in DECLINED_OR_UNSURE:
        return text

    if OPTIONS_BY_MARK.get(text) in column.options:
        return OPTIONS_BY_MARK[text]

    # A typed 2 means the second option, but a file's 2 does not.
    if column.kind in CHOICE_TYPES:
        options = find_spelled_out_options(text, column.options) if column.kind == MANY else None
        return SEPARATOR.join(options) if options else None

    try:
        return parse_answer(column, text)
    except Refusal:
        return None


def sample_texts(cells: Sequence[SheetCell]) -> list[str]:
    """Return some texts from all over a column, without those that stand for nothing."""
    texts = [cell.text for cell in cells if cell.text and cell.text.lower() not in EMPTY_WORDS]
    return texts[:: len(texts) // _SAMPLE_SIZE + 1]


def is_true_of_most(texts: Sequence[str], test: Callable[[str], object]) -> bool:
    """Return whether more than half of some texts pass a test."""
    return 2 * sum(bool(test(text)) for text in texts) > len(texts)


def _fits_type(texts: Sequence[str], kind: str) -> bool:
    column = Column("", kind, "")
    return is_true_of_most(texts, lambda text: any(map(str.isdecimal, text)) and _read_text(column, text).fits)


def _are_days(heading: str, texts: Sequence[str]) -> bool:
    """Return whether most texts are days; 3.5 or 3-5 is one only if its heading says so."""
    column = Column("", DATE, heading)

    def is_day(text: str) -> bool:
        if parse_month_and_day(text):
            return ("月" in text or "日期" in heading) and not asks_for_birth(column)
        return _fits_type([text], DATE)

    return is_true_of_most(texts, is_day)


def _split_off_unit(texts: Collection[str]) -> tuple[str, dict[str, str]]:
    """Return a column's unit and the figure of each text that has it; figures in several units do not add up."""
    matches = list(filter(None, map(_QUANTITY.fullmatch, texts)))
    units = {match[2] for match in matches}
    return (units.pop(), {match[0]: match[1] for match in matches}) if len(units) == 1 else ("", {})


def _omit_stand_ins(texts: Sequence[str]) -> list[str]:
    """Return texts without a word or two that stand for a missing figure, since most may not have paid yet."""
    words = set(filter(_STAND_IN.fullmatch, texts))
    others = [text for text in texts if text not in words]
    return others if len(words) <= min(2, len(others)) else list(texts)


def _may_be_dotted_dates(texts: Sequence[str]) -> bool:
    """Return whether figures may be months such as 1950.10 or days such as 3.20, whose last zero a number drops."""
    are_days = is_true_of_most(texts, _DOTTED_DAY.fullmatch)
    has_table_day = any(text.endswith((".10", ".20", ".30")) for text in texts)
    return (are_days and has_table_day) or is_true_of_most(texts, _YEAR_AND_MONTH.fullmatch)


def propose_type(heading: str, cells: Sequence[SheetCell]) -> str:
    """Return the type that a column's values suggest; it is text where another would lose or shut out something."""
    cells = [cell._replace(text="0") if is_uncomputed(cell) else cell for cell in cells]
    texts = _omit_stand_ins(sample_texts(cells))
    distinct_texts = {cell.text for cell in cells} - {"", *DECLINED_OR_UNSURE}
    if distinct_texts and distinct_texts <= {*YES_NO_OPTIONS, *OPTIONS_BY_MARK}:
        return YES_NO
    if _are_days(heading, texts):
        return TEXT if any(map(_TIME_OF_DAY.search, distinct_texts)) else DATE
    if any(map(_CODE.fullmatch, distinct_texts)):
        return TEXT

    names_yuan = any(map(_YUAN.search, {heading, *texts, *(cell.format for cell in cells)}))
    has_cents = all(map(_TWO_DECIMALS.fullmatch, texts)) and any(text.endswith(".00") for text in texts)
    shows_cents = {cell.extras.decimals for cell in cells if cell.text[-1:].isdecimal()} == {_KEPT_DECIMALS[MONEY]}
    is_amount = (shows_cents or "金额" in heading) and not _OTHER_MEASURE.search(heading)
    if (names_yuan or has_cents or is_amount) and (_fits_type(texts, MONEY) or not distinct_texts):
        return MONEY

    unit, figures = _split_off_unit(distinct_texts)
    if heading.endswith((f"（{unit}）", f"({unit})")):
        texts = [figures.get(text, text) for text in texts]
    if _fits_type(texts, NUMBER):
        return TEXT if _may_be_dotted_dates(texts) else NUMBER
    return TEXT


def list_options(kind: str, cells: Sequence[SheetCell]) -> tuple[str, ...]:
    """Return the options of a new column: its commonest values."""
    if kind not in {ONE, MANY}:
        return ()

    marks = OPTIONS_BY_MARK if any(cell.text in TICKS for cell in cells) else {}  # an X alone may be a size
    counts = Counter[str]()
    for written_text, count in Counter(cell.text for cell in cells).items():
        text = OPTIONS_BY_MARK[written_text] if written_text in marks else clean_cell_text(written_text)
        if text and text not in DECLINED_OR_UNSURE and not find_forbidden_topic(text):
            counts.update(dict.fromkeys(split_options(text) if kind == MANY else [text], count))
    return tuple(option for option, _count in counts.most_common(MOST_OPTIONS))


class _Reading(NamedTuple):
    value: str
    fits: bool = True
    warning: str = ""


def _read_secret_text(written_text: str) -> _Reading:
    text = _put_on_one_line(written_text)
    if is_masked_secret(text):
        return _Reading("", warning=_("只有尾号，不导入。"))
    if reason := explain_refused_value(text):
        return _Reading("", warning=_("不导入。%(reason)s") % {"reason": reason})
    return _Reading(text)


def _read_text(column: Column, written_text: str) -> _Reading:
    if column.secret:
        return _read_secret_text(written_text)

    text = clean_cell_text(written_text)
    if not text:
        return _Reading("")

    rounded_text = round_figure(text, _KEPT_DECIMALS.get(column.kind))
    if rounded_text != text and (value := _parse_fitting_value(column, rounded_text)):
        return _Reading(value, warning=_("已四舍五入到 %(n)s 位小数。") % {"n": _KEPT_DECIMALS[column.kind]})

    value = _parse_fitting_value(column, text)
    is_free_text = value is None or column.kind in {TEXT, PERSON}
    if is_free_text and (reason := explain_refused_value(text)):
        return _Reading("", warning=_("不导入。%(reason)s") % {"reason": reason})

    was_masked = text.count("*") > written_text.count("*")
    return _Reading(value or text, fits=value is not None, warning=_("证件号或卡号已遮盖。") if was_masked else "")


def _read_texts(column: Column, texts: Collection[str], span: YearSpan | None) -> dict[str, _Reading]:
    readings = {text: _read_text(column, text) for text in texts}
    if column.kind == DATE and span and not asks_for_birth(column):
        warning = _("未写年份，按 %(span)s读取。可在上方修改。") % {"span": span.label}
        readings |= {text: _Reading(str(day), warning=warning) for text, day in complete_days(texts, span).items()}

    if column.kind == NUMBER:
        unit, figures = _split_off_unit(texts)
        for text, figure in figures.items():
            if not readings[text].fits and (value := _parse_fitting_value(column, figure)):
                readings[text] = _Reading(value, warning=_("只保留数字，已去掉“%(unit)s”。") % {"unit": unit})
    return readings


@dataclass
class ColumnValues:
    """What a table keeps of a column, a value for each row. `misfits` are kept as typed; `warnings` name lines."""

    values: list[str] = field(default_factory=list)
    misfits: Counter[str] = field(default_factory=Counter)
    warnings: dict[str, list[int]] = field(default_factory=dict)
    overlong_lines: list[int] = field(default_factory=list)


def read_column(
    column: Column, cells: Sequence[SheetCell], line_numbers: Sequence[int], span: YearSpan | None = None
) -> ColumnValues:
    """Read a file's cells as the answers in a column; days without a year fall into `span`."""
    readings = _read_texts(column, {cell.text for cell in cells}, span)

    content = ColumnValues()
    counted_merges = set()
    for line_number, cell in zip(line_numbers, cells, strict=True):
        reading = readings[cell.text]
        if cell.group in counted_merges:
            reading = _Reading("", warning=_("合并单元格的数值只计入第一行。"))
        elif cell.group and column.kind in {NUMBER, MONEY}:
            counted_merges.add(cell.group)

        content.values.append(reading.value)
        if not reading.fits:
            content.misfits[reading.value] += 1
        if warning := reading.warning or cell.fault:
            if column.secret and not reading.warning:  # a fault would quote the number
                warning = _("号码已损坏或带删除线，请对照原件核对。")
            content.warnings.setdefault(warning, []).append(line_number)
        if len(reading.value) > LONGEST_ANSWER:
            content.overlong_lines.append(line_number)
    return content
