"""Regular expressions for the signs of drowning or a flood.

One match is enough, so the patterns may overlap and their order is free. Blanks separate alternatives, and `_` stands
for a blank. The comments give texts that match and, after "not", similar ones that are kept out.
"""

from __future__ import annotations

from mulin.core.danger.signs.patterns import match_any, match_english, match_in_either_order, match_in_order
from mulin.core.danger.signs.people import ANY_PERSON

# Rivers, ponds, wells and the like.
_OPEN_WATER = match_any("河 湖 塘 池 水库 江 渠 水[里中沟] 井 化粪 窨 冰窟")

SIGNS = (
    # Set phrases for drowning and floods: 有人落水 (not 落水管)
    match_any("溺水 落水(?![管口]) 淹[死着]  [被让]水?冲走 决[堤口] 溃[堤坝] 山洪 泥石流 洪水.{0,4}[来进涨]"),
    # A person, not their belongings, falls into water: 孩子掉进河里
    match_in_order(
        ANY_PERSON + "(?!的|手机|钥匙|东西)",
        match_any(match_in_order("[掉落滑跌摔栽][进到入下]", _OPEN_WATER, max_gap=4) + " 掉" + _OPEN_WATER),
        max_gap=5,
    ),
    # A river overflows: 河水漫上来
    match_in_order(match_any("[河湖洪江]水"), match_any("[漫涨淹灌][上进过到] 倒灌"), max_gap=3),
    # A person struggles in water: 孩子在水里扑腾
    match_in_order(ANY_PERSON, match_any("在[水河湖塘]里.{0,4}(?:扑腾|挣扎|喊|沉) 沉下去 没有?浮?上来"), max_gap=8),
    # Water that is deep or comes indoors: 水淹到膝盖
    match_in_order(
        "水",
        match_any("[淹漫涨没齐到][到过了]?(?:膝盖?|腰|胸|床|脖子) [灌涌倒][进灌].{0,3}(?:屋|家|地下|车库)"),
        max_gap=6,
    ),
    match_english("drown\\w+ fell_in(?:to)?_the_(?:river|pond|lake|water|well) swept_away flash_flood"),
    # Open water and a person struggling: 河里有人扑腾
    match_in_either_order(
        match_any(f"{_OPEN_WATER} 水面"),
        match_in_order(ANY_PERSON, match_any("扑腾 挣扎 呼救 [漂飘浮]着 沉了 没上来"), max_gap=4),
        max_gap=8,
    ),
)
