"""The import step that asks which column to read when rows name several people or columns compete.

A column that the user chose is never asked about; only fields that still have their guessed column are.

A question's `preselected` is an answer that the file clearly gives, and the import page shows it as chosen. Its
`default` is only what the command-line import assumes; the page still asks.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import replace
from enum import Enum, auto

from django.utils.translation import gettext as _

from mulin.core.imports.questions import ImportDraft, ImportQuestion
from mulin.core.parsing.identity_numbers import mask_identity_numbers_in_text
from mulin.core.spreadsheet.column_guessing import SheetHeadings
from mulin.core.spreadsheet.column_owners import FORMER_HOMES, ColumnOwner, is_contact_role
from mulin.core.spreadsheet.fields import analyze_headings, guess_column_mapping
from mulin.core.spreadsheet.import_field import EMPTY_WORDS, ImportField
from mulin.core.spreadsheet.vocabulary import ROOM, normalize_heading

NONE = "none"
_MAX_EXAMPLE_LENGTH = 20
_NO_NAMES = EMPTY_WORDS | {"不是", "是的", "户主", "非户主", "本人", "健在", "已故", "去世"}
_CURRENT_HOME = re.compile("^(?:现|常住|实际|居住)")
_ANY_HOME = re.compile("(?:家庭|详细)?[住地]址")
_FORMER_HOME = re.compile(f"(?:{FORMER_HOMES})(?:所在)?(?:地|[住地]?址)")


def ask_about_ambiguous_columns(draft: ImportDraft) -> None:
    """Settle the column of each field whose headings leave more than one possibility."""
    heads = analyze_headings(draft.sheet.head)
    guessed_columns = guess_column_mapping(draft.fields, draft.sheet.head)
    if "road" in draft.mapped and any(draft.get_row_text(line, "road") for line in draft.sheet.lines):
        draft.mapped.update(find_room_column(draft.sheet.head, draft.mapped))

    for field in draft.fields:
        if draft.mapped.get(field.code) != guessed_columns.get(field.code):
            continue

        if field.person:  # the field that names the row's person
            _ask_which_person_to_import(draft, heads, field)
        elif field.personal and "name" in draft.mapped:  # a field that must be about that person
            _ask_whom_column_describes(draft, heads, field)
        else:
            lacks_address_column = field.code == "door" and _ask_about_address_column(draft, heads, field)
            if not lacks_address_column and field.code in draft.mapped:
                _ask_which_column_holds_field(draft, field, heads.find_columns_named(field, field.keys))


def find_room_column(head: Sequence[str], mapped: Mapping[str, int]) -> dict[str, int]:
    """Return the mapping of 房号 where it stands beside 街路巷 and 门牌号, and so is no rival of the door's column."""
    keys = [normalize_heading(heading) for heading in head]
    has_house_numbers = "road" in mapped and "door" in mapped and keys[mapped["door"]].startswith(("门牌", "门楼牌"))
    room_columns = [column for column, key in enumerate(keys) if key in {*ROOM, "室"} and column not in mapped.values()]
    return {"room": room_columns[0]} if has_house_numbers and room_columns and "room" not in mapped else {}


def ask_to_choose_column(
    draft: ImportDraft, field: ImportField, columns: Sequence[int], question: ImportQuestion
) -> None:
    """Offer columns, each with its first value as an example, and map the field to the chosen one.

    The question gets its key here, and its own choices follow the columns.
    """
    head = draft.sheet.head
    column_choices = []
    for column in columns:
        texts = (line.cells[column].text for line in draft.sheet.lines)
        example = next(filter(None, texts), "")
        label = _("使用“%(column)s”（例如 %(example)s）") % {
            "column": head[column],
            "example": mask_identity_numbers_in_text(example)[:_MAX_EXAMPLE_LENGTH],
        }
        column_choices.append((head[column], label))

    choices = (*column_choices, *question.choices)
    answer = draft.ask_question(replace(question, key=f"column:{field.code}", choices=choices))
    if answer == NONE:
        draft.mapped.pop(field.code, None)
    elif answer:
        draft.mapped[field.code] = head.index(answer)


def _filter_available_columns(draft: ImportDraft, field: ImportField, columns: Sequence[int]) -> list[int]:
    """Keep the columns that are not empty and not mapped to another field."""
    taken_columns = {column for code, column in draft.mapped.items() if code != field.code}
    lines = draft.sheet.lines
    return [
        column
        for column in columns
        if column not in taken_columns and any(field.normalize_cell(line.cells[column]).text for line in lines)
    ]


def _has_different_column_values(draft: ImportDraft, field: ImportField, chosen: int, other: int) -> bool:
    """Return whether another column adds anything to the chosen one; 1944 and 1944-03-05 count as equal."""
    for line in draft.sheet.lines:
        chosen_text = field.normalize_cell(line.cells[chosen]).text
        other_text = field.normalize_cell(line.cells[other]).text
        is_contained = other_text in chosen_text  # as an empty cell always is
        is_extension = bool(chosen_text) and other_text.startswith(chosen_text)
        if not is_contained and not is_extension:
            return True
    return False


def _has_person_names(draft: ImportDraft, column: int) -> bool:
    """Return whether a column such as 配偶 (spouse) holds names, rather than only yes, no or blanks."""
    texts = (line.cells[column].text for line in draft.sheet.lines)
    return any(len(text) > 1 and text not in _NO_NAMES for text in texts)


def _ask_which_person_to_import(draft: ImportDraft, heads: SheetHeadings, field: ImportField) -> None:
    chosen_column = draft.mapped.get(field.code)
    if chosen_column is None:
        return

    name_columns = [
        column for column, role in heads.people.roles.items() if column != chosen_column and not is_contact_role(role)
    ]
    name_columns = [column for column in name_columns if _has_person_names(draft, column)]
    other_columns = [
        column
        for column in _filter_available_columns(draft, field, name_columns)
        if _has_different_column_values(draft, field, chosen_column, column)
    ]
    if other_columns:
        heading = draft.sheet.head[chosen_column]
        text = _("每行包含多人，但只能登记一人。请选择要登记的人员所在的列。")
        evidence = _("根据列名判断，本次将登记“%(column)s”列的人员。如需登记其他人员，请再次导入并选择相应的列。") % {
            "column": heading
        }
        question = ImportQuestion(key="", text=text, choices=(), preselected=heading, evidence=evidence)
        ask_to_choose_column(draft, field, [chosen_column, *other_columns], question)


def _ask_which_column_holds_field(draft: ImportDraft, field: ImportField, columns: Sequence[int]) -> None:
    chosen_column = draft.mapped[field.code]
    head = draft.sheet.head
    other_columns = [
        column
        for column in _filter_available_columns(draft, field, columns)
        if column != chosen_column and _has_different_column_values(draft, field, chosen_column, column)
    ]
    if not other_columns or field.either:  # `either`: any of the matching columns will do
        return

    # Beside 现住址, a plain 住址 is often the one on the identity card.
    may_be_outdated = _ANY_HOME.fullmatch(normalize_heading(head[chosen_column])) and any(
        _CURRENT_HOME.match(head[column]) for column in other_columns
    )
    text = _("有多列可能是“%(field)s”，且内容不同，请选择一列。") % {"field": field.label}
    default = "" if may_be_outdated else head[chosen_column]
    question = ImportQuestion(key="", text=text, choices=(), default=default)
    ask_to_choose_column(draft, field, [chosen_column, *other_columns], question)


def _ask_about_address_column(draft: ImportDraft, heads: SheetHeadings, field: ImportField) -> bool:
    """Ask about the door if the list has no real address column, and return whether that is the case.

    If it has one, this returns False, and the caller treats the door like any other field.
    """
    chosen_column = draft.mapped.get(field.code)
    # Columns such as 户籍地址 (registered address). Both questions below offer them as a substitute.
    former_home_columns = _filter_available_columns(
        draft, field, [column for column, key in enumerate(heads.keys) if _FORMER_HOME.fullmatch(key)]
    )

    if chosen_column is None:
        # `field.others` lists headings that are not to be guessed. Only the residents' import has any for the door.
        is_residents_import = bool(field.others)
        if former_home_columns and is_residents_import:
            _ask_whether_to_use_former_home(draft, field, former_home_columns)
        return True

    if _holds_household_numbers(draft, heads, field, chosen_column):
        heading = draft.sheet.head[chosen_column]
        text = _("“%(column)s”只有一个数字，疑似户编号而非门牌。请选择门牌所在的列。") % {"column": heading}
        question = ImportQuestion(key="", text=text, choices=_list_no_door_choices())
        ask_to_choose_column(draft, field, [*former_home_columns, chosen_column], question)
        return True

    return False


def _list_no_door_choices() -> tuple[tuple[str, str], ...]:
    return ((NONE, _("不导入门牌，新增居民只登记到社区（村）")),)


def _ask_whether_to_use_former_home(draft: ImportDraft, field: ImportField, columns: Sequence[int]) -> None:
    text = _("名单中没有现住址，只有“%(column)s”。是否将其作为现住址？") % {"column": draft.sheet.head[columns[0]]}
    question = ImportQuestion(key="", text=text, choices=_list_no_door_choices(), default=NONE)
    ask_to_choose_column(draft, field, columns, question)


def _holds_household_numbers(draft: ImportDraft, heads: SheetHeadings, field: ImportField, column: int) -> bool:
    """Return whether the column guessed as the door seems to hold only the households' serial numbers.

    户号 is a door number if the list also names the building, in a column or in section titles such as 第三组. Without
    that, a 户号 that is only digits is probably no address.
    """
    names_building = "building" in draft.mapped or draft.sheet.has_section_titles
    if heads.keys[column] != "户号" or names_building:
        return False

    texts = {field.normalize_cell(line.cells[column]).text for line in draft.sheet.lines} - {""}
    return bool(texts) and all(map(str.isdecimal, texts))


def _list_rivals_before_name(
    heads: SheetHeadings, field: ImportField, chosen_column: int, name_column: int
) -> list[int]:
    """Return the columns that could be this field, if the chosen one stands before the name column.

    A column usually describes the nearest name to its left. Before the row's own name that rule is a weak guide, so
    every column there with one of the field's headings is a candidate.
    """
    if chosen_column > name_column:
        return []
    return [column for column in range(name_column) if heads.keys[column] in field.keys]


def _ask_whom_column_describes(draft: ImportDraft, heads: SheetHeadings, field: ImportField) -> None:
    """Map a personal field to the column about the row's person, asking if it may be somebody else's.

    For example, under the headings 姓名, 电话, 配偶姓名, 配偶电话 both telephone columns fit the field, but only
    the first is the row's person's own.
    """
    name_column = draft.mapped["name"]
    owners = heads.find_column_owners(field, name_column)  # whom each possible column describes, best column first
    taken_columns = {column for code, column in draft.mapped.items() if code != field.code}
    own_columns = [
        column for column, owner in owners.items() if owner is ColumnOwner.OWN and column not in taken_columns
    ]
    if not own_columns:
        _ask_about_doubtful_columns(draft, heads, field, owners)
        return

    # A field stays unmapped if several columns fit it equally well. The preview's choice of columns settles that.
    if field.code not in draft.mapped:
        is_tied = len(heads.find_personal_columns(field, name_column)) != 1
        if is_tied:
            return

    if draft.mapped.get(field.code) not in own_columns:
        draft.mapped[field.code] = own_columns[0]

    # The user is asked if the other own columns, or like-named columns before the name, hold different values.
    rival_columns = _list_rivals_before_name(heads, field, draft.mapped[field.code], name_column)
    candidate_columns = list(dict.fromkeys([*own_columns, *rival_columns]))
    _ask_which_column_holds_field(draft, field, candidate_columns)


def _ask_about_doubtful_columns(
    draft: ImportDraft, heads: SheetHeadings, field: ImportField, owners: Mapping[int, ColumnOwner]
) -> None:
    """Settle a personal field of which no column is certainly about the row's person."""
    # The guess is dropped. The field is mapped again below only if the doubt is resolved.
    if draft.mapped.get(field.code) in owners:
        del draft.mapped[field.code]

    possible_columns = [column for column, owner in owners.items() if owner is not ColumnOwner.OTHER]
    doubtful_columns = _filter_available_columns(draft, field, possible_columns)
    if not doubtful_columns:
        return

    first_column = doubtful_columns[0]
    preceding_name_column = heads.people.find_preceding_name_column(first_column)
    # In 姓名, 配偶, 电话 the telephone may be the spouse's. If 配偶 holds no names, it must be the person's own.
    if preceding_name_column is not None and not _has_person_names(draft, preceding_name_column):
        draft.mapped[field.code] = first_column
    else:
        question = _build_column_ownership_question(draft, heads, field, first_column, owners[first_column])
        ask_to_choose_column(draft, field, doubtful_columns, question)


class _Variation(Enum):
    """How a column's value varies among the rows that name the same other person.

    For example, under the headings "name | head of household | birth year", the rows of a son and a daughter name the
    same head. If they have two birth years, the column DIFFERS. If both have the same one, it REPEATS.
    """

    DIFFERS = auto()
    REPEATS = auto()
    UNKNOWN = auto()  # no two residents with a value name the same other person


def _build_column_ownership_question(
    draft: ImportDraft, heads: SheetHeadings, field: ImportField, column: int, owner: ColumnOwner
) -> ImportQuestion:
    """Build the question whether a column that follows another person's name is about the row's own person.

    `owner` is the guess from the headings. In these examples the column is 电话, and 姓名 is the row's own person:

    - `EARLIER`, as in 配偶 (spouse), 电话, 姓名: the column is probably the spouse's.
    - `LIKELY`, as in 姓名, 户主 (head of household), 电话: it is probably the own person's.
    """
    head = draft.sheet.head
    name_column = draft.mapped["name"]
    # A column is doubtful only if another person's name precedes it, so the fallback is for the type checker.
    other_name_column = heads.people.find_preceding_name_column(column) or 0
    placeholders = {
        "column": head[column],
        "subject": head[name_column],
        "other": head[other_name_column],
        "field": field.label,
    }
    text = (
        _("“%(column)s”列排在“%(other)s”列之后，填的可能是此人的信息。该列是“%(subject)s”的%(field)s吗？")
        % placeholders
    )
    question = ImportQuestion(key="", text=text, choices=((NONE, _("否，属于他人，不导入")),))

    variation = _compare_rows_of_same_other_person(draft, column, name_column, other_name_column)
    if variation is _Variation.DIFFERS:
        # One person has one value, so a value that changes while the other person stays the same is not theirs.
        evidence = _("“%(other)s”相同的各行，该列内容不同。") % placeholders
        return replace(question, preselected=head[column], evidence=evidence)
    if owner is ColumnOwner.EARLIER:
        return replace(question, preselected=NONE, evidence=_("“%(subject)s”位于该列之后。") % placeholders)
    # A family may share a telephone, but not a birth year or an identity number. If those repeat with the other
    # person's name, the column may well be that person's, so no default is offered.
    if variation is _Variation.REPEATS and field.code in {"birth_year", "id_card"}:
        return replace(question, evidence=_("“%(other)s”相同的各行，该列内容也相同。") % placeholders)

    default = head[column] if owner is ColumnOwner.LIKELY else ""
    return replace(question, default=default)


def _compare_rows_of_same_other_person(
    draft: ImportDraft, column: int, name_column: int, other_name_column: int
) -> _Variation:
    """Return whether a column's value mostly repeats or differs among the rows that name the same other person."""
    first_rows: dict[str, tuple[str, str]] = {}  # the name and the value in each other person's first row
    repeated_count = 0
    differing_count = 0
    for line in draft.sheet.lines:
        other_name, name, value = (line.cells[index].text for index in (other_name_column, name_column, column))
        if not other_name or not value:
            continue

        first_name, first_value = first_rows.setdefault(other_name, (name, value))
        if name == first_name:  # the first row itself, or the same resident again: there is nobody to compare with
            continue
        if value == first_value:
            repeated_count += 1
        else:
            differing_count += 1

    if not repeated_count and not differing_count:
        return _Variation.UNKNOWN
    return _Variation.REPEATS if repeated_count > differing_count else _Variation.DIFFERS
