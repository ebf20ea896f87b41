"""Parsing of residents' marks (tags such as "lives alone") from flag, detail or multi-value columns.

A mark, also called a tag, is either a flag (a yes or a no, such as 独居) or a text (such as the emergency contact). A
`Fact` describes what one column can hold, and its `key` tells which sort of column that is:

- "mark" lists several flags in one cell, as in "独居、残疾（二级）".
- "mark.disabled" is the yes/no column of one flag, and "mark.disabled.detail" holds that flag's detail, as in "二级".
- `CONTACT`, `CONTACT_PHONE`, `REMARK` and a community's own columns hold a text or a telephone number.

An empty cell changes nothing, and 否 ends a current mark. The result is passed to each row's validation
under `MARKS`.
"""

from __future__ import annotations

import json
import re
from collections import defaultdict
from collections.abc import Iterator, Sequence
from contextlib import suppress
from datetime import date
from functools import partial
from itertools import chain

from django.utils.translation import gettext as _

from mulin.core import parsing
from mulin.core.imports.questions import NONE, UNREAD, AnswerOrigin, ColumnUse, ImportDraft
from mulin.core.imports.roll import mark_records
from mulin.core.imports.roll.fact_columns import (
    get_viewer_for_resident_lookups,
    list_distinct_values,
    parse_column,
    parse_texts,
)
from mulin.core.imports.roll.mark_records import ImportedMark
from mulin.core.imports.roll.own_columns import list_planned_kinds, plan_own_column
from mulin.core.imports.steps.values import choose_values
from mulin.core.people import facts
from mulin.core.people.actions.marks import LONGEST_VALUE
from mulin.core.people.facts import Fact, FactType
from mulin.core.people.facts.marks import build_mark_facts
from mulin.core.people.models import MarkKind
from mulin.core.people.queries import mark_kinds
from mulin.core.people.queries.mark_kinds import BUILTIN_COLUMNS
from mulin.core.people.queries.personal_details import clean_unencrypted_text
from mulin.core.people.rules.marks import require_no_bare_forbidden_topic
from mulin.core.people.rules.phone import split_off_phone
from mulin.core.refusals import Refusal, catch_refusal, require
from mulin.core.spreadsheet.import_field import EMPTY_WORDS

MARKS = "marks"
NEWCOMER = "newcomer"
CONTACT = f"mark.{mark_kinds.CONTACT}"
CONTACT_PHONE = f"mark.{mark_kinds.CONTACT_PHONE}"
REMARK = f"mark.{mark_kinds.REMARK}"
NEW_FLAG = "new_flag"
NEW_COLUMN_TYPES = {"new_text": MarkKind.Type.TEXT, "new_phone": MarkKind.Type.PHONE, NEW_FLAG: MarkKind.Type.FLAG}
YES = "yes"
NO = "no"
_LIST_ITEM = re.compile(r"(?:[^;；,，、/|+\s(（]|\s*[(（][^)）]*[)）]?)+")  # separators inside brackets do not count
_NAME_AND_ASIDE = re.compile(r"(?P<name>[^(（]+?)\s*(?:[(（](?P<aside>[^)）]*)[)）]?)?")  # 独居, 残疾（二级）
_DISABILITY_GRADE = re.compile(
    r"(?:视力|听力|言语|肢体|智力|精神|多重)?(?:残疾?)?(?:[一二三四壹贰叁肆1-4]级)?(?:残疾?)?"
)
_ENDED_WORD = re.compile(r"已?(?:取消|退出|退保|停发|停保|结束|终止|注销)|原|曾经?")
_UNSURE_WORD = re.compile("申请|待|拟|疑|边缘|未|非|不|[?？]")
# Such as 至2026-03-31 or 2026-03-31止
_UNTIL_DAY = re.compile(
    r"(?:有效期)?(?:至|到|截至|截止到?)(?P<after_word>.+)|(?P<before_word>.+?)(?:为?止|到期|取消|退出|停发|结束)"
)
_SINCE_DAY = re.compile(r"[自从]?(?P<day>.+?)(?:起|开始|纳入)")  # such as 自2025-01-01起


_MarksByText = dict[str, list[ImportedMark]]  # each distinct cell text of a column, with the marks that it states


def load_imported_resident_marks(text: str) -> list[ImportedMark]:
    """Deserialise the resident's status tags (marks, such as living alone) attached to an import row."""
    return [ImportedMark(*fields) for fields in json.loads(text or "[]")]


def _parse_day_in(pattern: re.Pattern[str], text: str) -> date | None:
    """Return the day in whichever group of a pattern matches, if it is readable."""
    if match := pattern.fullmatch(text):
        with suppress(Refusal):
            return parsing.parse_typed_date("".join(match.groups("")))
    return None


def _parse_optional_day_range(text: str) -> tuple[date, date] | None:
    with suppress(Refusal):
        return parsing.parse_date_range(text)
    return None


def _casts_doubt_on_mark(text: str) -> bool:
    """Return whether a text hints that a mark has ended or is uncertain, as 至年底, 去年已取消 and 申请中 do."""
    return bool(_UNTIL_DAY.fullmatch(text) or _UNSURE_WORD.search(text) or _ENDED_WORD.search(text))


def _parse_resident_mark_details(name: str, text: str) -> ImportedMark:
    """Parse the bracketed text after a resident's status tag: a detail, dates, or a note that it has ended.

    For example, "二级，至2026-03-31" gives the value 二级 and an end date. A part that casts doubt on the tag without
    giving a readable date or a plain "ended" is refused, so that it is not stored as a mere detail.
    """
    mark = ImportedMark(name, applies=True)
    details = []
    parts = [part.strip() for part in re.split("[;；,，]", text)]
    for part in filter(None, parts):
        if ends_on := _parse_day_in(_UNTIL_DAY, part):
            mark = mark._replace(ends_on=ends_on.isoformat())
        elif starts_on := _parse_day_in(_SINCE_DAY, part):
            mark = mark._replace(starts_on=starts_on.isoformat())
        elif _ENDED_WORD.fullmatch(part):  # nothing but a word such as 已取消
            mark = mark._replace(applies=False)
        elif _casts_doubt_on_mark(part):
            raise Refusal(part)
        elif day_range := _parse_optional_day_range(part):
            first_day, last_day = day_range
            mark = mark._replace(starts_on=first_day.isoformat(), ends_on=last_day.isoformat())
        else:
            details.append(part)

    if mark.ends_on and mark.ends_on < mark.starts_on:
        raise Refusal(text)

    return mark._replace(value=_clean_resident_mark_value("，".join(details)))


def _clean_resident_mark_value(text: str) -> str:
    require_no_bare_forbidden_topic(text)
    return clean_unencrypted_text(text, LONGEST_VALUE)


def _get_resident_mark_name(fact: Fact) -> str:
    return NEWCOMER if fact.key == NEWCOMER else fact.headings[0]


def _parse_resident_mark_yes_no(fact: Fact, text: str) -> ImportedMark | None:
    """Parse a cell of a resident status tag's yes/no column, such as 是, √, 否, 是（二级）, 二级 or 已取消."""
    name = _get_resident_mark_name(fact)
    match = _NAME_AND_ASIDE.fullmatch(text)
    if match is None:
        raise Refusal(text)
    if fact.key == "mark.disabled" and "级" in text and _DISABILITY_GRADE.fullmatch(text):
        return ImportedMark(name, applies=True, value=text)
    if _ENDED_WORD.fullmatch(text):
        return ImportedMark(name, applies=False)

    holds = fact.parse(match["name"])
    if holds is None:
        return None
    if not holds:
        return ImportedMark(name, applies=False)
    return _parse_resident_mark_details(name, match["aside"] or "")


def _parse_one_resident_mark(flags: Sequence[Fact], text: str) -> ImportedMark:
    """Parse one of a cell's resident status tags: 独居, 残疾（二级）, 二级残疾 or 独居（至2026-03-31）, say."""
    match = _NAME_AND_ASIDE.fullmatch(text)
    if match:
        fact = facts.find_fact_by_heading(match["name"], flags)
        if fact:
            return _parse_resident_mark_details(_get_resident_mark_name(fact), match["aside"] or "")

    if "残" in text and _DISABILITY_GRADE.fullmatch(text):
        fact = facts.find_fact_by_heading("残疾", flags)
        if fact:
            grade = text.replace("残疾", "").replace("残", "")
            return ImportedMark(_get_resident_mark_name(fact), applies=True, value=grade)

    raise Refusal(text)


def _parse_mark_text(fact: Fact, flags: Sequence[Fact], parent_flag: Fact | None, text: str) -> list[ImportedMark]:
    """Parse a cell, or one item of a cell that lists tags, as its column's kind requires.

    `fact` describes the column, and `flags` are all the tags that are a yes or a no. If the column holds the detail of
    a flag, such as the grade of a disability, `parent_flag` is that flag.
    """
    if fact.key == "mark":
        return [_parse_one_resident_mark(flags, text.strip())]
    if fact.type is FactType.YES_NO:
        mark = _parse_resident_mark_yes_no(fact, text)
        return [mark] if mark else []
    if parent_flag is not None:
        return [_parse_resident_mark_detail_cell(parent_flag, text)]
    return _parse_column_value(fact, text)  # a text or a telephone number


def _split_cell(fact: Fact, text: str) -> list[str]:
    if not text or (fact.type is FactType.TEXT and text.lower() in EMPTY_WORDS | {"否", "0"}):
        return []
    return [word.strip() for word in _LIST_ITEM.findall(text)] if fact.key == "mark" else [text]


def _parse_resident_mark_column(draft: ImportDraft, fact: Fact, flags: Sequence[Fact], column: int) -> _MarksByText:
    """Map each distinct text of a column to the resident status tags that it states, as read or as the user says."""
    # The tag whose detail the column holds, such as 残疾 for its grade.
    parent_flag = next((flag for flag in flags if f"{flag.key}.detail" == fact.key), None)
    words_by_text = {text: _split_cell(fact, text) for text in list_distinct_values(draft, column)}
    readings: dict[str, str | None] = dict.fromkeys(chain.from_iterable(words_by_text.values()))
    marks_by_word = parse_texts(readings, partial(_parse_mark_text, fact, flags, parent_flag))
    readings |= {word: _describe_resident_marks_in_cell([fact, *flags], marks_by_word, word) for word in marks_by_word}

    choices = {}
    if fact.type is FactType.YES_NO:
        choices = {YES: str(fact.label), NO: _("不是“%(mark)s”") % {"mark": fact.label}}
    elif fact.key == "mark":
        choices = {_get_resident_mark_name(flag): str(flag.label) for flag in flags} | {NEW_FLAG: _("新建同名标签")}

    for word, answer in choose_values(draft, column, readings, choices.items(), partial(_split_cell, fact)).items():
        marks_by_word[word] = _build_chosen_marks(draft, column, fact, word, answer) if answer else []
    return {
        text: [mark for word in words for mark in marks_by_word.get(word, ())] for text, words in words_by_text.items()
    }


def _build_chosen_marks(draft: ImportDraft, column: int, fact: Fact, word: str, answer: str) -> list[ImportedMark]:
    """Return the tag that the user says a word means; the word is kept as its detail, as 重残 is of 残疾."""
    if answer == NO:
        return [ImportedMark(_get_resident_mark_name(fact), applies=False)]
    if answer == NEW_FLAG:
        with catch_refusal() as attempt:
            kind = plan_own_column(draft, draft.sheet.head[column], word, MarkKind.Type.FLAG)
            require(kind.is_flag, _("“%(name)s”已存在，但类型不同。") % {"name": word})
            return [ImportedMark(kind.name, applies=True)]
        draft.add_note(_("“%(word)s”不导入：%(why)s") % {"word": word, "why": attempt.why})
        return []

    detail = ""
    with suppress(Refusal):
        detail = _clean_resident_mark_value(word)
    return [ImportedMark(_get_resident_mark_name(fact) if answer == YES else answer, applies=True, value=detail)]


def _parse_column_value(fact: Fact, text: str) -> list[ImportedMark]:
    """Parse the cell of a text or telephone column; a number beside an emergency contact goes to its own column."""
    cell_value = str(fact.parse(text) or "")
    value_by_mark_name = {_get_resident_mark_name(fact): cell_value}
    if fact.key == CONTACT:
        contact_name, phone = split_off_phone(cell_value)
        phone_mark_name = BUILTIN_COLUMNS[mark_kinds.CONTACT_PHONE].name
        value_by_mark_name = {_get_resident_mark_name(fact): contact_name, phone_mark_name: phone}

    return [
        ImportedMark(name, applies=True, value=_clean_resident_mark_value(value))
        for name, value in value_by_mark_name.items()
        if value
    ]


def _parse_resident_mark_detail_cell(flag: Fact, text: str) -> ImportedMark:
    """Parse a cell of the column that holds a flag's detail, such as the grade of a disability.

    A cell that a yes/no column would accept, such as 是, 否 or 已取消, means the same here. The exception is "1",
    which is a grade and not a yes. Any other text means that the flag applies, and is parsed as its details.
    """
    with suppress(Refusal):
        if text != "1" and (mark := _parse_resident_mark_yes_no(flag, text)):
            return mark
    return _parse_resident_mark_details(_get_resident_mark_name(flag), text)


def _describe_resident_marks_in_cell(mark_facts: Sequence[Fact], marks_by_text: _MarksByText, text: str) -> str:
    labels = {_get_resident_mark_name(fact): fact.label for fact in mark_facts}
    return _("、").join(
        describe_imported_resident_mark(mark, str(labels.get(mark.name, mark.name)))
        for mark in marks_by_text.get(text, ())
    )


def describe_imported_resident_mark(mark: ImportedMark, label: str) -> str:
    """Describe a resident's imported status tag with its label, detail and dates."""
    if not mark.applies:
        return _("不是“%(mark)s”") % {"mark": label}
    since = _("%(day)s 起") % {"day": mark.starts_on} if mark.starts_on else ""
    until = _("至 %(day)s") % {"day": mark.ends_on} if mark.ends_on else ""
    return " ".join(filter(None, (label, mark.value, since, until)))


def _merge_row_resident_marks(marks: Sequence[ImportedMark]) -> Iterator[ImportedMark]:
    """Merge a row's values into one per status tag, dropping a tag that one column affirms and another denies."""
    for name in dict.fromkeys(mark.name for mark in marks):
        same_marks = [mark for mark in marks if mark.name == name]
        if len({mark.applies for mark in same_marks}) == 1:
            value = " ".join(dict.fromkeys(mark.value for mark in same_marks if mark.value))[:LONGEST_VALUE]
            dated_marks = (mark for mark in same_marks if mark.starts_on or mark.ends_on)
            chosen_mark = next(dated_marks, same_marks[0])
            yield chosen_mark._replace(value=value)


def list_importable_mark_facts(draft: ImportDraft) -> list[Fact]:
    """List the facts of the tags and own columns that the user may import, with those that the list will add."""
    if len(draft.mapped) == len(draft.sheet.head) and not draft.is_shown:  # nothing to read or to offer
        return []

    catalogue = facts.list_facts(get_viewer_for_resident_lookups(draft.by), internal=True)
    catalogue += [fact for kind in list_planned_kinds(draft) for fact in build_mark_facts(kind)]
    return [fact for fact in catalogue if fact.key.partition(".")[0] in {"mark", NEWCOMER}]


def get_target_code(fact: Fact) -> str:
    """Return the code under which a fact is offered; a community's own goes by its name, as its key is random."""
    return f"mark.{fact.headings[0]}" if fact.place_path else fact.key


def _parse_resident_mark_columns(draft: ImportDraft) -> dict[int, _MarksByText]:
    """Parse every column of tags, and add it to the preview; the result is by column index."""
    mark_facts = list_importable_mark_facts(draft)
    flags = [fact for fact in mark_facts if fact.type is FactType.YES_NO]
    facts_by_column = {column: fact for fact in mark_facts for column in draft.list_columns(get_target_code(fact))}
    for code, value_type in NEW_COLUMN_TYPES.items():
        for column in draft.list_columns(code):
            heading = draft.sheet.head[column]
            name = heading.removeprefix("是否") if code == NEW_FLAG else heading
            with catch_refusal() as attempt:
                facts_by_column[column] = next(build_mark_facts(plan_own_column(draft, heading, name, value_type)))
            if attempt.refusal:
                draft.set_use(column, ColumnUse(UNREAD, AnswerOrigin.NONE, attempt.why))
            elif (stored_code := get_target_code(facts_by_column[column])) in draft.targets:
                draft.set_use(column, draft.uses[column]._replace(code=stored_code))

    marks_by_column = {}
    for column, fact in facts_by_column.items():
        marks_by_column[column] = _parse_resident_mark_column(draft, fact, flags, column)
        describe_cell = partial(_describe_resident_marks_in_cell, mark_facts, marks_by_column[column])
        draft.add_preview_column(column, str(fact.label), describe_cell)
    return marks_by_column


def _read_mark_records(draft: ImportDraft) -> dict[int, list[ImportedMark]]:
    """Return by line the tags that a full export recorded, without those whose own column was edited since."""
    if mark_records.HEADING not in draft.sheet.head:
        return {}

    column = draft.sheet.head.index(mark_records.HEADING)
    records_by_text = parse_column(draft, column, mark_records.parse_mark_records)

    declined_names = {draft.sheet.head[column] for column, use in draft.uses.items() if use.code == NONE}
    marks_by_line = defaultdict(list)
    for line in draft.sheet.lines:
        cells = {heading: cell.text for heading, cell in zip(draft.sheet.head, line.cells, strict=False)}
        for record in records_by_text.get(line.cells[column].text, ()):
            if record.name in declined_names:
                continue
            if record.is_past or mark_records.is_cell_unedited(record, cells.get(record.name, "")):
                marks_by_line[line.number].append(record)
    return marks_by_line


def _apply_mark_records(marks: Sequence[ImportedMark], records: Sequence[ImportedMark]) -> list[ImportedMark]:
    """Return a row's earlier tags, then one current tag of each kind, for which a record counts before a cell."""
    current_marks = {mark.name: mark for mark in (*marks, *records) if not mark.is_past}
    return [*(record for record in records if record.is_past), *current_marks.values()]


def read_resident_mark_columns(draft: ImportDraft) -> list[int]:
    """Read all columns of residents' status tags; return the line numbers of those tagged as newcomers.

    Lists give 流动人口 (newcomer) among the tags, but it is stored as a kind of hukou, which the caller sets.
    """
    records_by_line = _read_mark_records(draft)
    marks_by_column = _parse_resident_mark_columns(draft)
    if not marks_by_column and not records_by_line:
        return []

    newcomer_lines: list[int] = []
    contradicting_lines: list[int] = []
    for line in draft.sheet.lines:
        stated_marks = [
            mark
            for column, marks_by_text in marks_by_column.items()
            for mark in marks_by_text.get(line.cells[column].text, ())
        ]
        merged_marks = list(_merge_row_resident_marks(stated_marks))
        contradicted_names = {mark.name for mark in stated_marks} - {mark.name for mark in merged_marks}
        if contradicted_names:
            contradicting_lines.append(line.number)
        if any(mark.name == NEWCOMER and mark.applies for mark in merged_marks):
            newcomer_lines.append(line.number)

        marks = [mark for mark in merged_marks if mark.name != NEWCOMER]
        marks = _apply_mark_records(marks, records_by_line.get(line.number, ()))
        if marks:
            draft.set_text(line.number, MARKS, json.dumps(marks, ensure_ascii=False))

    text = _(
        "有 %(n)s 行的同一标签既填了“是”又填了“否”（首次出现在第 %(line)s 行），"
        "这些行的该标签不导入，档案中的原有标签不变。"
    )
    draft.note_lines(contradicting_lines, text)

    return newcomer_lines
