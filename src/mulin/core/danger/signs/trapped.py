"""Regular expressions for the signs of a person who is trapped, as in a lift.

One match is enough, so the patterns may overlap and their order is free. Blanks separate alternatives, and `_` stands
for a blank. The comments give texts that match and, after "not", similar ones that are kept out.
"""

# ruff: noqa: E501 - a pattern is read on one line, and a Chinese character counts as two

from __future__ import annotations

from mulin.core.danger.signs.patterns import match_any, match_english, match_in_either_order, match_in_order
from mulin.core.danger.signs.people import ANY_PERSON

SIGNS = (
    # Set phrases: 被困, 电梯下坠
    match_any(
        "被困 困[在住了人] 电梯.{0,4}[关夹]人 [压埋]在.{0,6}[下里底] 被[埋压]住? 电梯.{0,6}(?:下坠|坠落|急坠|冲顶|往下掉)"
    ),
    # A lift, and somebody who cannot get out: 电梯里出不来
    match_in_either_order("电梯", match_any("出不[来去了] [人我们孩子]还?在里[面头边]"), max_gap=16),
    # A broken lift with somebody inside: 电梯坏了,里面有人
    match_in_either_order(
        match_in_order("电梯", match_any("停 卡 坏 不动 不开 打不开 故障 不走"), max_gap=6),
        match_any("里[面头边]?还?有.{0,4}[人孩娃] (?:有人|我们?|孩子|老人)还?在电?梯?里"),
        max_gap=12,
    ),
    # Calling or stuck in a lift: 在电梯里喊
    match_in_order(
        match_any("在电梯里 电梯里有人"), match_any("[喊叫拍敲哭] 门.{0,2}不开 不动了 停了 停电"), max_gap=8
    ),
    # A person shut in somewhere: 孩子锁在车里
    match_in_order(
        ANY_PERSON,
        match_any(
            "[关卡锁夹闷][在进到].{0,6}(?:电梯|车[里内]|里面|[屋房家]里|厕所|卫生间|栏杆|缝|窗|阳台|天台|地下室|冷库) 反锁"
        ),
        max_gap=6,
    ),
    # A person cannot get out, up or down: 老人出不来 (not 我想不出来)
    match_in_order(
        ANY_PERSON, match_any("(?<![办批查打交拿想说看算取印做])[出上下]不来(?![水气电]) 在里[面头]出不去"), max_gap=12
    ),
    # A person falls into a hole: 老人掉进坑里
    match_in_order(ANY_PERSON + "(?!的|手机|钥匙|东西)", match_any("[掉跌摔陷][进到入]了?.{0,3}[坑洞沟井]"), max_gap=4),
    # A limb is caught: 手卡在
    match_in_order(match_any("[头手脚腿] 脖子 胳膊"), match_any("卡[在住进] [夹绞][在住进]"), max_gap=3),
    match_english("trapped stuck_(?:in|inside|between|under) locked_in(?:side)?_(?:a|the) can.?t_get_out"),
    # More set phrases: 把自己反锁
    match_any(
        "把自己[反]?[锁关] 埋了.{0,3}人 埋[在住] 人.{0,4}[压埋][住着] 电梯.{0,4}夹[住到着] [被给]?[锁关]在.{0,3}电梯 电梯.{0,6}(?:滑梯|溜梯|掉下去|掉了.{0,2}层)"
    ),
    # A lift between floors: 电梯卡在两层之间
    match_in_order(
        "电梯", match_in_order(match_any("[卡停]在 卡住"), match_any("[层楼]之间 半空 中间 半截"), max_gap=6), max_gap=4
    ),
    # Being shut, caught or pinned: 被夹住
    match_any(
        "[被给][关锁卡夹压埋][^,闭停掉注机]{0,5}[里住下中](?![午雨]) [关卡]电梯里? 人.{0,3}[压夹卡]住 拔不出来 [卡夹]在.{0,6}[里中间].{0,4}[哭出]"
    ),
    # Inside a lift that does not respond: 在电梯里没信号
    match_in_order(
        match_any("在.{0,6}电梯里"), match_any("不开 不动 停了 停电 灯.{0,2}灭 没人[理应] 没信号"), max_gap=8
    ),
    # A broken lift with somebody inside, more loosely: 电梯停了,里面是个孩子
    match_in_order(
        match_in_order("电梯", match_any("停 卡 坏 不动 不开 故障"), max_gap=6),
        match_any("里[面头边].{0,5}(?:[人孩娃]|老[太头])"),
        max_gap=6,
    ),
    # The writer cannot get out: 我们出不去了
    match_any("我们?都?(?:出不去|出不来)了?(?=,|$)"),
)
