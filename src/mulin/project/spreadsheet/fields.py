"""The fields of each import type, and guessing their columns from the headings."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from functools import cache

from django.utils.translation import gettext_lazy as _

from mulin.project.spreadsheet import hotline_headings
from mulin.project.spreadsheet.column_guessing import SheetHeadings
from mulin.project.spreadsheet.column_owners import FORMER_HOMES, HANDLERS, HIDDEN_SUFFIX, RELATIVES
from mulin.project.spreadsheet.import_field import ImportField, normalize_heading, strip_heading_hint
from mulin.project.spreadsheet.table import Sheet

LATITUDE = ("纬度", "lat", "latitude", "经纬度", "坐标", "位置坐标", "location")  # or both in one cell
LONGITUDE = ("经度", "lon", "lng", "longitude")
PLACES: tuple[ImportField, ...] = (
    ImportField("kind", _("类别"), ("类别", "类型", "种类", "级别", "kind"), required=True),
    ImportField("code", _("代号"), ("代号", "代码", "编码", "楼号", "门牌号", "code"), required=True, numbered=True),
    ImportField("name", _("名称"), ("名称", "名字", "地名", "name"), required=True),
    ImportField(
        "parent", _("在哪里下面"), ("上级", "上级代号", "所属", "在哪里下面", "parent"), numbered=True, may_lack=False
    ),
    ImportField("name_en", _("英文名"), ("英文名", "英文名称", "name_en")),
    ImportField("phone", _("电话"), ("电话", "值班电话", "联系电话", "phone"), identifier=True),
    ImportField("lat", _("纬度"), LATITUDE),
    ImportField("lon", _("经度"), LONGITUDE),
)
_DOOR = (
    "门牌", "门牌号", "门牌号码", "住址", "地址", "家庭住址", "家庭地址", "现住址", "现住地址", "居住地址",
    "现居住地址", "详细地址", "楼栋房号", "房号", "房间号", "室号", "室", "号", "door", "address",
    "常住地址", "常住地", "现居住地", "现住地", "实际居住地址", "实际居住地", "实际住址", "居住地",
)  # fmt: skip
_GROUP = ("组", "组别", "小组", "所在组")
_BUILDING = (
    "楼栋", "楼栋号", "楼幢", "楼号", "幢", "幢号", "栋", "栋号", "幢数", "栋数", *_GROUP, "村民组", "村民小组",
    "building",
)  # fmt: skip
_COMMUNITY = (
    "社区", "村", "所属社区", "所在社区", "所在村", "社区(村)", "社区或村", "社区名称", "社区代号", "所属村", "行政村",
    "村居", "居委会", "村委会", "community",
)  # fmt: skip
_MEMBER = ("成员姓名", "家庭成员姓名", "人员姓名", "本人姓名")  # before 户主, which such lists repeat in every row
_WHO: tuple[ImportField, ...] = (
    ImportField(
        "name",
        _("姓名"),
        ("姓名", "名字", "居民姓名", *_MEMBER, "户主姓名", "户主", "name"),
        required=True,
        others=RELATIVES,
        person=True,
    ),
    ImportField("community", _("社区或村"), _COMMUNITY, may_lack=False),
    ImportField("compound", _("小区"), ("小区", "小区名称", "自然村", "compound"), offered=False),
    ImportField("building", _("楼栋或组"), _BUILDING, numbered=True, offered=False),
    ImportField("unit", _("单元"), ("单元", "单元号", "unit"), offered=False),
    ImportField("door", _("门牌"), _DOOR, numbered=True, others=FORMER_HOMES, last_resort=("户号",)),
    ImportField(
        "phone",
        _("电话"),
        ("电话", "手机", "手机号", "手机号码", "电话号码", "联系电话", "联系方式", "本人电话", "phone"),
        identifier=True,
        others=RELATIVES,
        personal=True,
    ),
    ImportField(
        "birth_year",
        _("出生年份"),
        ("出生年份", "出生年", "生年", "出生年月", "出生日期", "出生年月日", "出生", "生日", "birth_year"),
        others=RELATIVES,
        personal=True,
    ),
    ImportField(
        "id_card",
        _("身份证号"),
        ("身份证号", "身份证号码", "身份证", "公民身份号码", "证件号", "证件号码"),
        offered=False,
        others=RELATIVES,
        personal=True,
    ),
    ImportField("same", _("同一位"), ("同一位", "是不是同一位", "同一人"), offered=False),
)
PEOPLE: tuple[ImportField, ...] = (
    *_WHO,
    ImportField("source_key", _("编号"), ("编号", "人员编号", "居民编号", "序列号", "source_key", "id"), numbered=True),
)
UNITS: tuple[ImportField, ...] = (
    ImportField("name", _("名称"), ("名称", "单位", "单位名称", "名字", "name"), required=True),
    ImportField("kind", _("类别"), ("类别", "类型", "种类", "单位类别", "kind"), required=True),
    ImportField(
        "community", _("在哪里"), ("社区", "所属社区", "在哪里", "社区代号", "范围", "community"), may_lack=False
    ),
    ImportField("key", _("代号"), ("代号", "代码", "编码", "key", "code"), identifier=True, numbered=True),
    ImportField("phone", _("电话"), ("电话", "值班电话", "联系电话", "手机", "phone"), identifier=True),
    ImportField("hours", _("办公时间"), ("办公时间", "上班时间", "时间", "hours")),
    ImportField("name_en", _("英文名"), ("英文名", "英文名称", "name_en")),
    ImportField("answers", _("承接事项"), ("承接事项", "责任单位", "承办", "answers"), may_lack=False),
)
FACILITIES: tuple[ImportField, ...] = (
    ImportField("name", _("名称"), ("名称", "名字", "设施", "设施名称", "店名", "name"), required=True),
    ImportField("need", _("哪一样"), ("哪一样", "类别", "类型", "种类", "设施类别", "need", "kind"), required=True),
    ImportField(
        "community", _("社区或村"), ("社区", "村", "所属社区", "社区代号", "在哪里", "community"), may_lack=False
    ),
    ImportField("lat", _("纬度"), LATITUDE),
    ImportField("lon", _("经度"), LONGITUDE),
    ImportField("hours", _("开放时间"), ("开放时间", "营业时间", "时间", "hours")),
    ImportField("phone", _("电话"), ("电话", "联系电话", "手机", "phone"), identifier=True),
    ImportField("step_free", _("轮椅进得去"), ("轮椅进得去", "轮椅", "无障碍", "step_free"), may_lack=False),
    ImportField("name_en", _("英文名"), ("英文名", "英文名称", "name_en")),
    ImportField("source", _("怎么知道的"), ("怎么知道的", "来源", "source")),
)
VOICES: tuple[ImportField, ...] = (
    ImportField("words", _("说了什么"), hotline_headings.WORDS, required=True, alone=True, others=HANDLERS),
    ImportField("title", _("标题"), ("诉求标题", "工单标题", "留言主题", "标题", "主题", "title")),
    ImportField(
        "day",
        _("哪一天"),
        ("来电日期", "反映日期", "诉求日期", "留言日期", "受理日期", "登记日期", "日期", "哪一天", "day"),
        others=HANDLERS,
        last_resort=tuple(f"{word}日期" for word in hotline_headings.PASSED_ON),
        instead="time",
    ),
    ImportField(
        "time",
        _("什么时候说的"),
        hotline_headings.TIMES,
        others=HANDLERS,
        last_resort=tuple(f"{word}时间" for word in hotline_headings.PASSED_ON),
        instead="day",
    ),
    ImportField("user", _("怎么称呼"), hotline_headings.CALLERS, others=HANDLERS),
    ImportField("phone", _("电话"), hotline_headings.NUMBERS, others=HANDLERS),
    ImportField(
        "community",
        _("社区或村"),
        ("所属社区", "社区", "村", "社区(村)", "社区名称", "所在社区", "社区或村", "社区代号", "community"),
        may_lack=False,
    ),
    ImportField("where", _("在哪里"), hotline_headings.SPOTS, numbered=True),
    ImportField(
        "door",
        _("本人住哪里（没写在哪里时用）"),
        ("门牌", "门牌号", "住址", "家庭住址", "来电人地址", "反映人地址", "联系地址", "本人住哪里", "door"),
        numbered=True,
    ),
    ImportField("id", _("工单号"), hotline_headings.TICKETS, numbered=True, either=True, last_resort=("序号",)),
    ImportField(
        "category",
        _("类别"),
        ("问题类别", "问题分类", "诉求类别", "诉求分类", "事项分类", "诉求类型", "类别", "分类"),
        either=True,
    ),
    ImportField("due", _("热线时限"), hotline_headings.DEADLINES, offered=False, either=True),
    ImportField("number", _("台账号"), ("台账号",), offered=False),  # a list that was saved here
)
_RESIDENT = tuple(  # who is meant; a group on these lists may be a group of helpers
    replace(
        one,
        heads=tuple(head for head in one.heads if head not in _GROUP),
        offered=one in _WHO[:2] or one.code == "door",
    )
    for one in _WHO
)
HELPERS: tuple[ImportField, ...] = (
    *_RESIDENT,
    ImportField("kind", _("以什么身份"), ("身份", "以什么身份", "类别", "kind")),
    ImportField("capacity", _("最多结对几户"), ("最多结对几户", "几户", "户数", "capacity"), numbered=True),
    ImportField("skills", _("会帮什么"), ("会帮什么", "特长", "服务内容", "skills")),
    ImportField("dialects", _("会说"), ("会说", "会说什么话", "dialects")),
    ImportField("slots", _("什么时候有空"), ("什么时候有空", "有空", "服务时间", "slots")),
    ImportField("sex", _("男女"), ("男女", "性别", "sex"), personal=True),
    ImportField("trained_until", _("培训管到哪天"), ("培训管到哪天", "培训有效期", "trained_until"), required=True),
)
HOMES: tuple[ImportField, ...] = (
    *_RESIDENT,
    ImportField("needs", _("需要帮什么"), ("需要帮什么", "需要", "需求", "needs"), required=True),
    ImportField("risk", _("有多要紧"), ("有多要紧", "要紧程度", "risk"), required=True),
    ImportField("every", _("多久去一次"), ("多久去一次", "走访频率", "every"), required=True),
    ImportField("tips", _("上门要注意"), ("上门要注意", "注意", "tips")),
    ImportField("slots", _("什么时候方便"), ("什么时候方便", "方便的时间", "slots")),
    ImportField("expires_on", _("哪天以前要重新看过"), ("哪天以前要重新看过", "重新评估", "expires_on")),
    ImportField("agreed", _("本人签了字"), ("本人签了字", "签字", "本人同意", "agreed"), required=True),
)
_OWNER = ImportField(
    "owner", _("所属组织"), ("所属组织", "产权单位", "权属单位", "出租方", "发包方", "甲方", "所属村", "owner")
)
_STARTS = (
    "起始日期", "开始日期", "起租日期", "起租日", "合同起始日期", "合同开始日期", "开始时间", "租期起", "starts_on",
)  # fmt: skip
_ENDS = (
    "终止日期", "结束日期", "到期日期", "到期日", "截止日期", "合同终止日期", "合同到期日期", "结束时间", "租期止",
    "ends_on",
)  # fmt: skip
_TERMS = (
    "起止日期", "起止时间", "合同起止日期", "合同起止时间", "租赁起止日期", "租赁起止时间", "承包起止时间", "租赁期限",
    "合同期限", "承包期限", "租期", "租赁期", "合同期", "承包期", "期限", "term",
)  # fmt: skip
_RENTS = ("年租金", "租金", "年承包金", "承包金", "首年租金", "每年租金", "月租金", "rent")
ASSETS: tuple[ImportField, ...] = (
    ImportField("code", _("资产编号"), ("资产编号", "资产编码", "资产代码", "卡片编号", "编号", "code"), numbered=True),
    ImportField("name", _("资产名称"), ("资产名称", "资源名称", "名称", "name"), required=True),
    ImportField("kind", _("资产类别"), ("资产类别", "资产类型", "资产分类", "类别", "类型", "kind"), required=True),
    ImportField("area", _("面积"), ("面积", "建筑面积", "占地面积", "area")),
    ImportField("unit", _("计量单位"), ("计量单位", "面积单位"), offered=False),
    ImportField(
        "fen", _("账面价值"), ("账面价值", "资产原值", "账面原值", "原值", "账面净值", "净值", "金额", "value")
    ),
    ImportField(
        "where",
        _("坐落"),
        ("坐落", "坐落位置", "坐落或置放位置", "座落", "存放地点", "位置", "地点", "地址", "where"),
        numbered=True,
    ),
    ImportField("state", _("使用情况"), ("使用情况", "使用状况", "使用状态", "状态", "state")),
    ImportField("keeper", _("保管人"), ("保管人", "管理人", "责任人", "保管员", "keeper")),
    _OWNER,
)
CONTRACTS: tuple[ImportField, ...] = (
    ImportField("code", _("合同编号"), ("合同编号", "合同号"), numbered=True),
    ImportField(
        "assets",
        _("租的资产"),
        ("资产编号", "资产名称", "标的", "合同标的", "标的物", "租赁物", "资产", "assets"),
        either=True,
        required=True,
        numbered=True,
    ),
    ImportField("tenant", _("承租方"), ("承租方", "承租人", "承包方", "承包人", "乙方", "tenant"), required=True),
    ImportField("starts_on", _("起始日期"), _STARTS, required=True, unless="term"),
    ImportField("ends_on", _("终止日期"), _ENDS, required=True, unless="term"),
    ImportField("term", _("租期"), _TERMS, offered=False),
    ImportField("yearly", _("年租金"), _RENTS),
    ImportField("months", _("付款方式"), ("付款方式", "支付方式", "缴费方式", "交租方式", "缴纳方式")),
    ImportField("rise", _("递增"), ("递增", "递增方式", "租金递增", "递增比例", "rise")),
    ImportField("paid_through", _("租金已交至"), ("租金已交至", "已交至", "已缴至", "已付至", "租金缴至")),
    ImportField("arrears", _("欠租"), ("欠租", "欠租金额", "欠缴租金", "历年欠租", "累计欠租", "拖欠租金", "欠缴金额")),
    ImportField("signed_on", _("签订日期"), ("签订日期", "签订时间", "签约日期")),
    ImportField("found", _("发包方式"), ("发包方式", "交易方式", "招租方式", "出租方式")),
    ImportField("ground", _("合同类型"), ("合同类型", "合同类别", "承包方式")),
    _OWNER,
)
STAKES: tuple[ImportField, ...] = (
    ImportField("name", _("姓名"), ("成员姓名", "股东姓名", "姓名", "name"), required=True, person=True),
    ImportField("household", _("户号"), ("户号", "户编号", "股权证号", "股权证编号"), numbered=True, either=True),
    ImportField("team", _("组别"), ("组别", "村民小组", "所在组", "组"), offered=False),
    ImportField("head", _("户主姓名"), ("户主姓名", "户主", "户代表", "股东代表"), offered=False),
    ImportField("relation", _("与户主关系"), ("与户主关系", "与户主的关系", "与户代表关系", "关系"), offered=False),
    ImportField("payee", _("领款人"), ("领款人", "收款人", "户名", "开户名"), offered=False),
    ImportField("birth_year", _("出生年份"), ("出生年份", "出生日期", "出生年月"), offered=False),
    ImportField("door", _("门牌"), _DOOR, numbered=True),
    ImportField("shares", _("股数"), ("股数", "份额", "持股数", "股份", "股权份额", "shares"), required=True),
    ImportField("starts_on", _("确认日期"), ("确认日期", "取得日期", "起始日期")),
    ImportField("why", _("取得原因"), ("取得原因", "取得方式", "确认依据", "依据")),
    ImportField("account", _("银行账号"), ("银行账号", "银行卡号", "账号", "卡号", "account"), identifier=True),
    ImportField("community", _("现住社区"), ("现住社区",)),
    _OWNER,
)
BOOKS: tuple[ImportField, ...] = (
    ImportField("title", _("书名"), ("书名", "题名", "正题名", "图书名称", "书籍名称", "title"), required=True),
    ImportField("author", _("作者"), ("作者", "著者", "责任者", "编著者", "著译者", "author")),
    ImportField("publisher", _("出版社"), ("出版社", "出版者", "出版单位", "版别", "publisher")),
    ImportField("year", _("出版年"), ("出版年", "出版年份", "出版日期", "出版时间", "出版年月", "year")),
    ImportField("isbn", _("书号（ISBN）"), ("isbn", "isbn号", "标准书号", "书号")),
    ImportField(
        "call_number",
        _("分类或索书号"),
        ("索书号", "索取号", "分类号", "中图分类号", "中图法分类号", "分类"),
        either=True,
    ),
    ImportField("barcode", _("条码"), ("条码", "条码号", "条形码", "馆藏条码", "登录号", "barcode"), identifier=True),
    ImportField("count", _("册数"), ("册数", "数量", "复本数", "复本", "copies")),
    ImportField("station", _("借用点"), ("借用点", "图书室", "station")),
)
_WORKS_AT = ("社区", "村", "所属社区", "所在社区", "工作社区", "社区或村", "社区名称", "社区代号", "community")
LOGINS: tuple[ImportField, ...] = (
    ImportField("name", _("姓名"), ("姓名", "名字", "人员姓名", "工作人员", "name"), required=True, person=True),
    ImportField("role", _("角色"), ("角色", "岗位", "职务", "职位", "role"), required=True),
    ImportField("community", _("在哪里工作"), _WORKS_AT, may_lack=False),
    ImportField("username", _("登录名"), ("登录名", "用户名", "登录账号", "账号", "username", "login"), numbered=True),
    ImportField("group", _("哪个单位"), ("单位", "单位名称", "工作单位", "所在单位", "所属单位")),
)
Mapped = Mapping[str, int]


@cache
def get_known_headings() -> frozenset[str]:
    """Return the normalised column headings of every import type."""
    lists = (PLACES, PEOPLE, UNITS, FACILITIES, VOICES, HELPERS, HOMES, ASSETS, CONTRACTS, STAKES, BOOKS, LOGINS)
    return frozenset(key for fields in lists for one in fields for key in (*one.keys, *one.last_resort))


def analyze_headings(head: tuple[str, ...]) -> SheetHeadings:
    """Prepare a sheet's headings for guessing columns; a hidden column is never guessed."""
    return SheetHeadings(
        [strip_heading_hint(name) for name in head],
        ["" if HIDDEN_SUFFIX in name else normalize_heading(name) for name in head],
    )


def guess_column_mapping(fields: tuple[ImportField, ...], head: tuple[str, ...]) -> dict[str, int]:
    """Map fields to columns by heading synonyms; each column is used once, and ambiguous fields are left out."""
    return {
        code: columns[0]
        for code, columns in analyze_headings(head).match_fields_to_columns(fields).items()
        if len(columns) == 1
    }


def find_ambiguous_fields(fields: tuple[ImportField, ...], head: tuple[str, ...]) -> dict[str, tuple[str, ...]]:
    """Return the fields that several columns could hold, with those columns' headings, for the user to choose."""
    found = analyze_headings(head).match_fields_to_columns(fields)
    return {code: tuple(head[index] for index in columns) for code, columns in found.items() if len(columns) > 1}


def list_unmapped_headings(sheet: Sheet, mapped: Mapped) -> list[str]:
    """List the headings of the columns that will not be imported."""
    return [name for index, name in enumerate(sheet.head) if name and index not in mapped.values()]
