"""Regular expressions for the signs of a fire.

One match is enough, so the patterns may overlap and their order is free. Blanks separate alternatives, and `_` stands
for a blank. The comments give texts that match and, after "not", similar ones that are kept out.
"""

# ruff: noqa: E501 - a pattern is read on one line, and a Chinese character counts as two

from __future__ import annotations

from mulin.core.danger.signs.patterns import match_any, match_english, match_in_either_order, match_in_order
from mulin.core.danger.signs.people import PLEA

_BURNABLE_THING = match_any(
    "楼 屋 家 房 间 棚 车 库 堆 草 柴 山 林 店 电池 电瓶 锅 被子 沙发 床 窗帘 纸[箱板壳] 杂物 垃圾 阳台 衣[服物] 空调 箱"
)

SIGNS = (
    # Set phrases for fire and smoke: 三楼着火, 浓烟 (not 满是烟头)
    match_any("""
        着火 起火 失火 烧起来 烧着了 燃起来 [在正]燃烧 自燃 火[苗光势舌] 大火 救火 火烧[到过上房屋山] [有见到]明火
        [冒窜蹿喷]火(?![花星]) 发生火[灾情] 火灾了 有火[灾情] 山火 [爆]炸了 发生爆炸 [放纵]火 火好大 火很大 火越
        浓烟 烟雾弥漫 冒.{0,4}烟 烟.{0,4}[冒窜涌灌][出进上] [全都满][是屋楼].{0,2}烟(?![头蒂味])
        (?<![油抽吸香])烟[^味,]{0,3}(?:[很好太特]别?[大浓]|呛) [好很][大浓多]的?烟(?![味头蒂]) 黑烟
        有烟.{0,3}[出冒飘] 烟感.{0,5}[响叫报] 干烧
    """),
    # Something has caught fire: 车棚着了 (not 在家着了凉)
    match_in_order(
        match_any("楼 屋 家 房 棚 车 库 堆 草 柴 山 店 电池 电瓶 锅"),
        match_any("着了(?![凉迷急]) 着起来 在烧(?![水饭菜烤纸香]) 燃了"),
        max_gap=2,
    ),
    # A burnt smell and its source: 楼道有焦味
    match_in_either_order(
        match_any("烧焦 焦糊 焦臭 烧糊 糊味 焦味"),
        match_any("电 线 楼道 隔壁 塑料 胶皮 橡胶 屋里 门缝 越来越"),
        max_gap=10,
    ),
    # Something is burning: 沙发在烧 (not 家里在烧水)
    match_in_order(
        _BURNABLE_THING,
        match_any(
            "(?<!故意)[点引][着燃]了 [在正]烧(?![水饭菜烤纸香炭煤开]) 烧[得的](?:噼|啪|很|好|厉害|通红|正) 烧[着了]了? 冒火"
        ),
        max_gap=4,
    ),
    # A fire that spreads or will not go out: 火扑不灭
    match_in_order(
        "火(?<![点灭防生开关熄]火)",
        match_any("上房 [窜蹿]  蔓延 灭不[掉了] 扑不灭 控制不住 还?没灭 [很好太]旺"),
        max_gap=3,
    ),
    # Smoke that pours or blinds, but not tobacco or cooking fumes: 烟往外涌 (not 油烟往外排)
    match_in_either_order(
        match_any("(?<![油香抽吸戒禁])烟(?![头蒂草酒花囱道感民味])"),
        match_any("[钻窜涌灌滚] 往外 睁不开 看不[清见] 喘不"),
        max_gap=5,
    ),
    # A bang and its effect: 一声巨响玻璃震碎了
    match_in_order(match_any("巨响 [砰嘭轰]的?一声"), match_any("炸 震[碎破] 火 烟"), max_gap=14),
    # Fire or smoke, then a plea: 有焦味快来
    match_in_order(match_any("着火 火情 (?<![油香抽吸戒禁])烟(?![头蒂草酒花]) 焦味 糊味"), PLEA, max_gap=10),
    # A battery that swells, heats or hisses: 电池发烫
    match_in_order(match_any("电池 电瓶"), match_any("鼓.{0,6}烫 [发滚]烫 [滋嘶呲]{2} 炸"), max_gap=8),
    match_english("""
        on_fire (?:caught|catching)_fire (?:a|big)_fire fire_(?:in|at|on|broke) ^fire flames? (?:is|are)_burning
        explosion exploded smoke_(?:is_)?(?:coming|pouring|everywhere) (?:thick|black|heavy|full_of|smell)_smoke
        burning_smell
    """),
    # More set phrases: 一片火海
    match_any(
        "火警(?![电演]) 火海 烧没了 烧穿 [烧燃]得.{0,3}[旺凶猛大] 一[团片]火 爆燃 [看瞧望]见.{0,6}火(?![锅车]) 起了火 着了火 着起火 [冒起]了.{0,2}烟 烟熏火燎"
    ),
    # A burnt smell, or an alarm that sounds: 烟雾报警器在响
    match_any("(?:烧焦|焦糊|烧糊|烧[塑胶电].{1,2})的?[气糊]?味 (?:烟雾?|火灾|消防)报警器?.{0,6}[响叫]"),
    # 着了 as "caught fire", not as the ending of another verb: 秸秆着了 (not 在家睡着了)
    match_in_order(
        match_any(f"{_BURNABLE_THING} 桶 树 表 机 器 线 柜 厂 铺 摊 田 秸秆"),
        match_any("(?<![睡找见拿看接碰够摸闻听猜用吓冻饿累气挡堵盯等住放])着了(?![凉迷急]) 烧了起来 [爆炸]了 烧[着焦]"),
        max_gap=1,
    ),
    # Flames or smoke in sight: 楼上有火, 一股烟 (not 没有火)
    match_any(
        "(?<![没])有火(?![灾锅车气花星]) 在着(?=,|$|呢) 火.{0,4}[往朝向].{0,6}[来烧] 火.{0,6}出来了 一?[股阵团片][股阵团]?.?烟(?![味]) 满[^,]{0,4}的?烟(?![头味]) 烧干了"
    ),
    # "Smoke" as a noun: "smoke upstairs" (not "no smoke")
    match_english(
        "(?<!no_)smoke(?!_(?:in|free))(?<!to_smoke)(?<!people_smoke) there.{1,3}s_(?:a_)?fire burning ablaze"
    ),
    # Something was set alight: 把纸箱点着了
    match_any("[被把][^,]{1,8}[点引][着燃]了"),
)
