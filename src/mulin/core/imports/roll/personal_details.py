"""Parsing of personal details and identity numbers from a residents' list.

Each value is passed to the row's validation as text, under the name of its `Person` column or `NUMBER`.
"""

from __future__ import annotations

import re
from contextlib import suppress
from dataclasses import replace

from django.utils.translation import gettext as _

from mulin.core import parsing
from mulin.core.imports.questions import ImportDraft
from mulin.core.imports.roll.dwelling_columns import read_dwelling_columns
from mulin.core.imports.roll.fact_columns import (
    choose_fact_values,
    get_viewer_for_resident_lookups,
    list_distinct_values,
    parse_texts,
)
from mulin.core.imports.roll.household_columns import read_household_columns
from mulin.core.imports.roll.marks import read_resident_mark_columns
from mulin.core.imports.steps.dropped_values import ask_to_return_rows
from mulin.core.parsing.identity_numbers import (
    LENGTH,
    extract_birth_date,
    is_masked_identity_number,
    normalise_identity_number,
    parse_identity_number,
)
from mulin.core.people import facts
from mulin.core.people.facts import Fact
from mulin.core.people.facts.details import get_column_length
from mulin.core.people.models import SENSITIVE
from mulin.core.people.queries.personal_details import clean_unencrypted_text, parse_sex_from_identity_number
from mulin.core.people.rules.choices import HukouArea, HukouKind
from mulin.core.refusals import Refusal, catch_refusal
from mulin.core.spreadsheet import LONGEST_CELL, SheetRow

NUMBER = "identity_number"
WITHOUT = "without"
BY_NUMBER = "number"
BY_LIST = "list"
_SEX_CODES = {"male": "1", "female": "2"}
_LUNAR = re.compile("[农阴]历")
# The hukou (户口, household registration) is stored in two fields. `hukou_kind` says how the registered address relates
# to the real one, and `hukou_area` whether it is rural or urban. `_HUKOU_KEYS` are the keys of their two facts.
_HUKOU_KEYS = ("hukou", "hukou_area")
# If two columns give a row different values for one field, the first in this order wins. For example, somebody who is
# 本地户籍 (local) in one column and 人户分离 (separated) in another is stored as separated, which says more.
_HUKOU_ORDER = ("newcomer", "overseas", "away", "separated", "local", "rural", "urban", "")


def read_personal_details(draft: ImportDraft) -> None:
    """Read everything a residents' list says beyond name, door, phone number and birth year."""
    read_dwelling_columns(draft)
    if "name" not in draft.mapped:
        return

    viewer = get_viewer_for_resident_lookups(draft.by)
    for fact in facts.list_detail_facts():
        columns = draft.list_columns(fact.key)
        # A list's only address may be headed 户籍地址, and is then both the door and the registered address.
        if fact.key == "hukou_address" and draft.needs_column(fact.key):
            columns = [
                door
                for door in draft.list_columns("door")
                if facts.find_fact_by_heading(draft.sheet.head[door], [fact])
            ]
        for column in columns:
            _read_fact_column(draft, fact, column)

    # Lists give 流动人口 (newcomer) among the status tags (marks), but the roll stores it as a kind of hukou.
    for line_number in read_resident_mark_columns(draft):
        draft.set_text(line_number, "hukou_kind", HukouKind.NEWCOMER.value)

    # This needs no column of its own: it can also tell households apart by who is listed as a head.
    read_household_columns(draft)
    if "birth_year" in draft.mapped:
        _read_birth_dates(draft)
    if viewer.can_somewhere(SENSITIVE):
        _ask_about_identity_number_conflicts(draft, _read_identity_numbers(draft))


def _read_fact_column(draft: ImportDraft, fact: Fact, column: int) -> None:
    """Give each row the parsed value of its cell in a column, under the name of the fact's `Person` field."""
    is_hukou = fact.key in _HUKOU_KEYS
    if is_hukou:  # one column may hold both 本地户籍 (a kind) and 农业户口 (an area)
        hukou_facts = facts.get_facts(_HUKOU_KEYS).values()
        fact = replace(fact, choices=tuple(choice for hukou_fact in hukou_facts for choice in hukou_fact.choices))
    elif fact.key == "sex" and _has_standard_sex_codes(draft, column):
        choices = (replace(choice, spellings=(*choice.spellings, _SEX_CODES[choice.code])) for choice in fact.choices)
        fact = replace(fact, choices=tuple(choices))

    max_length = get_column_length(fact.column) if fact.type is facts.FactType.TEXT else LONGEST_CELL
    words = list_distinct_values(draft, column)
    values = parse_texts(words, lambda word: clean_unencrypted_text(str(fact.parse(word) or ""), max_length))
    values = choose_fact_values(draft, fact, column, words, values | {"无": "", "暂无": ""})
    if not is_hukou:
        draft.set_column_texts(column, fact.column, values)
        return

    for line in draft.sheet.lines:
        if value := values.get(line.cells[column].text):
            name = "hukou_area" if value in HukouArea.values else "hukou_kind"
            earlier_value = draft.get_row_text(line, name)  # from another column
            draft.set_text(line.number, name, min(value, earlier_value, key=_HUKOU_ORDER.index))


def _has_standard_sex_codes(draft: ImportDraft, column: int) -> bool:
    """Return whether the identity numbers bear out that 1 is male and 2 female; some lists number otherwise."""
    agreements = []
    for line in draft.sheet.lines:
        if line.cells[column].text.isdecimal():
            with suppress(Refusal):
                number = parse_identity_number(draft.get_row_text(line, "id_card"))
                agreements.append(line.cells[column].text == _SEX_CODES[parse_sex_from_identity_number(number)])
    return agreements.count(True) > agreements.count(False)


def _read_birth_dates(draft: ImportDraft) -> None:
    """Read birth dates; of a lunar date or a date without a day, only the year is kept."""
    column = draft.mapped["birth_year"]
    heading = draft.sheet.head[column]
    days = parse_texts(list_distinct_values(draft, column), parsing.parse_typed_date)

    # A spreadsheet stores a month such as 1940年10月 as 1 October 1940. So if every date is the first of a month, the
    # column probably holds only months. But with just one or two distinct dates that can be chance, and then they are
    # believed if the heading speaks of a day or time, as 出生日期 does.
    all_on_first_day = all(day.day == 1 for day in days.values())
    may_be_true_days = len(days) <= 2 and re.search("日|时间", heading)
    only_months = all_on_first_day and not may_be_true_days
    if days and (only_months or _LUNAR.search(heading)):
        message = _("“%(column)s”为农历或只填到月份，仅导入出生年份。")
        draft.add_note(message % {"column": heading})
        return

    draft.set_column_texts(column, "birth_date", {word: day.isoformat() for word, day in days.items()})


def _read_row_identity_number(draft: ImportDraft, line: SheetRow) -> str:
    """Return a row's valid identity number, moving one out of the 编号 column, which is stored unencrypted."""
    source_key = draft.get_row_text(line, "source_key")
    if len(source_key) >= LENGTH:
        with suppress(Refusal):
            number = parse_identity_number(source_key)
            draft.set_text(line.number, "source_key", "")
            if not draft.get_row_text(line, "id_card"):
                return number

    text = draft.get_row_text(line, "id_card")
    if not text:
        return ""
    cell = line.cells[draft.mapped["id_card"]]
    if cell.fault:  # the row is rejected anyway
        return ""

    # A spreadsheet keeps only 15 digits of a numeric cell, so an 18-digit identity number then ends in 000. Validation
    # would not always notice, since one in eleven of these damaged numbers has the right check digit by chance.
    is_numeric_cell = cell.number
    if is_numeric_cell and len(normalise_identity_number(text)) == LENGTH and text.endswith("000"):
        raise Refusal(_("身份证号被表格软件当作数字，末尾几位已丢失。请将该列设为“文本”格式后重新填写。"))

    return parse_identity_number(text)


def _read_identity_numbers(draft: ImportDraft) -> dict[int, str]:
    """Return the valid identity numbers by line; report masked ones and ask about invalid ones."""
    numbers = dict[int, str]()
    masked_lines = []
    errors_by_line = dict[int, str]()
    if "id_card" not in draft.mapped and "source_key" not in draft.mapped:
        return numbers

    for line in draft.sheet.lines:
        with catch_refusal() as attempt:
            number = _read_row_identity_number(draft, line)
            if number:
                numbers[line.number] = number
                draft.set_text(line.number, NUMBER, number)
        if attempt.refusal and is_masked_identity_number(draft.get_row_text(line, "id_card")):
            masked_lines.append(line.number)
        elif attempt.refusal:
            errors_by_line[line.number] = attempt.why

    if numbers:
        draft.add_note(_("%(n)s 个身份证号将加密保存。如非工作必需，请勿导入该列。") % {"n": len(numbers)})
    message = _("%(n)s 行的身份证号不完整（部分被遮盖，首次出现在第 %(line)s 行），不导入；已登记的号码不变。")
    draft.note_lines(masked_lines, message)
    if errors_by_line:
        _ask_about_invalid_identity_numbers(draft, errors_by_line)

    return numbers


def _ask_about_invalid_identity_numbers(draft: ImportDraft, errors_by_line: dict[int, str]) -> None:
    message = _("%(n)s 行的身份证号无法登记，首次出现在第 %(line)s 行：%(why)s这些行如何处理？")
    first_line = min(errors_by_line)
    text = message % {"n": len(errors_by_line), "line": first_line, "why": errors_by_line[first_line]}
    choices = {WITHOUT: _("继续导入，不保存这些号码")}
    ask_to_return_rows(draft, "id_card:wrong", text, choices, errors_by_line, code="id_card")


def _ask_about_identity_number_conflicts(draft: ImportDraft, numbers: dict[int, str]) -> None:
    """Ask about rows whose birth date or sex contradicts their identity number.

    The answer cannot save a row whose birth year differs: `person_columns` rejects it later, when the row is parsed.
    """
    values_by_line = {}
    for line in draft.sheet.lines:
        number = numbers.get(line.number)
        if not number:
            continue

        number_values = {
            "birth_date": extract_birth_date(number).isoformat(),
            "sex": parse_sex_from_identity_number(number),
        }
        if any(draft.get_row_text(line, name) not in {"", value} for name, value in number_values.items()):
            values_by_line[line.number] = number_values

    if not values_by_line:
        return

    message = _("%(n)s 行的出生日期或性别与身份证号不一致（首次出现在第 %(line)s 行），以哪个为准？")
    choices = {BY_NUMBER: _("以身份证号为准"), BY_LIST: _("以名单为准")}
    text = message % {"n": len(values_by_line), "line": min(values_by_line)}
    reasons = dict.fromkeys(values_by_line, _("出生日期或性别与身份证号不一致。"))
    if ask_to_return_rows(draft, "id_card:differs", text, choices, reasons, code="birth_year") == BY_NUMBER:
        for line_number, number_values in values_by_line.items():
            for name, value in number_values.items():
                draft.set_text(line_number, name, value)
