"""The vocabulary of column headings that imports and superiors' forms share, and their normal form.

In each group the likeliest heading comes first: an import takes the first one that a sheet has.
"""

from __future__ import annotations

import re

from mulin.core.places.normalization import build_name_key
from mulin.core.spreadsheet.column_owners import BRACKETED_TEXT
from mulin.engines.workbook.hints import strip_heading_number

NAME = ("姓名", "名字", "居民姓名", "成员姓名", "家庭成员姓名", "人员姓名", "本人姓名")
HEAD_NAME = ("户主姓名", "户主")
SEX = ("性别", "男女")
RELATION = ("与户主关系", "与户主的关系", "户主关系", "家庭关系", "关系")
BIRTH_YEAR = ("出生年份", "出生年", "生年")
BIRTH_DATE = ("出生年月", "出生日期", "出生年月日", "出生", "生日", "出生时间")
IDENTITY_NUMBER = (
    "身份证号", "身份证号码", "身份证", "公民身份号码", "公民身份证号", "公民身份证号码", "居民身份证号",
    "居民身份证号码", "证件号", "证件号码", "身份证件号码", "身份号码",
)  # fmt: skip
PHONE = (
    "电话", "手机", "手机号", "手机号码", "电话号码", "联系电话", "联系方式", "本人电话", "本人联系电话", "联系号码",
)  # fmt: skip
COMMUNITY = (
    "社区", "村", "所属社区", "所在社区", "所在村", "社区或村", "社区名称", "所属村", "行政村", "村居", "居委会",
    "村委会", "所在村居", "所属村居", "社区村", "村社区", "村居名称",
)  # fmt: skip
COMPOUND = ("小区", "小区名称", "自然村", "所在小区", "所属小区", "居住小区")
BUILDING = ("楼栋", "楼栋号", "楼幢", "楼号", "幢号", "栋号", "村民组", "村民小组")
ADDRESS = (
    "住址", "地址", "家庭住址", "家庭地址", "现住址", "现住地址", "居住地址", "现居住地址", "详细地址", "楼栋房号",
)  # fmt: skip
# Often only a town or an estate, so an import prefers a column of room numbers.
RESIDENCE = (
    "常住地址", "常住地", "现居住地", "现住地", "实际居住地址", "实际居住地", "实际住址", "居住地", "现住地详址",
    "居住地详址", "详细住址", "现居住详细地址", "家庭详细地址", "家庭详细住址", "现居地址",
)  # fmt: skip
ROOM = ("房号", "房间号", "室号")

_TEMPLATE_HINT = re.compile(r"(?:（写法：| \(what to write: ).*", re.DOTALL)
# A unit of money or area at the end of a heading, as in 原值/万元. It is matched only after a word
# for a value (值), an amount (额), money (金) or an area (积), so that the 元 of 单元 (a building's entrance) stays.
_TRAILING_UNIT = re.compile(r"(?<=[值额金积])[ /／]?(?:[万千]?元|亩|平方米|㎡)$")
_SYMBOLS_AND_SPACES = re.compile(r"[*★☆※:/、\s]+")
# What online forms put around a heading: "请填写您的手机号 必填"
_DECORATION = re.compile(r"^(?:请(?:填写|输入))?(?:您的)?|[-—]?[必选]填项?$")


def strip_heading_hint(head: str) -> str:
    """Remove the filling-in hint from a heading of Mulin's blank template."""
    return _TEMPLATE_HINT.sub("", head)


def normalize_heading(head: str) -> str:
    r"""Normalise a column heading for comparison, dropping its number, symbols, line breaks and bracketed text.

    >>> normalize_heading("* 姓 名\n（必填）："), normalize_heading("社区(村)")
    ('姓名', '社区')
    >>> normalize_heading("2、您的手机号 必填")
    '手机号'
    """
    without_brackets = BRACKETED_TEXT.sub("", strip_heading_hint(head))
    without_unit = _TRAILING_UNIT.sub("", " ".join(without_brackets.split()))
    bare_heading = _DECORATION.sub("", _SYMBOLS_AND_SPACES.sub("", strip_heading_number(without_unit)))
    return build_name_key(bare_heading or head)
