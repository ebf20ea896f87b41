"""The columns of a residents' list that are about the flat: its use and its owner, and rows of empty flats."""

from __future__ import annotations

import re
from collections import defaultdict
from contextlib import suppress

from django.utils.translation import gettext as _

from mulin.core.imports.questions import ImportDraft
from mulin.core.imports.roll.columns import OWNER, OWNER_PHONE
from mulin.core.imports.roll.fact_columns import (
    choose_fact_values,
    list_distinct_values,
    parse_column,
    read_address_texts,
)
from mulin.core.people.facts.dwellings import DOOR_USE
from mulin.core.people.rules.choices import DoorUse
from mulin.core.people.rules.phone import parse_imported_phone, split_off_phone
from mulin.core.refusals import Refusal, require
from mulin.core.spreadsheet import SheetRow
from mulin.core.spreadsheet.import_field import EMPTY_WORDS

USE = "door_use"
DWELLING_TEXTS = (USE, OWNER)
PERSONAL_TEXTS = ("birth_year", "id_card", "phone", "sex", "relation")
LONGEST_OWNER_NAME = 40
NO_RESIDENT = "no_resident"  # marks a row that is only about a door

_WORDS_FOR_NOBODY = frozenset(
    ("空置", "空", "空房", "空关", "空户", "闲置", "无人", "无人居住", "商铺", "店面", "出租")
)
_LONG_NUMBER_OR_MASK = re.compile(r"\d{6}|[*＊]")
_NO_OWNER = EMPTY_WORDS | {"本人", "自己", "自住", "是", "否"}


def _parse_door_use(text: str) -> str:
    with suppress(Refusal):
        return str(DOOR_USE.parse(text) or "")
    return ""


def _read_use_column(draft: ImportDraft, column: int) -> None:
    words = [word for word in list_distinct_values(draft, column) if word.lower() not in EMPTY_WORDS]
    parsed_uses = {word: use for word in words if (use := _parse_door_use(word))}
    uses = choose_fact_values(draft, DOOR_USE, column, words, parsed_uses)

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


def _read_owner_columns(draft: ImportDraft) -> None:
    """Give each row its owner's name and telephone; a telephone column wins over a number beside the name."""
    phones = parse_column(draft, draft.mapped[OWNER_PHONE], parse_imported_phone) if OWNER_PHONE in draft.mapped else {}
    owners = parse_column(draft, draft.mapped[OWNER], parse_owner, _NO_OWNER)

    for line in draft.sheet.lines:
        name, phone = owners.get(draft.get_raw_text(line, OWNER), ("", ""))
        draft.set_text(line.number, OWNER, name)
        draft.set_text(line.number, OWNER_PHONE, phones.get(draft.get_raw_text(line, OWNER_PHONE)) or phone)


def parse_owner(text: str) -> tuple[str, str]:
    """Return the name and any telephone in an owner's cell, or raise `Refusal`."""
    name, phone = split_off_phone(text)
    require(0 < len(name) <= LONGEST_OWNER_NAME and name.isprintable() and not _LONG_NUMBER_OR_MASK.search(name), text)
    return name, phone


def read_dwelling_columns(draft: ImportDraft) -> None:
    """Give each row the use and the owner of its flat."""
    for column in draft.list_columns(DOOR_USE.key):
        _read_use_column(draft, column)

    if OWNER not in draft.mapped:
        draft.mapped.pop(OWNER_PHONE, None)
        return

    _read_owner_columns(draft)


def recognize_owners_list(draft: ImportDraft) -> None:
    """Read a list that names owners and no residents as one of flats, whose telephone is the owner's."""
    if "name" in draft.mapped or OWNER not in draft.mapped:
        return

    if "phone" in draft.mapped:
        draft.mapped.setdefault(OWNER_PHONE, draft.mapped["phone"])
    for code in ("phone", "birth_year", "id_card", "same", "source_key"):
        draft.mapped.pop(code, None)
    message = _("“%(column)s”只登记为房东（业主），不计入居民。如名单所列为住户，请将该列改选为“姓名”。")
    draft.add_note(message % {"column": draft.sheet.head[draft.mapped[OWNER]]})


def _has_personal_data(draft: ImportDraft, line: SheetRow) -> bool:
    return any(draft.get_row_text(line, code) for code in PERSONAL_TEXTS)


def names_nobody(draft: ImportDraft, line: SheetRow) -> bool:
    """Return whether a row has no name, or in its place a word such as 空置."""
    name = draft.get_row_text(line, "name")
    return not name or name in _WORDS_FOR_NOBODY or name.lower() in EMPTY_WORDS


def read_rows_of_empty_flats(draft: ImportDraft) -> None:
    """Accept a row that names no resident, but its door's owner or use; the use may stand in place of the name."""
    count = 0
    for line in draft.sheet.lines:
        if not names_nobody(draft, line):
            continue

        name = draft.get_row_text(line, "name")
        named_use = _parse_door_use(name) if name in _WORDS_FOR_NOBODY else ""
        use = named_use or draft.get_row_text(line, USE)
        if (use or draft.get_row_text(line, OWNER)) and not _has_personal_data(draft, line):
            # A row without any name would be refused, so the use, such as 空置, stands in for it.
            draft.set_text(line.number, "name", DOOR_USE.describe(use))
            draft.set_text(line.number, USE, use)
            draft.set_text(line.number, NO_RESIDENT, "1")
            count += 1
        elif not name:
            draft.reject_row(line.number, "name", _("不能为空。"))

    if count:
        draft.add_note(_("%(n)s 行未填写居民，仅导入门牌、网格、房屋使用和房东，不导入备注等其他内容。") % {"n": count})
