"""Guessing columns from their headings, and reading placeholders such as "不详" as empty cells."""

from __future__ import annotations

import pytest
from django.utils import translation

from mulin.apps.nearby.imports.columns import FACILITIES
from mulin.apps.voice.imports.columns import VOICES
from mulin.core.imports.registry import IMPORT_TYPES, ImportType
from mulin.core.imports.roll.columns import PEOPLE
from mulin.core.spreadsheet import SheetCell, read_spreadsheet
from mulin.core.spreadsheet.fields import guess_column_mapping
from mulin.core.spreadsheet.import_field import ImportField
from tests.core.spreadsheet.files import find_ambiguous_fields

PEOPLE_FIELDS = {field.code: field for field in PEOPLE}
YEAR = PEOPLE_FIELDS["birth_year"]
COMMUNITY = PEOPLE_FIELDS["community"]
STEP_FREE = next(field for field in FACILITIES if field.code == "step_free")


@pytest.mark.parametrize("kind", IMPORT_TYPES.values(), ids=IMPORT_TYPES)
@pytest.mark.parametrize("printed", ["zh-hans", "en"])
@pytest.mark.parametrize("reader", ["zh-hans", "en"])
def test_template_headings_are_recognized_in_both_languages(kind: ImportType, printed: str, reader: str) -> None:
    offered_fields = [field for field in kind.fields if field.offered]
    with translation.override(printed):
        head = tuple(str(field.label) for field in offered_fields)
    with translation.override(reader):
        mapping = guess_column_mapping(kind.fields, head)

    assert mapping == {field.code: column for column, field in enumerate(offered_fields)}


@pytest.mark.parametrize(
    ("field", "text", "kept"),
    [
        (YEAR, "不详", ""),
        (YEAR, "-", ""),
        (YEAR, "N/A", ""),
        (YEAR, "1944", "1944"),
        # A required field is never emptied.
        (PEOPLE_FIELDS["name"], "无", "无"),
        # Nor is the community, because an empty cell would put the row into the list's default community.
        (COMMUNITY, "未知", "未知"),
        # Under step-free access, 无 ("none") is an answer.
        (STEP_FREE, "无", "无"),
    ],
)
def test_placeholder_is_read_as_empty_unless_it_may_be_a_value(field: ImportField, text: str, kept: str) -> None:
    assert field.normalize_cell(SheetCell(text)).text == kept


def test_whole_number_written_as_a_float_loses_its_decimal_point() -> None:
    building = PEOPLE_FIELDS["building"]

    assert building.normalize_cell(SheetCell("88.0")).text == "88"
    assert building.normalize_cell(SheetCell("3.10")).text == "3.10"
    assert building.normalize_cell(SheetCell("88")).text == "88"
    assert YEAR.normalize_cell(SheetCell("1944.0")).text == "1944.0"  # read by its own rule


@pytest.mark.parametrize(
    ("fields", "heads", "mapped"),
    [
        # The brackets name an emergency contact (紧急联系人) and a spouse (配偶).
        (PEOPLE, "姓名,电话（紧急联系人）,出生年份(配偶)", {"name": 0}),
        # A telephone after an emergency contact or a grid worker (网格员) is theirs, unless it says "own" (本人).
        (PEOPLE, "姓名,紧急联系人,与本人关系,联系电话", {"name": 0}),
        (PEOPLE, "姓名,联系电话,网格员,联系电话", {"name": 0, "phone": 1}),
        (PEOPLE, "姓名,配偶,本人电话", {"name": 0, "phone": 2}),
        # The registered address (户籍) is not where the person lives.
        (PEOPLE, "姓名,地址（户籍）,现住址", {"name": 0, "door": 2}),
        # Two rows of headings: the name and the telephone in the second stand under the emergency contact.
        (PEOPLE, "姓名,门牌,紧急联系人,\n,,姓名,电话", {"name": 0, "door": 1}),
        # 居委会 is the community and not another person, so the columns after it are read.
        (PEOPLE, "姓名,居委会,组别,门牌号", {"name": 0, "community": 1, "building": 2, "door": 3}),
        # These are the text of the reply (答复), the time of closing (办结) and the telephone of the handler (承办人).
        (VOICES, "内容（答复）,时间（办结）,承办人,联系电话", {}),
        # 来电号码 is the caller's number wherever it stands.
        (VOICES, "诉求内容,承办人,来电号码", {"words": 0, "phone": 2}),
        # Two rows of headings: the 内容 in the second stands under the handling (办理情况), not the report.
        (VOICES, "时间,来电人,办理情况,\n,,单位,内容", {"time": 0, "user": 1}),
    ],
)
def test_a_column_about_somebody_else_is_not_read(
    fields: tuple[ImportField, ...], heads: str, mapped: dict[str, int]
) -> None:
    sheet = read_spreadsheet(f"{heads}\n1,1,1,1\n".encode())
    assert guess_column_mapping(fields, sheet.head) == mapped


def test_members_beside_the_head_of_a_household_are_asked_about() -> None:
    assert find_ambiguous_fields(PEOPLE, ("户主", "家庭成员", "门牌")) == {"name": ("户主", "家庭成员")}
