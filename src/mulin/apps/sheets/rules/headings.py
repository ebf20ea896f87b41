"""Proposing each slot's data source from its headings, never filling a third party's column."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Sequence

from mulin.apps.sheets.rules.setup import EMPTY, FACT, HEAD, HOUSEHOLD_SERIAL, MARKS, SERIAL, RowMode, Slot
from mulin.core.exports.row_sources import RowSource
from mulin.core.people.facts import is_fact_of_anybody

FindFact = Callable[[str], str]  # the key of the fact that a heading names, or ""
DAY_PARTS = {"年": "year", "月": "month", "日": "day"}
_THIRD_PARTY_WORDS = re.compile(
    "结对(?!对象|老人)|帮扶(?!对象)|包[保户]|志愿者(?!姓名)|护理员|服务人员|"
    "紧急|应急|联[系络]人|家属|亲属|子女|儿子|女儿|配偶|丈夫|妻子|[父母]亲|父母|家长|监护|[赡抚]养|房东|房主|出租人|同住人|"
    "代[办理领]|受托|委托人|网格[员长]|[楼组]长|楼栋长|社工|民警|医生|干部|[责负]任人|负责人|担保人|证明人|介绍人|"
    "(?:填[表报]|登记|录入|调查|走访|经办|审核|采集|照[料护]|领取|开户|推荐)[人员]|成员[一二三四五六\\d]|工作单位|所在单位"
)
_SUBJECTS = re.compile(
    "^(?:本人|个人|(?:家庭)?成员|人员|居民|村民|住户|老年?人|长者|儿童|幼儿|学生|党员|志愿者|申请人|申报人|参保人员?|残疾人|"
    "退役军人|流动人[口员]|承租人|[租暂]住人员?|租[客户]|居住人|享受人员?|(?:帮扶|服务|救助|保障|补贴|慰问|优抚)?对象)的?"
)
_NEUTRAL_GROUP = re.compile("(?:家庭|身份|户籍|居住|联系)?(?:基[本础])?(?:信息|情况|资料|方式)?")
_HOUSEHOLD_NUMBER = re.compile("(?:家庭|户)序号|户次")
_KINDS = re.compile("(?:人员|家庭|对象|困难|身份|救助|保障)(?:类[别型]|属性)|有关情况|特殊身份")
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
_OF_THE_SOURCE = re.compile("^(?:12345)?(?:热线)?(?:(?:市民|群众|来电人|诉求人)(?=是否|满意))?|说明$")
_ASKS_OTHERWISE = re.compile("自评|[(（](?:天|工作日|小时)[)）]|结果[(（]已")  # the unit's own view, a span, a choice
_HUKOU_CHOICES = {
    FACT + "hukou": re.compile("本地|流动|外来|人户|境外"),
    FACT + "hukou_area": re.compile("农业|农村|非农|城镇"),
}
_CONTACT = "mark.contact"
_CONTACT_PHONE = "mark.contact_phone"
_BESIDE_A_NAME = re.compile(".*关系|称谓|.*单位|职务|职业")


def is_about_third_party(slot: Slot) -> bool:
    """Return whether a form field's headings or hint refer to somebody other than the row's resident."""
    aside = slot.hint if re.fullmatch(r"[（(]?.{2,7}?[）)]?", slot.hint) and "本人" not in slot.hint else ""
    if slot.blank and (slot.blank.line or "家庭成员" in "".join(slot.heads[:-1])):
        return True
    return _THIRD_PARTY_WORDS.search("/".join((*slot.heads, aside))) is not None


def _infer_data_source_from_heading(slot: Slot, find: FindFact) -> str:
    """Return the data source that a form field's own headings name, ignoring neighbouring columns."""
    *groups, heading = slot.heads or ("",)
    if _HOUSEHOLD_NUMBER.fullmatch(heading):
        return HOUSEHOLD_SERIAL
    if slot.column and slot.column.serial:
        return SERIAL
    if is_about_third_party(slot):
        return EMPTY
    if (
        _KINDS.fullmatch(heading)
        or find(heading) == "mark"
        or (not find(heading) and any(_is_resident_mark_key(find(one)) for one in slot.choices))
    ):
        return MARKS

    source = _infer_fact_source(groups, heading, find)
    if source in _HUKOU_CHOICES:
        return _choose_hukou_source(slot) or source
    return source


def _choose_hukou_source(slot: Slot) -> str:
    """Return the question about 户籍 that a field's drop-down asks, as forms use the same headings for both."""
    choices = " ".join(slot.choices)
    sources = [source for source, words in _HUKOU_CHOICES.items() if words.search(choices)]
    return sources[0] if len(sources) == 1 else EMPTY


def _infer_fact_source(groups: Sequence[str], heading: str, find: FindFact) -> str:
    if groups and (heading == "本人" or (heading in DAY_PARTS and find(groups[-1]) == "birth_date")):
        *groups, heading = groups  # 联系方式 / 本人, 出生 / 月
    heading = _IN_A_SENTENCE.get(heading, heading)
    spellings = ("".join((*groups[-1:], heading)), heading, _SUBJECTS.sub("", heading.removesuffix("本人")))
    key = next(filter(None, map(find, spellings)), "")
    if not key and heading.startswith("户主") and is_fact_of_anybody(of_head := find(heading[2:].removeprefix("的"))):
        return HEAD + of_head
    if is_fact_of_anybody(key) and any(group.startswith("户主") for group in groups):
        return FACT + "head_name" if key == "name" else HEAD + key
    if is_fact_of_anybody(key) and not all(_NEUTRAL_GROUP.fullmatch(_SUBJECTS.sub("", group)) for group in groups):
        return EMPTY
    return FACT + key if key else EMPTY


def _is_resident_mark_key(key: str) -> bool:
    return key.startswith("mark.")


def propose_data_sources_for_fields(slots: Sequence[Slot], find: FindFact) -> dict[str, str]:
    """Propose each form field's data source; a bare "phone" after another person's name is theirs, left empty."""
    read = {slot.key: _infer_data_source_from_heading(slot, find) for slot in slots}
    own_name_follows = FACT + "name" in read.values()
    proposed: dict[str, str] = {}
    owner = ""  # of the plain headings that follow: "", "head" or "other"
    for slot in slots:
        source = read[slot.key]
        heading = slot.heads[-1] if slot.heads else ""
        key = source.removeprefix(FACT)
        if key == "name" and source not in proposed.values():
            owner = ""
            own_name_follows = False
        elif key == "name" or (len(slot.heads) == 1 and not source and _is_third_party_name(slot)):
            owner = "other"
            source = EMPTY
        elif key == "head_name":
            owner = "head" if own_name_follows else ""
        elif is_fact_of_anybody(key) and not _is_heading_about_listed_resident(slot):
            if owner == "other" or (
                key != "relation" and source in proposed.values() and key in {"phone", "id_number"}
            ):
                source = EMPTY
            elif owner == "head" and key not in {"address", "relation"}:
                source = HEAD + key
        elif owner == "other" and not _BESIDE_A_NAME.fullmatch(heading) and not is_about_third_party(slot):
            owner = ""
        proposed[slot.key] = source if slot.writable else EMPTY
    return proposed | _propose_emergency_contact(slots, find)


def _propose_emergency_contact(slots: Sequence[Slot], find: FindFact) -> dict[str, str]:
    """Propose the one third party whom the roll knows; a bare "phone" right after her name is hers."""
    proposed = {}
    previous_key = ""
    for slot in slots:
        heading = slot.heads[-1] if slot.heads else ""
        key = find("".join(slot.heads)) if slot.writable and "及" not in heading else ""
        if previous_key == _CONTACT and slot.writable and find(heading) == "phone":
            key = "" if _is_heading_about_listed_resident(slot) else _CONTACT_PHONE

        if key in {_CONTACT, _CONTACT_PHONE}:
            proposed[slot.key] = FACT + key
        previous_key = key
    return proposed


def _is_third_party_name(slot: Slot) -> bool:
    """Return whether a heading names another person, whose details may follow under plain headings."""
    heading = slot.heads[-1]
    return heading.endswith("姓名") or (
        is_about_third_party(slot) and not re.search("电话|手机|方式|号|址|签[字名]|意见", heading)
    )


def _is_heading_about_listed_resident(slot: Slot) -> bool:
    return any(_SUBJECTS.match(head) for head in slot.heads) or "本人" in slot.label + slot.hint


def infer_person_or_household_rows(sources: Iterable[str], texts: str) -> RowMode:
    """Return whether a list has one row per person, per household or per household member."""
    used = set(sources)
    named = FACT + "name" in used
    keys = {source.removeprefix(FACT) for source in used}
    if re.search("[一每]户(?:填写?)?一行", texts) or (not named and "head_name" in keys):
        return RowMode.HOUSEHOLDS
    by_household = HOUSEHOLD_SERIAL in used or "同一户" in texts or ("head_name" in keys and "成员" in texts)
    return RowMode.MEMBERS if named and by_household else RowMode.PEOPLE


def drop_ambiguous_household_columns(slots: Sequence[Slot], proposed: dict[str, str]) -> dict[str, str]:
    """Leave columns like "disabled?" unfilled in a household list: they may mean its head or any member."""
    personal = {FACT + key for key in ("mark.disabled", "mark.veteran", "party")}
    unclear = {slot.key for slot in slots if slot.label.startswith("是否") and proposed.get(slot.key) in personal}
    return {key: EMPTY if key in unclear else source for key, source in proposed.items()}


def map_form_fields_to_record_fields(slots: Sequence[Slot], source: RowSource) -> dict[str, str]:
    """Propose the data for each field of a form whose rows are records other than residents."""
    keys = {heading: column.key for column in source.columns for heading in column.headings}
    proposed = {}
    for slot in slots:
        heading = slot.heads[-1] if slot.heads else ""
        spellings = ("".join(slot.heads[-2:]), heading, _OF_THE_SOURCE.sub("", heading))
        key = None if _ASKS_OTHERWISE.search(slot.printed) else next(filter(None, map(keys.get, spellings)), None)
        if slot.column and slot.writable:
            proposed[slot.key] = SERIAL if slot.column.serial else FACT + key if key else EMPTY
    return proposed
