"""Telling totals, footers, examples and legends from entries by their words, for forms, imports and new tables.

Every text is expected as `hints.remove_spaces_nfkc` returns it.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from itertools import pairwise

MOST_EXAMPLES = 3
# "人", "(万元)", "单位:亩"; the group is the unit alone.
UNIT = re.compile(
    r"\(?(?:单位:)?([人户家个次件名岁%处所幢栋间张台套条天股册本]|[人户]次|万人|[万千亿]?元(?:/[年月])?|万?(?:亩|平方米)|m2|公顷)\)?"
)

_PLACE = r".{0,12}(?:[组队村区幢栋楼页]|单元|网格|街道|以上)"
_PART = rf"{_PLACE}|.{{0,12}}(?:[类周月年男女]|月份|[年季]度|本[日期])"
_FIGURES = r"(?:\(.{1,8}\))?:?(?:[,、]?[男女]?[\d.]++[万千]?[人户名个条件本册种项份家处股亩元]?)*+"
# "第三组小计", "合计(万元)", "共35人", "全街道"; but 王小计 is a name.
_TOTAL = re.compile(
    rf"(?:{_PART}|.{{2,6}})?[合总小共]计(?:人数|金额|人民币)?(?:[:(].*|{_FIGURES})"
    rf"|(?:总数|总和|汇总|累计|(?:以上)?共|(?i:(?:grand)?total)){_FIGURES}|全(?:街道?|镇|乡|区|社区)"
)
_COUNT = re.compile(rf"(?:(?:{_PART})累计|(?:{_PLACE})?(?:汇总|总和|总数|总?[人户]数)){_FIGURES}")

_PAPERWORK = "(?:填[表报]|制表|统计|审[核批]|经办|打印|导出)"
_DETAIL = r"(?:电话|日期|时间|单位|意见)(?:\(.*\))?:"
_FOOTER = re.compile(
    r"\(?(?:注意?|备注|附注|说明|填[表报写](?:说明|要求)|注意事项|逻辑关系)(?:[:\d)]|$)"
    r"|.{0,8}(?:负责人|填[表报]人|制表人?|审核人?|经办人|签[字名]|盖章)(?:\(.*\))?:"
    r"|.{0,8}(?:领导|书记|主任)(?:\(.*\))?:_*(?:\w{0,3}[\d_年月日]*$|\w{2,10}:)"  # not the opening of a letter
    rf"|(?:{_PAPERWORK}(?:人|日期|时间|单位)?|(?:单位|社区)?负责人)(?::|$)|联系人:"
    # With a value, a detail must be the office's own: "秦玉珠电话:138…" and "停水时间:…" are entries.
    rf"|(?:(?:{_PAPERWORK}|联系)人?|报送|[上举]报|监督|咨询|公示|截[至止]|.{{0,6}}(?:社区|街道|委会|部门|[处镇)]))?{_DETAIL}"
    rf"|.{{1,8}}{_DETAIL}[_年月日]*$|[^,。]*\((?:[盖公]章|签[字名章])\)|[第共]\d+页|[-—–*·.(]*以下(?:空白|无正文)"
)

_EXAMPLE_MARK = re.compile(
    r"\(?(?:填[写表报])?(?:[示样范举]?例|例如|例子|如|样表|样本)\d?[:)]?|.*\([示样范]?例\)|(?:填写)?[示样范]?例:.*"
    r"|.*(?:[此本]行.*[示样]例|[示样]例.*删).*|\$?\{[^\"]+\}|</?jx:.*"  # the last two are a program's placeholders
)
_MADE_UP_VALUE = re.compile(r"^(?:张三|李四|王五|赵六)$|^[示样]例|^测试|(?<!\d)1\d\d?12345678")

# "(3)", "3栏", "7=5-6", and -3, which is what a spreadsheet makes of a typed (3).
_COLUMN_NUMBER = re.compile(r"[(\[-]?(\d{1,3})[)\]]?栏?(?:=.*)?")
_UNNUMBERED_COLUMN = re.compile(r"\(?[甲乙丙丁戊]\)?|栏|[栏列][次号]|序号|代码|[-—/*]+")
_HINT = re.compile(
    r"[必选不]填|填写|格式|下拉|请[填选输按]|不超过|[如例]:|\d+位|文本|可为空|不能为空|自动|YYYY|yyyy|^说明"
)
_OBLIGATION = re.compile(r"[必选]填(?:[,;]|$)")


def is_total_label(text: str) -> bool:
    """Return whether a text says that its row sums up others."""
    return bool(_TOTAL.fullmatch(text))


def is_count_label(text: str) -> bool:
    """Return whether a text such as 总人数 labels a total below a list, though an entry in a table of figures."""
    return bool(_COUNT.fullmatch(text))


def is_footer_text(text: str) -> bool:
    """Return whether a text begins like a note or a signature line: 注:, 填表人:, 居委会(盖章)."""
    return bool(_FOOTER.match(text))


def is_example_row(texts: Sequence[str]) -> bool:
    """Return whether a cell says that its row is an example: 示例, 张三(例), {{name}}."""
    # Further along a row, a bare 例 may be a unit, and 样本 a thing.
    marks = [*texts[:1], *(text for text in texts[1:] if text not in {"例", "如", "样本", "样表"})]
    return any(map(_EXAMPLE_MARK.fullmatch, marks))


def is_made_up_value(text: str) -> bool:
    """Return whether a value such as 张三 or 13812345678 suggests an example, which only the user can confirm."""
    return bool(_MADE_UP_VALUE.search(text))


def looks_like_data_not_heading(text: str) -> bool:
    """Return whether a text looks like a figure, date, telephone or identity number rather than a heading."""
    return bool(re.fullmatch(r"[\d\s.:/-]+|.*\d{6}.*", text, re.DOTALL))


def is_column_number_row(texts: Iterable[str]) -> bool:
    """Return whether a row numbers the columns: 甲 1 2 3, or (1) (2) (3)."""
    numbers = []
    marked_texts = []
    for text in texts:
        if match := _COLUMN_NUMBER.fullmatch(text):
            numbers.append(int(match[1]))
        elif not _UNNUMBERED_COLUMN.fullmatch(text):
            return False
        if not text.isdecimal():
            marked_texts.append(text)

    if marked_texts[:1] == ["甲"] and ("乙" in marked_texts or numbers[:1] == [1]):
        return numbers == sorted(set(numbers))

    # A bare "1 2" or "5 6 7" may as well be data.
    are_enough = len(numbers) >= 2 if marked_texts else numbers[:3] == [1, 2, 3]
    return are_enough and all(number == previous + 1 for previous, number in pairwise(numbers))


def is_hint_row(texts: Sequence[str]) -> bool:
    """Return whether a row next to the headings says how to fill in the columns."""
    other_texts = [text for text in texts if not _HINT.search(text)]
    hint_count = len(texts) - len(other_texts)
    has_data = any(map(looks_like_data_not_heading, other_texts))
    # One such mark is enough, as no entry begins so: 必填，真实姓名.
    if any(_OBLIGATION.match(text) for text in texts) and not has_data:
        return True
    return hint_count >= max(2, len(other_texts) + has_data)
