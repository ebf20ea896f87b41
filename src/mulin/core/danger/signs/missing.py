"""Regular expressions for the signs of a missing person.

One match is enough, so the patterns may overlap and their order is free. Blanks separate alternatives, and `_` stands
for a blank. The comments give texts that match and, after "not", similar ones that are kept out.
"""

# ruff: noqa: E501 - a pattern is read on one line, and a Chinese character counts as two

from __future__ import annotations

from mulin.core.danger.signs.patterns import match_any, match_english, match_in_either_order, match_in_order
from mulin.core.danger.signs.people import DEPENDANT

_NO_ANSWER = match_any("没有?人?[应开答回] 不[应开答] 没有?(?:反应|动静|声音?) 无人应 敲不开")

SIGNS = (
    # Set phrases: 走失
    match_any("走失 走丢 失踪 离家出走 下落不明"),
    # A dependant is gone, not one of their belongings: 孩子不见了 (not 孩子的书包不见了)
    match_in_order(
        DEPENDANT,
        match_any(
            "(?<![包机证卡车匙西镜钱伞看听服鞋帽书具表本药])不见了 跑丢 (?<![包机证卡车匙西镜钱伞弄服鞋帽书具表本药])丢了(?![一个手钱东身钥医社老]) 失联 联系不上"
        ),
        max_gap=9,
    ),
    # A dependant cannot be found or has not come back: 爷爷一直没回
    match_in_order(
        DEPENDANT,
        match_any(
            "(?<![包机证卡车匙西镜钱伞本单折籍案录])找不到(?:了|人|[他她,]|$) 到处.{0,3}找 (?:还|一直|现在|至今|一夜|一晚上?|再)[也都还]?[没未]有?(?:[回归](?![复答应话信音账])|到(?=家|学?校|幼儿园))"
        ),
        max_gap=22,
    ),
    # A dependant has not arrived: 孩子现在还没到 (not 我妈的补贴还没到)
    match_in_order(DEPENDANT, match_any("到?(?:还|一直|现在)[也都还]?没有?到(?=[,啊呢]|$)"), max_gap=0),
    # A dependant has vanished or lost the way: 奶奶迷路
    match_in_order(
        DEPENDANT,
        match_any(
            "人(?:就)?没有?了 都没有?见人 没有?影[了儿] 没有?了踪影 不知[道]?[去跑]哪 不知去向 迷路 [认记找]不[得到着].{0,3}[路家] 没有?[有到]?音[信讯]"
        ),
        max_gap=20,
    ),
    # No sign of a dependant for days: 老人三天不开门
    match_in_order(
        DEPENDANT, match_any("[几两三四五2-9]天.{0,12}(?:没有?[拿取动开]|不开门|没有?人[应接开])"), max_gap=8
    ),
    # The verb comes first: 找不到孩子了
    match_in_order(match_any("找不到"), match_any("孩子了 [我]?[妈爸娃]了 老人了"), max_gap=2),
    # Not seen for days, with no answer or a smell: 几天没见,敲门没人应
    match_in_either_order(
        match_any("[几两三四五好多2-9]天.{0,3}[没不]有?(?:见|出门|看到|露面|下楼)"),
        match_any(_NO_ANSWER + " 臭味 异味 电话.{0,3}不[接通]"),
        max_gap=24,
    ),
    # A dependant does not answer the door: 独居老人敲门没人应
    match_in_order(DEPENDANT, match_in_order(match_any("敲.{0,4}门"), _NO_ANSWER, max_gap=4), max_gap=22),
    match_english("""
        (?:child|kid|son|daughter|mother|father|mum|mom|dad|grand\\w+|boy|girl|wife|husband|man|woman)\\W+(?:\\S+_){0,6}missing
        wandered_off (?:hasn.?t|has_not|never)_(?:come|came)_(?:home|back)
        can.?t_find_my_(?:\\S+_)?(?:child|kid|son|daughter|mother|father)
    """),
    # Not seen for days, and old, alone or out of reach: 独居老人一个星期没出门
    match_in_either_order(
        match_any("[几两三四五一2-9]个?(?:天|星期|礼拜|周).{0,3}[没不]有?(?:见|出门|看到|露面|下楼|动静|开门|亮灯)"),
        match_any("独居 老人 电话.{0,3}不[接通] 敲门"),
        max_gap=16,
    ),
    match_english(
        "(?:can.?t|cannot)_find_(?:my|our)_(?:\\S+_){0,3}(?:mum|mom|dad|grand\\w+|boy|girl) (?:not|hasn.?t)_been_seen lost_(?:child|boy|girl)"
    ),
    # A dependant has strayed: 孩子走散
    match_in_order(
        DEPENDANT,
        match_any(
            "走散 走没 跑没 跑不见 [没未]见?回来?.{0,8}(?:关机|不[通接]|急) 不在家.{0,8}门开着 找了.{0,6}没有?找"
        ),
        max_gap=14,
    ),
)
