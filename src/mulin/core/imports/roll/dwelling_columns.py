"""The columns of a residents' list that are about the flat: its use and its owner, and rows of empty flats."""

from __future__ import annotations

import re
from collections import defaultdict
from contextlib import suppress

from django.utils.translation import gettext as _

from mulin.core.imports.questions import ImportDraft
from mulin.core.imports.roll.fact_columns import (
    FactColumnFinder,
    ask_about_unknown_values,
    list_distinct_values,
    read_address_texts,
)
from mulin.core.imports.steps.dropped_values import ask_about_dropped_values
from mulin.core.people.facts.dwellings import DOOR_USE, OWNER_NAME
from mulin.core.people.rules.choices import DoorUse
from mulin.core.people.rules.phone import parse_imported_phone, split_off_phone
from mulin.core.refusals import Refusal
from mulin.core.spreadsheet import SheetRow, vocabulary
from mulin.core.spreadsheet.import_field import EMPTY_WORDS

USE = "door_use"
OWNER = "owner_name"
OWNER_PHONE = "owner_phone"
DWELLING_TEXTS = (USE, OWNER)
LONGEST_OWNER_NAME = 40
NO_RESIDENT = "no_resident"  # marks a row that is only about a door

OWNER_HEADINGS = (*OWNER_NAME.headings, "房主", "房主姓名", "产权人", "产权人姓名", "业主", "业主姓名")
OWNER_PHONE_HEADINGS = tuple(
    f"{owner}{phone}"
    for owner in ("房东", "房主", "业主", "产权人", "出租人")
    for phone in ("电话", "联系电话", "联系方式", "手机", "手机号")
)
_WORDS_FOR_NOBODY = frozenset(
    ("空置", "空", "空房", "空关", "空户", "闲置", "无人", "无人居住", "商铺", "店面", "出租")
)
_LONG_NUMBER_OR_MASK = re.compile(r"\d{6}|[*＊]")
_NO_OWNER = EMPTY_WORDS | {"本人", "自己", "同上", "自住", "是", "否"}


def _parse_door_use(text: str) -> str:
    with suppress(Refusal):
        return str(DOOR_USE.parse(text) or "")
    return ""


def _read_use_column(draft: ImportDraft, column: int) -> None:
    words = [word for word in list_distinct_values(draft, column) if word.lower() not in EMPTY_WORDS]
    parsed_uses = {word: _parse_door_use(word) for word in words}
    uses = {word: use for word, use in parsed_uses.items() if use}
    unknown_words = [word for word in words if word not in uses]
    choices = [(choice.code, str(choice.label)) for choice in DOOR_USE.choices]
    uses |= ask_about_unknown_values(draft, column, unknown_words, choices)

    lines_by_door = defaultdict(list)
    for line in draft.sheet.lines:
        lines_by_door[read_address_texts(draft, line)].append(line)

    for lines in lines_by_door.values():
        door_words = [line.cells[column].text for line in lines]
        stated_uses = [uses[word] for word in door_words if word in uses]
        if not stated_uses:
            continue

        # Where an owner's row says 自住 and a tenant's 租住, part of the flat is let.
        door_use = DoorUse.LET.value if DoorUse.LET in stated_uses else stated_uses[0]
        for line in lines:
            draft.set_text(line.number, USE, door_use)

    labels = {word: DOOR_USE.describe(use) for word, use in uses.items()}
    draft.add_preview_column(column, str(DOOR_USE.label), lambda text: labels.get(text, ""))


def _read_phone_column(draft: ImportDraft, column: int) -> dict[str, str]:
    """Return the telephone number for each cell text of a column, and ask about those that cannot be read."""
    phones = {}
    unreadable_words = []
    for word in list_distinct_values(draft, column):
        try:
            phones[word] = "" if word.lower() in EMPTY_WORDS else parse_imported_phone(word)
        except Refusal:
            unreadable_words.append(word)

    ask_about_dropped_values(draft, column, unreadable_words)
    draft.add_preview_column(column, _("房东电话"), lambda text: phones.get(text, ""))
    return phones


def _read_owner_columns(draft: ImportDraft, finder: FactColumnFinder, column: int) -> None:
    """Give each row its owner's name and telephone; a telephone column wins over a number beside the name."""
    phone_columns = finder.claim_columns_named(OWNER_PHONE_HEADINGS)
    if not phone_columns:
        phone_columns = finder.claim_column_beside(column, vocabulary.PHONE)
    column_phones = _read_phone_column(draft, phone_columns[0]) if phone_columns else {}

    # Both by the text of an owner's cell.
    owner_names = {}
    phones_beside_names = {}
    unreadable_words = []
    words = [word for word in list_distinct_values(draft, column) if word.lower() not in _NO_OWNER]
    for word in words:
        name, phone = split_off_phone(word)
        if _may_be_owner_name(name):
            owner_names[word] = name
            phones_beside_names[word] = phone
        else:
            unreadable_words.append(word)
    ask_about_dropped_values(draft, column, unreadable_words)

    for line in draft.sheet.lines:
        word = line.cells[column].text
        if word in owner_names:
            column_phone = column_phones.get(line.cells[phone_columns[0]].text, "") if phone_columns else ""
            draft.set_text(line.number, OWNER, owner_names[word])
            draft.set_text(line.number, OWNER_PHONE, column_phone or phones_beside_names[word])

    draft.add_preview_column(column, str(OWNER_NAME.label), lambda text: owner_names.get(text, ""))


def _may_be_owner_name(text: str) -> bool:
    return 0 < len(text) <= LONGEST_OWNER_NAME and text.isprintable() and not _LONG_NUMBER_OR_MASK.search(text)


def read_dwelling_columns(draft: ImportDraft, finder: FactColumnFinder) -> None:
    """Give each row the use and the owner of its flat."""
    use_columns = finder.claim_columns_named(DOOR_USE.headings)
    if use_columns:
        _read_use_column(draft, use_columns[0])

    owner_columns = finder.claim_columns_named(OWNER_HEADINGS)
    if owner_columns:
        _read_owner_columns(draft, finder, owner_columns[0])


def _has_personal_data(draft: ImportDraft, line: SheetRow) -> bool:
    return any(draft.get_row_text(line, code) for code in ("birth_year", "id_card", "phone", "sex", "relation"))


def _find_use_of_empty_flat(draft: ImportDraft, line: SheetRow) -> str:
    """Return the use that a row states in place of a name (空置) or beside an empty one; otherwise ""."""
    name = draft.get_row_text(line, "name")
    if name in _WORDS_FOR_NOBODY:
        use = _parse_door_use(name)
        if use:
            return use

    has_no_name = not name or name.lower() in EMPTY_WORDS
    return draft.get_row_text(line, USE) if has_no_name else ""


def read_rows_of_empty_flats(draft: ImportDraft) -> None:
    """Accept a row that names nobody but says what its door is used for, in its own column or in place of the name."""
    if "name" not in draft.mapped:
        return

    count = 0
    for line in draft.sheet.lines:
        use = _find_use_of_empty_flat(draft, line)
        if use and draft.get_row_text(line, "door") and not _has_personal_data(draft, line):
            # A row with an empty name would be refused, so the use, such as 空置, stands in for the name.
            draft.set_text(line.number, "name", DOOR_USE.describe(use))
            draft.set_text(line.number, USE, use)
            draft.set_text(line.number, NO_RESIDENT, "1")
            count += 1

    if count:
        draft.add_note(_("%(n)s 行未填写居民，仅导入门牌、网格、房屋使用和房东，不导入备注等其他内容。") % {"n": count})
