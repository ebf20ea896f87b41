"""Regular expressions for the signs of a gas leak or of carbon monoxide.

One match is enough, so the patterns may overlap and their order is free. Blanks separate alternatives, and `_` stands
for a blank. The comments give texts that match and, after "not", similar ones that are kept out.
"""

from __future__ import annotations

from mulin.core.danger.signs.patterns import match_any, match_english, match_in_either_order, match_in_order
from mulin.core.danger.signs.people import PLEA

# The names of gases, and of their cylinders, pipes and valves.
_GAS = match_any("煤气 燃气 液化气 瓦斯 沼气 天燃 气[罐瓶管阀] 钢瓶 gas")
_SMELL = match_any("味 臭 闻到 闻见 闻着 刺鼻 呛")

SIGNS = (
    # Gas and a smell: 楼道里煤气味很重
    match_in_either_order(_GAS, _SMELL, max_gap=7),
    # Gas that leaks, hisses or poisons: 燃气管漏了 (not 燃气热水器漏水)
    match_in_order(
        _GAS,
        match_any("泄漏 漏(?![水检抄]) 跑气 冒[气泡] [嘶滋呲咝哧丝]{2} 中毒 [挖撞压咬][断破裂爆] [破裂断爆]了 脱落"),
        max_gap=8,
    ),
    # Gas left on, or its alarm: 煤气忘了关
    match_in_order(_GAS, match_any("没有?关 忘[了记]?关 关不[上住掉紧了] 报警器?.{0,4}[响叫]"), max_gap=5),
    # The verb comes first: 挖断了燃气管
    match_in_order(match_any("漏 跑 [挖撞][断破爆]了?"), match_any("煤气 燃气 瓦斯 液化气"), max_gap=1),
    # Gas everywhere: 屋里全是煤气
    match_in_order(match_any("[全都满]是 一股子? [好很][大重浓]的?"), _GAS, max_gap=3),
    # A gas fitting that spurts or is hot: 调压箱在喷白气
    match_in_order(
        match_any(f"{_GAS} 调压[箱站柜] 气表"),
        match_any("[喷冒漏跑]着?白?气 [呲嘶滋哧]{2} 往外[喷冒] [起冒].?泡 [发滚]烫 熏 头[晕疼]"),
        max_gap=14,
    ),
    # A smell near the stove: 灶台有怪味
    match_in_either_order(match_any("[气怪异臭]味 味[道儿]"), match_any("灶 (?:不敢|别)(?:开灯|点火|开火)"), max_gap=8),
    # Gas, then a plea: 有煤气快来
    match_in_order(_GAS, PLEA, max_gap=16),
    # A smell of rotten eggs: 一股臭鸡蛋味
    match_in_either_order(match_any("臭鸡蛋 坏鸡蛋 烂鸡蛋"), match_any("味"), max_gap=3),
    # A fitting that leaks, without the word for gas: 阀门漏气
    match_in_either_order(
        match_any("管[子道] 阀门? 厨房 软管 罐 接[口头] 表"), match_any("漏气 跑气 [嘶咝呲]{2}"), max_gap=8
    ),
    # Set phrases: 一氧化碳中毒
    match_any("一氧化碳.{0,4}(?:中毒|报警) 中了?煤[气毒] 毒气泄漏 灶.{0,4}(?:漏气|跑气) 漏气.{0,6}味 味.{0,8}漏气"),
    # Feeling ill beside burning coal: 烧炭以后头晕
    match_in_order(match_any("烧[炭煤] 炭火 煤炉"), match_any("头[晕疼痛] 恶心 想吐"), max_gap=12),
    match_english(
        "gas_(?:is_)?leak\\w* leaking_gas smell\\w*_(?:\\w+_){0,3}gas gas_(?:smell|odou?r) rotten_eggs? carbon_monoxide"
    ),
    # Carbon monoxide and a symptom or suspicion: 怀疑是一氧化碳
    match_in_either_order("一氧化碳", match_any("晕 恶心 吐 怀疑 超标"), max_gap=12),
    # A leak and where it is: 隔壁好像漏气
    match_in_either_order(match_any("漏气 跑气"), match_any("家 楼 隔壁 好像 闻 厨房 灶"), max_gap=6),
    # Gas and a vaguer sign: 煤气不对劲
    match_in_either_order(
        _GAS,
        match_any("闻 不对劲 头.{0,2}[昏晕] 在响 [呼嘶呲哧滋咝]{2} [破裂断]了 冒(?![充险]) 喷 [松脱]了 熏"),
        max_gap=12,
    ),
    match_english("gas\\W+(?:\\w+_){0,5}(?:hiss\\w*|smell\\w*|leak\\w*|broken|burst|alarm)"),
)
