"""Parsing of a person's identity and home from a row, shared by every import that names residents.

A full address such as 阳光苑3-2-201 consists of an estate (`compound`), a building, an entrance (`unit`, 单元) and a
door. The estate and the entrance are optional: 3-201 is door 201 of building 3.

Besides its cells, a row carries texts that earlier steps of the import have put there, such as `PLANNED` and `NUMBER`.
"""

from __future__ import annotations

import json
import re
from collections import Counter, defaultdict
from contextlib import suppress
from dataclasses import dataclass, replace
from datetime import date, datetime
from functools import lru_cache

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core import parsing
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.imports.place_index import PlaceIndex, ResolvedHome
from mulin.core.imports.plan import ImportRow, Wrong, read_import_rows
from mulin.core.imports.roll.columns import ADDRESS_FIELDS, PEOPLE
from mulin.core.imports.roll.personal_details import NUMBER
from mulin.core.imports.steps.past_addresses import PAST_HOME, find_past_home
from mulin.core.parsing.identity_numbers import extract_birth_date, normalise_identity_number
from mulin.core.people.actions.registration import LONGEST_NAME, clean_birth_year
from mulin.core.people.matching.rows import ImportedListIndex, PersonInRow
from mulin.core.people.rules import phone as phones
from mulin.core.places import address
from mulin.core.places.actions import clean_place_name
from mulin.core.places.models import Place
from mulin.core.places.normalization import build_name_key, collapse_whitespace
from mulin.core.places.queries import COMMUNITIES, get_community_path
from mulin.core.spreadsheet import Sheet, SheetRow
from mulin.core.spreadsheet.fields import Mapped, list_unmapped_headings
from mulin.core.spreadsheet.vocabulary import normalize_heading

# A list may name estates and buildings that the import has yet to create. An earlier step (`home_tree.py`) plans them
# and gives each such row its home under this key, as JSON: [estate, building number, building name, entrance, door].
PLANNED = "planned_home"
_MAX_QUOTED_LENGTH = 20  # of a cell's text in a message
_MOBILE = re.compile(r"1[3-9]\d{9}")
_IDENTITY_NUMBER = re.compile(r"\d{6}(?P<year>\d{4})\d{7}[\dXx]|\d{6}(?P<short_year>\d{2})\d{7}")
_DATE = re.compile(r"(?:19|20)\d\d[-/](?P<month>\d\d?)[-/](?P<day>\d\d?)")  # 2026-03-05
_BARE_DOOR = re.compile(r"(?P<digits>\d+)[号室]?")  # 201 or 201室
_BUILDING_COLUMN_HEADING = re.compile(r".{0,3}[组队幢栋楼][号名别数]?")  # 楼号, 所在楼栋 or 村民小组
_SEVERAL_NAMES = re.compile(r"[\u4e00-\u9fff]{2,4}(?:\s*[、，,;；/&+\n]\s*[\u4e00-\u9fff]{2,4})+")
_SURNAMES = "王李张刘陈杨赵黄周吴徐孙胡朱高林何郭马罗梁宋郑谢韩唐冯于董萧程曹袁邓许傅沈曾彭吕"
_TWO_NAMES = re.compile(rf"[{_SURNAMES}][\u4e00-\u9fff]{{1,2}}(?:\s+|[和与及])[{_SURNAMES}][\u4e00-\u9fff]{{1,2}}")
# What rolls write for an empty flat or an unknown tenant, and numbers from another column
_NO_NAME = re.compile(r"空[置房关户]?|无人?(?:居住)?|暂无|不详|未知|同上|出租|租[户客]|未入住|[-—–－/\\〃″.。…*\d\s]+")
# What stands below a list: counts, who filled it in and when, where the seal goes
_FOOTER_TEXT = re.compile(r"[:：]|\d\s*(?:[人户名](?![\u4e00-\u9fff])|年\s*\d)|盖章|签[章字名]|^[（(].*[)）]$|一式.份")
_SECTION_HEADING = re.compile(r"第?[一二三四五六七八九十\d]+(?:组|幢|栋|号楼|单元)")
_CONTROL_CHARACTER = re.compile(r"[\x01-\x08\x0e-\x1b\x7f]")
_MASKED_NAME = re.compile(r"[\u4e00-\u9fff][*＊×]+(?:[\u4e00-\u9fff]|$)")  # 王*芳
_SAME_PERSON_ADVICE = gettext_lazy("只能填“是”或“不是”。")
_IS_SAME_PERSON = dict.fromkeys(("是", "是同一位", "同一位", "同一人", "yes"), True)
_IS_SAME_PERSON |= dict.fromkeys(("不是", "否", "不", "另一位", "不是同一位", "no"), False)


@dataclass(frozen=True, slots=True)
class ImportedPerson:
    """A resident as an import row describes them; values that the row omits are empty."""

    name: str
    home: ResolvedHome
    phone: str = ""
    birth_year: int | None = None
    number: str = ""  # the list's own number (编号) for the person
    is_same_person: bool | None = None  # the answer to whether this is the registered person who was asked about
    birth_date: date | None = None

    @property
    def normalized(self) -> PersonInRow:
        """Return the person's details in the normalised form used for matching."""
        path = self.home.path
        number = f"{get_community_path(path)}#{self.number}" if self.number else ""
        digits = phones.extract_phone_digits(self.phone)
        return PersonInRow(
            build_name_key(self.name), path, self.birth_year, digits, number, self.is_same_person, born=self.birth_date
        )


class PersonRowParser:
    """A parser of the person in each row; `verb` is the permission needed at that person's home."""

    def __init__(self, *, by: Viewer, now: datetime, community: Place | None, verb: str) -> None:
        self._by = by
        self._now = now
        self._community = community
        self._verb = verb
        self.place_index = PlaceIndex()
        self._homes: dict[tuple[str, ...], ResolvedHome] = {}  # by the cells that name them: a household shares one
        self._has_separate_buildings = False
        self._has_separate_floors = False
        # The list's names, by community path and row number (编号). The residents' import compares them with the stored
        # names to tell whether these numbers are those of another list.
        self.names_by_row_number: dict[str, dict[str, str]] = defaultdict(dict)

    def scan_whole_list(self, sheet: Sheet, mapped: Mapped) -> ImportedListIndex:
        """Collect everybody in the whole list, with doors and phone numbers for names that occur more than once.

        Call it before parsing any row. It also notes how the list writes its addresses, which `parse_home` depends on,
        and fills `numbered`.
        """
        self._note_address_columns(sheet, mapped)
        names = self._collect_names_and_numbers(sheet, mapped)
        # A door registered as 3-201 may be taken for the list's 3-1-201, but not if the list also has a 3-2-201.
        # Where all doors are registered with their entrance, the question does not arise.
        if self.place_index.has_doors_without_entrance:
            self._collect_building_entrances(sheet, mapped)

        identifying_columns = [mapped[code] for code in ("door", "building", "birth_year", "id_card") if code in mapped]
        has_only_names = not any(line.cells[column].text for line in sheet.lines for column in identifying_columns)
        list_index = ImportedListIndex(names, has_only_names=has_only_names)

        name_counts = Counter(names)
        lines = tuple(line for name, line in zip(names, sheet.lines, strict=True) if name_counts[name] > 1)
        for row in read_import_rows(replace(sheet, lines=lines), PEOPLE, mapped) if "name" in mapped else ():
            row.faults.clear()  # a row that goes back still tells its namesakes apart
            if person := self.parse_person(row):
                list_index.add(person.normalized)

        return list_index

    def _note_address_columns(self, sheet: Sheet, mapped: Mapped) -> None:
        """Note whether the list gives buildings or floors apart from the doors.

        If it does, a door cell alone is only part of an address: 201 may be in any building, and 01 on any floor. A row
        that lacks the other part is then refused. A column counts even if the import does not read it.
        """
        has_building_column = "building" in mapped and any(line.cells[mapped["building"]].text for line in sheet.lines)
        unread_headings = [normalize_heading(head) for head in list_unmapped_headings(sheet, mapped)]
        has_unread_building_column = any(map(_BUILDING_COLUMN_HEADING.fullmatch, unread_headings))
        self._has_separate_buildings = has_building_column or sheet.has_section_titles or has_unread_building_column
        self._has_separate_floors = bool({"楼层", "层", "层数"} & set(unread_headings))

    def _collect_names_and_numbers(self, sheet: Sheet, mapped: Mapped) -> list[str]:
        """Return each line's name behind its community's path, and note its number (编号) in `numbered`."""
        paths_by_community_text = {"": self._community.path if self._community else ""}
        names = []
        for line in sheet.lines:
            step_texts = sheet.texts.get(line.number, {})  # what the import's earlier steps put in place of cells
            community_text = line.cells[mapped["community"]].text if "community" in mapped else ""
            community_text = step_texts.get("community", community_text)
            if community_text not in paths_by_community_text:
                place = self.place_index.find_place_by_name(community_text, tuple(COMMUNITIES))
                paths_by_community_text[community_text] = place.path if place else community_text
            community_path = paths_by_community_text[community_text]

            name = build_row_name_key(sheet, mapped, line)
            names.append(f"{community_path}{name}")
            if "source_key" in mapped:
                number = collapse_whitespace(line.cells[mapped["source_key"]].text).removesuffix(".0")
                self.names_by_row_number[community_path][number] = name
        return names

    def _collect_building_entrances(self, sheet: Sheet, mapped: Mapped) -> None:
        """Tell the index of places about every entrance (单元) that the list's addresses name."""
        fields = [field for field in PEOPLE if field.code in ADDRESS_FIELDS and field.code in mapped]
        columns = ([line.cells[mapped[field.code]] for line in sheet.lines] for field in fields)
        distinct_address_cells = dict.fromkeys(zip(*columns, strict=True))
        for cells in distinct_address_cells:
            row = ImportRow(
                {field.code: field.normalize_cell(cell).text for field, cell in zip(fields, cells, strict=True)}
            )
            with suppress(Wrong):  # reported when its row is read
                door = join_address_cells(row)
                parsed_address = address.parse_address(door)
                if parsed_address and parsed_address.unit:
                    self.place_index.note_entrance(self.get_row_community(row), door)

    def parse_person(self, row: ImportRow) -> ImportedPerson | None:
        """Parse the person that a row names; on errors, record them in the row and return None."""
        name = row.parse_field("name", "", parse_person_name, row.text("name"))
        phone = row.parse_field("phone", "", phones.parse_imported_phone, row.text("phone"))
        stated_year = row.parse_field("birth_year", None, _parse_birth_year, row.text("birth_year"), self._now)
        # "id_card" is the identity number as typed. `NUMBER` is the one that an earlier step has validated, which it
        # may have found in the 编号 column instead.
        identity_number = row.text("id_card") or row.text(NUMBER)
        year = row.parse_field("id_card", None, _derive_birth_year_from_id, identity_number, stated_year, self._now)
        record_number = row.parse_text("source_key", longest=80)
        is_same_person = row.parse_word("same", _IS_SAME_PERSON, _SAME_PERSON_ADVICE)
        home = self.parse_home(row)
        if row.faults or home is None:
            return None

        return ImportedPerson(name, home, phone, year, record_number, is_same_person, _get_birth_date(row))

    def parse_home(self, row: ImportRow) -> ResolvedHome | None:
        """Parse the home that a row names; on an error, record it in the row and return None."""
        return row.parse_field("community", None, self._get_cached_home, row)

    def may_edit_at(self, path: str) -> bool:
        """Return whether the importing user may register people at a place."""
        return self._by.ref == SYSTEM.ref or self._by.can(self._verb, path)

    def require_edit_at(self, path: str) -> None:
        """Require the importing user to have permission to change records at a place."""
        if not self.may_edit_at(path):
            raise Wrong("community", _("该居民登记在其他社区，如有变动请联系该社区修改。"))

    def _get_cached_home(self, row: ImportRow) -> ResolvedHome:
        address_texts = tuple(map(row.text, (*ADDRESS_FIELDS, PLANNED, PAST_HOME)))
        if address_texts not in self._homes:
            self._homes[address_texts] = self._resolve_row_home(row)
        return self._homes[address_texts]

    def get_row_community(self, row: ImportRow) -> Place:
        """Return the community that a row names, or else that of the list."""
        return self.place_index.get_row_community(row.text("community"), self._community)

    def _resolve_row_home(self, row: ImportRow) -> ResolvedHome:
        door = join_address_cells(row)
        if self._has_separate_buildings and not row.text("building") and _BARE_DOOR.fullmatch(door):
            message = _("只有房号“%(door)s”，缺少楼栋。如楼栋只写在首行或小标题中，请在每行补全。")
            raise Wrong("building", message % {"door": door[:_MAX_QUOTED_LENGTH]})

        bare_door = _BARE_DOOR.fullmatch(row.text("door")) if self._has_separate_floors else None
        if bare_door and len(bare_door["digits"]) < 3:  # a number with its floor, such as 201, has three
            message = _("房号“%(door)s”缺少楼层，不同楼层会被合为一户。请填写完整，例如 201。")
            raise Wrong("door", message % {"door": bare_door.group()})

        community = self.get_row_community(row)
        if past_home := find_past_home(row):
            home = past_home
        elif row.text(PLANNED):  # the building may not exist yet, so the address cannot be looked up
            estate, building_number, building_name, unit, door_code = json.loads(row.text(PLANNED))
            planned_address = address.Address(building_number, door=door_code, unit=unit)
            home = self.place_index.plan_home(community, estate, building_name, planned_address)
        elif door:
            home = self.place_index.resolve_address(community, door, "door")
        else:
            home = ResolvedHome(community)

        if not self.may_edit_at(home.path):
            raise Wrong("community", _("您没有%(name)s的登记权限。") % {"name": community.title})

        return home


def build_row_name_key(sheet: Sheet, mapped: Mapped, line: SheetRow) -> str:
    """Return a line's normalised name, as the import's steps have left it."""
    if "name" not in mapped:  # a list of owners
        return ""
    step_texts = sheet.texts.get(line.number, {})
    return build_name_key(step_texts.get("name", line.cells[mapped["name"]].text))


def _get_birth_date(row: ImportRow) -> date | None:
    """Return the birth date that the steps of a residents' import have read, from its column or identity number."""
    if row.text("birth_date"):
        return date.fromisoformat(row.text("birth_date"))
    return extract_birth_date(row.text(NUMBER)) if row.text(NUMBER) else None


def parse_person_name(text: str) -> str:
    """Return a cell as a name to store; refuse several names, a damaged one, and what is no name."""
    if _SEVERAL_NAMES.fullmatch(text) or _TWO_NAMES.fullmatch(text):
        raise Wrong("name", _("该单元格疑似包含多人，请每人填写一行。"))
    if "?" in text or "？" in text:
        raise Wrong("name", _("姓名中含问号，可能是生僻字在保存时丢失，请对照原件补全。"))
    if _CONTROL_CHARACTER.search(text):
        raise Wrong("name", _("部分文字为乱码，请对照原件补全。"))
    if _NO_NAME.fullmatch(text) or _SECTION_HEADING.fullmatch(text) or _FOOTER_TEXT.search(text):
        message = _("“%(text)s”不是有效的姓名。请填写姓名；如无人居住，请删除此行。")
        raise Wrong("name", message % {"text": text[:_MAX_QUOTED_LENGTH]})
    if _MASKED_NAME.search(text):
        raise Wrong("name", _("姓名中含星号，请对照原件补全。"))
    if _MOBILE.search(text):
        raise Wrong("name", _("姓名中含电话号码，请移至电话列。"))

    return clean_place_name(text, LONGEST_NAME)


@lru_cache(maxsize=256)  # a roll has about a hundred different ones
def _parse_birth_year(text: str, now: datetime) -> int | None:
    if not text:
        return None
    if _MOBILE.fullmatch(phones.extract_phone_digits(text)):
        message = _("“%(text)s”疑似电话号码，不是出生年份，请检查是否填错列。")
        raise Wrong("birth_year", message % {"text": text[:_MAX_QUOTED_LENGTH]})
    if re.match(r"1905[-/]", text):  # day 1944 of a spreadsheet's calendar is 27 April 1905
        message = _("内容被表格软件转成了日期（%(date)s）。请将该列设为“文本”格式后重新填写。")
        raise Wrong("birth_year", message % {"date": text})
    return clean_birth_year(parsing.parse_birth_year(text), now)


def _derive_birth_year_from_id(text: str, year: int | None, now: datetime) -> int | None:
    """Return the birth year in an identity number, refusing a row that states a different year."""
    match = _IDENTITY_NUMBER.fullmatch(normalise_identity_number(text)) if text else None
    if match is None:  # empty, or partly hidden by stars
        return year
    # An old number of 15 digits gives only the last two digits of the year.
    year_text = match["year"] or f"19{match['short_year']}"
    birth_year = clean_birth_year(int(year_text), now)
    if year and birth_year != year:
        raise Wrong("birth_year", _("出生年份与身份证号不一致。"))
    return birth_year


def join_address_cells(row: ImportRow) -> str:
    """Join a row's estate, building, entrance and door cells into one address.

    The door cell may repeat the building. With building "3幢" and entrance "2", the door "3-201" gives 3-2-201, and so
    does the door "3-2-201".
    """
    door = row.text("door")
    date_match = _DATE.fullmatch(door)
    if date_match:
        guess = f"{int(date_match['month'])}-{int(date_match['day'])}"
        raise Wrong(
            "door",
            _("门牌被 Excel 转成了日期（原值可能是 %(guess)s）。请将该列设为“文本”格式后重新填写。") % {"guess": guess},
        )
    if row.text("unit") and not row.text("building"):
        return _join_entrance_without_building(row)

    full_door = _parse_door_repeating_building(row)
    if full_door is None:
        return _join_address_parts(row.text("compound"), row.text("building"), row.text("unit"), door)
    if row.text("unit") and not full_door.unit:
        return _insert_entrance(row, full_door)
    return _join_address_parts(row.text("compound"), door)


def _parse_door_repeating_building(row: ImportRow) -> address.Address | None:
    """Return the address in a row's door cell if it names the same building as the building cell, or else None."""
    in_door_cell = address.parse_address(row.text("door")) if row.text("building") else None
    if in_door_cell is None or not in_door_cell.door:
        return None

    # A building without digits, such as 东楼, gets the number 0, which no ordinary door cell repeats.
    building_digits = re.sub(r"\D", "", row.text("building")) or "0"
    is_same_building = in_door_cell.building == address.normalize_address_number(building_digits)
    return in_door_cell if is_same_building else None


def _join_address_parts(*parts: str) -> str:
    text = ""
    for part in parts:
        joint = text[-1:] + part[:1]
        needs_dash = len(joint) == 2 and joint.isascii() and joint.isalnum()  # 3 and 201 must not become 3201
        text += f"-{part}" if needs_dash else part
    return text


def _join_entrance_without_building(row: ImportRow) -> str:
    """Return the address of a row that has an entrance cell but no building cell.

    The building must then be in the door cell: entrance "2" and door "3-201" give 3-2-201. Simply joining entrance "2"
    and door "201" would give 2-201, which reads as building 2, so such a row is refused.
    """
    door_cell = row.text("door")
    in_door_cell = address.parse_address(door_cell)
    if in_door_cell is None or not in_door_cell.door:
        raise Wrong("building", _("已填写单元，但缺少楼栋，请补充。"))

    if in_door_cell.unit:  # the door cell has its own entrance, so at most the estate is missing
        return door_cell if in_door_cell.compound else row.text("compound") + door_cell

    # With entrance "2", the door "2-701" may mean building 2, or may only repeat the entrance. Without the dash, as in
    # "2幢701", the number is taken for the building's.
    if in_door_cell.building == _read_entrance(row) and "-" in door_cell:
        raise Wrong("building", _("已填写单元，但缺少楼栋，请补充。"))

    return _insert_entrance(row, in_door_cell)


def _read_entrance(row: ImportRow) -> str:
    return address.normalize_address_number(row.text("unit").removesuffix("单元"))


def _insert_entrance(row: ImportRow, in_door_cell: address.Address) -> str:
    """Return the address in a row's door cell with the row's entrance between building and door."""
    estate = in_door_cell.compound or row.text("compound")
    return f"{estate}{in_door_cell.building}-{_read_entrance(row)}-{in_door_cell.door}"
