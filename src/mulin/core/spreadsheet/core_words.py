"""Recognising a heading by its core word, whatever prefix, suffix or hint it carries. Imports and forms share it."""

from __future__ import annotations

import re
from functools import lru_cache
from typing import NamedTuple

from mulin.core.spreadsheet.vocabulary import normalize_heading

LONGEST_HEADING = 60

_LOCATION_PREFIX = "(?:所属|所在|隶属|归属|现?居住|现居|现住|常住|住宅)?的?"
_NAME_SUFFIX = "(?:名称|全称|名)?"
_NUMBER_OR_NAME_SUFFIX = "(?:号码?|编号|名称|名)?"
_ADDRESS_WORDS = "家庭|现在|目前|当前|实际|经常|常住|详细|具体|通[讯信]|联系|住宅|[现居住地的门楼牌]"

# Each pattern stands for the heading that names it in `vocabulary` or in the catalogue of facts.
_CORE_WORDS = {
    "姓名": "(?:真实|中文)?(?:姓名|名字)",
    "性别": "性别(?:男女)?",
    "民族": "民族(?:名称)?",
    "年龄": "(?:实际|实足|周岁|现)?年龄(?:周?岁)?",
    "政治面貌": "政治面[貌目]",
    "出生日期": "(?:[公阳]历)?出生(?:日期|年月日?|时间)(?:[公阳]历)?",
    "身份证号": r"(?:\d+位|公民|居民|第?二代|有效){0,2}(?:身份证件?(?:号码?|编号)?|身份号码|证件号码?)",
    "电话": "(?:联系|联络|常用|移动|有效){0,2}(?:电话|手机|联系方式){1,2}(?:号码?)?",
    "户籍地址": "(?:户籍|户口[簿薄本]?|身份证)(?:上|登记|所在|地|门楼?|详细|的){0,4}(?:地址|住址|详址|地)",
    "住址": (
        f"(?:{_ADDRESS_WORDS}){{0,6}}(?:住址|地址|详址|住所|住地|住处|居所|居住地)(?:及?门牌号?)?"
        "|(?:小区)?楼[栋幢号]号?[及和]?(?:单元)?(?:房间?号|门牌号?|室号)"
    ),
    "街道": f"{_LOCATION_PREFIX}(?:街道|办事处|[乡镇街]){{1,3}}{_NAME_SUFFIX}",
    "社区": (
        f"{_LOCATION_PREFIX}(?:(?:行政)?村(?:委会)?|社区|居委会|[居村]民委员会)"
        f"(?:或?(?:村|社区|居|居?委会))?{_NAME_SUFFIX}"
    ),
    "网格": f"{_LOCATION_PREFIX}网格{_NAME_SUFFIX}",
    "小区": f"{_LOCATION_PREFIX}(?:小区|自然村|院落){_NAME_SUFFIX}",
    "楼栋": f"{_LOCATION_PREFIX}(?:楼[栋幢宇座]?|[栋幢]|村民?小?组){_NUMBER_OR_NAME_SUFFIX}",
    "单元": f"{_LOCATION_PREFIX}(?:单元|门洞|楼门|门栋|梯(?=号)){_NUMBER_OR_NAME_SUFFIX}",
    "房号": f"{_LOCATION_PREFIX}(?:(?:房间?|户?室|房门)(?:号码?|编号)|房间(?:名称)?)",
    "门牌号": f"{_LOCATION_PREFIX}(?:门牌|门楼牌){_NUMBER_OR_NAME_SUFFIX}",
    "与户主关系": "[与和同跟]户主(?:之间)?的?关系",
    "家庭人口数": "(?:家庭|户内|全家|共同生活(?:家庭)?)(?:成员|常住|现有|总)?(?:人口数?|人数|数量?)",
}
# An instruction or a translation that follows without brackets
_HINT = r"(?:(?:\d+位|格式|例?如|请|须|务必|填写|[具详][体细]到|精确到).*|[a-z][-.a-z]+)?"
_PATTERNS = {word: re.compile(f"(?P<owner>.*?)的?(?:{pattern}){_HINT}") for word, pattern in _CORE_WORDS.items()}
_YES_OR_NO = re.compile("是否(?:为|是|属于?|已?享受|已?纳入|持有|有)?(?P<name>.+?)(?:待遇|政策|人员|对象|证)?")


class CoreHeading(NamedTuple):
    """A heading's core word, with what stands before it: 户主 and 电话 for 户主的联系方式."""

    owner: str
    word: str


@lru_cache(maxsize=4096)
def find_core_heading(heading: str) -> CoreHeading | None:
    """Return the core word of a heading with its owner, or None; the caller decides what the owner means.

    >>> [find_core_heading(heading).word for heading in ("户口簿住址", "现住门（楼）详址", "所属楼栋")]
    ['户籍地址', '住址', '楼栋']
    >>> find_core_heading("三属人员身份证号*")
    CoreHeading(owner='三属人员', word='身份证号')
    >>> find_core_heading("行政村（社区）代码") is None
    True
    """
    key = normalize_heading(heading)
    if len(key) > LONGEST_HEADING:
        return None

    matches = ((pattern.fullmatch(key), word) for word, pattern in _PATTERNS.items())
    candidates = [CoreHeading(match["owner"], word) for match, word in matches if match]
    # The shortest owner is left by the pattern that explains most of the heading.
    return min(candidates, key=lambda candidate: len(candidate.owner), default=None)


def list_heading_spellings(heading: str) -> tuple[str, ...]:
    """Return a heading's normal form, then the plain heading that it stands for, if it names no owner.

    >>> list_heading_spellings("楼栋名称（必填）"), list_heading_spellings("是否享受低保待遇")
    (('楼栋名称', '楼栋'), ('是否享受低保待遇', '是否低保'))
    """
    key = normalize_heading(heading)
    question_match = _YES_OR_NO.fullmatch(key)
    if question_match:
        return key, f"是否{question_match['name']}"

    core = find_core_heading(heading)
    if core and not core.owner:
        return key, core.word
    return (key,)
