"""Regular expressions for the signs of an electric shock or of wiring that may give one.

One match is enough, so the patterns may overlap and their order is free. Blanks separate alternatives, and `_` stands
for a blank. The comments give texts that match and, after "not", similar ones that are kept out.
"""

# ruff: noqa: E501 - a pattern is read on one line, and a Chinese character counts as two

from __future__ import annotations

from mulin.core.danger.signs.patterns import match_any, match_english, match_in_either_order, match_in_order

# Cables and electrical fittings.
_WIRING = match_any("""
    电线 电缆 高压线 [火裸明]线 线[头路] 电[表闸箱杆桩] 配电[箱柜房室间] 变压器 插[座排板头] 插线板 开关 空开 充电[桩器]
    路灯杆? 灯[杆柱] 电井
""")

SIGNS = (
    # Set phrases for shocks and sparks: 有人触电
    match_any(
        "漏电 触电 电[到着伤倒晕]了?[人我他她手孩] 被电[了到着倒击晕伤] 电了一下 电人 电火花 [冒打闪溅].{0,2}火[花星] 火[花星]四溅"
    ),
    # Wiring that sparks or lies bare: 插座打火
    match_in_order(
        _WIRING,
        match_any("火[花星] 打火 放电 [噼劈][里啪] [啪滋呲嗞吱]{2} 短路 烧[焦红化黑] 炸 裸露 [外裸]?露[在出着] 带电"),
        max_gap=10,
    ),
    # Wiring that is down or in water: 电线掉在地上
    match_in_order(
        _WIRING, match_any("(?<!关)[掉落垂拖搭躺耷][在到进下拉地水] 掉了 断[了在落开] [泡浸淹][在了水] 进水"), max_gap=7
    ),
    # Being shocked, not the other words that begin with 电: 孩子被电 (not 被电动车)
    match_any("被电(?![动瓶话梯视脑信焊钻]) [过中]电了 电弧"),
    # Wiring that glows, melts or is torn: 电线发烫
    match_in_order(
        match_any(f"{_WIRING} [根条].?线"),
        match_any("[蓝白弧亮]光 冒火 冒光 闪火 [发滚]烫 烫手 [熔融烧]化 破皮 铜[丝芯] 掉下来 扯断 [刮挂撞压]断"),
        max_gap=14,
    ),
    # A tingle on touching: 一摸就发麻
    match_in_either_order(match_any("[摸碰]"), match_any("发麻 麻手 手麻 麻了 麻麻 有电(?![梯话动瓶])"), max_gap=6),
    # A surface that is live: 栏杆带电
    match_in_order(
        match_any("栏杆 水里 积水 门 外壳 扶手 水龙头 杆 铁 热水器"),
        match_any("带电(?![梯动瓶话]) 麻手 麻人"),
        max_gap=4,
    ),
    match_english("""
        electric(?:al)?_shock electrocuted live_(?:wire|cable)s? spark(?:s|ing) exposed_wir\\w+
        (?:power_line|wire|cable)s?_(?:\\w+_){0,2}(?:down|fell|fallen|hanging|snapped)
    """),
    # Current where there should be none: 水里有电 (not 门口有电梯)
    match_in_order(
        match_any("水里? 地上 墙上? 栏杆 门 杆子?"), match_any("(?<!没)有电(?![梯话动瓶线缆视表费])"), max_gap=3
    ),
    # Standing water with a tingle or wiring: 积水里有电线
    match_in_either_order(match_any("积水 水坑 水里"), match_any(f"发麻 麻麻 {_WIRING}"), max_gap=12),
    # A cable within reach: 电线很低
    match_in_order(
        match_any("电线 电缆 高压线 [火裸]线"),
        match_any("[垂掉断落搭] 碰[到着得] 够[得到着] 露 着地 拖地 很低 [泡浸]"),
        max_gap=8,
    ),
    # Wiring and water: 配电房进水
    match_in_either_order(_WIRING, match_any("泡[水在] 进水 水里 被水 淹 火星"), max_gap=8),
    # Water running into wiring: 雨水流进配电箱
    match_in_order(match_any("[雨漏积]水"), match_any("[流漏灌滴渗][到进]") + ".{0,2}" + _WIRING, max_gap=3),
)
