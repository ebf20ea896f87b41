"""Over a hundred lines as people write them, with their answers; written and labelled by a model.

A row has the line, the answer for each name on it, and the residents whom the row adds to the roll. An answer is a
resident's name, "?" for a question, or "+" and the name of somebody who is not on the roll. Of namesakes it means the
row's first. A resident is a name, then perhaps a door's path below the community, a telephone, a year of birth, a sex,
and "died" or "moved". → stands for a tab.
"""

from __future__ import annotations

from datetime import date
from typing import Any, NamedTuple

from django.utils import timezone

from mulin.core.gate import SYSTEM
from mulin.core.groups.actions import create_group
from mulin.core.people.actions import record_departure
from mulin.core.people.models import Person
from mulin.core.people.search import index_people
from mulin.core.places.models import Kind, Place
from mulin.core.places.normalization import build_name_key
from tests.world import _create_place

TABLE = """
王桂芳 | 王桂芳 | 王桂芳
李秀英🌹 | 李秀英 | 李秀英
🌸张玉兰🌸 | 张玉兰 | 张玉兰
刘凤珍[玫瑰] | 刘凤珍 | 刘凤珍
陈 淑 华 | 陈淑华 | 陈淑华
杨　梅 | 杨梅 | 杨梅
欧阳 春 | 欧阳春 | 欧阳春
赵 亚 男 | 赵亚男 | 赵亚男
吴德明。 | 吴德明 | 吴德明
“徐金宝” | 徐金宝 | 徐金宝
@朱海燕 | 朱海燕 | 朱海燕
12. 胡兰英 | 胡兰英 | 胡兰英
13、郭永康 | 郭永康 | 郭永康
（14）何静 | 何静 | 何静
⑮罗志刚 | 罗志刚 | 罗志刚
16 郑月娥 | 郑月娥 | 郑月娥
17梁红霞 | 梁红霞 | 梁红霞
谢长生（党员） | 谢长生 | 谢长生
宋雅琴(楼道长) | 宋雅琴 | 宋雅琴
唐根发【已缴费】 | 唐根发 | 唐根发
党员 韩立新 | 韩立新 | 韩立新
邓美玲 女 68岁 | 邓美玲 | 邓美玲 女
姓名：冯国庆 | 冯国庆 | 冯国庆
岁月静好 曹秀云 | 曹秀云 | 曹秀云
彭学文 第二党小组 | 彭学文 | 彭学文
阿依古丽·买买提 | 阿依古丽·买买提 | 阿依古丽·买买提
热合曼 吐尔逊 | 热合曼·吐尔逊 | 热合曼·吐尔逊
anna berg | Anna_Berg | Anna_Berg
逄𠮷 | 逄𠮷 | 逄𠮷
代改成 | 代改成 | 代改成
肖和平 | 肖和平 | 肖和平
董一名 | 董一名 | 董一名
潘家栋 | 潘家栋 | 潘家栋
袁东山 | 袁东山 | 袁东山
蔡文英 5-101 | 蔡文英 | 蔡文英 5/101
蒋福生5幢102 | 蒋福生 | 蒋福生 5/102
5栋103室 杜春花 | 杜春花 | 杜春花 5/103
叶建华，５－１０４ | 叶建华 | 叶建华 5/104
魏爱珍 五幢一零五 | 魏爱珍 | 魏爱珍 5/105
苏小妹 5一106 | 苏小妹 | 苏小妹 5/106
丁有才（5#107） | 丁有才 | 丁有才 5/107
卢巧云 108室 | 卢巧云 | 卢巧云 5/108
5-109姚宝根坐轮椅 | 姚宝根 | 姚宝根 5/109
沈菊香 5-110 高血压 | 沈菊香 | 沈菊香 5/110
老钟 5-111 钟伟民 | 钟伟民 | 钟伟民 5/111
5-112姜丽娟 姜丽娟 | 姜丽娟 | 姜丽娟 5/112
崔雁秋 天勤家园1幢101室 | 崔雁秋 | 崔雁秋 TQ/1/101, 崔雁秋 LT/1/101
谭雁南天勤家园1幢102 | 谭雁南 | 谭雁南 TQ/1/102
天勤家园 1-103 范雁北 | 范雁北 | 范雁北 TQ/1/103
汪素贞 林语堂 | 汪素贞 | 汪素贞 LT/1/104, 汪素贞 TQ/1/104
林语堂 廖永福 1幢105 | 廖永福 | 廖永福 LT/1/105, 廖永福 TQ/1/105
韦荣贵 桂花社区天勤家园1幢106 | 韦荣贵 | 韦荣贵 TQ/1/106
贾翠兰 人民路18号 | 贾翠兰 | 贾翠兰 RM/18, 贾翠兰 JF/18
解放路20号 傅松林 | 傅松林 | 傅松林 JF/20
邹银娣 东山六组12号 | 邹银娣 | 邹银娣 DS/6/12
熊桂香 13900000001 | 熊桂香 | 熊桂香 13900000001, 熊桂香 5/201
孟庆祥139 0000 0002 | 孟庆祥 | 孟庆祥 13900000002
秦玉珠 电话：+86 13900000003 | 秦玉珠 | 秦玉珠 13900000003
邱德胜 5-20213900000004 | 邱德胜 | 邱德胜 5/202 13900000004
侯莲芳 5-203 139****0005 | 侯莲芳 | 侯莲芳 5/203 13900000005
61→尹秀珍→女→5幢204→13900000006 | 尹秀珍 | 尹秀珍 5/204 13900000006 女
楼长,薛明亮,72岁,5-205,党员 | 薛明亮 | 薛明亮 5/205
闫忠义 1948年生 | 闫忠义 | 闫忠义 1948, 闫忠义 5/206 1975
黎阿姨 5-207 13900000007 | 黎惠芬 | 黎惠芬 5/207 13900000007 女
陶正清（绿城物业） | 陶正清 | 陶正清
郝冬梅 顾天佑 | 郝冬梅 顾天佑 | 郝冬梅, 顾天佑
龚丽萍和邵振东 | 龚丽萍 邵振东 | 龚丽萍, 邵振东
覃凤仙 5-301，孔繁荣 5-302 | 覃凤仙 孔繁荣 | 覃凤仙 5/301, 孔繁荣 5/302, 孔繁荣 5/301
5-303乔玉山；5-304赖美华 | 乔玉山 赖美华 | 乔玉山 5/303, 赖美华 5/304
柯兴旺、俞晓舟 | 柯兴旺 +俞晓舟 | 柯兴旺
鲁新民 | +鲁新民 |
葛晓东🌹 | +葛晓东 |
倪 小 雨 | +倪小雨 |
樊丽（志愿者） | +樊丽 |
殷志宏 13700000009 | +殷志宏 |
伍师傅 | +伍师傅 |
John Smith | +John_Smith |
庞东山 | +庞东山 |
邢秀兰 不在册 | +邢秀兰 | 邢秀兰
翟永年（不在册）13700000008 | +翟永年 | 翟永年
聂建军 | ? | 聂建军 5/401, 聂建军 5/402
岳秀梅 1幢201 | ? | 岳秀梅 TQ/1/201, 岳秀梅 LT/1/201
詹国强 5-404 | ? | 詹国强 5/403
裘月英 林语堂1幢202 | ? | 裘月英 TQ/1/202
黄金娥 解放路22号 | ? | 黄金娥 RM/22
周志明 阳光水岸5幢405 | ? | 周志明 5/405
马桂英 13700000007 | ? | 马桂英 13900000008
曾阿姨 5-406 | ? | 曾素芳 5/406 女
田秀蓉 5-407 | ? | 田秀荣 5/407
余*芬 | ? | 余雅芬
5幢408 | ? | 于连生 5/408
任宝珠的妈妈 | ? | 任宝珠
石春生（请假） | ? | 石春生
金玉凤 不去了 | ? | 金玉凤
夏文斌（夏小龙代） | ? | 夏文斌
隔壁小区 付彩霞 | ? | 付彩霞
方寿康 | ? | 方寿康 died
白秀清🌹 5-409 | ? | 白秀清 5/409 died
江丽华 | ? | 江丽华 moved
雷振声 | 雷振声 | 雷振声, 雷振声 5/410 died
洛桑旦增 沈丽 | 沈丽 | 沈丽
许静 5-501 央金卓嘎 | 许静 | 许静 5/501
吕红（才让多吉） | 吕红 | 吕红
程菊党员 5-502 | 程菊 | 程菊 5/502
陆守门 门卫室 | 陆守门 | 陆守门 5/门卫室, 陆守门 5/503
毛建平 门卫室 | ? | 毛建平 5/504
万秋萍 桂花社区 5幢505 | 万秋萍 | 万秋萍 5/505, 万秋萍 5/506
武建勋同志 5-507 | 武建勋 | 武建勋 5/507
严冬青等 | 严冬青 | 严冬青
"""
# Each may be a person, and no page records it as one.
UNUSUAL_NAMES = ("洛桑旦增", "央金卓嘎", "才让多吉")
# An estate may be named like a person, or like a door.
AREAS = {"TQ": "天勤家园", "LT": "林语堂", "DS": "东山", "YS": "云水间", "YH": "滨江1号"}
BUILDINGS = {
    "5": "5幢",
    "9": "9幢",
    "TQ/1": "1幢",
    "LT/1": "1幢",
    "DS/6": "6组",
    "RM": "人民路",
    "JF": "解放路",
    "YS/2": "2幢",
    "YH/2": "2幢",
}
DEPARTURE_DAY = date(2026, 12, 1)


class Row(NamedTuple):
    line: str
    answers: list[str]
    residents: list[list[str]]


def _split_words(text: str) -> list[str]:
    return [word.replace("_", " ") for word in text.split()]


def _parse_row(text: str) -> Row:
    line, answers, residents = (cell.strip() for cell in text.split("|"))
    resident_words = [_split_words(resident) for resident in residents.split(",") if resident]
    return Row(line.replace("→", "\t"), _split_words(answers), resident_words)


def parse_table(table: str) -> list[Row]:
    return [_parse_row(text) for text in table.strip().splitlines()]


ROWS = parse_table(TABLE)


def _get_or_create_door(path: str, places: dict[str, Place]) -> Place:
    if path not in places:
        building_path, _slash, number = path.rpartition("/")
        building = places[building_path]
        suffix = "" if building.name.endswith("幢") else "号"
        places[path] = _create_place(Kind.DOOR, number, f"{building.name}{number}{suffix}", building)
    return places[path]


def _create_resident(name: str, details: list[str], places: dict[str, Place]) -> Person:
    door = _get_or_create_door(next((word for word in details if "/" in word), "9/101"), places)
    numbers_by_length = {len(word): word for word in details if word.isdigit()}
    return Person.objects.create(
        name=name,
        name_key=build_name_key(name),
        place=door,
        place_path=door.path,
        phone=numbers_by_length.get(11, ""),
        birth_year=int(numbers_by_length.get(4, 1955)),
        sex="female" if "女" in details else "",
        added_at=timezone.now().replace(year=2020),
    )


def plant_roll(community: Place, rows: list[Row] = ROWS) -> dict[str, Person]:
    """Create the table's places and residents, and the unit 绿城物业; return the first resident of each name."""
    system: dict[str, Any] = {"by": SYSTEM, "now": timezone.now()}
    create_group(key="GH:property", kind="property", name="绿城物业", place=community, **system)

    places = {"": community}
    places |= {code: _create_place(Kind.COMPOUND, code, name, community) for code, name in AREAS.items()}
    for path, name in BUILDINGS.items():
        area_code, _slash, code = path.rpartition("/")
        places[path] = _create_place(Kind.BUILDING, code, name, places[area_code])

    residents = []
    for row in rows:
        for name, *details in row.residents:
            residents.append(_create_resident(name, details, places))
            if {"died", "moved"}.intersection(details):
                record_departure(person=residents[-1], on=DEPARTURE_DAY, died="died" in details, **system)

    index_people(residents)
    return {person.name: person for person in reversed(residents)}
