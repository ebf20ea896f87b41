"""The import step that reads the name out of a cell that holds more, such as 高立群🌹, 贺敏（党员） or 贺敏党员."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from datetime import date

from django.utils.translation import gettext as _

from mulin.core.imports.plan import Wrong
from mulin.core.imports.questions import ImportDraft, format_line_numbers
from mulin.core.imports.roll.columns import ADDRESS_FIELDS, OWNER
from mulin.core.imports.roll.fact_columns import read_address_texts
from mulin.core.imports.roll.person_columns import parse_person_name
from mulin.core.imports.steps.dropped_values import ask_to_return_rows
from mulin.core.imports.steps.states import BACK
from mulin.core.people.changes import former_values
from mulin.core.people.matching.cells import may_hold_joined_name, read_name_cells
from mulin.core.people.matching.lines import resolve_lines
from mulin.core.people.matching.mention import Mention
from mulin.core.people.matching.reader import LONGEST_LINE
from mulin.core.people.matching.scope import Scope
from mulin.core.people.matching.vocabulary import list_word_ends
from mulin.core.people.models import Person
from mulin.core.people.queries.sensitive_reads import split_into_batches
from mulin.core.places.normalization import build_name_key
from mulin.core.refusals import Refusal
from mulin.core.spreadsheet import SheetRow

_YEAR = re.compile(r"(?:19|20)\d\d")
_LONGEST_PADDED_NAME = 3  # characters; 贺敏 党员 has four
# What stands for a rare character: shapes such as □, descriptions of its parts, private-use codes and variant forms.
_RARE_CHARACTER = re.compile(r"[\u25a0-\u25ff\u2e80-\u2fff\u3013\ue000-\uf8ff\ufffd\U00020000-\U0010ffff]")


def _needs_reading(cell: str) -> bool:
    """Return whether a cell may hold more than a name. One that its row is refused for is left as it is."""
    if cell.isalpha():
        return False

    key = build_name_key(cell)
    is_one_word = len(cell.split()) == 1
    if key.isalpha() and (is_one_word or key.isascii() or len(key) <= _LONGEST_PADDED_NAME):
        return False
    if cell.isalnum():  # 张伟2 is numbered to tell him from 张伟
        return False

    try:
        parse_person_name(cell)
    except Wrong, Refusal:
        return False
    return True


def _exclude_stored_names(cells: Sequence[str]) -> list[str]:
    """Return the cells that are no resident's present or former name just as they stand."""
    keys = [build_name_key(cell) for cell in cells]
    records = Person.records.filter(guest=False, name_key__in=keys)
    renamings = former_values.select_replacing_changes().filter(field=former_values.NAME, old_key__in=keys)
    stored_keys = {*records.values_list("name_key", flat=True), *renamings.values_list("old_key", flat=True)}
    return [cell for cell, key in zip(cells, keys, strict=True) if key not in stored_keys]


def _read_cells(cells: Collection[str], within: str) -> dict[str, Mention]:
    """Return the mention of each cell that holds a name and something else."""
    mentions: dict[str, Mention] = {}
    for batch in split_into_batches(sorted(filter(_needs_reading, cells))):
        mentions |= read_name_cells(_exclude_stored_names(batch), within)
    return {
        cell: mention
        for cell, mention in mentions.items()
        if build_name_key(mention.name) not in {"", build_name_key(cell)}
    }


def _find_registered_names(names: Collection[str], scope: Scope) -> set[str]:
    registered_keys: set[str] = set()
    for keys in split_into_batches(sorted(map(build_name_key, names))):
        registered_keys.update(scope.select_people().filter(name_key__in=keys).values_list("name_key", flat=True))
    return {name for name in names if build_name_key(name) in registered_keys}


def _find_joined_names(cells: Collection[str], scope: Scope) -> dict[str, str]:
    """Return, by cell, the resident's name with which a longer word begins or ends."""
    names_by_cell = {}
    for batch in split_into_batches(sorted(filter(may_hold_joined_name, cells))):
        for cell in _exclude_stored_names(batch):
            # 欧阳春花 is not 欧阳春 with a remark.
            names_by_cell[cell] = [name for name in list_word_ends(cell) if len(cell) - len(name) > 1]

    registered_names = _find_registered_names({name for names in names_by_cell.values() for name in names}, scope)
    return {
        cell: name
        for cell, names in names_by_cell.items()
        if (name := next(filter(registered_names.__contains__, names), ""))
    }


def _format_row_as_line(draft: ImportDraft, line: SheetRow) -> str:
    texts = [draft.get_row_text(line, code) for code in ("name", *ADDRESS_FIELDS, "phone")]
    if year := _YEAR.search(draft.get_row_text(line, "birth_year") or draft.get_row_text(line, "id_card")[6:10]):
        texts.append(f"{year[0]}年生")
    return " ".join(filter(None, texts))[:LONGEST_LINE]


def _read_joined_cells(draft: ImportDraft, cells: Collection[str], scope: Scope) -> dict[int, Mention]:
    """Return, by line, the name in a cell such as 贺敏党员, with a doubt unless the row certainly means her."""
    names_by_cell = _find_joined_names(cells, scope)
    if not names_by_cell:
        return {}

    lines = [line for line in draft.sheet.lines if draft.get_row_text(line, "name") in names_by_cell]
    resolved_lines = resolve_lines([_format_row_as_line(draft, line) for line in lines], scope, on=date.min)

    mentions = {}
    for line, resolved in zip(lines, resolved_lines, strict=True):
        cell = draft.get_row_text(line, "name")
        name = names_by_cell[cell]
        is_certain = [answer.person and answer.mention.name for answer in resolved.resolutions] == [name]
        doubt = "" if is_certain else _("请确认“%(word)s”是否为姓名。") % {"word": cell}
        mentions[line.number] = Mention(name, remark=cell.replace(name, "", 1), doubt=doubt)
    return mentions


def _find_lines_of_namesakes_at_one_door(draft: ImportDraft, mentions: Mapping[int, Mention]) -> set[int]:
    names = {mention.name for mention in mentions.values()}
    lines_by_name_and_address = defaultdict(list)
    for line in draft.sheet.lines:
        name = mentions[line.number].name if line.number in mentions else draft.get_row_text(line, "name")
        if name in names:
            lines_by_name_and_address[name, read_address_texts(draft, line)].append(line.number)
    return {number for numbers in lines_by_name_and_address.values() if len(numbers) > 1 for number in numbers}


def _may_drop_rest(cell: str, mention: Mention, *, may_drop_remark: bool) -> bool:
    """Return whether what stands beside the name is neither part of it nor tells namesakes apart."""
    before, name, after = "".join(cell.split()).partition(mention.name.replace(" ", ""))
    if len(name) < 2 or mention != Mention(mention.name, remark=mention.remark):
        return False
    if _RARE_CHARACTER.search(before + after) or any(map(str.isdigit, after)):
        return False

    is_parted_by_blanks = build_name_key(cell).isalpha() and not cell.isalpha()  # as in 阿依古丽 买买提
    if is_parted_by_blanks:
        return may_drop_remark and not mention.remark
    return may_drop_remark or not mention.remark


def read_names_out_of_cells(draft: ImportDraft) -> None:
    """Give each row the name in its cell. A list of short, plain names causes no query."""
    scope = Scope(draft.by, draft.community.path if draft.community else "")
    cells_by_line = {line.number: draft.get_row_text(line, "name") for line in draft.sheet.lines}
    cells = set(cells_by_line.values())
    mentions_by_cell = _read_cells(cells, scope.within)
    mentions = {number: mentions_by_cell[cell] for number, cell in cells_by_line.items() if cell in mentions_by_cell}
    mentions |= _read_joined_cells(draft, cells, scope)
    if not mentions:
        return

    registered_names = _find_registered_names({mention.name for mention in mentions.values()}, scope)
    namesake_lines = _find_lines_of_namesakes_at_one_door(draft, mentions)
    shortened_lines = []
    doubtful_lines = []
    for line_number, cell in cells_by_line.items():
        mention = mentions.get(line_number)
        if mention is None:
            continue

        is_registered = mention.name in registered_names
        if _may_drop_rest(cell, mention, may_drop_remark=is_registered and line_number not in namesake_lines):
            draft.set_text(line_number, "name", mention.name)
            shortened_lines.append(line_number)
        elif is_registered:
            doubtful_lines.append(line_number)

    draft.note_lines(shortened_lines, _("姓名旁的符号和附注不导入：%(lines)s。"))
    message = _("姓名带有附注，按原样读取，不视为已登记的同名居民：%(lines)s。如为同一人，请删除附注后重新上传。")
    if _ask_about_annotated_namesakes(draft, doubtful_lines) != BACK:
        draft.note_lines(doubtful_lines, message)


def _ask_about_annotated_namesakes(draft: ImportDraft, line_numbers: Sequence[int]) -> str:
    text = _("%(lines)s的姓名带有附注，去掉附注后与已登记的居民同名。是否另行登记？")
    text %= {"lines": format_line_numbers(line_numbers)}
    reasons = dict.fromkeys(line_numbers, _("如为已登记的居民，请删除姓名旁的附注。"))
    return ask_to_return_rows(draft, "name:remark", text, {"new": _("是另一人，按原样新增")}, reasons, code="name")


def read_owners_like_names(draft: ImportDraft) -> None:
    """Give an owner (房东) who is written just as a resident of the list the name that was read for that resident."""
    owner_lines = [line for line in draft.sheet.lines if draft.get_row_text(line, OWNER)]
    if not owner_lines:
        return

    names_by_key = {
        build_name_key(draft.get_raw_text(line, "name")): draft.get_row_text(line, "name") for line in draft.sheet.lines
    }
    for line in owner_lines:
        if name := names_by_key.get(build_name_key(draft.get_row_text(line, OWNER))):
            draft.set_text(line.number, OWNER, name)
