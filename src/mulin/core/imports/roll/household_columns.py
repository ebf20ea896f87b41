"""The households of a residents' list: told apart at one door by their 户号, or else by their heads."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial
from itertools import chain, groupby

from django.utils.translation import gettext as _

from mulin.core.imports.questions import ImportDraft, ImportQuestion
from mulin.core.imports.roll.fact_columns import (
    parse_column,
    read_address_texts,
)
from mulin.core.people.actions.households import LONGEST_NUMBER
from mulin.core.people.facts.dwellings import HOUSEHOLD_NUMBER
from mulin.core.people.queries.personal_details import clean_unencrypted_text
from mulin.core.people.rules.choices import Relation
from mulin.core.spreadsheet import SheetRow

NUMBER = "household_number"
HEAD = "household_head"
SPLIT = "split"


def _read_household_numbers(draft: ImportDraft, column: int) -> None:
    # A spreadsheet that takes it for a number adds ".0".
    numbers = parse_column(draft, column, lambda word: clean_unencrypted_text(word, LONGEST_NUMBER).removesuffix(".0"))

    # A 户号 often stands only in its household's first row, so it is carried down until the next head.
    for lines in _group_lines_by_door(draft):
        number = ""
        for line in lines:
            starts_household = draft.get_row_text(line, "relation") == Relation.HEAD
            listed_number = numbers.get(line.cells[column].text)
            if listed_number:
                number = listed_number
            elif starts_household:
                number = ""
            draft.set_text(line.number, NUMBER, number)
    draft.add_preview_column(column, str(HOUSEHOLD_NUMBER.label), numbers.get)


def _group_lines_by_door(draft: ImportDraft) -> Iterator[list[SheetRow]]:
    """Yield each run of neighbouring rows with the same address."""
    for address, lines in groupby(draft.sheet.lines, key=partial(read_address_texts, draft)):
        door = address[-1]
        if door:
            yield list(lines)


def _ask_to_split_by_heads(draft: ImportDraft) -> None:
    """Where a door has several heads, offer to take the rows below each as her household."""

    def is_head(line: SheetRow) -> bool:
        return draft.get_row_text(line, "relation") == Relation.HEAD

    shared_doors = []
    for lines in _group_lines_by_door(draft):
        first_line, *later_lines = lines
        if is_head(first_line) and any(is_head(line) for line in later_lines):
            shared_doors.append(lines)
    if not shared_doors:
        return

    first_door_lines = shared_doors[0]
    text = _("%(n)s 个门牌有多位户主（首次出现在第 %(line)s 行）。是否将每位户主及其下方人员登记为一户？")
    text %= {"n": len(shared_doors), "line": first_door_lines[0].number}
    choices = ((SPLIT, _("是，分开登记")), ("together", _("不分户，只登记第一位为户主")))
    answer = draft.ask_question(ImportQuestion("households:heads", text, choices, preselected=SPLIT))
    if answer != SPLIT:
        later_heads = [line for lines in shared_doors for line in lines[1:] if is_head(line)]
        for line in later_heads:
            draft.set_text(line.number, "relation", "")
        return

    head_name = ""
    for line in chain.from_iterable(shared_doors):
        if is_head(line):
            head_name = draft.get_row_text(line, "name")
        draft.set_text(line.number, HEAD, head_name)


def read_household_columns(draft: ImportDraft) -> None:
    """Give each row the 户号 of its household, or at a door with several heads the name of its own."""
    number_columns = draft.list_columns(HOUSEHOLD_NUMBER.key)
    if number_columns:
        _read_household_numbers(draft, number_columns[0])

    head_columns = draft.list_columns("head_name")
    if head_columns:
        _read_head_names(draft, head_columns[0], has_numbers=bool(number_columns))
    elif not number_columns:
        _ask_to_split_by_heads(draft)


def _read_head_names(draft: ImportDraft, column: int, *, has_numbers: bool) -> None:
    """Read a column that repeats the head's name, or is merged down her household: who is head, and of whom."""
    has_relations = bool(draft.list_columns("relation"))  # these then say whether a household has a head at all
    for lines in _group_lines_by_door(draft):
        heads = {line.cells[column].text for line in lines}
        names = [draft.get_raw_text(line, "name") for line in lines]
        known_heads = {*names, *(draft.get_row_text(line, "name") for line in lines)}
        known_heads |= {line.cells[column].text for line in lines if line.cells[column].group} - {""}
        is_divided = len(heads) > 1 and (has_numbers or heads <= known_heads)
        for line, name in zip(lines, names, strict=True):
            head = line.cells[column].text
            if head not in known_heads:
                continue

            draft.mark_columns_read(column)
            if is_divided and not draft.get_row_text(line, NUMBER):
                draft.set_text(line.number, HEAD, head)
            if head and head == name and names.count(name) == 1 and not has_relations:
                draft.set_text(line.number, "relation", Relation.HEAD.value)
