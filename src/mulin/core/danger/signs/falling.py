"""Regular expressions for the signs of something heavy that falls or is about to fall.

One match is enough, so the patterns may overlap and their order is free. Blanks separate alternatives, and `_` stands
for a blank. The comments give texts that match and, after "not", similar ones that are kept out.
"""

# ruff: noqa: E501 - a pattern is read on one line, and a Chinese character counts as two

from __future__ import annotations

from mulin.core.danger.signs.patterns import match_any, match_english, match_in_order

# Anything that hurts if it falls, including short words with other uses, such as 楼 (building) and 板 (board).
_HEAVY_THING = match_any("""
    墙 [房横大屋木]?梁 [楼预水][板制泥]板? 天花板? 吊[顶灯篮车臂] 屋[顶檐] 房[顶檐子屋] 老[房屋宅] 危[房楼] 阳台
    雨[棚篷] 车棚 顶棚 瓷砖 砖 瓦 玻璃 窗[户框扇] 防盗[窗网] 广告牌 招牌 灯[箱杆罩] 牌子 外机 空调 花盆 太阳能
    水[箱塔] 树 枝 [电灯旗]线?杆 塔吊 脚手架 架子 围挡 [护栏][栏杆] 铁[皮门架] 石[头块] 水泥 混凝土 烟囱 山[体坡]
    [边护]坡 桥 楼梯 冰[锥凌柱溜] 保温层 柱子 板子? 楼
""")
# A narrower list, mostly of parts of buildings and things fixed above head height.
_OVERHEAD_THING = match_any("""
    [外围院山土]墙 墙体 [房横大屋木]梁 楼板 预制板 水泥[板块] 天花板 吊[顶灯] 屋[顶檐] 阳台 雨[棚篷] 车棚 瓷砖 玻璃
    防盗[窗网] 广告牌 招牌 灯箱 外机 太阳能 树(?![叶苗]) [电灯旗]线?杆 塔吊 脚手架 围挡 铁皮 烟囱
""")
_IS_ABOUT_TO = match_any("快要? 就要 马上[就要会]* 随时[都就会可能要有]* 眼看[着就要]* 即将 要 就快 快会")
# To fall or break, but not 掉色 (to fade), 倒垃圾 (to tip rubbish) or 断电 (a power cut).
_FALL = match_any("[掉塌垮坠砸](?!色|漆|价|线|钱) 倒(?![垃车水闭班]) 断(?![电水网气]) 脱落 坍 滑下")
_LEANS_OR_CRACKS = match_any("[歪斜倾晃摇松鼓翘裂] 开裂 变形 下沉 锈[断穿烂] 断[了裂] 空鼓 脱开 掀[起开翻]")
# Words that make such damage serious: 厉害 (badly), 越来越 (more and more).
_BADLY = match_any("""
    厉害 严重 不行 越来越 [好很老]大 [好很][宽长深] 一大[条道块片] [伸塞插][得进] 一半 得快 快[要挨压碰]
    [咔嘎咯吱][吱咔嚓嘎] 在响 [风一][一碰][吹就] 砸 危险 吓 悬[着在] [挂吊]在 耷拉 不敢[住走过] 撑不住
""")

SIGNS = (
    # Something heavy is about to fall: 广告牌快要被风吹掉
    match_in_order(_HEAVY_THING, _IS_ABOUT_TO + match_any("给? 往下 被风?[吹刮]") + _FALL, max_gap=14),
    # Something heavy has come down or dangles: 围墙塌了
    match_in_order(
        _HEAVY_THING,
        match_any(
            "[塌垮]了 [坍倒垮]塌 [塌垮砸]下来 摇摇[欲晃] 悬在?[半空着] 吊在半空 [在直断]往下掉 只剩.{0,6}[连挂吊] 晃来晃去"
        ),
        max_gap=10,
    ),
    # Something heavy is loose and threatens people: 瓷砖松了,下面有人
    match_in_order(
        _HEAVY_THING,
        match_in_order(
            match_any("松 裂 歪 斜 晃 翘 鼓 断 挂着"),
            match_any("砸[到着伤死]?人 [下底][面下]?.{0,6}(?:人|孩|学生) 越来越[大宽斜歪厉] 掉下来"),
            max_gap=14,
        ),
        max_gap=8,
    ),
    # Masonry falls or hits something: 外墙掉了一大块
    match_in_order(
        match_any("外墙 水泥[块板]? 混凝土 玻璃 砖 石[头块] 广告牌 天花板 楼板"),
        match_any("掉了?下来?.{0,2}[一几好大] 掉了一大 砸[到伤中]"),
        max_gap=6,
    ),
    # Something tall has toppled: 大树倒了
    match_in_order(match_any("大树 [围院]墙 电线?杆 灯杆 塔吊 脚手架"), match_any("倒了 [倒压砸][在到]"), max_gap=4),
    # Something heavy leans or cracks badly: 墙裂得厉害
    match_in_order(_HEAVY_THING, match_in_order(_LEANS_OR_CRACKS, _BADLY, max_gap=10), max_gap=8),
    # Something heavy is coming down: 瓦往下掉
    match_in_order(_HEAVY_THING, match_any("往下[掉落滑砸坠塌] [飞刮吹]下来 要[飞翻] [裂断]成"), max_gap=14),
    # Set phrases for landslides and subsidence: 路面塌陷
    match_any("塌方 滑坡 [地路]面?.{0,4}(?:塌陷|塌了|陷下去) 地陷 又[掉塌]了?下来一[块大片] 砸[到伤中]了?人了"),
    # A manhole without its cover: 井盖没了
    match_in_order(match_any("[井窨]盖"), match_any("没了 不见了 被偷 丢了 没有?盖 缺失"), max_gap=4),
    match_english("""
        (?:about|going)_to_(?:fall|collapse|come_down) (?:could|may|might|will)_(?:fall|collapse) collapsing
        caved?_in sinkhole landslide (?:wall|roof|ceiling|building|balcony|scaffolding)_(?:\\w+_){0,2}collapsed
        hanging_(?:loose|by)
    """),
    # Something tall leans or sways: 电线杆歪了
    match_in_order(
        match_any("塔吊 电线?杆 灯杆 脚手架 [围院山]墙 大树 烟囱 广告牌 房子 楼体"),
        match_any("[歪斜]了 倾斜 在[晃摇] 直晃"),
        max_gap=3,
    ),
    # Part of a building has fallen: 天花板掉下来
    match_in_order(
        match_any("吊顶 天花板 外墙 楼板 雨[棚篷] 广告牌 招牌 阳台 屋[顶檐] [房横大]梁"),
        match_any("掉下来 [掉塌断]了一[半截] 大[片块面].{0,2}[脱掉剥]"),
        max_gap=5,
    ),
    # A load-bearing part cracks or creaks: 房梁裂了
    match_in_order(
        match_any("[房横大屋]梁 承重[墙柱] 楼板 预制板"), match_any("[断裂弯]了 开裂 [咔嘎咯吱][吱咔嚓嘎]"), max_gap=4
    ),
    # Something heavy tips over: 树往路上倒 (not 楼上往下倒垃圾)
    match_in_order(_HEAVY_THING, match_any("往.{1,4}倒(?![垃水车]) 砸下来"), max_gap=14),
    # Something overhead is loose: 招牌松动
    match_in_order(
        _OVERHEAD_THING,
        match_any("""
        [吹刮压撞][斜歪倒断弯垮塌] [脱松断裂]了.{0,8}[晃掉悬吊挂摇] [风在直].{0,2}[晃摇荡] 悬[着空在] 吊着
        挂着.{0,6}[掉晃砸] 压[在到着].{0,3}(?:线|房|车|屋) [会能怕][掉塌倒垮砸](?![色漆叶]) 松动
        脱落.{0,8}[人砸危] 掉.{0,3}[砖块渣石] 倾斜 裂[缝口].{0,6}[大宽长深] 撑不住 不稳
    """),
        max_gap=10,
    ),
    # The ground gives way: 人行道陷下去
    match_in_order(match_any("路 地面 人行道 地基 院子"), match_any("[陷塌]了?下去 [陷塌]了 [陷塌]出"), max_gap=4),
    match_english(
        "caving_in falling_(?:off|down|from) (?:is|are)_(?:leaning|cracking|sagging|swaying) (?:tiles|bricks|concrete)_(?:\\w+_){0,2}fall\\w*"
    ),
    # A wall or support leans: 柱子歪了
    match_in_order(match_any("墙 架子 柱子 梁"), match_any("[斜歪]了 歪着 一[推碰]就[动晃]"), max_gap=8),
)
