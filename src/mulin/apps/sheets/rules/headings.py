"""Proposing each slot's data source from its headings, never filling a third party's column.

A slot is a table's `column`, or a `blank`: a single field, as in a form for one person. Its `heads` are its headings
from the top down: any groups, then its own. A heading's owner is whatever stands before its core word, such as 烈士
(martyr) in 烈士姓名. A "fact of anybody", such as a phone number, is one that a third party in the same row may have.

A source is a string. FACT + key is a fact of the row's resident, HEAD + key the same fact of the household's head, and
EMPTY, which is "", leaves the slot unfilled. A mark is a tag on a resident, such as "disabled". The key "mark.disabled"
is that one tag, whereas the key "mark" and the source MARKS stand for all of a resident's tags.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Mapping, Sequence
from enum import Enum, auto
from itertools import takewhile

from mulin.apps.sheets.rules.setup import EMPTY, FACT, HEAD, HOUSEHOLD_SERIAL, MARKS, MEMBER, SERIAL, RowMode, Slot
from mulin.apps.sheets.rules.value_formats import strip_choice_code
from mulin.core.exports.row_sources import RowSource
from mulin.core.people.facts import is_fact_of_anybody
from mulin.core.spreadsheet.column_owners import SUBJECTS, is_main_person_role
from mulin.core.spreadsheet.core_words import find_core_heading

FindFact = Callable[[str], str]  # the key of the fact that a heading names, or ""
DAY_PARTS = {"年": "year", "月": "month", "日": "day"}
_THIRD_PARTY_WORDS = re.compile(
    "结对(?!对象|老人)|帮扶(?!对象)|包[保户]|志愿者(?!姓名)|护理员|服务人员|"
    "紧急|应急|联[系络]人|家属|亲属|子女|儿子|女儿|配偶|丈夫|妻子|[父母]亲|父母|家长|监护|[赡抚]养|房东|房主|出租人|同住人|"
    "代[办理领]|受托|委托人|网格[员长]|[楼组]长|楼栋长|社工|民警|医生|干部|[责负]任人|负责人|担保人|证明人|介绍人|"
    "(?:填[表报]|登记|录入|调查|走访|经办|审核|采集|照[料护]|领取|开户|推荐)[人员]|成员[一二三四五六\\d]|工作单位|所在单位|"
    "牺牲|死者|逝者|病故"
)
_RELATIVE_WORD = re.compile("[父母]亲|父母|家长|监护人|配偶")
_SUBJECT_PREFIX = re.compile(f"^(?:{SUBJECTS})(?:的)?")
_EMPLOYER = re.compile(".*单位(?:名称|及职务|职务或职业)?")
# Lists name these people, but seldom have their details.
_ONLY_NAMED = re.compile(r".*(?:介绍|证明|担保|推荐|培养|填[表报]|登记|录入|经办|审核)[人员](?:姓名)?\d?")
_PERSON_NOUN = re.compile(".{0,8}[人员者属生工民兵童户]")
_HOUSEHOLD_GROUP = re.compile(".*(?:成员|人口|同住|共同生活).*|家庭(?:基本)?(?:情况|信息)")
_RELATION = re.compile("[与同和].{1,4}关系|关系|称谓|称呼")
_NOTICE = re.compile("公示|公告|通知|通告")
_IDENTITY_FACTS = ("id_number", "sex", "birth_date", "age", "phone")
_NEUTRAL_GROUP = re.compile("(?:家庭|身份|户籍|居住|联系)?(?:基[本础])?(?:信息|情况|资料|方式)?")
_HOUSEHOLD_NUMBER = re.compile("(?:家庭|户)序号|户次")
_KIND_OF_RESIDENT_HEADING = re.compile("(?:人员|家庭|对象|困难|身份)(?:类[别型]|属性)|有关情况|特殊身份")
# The words before a line in the sentence of a certificate
_IN_A_SENTENCE = {
    "兹证明": "姓名",
    "兹有": "姓名",
    "现居住于": "住址",
    "居住于": "住址",
    "现住": "住址",
    "家住": "住址",
    "出生于": "出生日期",
}
_HOTLINE_AFFIX = re.compile("^(?:12345)?(?:热线)?(?:(?:市民|群众|来电人|诉求人)(?=是否|满意))?|说明$")
_ASKS_OTHERWISE = re.compile("自评|[(（](?:天|工作日|小时)[)）]|结果[(（]已")  # the unit's own view, a span, a choice
_HUKOU_CHOICES = {
    FACT + "hukou": re.compile("本地|流动|外来|人户|境外"),
    FACT + "hukou_area": re.compile("农业|农村|非农|城镇"),
}
_CONTACT = "mark.contact"
_CONTACT_PHONE = "mark.contact_phone"
_EMERGENCY_LIST = re.compile("[紧应]急联[系络]")
_CONTACT_HEADINGS = (
    (re.compile("联[系络]人(?:姓名)?"), _CONTACT),
    (re.compile("联[系络]人(?:联系)?(?:手机|电话|方式)(?:号码?)?"), _CONTACT_PHONE),
)
_BESIDE_A_NAME = re.compile(".*关系|称谓|.*单位|职务|职业")


class _LastNamed(Enum):
    """The person last named in a row, to whom the plain headings that follow, such as 性别, refer."""

    RESIDENT = auto()
    THIRD_PARTY = auto()
    HEAD_BEFORE_RESIDENT = auto()  # the household's head, with the resident's own name still to come
    HEAD_OTHERWISE = auto()  # the household's head, who then gets only the headings that come a second time


class _FieldKind(Enum):
    """The part that a field plays in deciding whom a row's plain headings describe."""

    OWN_NAME = auto()  # the first field for the resident's name
    OTHER_NAME = auto()  # a second such field, or a third party's name
    HEAD_NAME = auto()
    ONLY_ADDRESS = auto()  # the form's only address, standing after a relative's field such as 母亲电话
    PLAIN = auto()  # a fact of anybody whose heading does not say whose it is, such as 性别
    OTHER = auto()


def is_about_third_party(slot: Slot) -> bool:
    """Return whether a form field's headings or hint refer to somebody other than the row's resident."""
    # A hint of two to seven characters, such as （监护人）, is read as part of the heading. A longer one is taken for
    # an instruction, which may mention other people without being about them.
    is_hint_short = re.fullmatch(r"[（(]?.{2,7}?[）)]?", slot.hint)
    short_hint = slot.hint if is_hint_short and "本人" not in slot.hint else ""

    # A form for one person may list others, such as the family, in a small table. Only its blanks have a `line`.
    group_headings = "".join(slot.heads[:-1])
    is_in_list_of_others = slot.blank is not None and (slot.blank.line > 0 or "家庭成员" in group_headings)
    if is_in_list_of_others:
        return True
    return _THIRD_PARTY_WORDS.search("/".join((*slot.heads, short_hint))) is not None


def _infer_data_source_from_heading(slot: Slot, find: FindFact) -> str:
    """Return the data source that a form field's own headings name, ignoring neighbouring columns."""
    *groups, heading = slot.heads or ("",)
    if _HOUSEHOLD_NUMBER.fullmatch(heading):
        return HOUSEHOLD_SERIAL
    if slot.column and slot.column.serial:
        return SERIAL
    if is_about_third_party(slot):
        return EMPTY

    offers_marks = any(_is_resident_mark_key(find(strip_choice_code(choice))) for choice in slot.choices)
    is_marks_heading = _KIND_OF_RESIDENT_HEADING.fullmatch(heading) or find(heading) == "mark"
    # A heading such as 人员类别 (kind of person) asks for marks, unless it has a drop-down in which no choice is one.
    if is_marks_heading:
        return MARKS if offers_marks or not slot.choices else EMPTY

    # Under another heading, a drop-down with a mark among its choices can ask for marks too.
    if offers_marks and _may_ask_for_marks(heading, find):
        return MARKS

    source = _infer_fact_source(groups, heading, find)
    source_by_choices = _choose_hukou_source(slot) if source in _HUKOU_CHOICES else EMPTY
    return source_by_choices or source


def _may_ask_for_marks(heading: str, find: FindFact) -> bool:
    """Return whether a drop-down with a mark in it may be one of marks; 残疾 under 健康状况 is a state of health."""
    return not find(heading) and not re.search("健康|身体|原因|能力|就业", heading)


def _choose_hukou_source(slot: Slot) -> str:
    """Return the question about 户籍 that a field's drop-down asks, as forms use the same headings for both."""
    choices = " ".join(slot.choices)
    sources = [source for source, words in _HUKOU_CHOICES.items() if words.search(choices)]
    return sources[0] if len(sources) == 1 else EMPTY


def _find_fact_key(groups: Sequence[str], heading: str, find: FindFact) -> str:
    """Return the key of the fact that a heading names: with its nearest group, alone, or by its core word."""
    with_nearest_group = "".join((*groups[-1:], heading))
    without_subject = _SUBJECT_PREFIX.sub("", heading.removesuffix("本人"))
    for spelling in (with_nearest_group, heading, without_subject):
        if key := find(spelling):
            return key

    core_heading = find_core_heading(heading)
    if core_heading and is_main_person_role(core_heading.owner):
        return find(core_heading.word)
    return ""


def _find_naming_heading(groups: Sequence[str], heading: str, find: FindFact) -> tuple[Sequence[str], str]:
    """Return the groups above the heading that names a field's fact, and that heading.

    It is usually the field's own. But 本人 (self) below 联系方式 (contact), or 月 (month) below 出生 (birth), names no
    fact, so the nearest group takes its place.
    """
    if groups:
        is_part_of_birth_date = heading in DAY_PARTS and find(groups[-1]) == "birth_date"
        if heading == "本人" or is_part_of_birth_date:
            return groups[:-1], groups[-1]
    return groups, heading


def _infer_head_source(heading: str, find: FindFact) -> str:
    """Return the source for a heading such as 户主电话 (head's telephone), or EMPTY if it is not of that form."""
    if not heading.startswith("户主"):
        return EMPTY
    key = find(heading.removeprefix("户主").removeprefix("的"))
    return HEAD + key if is_fact_of_anybody(key) else EMPTY


def _infer_fact_source(printed_groups: Sequence[str], printed_heading: str, find: FindFact) -> str:
    """Return the fact that a heading names, as the resident's own or as that of the household's head (户主)."""
    groups, heading = _find_naming_heading(printed_groups, printed_heading, find)
    heading = _IN_A_SENTENCE.get(heading, heading)
    key = _find_fact_key(groups, heading, find)
    if not key:
        return _infer_head_source(heading, find)
    if not is_fact_of_anybody(key):
        return FACT + key

    # Anybody may have this fact, so the groups above the heading decide whose it is.
    if any(group.startswith("户主") for group in groups):
        # The head's name has a source of its own, FACT + "head_name". The head's other facts are HEAD + key.
        return FACT + "head_name" if key == "name" else HEAD + key

    # Below a group that says more than "basic information", a plain heading may be about somebody else.
    are_groups_neutral = all(_NEUTRAL_GROUP.fullmatch(_SUBJECT_PREFIX.sub("", group)) for group in groups)
    return FACT + key if are_groups_neutral else EMPTY


def _is_resident_mark_key(key: str) -> bool:
    return key.startswith("mark.")


def _get_owner(slot: Slot) -> str:
    """Return the words before the core word of a field's heading, such as 烈士 in 烈士姓名."""
    core = find_core_heading(slot.heads[-1]) if slot.heads else None
    return core.owner if core else ""


def _get_core_word(slot: Slot) -> str:
    core = find_core_heading(slot.heads[-1]) if slot.heads else None
    return core.word if core else ""


def _find_own_name_slot(slots: Sequence[Slot], name_slots: Sequence[Slot], sources: dict[str, str]) -> Slot | None:
    """Return the field for the listed resident's name; failing that, the first name that is not a third party's."""
    for slot in slots:
        if sources[slot.key] == FACT + "name":
            return slot
    # A form with the head's name and no resident's name is about the household, so any further name is somebody else's.
    if FACT + "head_name" in sources.values():
        return None
    return next((slot for slot in name_slots if not is_about_third_party(slot)), None)


def _find_named_owners(slots: Sequence[Slot], sources: dict[str, str]) -> tuple[str, set[str]]:
    """Return the owner in the resident's name field, and the owners in the other name fields, except the head.

    For example, "姓名 | 烈士姓名" gives ("", {"烈士"}), and "烈士姓名" alone gives ("烈士", set()).
    """
    name_slots = [slot for slot in slots if _get_core_word(slot) == "姓名" and len(slot.heads) == 1]
    own_name_slot = _find_own_name_slot(slots, name_slots, sources)
    own_owner = _get_owner(own_name_slot) if own_name_slot else ""
    other_owners = {_get_owner(slot) for slot in name_slots if slot is not own_name_slot} - {"", "户主", own_owner}
    return own_owner, other_owners


def _may_be_word_for_resident(owner: str, fact_key: str, sources: dict[str, str]) -> bool:
    """Return whether an owner that no name field mentions is taken for the resident.

    For example, in "姓名 | 学员电话" (name | trainee's phone), the trainee is the resident. The owner must be a word
    for a person, and no other field may ask for the same fact of the resident. Name fields are never decided here.
    """
    is_asked_elsewhere = FACT + fact_key in sources.values()
    return fact_key != "name" and not is_asked_elsewhere and bool(_PERSON_NOUN.fullmatch(owner))


def _read_unknown_owners(slots: Sequence[Slot], sources: dict[str, str], find: FindFact) -> dict[str, str]:
    """Decide whether headings with an owner, such as 烈士性别, are about the resident or about somebody else.

    The form's name fields show who the owners are. In "姓名 | 烈士姓名 | 烈士性别", 烈士 is named besides the
    resident, so 烈士性别 stays empty. In "烈士姓名 | 烈士性别", 烈士 is the only one named, and so is the resident.
    Headings below a group are left as they are, because their group has decided already.
    """
    residents_owner, third_party_owners = _find_named_owners(slots, sources)

    sources = dict(sources)  # each decision below takes the earlier ones into account
    for slot in slots:
        owner = _get_owner(slot)
        fact_key = find(_get_core_word(slot))
        is_below_group = len(slot.heads) > 1
        if not owner or is_below_group or is_about_third_party(slot) or not fact_key:
            continue

        if _is_one_of_owners(owner, third_party_owners):
            sources[slot.key] = EMPTY
            continue

        is_of_resident = owner == residents_owner or _may_be_word_for_resident(owner, fact_key, sources)
        if is_of_resident and sources[slot.key] == EMPTY:
            sources[slot.key] = FACT + fact_key
    return sources


def _is_one_of_owners(owner: str, named_owners: set[str]) -> bool:
    """Return whether an owner is one of those in the name fields, or short for one, as 烈士 is for 革命烈士."""
    return any(named_owner.endswith(owner) for named_owner in named_owners)


def _propose_birth_date_parts(slots: Sequence[Slot], sources: dict[str, str]) -> dict[str, str]:
    """Propose the birth date for bare columns 年 and 月 that follow a resident's age or sex."""
    if FACT + "birth_date" in sources.values():
        return {}

    for index, slot in enumerate(slots):
        following_slots = slots[index + 1 :]
        date_slots = list(takewhile(lambda part: len(part.heads) == 1 and part.heads[0] in DAY_PARTS, following_slots))
        if sources[slot.key] in {FACT + "age", FACT + "sex"} and len(date_slots) > 1:
            return {part.key: FACT + "birth_date" for part in date_slots}
    return {}


def propose_data_sources_for_fields(slots: Sequence[Slot], find: FindFact) -> dict[str, str]:
    """Propose each form field's data source; a bare "phone" after another person's name is theirs, left empty."""
    sources = {slot.key: _infer_data_source_from_heading(slot, find) for slot in slots}
    sources = _read_unknown_owners(slots, sources, find)
    sources |= _propose_birth_date_parts(slots, sources)
    return _assign_plain_headings_to_people(slots, sources) | _propose_emergency_contact(slots, find)


def _assign_plain_headings_to_people(slots: Sequence[Slot], sources: dict[str, str]) -> dict[str, str]:
    """Read the fields in order, and give each plain heading, such as 性别, to the person last named before it.

    `sources` has what each field's heading says by itself, so every plain heading is the resident's there. The result
    corrects that. For example, in "name | spouse's name | sex", the sex is the spouse's, and stays empty.
    """
    is_own_name_to_come = FACT + "name" in sources.values()
    last_named = _LastNamed.RESIDENT
    assigned: dict[str, str] = {}
    for previous, slot in zip((None, *slots), slots, strict=False):
        source = sources[slot.key]
        is_repeated = source in assigned.values()  # an earlier field has been given this source
        kind = _classify_field(slot, previous, sources, is_repeated=is_repeated)

        # 1. Decide this field's source.
        if kind is _FieldKind.OTHER_NAME or not slot.writable:
            assigned[slot.key] = EMPTY
        elif kind is _FieldKind.PLAIN:
            assigned[slot.key] = _choose_plain_heading_source(
                slot, previous, source, last_named, is_repeated=is_repeated
            )
        else:
            assigned[slot.key] = source

        # 2. Note whom the following fields are about.
        if kind is _FieldKind.OWN_NAME:
            is_own_name_to_come = False
        last_named = _find_last_named_after(slot, kind, last_named, is_own_name_to_come=is_own_name_to_come)
    return assigned


def _get_own_heading(slot: Slot | None) -> str:
    return slot.heads[-1] if slot and slot.heads else ""


def _classify_field(slot: Slot, previous: Slot | None, sources: dict[str, str], *, is_repeated: bool) -> _FieldKind:
    """Return a field's kind; `is_repeated` says that an earlier field has been given the same source."""
    source = sources[slot.key]
    key = source.removeprefix(FACT)
    if key == "name":
        return _FieldKind.OTHER_NAME if is_repeated else _FieldKind.OWN_NAME
    if key == "head_name":
        return _FieldKind.HEAD_NAME
    if source == EMPTY and len(slot.heads) == 1 and _is_third_party_name(slot):
        return _FieldKind.OTHER_NAME
    if _is_home_after_relative(slot, previous) and list(sources.values()).count(source) == 1:
        return _FieldKind.ONLY_ADDRESS
    if is_fact_of_anybody(key) and not _is_heading_about_listed_resident(slot):
        return _FieldKind.PLAIN
    return _FieldKind.OTHER


def _find_last_named_after(
    slot: Slot, kind: _FieldKind, last_named: _LastNamed, *, is_own_name_to_come: bool
) -> _LastNamed:
    """Return whom the plain headings after this field describe, given that those before it describe `last_named`."""
    heading = _get_own_heading(slot)
    if kind in {_FieldKind.OWN_NAME, _FieldKind.ONLY_ADDRESS}:  # both are the resident's
        return _LastNamed.RESIDENT

    if kind is _FieldKind.HEAD_NAME:
        return _LastNamed.HEAD_BEFORE_RESIDENT if is_own_name_to_come else _LastNamed.HEAD_OTHERWISE

    if kind is _FieldKind.OTHER_NAME:
        # In a list, somebody such as a sponsor (介绍人) seldom gets more than one column, so the next ones are the
        # resident's again. In a form for one person, whose slots are blanks, that person's details may follow.
        is_named_without_details = _ONLY_NAMED.fullmatch(heading) and slot.column
        return _LastNamed.RESIDENT if is_named_without_details else _LastNamed.THIRD_PARTY

    # A field that cannot be about a third party ends that person's details. In "spouse's name | remarks | telephone",
    # the telephone is the resident's again.
    follows_third_party = kind is _FieldKind.OTHER and last_named is _LastNamed.THIRD_PARTY
    if follows_third_party and not _may_describe_third_party(slot, heading):
        return _LastNamed.RESIDENT
    return last_named


def _choose_plain_heading_source(
    slot: Slot, previous: Slot | None, source: str, last_named: _LastNamed, *, is_repeated: bool
) -> str:
    heading = _get_own_heading(slot)
    # In "工作单位 | 地址" (employer | address), the address is the employer's.
    if heading == "地址" and _EMPLOYER.fullmatch(_get_own_heading(previous)):
        return EMPTY

    # The columns 年, 月 and 日 all have the birth date as their source, but together they ask for it only once.
    is_asked_again = is_repeated and heading not in DAY_PARTS
    return _choose_owners_source(source.removeprefix(FACT), last_named, is_repeated=is_asked_again)


def _may_describe_third_party(slot: Slot, heading: str) -> bool:
    """Return whether a field that follows a third party's name, such as 关系 or 职务, can still be about them."""
    return bool(_BESIDE_A_NAME.fullmatch(heading)) or is_about_third_party(slot)


def _is_home_after_relative(slot: Slot, previous: Slot | None) -> bool:
    """Return whether 家庭住址 follows a column such as 母亲电话, where it is most likely the listed resident's."""
    return (
        slot.label in {"家庭住址", "家庭地址"} and previous is not None and bool(_RELATIVE_WORD.match(previous.label))
    )


def _is_plain_heading_about_head(last_named: _LastNamed, *, is_repeated: bool) -> bool:
    """Return whether a plain heading, such as that for an ID number, describes the household's head."""
    # In "head's name | ID | name | ID", the first ID is the head's.
    if last_named is _LastNamed.HEAD_BEFORE_RESIDENT:
        return True
    # In "name | ID | head's name | ID", the second ID is the head's. In "name | head's name | ID", the only one is not.
    return last_named is _LastNamed.HEAD_OTHERWISE and is_repeated


def _choose_owners_source(key: str, last_named: _LastNamed, *, is_repeated: bool) -> str:
    """Return the source of a plain heading such as 性别, given whose name stands before it."""
    is_of_head = _is_plain_heading_about_head(last_named, is_repeated=is_repeated)
    # The address is the whole household's, and "relation" is the resident's relation to the head.
    if is_of_head and key not in {"address", "relation"}:
        return HEAD + key

    # A second field for a telephone or identity number asks for another number, so the resident's is not repeated.
    if last_named is _LastNamed.THIRD_PARTY or (is_repeated and key in {"phone", "id_number"}):
        return EMPTY
    return FACT + key


def is_guess(slot: Slot, previous: Slot | None, proposed: Mapping[str, str]) -> bool:
    """Return whether the source proposed for a field rests on more than its heading says, so a worker must check it."""
    source = proposed.get(slot.key, EMPTY)
    if source == MARKS:
        # A heading that begins with 人员, 对象 or 身份, such as 人员类别 (kind of person), may mean another
        # classification than marks. A drop-down removes the doubt, since MARKS is proposed for one only if its choices
        # include marks.
        return not slot.choices and bool(re.match("人员|对象|身份", slot.heads[-1]))
    if not source.startswith(FACT) or not is_fact_of_anybody(source.removeprefix(FACT)):
        return False

    # An owner, such as 烈士 in 烈士性别, leaves a doubt unless it is a known word for the listed person. The set
    # phrases of a certificate (`_IN_A_SENTENCE`) are matched whole, so no part of them counts as an owner.
    owner = _get_owner(slot)
    if owner:
        return not is_main_person_role(owner) and slot.heads[-1] not in _IN_A_SENTENCE

    # Without a group above it, 年 or 月 does not say which date is meant.
    if slot.heads[-1] in DAY_PARTS:
        return len(slot.heads) == 1

    return _does_previous_field_raise_doubt(slot, previous, proposed)


def _does_previous_field_raise_doubt(slot: Slot, previous: Slot | None, proposed: Mapping[str, str]) -> bool:
    """Return whether the field before suggests that this field's plain heading may be about somebody else."""
    if previous is None:
        return False

    is_identity_fact = proposed[slot.key].removeprefix(FACT) in _IDENTITY_FACTS
    if is_identity_fact and previous.heads:
        return _may_identify_somebody_else(slot, previous, proposed)

    # In "mother's phone | home address", the address may be the mother's.
    return _is_home_after_relative(slot, previous)


def _may_identify_somebody_else(slot: Slot, previous: Slot, proposed: Mapping[str, str]) -> bool:
    """Return whether a field such as an ID number or a phone may belong to what the previous field names."""
    previous_heading = previous.heads[-1]

    # In "name | head's name | ID", the ID may be the head's.
    if proposed.get(previous.key) == FACT + "head_name" and FACT + "name" in proposed.values():
        return True

    # In "employer | phone", the phone may be the employer's.
    if proposed[slot.key] == FACT + "phone" and _EMPLOYER.fullmatch(previous_heading):
        return True

    # In "sponsor | phone", the phone may be the sponsor's.
    if _ONLY_NAMED.fullmatch(previous_heading):
        return True

    # The first blank below the form's table may be a footer, such as the telephone of whoever fills it in.
    return bool(slot.blank and previous.blank and previous.blank.in_table and not slot.blank.in_table)


def propose_member_sources(slots: Sequence[Slot], find: FindFact, *, of_household: bool) -> dict[str, str]:
    """Propose the members' data for the lines of a small table in a form for one person or household.

    `of_household` says that the form as a whole is about a family, judging by its title or by the names it asks for.
    """
    line_slots = [slot for slot in slots if slot.blank and slot.blank.line and slot.writable]
    proposed = {}
    for slot in line_slots:
        heading = slot.heads[-1]
        key = "relation" if _RELATION.fullmatch(heading) else find(heading)
        table_headings = [other.heads[-1] for other in line_slots if other.heads[:-1] == slot.heads[:-1]]
        table_title = "".join(slot.heads[:-1])
        if key and _is_table_of_members(table_title, table_headings, find, of_household=of_household):
            proposed[slot.key] = MEMBER + key
    return proposed


def _is_table_of_members(title: str, headings: Sequence[str], find: FindFact, *, of_household: bool) -> bool:
    """Return whether a small table with this title and these column headings lists the household's members by name."""
    if not any(find(heading) == "name" for heading in headings):
        return False

    # The form's parser gives a small table the title 其他人员 (other people) if it has none of its own.
    if title == "其他人员":
        return of_household or any(find(heading) == "relation" for heading in headings)

    # 同住人 (people who live together) is one of the words for a third party, but here it means the members.
    names_third_party = _THIRD_PARTY_WORDS.search(title.replace("同住人", ""))
    return bool(_HOUSEHOLD_GROUP.fullmatch(title)) and not names_third_party


def drop_contacts_of_notice(slots: Sequence[Slot], proposed: Mapping[str, str], title: str) -> dict[str, str]:
    """Leave empty the telephone and address below a notice, which are those of the office that posts it."""
    if not _NOTICE.search(title):
        return dict(proposed)

    contact_sources = {FACT + "phone", FACT + "address"}
    footer_keys = {
        slot.key for slot in slots if slot.blank and not slot.blank.in_table and slot.heads[-1] not in _IN_A_SENTENCE
    }
    emptied = {key: EMPTY for key, source in proposed.items() if key in footer_keys and source in contact_sources}
    return {**proposed, **emptied}


def propose_contacts_of_emergency_list(slots: Sequence[Slot], title: str) -> dict[str, str]:
    """Propose the emergency contact for 联系人 and 联系人手机 where the title says which contact is meant."""
    if not _EMERGENCY_LIST.search(title):
        return {}

    proposed = {}
    for slot in slots:
        for pattern, key in _CONTACT_HEADINGS:
            if slot.writable and pattern.fullmatch("".join(slot.heads)):
                proposed[slot.key] = FACT + key
    return proposed


def _propose_emergency_contact(slots: Sequence[Slot], find: FindFact) -> dict[str, str]:
    """Propose the emergency contact, the only third party on the roll; a bare "phone" after that name is theirs."""
    proposed = {}
    previous_key = ""
    for slot in slots:
        heading = slot.heads[-1] if slot.heads else ""
        is_phone_after_contact = previous_key == _CONTACT and slot.writable and find(heading) == "phone"
        asks_for_one_value = "及" not in heading  # 及 is "and", as in 紧急联系人及电话 (emergency contact and phone)
        if is_phone_after_contact:
            key = "" if _is_heading_about_listed_resident(slot) else _CONTACT_PHONE
        elif slot.writable and asks_for_one_value:
            key = find("".join(slot.heads))
        else:
            key = ""

        if key in {_CONTACT, _CONTACT_PHONE}:
            proposed[slot.key] = FACT + key
        previous_key = key
    return proposed


def _is_third_party_name(slot: Slot) -> bool:
    """Return whether a heading names another person, whose details may follow under plain headings."""
    heading = slot.heads[-1]
    is_detail = re.search("电话|手机|方式|号|址|签[字名]|意见|单位|时间|日期|地点|原因|身份$", heading)
    return heading.endswith("姓名") or (is_about_third_party(slot) and not is_detail)


def _is_heading_about_listed_resident(slot: Slot) -> bool:
    return any(_SUBJECT_PREFIX.match(head) for head in slot.heads) or "本人" in slot.label + slot.hint


def infer_person_or_household_rows(sources: Iterable[str], texts: str) -> RowMode:
    """Return whether a list has one row per person, per household or per household member."""
    used_sources = set(sources)
    has_name = FACT + "name" in used_sources
    keys = {source.removeprefix(FACT) for source in used_sources}
    if re.search("[一每]户(?:填写?)?一行", texts) or (not has_name and "head_name" in keys):
        return RowMode.HOUSEHOLDS
    by_household = HOUSEHOLD_SERIAL in used_sources or "同一户" in texts or ("head_name" in keys and "成员" in texts)
    return RowMode.MEMBERS if has_name and by_household else RowMode.PEOPLE


def drop_ambiguous_household_columns(slots: Sequence[Slot], proposed: dict[str, str]) -> dict[str, str]:
    """Leave columns like "disabled?" unfilled in a household list: they may mean its head or any member."""
    personal_sources = {FACT + key for key in ("mark.disabled", "mark.veteran", "party")}
    unclear_keys = {
        slot.key for slot in slots if slot.label.startswith("是否") and proposed.get(slot.key) in personal_sources
    }
    return {key: EMPTY if key in unclear_keys else source for key, source in proposed.items()}


def _find_record_column_key(slot: Slot, key_by_heading: Mapping[str, str]) -> str:
    """Return the key of the record's column that a form field's headings name, or ""."""
    if _ASKS_OTHERWISE.search(slot.printed):
        return ""

    heading = slot.heads[-1] if slot.heads else ""
    with_nearest_group = "".join(slot.heads[-2:])
    for spelling in (with_nearest_group, heading, _HOTLINE_AFFIX.sub("", heading)):
        if key := key_by_heading.get(spelling):
            return key
    return ""


def map_form_fields_to_record_fields(slots: Sequence[Slot], record_type: RowSource) -> dict[str, str]:
    """Propose the data for each field of a form whose rows are records other than residents."""
    key_by_heading = {heading: column.key for column in record_type.columns for heading in column.headings}
    proposed = {}
    for slot in slots:
        if not slot.writable:
            continue

        if slot.column and slot.column.serial:
            proposed[slot.key] = SERIAL
        elif not slot.row_number:  # a count table's rows get no proposal
            key = _find_record_column_key(slot, key_by_heading)
            proposed[slot.key] = FACT + key if key else EMPTY

    return proposed
