"""Lists with the headings of earlier templates are read as they were before those headings were reworded."""

from __future__ import annotations

import pytest
from django.utils import translation

from mulin.core.imports.registry import IMPORT_TYPES
from mulin.core.spreadsheet.fields import guess_column_mapping

# Each field's code with its Chinese and English heading, including the fields that a blank template leaves out.
FORMER_HEADINGS = {
    "people": [
        ("name", "姓名", "Name"),
        ("community", "社区或村", "Community or village"),
        ("compound", "小区", "Estate"),
        ("building", "楼栋或组", "Building or group"),
        ("unit", "单元", "Entrance"),
        ("door", "门牌", "Address"),
        ("phone", "电话", "Phone"),
        ("birth_year", "出生年份", "Year of birth"),
        ("id_card", "身份证号", "ID number"),
        ("same", "同一位", "Same person"),
        ("source_key", "编号", "Number"),
    ],
    "places": [
        ("kind", "类别", "Category"),
        ("code", "代号", "Code"),
        ("name", "名称", "Name"),
        ("parent", "在哪里下面", "Part of"),
        ("name_en", "英文名", "English name"),
        ("phone", "电话", "Phone"),
        ("lat", "纬度", "Latitude"),
        ("lon", "经度", "Longitude"),
    ],
    "units": [
        ("name", "名称", "Name"),
        ("kind", "类别", "Category"),
        ("community", "在哪里", "Location"),
        ("key", "代号", "Code"),
        ("phone", "电话", "Phone"),
        ("hours", "办公时间", "Office hours"),
        ("name_en", "英文名", "English name"),
        ("answers", "承接事项", "Takes on matters"),
    ],
    "logins": [
        ("name", "姓名", "Name"),
        ("role", "角色", "Role"),
        ("community", "在哪里工作", "Where they work"),
        ("username", "登录名", "Username"),
        ("group", "哪个单位", "Which organisation"),
    ],
    "voices": [
        ("words", "说了什么", "What was said"),
        ("title", "标题", "Title"),
        ("day", "哪一天", "Date"),
        ("time", "什么时候说的", "When it was reported"),
        ("user", "怎么称呼", "Reported by"),
        ("phone", "电话", "Phone"),
        ("community", "社区或村", "Community or village"),
        ("where", "在哪里", "Location"),
        ("door", "本人住哪里（没写在哪里时用）", "Caller's home (used if no location is given)"),
        ("id", "工单号", "Ticket number"),
        ("category", "类别", "Category"),
        ("due", "热线时限", "Hotline deadline"),
        ("number", "台账号", "Reference number"),
    ],
    "assets": [
        ("code", "资产编号", "Asset code"),
        ("name", "资产名称", "Asset name"),
        ("kind", "资产类别", "Asset category"),
        ("area", "面积", "Area"),
        ("unit", "计量单位", "Unit of area"),
        ("fen", "账面价值", "Book value"),
        ("where", "坐落", "Location"),
        ("state", "使用情况", "Use"),
        ("keeper", "保管人", "Custodian"),
        ("owner", "所属组织", "Owner"),
    ],
    "contracts": [
        ("code", "合同编号", "Contract code"),
        ("assets", "租的资产", "Leased asset"),
        ("tenant", "承租方", "Tenant"),
        ("starts_on", "起始日期", "Start date"),
        ("ends_on", "终止日期", "End date"),
        ("term", "租期", "Term"),
        ("yearly", "年租金", "Rent per year"),
        ("months", "付款方式", "Payment"),
        ("rise", "递增", "Increase"),
        ("paid_through", "租金已交至", "Rent paid up to"),
        ("arrears", "欠租", "Arrears"),
        ("signed_on", "签订日期", "Signed on"),
        ("found", "发包方式", "Award method"),
        ("ground", "合同类型", "Contract type"),
        ("owner", "所属组织", "Owner"),
    ],
    "stakes": [
        ("name", "姓名", "Name"),
        ("household", "户号", "Household number"),
        ("team", "组别", "Village group"),
        ("head", "户主姓名", "Head of household"),
        ("relation", "与户主关系", "Relationship to head"),
        ("payee", "领款人", "Payee"),
        ("birth_year", "出生年份", "Year of birth"),
        ("door", "门牌", "Address"),
        ("shares", "股数", "Shares"),
        ("starts_on", "确认日期", "Member since"),
        ("why", "取得原因", "Basis of membership"),
        ("account", "银行账号", "Bank account"),
        ("community", "现住社区", "Lives in"),
        ("owner", "所属组织", "Owner"),
    ],
    "facilities": [
        ("name", "名称", "Name"),
        ("need", "哪一样", "Facility type"),
        ("community", "社区或村", "Community or village"),
        ("lat", "纬度", "Latitude"),
        ("lon", "经度", "Longitude"),
        ("hours", "开放时间", "Opening hours"),
        ("phone", "电话", "Phone"),
        ("step_free", "轮椅进得去", "Wheelchair accessible"),
        ("name_en", "英文名", "English name"),
        ("source", "怎么知道的", "Information source"),
    ],
    "helpers": [
        ("name", "姓名", "Name"),
        ("community", "社区或村", "Community or village"),
        ("compound", "小区", "Estate"),
        ("building", "楼栋或组", "Building or group"),
        ("unit", "单元", "Entrance"),
        ("door", "门牌", "Address"),
        ("phone", "电话", "Phone"),
        ("birth_year", "出生年份", "Year of birth"),
        ("id_card", "身份证号", "ID number"),
        ("same", "同一位", "Same person"),
        ("kind", "以什么身份", "Role"),
        ("capacity", "最多结对几户", "Maximum households"),
        ("skills", "会帮什么", "Can help with"),
        ("dialects", "会说", "Speaks"),
        ("slots", "什么时候有空", "When available"),
        ("sex", "男女", "Gender"),
        ("trained_until", "培训管到哪天", "Training valid until"),
    ],
    "homes": [
        ("name", "姓名", "Name"),
        ("community", "社区或村", "Community or village"),
        ("compound", "小区", "Estate"),
        ("building", "楼栋或组", "Building or group"),
        ("unit", "单元", "Entrance"),
        ("door", "门牌", "Address"),
        ("phone", "电话", "Phone"),
        ("birth_year", "出生年份", "Year of birth"),
        ("id_card", "身份证号", "ID number"),
        ("same", "同一位", "Same person"),
        ("needs", "需要帮什么", "Care needs"),
        ("risk", "有多要紧", "Care level"),
        ("every", "多久去一次", "How often to visit"),
        ("tips", "上门要注意", "What to know before visiting"),
        ("slots", "什么时候方便", "Convenient times"),
        ("expires_on", "哪天以前要重新看过", "Reassess by"),
        ("agreed", "本人签了字", "Signed by resident"),
    ],
    "pairs": [
        ("helper", "帮扶人", "Helper"),
        ("helper_door", "帮扶人门牌", "Helper's address"),
        ("name", "帮扶对象", "Resident"),
        ("door", "帮扶对象门牌", "Resident's address"),
        ("kind", "帮扶人身份", "Helper's role"),
        ("since", "开始结对的日期", "Paired since"),
        ("every", "多久去一次", "How often to visit"),
    ],
    "books": [
        ("title", "书名", "Title"),
        ("author", "作者", "Author"),
        ("publisher", "出版社", "Publisher"),
        ("year", "出版年", "Year"),
        ("isbn", "书号（ISBN）", "ISBN"),
        ("call_number", "分类或索书号", "Class or call number"),
        ("barcode", "条码", "Barcode"),
        ("count", "册数", "Copies"),
        ("station", "借用点", "Station"),
    ],
}


@pytest.mark.parametrize("kind", FORMER_HEADINGS)
def test_former_headings_are_mapped_to_the_same_fields(kind: str) -> None:
    codes, chinese_headings, english_headings = zip(*FORMER_HEADINGS[kind], strict=True)
    expected_columns = {code: column for column, code in enumerate(codes)}

    assert guess_column_mapping(IMPORT_TYPES[kind].fields, chinese_headings) == expected_columns
    assert guess_column_mapping(IMPORT_TYPES[kind].fields, english_headings) == expected_columns


@pytest.mark.parametrize("language", ["zh-hans", "en"])
@pytest.mark.parametrize("kind", FORMER_HEADINGS)
def test_each_label_is_mapped_to_its_own_field(kind: str, language: str) -> None:
    fields = IMPORT_TYPES[kind].fields
    with translation.override(language):
        labels = tuple(str(field.label) for field in fields)

    assert guess_column_mapping(fields, labels) == {field.code: column for column, field in enumerate(fields)}


@pytest.mark.parametrize(
    ("kind", "head", "code"),
    [
        ("facilities", ("设施类别", "哪一样"), "need"),
        ("facilities", ("设施类别", "类别"), "need"),
        ("voices", ("反映时间", "来电时间"), "time"),
        ("voices", ("反映人地址", "住址"), "door"),
        ("places", ("上级地点", "上级代号"), "parent"),
    ],
)
def test_a_reworded_label_does_not_displace_another_column(kind: str, head: tuple[str, ...], code: str) -> None:
    assert guess_column_mapping(IMPORT_TYPES[kind].fields, head) == {code: 1}
