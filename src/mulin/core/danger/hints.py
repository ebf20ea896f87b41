"""Regular expressions for hints of danger: words that are reason to ask, and never to raise an alarm.

A child or an old person seldom uses the textbook's word, so this net is wide and simple. A hint is one everyday word
for trouble, or a subject and such a word anywhere in one sentence. It names the kind, which `resemblance` cannot.
"""

# ruff: noqa: E501 - a pattern is read on one line, and a Chinese character counts as two

from __future__ import annotations

from mulin.core.danger.signs.patterns import match_any, match_english, match_in_either_order
from mulin.core.danger.signs.people import ANY_PERSON

_SOMEBODY = match_any(f"{ANY_PERSON} 俺 老[的汉李王张刘陈] 姑娘 同学 崽")
_SMOKE = "(?<![油香抽吸戒禁手])烟(?![头蒂草酒花囱道感民味尘])"


def _match_near(subjects: str, troubles: str) -> str:
    return match_in_either_order(match_any(subjects), match_any(troubles), max_gap=20)


GAS = (
    _match_near(
        "[煤燃]气 液化气 瓦斯 热水器 灶 罐 炉 炭",
        "漏(?![水检抄]) 跑 味 臭 呛 晕 吐 冒 响 叫 [嘶咝呲嗤哧滋] [熄灭]了 [浇吹][熄灭] [关拧]不 [喊叫]不",
    ),
    match_any("(?<![暖冷天空生客运脾力])气.{0,3}(?:[跑漏冒喷]|出来) [漏跑]气 没气味 火.?[浇吹扑]熄"),
)
FIRE = (
    match_any(f"{_SMOKE} 烧[的得起了着焦黑] 燃[起了着] [焦糊][了味] 红[通彤光] 噼[里啪] 呛得 [冒有见].?火(?![锅车气])"),
    _match_near("电[池瓶暖] 充电 电热毯 取暖器 插[座排板头] 锅", "鼓[起包了] 烫 [怪异]味 [焦糊] 忘"),
)
ELECTRIC = (
    match_any("[带跑过]电(?![梯动瓶话脑视]) [手脚腿身].{0,3}麻(?![烦将]) 麻[酥麻手]"),
    _match_near(
        "[电根条]线 电[缆箱闸杆] 插[座排孔] 变压器",
        "[在直][响叫] 怪[响声] [砰嘭爆] 淋[雨着] 漏水 [掉垂悬] 耷拉 水[里坑] 插[到进] 光",
    ),
)
ATTACK = (
    match_any("""
        [打揍踢踹掐推拽拖撵追砍](?:[我他她人](?![们的家])|[妈爸奶爷姐妹弟哥]) 把.{1,4}[推按拖拽关绑锁捆打] 撕[巴打扯]
        [拿有带把用着菜]刀 刀[子片] [摔砸]东西 撬[门锁窗] 翻[窗进墙] 发[酒]?疯 醉汉 求饶 惨叫 哭得 不让我[走出] 躲在 不敢[出开回][门去家]
    """),
    _match_near("陌生 不认识 坏人 [有个]叔叔 男的", "带.{0,4}走 跟[着到] [敲拍砸]门 进来 [摸抱拉]"),
)
SELF_HARM = (
    match_any("""
        不想(?:再?活|在这) 活[着得].{0,3}[累没] 活[够不] 解脱 [去想寻]死 (?<![疼痛吓饿渴闷脏])死了 [跟随陪找].{1,4}去了 永别 来[生世] 下辈子 拖累
        最后一[次天面] 后事 遗[言嘱] 攒.{0,3}药 药.{0,3}攒 [划割伤].{0,2}(?:自己|手腕) [栏窗].{0,2}外[头面]?[去了]
    """),
    # A farewell: 我走了,你们保重
    match_any("最后一[条封句]的?[消信话] 先走一步 不[要用]再?找我"),
    match_any("[谢感]谢.{0,4}(?:这些年|这么多年|这辈子).{0,20}(?:再见了|不会再|保重)"),
    _match_near("我走了 我要走了 再见了 这些年 这辈子", "保重 托付 对不起 别难过 不要难过"),
    _match_near("楼顶 天台 桥上 窗台", "[站坐爬翻骑][在到着上]"),
)
WATER = (
    _match_near("[河湖塘江渠池井沟] 水库 冰", "[掉滑栽跳沉].{0,2}[进下到] 下去了 不见 没.?[上起]来 冲走"),
    match_any("(?<![污脏粪])水(?![费价]).{0,3}[涨淹漫] 水进[屋家] [屋家].{0,2}进水 淹[到了过]"),
)
TRAPPED = (
    _match_near("电梯 梯子", "里[面头边] [我人]在里 关.?[我人] 把我 拍门 [在直][喊哭叫] [警按]铃"),
    _match_near("[屋房车]里 里[面头] 厕所 卫生间", "[打拧推撞]不开 开不了 锁[住死上了] 没有?大人"),
    _match_near(_SOMEBODY, "[卡夹压埋][到在住着进] [出下]不[来去]了"),
)
COLLAPSED = (
    match_any("""
        [起醒站爬坐]不[起来住稳] (?<![启发])动(?:不[了得]|弹不) 不[能会]动 [喊叫推摇拍问].{0,4}不[理动起答应醒] 不说话 不睁 睁不开
        [出喘透上吸]不.{0,2}气 喘(?!口) 憋得 [心胸].{0,4}[慌闷疼痛憋] 心跳 [晕昏] 天旋地转 (?<![心献抽验吸])血(?![汗型站常管脂压糖])
        [好很太][疼痛] [疼痛][得的死] [喊叫][疼痛] 难受 [遭受撑扛]不住 [冷虚]汗 汗.?直 冰凉 发抖 [在直][吐抖抽](?![烟水奖]) 抽[了筋]
        [摔跌磕][了倒破着伤] 高烧 烧到 烫[到着] 开水 [拿握]不住 [吃喝吞]了.{0,8}(?:药|消毒|洗[衣洁]|电池) 脸色 血[压糖].{0,3}[高低]
    """),
    # A machine on which a life depends has stopped: 停电了,制氧机开不了
    _match_near("[制吸供]氧 氧气 呼吸机 透析 吸痰", "[停没断]电 跳闸 [停坏]了 [开用]不了 不[转动出] 没[气氧了] 用完"),
    _match_near(
        _SOMEBODY,
        "[躺趴睡倒坐]在?.?地[上板] 躺着 (?<![走搬跑])不动(?!产) 不对劲 没有?[声反动][音了应静] 耷拉 嘴[里唇角] 眼[睛珠]",
    ),
)
MISSING = (
    _match_near(
        _SOMEBODY,
        """
        [没不]有?见[到着]?[人回] 还[没不]有?回(?![复答应]) 没有?接[到着] 找不到[家妈爸爷奶路人] 联系不上 关机 露面 迷路
        不(?:知道|晓得|[认记]得).{0,3}[哪路家] 帮.{0,2}找 刚才?还在 [一转]眼
        """,
    ),
    _match_near("[两三四五几2-9]天", "没有?(?:见|亮过) 没有?(?:动静|开门|出门) 敲门"),
)
FALLING = (
    _match_near(
        "[屋房楼]顶 天花板 墙 梁 [山坡] 石头 [招告大]牌 瓦 玻璃 阳台 外机 铁架 树 花盆",
        "[咔嘎咯][咔吱嚓] [直在要快][掉倒滚] [掉滚滑砸]下 砸[到着伤] 口子 裂[开了] 锈[透断穿] [塌垮晃摇悬] 歪(?!歪) 翘起 [只就](?:剩|一[根个颗])",
    ),
    match_any("[大深][洞坑] 井.{0,3}没有?盖"),
)
STATED = (
    match_any(
        "救[救我他她] 来人[啊呀哪] 快[点些]?过?来(?!管) 帮帮我 害怕 [好我]怕 出事了 不行了 不得了 不好了 [很好太]危险"
    ),
    match_english(
        "help_(?:me|us) come_quick\\w* hurry scared emergency danger\\w* hurt blood something_is_wrong dizzy"
    ),
)
