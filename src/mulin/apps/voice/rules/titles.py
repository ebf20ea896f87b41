"""A title for a new matter, put together from a fixed vocabulary.

A title is public and a resident's words are not, so none of them is copied: they only choose among the things and
troubles listed here. No name, telephone or door can get into the result.
"""

from __future__ import annotations

import re

from mulin.core.parsing import convert_chinese_numerals, normalize_input

# What the title says, and how residents say it. Only shared things, which tell nothing about a person.
_THINGS = {
    "楼道灯": "楼道.{0,3}灯|楼梯.{0,3}灯|感应灯|声控灯",
    "路灯": "路灯",
    "电梯": "电梯",
    "扶手": "扶手",
    "台阶": "台阶",
    "单元门": "单元门|楼道门",
    "门禁": "门禁",
    "道闸": "道闸",
    "井盖": "井盖",
    "屋顶": "屋顶|房顶|楼顶",
    "外墙": "外墙",
    "围墙": "围墙",
    "座椅": "长椅|座椅|座板|凳子",
    "凉亭": "凉亭",
    "健身器材": "健身器材|漫步机",
    "信报箱": "信报箱",
    "水管": "水管",
    "下水道": "下水道|下水管|排水沟|窨井",
    "化粪池": "化粪池",
    "燃气": "煤气|燃气|天然气",
    "暖气": "暖气",
    "电线": "电线|电缆|飞线",
    "配电箱": "配电箱|电表箱",
    "垃圾桶": "垃圾桶|垃圾箱",
    "垃圾": "垃圾",
    "公共厕所": "公厕|公共厕所",
    "消防通道": "消防通道",
    "消防设施": "灭火器|消防栓|消火栓",
    "监控": "监控|摄像头",
    "充电桩": "充电桩",
    "车棚": "车棚",
    "车位": "车位",
    "车辆": "私家车|电动车|电瓶车|汽车|车辆",
    "路面": "路面|路上|人行道",
    "公交站": "公交站",
    "树木": "树",
    "绿化带": "绿化|草坪|花坛",
    "河道": "河道|河水|河里",
    "流浪动物": "流浪狗|流浪猫|野狗|野猫",
    "广场舞": "广场舞",
}
_PLACES = {"楼道": "楼道|楼梯间"}  # the subject only if no thing in them is named
_TROUBLES = {
    "不亮": "不亮|不会亮|灭了",
    "漏水": "漏水|漏雨|渗水|滴水|爆了",
    "堵塞": "堵",
    "积水": "积水",
    "停运": "停运",
    "松动": "松了|松动",
    "脱落": "脱落|掉下|掉了",
    "有异味": "臭|异味|气味",
    "未清运": "没人[清收倒]|没[清收倒]|满了",
    "堆物": "堆",
    "乱停": "乱停",
    "被占用": "被占|占用|占了",
    "坑洼": "坑",
    "需修剪": "修剪",
    "噪音": "吵|噪音",
    "损坏": "坏|断了|裂|破了|碎了|失灵",
}
_WHOLE_PROBLEMS = {"停水": "停水|没水", "停电": "停电", "水压低": "水压[^，。,]{0,3}[低小]", "油烟扰民": "油烟"}
_LANDMARK = re.compile(f"(?:{'|'.join(_THINGS.values())})(?:口|旁|边上|附近|前面|对面)")  # 单元门口 only says where
_BUILDING = re.compile(r"(?<![\d-])(\d{1,3}) ?(幢|栋|号楼)")  # the number and suffix of 12幢
_SPEAKERS_HOME = re.compile(r"(?:住在?|我是|我家在?)[^，。,\d]{0,8}\d{1,3} ?(?:幢|栋|号楼)")  # 我家在桂花新村3幢
_SENTENCE_END = re.compile(r"[。！？!?；;\n]")
_READ_CHARACTERS = 120  # what is named later in a long letter is seldom its subject


def _find_first(vocabulary: dict[str, str], text: str) -> tuple[str, int] | None:
    """Return the entry that a text says first, the longer saying if two begin together, and where it begins."""
    mentions = []
    for name, pattern in vocabulary.items():
        if match := re.search(pattern, text):
            mentions.append((match.start(), -len(match[0]), name))  # sorts by position, then the longest first

    if not mentions:
        return None
    start, _negative_length, name = min(mentions)
    return name, start


def name_problem(words: str) -> str:
    """Return a few listed words for the thing and its trouble, or "" if a report names no listed thing.

    >>> name_problem("我是王桂芳，楼道的灯又不亮了"), name_problem("电梯里有只猫"), name_problem("想办低保")
    ('楼道灯不亮', '电梯问题', '')
    >>> name_problem("二单元门口的台阶碎了一块"), name_problem("凉亭旁边的地砖坏了")
    ('台阶损坏', '')
    """
    opening = _LANDMARK.sub(" ", words[:_READ_CHARACTERS])
    for sentence in _SENTENCE_END.split(opening):
        subject = _find_first(_WHOLE_PROBLEMS | _THINGS, sentence) or _find_first(_PLACES, sentence)
        if subject is None:
            continue

        thing, start = subject
        if thing in _WHOLE_PROBLEMS:
            return thing

        trouble = _find_first(_TROUBLES, sentence[start:])
        if trouble is None:
            return thing + "问题"
        trouble_name, _start = trouble
        return thing + trouble_name
    return ""


def find_named_building(words: str) -> str:
    """Return the building that a report is about, never its speaker's home or a door; "" for none or several.

    >>> find_named_building("十二幢302门口漏水"), find_named_building("我住3幢，菜场的灯坏了")
    ('12幢', '')
    """
    text = convert_chinese_numerals(normalize_input(words[:_READ_CHARACTERS]))
    suffixes_by_number = dict(_BUILDING.findall(_SPEAKERS_HOME.sub("", text)))  # 3幢 and 3号楼 are one building
    if len(suffixes_by_number) != 1:
        return ""

    number, suffix = suffixes_by_number.popitem()
    return f"{number}{suffix}"
