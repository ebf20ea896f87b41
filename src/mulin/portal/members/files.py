"""Turning an uploaded list of members into the lines of the paste form."""

from __future__ import annotations

import re
from collections.abc import Mapping

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.groups.models import Group, GroupKind
from mulin.core.imports.roll.columns import PERSON_FIELDS
from mulin.core.imports.roll.party_members import find_political_status_column, means_party_member
from mulin.core.imports.roll.roads import merge_road_cells
from mulin.core.imports.steps.columns import find_room_column
from mulin.core.refusals import Refusal, require
from mulin.core.spreadsheet.fields import guess_column_mapping
from mulin.core.spreadsheet.import_field import ImportField
from mulin.core.spreadsheet.reading import read_spreadsheet
from mulin.core.spreadsheet.table import BadTable
from mulin.portal.members.joining_days import JOINED

SUBGROUP = ImportField("subgroup", gettext_lazy("党小组"), ("党小组", "所在党小组", "所属党小组"))
_SINCE = ImportField("joined_on", gettext_lazy("加入日期"), ("加入日期", "加入时间"))
BARE_NUMBER = re.compile(r"[\d一二三四五六七八九十]+")
_MOBILE_NUMBER = re.compile(r"1\d{10}")
ADDRESS_UNITS = {"compound": "", "building": "幢", "unit": "单元", "door": ""}


def _format_address(cells: Mapping[str, str]) -> str:
    address = ""
    for code, unit in ADDRESS_UNITS.items():
        text = cells.get(code, "")
        address += text + unit if text.isdecimal() else text
    return address


def convert_member_file_to_lines(data: bytes, group: Group) -> str:
    """Return one line per member of a spreadsheet. For a branch, a column 政治面貌 selects the party members."""
    try:
        sheet = read_spreadsheet(data)
    except BadTable as error:
        raise Refusal(str(error)) from error

    columns = guess_column_mapping((*PERSON_FIELDS, SUBGROUP, _SINCE), sheet.head)
    columns |= find_room_column(sheet.head, columns)
    require("name" in columns, _("表格中未找到“姓名”列。"))

    status_column = find_political_status_column(sheet.head) if group.kind == GroupKind.BRANCH else None
    lines = []
    for line in sheet.lines:
        if status_column is not None and not means_party_member(line.cells[status_column].text):
            continue

        cells = {code: line.cells[column].text for code, column in columns.items()}
        name = cells["name"]
        if not name.isascii():
            name = "".join(name.split())  # rolls pad names with blanks

        phone = cells.get("phone", "")
        if not _MOBILE_NUMBER.fullmatch(phone):
            phone = ""

        subgroup = cells.get("subgroup", "")
        if BARE_NUMBER.fullmatch(subgroup):
            subgroup = f"第{subgroup}组"

        joining = ""
        if cells.get("joined_on"):
            joining = "".join(line.cells[columns["joined_on"]].rough_date_text.split()) + JOINED

        parts = (name, _format_address(cells | merge_road_cells(cells)), phone, subgroup, joining)
        lines.append(" ".join(part for part in parts if part))

    require(lines, _("表格中没有可添加的人员。"))
    return "\n".join(lines)
