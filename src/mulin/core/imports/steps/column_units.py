"""The import step that asks for the unit of each money or area column.

A unit is preselected only from clear evidence: the column's head, a line above the list, a note below it, a column of
units, or the cells' number format. Evidence that conflicts, or only hints, leaves the question open.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, field, replace
from functools import lru_cache

from django.utils.translation import gettext as _

from mulin.core import parsing
from mulin.core.imports.quantities import AREA, MONEY, Measure, format_measurement_unit_key, list_quantity_columns
from mulin.core.imports.questions import ImportDraft, ImportQuestion
from mulin.core.spreadsheet import SheetRow
from mulin.core.spreadsheet.vocabulary import normalize_heading

YUAN = "元"
BY_ROW = "rows"
SEND_BACK = "none"
COMMON_UNITS = {MONEY.name: ("元", "万元"), AREA.name: ("平方米", "亩")}
SMALL = 100  # a bare figure below this, among sums in 万, is hardly yuan
LONGEST_TEXT = 5000
QUOTE_CONTEXT_LENGTH = 16
MOST_QUOTES = 4
_UNIT_HEADS = {"单位", "计量单位", "金额单位", "货币单位", "价值单位", "租金单位", "原值单位", "面积单位", "unit"}
_MENTION = {
    MONEY.name: re.compile(r"(?:[百十]?万|[百千亿美港]|)[元圆]|[万千亿](?![\u4e00-\u9fff㎡m])"),
    AREA.name: re.compile(r"万?(?:平方公里|平方米|平米|平方|亩|公顷|㎡|(?<![a-z])[mM][2²])"),
}
_BEFORE = re.compile(r"(?:^|[\s(（\[【:：、,，;；/／以按为是表]|单位|人民币)$")
_BEHIND = re.compile(r"$|[\s)）\]】、,，;；。./／计为填]|人民币")
_FIGURE_BEFORE = re.compile(r"(?:\d ?|[一二两三四五六七八九十百])$")
_UNIT_LINE = re.compile(r"[(（]?(?:金额|面积)?单位[:：(（]")
_STRAY_UNIT = re.compile(r"(?:.{0,6}(?:单位|金额|[以按])[为是:： ]?)?[万千亿]元计?。?")
_RATE = re.compile(r"[/／]\s*(?:[亩月季天日㎡m]|平|半年)")
_HAS_FIGURE = re.compile(r"[1-9１-９一二两三四五六七八九十壹贰叁肆伍陆柒捌玖]|^0")
_OWN_UNIT = {
    MONEY.name: re.compile(r"[元圆块万萬千仟亿角毛]|\d[wk]|yuan|rmb", re.IGNORECASE),
    AREA.name: re.compile(r"[亩分平㎡顷]|m|ha", re.IGNORECASE),
}


@dataclass
class UnitEvidence:
    """The clues in a spreadsheet about one column's unit of measurement.

    `clear` has a sentence for each unit that is stated for the whole column, `by_row` the units stated for single rows
    and `rows_say` where. `hints` are sentences about what may or may not be a unit.
    """

    clear: dict[str, str] = field(default_factory=dict)
    by_row: dict[int, str] = field(default_factory=dict)
    rows_say: dict[str, str] = field(default_factory=dict)
    hints: list[str] = field(default_factory=list)
    in_head: bool = False
    contradicted: bool = False


def _normalize_measurement_unit(word: str, measure: Measure) -> str:
    """Return the standard name of the unit of measurement that a word means, or "" if it is unsupported."""
    unit = parsing.find_area_unit(word) if measure is AREA else word.rstrip("元圆") + YUAN
    return unit if unit in measure.units else ""


def _quote_match_in_context(text: str, found: re.Match[str]) -> str:
    before = text[max(found.start() - QUOTE_CONTEXT_LENGTH, 0) : found.start()]
    return (
        before.rstrip().rpartition(" ")[2] + text[found.start() : found.end() + QUOTE_CONTEXT_LENGTH].partition(" ")[0]
    )


def _collect_measurement_units_from_text(
    text: str, code: str, measure: Measure, where: str, evidence: UnitEvidence
) -> None:
    """Record the units of measurement named in a heading, title, sheet name or note, and where each stood."""
    said = {
        "head": _("列名为“%(text)s”。"),
        "title": _("表头注明“%(text)s”。"),
        "name": _("工作表名为“%(text)s”。"),
        "note": _("说明中注明“%(text)s”。"),
    }
    text = text[:LONGEST_TEXT]
    stated = dict[str, str]()
    for found in _MENTION[measure.name].finditer(text):
        before = text[max(found.start() - 3, 0) : found.start()]
        unit = _normalize_measurement_unit(found[0], measure)
        sentence = said[where] % {"text": _quote_match_in_context(text, found)}
        counted = _FIGURE_BEFORE.search(before) is not None
        alone = (where == "head" or _BEFORE.search(before)) and _BEHIND.match(text, found.end()) and not counted
        rate = code == "yearly" and where != "head" and _RATE.match(text, found.end())
        if alone and unit and not rate:
            stated.setdefault(unit, sentence)
        elif measure is MONEY and (alone or (where in {"head", "title"} and found[0] in {"万元", "千元"})):
            evidence.hints.append(sentence)
    if len(stated) == 1:
        evidence.clear = stated | evidence.clear
        evidence.in_head |= where == "head"
    elif stated:  # 单位：元、万元 does not say which column has which
        evidence.hints += stated.values()


@lru_cache(maxsize=256)
def _infer_unit_from_number_format(form: str, measure_name: str) -> str:
    r"""Infer the stored number's unit from a cell's number format, which may display it scaled down.

    >>> formats = ('0.00"万元"', '0!.0,"万"', '0\\.0000"万元"', '#,##0"元"', "0!.0,")
    >>> [_infer_unit_from_number_format(form, "money") for form in formats]
    ['万元', '元', '元', '元', '元']
    """
    form = form.partition(";")[0]
    if measure_name == AREA.name:
        return parsing.find_area_unit(re.sub(r'["\\]', "", form))
    point = re.search(r'(?:[!\\]\.|"\.")(0+)', form)
    commas = re.search(r"0(,+)(?![#0,])", form)
    divisor = 10 ** ((len(point[1]) if point else 0) + 3 * (len(commas[1]) if commas else 0))
    shown = re.search("[万千亿]|元", form)
    size = parsing.MONEY_UNITS[_normalize_measurement_unit(shown[0], MONEY)] if shown else divisor if divisor > 1 else 0
    return next((unit for unit, yuan in parsing.MONEY_UNITS.items() if yuan * divisor == size), "")


def _collect_row_measurement_units(
    draft: ImportDraft, column: int, measure: Measure, bare: Sequence[SheetRow], evidence: UnitEvidence
) -> None:
    """Record each row's unit of measurement, from its number format or from a unit column."""
    heads = draft.sheet.head
    beside = [
        at for at, name in enumerate(heads) if normalize_heading(name) in _UNIT_HEADS or at == draft.mapped.get("unit")
    ]
    for line in bare:
        found: dict[str, int | None] = {}
        if form := line.cells[column].format:
            found[_infer_unit_from_number_format(form, measure.name)] = None
        for at in beside:
            text = line.cells[at].text.removeprefix("人民币").removesuffix("/年")
            if _MENTION[measure.name].fullmatch(text) and (unit := _normalize_measurement_unit(text, measure)):
                found[unit] = at
            elif measure is MONEY and not evidence.hints and _MENTION[measure.name].match(text):
                evidence.hints.append(
                    _("“%(column)s”列的内容为“%(text)s”。") % {"column": heads[at], "text": text[:20]}
                )
        found.pop("", None)
        evidence.contradicted |= len(found) > 1
        for unit, source in found.items():
            evidence.by_row[line.number] = unit
            if source is not None:
                draft.mark_columns_read(source)
            if unit not in evidence.rows_say and source is None:
                evidence.rows_say[unit] = _("按单元格的数字格式，数值单位为%(unit)s。") % {"unit": unit}
            elif unit not in evidence.rows_say and source is not None:
                evidence.rows_say[unit] = _("“%(column)s”列的内容为“%(text)s”。") % {
                    "column": heads[source],
                    "text": unit,
                }


def _collect_measurement_unit_remarks(draft: ImportDraft, bare: Sequence[SheetRow], evidence: UnitEvidence) -> None:
    """Record a remark such as 单位：万元 in an unmapped column, since it may apply to any figure of its row."""
    unread = set(draft.unread_columns)
    for at, head in enumerate(draft.sheet.head):
        texts = (line.cells[at].text for line in bare if head in unread)
        if found := next(filter(_STRAY_UNIT.fullmatch, texts), ""):
            evidence.hints.append(_("“%(column)s”列的内容为“%(text)s”。") % {"column": head, "text": found})


def _collect_conflicting_measurement_units(
    texts: Sequence[str], bare: Sequence[str], measure: Measure, evidence: UnitEvidence
) -> None:
    """Record cells whose stated unit of measurement casts doubt on the column's figures that state none."""
    if measure is AREA:
        units = {parsing.find_area_unit(text) for text in texts} - {""}
        if evidence.clear and not evidence.by_row and units - evidence.clear.keys():
            evidence.contradicted = True
            evidence.hints.append(_("其他单元格的单位为%(unit)s。") % {"unit": min(units - evidence.clear.keys())})
    elif any("万" in text for text in texts):
        figures = (float(text) for text in bare if re.fullmatch(r"\d{1,9}(\.\d+)?", text))
        if any(0 < figure < SMALL for figure in figures):
            evidence.hints.append(_("其他单元格的单位为%(unit)s。") % {"unit": "万元"})


def _gather_measurement_unit_clues(
    draft: ImportDraft, code: str, measure: Measure, bare: Sequence[SheetRow]
) -> UnitEvidence:
    sheet = draft.sheet
    column = draft.mapped[code]
    evidence = UnitEvidence()
    title = sheet.title
    for head in sheet.head:  # a head that is merged over two rows stands in the title too
        title = title.replace(head, " ") if len(head) > 3 and _MENTION[measure.name].search(head) else title
    beside = [head for head in sheet.head if _UNIT_LINE.match(head)]  # written behind the last head
    _collect_measurement_units_from_text(sheet.head[column], code, measure, "head", evidence)
    _collect_measurement_units_from_text(" ".join((title, *beside)), code, measure, "title", evidence)
    _collect_measurement_units_from_text(sheet.name, code, measure, "name", evidence)
    for note in dict.fromkeys(sheet.notes):
        _collect_measurement_units_from_text(note, code, measure, "note", evidence)
    _collect_row_measurement_units(draft, column, measure, bare, evidence)
    if measure is MONEY:
        _collect_measurement_unit_remarks(draft, bare, evidence)
    texts = [line.cells[column].text for line in draft.all_lines]
    _collect_conflicting_measurement_units(texts, [line.cells[column].text for line in bare], measure, evidence)
    return evidence


def _preselect_measurement_unit(evidence: UnitEvidence, measure: Measure, rows: int) -> str:
    """Return the unit of measurement that the spreadsheet establishes for a column beyond doubt, or ""."""
    clear = set(evidence.clear)
    of_rows = set(evidence.rows_say)
    if evidence.contradicted or len(clear) > 1:
        return ""
    if len(clear | of_rows) == 1 and (clear or len(evidence.by_row) == rows or of_rows == {YUAN}):
        return (clear | of_rows).pop()
    # One line above a list of land and buildings cannot name the unit of both.
    return BY_ROW if of_rows and (not clear or (measure is AREA and not evidence.in_head)) else ""


def _list_measurement_unit_choices(
    evidence: UnitEvidence, measure: Measure, wanted: Collection[str]
) -> Iterator[tuple[str, str]]:
    """Yield the common units of measurement as choices, plus any rare one that the sheet or an answer names."""
    names = {"元": _("元"), "万元": _("万元"), "平方米": _("平方米"), "亩": _("亩")}
    mentioned = "".join(evidence.hints)
    for unit in measure.units:
        if (
            unit in {*COMMON_UNITS[measure.name], *evidence.clear, *evidence.rows_say}
            or unit in mentioned
            or unit in wanted
        ):
            yield unit, names.get(unit, unit)
    if evidence.by_row:
        yield BY_ROW, _("按各行注明的单位")
    yield SEND_BACK, _("不统一，退回未注明单位的行")


def _build_measurement_unit_question(
    draft: ImportDraft, column: int, measure: Measure, bare: Sequence[SheetRow], evidence: UnitEvidence
) -> ImportQuestion:
    head = draft.sheet.head[column]
    text = _("“%(column)s”列的数值是什么单位？例如第 %(line)s 行的 %(text)s。")
    text %= {"column": head, "line": bare[0].number, "text": bare[0].cells[column].text[:20]}
    question = ImportQuestion(
        f"unit:{head}",
        text,
        tuple(_list_measurement_unit_choices(evidence, measure, draft.known_answers)),
        alias=f"unit:{measure.name}",
    )
    stated = [*evidence.clear.values(), *evidence.rows_say.values()]
    if preselected := _preselect_measurement_unit(evidence, measure, len(bare)):
        return replace(question, preselected=preselected, evidence="".join(stated))
    found = "".join(list(dict.fromkeys((*stated, *evidence.hints)))[:MOST_QUOTES])
    if stated:
        mixed = measure is AREA and len(stated) == 1  # among cells in another unit
        return replace(question, evidence=found + _("以上信息不一致。"), default=SEND_BACK if mixed else "")
    if found:
        return replace(question, evidence=found + _("无法确定这是否为该列的单位。"))
    return replace(question, evidence=_("表中未注明单位。"), default=YUAN if measure is MONEY else SEND_BACK)


def ask_about_measurement_units(draft: ImportDraft) -> None:
    """Ask for the unit of the bare figures in each money or area column, and give each row its unit."""
    for code, column, measure in list_quantity_columns(draft):
        if not measure.units:
            continue
        own = _OWN_UNIT[measure.name]
        head = draft.sheet.head[column]
        texts = ((line, draft.get_row_text(line, code)) for line in draft.all_lines)
        figures = [(line, text) for line, text in texts if _HAS_FIGURE.search(text)]
        bare = [line for line, text in figures if not own.search(text.partition("/")[0])]
        if not bare:
            if figures:
                draft.add_note(_("“%(column)s”列各单元格均已注明单位，按所注单位读取。") % {"column": head})
            continue
        evidence = _gather_measurement_unit_clues(draft, code, measure, bare)
        answer = draft.ask_question(_build_measurement_unit_question(draft, column, measure, bare, evidence))
        unit = answer if answer in measure.units else ""
        if answer == BY_ROW and len(evidence.clear) == 1:
            unit = next(iter(evidence.clear))
        for line in (*bare, *draft.sheet.totals):
            own_unit = evidence.by_row.get(line.number, "") if answer == BY_ROW else ""
            draft.set_text(line.number, format_measurement_unit_key(code), own_unit or unit)
