"""Deciding whose a column is when a row names several people, such as a member and the household head."""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence
from enum import Enum, auto

BRACKETED_TEXT = re.compile(r"[（(【\[]([^（(【\[)）】\]]*)[)）】\]]")  # the group is 子女 in 手机（子女）
RELATIVES = "紧急|应急|联系人|家属|亲属|子女|儿子|女儿|配偶|监护|赡养|房东|网格员"  # and other carers
FORMER_HOMES = f"{RELATIVES}|户籍|户口|原住|原籍"
HANDLERS = "答复|回复|办理|办结|承办|经办|处理|处置|回访|反馈|被投诉|被举报|被反映"
HIDDEN_SUFFIX = "（隐藏）"  # after the name of a column that its sheet does not show: often last year's values
HOUSEHOLD_HEAD = "户主"
# Roles in headings: whom a list may be about, their relatives, and contacts of whom it has only a telephone.
# The last pattern of `SUBJECTS` takes any other …人员 or …成员, except those that name staff, contacts or co-residents.
SUBJECTS = (
    r"(?:家庭)?(?:成员|人员)\d?|本人|居民|村民|业主|房主|产权人|住户|租[户客]|承租人|居住人|老年?人|长者|儿童|幼儿|学生|孩子|"
    "党员|志愿者|义工|申[请报]人|参保人|残疾人|股东|员工|职工|会员|学员|遗属|退役[军士][人兵]|个人|流动人口|[租暂]住人|"
    "享受人|.{0,4}对象|帮扶人|(?!.*(?:工作|服务|护理|照[料护]|帮扶|经办|填[表报]|登记|录入|调查|走访|审核|采集|联[系络]|同住))"
    ".{1,4}[人成]员"
)
_FAMILY = (
    rf"{HOUSEHOLD_HEAD}|配偶|丈夫|妻子?|[男女]方|[父母]亲?|父母|家长|子女\d?|儿子|女儿|"
    "家属|亲属|监护人|赡养人|房东|同住人|代[办理领]人"
)
_CONTACTS = (
    "(?:紧急|应急|家属|亲属)?联[系络]人|网格[员长]|[楼组]长|楼栋长|社工|民警|(?:家庭|签约)?医生|(?:包[户村片]|驻村)?干部|"
    ".{0,4}[责负]任人|负责人|(?:填[表报]|登记|录入|调查|走访|经办|审核|采集|照[料护])[人员]"
)
_OTHER_PERSON_WORD = re.compile(f"{FORMER_HOMES}|{HANDLERS}")
_ROLE = re.compile(f"{SUBJECTS}|{_FAMILY}|{_CONTACTS}")
# Roles that, standing alone, head a column of ticks and not one of names.
_TICK_COLUMN_HEADING = re.compile(
    "党员|志愿者|义工|残疾人|老年?人|[学会][生员]|儿童|租[户客]|遗属|退役..|流动人口|(?!帮扶|服务|救助).+对象|(?!家庭).+[人成]员"
)
_NAME_HEADING = re.compile(r"(.{0,7}?)的?(?:姓名|名字)(\d?)")  # 子女姓名2: the role 子女 and the number 2
_ANY_PHONE = re.compile(r"(?:联系)?(?:电话|手机)(?:号码?)?|联系方式")  # a phone heading that does not say whose
_INSTRUCTION = re.compile(r"[必选]填[，,；;：: ]|[没无]|可填")  # （必填，没有手机的填子女的）


class ColumnOwner(Enum):
    """How likely a column is to be about the row's own person. The examples judge 电话, where 姓名 is that person."""

    OWN = auto()  # 姓名, 电话
    LIKELY = auto()  # 姓名, 户主, 电话: the household head's name stands between, but seldom comes with details
    OTHER = auto()  # 姓名, 配偶电话; or 姓名, 配偶, 电话, where only the user can tell


def heading_may_mean_other_person(group: str) -> bool:
    """Return whether a group heading could, in some import type, make its columns somebody else's."""
    return _OTHER_PERSON_WORD.search(group) is not None


def is_other_persons_column(heads: Sequence[str], column: int, others: str) -> bool:
    """Return whether a column is about somebody else: by a bracketed note, or as the phone after their name.

    `others` is a pattern of the words that name other people, such as `RELATIVES`.

    >>> heads = ("姓名", "电话", "紧急联系人", "关系", "联系电话", "手机（子女）", "手机（本人或家属）")
    >>> [is_other_persons_column(heads, column, RELATIVES) for column in (1, 4, 5, 6)]
    [False, True, True, False]
    """
    if not others or "本人" in heads[column]:
        return False

    notes = BRACKETED_TEXT.findall(heads[column])
    if any(re.search(others, note) and not _INSTRUCTION.match(note) for note in notes):
        return True

    if not _ANY_PHONE.fullmatch(BRACKETED_TEXT.sub("", heads[column])):
        return False

    # A plain phone column is somebody else's if it follows their name, such as 紧急联系人姓名. A column for the
    # relationship (关系) may stand between the two.
    earlier_headings = [head for head in heads[:column] if "关系" not in head]
    previous_heading = BRACKETED_TEXT.sub("", earlier_headings[-1]) if earlier_headings else ""
    return re.fullmatch(rf"(?:{others})+(?:人|人员|单位|部门)?(?:姓名)?", previous_heading) is not None


def _normalize_role_in_heading(role: str) -> str:
    return role.removeprefix("家庭").removesuffix("的").replace("人员", "成员")


def _find_role_in_brackets(heading: str) -> str:
    """Return the role in a heading's brackets, such as 配偶 in 电话（配偶信息）, or "" if there is none."""
    notes = (re.sub("(?:基本)?(?:信息|情况)$", "", note) for note in BRACKETED_TEXT.findall(heading))
    return next((_normalize_role_in_heading(note) for note in notes if _ROLE.fullmatch(note)), "")


def is_main_person_role(role: str) -> bool:
    """Return whether a role in a heading, such as member or owner, can be the person a row is about."""
    return re.fullmatch(SUBJECTS, role) is not None


def is_person_role(role: str) -> bool:
    """Return whether the words before a heading's core word name a person, whoever that is."""
    return _ROLE.fullmatch(_normalize_role_in_heading(role)) is not None


def is_contact_role(role: str) -> bool:
    """Return whether a role in a heading is only a contact or clerk for the row's person."""
    return re.fullmatch(_CONTACTS, role) is not None


def is_family_role(role: str) -> bool:
    """Return whether a role in a heading is a relative or associate of the row's person."""
    return re.fullmatch(_FAMILY, role) is not None


class NameColumns:
    """The columns of a sheet that hold people's names, each with its heading's role; a plain 姓名 has none.

    `heads` are the headings as written, and `keys` their normalised forms, which lack any text in brackets. A role is
    the word in a heading that says whom the column is about, such as 户主 (household head) or 配偶 (spouse).

    >>> heads = ("户主姓名", "身份证号", "家庭成员", "与户主关系", "出生日期", "配偶", "电话")
    >>> people = NameColumns(heads, heads)
    >>> people.roles
    {0: '户主', 2: '成员', 5: '配偶'}
    >>> [people.classify_column_owner(column, "", subject=2).name for column in (1, 4, 6)]
    ['OTHER', 'OWN', 'OTHER']
    """

    def __init__(self, heads: Sequence[str], keys: Sequence[str]) -> None:
        self._heads = heads
        self._keys = keys
        self.roles: dict[int, str] = {}
        for column, key in enumerate(keys):
            name_match = _NAME_HEADING.fullmatch(key)
            if name_match:
                role, number = name_match.groups()  # 子女 and 2 in 子女姓名2
                self.roles[column] = _normalize_role_in_heading(role + number) or _find_role_in_brackets(heads[column])
            # A role without 姓名 can head names too, as 配偶, 家庭成员 and 服务对象 do. But one that reads as a status,
            # such as 党员, 残疾人 or 低保对象, heads a column of ticks.
            elif _ROLE.fullmatch(key) and not _TICK_COLUMN_HEADING.fullmatch(key):
                self.roles[column] = _normalize_role_in_heading(key)

    def find_column_role(self, column: int, names: Collection[str]) -> str | None:
        """Return the role in the heading of a field's column; `names` are the headings that the field goes by.

        For the telephone field, 户主电话 gives "户主", a plain 电话 gives "", and 出生日期 gives None.
        """
        key = self._keys[column]
        if key in names:
            return "本人" if "本人" in self._heads[column] else _find_role_in_brackets(self._heads[column])

        for field_heading in names:
            # A single character is too short to be recognised at the end of a longer heading.
            if len(field_heading) > 1 and key.endswith(field_heading):
                role = _normalize_role_in_heading(key.removesuffix(field_heading))
                if _ROLE.fullmatch(role) or role in self.roles.values():
                    return role
        return None

    def classify_column_owner(self, column: int, role: str, *, subject: int, telephone: bool = False) -> ColumnOwner:
        """Decide whether a column describes the person whom the row is about or somebody else.

        `role` is the one in the column's own heading, if any, and `subject` is the column with that person's name.
        `telephone` says that the column holds telephone numbers. A column without a role is judged by the nearest
        name to its left; `ColumnOwner` has an example of each result.

        A telephone directly after a contact's name (紧急联系人, 电话) may be theirs. This method does not detect
        that case, so ask `is_other_persons_column` first.
        """
        if role:
            return ColumnOwner.OWN if self._is_role_of_subject(role, subject) else ColumnOwner.OTHER

        # Lists give nothing but a telephone for a contact, such as a grid worker.
        name_columns = [other for other, name_role in self.roles.items() if telephone or not is_contact_role(name_role)]
        nearest = max((other for other in (*name_columns, subject) if other < column), default=subject)
        if nearest == subject:
            return ColumnOwner.OWN

        # A list often names the head only to group its rows. Beside 配偶电话, a plain 电话 is hardly the spouse's.
        other_role = self.roles[nearest]
        has_labelled_columns = other_role and any(key.startswith(other_role) for key in self._keys[nearest + 1 :])
        is_probably_own = subject < column and (other_role == HOUSEHOLD_HEAD or has_labelled_columns)
        return ColumnOwner.LIKELY if is_probably_own or is_contact_role(other_role) else ColumnOwner.OTHER

    def _is_role_of_subject(self, role: str, subject: int) -> bool:
        """Return whether the `role` in a heading, such as 居民 in 居民电话, means the `subject` person."""
        subject_role = self.roles.get(subject, "")
        if role in {subject_role, "本人"}:  # 本人 is "the person themselves"
            return True
        if subject_role:  # the rows are about 成员姓名, say, so 居民 is somebody else
            return False
        if role in self.roles.values():  # 居民姓名 is a column of its own beside the subject's plain 姓名
            return False

        # Beside a plain 姓名, any word for whom a list may be about, such as 居民 (resident), means that person.
        return is_main_person_role(role)
