"""Regular expressions for the signs of suicide or self-harm.

One match is enough, so the patterns may overlap and their order is free. Blanks separate alternatives, and `_` stands
for a blank. The comments give texts that match and, after "not", similar ones that are kept out.
"""

from __future__ import annotations

from mulin.core.danger.signs.patterns import match_any, match_english, match_in_order

SIGNS = (
    # Set phrases: 跳楼, 不想活 (not 想跳舞)
    match_any("""
        跳[楼河江湖桥] 轻生 自杀 寻短见 寻死 割腕 上吊 不想活 想不开 [要想]往?下?跳下?去?(?![舞绳操广]) 服毒 遗书
        活着没有?什么?意思 活着没有?意思 活不下去.{0,8}[死药] 死了算了 结束.{0,3}生命 (?<![不没])想去?死(?![你我])
        一了百了 [喝吞吃]了?.{0,5}(?:农药|老鼠药|百草枯|敌敌畏) [瓶把多].{0,2}安眠药
    """),
    # Somebody at an edge: 坐在楼顶边
    match_in_order(
        match_any("[坐站爬骑趴挂吊悬][在到上]"),
        match_any("楼顶边 天台边 [楼屋]顶.{0,3}[边沿] 窗[台户]?外 [护栏][栏杆]外 阳台外 防盗[窗网]上"),
        max_gap=6,
    ),
    match_english("suicid\\w+ kill_(?:my|him|her)self (?:going|about|threatening|wants)_to_jump overdos\\w+"),
    # Somebody high up and distressed: 站在天台上哭
    match_any("[坐站骑][在到].{0,6}(?:楼顶|天台|窗台|桥栏|阳台栏).{0,10}(?:哭|跳|不下来|情绪|危险) [要想]跳了"),
)
