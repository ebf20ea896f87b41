"""The import steps that give each column its use: what the user said, else a proposal from its heading or values."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import replace
from itertools import pairwise

from django.utils.translation import gettext as _

from mulin.core.imports.questions import (
    BY_HEADING,
    NONE,
    UNREAD,
    AnswerOrigin,
    ColumnTarget,
    ColumnUse,
    ImportDraft,
)
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import COMMUNITIES
from mulin.core.spreadsheet.cells import EMPTY
from mulin.core.spreadsheet.column_owners import is_family_role
from mulin.core.spreadsheet.fields import analyze_headings, get_known_headings, guess_column_mapping
from mulin.core.spreadsheet.import_field import EMPTY_WORDS
from mulin.core.spreadsheet.proposals import VALUE_FITS, propose_columns
from mulin.core.spreadsheet.recognition import ValueTest, build_name_test, is_sure_reading
from mulin.core.spreadsheet.vocabulary import ROOM, normalize_heading

_CURRENT_HOME = re.compile("(?:现|常住|实际|居住).*[址地]")
_DOOR = re.compile(r".*[\d一二三四五六七八九十](?:[幢栋组]|号楼|单元).*\d[室号]?|\d{1,3}(?:[-#]\d{1,2})?[-#]\d{3,4}")


def choose_field_columns(draft: ImportDraft) -> None:
    """Apply the user's choices, and propose a column for each field that is left."""
    draft.targets |= {field.code: ColumnTarget(str(field.label), _("基本信息")) for field in draft.fields}
    _apply_chosen_uses(draft)

    sheet = replace(draft.sheet, head=list_telling_headings(draft))
    name_column = draft.mapped.get("name")
    matches = analyze_headings(sheet.head).match_fields_to_columns(draft.fields, name_column)
    proposals = propose_columns(draft.fields, sheet, name_column=name_column, value_tests=_build_place_tests(draft))
    for column, (code, is_sure, note) in proposals.items():
        if not code:
            if any(column in columns and draft.needs_column(code) for code, columns in matches.items()):
                draft.doubts[column] = note
        elif code not in matches:  # by its values, which the command never goes by
            if draft.is_shown or code == "door":
                draft.propose_use(column, ColumnUse(code, AnswerOrigin.NONE, note))
        elif not _numbers_households(draft, code, column):
            origin = AnswerOrigin.NONE if _is_too_doubtful_to_assume(draft, code, column) else AnswerOrigin.DEFAULT
            draft.propose_use(column, ColumnUse(code) if is_sure else ColumnUse(code, origin, note))

    if "road" in draft.mapped and not draft.is_column_empty(draft.mapped["road"]):
        for code, column in find_room_column(draft.sheet.head, draft.mapped).items():
            draft.propose_use(column, ColumnUse(code))


def find_room_column(head: Sequence[str], mapped: Mapping[str, int]) -> dict[str, int]:
    """Return the mapping of 房号 where it stands beside 街路巷 and 门牌号, and so is no rival of the door's column."""
    keys = [normalize_heading(heading) for heading in head]
    has_house_numbers = "road" in mapped and "door" in mapped and keys[mapped["door"]].startswith(("门牌", "门楼牌"))
    room_columns = [column for column, key in enumerate(keys) if key in {*ROOM, "室"} and column not in mapped.values()]
    return {"room": room_columns[0]} if has_house_numbers and room_columns and "room" not in mapped else {}


def _apply_chosen_uses(draft: ImportDraft) -> None:
    """Read the choices by column (`use:电话2` is phone) and by field (`column:phone` is 电话2)."""
    head = draft.sheet.head
    chosen_uses = []
    for column, heading in enumerate(head):
        origin, code = draft.find_choice(f"use:{heading}")
        if code not in {"", UNREAD, BY_HEADING}:
            chosen_uses.append((column, ColumnUse(code, origin)))

    for field in draft.fields:
        origin, heading = draft.find_choice(f"column:{field.code}")
        if heading == NONE:
            draft.declined_fields.add(field.code)
            if origin is AnswerOrigin.GIVEN:
                chosen_uses = [
                    (column, use) for column, use in chosen_uses if use.code != field.code or use.origin is origin
                ]
        elif heading and heading in head:
            chosen_uses.append((head.index(heading), ColumnUse(field.code, origin)))

    for column, use in sorted(chosen_uses, key=lambda chosen: list(AnswerOrigin).index(chosen[1].origin)):
        if column not in draft.uses and use.code not in draft.mapped:
            draft.set_use(column, _review_remembered_use(draft, column, use))


def _review_remembered_use(draft: ImportDraft, column: int, use: ColumnUse) -> ColumnUse:
    """Put in doubt a remembered use that this file speaks against."""
    if use.origin not in {AnswerOrigin.REMEMBERED, AnswerOrigin.BORROWED}:
        return use
    if not is_sure_reading("", (), draft.list_texts(column), VALUE_FITS.get(use.code), remembered=True):
        return ColumnUse(use.code, AnswerOrigin.NONE, _("沿用上次的选择，但内容不像这一项"))

    # A common heading such as 电话 may be the resident's in one file and her daughter's in another.
    head = draft.sheet.head
    may_differ = use.origin is AnswerOrigin.BORROWED and normalize_heading(head[column]) in get_known_headings()
    if may_differ and guess_column_mapping(draft.fields, head).get(use.code) != column:
        return ColumnUse(use.code, AnswerOrigin.NONE, _("沿用另一张表格的选择"))
    return use


def empty_declined_columns(draft: ImportDraft) -> None:
    """Keep the cells that the user does not want from the steps that find a column by its heading."""
    draft.source_lines = draft.sheet.lines
    for column, use in draft.uses.items():
        if use.code == NONE:
            draft.sheet = draft.sheet.replace_cells(column, {line.number: EMPTY for line in draft.sheet.lines})


def list_telling_headings(draft: ImportDraft) -> tuple[str, ...]:
    """Return the headings, without that of a relative's column that holds no names but, say, 是 and 否."""
    head = list(draft.sheet.head)
    for column, role in analyze_headings(draft.sheet.head).people.roles.items():
        has_names = any(len(text) > 1 and text not in EMPTY_WORDS for text in draft.list_texts(column))
        if is_family_role(role) and not has_names and draft.source_lines:
            head[column] = ""
    return tuple(head)


def _build_place_tests(draft: ImportDraft) -> dict[str, ValueTest]:
    if "compound" not in draft.targets:  # only lists of people have the parts of an address
        return {}

    places = Place.objects.filter(kind__in=[*COMMUNITIES, Kind.COMPOUND]).values_list("name", "kind")
    if not draft.is_shown:  # the command takes no proposal from them
        places = places.none()
    return {
        "community": build_name_test(name for name, kind in places if kind in COMMUNITIES),
        "compound": build_name_test(name for name, kind in places if kind not in COMMUNITIES),
        "door": lambda text: bool(_DOOR.fullmatch(text)),
    }


def _numbers_households(draft: ImportDraft, code: str, column: int) -> bool:
    """Return whether a column is a 户号 of digits, which is a door only in a list that names the buildings."""
    if code != "door" or "building" in draft.mapped or draft.sheet.has_section_titles:
        return False
    texts = (text.removesuffix(".0") for text in draft.list_texts(column) if text not in EMPTY_WORDS)
    return normalize_heading(draft.sheet.head[column]) == "户号" and "".join(texts).isdecimal()


def _is_too_doubtful_to_assume(draft: ImportDraft, code: str, column: int) -> bool:
    """Return whether an unsure column may well hold an old address, or the head's birth for a whole family."""
    head = draft.sheet.head
    if code == "door":
        has_current_home = any(map(_CURRENT_HOME.match, set(head) - {head[column]}))
        return has_current_home and head[column].endswith("址")

    texts = list(filter(None, draft.list_texts(column))) if code in {"birth_year", "id_card"} else []
    repeat_count = sum(above == text for above, text in pairwise(texts))
    return 3 * repeat_count > len(texts)


def settle_remaining_columns(draft: ImportDraft) -> None:
    """Give a use to every column that is left, so that none is dropped unseen."""
    unread_headings = set(draft.unread_columns)
    codes_by_column = {column: code for code, column in draft.mapped.items()}  # a step may have changed these
    field_codes = {field.code for field in draft.fields}
    for column, heading in enumerate(draft.sheet.head):
        use = draft.uses.get(column)
        if column in codes_by_column:
            draft.uses[column] = (use or ColumnUse(""))._replace(code=codes_by_column[column])
        elif use and use.code not in {NONE, UNREAD, *draft.targets}:
            draft.uses[column] = ColumnUse(UNREAD, AnswerOrigin.DEFAULT, _("原先选择的项目已不可用"))
        elif heading and (use is None or use.code in field_codes):
            draft.uses[column] = (
                _judge_unread_column(draft, column) if heading in unread_headings else ColumnUse(BY_HEADING)
            )


def _judge_unread_column(draft: ImportDraft, column: int) -> ColumnUse:
    heading = draft.sheet.head[column]
    if draft.is_column_empty(column):
        return ColumnUse(UNREAD, note=_("没有内容"))
    if normalize_heading(heading) == "序号":
        return ColumnUse(UNREAD)

    origin, code = draft.find_choice(f"use:{heading}")
    is_in_doubt = column in draft.doubts
    if code == UNREAD and not (is_in_doubt and origin is AnswerOrigin.BORROWED):
        return ColumnUse(UNREAD, origin)
    if is_in_doubt:
        return ColumnUse(UNREAD, AnswerOrigin.NONE, draft.doubts[column])
    return ColumnUse(UNREAD, AnswerOrigin.DEFAULT, _("不会导入；如需保留，请选择"))
