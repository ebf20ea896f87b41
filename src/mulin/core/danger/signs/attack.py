"""Regular expressions for the signs of an attack by a person or an animal.

One match is enough, so the patterns may overlap and their order is free. Blanks separate alternatives, and `_` stands
for a blank. The comments give texts that match and, after "not", similar ones that are kept out.
"""

# ruff: noqa: E501 - a pattern is read on one line, and a Chinese character counts as two

from __future__ import annotations

from mulin.core.danger.signs.patterns import match_any, match_english, match_in_either_order, match_in_order

SIGNS = (
    # Set phrases for violence: 有人持刀, 打群架 (not 打我电话)
    match_any("""
        [砍捅杀]人 行凶 持[刀械枪棍] [拿提挥举拎带][着了]?一?把?(?:[菜砍尖水]果?)?[刀斧] 动刀 家暴 殴打 [围群斗]殴
        打群架 打起来了 [在正人]打架 打人 抢劫 绑架 劫持 强奸 猥亵 性侵 虐待 往死里打 头破血流 [暴毒]打
        [要想说][杀砍弄打捅]死?了?[我他她人] 掐.{0,3}脖子
        (?<!树)(?<!枝)[被挨遭][^,电]{0,6}[打砍捅揍刺](?:了|得|伤|晕|倒|$|(?=,)) [打砍捅揍][伤得].{0,4}[血哭伤倒叫]
        [打砍捅]伤 挨打 [打揍](?:老婆|媳妇|孩子|小孩|娃|老人|我妈|[我她他](?![们的家]|电话|手机))
        [砸踹撬]我?家?的?门 闯[进入].{0,2}家 拐[走跑] 抢孩子
    """),
    # Being followed or dragged off: 陌生人跟着我
    match_in_order(
        match_any("陌生人? 男的 男人 男子 有人"),
        match_any("跟着我 跟踪 尾随 [拉拖拽抱].{0,6}(?:上车|走了?)"),
        max_gap=6,
    ),
    # An animal attack: 狗咬了人
    match_in_order(
        match_any("[狗犬] 野猪 蛇 [马胡黄]蜂"), match_any("咬[了伤住到着人] 追着.{0,4}咬 扑倒 [蜇蛰][了伤]"), max_gap=5
    ),
    # More set phrases: 拳打脚踢
    match_any(
        "见人就[打砍咬] 追着.{0,4}[打砍] 拳打脚踢 [扇抽].{0,3}[耳巴][光掌] 动起?手了 动起手 打破了 打成一团 [按摁]在地上 泼汽油 耍酒疯"
    ),
    # Taking up a weapon, then using it: 拿着铁棍追
    match_in_order(
        match_any("[拿提拎抄挥举操][着起了]?"),
        match_any("[铁木钢][棍棒管锹] 棍子 锤子 砖头 酒瓶 匕首 刀子?"),
        max_gap=2,
    )
    + ".{0,8}[打砸追砍威吓冲捅晃闯要]",
    # Surrounding and beating: 围着他打 (not 围着打牌)
    match_in_order(match_any("围[着住] 堵[着住在]"), match_any("[踢踹揍] 打(?![牌麻球扑电听])"), max_gap=8),
    # Screams, with blows or from a neighbour: 隔壁有惨叫
    match_in_either_order(
        match_any("惨叫 哭喊 尖叫 [喊叫]救命"), match_any("打 砸 摔东西 隔壁 楼[上下] 女"), max_gap=10
    ),
    # A threat to kill: 扬言要杀
    match_in_order(match_any("威胁 扬言 恐吓"), match_any("杀 砍 [弄打]死 烧 同归于尽"), max_gap=8),
    # An intruder: 小偷在我家
    match_in_order(match_any("小偷 贼 陌生人 坏人"), match_any("在我?[家屋] [进爬翻]进?[了我]*[家屋窗]"), max_gap=4),
    # A fight that is serious: 打架流血
    match_in_order("打架", match_any("血 刀 棍 酒瓶 伤 快 凶"), max_gap=10),
    match_english("""
        attack(?:ed|ing) stabb\\w+ (?:a|with)_(?:knife|gun)
        (?:beating|hitting|choking)_(?:up|me|his|her|a|the|my|him) beaten assault\\w*
        being_(?:hit|robbed|followed) break(?:ing)?_in(?:to)? domestic_violence kidnap\\w* threatening_to_kill
    """),
    # Beating a particular person: 一群人打一个老人
    match_in_order(
        match_any("[在正] 一[群伙帮]人 几个人"),
        match_any("[打揍踢踹砍](?:一个|个|那个|一位|一名)?") + match_any("老[人头太] 小?孩 女[的人孩生] 学生 保安"),
        max_gap=6,
    ),
    # Robbery, and more set phrases: 抢手机
    match_any(
        "抢包 抢东西 抢手机 [拖推打踹]倒(?:了|在) 打[晕昏残死]了? 打出血 打得很?[凶厉狠] 互殴 干仗 干起来了 掐架 非礼 耍流氓 [锁关绑]起来.{0,4}打 有枪 开枪"
    ),
    # Striking with a weapon: 用砖头砸
    match_in_order(match_any("拿 用 抡"), match_any("砖头? 棍子? 棒子? 石头 酒瓶 锤子 刀子? 皮带"), max_gap=2)
    + ".{0,2}[砸打抽砍捅扎]",
    # Things being thrown from a height: 楼上在往下扔酒瓶
    match_in_order(
        match_any("楼上 高空 高层"), match_any("[在正].{0,3}[扔丢砸抛].{0,4}(?:刀|砖|酒瓶|花盆|家具)"), max_gap=6
    ),
)
