"""The import step that asks for the unit of each money or area column.

A unit is preselected only from clear evidence: the column's head, a line above the list, a note below it, a column of
units, or the cells' number format. Evidence that conflicts leaves the question open.

A hint is something that may or may not be a unit. It is quoted in an open question, but never preselects an answer or
overrules clear evidence.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, field, replace
from fractions import Fraction
from functools import lru_cache

from django.utils.translation import gettext as _

from mulin.core import parsing
from mulin.core.imports.quantities import AREA, MONEY, Measure, format_measurement_unit_key, list_quantity_columns
from mulin.core.imports.questions import ImportDraft, ImportQuestion
from mulin.core.spreadsheet import Sheet, SheetRow
from mulin.core.spreadsheet.vocabulary import normalize_heading

YUAN = "元"
BY_ROW = "rows"
SEND_BACK = "none"
COMMON_UNITS = {MONEY.name: ("元", "万元"), AREA.name: ("平方米", "亩")}
SMALL = 100  # a bare figure below this, among sums in 万, is hardly yuan
LONGEST_TEXT = 5000
QUOTE_CONTEXT_LENGTH = 16
MOST_QUOTES = 4
_MAX_QUOTED_LENGTH = 20  # of a cell's text
_UNIT_HEADS = {"单位", "计量单位", "金额单位", "货币单位", "价值单位", "租金单位", "原值单位", "面积单位", "unit"}
# The name of a unit, supported or not: 元, 万元, 美元, a bare 万; 平方米, 亩, m².
_UNIT_WORD = {
    MONEY.name: re.compile(r"(?:[百十]?万|[百千亿美港]|)[元圆]|[万千亿](?![\u4e00-\u9fff㎡m])"),
    AREA.name: re.compile(r"万?(?:平方公里|平方米|平米|平方|亩|公顷|㎡|(?<![a-z])[mM][2²])"),
}
# What may stand around a unit that is stated on its own, as in （万元）, 单位：元 or 以万元计.
_BOUNDARY_BEFORE_UNIT = re.compile(r"(?:^|[\s(（\[【:：、,，;；/／以按为是表]|单位|人民币)$")
_BOUNDARY_AFTER_UNIT = re.compile(r"$|[\s)）\]】、,，;；。./／计为填]|人民币")
_FIGURE_BEFORE = re.compile(r"(?:\d ?|[一二两三四五六七八九十百])$")
_UNIT_LINE = re.compile(r"[(（]?(?:金额|面积)?单位[:：(（]")  # the start of 金额单位：万元
_STRAY_UNIT = re.compile(r"(?:.{0,6}(?:单位|金额|[以按])[为是:： ]?)?[万千亿]元计?。?")  # a whole cell such as 以万元计
_PER_AREA_OR_PERIOD = re.compile(r"[/／]\s*(?:[亩月季天日㎡m]|平|半年)")
_HAS_FIGURE = re.compile(r"[1-9１-９一二两三四五六七八九十壹贰叁肆伍陆柒捌玖]|^0")
# Any sign of a unit in a figure's own cell: 3万, 5w, 2亩.
_OWN_UNIT = {
    MONEY.name: re.compile(r"[元圆块万萬千仟亿角毛]|\d[wk]|yuan|rmb", re.IGNORECASE),
    AREA.name: re.compile(r"[亩分平㎡顷]|m|ha", re.IGNORECASE),
}


@dataclass
class UnitEvidence:
    """The clues in a spreadsheet about one column's unit of measurement.

    `column_statements` has a sentence for each unit that is stated for the whole column; `is_in_heading` is set if
    its heading states one. `units_by_line` has the units stated for single rows, and `row_statements` a sentence
    for each of those.
    `hints` are sentences about what may or may not be a unit. `is_contradicted` is set if cells disagree.
    """

    column_statements: dict[str, str] = field(default_factory=dict)
    units_by_line: dict[int, str] = field(default_factory=dict)
    row_statements: dict[str, str] = field(default_factory=dict)
    hints: list[str] = field(default_factory=list)
    is_in_heading: bool = False
    is_contradicted: bool = False

    def get_row_unit(self, line: int, answer: str) -> str:
        """Return the unit of a row's bare figure that follows from the answer; "" if none does."""
        if answer != BY_ROW:
            return "" if answer == SEND_BACK else answer
        column_unit = next(iter(self.column_statements)) if len(self.column_statements) == 1 else ""
        return self.units_by_line.get(line, column_unit)


def _normalize_measurement_unit(word: str, measure: Measure) -> str:
    """Return the standard name of the unit of measurement that a word means, or "" if it is unsupported."""
    unit = parsing.find_area_unit(word) if measure is AREA else word.rstrip("元圆") + YUAN
    return unit if unit in measure.units else ""


def _quote_match_in_context(text: str, match: re.Match[str]) -> str:
    """Return a match with the text on either side of it, cut at blanks or at the length of a quote."""
    text_before = text[max(match.start() - QUOTE_CONTEXT_LENGTH, 0) : match.start()]
    text_from_match = text[match.start() : match.end() + QUOTE_CONTEXT_LENGTH]
    _earlier_words, _blank, word_before = text_before.rstrip().rpartition(" ")
    word_from_match, _blank, _later_words = text_from_match.partition(" ")
    return word_before + word_from_match


def _stands_alone(text: str, match: re.Match[str], origin: str) -> bool:
    """Return whether a unit is stated on its own, not as part of a longer word or of an amount such as 5万元."""
    before = text[max(match.start() - 3, 0) : match.start()]  # as long as the longest boundary, 人民币
    if _FIGURE_BEFORE.search(before):
        return False

    # In a heading, a unit may follow the column's name directly, as in 原值万元.
    starts_apart = origin == "head" or _BOUNDARY_BEFORE_UNIT.search(before) is not None
    ends_apart = _BOUNDARY_AFTER_UNIT.match(text, match.end()) is not None
    return starts_apart and ends_apart


def _is_rent_rate(text: str, match: re.Match[str], code: str, origin: str) -> bool:
    """Return whether a unit is part of a rate such as 元/亩 or 元/月, and so not the unit of the yearly rent column."""
    return code == "yearly" and origin != "head" and _PER_AREA_OR_PERIOD.match(text, match.end()) is not None


def _collect_measurement_units_from_text(
    text: str, code: str, measure: Measure, origin: str, evidence: UnitEvidence
) -> None:
    """Record the units of measurement that a text names, as statements about a column or as hints.

    `code` is the column's import field. `origin` says where the text stood: in the column's "head", the list's "title",
    the sheet's "name" or a "note".
    """
    templates = {
        "head": _("列名为“%(text)s”。"),
        "title": _("表头注明“%(text)s”。"),
        "name": _("工作表名为“%(text)s”。"),
        "note": _("说明中注明“%(text)s”。"),
    }

    text = text[:LONGEST_TEXT]
    sentences_by_unit = dict[str, str]()
    for match in _UNIT_WORD[measure.name].finditer(text):
        word = match.group()
        unit = _normalize_measurement_unit(word, measure)
        sentence = templates[origin] % {"text": _quote_match_in_context(text, match)}
        stands_alone = _stands_alone(text, match, origin)
        is_rate_or_unsupported = not unit or _is_rent_rate(text, match, code, origin)

        # A supported unit on its own, as in 单位：万元, is a statement.
        if stands_alone and not is_rate_or_unsupported:
            sentences_by_unit.setdefault(unit, sentence)
            continue

        # Money is assumed to be in yuan if the file gives no clue, so weaker signs of another unit are kept as hints:
        # a rate, an unsupported unit (单位：美元), or a multiple within a heading or title (50万元以上项目).
        is_lone_rate_or_unsupported = stands_alone and is_rate_or_unsupported
        is_prominent_multiple = origin in {"head", "title"} and word in {"万元", "千元"}
        if measure is MONEY and (is_lone_rate_or_unsupported or is_prominent_multiple):
            evidence.hints.append(sentence)

    if len(sentences_by_unit) == 1:
        evidence.column_statements = sentences_by_unit | evidence.column_statements  # an earlier sentence is kept
        evidence.is_in_heading |= origin == "head"
    elif sentences_by_unit:  # 单位：元、万元 does not say which column has which
        evidence.hints += sentences_by_unit.values()


@lru_cache(maxsize=256)
def _infer_unit_from_number_format(form: str, measure_name: str) -> str:
    r"""Infer the stored number's unit from a cell's number format, which may display it scaled down.

    For example, `0!.0,"万"` displays a stored 350000 as 35.0万. The display is in 万元, but the stored number is in 元.

    >>> formats = ('0.00"万元"', '0!.0,"万"', '0\\.0000"万元"', '#,##0"元"', "0!.0,")
    >>> [_infer_unit_from_number_format(form, "money") for form in formats]
    ['万元', '元', '元', '元', '元']
    """
    form, _semicolon, _other_sections = form.partition(";")  # the first section is for positive numbers
    if measure_name == AREA.name:
        return parsing.find_area_unit(re.sub(r'["\\]', "", form))

    divisor = 10 ** _count_hidden_digits(form)  # the stored number is divided by this for display
    unit_match = re.search("[万千亿]|元", form)
    if not unit_match:
        # A format that scales without naming a unit is taken to shorten amounts that are stored in yuan.
        return YUAN if divisor > 1 else ""

    # For `0!.0,"万"`, a displayed 1 is worth 10000 yuan and the divisor is 10000, so a stored 1 is worth 1 yuan.
    displayed_unit = _normalize_measurement_unit(unit_match.group(), MONEY)
    yuan_per_stored_one = Fraction(parsing.MONEY_UNITS[displayed_unit], divisor)
    return next((unit for unit, yuan in parsing.MONEY_UNITS.items() if yuan == yuan_per_stored_one), "")


def _count_hidden_digits(number_format: str) -> int:
    """Count the digits by which a number format scales a number down: four for `0!.0000` and for `0!.0,`.

    In Excel, `!.` prints a literal point among the digits of a whole number, so each 0 after it looks like a decimal
    place. Each trailing comma divides the number by 1000.
    """
    hidden_digits = 0
    literal_point = re.search(r'(?:[!\\]\.|"\.")(?P<zeros>0+)', number_format)
    if literal_point:
        hidden_digits += len(literal_point["zeros"])

    trailing_commas = re.search(r"0(?P<commas>,+)(?![#0,])", number_format)
    if trailing_commas:
        hidden_digits += 3 * len(trailing_commas["commas"])
    return hidden_digits


def _describe_cell(head: str, text: str) -> str:
    return _("“%(column)s”列的内容为“%(text)s”。") % {"column": head, "text": text}


def _collect_row_measurement_units(
    draft: ImportDraft, column: int, measure: Measure, bare_lines: Sequence[SheetRow], evidence: UnitEvidence
) -> None:
    """Record each row's unit of measurement, from its number format or from a unit column."""
    heads = draft.sheet.head
    unit_columns = [
        unit_column
        for unit_column, name in enumerate(heads)
        if normalize_heading(name) in _UNIT_HEADS or unit_column == draft.mapped.get("unit")
    ]
    for line in bare_lines:
        statements = {}  # by unit
        number_format = line.cells[column].format
        format_unit = _infer_unit_from_number_format(number_format, measure.name) if number_format else ""
        if format_unit:
            statements[format_unit] = _("按单元格的数字格式，数值单位为%(unit)s。") % {"unit": format_unit}

        for unit_column in unit_columns:
            text = line.cells[unit_column].text.removeprefix("人民币").removesuffix("/年")
            unit = _normalize_measurement_unit(text, measure) if _UNIT_WORD[measure.name].fullmatch(text) else ""
            if unit:
                statements[unit] = _describe_cell(heads[unit_column], unit)
                draft.mark_columns_read(unit_column)
            elif measure is MONEY and not evidence.hints and _UNIT_WORD[measure.name].match(text):
                # A cell such as 美元 or 元/亩 is only a hint. One hint is enough; otherwise every row would add one.
                evidence.hints.append(_describe_cell(heads[unit_column], text[:_MAX_QUOTED_LENGTH]))

        evidence.is_contradicted |= len(statements) > 1
        for unit, statement in statements.items():
            evidence.units_by_line[line.number] = unit
            evidence.row_statements.setdefault(unit, statement)


def _collect_measurement_unit_remarks(
    draft: ImportDraft, bare_lines: Sequence[SheetRow], evidence: UnitEvidence
) -> None:
    """Record a remark such as 单位：万元 in an unmapped column, since it may apply to any figure of its row."""
    unread_headings = set(draft.unread_columns)
    for column, head in enumerate(draft.sheet.head):
        if head not in unread_headings:
            continue

        texts = (line.cells[column].text for line in bare_lines)
        remark = next(filter(_STRAY_UNIT.fullmatch, texts), "")
        if remark:
            evidence.hints.append(_describe_cell(head, remark))


def _collect_conflicting_area_units(texts: Sequence[str], evidence: UnitEvidence) -> None:
    """Record that cells contradict the unit stated for their column, as 120㎡ does under the heading 面积（亩）.

    This is not checked if single rows have units stated for them, by a unit column or a number format.
    """
    cell_units = {parsing.find_area_unit(text) for text in texts} - {""}
    other_units = cell_units - evidence.column_statements.keys()
    if evidence.column_statements and not evidence.units_by_line and other_units:
        evidence.is_contradicted = True
        evidence.hints.append(_("其他单元格的单位为%(unit)s。") % {"unit": min(other_units)})


def _collect_hint_from_small_amounts(texts: Sequence[str], bare_texts: Sequence[str], evidence: UnitEvidence) -> None:
    """Record a hint if small bare figures stand among amounts in 万: beside 3万, a bare 5 may well mean 5万."""
    if any("万" in text for text in texts):
        figures = (float(text) for text in bare_texts if re.fullmatch(r"\d{1,9}(\.\d+)?", text))
        if any(0 < figure < SMALL for figure in figures):
            evidence.hints.append(_("其他单元格的单位为%(unit)s。") % {"unit": "万元"})


def _build_title_text(sheet: Sheet, measure: Measure) -> str:
    """Return the text that speaks of the whole list, and not of one column.

    `sheet.title` is all text above the last row of headings. A heading that is merged over two rows, such as
    原值（万元）, is therefore in it too, and is removed so that its unit is not applied to other columns. A heading as
    short as 万元 is not removed, since that would also cut the word out of a real 单位：万元.

    A remark such as 单位：万元 in the row of headings is read as a heading, but belongs with the title.
    """
    title = sheet.title
    for head in sheet.head:
        if len(head) > 3 and _UNIT_WORD[measure.name].search(head):
            title = title.replace(head, " ")

    unit_remarks = [head for head in sheet.head if _UNIT_LINE.match(head)]
    return " ".join((title, *unit_remarks))


def _gather_measurement_unit_clues(
    draft: ImportDraft, code: str, measure: Measure, bare_lines: Sequence[SheetRow]
) -> UnitEvidence:
    sheet = draft.sheet
    column = draft.mapped[code]
    evidence = UnitEvidence()
    _collect_measurement_units_from_text(sheet.head[column], code, measure, "head", evidence)
    _collect_measurement_units_from_text(_build_title_text(sheet, measure), code, measure, "title", evidence)
    _collect_measurement_units_from_text(sheet.name, code, measure, "name", evidence)
    for note in dict.fromkeys(sheet.notes):
        _collect_measurement_units_from_text(note, code, measure, "note", evidence)

    _collect_row_measurement_units(draft, column, measure, bare_lines, evidence)
    if measure is MONEY:
        _collect_measurement_unit_remarks(draft, bare_lines, evidence)

    texts = [line.cells[column].text for line in draft.all_lines]
    bare_texts = [line.cells[column].text for line in bare_lines]
    if measure is AREA:
        _collect_conflicting_area_units(texts, evidence)
    else:
        _collect_hint_from_small_amounts(texts, bare_texts, evidence)
    return evidence


def _preselect_measurement_unit(evidence: UnitEvidence, measure: Measure, row_count: int) -> str:
    """Return the unit that the spreadsheet establishes for a column beyond doubt, `BY_ROW` if rows state it, or ""."""
    column_units = set(evidence.column_statements)
    if evidence.is_contradicted or len(column_units) > 1:
        return ""
    if not column_units:
        return _preselect_from_rows_alone(evidence, row_count)

    [column_unit] = column_units
    if all(row_unit == column_unit for row_unit in evidence.row_statements):
        return column_unit

    # Some rows state another unit. That is a conflict, except for an area whose unit is stated outside its heading:
    # one line above a list of land and buildings cannot name the unit of both.
    column_unit_may_not_apply = measure is AREA and not evidence.is_in_heading
    return BY_ROW if column_unit_may_not_apply else ""


def _preselect_from_rows_alone(evidence: UnitEvidence, row_count: int) -> str:
    """Return the answer to preselect if no unit is stated for the column as a whole."""
    row_units = set(evidence.row_statements)
    if not row_units:
        return ""
    if len(row_units) > 1:
        return BY_ROW

    # The one unit holds for the whole column if every row states it. Yuan also holds for the rows that state nothing,
    # since an amount without a unit is assumed to be in yuan.
    [unit] = row_units
    is_stated_by_every_row = len(evidence.units_by_line) == row_count
    return unit if is_stated_by_every_row or unit == YUAN else BY_ROW


def _list_measurement_unit_choices(
    evidence: UnitEvidence, measure: Measure, known_answers: Collection[str]
) -> Iterator[tuple[str, str]]:
    """Yield the common units of measurement as choices, plus any rare one that the sheet or an answer names."""
    names = {"元": _("元"), "万元": _("万元"), "平方米": _("平方米"), "亩": _("亩")}
    hint_text = "".join(evidence.hints)
    named_units = {*COMMON_UNITS[measure.name], *evidence.column_statements, *evidence.row_statements}
    for unit in measure.units:
        if unit in named_units or unit in hint_text or unit in known_answers:
            yield unit, names.get(unit, unit)

    if evidence.units_by_line:
        yield BY_ROW, _("按各行注明的单位")

    yield SEND_BACK, _("不统一，退回未注明单位的行")


def _build_measurement_unit_question(
    draft: ImportDraft, column: int, measure: Measure, bare_lines: Sequence[SheetRow], evidence: UnitEvidence
) -> ImportQuestion:
    """Build the question about a column's unit, with the evidence that the spreadsheet gives.

    `preselected` is an answer that the file clearly gives, and the import page shows it as chosen. `default` is only
    what the command-line import assumes; the page still asks. With neither, both need an answer from the user.
    """
    head = draft.sheet.head[column]
    example_line = bare_lines[0]
    example_text = example_line.cells[column].text[:_MAX_QUOTED_LENGTH]
    text = _("“%(column)s”列的数值是什么单位？例如第 %(line)s 行的 %(text)s。")
    text %= {"column": head, "line": example_line.number, "text": example_text}
    question = ImportQuestion(
        f"unit:{head}",
        text,
        tuple(_list_measurement_unit_choices(evidence, measure, draft.known_answers)),
        alias=f"unit:{measure.name}",  # the key of a command-line answer for all columns of this measure
    )

    statements = [*evidence.column_statements.values(), *evidence.row_statements.values()]
    preselected = _preselect_measurement_unit(evidence, measure, len(bare_lines))
    if preselected:
        return replace(question, preselected=preselected, evidence="".join(statements))

    distinct_sentences = list(dict.fromkeys((*statements, *evidence.hints)))
    quotes = "".join(distinct_sentences[:MOST_QUOTES])
    if statements:
        # Nothing was preselected, so the evidence conflicts. If there is only one statement, the cells contradict it,
        # as 120㎡ does under the heading 面积（亩）. The default is then that of an area without any stated unit.
        is_contradicted_by_cells = measure is AREA and len(statements) == 1
        default = SEND_BACK if is_contradicted_by_cells else ""
        return replace(question, evidence=quotes + _("以上信息不一致。"), default=default)
    if quotes:
        return replace(question, evidence=quotes + _("无法确定这是否为该列的单位。"))

    default = YUAN if measure is MONEY else SEND_BACK
    return replace(question, evidence=_("表中未注明单位。"), default=default)


def _states_own_unit(text: str, measure: Measure) -> bool:
    amount, _slash, _per_what = text.partition("/")  # in 500/亩 the 亩 is not the amount's unit
    return _OWN_UNIT[measure.name].search(amount) is not None


def ask_about_measurement_units(draft: ImportDraft) -> None:
    """Ask for the unit of the bare figures in each money or area column, and give each row its unit.

    A figure is bare if its cell names no unit.
    """
    for code, column, measure in list_quantity_columns(draft):
        if not measure.units:
            continue

        head = draft.sheet.head[column]
        texts = ((line, draft.get_row_text(line, code)) for line in draft.all_lines)
        figures = [(line, text) for line, text in texts if _HAS_FIGURE.search(text)]
        bare_lines = [line for line, text in figures if not _states_own_unit(text, measure)]
        if not bare_lines:
            if figures:
                draft.add_note(_("“%(column)s”列各单元格均已注明单位，按所注单位读取。") % {"column": head})
            continue

        evidence = _gather_measurement_unit_clues(draft, code, measure, bare_lines)
        answer = draft.ask_question(_build_measurement_unit_question(draft, column, measure, bare_lines, evidence))
        for line in (*bare_lines, *draft.sheet.totals):
            draft.set_text(line.number, format_measurement_unit_key(code), evidence.get_row_unit(line.number, answer))
