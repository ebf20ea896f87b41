"""Finding, by their headings, the columns of a list that may say that a row has ended."""

from __future__ import annotations

import re
from enum import IntEnum
from typing import NamedTuple

from django.utils.translation import gettext as _

from mulin.core.imports.questions import AnswerOrigin, ColumnTarget, ImportDraft
from mulin.core.imports.steps.states import EndedStatus, StatusVocabulary
from mulin.core.spreadsheet.column_owners import HIDDEN_SUFFIX
from mulin.core.spreadsheet.fields import get_known_headings
from mulin.core.spreadsheet.vocabulary import normalize_heading

_OTHER_TOPIC = (
    "婚|健康|身体|就业|就学|学籍|政治|党|参保|保险|[医社低]保|缴|[付收]款|租金|支付|发放|经济|生活|自理|残|能力|接种|孕|育|"
    "兵役|审[核批]|核[实验查]|认证|采集|绑定|激活|同步|上报|录入|打印|编目|加工|回访|评价|满意|超期|逾期|时限|督办|签收|"
    "签约|培训|房屋|住房|产权|权属|确权|抵押|卫生|交通"
)
# The heading of a status column: 户籍状态 or 经营情况, but not 婚姻状态.
_STATE_HEADING = re.compile(
    rf"(?!.*(?:{_OTHER_TOPIC})).{{0,6}}(?:状态|现状)|(?:使用|经营|营业|运营|运行|开放|履行|履约|存续|生存|馆藏)(?:情况|状况)"
    "|状况|status|state"
)
# The heading of a relative's status: 配偶状态 or 配偶是否在世. 户主状态 does not match, as a household's head has
# a row too. Neither does 子女情况, whose free text may say that the row's person has moved away with a child.
_RELATIVES_STATE_HEADING = re.compile(
    "(?:配偶|老伴|丈夫|妻子|[父母]亲|父母|子女|儿子|女儿|监护人)的?(?:(?:生存|户籍)?(?:状态|现状|状况)|是否.+)"
)
# The heading of a column of free text: 备注, 情况说明, 其他.
_REMARK_HEADING = re.compile(
    r".*(?:[备附标]注|[变异]动).*|.{0,8}(?:说明|状态|现状|状况|情况|去向|结果|类别|类型|标记|标签)\d?|注|其[他它]|[a-z]{1,2}列"
)
_ENGLISH_REMARK_HEADINGS = frozenset({"note", "notes", "remark", "remarks", "comment", "comments"})
STATUS = "status"
_HEADINGS_BY_TARGET = {STATUS: "状态", "left_on": "迁出日期", "died_on": "去世日期"}


class StatusColumnType(IntEnum):
    """The ways in which a column can state a status, most explicit first."""

    STATE = 0  # 状态 (status)
    FLAG = 1  # 是否注销 (deregistered?)
    NEGATED_FLAG = 2  # 是否在世 (still alive?)
    DAY = 3  # 注销日期 (date of deregistration)
    DETAIL = 4  # 注销原因 (reason for deregistration)
    NAME = 5  # the brackets after a name, as in 孙三（迁出）
    REMARK = 6  # 备注 (remarks)


class StatusColumn(NamedTuple):
    """A column that may state a status."""

    position: int
    type: StatusColumnType
    ending: EndedStatus | None = None  # the one that the heading names


def offer_status_targets(draft: ImportDraft, vocabulary: StatusVocabulary) -> None:
    """Let the user say of any column that it holds the rows' states, or the day on which somebody left or died."""
    labels = {} if vocabulary.state_field else {STATUS: _("状态")}
    if vocabulary.about_people:
        labels |= {"left_on": _("迁出日期"), "died_on": _("去世日期")}
    draft.targets |= {code: ColumnTarget(label, _("基本信息"), several=True) for code, label in labels.items()}


def get_status_heading(draft: ImportDraft, position: int) -> str:
    """Return the heading under which a column is searched for states: its own, unless it was given another meaning."""
    use = draft.uses.get(position)
    if use is None or use.origin is AnswerOrigin.PRESELECTED:
        return draft.sheet.head[position]
    return _HEADINGS_BY_TARGET.get(use.code, "备注")  # a death is asked about even in a column that is declined


def find_status_columns(draft: ImportDraft, vocabulary: StatusVocabulary) -> list[StatusColumn]:
    """Return the columns that may state a status, the most explicit first."""
    unread_headings = draft.unread_columns
    columns = []
    for position, written_heading in enumerate(draft.sheet.head):
        if code := draft.get_field_code(position):
            column = _classify_field_column(position, code, vocabulary)
        elif vocabulary.about_people and written_heading and written_heading not in unread_headings:
            continue  # an earlier step has read it to the letter
        else:
            column = _classify_unread_column(position, get_status_heading(draft, position), vocabulary)
        if column:
            columns.append(column)

    return sorted(columns, key=lambda column: column.type)


def _classify_field_column(position: int, field_code: str, vocabulary: StatusVocabulary) -> StatusColumn | None:
    if field_code == vocabulary.state_field:
        return StatusColumn(position, StatusColumnType.STATE)
    if field_code == vocabulary.name_field:
        return StatusColumn(position, StatusColumnType.NAME)
    return None


def _classify_unread_column(position: int, written_heading: str, vocabulary: StatusVocabulary) -> StatusColumn | None:
    heading = normalize_heading(written_heading)
    if _is_heading_about_something_else(heading, vocabulary):
        return None
    if _STATE_HEADING.fullmatch(heading):
        return StatusColumn(position, StatusColumnType.STATE)
    if column := _parse_yes_no_heading(position, heading, vocabulary):
        return column
    if column := _parse_date_or_detail_heading(position, heading, vocabulary):
        return column

    is_visible = HIDDEN_SUFFIX not in written_heading
    if is_remark_heading(written_heading) or (vocabulary.about_people and is_visible):
        return StatusColumn(position, StatusColumnType.REMARK)
    return None


def is_remark_heading(written_heading: str) -> bool:
    """Return whether a heading, as the list writes it, announces free text."""
    heading = normalize_heading(written_heading)
    return bool(_REMARK_HEADING.fullmatch(heading)) or heading in _ENGLISH_REMARK_HEADINGS


def _is_heading_about_something_else(heading: str, vocabulary: StatusVocabulary) -> bool:
    """Return whether a heading is about something other than the row itself, such as a spouse or a former contract."""
    if vocabulary.about_people and _RELATIVES_STATE_HEADING.fullmatch(heading):
        return True

    # The subject is 原合同 in 原合同状态 and in 原合同是否解除.
    match = re.fullmatch(r"(.+?)(?:状态|现状|状况|情况|类别|类型|是否.+)", heading)
    if match is None:
        return False
    subject = match[1]
    return re.search(vocabulary.others_before, subject) is not None


def _parse_yes_no_heading(position: int, heading: str, vocabulary: StatusVocabulary) -> StatusColumn | None:
    """Recognise a column in which "yes" ends a row (是否注销), or one in which "no" does (是否在世)."""
    # Leaves 注销 of 是否已注销 and of 注销标志.
    status_word = re.sub(r"^.{0,4}?是否(?:已经?|仍然?|还)?|标[志记识]$", "", heading)
    ending = vocabulary.match_status_word(status_word)
    if ending:
        return StatusColumn(position, StatusColumnType.FLAG, ending)

    # Most import types share one `exists` pattern, with words for people (在世) as well as for shops (营业). A word
    # applies to this type only if it would also be a harmless status in one of its cells.
    is_yes_no_heading = status_word != heading
    if is_yes_no_heading and re.fullmatch(vocabulary.exists, status_word) and vocabulary.is_active_status(status_word):
        usual_ending = vocabulary.endings[0]  # the heading names none
        return StatusColumn(position, StatusColumnType.NEGATED_FLAG, usual_ending)
    return None


def _parse_date_or_detail_heading(position: int, heading: str, vocabulary: StatusVocabulary) -> StatusColumn | None:
    """Recognise a column for the date of an ending (注销日期), or for its reason, manner or place (注销原因)."""
    # 注销日期 has the subject 注销 and the date word 日期; 注销原因 has no date word.
    match = re.fullmatch(r"(?:实际)?(.+?)的?(?:(日期|日子|时间|年月|年份)|原因|方式|地点?)", heading)
    # The heading of an ordinary import field is no sign of an ending: a running contract has its 终止日期 too.
    if not match or heading in get_known_headings():
        return None

    subject, date_word = match.groups()
    endings = [vocabulary.match_status_word(word) for word in subject.split("或")]  # 迁出或去世日期 names two
    if not all(endings):
        return None
    ending = endings[0]
    column_type = StatusColumnType.DAY if date_word else StatusColumnType.DETAIL
    return StatusColumn(position, column_type, ending)
